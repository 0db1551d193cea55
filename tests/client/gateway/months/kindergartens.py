# SPDX-License-Identifier: Apache-2.0
"""Creates, divides and closes kindergartens, and reports their places."""
from __future__ import annotations

import dataclasses
import random
import struct

from .observer import Observer
from .processes import TOWN
from .staff import ADMINISTRATORS, HEADS, Actor, Staff

SCHOOL_YEAR, YOUNG_YEAR = 2021, 2024
"""The birth years. The first reaches school age before the simulation begins."""
BIRTH_YEARS = [SCHOOL_YEAR, YOUNG_YEAR, YOUNG_YEAR]


@dataclasses.dataclass
class Kindergarten:
    number: int
    territory: int
    name: str
    is_open: bool
    other_section: int = 0


class Kindergartens:
    def __init__(self, observer: Observer, staff: Staff, chance: random.Random) -> None:
        self.observer, self.staff, self.chance = observer, staff, chance
        self.all: dict[int, Kindergarten] = {}

    def open_in(self, territory: int) -> list[int]:
        return [one.number for one in self.all.values() if one.territory == territory and one.is_open]

    def choose_wishes(self, territory: int, without: int | None = None) -> list[int]:
        numbers = [number for number in self.open_in(territory) if number != without]
        return self.chance.sample(numbers, min(len(numbers), self.chance.randint(1, 3)))

    def create(self, actor: Actor, territory: int, is_open: bool = True) -> Kindergarten:
        number = len(self.all) + 1
        self.all[number] = Kindergarten(number, territory, f"Балабақша {number}", is_open)
        self.save(actor, self.all[number], is_open, request=(b"kezek/kgrtn/" + struct.pack("<I", number)).hex())
        return self.all[number]

    def save(self, actor: Actor, kindergarten: Kindergarten, is_open: bool, **fields: object) -> None:
        kindergarten.is_open = is_open
        self.staff.write(actor, "kindergartens", "kindergarten", kindergarten=kindergarten.number,
                         territory=kindergarten.territory, name=kindergarten.name, open=is_open, **fields)

    def add_sections(self) -> None:
        """Writes the entries of client/portal/src/kindergartens/addSections.ts."""
        undivided = [number for number in self.open_in(TOWN) if not self.all[number].other_section]
        if not undivided:
            return
        actor, parent = self.staff.choose(ADMINISTRATORS, TOWN), self.all[self.chance.choice(undivided)]
        section = self.create(actor, TOWN, is_open=False)
        self.staff.change_details(actor, TOWN, parent.number, languages=["kk", "ru"],
                                  section={"parent": parent.number, "language": "kk"})
        self.staff.change_details(actor, TOWN, section.number, section={"parent": parent.number, "language": "ru"})
        for head in [head for head in self.staff.actors if head.kindergarten == parent.number]:
            self.staff.appoint(head.key, "kindergarten", TOWN, section.number)
        self.save(actor, section, True)
        parent.other_section, section.other_section = section.number, parent.number
        self.observer.exercised["sections added"] += 1

    def close_one(self) -> None:
        if len(self.open_in(TOWN)) > 2:
            self.save(self.staff.choose(ADMINISTRATORS, TOWN), self.all[self.chance.choice(self.open_in(TOWN))], False)
            self.observer.exercised["kindergarten closed"] += 1

    def reopen_one(self) -> None:
        if closed := [one for one in self.all.values() if one.territory == TOWN and not one.is_open]:
            self.save(self.staff.choose(ADMINISTRATORS, TOWN), self.chance.choice(closed), True)
            self.observer.exercised["kindergarten reopened"] += 1

    def report_places(self) -> None:
        for one in [one for one in self.all.values() if one.is_open and self.chance.random() < 0.4]:
            kind = self.chance.choice(["vacancy"] * 3 + ["retract"])
            self.report(one, kind, self.chance.choice(BIRTH_YEARS), 1)

    def report_new_group(self) -> None:
        """Reports more places than the called families will take, so that some of them open to everybody."""
        self.report(self.all[self.chance.choice(self.open_in(TOWN))], "vacancy", YOUNG_YEAR, 8)

    def report(self, one: Kindergarten, kind: str, birth_year: int, places: int) -> None:
        status, body = self.staff.post(
            self.staff.choose(HEADS, one.territory, one.number),
            "/api/v1/vacancies" if kind == "vacancy" else "/api/v1/retractions", kind, kindergarten=one.number,
            birth_year=birth_year, kind="ordinary", places=places)
        assert status < 300 or body["type"] == "no_place", body
        if status < 300:
            self.observer.reported[one.territory, self.observer.month] += places if kind == "vacancy" else -places
            self.observer.observe(kind)
