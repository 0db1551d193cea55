# SPDX-License-Identifier: Apache-2.0
"""Attempts to hide a favour behind a colleague, a delay, the portal, another key or a copy, and permanent names.

Usage: test_concealment.py KEZEK-AUDIT
"""

import sys
import unittest

import audit
from ledger_builder import ADMINISTRATOR, CHIEF, CLERK, OTHER_CLERK, PORTAL
from model.localtime import DAY_MS, MINUTE_MS
from scenario import Scenario

SPARE_KEY = 99


class Town(Scenario):
    def privilege(self, author=CLERK, category="out_of_turn", **fields):
        return self.town.write(author, "reclassify", self.favourite, category=category, **fields)

    def to_all_ahead(self, author, type_):
        return [self.town.write(author, type_, child) for child in self.ahead]

    def wait(self, days):
        self.town.stop_for(days - 1)
        self.town.pass_nights()

    def assert_names(self, *entries):
        """Asserts that the only favour is the favourite's, with these entries, and returns it."""
        [favour] = self.findings(self.town.entries)["favours"]
        self.assertEqual([entry["index"] for entry in favour["entries"]], sorted(entries))
        self.assertIn(self.favourite, [child["application"] for child in favour["gained"]])
        return favour


class SeveralAuthors(Town):
    def test_privilege_and_rests_of_which_either_is_enough(self):
        entries = self.privilege(), *self.to_all_ahead(OTHER_CLERK, "rest")
        self.admit(self.favourite)
        self.assert_names(*entries)

    def test_second_place_that_one_author_explains_does_not_hide_the_first(self):
        entries = self.privilege(), *self.to_all_ahead(OTHER_CLERK, "rest")
        self.admit(self.favourite, self.town.join(11))
        self.assert_names(*entries)

    def test_colleagues_overwrite_and_repeat_a_privilege_and_add_a_date(self):
        entries = [self.privilege(category="first_priority"), self.privilege(OTHER_CLERK),
                   self.town.write(CHIEF, "redate", self.favourite, applied_at=self.town.time - DAY_MS)]
        self.privilege(ADMINISTRATOR)
        self.admit(self.favourite)
        self.assert_names(*entries)

    def test_heading_names_each_author_once(self):
        self.privilege()
        self.to_all_ahead(OTHER_CLERK, "rest")
        self.admit(self.favourite)
        self.import_any(self.town.entries, self.data)
        self.assertIn("clerk (actor 4), clerk (actor 3). ", self.expect(0, "findings", "--data", self.data).out)

    def test_clerk_and_head(self):
        for child in self.ahead:
            self.town.wish(PORTAL, child)
            self.town.pass_nights()
        self.offer(12, places=3)
        entries = self.town.write(12, "retract", kindergarten=12, places=3), self.privilege()
        entries += tuple(self.to_all_ahead(OTHER_CLERK, "rest"))
        self.admit(self.favourite)
        self.assert_names(*entries)

    def test_clerk_and_portal(self):
        entries = self.privilege(), *self.to_all_ahead(PORTAL, "rest")
        self.admit(self.favourite)
        self.assert_names(*entries)

    def test_portal_overwrites_the_rests_of_a_clerk(self):
        self.to_all_ahead(CLERK, "rest")
        entries = self.to_all_ahead(PORTAL, "withdraw")
        self.admit(self.favourite)
        self.assert_names(*entries)

    def test_independent_privileges_in_one_bulletin_stay_apart(self):
        entries = [self.privilege(), self.town.write(OTHER_CLERK, "reclassify", self.third, category="out_of_turn")]
        self.admit(self.third, self.favourite)
        self.assertCountEqual([named for _, named, *_ in self.favours()], [[entry] for entry in entries])


