# SPDX-License-Identifier: Apache-2.0
"""Favours that an enrolment or the victim's own reaction must not erase, and the honest work that resembles them.

Usage: test_erasure.py KEZEK-AUDIT
"""

import sys
import unittest

import audit
from ledger_builder import CHIEF, CLERK, OTHER_CLERK, PORTAL, Ledger
from model.localtime import MINUTE_MS
from scenario import Scenario

UNWANTED = 12


class Town(Scenario):
    def setUp(self):
        super().setUp()
        self.town.write(0, "version", rules=8)

    def state(self, child):
        return self.town.state.applications[child].state

    def claim_unwanted(self, author, children):
        self.offer(UNWANTED, places=len(children))
        return [self.town.write(author, "claim", child, kindergarten=UNWANTED) for child in children]

    def enrol(self, children):
        for child in children:
            self.town.enrol(child)


class UnwantedReferrals(Town):
    def test_clerks_claims_that_are_enrolled(self):
        entries = self.claim_unwanted(CLERK, self.ahead)
        self.enrol(self.ahead)
        self.admit(self.favourite)
        self.assert_favour(CLERK, entries, self.ahead)

    def test_clerks_claims_that_follow_rests(self):
        rests = [self.town.write(CLERK, "rest", child) for child in self.ahead]
        entries = self.claim_unwanted(CLERK, self.ahead)
        self.enrol(self.ahead)
        self.admit(self.favourite)
        self.assert_favour(CLERK, rests + entries, self.ahead)

    def test_claims_with_replaced_codes(self):
        secrets = [self.town.write(CLERK, "secret", child) for child in self.ahead]
        entries = self.claim_unwanted(PORTAL, self.ahead)
        self.enrol(self.ahead)
        self.admit(self.favourite)
        self.assert_favour(CLERK, secrets + entries, self.ahead)

    def test_clerks_claims_that_lapse_into_a_pause_and_a_rest(self):
        self.town.policy(CHIEF, stop_list_days=1)
        self.town.stop_for(40)
        self.town.pass_nights()
        entries = self.claim_unwanted(CLERK, self.ahead)
        while self.state(self.first) != "resting":
            self.town.pass_nights()
        self.admit(self.favourite)
        self.assert_favour(CLERK, entries, self.ahead)

    def test_replaced_wishes_that_are_enrolled(self):
        entries = [self.town.wish(CLERK, child, UNWANTED) for child in self.ahead]
        self.admit(*self.ahead, kindergarten=UNWANTED)
        self.admit(self.favourite)
        self.assert_favour(CLERK, entries, self.ahead)

    def test_wishes_that_are_removed_and_then_added(self):
        entries = [self.town.wish(CLERK, self.first), self.town.wish(CLERK, self.first, UNWANTED)]
        self.admit(self.first, kindergarten=UNWANTED)
        self.admit(self.second)
        self.assert_favour(CLERK, entries, [self.first], gained=[self.second])

    def test_replaced_wishes_whose_place_the_families_decline(self):
        entries = [self.town.wish(CLERK, child, UNWANTED, 13) for child in self.ahead]
        self.offer(UNWANTED, places=3)
        for child in self.ahead:
            self.town.write(PORTAL, "decline", child)
            self.town.time += 90 * MINUTE_MS
        self.admit(self.favourite)
        self.assert_favour(CLERK, entries, self.ahead)

    def test_one_claim_costs_its_child_only_one_place(self):
        entries = self.claim_unwanted(CLERK, [self.first])
        self.offer()
        self.enrol([self.first, self.second])
        self.admit(self.third)
        self.admit(self.town.join(UNWANTED), kindergarten=UNWANTED)
        self.assert_favour(CLERK, entries, [self.first], gained=[self.second])

    def test_place_that_a_family_took_itself_is_no_favour(self):
        self.claim_unwanted(PORTAL, [self.first])
        self.enrol([self.first])
        self.admit(self.second)
        self.assertEqual(self.favours(), [])

    def test_renewed_referral_gives_back_what_was_lost(self):
        self.offer()
        while self.state(self.first) != "resting":
            self.town.pass_nights()
        self.town.write(PORTAL, "ready", self.first)
        self.town.write(CHIEF, "renew", self.first)
        self.enrol([self.first])
        before = self.favours()
        self.admit(self.second)
        self.assertEqual(self.favours(), before)


class Calls(Town):
    """Places go by claims, and nobody has wishes."""

    def setUp(self):
        super().setUp()
        self.town = Ledger(by_wishes=False)
        self.town.write(0, "version", rules=8)
        self.ahead = self.first, self.second, self.third = [self.town.join() for _ in range(3)]
        self.favourite = self.town.join()

    def open_places(self):
        while self.town.state.bulletins_of((1, 2021, "ordinary"), "priority"):
            self.town.pass_nights()

    def favourite_claims(self):
        self.town.write(PORTAL, "claim", self.favourite, kindergarten=11)
        self.town.enrol(self.favourite)


