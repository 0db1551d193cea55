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
    groups = [{"name": "a", "birth_year": 2022, "capacity": 2 + number % 7, "language": "ug"},
              {"name": "b", "capacity": 3},
              {"name": "c", "birth_year": 2030, "kind": "correctional", "capacity": 3, "language": "ug"},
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
        self.free_after: list[tuple[dict[int, datetime.date], set[Place]]] = []
        """The territories' dates at each accepted entry, and where places were free after it."""
        self.sections: dict[int, tuple[int, str]] = {}
        """The parent and the language of each section."""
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

    def add_sections(self) -> None:
        """Makes the first two kindergartens of each territory its sections, with the second as the parent."""
        for territory in self.state.territories:
            numbers = sorted(number for number, one in self.state.kindergartens.items() if one.territory == territory)
            for number, language in zip(numbers[:2], ("ug", "ru"), strict=False) if len(numbers) > 1 else ():
                self.sections[number] = numbers[1], language
                self.details[number] = details_of(5 * number + 3) if number == numbers[1] else {}
                self.write("details", territory=territory, kindergarten=number, content=json.dumps(
                    self.details[number] | {"section": {"parent": numbers[1], "language": language}}))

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
        self.free_after.append(({number: self.today(number) for number in self.state.territories}, set(self.free())))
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
        self.wholes = [number for number in self.numbers if self.parent(number) == number]
        self.details = {number: ledger.details.get(number, contacts.get(number, {})) for number in self.numbers}
        self.applications = self.state.of_territory(territory)
        self.children = [one for one in self.applications if one.state == "waiting"]
        self.events = [event[1:] for event in ledger.events if event[0] == territory and event[1] in self.months]
        self.free = ledger.free()
        years = {one.birth_year for one in self.applications} | {place[1] for place, _, _ in ledger.reports}
        years |= {one.birth_year for waiting in ledger.waiting_after.values() for one in waiting} | {2022, 2030}
        self.queues = [(year, kind) for year in sorted(years) for kind in ("ordinary", "correctional")]
        self.rooms = {number: self.room(number) for number in self.wholes}

    def parent(self, number: int) -> int:
        return self.ledger.sections.get(number, (number,))[0]

    def parts(self, whole: int) -> list[int]:
        return [number for number in self.numbers if self.parent(number) == whole]

    def is_open(self, whole: int) -> bool:
        return any(self.state.kindergartens[number].open for number in self.parts(whole))

    def district(self, number: int) -> str | None:
        name: Json | str | None = self.details[self.parent(number)].get("district")
        return name["ru"] if isinstance(name, dict) else name

    def home(self, child: Application) -> str | None:
        return self.district(child.wishes[0]) if child.wishes else None

    def groups(self, number: int) -> list[Json]:
        whole = self.parent(number)
        owners = {self.ledger.sections[part][1]: part for part in self.parts(whole) if part in self.ledger.sections}
        return [group for group in self.details[whole].get("groups", []) if self.state.kindergartens[number].open
                and number == (whole if "kind" in group else owners.get(group.get("language"), whole))]

    def taken(self, numbers: list[int]) -> list[Queue]:
        """Returns the queue of each child and each free place that takes up room."""
        return [(one.birth_year, one.kind) for one in self.applications for number in numbers
                if one.attends == number or (one.referral and one.referral.place[0] == number)
                or (one.transfer and one.transfer.destinations == {one.number: number})
                ] + [place[1:] for place in self.free.elements() if place[0] in numbers]

    def has_recorded_attendance(self) -> bool:
        """Where there are sections, an `attend` after a `leave` does not count."""
        left: set[int] = set()
        for entry in self.ledger.entries:
            if entry["result"] == "ok" and entry["type"] in ("leave", "attend") and any(
                    one.number == entry["application"] for one in self.applications):
                if entry["type"] == "attend" and entry["application"] not in left:
                    return True
                left |= {entry["application"]} if self.ledger.sections.keys() & self.numbers else set()
        return False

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
        parts = self.parts(number)
        groups = [group for part in parts for group in self.groups(part)]
        for group in groups:
            left[group.get("birth_year"), group.get("kind", "ordinary")] += group.get("capacity", 0)
        taken = self.taken(parts)
        is_known = all("capacity" in group for group in groups) and all(
            queue in left or (None, queue[1]) in left for queue in taken)
        for queue in taken:
            left[queue if left[queue] > 0 else (None, queue[1])] -= 1
        capacity = sum(group.get("capacity", 0) for group in groups)
        attending = sum(one.attends in parts for one in self.applications)
        is_recorded = 0 < capacity <= 2 * attending and self.has_recorded_attendance()
        return (+left, is_known) if is_recorded else ({}, False)

    def supply(self, numbers: list[int], queue: Queue | None = None) -> Json:
        queues = [queue] if queue else self.queues
        places = [(number, *one) for number in numbers for one in queues]
        lists = [one.wishes for one in self.children if (one.birth_year, one.kind) in queues and one.wishes]
        reported: collections.Counter[Place] = collections.Counter()
        for place, date, count in self.ledger.reports:
            if place in places and month_of(date) in self.months:
                reported[self.parent(place[0]), *place[1:]] += count
        capacity = sum(group.get("capacity", 0) for number in numbers for group in self.groups(number)
                       if queue in (None, (group.get("birth_year"), group.get("kind", "ordinary"))))
        attending = sum((one.attends, one.birth_year, one.kind) in places for one in self.applications)
        called = [one for one in self.applications if one.state == "called" and (one.birth_year, one.kind) in queues]
        return {"first": sum(wishes[0] in numbers for wishes in lists),
                "called": sum(numbers is self.numbers or bool(set(one.wishes[:1]) & set(numbers)) for one in called),
                "unreported": sum(count for number in self.rooms.keys() & numbers
                                  for key, count in self.rooms[number][0].items() if queue in (None, key)),
                "any": sum(bool(set(wishes) & set(numbers)) for wishes in lists),
                "free": sum(self.free[place] for place in places),
                "open": sum(self.state.open.get(place, 0) for place in places),
                "reported": sum(max(0, count) for count in reported.values()),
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
                "moved_out": 0,  # These ledgers have no move between territories.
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
        return {"district": name, "kindergartens": sum(map(self.is_open, self.rooms.keys() & numbers)),
                "waiting": self.waiting(children), "supply": self.supply(numbers),
                "months": [sum(self.home(one) == name for one in self.waiting_at(month)) for month in self.months],
                "queues": [row for row in rows if row["waiting"] or any(row["supply"].values())]}

    def free_since(self, numbers: list[int], queue: Queue) -> str | None:
        since = None
        for dates, places in self.ledger.free_after:
            has_any = any((number, *queue) in places for number in numbers)
            since = (since or dates[self.territory].isoformat()) if has_any else None
        return since

    def of_section(self, number: int) -> Json:
        whole, language = self.ledger.sections[number]
        rows = []
        for queue, row in self.by_queue([number]):
            unreported = self.rooms[whole][0].get(queue, 0)
            for part in self.parts(whole)[:self.parts(whole).index(number) + 1]:
                room = (self.supply([part], queue)["capacity"] or 0) - self.taken([part]).count(queue)
                row["supply"]["unreported"] = max(0, min(room, unreported))
                unreported -= row["supply"]["unreported"]
            if queue[1] == "ordinary" and any(row["supply"].values()):
                rows.append(row | {"free_since": self.free_since([number], queue)})
        return {"section": number, "kindergarten": whole, "name": self.state.kindergartens[whole].name,
                "language": language, "language_name": None, "open": self.state.kindergartens[number].open,
                "queues": rows}

    def of_kindergarten(self, number: int) -> Json:
        parts = self.parts(number)
        dates = [date.isoformat() for place, date, _ in self.ledger.reports if place[0] in parts]
        return {"kindergarten": number, "name": self.state.kindergartens[number].name,
                "open": self.is_open(number), "district": self.district(number),
                "last_report": max(dates, default=None), "supply": self.supply(parts),
                "referrals": self.referrals(self.months, parts),
                "queues": [row | {"free_since": self.free_since(parts, queue)} for queue, row in self.by_queue(parts)
                           if any(row["supply"].values())]}

    def to_json(self) -> Json:
        names = sorted({name for number in self.numbers if (name := self.district(number))})
        from_file = [number for number in self.numbers
                     if number not in self.ledger.details and (self.district(number) or self.groups(number))]
        return {"index": self.ledger.model.index, "territory": self.territory, "date": self.today.isoformat(),
                "from_contacts_file": len(from_file), "wait_months": WAIT_MONTHS,
                "room_unknown": sum(self.is_open(number) and not self.rooms[number][1] for number in self.wholes),
                "states": {state: sum(one.state == state for one in self.applications) for state in LIVE},
                "waiting": self.waiting(self.children), "supply": self.supply(self.numbers),
                "referrals": self.referrals(self.months, self.numbers),
                "waiting_before": len(self.waiting_at(self.months[0] - 1)),
                "months": [self.month(month) for month in self.months],
                "categories": [{"category": name,
                                "waiting": self.waiting([one for one in self.children if one.category == name])}
                               for name in CATEGORIES],
                "queues": self.of_queues(), "districts": [self.of_district(name) for name in [*names, None]],
                "kindergartens": [self.of_kindergarten(number) for number in self.wholes],
                "sections": [self.of_section(number) for number in self.numbers if number in self.ledger.sections]}
