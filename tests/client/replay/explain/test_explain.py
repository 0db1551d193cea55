# SPDX-License-Identifier: Apache-2.0
"""`kezek-audit explain` against the naive model: test_explain.py KEZEK-AUDIT [--seeds N] [--from S]"""

from __future__ import annotations

import argparse
import dataclasses
import itertools
import json
import pathlib
import sys
import unittest
from collections.abc import Iterator

TESTS = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(TESTS / "client/audit"), str(TESTS / "statemachine/rules")]

import audit  # noqa: E402
from model.explanation import Move, explain  # noqa: E402
from model.histories import generate  # noqa: E402
from model.renewal_stories import every_cause_of_version_6  # noqa: E402
from model.stories import every_cause, worked_example  # noqa: E402
from model.story import Told  # noqa: E402
from model.transfer_stories import every_cause_of_version_5  # noqa: E402

LANGUAGES = ("kk", "ru", "en")
WORDS = {name: json.loads((TESTS.parent / f"client/common/i18n/{name}.json").read_text()) for name in LANGUAGES}
SEEDS = range(1, 6)
OF_REFERRALS_THAT_LAPSE = {"lapsed", "pause_over", "own_lapsed", "own_paused", "own_pause_over"}


def line_of(move: Move, language: str) -> dict:
    """A line as `explain -o json` writes it, without the members that modelled() removes."""
    words = WORDS[language]
    values = dict(move.values)
    if "category" in values:
        values["category"] = words["category"][values["category"]]
    text = words["cause"][move.cause].format(**values)
    if move.further:
        text += ". " + words["note"]["between"]
    return {"index": move.index, "time": move.time, "cause": move.cause, "before": move.before, "after": move.after,
            "text": text}


def modelled(line: str) -> dict:
    """Parses a line of `explain -o json`, and keeps the members that the model computes."""
    return {key: value for key, value in json.loads(line).items() if key not in ("author", "acted", "territory")}


def rows_by_day(moves: list[Move], dates: list[str]) -> Iterator[str]:
    """The rows of `explain --by day`. No cause is counted across a time in which the child did not wait."""
    for date, of_day in itertools.groupby(zip(dates, moves), key=lambda pair: pair[0]):
        day = [move for _, move in of_day]
        causes, stay = {}, 0
        for place, move in enumerate(day):
            is_end = 0 in (move.before, move.after) or move.cause == "own_corrected"
            is_alone = move.cause == "ratio" or move.cause.startswith("own_")
            causes.setdefault((stay, place if is_alone else move.cause), []).append((move, 0 if is_end else move.after - move.before))
            stay += is_end
        for place, same in enumerate(causes.values()):
            first, by = same[0][0], sum(by for _, by in same)
            values = first.values | {"n": sum(move.values["n"] for move, _ in same)}
            whole = dataclasses.replace(first, values=values, further=any(move.further for move, _ in same))
            numbers = date, day[0].before or "-", day[-1].after or "-"
            yield "{:10}  {:>6}  {:>6}  {:>6}  {}".format(*(("", "", "") if place else numbers), f"{by:+}" if by else "",
                                                          line_of(whole, "en")["text"])


