# SPDX-License-Identifier: Apache-2.0
"""How `renew` undoes a lapse, and when an application forgets one (R56)."""

from __future__ import annotations

from .entries import NO_EVIDENCE, Entry
from .family import is_lower, refer
from .localtime import ONE_DAY, Date, local_date
from .state import Application, Bulletin, Lapse, State

DAYS_MAX = 14


def forget_lapse(state: State, entry: Entry) -> None:
    """Removes the lapse of the application that an accepted entry names, if that entry ends it."""
    if "application" in entry:
        application = state.applications[entry["application"]]
        if application.state in ("referred", "enrolled", "withdrawn") or entry["type"] in ("rest", "postpone", "renew"):
            application.lapse = None


def is_entitled(application: Application, lapse: Lapse) -> bool:
    """Returns true if the facts by which the application got the lapsed referral still hold."""
    return application.queue() == lapse.queue and not is_lower(application.category, lapse.category)


def last_day_to_renew(lapse: Lapse) -> Date:
    return lapse.date + DAYS_MAX * ONE_DAY


def is_renewable(state: State, lapse: Lapse, time: int) -> bool:
    return local_date(time, state.territories[lapse.queue[0]].utc_offset_minutes) <= last_day_to_renew(lapse)


def bulletins_with_place(state: State, lapse: Lapse) -> list[Bulletin]:
    """Returns the published bulletins that have a place like the one that lapsed, oldest first."""
    return [b for b in state.bulletins_of(lapse.queue, "published") if b.places.get(lapse.kindergarten, 0) > 0]


def outcome(state: State, application: Application, lapse: Lapse) -> str:
    """Returns what a renewal would make of the application: `referred`, `called`, `owed` or `waiting`."""
    entitled = is_entitled(application, lapse)
    if entitled and lapse.date == state.territories[application.territory].last_morning:
        if state.reported.get(lapse.place(), 0) > 0 or bulletins_with_place(state, lapse):
            return "referred"
    if application.state == "called":
        return "called"
    return "owed" if application.owed or (entitled and lapse.by_grant) else "waiting"


def renew(state: State, entry: Entry) -> str:
    """Undoes a lapse."""
    application = state.applications[entry["application"]]
    lapse = application.lapse
    if entry["evidence"] == NO_EVIDENCE:
        return "invalid"
    if lapse is None or not is_renewable(state, lapse, entry["time"]):
        return "wrong_state"
    application.renewed = True
    application.pause_last_day = None
    if lapse.by_grant and application.unused_grants > 0:
        application.unused_grants -= 1
    becomes = outcome(state, application, lapse)
    if becomes == "referred":
        if state.reported.get(lapse.place(), 0) > 0:
            state.reported[lapse.place()] -= 1
        else:
            bulletins_with_place(state, lapse)[-1].places[lapse.kindergarten] -= 1
        return refer(state, entry, lapse.place(), lapse.by_grant)
    if becomes != "called":
        application.state = "waiting"
        application.owed = becomes == "owed"
    return "ok"
