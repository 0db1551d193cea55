# SPDX-License-Identifier: Apache-2.0
"""The options and the Markdown table that country.py and aged.py share."""
from __future__ import annotations

import argparse
import functools
import re
import signal
import sys
import traceback
from collections.abc import Callable, Collection, Iterator, Mapping
from typing import TypeVar

import nodes
from country_store import Store, add_ledgers_option

Rows = Iterator[tuple[str, str]]
"""The rows of one column, as pairs of title and figure."""
Subject = TypeVar("Subject")
NUMBER = re.compile(r"\d(?:[\d,.]*\d)?")
EPILOG = """\
With several rounds, a figure is their median, with the lowest and the highest in parentheses. The exit code is 1 if a
measurement failed, and the other rows are still measured."""


def parse_names(known: Collection[str], text: str) -> list[str]:
    if unknown := [name for name in text.split(",") if name not in known]:
        raise argparse.ArgumentTypeError(f'"{unknown[0]}" is unknown; choose from {", ".join(known)}')
    return text.split(",")


def parse_rounds(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f'it must be a number of at least 1, not "{text}"')
    return int(text)


def make_parser(description: str | None, rows: Collection[str]) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, epilog=EPILOG,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=nodes.existing_build, default=nodes.RELEASE, metavar="DIR",
                        help="Build directory with bin/ and portal/ (default: build/release, which is built first).")
    parser.add_argument("--only", type=functools.partial(parse_names, rows), default=list(rows), metavar="ROW,…",
                        help="Rows to measure, from the list above (default: all).")
    add_ledgers_option(parser)
    nodes.add_baseline_option(parser)
    parser.add_argument("--rounds", type=parse_rounds, default=1, metavar="N",
                        help="Number of times that each measurement is repeated (default: %(default)s).")
    return parser


def print_row(*cells: str) -> None:
    print("|", " | ".join(cells), "|", flush=True)


def summarize(figures: list[str]) -> str:
    """Replaces each number in a row's figure with its median and its range over the rounds."""
    if len({NUMBER.sub("", figure) for figure in figures}) > 1:
        return "; ".join(figures)
    columns = zip(*map(NUMBER.findall, figures), strict=True)

    def spread(_: re.Match[str]) -> str:
        values: list[str] = sorted(next(columns), key=lambda text: float(text.replace(",", "")))
        return values[0] if values[0] == values[-1] else f"{values[len(values) // 2]} ({values[0]} to {values[-1]})"
    return NUMBER.sub(spread, figures[0])


def measure(name: str, columns: Mapping[str, Callable[[], Rows]], rounds: int) -> bool:
    """Measures the columns in turn, and prints the rows of one measurement. Returns whether every run succeeded."""
    rows: dict[str, dict[str, list[str]]] = {}
    failed = set()
    for column in list(columns) * rounds:
        try:
            for title, figure in columns[column]():
                rows.setdefault(title, {}).setdefault(column, []).append(figure)
        except Exception:
            print(f"{name} failed ({column}):\n{traceback.format_exc()}", file=sys.stderr, flush=True)
            failed.add(column)
    for title, figures in (rows or {name: {}}).items():
        print_row(title, *("failed" if column in failed else summarize(figures[column]) for column in columns))
    return not failed


def run(options: argparse.Namespace, measurements: Mapping[str, Callable[[Store, Subject], Rows]],
        subjects: Mapping[str, Subject]) -> int:
    """Prints a column for each of the subjects and each build. Returns the exit code."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    build = nodes.programs(str(options.build))
    stores = {"": Store(build, options.ledgers)}
    if options.baseline:
        stores[", baseline"] = Store(build, options.ledgers, options.baseline)
    columns = {title + suffix: (store, subject)
               for title, subject in subjects.items() for suffix, store in stores.items()}
    print_row("Measurement", *columns)
    print_row(*["---"] * (len(columns) + 1))
    succeeded = True
    try:
        for name in options.only:
            runs = {title: functools.partial(measurements[name], *column) for title, column in columns.items()}
            succeeded &= measure(name, runs, options.rounds)
    except KeyboardInterrupt:
        return 130
    return 0 if succeeded else 1
