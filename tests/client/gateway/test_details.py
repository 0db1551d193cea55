#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests kindergartens, the public details from the ledger and from the contacts file, and a territory's calendar."""
from __future__ import annotations

import json
import pathlib
import secrets
import struct
import tempfile
import typing
import unittest

import office
import portal
from office import refusal

FILE = {"territories": {"1": {"phone": "from the file", "hours": {"kk": "дс–жм"}}},
        "kindergartens": {"1": {"address": "File Street", "note": 1}, "3": {"phone": "3"}}}
GROUP = {"name": {"ru": "Солнышко"}, "birth_year": 2022, "kind": "ordinary", "language": "ru", "capacity": 25}
GROUND = {"id": "teacher", "category": "first_priority"}
# Each content is invalid for the kindergarten (or 0, the territory) because of the key that comes last.
INVALID: list[tuple[int, object, str]] = [
    (0, {"url": "javascript:alert(1)"}, "url"), (0, {"url": {"en": "https:///x"}}, "url"),
    (0, {"name": {"de": "x"}}, "name"),
    (0, {"department": "<script>"}, "department"), (0, {"hours": "a\u0007b"}, "hours"),
    (0, {"region": "ә" * 301}, "region"),
    (0, {"birth_years": {"from": 2025, "to": 2021}}, "birth_years"), (0, {"birth_years": [2021]}, "birth_years"),
    (0, {"closed": True}, "closed"), (0, {"closed": {"merged_into": 0}}, "closed"), (2, {"replaces": "1"}, "replaces"),
    (2, {"address": 5}, "address"), (2, {"address": " "}, "address"),
    (2, {"district": {"kk": "a", "ru": "\u202eb"}}, "district"),
    (2, {"languages": ["kk", "kk"]}, "languages"), (2, {"groups": [{}]}, "groups"),
    (2, {"groups": [GROUP, GROUP | {"capacity": 0}]}, "groups[1].capacity"),
    (0, {"objections": []}, "objections"), (0, {"objections": {"days": 366}}, "objections.days"),
    (0, {"objections": {"where": "<b>"}}, "objections.where"), (0, {"grounds": [GROUND] * 31}, "grounds"),
    (0, {"grounds": [{"id": "teacher"}]}, "grounds"), (0, {"grounds": [{"category": "out_of_turn"}]}, "grounds"),
    (0, {"grounds": [GROUND | {"id": "Teacher"}]}, "grounds[0].id"),
    (0, {"grounds": [GROUND, GROUND | {"category": "general"}]}, "grounds[1].category"),
]
UNREADABLE = ["{", "[]", '{"phone":"1","phone":"2"}', '{"a":' + "[" * 1400 + "]" * 1400 + "}"]


