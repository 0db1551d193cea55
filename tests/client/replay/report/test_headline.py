# SPDX-License-Identifier: Apache-2.0
"""The headline of `kezek-audit report` on signed ledgers: test_headline.py KEZEK-AUDIT"""

import pathlib
import re
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "audit"))

import audit  # noqa: E402
import test_checkpoints  # noqa: E402
import test_signatures  # noqa: E402

INTACT = "The ledger is intact"


class Headline(test_checkpoints.Ledger):
    def report(self, code, *arguments):
        """Returns the header's class and the parts of the headline, or None if no page was written."""
        page, table = self.place / "report.html", self.place / "report.csv"
        page.unlink(missing_ok=True)
        self.outcome = self.expect(code, "report", "--data", self.build(self.lines), "--out", page, "--csv", table,
                                   "--cluster-file", self.cluster_file, *arguments)
        if not page.exists():
            return None
        self.table = table.read_text()
        text = page.read_text().replace("\u00a0", " ")
        colour, headline = re.search(r'<header class="(\w+)">.*<h1>(.*)</h1>', text, re.DOTALL).groups()
        return colour, *re.findall("<span>(.*)</span>", headline)

    def add_forged_entry(self):
        key = test_signatures.Key(self.place / "key", "ed25519")
        self.add(key.sign(self.child(20)) | {"category": "out_of_turn"})

    def test_a_false_signature_that_the_nodes_signed_gets_no_report(self):
        self.add_forged_entry()
        self.checkpoint()
        self.assertIsNone(self.report(7))
        self.assertIn(self.verify(7, self.lines).error, self.outcome.error)

    def test_a_report_that_ends_before_a_flaw_is_red(self):
        self.add_forged_entry()
        self.assertIsNone(self.report(7))
        self.assertIn(f"use --to {self.second} ", self.outcome.error)
        self.assertEqual(self.report(7, "--to", self.second)[:2], ("bad", "The ledger failed verification"))
        self.assertIn("The ledger failed verification", self.table)

    def test_an_intact_ledger_without_questions_is_green(self):
        self.assertEqual(self.report(0), ("good", INTACT, "Places that need an explanation: 0"))


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
