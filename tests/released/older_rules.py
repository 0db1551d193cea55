#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The gateway serves a town at version 4 of the rules, and accepts later commands once all nodes have started."""
from __future__ import annotations

import json
import unittest

from archived_town import TODAYS_RULES, ArchivedTown

import office
from office import refusal
from test_transfers import EVIDENCE, Family, day


class OlderRules(unittest.TestCase):
    def setUp(self) -> None:
        town = self.town = self.enterContext(ArchivedTown("623385f"))
        self.last_node = town.nodes.nodes.pop()
        town.start_town()
        self.administrator = office.Member(town, 10, "administrator")
        self.head = office.Member(town, 11, "kindergarten", kindergarten=1)
        self.family = Family(town, 2022)

    def settings(self) -> dict[str, object]:
        return dict(self.administrator.read("/api/v1/territories")[1]["territories"][0]["settings"])

    def set_policy(self, **changes: object) -> office.Response:
        newer = ("transfers", "protect_deadlines")
        others = {name: value for name, value in self.settings().items() if name not in newer}
        return self.administrator.write("/api/v1/policies", "policy", territory=1, **others | changes)

    def write_new_commands(self) -> list[office.Response]:
        """Sends every command of version 5, in an order in which that version accepts them all."""
        family, write = self.family, self.administrator.write
        own = {"application": family.number}
        return [
            family.send("postpone", until="2027-09-01"),
            write(f"{family.path}/postpone", "postpone", **own, until=day("2027-10-01")),
            write(f"{family.path}/identify", "identify", **own, child="ab" * 16, evidence=EVIDENCE),
            write(f"{family.path}/attend", "attend", **own, kindergarten=1, evidence=EVIDENCE),
            self.head.write(f"{family.path}/leave", "leave", **own),
            self.head.write("/api/v1/details", "details", territory=1, kindergarten=1, content='{"phone":"1"}'),
            write("/api/v1/territories/1/calendar", "local_calendar", territory=1, date=day("2026-11-25")),
            self.set_policy(transfers=False),
            self.set_policy(transfers=True)]

    def commands(self) -> list[str]:
        """Returns the types of the ledger's entries that have a request id."""
        self.town.catch_up()
        last = self.town.figure("applied_index")
        lines = self.town.kezek("watch", "--from", 1, "--to", last, "-o", "json", who="gateway").splitlines()
        return [entry["type"] for entry in map(json.loads, lines) if "request" in entry]

    def test_new_commands_are_refused_until_the_last_node_has_started(self) -> None:
        town, family = self.town, self.family
        self.assertEqual(town.get("/api/v1/config")[1]["rules"], 4)
        self.assertEqual(self.set_policy(by_wishes=True, referral_days=7)[0], 200)
        self.assertLessEqual({"by_wishes": True, "referral_days": 7, "transfers": False}.items(),
                             self.settings().items())
        self.assertEqual(family.send("wish", kindergartens=[2])[0], 200)

        before = self.commands()
        self.assertEqual(before[-2:], ["policy", "wish"])
        for response in self.write_new_commands():
            self.assertEqual(refusal(response), (409, "older_rules"))
            self.assertIn("all nodes must be upgraded first", response[1]["detail"])
        self.assertEqual(refusal(family.send("decline", stop=True)), (409, "wrong_state"))
        self.assertEqual(self.commands(), before)

        self.assertEqual(family.private().keys() & {"attends", "transfer", "until"}, set())
        self.assertEqual(self.head.read("/api/v1/kindergartens/1")[1].keys() & {"attending", "arriving"}, set())
        self.assertEqual(self.head.read("/api/v1/kindergartens/1/details")[1]["source"], "none")
        self.assertEqual(town.get("/api/v1/territories/1/calendar")[1]["days_off"][0], "2026-11-28")

        town.nodes.nodes.append(self.last_node.start(*town.nodes[1].extra))
        town.wait_for(lambda: town.get("/api/v1/config")[1]["rules"] == TODAYS_RULES and town.state() == b"ready\n")
        self.assertEqual([status for status, _ in self.write_new_commands()], [200] * 9)


if __name__ == "__main__":
    unittest.main()
