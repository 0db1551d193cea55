# SPDX-License-Identifier: Apache-2.0
"""Tests the columns of `kezek-audit table` that describe the last referral: test_referrals.py KEZEK-AUDIT"""

from __future__ import annotations

import collections
import csv
import io
import json
import pathlib
import sys
import unittest

import audit

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "statemachine/rules"), str(TESTS / "client/replay/favour")]

from ledger_builder import ADMINISTRATOR, CLERK, PORTAL, Ledger  # noqa: E402
from model.entries import Entry  # noqa: E402
from model.localtime import local_date  # noqa: E402
from model.model import Model  # noqa: E402
from model.order import positions_by_walk  # noqa: E402
from model.state import Queue  # noqa: E402

FIRST_COLUMN = 18


class NaiveReferrals:
    """Follows the model of the rules, and finds each position by calling the whole queue. It knows no sections."""

    def __init__(self) -> None:
        self.model = Model()
        self.mornings: dict[Queue, dict[int, int]] = {}
        self.calls: dict[int, int] = {}
        self.referrals: dict[int, tuple[str, int, str, int]] = {}
        self.cases: collections.Counter[tuple[str, str]] = collections.Counter()

    def take(self, entry: Entry) -> None:
        kind, state = entry["type"], self.model.state
        if kind == "morning" and entry["result"] == "ok":
            self.mornings = {queue: order for queue, order in self.mornings.items() if queue[0] != entry["territory"]}
        if kind not in ("grant", "claim", "attend", "renew") or entry["application"] not in state.applications:
            self.model.apply(entry)
            return
        number = entry["application"]
        child = state.applications[number]
        before, position = child.state, self.calls.get(number, 0) if child.state == "called" else 0
        if before == "waiting":
            present = positions_by_walk(*self.model.calling_of(child.queue()))
            if kind in ("grant", "claim"):
                self.mornings.setdefault(child.queue(), present)
            position = (present | self.mornings.get(child.queue(), {}))[number]
        if self.model.apply(entry) != "ok":
            return
        date = local_date(entry["time"], state.territories[child.territory].utc_offset_minutes).isoformat()
        _, last_kindergarten, last_how, last_position = self.referrals.get(number, ("", 0, "", 0))
        if kind == "grant":
            self.calls[number] = position
        if kind == "attend" and (before, child.attends) != ("enrolled", last_kindergarten):
            self.referrals[number] = date, child.attends, "recorded", position
        elif child.referral is None:
            return
        elif kind == "renew":
            self.referrals[number] = date, child.referral.place[0], last_how, last_position
        else:
            how = "wishes" if kind == "grant" else "call" if child.referral.by_grant else "open place"
            self.referrals[number] = date, child.referral.place[0], how, position
        self.cases["renewed" if kind == "renew" else self.referrals[number][2], before] += 1

    def cells(self, number: int) -> list[str]:
        if number not in self.referrals:
            return [""] * 4
        date, kindergarten, how, position = self.referrals[number]
        return [date, self.model.state.kindergartens[kindergarten].name, how, str(position or "")]


class Case(audit.Case):
    def table(self, data: pathlib.Path, *options: object) -> dict[int, list[str]]:
        _, *rows = csv.reader(io.StringIO(self.expect(0, "table", "--data", data, *options).out))
        return {int(row[0]): row[:FIRST_COLUMN + 4] for row in rows}


class Examples(Case):
    def test_the_columns_equal_those_of_a_naive_computation(self) -> None:
        cases: collections.Counter[tuple[str, str]] = collections.Counter()
        for file in sorted(TESTS.glob("statemachine/rules/examples/*/ledger-*.jsonl")):
            data = self.place / f"{file.parent.name}-{file.stem}"
            entries = [json.loads(line) for line in file.read_text().splitlines()]
            self.expect(0, "import", "--from", file, "--data", data)
            naive = NaiveReferrals()
            for entry in entries:
                naive.take(entry)
                if entry["index"] % 300 == 0 or entry is entries[-1]:
                    found = self.table(data, "--at", entry["index"])
                    self.assertEqual({number: row[FIRST_COLUMN:] for number, row in found.items()},
                                     {number: naive.cells(number) for number in naive.model.state.applications},
                                     (data.name, entry["index"]))
            cases += naive.cases
        self.assertLessEqual({("call", "called"), ("wishes", "waiting"), ("renewed", "resting"),
                              *(("open place", state) for state in ("waiting", "called", "resting")),
                              *(("recorded", state) for state in ("waiting", "resting", "enrolled"))}, set(cases))