class OldChanges(Town):
    def call_favourite(self):
        self.town.wish(PORTAL, self.favourite)
        self.offer()

    def test_privilege_counts_once_it_is_lowered_after_the_call(self):
        entry = self.privilege()
        self.wait(35)
        self.call_favourite()
        ending = self.privilege(OTHER_CLERK, "first_priority")
        self.assertEqual(self.assert_names(entry)["undone_by"]["index"], ending)
        self.assertEqual(self.favours("--to", ending - 1), [])

    def test_later_date_that_is_restored(self):
        date = self.town.state.applications[self.first].applied_at
        entry = self.town.write(CHIEF, "redate", self.first, applied_at=self.town.time)
        self.wait(400)
        self.admit(self.second)
        self.town.write(CHIEF, "redate", self.first, applied_at=date)
        self.assert_favour(CHIEF, [entry], [self.first], gained=[self.second])

    def test_only_what_ends_within_a_week_of_the_enrolment_counts(self):
        entries = self.town.wish(CLERK, self.first, 13), self.town.write(CLERK, "withdraw", self.second)
        self.town.write(CLERK, "rest", self.third)
        self.wait(400)
        self.offer()
        self.town.pass_nights(3)
        self.town.enrol(self.favourite)
        self.wait(7)
        self.town.wish(PORTAL, self.first, 11, 12)
        self.town.write(CHIEF, "reinstate", self.second)
        self.wait(1)
        self.town.write(PORTAL, "ready", self.third)
        self.assert_names(*entries)

    def test_old_privilege_and_recent_rests(self):
        entry = self.privilege()
        self.wait(35)
        rests = self.to_all_ahead(OTHER_CLERK, "rest")
        self.call_favourite()
        self.privilege(category="general")
        self.assert_names(entry, *rests)

    def test_ratio_that_is_restored(self):
        self.town.write(CLERK, "reclassify", self.third, category="first_priority")
        self.privilege(category="first_priority")
        entry = self.town.policy(CHIEF, first_priority=9)
        self.wait(35)
        self.admit(self.third, self.favourite)
        self.town.policy(CHIEF, first_priority=1)
        self.assert_names(entry)

    def test_short_period_that_is_restored(self):
        entry = self.town.policy(CHIEF, referral_days=1)
        self.wait(35)
        self.offer()
        while not self.town.state.applications[self.second].referral:
            self.town.pass_nights()
        self.town.policy(CHIEF, referral_days=5)
        self.assert_favour(CHIEF, [entry], [self.first], gained=[self.second])


class Portal(Town):
    def test_rests_until_just_after_the_place_is_given(self):
        entries = self.to_all_ahead(PORTAL, "rest")
        self.admit(self.favourite)
        self.to_all_ahead(PORTAL, "ready")
        favour = self.assert_names(*entries)
        self.assertEqual((favour["author"]["role"], favour["signs"][:2]), ("portal", ["undone", "several_ahead"]))

    def test_different_changes_within_minutes_that_stay(self):
        entries = [self.town.wish(PORTAL, self.first, 13), self.town.write(PORTAL, "withdraw", self.second)]
        self.town.time += 5 * MINUTE_MS
        entries.append(self.town.write(PORTAL, "postpone", self.third, until=self.town.date(60)))
        self.admit(self.favourite)
        self.assert_names(*entries)

    def test_withdrawn_referrals(self):
        self.offer(places=3)
        entries = self.to_all_ahead(PORTAL, "withdraw")
        self.town.pass_nights()
        self.assert_names(*entries)

    def test_old_rests_that_end_by_themselves(self):
        entries = [self.town.write(PORTAL, "postpone", child, until=self.town.date(38)) for child in self.ahead]
        self.wait(35)
        self.admit(self.favourite)
        self.town.pass_nights(3)
        self.assert_names(*entries)

    def test_twins_and_a_family_behind_are_not_several_families_ahead(self):
        self.town.write(CLERK, "twin", self.first, twin=self.second)
        self.wait(35)
        for child in (self.first, self.second, self.favourite):
            self.town.write(PORTAL, "rest", child)
        self.admit(self.third)
        self.assertEqual(self.favours(), [])

    def test_three_families_in_one_minute_of_a_busy_day_are_a_coincidence(self):
        self.town.pass_nights()
        for i, child in enumerate([*self.ahead, self.favourite, *(self.town.join(11) for _ in range(20))]):
            self.town.time += MINUTE_MS // 2 if i < 3 else 20 * MINUTE_MS
            self.town.write(PORTAL, "rest", child)
        self.admit(self.town.join(11))
        self.assertEqual(self.favours(), [])


