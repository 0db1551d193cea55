# SPDX-License-Identifier: Apache-2.0
"""Whole ledgers that more than one test tells."""

from __future__ import annotations

import datetime
import hashlib
from typing import Any

from .amends import wish_fields
from .localtime import DAY_MS
from .story import Told

EXAMPLE = {"C": "first_priority", "F": "out_of_turn", "G": "first_priority"}


def worked_example() -> Told:
    """docs/reference/rules.md, "Worked example: one queue". Its applications are A to H, in this order."""
    story = Told()
    number = {name: story.apply_for(EXAMPLE.get(name, "general")) for name in "ABCDEFGH"}
    story.vacancy(2)
    bulletin = story.evening("2026-11-16")
    story.morning("2026-11-17")
    story.grant(bulletin, number["F"], number["C"])
    story.claim("ok", number["F"])
    story.morning("2026-11-20")
    return story


def every_cause() -> Told:
    """Each cause of a move is there at least once."""
    story = Told()
    story.expect("ok", "version", rules=2)
    story.policy(unused_limit=1)
    a, b = story.apply_for(), story.apply_for()
    for category in ("first_priority", "first_priority", "general", "general", "general"):
        story.apply_for(category)
    for category in ("out_of_turn", "general", "first_priority"):
        story.apply_for(category, applied_at=1)
    story.policy(unused_limit=1, general=1)
    story.expect("ok", "reclassify", application=a, category="out_of_turn", evidence="0" * 32)
    story.expect("ok", "correct", application=b, birth_year=2021, kind="ordinary")
    story.expect("ok", "correct", application=b, birth_year=2022, kind="ordinary")
    for type_ in ("withdraw", "reinstate", "rest", "ready"):
        story.expect("ok", type_, application=b)
    story.vacancy(6)
    bulletin = story.evening("2026-11-16")
    story.morning("2026-11-17")
    called = story.order()[:6]
    story.grant(bulletin, *called)
    story.retract("ok", 1)
    for number in called[:2]:
        story.claim("ok", number)
    story.expect("ok", "enrol", application=called[0])
    story.policy(unused_limit=0)
    story.expect("ok", "decline", application=called[1])
    story.morning("2026-11-20")  # two come back
    story.claim("ok", story.order()[0])
    story.vacancy(1)
    bulletin = story.evening("2026-11-20")
    story.policy(unused_limit=1)
    story.morning("2026-11-23")
    story.grant(bulletin, story.order()[0])
    story.morning("2026-11-26")
    let_referrals_lapse(story)
    give_by_wishes(story)
    return story


def let_referrals_lapse(story: Told) -> None:
    """One is paused for a day before it is back, the next is back at once."""
    for evening, opening, lapse, days in (("2026-11-26", "2026-11-27", "2026-12-01", 1), ("2026-12-03", "2026-12-04", "2026-12-08", 0)):
        story.policy(referral_days=1, stop_list_days=days, unused_limit=3)
        story.vacancy(1)
        bulletin = story.evening(evening)
        story.morning(opening)
        child = story.order()[0]
        story.grant(bulletin, child)
        story.claim("ok", child)
        story.morning(lapse)
        story.morning((datetime.date.fromisoformat(lapse) + datetime.timedelta(days=1 + days)).isoformat())


def give_by_wishes(story: Told) -> None:
    """One of two twins gets the place that it asked for, which does not exist. The last child has older papers."""
    story.expect("ok", "version", rules=4)
    story.policy(by_wishes=True)
    for number in story.order():
        story.expect("ok", "withdraw", application=number)
    first, _, twin, last = (story.apply_for() for _ in range(4))
    story.expect("ok", "twin", application=first, twin=twin, evidence="1" * 32)
    story.expect("ok", "wish", application=first, **wish_fields([2]))
    story.vacancy(1, kindergarten=2)
    bulletin = story.evening("2026-12-14")
    story.morning("2026-12-15")
    story.grant(bulletin, first)
    story.expect("ok", "extend", application=first, last_day="2026-12-25")
    story.expect("ok", "calendar", date="2026-12-24", working=False)
    story.expect("ok", "revoke", application=first)
    story.expect("ok", "twin", application=first, twin=0, evidence="1" * 32)
    story.expect("ok", "wish", application=first, **wish_fields([]))
    story.expect("ok", "secret", application=first, secret_hash="2" * 64)
    story.expect("ok", "redate", application=last, applied_at=story.time - 30 * DAY_MS, evidence="1" * 32)
    story.vacancy(1)
    story.evening("2026-12-15")
    for number in story.order():
        story.expect("ok", "wish", application=number, **wish_fields([2]))
    story.morning("2026-12-16")
    story.claim("ok", last)
    story.morning("2026-12-28")  # the referral to an open place lapses, and a rest begins


class Smooth(Told):
    """A story in which nothing is refused, so that the model need not be asked. It is long."""

    def write(self, type_: str, **fields: Any) -> str:
        self.model.index += 1
        self.entries.append({"index": self.model.index, "time": self.time, "type": type_, **fields, "result": "ok"})
        return "ok"


PLACES = (8, 12, 20, 31, 31, 31, 20, 10, 8, 8, 8, 9, 10)
"""A month's, from December 2026 on. The poorest three months in a row have 8 each, the richest 31."""
AHEAD = 30


def year_of_places() -> Smooth:
    """Children of 2022 were called each month of a year, and 31 wait. One of 2021 waits, whose queue is two months old."""
    story = Smooth()
    waiting = [story.apply_for() for _ in range(sum(PLACES) + AHEAD + 1)]
    for i, places in enumerate(PLACES):
        first = datetime.date(2026 + (11 + i) // 12, (11 + i) % 12 + 1, 1)
        if i == len(PLACES) - 2:
            story.at(first.isoformat(), "12:00")
            story.apply_for(birth_year=2021)
        story.vacancy(places)
        bulletin = story.evening(first.isoformat())
        story.morning((first + datetime.timedelta(days=1)).isoformat())
        called, waiting = waiting[:places], waiting[places:]
        story.grant(bulletin, *called)
        for number in called:
            story.claim("ok", number)
            story.expect("ok", "enrol", application=number)
    return story


def open_places(families: int = 2000, places: int = 10) -> Smooth:
    """So many families wait, and the places are open to all, as nobody who was called took one. The n-th application has the
    code n, a number of 16 bytes."""
    story = Smooth()
    numbers = []
    for i in range(families):
        numbers.append(story.apply_for(secret_hash=hashlib.sha256(i.to_bytes(16, "big")).hexdigest()))
    story.vacancy(places)
    bulletin = story.evening("2026-11-16")
    story.morning("2026-11-17")
    story.grant(bulletin, *numbers[:places])
    story.morning("2026-11-20")
    return story
