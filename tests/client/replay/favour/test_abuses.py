# SPDX-License-Identifier: Apache-2.0
"""Abuses that follow the rules. Each must be one finding, with its author, its entries, and who gained and lost.

Usage: test_abuses.py KEZEK-AUDIT
"""

import sys
import unittest

import audit
from ledger_builder import ADMINISTRATOR, CHIEF, CLERK, OTHER_CLERK, PORTAL
from model.localtime import DAY_MS
from scenario import Scenario


class Abuse(Scenario):
    """In another queue, a child gets a place in its turn on the first morning. No finding may name that child."""

    def setUp(self):
        super().setUp()
        self.control = self.town.join(11, birth_year=2022)
        self.town.join(11, birth_year=2022)
        self.town.vacancy(11, birth_year=2022)

    def assert_favour(self, *expected, **named):
        if self.town.state.applications[self.control].referral:
            self.town.enrol(self.control)
        super().assert_favour(*expected, **named)


class FavouriteIsAdvanced(Abuse):
    def test_backdated_application(self):
        late = self.town.join(11, actor=CLERK, applied_at=self.town.time - 100 * DAY_MS)
        self.admit(late)
        self.assert_favour(CLERK, [late], [self.first], gained=[late])

    def test_application_entered_with_a_privilege(self):
        late = self.town.join(11, actor=CLERK, category="out_of_turn")
        self.admit(late)
        self.assert_favour(CLERK, [late], [self.first], gained=[late])

    def test_earlier_date(self):
        entry = self.town.write(CHIEF, "redate", self.favourite, applied_at=self.town.time - 100 * DAY_MS)
        self.admit(self.favourite)
        self.assert_favour(CHIEF, [entry], [self.first])

    def test_child_is_replaced_after_the_referral(self):
        self.offer()
        entry = self.town.write(CHIEF, "identify", self.first, child="ee" * 16)
        self.town.enrol(self.first)
        self.assert_favour(CHIEF, [entry], [self.second], gained=[self.first])

    def test_place_recorded_outside_the_queue(self):
        entry = self.town.write(CLERK, "attend", self.favourite, kindergarten=11)
        self.assert_favour(CLERK, [entry], [self.first])

    def test_early_application_handed_to_another_child(self):
        entry = self.town.write(CHIEF, "identify", self.first, child="f" * 32)
        self.admit(self.first)
        self.assert_favour(CHIEF, [entry], [self.second], gained=[self.first])

    def test_application_handed_over_between_two_grants(self):
        self.town.write(CLERK, "rest", self.favourite)
        self.town.vacancy(11, places=2)
        self.town.advance_to("18:00")
        self.town.time += DAY_MS * 2 // 3
        while not self.town.state.applications[self.first].referral:
            self.assertTrue(self.town.tick())
        entry = self.town.write(CHIEF, "identify", self.second, child="f" * 32)
        self.town.run_clock()
        self.assert_favour(CHIEF, [entry], [self.third], gained=[self.second])

    def test_withdrawn_application_reinstated(self):
        self.town.write(PORTAL, "withdraw", self.first)
        entry = self.town.write(CLERK, "reinstate", self.first)
        self.town.wish(PORTAL, self.first, 11)
        self.admit(self.first)
        self.assert_favour(CLERK, [entry], [self.second], gained=[self.first])

    def test_false_twin(self):
        entry = self.town.write(CLERK, "twin", self.first, twin=self.favourite)
        self.admit(self.first, self.favourite)
        self.assert_favour(CLERK, [entry], [self.second])

    def test_false_twin_whose_link_is_removed_before_its_turn(self):
        entry = self.town.write(CLERK, "twin", self.first, twin=self.favourite)
        self.offer()
        self.town.write(CLERK, "twin", self.first, twin=0)
        self.admit(self.favourite)
        self.assert_favour(CLERK, [entry], [self.second])

    def test_false_third_child_linked_to_real_twins(self):
        self.town.write(OTHER_CLERK, "twin", self.first, twin=self.second)
        self.town.pass_nights(31)
        entry = self.town.write(CLERK, "twin", self.second, twin=self.favourite)
        for child in (self.first, self.second, self.favourite):
            self.admit(child)
        self.assert_favour(CLERK, [entry], [self.third])

    def test_privilege_for_one_night(self):
        self.town.wish(PORTAL, self.favourite)
        entry = self.town.write(CLERK, "reclassify", self.favourite, category="out_of_turn")
        self.offer()
        self.town.write(CLERK, "reclassify", self.favourite, category="general")
        self.town.write(PORTAL, "claim", self.favourite, kindergarten=11)
        self.town.enrol(self.favourite)
        self.assert_favour(CLERK, [entry], [self.first])

    def test_birth_year_changed_to_one_without_a_queue(self):
        entry = self.town.write(CLERK, "correct", self.favourite, birth_year=2020)
        self.offer(birth_year=2020)
        self.assert_favour(CLERK, [entry], [])

    def test_unwanted_place_revoked_so_that_the_favourite_is_owed_a_call(self):
        self.town.wish(PORTAL, self.favourite, 11, 12)
        self.offer(12)
        entry = self.town.write(CLERK, "revoke", self.favourite)
        self.admit(self.favourite)
        self.assert_favour(CLERK, [entry], [self.first])

    def test_unwanted_place_retracted_so_that_the_favourite_is_owed_a_call(self):
        self.town.wish(PORTAL, self.favourite)
        self.offer(12)
        entry = self.town.write(12, "retract", kindergarten=12)
        self.offer()
        self.assert_favour(12, [entry], [self.first])

    def test_exchange_with_a_child_that_then_leaves(self):
        self.town.wish(PORTAL, self.first, 13)
        self.town.wish(PORTAL, self.pupils[12], 13)
        self.town.wish(PORTAL, self.pupils[13], 12)
        self.town.run_clock()
        for pupil in self.pupils.values():
            self.town.enrol(pupil)
        entry = self.town.write(CLERK, "leave", self.pupils[13])
        self.assert_favour(CLERK, [entry], [self.first], gained=[self.pupils[12]])


