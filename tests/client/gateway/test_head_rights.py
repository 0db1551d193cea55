#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the actors and the invitation of a head whose kindergarten has sections."""
from __future__ import annotations

import hashlib
import itertools
import json
import secrets
import struct
import typing
import unittest

import device
import office
import portal
from office import refusal

INVITATIONS = "/api/v1/territories/1/invitations"
KINDERGARTENS = itertools.count(10)
ACTORS = itertools.count(100, 10)  # The gaps are for the numbers that the gateway reserves.
Json = dict[str, typing.Any]


class HeadRights(unittest.TestCase):
    """Each test has a new kindergarten, whose sections are `parent` and `added`, and a new device."""

    town: portal.Town
    administrator: office.Member

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00", 1, 0))
        cls.administrator = office.Member(cls.town, 10, "administrator")

    def setUp(self) -> None:
        self.phone = device.Device(0)
        self.added, self.parent = (self.set_kindergarten(next(KINDERGARTENS)) for _ in range(2))
        self.set_section(self.parent, self.parent, "ru")
        self.set_section(self.added, self.parent, "kk")

    def set_kindergarten(self, number: int, is_open: bool = True) -> int:
        self.town.kezek("kindergarten", "set", number, "--territory", 1, "--name", f"№ {number}", "--open",
                        str(is_open).lower())
        return number

    def set_section(self, number: int, parent: int, language: str) -> None:
        content = json.dumps({"section": {"parent": parent, "language": language}})
        response = self.administrator.write("/api/v1/details", "details", territory=1, kindergarten=number,
                                            content=content)
        self.assertEqual(response[0], 200, response)

    def write_actor(self, number: int, kindergarten: int, more: Json | None = None) -> office.Response:
        return self.administrator.write("/api/v1/actors", "actor", more, number=number, territory=1,
                                        role="kindergarten" if kindergarten else "none", kindergarten=kindergarten,
                                        key_hash=self.phone.key_hash)

    def grant(self, kindergarten: int) -> int:
        number = next(ACTORS)
        self.assertEqual(self.write_actor(number, kindergarten)[0], 200)
        return number

    def revoke(self, number: int) -> None:
        self.assertEqual(self.write_actor(number, 0)[0], 200)

    def repair(self, kindergarten: int) -> int:
        return self.write_actor(next(ACTORS), kindergarten, {"adds_section": True})[0]

    def listed(self, query: str = "&merge_sections=true") -> list[Json]:
        status, page = self.administrator.read(f"/api/v1/actors?kindergarten={self.added}{query}")
        self.assertEqual(status, 200, page)
        return list(page["actors"])

    def states(self) -> list[tuple[list[int], list[int], bool]]:
        return [([actor["number"] for actor in row["section_actors"]], row["missing_sections"], row["is_being_removed"])
                for row in self.listed()]

    def rows(self, *numbers: int) -> list[Json]:
        rows = self.administrator.read(INVITATIONS)[1]["kindergartens"]
        return [row for row in rows if row["kindergarten"] in (numbers or (self.parent, self.added))]

    def change(self, action: str, kindergarten: int, row: Json, **more: str) -> list[Json]:
        item = {"kindergarten": kindergarten, "version": (row["invitation"] or {}).get("version")} | more
        return list(self.administrator.read(INVITATIONS + action, {"kindergartens": [item]})[1]["kindergartens"])

    def invite(self, kindergarten: int, row: Json) -> str:
        secret = secrets.token_bytes(16)
        created, = self.change("", kindergarten, row, secret_hash=hashlib.sha256(secret).hexdigest())
        self.assertEqual(created["kindergarten"], kindergarten)
        return secret.hex()

    def use(self, secret: str) -> Json:
        path = "/api/v1/invitations/use"
        body = {"secret": secret}
        return dict(json.loads(self.town.ask("POST", path, body, self.phone.authorize("POST", path, body=body))[2]))

    def test_a_merged_list_has_one_row_for_all_sections_of_a_key(self) -> None:
        self.grant(self.set_kindergarten(next(KINDERGARTENS)))
        first = self.grant(self.added)
        self.assertEqual(self.states(), [([first], [self.parent], False)])
        second = self.grant(self.parent)
        self.assertEqual(self.states(), [([first, second], [], False)])
        self.assertEqual([[row["other_roles"] for row in rows] for rows in (self.listed(), self.listed(""))],
                         [[1], [2, 2]])
        own = self.town.get("/api/v1/staff", **self.phone.authorize("GET", "/api/v1/staff"))[1]["actors"]
        self.assertEqual([actor.get("section", {}).get("language") for actor in own], [None, "kk", "ru"])
        self.assertEqual(self.listed()[0]["section"]["name"], f"№ {self.parent}")
        self.assertEqual([(row["devices"], row["incomplete"]) for row in self.rows()], [(1, [])])

    def test_a_repair_adds_only_a_missing_section_of_a_present_head(self) -> None:
        self.assertEqual(self.repair(self.added), 412)
        self.grant(self.parent)
        self.set_kindergarten(self.added, False)
        other = self.set_kindergarten(next(KINDERGARTENS))
        self.assertEqual([self.repair(number) for number in (other, self.added, self.added)], [412, 200, 412])

    def test_a_repair_never_undoes_a_removal_but_a_new_approval_does(self) -> None:
        for first, second in (self.parent, self.added), (self.added, self.parent):
            actors = {number: self.grant(number) for number in (self.parent, self.added)}
            self.revoke(actors[first])
            self.assertEqual(self.states(), [([actors[second]], [first], True)])
            self.assertEqual(self.rows()[0]["incomplete"],
                             [{"key_hash": self.phone.key_hash, "is_being_removed": True}])
            self.assertEqual(self.repair(first), 412)
            self.revoke(actors[second])
            self.assertEqual((self.states(), self.repair(first)), ([], 412))
        again = self.grant(self.parent)
        self.assertEqual(self.states(), [([again], [self.added], False)])
        self.assertEqual(self.repair(self.added), 200)

    def test_a_device_is_listed_as_removed_once_and_only_when_it_has_lost_all_sections(self) -> None:
        def removed() -> list[list[str]]:
            path = f"/api/v1/actors?role=none&merge_sections=true&key_hash={self.phone.key_hash}"
            return [[actor["section"]["language"] for actor in row["section_actors"]]
                    for row in self.administrator.read(path)[1]["actors"]]

        first, second = self.grant(self.parent), self.grant(self.added)
        self.revoke(first)
        self.assertEqual(removed(), [])
        self.revoke(second)
        self.assertEqual(removed(), [["ru", "kk"]])
        self.grant(self.parent)
        self.assertEqual(removed(), [["ru", "kk"]])

    def test_a_section_that_is_granted_after_a_removal_shows_as_an_unfinished_removal(self) -> None:
        self.revoke(self.grant(self.parent))
        late = self.grant(self.added)
        self.assertEqual((self.states(), self.repair(self.parent)), ([([late], [self.parent], True)], 412))

    def test_an_actor_that_was_given_to_another_key_counts_as_removed(self) -> None:
        kept, replaced = self.grant(self.parent), self.grant(self.added)
        self.town.kezek("actor", "set", replaced, "--role", "none", "--territory", 1, "--key-hash", "22" * 32)
        self.assertEqual(self.states(), [([kept], [self.added], True)])

    def plant_section(self) -> tuple[int, str]:
        """Returns a kindergarten whose head has claimed through libkezek that it is a section, and that head's key."""
        own = self.set_kindergarten(next(KINDERGARTENS))
        key = self.town.kezek("key", "show", who=f"head{own}").strip()
        self.town.kezek("actor", "set", next(ACTORS), "--role", "kindergarten", "--territory", 1, "--kindergarten", own,
                        "--key-hash", key)
        path = self.town.directory / "command.jsonl"
        path.write_text(json.dumps({
            "type": "details", "request": secrets.token_hex(16), "territory": 1, "kindergarten": own,
            "content": json.dumps({"section": {"parent": self.parent, "language": "en"}})}) + "\n")
        self.town.kezek("load", path, who=f"head{own}")
        return own, key

    def test_a_section_that_a_head_has_planted_gives_no_rights(self) -> None:
        own, key = self.plant_section()
        first = self.grant(self.parent)
        self.assertEqual((self.states(), self.repair(own)), ([([first], [self.added], False)], 412))
        self.phone.key_hash = key
        row, = self.administrator.read(f"/api/v1/actors?merge_sections=true&key_hash={key}")[1]["actors"]
        self.assertEqual((row.get("section"), row["missing_sections"]), (None, []))
        self.assertEqual([self.repair(number) for number in (self.parent, self.added)], [412, 412])
        self.assertEqual([(row["devices"], row["incomplete"]) for row in self.rows(own)], [(1, [])])
        self.assertNotIn(key, json.dumps(self.rows()))

    def test_an_invitation_for_a_section_is_for_the_whole_kindergarten_while_any_section_is_open(self) -> None:
        self.set_kindergarten(self.parent, False)
        secret = self.invite(self.added, *self.rows())
        link = self.use(secret)
        self.assertEqual((link["state"], link["kindergarten"], link["name"]),
                         ("waiting", self.parent, f"№ {self.parent}"))
        both = [{"kindergarten": number, "version": None} for number in (self.parent, self.added)]
        response = self.administrator.read(INVITATIONS + "/cancel", {"kindergartens": both})
        self.assertEqual(refusal(response), (400, "invalid"))
        self.set_kindergarten(self.added, False)
        self.assertEqual((self.rows(), self.use(secret)["state"]), ([], "closed"))

    def test_an_approval_with_one_actor_works_and_is_listed_as_incomplete(self) -> None:
        secret = self.invite(self.added, *self.rows())
        self.use(secret)
        number = self.change("/reserve", self.added, *self.rows())[0]["actor"]
        request = (b"kezek/actor/" + struct.pack("<I", number)).hex()
        body, _ = self.administrator.device.command("actor", request=request, number=number, territory=1,
                                                    role="kindergarten", kindergarten=self.added,
                                                    key_hash=self.phone.key_hash)
        self.assertEqual(self.town.post("/api/v1/actors", body, key=request)[0], 200)
        row, = self.rows()
        self.assertEqual((row["invitation"]["state"], row["invitation"]["device"]["other_roles"], row["incomplete"]),
                         ("approved", 0, [{"key_hash": self.phone.key_hash, "is_being_removed": False}]))
        own, = self.town.get("/api/v1/staff", **self.phone.authorize("GET", "/api/v1/staff"))[1]["actors"]
        self.assertEqual(own["missing_sections"], [self.parent])
        self.town.kezek("actor", "set", number, "--role", "none", "--territory", 1, "--key-hash", "22" * 32)
        self.assertEqual(self.use(secret)["type"], "not_found")

    def test_a_kindergarten_that_becomes_a_section_brings_its_invitation(self) -> None:
        joining = self.set_kindergarten(next(KINDERGARTENS))
        unused = self.invite(self.parent, *self.rows())
        used = self.invite(joining, *self.rows(joining))
        self.use(used)
        self.set_section(joining, self.parent, "en")
        row, = self.rows(self.parent, joining)
        self.assertEqual(row["invitation"]["state"], "waiting")
        self.assertEqual(len(self.change("/reserve", self.parent, row)), 1)
        self.change("/cancel", self.parent, row)
        self.assertEqual([self.use(secret)["type"] for secret in (unused, used)], ["not_found"] * 2)

    def test_invalid_parameters_are_refused(self) -> None:
        for query in "kindergarten=0", "kindergarten=x", "merge_sections=yes":
            status, problem = self.administrator.read(f"/api/v1/actors?{query}")
            self.assertEqual((status, problem["detail"].split(":")[0]), (400, query.split("=")[0]))
        self.assertEqual(refusal(self.write_actor(next(ACTORS), self.parent, {"adds_section": 1})), (400, "invalid"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
