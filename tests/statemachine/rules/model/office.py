# SPDX-License-Identifier: Apache-2.0
"""What an administrator writes (R10 to R13, R30), and what a kindergarten reports (R19, R20).

The refusals up to `invalid` are done: what the entry names is known and in range.
"""

from __future__ import annotations

from .entries import Entry
from .localtime import Date, local_date, parse_date, parse_hour
from .places import close, free_places, take_back
from .state import Actor, Kindergarten, State, Territory


def territory(state: State, entry: Entry) -> str:
    """R10."""
    known = state.territories.get(entry["territory"])
    if known is None:
        state.territories[entry["territory"]] = Territory(entry["name"], entry["utc_offset_minutes"])
    else:
        known.name = entry["name"]
        known.utc_offset_minutes = entry["utc_offset_minutes"]
    return "ok"


def policy(state: State, entry: Entry) -> str:
    """R11, and R7's remainder when the ratio changes."""
    known = state.territories[entry["territory"]]
    ratio_before = (known.first_priority, known.general)
    known.evening = parse_hour(entry["evening"])
    known.morning = parse_hour(entry["morning"])
    known.first_priority = entry["first_priority"]
    known.general = entry["general"]
    known.access_days = entry["access_days"]
    known.access_unit = entry["access_unit"]
    known.referral_days = entry["referral_days"]
    known.stop_list_days = entry["stop_list_days"]
    known.unused_limit = entry["unused_limit"]
    known.register_closed = entry["register_closed"]
    known.by_wishes = entry.get("by_wishes", known.by_wishes)
    known.halted = entry.get("halted", known.halted)
    if ratio_before != (known.first_priority, known.general):
        for queue in state.cycle:
            if queue[0] == entry["territory"]:
                state.cycle[queue] %= known.first_priority + known.general
    return "ok"


def calendar(state: State, entry: Entry) -> str:
    """R12; version 4, R26: a working day that becomes free moves last days."""
    date = parse_date(entry["date"])
    is_lost = state.calendar.is_working_day(date) and not entry["working"]
    state.calendar.decided[date] = entry["working"]
    if state.rules >= 4 and is_lost:
        for number, known in state.territories.items():
            if local_date(entry["time"], known.utc_offset_minutes) <= date:
                move_last_days(state, number, date)
    return "ok"


def move_last_days(state: State, number: int, date: Date) -> None:
    """R26: nobody loses a day."""
    dated = [a.referral for a in state.of_territory(number) if a.referral is not None]
    if state.territories[number].access_unit == "working":
        dated += [b for b in state.bulletins if b.queue[0] == number and b.stage == "priority"]
    for one in dated:
        if one.last_day >= date:
            one.last_day = state.calendar.last_day_of_referral(one.last_day, 1)


def kindergarten(state: State, entry: Entry) -> str:
    """R13."""
    number = entry["kindergarten"]
    known = state.kindergartens.get(number)
    if known is None:
        state.kindergartens[number] = Kindergarten(entry["territory"], entry["name"], entry["open"])
        return "ok"
    if known.territory != entry["territory"]:
        return "wrong_territory"
    known.name = entry["name"]
    if known.open and not entry["open"]:
        close(state, number)
    known.open = entry["open"]
    return "ok"


def actor(state: State, entry: Entry) -> str:
    """R30."""
    state.actors[entry["number"]] = Actor(entry["role"], entry["territory"], entry["kindergarten"])
    return "ok"


def vacancy(state: State, entry: Entry) -> str:
    """R19."""
    if not state.kindergartens[entry["kindergarten"]].open:
        return "closed"
    place = (entry["kindergarten"], entry["birth_year"], entry["kind"])
    state.reported[place] = state.reported.get(place, 0) + entry["places"]
    return "ok"


def retract(state: State, entry: Entry) -> str:
    """R20."""
    # AMBIGUOUS (R13, R20): a closed kindergarten has no free place, so this is `no_place`, not `closed`.
    place = (entry["kindergarten"], entry["birth_year"], entry["kind"])
    if free_places(state, place) < entry["places"]:
        return "no_place"
    take_back(state, place, entry["places"])
    return "ok"
