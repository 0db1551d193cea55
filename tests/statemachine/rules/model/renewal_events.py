# SPDX-License-Identifier: Apache-2.0
"""Tracks the events of version 6 that random histories must reach, by comparing the state around an entry."""

from __future__ import annotations

import copy
from collections.abc import Iterator

from .entries import Entry
from .family import is_lower
from .localtime import local_date, local_minute_of_day
from .model import Model
from .outage import LOST_DATES_MAX, Period, first_late_minute, lost_dates, periods_of
from .renewal import is_entitled
from .state import Application, Bulletin, Lapse, State

CORRECTIONS = ("correct", "reclassify")
PERIODS = ("referral", "transfer", "bulletin in working days", "bulletin in calendar days")
EVENTS = (
    *(f"version 5: {type_} is invalid" for type_ in ("renew", "policy", *CORRECTIONS)),
    "version 5: a referral lapses",
    "version 6 begins while a referral exists",
    *(f"R29: {name} false, then omitted" for name in ("cancel", "protect_deadlines")),
    *(f"R55: a {period} {effect}" for period in PERIODS for effect in ("moves", "stays")),
    *(f"R55: {name}" for name in (
        "days are missed without the setting", "the first morning is late", "no date is lost",
        "no evening was ever published", "the previous date is lost", "the previous date was already counted",
        "the last minute that is not late", "the first minute that is late", "exactly 366 dates",
        "a late morning is beyond the limit", "only days off are lost", "a moved last day passes all the same")),
    *(f"R56: {result}" for result in (
        "repeated", "conflict", "not_allowed", "unknown_application", "invalid", "wrong_state")),
    *(f"R56: forgotten by {type_}" for type_ in ("claim", "grant", "attend", "withdraw", "rest", "postpone")),
    *(f"R56: {state} becomes referred" for state in ("waiting", "called", "resting", "paused")),
    *(f"R56: {state} becomes {new}" for state in ("waiting", "resting", "paused") for new in ("owed", "waiting")),
    *(f"R56: {name}" for name in (
        "called becomes called", "owed becomes owed", "day 14", "day 15", "a second lapse", "a reported place",
        "a published place", "no place is left", "a later morning", "another queue", "a lower category",
        "a higher category", "no unused grant is left", "referred without a grant", "waiting without a grant")),
    *(f"R57: {type_} of {state}" for type_ in CORRECTIONS
      for state in ("waiting", "owed", "called", "referred", "resting", "paused", "a lapse")),
    *(f"R57: {type_} is {result}" for type_ in CORRECTIONS for result in ("invalid", "wrong_state")),
    "R57: correct is duplicate",
)


class RenewalCoverage:
    """Tracks which events of version 6 no history has reached yet."""

    def __init__(self) -> None:
        self.missing = set(EVENTS)

    def apply(self, model: Model, entry: Entry) -> str:
        """Applies the entry to the model, records what it reached, and returns its result."""
        state = model.state
        before = copy.copy(state)
        before.reported = dict(state.reported)
        before.territories = {number: copy.copy(territory) for number, territory in state.territories.items()}
        was = copy.copy(state.applications.get(entry.get("application", 0)))
        referred = [application for application in state.applications.values() if application.referral]
        periods = periods_of(state, entry["territory"]) if entry["type"] == "morning" else []
        last_days = [period.last_day for period in periods]
        earlier = model.requests.get(entry.get("request", ""), {})

        result = model.apply(entry)
        self.missing.difference_update(entry_events(state, entry, result, earlier))
        if before.rules < 6 <= state.rules and referred:
            self.missing.discard("version 6 begins while a referral exists")
        if was is not None and state.rules >= 6:
            self.missing.difference_update(application_events(before, entry, result, was, state))
        if entry["type"] == "morning" and result == "ok":
            moves = [(period, period.last_day != day) for period, day in zip(periods, last_days, strict=True)]
            self.missing.difference_update(f"R55: {name}" for name in outage_events(before, entry, moves))
            self.missing.difference_update(lapse_events(state, [a for a in referred if not a.referral]))
        return result


def standing(application: Application) -> str:
    return "owed" if application.owed else application.state


