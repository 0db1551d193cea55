#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The search and the pages of GET /api/v1/actors."""
from __future__ import annotations

import hashlib
import json
import typing
import unittest
import urllib.parse

import office
import portal

TIME = 1795489200000  # 2026-11-24T08:00:00+05:00
CITY_KINDERGARTENS = 120
FIRST_ACTOR = 1000  # The device of kindergarten N is the actor FIRST_ACTOR + N.
VILLAGES = {2: ("Ақсу", "Аксу", "Сайрам", "Сайрамский"), 3: ("Ақсу", "Аксу", "Есіл", "Есильский"),
            4: ("Бозтал", "Бозтал", "Ақсу", "Аксуский")}
ALL_HEADS = [*range(1, CITY_KINDERGARTENS + 1), *(200 + territory for territory in VILLAGES)]


def key_of(kindergarten: int) -> str:
    return hashlib.sha256(str(kindergarten).encode()).hexdigest()


def make_ledger() -> list[dict[str, object]]:
    """A city, and three villages that have one kindergarten each."""
    entries: list[dict[str, object]] = [
        {"type": "membership"}, {"type": "version", "rules": 5},
        {"type": "territory", "territory": 1, "name": "Алматы", "utc_offset_minutes": 300}]
    for territory, (kk, ru, district_kk, district_ru) in VILLAGES.items():
        content = {"name": {"kk": kk, "ru": ru}, "district": {"kk": district_kk, "ru": district_ru}, "region": "Жетісу"}
        entries += [{"type": "territory", "territory": territory, "name": kk, "utc_offset_minutes": 300},
                    {"type": "details", "territory": territory, "kindergarten": 0, "content": json.dumps(content)}]
    homes = {number: 1 if number <= CITY_KINDERGARTENS else number - 200 for number in reversed(ALL_HEADS)}
    entries += [{"type": "kindergarten", "kindergarten": number, "territory": territory, "open": True,
                 "name": f"№{number} «Айгөлек»" if territory == 1 else "Қарлығаш"}
                for number, territory in homes.items()]
    return [{"index": i, "time": TIME} | ({"request": f"{i:032x}"} if i > 2 else {}) | entry
            for i, entry in enumerate(entries, 1)]


