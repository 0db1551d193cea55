# SPDX-License-Identifier: Apache-2.0
"""Plays the days of one seed, and reports the faults that the checks found."""
from __future__ import annotations

import datetime
import functools
import itertools
import random
from collections.abc import Callable

from . import checks
from .desk import Desk
from .families import Families
from .importing import Importer
from .kindergartens import Kindergartens
from .moves import Moves
from .observer import Observer
from .offers import Offers
from .pages import Pages
from .processes import TOWN, VILLAGE, Processes
from .reorganising import Reorganiser
from .schedule import Schedule
from .staff import Staff

NEW_YEAR = datetime.date(2028, 1, 1)
LIVE_APPLICATIONS = {TOWN: 9, VILLAGE: 5}
"""New families apply while a territory has fewer live applications."""
INCIDENTS = {"morning": ["late", "late all day", "moved"] + [""] * 6, "evening": ["late"] * 5 + ["moved"] + [""] * 3}
"""What happens to the mornings and evenings of each nine days, in a random order."""
LONGEST_HOLD = datetime.timedelta(minutes=61)
"""The notifier waits for an hour after a `leave` from a section, which may be half of a reassignment."""

Operation = Callable[[], None]


def choose_dates(chance: random.Random, day_count: int) -> list[datetime.date]:
    """Returns dates on both sides of the new year. The node does not run on the days between them."""
    offsets = list(itertools.accumulate(chance.choices([1, 1, 1, 2, 3, 7, 14], k=day_count)))
    turn = chance.choice([offset for offset in offsets[1:] if offset < 110])  # The first date is after August.
    return [NEW_YEAR + datetime.timedelta(offset - turn) for offset in offsets]


