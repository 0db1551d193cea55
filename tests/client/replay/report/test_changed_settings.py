#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The findings about places that a changed setting opened early."""

import sys
import unittest

import audit
from ledger_builder import ADMINISTRATOR, CHIEF, OFFSET_MINUTES, PORTAL, Case, Ledger
from model.entries import FIELDS
from model.localtime import DAY_MS, local_date

MINUTE_MS = 60_000
HOUR_MS = 60 * MINUTE_MS


class Town(Ledger):
    """A town that gives places by claims. The hours that a test waits for are those of its original UTC offset."""

    def __init__(self, rules: int = 7, **policy: object) -> None:
        super().__init__(**{"by_wishes": False} | policy)
        self.offset = OFFSET_MINUTES
        self.hours = {"morning": "07:00", "evening": "18:00"}
        self.write(0, "version", rules=rules)

    def hold(self, *wishes: int) -> "Town":
        """Lets the first family give up its call on Wednesday. The place is then held until Saturday at 07:00."""
        self.first, self.second, self.third, self.last = [self.join(*wishes) for _ in range(4)]
        self.vacancy(11)
        self.pass_nights()
        self.write(PORTAL, "rest", self.first)
        return self

    def wait_for_the_last_evening(self) -> "Town":
        self.pass_nights(2)
        self.advance_to("18:00")
        return self

    def date(self, days_ahead: int = 0) -> str:
        return local_date(self.time + days_ahead * DAY_MS, self.offset).isoformat()

    def change(self, actor: int = CHIEF, **settings: object) -> int:
        self.hours |= {name: str(settings.pop(name)) for name in ("morning", "evening") if name in settings}
        current = {name: getattr(self.state.territories[1], name) for name in FIELDS["policy"][3:]}
        index = self.write(actor, "policy", **self.hours, **current | settings)
        self.run_clock()
        return index

    def shift(self, hours: int, actor: int = CHIEF) -> int:
        self.offset = OFFSET_MINUTES + 60 * hours
        index = self.write(actor, "territory", utc_offset_minutes=self.offset)
        self.run_clock()
        return index

    def claim(self, number: int) -> int:
        return self.write(PORTAL, "claim", number, kindergarten=11)


