# SPDX-License-Identifier: Apache-2.0
"""Enters Kazakhstan's public holidays that the ledger's calendar lacks.

holidays.json is the only list of them, and the portal is built from it too. A holiday that `moves` gives the next
working day off if it falls on a weekend (article 5 of the Law "On Holidays"). `since` is its first year.

Invariants:
1. No date that an administrator has set is changed, whether it was set for all territories or for one.
2. No date is entered that is over in any territory, because that could move deadlines (R63).
"""
import datetime
import json
import time
from dataclasses import dataclass
from pathlib import Path

from kezek_setup.base import paths
from kezek_setup.base.state import State
from kezek_setup.parts import cluster, history, roster

LIST = json.loads(Path(__file__).with_suffix(".json").read_bytes())
HORIZON_DAYS: int = LIST["warning_days"]
SATURDAY = 5
WRITING_S = 300
"""A date that ends within this time may be over before its entry is written."""


@dataclass(frozen=True)
class DayOff:
    date: datetime.date
    territory: int = 0  # 0 stands for all territories.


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


def coming(client: cluster.Cluster, utc_offset_minutes: int) -> list[datetime.date]:
    """Returns this year's remaining days off, and from July also next year's.

    The year is the ledger's, because this machine's clock may be wrong. After an outage, the ledger's time is behind.
    """
    def date_at(seconds: float) -> datetime.date:
        return datetime.datetime.fromtimestamp(seconds + 60 * utc_offset_minutes, datetime.UTC).date()

    ledger_s = json.loads(client.run("clock", "show", "-o", "json"))["last_entry"] / 1000
    first, latest = date_at(max(ledger_s, time.time()) + WRITING_S), date_at(ledger_s)
    return [date for year in range(first.year, latest.year + (latest.month >= 7) + 1)
            for date in days_off(year) if date >= first]


def lacking(scanned: history.History, date: datetime.date, territories: list[int]) -> list[DayOff]:
    if str(date) in scanned.calendar:
        return []
    local = scanned.local_calendar.get(str(date), {})
    if any(local.values()):  # An entry for all territories would override that working day (R3).
        return [DayOff(date, number) for number in territories if str(number) not in local]
    return [DayOff(date)]


def missing(client: cluster.Cluster) -> list[DayOff]:
    offsets = {row["territory"]: row["utc_offset_minutes"] for row in client.rows("territory", "list")}
    scanned = history.scan(client)
    return [day for date in coming(client, max(offsets.values(), default=0))
            for day in lacking(scanned, date, list(offsets))]


def enter(administrator: cluster.Cluster) -> None:
    for day in missing(administrator):
        if day in lacking(history.scan(administrator), day.date, [day.territory]):  # It may have been set meanwhile.
            calendar = ["local-calendar", "set", str(day.territory)] if day.territory else ["calendar", "set"]
            administrator.run(*calendar, str(day.date), "--working=false")


def maintain(state: State) -> None:
    """The upkeep's duty. A town that was set up by hand gives no machine an administrator's key."""
    if roster.is_first(state) and paths.MACHINE_KEY.exists() and not state.unfinished:
        with cluster.connect(key := cluster.Key.read(paths.MACHINE_KEY)) as client:
            if client.is_administered_by(key):
                enter(client)
