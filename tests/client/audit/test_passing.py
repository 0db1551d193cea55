# SPDX-License-Identifier: Apache-2.0
"""Tests the causes and authors that `kezek-audit explain` names. Usage: test_passing.py KEZEK-AUDIT"""

import json
import pathlib
import re
import sys
import unittest

import audit
from desk_town import CHIEF, CLERK, DAY, MONDAY, PAPER, PORTAL, DeskTown


class Pair(DeskTown):
    def setUp(self):
        super().setUp()
        self.first, self.second = self.apply(7), self.apply(7)

    def new_code(self, actor=CLERK, **fields):
        return self.add(actor, "secret", self.first, secret_hash="cd" * 32, **fields)


class Passing(Pair):
    def assert_named(self, indexes, *parts):
        """The explanation of how the second application passed the first names exactly these entries."""
        text = self.output("explain", self.first, "--passed-by", self.second)
        self.assertEqual({int(index) for index in re.findall(r"(?m)^ +(\d+)  ", text)}, set(indexes), text)
        for part in parts:
            self.assertIn(part, text)

    def test_a_place_in_turn_is_no_passing(self):
        self.add(CLERK, "rest", self.first)
        self.add(CLERK, "ready", self.first)
        self.call(self.first, self.second)
        self.assert_named([], "never stood before", "neither a call nor a place")

    def test_a_place_from_before_the_other_applied_is_no_passing(self):
        self.call(self.first, self.second)
        self.first = self.apply(7)
        self.assert_named([], "never waited in one queue")

    def test_the_entry_that_removed_the_first_is_named_although_it_was_undone(self):
        for entry_type, fields, undoing, text in [
                ("rest", {}, "ready", "Rest"), ("withdraw", {}, "reinstate", "Withdrawal"),
                ("postpone", {"until": "2026-11-01"}, "ready", "Rest with an end date"),
                ("attend", {"kindergarten": 8, "evidence": PAPER}, "reinstate", "Record of a place")]:
            with self.subTest(entry_type):
                self.setUp()
                named = self.add(CLERK, entry_type, self.first, **fields), self.call(self.second)
                self.add(CLERK, undoing, self.first)
                self.assert_named(named, f"Application {self.second} got a place", f"clerk 12: {text}")

    def test_a_call_counts_even_if_the_two_never_waited_together(self):
        self.add(PORTAL, "withdraw", self.second)
        rested = self.add(CLERK, "rest", self.first)
        self.second = self.apply()
        self.assert_named([rested, self.call(self.second)], f"Application {self.second} was called")

    def test_a_place_outside_the_queue_counts(self):
        self.assert_named([self.add(CLERK, "attend", self.second, kindergarten=7, evidence=PAPER)], "got a place")

    def test_the_entry_that_removed_the_wish_is_named_and_not_a_later_one(self):
        self.kindergarten(9, "Star")
        removed = self.wish(CLERK, self.first, 8)
        self.wish(PORTAL, self.first, 8, 9)
        self.assert_named([self.second + 1, removed, self.call(self.second)], 'wishes: 7 "Sun" → 8 "Moon"\n')

    def test_a_line_has_the_wishes_that_a_decline_or_a_withdrawal_left(self):
        self.wish(PORTAL, self.first, 7, 8)
        self.call(self.first)
        self.add(PORTAL, "decline", self.first)
        self.wish(CLERK, self.first, 7)
        self.add(PORTAL, "withdraw", self.second)
        self.add(CLERK, "reinstate", self.second)
        self.wish(CLERK, self.second, 8)
        self.add(CHIEF, "retract", kindergarten=7, birth_year=2021, kind="ordinary", places=1)
        self.call(self.second, kindergarten=8)
        self.assertRegex(self.output("explain", self.first, "--passed-by", self.second),
                         'wishes: 8 "Moon" → 7 "Sun"\n.*wishes: – → 8 "Moon"\n')

    def test_a_kindergarten_that_only_the_second_knew_is_named(self):
        self.kindergarten(8, "Moon", False)
        named = self.kindergarten(8, "Star"), self.wish(PORTAL, self.second, 8), self.call(self.second, kindergarten=8)
        self.assert_named([self.first + 1, *named], "Star, renamed, open: no → yes\n")

    def test_a_move_of_either_to_another_queue_is_named(self):
        for moved, birth_year in (self.first, 2021), (self.second, 2022):
            self.setUp()
            corrected = self.add(CLERK, "correct", moved, birth_year=2022, kind="ordinary")
            self.assert_named([corrected, self.call(self.second, birth_year=birth_year)],
                              "2021 ordinary → 2022 ordinary\n")

    def test_the_link_of_twins_is_named_although_it_was_removed(self):
        called, self.first, self.second = self.first, self.second, self.apply(7)
        linked = self.add(CLERK, "twin", called, twin=self.second, evidence=PAPER)
        owed = self.call(called)
        self.add(CLERK, "twin", called, twin=0, evidence=PAPER)
        self.assert_named([linked, owed, self.call(self.second)], "clerk 12: Link between children")

    def test_both_links_through_a_third_child_are_named(self):
        called, self.first, self.second, third = self.first, self.second, self.apply(7), self.apply(7)
        self.assert_named([self.add(CLERK, "twin", called, twin=third, evidence=PAPER),
                           self.add(CLERK, "twin", third, twin=self.second, evidence=PAPER), self.call(called)])

    def test_the_ratio_is_named_with_its_values(self):
        other, self.second = (self.apply(7, actor=CLERK, category="first_priority") for _ in range(2))
        changed = self.policy(first_priority=255, general=1, referral_days=6)
        self.policy(first_priority=255, general=1)
        self.assert_named([self.second, changed, self.call(other, self.second)],
                          "administrator 11: Change of the queue's settings, ratio: 1:3 → 255:1, "
                          "days that a referral lasts: 5 → 6\n")

    def test_a_new_date_is_named_although_it_took_effect_later(self):
        self.add(PORTAL, "postpone", self.second, until="2026-10-27")
        redated = self.add(CHIEF, "redate", self.second, applied_at=MONDAY - DAY, evidence=PAPER)
        self.assert_named([redated, self.clock("morning", DAY)], "date of application: 2026-10-26 → 2026-10-25",
                          f"the pause of application {self.second} ended")

    def test_a_date_that_is_set_again_is_shown_once(self):
        self.add(CHIEF, "redate", self.second, applied_at=MONDAY, evidence=PAPER)
        self.assertIn("date of application: 2026-10-26, ", self.output("findings"))

    def test_the_loss_of_a_place_that_both_had_counts(self):
        self.call(self.first, self.second)
        self.assert_named([self.add(CLERK, "revoke", self.first)], f"Application {self.first} lost its call or place")

    def test_a_revoked_place_that_put_the_second_in_front_is_named(self):
        named = self.wish(PORTAL, self.second, 8, 7), self.call(self.second, kindergarten=8)
        self.assert_named([self.first + 1, *named, self.add(CLERK, "revoke", self.second), self.call(self.second)],
                          "because a place had been taken back")

    def test_the_rest_during_which_a_place_became_open_is_named(self):
        self.policy(by_wishes=False)
        rested = self.add(CLERK, "rest", self.first)
        self.add(PORTAL, "rest", self.second)
        self.call()
        self.add(CLERK, "ready", self.first)
        self.assert_named([rested, self.add(PORTAL, "claim", self.second, kindergarten=7)], "open to everybody")

    def test_a_code_is_named_for_thirty_days_after_staff_replaced_it(self):
        for days in 30, 31:
            self.setUp()
            replaced = self.new_code()
            self.time += days * DAY
            self.assert_named([self.add(PORTAL, "rest", self.first), self.call(self.second),
                               *[replaced] * (days == 30)])

    def test_a_return_to_a_position_ahead_is_named(self):
        self.first, self.second = self.second, self.first
        self.add(PORTAL, "withdraw", self.second)
        self.assert_named([self.add(CLERK, "reinstate", self.second)], f"Position of application {self.second}: – → 1")

    def test_a_return_does_not_hide_the_entry_that_changed_the_order(self):
        raised = self.add(CLERK, "reclassify", self.second, category="out_of_turn", evidence=PAPER)
        self.add(PORTAL, "rest", self.second)
        self.assert_named([raised, self.add(PORTAL, "ready", self.second)], f"application {self.second}: 2 → 1")

    def test_a_place_that_was_revoked_before_a_rest_is_named(self):
        self.call(self.first)
        self.assert_named([self.add(CLERK, "revoke", self.first), self.add(CLERK, "rest", self.first),
                           self.call(self.second)])

    def test_a_morning_says_that_the_referral_ran_out(self):
        self.policy(stop_list_days=30)
        self.call(self.first)
        self.assert_named([self.clock("morning", 14 * DAY), self.call(self.second)],
                          f"the referral of application {self.first} lapsed")

    def test_a_child_that_was_swapped_after_the_call_is_named(self):
        self.assert_named([self.add(CLERK, "rest", self.first), self.call(self.second),
                           self.add(CHIEF, "identify", self.second, child="ef" * 16, evidence=PAPER)],
                          "was changed after")

    def test_entries_before_the_range_appear_only_as_reasons(self):
        self.add(CLERK, "rest", self.first)
        called = self.call(self.second)
        self.apply(7)
        words = "explain", self.first, "--passed-by", self.second
        self.assertEqual(self.output(*words, "--from", called), self.output(*words))
        self.assertRegex(self.output(*words, "--from", called + 1), "^No entry in this range")

    def test_options_without_an_effect_cause_a_warning(self):
        self.output("explain", self.first)
        for *options, warning in [(self.second, "-o", "json", "-o json is ignored"),
                                  (self.second, "--by", "day", "--by day is ignored"),
                                  (self.first, "cannot pass itself")]:
            self.assertIn(warning,
                          self.expect(0, "explain", "--data", self.data, self.first, "--passed-by", *options).error)

    def test_translations_are_unambiguous_and_the_journal_keeps_its_values(self):
        self.add(CLERK, "rest", self.first)
        self.call(self.second)
        for language, cell, pattern in [("ru", '"часы"', "система: .*\nПозиция заявления"),
                                        ("kk", '"сағат"', f"жүйе: .*\n№ {self.second} өтініштің кезектегі реті")]:
            text = self.output("explain", self.first, "--passed-by", self.second, "--lang", language)
            self.assertRegex(text, pattern)
            self.assertNotRegex(text, r"(?<!№ )\b\d+ өтініш")
            self.assertIn(cell, self.output("journal", "--lang", language))


