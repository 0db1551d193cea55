#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Compares `passed_over`, `referred` and `without_wishes` with the naive model of the rules, on random ledgers."""
import datetime
import pathlib
import random
import sys
import unittest

import test_history

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model.amends import wish_fields  # noqa: E402
from model.model import Model  # noqa: E402
from model.order import next_to_call, positions_by_walk  # noqa: E402
from model.wishes import callable_for, who_choose  # noqa: E402

QUEUE = (1, 2022, "ordinary")
SEEDS = range(1, 5)
CATEGORIES = ["general"] * 5 + ["first_priority"] * 3 + ["out_of_turn"]


def play(seed: int) -> test_history.WishesStory:
    """Returns some days of random commands. Each day ends with all grants that are due."""
    chance, story = random.Random(seed), test_history.WishesStory()

    def wishes() -> list[int]:
        return chance.sample(range(1, 5), chance.choice([0, 1, 1, 1, 1, 2]))

    def grant_all() -> None:
        while due := next_grant(story):
            story.expect("ok", "grant", **due)

    numbers = [story.family(*wishes(), category=chance.choice(CATEGORIES)) for _ in range(40)]
    for day in range(16, 24):
        for _ in range(3):
            story.vacancy(1, chance.choice([2, 3, 3, 4]))
        story.evening(f"2026-11-{day}")
        story.morning(f"2026-11-{day + 1}")
        grant_all()
        for _ in range(12):
            command, fields = chance.choice([
                ("wish", wish_fields(wishes())), ("rest", {}), ("ready", {}), ("decline", {}), ("revoke", {}),
                ("twin", {"twin": chance.choice(numbers), "evidence": "1" * 32}),
                ("reclassify", {"category": chance.choice(CATEGORIES), "evidence": "1" * 32})])
            story.write(command, application=chance.choice(numbers), **fields)
        for number in numbers:
            if story.application(number).state == "called" and chance.random() < 0.5:
                story.write("claim", application=number, kindergarten=chance.choice([2, 3, 4]))
        grant_all()
    return story


def next_grant(story: test_history.WishesStory) -> dict | None:
    state = story.model.state
    due = [bulletin for bulletin in state.bulletins_of(QUEUE, "priority") if bulletin.calls_due > 0]
    candidates, bulletin = who_choose(state, QUEUE), 0
    if not candidates and due:
        candidates, bulletin = callable_for(state, due[0]), due[0].index
    if not candidates:
        return None
    called, _ = next_to_call(candidates, *story.model.calling_of(QUEUE)[1:])
    return {"application": called.number, "bulletin": bulletin}


def passed_over(entries: list[dict]) -> dict[int, tuple[str, list[int]]]:
    """Replays the entries, and asks at each grant which waiting applications R7 would have preferred."""
    model, passes, calls = Model(), {}, {}
    for entry in entries:
        number, is_accepted = entry.get("application"), entry["result"] == "ok"
        if entry["type"] == "grant":
            waiting, *calling = model.calling_of(QUEUE)
            granted = model.state.applications[number]
            date = datetime.datetime.fromtimestamp(entry["time"] / 1000, datetime.timezone.utc).date().isoformat()
            calls[number] = {"date": date}
            for other in waiting:
                if other.number != number and positions_by_walk([granted, other], *calling)[other.number] == 1:
                    passes.setdefault(other.number, []).append(calls[number])
        was_called = entry["type"] == "claim" and model.state.applications[number].state == "called"
        model.apply(entry)
        if is_accepted and (entry["type"] == "grant" or was_called) and model.state.applications[number].referral:
            calls[number]["kindergarten"] = model.state.applications[number].referral.place[0]
        for other in list(passes):
            is_resent = is_accepted and entry["type"] == "wish" and other == number
            if is_resent or model.state.applications[other].state != "waiting":
                del passes[other]
    found = {}
    for number, grants in passes.items():
        if taken := [grant for grant in grants if "kindergarten" in grant]:
            date = taken[-1]["date"]
            found[number] = date, sorted({grant["kindergarten"] for grant in taken if grant["date"] == date})
    return found


class Compared(test_history.Case):
    def test_the_gateway_agrees_with_the_model(self) -> None:
        count = 0
        for seed in SEEDS:
            story = play(seed)
            self.serve(story)
            expected, applications = passed_over(story.entries), story.model.state.applications
            count += len(expected)
            for number in applications:
                self.assertEqual(self.passed_over(number), expected.get(number), (seed, number))
            self.assertEqual(self.as_public("territories/1/queues")["queues"][0]["without_wishes"],
                             sum(a.state in ("waiting", "resting") and not a.wishes for a in applications.values()))
            own = self.as_staff(self.allow(10, "clerk"), "kindergartens/3")[1]
            self.assertEqual([(row["last_day"], row["application"]) for row in own["referred"]],
                             sorted((a.referral.last_day.isoformat(), a.number) for a in applications.values()
                                    if a.referral and a.referral.place[0] == 3))
            self.doCleanups()
        self.assertGreater(count, 10)


if __name__ == "__main__":
    unittest.main()
