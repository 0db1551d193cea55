# SPDX-License-Identifier: Apache-2.0
"""Two villages join the town, and birth years are closed, with the entries of client/portal/src/reorganising."""

import datetime
import json
import random
from collections.abc import Iterator

from . import administration, times
from .ledger import Application
from .town import CHIEF, NO_EVIDENCE, TERRITORY, Town, head_of, wish_fields

CLOSING_STAGES = {"waiting": 0, "resting": 0, "paused": 0, "enrolled": 1, "called": 2, "referred": 3}
CATEGORIES = ("out_of_turn", "first_priority", "general")
SCHOOL_YEAR = times.YEAR - 6
CLOSING_TIME = times.at(11, 10, 10)
EPOCH = datetime.date(1970, 1, 1)
VILLAGES = {2: ("Көктал", 120, times.at(10, 20, 10)), 3: ("Шідерті", 30, times.at(12, 1, 21))}
"""Each village's name, the size of its register, and the time of its join."""


def start(town: Town) -> None:
    for number, (name, size, time) in VILLAGES.items():
        town.schedule(times.at(1, 8, 10), Village(town, number).live, name, size, time)
    town.schedule(CLOSING_TIME, lambda town: close_year(town, TERRITORY, town.children))


def write(town: Town, type_: str, child: Application | None = None, /, **fields: object) -> int:
    """Appends an entry that the rules must accept. It draws no random number, so it does not alter the town's year."""
    town.now += 20
    entry = {"time": town.now, "request": f"{len(town.ledger.lines):032x}", "actor": CHIEF, "type": type_}
    index = town.ledger.append(entry | fields | ({"application": child.number} if child else {}))
    assert index, town.ledger.lines[-1]
    return index


def is_written_here(entry: dict[str, object]) -> bool:
    return entry.get("request") == f"{entry['index'] - 1:032x}"


def end(town: Town, child: Application) -> None:
    write(town, "leave" if child.attends else "withdraw", child)


def is_current(child: Application) -> bool:
    return bool(child.attends) or child.state not in ("enrolled", "withdrawn")


def close_year(town: Town, territory: int, children: list[Application]) -> None:
    """Closes the years as the portal does by default, which keeps the special groups."""
    content = json.dumps({"birth_years": {"from": SCHOOL_YEAR + 1, "to": 2199}})
    write(town, "details", territory=territory, kindergarten=0, content=content)
    while left := [child for child in children if child.birth_year <= SCHOOL_YEAR and child.kind == "ordinary"
                   and is_current(child) and not child.transfer]:
        end(town, min(left, key=lambda child: (CLOSING_STAGES[child.state], -child.applied_at)))


