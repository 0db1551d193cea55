# SPDX-License-Identifier: Apache-2.0
"""Moves the clock to each morning and evening, and compares the times that pages name with the ledger's entries."""
from __future__ import annotations

import datetime

from .kindergartens import Kindergartens
from .observer import Observer
from .pages import Pages
from .processes import PROBES, TOWN, VILLAGE, Json, local_time
from .staff import Staff

SCHEDULE = "a page names the time at which a morning or evening comes, and calls it late until it has come"

ENTRY_TYPES = {"morning": "morning", "evening": "publish"}
NEXT_HOUR = {"07:00": "09:30", "09:30": "06:00", "06:00": "07:00", "18:00": "20:00", "20:00": "16:00", "16:00": "18:00"}
"""How the town changes its hours. A day ends before notifications pause for the night."""
MARGIN = datetime.timedelta(minutes=10)
"""The time by which a visit precedes an hour, or by which a late node misses it."""

Event = tuple[int, str]
"""A territory, and "morning" or "evening"."""


class Schedule:
    def __init__(self, observer: Observer, pages: Pages, staff: Staff, kindergartens: Kindergartens) -> None:
        self.observer, self.processes, self.pages = observer, observer.processes, pages
        self.staff, self.kindergartens = staff, kindergartens
        self.hours = {(territory, name): staff.settings(territory)[name]
                      for territory in (TOWN, VILLAGE) for name in ENTRY_TYPES}
        self.named: dict[Event, dict[str, str]] = {}
        """What each kind of page has last said about each event."""
        self.moved: set[str] = set()
        """The town's events that have not come since their hour was changed."""

    def go_to(self, date: datetime.date, name: str, is_late: bool) -> None:
        """Lets the morning or evening NAME of DATE come in both territories. If IS_LATE, the node misses the hour."""
        in_town, in_village = (local_time(date, self.hours[territory, name]) for territory in (TOWN, VILLAGE))
        times = {max(in_town, in_village)}
        if name in self.moved and not is_late:  # The entry must come neither earlier nor later than the new hour.
            times |= {in_town - MARGIN, in_town}
        for time in sorted(times):
            if time > self.processes.now():
                self.step(time, is_late)

    def move_hour(self, name: str) -> None:
        """Changes the hour of the town's event NAME, which has come today, and waits for that hour if it is ahead."""
        self.hours[TOWN, name] = hour = NEXT_HOUR[self.hours[TOWN, name]]
        self.staff.change_settings(TOWN, **{name: hour})
        self.moved.add(name)
        self.read_pages()
        if (time := local_time(self.processes.today, hour)) > self.processes.now():
            self.step(time, is_late=False)
            self.observer.exercised[f"{name} postponed after it had come"] += 1

    def step(self, time: datetime.datetime, is_late: bool) -> None:
        first = self.processes.settle() + 1
        earlier = self.named
        if is_late:
            self.processes.stop_until(time)
            self.read_pages()
            self.check_openings()
        self.processes.set_clock((time + is_late * MARGIN).isoformat())
        came = self.read_ledger(first, self.processes.settle())
        self.compare(earlier, came)
        if is_late:
            self.check_outage(came)
        self.read_pages()
        for event, page, when in self.statements(self.named):
            if when == "late" or datetime.datetime.fromisoformat(when) <= self.processes.now():
                self.fail(event, f"no entry is due, but {page} says {when}", "settled")
        for name in [name for name in self.moved if (TOWN, name) in came]:
            self.moved.remove(name)
            self.observer.exercised[f"{name} came at its new hour"] += 1

    def compare(self, named: dict[Event, dict[str, str]], came: set[Event]) -> None:
        """The node does not run on the days between the played ones, so a time on such a day promises nothing."""
        for event, page, when in self.statements(named):
            time = datetime.datetime.fromisoformat(when) if when != "late" else None
            if time and time.date() >= self.processes.today and (time <= self.processes.now()) != (event in came):
                outcome = "came" if event in came else "has not come"
                self.fail(event, f"{page} named {when}, but the entry {outcome}", "time")

    def check_outage(self, came: set[Event]) -> None:
        """The entries that CAME when the node returned must be those that the pages have called late."""
        for event, page, when in self.statements(self.named):
            if (when == "late") != (event in came):
                self.fail(event, f"while the node was stopped, {page} said {when}, but the entry was "
                                 f"{'due' if event in came else 'not due'}", "outage")
        for territory in TOWN, VILLAGE, PROBES:
            if names := [name for name in ENTRY_TYPES if (territory, name) in came]:
                bulletins = self.read_bulletins(territory)
                is_empty = names == ["evening"] and all(one["state"] != "published" for one in bulletins["lists"])
                situation = f"late {' and '.join(names)}{' without places' * is_empty}"
                self.observer.exercised[situation] += not bulletins["halted"]

    def check_openings(self) -> None:
        """Places whose last day has passed open with today's morning, however late it is."""
        today = str(self.processes.today)
        for territory in TOWN, VILLAGE:
            for one in self.read_bulletins(territory)["lists"]:
                if one["state"] == "priority" and one["last_day"] < today:
                    self.observer.exercised["late opening"] += 1
                    if not one["open_to_all_at"].startswith(today):
                        self.fail((territory, "morning"), f"places open at {one['open_to_all_at']}", "opening")

    def read_ledger(self, first: int, last: int) -> set[Event]:
        return {(entry["territory"], name) for entry in self.processes.read_entries(first, last)
                for name, entry_type in ENTRY_TYPES.items() if entry["type"] == entry_type}

    def read_bulletins(self, territory: int) -> Json:
        return self.processes.read_as_public(f"bulletins?territory={territory}", self.processes.figure("applied_index"))

    def read_pages(self) -> None:
        self.named = {}
        for territory in TOWN, VILLAGE, PROBES:  # The last never has places to publish.
            answers = {"the page of places": self.read_bulletins(territory)}
            for number in self.kindergartens.open_in(territory)[:1]:
                answers["a kindergarten's page"] = self.staff.ask(f"/api/v1/kindergartens/{number}")
            for one in self.observer.active_in(territory)[:1]:
                answers["the position page"] = self.processes.read_as_family(one.number, one.code)
            for name in ENTRY_TYPES:  # While publication is halted, pages say so instead of naming an evening.
                self.named[territory, name] = {page: self.pages.when(answer, name) for page, answer in answers.items()
                                               if not (name == "evening" and answer["halted"])}

    @staticmethod
    def statements(named: dict[Event, dict[str, str]]) -> list[tuple[Event, str, str]]:
        return [(event, page, when) for event, pages in named.items() for page, when in pages.items()]

    def fail(self, event: Event, text: str, subject: str) -> None:
        territory, name = event
        self.observer.fail(SCHEDULE, f"the {name} of territory {territory}, at {self.processes.now():%H:%M}: {text}",
                           subject=f"{subject} {name}")
