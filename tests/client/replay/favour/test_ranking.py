# SPDX-License-Identifier: Apache-2.0
"""The signs of favours, their order, and the three formats of the list.

Usage: test_ranking.py KEZEK-AUDIT
"""

import csv
import io
import sys
import time
import unittest

import audit
from ledger_builder import CHIEF, CLERK, DOCUMENT, OTHER_CLERK, PORTAL
from scenario import Scenario


class Signs(Scenario):
    def signs(self):
        return [favour["signs"] for favour in self.findings(self.town.entries)["favours"]]

    def privilege(self, child, author=CLERK, **fields):
        return self.town.write(author, "reclassify", child, category="out_of_turn", **fields)

    def admit_later(self, child):
        self.town.pass_nights(4)
        self.admit(child)

    def test_documented_privilege_long_before_the_call_has_none(self):
        self.privilege(self.favourite)
        self.admit_later(self.favourite)
        self.assertEqual(self.signs(), [[]])

    def test_privilege_without_a_document_on_the_eve_of_the_call(self):
        self.privilege(self.favourite, evidence="00" * 16)
        self.admit(self.favourite)
        self.assertEqual(self.signs(), [["no_document", "shortly_before"]])

    def test_rests_that_the_families_end_afterwards(self):
        for child in self.ahead:
            self.town.write(CLERK, "rest", child)
        self.admit_later(self.favourite)
        self.assertEqual(self.signs(), [["several_ahead"]])
        self.town.write(PORTAL, "ready", self.second)
        self.assertEqual(self.signs(), [["undone", "several_ahead"]])

    def test_each_format_names_the_entry_that_undid_a_change(self):
        self.privilege(self.favourite)
        self.admit(self.favourite)
        self.town.write(OTHER_CLERK, "rest", self.first)
        self.admit(self.second)
        index = self.town.write(PORTAL, "ready", self.first)
        time_ms = self.town.entries[index - 1]["time"]
        self.assertEqual([favour.get("undone_by") for favour in self.findings(self.town.entries)["favours"]],
                         [{"index": index, "time": time_ms}, None])
        data = self.place / "undone"
        self.import_any(self.town.entries, data)
        local = time.strftime("%Y-%m-%d %H:%M", time.gmtime(time_ms // 1000 + 5 * 3600))
        self.assertIn(f" {index}  {local}  The change was undone\n", self.expect(0, "findings", "--data", data).out)
        rows = csv.reader(io.StringIO(self.expect(0, "findings", "--data", data, "-o", "csv").out))
        self.assertIn([f"clerk (actor {OTHER_CLERK})", "The change was undone", str(index), local, *5 * [""]],
                      [row[6:15] for row in rows])

    def test_passed_child_is_not_described_as_called(self):
        self.town.wish(PORTAL, self.first)
        self.privilege(self.favourite)
        self.admit(self.favourite)
        self.import_any(self.town.entries, self.data)
        self.assertIn(f"Passed: № {self.first}, was not called", self.expect(0, "findings", "--data", self.data).out)

    def test_twenty_positions_are_far_and_nineteen_are_not(self):
        *_, twentieth, _, twenty_second = [self.town.join(11) for _ in range(18)]
        for child in (twentieth, twenty_second):
            self.privilege(child)
            self.admit_later(child)
        self.assertEqual(self.signs(), [["far_ahead"], []])
        self.assertEqual([gained for _, _, gained, _ in self.favours()], [[twenty_second], [twentieth]])

    def test_replaced_code(self):
        self.town.write(CLERK, "secret", self.first)
        self.town.write(PORTAL, "rest", self.first)
        self.admit_later(self.second)
        self.assertEqual(self.signs(), [["replaced_code"]])

    def test_author_is_compared_with_colleagues(self):
        others = [self.town.join(birth_year=2022) for _ in range(5)]
        for child in (*others[1:], self.favourite):
            self.privilege(child)
        self.town.write(OTHER_CLERK, "rest", others[0])
        self.admit_later(self.favourite)
        self.assertEqual(self.signs(), [["frequent"]])
        self.privilege(others[0], OTHER_CLERK)
        self.assertEqual(self.signs(), [[]])

    def test_one_privilege_comes_before_routine_entries(self):
        for _ in range(19):
            self.town.write(CLERK, "attend", self.town.join(), kindergarten=11)
        self.privilege(self.favourite)
        self.admit_later(self.favourite)
        self.assertEqual(self.signs(), [["unusual"]] + 19 * [[]])

    def test_recorded_place_that_is_exchanged(self):
        self.town.wish(PORTAL, self.favourite, 12)
        self.town.write(CLERK, "attend", self.favourite, kindergarten=13)
        self.town.pass_nights(4)
        self.town.wish(PORTAL, self.favourite, 12)
        self.town.wish(PORTAL, self.pupils[12], 13)
        self.town.run_clock()
        self.assertEqual(self.signs(), [["traded"]])
        self.assertIn(self.favourite, self.favours()[0][2])


class Formats(Scenario):
    def setUp(self):
        super().setUp()
        self.town.write(CHIEF, "kindergarten", kindergarten=11, name="=1+1\n\x1b[2J", open=True)
        self.entry = self.town.write(CLERK, "reclassify", self.favourite, category="out_of_turn", evidence="00" * 16)
        self.admit(self.favourite)
        self.town.pass_nights(2)
        self.admit(self.first)
        self.assertEqual(self.town.attempt(PORTAL, "claim", self.second, kindergarten=11)["result"], "no_place")
        self.import_text(0, audit.lines_of(*self.town.entries))

    def output(self, *options):
        return self.expect(0, "findings", "--data", self.data, "--from", self.entry, *options).out

    def test_text_names_both_children_and_escapes_names(self):
        text = self.output()
        self.assertTrue(text.startswith("Places that need an explanation: 1\n"), text)
        self.assertIn(f"Gained: № {self.favourite}, =1+1\\u000a\\u001b[2J\n", text)
        self.assertRegex(text, rf"Passed: № {self.first}, did not get this place: .*\(extra days: 3\)\n")
        self.assertIn("Items in the list: 1.", text)

    def test_csv_has_a_row_for_each_entry_and_child_but_none_for_a_lost_race(self):
        for language, separator in ("en", ","), ("ru", ";"), ("kk", ";"):
            header, *rows = csv.reader(io.StringIO(self.output("-o", "csv", "--lang", language)), delimiter=separator)
            self.assertEqual({len(row) for row in rows}, {len(header)})
            self.assertEqual([(row[0], int(row[10]), row[12]) for row in rows], [
                ("1", self.favourite, ""), ("1", self.favourite, ""), ("1", self.first, "3"),
                ("2", self.favourite, "")])
            self.assertTrue(rows[1][11].startswith("'=1+1"))
            self.assertEqual([row[17] for row in rows], ["", "11", "11", ""])

    def test_json_has_the_entries_to_review_and_the_level_of_verification(self):
        found = self.findings(self.town.entries, "--from", self.entry)
        self.assertEqual([(entry["kind"], entry["index"]) for entry in found["entries"]], [("no_paper", self.entry)])
        self.assertEqual(found["verification"]["level"], "consistent")

    def test_each_format_has_the_permanent_names(self):
        names = [f"F{self.entry}", f"N{self.entry}-2"]
        found = self.findings(self.town.entries)
        self.assertEqual([one["name"] for one in (*found["favours"], found["entries"][0])], names)
        self.assertEqual([row[15] for row in csv.reader(io.StringIO(self.output("-o", "csv")))][-2:], names)
        self.assertRegex(self.output("--lang", "kk"), rf"(?s)\n1\. \[{names[0]}\] .* \[{names[1]}\]\n")

    def test_json_has_the_deciding_entry_and_the_evidence(self):
        found = self.findings(self.town.entries)
        [favour] = found["favours"]
        self.assertEqual(favour["deciding"], {"index": self.entry, "application": self.favourite,
                                              "position_before": 4, "position_after": 1})
        self.assertNotIn("evidence", favour["entries"][0])
        self.assertEqual(found["entries"][-1]["evidence"], DOCUMENT)

    def test_unknown_format_is_refused(self):
        self.assertIn("table, csv or json", self.expect(2, "findings", "--data", self.data, "-o", "xml").error)


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
