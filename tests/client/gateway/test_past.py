#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""How a number changed in 30 days is what the list of all its changes says, for every child of random histories."""
import datetime
import pathlib
import sys
import unittest

import portal

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model.histories import generate  # noqa: E402


def change_by(days: list[dict], today: datetime.date, position: int) -> dict | None:
    """By the days on which the number changed, the newest first."""
    then = today - datetime.timedelta(days=30)
    if position == 0 or not days:
        return None
    before = next((day["after"] for day in days if day["date"] < then.isoformat()), None)
    if before is None:  # it joined since
        then, before = datetime.date.fromisoformat(days[-1]["date"]), days[-1]["moves"][0]["after"]
    if before == 0 or then >= today:
        return None
    return {"days": (today - then).days, "before": before, "after": position, "by": position - before}


class Past(unittest.TestCase):
    def test_the_change_is_that_of_the_story(self):
        found = 0
        for seed in (1, 2, 3):
            entries = list(generate(seed, 600))
            last = datetime.datetime.fromtimestamp(entries[-1]["time"] / 1000, datetime.timezone.utc)
            with portal.Town(last.isoformat(timespec="milliseconds"), entries=entries) as town:
                for entry in entries:
                    if (entry["type"], entry["result"]) != ("application", "ok"):
                        continue
                    child = town.get(f"/api/v1/applications/{entry['index']}")[1]
                    days = town.get(f"/api/v1/applications/{entry['index']}/changes?from=all")[1]["days"]
                    today = datetime.datetime.fromisoformat(child["as_of"]).date()
                    self.assertEqual(child["change"], change_by(days, today, child["position"]), (seed, child))
                    found += child["change"] is not None
        self.assertGreater(found, 100)

    def test_there_is_no_change_yet_if_a_new_time_zone_turns_the_date_back(self):
        with portal.Town("2026-12-01T00:10:00+05:00") as town:
            number = town.write("apply", "--territory", 1, "--birth-year", 2022, "--kind", "ordinary",
                                "--category", "general", "--child", "5b" * 16)["index"]
            town.kezek("territory", "set", 1, "--name", "Екібастұз", "--utc-offset-minutes", 240)
            child = town.get(f"/api/v1/applications/{number}")[1]
            self.assertEqual((child["as_of"][:10], child["position"], child["change"]), ("2026-11-30", 1, None))


if __name__ == "__main__":
    unittest.main()
