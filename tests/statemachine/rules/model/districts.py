# SPDX-License-Identifier: Apache-2.0
"""A year of a town with districts, wishes, empty places and lapsed referrals, for the department's overview."""

from __future__ import annotations

import json
import random

from .amends import wish_fields
from .localtime import DAY_MS
from .stories import Smooth

DISTRICTS = ("Есіл", "Сарыарқа", "Алматы", "Байқоңыр", "Нұра")
NAMES = ("Балапан", "Айгөлек", "Қарлығаш", "Ертөстік", "Балдырған", "Күншуақ", "Жұлдыз")
YEARS = (2022, 2023, 2024, 2025, 2026)
EMPTY_YEAR = 2021
"""Nobody waits in this queue, so its places stand empty."""
MONTHS = ("2026-12", *(f"2027-{month:02}" for month in range(1, 12)))


class Districts(Smooth):
    """Every place goes to a child that is out of turn, so the calling order is known without the model."""

    def __init__(self, children: int, kindergartens: int) -> None:
        super().__init__()
        self.random = random.Random(1)
        self.numbers = range(1, kindergartens + 1)
        self.urgent: dict[int, list[int]] = {year: [] for year in YEARS}
        self.write("version", rules=5)
        self.policy(unused_limit=0)
        for number in self.numbers:
            self.add_kindergarten(number)
        for _ in range(children // 2):
            self.add_child(is_imported=True)
        for month in MONTHS:
            self.at(f"{month}-01", "10:00")
            for _ in range(children // 2 // len(MONTHS)):
                self.add_child()
            self.give_places(month)

    def add_kindergarten(self, number: int) -> None:
        """The last kindergarten has no details."""
        name = f"№ {number} «{NAMES[number % len(NAMES)]}»"
        self.write("kindergarten", kindergarten=number, territory=1, name=name, open=True)
        years = [year for year in YEARS if (year + number) % 4]
        groups = [{"name": "Топ", "birth_year": year, "kind": "ordinary", "capacity": 25} for year in years]
        if number != self.numbers[-1]:
            content = {"district": DISTRICTS[number * number % 7 % len(DISTRICTS)], "groups": groups}
            self.write("details", territory=1, kindergarten=number, content=json.dumps(content, ensure_ascii=False))

    def add_child(self, is_imported: bool = False) -> None:
        """Nine of ten families send a list, and they prefer kindergartens with low numbers."""
        category = "first_priority" if self.random.random() < 0.2 else "general"
        year = self.random.choices(YEARS, (2, 4, 7, 6, 3))[0]
        days = self.random.randint(1, 300 * (YEARS[-1] + 1 - year))
        earlier = {"applied_at": self.time - days * DAY_MS} if is_imported else {}
        number = self.apply_for(category, birth_year=year, **earlier)
        if self.random.random() < 0.9:
            wishes = dict.fromkeys(self.numbers[int(self.random.random() ** 2 * len(self.numbers))] for _ in range(3))
            self.write("wish", application=number, **wish_fields(list(wishes)))

    def give_places(self, month: str) -> None:
        """Half of the kindergartens report places, and the referrals end in different ways."""
        places: dict[int, list[int]] = {year: [] for year in YEARS}
        for number in self.random.sample(self.numbers[:-1], len(self.numbers) // 2):
            year = self.random.choice((*YEARS, EMPTY_YEAR))
            count = self.random.randint(1, 3)
            self.write("vacancy", kindergarten=number, birth_year=year, kind="ordinary", places=count)
            if year != EMPTY_YEAR:
                places[year] += [number] * count
        for year, urgent in self.urgent.items():
            while len(urgent) < len(places[year]) + 2:
                urgent.append(self.apply_for("out_of_turn", birth_year=year))
        bulletin = self.evening(f"{month}-01")
        self.morning(f"{month}-02")
        unused = []
        for year, urgent in self.urgent.items():
            called = urgent[: len(places[year])]
            self.grant(bulletin, *called)
            for child, kindergarten in zip(called, places[year]):
                self.claim("ok", child, kindergarten)
                outcome = self.random.choices(("enrol", "lapse", "decline", "withdraw"), (14, 3, 2, 1))[0]
                if outcome != "lapse":
                    self.write(outcome, application=child)
                if outcome != "enrol":
                    unused.append((kindergarten, year))
                if outcome in ("enrol", "withdraw"):
                    urgent.remove(child)
        self.morning(f"{month}-21")
        for kindergarten, year in unused:  # The place is free again, and would otherwise be published next month.
            self.write("retract", kindergarten=kindergarten, birth_year=year, kind="ordinary", places=1)


class Regions(Districts):
    """The town with 14 villages around it. Two regions have a district of the same name, two villages of the town's
    district have the same name, and the last village has neither a district nor a region."""

    def __init__(self) -> None:
        super().__init__(120, 6)
        regions = [{"kk": "Маңғыстау облысы", "ru": "Мангистауская область"},
                   {"kk": "Солтүстік Қазақстан облысы", "ru": "Северо-Казахстанская область"}]
        districts = [{"kk": "Абай ауданы", "ru": "Абайский район"}, {"kk": "Есіл ауданы", "ru": "Есильский район"}]
        for number in range(2, 16):
            self.write("territory", territory=number, name="Ақсу" if number < 4 else f"Ауыл {number}",
                       utc_offset_minutes=300)
            self.write("kindergarten", kindergarten=100 + number, territory=number, name="№ 1", open=True)
            if number % 2:
                self.vacancy(number, 100 + number)
            for _ in range(number % 6):
                self.apply_for(territory=number)
        for number in range(1, 15):
            content = {"region": regions[number > 8], "district": districts[4 < number < 12]}
            self.write("details", territory=number, kindergarten=0, content=json.dumps(content, ensure_ascii=False))
