# SPDX-License-Identifier: Apache-2.0
"""How `renew` undoes a lapse, and when an application forgets one (R56)."""

from __future__ import annotations

from .entries import NO_EVIDENCE, Entry
from .family import is_lower, refer
from .localtime import local_date
from .state import Application, Lapse, Place, State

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


def renew(state: State, entry: Entry) -> str:
    """Undoes a lapse."""
    application = state.applications[entry["application"]]
    territory, lapse = state.territories[application.territory], application.lapse
    if entry["evidence"] == NO_EVIDENCE:
        return "invalid"
    if lapse is None or (local_date(entry["time"], territory.utc_offset_minutes) - lapse.date).days > DAYS_MAX:
        return "wrong_state"
    application.renewed = True
    application.pause_last_day = None
    if lapse.by_grant and application.unused_grants > 0:
        application.unused_grants -= 1
    place = (lapse.kindergarten, application.birth_year, application.kind)
    entitled = is_entitled(application, lapse)
    if entitled and lapse.date == territory.last_morning and take_place(state, application, place):
        return refer(state, entry, place, lapse.by_grant)
    if application.state != "called":
        application.state = "waiting"
        application.owed = application.owed or (entitled and lapse.by_grant)
    return "ok"


def take_place(state: State, application: Application, place: Place) -> bool:
    """Takes a reported place, or else a published one of the newest bulletin. Returns false if there is neither."""
    if state.reported.get(place, 0) > 0:
        state.reported[place] -= 1
        return True
    for bulletin in reversed(state.bulletins_of(application.queue(), "published")):
        if bulletin.places.get(place[0], 0) > 0:
            bulletin.places[place[0]] -= 1
            return True
    return False
