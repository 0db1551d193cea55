#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests which sections of a kindergarten a head's key can read and search."""
from __future__ import annotations

import json
import typing
import unittest

import office
import portal

LANGUAGES = {1: "kk", 2: "ru", 3: "uz"}
GROUPS = [{"name": "A", "language": language, "capacity": 20 + number} for number, language in LANGUAGES.items()]


class SectionHeads(unittest.TestCase):
    """Kindergarten 1 has the sections 1, 2 and 3, and kindergarten 4 has none. One child attends each number."""

    def setUp(self) -> None:
        self.town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00", 1, 4))
        administrator = office.Member(self.town, 10, "administrator")
        for number, language in LANGUAGES.items():
            content = {"section": {"parent": 1, "language": language}, **({"groups": GROUPS} if number == 1 else {})}
            administrator.write("/api/v1/details", "details", territory=1, kindergarten=number,
                                content=json.dumps(content))
        self.children = {number: self.attend(number) for number in (1, 2, 3, 4)}
        self.head = office.Member(self.town, 21, "kindergarten", kindergarten=1)

    def attend(self, kindergarten: int) -> int:
        body = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(kindergarten),
                "secret_hash": portal.Code().hash}
        application = int(self.town.post("/api/v1/applications", body)[1]["application"])
        self.town.write("attend", application, kindergarten, "--evidence", "5b" * 16)
        return application

    def set_actor(self, kindergarten: int, role: str = "kindergarten") -> None:
        self.town.write("actor", "set", 20 + kindergarten, "--role", role, "--territory", 1, "--kindergarten",
                        0 if role == "none" else kindergarten, "--key-hash", self.head.device.key_hash)

    def read(self, kindergarten: int) -> dict[str, typing.Any]:
        return dict(self.head.read(f"/api/v1/kindergartens/{kindergarten}?lang=en")[1])

    def search(self, kindergarten: int, **more: object) -> list[int]:
        """Returns the numbers whose child a search at `kindergarten` finds."""
        path = f"/api/v1/kindergartens/{kindergarten}/search"
        return [number for number, application in self.children.items()
                if self.head.read(path, {"iin": portal.iin(number)} | more)[1]["applications"] == [application]]

    def test_each_section_needs_its_own_actor(self) -> None:
        uzbek = {"kindergarten": 3, "open": True, "taught_in": {"language": "uz", "name": "Uzbek"}}
        self.assertEqual([set(other) for other in self.read(1)["other_sections"]], [set(uzbek)] * 2)
        self.assertEqual(self.search(1, other_sections=True), [1])

        self.set_actor(2)
        self.set_actor(4)
        own = self.read(1)
        russian, withheld = own["other_sections"]
        self.assertEqual((russian["actor"], withheld), (22, uzbek))
        for number, overview in (1, own), (2, russian["overview"]):
            self.assertEqual([child["application"] for child in overview["attending"]], [self.children[number]])
            self.assertEqual([group["capacity"] for group in overview["groups"]], [20 + number])
        self.assertEqual([self.search(2, other_sections=True), self.search(2), self.search(4, other_sections=True)],
                         [[1, 2], [2], [4]])
        self.assertNotIn("other_sections", self.read(4))
        self.assertEqual(self.head.read("/api/v1/kindergartens/1/search",
                                        {"iin": portal.iin(1), "other_sections": "yes"})[0], 400)

        self.set_actor(1, "none")
        self.assertEqual([set(other) for other in self.read(2)["other_sections"]], [set(uzbek)] * 2)
        self.assertEqual(self.search(2, other_sections=True), [2])


if __name__ == "__main__":
    unittest.main()
