# SPDX-License-Identifier: Apache-2.0
"""A test case that builds the ledger of a small town whose staff are actors, and that gives places by wishes."""

from __future__ import annotations

import csv
import datetime
import io
from typing import Any

import audit

HOUR = 3_600_000
DAY = 24 * HOUR
MONDAY = 1792987200000  # 2026-10-26, 09:00 in the town, whose clock is five hours ahead of UTC
CHIEF, CLERK, PORTAL = 11, 12, 14
PAPER = "ab" * 16
WISHES = "first", "second", "third", "fourth", "fifth"
POLICY = {"evening": "18:00", "morning": "07:00", "first_priority": 1, "general": 3, "access_days": 3,
          "access_unit": "working", "referral_days": 5, "stop_list_days": 0, "unused_limit": 3,
          "register_closed": False, "by_wishes": True}


class DeskTown(audit.Case):
    """Territory 1 has the kindergartens 7 and 8. The ledger is imported by the first command that reads it."""

    def setUp(self) -> None:
        super().setUp()
        self.time = MONDAY
        self.lines: list[dict[str, Any]] = [{"index": 1, "time": 0, "type": "membership"},
                                            {"index": 2, "time": 0, "type": "version", "rules": 5}]
        self.add(0, "territory", territory=1, name="Town", utc_offset_minutes=300)
        for number, role in (CHIEF, "administrator"), (CLERK, "clerk"), (PORTAL, "portal"):
            self.role(number, role)
        self.policy()
        self.kindergarten(7, "Sun")
        self.kindergarten(8, "Moon")

    def add(self, actor: int, entry_type: str, application: int = 0, /, **fields: object) -> int:
        """Adds an entry, which the rules must accept unless FIELDS has another result, and returns its index."""
        self.lines.append({"index": len(self.lines) + 1, "time": self.time, "actor": actor, "type": entry_type,
                           "result": "ok", **({"application": application} if application else {}), **fields})
        return len(self.lines)

    def role(self, number: int, role: str, by: int = CHIEF, **fields: object) -> int:
        return self.add(by, "actor", number=number, role=role, territory=int(number != CHIEF), kindergarten=0,
                        key_hash=f"{number:064x}", **fields)

    def policy(self, **fields: object) -> int:
        return self.add(CHIEF, "policy", territory=1, **(POLICY | fields))

    def kindergarten(self, number: int, name: str, is_open: bool = True) -> int:
        return self.add(CHIEF, "kindergarten", kindergarten=number, territory=1, name=name, open=is_open)

    def wish(self, actor: int, application: int, *kindergartens: int) -> int:
        return self.add(actor, "wish", application, **dict(zip(WISHES, [*kindergartens, 0, 0, 0, 0, 0])))

    def apply(self, *wishes: int, actor: int = PORTAL, **fields: object) -> int:
        line = audit.application(0, len(self.lines), **fields)
        number = self.add(actor, "application", **{key: line[key] for key in line.keys() - {"index", "time", "type"}})
        if wishes:
            self.wish(PORTAL, number, *wishes)
        return number

    def vacancy(self, kindergarten: int, places: int, birth_year: int = 2021) -> int:
        return self.add(CHIEF, "vacancy", kindergarten=kindergarten, birth_year=birth_year, kind="ordinary",
                        places=places)

    def clock(self, entry_type: str, after: int) -> int:
        self.time += after
        date = datetime.date(1970, 1, 1) + datetime.timedelta(days=(self.time + 5 * HOUR) // DAY)
        return self.add(0, entry_type, territory=1, date=date.isoformat())

    def call(self, *applications: int, kindergarten: int = 7, birth_year: int = 2021) -> int:
        """Reports a place for each application, and grants them at 09:00 on the next day. Returns the last index."""
        self.vacancy(kindergarten, max(len(applications), 1), birth_year)
        bulletin = self.clock("publish", 9 * HOUR)
        self.clock("morning", 15 * HOUR)
        for application in applications:
            self.add(0, "grant", application, bulletin=bulletin)
        return len(self.lines)

    def output(self, command: str, *arguments: object) -> str:
        if not self.data.exists():
            self.import_text(0, audit.lines_of(*self.lines))
        return self.expect(0, command, "--data", self.data, *arguments).out

    def rows(self, command: str, *arguments: object, separator: str = ",") -> dict[int, list[str]]:
        """Returns the first row of a CSV output for each value of the first column."""
        _, *rows = csv.reader(io.StringIO(self.output(command, *arguments)), delimiter=separator)
        return {int(row[0]): row for row in reversed(rows)}
