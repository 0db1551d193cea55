# SPDX-License-Identifier: Apache-2.0
"""Tracks the events of version 7 that random histories must reach, by comparing the state around an entry."""

from __future__ import annotations

from collections.abc import Iterator

from .bulletins import stage_of
from .entries import Entry
from .localtime import Date
from .model import Model
from .places import has_to_claim
from .renewal_events import RenewalCoverage
from .state import Bulletin, State
from .wishes import callable_for, has_callable, who_choose

LEAVING = ("rest", "postpone", "withdraw", "correct")
EVENTS = (
    "version 7 begins during priority",
    *(f"R58: calling becomes held by {type_}" for type_ in (*LEAVING, "reclassify", "claim", "grant")),
    *(f"R58: held becomes over by {type_}"
      for type_ in (*LEAVING, "claim", "wish", "policy", "retract", "kindergarten", "morning")),
    *(f"R58: a last day is moved by {type_}" for type_ in ("local_calendar", "morning")),
    *(f"R58: {name}" for name in (
        "it opens because nobody waits", "it opens because nobody wishes it", "it is held only for a called family",
        "a claim is no_access", "a waiting family wishes a held place", "a mover wishes a held place",
        "a family could be called for a held place")),
    *(f"R59: {categories} for {source}" for source in ("a bulletin", "an open place")
      for categories in ("first_priority", "general", "first_priority, general")),
    *(f"R59: first_priority, general, {first} for a bulletin" for first in ("out_of_turn", "owed")),
)


class HoldingCoverage(RenewalCoverage):
    """Tracks which events of versions 6 and 7 no history has reached yet."""

    def __init__(self) -> None:
        super().__init__()
        self.missing.update(EVENTS)

    def apply(self, model: Model, entry: Entry) -> str:
        state, rules = model.state, model.state.rules
        before = [(b, stage_of(state, b), b.last_day) for b in state.bulletins if b.stage != "over" and b.free()]
        of_grant = list(grant_events(state, entry))

        result = super().apply(model, entry)
        if rules < 7 <= state.rules and any(stage == "calling" for _, stage, _ in before):
            self.missing.discard("version 7 begins during priority")
        if rules >= 7:
            self.missing.difference_update(of_grant if result == "ok" else ())
            for was in before:
                self.missing.difference_update(f"R58: {name}" for name in bulletin_events(state, entry, result, *was))
        return result


def grant_events(state: State, entry: Entry) -> Iterator[str]:
    """Yields the categories that R7 considers, if the entry is a grant by wishes. `state` is the state before it."""
    application = state.applications.get(entry["application"]) if entry["type"] == "grant" else None
    if application is None or not state.territories[application.territory].by_wishes:
        return
    named = [b for b in state.bulletins_of(application.queue(), "priority") if b.index == entry["bulletin"]]
    considered = callable_for(state, named[0]) if named else who_choose(state, application.queue())
    categories = ", ".join(sorted({"owed" if a.owed else a.category for a in considered}))
    yield f"R59: {categories} for {'a bulletin' if named else 'an open place'}"


def bulletin_events(state: State, entry: Entry, result: str, bulletin: Bulletin, was: str,
                    last_day: Date | None) -> Iterator[str]:
    """Yields what the entry did to a bulletin that had a free place, the stage `was` and that last day."""
    now, applications = stage_of(state, bulletin), state.in_date_order(bulletin.queue)
    claimers = {a.state for a in applications if has_to_claim(state, a)}
    yield f"{was} becomes {now} by {entry['type']}"
    if (was, now) == ("published", "over") and claimers == {"called"}:
        yield f"it opens because nobody {'wishes it' if state.waiting(bulletin.queue) else 'waits'}"
    if (was, now) != ("held", "held"):
        return
    territory = state.territories[bulletin.queue[0]]
    wishing = [a for a in applications if territory.by_wishes and any(map(bulletin.places.get, a.wishes))]
    is_named = any(a.number == entry.get("application") for a in applications)
    conditions = {
        f"a last day is moved by {entry['type']}": bulletin.last_day != last_day,
        f"a {entry['type']} is {result}": is_named and bulletin.places.get(entry.get("kindergarten", 0)),
        "it is held only for a called family": claimers == {"called"},
        "a family could be called for a held place": has_callable(state, bulletin),
        "a waiting family wishes a held place": any(a.state == "waiting" for a in wishing),
        "a mover wishes a held place": territory.transfers and any(a.attends and not a.transfer for a in wishing),
    }
    yield from (name for name, holds in conditions.items() if holds)
