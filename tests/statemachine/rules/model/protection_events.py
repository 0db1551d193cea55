# SPDX-License-Identifier: Apache-2.0
"""Tracks the events of version 9 that random histories must reach, by comparing the state around an entry."""

from __future__ import annotations

import copy
from collections.abc import Iterator

from .clock import is_publish_due
from .entries import NO_SECRET, Entry
from .localtime import MINUTE_MS, instant, local_date, parse_date
from .model import Model
from .outage import is_past_grace, is_previous_lost, periods_of
from .state import LIVE, State, Territory

LAST_MOMENT, FIRST_MOMENT = "in the last millisecond that is not late", "in the first millisecond that is late"
EVENINGS = {31 * MINUTE_MS - 1: LAST_MOMENT, 31 * MINUTE_MS: FIRST_MOMENT}
"""By the milliseconds since the evening hour."""
EVENTS = (
    *(f"version 8: {name}" for name in (
        "after a publish that is long overdue, last days stay", "a day off on P: lost, last days stay",
        "a zero secret is not_allowed", "an actor with the role none is not_allowed")),
    *(f"version 9: {name}" for name in (
        # R61
        "it begins after a chosen false", "it begins in an opening", "a repeated version keeps false",
        "a territory is created",
        # R62
        f"after a publish {LAST_MOMENT}, last days stay", f"after a publish {FIRST_MOMENT}, last days move",
        "after a publish that is long overdue, last days move",
        "after a publish that a policy did not bring on, last days move",
        "after a publish that a territory did not bring on, last days move",
        "after a publish that a policy brought on, last days stay",
        "after a publish that a territory brought on, last days stay",
        "a new territory brings on a publication", "a late publish is halted", "a late publish is unprotected",
        "a publication that was brought on comes on a later date",
        # R63
        "a day off before P: last days stay", "a day off on P: lost, last days move",
        "a day off on P: published late, last days move", "a day off on P: not lost, last days stay",
        "a day off on P: already counted, last days stay", "a day off after P: last days move",
        "a day off without the setting: last days stay", "a past calendar moves last days",
        "a past local_calendar moves last days",
        # R64
        *(f"the code of an application in {state} is voided" for state in (*LIVE, "enrolled", "withdrawn")),
        *(f"a zero secret is {result}" for result in ("unknown_application", "repeated", "conflict")),
        "another secret is not_allowed", "another secret is wrong_state",
        *(f"an actor with the role none is {result}" for result in ("ok", "invalid", "unknown_territory")),
        "an actor with the role administrator is ok", "an actor with the role administrator is not_allowed",
        "an actor with the role clerk is not_allowed",
        *(f"a right is taken after {type_}" for type_ in ("membership", "version", "actor", "secret", "a refusal")),
        *(f"a right is kept after {type_}" for type_ in ("membership", "barrier", "publish", "actor", "secret")))),
)


