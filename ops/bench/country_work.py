#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Generates the country of country_ledger.py and its next four weeks of work, as JSON Lines for `kezek-audit import`.

    ops/bench/country_work.py --scale 1 --leader build/release/bin/kz_leader > working.jsonl

On each weekday at scale 1, kindergartens report 2,000 places, 2,000 families apply, and clerks write 1,000 entries.
All of these are spread in proportion to the children. Families claim places, and are enrolled or decline. In the second
week, the largest cities each open a kindergarten and change their ratio. kz_leader adds the clock's entries.
"""
from __future__ import annotations

import argparse
import datetime
import pathlib
import subprocess
import sys
from collections.abc import Iterator

from country_ledger import (ADMINISTRATOR, BIRTH_YEARS, FIRST_DEVICE, LAST_DAY, POLICY, PORTAL, Country, Fields,
                            KeyHashes, Territory, instant, plan)

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tests/client/audit"))

from honest_year.ledger import Application, Ledger  # noqa: E402

DAYS, REFORM_DAY, REFORMED_CITIES = 28, 7, 10
DAILY_PLACES, DAILY_APPLICATIONS, DAILY_DESK_ENTRIES = 2_000, 2_000, 1_000
DESK_TYPES = ("reclassify",) * 6 + ("wish",) * 6 + ("rest",) * 3 + ("withdraw",) * 2 + ("secret",) * 2 + ("attend",)
DAILY_RESPONSE_SHARE, DECLINING_SHARE = 0.5, 0.1
FIRST_CLERK, CHILDREN_PER_CLERK = 1_000_000, 2_500
NEW_PLACES_PER_YEAR = 25


class WorkingCountry(Country):
    def __init__(self, scale: float, ledger: Ledger) -> None:
        super().__init__(1, plan(scale), 0, KeyHashes("01" * 32, "02" * 32))
        self.scale, self.ledger = scale, ledger
        self.homes: dict[int, Territory] = {}
        self.clerks: dict[Territory, range] = {}
        self.offered: list[Application] = []
        ledger.on_offer = self.offered.append

    def append(self, entry: Fields) -> int:
        """Returns the entry's index, or 0 if the rules refused it."""
        index = self.ledger.append(entry) or 0
        self.index = len(self.ledger.lines)
        if index and entry["type"] == "application":
            self.homes[index] = self.territories[int(str(entry["territory"])) - 1]
        return index

    def write(self, actor: int, type_: str, **fields: object) -> int:
        return self.append(self.command(type_, actor=actor, **fields))

    def clock(self, type_: str, day: datetime.date, hour: int) -> Iterator[Fields]:
        self.advance(instant(day, hour))
        return iter(())

    def advance(self, time: int) -> None:
        while self.ledger.next_due <= time:
            self.ledger.run_clock()
        self.time = time

    def add_clerks(self) -> None:
        first = FIRST_CLERK
        for territory in self.territories:
            self.clerks[territory] = range(first, first + max(territory.children // CHILDREN_PER_CLERK, 1))
            first = self.clerks[territory].stop
            for number in self.clerks[territory]:
                self.write(ADMINISTRATOR, "actor", number=number, role="clerk", territory=territory.number,
                           kindergarten=0, key_hash=self.hex(32))

    def reform(self, city: Territory) -> None:
        number = self.territories[-1].kindergartens[-1] + city.number
        self.write(ADMINISTRATOR, "policy", territory=city.number, **POLICY | {"general": 2})
        self.write(ADMINISTRATOR, "kindergarten", kindergarten=number, territory=city.number, name="Жаңа", open=True)
        self.write(ADMINISTRATOR, "actor", number=FIRST_DEVICE + number, role="kindergarten", territory=city.number,
                   kindergarten=number, key_hash=self.hex(32))
        for year in BIRTH_YEARS:
            self.write(FIRST_DEVICE + number, "vacancy", kindergarten=number, birth_year=year, kind="ordinary",
                       places=NEW_PLACES_PER_YEAR)

    def claim(self, child: Application) -> None:
        if places := self.ledger.places_for(child):
            self.write(PORTAL, "claim", application=child.number, kindergarten=self.draw.choice(places))

    def respond(self, child: Application) -> None:
        if child.state == "called":
            self.claim(child)
        elif self.draw.random() < DECLINING_SHARE:
            self.write(PORTAL, "decline", application=child.number)
        else:
            self.write(FIRST_DEVICE + child.kindergarten, "enrol", application=child.number)

    def apply(self, home: Territory) -> None:
        """Adds a family that either has wishes, or claims an open place if there is one."""
        number = self.write(PORTAL, "application", territory=home.number, birth_year=self.draw.choice(BIRTH_YEARS),
                            kind=self.kind(), category="general", evidence="0" * 32, child=self.hex(16),
                            secret_hash=self.hex(32))
        if self.draw.getrandbits(1):
            self.write(PORTAL, "wish", application=number, **self.wishes(home))
        else:
            self.claim(self.ledger.applications[number])

    def serve_at_desk(self, number: int) -> None:
        home, type_ = self.homes[number], self.draw.choice(DESK_TYPES)
        fields: dict[str, Fields] = {
            "reclassify": {"category": self.draw.choice(("out_of_turn", "first_priority")), "evidence": self.hex(16)},
            "wish": self.wishes(home),
            "secret": {"secret_hash": self.hex(32)},
            "attend": {"kindergarten": self.draw.choice(home.kindergartens), "evidence": self.hex(16)}}
        self.write(self.draw.choice(self.clerks[home]), type_, application=number, **fields.get(type_, {}))

    def work(self) -> None:
        waiting = [number for number, child in self.ledger.applications.items() if child.state == "waiting"]
        for number in self.draw.sample(waiting, round(DAILY_DESK_ENTRIES * self.scale)):
            self.serve_at_desk(number)
        for number in self.draw.sample(waiting, round(DAILY_APPLICATIONS * self.scale)):
            self.apply(self.homes[number])
        for number in self.draw.sample(waiting, round(DAILY_PLACES * self.scale)):
            kindergarten = self.draw.choice(self.homes[number].kindergartens)
            self.write(FIRST_DEVICE + kindergarten, "vacancy", kindergarten=kindergarten,
                       birth_year=self.draw.choice(BIRTH_YEARS), kind=self.kind(), places=1)
        self.offered[:] = [child for child in dict.fromkeys(self.offered) if child.offer()]
        for child in self.draw.sample(self.offered, round(DAILY_RESPONSE_SHARE * len(self.offered))):
            self.respond(child)

    def run(self) -> None:
        for entry in self.entries():
            self.append(entry)
        self.add_clerks()
        for days in range(DAYS):
            day = LAST_DAY + datetime.timedelta(days=days)
            self.advance(instant(day, 12))
            if days == REFORM_DAY:
                for city in self.territories[:REFORMED_CITIES]:
                    self.reform(city)
            if day.isoweekday() <= 5:
                self.work()


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--scale", type=float, default=1, metavar="FACTOR",
                        help="Size of the country relative to Kazakhstan. All counts are multiplied by it (default: "
                             "%(default)s).")
    parser.add_argument("--leader", type=pathlib.Path, required=True, metavar="FILE",
                        help="Path of the program kz_leader, which adds the clock's entries.")
    arguments = parser.parse_args()
    if not arguments.leader.is_file():
        parser.error(f"{arguments.leader} does not exist; build the target kz_leader")
    with subprocess.Popen([arguments.leader.resolve()], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          encoding="utf-8") as leader:
        ledger = Ledger(leader)
        WorkingCountry(arguments.scale, ledger).run()
    sys.stdout.buffer.writelines(line.encode() for line in ledger.lines)


if __name__ == "__main__":
    main()
