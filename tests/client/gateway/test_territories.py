#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the search for territories, the routes for one and for all of them, and the department that pages name."""
from __future__ import annotations

import json
import os
import pathlib
import secrets
import signal
import tempfile
import typing
import unittest
import urllib.parse

import portal

Json = dict[str, typing.Any]
PAVLODAR = {"kk": "Павлодар облысы", "ru": "Павлодарская область"}
TERRITORIES: dict[int, tuple[str, Json | None]] = {
    2: ("Жаңаақсу", {"district": "Май ауданы", "region": PAVLODAR}),
    3: ("Ақсуат", {"district": "Май ауданы", "region": PAVLODAR}),
    4: ("Ақсу", {"district": "Сайрам ауданы", "region": "Түркістан облысы", "phone": "phone of 4"}),
    5: ("Бірлік", {"district": {"kk": "Ақсу ауданы", "ru": "Аксуский район"}}),
    6: ("Ақсу", {"region": PAVLODAR}),
    7: ("Орал", {"name": {"kk": "Орал", "ru": "Уральск", "en": "Uralsk"}}),
    8: ("Қызыл жар", None), 9: ("Қызыл жар", None),
    10: ("Ескі", {"closed": {"merged_into": 11}}), 11: ("Орта", {"closed": {"merged_into": 7}}),
    12: ("Шеңбер", {"closed": {"merged_into": 12}}),
    13: ('a","now":"', None),
    **{number: (f"Көл {number}", None) for number in range(100, 130)},
}
TOTAL = len(TERRITORIES) + 1