class Authors(Pair):
    def authors(self, application, *arguments):
        lines = self.output("explain", application, *arguments).splitlines()[3:]
        return [re.findall(r"\[(.*?)]", line) for line in lines]

    def test_a_history_names_the_role_that_each_author_had_at_the_time(self):
        self.role(CLERK, "portal", by=CLERK, result="not_allowed")
        self.add(CLERK, "rest", self.first)
        self.add(CLERK, "ready", self.first)
        self.role(CLERK, "portal")
        self.add(CLERK, "rest", self.first)
        self.add(PORTAL, "ready", self.first)
        self.call(self.first)
        for application, call in (self.first, ["by the rules"]), (self.second, []):
            self.assertEqual(self.authors(application),
                             [["clerk 12"], ["clerk 12"], ["portal 12"], ["portal 14"], call])
        self.assertEqual(self.authors(self.second, "--by", "day"),
                         [["clerk 12"], ["clerk 12", "portal 14"], ["portal 12"], []])  # One line would end at 0.

    def test_a_history_marks_the_use_of_a_code_that_staff_had_just_replaced(self):
        self.new_code(PORTAL, result="not_allowed")
        self.add(PORTAL, "rest", self.first)
        replaced = self.new_code()
        ready = self.add(PORTAL, "ready", self.first)
        self.assertEqual(self.authors(self.second),
                         [["portal 14"], [f"portal 14, with the code that clerk 12 issued in entry {replaced}"]])
        self.assertEqual(json.loads(self.output("explain", self.first, "--from", ready, "-o", "json"))["author"],
                         {"actor": PORTAL, "role": "portal", "new_code_index": replaced})

    def test_no_sentence_attributes_the_entry_of_a_clerk_to_the_family(self):
        self.add(CLERK, "rest", self.first)
        self.add(CLERK, "ready", self.first)
        self.add(CHIEF, "redate", self.first, applied_at=MONDAY - DAY, evidence=PAPER)
        self.add(CLERK, "postpone", self.first, until="2026-10-27")
        self.call(self.first)
        self.add(CLERK, "decline", self.first)
        for language in "en", "ru", "kk":
            for application in self.first, self.second:
                self.assertNotRegex(self.output("explain", application, "--lang", language), "(?i)famil|семь|отбасы")


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