class Explanations(audit.Case):
    def explained(self, number, language, *arguments):
        """The lines about an application, as the program writes them, without their authors."""
        words = ("explain", "--data", self.data, "--application", number, "--lang", language, "-o", "json", *arguments)
        return [modelled(line) for line in self.expect(0, *words).out.splitlines()]

    def import_entries(self, entries):
        self.import_text(0, audit.lines_of(*entries))

    def compare(self, entries) -> set[str]:
        """Compares the explanation of every application with the model's. Returns the causes that appear."""
        self.import_entries(entries)
        causes = set()
        for number, moves in explain(entries).items():
            language = LANGUAGES[number % 3]
            expected = [line_of(move, language) for move in moves]
            self.assertEqual(self.explained(number, language), expected, f"application {number}")
            if number % 5 == 0:
                table = self.expect(0, "explain", "--data", self.data, "--application", number, "--lang", language).out
                self.assertEqual([(int(row[:10]), row[46:].split(" [")[0]) for row in table.splitlines()[1:]],
                                 [(move.index, line_of(move, language)["text"]) for move in moves], f"application {number}")
            causes.update(move.cause for move in moves)
        return causes

    def test_random_ledgers_are_explained_as_by_the_model(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.data = self.place / str(seed)
                self.compare(list(generate(seed, 400, actors=seed % 2 == 1)))

    def test_random_ledgers_with_transfers_are_explained_as_by_the_model(self) -> None:
        for seed in SEEDS[::2]:
            with self.subTest(seed=seed):
                self.data = self.place / str(seed)
                self.compare(list(generate(seed, 400, actors=seed % 2 == 1, transfers=True)))

    def test_random_ledgers_of_versions_6_and_7_are_explained_as_by_the_model(self) -> None:
        for seed in SEEDS[::2]:
            with self.subTest(seed=seed):
                self.data = self.place / str(seed)
                entries = list(generate(seed, 400, actors=seed % 4 == 1, renewals=True))
                self.assertIn(7, [entry.get("rules") for entry in entries])
                self.compare(entries)

    def test_random_ledgers_of_version_8_are_explained_as_by_the_model(self) -> None:
        for seed in SEEDS[::2]:
            with self.subTest(seed=seed):
                self.data = self.place / str(seed)
                entries = list(generate(seed, 400, actors=seed % 4 == 1, twins=True))
                self.assertIn(8, [entry.get("rules") for entry in entries])
                self.compare(entries)

    def test_random_ledgers_of_version_9_are_explained_as_by_the_model(self) -> None:
        causes = set()
        for seed in SEEDS[::2]:
            with self.subTest(seed=seed):
                self.data = self.place / str(seed)
                causes |= self.compare(list(generate(seed, 400, actors=seed % 4 == 1, protection=True)))
        self.assertIn("own_code_voided", causes)

    def test_the_worked_example_of_the_rules(self):
        story = worked_example()
        number = dict(zip("ABCDEFGH", (entry["index"] for entry in story.entries if entry["type"] == "application")))
        self.compare(story.entries)
        last = self.explained(number["G"], "en")[-1]
        self.assertEqual((last["before"], last["after"], last["cause"]), (4, 7, "unused"))
        self.assertEqual(last["text"], "Other families chose nothing in time and stand by their date again: 1. "
                                       "The number moved by more: children with first priority and others "
                                       "are called in turn.")

    def test_moves_of_one_morning_are_told_apart(self):
        story = Told()
        story.policy(referral_days=1, stop_list_days=1)
        paused, lapsing, unused, waiting = (story.apply_for() for _ in range(4))
        story.vacancy(1)
        first = story.evening("2026-11-16")
        story.morning("2026-11-17")
        story.grant(first, paused)
        story.claim("ok", paused)
        story.vacancy(2)
        second = story.evening("2026-11-17")
        story.morning("2026-11-18")
        story.grant(second, lapsing, unused)
        story.morning("2026-11-19")  # the first referral lapses, and is paused until the 20th
        story.claim("ok", lapsing)
        story.policy(referral_days=1, stop_list_days=0)
        story.morning("2026-11-23")
        self.assertLessEqual(OF_REFERRALS_THAT_LAPSE, self.compare(story.entries))
        moves = [(line["cause"], line["before"], line["after"]) for line in self.explained(waiting, "ru")[-3:]]
        self.assertEqual(moves, [("lapsed", 1, 2), ("pause_over", 2, 3), ("unused", 3, 4)])

    def test_each_cause_has_its_sentence(self):
        causes = self.compare(every_cause().entries)
        self.data = self.place / "version-6"
        causes |= self.compare(every_cause_of_version_6().entries)
        self.data = self.place / "version-5"
        # Only the gateway merges several entries into one move.
        causes |= {"imported", "own_imported", "moved_in", "own_moved_in", "own_reassigned"}
        causes.add("own_code_voided")  # The ledgers of version 9 have it.
        self.assertEqual(causes | self.compare(every_cause_of_version_5().entries), set(WORDS["en"]["cause"]))

    def test_the_differences_add_up(self):
        self.import_entries(generate(3, 400))
        last = {}
        for row in self.expect(0, "positions", "--data", self.data).out.splitlines()[1:]:
            _, _, _, position, application, _, _ = row.split(",")
            last[int(application)] = int(position)
        for number, position in last.items():
            lines = self.explained(number, "en")
            self.assertEqual(sum(line["after"] - line["before"] for line in lines), position)
            self.assertEqual([line["before"] for line in lines], [0] + [line["after"] for line in lines[:-1]])

    def test_from_and_to_cut_the_lines_and_nothing_else(self):
        entries = list(generate(3, 400))
        self.import_entries(entries)
        number = max((len(moves), number) for number, moves in explain(entries).items())[1]
        lines = self.explained(number, "en")
        first, last = lines[2]["index"], lines[-3]["index"]
        expected = [line for line in lines if first <= line["index"] <= last]
        self.assertEqual(self.explained(number, "en", "--from", first, "--to", last), expected)
        table = self.expect(0, "explain", "--data", self.data, "--application", number).out.splitlines()
        self.assertEqual([line["text"] for line in lines], [row[46:] for row in table[1:]])
        self.assertEqual([[str(line["before"] or "-"), str(line["after"] or "-")] for line in lines],
                         [row[28:46].split() for row in table[1:]])

    def test_by_day_each_cause_of_a_day_is_one_line(self):
        entries = list(generate(3, 400))
        self.import_entries(entries)
        put_together = 0
        for number, moves in explain(entries).items():
            words = "explain", "--data", self.data, "--application", number
            dates = [row[12:22] for row in self.expect(0, *words).out.splitlines()[1:]]
            expected = list(rows_by_day(moves, dates))
            found = self.expect(0, *words, "--by", "day").out.replace(" [by the rules]", "")
            self.assertEqual(found.splitlines()[1:], expected, f"application {number}")
            put_together += len(moves) - len(expected)
        self.assertGreater(put_together, 50)

    def test_below_a_long_list_stands_how_to_get_a_short_one(self):
        last = 300
        entries = [audit.MEMBERSHIP, audit.TERRITORY] + [audit.application(i, i) for i in range(3, last)]
        entries += [{"index": last + i, "time": entries[-1]["time"], "type": "withdraw", "application": 3 + i} for i in range(200)]
        self.import_entries(entries)
        words = "explain", "--data", self.data, "--application", last - 1
        long = self.expect(0, *words)
        self.assertEqual(len(long.out.splitlines()), 1 + 201)
        self.assertIn("201 lines were printed", long.error)
        short = self.expect(0, *words, *long.error.split("add: ")[1].split())
        self.assertIn("  -200  Children ahead left the queue: 200\n", short.out)
        self.assertEqual((len(short.out.splitlines()), short.error), (3, ""))
        self.assertEqual(self.expect(0, *words, "-o", "json").error, "")

    def test_what_is_no_application_is_refused(self):
        entries = list(generate(3, 400))
        self.import_entries(entries)
        refused = next(e["index"] for e in entries if e["type"] == "application" and e["result"] != "ok")
        for code, arguments, sentence in (
            (4, ["--application", 1], "entry 1 is not an application"),
            (4, ["--application", refused], f"application {refused} was refused"),
            (4, ["--application", 401], "there is no application 401: the ledger ends at 400"),
            (4, ["--application", refused, "--from", 399, "--to", 397], "it would begin at entry 399 and end at 397"),
            (2, ["--application", refused, "--lang", "de"], '--lang must be kk, ru or en, not "de"'),
            (2, ["--application", refused, "-o", "csv"], '-o must be table, json or json-all, not "csv"'),
            (2, ["--application", refused, "--by", "year"], '--by must be day, not "year"'),
            (2, ["--application", refused, "--by", "day", "-o", "json"], "--by day cannot be used with -o json"),
        ):
            self.assertIn(sentence, self.expect(code, "explain", "--data", self.data, *arguments).error)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Compares explanations with the naive model's.")
    parser.add_argument("program", type=pathlib.Path, help="kezek-audit")
    parser.add_argument("--seeds", type=int, default=5)
    parser.add_argument("--from", type=int, default=1, dest="first")
    options = parser.parse_args()
    audit.PROGRAM = options.program
    SEEDS = range(options.first, options.first + options.seeds)
    unittest.main(argv=sys.argv[:1])