class Territories(unittest.TestCase):
    town: portal.Town
    contacts: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.contacts = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "contacts.json"
        cls.contacts.write_text(json.dumps({"territories": {"1": {"phone": "phone of 1"}}}))
        pages = ["--pages", os.environ["KEZEK_PAGES"]] if os.environ.get("KEZEK_PAGES") else []
        cls.town = cls.enterClassContext(
            portal.Town("2026-11-24T10:00:00+05:00", 1, 1, "--contacts", str(cls.contacts), *pages))
        cls.load(*({"type": "territory", "territory": number, "name": name, "utc_offset_minutes": 300}
                   for number, (name, _) in TERRITORIES.items()))
        cls.load(*(cls.details(number, content) for number, (_, content) in TERRITORIES.items() if content),
                 {"type": "kindergarten", "kindergarten": 9, "territory": 9, "name": "Балапан", "open": True},
                 {"type": "kindergarten", "kindergarten": 10, "territory": 9, "name": "Балапан (орысша)", "open": True})
        for number, language in (9, "kk"), (10, "ru"):
            cls.load(cls.details(9, {"section": {"parent": 9, "language": language}}) | {"kindergarten": number})

    @staticmethod
    def details(territory: int, content: Json) -> Json:
        return {"type": "details", "territory": territory, "kindergarten": 0, "content": json.dumps(content)}

    @classmethod
    def load(cls, *commands: Json) -> None:
        path = cls.town.directory / "commands.jsonl"
        path.write_text("".join(json.dumps(one | {"request": secrets.token_hex(16)}) + "\n" for one in commands))
        cls.town.kezek("load", path)

    def read(self, path: str, **parameters: object) -> Json:
        """A parameter that differs each time bypasses the cache of public responses."""
        query = urllib.parse.urlencode(parameters | {"fresh": secrets.token_hex(4)})
        status, body = self.town.get(f"/api/v1/{path}?{query}")
        self.assertEqual(status, 200, body)
        return typing.cast(Json, body)

    def items(self, text: str, **parameters: object) -> list[Json]:
        return list(self.read("territories/search", text=text, **parameters)["territories"])

    def find(self, text: str, **parameters: object) -> list[int]:
        return [item["territory"] for item in self.items(text, **parameters)]

    def test_every_spelling_finds_the_best_match_first(self) -> None:
        for text in "Ақсу", "аксу", "АҚСУ", "Aksu", "aqsu", " село Аксу, ", "Ақсу ауылы":
            self.assertEqual(self.find(text), [6, 4, 3, 2, 5], text)
        for text, numbers in {"Экибастуз": [1], "Бiрлiк": [5], "уральск": [7], "oral": [7], "Кызылжар": [8, 9],
                              "Kyzyl Zhar": [8, 9], "аксу павлодарская": [6, 3, 2], "сайрам аксу": [4],
                              "7": [7, 107, 117, 127], "аксу алматы": [6, 4, 3, 2, 5], "ю" * 127: []}.items():
            self.assertEqual(self.find(text, lang="en"), numbers, text)

    def test_namesakes_can_be_told_apart(self) -> None:
        self.assertEqual(self.items("аксу", lang="ru")[0],
                         {"territory": 6, "name": "Ақсу", "region": "Павлодарская область", "closed": False})
        self.assertEqual([item["kindergartens"] for item in self.items("кызыл")], [[], ["Балапан"]])

    def test_a_closed_territory_names_the_open_one_at_the_end_of_its_mergers(self) -> None:
        self.assertEqual(self.items("ески", lang="ru")[0]["successor"], {"territory": 7, "name": "Уральск"})
        self.assertEqual(self.items("шенбер"), [{"territory": 12, "name": "Шеңбер", "closed": True}])

    def test_pages_list_every_territory_once_with_the_closed_ones_last(self) -> None:
        pages = [self.read("territories/search")]
        while pages[-1]["next"]:
            pages.append(self.read("territories/search", first=pages[-1]["next"]))
        self.assertEqual([len(page["territories"]) for page in pages], [20, 20, TOTAL - 40])
        self.assertEqual([pages[0][key] for key in ("total", "open", "count")], [TOTAL, TOTAL - 3, TOTAL])
        numbers = [item["territory"] for page in pages for item in page["territories"]]
        self.assertEqual((sorted(numbers), numbers[0], numbers[-3:]), ([1, *TERRITORIES], 1, [10, 11, 12]))
        self.assertIsNone(self.read("territories/search", limit=TOTAL)["next"])
        self.assertEqual(self.read("territories/search", limit=TOTAL - 1)["next"], TOTAL)
        self.assertEqual(self.find("", first=2**31 - 1), [])
        self.assertEqual(self.find("аксу", among="3,4,7,999", limit=1), [4])
        self.assertEqual(self.read("territories/search", among="3,10,999")["total"], 2)

    def test_bad_parameters_are_refused_by_name(self) -> None:
        for query in ("text=%", "text=%d", "text=%zz", "text=%d0", "text=%00", "text=" + "a" * 256, "first=0",
                      "limit=101", "among=1,", "among=0", "among=1;2", "among=4294967297", "among=" + "1," * 200 + "1"):
            status, body = self.town.get(f"/api/v1/territories/search?{query}")
            self.assertEqual((status, typing.cast(Json, body)["detail"].split(":")[0]), (400, query.split("=")[0]))
        for number in 99, 2**32 + 1:
            self.assertEqual(self.town.get(f"/api/v1/territories/{number}")[0], 404)

    def assert_list_is_current(self) -> None:
        for language in "kk", "ru":
            listed = self.read("territories", lang=language)["territories"]
            self.assertEqual(len(listed), TOTAL)
            for item in listed[:13] + listed[-3:]:
                self.assertEqual(item | {"now": ""},
                                 self.read(f"territories/{item['territory']}", lang=language) | {"now": ""})

    def test_the_list_and_the_search_follow_every_change(self) -> None:
        self.assert_list_is_current()
        self.assertEqual(self.find("тың"), [])
        self.town.kezek("territory", "set", 129, "--name", "Тың", "--utc-offset-minutes", 300)
        self.town.kezek("policy", "set", 2, "--evening", "19:00")
        self.load(self.details(128, {"district": "Тың ауданы"}))
        renamed = {"1": {"phone": "phone of 1"}, "127": {"name": "Тыңдала"}}
        self.contacts.write_text(json.dumps({"territories": renamed}))
        self.town.processes["gateway"].send_signal(signal.SIGHUP)
        self.town.wait_for(lambda: self.read("territories/127")["name"] == "Тыңдала")
        self.assertEqual(self.find("тың"), [129, 127, 128])
        self.assert_list_is_current()
        self.town.set_clock("2026-11-25T11:00:00+05:00")
        self.assert_list_is_current()
        self.assertTrue(self.read("territories")["territories"][-1]["now"].startswith("2026-11-25T11"))

    @unittest.skipUnless(os.environ.get("KEZEK_PAGES"), "the portal was not built")
    def test_a_page_names_only_the_department_of_its_own_territory(self) -> None:
        for path, phones in {"/kk/": [], "/kk/help": [], "/kk/places/4": [4], "/kk/town/1": [1], "/kk/town/99": [],
                             "/kk/receipt/4": []}.items():
            page = self.town.ask("GET", path)[2].decode()
            self.assertEqual([number for number in (1, 4) if f"phone of {number}" in page], phones, path)


if __name__ == "__main__":
    unittest.main(verbosity=2)
