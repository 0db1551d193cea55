#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Random histories: the state machine and the naive model give the same results, positions and attendance.

    property.py KZ_REPLAY [--seeds N] [--from S] [--entries E] [--reach-all]
                [--transfers | --renewals | --twins | --protection]

Every second seed has actors. After each entry kz_replay looks at its invariants, works its digest out from nothing,
and prints the result, the clock entries that are due, all positions, the attendance, the deadlines and the
bulletins; the model's must be equal. docs/reference/rules.md decides who is wrong.
"""

from __future__ import annotations

import argparse
import itertools
import json
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).parent))

from model import bulletins, deadlines  # noqa: E402
from model.coverage import TransferCoverage  # noqa: E402
from model.due import due_entries, first_of_each_queue  # noqa: E402
from model.histories import generate  # noqa: E402
from model.holding_events import HoldingCoverage  # noqa: E402
from model.model import Model  # noqa: E402
from model.protection_events import ProtectionCoverage  # noqa: E402
from model.twin_events import TwinCoverage  # noqa: E402

Coverage = TransferCoverage | HoldingCoverage | TwinCoverage | ProtectionCoverage


def replay(program: str, entries: list[dict]) -> tuple[list[str], str]:
    """Each entry's result with the positions after it, by the state machine; and what it complained about."""
    lines = [json.dumps({k: v for k, v in entry.items() if k != "result"}) for entry in entries]
    done = subprocess.run(
        [program, "--positions-each", "--attendance", "--deadlines", "--bulletins", "--due-each",
         "--check", "--try-due"],
        input="\n".join(lines) + "\n",
        capture_output=True,
        text=True,
        check=False,
    )
    return done.stdout.split("\n\n")[:-1], done.stderr.strip() or f"exit {done.returncode}"


def first_difference(expected: str, found: str) -> str:
    """The first line that differs, both sides."""
    pairs = itertools.zip_longest(expected.split("\n"), found.split("\n"), fillvalue="(nothing)")
    return next((f"  model:   {left}\n  machine: {right}" for left, right in pairs if left != right), "")


def comparable(model: Model, block: str) -> str:
    """Returns what kz_replay printed for an entry, with the due entries in the form that the model gives them."""
    result, due, *rest = block.split("\n")
    return "\n".join([result, " ".join(["due", *first_of_each_queue(model, due.split()[1:])]), *rest])


def run(options: argparse.Namespace, seed: int, coverage: Coverage) -> str | None:
    """Replays one history. Returns the first difference, or None."""
    entries = list(generate(seed, options.entries, seed % 2 == 1, options.transfers, options.renewals, options.twins,
                            options.protection))
    blocks, complaint = replay(options.program, entries)
    model = Model()
    for number, entry in enumerate(entries):
        result = coverage.apply(model, entry) if options.reach_all else model.apply(entry)
        expected = "\n".join([result, " ".join(["due", *due_entries(model)]), *model.positions(), *model.attendance(),
                              *deadlines.csv_lines(model.state), *bulletins.csv_lines(model.state)])
        found = comparable(model, blocks[number]) if number < len(blocks) else complaint
        if expected != found:
            shown = json.dumps(entry, ensure_ascii=False)
            return f"seed {seed}, entry {number + 1}: {shown}\n{first_difference(expected, found)}"
    return None if len(blocks) == len(entries) and complaint == "exit 0" else f"seed {seed}: {complaint}"


def main() -> int:
    """Runs the seeds until one fails."""
    parser = argparse.ArgumentParser(description="Compares the state machine with the naive model.")
    parser.add_argument("program", help="kz_replay")
    parser.add_argument("--seeds", type=int, default=60)
    parser.add_argument("--from", type=int, default=1, dest="first")
    parser.add_argument("--entries", type=int, default=400)
    parser.add_argument("--transfers", action="store_true", help="histories that reach version 5 of the rules")
    parser.add_argument("--renewals", action="store_true", help="histories that reach versions 6 and 7 of the rules")
    parser.add_argument("--twins", action="store_true", help="histories that reach version 8 of the rules")
    parser.add_argument("--protection", action="store_true", help="histories that reach version 9 of the rules")
    parser.add_argument("--reach-all", action="store_true", help="fail if a result or event of that version is not reached")
    options = parser.parse_args()

    coverage = (ProtectionCoverage() if options.protection else TwinCoverage() if options.twins
                else HoldingCoverage() if options.renewals else TransferCoverage())
    for seed in range(options.first, options.first + options.seeds):
        difference = run(options, seed, coverage)
        if difference is not None:
            print(difference)
            return 1
    if options.reach_all and coverage.missing:
        print("no history reached:", *sorted(coverage.missing), sep="\n  ")
        return 1
    print(f"{options.seeds} histories of {options.entries} entries: equal")
    return 0


if __name__ == "__main__":
    sys.exit(main())
