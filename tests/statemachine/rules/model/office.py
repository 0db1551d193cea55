# SPDX-License-Identifier: Apache-2.0
"""What an administrator writes (R10 to R13, R30), and what a kindergarten reports (R19, R20).

The refusals up to `invalid` are done: what the entry names is known and in range.
"""

from __future__ import annotations

from . import transfers
from .clock import is_publish_due
from .entries import Entry
from .localtime import Date, local_date, parse_date, parse_hour
from .outage import awaits_compensation
from .places import close, free_places, take_back
from .state import Actor, Kindergarten, State, Territory


def territory(state: State, entry: Entry) -> str:
    """R10, R61."""
    known = state.territories.get(entry["territory"])
    was_due = known is not None and is_publish_due(known, entry["time"])
    if known is None:
        known = Territory(entry["name"], entry["utc_offset_minutes"], protect_deadlines=state.rules >= 9)
        state.territories[entry["territory"]] = known
    else:
        known.name = entry["name"]
        known.utc_offset_minutes = entry["utc_offset_minutes"]
    note_publication(state, entry, was_due)
    return "ok"


def note_publication(state: State, entry: Entry, was_due: bool) -> None:
    """Records whether a `territory` or `policy` entry, which has just taken effect, brought on a publication (R62)."""
    known = state.territories[entry["territory"]]
    if state.rules >= 9 and not was_due and is_publish_due(known, entry["time"]):
        known.publication_brought_on = True


def policy(state: State, entry: Entry) -> str:
    """R11, and R7's remainder when the ratio changes."""
    known = state.territories[entry["territory"]]
    ratio_before = (known.first_priority, known.general)
    was_due = is_publish_due(known, entry["time"])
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
    known.transfers = entry.get("transfers", known.transfers)
    known.protect_deadlines = entry.get("protect_deadlines", known.protect_deadlines)
    if ratio_before != (known.first_priority, known.general):
        for queue in state.cycle:
            if queue[0] == entry["territory"]:
                state.cycle[queue] %= known.first_priority + known.general
    note_publication(state, entry, was_due)
    return "ok"


def calendar(state: State, entry: Entry) -> str:
    """R12; version 4, R26: a working day that becomes free moves last days."""
    date = parse_date(entry["date"])
    losing = [number for number in state.territories if loses_a_day(state, number, entry)]
    state.calendar.decided[date] = entry["working"]
    state.local_days = {key: working for key, working in state.local_days.items() if key[1] != date}
    for number in losing:
        move_last_days(state, number, date)
    return "ok"


def local_calendar(state: State, entry: Entry) -> str:
    """Declares for one territory whether a date is a working day (R53)."""
    date = parse_date(entry["date"])
    is_lost = loses_a_day(state, entry["territory"], entry)
    state.local_days[entry["territory"], date] = entry["working"]
    if is_lost:
        move_last_days(state, entry["territory"], date)
    return "ok"


def loses_a_day(state: State, number: int, entry: Entry) -> bool:
    """Returns true if the entry turns a working day into a day off, and that day is not over (R26) or is lost (R63)."""
    date = parse_date(entry["date"])
    if state.rules < 4 or entry["working"] or not state.calendar_of(number).is_working_day(date):
        return False
    known = state.territories[number]
    if local_date(entry["time"], known.utc_offset_minutes) <= date:
        return True
    return state.rules >= 9 and awaits_compensation(known, date)


def move_last_days(state: State, number: int, date: Date) -> None:
    """R26: nobody loses a day."""
    dated = [a.referral for a in state.of_territory(number) if a.referral is not None]
    dated += [transfer for transfer in state.transfers() if transfer.territory == number]
    if state.territories[number].access_unit == "working":
        dated += [b for b in state.bulletins if b.queue[0] == number and b.stage == "priority"]
    for one in dated:
        if one.last_day >= date:
            one.last_day = state.calendar_of(number).last_day_of_referral(one.last_day, 1)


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
    if not known.open:
        transfers.cancel_those_to(state, number)
    return "ok"


def details(state: State, entry: Entry) -> str:
    """Validates the public facts of a territory or kindergarten (R54). No result depends on them, so none are kept."""
    if entry["kindergarten"] != 0 and state.kindergartens[entry["kindergarten"]].territory != entry["territory"]:
        return "wrong_territory"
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
