# SPDX-License-Identifier: Apache-2.0
"""Finds Kazakhstan's public holidays that the ledger's calendar lacks."""
import datetime

HORIZON_DAYS = 90
FIXED = ((1, 1), (1, 2), (1, 7), (3, 8), (3, 21), (3, 22), (3, 23), (5, 1), (5, 7), (5, 9), (7, 6), (10, 25), (12, 16))
"""The month and day of the holidays whose dates have long been stable. The operator enters the others unprompted."""


def missing(calendar: dict[str, bool], today: datetime.date) -> list[datetime.date]:
    """Returns the coming holidays on weekdays that have no entry. An entry that makes one a working day counts too."""
    coming = (today + datetime.timedelta(days=days) for days in range(HORIZON_DAYS + 1))
    return [date for date in coming
            if (date.month, date.day) in FIXED and date.weekday() < 5 and str(date) not in calendar]