class Keys(Town):
    def test_borrowed_number_names_the_administrator_in_each_format(self):
        swap = self.town.admit_key(CLERK, SPARE_KEY)
        self.wait(35)
        entry = self.privilege()
        back = self.town.admit_key(CLERK, CLERK)
        self.admit(self.favourite)
        favour = self.assert_names(entry)
        self.assertIn("replaced_key", favour["signs"])
        self.assertEqual([(one["index"], one["author"]["actor"]) for one in favour["admissions"]],
                         [(swap, CHIEF), (back, CHIEF)])
        self.import_any(self.town.entries, self.data)
        for format_ in "table", "csv":
            self.assertRegex(self.expect(0, "findings", "--data", self.data, "-o", format_).out,
                             rf"author's key\W+{swap}\b(?=.*administrator).*actor: {CLERK}, role: clerk")

    def test_key_of_a_clerk_remains_an_author_as_a_portal(self):
        admission = self.town.write(CHIEF, "actor", number=50, role="portal", territory=0, kindergarten=0,
                                    key_hash=f"{CLERK:064x}")
        entries = []
        for child in self.ahead:
            entries.append(self.town.wish(50, child, 12))
            self.town.pass_nights()
        self.admit(self.favourite)
        self.assertEqual([one["index"] for one in self.assert_names(*entries)["admissions"]], [admission])

    def test_new_number_of_a_key_corrects_its_own_mistake(self):
        self.town.admit_key(50, CLERK)
        self.town.write(CLERK, "rest", self.first)
        self.town.write(50, "ready", self.first)
        self.admit(self.first)
        self.assertEqual(self.favours(), [])

    def test_new_key_of_a_number_is_another_author(self):
        self.privilege()
        self.wait(35)
        self.privilege(category="general")
        swap = self.town.admit_key(CLERK, SPARE_KEY)
        entry = self.privilege()
        self.admit(self.favourite)
        self.assertEqual([one["index"] for one in self.assert_names(entry)["admissions"]], [swap])


class Copies(Town):
    def move(self, old, territory, **fields):
        """Enters an application again with the mark of a move. The copy becomes the favourite."""
        a = self.town.state.applications[old]
        copied = {"child": a.child, "applied_at": a.applied_at, "category": a.category}
        self.town.write(PORTAL, "withdraw", old)
        self.favourite = self.town.write(ADMINISTRATOR, "application", territory=territory, **copied | fields,
                                         evidence=f"{b'kezek/moved/'.hex()}{old:08x}")
        return self.favourite

    def backdated_in_village(self):
        return self.town.join(actor=CLERK, territory=2, applied_at=self.town.time - 99 * DAY_MS)

    def assert_blames(self, author, *entries):
        self.offer()
        favour = self.assert_names(*entries)
        self.assertEqual(favour["author"]["actor"], author)
        return favour

    def test_date_from_an_import_that_a_move_sets_afterwards(self):
        old = self.backdated_in_village()
        a = self.town.state.applications[old]
        self.favourite = self.town.write(ADMINISTRATOR, "application", child=a.child)
        entry = self.town.write(ADMINISTRATOR, "redate", self.favourite, applied_at=a.applied_at)
        self.assert_blames(CLERK, old, entry)

    def test_privilege_that_is_moved_twice_and_whose_mark_is_no_document(self):
        entry = self.privilege()
        copy = self.move(self.move(self.favourite, 2), 1)
        self.assertIn("no_document", self.assert_blames(CLERK, entry, copy)["signs"])
        self.assertIn(f"N{copy}-2", [one["name"] for one in self.findings(self.town.entries)["entries"]])

    def test_mark_that_names_another_child_shifts_no_blame(self):
        self.assert_blames(ADMINISTRATOR, self.move(self.backdated_in_village(), 1, child="ee" * 16))

    def test_privilege_that_a_move_adds_belongs_to_the_mover(self):
        old = self.backdated_in_village()
        self.assert_blames(ADMINISTRATOR, old, self.move(old, 1, category="out_of_turn"))

    def test_borrowed_pseudonym_shifts_no_blame(self):
        old = self.backdated_in_village()
        entry = self.town.write(CHIEF, "identify", old, child="ee" * 16)
        self.assert_blames(CHIEF, old, entry, self.move(old, 1))


class Names(Town):
    def names(self, *options):
        return [favour["name"] for favour in self.findings(self.town.entries, *options)["favours"]]

    def test_name_outlives_the_first_gain(self):
        first = self.town.write(CLERK, "rest", self.first)
        self.offer()
        lost = self.town.write(CLERK, "withdraw", self.second)
        self.town.pass_nights()
        for options in (), ("--to", lost - 1), ("--from", lost), ("--days", 365), ("--territory", 1):
            self.assertEqual(self.names(*options), [f"F{first}"])


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
