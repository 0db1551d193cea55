#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures a whole country on one cluster, and prints a Markdown table with a column for each scale.

rows:
  write            an application through an otherwise idle gateway, while each of three nodes leads
  open-pages       the gateway's CPU time while pages of free places are open all over the country
  first-view       the bytes that Chromium loads for a family's first view of a page
  morning          the longest wait of an application at three nodes, while they assign the country's places
  morning-gateway  the same through a gateway, and in the evening too; all processes restart 10 s before each
  steps            the longest time for which one request keeps a restarted gateway from serving the others
  imported         `verify`, a gateway's first start, memory and disk space, for the country as it was imported
  year             the same after a year without activity; building that ledger takes over 5 minutes
  large            the same with further applications, up to 10 million entries times the scale
  findings         `findings` and `verify`, for the imported country and after four weeks of work; needs GNU time

With several rounds, a figure is their median, with the lowest and the highest in parentheses. The exit code is 1 if a
measurement failed, and the other rows are still measured.
"""
from __future__ import annotations

import argparse
import pathlib
import re
import signal
import sys
import traceback

import country_findings
import country_replay
import country_serving
import country_steps
import nodes
from country_store import Store

MEASUREMENTS = {
    "write": country_serving.quiet_write,
    "open-pages": country_serving.open_pages,
    "first-view": country_serving.first_view,
    "morning": country_serving.morning,
    "morning-gateway": country_serving.morning_gateway,
    "steps": country_steps.longest_steps,
    "imported": country_replay.imported,
    "year": country_replay.idle_year,
    "large": country_replay.large,
    "findings": country_findings.compare,
}
SCALE_MIN, SCALE_MAX = 0.005, 10
NUMBER = re.compile(r"\d(?:[\d,.]*\d)?")


def parse_rows(text: str) -> list[str]:
    if unknown := [name for name in text.split(",") if name not in MEASUREMENTS]:
        raise argparse.ArgumentTypeError(f'there is no row "{unknown[0]}"; choose from {", ".join(MEASUREMENTS)}')
    return text.split(",")


def parse_scales(text: str) -> list[float]:
    try:
        scales = [float(word) for word in text.split(",")]
    except ValueError:
        scales = []
    if not scales or not all(SCALE_MIN <= scale <= SCALE_MAX for scale in scales):
        raise argparse.ArgumentTypeError(f'each scale must be a number from {SCALE_MIN} to {SCALE_MAX}, not "{text}"')
    return list(dict.fromkeys(scales))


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


def measure(name: str, columns: dict[str, tuple[Store, float]], rounds: int) -> bool:
    """Measures the columns in turn, and prints the rows of one measurement. Returns whether every run succeeded."""
    rows: dict[str, dict[str, list[str]]] = {}
    failed = set()
    for column in list(columns) * rounds:
        try:
            for title, figure in MEASUREMENTS[name](*columns[column]):
                rows.setdefault(title, {}).setdefault(column, []).append(figure)
        except Exception:
            print(f"{name} failed ({column}):\n{traceback.format_exc()}", file=sys.stderr, flush=True)
            failed.add(column)
    for title, figures in (rows or {name: {}}).items():
        print_row(title, *("failed" if column in failed else summarize(figures[column]) for column in columns))
    return not failed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=nodes.RELEASE, metavar="DIR",
                        help="Build directory with bin/ and portal/ (default: build/release, which is built first).")
    parser.add_argument("--only", type=parse_rows, default=list(MEASUREMENTS), metavar="ROW,…",
                        help="Rows to measure, from the list above (default: all).")
    parser.add_argument("--scales", type=parse_scales, default=[0.1, 1], metavar="SCALE,…",
                        help="Sizes of the country to measure, relative to Kazakhstan (default: 0.1,1).")
    parser.add_argument("--ledgers", type=pathlib.Path, default=nodes.ROOT / "build/country", metavar="DIR",
                        help="Directory that keeps generated ledgers between runs (default: build/country).")
    nodes.add_baseline_option(parser)
    parser.add_argument("--rounds", type=int, default=1, metavar="N",
                        help="Number of times that each measurement is repeated (default: %(default)s).")
    options = parser.parse_args()
    if options.rounds < 1:
        parser.error(f"--rounds must be at least 1, not {options.rounds}")
    build = nodes.programs(str(options.build))
    if not (build / "bin/kezekd").exists():
        parser.error(f"--build must name a directory that has bin/kezekd, but {build} has none")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    stores = {"Scale": Store(build, options.ledgers.resolve())}
    if options.baseline:  # An earlier version may be unable to read this version's ledgers.
        stores["Baseline at scale"] = Store(options.baseline, options.ledgers.resolve() / "baseline")
    for store in stores.values() if "year" in options.only else ():
        store.idle_years(options.scales)
    columns = {f"{name} {scale:g}": (store, scale) for scale in options.scales for name, store in stores.items()}
    print_row("Measurement", *columns)
    print_row(*["---"] * (len(columns) + 1))
    return 0 if all([measure(name, columns, options.rounds) for name in options.only]) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