class EndedCalls(Calls):
    def assert_blames(self, *entries):
        self.open_places()
        self.favourite_claims()
        self.assert_favour(CLERK, list(entries), [self.first])

    def test_family_returns_with_ready(self):
        self.offer()
        entry = self.town.write(CLERK, "rest", self.first)
        self.town.write(PORTAL, "ready", self.first)
        self.assert_blames(entry)

    def test_family_returns_with_wishes(self):
        self.offer()
        entry = self.town.write(CLERK, "rest", self.first)
        self.town.wish(PORTAL, self.first, 11)
        self.assert_blames(entry)

    def test_rest_ends_by_itself(self):
        self.offer()
        self.assert_blames(self.town.write(CLERK, "postpone", self.first, until=self.town.date(1)))

    def test_clerk_claims_an_open_place_for_the_called_family_which_declines_it(self):
        self.offer(UNWANTED)
        self.open_places()
        self.offer()
        entry = self.town.write(CLERK, "claim", self.first, kindergarten=UNWANTED)
        self.town.write(PORTAL, "decline", self.first)
        self.assert_blames(entry)

    def test_family_still_holds_a_later_call_for_another_place(self):
        self.offer()
        entry = self.town.write(CLERK, "rest", self.first)
        self.town.write(PORTAL, "ready", self.first)
        self.town.pass_nights()
        self.offer(UNWANTED)
        self.offer(13)
        self.assertEqual((self.state(self.first), self.favours()), ("called", []))
        self.favourite_claims()
        self.assert_favour(CLERK, [entry], [self.first])

    def test_portal_ends_all_calls_at_once(self):
        self.offer(places=3)
        entries = [self.town.write(PORTAL, "rest", child) for child in self.ahead]
        self.open_places()
        self.favourite_claims()
        self.assert_favour(PORTAL, entries, self.ahead)

    def test_family_that_returns_before_its_call_has_lost_nothing(self):
        self.town.write(CLERK, "rest", self.first)
        self.town.write(PORTAL, "ready", self.first)
        self.offer()
        self.open_places()
        self.favourite_claims()
        self.assertEqual(self.favours(), [])

    def test_family_that_takes_the_opened_place_has_lost_nothing(self):
        self.offer()
        self.town.write(CLERK, "rest", self.first)
        self.town.write(PORTAL, "ready", self.first)
        self.open_places()
        self.town.write(PORTAL, "claim", self.first, kindergarten=11)
        self.town.enrol(self.first)
        self.offer()
        self.assertEqual(self.favours(), [])


class PhantomCalls(Calls):
    def setUp(self):
        super().setUp()
        self.town.vacancy(UNWANTED, places=3)
        self.offer()
        self.favourite_claims()

    def test_calls_are_retracted(self):
        entry = self.town.write(UNWANTED, "retract", kindergarten=UNWANTED, places=3)
        self.assert_favour(UNWANTED, [entry], self.ahead)
        self.assertEqual(self.findings(self.town.entries)["favours"][0]["gained"][0]["kindergarten"], 11)

    def test_favourite_leaves_in_its_first_week(self):
        entry = self.town.write(UNWANTED, "retract", kindergarten=UNWANTED, places=3)
        self.town.write(11, "leave", self.favourite)
        self.assert_favour(UNWANTED, [entry], self.ahead)

    def test_referrals_are_revoked(self):
        for child in self.ahead:
            self.town.write(PORTAL, "claim", child, kindergarten=UNWANTED)
        self.assert_favour(CLERK, [self.town.write(CLERK, "revoke", child) for child in self.ahead], self.ahead)


class PhantomReferrals(Town):
    def revoke_first(self, *wishes):
        self.town.wish(PORTAL, self.first, *wishes)
        self.town.vacancy(UNWANTED)
        self.admit(self.second)
        return self.town.write(CLERK, "revoke", self.first)

    def test_child_that_wanted_the_real_place_too(self):
        self.assert_favour(CLERK, [self.revoke_first(UNWANTED, 11)], [self.first], gained=[self.second])

    def test_child_that_did_not_want_the_real_place(self):
        self.revoke_first(UNWANTED)
        self.assertEqual(self.favours(), [])


