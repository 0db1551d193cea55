# SPDX-License-Identifier: Apache-2.0
"""Compares the report and the findings of ledgers with transfers with a count over the naive model.

Usage: test_transfer_figures.py KEZEK-AUDIT
"""

from __future__ import annotations

import collections
import csv
import itertools
import json
import os
import pathlib
import sys
import unittest
from typing import Any

TESTS = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(TESTS / "client/audit"), str(TESTS / "statemachine/rules")]

import audit  # noqa: E402
from model.histories import generate  # noqa: E402
from model.model import Model  # noqa: E402
from model.state import LIVE, State  # noqa: E402

Entry = dict[str, Any]

EXAMPLES = sorted((TESTS / "statemachine/rules/examples/version-5").glob("ledger-*.jsonl"))
SEEDS = range(1, 2 if "KZ_SHORT" in os.environ else 5)
ENTRIES = 1200
SHAPES = {1: "To a free place", 2: "Exchanges between two children", 3: "Exchanges among three children"}
BEFORE, REPORTED = "Places from before the period", "Places that kindergartens reported"
VACATED, MOVED = "Places that children left by moving to a free place", "Taken by children from other kindergartens"
ENROLLED, REFERRED, HELD = "Children enrolled", "Referrals given", "Kept for a transfer"
FREE, WITHDRAWN = "Still free", "Taken back by kindergartens"
WAITS = "A child that attends a kindergarten and also waits"
ELSEWHERE = "A child that has a place in one town and waits in another"
TWICE = "A child that has places in two towns"


def stock(state: State) -> dict[str, int]:
    """Returns the places that can still be taken or come back."""
    published = sum(bulletin.free() for bulletin in state.bulletins if bulletin.stage != "over")
    return {FREE: sum(state.reported.values()) + sum(state.open.values()) + published,
            REFERRED: sum(it.state == "referred" for it in state.applications.values()),
            HELD: sum(transfer.is_single() for transfer in state.transfers())}


def overlaps(state: State) -> set[tuple[str, int, int]]:
    """Returns each finding that applies to two applications of one child, with their numbers."""
    by_child = collections.defaultdict(list)
    for application in state.applications.values():
        if application.attends or application.state in LIVE:
            by_child[application.child].append(application)
    found = set()
    for applications in by_child.values():
        for one, other in itertools.combinations(applications, 2):
            attending = bool(one.attends) + bool(other.attends)
            if attending and one.territory != other.territory:
                found.add((TWICE if attending == 2 else ELSEWHERE, one.number, other.number))
            elif attending and one.kind == other.kind:
                found.add((WAITS, one.number, other.number))
    return found


class Count:
    """Counts what happens from the entry FIRST on, by comparing the model's states before and after each entry."""

    def __init__(self, entries: list[Entry], first: int) -> None:
        self.model = Model()
        self.figures: collections.Counter[Any] = collections.Counter()
        self.arisen: dict[int, set[str]] = {}
        self.overlaps: set[tuple[str, int, int]] = set()
        for entry in entries:
            if entry["index"] == first:
                self.figures = collections.Counter({BEFORE: sum(stock(self.model.state).values())})
                self.count_open("Begun before the period")
            self.take(entry)
        self.figures.update(stock(self.model.state))
        self.count_open("Still under way")

    def count_open(self, label: str) -> None:
        self.figures.update((SHAPES[len(it.destinations)], label) for it in self.model.state.transfers())

    def take(self, entry: Entry) -> None:
        state, figures = self.model.state, self.figures
        places, transfers = sum(stock(state).values()), state.transfers()
        if self.model.apply(entry) != "ok":
            return
        open_now = {it.number: it for it in state.transfers()}
        if entry["type"] == "transfer":
            figures[SHAPES[len(open_now[entry["index"]].destinations)], "Begun"] += 1
        for ended in (it for it in transfers if it.number not in open_now):
            is_completed = all(state.applications[n].attends == to for n, to in ended.destinations.items())
            figures[SHAPES[len(ended.destinations)], "Completed" if is_completed else "Cancelled"] += 1
            figures.update([VACATED, MOVED] if is_completed and ended.is_single() else [])
        enrols = entry["type"] == "enrol" and not any(entry["application"] in it.destinations for it in transfers)
        reported = entry["places"] if entry["type"] == "vacancy" else 0
        figures[ENROLLED] += enrols
        figures[REPORTED] += reported
        figures[WITHDRAWN] += places + reported - enrols - sum(stock(state).values())
        before, self.overlaps = self.overlaps, overlaps(state)
        self.arisen[entry["index"]] = {finding for finding, _, _ in self.overlaps - before}


class Figures(audit.Case):
    singles = 0

    def tearDown(self) -> None:
        self.assertGreater(self.singles, 0, "the ledgers have no single, so their places prove nothing")

    def compare_report(self, count: Count, first: int) -> None:
        page, numbers = self.place / "report.html", self.place / "numbers.csv"
        self.expect(0, "report", "--data", self.data, "--out", page, "--csv", numbers, "--from", first)
        self.assertIn("Not one place has disappeared", page.read_text(encoding="utf-8"))
        found: collections.Counter[Any] = collections.Counter()
        enrolled_by_category = 0
        for question, whose, what, number, _ in csv.reader(numbers.read_text(encoding="utf-8-sig").splitlines()[1:]):
            if question == "What became of the places?":
                found[what] += int(number)
            elif whose in SHAPES.values():
                found[whose, what] += int(number)
            elif what == "Enrolled":
                enrolled_by_category += int(number)
        self.assertEqual(+found, +count.figures)
        self.assertEqual(enrolled_by_category, found[ENROLLED])
        self.assertEqual(sum(found[what] for what in (BEFORE, REPORTED, VACATED)),
                         sum(found[what] for what in (ENROLLED, MOVED, REFERRED, HELD, FREE, WITHDRAWN)))

    def compare_findings(self, count: Count, entries: list[Entry]) -> None:
        rows = list(csv.DictReader(self.expect(0, "journal", "--data", self.data).out.splitlines()))
        rows = [row for row in rows if row["Row of the entry"] == "1"]
        self.assertEqual(len(rows), len(entries))
        for entry, row in zip(entries, rows):
            marked = set(row["What to look at"].split("; ")) & {WAITS, ELSEWHERE, TWICE}
            expected = count.arisen.get(entry["index"], set())
            # An `identify` that keeps the pseudonym repeats the findings that already applied.
            self.assertEqual(marked & expected if entry["type"] == "identify" else marked, expected, entry)

    def compare(self, name: str, entries: list[Entry], first: int) -> None:
        with self.subTest(name):
            self.data = self.place / name
            self.import_text(0, audit.lines_of(*entries))
            count = Count(entries, first)
            self.singles += count.figures[SHAPES[1], "Begun"]
            self.compare_report(count, first)
            self.compare_findings(count, entries)

    def test_the_examples_give_the_figures_of_the_model(self) -> None:
        self.assertEqual(len(EXAMPLES), 5)
        for path in EXAMPLES:
            self.compare(path.stem, [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines()], 1)

    def test_a_period_of_a_random_history_gives_the_figures_of_the_model(self) -> None:
        for seed in SEEDS:
            self.compare(str(seed), list(generate(seed, ENTRIES, actors=seed % 2 == 1, transfers=True)), ENTRIES // 2)


if __name__ == "__main__":
    setattr(audit, "PROGRAM", pathlib.Path(sys.argv.pop()))
    unittest.main()
