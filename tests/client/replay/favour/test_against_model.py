# SPDX-License-Identifier: Apache-2.0
"""Compares the favours of random ledgers with those of the naive model.

Usage: test_against_model.py KEZEK-AUDIT
KZ_SEEDS sets the number of ledgers.
"""

import os
import sys
import unittest

import audit
from ledger_builder import Case
from model.histories import generate
from naive_favours import Audit
from random_ledger import LedgerOfVersion7, LedgerWithClaims, LedgerWithMistakes, LedgerWithTwins, RandomLedger

SEEDS = range(int(os.environ.get("KZ_SEEDS", 20 if "KZ_SHORT" in os.environ else 200)))
# Ledgers with the cases that the first twenty lack. In 22, a day off moves the last day of a call.
RARE_SEEDS = [21, 22, 40]
ENTRIES = 300

# The ways of giving a place, and the changes of facts, that must lead to findings in these ledgers.
CASES = {
    "bulletin", "open", "claim", "single", "exchange", "attend", "ahead", "secret", "removal",
    "recent", "old", "all", "burst", "copy",
    "applied_at by application", "applied_at by redate", "by_wishes by policy", "category by application",
    "category by reclassify", "child by identify", "live by reinstate", "live by withdraw", "open by kindergarten",
    "queue by correct", "ratio by policy", "state by decline", "state by local_calendar",
    "state by policy", "state by ready", "state by rest", "twin by twin", "wish_index by wish", "wishes by wish",
}


def comparable(favour):
    """Returns a favour of the JSON output in the form of the model's findings."""
    return (favour["territory"], sorted(entry["index"] for entry in favour["entries"]),
            sorted((one["application"], one["index"], one["kindergarten"] or 0) for one in favour["gained"]),
            sorted((one["application"], one["index"], one["days"], one["outcome"]) for one in favour["passed"]))


class RandomLedgers(Case):
    maxDiff = None

    def compare(self, entries, days):
        """Returns the cases that the findings of this ledger exercise."""
        model = Audit(entries, days)
        expected = model.findings()
        found = self.findings(entries, "--days", days)
        self.assertEqual(sorted(map(comparable, found["favours"])), expected)
        self.assertEqual(found["places"], len({gain for *_, gained, _ in expected for gain in gained}))
        self.assertEqual(len({favour["name"] for favour in found["favours"]}), len(expected))
        return {case for comparison in model.comparisons if comparison.stands() for case in comparison.cases}

    def test_ledgers_with_many_changes_have_the_favours_of_the_model(self):
        cases = set()
        for seed in (*SEEDS, *RARE_SEEDS):
            with self.subTest(seed=seed):
                ledger = RandomLedger(seed, ENTRIES)
                cases |= self.compare(ledger.entries, ledger.days)
        self.assertEqual(CASES - cases, set(), "the ledgers no longer contain these cases")

    def test_ledgers_with_outages_and_mistakes_have_the_favours_of_the_model(self) -> None:
        cases = set()
        for seed in SEEDS[::4]:
            with self.subTest(seed=seed):
                ledger = LedgerWithMistakes(seed, ENTRIES)
                cases |= self.compare(ledger.entries, ledger.days)
        self.assertLessEqual({"renew", "state by correct", "plain correction"}, cases)

    def test_ledgers_of_version_7_have_the_favours_of_the_model(self):
        for seed in SEEDS[::4]:
            with self.subTest(seed=seed):
                ledger = LedgerOfVersion7(seed, ENTRIES)
                self.compare(ledger.entries, ledger.days)

    def test_ledgers_with_enrolled_twins_have_the_favours_of_the_model(self):
        for seed in SEEDS[::4]:
            with self.subTest(seed=seed):
                ledger = LedgerWithTwins(seed, ENTRIES)
                self.compare(ledger.entries, ledger.days)

    def test_ledgers_with_unwanted_claims_have_the_favours_of_the_model(self):
        cases = set()
        for seed in SEEDS[::4]:
            with self.subTest(seed=seed):
                ledger = LedgerWithClaims(seed, ENTRIES)
                cases |= self.compare(ledger.entries, ledger.days)
        self.assertLessEqual({"claim given up", "indirect attends", "removal by leave"}, cases)

    def test_histories_with_older_rules_and_wrong_entries_have_the_favours_of_the_model(self):
        for seed in SEEDS[4::9]:
            with self.subTest(seed=seed):
                entries = generate(seed, 500, actors=True, transfers=seed % 2 == 0, renewals=seed % 4 > 1)
                self.compare(list(entries), 30)


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
