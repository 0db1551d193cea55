#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The findings about calls that were given up: places that opened early, and repeated declines."""

import sys
import unittest

import audit
from ledger_builder import CLERK, PORTAL, Case, Ledger

MINUTE_MS = 60_000


class Town(Ledger):
    """Six families wait, and one of them is called for each of PLACES. The OPEN places were there before."""

    def __init__(self, *places: int, open_: tuple[int, ...] = (), by_wishes: bool = False) -> None:
        super().__init__(by_wishes=by_wishes)
        self.offer(*open_)
        self.first, self.second, self.third, _, self.fifth, self.last = [self.join() for _ in range(6)]
        self.offer(*places)

    def offer(self, *places: int) -> None:
        for kindergarten in places:
            self.vacancy(kindergarten)
        self.pass_nights()

    def rest(self, number: int) -> int:
        return self.write(PORTAL, "rest", number)

    def claim(self, number: int, kindergarten: int = 11) -> int:
        return self.write(PORTAL, "claim", number, kindergarten=kindergarten)


class GivenUpCalls(Case):
    def listed(self, town: Town, kind: str = "opened_early", *options: object) -> list[dict]:
        return [entry for entry in self.findings(town.entries, *options)["entries"] if entry["kind"] == kind]

    def expect_takers(self, town: Town, *takers: int) -> None:
        self.assertEqual([(entry["given_up_by"], entry["application"]) for entry in self.listed(town)],
                         [(town.first, taker) for taker in takers])

    def test_the_first_child_hands_out_four_places_until_version_7(self) -> None:
        town = Town()
        buyers = [town.join() for _ in range(4)]
        for buyer in buyers:
            town.offer(11)
            town.rest(town.first)
            town.claim(buyer)
            town.write(PORTAL, "ready", town.first)
            town.enrol(buyer)
        town.write(0, "version", rules=7)
        town.offer(11)
        town.rest(town.first)
        self.assertEqual(town.attempt(PORTAL, "claim", town.last, kindergarten=11)["result"], "no_access")
        self.expect_takers(town, *buyers)
        self.assertEqual(["given up" in entry["text"] for entry in self.listed(town, "declined")], [True] * 3)

    def test_a_period_and_version_7_may_begin_between_the_two_entries(self) -> None:
        town = Town(11)
        opened_by = {"index": town.rest(town.first), "time": town.time, "application": town.first}
        town.write(0, "version", rules=7)
        town.time += 30 * MINUTE_MS
        claim = town.claim(town.third)
        [entry] = self.listed(town, "opened_early", "--from", claim)
        self.assertEqual((entry["name"], entry["kindergarten"], entry["opened_by"]), (f"N{claim}-30", 11, opened_by))
        self.assertEqual(entry["first_passed"], town.second)
        self.assertRegex(entry["text"], f"№ {town.third}, Балапан, .*№ {town.second}, .*№ {town.first}, "
                                        rf".* {opened_by['index']} \(portal {PORTAL}\), .* 1800$")

    def test_every_way_to_give_up_a_call_counts(self) -> None:
        for type_, fields in (("postpone", {"until": "2026-12-01"}), ("withdraw", {}), ("claim", {"kindergarten": 12}),
                              ("correct", {"birth_year": 2022, "cancel": True})):
            with self.subTest(type_):
                town = Town(11, open_=(12,))
                town.write(CLERK, type_, town.first, **fields)
                newcomer = town.join()
                town.claim(newcomer)
                self.expect_takers(town, newcomer)

    def test_a_renewal_gives_up_a_call(self) -> None:
        town = Town(12)
        town.claim(town.first, 12)
        town.pass_nights(7)
        town.offer(11)
        town.write(CLERK, "renew", town.first)
        town.claim(town.last)
        self.expect_takers(town, town.last)

    def test_the_last_called_family_opens_the_places_that_others_gave_up(self) -> None:
        town = Town(11, 11, 12)
        for number in town.second, town.first, town.last:
            town.rest(number)
        town.time += 60 * MINUTE_MS
        town.claim(town.third, 12)
        town.claim(town.last)
        town.claim(town.fifth)
        self.expect_takers(town, town.last, town.fifth)

    def test_spare_places_are_not_listed_if_every_call_was_used(self) -> None:
        town = Town(*[11] * 7)
        _, newcomer = town.join(), town.join()
        for number in *range(town.first, town.last + 1), newcomer:
            town.claim(number)
        self.expect_takers(town)

    def test_by_wishes_only_a_child_without_wishes_is_passed(self) -> None:
        for wishes in (), (12,):
            town = Town(11, by_wishes=True)
            town.wish(PORTAL, town.second, *wishes)
            town.wish(PORTAL, town.third, 11)
            town.rest(town.first)
            town.run_clock()
            self.expect_takers(town, *([] if wishes else [town.third]))

    def test_the_order_is_that_before_the_grant_turned_the_ratio(self) -> None:
        town = Town(11, 12, by_wishes=True)
        town.claim(town.second, 12)
        town.join(actor=CLERK, category="first_priority")
        town.wish(PORTAL, town.third, 11)
        town.rest(town.first)
        self.assertTrue(town.tick())
        self.expect_takers(town)

    def test_the_first_waiting_child_may_take_the_place(self) -> None:
        town = Town(11)
        town.rest(town.first)
        town.write(PORTAL, "ready", town.first)
        town.claim(town.second)
        self.expect_takers(town)

    def test_a_late_claim_is_not_listed(self) -> None:
        town = Town(11)
        town.rest(town.first)
        town.time += 30 * MINUTE_MS + 1
        town.claim(town.last)
        self.expect_takers(town)

    def test_a_claim_after_the_announced_morning_is_not_listed(self) -> None:
        for rests in False, True:
            town = Town(11)
            town.pass_nights(4)
            town.advance_to("06:50")
            if rests:
                town.rest(town.first)
            town.advance_to("07:00")
            town.claim(town.last)
            self.expect_takers(town)

    def test_places_that_were_open_anyway_are_taken_first(self) -> None:
        town = Town(11, open_=(11, 12))
        town.rest(town.first)
        town.claim(town.third, 12)
        town.claim(town.fifth)
        town.claim(town.last)
        self.expect_takers(town, town.last)

    def test_calls_and_referrals_count_together_but_other_rests_do_not(self) -> None:
        town = Town(11)
        town.claim(town.first)
        town.write(PORTAL, "decline", town.first)
        town.rest(town.first)
        counted = []
        for type_, fields in ("rest", {}), ("postpone", {"until": "2026-12-01"}), ("withdraw", {}):
            town.write(PORTAL, "ready", town.first)
            town.offer(12)
            counted.append(town.write(PORTAL, type_, town.first, **fields))
            town.attempt(PORTAL, type_, town.first, **fields)
        self.assertEqual([entry["name"] for entry in self.listed(town, "declined")],
                         [f"N{index}-14" for index in counted[1:]])


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
