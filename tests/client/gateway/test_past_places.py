#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests what `GET applications/N/forecast` counts, and that it estimates no waiting time."""
from __future__ import annotations

import pathlib
import sys
import typing
import unittest

import portal

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model import stories  # noqa: E402
from model.amends import wish_fields  # noqa: E402

EVIDENCE = "5b" * 16


def read(town: portal.Town, number: int, path: str = "/forecast") -> typing.Any:
    return town.get(f"/api/v1/applications/{number}{path}")[1]


class PastPlaces(unittest.TestCase):
    def test_a_year_of_places_gives_facts_and_no_estimate(self) -> None:
        story = stories.year_of_places()
        *_, last, in_new_queue = (entry["index"] for entry in story.entries if entry["type"] == "application")
        with portal.Town("2028-01-05T10:00:00+05:00", entries=story.entries) as town:
            year, short = read(town, last), read(town, in_new_queue)
        self.assertEqual((year["months"], year["school_age"]), (None, False))
        self.assertEqual((year["ahead"], year["places"]), (stories.AHEAD + 1, {"from": 8, "to": 31}))
        self.assertEqual(year["history"], [{"month": f"2027-{month:02}", "places": stories.PLACES[month]}
                                           for month in range(1, 13)])
        self.assertEqual((short["months"], short["places"], short["ahead"]), (None, None, 1))
        self.assertEqual(short["history"], [{"month": "2027-12", "places": 0}])

    def test_only_referrals_in_turn_of_whole_months_count_whatever_the_family_wishes(self) -> None:
        story = stories.Told()
        story.write("version", rules=4)
        called, owed, first, second, reclassified, fastest = (story.apply_for() for _ in range(6))
        story.vacancy(2)
        bulletin = story.evening("2026-12-01")
        story.morning("2026-12-02")
        story.grant(bulletin, called, owed)
        story.claim("ok", called)
        story.expect("ok", "enrol", application=called)
        story.morning("2026-12-07")
        story.claim("ok", fastest)  # This place is open to everybody.
        story.expect("ok", "enrol", application=fastest)

        story.policy(by_wishes=True)
        story.expect("ok", "wish", application=first, **wish_fields([1]))
        story.expect("ok", "wish", application=second, **wish_fields([2]))
        story.vacancy(1)
        bulletin = story.evening("2027-01-04")
        story.morning("2027-01-05")
        story.grant(bulletin, owed)
        story.claim("ok", owed)  # This referral is in the current month.
        story.expect("ok", "revoke", application=owed)
        story.expect("ok", "reclassify", application=reclassified, category="first_priority", evidence=EVIDENCE)

        with portal.Town("2027-01-05T10:00:00+05:00", entries=story.entries) as town:
            for number, ahead, places in (owed, 1, 1), (first, 1, 1), (second, 2, 1), (reclassified, 1, 0):
                facts, application = read(town, number), read(town, number, "")
                self.assertEqual((facts["ahead"], facts["history"]), (ahead, [{"month": "2026-12", "places": places}]))
                self.assertEqual(application["ahead"][application["category"]], ahead - 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
