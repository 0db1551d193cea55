# SPDX-License-Identifier: Apache-2.0
"""What is not a favour, how long the passed children waited, and which favours the options select.

Usage: test_selection.py KEZEK-AUDIT
"""

import sys
import unittest

import audit
from ledger_builder import CHIEF, CLERK, OTHER_CLERK, PORTAL
from scenario import Scenario


class NoFavour(Scenario):
    def assert_none(self):
        found = self.findings(self.town.entries)
        self.assertEqual((found["favours"], found["places"]), ([], 0))

    def test_changes_that_altered_no_place(self):
        self.town.write(CLERK, "reclassify", self.second, category="out_of_turn")
        self.town.write(CLERK, "rest", self.third)
        self.town.policy(CHIEF, general=5)
        self.admit(self.second, self.first)
        self.assert_none()

    def test_mistakes_corrected_before_the_call(self):
        self.town.write(CLERK, "reclassify", self.favourite, category="out_of_turn")
        self.town.write(CLERK, "withdraw", self.first)
        self.town.write(CLERK, "reclassify", self.favourite, category="general")
        self.town.write(CLERK, "reinstate", self.first)
        self.town.wish(CLERK, self.first, 11)
        self.admit(self.first)
        self.assert_none()

    def test_place_recorded_by_mistake_and_taken_back(self):
        self.town.write(CLERK, "attend", self.favourite, kindergarten=11)
        self.town.write(CLERK, "reinstate", self.favourite)
        self.assert_none()

    def test_families_that_step_back_by_themselves(self):
        self.town.write(PORTAL, "rest", self.first)
        self.town.advance_to("17:35")
        self.town.write(PORTAL, "withdraw", self.second)
        self.town.advance_to("17:45")
        self.town.wish(PORTAL, self.third, 13)
        self.admit(self.favourite)
        self.assert_none()

    def test_ordinary_application_and_its_wishes_entered_at_the_desk(self):
        child = self.town.join(actor=CLERK)
        self.town.wish(CLERK, child, 12)
        self.town.join(12)
        self.admit(child, kindergarten=12)
        self.assert_none()

    def test_place_reported_only_once_the_favourite_is_first(self):
        self.admit(*self.ahead)
        self.town.join(11)
        self.admit(self.favourite)
        self.assert_none()

    def test_extension_is_only_an_entry_to_review(self):
        self.offer()
        self.town.write(CLERK, "extend", self.first, last_day=self.town.date(20))
        self.town.pass_nights(10)
        self.town.enrol(self.first)
        self.assert_none()
        self.assertIn("extended", [entry["kind"] for entry in self.findings(self.town.entries)["entries"]])

    def test_refused_entry(self):
        self.assertEqual(self.town.attempt(CLERK, "redate", self.first, applied_at=1)["result"], "not_allowed")
        self.admit(self.first)
        self.assert_none()

    def test_place_that_the_favourite_declined(self):
        self.town.write(CLERK, "reclassify", self.favourite, category="out_of_turn")
        self.offer()
        self.town.write(PORTAL, "decline", self.favourite)
        self.assert_none()


