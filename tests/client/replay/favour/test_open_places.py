# SPDX-License-Identifier: Apache-2.0
"""Comparisons of open places examine only a part of the queue, which must include every child that was passed.

Usage: test_open_places.py KEZEK-AUDIT
"""

import sys
import unittest

import audit
from ledger_builder import CHIEF, CLERK, PORTAL
from scenario import Scenario


class OpenPlaces(Scenario):
    def open_place(self, kindergarten, places=1):
        self.town.write(CHIEF, "vacancy", kindergarten=kindergarten, places=places)
        self.town.pass_nights(7)

    def claim_in_new_kindergarten(self):
        opening = self.town.write(CHIEF, "kindergarten", kindergarten=14, open=True)
        self.open_place(14)
        self.town.write(PORTAL, "claim", self.favourite, kindergarten=14)
        return opening

    def test_claim_in_a_new_kindergarten_passes_a_family_with_other_wishes(self):
        self.assert_favour(CHIEF, [self.claim_in_new_kindergarten()], [self.first])

    def test_claim_in_a_new_kindergarten_passes_a_rested_family_with_other_wishes(self):
        rest = self.town.write(CHIEF, "rest", self.first)
        self.assert_favour(CHIEF, [rest, self.claim_in_new_kindergarten()], [self.first])

    def test_claim_passes_a_family_that_had_claimed_the_place_without_wishing_for_it(self):
        self.open_place(13, places=2)
        self.town.write(PORTAL, "claim", self.first, kindergarten=13)
        decline = self.town.write(CLERK, "decline", self.first)
        self.town.write(PORTAL, "claim", self.favourite, kindergarten=13)
        self.assert_favour(CLERK, [decline], [self.first])

    def test_second_comparison_reaches_further_into_the_queue_than_the_first(self):
        *_, last = (self.town.join(11) for _ in range(40))
        self.town.write(CLERK, "rest", self.third)
        self.open_place(13, places=2)
        for child in (self.first, self.second, last):
            self.town.wish(PORTAL, child, 13)
        self.town.tick()
        rest = self.town.write(CLERK, "rest", self.second)
        self.town.run_clock()
        self.assert_favour(CLERK, [rest], [self.second], gained=[last])


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
