# SPDX-License-Identifier: Apache-2.0
"""The stage of a morning that gives back the days that an outage took (R55, R62), and the days off that do (R63)."""

from __future__ import annotations

from .localtime import ONE_DAY, Date, local_date, local_minute_of_day
from .state import Bulletin, Referral, State, Territory, Transfer

LOST_DATES_MAX = 366
EVENING_GRACE_MINUTES = 30
Period = Referral | Transfer | Bulletin


def first_late_minute(territory: Territory) -> int:
    """Returns the minute of the day from which a morning is late."""
    return (territory.morning + territory.evening) // 2


def is_past_grace(territory: Territory, time: int) -> bool:
    """Returns true if the local time is more than 30 whole minutes after the evening hour (R62)."""
    return local_minute_of_day(time, territory.utc_offset_minutes) > territory.evening + EVENING_GRACE_MINUTES


def is_previous_lost(territory: Territory) -> bool:
    """Returns true if the first item of R55's list holds. The territory must have had a morning."""
    previous, published = territory.last_morning, territory.last_publish
    assert previous is not None
    if territory.last_morning_was_lost:
        return False
    return published is None or published < previous or (published == previous and territory.last_publish_was_late)


def awaits_compensation(territory: Territory, date: Date) -> bool:
    """Returns true if a date that is over meets the three conditions of R63."""
    if not territory.protect_deadlines or territory.last_morning is None:
        return False
    return date > territory.last_morning or (date == territory.last_morning and is_previous_lost(territory))


def lost_dates(territory: Territory, time: int) -> list[Date]:
    """Returns the dates that a morning at `time` finds lost, before the limit of 366 is applied."""
    previous, today = territory.last_morning, local_date(time, territory.utc_offset_minutes)
    if not territory.protect_deadlines or previous is None:
        return []
    dates = [previous] if is_previous_lost(territory) else []
    dates += [previous + days * ONE_DAY for days in range(1, (today - previous).days)]
    if local_minute_of_day(time, territory.utc_offset_minutes) >= first_late_minute(territory):
        dates.append(today)
    return dates


def protect_deadlines(state: State, number: int, time: int) -> None:
    """Moves the last days of a territory. Its `last_morning` must still be the date of the previous morning."""
    territory = state.territories[number]
    lost = lost_dates(territory, time)[:LOST_DATES_MAX]
    territory.last_morning_was_lost = local_date(time, territory.utc_offset_minutes) in lost
    if not lost:
        return
    calendar = state.calendar_of(number)
    working = [date for date in lost if calendar.is_working_day(date)]
    for period in periods_of(state, number):
        assert period.last_day is not None
        if isinstance(period, Bulletin) and territory.access_unit == "calendar":
            if period.last_day >= lost[0]:
                period.last_day += len(lost) * ONE_DAY
        elif working and period.last_day >= working[0]:
            period.last_day = calendar.last_day_of_referral(period.last_day, len(working))


def periods_of(state: State, number: int) -> list[Period]:
    """Returns everything in the territory whose last day an outage can move."""
    return [
        *(application.referral for application in state.of_territory(number) if application.referral),
        *(transfer for transfer in state.transfers() if transfer.territory == number),
        *(bulletin for bulletin in state.bulletins if bulletin.queue[0] == number and bulletin.stage == "priority"),
    ]
