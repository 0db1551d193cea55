# SPDX-License-Identifier: Apache-2.0
"""Compares the latest change on a family's pages with the positions that its child had."""
from __future__ import annotations

from .applications import Application
from .observer import Observer
from .pages import Pages
from .processes import Json

MOVES = "if a child waited in one queue all day, the move that is shown equals the difference of its positions"


class Moves:
    def __init__(self, observer: Observer, pages: Pages) -> None:
        self.observer, self.processes, self.pages = observer, observer.processes, pages
        self.at_dawn: dict[Application, Json] = {}
        """The waiting applications as they were before today's first entry."""
        self.differences: dict[str, dict[Application, int]] = {}
        """For each date, the moves of the applications that have waited throughout."""

    def check(self) -> None:
        """The observer must have read all active applications since the last entry."""
        differences = {one: one.view["position"] - first["position"] for one, first in self.at_dawn.items()
                       if one.view["state_changes"] == first["state_changes"]}
        self.differences[str(self.processes.today)] = differences
        for application, difference in differences.items():
            self.check_move(application, difference)

    def end_day(self) -> None:
        self.at_dawn = {one: one.view for one in self.observer.applications if one.state == "waiting"}

    def check_move(self, application: Application, difference: int) -> None:
        today = str(self.processes.today)
        changes = self.processes.read_as_family(application.number, application.code, "/changes?causes=3")
        shown = self.pages.latest_change(changes)
        moves = next((day["moves"] for day in changes["days"] if day["date"] == today), [])
        if difference and (not shown or shown["date"] != today):
            self.observer.fail(MOVES, f"the child moved by {difference} today, but the page shows {shown}", application)
        elif shown and shown["by"] != (known := self.differences[shown["date"]].get(application, shown["by"])):
            self.observer.fail(MOVES, f"the child moved by {known} then, but the page shows {shown}", application)
        elif shown and difference:
            self.check_cause(application, shown, moves)
        back = [index for index, move in enumerate(moves) if move["by"] > 0]
        if back and any(move["cause"] == "called" for move in moves[back[0]:]):
            self.observer.exercised["calls followed a move back"] += 1
            self.observer.exercised["net move back despite calls"] += difference > 0
        self.observer.exercised["net move of zero"] += bool(back) and difference == 0

    def check_cause(self, application: Application, shown: Json, moves: list[Json]) -> None:
        """No cause may have moved the child further in the direction of the net move than the one that is named."""
        cause = shown.get("cause")
        if cause not in moves or any(move["by"] * shown["by"] > cause["by"] * shown["by"] for move in moves):
            self.observer.fail(MOVES, f"the page shows {shown} after the moves {moves}", application, subject="cause")
