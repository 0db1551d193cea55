# SPDX-License-Identifier: Apache-2.0
"""The benchmarks' generator writes a ledger that costs an auditor what a real one does. The argument is a build."""
import collections
import json
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "ops/bench"))

from country_site import run  # noqa: E402
from country_store import Age, Store  # noqa: E402

BUILD = pathlib.Path(sys.argv.pop(1))
PORTAL, CHECKPOINT_DELAY_MS = 2, 5000


class Generator(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.ledger = Store(BUILD, pathlib.Path(directory)).town(Age(children=600, days=14))
        cls.entries = list(map(json.loads, run(BUILD / "bin/kezek-audit", "export", "--data", cls.ledger).splitlines()))

    def test_every_signature_is_valid(self):
        output = run(BUILD / "bin/kezek-audit", "verify", "--all-signatures", "--data", self.ledger)
        self.assertIn("by 3 of 3 nodes", output)

    def test_staff_sign_and_the_portal_does_not(self):
        kinds = {(entry["actor"] == PORTAL, "signature" in entry) for entry in self.entries if entry.get("actor")}
        self.assertEqual(kinds, {(True, False), (False, True)})

    def test_a_checkpoint_with_positions_soon_follows_each_entry(self):
        checkpoint = self.entries[-1]
        self.assertGreater(checkpoint["queues"], 0)
        for entry in reversed(self.entries):
            checkpoint = entry if entry["type"] == "checkpoint" else checkpoint
            self.assertLessEqual(checkpoint["time"] - entry["time"], CHECKPOINT_DELAY_MS, entry)

    def test_children_get_places_and_no_day_is_missed(self):
        accepted = collections.Counter(entry["type"] for entry in self.entries if entry.get("result") == "ok")
        self.assertEqual((accepted["morning"], accepted["publish"]), (14, 14))
        self.assertLessEqual({"vacancy", "grant", "claim", "enrol", "reclassify"}, set(accepted))


if __name__ == "__main__":
    unittest.main()