def entry_events(state: State, entry: Entry, result: str, earlier: Entry) -> Iterator[str]:
    """Yields the events that follow from the result. `earlier` is the entry that had the same request id."""
    type_ = entry["type"]
    if state.rules < 6:
        if type_ == "renew" or entry.get("cancel") or entry.get("protect_deadlines"):
            yield f"version {state.rules}: {type_} is {result}"
    elif type_ == "renew":
        yield f"R56: {result}"
    elif entry.get("cancel"):
        yield f"R57: {type_} is {result}"
    for name in ("cancel", "protect_deadlines"):
        if earlier.get(name) is False and name not in entry and earlier["type"] == type_:
            yield f"R29: {name} false, then omitted"


def lapse_events(state: State, lapsed: list[Application]) -> Iterator[str]:
    for application in lapsed:
        yield "R56: a second lapse" if application.renewed else f"version {state.rules}: a referral lapses"


def outage_events(before: State, entry: Entry, moves: list[tuple[Period, bool]]) -> Iterator[str]:
    """Yields the events of an accepted morning. `moves` says for each period whether its last day moved."""
    territory = before.territories[entry["territory"]]
    previous, today = territory.last_morning, local_date(entry["time"], territory.utc_offset_minutes)
    if not territory.protect_deadlines:
        if before.rules >= 6 and moves and previous and (today - previous).days > 1:
            yield "days are missed without the setting"
        return
    lost = lost_dates(territory, entry["time"])
    minutes_late = local_minute_of_day(entry["time"], territory.utc_offset_minutes) - first_late_minute(territory)
    conditions = {
        "the first morning is late": previous is None and minutes_late >= 0,
        "no evening was ever published": previous in lost and territory.last_publish is None,
        "no date is lost": moves and not lost,
        "the previous date is lost": moves and previous in lost,
        "the previous date was already counted":
            moves and territory.last_morning_was_lost and territory.last_publish != previous,
        "the last minute that is not late": moves and minutes_late == -1,
        "the first minute that is late": moves and minutes_late == 0,
        "exactly 366 dates": moves and len(lost) == LOST_DATES_MAX,
        "a late morning is beyond the limit": moves and today in lost[LOST_DATES_MAX:],
        "only days off are lost":
            moves and lost and not any(map(before.calendar_of(entry["territory"]).is_working_day, lost)),
        "a moved last day passes all the same": any(moved and p.last_day and p.last_day < today for p, moved in moves),
    }
    yield from (name for name, holds in conditions.items() if holds)
    for period, moved in moves if lost else ():
        unit = f" in {territory.access_unit} days" if isinstance(period, Bulletin) else ""
        yield f"a {type(period).__name__.lower()}{unit} {'moves' if moved else 'stays'}"


def application_events(before: State, entry: Entry, result: str, was: Application, after: State) -> Iterator[str]:
    """Yields the events of an entry that names an application."""
    type_, now = entry["type"], after.applications[was.number]
    if was.lapse and not now.lapse:
        yield f"R56: forgotten by {type_}"
    if result == "ok" and entry.get("cancel"):
        yield f"R57: {type_} of {standing(was)}"
        if was.lapse:
            yield f"R57: {type_} of a lapse"
    if type_ == "renew" and was.lapse and result in ("ok", "wrong_state"):
        today = local_date(entry["time"], before.territories[was.territory].utc_offset_minutes)
        yield f"R56: day {(today - was.lapse.date).days}"
        if result == "ok":
            yield from (f"R56: {name}" for name in renewal_events(before, was, was.lapse, after))


def renewal_events(before: State, was: Application, lapse: Lapse, after: State) -> Iterator[str]:
    """Yields the events of an accepted `renew`."""
    now = after.applications[was.number]
    entitled, is_latest = is_entitled(was, lapse), lapse.date == before.territories[was.territory].last_morning
    conditions = {
        f"{standing(was)} becomes {standing(now)}": True,
        f"{now.state} without a grant": entitled and not lapse.by_grant,
        "a reported place": now.referral and before.reported != after.reported,
        "a published place": now.referral and before.reported == after.reported,
        "no place is left": entitled and is_latest and not now.referral,
        "a later morning": entitled and not is_latest and before.reported.get(lapse.place()),
        "another queue": lapse.by_grant and was.queue() != lapse.queue,
        "a lower category": lapse.by_grant and is_lower(was.category, lapse.category),
        "a higher category": lapse.by_grant and is_lower(lapse.category, was.category),
        "no unused grant is left": lapse.by_grant and was.unused_grants == 0,
    }
    yield from (name for name, holds in conditions.items() if holds)
