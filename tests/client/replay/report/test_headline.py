# SPDX-License-Identifier: Apache-2.0
"""The headline of `kezek-audit report` on signed ledgers: test_headline.py KEZEK-AUDIT"""

import pathlib
import re
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "audit"))

import audit  # noqa: E402
import test_checkpoints  # noqa: E402
import signing  # noqa: E402

INTACT = "The ledger is intact"
QUESTIONED = "Places that need an explanation: "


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
        key = signing.Key("Ed25519")
        self.add(key.sign_entry(self.child(20)) | {"category": "out_of_turn"})

    def write(self, hour, type_, **fields):
        """Appends an entry HOUR hours after 05:00 on 24 October, local time. Returns its index."""
        self.add({"time": test_checkpoints.START + hour * test_checkpoints.HOUR, "type": type_} | fields)
        return len(self.lines)

    def give_places(self, count):
        """Calls COUNT children, first the one that got a privilege three days ago. Returns that call's index."""
        children = []
        for child in range(count + 1):
            self.add(self.child(20 + child, birth_year=2022, kind="ordinary"))
            children.append(len(self.lines))
        self.write(14, "kindergarten", kindergarten=1, territory=1, name="№1", open=True)
        self.write(14, "vacancy", kindergarten=1, birth_year=2022, kind="ordinary", places=count)
        self.write(14, "actor", number=1, role="administrator", territory=0, kindergarten=0, key_hash="01" * 32)
        self.write(26, "reclassify", actor=1, application=children[-1], category="out_of_turn", evidence="09" * 16)
        bulletin = self.write(85, "publish", territory=1, date="2026-10-27")
        morning = self.write(98, "morning", territory=1, date="2026-10-28")
        for child in children[-1], *children[:count - 1]:
            self.write(98, "grant", application=child, bulletin=bulletin)
        self.checkpoint()
        return morning + 1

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
        self.assertEqual(self.report(0), ("good", INTACT, QUESTIONED + "0"))

    def test_a_questioned_place_is_counted_and_is_not_green(self):
        call = self.give_places(11)
        self.assertEqual(self.report(0), ("question", INTACT, QUESTIONED + "1"))
        self.assertIn('"Places that need an explanation",1,\n', self.table)
        self.assertEqual(self.report(0, "--from", call, "--territory", 1), ("question", INTACT, QUESTIONED + "1"))
        self.assertEqual(self.report(0, "--from", call + 1), ("good", INTACT, QUESTIONED + "0"))
        self.assertEqual(self.report(0, "--days", 2), ("good", INTACT, QUESTIONED + "0"))

    def test_a_call_that_the_family_gave_up_is_not_counted_and_the_page_says_so(self):
        call = self.give_places(11)
        self.write(99, "withdraw", actor=1, application=self.lines[call - 1]["application"])
        self.checkpoint()
        self.assertEqual(self.report(0), ("good", INTACT, QUESTIONED + "0"))
        self.assertIn("unless it ended without an enrolment", (self.place / "report.html").read_text())

    def test_the_table_does_not_replace_the_page(self):
        page = self.place / "report.html"
        words = "report", "--data", self.build(self.lines), "--lang", "kk"
        self.assertIn("same file", self.expect(2, *words, "--out", page, "--csv", f"{self.place}/./report.html").error)
        self.assertIn("жақында жасаған жазбалары", page.read_text())
        self.expect(0, *words, "--out", "/dev/null", "--csv", "/dev/null")

    def test_an_excerpt_with_few_calls_does_not_reveal_whether_a_place_is_questioned(self):
        call = self.give_places(9)
        for arguments in ("--territory", 1), ("--to", call), ("--to", call - 1), ("--from", call + 1):
            self.assertEqual(self.report(0, *arguments), ("open", INTACT, QUESTIONED + "not published"))
            self.assertNotIn("explanation", self.table)


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