class ChangedSettings(Case):
    def listed(self, town: Town, *options: object) -> list[dict]:
        return [entry for entry in self.findings(town.entries, *options)["entries"] if entry["kind"] == "opened_early"]

    def expect_causes(self, town: Town, *causes: int) -> None:
        self.assertEqual([entry["opened_by"]["index"] for entry in self.listed(town)], list(causes))

    def last_night(self) -> Town:
        town = Town().hold().wait_for_the_last_evening()
        town.advance_to("03:00")
        return town

    def test_a_morning_that_is_moved_to_the_night_and_back_is_listed(self) -> None:
        for rules in 7, 8:
            town = Town(rules).hold().wait_for_the_last_evening()
            town.change(morning="08:00")
            town.change(morning="07:00")
            town.advance_to("03:00")
            opened_by = {"index": town.change(morning="03:00"), "time": town.time, "application": 0}
            town.change(morning="07:00")
            claim = town.claim(town.last)
            [entry] = self.listed(town, "--from", claim)
            self.assertEqual((entry["name"], entry["application"], entry["opened_by"], entry["first_passed"],
                              entry["given_up_by"]), (f"N{claim}-30", town.last, opened_by, town.second, 0))

    def test_the_text_counts_from_the_opening_and_names_no_call(self) -> None:
        town = Town().hold().wait_for_the_last_evening()
        cause, time = town.change(morning="03:00"), town.time
        town.change(ADMINISTRATOR, referral_days=4)
        town.shift(0, ADMINISTRATOR)
        town.advance_to("03:00")
        town.time += MINUTE_MS
        town.claim(town.last)
        for language in "kk", "ru", "en":
            [entry] = self.listed(town, "--lang", language)
            self.assertEqual(entry["opened_by"]["time"], time)
            self.assertRegex(entry["text"],
                             rf"№ {town.second}, [^№:]*: {cause} \([^)]* {CHIEF}\), [^:]*: 60$")

    def test_a_place_is_early_until_the_announced_hour(self) -> None:
        for delay_ms in 4 * HOUR_MS - 1, 4 * HOUR_MS:
            town = self.last_night()
            cause = town.change(morning="03:00")
            town.time += delay_ms
            town.claim(town.last)
            self.expect_causes(town, *[cause] * (delay_ms < 4 * HOUR_MS))

    def test_the_first_waiting_child_may_take_the_place(self) -> None:
        town = self.last_night()
        town.change(morning="03:00")
        town.claim(town.second)
        self.expect_causes(town)

    def test_the_offset_moves_the_morning_across_midnight_and_in_steps(self) -> None:
        town = Town().hold().wait_for_the_last_evening()
        town.advance_to("22:00")
        town.shift(3)
        cause = town.shift(9)
        town.shift(0)
        town.claim(town.last)
        self.expect_causes(town, cause)

    def test_of_two_authors_the_last_one_that_made_the_morning_earlier_is_named(self) -> None:
        town = Town().hold().wait_for_the_last_evening()
        town.shift(2)
        cause = town.change(ADMINISTRATOR, morning="04:00")
        town.change(morning="05:00")
        town.advance_to("03:00")
        town.claim(town.last)
        self.expect_causes(town, cause)

    def test_changes_that_leave_the_morning_no_earlier_are_not_listed(self) -> None:
        for hours, morning, opening in (0, "09:00", "09:00"), (2, "09:00", "07:00"), (-1, "06:00", "07:00"):
            town = Town().hold().wait_for_the_last_evening()
            town.shift(hours)
            town.change(morning=morning)
            town.advance_to(opening)
            town.claim(town.last)
            self.expect_causes(town)

    def test_an_earlier_hour_is_normal_after_its_first_morning(self) -> None:
        town = Town().hold()
        town.pass_nights()
        town.change(morning="03:00")
        town.pass_nights()
        town.advance_to("03:00")
        town.claim(town.last)
        self.expect_causes(town)

    def test_a_late_morning_is_not_listed(self) -> None:
        town = Town().hold().wait_for_the_last_evening()
        town.change(morning="03:00")
        town.advance_to("11:00")
        town.claim(town.last)
        self.expect_causes(town)

    def test_the_hour_counts_and_not_the_time_of_the_previous_morning(self) -> None:
        for is_moved in False, True:
            town = Town().hold()
            town.pass_nights()
            town.advance_to("18:00")
            town.advance_to("17:00")
            town.advance_to("03:00" if is_moved else "07:00")
            causes = [town.change(morning="03:00")] if is_moved else []
            town.claim(town.last)
            self.expect_causes(town, *causes)

    def test_the_previous_morning_may_be_long_ago(self) -> None:
        town = Town().hold()
        town.stop_for(40)
        town.advance_to("03:00")
        cause = town.change(morning="03:00")
        town.claim(town.last)
        self.expect_causes(town, cause)

    def test_the_first_morning_of_a_territory_is_never_early(self) -> None:
        town = Town()
        town.vacancy(11)
        town.time += 9 * HOUR_MS
        town.write(0, "publish", date=town.date())
        town.time += 8 * HOUR_MS
        town.change(morning="03:00")
        _, last = town.join(), town.join()
        town.claim(last)
        self.expect_causes(town)

    def test_a_change_in_another_territory_is_not_named(self) -> None:
        town = Town(territories=(1, 2)).hold().wait_for_the_last_evening()
        cause = town.change(morning="03:00")
        town.write(CHIEF, "territory", territory=2, utc_offset_minutes=OFFSET_MINUTES + 300)
        town.advance_to("03:00")
        town.claim(town.last)
        self.expect_causes(town, cause)

    def test_a_brief_switch_to_wishes_counts_until_the_announced_morning(self) -> None:
        for delay_ms in 69 * HOUR_MS - 1, 69 * HOUR_MS:
            town = Town().hold(12)
            due = town.time + delay_ms
            cause = town.change(by_wishes=True)
            town.change(by_wishes=False)
            town.wait_for_the_last_evening()
            town.time = due
            town.claim(town.last)
            self.expect_causes(town, *[cause] * (delay_ms < 69 * HOUR_MS))

    def test_a_switch_to_wishes_passes_the_families_that_had_to_claim(self) -> None:
        town = Town().hold(12)
        town.wish(PORTAL, town.last, 11)
        self.expect_causes(town, town.change(by_wishes=True))

    def test_a_switch_to_wishes_is_named_if_a_family_then_ends_the_hold(self) -> None:
        for nights in 0, 1:
            town = Town().hold(12)
            town.wish(PORTAL, town.third)
            cause = town.change(by_wishes=True)
            town.change(ADMINISTRATOR, referral_days=4)
            town.pass_nights(nights)
            town.write(PORTAL, "rest", town.third)
            town.change(by_wishes=False)
            town.claim(town.last)
            self.expect_causes(town, *[cause] * (nights == 0))

    def test_a_switch_to_wishes_is_not_blamed_if_nobody_was_waiting(self) -> None:
        town = Town()
        only = town.join()
        town.vacancy(11, places=2)
        town.pass_nights()
        town.change(by_wishes=True)
        town.claim(only)
        _, last = town.join(), town.join()
        town.claim(last)
        self.expect_causes(town)

    def test_a_switch_to_wishes_is_not_blamed_for_spare_places_before_version_7(self) -> None:
        town = Town(6)
        only = town.join()
        town.vacancy(11, places=2)
        town.pass_nights()
        _, last = town.join(), town.join()
        town.change(by_wishes=True)
        town.claim(only)
        town.claim(last)
        self.expect_causes(town)

    def test_other_settings_do_not_open_a_held_place(self) -> None:
        town = Town(protect_deadlines=True).hold()
        for settings in ({"access_days": 1, "access_unit": "calendar"}, {"halted": True}, {"halted": False},
                         {"evening": "07:01"}, {"protect_deadlines": False}, {"unused_limit": 1}):
            town.change(**settings)
        for working in False, True:
            town.write(CHIEF, "calendar", date=town.date(4), working=working)
        town.write(CHIEF, "local_calendar", date=town.date(3), working=True)
        town.wait_for_the_last_evening()
        town.advance_to("06:59")
        self.assertEqual(town.attempt(PORTAL, "claim", town.last, kindergarten=11)["result"], "no_access")
        town.advance_to("07:00")
        town.claim(town.last)
        self.expect_causes(town)

    def test_a_period_that_is_short_from_its_start_is_not_listed(self) -> None:
        town = Town()
        town.pass_nights()
        town.change(access_days=1)
        town.hold().change(access_days=3)
        town.pass_nights()
        town.claim(town.last)
        self.expect_causes(town)

    def test_an_outage_without_protection_is_another_finding(self) -> None:
        town = Town(protect_deadlines=True).hold()
        town.stop_for(3)
        cause = town.change(protect_deadlines=False)
        town.claim(town.last)
        self.assertEqual([(entry["kind"], entry["index"]) for entry in self.findings(town.entries)["entries"]],
                         [("protection_off", cause)])


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
