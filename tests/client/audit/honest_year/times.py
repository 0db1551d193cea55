# SPDX-License-Identifier: Apache-2.0
"""The town's calendar and office hours. Times are milliseconds since 1970 UTC."""

import datetime

SECOND = 1000
MINUTE = 60 * SECOND
HOUR = 60 * MINUTE
DAY = 24 * HOUR
YEAR = 2025
UTC_OFFSET_MINUTES = 300
ZONE = datetime.timezone(datetime.timedelta(minutes=UTC_OFFSET_MINUTES))
HOLIDAYS = [datetime.date(YEAR, month, day) for month, day in
            [(1, 7), (3, 10), (3, 21), (3, 24), (3, 25), (5, 1), (5, 7), (5, 9), (6, 6), (7, 7), (9, 1), (10, 27),
             (12, 16)]]
MONTHLY_ACTIVITY = [6, 6, 6, 7, 8, 9, 11, 18, 13, 7, 6, 5]


def at(month, day, hour=0, year=YEAR):
    return int(datetime.datetime(year, month, day, hour, tzinfo=ZONE).timestamp()) * SECOND


SETUP = at(1, 3, 9)
OPENING = at(1, 6, 9)
END = at(12, 31, 23)


def date_of(time):
    return datetime.datetime.fromtimestamp(time // SECOND, ZONE).date()


def midnight_before(time):
    return time - (time + UTC_OFFSET_MINUTES * MINUTE) % DAY


def office_time(random, time):
    """Returns TIME if the offices are open then, and otherwise a moment of their next opening hours."""
    day = midnight_before(time)
    while time >= day + 17.5 * HOUR or date_of(day).weekday() > 4 or date_of(day) in HOLIDAYS:
        day += DAY
    return int(time if time >= day + 9 * HOUR else day + random.uniform(9, 17.5) * HOUR)


def home_time(random, time):
    """Returns TIME if families are awake then, and otherwise a later moment of that day."""
    day = midnight_before(time)
    return int(time if time >= day + 7 * HOUR else day + random.uniform(7, 24) * HOUR)


def seasonal_time(random):
    """Returns a moment after the opening, most often in late summer."""
    month = random.choices(range(1, 13), MONTHLY_ACTIVITY)[0]
    return random.randrange(max(at(month, 1), OPENING), at(month, 1) + 30 * DAY)