class Departures(Town):
    def expel(self, child, days=0):
        self.admit(child)
        self.town.pass_nights(days)
        return self.town.write(11, "leave", child)

    def attend(self, child):
        self.town.write(CLERK, "attend", child, kindergarten=11)

    def test_head_enrols_and_expels_the_three_ahead(self):
        entries = [self.expel(child) for child in self.ahead]
        self.admit(self.favourite)
        self.admit(self.town.join(11))
        self.assert_favour(11, entries, self.ahead)
        [favour] = self.findings(self.town.entries)["favours"]
        self.assertEqual({child["outcome"] for child in favour["passed"]}, {"left"})
        self.assertIn("several_ahead", favour["signs"])
        self.assertNotIn("traded", favour["signs"])

    def test_head_admits_all_at_once_and_expels_the_three_ahead(self):
        self.admit(*self.ahead, self.favourite)
        self.assert_favour(11, [self.town.write(11, "leave", child) for child in self.ahead], self.ahead)

    def test_last_moment_of_the_seventh_day(self):
        entry = self.expel(self.first, days=7)
        self.admit(self.second)
        self.assert_favour(11, [entry], [self.first], gained=[self.second])

    def test_eighth_day(self):
        self.expel(self.first, days=8)
        self.admit(self.second)
        self.assertEqual(self.favours(), [])

    def test_child_that_withdraws_does_not_keep_the_place(self):
        entry = self.expel(self.first)
        self.offer()
        self.town.write(PORTAL, "withdraw", self.second)
        self.town.pass_nights()
        self.assert_favour(11, [entry], [self.first], gained=[self.third])

    def test_next_child_claims_the_place_when_it_is_open(self):
        entry = self.expel(self.first)
        for child in (self.second, self.third, self.favourite):
            self.town.wish(PORTAL, child, 13)
            self.town.pass_nights()
        self.offer()
        self.town.write(PORTAL, "claim", self.favourite, kindergarten=11)
        self.assert_favour(11, [entry], [self.first])

    def test_each_of_two_departures_has_its_next_child(self):
        self.admit(self.first, self.second)
        for child in (self.first, self.second):
            self.town.write(11, "leave", child)
        self.admit(self.third, self.favourite)
        self.assertCountEqual([gained for _, _, gained, _ in self.favours()], [[self.third], [self.favourite]])

    def test_mover_gets_the_place(self):
        entry = self.expel(self.first)
        for child in (self.second, self.third, self.favourite):
            self.town.wish(PORTAL, child, 13)
            self.town.pass_nights()
        self.town.wish(PORTAL, self.pupils[12], 11)
        self.offer()
        self.town.enrol(self.pupils[12])
        self.assert_favour(11, [entry], [self.first], gained=[self.pupils[12]])

    def test_recorded_child_gets_the_place(self):
        entry = self.expel(self.first)
        self.attend(self.second)
        self.assert_favour(11, [entry], [self.first], gained=[self.second])

    def test_nobody_gets_the_place(self):
        self.town.wish(PORTAL, self.second)
        self.town.wish(PORTAL, self.first)
        self.town.vacancy(UNWANTED)
        self.offer()
        for child, kindergarten in ((self.first, 11), (self.second, UNWANTED)):
            self.town.write(PORTAL, "claim", child, kindergarten=kindergarten)
            self.town.enrol(child)
        self.town.write(11, "leave", self.first)
        self.assertEqual(self.favours(), [])

    def test_attend_takes_the_departure_back(self):
        self.expel(self.first)
        self.admit(self.second)
        self.attend(self.first)
        self.assertEqual(self.favours(), [])

    def test_attend_that_is_followed_by_another_departure(self):
        self.expel(self.first, days=6)
        self.admit(self.second)
        self.town.pass_nights(5)
        self.attend(self.first)
        self.assert_favour(11, [self.town.write(11, "leave", self.first)], [self.first], gained=[self.second])

    def test_attend_after_the_period(self):
        entry = self.expel(self.first)
        self.admit(self.second)
        self.town.stop_for(31)
        self.attend(self.first)
        self.assert_favour(11, [entry], [self.first], gained=[self.second])

    def test_mistaken_enrolment_whose_child_gets_the_place_again(self):
        entry = self.expel(self.first)
        self.town.write(CLERK, "reinstate", self.first)
        self.town.wish(PORTAL, self.first, 11)
        self.admit(self.first)
        self.admit(self.second)
        self.assert_favour(CLERK, [entry, entry + 1], [self.second], gained=[self.first])


