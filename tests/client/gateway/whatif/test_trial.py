# SPDX-License-Identifier: Apache-2.0
"""`kezek-gateway trial` against a count over the naive model: test_trial.py KEZEK-AUDIT KEZEK-GATEWAY KEZEK-VILLAGE"""

from __future__ import annotations

import collections
import datetime
import itertools
import json
import os
import pathlib
import subprocess
import sys
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(TESTS / "client/audit"), str(TESTS / "statemachine/rules")]

import audit  # noqa: E402
from model import stories  # noqa: E402
from model.histories import generate  # noqa: E402
from model.localtime import local_date  # noqa: E402
from model.model import Model  # noqa: E402

AUDIT, GATEWAY, VILLAGE = sys.argv[1:4]
DAYS = 183
SHORT, REFUSED = 3, 4
USUAL = {"evening": "18:00", "morning": "07:00", "first_priority": 1, "general": 3, "access_days": 3, "access_unit": "working",
         "referral_days": 5, "stop_list_days": 0, "unused_limit": 3, "register_closed": False, "by_wishes": False,
         "halted": False}


def seeds(count: int) -> range:
    return range(1, 2 if "KZ_SHORT" in os.environ else count + 1)


class Count:
    """What became of a town's places from its first morning in the last DAYS on, by looking at all before and after."""

    def __init__(self, entries: list[dict], territory: int) -> None:
        self.model = Model()
        self.territory = territory
        self.given = collections.Counter()
        self.free: dict[tuple, list[datetime.date]] = collections.defaultdict(list)
        self.days: list[int] = []
        self.has_begun = False
        for entry in entries:
            if self.has_begun:
                self.take(entry)
            else:
                self.model.apply(entry)
            is_morning = entry["type"] == "morning" and entry["territory"] == territory and entry["result"] == "ok"
            if is_morning and not self.has_begun and entry["time"] >= entries[-1]["time"] - DAYS * 86_400_000:
                self.has_begun = True
                self.settle(entry)

    def places(self) -> dict[tuple, int]:
        """How many are free, by kindergarten, birth year and kind."""
        state, free = self.model.state, collections.Counter()
        for places in state.reported, state.open:
            for place, count in places.items():
                free[place] += count
        for bulletin in state.bulletins:
            for kindergarten, count in bulletin.places.items() if bulletin.stage != "over" else ():
                free[kindergarten, *bulletin.queue[1:]] += count
        return {place: n for place, n in free.items() if state.kindergartens[place[0]].territory == self.territory}

    def settle(self, entry: dict) -> None:
        """Dates what has become free, and forgets what is not."""
        today = local_date(entry["time"], self.model.state.territories[self.territory].utc_offset_minutes)
        places = self.places()
        for place in {*places, *self.free}:
            dates = self.free[place]
            while len(dates) < places.get(place, 0):
                dates.append(today)
            while len(dates) > places.get(place, 0):
                since = dates.pop(0 if entry["type"] in ("claim", "grant", "transfer", "renew") else -1)
                if entry["type"] in ("claim", "grant", "transfer", "renew"):
                    self.days.append((today - since).days)
        self.today = today

    def take(self, entry: dict) -> None:
        applications = self.model.state.applications
        before = {n: a.state for n, a in applications.items()}
        self.model.apply(entry)
        for number, state in before.items():
            now = applications[number]
            if now.territory != self.territory or (state == "referred") == (now.state == "referred"):
                continue
            if now.state == "referred":
                is_turn = entry["type"] == "grant" or now.referral.by_grant
                self.given["by_turn" if is_turn else "by_speed"] += 1
            elif now.state != "enrolled":
                self.given["returned"] += 1
        self.settle(entry)

    def figures(self) -> dict[str, int | None]:
        left = [(self.today - since).days for dates in self.free.values() for since in dates]
        days = sorted(self.days + left)
        quantile = {name: days[-(-len(days) * tenths // 10) - 1] if days else None
                    for name, tenths in (("half_days", 5), ("most_days", 9))}
        return {name: self.given[name] for name in ("by_turn", "by_speed", "returned")} | quantile | {"left": len(left)}


class Trials(audit.Case):
    def tried(self, territory: int, code: int = 0, **changes: object) -> dict:
        policy = {"type": "policy", "territory": territory} | USUAL | changes
        done = subprocess.run([GATEWAY, "trial", self.data], input=json.dumps(policy), capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stderr)
        return json.loads(done.stdout or "{}")

    def village(self, seed: int, *options: str) -> list[dict]:
        lines = subprocess.run([VILLAGE, str(seed), *options], capture_output=True, text=True, check=True).stdout
        self.data = self.place / "-".join(["village", str(seed), *options])
        self.import_text(0, lines, self.data)
        return [json.loads(line) for line in lines.splitlines()]

    def test_what_was_is_what_the_ledger_says_and_the_same_settings_change_nothing(self):
        for seed in seeds(4):
            with self.subTest(seed=seed):
                count = Count(self.village(seed), 2)
                tried = self.tried(2)
                self.assertEqual(tried["was"], count.figures())
                self.assertEqual(tried["with"], tried["was"])
                self.assertEqual(tried["to"], "2021-06-08")
        for seed in seeds(3):
            with self.subTest(seed=seed, by_wishes=True):
                count = Count(self.village(seed, "by-wishes"), 2)
                tried = self.tried(2, by_wishes=True)
                self.assertEqual((tried["was"], tried["with"]), (count.figures(), count.figures()))

    def test_other_settings_have_the_effect_that_they_must(self):
        self.village(7)
        was = self.tried(2)["was"]
        one_day = self.tried(2, access_days=1)["with"]
        self.assertLess(one_day["by_turn"], was["by_turn"])
        self.assertGreater(one_day["by_speed"], was["by_speed"])
        self.assertGreater(self.tried(2, referral_days=1)["with"]["returned"], was["returned"])
        wished = self.tried(2, by_wishes=True)["with"]
        self.assertGreater(wished["by_turn"], was["by_turn"])
        self.assertLess(wished["by_speed"], was["by_speed"])
        halted = self.tried(2, halted=True)["with"]
        self.assertGreater(halted["left"], was["by_turn"] // 2)
        self.assertGreater(halted["half_days"], was["half_days"])

    def test_a_short_history_and_impossible_settings_are_told(self):
        entries = self.village(1)
        self.tried(2, REFUSED, morning="19:00")
        self.tried(3, SHORT)
        self.data = self.place / "short"
        self.import_text(0, audit.lines_of(*entries[:350]), self.data)
        self.tried(2, SHORT)

    def test_singles_take_and_free_places_and_a_family_that_stops_is_not_matched_again(self):
        def on(day, hour, *commands):
            time = datetime.datetime(2026, 9, 1, hour, tzinfo=datetime.timezone.utc) + datetime.timedelta(day)
            entries.extend({"index": len(entries) + 1, "time": int(time.timestamp()) * 1000} | one for one in commands)

        def of(kind, **fields):
            zeros = {"wish": ("first", "second", "third", "fourth", "fifth"), "transfer": ("partner", "second_partner")}
            return {"type": kind, "application": 9} | dict.fromkeys(zeros.get(kind, ()), 0) | fields

        entries = []
        queue = {"birth_year": 2022, "kind": "ordinary"}
        settings = {"by_wishes": True, "transfers": True}
        on(0, 1, {"type": "membership"}, {"type": "version", "rules": 5},
           {"type": "territory", "territory": 1, "name": "T", "utc_offset_minutes": 0},
           {"type": "policy", "territory": 1} | USUAL | settings,
           *({"type": "kindergarten", "kindergarten": k, "territory": 1, "name": "K", "open": True} for k in (1, 2, 3, 4)),
           {"type": "application", "territory": 1, "category": "general", "child": "01" * 16, "evidence": "00" * 16,
            "secret_hash": "00" * 32} | queue,
           of("attend", kindergarten=1, evidence="01" * 16))
        events = {0: [{"type": "vacancy", "kindergarten": k, "places": 1} | queue for k in (2, 3, 4)],
                  6: [of("wish", first=2, second=3), of("transfer")], 8: [of("decline"), of("wish")],
                  20: [of("wish", first=4), of("transfer")], 22: [of("enrol")]}
        for day in range(31):
            clock = {"territory": 1, "date": str(datetime.date(2026, 9, 1) + datetime.timedelta(day))}
            on(day, 7, {"type": "morning"} | clock)
            on(day, 12, *events.get(day, ()))
            on(day, 18, {"type": "publish"} | clock)
        self.import_text(0, audit.lines_of(*entries), self.data)
        tried = self.tried(1, **settings)
        # Two places were taken after 6 and 20 days. The three that are left have been free for 8, 22 and 30 days.
        expected = {"by_turn": 0, "by_speed": 0, "returned": 0, "half_days": 20, "most_days": 30, "left": 3}
        self.assertEqual((tried["was"], tried["with"]), (expected, expected))

    def test_a_renewal_is_repeated_and_not_replaced_by_a_claim(self):
        history = stories.Told()
        history.write("version", rules=6)
        history.morning("2026-11-16")
        number = history.apply_for()
        history.vacancy(2)
        bulletin = history.evening("2026-11-16")
        for day in range(31):
            date = str(datetime.date(2026, 11, 17) + datetime.timedelta(day))
            history.morning(date)
            history.at(date, "12:00")
            if day == 0:
                history.grant(bulletin, number)
                history.claim("ok", number)
            if day == 8:
                history.expect("ok", "renew", application=number, evidence="01" * 16)
                history.expect("ok", "enrol", application=number)
            history.evening(date)
        self.import_text(0, audit.lines_of(*history.entries), self.data)
        tried = self.tried(1, protect_deadlines=True)
        self.assertEqual((tried["with"], tried["was"]["by_turn"]), (tried["was"], 2))

    def test_version_9_does_not_replace_a_simulated_setting(self):
        history = stories.Told()
        history.write("version", rules=8)
        history.morning("2026-11-16")
        number = history.apply_for()
        history.vacancy(1)
        bulletin = history.evening("2026-11-16")
        for day in (0, *range(12, 31)):
            date = str(datetime.date(2026, 11, 17) + datetime.timedelta(day))
            history.morning(date)
            history.at(date, "12:00")
            if day == 0:
                history.write("version", rules=9)
                history.grant(bulletin, number)
                history.claim("ok", number)
            if day == 12:
                history.expect("ok", "enrol", application=number)
            history.evening(date)
        self.import_text(0, audit.lines_of(*history.entries), self.data)
        protected, exposed = (self.tried(1, protect_deadlines=value) for value in (True, False))
        self.assertEqual(protected["with"], protected["was"])
        self.assertNotEqual(exposed["with"], exposed["was"])

    def test_a_place_is_held_only_from_the_entry_that_really_began_version_7(self):
        history = stories.Told()
        history.write("version", rules=6)
        history.morning("2026-11-16")
        called, _, early, late = (history.apply_for() for _ in range(4))
        for day in range(31):
            date = str(datetime.date(2026, 11, 17) + datetime.timedelta(day))
            bulletin = history.evening(str(datetime.date(2026, 11, 16) + datetime.timedelta(day)))
            history.morning(date)
            if day in (1, 8):
                history.grant(bulletin, called)
                history.at(date, "12:00")
                history.expect("ok", "rest", application=called)
                history.expect("ok", "ready", application=called)
            if day in (1, 11):
                history.claim("ok", early if day == 1 else late)
                history.expect("ok", "enrol", application=early if day == 1 else late)
            if day == 7:
                history.write("version", rules=7)
            if day == 8:
                history.claim("no_access", late)
            if day in (0, 7):
                history.vacancy(1)
        self.import_text(0, audit.lines_of(*history.entries), self.data)
        tried = self.tried(1)
        self.assertEqual((tried["with"], tried["was"]["half_days"], tried["was"]["most_days"]), (tried["was"], 1, 4))

    def test_any_history_can_be_tried(self):
        for seed, transfers in itertools.product(seeds(5), (False, True)):
            with self.subTest(seed=seed, transfers=transfers):
                entries = list(generate(seed, 2000, actors=seed % 2 == 1, transfers=transfers))
                mornings = (entry["territory"] for entry in entries if entry["type"] == "morning" and entry["result"] == "ok")
                town = collections.Counter(mornings).most_common(1)[0][0]
                self.data = self.place / f"history-{seed}-{transfers}"
                self.import_text(0, audit.lines_of(*entries), self.data)
                expected = Count(entries, town).figures()
                for by_wishes in False, True:
                    tried = self.tried(town, by_wishes=by_wishes, access_days=1, register_closed=True)
                    self.assertEqual(tried["was"], expected)


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(AUDIT)
    unittest.main(argv=sys.argv[:1] + sys.argv[4:])
