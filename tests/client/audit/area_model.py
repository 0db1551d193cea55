# SPDX-License-Identifier: Apache-2.0
"""A random ledger with districts and regions, and an area's overview as summed naively from its territories."""
from __future__ import annotations

import datetime
import json
import statistics
from typing import Any

import overview_model
from model.localtime import DAY_MS, local_date
from overview_model import Json, Queue

LEVELS = ["territory", "district", "region", "country"]
REPORT_WEEKS = [0, 2, 4, 8, 13]
NORTH, SOUTH = {"kk": "Ақмола", "ru": "Акмолинская"}, {"kk": "Түркістан", "ru": "Туркестанская"}
ABAI = {"kk": "Абай", "ru": "Абайский"}
VILLAGES: dict[int, Json] = {
    107: {"region": SOUTH, "district": ABAI},
    101: {"region": NORTH, "district": ABAI, "name": {"kk": "Ақсу", "ru": "Аксу"}},
    102: {"region": "Ақмола", "district": "Абай"},
    103: {"region": NORTH, "district": "=Есіл"},
    104: {"region": NORTH},
    105: {"district": ABAI},
    106: {},
}
"""The details of the added territories. 101 and 102 are in one district, although their Russian names differ."""


class Country(overview_model.Ledger):
    """A random history whose territories are in the district of 101, and the `VILLAGES`. It ends when the villages
    with odd numbers have begun a new month, and the others have not."""

    def __init__(self, seed: int, count: int) -> None:
        super().__init__(seed, count, has_attendance=True)
        if seed % 2 == 0:
            self.add_sections()
        self.places = dict.fromkeys(self.state.territories, VILLAGES[107 if seed % 3 == 0 else 101]) | VILLAGES
        month = overview_model.month_of(local_date(self.model.time, 0)) + 2
        end = int(datetime.datetime(month // 12, month % 12 + 1, 1, tzinfo=datetime.UTC).timestamp()) * 1000
        for number in VILLAGES:
            self.add(end - 20 * DAY_MS, "territory", territory=number, name=f"Ауыл {number}",
                     utc_offset_minutes=300 if number % 2 else -300)
            self.add(self.model.time, "kindergarten", kindergarten=9000 + number, territory=number, name="№1",
                     open=True)
            self.add(self.model.time, "vacancy", kindergarten=9000 + number, birth_year=2022, kind="ordinary",
                     places=number % 4 * 2 + 1)
        for number, details in self.places.items():
            self.add(self.model.time, "details", territory=number, kindergarten=0, content=json.dumps(details))
        for number in VILLAGES:
            for i in range(number % 5 * 2):
                self.add(end, "application", territory=number, birth_year=2022, kind="ordinary", category="general",
                         child=f"{number:016x}{i:016x}", evidence="0" * 32, secret_hash="0" * 64,
                         **({"applied_at": end - (number * i * i % 400 + 1) * DAY_MS} if i else {}))

    def add(self, time: int, kind: str, /, **fields: object) -> None:
        entry = {"index": self.model.index + 1, "time": time, "type": kind, **fields}
        self.record(lambda: entry | {"result": self.model.apply(entry)})
        assert self.entries[-1]["result"] == "ok", self.entries[-1]

    def name(self, territory: int, level: str, language: str) -> str | None:
        text: Json | str | None = self.places[territory].get("name" if level == "territory" else level)
        default = self.state.territories[territory].name if level == "territory" else None
        return text[language] if isinstance(text, dict) else text or default

    def around(self, territory: int, level: str) -> list[int]:
        """Returns the territories of the area of this level that contains the territory."""
        shared = LEVELS[LEVELS.index(level):-1]
        return [territory] if level == "territory" else [
            other for other in sorted(self.places)
            if all(self.name(other, one, "kk") == self.name(territory, one, "kk") for one in shared)]


def total(values: list[Any]) -> Any:
    """Adds numbers, and lists and objects member by member. A sum is None only if all values are."""
    known = [value for value in values if value is not None]
    if known and isinstance(known[0], dict):
        return {key: total([value[key] for value in known]) for key in known[0]}
    if known and isinstance(known[0], list):
        return [total(list(column)) for column in zip(*known, strict=True)]
    return sum(known) if known else None


class Areas:
    """Counts the overviews of a country's areas, with the names in Russian."""

    def __init__(self, country: Country) -> None:
        self.country = country
        self.models = {number: overview_model.Overview(country, number, {}) for number in country.places}
        self.figures = {number: model.to_json() for number, model in self.models.items()}

    def summed(self, numbers: list[int], key: str) -> Any:
        return total([self.figures[number][key] for number in numbers])

    def waiting(self, numbers: list[int], queue: Queue | None = None, category: str | None = None) -> Json:
        groups = [(model, [one for one in model.children
                           if queue in (None, (one.birth_year, one.kind)) and category in (None, one.category)])
                  for model in map(self.models.__getitem__, numbers)]
        days = [model.waiting([one])["median_days"] for model, children in groups for one in children]
        sums: Json = total([model.waiting(children) for model, children in groups])
        return sums | {"median_days": statistics.median_low(days) if days else None}

    def course(self, numbers: list[int], months: range, queue: Queue | None = None) -> list[int]:
        return [sum(queue in (None, (one.birth_year, one.kind))
                    for number in numbers for one in self.models[number].waiting_at(month)) for month in months]

    def queues(self, numbers: list[int]) -> dict[Queue, Json]:
        rows: dict[Queue, list[Json]] = {}
        for number in numbers:
            for row in self.figures[number]["queues"]:
                count, supply = row["waiting"]["count"], row["supply"]
                rows.setdefault((row["birth_year"], row["kind"]), []).append(
                    {"supply": supply, "waiting": count, "missing": max(0, count + supply["called"] - supply["free"])})
        return {queue: {"birth_year": queue[0], "kind": queue[1]} | total(rows[queue])
                for queue in sorted(rows, key=lambda queue: (queue[0], queue[1] != "ordinary"))}

    def last_reports(self, numbers: list[int]) -> Json:
        last = [(self.models[number].today, one["last_report"])
                for number in numbers for one in self.figures[number]["kindergartens"] if one["open"]]
        weeks = [max(0, (today - datetime.date.fromisoformat(date)).days // 7) for today, date in last if date]
        buckets = [sum(count >= least for least in REPORT_WEEKS) - 1 for count in weeks]
        return {"count": len(last), "weeks": [buckets.count(i) for i in range(len(REPORT_WEEKS))],
                "never": len(last) - len(weeks)}

    def shared(self, numbers: list[int]) -> Json:
        return {"territory": numbers[0], "territories": len(numbers), "waiting": self.waiting(numbers),
                "supply": self.summed(numbers, "supply"), "referrals": self.summed(numbers, "referrals"),
                "last_reports": self.last_reports(numbers)}

    def part(self, numbers: list[int], level: str) -> Json:
        rows = [row for row in self.queues(numbers).values() if row["waiting"] or any(row["supply"].values())]
        return self.shared(numbers) | {"name": self.country.name(numbers[0], level, "ru"), "queues": rows,
                                       "missing": sum(row["missing"] for row in rows)}

    def month(self, numbers: list[int], month: int) -> Json:
        rows = [self.models[number].month(month) for number in numbers]
        sums: Json = total([row | {"month": None} for row in rows])
        return sums | {"month": rows[0]["month"]}

    def to_json(self, territory: int, level: str) -> Json:
        numbers = self.country.around(territory, level)
        latest = max((self.models[number] for number in numbers), key=lambda model: model.today)
        part_level = next((one for one in reversed(LEVELS[:LEVELS.index(level)])
                           if self.country.around(territory, one) != numbers), "territory")
        groups = sorted({tuple(self.country.around(number, part_level)) for number in numbers})
        parts = sorted((self.part(list(group), part_level) for group in groups), key=lambda p: -p["waiting"]["count"])
        return self.shared(numbers) | {
            "index": self.country.model.index, "area": level, "date": latest.today.isoformat(),
            **{one: self.country.name(numbers[0], one, "ru") if LEVELS.index(one) >= LEVELS.index(level) else None
               for one in ("district", "region")},
            "from_contacts_file": 0, "wait_months": overview_model.WAIT_MONTHS, "report_weeks": REPORT_WEEKS,
            "states": self.summed(numbers, "states"), "room_unknown": self.summed(numbers, "room_unknown"),
            "waiting_before": self.course(numbers, range(latest.months[0] - 1, latest.months[0]))[0],
            "months": [self.month(numbers, month) for month in latest.months],
            "categories": [{"category": name, "waiting": self.waiting(numbers, category=name)}
                           for name in overview_model.CATEGORIES],
            "queues": [row | {"waiting": self.waiting(numbers, queue),
                              "months": self.course(numbers, latest.months, queue)}
                       for queue, row in self.queues(numbers).items()
                       if any(row["supply"].values())
                       or any(self.course(numbers, range(latest.months[0] - 1, latest.months[-1] + 1), queue))],
            "part_level": part_level, "part_count": len(parts), "first": 1, "next": None, "parts": parts}