class PortalsClaims(Town):
    def give_up(self, children, type_="decline"):
        for child in children:
            self.town.write(PORTAL, type_, child)

    def test_places_are_declined_after_the_morning(self):
        entries = self.claim_unwanted(PORTAL, self.ahead)
        self.admit(self.favourite)
        self.assertEqual(self.favours(), [])
        self.give_up(self.ahead)
        self.assert_favour(PORTAL, entries, self.ahead)
        self.assertIn("undone", self.findings(self.town.entries)["favours"][0]["signs"])

    def test_places_have_lapsed_before_the_morning(self):
        entries = self.claim_unwanted(PORTAL, self.ahead)
        while self.state(self.first) == "referred":
            self.town.pass_nights()
        self.admit(self.favourite)
        self.assert_favour(PORTAL, entries, self.ahead)

    def test_claims_that_follow_rests(self):
        self.offer(UNWANTED, places=3)
        rests = [self.town.write(PORTAL, "rest", child) for child in self.ahead]
        for child in self.ahead:
            self.town.write(PORTAL, "claim", child, kindergarten=UNWANTED)
        self.admit(self.favourite)
        self.give_up(self.ahead)
        self.assert_favour(PORTAL, rests, self.ahead)

    def test_name_stays_when_another_place_is_given_up(self):
        self.claim_unwanted(PORTAL, self.ahead)
        self.admit(self.favourite)
        self.give_up(self.ahead[:2], "withdraw")
        [earlier] = self.findings(self.town.entries)["favours"]
        self.give_up([self.third])
        [later] = self.findings(self.town.entries)["favours"]
        self.assertEqual((earlier["name"], len(earlier["entries"]), len(later["entries"])), (later["name"], 2, 3))

    def test_rush_in_which_the_places_are_kept(self):
        self.claim_unwanted(PORTAL, self.ahead)
        self.admit(self.favourite)
        self.enrol(self.ahead)
        self.admit(self.town.join(11))
        self.assertEqual(self.favours(), [])

    def test_rush_in_which_one_family_changes_its_mind(self):
        self.claim_unwanted(PORTAL, self.ahead)
        self.admit(self.favourite)
        self.give_up([self.first])
        self.enrol(self.ahead[1:])
        self.assertEqual(self.favours(), [])

    def test_rush_during_which_one_family_rests(self):
        self.claim_unwanted(PORTAL, self.ahead[1:])
        self.town.write(PORTAL, "rest", self.first)
        self.admit(self.favourite)
        self.assertEqual(self.favours(), [])


class FirstWishes(Town):
    def add_wishes(self, author, minutes):
        """A clerk enters a paper application, which gets its wishes later. The next child gets another place."""
        child = self.town.join(actor=CLERK)
        self.town.time += minutes * MINUTE_MS
        entries = [self.town.wish(author, child, 12), self.town.wish(author, child, 13)]
        self.admit(self.town.join(12), kindergarten=12)
        return entries

    def test_wishes_and_their_correction_within_the_hour(self):
        self.town.advance_to("10:00")
        self.add_wishes(CLERK, 60)
        self.assertEqual(self.favours(), [])

    def test_wishes_after_the_hour(self):
        self.town.advance_to("10:00")
        entries = self.add_wishes(CLERK, 61)
        self.assertEqual([favour[:2] for favour in self.favours()], [(CLERK, entries)])

    def test_clerk_replaces_the_familys_own_wishes_within_the_hour(self):
        child = self.town.join(UNWANTED, actor=CLERK)
        entry = self.town.wish(CLERK, child, 13)
        self.favourite = self.town.join(UNWANTED)
        self.admit(self.favourite, kindergarten=UNWANTED)
        self.assert_favour(CLERK, [entry], [child])

    def test_wishes_by_a_colleague(self):
        entries = self.add_wishes(OTHER_CLERK, 1)
        self.assertEqual([favour[:2] for favour in self.favours()], [(OTHER_CLERK, entries)])


class EnrolledTwins(Town):
    def setUp(self):
        super().setUp()
        self.stranger = self.town.join(UNWANTED)
        self.town.wish(PORTAL, self.first, 11, UNWANTED)

    def offer_both(self):
        self.town.vacancy(UNWANTED)
        self.offer()

    def test_link_draws_the_family_ahead_to_its_second_wish(self):
        self.town.wish(PORTAL, self.first, 11)
        entry = self.town.write(CLERK, "twin", self.first, twin=self.stranger)
        self.admit(self.stranger, kindergarten=UNWANTED)
        self.town.wish(PORTAL, self.first, 11, UNWANTED)
        self.offer_both()
        self.assert_favour(CLERK, [entry], [self.first], gained=[self.second])

    def test_recorded_place_of_a_twin_draws_the_family_ahead(self):
        self.town.write(OTHER_CLERK, "twin", self.first, twin=self.stranger)
        self.town.stop_for(40)
        entry = self.town.write(CLERK, "attend", self.stranger, kindergarten=UNWANTED)
        self.offer_both()
        [favour] = self.favours()
        self.assertEqual(favour[:2], (CLERK, [entry]))
        self.assertIn(self.second, favour[2])


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
