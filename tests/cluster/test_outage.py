#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Three real nodes are off from Monday to Thursday, while calls, referrals and transfers end on Tuesday (R55, R56).

The clocks are set with libfaketime, not with --demo-clock, so the nodes check them as they do in production.
"""
from __future__ import annotations

import dataclasses
import datetime
import itertools
import json
import sys
import time
import unittest
from typing import Any

import agreement
import clocks
import cluster
from founding import run
from weekend import CALLS

EVIDENCE = ("--evidence", "11" * 16)
SUNDAY, MONDAY, TUESDAY, THURSDAY, FRIDAY, SATURDAY, NEXT_SUNDAY, NEXT_MONDAY = (
    f"2026-11-{day}" for day in (22, 23, 24, 26, 27, 28, 29, 30))


@dataclasses.dataclass
class Town:
    """The applications of one territory, named after what they are on Monday."""

    referred: int
    called: int
    behind: int
    """It waits for the place that `referred` holds."""
    mover: int


@unittest.skipUnless(clocks.LIBRARIES and CALLS.exists(), "needs libfaketime, and a build without sanitizers")
class Outage(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(3))
        self.clocks = [clocks.Clock(node) for node in self.nodes]
        self.children = itertools.count(1)
        self.start(SUNDAY, "12:00", is_synchronized=True)
        self.nodes.wait_ready()
        self.protected, self.unprotected = self.open_town(1, "true"), self.open_town(2, "false")
        self.night(SUNDAY, MONDAY)
        for town in self.protected, self.unprotected:
            self.kezek("wish", town.mover, self.show(town.mover)["attends"] + 1)
            self.settle()
            self.assert_last_days(town, TUESDAY)
        self.nodes.stop()

    def kezek(self, *words: object, code: int = 0) -> Any:
        printed = run("kezek", *words, "-o", "json", "--endpoints", self.nodes.endpoints, code=code)
        return json.loads(printed) if printed else None

    def show(self, number: int) -> Any:
        return self.kezek("show", number)

    def set_clocks(self, date: str, hour: str) -> None:
        offset_s = datetime.datetime.fromisoformat(f"{date}T{hour}+05:00").timestamp() - time.time()
        for clock in self.clocks:
            clock.set(offset_s)

    def start(self, date: str, hour: str, is_synchronized: bool) -> None:
        self.set_clocks(date, hour)
        for node in self.nodes:
            node.environment |= {"KZ_SYNCHRONIZED": str(int(is_synchronized)),
                                 **cluster.preloading(clocks.LIBRARIES[0], CALLS)}
        self.nodes.start()
        self.addCleanup(clocks.remove_shared, [node.process.pid for node in self.nodes])

    def settle(self) -> None:
        """Waits until the leader has stamped an entry with the present time, and no clock entry is due any more."""
        self.kezek("calendar", "set", "2030-01-01", "--working", "false", "--timeout", int(cluster.PATIENCE_S))
        cluster.wait_for(lambda: not self.nodes.leader().metrics()["kezek_due"], what="the entries that are due")

    def night(self, evening: str, morning: str) -> None:
        for date, hour in (evening, "18:01"), (morning, "07:01"):
            self.set_clocks(date, hour)
            self.kezek("clock", "accept", "--timeout", int(cluster.PATIENCE_S))
            self.settle()

    def open_town(self, territory: int, protect_deadlines: str) -> Town:
        first, second, wanted, other = numbers = range(10 * territory, 10 * territory + 4)
        self.kezek("territory", "set", territory, "--name", "Қала", "--utc-offset-minutes", 300)
        for number in numbers:
            self.kezek("kindergarten", "set", number, "--territory", territory, "--name", number, "--open", "true")
        self.kezek("policy", "set", territory, "--by-wishes", "true", "--transfers", "true", "--referral-days", 1,
                   "--access-days", 2, "--stop-list-days", 10, "--protect-deadlines", protect_deadlines)
        referred, called, behind, mover, partner = (self.apply(territory) for _ in range(5))
        self.kezek("attend", mover, first, *EVIDENCE)
        self.kezek("attend", partner, second, *EVIDENCE)
        for application, wish in (referred, wanted), (behind, wanted), (partner, first):
            self.kezek("wish", application, wish)
        for number in wanted, other:
            self.kezek("vacancy", number, 2021, "ordinary", 1)
        return Town(referred, called, behind, mover)

    def apply(self, territory: int) -> int:
        return int(self.kezek("apply", "--territory", territory, "--birth-year", 2021, "--kind", "ordinary",
                              "--category", "general", "--child", f"{next(self.children):032x}")["index"])

    def last_days(self, town: Town) -> list[tuple[str, str | None]]:
        applications = map(self.show, (town.referred, town.called, town.mover))
        return [(application["state"], application["last_day"]) for application in applications]

    def assert_last_days(self, town: Town, date: str) -> None:
        self.assertEqual(self.last_days(town), [("referred", date), ("called", date), ("enrolled", date)])

    def enrol_after_the_lapse(self, town: Town, today: str, tomorrow: str) -> None:
        """Undoes the lapse, and asserts that the place is not also given to the next child."""
        self.kezek("enrol", town.referred, code=1)
        self.kezek("renew", town.referred, *EVIDENCE)
        self.kezek("enrol", town.referred)
        self.night(today, tomorrow)
        self.assertEqual(self.show(town.referred)["state"], "enrolled")
        self.assertEqual(self.show(town.behind)["state"], "waiting")

    def test_the_setting_keeps_every_deadline_and_a_renewal_undoes_a_lapse(self) -> None:
        self.start(THURSDAY, "09:00", is_synchronized=True)
        self.nodes.wait_ready()
        self.settle()
        self.assert_last_days(self.protected, FRIDAY)
        self.assertEqual(self.last_days(self.unprotected),
                         [("paused", "2026-12-06"), ("waiting", None), ("enrolled", None)])
        self.enrol_after_the_lapse(self.unprotected, THURSDAY, FRIDAY)
        self.assert_last_days(self.protected, FRIDAY)

        self.night(FRIDAY, SATURDAY)  # This time there is no outage, but the head is one morning late.
        self.enrol_after_the_lapse(self.protected, SATURDAY, NEXT_SUNDAY)
        agreement.check(self.nodes, families_change_their_mind=True)

    def test_the_wait_for_an_operator_to_accept_the_clocks_is_protected_too(self) -> None:
        self.start(THURSDAY, "09:00", is_synchronized=False)
        for node in self.nodes:
            node.wait_live()
        cluster.wait_for(lambda: all("kezek clock accept" in node.get("/readyz")[1] for node in self.nodes),
                         what="all nodes to ask for `kezek clock accept`")
        self.assert_last_days(self.protected, TUESDAY)

        self.set_clocks(THURSDAY, "15:00")
        self.kezek("clock", "accept", "--timeout", int(cluster.PATIENCE_S))
        self.settle()
        self.assert_last_days(self.protected, NEXT_MONDAY)


if __name__ == "__main__":
    result = unittest.main(exit=False, verbosity=2).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
