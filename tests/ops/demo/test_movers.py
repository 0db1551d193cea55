# SPDX-License-Identifier: Apache-2.0
"""Tests that the demonstration's movers send only commands that the rules accept, and reach every outcome."""

import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "ops" / "demo"))

import city  # noqa: E402
import movers  # noqa: E402
import transfer_tally  # noqa: E402


class Movers(unittest.TestCase):
    def test_only_enrolled_families_wish_and_only_for_other_kindergartens_of_the_city(self) -> None:
        attends = {number: (1, city.KINDERGARTENS)[number % 2] for number in range(1, 200)}
        entries = [{"type": "claim", "application": number, "kindergarten": attends[number], "result": "ok"}
                   for number in attends]
        entries += [{"type": "enrol", "application": number, "result": "ok" if number <= 100 else "wrong_state"}
                    for number in attends]
        families = movers.Movers(1)
        wishes = {it["application"]: {it[field] for field in movers.WISHES} for it in families.wishes(entries)}
        self.assertTrue(wishes)
        self.assertLessEqual(wishes.keys(), set(range(1, 101)))
        self.assertIn(families.attending, set(range(1, 101)) - wishes.keys())
        for number, wished in wishes.items():
            self.assertEqual(len(wished), len(movers.WISHES))
            self.assertLessEqual(wished, set(range(1, city.KINDERGARTENS + 1)) - {attends[number]})

    def test_most_transfers_are_completed_and_the_sample_stays_open(self) -> None:
        entries = [{"type": "transfer", "application": number, "partner": number + 1, "second_partner": 0,
                    "result": "ok"} for number in range(1, 200, 2)]
        families, tally = movers.Movers(1), transfer_tally.Tally()
        for entry in entries:
            tally.begin(entry, city.TERRITORY, "2021-06-10")
        for command in families.answer(entries):
            self.assertIn(command["application"], tally.open_of)
            tally.take(command)
        outcomes = tally.outcomes("pairs")
        self.assertEqual(outcomes.keys(), {"completed", "declined", "open"})
        self.assertGreater(outcomes["completed"], len(entries) // 2)
        self.assertIn(families.in_transfer, tally.open_of)


if __name__ == "__main__":
    unittest.main()
