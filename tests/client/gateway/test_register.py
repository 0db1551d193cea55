#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests what the import of a register needs from the gateway: resting applications, and who changed what."""
from __future__ import annotations

import itertools
import secrets
import typing
import unittest

import office
import portal

KNOWN = "/api/v1/territories/1/known"
EVIDENCE = "5b" * 16
APPLIED_AT = 1677956400017
CHILDREN = itertools.count(1)


def import_request() -> str:
    return b"kzr/".hex() + secrets.token_hex(12)


class Register(unittest.TestCase):
    town: portal.Town
    administrator: office.Member

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(portal.Town("2026-11-23T10:00:00+05:00"))
        cls.administrator = office.Member(cls.town, 11, "administrator")

    def sign(self, code: portal.Code, **fields: object) -> tuple[dict[str, object], str]:
        defaults = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "category": "general", "evidence": EVIDENCE,
                    "child": f"{next(CHILDREN):032x}", "secret_hash": code.hash, "applied_at": APPLIED_AT}
        return self.administrator.device.command("application", **defaults | fields)

    def enter(self, **fields: object) -> int:
        body, key = self.sign(portal.Code(), **fields)
        return int(self.town.post("/api/v1/applications", body, key=key)[1]["application"])

    def change(self, number: int, kind: str, /, **fields: object) -> None:
        path = f"/api/v1/applications/{number}/{kind}"
        self.assertEqual(self.administrator.write(path, kind, application=number, **fields)[0], 200)

    def listed(self, after: int) -> dict[int, dict[str, typing.Any]]:
        applications = self.administrator.read(KNOWN, {"after": after})[1]["applications"]
        return {one["application"]: one for one in applications}

    def test_a_change_is_reported_unless_an_import_made_the_last_one(self) -> None:
        imported, dated, gone = self.enter(request=import_request()), self.enter(), self.enter()
        self.change(imported, "redate", applied_at=APPLIED_AT + 1, evidence=EVIDENCE, request=import_request())
        self.change(imported, "reclassify", category="out_of_turn", evidence=EVIDENCE)
        self.change(imported, "correct", birth_year=2021, kind="ordinary", request=import_request())
        self.change(dated, "correct", birth_year=2021, kind="correctional")
        self.change(dated, "attend", kindergarten=1, evidence=EVIDENCE)
        self.change(gone, "withdraw")
        found = [[one[name] for name in ("origin", "changed", "birth_year", "category")]
                 for one in self.listed(imported - 1).values()]
        self.assertEqual(found, [["import", ["category"], 2021, "out_of_turn"],
                                 ["dated", ["queue", "place"], 2021, "general"]])
        self.change(imported, "reclassify", category="general", evidence=EVIDENCE, request=import_request())
        self.assertEqual(self.listed(0)[imported]["changed"], [])
        self.assertNotIn(imported, self.listed(imported))
        for after in -1, "1", None:
            self.assertEqual(self.administrator.read(KNOWN, {"after": after})[0], 400)

    def test_everything_but_an_import_leaves_its_author(self) -> None:
        def enter_coded(is_resting: bool = False) -> tuple[int, portal.Code]:
            code = portal.Code()
            body, key = self.sign(code, birth_year=2019, request=import_request())
            body |= {"rest_with_code": code.digits} if is_resting else {}
            return self.town.post("/api/v1/applications", body, key=key)[1]["application"], code

        (placed, _), (wished, _), (rested, code), (emptied, other), (recoded, _) = (
            enter_coded(i == 0) for i in range(5))
        for number in wished, emptied:
            self.change(number, "wish", first=2, second=1, third=0, fourth=0, fifth=0, request=import_request())
        self.town.post(f"/api/v1/applications/{rested}/rest", {}, code)
        last = self.town.post(f"/api/v1/applications/{emptied}/wish", {"kindergartens": []}, other)[1]["index"]
        self.change(recoded, "secret", secret_hash=portal.Code().hash)
        dated = self.enter(birth_year=2019)
        listed = self.listed(placed - 1)
        found = [[one[name] for name in ("position", "wishes", "changed", "authors")] for one in listed.values()]
        self.assertEqual(found, [[0, [], [], []], [1, [2, 1], [], []], [0, [], [], ["family"]],
                                 [2, [], ["wishes"], ["family"]], [3, [], ["code"], ["department"]], [4, [], [], []]])
        self.assertEqual([listed[emptied]["imported"][name] for name in ("evidence", "last_entry")], [EVIDENCE, last])
        self.assertNotIn("imported", listed[dated])

    def test_a_child_with_a_place_is_not_called_although_its_attend_never_comes(self) -> None:
        def enter_resting(birth_year: int, code: portal.Code | None = None) -> office.Response:
            own = portal.Code()
            body, key = self.sign(own, birth_year=birth_year, applied_at=APPLIED_AT - 1)
            body["rest_with_code"] = (code or own).digits
            first = self.town.post("/api/v1/applications", body, key=key)
            if first[0] == 201:
                self.assertEqual(self.town.post("/api/v1/applications", body, key=key)[1]["application"],
                                 first[1]["application"])
            return first

        self.assertEqual(enter_resting(2023, portal.Code())[0], 400)
        resting, waiting = enter_resting(2023)[1]["application"], self.enter(birth_year=2023)
        moves = self.town.get(f"/api/v1/applications/{resting}/changes?causes=3")[1]["days"][0]["moves"]
        self.assertEqual([move["author"] for move in moves], ["department", None])
        self.town.write("vacancy", "--kindergarten", 1, "--birth-year", 2023, "--kind", "ordinary", "--places", 1)
        self.town.set_clock("2026-11-23T18:00:05+05:00")
        self.town.wait_for(lambda: self.town.get("/api/v1/bulletins?territory=1")[1].get("lists"))

        self.town.set_clock("2026-11-24T06:59:00+05:00")
        self.town.wait_for(lambda: enter_resting(2023)[0] == 503)
        self.assertEqual(enter_resting(2020)[0], 201)
        self.town.set_clock("2026-11-24T07:00:05+05:00")
        self.town.wait_for(lambda: self.listed(0)[waiting]["state"] == "called")
        self.assertEqual(self.listed(0)[resting]["state"], "resting")
        self.assertEqual(enter_resting(2023)[0], 201)


if __name__ == "__main__":
    unittest.main()