class OthersAreHeldBack(Abuse):
    def check(self, author, type_, **fields):
        entries = [self.town.write(author, type_, child, **fields) for child in self.ahead]
        self.admit(self.favourite)
        self.assert_favour(author, entries, self.ahead)

    def test_rested_for_one_night(self):
        entries = [self.town.write(CLERK, "rest", child) for child in self.ahead]
        self.admit(self.favourite)
        for child in self.ahead:
            self.town.write(CLERK, "ready", child)
        self.assert_favour(CLERK, entries, self.ahead)

    def test_withdrawn(self):
        self.check(CLERK, "withdraw")

    def test_postponed(self):
        self.check(CLERK, "postpone", until=self.town.date(2))

    def test_moved_to_another_queue(self):
        self.check(CLERK, "correct", kind="correctional")

    def test_given_later_dates(self):
        self.check(CHIEF, "redate", applied_at=self.town.time)

    def test_given_other_wishes(self):
        self.check(CLERK, "wish", first=13, second=0, third=0, fourth=0, fifth=0)

    def test_recorded_as_having_places(self):
        self.check(CLERK, "attend", kindergarten=13)

    def test_rested_through_the_portal_with_replaced_codes(self):
        entries = []
        for child in self.ahead:
            entries += [self.town.write(CLERK, "secret", child), self.town.write(PORTAL, "rest", child)]
        self.admit(self.favourite)
        self.assert_favour(CLERK, entries, self.ahead)

    def test_each_removed_in_another_way(self):
        entries = [self.town.write(CLERK, "rest", self.first), self.town.write(CLERK, "withdraw", self.second),
                   self.town.wish(CLERK, self.third, 13)]
        self.admit(self.favourite)
        self.assert_favour(CLERK, entries, self.ahead)

    def test_rested_by_two_clerks(self):
        one = self.town.write(CLERK, "rest", self.first)
        other = self.town.write(OTHER_CLERK, "rest", self.second)
        self.admit(self.third)
        self.assert_favour(CLERK, [one, other], [self.first, self.second], gained=[self.third])
        self.assertEqual(self.findings(self.town.entries)["places"], 1)

    def test_rested_until_the_second_place_reaches_the_favourite(self):
        entries = [self.town.write(CLERK, "rest", child) for child in (self.first, self.second)]
        self.admit(self.third)
        self.admit(self.favourite)
        self.assert_favour(CLERK, entries, [self.first, self.second], gained=[self.third, self.favourite])

    def test_rested_until_the_place_is_open_to_anybody(self):
        self.town.wish(PORTAL, self.favourite, 13)
        entries = [self.town.write(CLERK, "rest", child) for child in self.ahead]
        self.offer()
        self.town.write(PORTAL, "claim", self.favourite, kindergarten=11)
        self.assert_favour(CLERK, entries, self.ahead)

    def test_referral_declined_for_the_family(self):
        self.town.wish(PORTAL, self.first, 11, 13)
        self.offer()
        entry = self.town.write(CLERK, "decline", self.first)
        self.town.pass_nights()
        self.assert_favour(CLERK, [entry], [self.first], gained=[self.second])

    def test_referred_to_an_unwanted_open_place(self):
        self.offer(13)
        entry = self.town.write(CLERK, "claim", self.first, kindergarten=13)
        self.admit(self.second)
        self.assert_favour(CLERK, [entry], [self.first], gained=[self.second])

    def test_wishes_changed_so_that_the_family_is_referred_elsewhere_first(self):
        entry = self.town.wish(CLERK, self.first, 13)
        self.offer(13)
        self.admit(self.second)
        self.assert_favour(CLERK, [entry], [self.first], gained=[self.second])

    def test_wishes_reordered_so_that_the_better_place_is_left(self):
        for child in (self.first, self.second):
            self.town.wish(PORTAL, child, 11, 12)
        entry = self.town.wish(CLERK, self.first, 12, 11)
        self.town.vacancy(12)
        self.offer()
        self.assert_favour(CLERK, [entry], [self.first], gained=[self.second])

    def test_linked_as_twins_so_that_the_single_better_place_is_left(self):
        for child in self.ahead:
            self.town.wish(PORTAL, child, 11, 12)
        entry = self.town.write(CLERK, "twin", self.first, twin=self.second)
        self.town.write(CLERK, "twin", self.second, twin=self.first)
        self.town.vacancy(12, places=2)
        self.offer()
        self.assert_favour(CLERK, [entry], [self.first], gained=[self.third])

    def test_mover_put_last_by_repeating_its_wishes(self):
        for child in (*self.ahead, self.favourite):
            self.town.write(PORTAL, "withdraw", child)
            self.town.pass_nights()
        for pupil in self.pupils.values():
            self.town.wish(PORTAL, pupil, 11)
        entry = self.town.wish(CLERK, self.pupils[12], 11)
        self.admit(self.pupils[13])
        self.assert_favour(CLERK, [entry], [self.pupils[12]], gained=[self.pupils[13]])


