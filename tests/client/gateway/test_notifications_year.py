#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Simulates a year of a town on real processes, with a failing mail server and a notifier that is killed.

The first half of the year goes by calls, and the second by wishes. Every outage lasts from a morning to the evening or
to the next morning. The ledger's own explanation of each application says which turns and places it got and lost, and
the family must have an e-mail about each of them when the outage is over. With KZ_SHORT=1, it simulates four weeks.
"""
import collections
import datetime
import os
import pathlib
import random
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

from mail_server import FAULTS  # noqa: E402
from mailing_town import MailingTown  # noqa: E402

WEEKS = 4 if os.environ.get("KZ_SHORT") else 53
FIRST_MONDAY = datetime.date(2026, 11, 23)
# The causes in an application's history, and the notifications that can report each of them.
GAINS = {"own_called": "turn", "own_placed": "place", "own_claimed": "place"}
LOSSES = {"own_unused": {"turn_missed"}, "own_lapsed": {"lapsed"}, "own_declined": {"declined"}, "own_owed": {"owed"},
          "own_revoked": {"owed", "revoked"}, "own_withdrew": {"withdrawn"}}


class Year(unittest.TestCase):
    def setUp(self):
        self.town = self.enterContext(MailingTown(f"{FIRST_MONDAY}T09:00:00+05:00"))
        self.town.ignore_outages()
        self.random = random.Random(1)
        self.families = []
        self.seen = collections.defaultdict(int)  # For each application, the last entry whose moves were checked.
        self.read = collections.defaultdict(int)  # For each application, the number of e-mails at that time.
        self.counts = collections.Counter()

    def new_causes(self, family):
        path = f"/api/v1/applications/{family[0]}/changes"
        days = self.town.get(path, Authorization=f"Receipt {family[1].digits}")[1]["days"]  # It is not cached.
        moves = [move for day in days for move in day["moves"] if move["last_index"] > self.seen[family[0]]]
        self.seen[family[0]] = max([self.seen[family[0]], *(move["last_index"] for move in moves)])
        return [move["cause"] for move in moves]

    def check(self, family):
        """Waits until the family has an e-mail about each loss since the last check, and about its open turn."""
        town = self.town
        application, causes = town.application(family), self.new_causes(family)
        state = application["state"]

        def wait_for(names, words=""):
            return town.wait_for(lambda: [text for name, text in town.inbox(family)[self.read[family[0]]:]
                                          if name in names and words in text])[-1]

        for cause in causes:
            if cause in LOSSES and (state != "withdrawn" or cause == "own_withdrew"):
                text = wait_for(LOSSES[cause])
                self.counts[cause] += 1
                if state == "resting":
                    self.assertIn("“We are ready”", text)
        if state in ("called", "referred") and set(causes) & set(GAINS):
            last_day = datetime.date.fromisoformat(application["last_day"] or application["family"]["last_day"])
            wait_for({"turn" if state == "called" else "place"}, f" {last_day.day}\u00a0{last_day:%B}")
            self.counts[state] += 1
        self.read[family[0]] = len(town.inbox(family))
        if state in ("enrolled", "withdrawn"):
            self.families.remove(family)

    def check_all(self):
        self.town.settle()
        for family in list(self.families):
            self.check(family)

    def act(self, family):
        """Lets the family, its kindergarten or a clerk act. Many do nothing, and so lose their turn or place."""
        town, chance = self.town, self.random.random()
        town.settle()
        state = town.application(family)["state"]
        if state == "called" and chance < 0.5:
            town.post(f"/api/v1/applications/{family[0]}/claim", {"kindergartens": [1, 2]}, family[1])
        elif state == "referred" and chance < 0.7:
            town.write(self.random.choice(["enrol", "enrol", "decline", "revoke", "withdraw"]), family[0])
        elif state == "resting" and chance < 0.5:
            town.act(family, "ready")

    def live_a_week(self, monday, outage):
        """Places are published on Monday. OUTAGE begins before Tuesday's calls, or with a kill right after them."""
        town = self.town
        tuesday, wednesday = monday + datetime.timedelta(1), monday + datetime.timedelta(2)
        while len(self.families) < 8:
            self.families.append(town.join())
            town.act(self.families[-1], "wish", kindergartens=self.random.sample([1, 2], self.random.randrange(3)))
        for kindergarten in 1, 2:
            town.offer(1, kindergarten)
        town.go_to(monday, 18)
        self.check_all()

        failures = len(town.mail.failures)
        town.mail.fault = FAULTS.get(outage)
        town.go_to(tuesday, 7)
        if outage == "kill":
            town.kill_notifier()
        for family in self.families:
            self.act(family)
        if outage in FAULTS:
            town.subscribe("mail", f"probe{monday}@example.kz", probe := town.apply())
            town.wait_for(lambda: len(town.mail.failures) > failures)
            town.act(probe, "withdraw")
            if self.random.random() < 0.3:
                town.kill_notifier()
        town.go_to(tuesday, 18)
        town.go_to(wednesday, 7)
        town.mail.repair()
        if "messages" not in town.processes:
            self.counts["kills"] += 1
            town.start_mailing()
        self.check_all()

    def test_every_family_is_notified_while_it_can_act(self):
        outages = [*FAULTS, "kill", "kill"]
        self.random.shuffle(outages)
        for week in range(WEEKS):
            monday = FIRST_MONDAY + datetime.timedelta(weeks=week)
            if week == WEEKS // 2:
                self.town.write("policy", "set", 1, "--by-wishes", "true")
            self.live_a_week(monday, "kill" if week == 1 else outages[week % len(outages)])
            self.town.go_to(monday + datetime.timedelta(7), 7)
            self.check_all()
        print(f"{WEEKS} weeks, {len(self.town.mail.messages)} e-mails: {dict(sorted(self.counts.items()))}")
        self.assertEqual(self.town.mail.kept_back, [])
        self.assertGreater(sum(self.counts[cause] for cause in LOSSES), WEEKS // 2)
        if WEEKS > len(outages):
            self.assertEqual({fault for fault, _ in self.town.mail.failures}, set(FAULTS.values()))
            self.assertLessEqual(set(LOSSES) - {"own_owed"}, set(self.counts))


if __name__ == "__main__":
    unittest.main()