class Consequences(Scenario):
    def test_shifts_behind_a_rested_child_are_not_findings(self):
        entry = self.town.write(CLERK, "rest", self.first)
        for child in (self.second, self.third, self.favourite):
            self.admit(child)
        self.assert_favour(CLERK, [entry], [self.first], gained=[self.second])

    def test_shifts_behind_the_favourite_are_not_findings(self):
        entry = self.town.write(CLERK, "reclassify", self.favourite, category="out_of_turn")
        for child in (self.favourite, *self.ahead):
            self.admit(child)
        self.assert_favour(CLERK, [entry], [self.first])

    def test_return_of_a_passed_child_is_not_another_finding(self):
        entry = self.town.write(CLERK, "rest", self.first)
        self.admit(self.second)
        self.town.write(OTHER_CLERK, "ready", self.first)
        self.admit(self.first)
        self.assert_favour(CLERK, [entry], [self.first], gained=[self.second])

    def test_restoring_what_a_colleague_removed_is_a_change_of_its_own(self):
        self.town.write(CLERK, "withdraw", self.first)
        entry = self.town.write(OTHER_CLERK, "reinstate", self.first)
        self.offer()
        self.assert_favour(OTHER_CLERK, [entry], [self.second], gained=[self.first])

    def test_other_work_of_the_author_is_not_named(self):
        self.town.write(CLERK, "rest", self.town.join(11))
        entry = self.town.write(CLERK, "reclassify", self.favourite, category="out_of_turn")
        self.town.wish(CLERK, self.third, 11, 12)
        self.admit(self.favourite)
        self.assert_favour(CLERK, [entry], [self.first])

    def test_each_passed_child_has_its_wait_and_outcome(self):
        for child, type_ in zip(self.ahead, ("rest", "rest", "withdraw"), strict=True):
            self.town.write(CLERK, type_, child)
        self.admit(self.favourite)
        self.town.write(PORTAL, "ready", self.first)
        self.town.pass_nights(3)
        self.admit(self.first)
        self.town.pass_nights(2)
        [favour] = self.findings(self.town.entries)["favours"]
        self.assertEqual({one["application"]: (one["days"], one["outcome"]) for one in favour["passed"]},
                         {self.first: (4, "placed"), self.second: (6, "waiting"), self.third: (0, "left")})

    def test_false_record_of_a_place_does_not_end_the_wait(self):
        self.town.write(CLERK, "attend", self.first, kindergarten=13)
        self.admit(self.second)
        self.town.write(CLERK, "reinstate", self.first)
        self.town.pass_nights(5)
        [favour] = self.findings(self.town.entries)["favours"]
        self.assertEqual([(one["days"], one["outcome"]) for one in favour["passed"]], [(5, "waiting")])

    def test_change_that_was_undone_afterwards_ranks_first(self):
        self.town.write(OTHER_CLERK, "rest", self.first)
        self.admit(self.second)
        self.town.write(CLERK, "rest", self.third)
        self.admit(self.favourite)
        self.town.write(CLERK, "ready", self.third)
        self.assertEqual([author for author, *_ in self.favours()], [CLERK, OTHER_CLERK])


class Options(Scenario):
    def gained(self, *options):
        return sorted(child for _, _, gained, _ in self.favours(*options) for child in gained)

    def test_change_counts_for_exactly_thirty_days_unless_days_is_given(self):
        self.town.advance_to("07:00")
        for child in (self.third, self.favourite):
            self.town.write(CLERK, "reclassify", child, category="out_of_turn")
        self.town.pass_nights(29)
        self.admit(self.third)
        self.admit(self.favourite)
        self.assertEqual(self.gained("--days", 29), [])
        self.assertEqual(self.gained(), [self.third])
        self.assertEqual(self.gained("--days", 31), [self.third, self.favourite])

    def test_period_and_territory_select_by_the_place_that_was_given(self):
        _, villager = (self.town.join(21, territory=2) for _ in range(2))
        for child in (self.favourite, villager):
            self.town.write(CLERK, "reclassify", child, category="out_of_turn")
        self.admit(self.favourite)  # on 2 September
        self.town.pass_nights(2)
        self.admit(villager, kindergarten=21)  # on 5 September
        self.assertEqual(self.gained(), [self.favourite, villager])
        self.assertEqual(self.gained("--territory", 1), [self.favourite])
        self.assertEqual(self.gained("--territory", 2), [villager])
        self.assertEqual(self.gained("--to", "2026-09-02"), [self.favourite])
        self.assertEqual(self.gained("--from", "2026-09-05"), [villager])
        self.assertEqual(self.gained("--from", "2026-09-03", "--to", "2026-09-04"), [])


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