class Village:
    def __init__(self, town: Town, number: int) -> None:
        self.town, self.number, self.random = town, number, random.Random(f"village {number}")
        self.kindergarten, self.counterpart = 40 + number, 50 + number
        self.children: list[Application] = []
        self.own: dict[Application, Application] = {}
        """The town's application of each child that is in both queues."""

    def live(self, town: Town, name: str, size: int, join_time: int) -> Iterator[int]:
        self.open(name, size)
        yield join_time - 9 * times.DAY
        if join_time > CLOSING_TIME:
            close_year(town, self.number, self.children)
        self.prepare_children()
        yield join_time - 4 * times.DAY
        write(town, "vacancy", kindergarten=self.kindergarten, birth_year=times.YEAR - 2, kind="ordinary", places=3)
        yield join_time - 2 * times.DAY
        first, second, referred = (child for child in self.children if child.state == "called")
        for child in (first, second, referred):
            write(town, "claim", child, kindergarten=self.kindergarten)
        for child in (first, second):
            write(town, "enrol", child)
        yield join_time
        self.close(name)
        self.move([child for child in self.children if is_current(child) and child is not referred])
        yield join_time + times.DAY
        write(town, "enrol", referred)
        self.move([referred])
        write(town, "kindergarten", kindergarten=self.kindergarten, territory=self.number, name=name, open=False)

    def apply(self, birth_year: int, category: str = "general", **fields: object) -> Application:
        defaults = {"child": self.random.randbytes(16).hex(), "secret_hash": self.random.randbytes(32).hex()}
        number = write(self.town, "application", territory=self.number, birth_year=birth_year, kind="ordinary",
                       category=category, evidence=NO_EVIDENCE, **defaults | fields)
        self.children.append(self.town.ledger.applications[number])
        self.town.scripted.add(self.children[-1])
        return self.children[-1]

    def set_policy(self, halted: bool) -> None:
        settings = {"territory": self.number, "by_wishes": False, "transfers": False, "halted": halted}
        write(self.town, "policy", **administration.POLICY | settings)

    def open(self, name: str, size: int) -> None:
        town = self.town
        write(town, "territory", territory=self.number, name=name, utc_offset_minutes=times.UTC_OFFSET_MINUTES)
        self.set_policy(halted=False)
        write(town, "kindergarten", kindergarten=self.kindergarten, territory=self.number, name=name, open=True)
        for position in range(size):
            year = times.YEAR - 1 - position % 6
            category = "first_priority" if position % 7 == 0 else "general"
            child = self.apply(year, category, applied_at=times.at(1 + position % 12, 5, year=year),
                               request=b"kzr/".hex() + self.random.randbytes(12).hex())
            if position % 5 == 3:
                write(town, "attend", child, kindergarten=self.kindergarten, evidence="ab" * 16,
                      request=b"kzr/".hex() + self.random.randbytes(12).hex())

    def prepare_children(self) -> None:
        """Adds twins, families that rest, families with wishes, and a child that also waits in the town."""
        town, year = self.town, times.YEAR - 1
        one, other, resting, postponed = (self.apply(year) for _ in range(4))
        write(town, "twin", one, twin=other.number, evidence="ab" * 16)
        write(town, "twin", other, twin=one.number, evidence="ab" * 16)
        for child in self.children[::3]:
            if child.state == "waiting":
                write(town, "wish", child, **wish_fields([self.kindergarten]))
        write(town, "rest", resting)
        write(town, "postpone", postponed, until=f"{times.YEAR + 1}-03-01")
        own = town.apply(CHIEF, year)
        town.scripted.add(own)
        self.own[self.apply(year, "first_priority", child=town.ledger.entry(own.number)["child"],
                            applied_at=own.applied_at - 40 * times.DAY)] = own

    def close(self, name: str) -> None:
        town = self.town
        closed = json.dumps({"closed": {"merged_into": TERRITORY}})
        write(town, "details", territory=self.number, kindergarten=0, content=closed)
        self.set_policy(halted=True)
        write(town, "kindergarten", kindergarten=self.counterpart, territory=TERRITORY, name=name, open=True)
        write(town, "details", territory=TERRITORY, kindergarten=self.counterpart,
              content=json.dumps({"replaces": self.kindergarten}))
        administration.define_actor(town, head_of(self.counterpart), "kindergarten", self.counterpart)

    def enter(self, old: Application) -> Application:
        """The town's register is closed, so a copy gets its date from a second entry."""
        town, first, evidence = self.town, self.town.ledger.entry(old.number), mark_of(old)
        new = self.own.get(old)
        if not new:
            new = town.ledger.applications[write(
                town, "application", territory=TERRITORY, birth_year=old.birth_year, kind=old.kind, evidence=evidence,
                category=old.category, child=first["child"], secret_hash=first["secret_hash"][:32].ljust(64, "0"))]
            town.children.append(new)
        if new.applied_at > old.applied_at:
            write(town, "redate", new, applied_at=old.applied_at, evidence=evidence)
        if CATEGORIES.index(old.category) < CATEGORIES.index(new.category):
            write(town, "reclassify", new, category=old.category, evidence=evidence)
        if old.attends:
            write(town, "attend", new, kindergarten=self.counterpart, evidence=evidence)
        return new

    def move(self, olds: list[Application]) -> None:
        town = self.town
        olds = sorted(olds, key=lambda old: (not old.attends, old.applied_at))
        successors = {old.number: self.enter(old) for old in olds}
        for old in (old for old in olds if old.twin):
            write(town, "twin", successors[old.number], twin=successors[old.twin].number, evidence=mark_of(old))
        for old in olds:
            new = successors[old.number]
            if old.wishes:
                write(town, "wish", new, **wish_fields([self.counterpart]))
            if old.until:
                write(town, "postpone", new, until=(EPOCH + datetime.timedelta(old.until)).isoformat())
            elif old.state == "resting":
                write(town, "rest", new)
            end(town, old)


def mark_of(old: Application) -> str:
    return b"kezek/moved/".hex() + f"{old.number:08x}"