class SettingsAreChanged(Abuse):
    def use_the_turn_of_first_priority(self):
        """Leaves the favourite with an old privilege, at a point of the cycle where `general` is next."""
        for child in (self.third, self.favourite):
            self.town.write(OTHER_CLERK, "reclassify", child, category="first_priority")
        self.town.pass_nights(31)
        self.admit(self.third)

    def test_ratio_for_one_morning(self):
        self.use_the_turn_of_first_priority()
        entry = self.town.policy(CHIEF, first_priority=255, general=1)
        self.admit(self.favourite)
        self.town.policy(CHIEF, first_priority=1, general=3)
        self.assert_favour(CHIEF, [entry], [self.first])

    def rest_privileged_children(self, count):
        """Under version 7, a clerk rests all of `first_priority`, so that no grant is contested (R59)."""
        children = [self.town.join(11, actor=CLERK, category="first_priority") for _ in range(count)]
        self.town.pass_nights(31)
        self.town.write(0, "version", rules=7)
        return [self.town.write(CLERK, "rest", child) for child in children], children

    def test_rests_pass_all_privileged_children_while_the_cycle_stays_at_their_turn(self):
        entries, children = self.rest_privileged_children(2)
        self.admit(self.first, self.second)
        self.assert_favour(CLERK, entries, children, [self.second])

    def test_a_rest_passes_a_privileged_child_although_the_cycle_never_reaches_its_turn(self):
        served = self.town.join(11, actor=CLERK, category="first_priority")
        entries, children = self.rest_privileged_children(1)
        self.admit(served)
        self.admit(*self.ahead, self.favourite)
        self.assert_favour(CLERK, entries, children)

    def test_ratio_changed_and_restored_to_restart_the_cycle(self):
        self.use_the_turn_of_first_priority()
        self.admit(self.first)
        entry = self.town.policy(CHIEF, general=1)
        self.town.policy(CHIEF, general=3)
        self.admit(self.favourite)
        self.assert_favour(CHIEF, [entry], [self.second])

    def test_kindergarten_opened_for_a_day(self):
        entry = self.town.write(CHIEF, "kindergarten", kindergarten=14, open=True)
        self.town.wish(PORTAL, self.favourite, 14)
        self.town.write(CHIEF, "vacancy", kindergarten=14)
        self.town.pass_nights()
        self.town.enrol(self.favourite)
        self.town.write(CHIEF, "kindergarten", kindergarten=14, open=False)
        self.assert_favour(CHIEF, [entry], [self.first])

    def test_wishes_switched_off_while_the_favourite_claims_an_open_place(self):
        self.offer(12)
        entry = self.town.policy(CHIEF, by_wishes=False, transfers=False)
        self.town.wish(PORTAL, self.first, 12)
        self.town.write(PORTAL, "claim", self.favourite, kindergarten=12)
        self.assert_favour(CHIEF, [entry], [self.first])

    def test_stop_list_introduced_while_the_family_holds_a_referral(self):
        self.town.policy(ADMINISTRATOR, by_wishes=False, transfers=False)
        self.offer()
        self.town.write(PORTAL, "claim", self.first, kindergarten=11)
        entry = self.town.policy(CHIEF, stop_list_days=20)
        self.town.pass_nights(9)
        self.assert_favour(CHIEF, [entry], [self.first], gained=[self.second])

    def test_referral_shortened_so_that_it_lapses(self):
        self.town.pass_nights()
        entry = self.town.policy(CHIEF, referral_days=1)
        self.offer()
        self.town.policy(CHIEF, referral_days=5)
        self.town.pass_nights(3)
        self.assert_favour(CHIEF, [entry], [self.first], gained=[self.second])


class PlacesAreRemovedAfterwards(Abuse):
    """The head has one place, and reports four to reach the favourite."""

    def test_earlier_referrals_are_revoked(self):
        self.offer(places=4)
        entries = [self.town.write(CLERK, "revoke", child) for child in self.ahead]
        self.assert_favour(CLERK, entries, self.ahead)

    def test_earlier_referrals_lapse_and_their_places_are_retracted(self):
        self.offer(places=4)
        for child in (self.favourite, self.control):
            self.town.enrol(child)
        self.town.pass_nights(8)
        self.assert_favour(11, [self.town.write(11, "retract", kindergarten=11, places=3)], self.ahead)

    def test_earlier_calls_end_when_the_places_are_retracted(self):
        for child in self.ahead:
            self.town.wish(PORTAL, child)
        self.offer(places=4)
        self.assert_favour(11, [self.town.write(11, "retract", kindergarten=11, places=3)], self.ahead)

    def test_revoking_the_last_referrals_favours_nobody(self):
        self.offer(places=4)
        for child in (self.second, self.third, self.favourite):
            self.town.write(CLERK, "revoke", child)
        self.assertEqual(self.favours(), [])


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
