# SPDX-License-Identifier: Apache-2.0
"""Version 4 of the rules: what a family says in advance (R31, R32), twins (R35), and who can be called then (R25)."""

from __future__ import annotations

from .entries import WISHES, Entry
from .state import LIVE, Application, Bulletin, Queue, State


def wish(state: State, entry: Entry) -> str:
    """R31, R47, R51."""
    applicant = state.applications[entry["application"]]
    wishes = [entry[name] for name in WISHES if entry[name] != 0]
    if applicant.attends in wishes:
        return "invalid"
    if applicant.attends:
        if applicant.transfer is not None or (wishes and not state.territories[applicant.territory].transfers):
            return "wrong_state"
    elif applicant.state not in ("waiting", "resting"):
        return "wrong_state"
    if any(state.kindergartens[number].territory != applicant.territory for number in wishes):
        return "wrong_territory"
    applicant.wishes = wishes
    applicant.wish_index = entry["index"]
    if applicant.state == "resting" and wishes and applicant.until is None:
        applicant.state = "waiting"
        applicant.unused_grants = 0
    return "ok"


def twin(state: State, entry: Entry) -> str:
    """R35."""
    applicant = state.applications[entry["application"]]
    other = state.applications.get(entry["twin"])
    if other is applicant or (other is not None and other.queue() != applicant.queue()):
        return "invalid"
    if applicant.state not in LIVE or (other is not None and other.state not in LIVE):
        return "wrong_state"
    applicant.twin = entry["twin"]
    return "ok"


def twins(state: State, application: Application) -> list[Application]:
    """R35: the one that it names, and the one that this one names."""
    found = []
    named = state.applications.get(application.twin)
    if named is not None:
        found = [named, state.applications.get(named.twin)]
    return [other for other in found if other not in (None, application) and other.queue() == application.queue()]


def kindergarten_of(state: State, other: Application) -> int | None:
    """Returns the kindergarten to which a twin is followed (R32, R60), or None."""
    if other.state == "referred":
        return other.referral.place[0]
    if state.rules < 8:
        return None
    if other.transfer is not None:
        return other.transfer.destinations[other.number]
    return other.attends if other.attends and not other.wishes else None


def choice(state: State, application: Application, free: dict[int, int]) -> int | None:
    """R32: the kindergarten that it chooses of so many free places; None for nothing."""
    wishes = [number for number in application.wishes if free.get(number, 0) > 0 and state.kindergartens[number].open]
    others = twins(state, application)
    for other in others:
        if kindergarten_of(state, other) in wishes:
            return kindergarten_of(state, other)
    if any(other.state == "waiting" for other in others):
        for number in wishes:
            if free[number] >= 2:
                return number
    return wishes[0] if wishes else None


def open_places(state: State, queue: Queue) -> dict[int, int]:
    """The open places of a queue, by kindergarten."""
    of_queue = {}
    for (number, *year_and_kind), count in state.open.items():
        if (state.kindergartens[number].territory, *year_and_kind) == queue:
            of_queue[number] = count
    return of_queue


def who_choose(state: State, queue: Queue) -> list[Application]:
    """R25: who waits and chooses one of the open places. Only `by_wishes` are they called."""
    if not state.territories[queue[0]].by_wishes:
        return []
    free = open_places(state, queue)
    numbers = {number for number, count in free.items() if count > 0}
    if not numbers:
        return []
    wishing = (a for a in state.in_date_order(queue) if a.state == "waiting" and not numbers.isdisjoint(a.wishes))
    return [application for application in wishing if choice(state, application, free) is not None]


def is_callable(state: State, application: Application, bulletin: Bulletin) -> bool:
    """Returns true if R7 considers the waiting application for a bulletin of its queue (R25)."""
    if not state.territories[application.territory].by_wishes or not application.wishes:
        return True
    return choice(state, application, bulletin.places) is not None


def callable_for(state: State, bulletin: Bulletin) -> list[Application]:
    """R25: at whom R7 looks for a bulletin."""
    return [a for a in state.waiting(bulletin.queue) if is_callable(state, a, bulletin)]


def has_callable(state: State, bulletin: Bulletin) -> bool:
    """Returns true if `callable_for` is not empty. The search begins at the queue's end, where most still wait."""
    queue = state.in_date_order(bulletin.queue)
    return any(a.state == "waiting" and is_callable(state, a, bulletin) for a in reversed(queue))


def first_callable(state: State, bulletin: Bulletin) -> list[Application]:
    """Returns those of `callable_for` that R7 could call next: the owed ones, and the first of each category."""
    found, categories = [], set()
    for a in state.in_date_order(bulletin.queue):
        if (a.owed or a.category not in categories) and a.state == "waiting" and is_callable(state, a, bulletin):
            found.append(a)
            categories.add(a.category)
    return found
