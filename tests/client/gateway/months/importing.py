# SPDX-License-Identifier: Apache-2.0
"""Imports a register and undoes that, with the entries and marks of client/portal/src/register/ledger/entries.ts."""
from __future__ import annotations

import dataclasses
import random
import secrets

import portal

from .applications import Application
from .desk import WISH_FIELDS
from .kindergartens import BIRTH_YEARS, Kindergartens
from .observer import Observer
from .staff import ADMINISTRATORS, Actor, Staff

FIRST_DATE_MS = 1_740_000_000_000
HOUR_MS = 3_600_000
DAY_MS = 24 * HOUR_MS
UNDO_DAYS = 14


@dataclasses.dataclass
class Row:
    iin: str
    birth_year: int
    category: str
    applied_ms: int
    attends: int | None
    wishes: list[int]


@dataclasses.dataclass
class File:
    territory: int
    rows: list[Row]
    fingerprint: str = dataclasses.field(default_factory=lambda: secrets.token_hex(16))


def marked_request(mark: bytes = b"kzr/") -> str:
    return (mark + secrets.token_bytes(16 - len(mark))).hex()


class Importer:
    def __init__(self, observer: Observer, staff: Staff, kindergartens: Kindergartens, chance: random.Random) -> None:
        self.observer, self.staff, self.kindergartens, self.chance = observer, staff, kindergartens, chance

    def write_file(self, territory: int) -> File:
        rows = []
        for _ in range(self.chance.randint(3, 5)):
            wishes, draw = self.kindergartens.choose_wishes(territory), self.chance.random()
            rows.append(Row(self.staff.processes.new_iin(), self.chance.choice(BIRTH_YEARS),
                            self.chance.choice(["general"] * 3 + ["first_priority"]),
                            FIRST_DATE_MS + self.chance.randrange(300) * DAY_MS,
                            attends=wishes[0] if draw < 0.3 else None, wishes=wishes if draw > 0.6 else []))
        return File(territory, rows)

    def run(self, file: File) -> None:
        """Enters the children of FILE that have no active application. Those with a place come first."""
        open_numbers = self.kindergartens.open_in(file.territory)
        if "closed" in self.staff.ask(f"/api/v1/territories/{file.territory}")["contacts"]:
            return
        actor = self.staff.choose(ADMINISTRATORS, file.territory)
        present = {one.iin for one in self.observer.active_in(file.territory)}
        rows = [row for row in file.rows if row.iin not in present and row.attends in (None, *open_numbers)]
        entered = [(row, self.enter(actor, file, row)) for row in sorted(rows, key=lambda row: row.attends is None)]
        for row, application in entered:
            if row.wishes:
                self.staff.change(actor, application, "wish", request=marked_request(),
                                  **dict(zip(WISH_FIELDS, row.wishes)))

    def enter(self, actor: Actor, file: File, row: Row) -> Application:
        is_closed = self.staff.settings(file.territory)["register_closed"]
        is_repeated = any(one.iin == row.iin for one in self.observer.applications)
        code = portal.Code()
        status, body = self.staff.post(
            actor, "/api/v1/applications", "application", {"rest_with_code": code.digits} if row.attends else None,
            request=marked_request(), territory=file.territory, birth_year=row.birth_year, kind="ordinary",
            category=row.category, evidence=file.fingerprint, secret_hash=code.hash,
            child=self.staff.ask("/api/v1/pseudonyms", {"iin": [row.iin]}, actor)["child"][0],
            **{} if is_closed else {"applied_at": row.applied_ms})
        assert status == 201, body
        application = self.observer.add(body["application"], row.iin, code, "imported", f"{actor} imports the child")
        self.observer.observe("application", application)
        self.observer.exercised["child imported again" if is_repeated else "child imported"] += 1
        if is_closed:
            self.staff.change(actor, application, "redate", request=marked_request(), applied_at=row.applied_ms,
                              evidence=file.fingerprint)
        if row.attends:
            self.staff.change(actor, application, "attend", request=marked_request(), kindergarten=row.attends,
                              evidence=file.fingerprint)
        return application

    def undo(self, file: File) -> None:
        """Ends the recent applications of FILE about which only imports have written, unless a family subscribed."""
        actor = self.staff.choose(ADMINISTRATORS, file.territory)
        known = self.staff.ask(f"/api/v1/territories/{file.territory}/known", {"after": 0}, actor)["applications"]
        since_ms = 1000 * self.staff.processes.now().timestamp() - UNDO_DAYS * DAY_MS
        untouched = {row["application"] for row in known if row.get("imported", {}).get("evidence") == file.fingerprint
                     and not row["authors"] and row["imported"]["time_ms"] > since_ms + HOUR_MS}
        removed = [one for one in self.observer.applications if one.number in untouched and not one.subscription]
        for application in removed:
            self.observer.tell(application, "the import is undone")
            assert self.staff.change(actor, application, "leave" if application.attends else "withdraw",
                                     request=marked_request(b"kzr/undo"))
            application.is_undone = True
            self.observer.exercised["import undone"] += 1
