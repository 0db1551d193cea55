# SPDX-License-Identifier: Apache-2.0
"""Random ledgers, and their overview as counted naively from the states of the Python model of the rules."""
from __future__ import annotations

import collections
import copy
import datetime
import json
import pathlib
import statistics
import sys
from collections.abc import Callable
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model.history import History  # noqa: E402
from model.localtime import DAY_MS, local_date  # noqa: E402
from model.renewal_history import RenewalHistory  # noqa: E402
from model.state import LIVE, Application  # noqa: E402
from model.transfer_history import TransferHistory  # noqa: E402

Json = dict[str, Any]
Place = tuple[int, int, str]
Queue = tuple[int, str]

CATEGORIES = ["out_of_turn", "first_priority", "general"]
WAIT_MONTHS = [0, 3, 6, 12, 24, 36]
ENDINGS = {"enrol": "enrolled", "decline": "declined", "morning": "lapsed", "revoke": "revoked",
           "withdraw": "withdrawn", "correct": "revoked", "reclassify": "revoked"}
MOVES = {"reinstate": "reinstated", "attend": "placed_outside", "withdraw": "withdrawn", "enrol": "enrolled"}
DISTRICTS = [{"kk": "Есіл", "ru": "Есиль"}, "=Алматы", None]


def details_of(number: int) -> Json:
    """Returns the details that the kindergarten with this number has in every ledger."""
    groups = [{"name": "a", "birth_year": 2022, "capacity": 2 + number % 7}, {"name": "b", "capacity": 3},
              {"name": "c", "birth_year": 2030, "kind": "correctional", "capacity": 3},
              {"name": "d", "birth_year": 2021}]
    district = DISTRICTS[number % 3]
    return {"groups": groups[:number % 5]} | ({"district": district} if district else {})


def month_of(date: datetime.date) -> int:
    return date.year * 12 + date.month - 1