class Stories(Case):
    def town(self, **policy: object) -> Ledger:
        ledger = Ledger(territories=(1, 2), **policy)
        for number, name in (11, "Sun"), (12, "Moon"), (13, "Star"):
            ledger.write(ADMINISTRATOR, "kindergarten", kindergarten=number, name=name, open=True)
        return ledger

    def rows(self, ledger: Ledger, *options: object) -> dict[int, list[str]]:
        """Returns the state, the present kindergarten and the last referral of each application."""
        data = self.place / str(len(ledger.entries))
        if not data.exists():
            self.import_text(0, audit.lines_of(*ledger.entries), data)
        return {number: [row[6], row[8], *row[FIRST_COLUMN:]] for number, row in self.table(data, *options).items()}

    def test_the_last_child_of_a_morning_keeps_its_position_until_it_claims_and_after_it_leaves(self) -> None:
        ledger = self.town(by_wishes=False)
        *_, last = (ledger.join() for _ in range(26))
        ledger.vacancy(11)
        ledger.vacancy(12, places=25)
        ledger.pass_nights()
        ledger.join()
        ledger.vacancy(13)
        ledger.pass_nights(2)
        ledger.advance_to("01:00")  # In UTC, it is still 4 September.
        ledger.write(PORTAL, "claim", last, kindergarten=11)
        referral = ["2026-09-05", "Sun", "call", "26"]
        enrolled = ledger.enrol(last)
        ledger.write(11, "leave", last)
        self.assertEqual(self.rows(ledger, "--at", enrolled)[last], ["enrolled", "Sun", *referral])
        self.assertEqual(self.rows(ledger, "--territory", 1)[last], ["enrolled", "", *referral])

    def test_entries_between_the_grants_of_a_morning_change_no_position(self) -> None:
        ledger = self.town()
        first, gone, twin, other = (ledger.join(11) for _ in range(4))
        ledger.write(CLERK, "twin", first, twin=twin)
        ledger.vacancy(11, places=3)
        ledger.write(ADMINISTRATOR, "territory", territory=2, utc_offset_minutes=299)
        ledger.advance_to("18:00")
        ledger.advance_to("06:59")
        ledger.time += 60_000
        while ledger.entries[-1]["type"] != "grant":
            self.assertTrue(ledger.tick())
        ledger.write(PORTAL, "withdraw", gone)
        ledger.advance_to("07:01")  # The other territory's morning precedes the remaining grants.
        rows = self.rows(ledger)
        self.assertEqual([rows[child][-2:] for child in (first, twin, other)], [["wishes", n] for n in "134"])

    def test_only_a_move_to_another_section_keeps_the_referral(self) -> None:
        ledger = self.town()
        ledger.write(ADMINISTRATOR, "kindergarten", kindergarten=14, name="Sun (kk)", open=False)
        for number, language in (11, "ru"), (14, "kk"):
            content = json.dumps({"section": {"parent": 11, "language": language}})
            ledger.write(ADMINISTRATOR, "details", kindergarten=number, content=content)
        ledger.write(ADMINISTRATOR, "kindergarten", kindergarten=14, name="Sun (kk)", open=True)
        children = ledger.join(11), ledger.join(11)
        ledger.vacancy(11, places=2)
        ledger.pass_nights(2)
        for child, kindergarten in zip(children, (14, 12), strict=True):
            ledger.enrol(child)
            ledger.write(CLERK, "leave", child)
            ledger.write(CLERK, "attend", child, kindergarten=kindergarten)
        self.assertEqual(list(self.rows(ledger).values()),
                         [["enrolled", "Sun (kk)", "2026-09-02", "Sun", "wishes", "1"],
                          ["enrolled", "Moon", "2026-09-03", "Moon", "recorded", ""]])


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
