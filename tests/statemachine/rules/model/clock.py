# SPDX-License-Identifier: Apache-2.0
"""What the clock does: `publish` (R22), `morning` (R23) and `grant` (R25)."""

from __future__ import annotations

from . import transfers
from .entries import FIRST_DATE, LAST_DATE, Entry
from .family import refer
from .localtime import Date, instant, last_day_of_pause, local_date, local_minute_of_day, parse_date
from .order import is_contested, next_to_call
from .outage import is_past_grace, protect_deadlines
from .places import count_unused, end_over, give_back, wait_or_rest
from .postponement import end_postponements
from .state import Application, Bulletin, Grant, Lapse, Queue, State, Territory
from .wishes import choice, first_callable, has_callable, open_places, twins, who_choose


def publish(state: State, entry: Entry) -> str:
    """R22, R62."""
    territory = state.territories[entry["territory"]]
    date = parse_date(entry["date"])
    if not is_due(territory, entry["time"], date, territory.evening, territory.last_publish):
        return "not_due"
    territory.last_publish = date
    is_excused = state.rules < 9 or territory.publication_brought_on
    territory.last_publish_was_late = not is_excused and is_past_grace(territory, entry["time"])
    territory.publication_brought_on = False
    if territory.halted:
        return "ok"
    bulletins: dict[Queue, Bulletin] = {}
    for place in sorted(state.reported):
        kindergarten, birth_year, kind = place
        count = state.reported[place]
        if count == 0 or state.kindergartens[kindergarten].territory != entry["territory"]:
            continue
        queue = (entry["territory"], birth_year, kind)
        if queue not in bulletins:
            bulletins[queue] = Bulletin(entry["index"], queue, entry["time"], {})
        bulletins[queue].places[kindergarten] = count
        state.reported[place] = 0
    state.bulletins += [bulletins[queue] for queue in sorted(bulletins)]
    return "ok"


def is_due(territory: Territory, time: int, date: Date, minute_of_day: int, last: Date | None) -> bool:
    """R22, R23: the same test for the evening and for the morning."""
    # AMBIGUOUS (R22, R23): "no `publish` of that date or a later one was accepted" means: for this territory.
    if local_date(time, territory.utc_offset_minutes) != date:
        return False
    if local_minute_of_day(time, territory.utc_offset_minutes) < minute_of_day:
        return False
    return last is None or last < date


def is_publish_due(territory: Territory, time: int) -> bool:
    """Returns true if a `publish` of the territory is due at that time (R4, R22)."""
    today = local_date(time, territory.utc_offset_minutes)
    return FIRST_DATE <= today <= LAST_DATE and is_due(territory, time, today, territory.evening, territory.last_publish)


def morning(state: State, entry: Entry) -> str:
    """R23. What R25a opens is opened after the whole entry."""
    territory = state.territories[entry["territory"]]
    date = parse_date(entry["date"])
    if not is_due(territory, entry["time"], date, territory.morning, territory.last_morning):
        return "not_due"
    protect_deadlines(state, entry["territory"], entry["time"])
    territory.last_morning = date
    lapse_referrals(state, entry["territory"], date)
    end_pauses(state, entry["territory"], date)
    end_postponements(state, entry["territory"], date)
    end_bulletins(state, entry["territory"], date)
    open_bulletins(state, entry["territory"], date)
    return "ok"


def lapse_referrals(state: State, number: int, date: Date) -> None:
    """R23 (a)."""
    transfers.lapse(state, number, date)
    territory = state.territories[number]
    for application in state.of_territory(number):
        if application.state != "referred":
            continue
        if application.referral.last_day >= date:
            continue
        by_grant = application.referral.by_grant
        if state.rules >= 6 and not application.renewed:
            kindergarten = application.referral.place[0]
            application.lapse = Lapse(kindergarten, date, application.queue(), application.category, by_grant)
        give_back(state, application)
        if by_grant:
            count_unused(application)
        if territory.stop_list_days > 0:
            application.state = "paused"
            application.pause_last_day = last_day_of_pause(date, territory.stop_list_days)
        elif territory.by_wishes:
            application.state = "resting"
        elif by_grant:
            wait_or_rest(state, application)
        else:
            application.state = "waiting"


