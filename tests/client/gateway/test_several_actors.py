#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A gateway whose key has several actors writes each command of a family as the portal of its territory."""
import json
import secrets
import subprocess
import unittest

import office
import portal

APPLICATIONS = "/api/v1/applications"
QUEUE = {"birth_year": 2022, "kind": "ordinary"}
HEAD, PORTAL_OF_1, CLERK_OF_3, PORTAL_OF_2 = 2, 3, 4, 5


class SeveralActors(unittest.TestCase):
    def setUp(self):
        self.town = town = portal.Town("2026-11-24T10:00:00+05:00", 1, 1)
        self.addCleanup(town.__exit__, None)
        town.make()
        for number in 2, 3:
            town.kezek("territory", "set", number, "--name", f"Town {number}", "--utc-offset-minutes", 300)
        town.kezek("kindergarten", "set", 20, "--territory", 2, "--name", "Aigul", "--open", "true")
        key = "--key-hash", town.kezek("key", "show", who="gateway").strip()
        town.kezek("actor", "set", HEAD, "--role", "kindergarten", "--territory", 1, "--kindergarten", 1, *key)
        for number, role, territory in (PORTAL_OF_1, "portal", 1), (CLERK_OF_3, "clerk", 3), (PORTAL_OF_2, "portal", 2):
            town.kezek("actor", "set", number, "--role", role, "--territory", territory, *key)
        self.asked, register = town.directory / "asked", town.directory / "register"
        register.write_text(f"#!/bin/sh\nhead -n 1 >> '{self.asked}'\n")
        register.chmod(0o700)
        town.options += ["--population-program", register, "--population-timeout-ms", 20000]
        town.start_keys()
        town.start_gateway(says=f"kezek actor add --role auditor --key-hash {key[1]}".encode())
        town.stop("gateway")
        town.kezek("actor", "add", "--role", "auditor", *key)
        town.start_gateway()

    def apply(self, territory, code):
        return self.town.post(APPLICATIONS, QUEUE | {"territory": territory, "iin": portal.iin(territory),
                                                     "secret_hash": code.hash})

    def written(self):
        """Stops the gateway, and returns the type, actor and result of each entry of its key."""
        self.town.catch_up()
        self.town.stop("gateway")
        export = subprocess.run([portal.AUDIT, "export", "--data", self.town.directory / "copy"], check=True,
                                stdout=subprocess.PIPE, text=True).stdout
        entries = [entry for entry in map(json.loads, export.splitlines())
                   if HEAD <= entry.get("actor", 0) <= PORTAL_OF_2]
        self.assertEqual([entry for entry in entries if "signature" in entry], [])
        return [(entry["type"], entry["actor"], entry["result"]) for entry in entries]

    def test_each_territory_has_its_portal_and_no_other_role_is_used(self):
        town, code = self.town, portal.Code()
        self.assertEqual(self.apply(3, code)[0], 503)
        self.assertFalse(self.asked.exists())
        self.assertEqual(self.apply(1, code)[0], 201)
        status, created = self.apply(2, code)
        self.assertEqual(status, 201)
        self.assertEqual(len(self.asked.read_text().splitlines()), 2)

        own = f"{APPLICATIONS}/{created['application']}"
        town.kezek("vacancy", 20, 2022, "ordinary", 1)
        town.set_clock("2026-11-24T18:00:10+05:00")
        town.wait_for(lambda: town.get("/api/v1/bulletins?territory=2")[1]["lists"])
        town.set_clock("2026-11-25T07:00:10+05:00")
        town.wait_for(lambda: town.get(own)[1]["state"] == "called")
        self.assertEqual(town.post(f"{own}/claim", {"kindergartens": [20]}, code)[0], 200)
        town.kezek("enrol", created["application"])
        town.kezek("policy", "set", 2, "--by-wishes", "true", "--transfers", "true")
        self.assertEqual(town.post(f"{own}/decline", {"stop": True}, code)[0], 409)  # There is no transfer.

        for number, territory in (12, 2), (13, 3):
            clerk = office.Member(town, number, "clerk", territory)
            status, answer = clerk.write(APPLICATIONS, "application", {"rest_with_code": code.digits}, **QUEUE,
                                         territory=territory, category="general", child=secrets.token_hex(16),
                                         secret_hash=code.hash)
            self.assertEqual(status, 201, answer)

        fingerprint = "territory", PORTAL_OF_1, "not_allowed"
        self.assertEqual(self.written(), [
            fingerprint, ("application", PORTAL_OF_1, "ok"), ("application", PORTAL_OF_2, "ok"),
            ("claim", PORTAL_OF_2, "ok"), ("decline", PORTAL_OF_2, "wrong_state"), ("wish", PORTAL_OF_2, "ok"),
            ("rest", PORTAL_OF_2, "ok")])


if __name__ == "__main__":
    unittest.main(verbosity=2)
