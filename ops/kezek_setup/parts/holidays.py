# SPDX-License-Identifier: Apache-2.0
"""Finds Kazakhstan's public holidays that the ledger's calendar lacks.

holidays.json is the only list of them, and the portal is built from it too. A holiday that `moves` gives the next
working day off if it falls on a weekend (article 5 of the Law "On Holidays"). `since` is its first year.
"""
import datetime
import json
from pathlib import Path

LIST = json.loads(Path(__file__).with_suffix(".json").read_bytes())
HORIZON_DAYS: int = LIST["warning_days"]
SATURDAY = 5


def days_off(year: int) -> list[datetime.date]:
    """Returns the weekdays that are days off because of a holiday with a fixed date, in order."""
    moves = {datetime.date.fromisoformat(f"{year}-{holiday['day']}"): holiday["moves"]
             for holiday in LIST["fixed"] if year >= holiday.get("since", year)}
    found = {date for date in moves if date.weekday() < SATURDAY}
    for date in [date for date in moves if moves[date] and date not in found]:
        while date.weekday() >= SATURDAY or date in found:
            date += datetime.timedelta(days=1)
        found.add(date)
    return sorted(found)


def missing(calendar: dict[str, bool], today: datetime.date, days: int = HORIZON_DAYS) -> list[datetime.date]:
    """Returns the coming days off that have no entry. An entry that makes one a working day counts too."""
    return [date for date in days_off(today.year) + days_off(today.year + 1)
            if 0 <= (date - today).days <= days and str(date) not in calendar]
