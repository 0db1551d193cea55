# SPDX-License-Identifier: Apache-2.0
"""Plays a fixed story that reaches the confirmations which a short random play seldom does."""
from __future__ import annotations

import datetime
import random

from .applications import Application
from .kindergartens import YOUNG_YEAR
from .observer import Observer
from .pages import Pages
from .play import NEW_YEAR, Play, report
from .processes import TOWN, VILLAGE, Processes


class Story(Play):
    def apply(self, territory: int) -> Application:
        application = self.families.enter(territory, YOUNG_YEAR, self.processes.new_iin())
        assert application
        return application

    def send(self, application: Application, action: str, **body: object) -> None:
        request = self.families.compose(application, 1, application.view, action)
        request.body |= body
        self.families.deliver(request)
        assert request.accepted, application.story

    def offer(self, territory: int, *counts: int) -> list[int]:
        """Creates one kindergarten for each count of places, and returns their numbers."""
        created = [self.kindergartens.create(self.staff.chief, territory) for _ in counts]
        for one, count in zip(created, counts):
            self.kindergartens.report(one, "vacancy", YOUNG_YEAR, count)
        return [one.number for one in created]

    def pass_night(self) -> None:
        today = self.processes.today
        for date, name in (today, "evening"), (today + datetime.timedelta(1), "morning"):
            self.schedule.go_to(date, name, is_late=False)
            self.observer.observe(name)
        self.families.check_morning()

    def part_twins(self) -> None:
        """Twins return together. One declines, is referred elsewhere, and declines again to wait for the other."""
        self.staff.change_settings(TOWN, by_wishes=True)
        twins, wishes = [self.apply(TOWN), self.apply(TOWN)], self.offer(TOWN, 1, 2, 2)
        self.desk.link_twins()
        for twin in twins:
            self.send(twin, "wish", kindergartens=wishes)
            self.send(twin, "rest")
        self.pass_night()
        for action in "ready", "decline", "decline":
            self.send(twins[0], action)

    def call_again(self) -> None:
        """Only the first of two children is called for the one place, also after it has declined that place."""
        first, second = self.apply(VILLAGE), self.apply(VILLAGE)
        self.offer(VILLAGE, 1)
        self.send(second, "rest")
        self.send(second, "ready")
        self.pass_night()
        self.send(first, "claim")
        self.send(first, "decline")
        self.pass_night()


def play_confirmations() -> Observer:
    with Pages() as pages, Processes(NEW_YEAR + datetime.timedelta(9)) as processes:
        story = Story(processes, pages, random.Random(1))
        story.part_twins()
        story.call_again()
        assert not story.observer.faults, report(story.observer)
    return story.observer
