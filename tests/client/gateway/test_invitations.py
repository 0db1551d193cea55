#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the invitations of heads: links, their use, the approval of devices, and the file that stores them."""
from __future__ import annotations

import hashlib
import itertools
import json
import os
import secrets
import shutil
import struct
import typing
import unittest

import device
import office
import portal
from office import refusal

LIST = "/api/v1/territories/1/invitations"
NUMBERS = itertools.count(1)
long_only = unittest.skipIf("KZ_SHORT" in os.environ, "the long suite runs it")
Json = dict[str, typing.Any]


class Invitations(unittest.TestCase):
    town: portal.Town
    administrator: office.Member
    stranger: device.Device

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00", 1, 0))
        cls.town.kezek("territory", "set", 2, "--name", "Көктал", "--utc-offset-minutes", 300)
        cls.administrator = office.Member(cls.town, 10, "administrator")
        cls.stranger = device.Device(0)

    def setUp(self) -> None:
        self.phone = device.Device(0)
        self.number = self.set_kindergarten(next(NUMBERS))

    def set_kindergarten(self, number: int, is_open: bool = True, territory: int = 1) -> int:
        self.town.kezek("kindergarten", "set", number, "--territory", territory, "--name", f"№ {number}", "--open",
                        str(is_open).lower())
        return number

    def row(self, number: int = 0) -> Json:
        rows = self.administrator.read(LIST)[1]["kindergartens"]
        return next((row for row in rows if row["kindergarten"] == (number or self.number)), {})

    def seen(self, number: int = 0) -> Json:
        row = self.row(number)
        return {"kindergarten": row["kindergarten"], "version": (row["invitation"] or {}).get("version")}

    def change(self, action: str, *items: Json) -> list[Json]:
        status, body = self.administrator.read(LIST + action, {"kindergartens": items})
        self.assertEqual(status, 200, body)
        return list(body["kindergartens"])

    def invite(self, number: int = 0, who: office.Member | None = None) -> str:
        secret = secrets.token_bytes(16)
        item = self.seen(number) | {"secret_hash": hashlib.sha256(secret).hexdigest()}
        self.assertEqual(len((who or self.administrator).read(LIST, {"kindergartens": [item]})[1]["kindergartens"]), 1)
        return secret.hex()

    def link(self, action: str, secret: str, phone: device.Device | None = None) -> str:
        """Returns the link's state, or the type of the error."""
        path = f"/api/v1/invitations/{action}"
        headers = phone.authorize("POST", path, body={"secret": secret}) if phone else {}
        body = json.loads(self.town.ask("POST", path, {"secret": secret}, headers)[2])
        return str(body.get("state") or body["type"])

    def own(self) -> list[str]:
        path = "/api/v1/invitations/own"
        return [link["state"] for link in self.town.get(path, **self.phone.authorize("GET", path))[1]["links"]]

    def reserve(self) -> int:
        return int(self.change("/reserve", self.seen())[0]["actor"])

    def write_actor(self, actor: int, **fields: object) -> office.Response:
        request = (b"kezek/actor/" + struct.pack("<I", actor)).hex()
        body, _ = self.administrator.device.command("actor", request=request, number=actor, territory=1, **fields)
        return self.town.post("/api/v1/actors", body, key=request)

    def write_approval(self, actor: int) -> office.Response:
        return self.write_actor(actor, role="kindergarten", kindergarten=self.number, key_hash=self.phone.key_hash)

    def test_a_link_is_used_once_and_grants_nothing_before_the_approval(self) -> None:
        secret = self.invite()
        self.assertEqual([self.link("open", secret), self.link("open", secret, self.phone)], ["valid", "valid"])
        self.assertEqual(self.link("use", secret), "unauthorized")
        self.assertEqual([self.link(action, secret, self.phone) for action in ("use", "use", "open")], ["waiting"] * 3)
        used = self.row()["invitation"]["device"]
        self.assertEqual(used["key_hash"], self.phone.key_hash)
        self.assertEqual((used["tried_again_at"], used["other_links"]), (None, 0))
        page = f"/api/v1/kindergartens/{self.number}"
        self.assertEqual(self.town.get(page, **self.phone.authorize("GET", page))[0], 403)

        actor = self.reserve()
        self.assertEqual(self.write_approval(actor)[0], 200)
        self.assertEqual(self.town.get(page, **self.phone.authorize("GET", page))[0], 200)
        self.assertEqual((self.own(), self.row()["devices"]), (["approved"], 1))
        self.assertEqual(self.change("/reserve", self.seen()), [])
        self.assertEqual(self.link("use", self.invite(), self.phone), "approved")
        self.assertEqual(self.row()["invitation"]["state"], "valid")

    def test_a_second_device_is_refused_and_reported(self) -> None:
        secret = self.invite()
        self.link("use", secret, self.phone)
        before = self.seen()
        self.assertEqual([self.link("open", secret), self.link("use", secret, self.stranger)], ["used", "used"])
        used = self.row()["invitation"]["device"]
        self.assertEqual(used["key_hash"], self.phone.key_hash)
        self.assertRegex(used["tried_again_at"], "^2026-")
        self.assertEqual([self.change(action, before) for action in ("/reserve", "/cancel")], [[], []])

    @long_only
    def test_a_device_with_two_links_stays_marked_when_one_is_rejected(self) -> None:
        other = self.set_kindergarten(next(NUMBERS))
        for number in self.number, other:
            self.link("use", self.invite(number), self.phone)
        self.assertEqual(self.row(other)["invitation"]["device"]["other_links"], 1)
        self.change("/cancel", self.seen(other))
        self.assertEqual((self.row()["invitation"]["device"]["other_links"], self.own()), (1, ["waiting"]))

    def test_a_new_link_or_a_cancellation_ends_the_old_one_only_if_it_was_seen(self) -> None:
        unseen = self.seen() | {"secret_hash": "ab" * 32}
        first = self.invite()
        self.assertEqual(self.change("", unseen), [])
        second = self.invite()
        self.assertEqual([self.link("open", first), self.link("open", second)], ["not_found", "valid"])
        item = self.seen() | {"secret_hash": "cd" * 32}
        self.assertEqual(len(created := self.change("", item)), 1)
        self.assertEqual(self.change("", item), created)
        self.change("/cancel", self.seen())
        self.assertEqual((self.link("open", second), self.row()["invitation"]), ("not_found", None))

    def test_a_reserved_number_stays_until_somebody_else_takes_it(self) -> None:
        other = self.set_kindergarten(next(NUMBERS))
        self.link("use", self.invite(), self.phone)
        self.link("use", self.invite(other), self.stranger)
        second = self.change("/reserve", self.seen(other))[0]["actor"]
        first = self.reserve()
        self.assertNotEqual(first, second)
        self.change("/cancel", self.seen(other))
        self.assertEqual(self.reserve(), first)
        self.assertEqual(self.write_actor(first, role="clerk", kindergarten=0, key_hash="11" * 32)[0], 200)
        self.assertEqual(refusal(self.write_approval(first)), (422, "conflict"))
        again = self.reserve()
        self.assertEqual([self.write_approval(again)[0] for _ in range(2)], [200, 200])
        self.assertEqual(self.row()["devices"], 1)

    def test_a_removed_device_does_not_wait_again(self) -> None:
        secret = self.invite()
        self.link("use", secret, self.phone)
        actor = self.reserve()
        self.write_approval(actor)
        self.town.kezek("actor", "set", actor, "--role", "none", "--territory", 1, "--key-hash", "22" * 32)
        self.assertEqual((self.row()["invitation"], self.own()), (None, []))
        self.assertEqual(self.link("use", secret, self.phone), "not_found")

        self.link("use", self.invite(), self.phone)
        for role, kindergarten in ("kindergarten", self.number), ("none", 0):  # It is allowed without the invitation.
            self.town.kezek("actor", "set", actor + 1, "--role", role, "--territory", 1, "--kindergarten", kindergarten,
                            "--key-hash", self.phone.key_hash)
        self.assertIsNone(self.row()["invitation"])
        self.assertEqual(self.link("use", self.invite(), self.phone), "waiting")
        self.assertTrue(self.row()["invitation"]["device"]["was_removed"])

    def test_invitations_end_with_their_administrator(self) -> None:
        colleague = office.Member(self.town, 3, "administrator")
        other = self.set_kindergarten(next(NUMBERS))
        unused = self.invite(other, colleague)
        self.link("use", self.invite(who=colleague), self.phone)
        self.town.kezek("actor", "set", 3, "--role", "none", "--territory", 1, "--key-hash", colleague.device.key_hash)
        self.assertEqual((self.link("open", unused), self.own(), self.row()["invitation"]), ("not_found", [], None))

    @long_only
    def test_a_closed_kindergarten_gets_no_device(self) -> None:
        secret = self.invite()
        self.set_kindergarten(self.number, False)
        self.assertEqual((self.link("use", secret, self.phone), self.row()), ("closed", {}))
        self.set_kindergarten(self.number)
        self.assertEqual(self.link("use", secret, self.phone), "waiting")
        seen = self.seen()
        self.set_kindergarten(self.number, False)
        self.assertEqual((self.change("/reserve", seen), self.change("", seen | {"secret_hash": "ef" * 32})), ([], []))

    def test_only_administrators_of_the_territory_have_access(self) -> None:
        body = {"kindergartens": [self.seen() | {"secret_hash": "12" * 32}]}
        for member in office.Member(self.town, 4, "clerk"), office.Member(self.town, 5, "administrator", 2):
            statuses = [member.read(LIST + action, body)[0] for action in ("", "/cancel", "/reserve")]
            self.assertEqual([member.read(LIST)[0], *statuses], [403] * 4)
        self.assertEqual(member.read("/api/v1/territories/2/invitations")[1]["kindergartens"], [])
        self.assertEqual(member.read("/api/v1/territories/2/invitations", body)[0], 400)
        self.assertEqual(self.town.get(LIST)[0], 401)

    @long_only
    def test_an_invalid_item_is_named_and_nothing_is_created(self) -> None:
        good = self.seen() | {"secret_hash": "34" * 32}
        other = good | {"kindergarten": self.set_kindergarten(next(NUMBERS))}
        for key, value in ("kindergarten", self.number), ("version", 1), ("secret_hash", "3"):
            problem = self.administrator.read(LIST, {"kindergartens": [good, other | {key: value}]})[1]
            self.assertIn(f"kindergartens[1].{key}:", problem["detail"])
        self.assertIn("1 to 400", self.administrator.read(LIST, {"kindergartens": [good] * 401})[1]["detail"])
        self.assertIsNone(self.row()["invitation"])
        self.assertEqual(len(self.change("", good, other)), 1)  # They have the same secret.
        self.assertEqual(self.link("open", "xyz"), "invalid")

    @long_only
    def test_unknown_links_are_limited_by_address(self) -> None:
        def open_unknown() -> int:
            headers = {"X-Real-IP": "192.0.2.7"}
            return int(self.town.ask("POST", "/api/v1/invitations/open", {"secret": "00" * 16}, headers)[0])

        secret = self.invite()
        self.assertEqual([open_unknown() for _ in range(60)], [404] * 60)
        self.assertIn(429, (open_unknown() for _ in range(61)))  # The window may have just ended.
        self.assertEqual(self.link("open", secret), "valid")

    def test_a_failed_write_changes_nothing(self) -> None:
        secret = self.invite()
        obstacle = self.town.directory / "copy/invitations.new"
        obstacle.mkdir()
        self.addCleanup(shutil.rmtree, obstacle, ignore_errors=True)
        self.assertEqual(self.link("use", secret, self.phone), "busy")
        self.assertEqual(self.administrator.read(LIST + "/cancel", {"kindergartens": [self.seen()]})[0], 503)
        self.assertEqual(self.row()["invitation"]["state"], "valid")
        obstacle.rmdir()
        self.assertEqual(self.link("use", secret, self.phone), "waiting")

    def test_invitations_survive_a_crash_and_damage_is_not_taken_for_an_empty_list(self) -> None:
        secret = self.invite()
        self.link("use", secret, self.phone)
        self.town.kill_gateway()
        file = self.town.directory / "copy/invitations"
        saved = file.read_bytes()
        file.write_bytes(saved[:-20] + bytes([saved[-20] ^ 1]) + saved[-19:])
        self.town.start_gateway()
        self.assertEqual((self.administrator.read(LIST)[0], self.link("open", secret)), (503, "busy"))
        file.write_bytes(saved)
        self.assertEqual(self.own(), ["waiting"])
        log = (self.town.directory / "gateway.log").read_text()
        self.assertEqual(log.count("invitations is damaged"), 1)
        self.assertFalse(secret in log or bytes.fromhex(secret) in saved)

    @long_only
    def test_links_expire_by_the_clock_of_the_cluster(self) -> None:
        other = self.set_kindergarten(next(NUMBERS))
        unused = self.invite(other)
        self.link("use", self.invite(), self.phone)
        self.assertEqual(self.row(other)["invitation"]["last_day"], "2026-12-08")
        self.town.set_clock("2026-12-08T23:00:00+05:00")
        self.assertEqual(self.link("open", unused), "valid")
        self.town.set_clock("2026-12-09T00:00:00+05:00")
        self.assertEqual((self.link("use", unused, self.stranger), self.own()), ("expired", ["waiting"]))


if __name__ == "__main__":
    unittest.main(verbosity=2)