class ActorListing(unittest.TestCase):
    town: portal.Town
    chief: office.Member

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00", entries=make_ledger()))
        lines = cls.town.directory / "actors.jsonl"
        lines.write_text("".join(json.dumps({
            "request": f"{FIRST_ACTOR + number:032x}", "type": "actor", "number": FIRST_ACTOR + number,
            "role": "kindergarten", "territory": 1 if number <= CITY_KINDERGARTENS else number - 200,
            "kindergarten": number, "key_hash": key_of(number)}) + "\n" for number in reversed(ALL_HEADS)))
        cls.town.kezek("load", lines)
        cls.chief = office.Member(cls.town, 3, "administrator", 0)

    def page(self, who: office.Member | None = None, **parameters: object) -> typing.Any:
        query = urllib.parse.urlencode(parameters, quote_via=urllib.parse.quote)
        status, page = (who or self.chief).read(f"/api/v1/actors?{query}")
        self.assertEqual(status, 200, page)
        return page

    def found(self, text: str) -> list[int]:
        return [actor["kindergarten"] for actor in self.page(text=text, role="kindergarten")["actors"]]

    def test_pages_have_each_actor_once(self) -> None:
        whole = self.chief.read("/api/v1/actors")[1]
        self.assertEqual(set(whole), {"index", "next_number", "actors"})
        self.assertNotIn("territory_name", whole["actors"][-1])
        expected = [actor["number"] for actor in whole["actors"] if actor["role"] != "none"]
        numbers, first = [], 1
        while first:
            page = self.page(first=first)
            self.assertLessEqual(len(page["actors"]), 50)
            self.assertEqual((page["total"], page["count"], page["next_number"]),
                             (len(expected), len(expected), whole["next_number"]))
            numbers += [actor["number"] for actor in page["actors"]]
            first = page["next"]
        self.assertEqual(numbers, expected)
        self.assertEqual([self.page(limit=len(expected) - less)["next"] for less in (0, 1)], [None, len(expected)])
        self.assertEqual(self.page(first=2**32 - 1, limit=1000)["actors"], [])

    def test_a_row_has_its_names_in_the_language_of_the_request(self) -> None:
        row, = self.page(key_hash=key_of(203), lang="ru")["actors"]
        self.assertEqual([row[name] for name in ("kindergarten_name", "territory_name", "district", "region")],
                         ["Қарлығаш", "Аксу", "Есильский", "Жетісу"])

    def test_a_row_is_marked_if_its_names_do_not_identify_its_territory(self) -> None:
        town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00", entries=make_ledger()))
        for territory in 10, 11:
            town.kezek("territory", "set", territory, "--name", "Бірлік", "--utc-offset-minutes", 300)
        territories = [10, 2, 11]
        lines = town.directory / "clerks.jsonl"
        lines.write_text("".join(json.dumps({
            "request": f"{number:032x}", "type": "actor", "number": number, "role": "clerk", "territory": territory,
            "kindergarten": 0, "key_hash": key_of(number)}) + "\n"
            for number, territory in enumerate(territories, 5000)))
        town.kezek("load", lines)
        chief = office.Member(town, 3, "administrator", 0)
        rows = chief.read("/api/v1/actors?limit=1000")[1]["actors"]
        self.assertEqual([row["territory"] for row in rows if row.get("territory_ambiguous")], [10, 11])

    def test_words_match_the_kindergarten_and_the_territory_in_any_spelling(self) -> None:
        self.assertEqual(self.found("карлыгаш ЕСИЛЬСКИЙ"), [203])
        self.assertEqual(self.found("аксу"), [203, 202, 204], "a name comes before a district")
        self.assertEqual(self.found("Алматы № 12"), [12, 120], "a whole word comes before its beginning")
        self.assertEqual(self.found("Алматы Қарлығаш"), [])
        self.assertEqual(self.page(text="«»")["count"], self.page(limit=1)["total"])
        self.assertEqual(self.found("я" * 127), [])

    def test_digits_find_a_key(self) -> None:
        digits = f"{int(key_of(77)[:32], 16) % 10**16:016}"
        for text in digits, f"{digits[4:8]} {digits[8:12]}":
            self.assertEqual(self.found(text), [77])
        self.assertEqual(self.found(digits + "0"), [])
        self.assertEqual(self.found("77"), [77])

    def test_removed_actors_are_a_list_of_their_own_with_the_latest_first(self) -> None:
        for number in 20, 21:
            self.town.kezek("actor", "set", number, "--role", "none", "--territory", 1, "--key-hash", key_of(500))
        # The time of a removal is known once its entry is on the gateway's disk.
        self.town.wait_for(lambda: [actor["number"] for actor in self.page(role="none")["actors"]] == [21, 20])
        self.assertEqual(self.page(role="none")["total"], 2)
        self.assertEqual(self.page(key_hash=key_of(500))["count"], 0)
        self.assertEqual([actor["number"] for actor in self.page(role="portal")["actors"]], [2])

    def test_an_administrator_of_two_villages_finds_the_devices_of_both_and_no_others(self) -> None:
        local = office.Member(self.town, 30, "administrator", 3)
        for number, role, territory in (31, "administrator", 2), (32, "clerk", 1):
            self.town.kezek("actor", "set", number, "--role", role, "--territory", territory,
                            "--key-hash", local.device.key_hash)
        page = self.page(local, role="kindergarten")
        self.assertEqual(([actor["kindergarten"] for actor in page["actors"]], page["total"]), ([203, 202], 4))
        self.assertEqual(self.page(local, key_hash=key_of(1))["actors"], [])

    def test_a_head_gets_the_name_of_the_kindergarten_but_no_list(self) -> None:
        head = office.Member(self.town, 40, "kindergarten", 1, 50)
        self.assertEqual(head.read("/api/v1/staff")[1]["actors"][0]["kindergarten_name"], "№50 «Айгөлек»")
        self.assertEqual(head.read("/api/v1/actors?limit=1")[0], 403)
        self.assertEqual(self.town.get("/api/v1/actors?limit=1")[0], 401)

    def test_invalid_parameters_are_named(self) -> None:
        for query in ("limit=0", "limit=1001", "first=0", "first=x", "role=chief", "role=", "key_hash=12", "text=%ff",
                      "text=%0", "text=" + "a" * 256):
            status, problem = self.chief.read(f"/api/v1/actors?{query}")
            self.assertEqual((status, problem["detail"].split(":")[0]), (400, query.split("=")[0]), query)


if __name__ == "__main__":
    unittest.main()
