#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the gateway's part in closing a birth year and in moving a territory's children."""
from __future__ import annotations

import json
import secrets
import typing
import unittest

import office
import portal

TOWN, VILLAGE, CITY = 1, 2, 3


class Reorganising(unittest.TestCase):
    town: portal.Town
    administrator: office.Member

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00"))
        for number, name in (VILLAGE, "Көктал"), (CITY, "Павлодар"):
            cls.town.kezek("territory", "set", number, "--name", name, "--utc-offset-minutes", 300)
        cls.administrator = office.Member(cls.town, 10, "administrator", 0)

    def set_details(self, territory: int, content: object) -> None:
        response = self.administrator.write("/api/v1/details", "details", territory=territory, kindergarten=0,
                                            content=json.dumps(content))
        self.assertEqual(response[0], 200)

    def apply(self, territory: int, birth_year: int, child: int, key: str | None = None) -> office.Response:
        body = {"territory": territory, "birth_year": birth_year, "kind": "ordinary", "iin": portal.iin(child),
                "secret_hash": "11" * 32}
        return self.town.post("/api/v1/applications?lang=en", body, key=key)

    def enter(self, territory: int, child: str, code: portal.Code, birth_year: int = 2022) -> int:
        status, created = self.administrator.write(
            "/api/v1/applications", "application", territory=territory, birth_year=birth_year, kind="ordinary",
            category="general", child=child, secret_hash=code.hash, applied_at=1_700_000_000_123)
        self.assertEqual(status, 201)
        return int(created["application"])

    def ending_after_withdrawal(self, number: int) -> object:
        self.administrator.write(f"/api/v1/applications/{number}/withdraw", "withdraw", application=number)
        return self.ending(number)

    def ending(self, number: int) -> object:
        return self.town.get(f"/api/v1/applications/{number}")[1].get("ending")

    def listed(self, territory: int, query: str) -> dict[str, typing.Any]:
        return dict(self.administrator.read(f"/api/v1/territories/{territory}/applications?{query}")[1])

    def test_without_birth_years_a_child_older_than_ten_is_refused(self) -> None:
        self.assertEqual([self.apply(CITY, year, year)[0] for year in (2011, 2015, 2016)], [409, 409, 201])
        problem = self.apply(CITY, 2011, 1)[1]
        self.assertEqual(problem["type"], "birth_year_closed")
        self.assertIn("from 2019 to 2026", problem["title"])
        self.assertIn("takes 2016 to 2026", problem["detail"])
        self.assertIn("birth year is in the future", self.apply(CITY, 2030, 1)[1]["detail"])

    def test_a_closed_territory_refuses_everybody_but_retries_and_can_reopen(self) -> None:
        key = secrets.token_hex(16)
        first = self.apply(VILLAGE, 2022, 2, key)
        self.set_details(VILLAGE, {"closed": {"merged_into": CITY}})
        self.assertEqual(self.apply(VILLAGE, 2022, 2, key), first)
        status, problem = self.apply(VILLAGE, 2022, 3)
        self.assertEqual((status, problem["type"]), (409, "territory_closed"))
        self.assertIn("Павлодар", problem["title"])
        code = portal.Code()
        for more in None, {"rest_with_code": code.digits}:
            signed = self.administrator.write("/api/v1/applications", "application", more, territory=VILLAGE,
                                              birth_year=2022, kind="ordinary", category="general", child="22" * 16,
                                              secret_hash=code.hash)
            self.assertEqual(office.refusal(signed), (409, "territory_closed"), more)
        for closed in {}, {"merged_into": 99}:
            self.set_details(VILLAGE, {"closed": closed})
            self.assertIn("ask the education department", self.apply(VILLAGE, 2022, 3)[1]["title"])
        self.set_details(VILLAGE, {})
        self.assertEqual(self.apply(VILLAGE, 2022, 3)[0], 201)

    def test_an_old_number_names_its_successor_only_if_the_code_is_the_same(self) -> None:
        code = portal.Code()
        moved, in_both, gone = (self.enter(VILLAGE, child * 16, one)
                                for child, one in (("a1", code), ("a2", portal.Code()), ("a3", portal.Code())))
        copy, own = self.enter(TOWN, "a1" * 16, code), self.enter(TOWN, "a2" * 16, portal.Code())
        self.set_details(VILLAGE, {"closed": {"merged_into": TOWN}})
        self.assertIsNone(self.ending(moved))
        successor = {"reason": "moved", "territory": TOWN, "application": copy}
        self.assertEqual([self.ending_after_withdrawal(number) for number in (moved, in_both, gone)],
                         [successor, {"reason": "moved", "territory": TOWN}, None])
        self.assertEqual(self.town.post("/api/v1/applications/find", {"secret_hash": code.hash})[1],
                         {"application": copy})

        path = f"/api/v1/territories/{VILLAGE}/applications?ended=true"
        local = office.Member(self.town, 11, "administrator", VILLAGE)
        for reader, expected in (self.administrator, [copy, own, None]), (local, [copy, None, None]):
            self.assertEqual([row["moved_to"] for row in reader.read(path)[1]["applications"]], expected)
        self.set_details(VILLAGE, {})
        self.assertEqual([self.ending(moved), self.ending(in_both)],
                         [successor, {"reason": "moved", "territory": TOWN}])

    def test_no_other_withdrawal_becomes_a_move(self) -> None:
        code = portal.Code()
        own, early, alone = (self.enter(VILLAGE, child * 16, code) for child in ("b1", "b2", "b3"))
        self.enter(TOWN, "b1" * 16, code)
        self.enter(TOWN, "b2" * 16, portal.Code())
        self.ending_after_withdrawal(early)
        self.set_details(VILLAGE, {"closed": {"merged_into": TOWN}})
        self.addCleanup(self.set_details, VILLAGE, {})
        self.assertEqual(self.town.post(f"/api/v1/applications/{own}/withdraw", {}, code)[0], 200)
        self.ending_after_withdrawal(alone)
        self.enter(TOWN, "b3" * 16, portal.Code())
        self.assertEqual([self.ending(number) for number in (own, early, alone)], [None] * 3)

    def test_only_a_closed_year_of_school_age_is_the_reason_for_a_withdrawal(self) -> None:
        old, young = (self.enter(TOWN, f"{year}" * 8, portal.Code(), year) for year in (2020, 2021))
        code = portal.Code()
        early, own, removed = (self.enter(TOWN, child * 16, code, 2020) for child in ("c1", "c2", "c3"))
        self.set_details(TOWN, {"phone": "55-01"})
        self.assertIsNone(self.ending_after_withdrawal(early))
        self.set_details(TOWN, {"birth_years": {"from": 2022, "to": 2199}})
        self.assertEqual([self.ending_after_withdrawal(old), self.ending_after_withdrawal(young)],
                         [{"reason": "school_age"}, None])
        self.assertEqual(self.town.post(f"/api/v1/applications/{own}/withdraw", {}, code)[0], 200)
        clerk = office.Member(self.town, 14, "clerk", TOWN)
        status, _ = clerk.write(f"/api/v1/applications/{removed}/withdraw", "withdraw", application=removed)
        self.assertEqual(status, 200)
        self.assertEqual([self.ending(number) for number in (early, own, removed)], [None] * 3)
        self.assertIn("from 2022 to 2026", self.apply(TOWN, 2021, 4)[1]["title"])
        self.set_details(TOWN, {})
        self.town.wait_for(lambda: self.ending(old) == {"reason": "school_age"})

    def test_the_listing_is_paged_and_filtered_by_territory_and_year(self) -> None:
        rows = [{"type": "application", "request": secrets.token_hex(16), "territory": territory, "birth_year": year,
                 "kind": "ordinary", "category": "general", "child": secrets.token_hex(16)}
                for territory, year in [(CITY, 2025), (TOWN, 2024), (CITY, 2023)] + [(CITY, 2024)] * 1001]
        path = self.town.directory / "applications.jsonl"
        path.write_text("".join(json.dumps(row) + "\n" for row in rows))
        self.town.kezek("load", path)
        first = self.listed(CITY, "born_from=2024&born_to=2024")
        last = self.listed(CITY, f"born_from=2024&born_to=2024&after={first['next']}")
        self.assertEqual((len(first["applications"]), last["next"]), (1000, None))
        self.assertCountEqual([row["child"] for row in first["applications"] + last["applications"]],
                              [row["child"] for row in rows[3:]])
        for query in "born_from=1999", "born_from=2024&born_to=2023", "after=-1", "after=1x", "ended=1":
            self.assertEqual(self.listed(CITY, query)["type"], "invalid", query)

    def test_all_lists_of_a_territory_refuse_bad_requests_alike(self) -> None:
        def refusal(path: str) -> tuple[int, str]:
            return office.refusal(self.administrator.read(f"/api/v1/territories/{path}"))

        for name in "applications", "work":
            for after in "", "+1", "1.0", 2**32, 10**30:
                with self.subTest(name, after=after):
                    self.assertEqual(refusal(f"{TOWN}/{name}?after={after}"), (400, "invalid"))
        for name in "applications", "work", "overview", "kindergartens/details":
            for territory in 99, 2**32 + TOWN:
                with self.subTest(name, territory=territory):
                    self.assertEqual(refusal(f"{territory}/{name}"), (404, "unknown_territory"))

    def test_only_administrators_of_the_territory_read_the_listing(self) -> None:
        path = f"/api/v1/territories/{TOWN}/applications"
        readers = office.Member(self.town, 12, "clerk", TOWN), office.Member(self.town, 13, "administrator", CITY)
        self.assertEqual([self.town.get(path)[0], *(reader.read(path)[0] for reader in readers)], [401, 403, 403])
        self.assertEqual(self.listed(99, "")["type"], "unknown_territory")


if __name__ == "__main__":
    unittest.main()