def end_pauses(state: State, number: int, date: Date) -> None:
    """R23 (b). A pause of this same morning has its last day after this date, so it is none of these."""
    for application in state.of_territory(number):
        if application.state == "paused" and application.pause_last_day < date:
            application.state = "resting" if state.territories[number].by_wishes else "waiting"
            application.pause_last_day = None


def end_bulletins(state: State, number: int, date: Date) -> None:
    """R23 (c)."""
    for bulletin in state.bulletins:
        if bulletin.queue[0] != number or bulletin.stage != "priority":
            continue
        if bulletin.last_day >= date:
            continue
        for holder in state.grants(bulletin):
            holder.grant = None
            count_unused(holder)
            wait_or_rest(state, holder)
        bulletin.calls_due = 0
        end_over(state, bulletin)


def open_bulletins(state: State, number: int, date: Date) -> None:
    """R23 (d), and the exception of R58."""
    territory = state.territories[number]
    opening = instant(date, territory.morning, territory.utc_offset_minutes)
    given: dict[Queue, int] = {}
    for bulletin in state.bulletins:
        if bulletin.queue[0] != number or bulletin.stage != "published":
            continue
        if bulletin.published_at >= opening:
            continue
        uncalled = len(state.waiting(bulletin.queue)) - given.get(bulletin.queue, 0)
        bulletin.calls_due = bulletin.free()
        if bulletin.calls_due > uncalled:
            bulletin.calls_due = uncalled
        given[bulletin.queue] = given.get(bulletin.queue, 0) + bulletin.calls_due
        bulletin.stage = "priority"
        calendar = state.calendar_of(number)
        bulletin.last_day = calendar.last_day_of_access(date, territory.access_days, territory.access_unit)
        if state.rules >= 7 and (bulletin.calls_due == 0 or not has_callable(state, bulletin)):
            bulletin.calls_due = 0
            end_over(state, bulletin)


def grant(state: State, entry: Entry) -> str:
    """R25, R59."""
    application = state.applications[entry["application"]]
    queue = application.queue()
    due = [bulletin for bulletin in state.bulletins_of(queue, "priority") if bulletin.calls_due > 0]
    candidates = who_choose(state, queue)
    if candidates:
        if entry["bulletin"] != 0:
            return "not_due"
    elif not due or due[0].index != entry["bulletin"]:
        return "not_due"
    else:
        candidates = first_callable(state, due[0])
    territory = state.territories[application.territory]
    called, cycle = next_to_call(candidates, state.cycle.get(queue, 0), territory.first_priority, territory.general)
    if called is not application:
        return "not_next"
    others = [] if application.owed else [other for other in twins(state, application) if other.state == "waiting"]
    if state.rules < 7 or not territory.by_wishes or is_contested(candidates):
        state.cycle[queue] = cycle
    take_or_call(state, entry, due)
    owe_twins(others)
    return "ok"


def take_or_call(state: State, entry: Entry, due: list[Bulletin]) -> None:
    """R25: by wishes one who chooses has its place at once; the others are called."""
    application = state.applications[entry["application"]]
    queue = application.queue()
    if entry["bulletin"] == 0:
        number = choice(state, application, open_places(state, queue))
        state.open[(number, *queue[1:])] -= 1
        refer(state, entry, (number, *queue[1:]), by_grant=False)
        return
    due[0].calls_due -= 1
    number = choice(state, application, due[0].places) if state.territories[application.territory].by_wishes else None
    if number is not None:
        due[0].places[number] -= 1
        refer(state, entry, (number, *queue[1:]), by_grant=True)
    else:
        application.state = "called"
        application.owed = False
        application.grant = Grant(entry["index"], due[0])
        due[0].called.append(application.number)


def owe_twins(others: list[Application]) -> None:
    """R35: they are next."""
    for other in others:
        other.owed = True
