#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of the places that the demonstration's kindergartens report. tour.test.js follows the whole story."""

import pathlib
import sys
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "ops/demo"))

import tour  # noqa: E402

BEFORE_EVENING = {"next_evening": "2021-06-16T18:00", "next_morning": "2021-06-17T07:00"}
BEFORE_MORNING = {"next_evening": "2021-06-16T18:00", "next_morning": "2021-06-16T10:00"}


def report_places(own_town, other_town):
    """Returns the commands that are sent for a child at position 3 of territory 1."""
    listing = {"index": 9, "territories": [{"territory": 1, **own_town}, {"territory": 2, **other_town}]}
    rows = {"watch": [], "kindergarten": [{"kindergarten": 7, "open": True}],
            "show": [{"territory": 1, "position": 3, "wishes": [], "birth_year": 2020, "kind": "ordinary"}]}
    town = mock.Mock()
    with mock.patch.multiple(tour.Heads, territories=lambda _: listing, rows=lambda _, command, *rest: rows[command]):
        tour.Heads(town, 5).report_places()
    return [call.args for call in town.kezek.call_args_list]


class Places(unittest.TestCase):
    def test_they_are_reported_before_the_own_evening_whatever_the_hours_of_other_towns(self):
        for other_town in BEFORE_EVENING, BEFORE_MORNING:
            self.assertEqual(report_places(BEFORE_EVENING, other_town), [("vacancy", 7, 2020, "ordinary", 4)])
            self.assertEqual(report_places(BEFORE_MORNING, other_town), [])


if __name__ == "__main__":
    unittest.main()