class ProtectionCoverage:
    """Tracks which events of version 9 no history has reached yet."""

    def __init__(self) -> None:
        self.missing = set(EVENTS)
        self.previous: Entry = {}
        """The previous entry, with its result."""
        self.evenings: dict[int, str] = {}
        """A description of each territory's latest `publish`."""

    def apply(self, model: Model, entry: Entry) -> str:
        """Applies the entry to the model, records what it reached, and returns its result."""
        state = model.state
        if model.index == 0:
            self.evenings = {}
        before = copy.copy(state)
        before.territories = {number: copy.copy(territory) for number, territory in state.territories.items()}
        before.calendar, before.local_days = copy.deepcopy(state.calendar), dict(state.local_days)
        periods = {number: [(p, p.last_day) for p in periods_of(state, number)] for number in state.territories}

        result = model.apply(entry)
        events = [*self.opening_events(before, entry, result), *setting_events(before, entry, state)]
        for number, territory in before.territories.items() if result == "ok" else ():
            if entry.get("territory", number) != number:
                continue
            if entry["type"] == "publish":
                self.evenings[number] = self.describe_evening(territory, entry)
                events += publish_events(territory, entry, state.territories[number])
            date = parse_date(entry["date"]) if entry["type"].endswith("calendar") else territory.last_morning
            moves = [p.last_day != day for p, day in periods[number] if date and day and day >= date]
            if moves and date and before.calendar_of(number).is_working_day(date):
                events += self.deadline_events(number, territory, entry, "move" if any(moves) else "stay")
        self.missing.difference_update(f"version {state.rules}: {name}" for name in events)
        self.previous = entry | {"result": result}
        return result

    def describe_evening(self, territory: Territory, entry: Entry) -> str:
        offset = territory.utc_offset_minutes
        delay = entry["time"] - instant(local_date(entry["time"], offset), territory.evening, offset)
        is_overdue, type_ = is_past_grace(territory, entry["time"]), self.previous["type"]
        if is_overdue and type_ in ("policy", "territory") and self.previous["territory"] == entry["territory"]:
            return f"that a {type_} {'brought on' if territory.publication_brought_on else 'did not bring on'}"
        return EVENINGS.get(delay, "that is long overdue" if is_overdue else "on time")

    def deadline_events(self, number: int, was: Territory, entry: Entry, effect: str) -> Iterator[str]:
        """Yields the events of an accepted entry in a territory that has last days which it could move."""
        today, previous = local_date(entry["time"], was.utc_offset_minutes), was.last_morning
        if previous is None:
            return
        if entry["type"] == "morning" and was.protect_deadlines and was.last_publish == previous:
            if (today - previous).days == 1 and not was.last_morning_was_lost:
                yield f"after a publish {self.evenings[number]}, last days {effect}"
        date = parse_date(entry["date"]) if entry["type"].endswith("calendar") and not entry["working"] else None
        if date is None or date >= today:
            return
        yield f"a past {entry['type']} {effect}s last days"
        if not was.protect_deadlines:
            yield f"a day off without the setting: last days {effect}"
        elif date != previous:
            yield f"a day off {'before' if date < previous else 'after'} P: last days {effect}"
        elif is_previous_lost(was):
            yield f"a day off on P: {'published late' if was.last_publish == previous else 'lost'}, last days {effect}"
        else:
            reason = "already counted" if was.last_morning_was_lost else "not lost"
            yield f"a day off on P: {reason}, last days {effect}"

    def opening_events(self, before: State, entry: Entry, result: str) -> Iterator[str]:
        """Yields the events of an `actor` or `secret` entry of actor 0."""
        if entry["type"] not in ("actor", "secret") or entry.get("actor", 0) != 0:
            return
        is_voiding = entry.get("secret_hash") == NO_SECRET
        if before.actors and (is_voiding or entry.get("role") == "none") and result in ("ok", "not_allowed"):
            yield f"a right is {'taken' if result == 'ok' else 'kept'} after {self.previous['type']}"
            if result == "ok" and self.previous["result"] != "ok":
                yield "a right is taken after a refusal"
        if not before.in_opening:
            return
        if entry["type"] == "actor":
            yield f"an actor with the role {entry['role']} is {result}"
        elif is_voiding and result == "ok":
            yield f"the code of an application in {before.applications[entry['application']].state} is voided"
        else:
            yield f"{'a zero' if is_voiding else 'another'} secret is {result}"


def setting_events(before: State, entry: Entry, after: State) -> Iterator[str]:
    """Yields the events of a `version` entry, and of a new territory."""
    is_unprotected = not all(territory.protect_deadlines for territory in before.territories.values())
    begins = before.rules < after.rules
    created = [territory for number, territory in after.territories.items() if number not in before.territories]
    conditions = {
        "it begins after a chosen false": begins and is_unprotected,
        "it begins in an opening": begins and before.in_opening,
        "a repeated version keeps false": entry.get("rules") == before.rules and is_unprotected,
        "a territory is created": created,
        "a new territory brings on a publication": created and is_publish_due(created[0], entry["time"]),
    }
    yield from (name for name, holds in conditions.items() if holds)


def publish_events(was: Territory, entry: Entry, now: Territory) -> Iterator[str]:
    """Yields the events of an accepted `publish`."""
    today = local_date(entry["time"], was.utc_offset_minutes)
    conditions = {
        "a late publish is halted": now.last_publish_was_late and was.halted,
        "a late publish is unprotected": now.last_publish_was_late and not was.protect_deadlines,
        "a publication that was brought on comes on a later date":
            was.publication_brought_on and was.last_publish and (today - was.last_publish).days > 1,
    }
    yield from (name for name, holds in conditions.items() if holds)
