# SPDX-License-Identifier: Apache-2.0
"""Rests that have an end date (R51)."""

from __future__ import annotations

from .entries import Entry
from .localtime import Date, local_date
from .state import State

DAYS_MAX = 1100


def postpone(state: State, entry: Entry) -> str:
    """Starts a rest with an end date, or sets the end date of a rest."""
    application = state.applications[entry["application"]]
    today = local_date(entry["time"], state.territories[application.territory].utc_offset_minutes)
    until = Date.fromisoformat(entry["until"])
    if not 0 < (until - today).days <= DAYS_MAX:
        return "invalid"
    if application.state not in ("waiting", "called", "resting"):
        return "wrong_state"
    application.state = "resting"
    application.grant = None
    application.owed = False
    application.until = until
    state.ever_postponed.add(application.number)
    return "ok"


def end_postponements(state: State, territory: int, date: Date) -> None:
    """Ends the rests whose end date has come, between the stages (b) and (c) of a morning."""
    for application in state.of_territory(territory):
        if application.until is not None and application.until <= date:
            application.state = "waiting"
            application.unused_grants = 0
            application.until = None


def forget_end_dates(state: State) -> None:
    """Removes the end date of every application that no longer rests."""
    for number in state.ever_postponed:
        application = state.applications[number]
        if application.state != "resting":
            application.until = None