class Play:
    def __init__(self, processes: Processes, pages: Pages, chance: random.Random) -> None:
        self.processes, self.chance = processes, chance
        self.observer = observer = Observer(processes)
        self.staff = staff = Staff(observer, chance)
        self.kindergartens = kindergartens = Kindergartens(observer, staff, chance)
        self.families = Families(observer, pages, kindergartens, chance)
        self.desk = Desk(observer, staff, kindergartens, chance)
        self.importer = Importer(observer, staff, kindergartens, chance)
        self.reorganiser = Reorganiser(observer, staff, kindergartens)
        self.schedule = Schedule(observer, pages, staff, kindergartens)
        self.offers = Offers(observer, pages, self.families, kindergartens, chance)
        self.moves = Moves(observer, pages)
        self.incidents: dict[str, list[str]] = {"morning": [""], "evening": []}  # The first morning precedes the play.

    def found(self) -> None:
        for territory in TOWN, TOWN, TOWN, VILLAGE, VILLAGE:
            self.kindergartens.create(self.staff.chief, territory)
        for key in self.chance.sample(self.staff.keys, 2):
            self.staff.appoint(key, "kindergarten", TOWN, self.chance.choice(self.kindergartens.open_in(TOWN)))
        for territory in TOWN, VILLAGE:
            self.staff.change_settings(territory, stop_list_days=self.chance.choice([0, 0, 10]),
                                       by_wishes=self.chance.random() < 0.3)
        if self.chance.random() < 0.5:
            self.kindergartens.report_new_group()

    def plan(self, day_count: int) -> list[list[Operation]]:
        """Returns the department's operations for each day. Those of one chain keep their order."""
        bind, staff, importer = functools.partial, self.staff, self.importer
        chains: list[list[Operation]] = [
            [bind(staff.change_settings, TOWN, register_closed=True)], [self.reorganiser.begin_move],
            [bind(staff.change_settings, TOWN, by_wishes=True, transfers=True)],
            [bind(self.reorganiser.close_birth_year, TOWN, self.chance.random() < 0.5)]]
        for _ in range(1 + day_count // 15):
            file = importer.write_file(self.chance.choice([TOWN, TOWN, VILLAGE]))
            chains += [[bind(importer.run, file), bind(importer.undo, file), bind(importer.run, file)],
                       [self.kindergartens.close_one, self.kindergartens.reopen_one], [self.kindergartens.add_sections],
                       [staff.change_a_role], [self.desk.link_twins]]
        for _ in range(day_count // 15):  # A short play has no time for these.
            chains += [[self.processes.restart_mirrors], [self.desk.end_transfer_quietly] * 3,
                       [bind(self.reorganiser.correct_town, self.chance)] * 2,
                       [bind(self.reorganiser.close_birth_year, self.chance.choice([TOWN, VILLAGE]), True)]]
        days: list[list[Operation]] = [[] for _ in range(day_count)]
        for chain in self.chance.sample(chains, len(chains)):
            day = self.chance.randrange(day_count - 3)
            for operation in chain:
                days[day].append(operation)
                day += self.chance.choice([0, 1, 1])
        return days

    def live_a_day(self, date: datetime.date, operations: list[Operation]) -> None:
        self.pass_hour(date, "morning")
        for territory, count in LIVE_APPLICATIONS.items():
            for _ in range(count - sum(one.is_live for one in self.observer.active_in(territory))):
                self.families.apply(territory)
        work = [self.reorganiser.continue_move, self.kindergartens.report_places, self.families.live_a_session,
                self.desk.work]
        positions = sorted(self.chance.choices(range(len(work) + 1), k=len(operations)))
        for position, operation in reversed(list(zip(positions, operations))):
            work.insert(position, operation)
        for step in work:
            step()
        all_sent_at = self.processes.now() + LONGEST_HOLD
        self.pass_hour(date, "evening")
        if self.processes.now() < all_sent_at:
            self.schedule.step(all_sent_at, is_late=False)
        self.families.live_a_session()
        self.check()

    def pass_hour(self, date: datetime.date, name: str) -> None:
        """Lets the morning or the evening come, sometimes late, and compares the pages with the rules."""
        if not self.incidents[name]:
            self.incidents[name] = self.chance.sample(INCIDENTS[name], len(INCIDENTS[name]))
        incident = self.incidents[name].pop()
        self.schedule.go_to(date, "evening" if incident == "late all day" else name, incident.startswith("late"))
        self.observer.observe(name)
        if name == "morning":  # The evening moves nobody, and is checked at the end of the day.
            self.moves.check()
            self.families.check_morning()
        self.offers.check()
        if incident == "moved":
            self.schedule.move_hour(name)

    def check(self) -> None:
        self.observer.observe("evening")
        self.moves.check()
        self.moves.end_day()
        self.processes.wait_for_notifier()
        for application in self.observer.applications:
            checks.check_notifications(self.observer, application)
            checks.check_reasons(self.observer, application)
            application.ended_today = False
        for territory in TOWN, VILLAGE:
            checks.check_overview(self.observer, territory, self.staff.ask(f"/api/v1/territories/{territory}/overview"))


def report(observer: Observer) -> str:
    return "".join("\n  ".join([f"\n\nOn {fault.day}, this did not hold: {fault.check}.", fault.text, *fault.stories])
                   for fault in observer.faults.values())


def play(seed: int, day_count: int) -> Observer:
    """Raises an AssertionError with the seed, the day and the stories if an invariant does not hold."""
    chance = random.Random(seed)
    dates = choose_dates(chance, day_count)
    repeat = f"KZ_SEED={seed} KZ_DAYS={day_count}"
    with Pages() as pages, Processes(dates[0]) as processes:
        town = Play(processes, pages, chance)
        try:
            town.found()
            for number, (date, operations) in enumerate(zip(dates, town.plan(day_count)), 1):
                town.observer.day = f"day {number} ({date})"
                town.live_a_day(date, operations)
        except Exception as error:
            raise AssertionError(f"{repeat} stopped on {town.observer.day}.{report(town.observer)}") from error
        assert not town.observer.faults, f"{repeat} failed.{report(town.observer)}"
    return town.observer