class Details(unittest.TestCase):
    town: portal.Town
    administrator: office.Member
    head: office.Member

    @classmethod
    def setUpClass(cls) -> None:
        path = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "contacts.json"
        path.write_text(json.dumps(FILE))
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00", 1, 3, "--contacts", str(path)))
        cls.town.kezek("territory", "set", 2, "--name", "Көктал", "--utc-offset-minutes", 300)
        cls.administrator = office.Member(cls.town, 10, "administrator")
        cls.head = office.Member(cls.town, 11, "kindergarten", kindergarten=1)

    def setUp(self) -> None:
        self.addCleanup(self.write, 0, "")

    def write(self, kindergarten: int, content: object, who: office.Member | None = None,
              **more: object) -> office.Response:
        text = content if isinstance(content, str) else json.dumps(content, ensure_ascii=False)
        return (who or self.administrator).write("/api/v1/details", "details", more, territory=1,
                                                 kindergarten=kindergarten,
                                                 content=text)

    def write_directly(self, kindergarten: int, text: str) -> None:
        """Appends an entry that the gateway has not validated."""
        command = {"type": "details", "request": secrets.token_hex(16), "territory": 1, "kindergarten": kindergarten,
                   "content": text}
        path = self.town.directory / "command.jsonl"
        path.write_text(json.dumps(command) + "\n")
        self.town.kezek("load", path)

    def served(self, kindergarten: int, language: str = "en") -> dict[str, typing.Any]:
        """Returns the public details. A signed request is never answered from the response cache."""
        if kindergarten == 0:
            return dict(self.head.read(f"/api/v1/territories?lang={language}")[1]["territories"][0]["contacts"])
        rows = self.head.read(f"/api/v1/territories/1/kindergartens?lang={language}")[1]["kindergartens"]
        row = rows[kindergarten - 1]
        return {name: value for name, value in row.items() if name not in ("kindergarten", "name", "open")}

    def test_an_entry_replaces_the_file_for_its_own_object_until_it_is_removed(self) -> None:
        path, public = "/api/v1/kindergartens/1/details", "/api/v1/territories/1/kindergartens"
        stored = self.head.read(path)[1]
        self.assertEqual((stored["source"], stored["entry"], stored["content"]),
                         ("file", 0, FILE["kindergartens"]["1"]))
        tag = self.town.ask("GET", public)[1]["ETag"]
        content = {"legal_name": {"kk": "МКҚК", "en": "Ltd"}, "groups": [GROUP | {"later": 1}], "later": {"a": "<b>"}}
        entry = self.write(1, content, self.head, seen={"entry": 0})[1]["index"]
        group = GROUP | {"name": "Солнышко", "taught_in": {"language": "ru", "name": "Russian"}}
        self.assertEqual(self.served(1), {"legal_name": "Ltd", "groups": [group]})
        self.assertEqual((self.served(1, "ru")["legal_name"], self.served(3)), ("МКҚК", {"phone": "3"}))
        self.assertEqual(self.head.read(path)[1], stored | {"source": "ledger", "entry": entry, "content": content})
        self.town.wait_for(lambda: "legal_name" in self.town.get(public)[1]["kindergartens"][0])
        self.assertNotEqual(self.town.ask("GET", public)[1]["ETag"], tag)

        self.assertEqual(refusal(self.write(1, {}, seen={"entry": 0})), (412, "changed_details"))
        self.write(1, {"phone": "2"}, seen={"entry": entry})
        self.assertEqual(self.served(1), {"phone": "2"})
        self.write(1, "")
        self.assertEqual((self.served(1), self.served(0)), ({"address": "File Street"}, {"phone": "from the file"}))

    def test_grounds_and_objections_are_served_in_one_language(self) -> None:
        def content(text: object) -> dict[str, object]:
            return {"objections": {"where": text, "days": 30},
                    "grounds": [GROUND, {"category": "out_of_turn", "name": text, "document": text}]}

        self.write(0, content({"kk": "Мәтін", "en": "Text"}))
        self.assertEqual((self.served(0), self.served(0, "ru")), (content("Text"), content("Мәтін")))

    def test_a_head_reads_and_writes_only_its_own_details(self) -> None:
        for kindergarten, path in (0, "/api/v1/territories/1/details"), (2, "/api/v1/kindergartens/2/details"):
            self.assertEqual((self.write(kindergarten, {}, self.head)[0], self.head.read(path)[0]), (403, 403))
            self.assertEqual((self.town.get(path)[0], self.administrator.read(path)[0]), (401, 200))
        self.assertEqual(self.administrator.read("/api/v1/territories/2/details")[0], 403)

    def test_invalid_content_is_refused_with_its_key(self) -> None:
        too_long = {"later": "x" * 3100}
        for kindergarten, content, key in [*INVALID, *((0, text, "content") for text in [*UNREADABLE, too_long])]:
            status, problem = self.write(kindergarten, content)
            self.assertEqual((status, problem["detail"].partition(":")[0]), (400, key), content)

    def test_invalid_content_in_the_ledger_is_not_served(self) -> None:
        for kindergarten in 0, 2:
            content: dict[str, object] = {"phone": "1"}
            for _, wrong, _ in (row for row in INVALID if row[0] == kindergarten):
                content |= typing.cast("dict[str, object]", wrong)
            self.write_directly(kindergarten, json.dumps(content, ensure_ascii=False))
            self.assertEqual(self.served(kindergarten), {"phone": "1"})
        for text in UNREADABLE:
            self.write_directly(0, text)
            stored = self.administrator.read("/api/v1/territories/1/details")[1]
            self.assertEqual((self.served(0), stored["content"], stored["problem"][:8]), ({}, {}, "content:"))

    def test_birth_years_limit_families_but_not_staff_or_retries(self) -> None:
        def apply(child: int, birth_year: int, key: str | None = None) -> office.Response:
            body = {"territory": 1, "birth_year": birth_year, "kind": "ordinary", "iin": portal.iin(child),
                    "secret_hash": "11" * 32}
            return self.town.post("/api/v1/applications", body, key=key)

        key = secrets.token_hex(16)
        first = apply(1, 2020, key)
        self.write(0, {"birth_years": {"from": 2021, "to": 2025}})
        self.assertEqual(self.served(0), {"birth_years": {"from": 2021, "to": 2025}})
        self.assertEqual(apply(1, 2020, key), first)
        self.assertEqual([apply(year, year)[0] for year in (2020, 2021, 2025, 2026)], [409, 201, 201, 409])
        problem = apply(2, 2020)[1]
        self.assertEqual(problem["type"], "birth_year_closed")
        self.assertIn("2021–2025", problem["title"])
        self.assertEqual(self.administrator.write("/api/v1/applications", "application", territory=1, birth_year=2020,
                                                  kind="ordinary", category="general", child="22" * 16)[0], 201)

    def add(self, number: int, name: str, who: office.Member | None = None, territory: int = 1) -> office.Response:
        request = (b"kezek/kgrtn/" + struct.pack("<I", number)).hex()
        return (who or self.administrator).write("/api/v1/kindergartens", "kindergarten", request=request,
                                                 kindergarten=number, territory=territory, open=True, name=name)

    def test_a_new_kindergarten_never_replaces_another(self) -> None:
        path = "/api/v1/territories/1/kindergartens/details"
        before = self.administrator.read(path)[1]
        number = before["next_number"]
        self.assertEqual(before["kindergartens"][0]["content"], FILE["kindergartens"]["1"])
        first = self.add(number, "Арман")
        self.assertEqual((first[0], self.add(number, "Арман")), (200, first))
        self.assertEqual([refusal(self.add(taken, "Other")) for taken in (number, 1)], [(422, "conflict")] * 2)
        self.assertEqual(self.add(number + 1, "ә" * 61)[1]["detail"][:5], "name:")
        self.assertEqual((self.add(number + 1, "A", self.head)[0], self.add(number + 2, "A", territory=2)[0]),
                         (403, 403))
        self.town.catch_up()  # The refusals have used up their numbers, but the gateway's mirror may lack them.
        after = self.administrator.read(path)[1]
        self.assertEqual([row["name"] for row in after["kindergartens"]],
                         [*(row["name"] for row in before["kindergartens"]), "Арман"])
        self.assertEqual(self.add(after["next_number"], "Нұр")[0], 200)
        self.assertEqual((self.head.read(path)[0], self.town.get(path)[0]), (403, 401))

    def test_only_a_kindergarten_uses_the_request_id_that_creates_it(self) -> None:
        key = (b"kezek/kgrtn/" + struct.pack("<I", 900)).hex()
        body = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(9), "secret_hash": "11" * 32}
        self.assertEqual(self.town.post("/api/v1/applications", body, key=key)[0], 400)
        self.assertEqual(self.administrator.write("/api/v1/kindergartens", "kindergarten", request=key, kindergarten=2,
                                                  territory=1, open=True, name="A")[0], 400)

    def test_a_kindergarten_is_changed_only_as_it_was_seen(self) -> None:
        def change(number: int, seen: str) -> office.Response:
            return self.administrator.write("/api/v1/kindergartens", "kindergarten",
                                            {"seen": {"name": seen, "open": True}}, kindergarten=number, territory=1,
                                            open=True, name="Renamed")

        name = self.administrator.read("/api/v1/kindergartens/2")[1]["name"]
        self.assertEqual(change(2, name)[0], 200)
        self.assertEqual([refusal(change(number, name)) for number in (2, 999)],
                         [(412, "changed_details"), (404, "unknown_kindergarten")])

    def test_a_local_day_off_holds_in_one_territory_and_a_holiday_in_all(self) -> None:
        wednesday = {"territory": 1, "date": 20782, "working": False}
        self.assertEqual(self.administrator.write("/api/v1/territories/2/calendar", "local_calendar", **wednesday)[0],
                         400)
        self.assertEqual(self.head.write("/api/v1/territories/1/calendar", "local_calendar", **wednesday)[0], 403)
        self.assertEqual(self.administrator.write("/api/v1/territories/1/calendar", "local_calendar", **wednesday)[0],
                         200)
        self.assertEqual([self.town.get(f"/api/v1/territories/{t}/calendar")[1]["days_off"][0] for t in (1, 2)],
                         ["2026-11-25", "2026-11-28"])

        holiday = {"date": 20783, "working": False}
        national = office.Member(self.town, 77, "administrator", 0)
        self.assertEqual(self.administrator.write("/api/v1/calendar", "calendar", **holiday)[0], 403)
        self.assertEqual(national.write("/api/v1/calendar", "calendar", **holiday)[0], 200)
        calendar = self.administrator.read("/api/v1/territories/1/calendar")[1]
        self.assertEqual(calendar["days_off"][:2], ["2026-11-25", "2026-11-26"])
        self.assertEqual(calendar["general_days_off"][:2], ["2026-11-26", "2026-11-28"])


if __name__ == "__main__":
    unittest.main()