class Ledger:
    """A random history of about two years. It records what happened by comparing the states around each entry."""

    def __init__(self, seed: int, count: int, has_attendance: bool, has_renewals: bool = False) -> None:
        history = (RenewalHistory if has_renewals else TransferHistory if has_attendance else History)(seed, False)
        self.model = history.model
        self.state = history.model.state
        self.entries: list[Json] = []
        self.events: list[tuple[int, int, str, int]] = []
        """The territory, month, name and kindergarten of each event."""
        self.reports: list[tuple[Place, datetime.date, int]] = []
        self.free_since: dict[Place, datetime.date] = {}
        self.waiting_after: dict[tuple[int, int], list[Application]] = {}
        self.details: dict[int, Json] = {}
        for index in range(1, count + 1):
            if index % (count // 16) == 0:
                history.time += history.random.randrange(80) * DAY_MS
            self.record(history.next_entry)
        for number, kindergarten in self.state.kindergartens.items():
            if self.state.rules >= 5:
                self.details[number] = details_of(number)
                self.write("details", territory=kindergarten.territory, kindergarten=number,
                           content=json.dumps(self.details[number]))

    def write(self, kind: str, **fields: object) -> None:
        entry = {"index": self.model.index + 1, "time": self.model.time, "type": kind, **fields}
        self.entries.append(entry | {"result": self.model.apply(entry)})

    def today(self, territory: int) -> datetime.date:
        date: datetime.date = local_date(self.model.time, self.state.territories[territory].utc_offset_minutes)
        return date

    def free(self) -> collections.Counter[Place]:
        free = collections.Counter(self.state.reported) + collections.Counter(self.state.open)
        for bulletin in self.state.bulletins:
            if bulletin.stage != "over":
                free += collections.Counter({(number, *bulletin.queue[1:]): n for number, n in bulletin.places.items()})
        return free

    def record(self, apply_next: Callable[[], Json]) -> None:
        before = {number: (one.state, one.referral) for number, one in self.state.applications.items()}
        entry = apply_next()
        self.entries.append(entry)
        if entry["result"] != "ok":
            return
        changed = set()
        for one in self.state.applications.values():
            state, referral = before.get(one.number, (None, None))
            if state != one.state:
                self.note_move(entry, one, referral.place[0] if referral else 0)
            changed.add(one.territory)
        for territory in changed:
            self.waiting_after[territory, month_of(self.today(territory))] = [
                copy.copy(one) for one in self.state.applications.values()
                if (one.territory, one.state) == (territory, "waiting")]
            for one in self.waiting_after[territory, month_of(self.today(territory))]:
                one.wishes = list(one.wishes)
        self.free_since = {place: self.free_since.get(place) or self.today(self.state.kindergartens[place[0]].territory)
                           for place in self.free()}
        if entry["type"] in ("vacancy", "retract"):
            today = self.today(self.state.kindergartens[entry["kindergarten"]].territory)
            self.reports.append(((entry["kindergarten"], entry["birth_year"], entry["kind"]), today,
                                 entry["places"] if entry["type"] == "vacancy" else -entry["places"]))

    def note_move(self, entry: Json, one: Application, referred_to: int) -> None:
        found = [(MOVES[entry["type"]], 0)] if entry["type"] in MOVES else []
        if entry["type"] == "application":
            found.append(("applied" if one.applied_at == entry["time"] else "imported", 0))
        if one.referral:
            found.append(("referrals made", one.referral.place[0]))
        if referred_to:
            found.append((f"referrals {ENDINGS[entry['type']]}", referred_to))
        self.events += [(one.territory, month_of(self.today(one.territory)), *event) for event in found]


class Overview:
    """Counts each figure of one territory separately, with the districts in Russian."""

    def __init__(self, ledger: Ledger, territory: int, contacts: dict[int, Json]) -> None:
        self.ledger, self.state, self.territory = ledger, ledger.state, territory
        self.today = ledger.today(territory)
        self.months = range(month_of(self.today) - 11, month_of(self.today) + 1)
        self.numbers = sorted(number for number, one in self.state.kindergartens.items() if one.territory == territory)
        self.details = {number: ledger.details.get(number, contacts.get(number, {})) for number in self.numbers}
        self.applications = self.state.of_territory(territory)
        self.children = [one for one in self.applications if one.state == "waiting"]
        self.events = [event[1:] for event in ledger.events if event[0] == territory and event[1] in self.months]
        self.free = ledger.free()
        years = {one.birth_year for one in self.applications} | {place[1] for place, _, _ in ledger.reports}
        years |= {one.birth_year for waiting in ledger.waiting_after.values() for one in waiting} | {2022, 2030}
        self.queues = [(year, kind) for year in sorted(years) for kind in ("ordinary", "correctional")]
        self.rooms = {number: self.room(number) for number in self.numbers}

    def district(self, number: int) -> str | None:
        name: Json | str | None = self.details[number].get("district")
        return name["ru"] if isinstance(name, dict) else name

    def home(self, child: Application) -> str | None:
        return self.district(child.wishes[0]) if child.wishes else None

    def groups(self, number: int) -> list[Json]:
        return self.details[number].get("groups", []) if self.state.kindergartens[number].open else []

    def waiting_at(self, month: int) -> list[Application]:
        known = [when for territory, when in self.ledger.waiting_after if territory == self.territory and when <= month]
        return self.ledger.waiting_after[self.territory, max(known)] if known else []

    def waiting(self, children: list[Application]) -> Json:
        offset = self.state.territories[self.territory].utc_offset_minutes
        dates = [local_date(one.applied_at, offset) for one in children]
        months = [max(0, month_of(self.today) - month_of(date) - (self.today.day < date.day)) for date in dates]
        buckets = [sum(count >= least for least in WAIT_MONTHS) - 1 for count in months]
        days = [max(0, (self.today - date).days) for date in dates]
        return {"count": len(children), **{name: sum(one.category == name for one in children) for name in CATEGORIES},
                "without_wishes": sum(not one.wishes for one in children),
                "median_days": statistics.median_low(days) if days else None,
                "waits": [buckets.count(bucket) for bucket in range(len(WAIT_MONTHS))]}

    def room(self, number: int) -> tuple[dict[tuple[int | None, str], int], bool]:
        """Fills the groups with the children and the free places, one by one. Returns the room that is left for each
        year and kind, and whether it is fully known."""
        left: collections.Counter[tuple[int | None, str]] = collections.Counter()
        for group in self.groups(number):
            left[group.get("birth_year"), group.get("kind", "ordinary")] += group.get("capacity", 0)
        taken = [(one.birth_year, one.kind) for one in self.applications
                 if one.attends == number or (one.referral and one.referral.place[0] == number)
                 or (one.transfer and one.transfer.destinations == {one.number: number})]
        taken += [place[1:] for place in self.free.elements() if place[0] == number]
        is_known = all("capacity" in group for group in self.groups(number)) and all(
            queue in left or (None, queue[1]) in left for queue in taken)
        for queue in taken:
            left[queue if left[queue] > 0 else (None, queue[1])] -= 1
        capacity = sum(group.get("capacity", 0) for group in self.groups(number))
        is_recorded = 0 < capacity <= 2 * sum(one.attends == number for one in self.applications) and any(
            (event[0], event[2]) == (self.territory, "placed_outside") for event in self.ledger.events)
        return (+left, is_known) if is_recorded else ({}, False)

    def supply(self, numbers: list[int], queue: Queue | None = None) -> Json:
        queues = [queue] if queue else self.queues
        places = [(number, *one) for number in numbers for one in queues]
        lists = [one.wishes for one in self.children if (one.birth_year, one.kind) in queues and one.wishes]
        reported: collections.Counter[Place] = collections.Counter()
        for place, date, count in self.ledger.reports:
            reported[place] += count if month_of(date) in self.months else 0
        capacity = sum(group.get("capacity", 0) for number in numbers for group in self.groups(number)
                       if queue in (None, (group.get("birth_year"), group.get("kind", "ordinary"))))
        attending = sum((one.attends, one.birth_year, one.kind) in places for one in self.applications)
        called = [one for one in self.applications if one.state == "called" and (one.birth_year, one.kind) in queues]
        return {"first": sum(wishes[0] in numbers for wishes in lists),
                "called": sum(numbers is self.numbers or bool(set(one.wishes[:1]) & set(numbers)) for one in called),
                "unreported": sum(count for number in numbers for key, count in self.rooms[number][0].items()
                                  if queue in (None, key)),
                "any": sum(bool(set(wishes) & set(numbers)) for wishes in lists),
                "free": sum(self.free[place] for place in places),
                "open": sum(self.state.open.get(place, 0) for place in places),
                "reported": sum(max(0, reported[place]) for place in places),
                "capacity": capacity or None, "attending": attending if self.state.rules >= 5 else None}

    def referrals(self, months: range | list[int], numbers: list[int]) -> Json:
        names = [name for month, name, number in self.events if month in months and number in numbers]
        return {name: names.count(f"referrals {name}") for name in ["made", *ENDINGS.values()]}

    def month(self, month: int) -> Json:
        children = self.waiting_at(month)
        reported = sum(count for place, date, count in self.ledger.reports
                       if place[0] in self.numbers and month_of(date) == month)
        return {"month": f"{month // 12}-{month % 12 + 1:02}", "waiting": len(children),
                **{name: sum(one.category == name for one in children) for name in CATEGORIES},
                **{name: self.events.count((month, name, 0)) for name in ["applied", "imported", *MOVES.values()]},
                "reported": max(0, reported), "referrals": self.referrals([month], self.numbers)}

    def by_queue(self, numbers: list[int]) -> list[tuple[Queue, Json]]:
        return [(queue, {"birth_year": queue[0], "kind": queue[1], "supply": self.supply(numbers, queue)})
                for queue in self.queues]

    def of_queues(self) -> list[Json]:
        rows = []
        for queue, row in self.by_queue(self.numbers):
            counts = [sum((one.birth_year, one.kind) == queue for one in self.waiting_at(month))
                      for month in [self.months[0] - 1, *self.months]]
            children = [one for one in self.children if (one.birth_year, one.kind) == queue]
            if any(counts) or any(row["supply"].values()):
                rows.append(row | {"waiting": self.waiting(children), "months": counts[1:]})
        return rows

    def of_district(self, name: str | None) -> Json:
        numbers = [number for number in self.numbers if self.district(number) == name]
        children = [one for one in self.children if self.home(one) == name]
        rows = [row | {"waiting": sum((one.birth_year, one.kind) == queue for one in children)}
                for queue, row in self.by_queue(numbers)]
        return {"district": name, "kindergartens": sum(self.state.kindergartens[number].open for number in numbers),
                "waiting": self.waiting(children), "supply": self.supply(numbers),
                "months": [sum(self.home(one) == name for one in self.waiting_at(month)) for month in self.months],
                "queues": [row for row in rows if row["waiting"] or any(row["supply"].values())]}

    def of_kindergarten(self, number: int) -> Json:
        dates = [date.isoformat() for place, date, _ in self.ledger.reports if place[0] == number]
        since = {place[1:]: date.isoformat() for place, date in self.ledger.free_since.items() if place[0] == number}
        return {"kindergarten": number, "name": self.state.kindergartens[number].name,
                "open": self.state.kindergartens[number].open, "district": self.district(number),
                "last_report": max(dates, default=None), "supply": self.supply([number]),
                "referrals": self.referrals(self.months, [number]),
                "queues": [row | {"free_since": since.get(queue)} for queue, row in self.by_queue([number])
                           if any(row["supply"].values())]}

    def to_json(self) -> Json:
        names = sorted({name for number in self.numbers if (name := self.district(number))})
        from_file = [number for number in self.numbers
                     if number not in self.ledger.details and (self.district(number) or self.groups(number))]
        return {"index": self.ledger.model.index, "territory": self.territory, "date": self.today.isoformat(),
                "from_contacts_file": len(from_file), "wait_months": WAIT_MONTHS,
                "room_unknown": sum(self.state.kindergartens[number].open and not self.rooms[number][1]
                                    for number in self.numbers),
                "states": {state: sum(one.state == state for one in self.applications) for state in LIVE},
                "waiting": self.waiting(self.children), "supply": self.supply(self.numbers),
                "referrals": self.referrals(self.months, self.numbers),
                "waiting_before": len(self.waiting_at(self.months[0] - 1)),
                "months": [self.month(month) for month in self.months],
                "categories": [{"category": name,
                                "waiting": self.waiting([one for one in self.children if one.category == name])}
                               for name in CATEGORIES],
                "queues": self.of_queues(), "districts": [self.of_district(name) for name in [*names, None]],
                "kindergartens": [self.of_kindergarten(number) for number in self.numbers]}
