#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures a whole country on one cluster, and prints a Markdown table with a column for each scale.

rows:
  write            an application through an otherwise idle gateway, while each of three nodes leads
  open-pages       the gateway's CPU time while pages of free places are open all over the country
  first-view       the bytes that Chromium loads for a family's first view of a page
  morning          the longest wait of an application at three nodes, while they assign the country's places
  morning-gateway  the same through a gateway
  imported         `verify`, a gateway's first start, memory and disk space, for the country as it was imported
  year             the same after a year without activity; building that ledger takes over 5 minutes
  large            the same with further applications, up to 10 million entries times the scale
  findings         `findings` and `verify`, for the imported country and after four weeks of work; needs GNU time

Figures are only printed. The exit code is 1 if a measurement failed, and the other rows are still measured.
"""
from __future__ import annotations

import argparse
import pathlib
import signal
import sys
import traceback

import country_findings
import country_replay
import country_serving
import nodes
from country_store import Store

MEASUREMENTS = {
    "write": country_serving.quiet_write,
    "open-pages": country_serving.open_pages,
    "first-view": country_serving.first_view,
    "morning": country_serving.morning,
    "morning-gateway": country_serving.morning_gateway,
    "imported": country_replay.imported,
    "year": country_replay.idle_year,
    "large": country_replay.large,
    "findings": country_findings.compare,
}
SCALE_MIN, SCALE_MAX = 0.005, 10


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


def measure(store: Store, name: str, scales: list[float]) -> bool:
    """Prints the rows of one measurement. Returns whether it succeeded at every scale."""
    rows: dict[str, dict[float, str]] = {}
    has_succeeded = True
    for scale in scales:
        try:
            for title, figure in MEASUREMENTS[name](store, scale):
                rows.setdefault(title, {})[scale] = figure
        except Exception:
            print(f"{name} failed at scale {scale:g}:\n{traceback.format_exc()}", file=sys.stderr, flush=True)
            has_succeeded = False
    for title, figures in (rows or {name: {}}).items():
        print_row(title, *(figures.get(scale, "failed") for scale in scales))
    return has_succeeded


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
    options = parser.parse_args()
    build = nodes.programs(str(options.build))
    if not (build / "bin/kezekd").exists():
        parser.error(f"--build must name a directory that has bin/kezekd, but {build} has none")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    store = Store(build, options.ledgers.resolve())
    if "year" in options.only:
        store.idle_years(options.scales)
    print_row("Measurement", *(f"Scale {scale:g}" for scale in options.scales))
    print_row(*["---"] * (len(options.scales) + 1))
    return 0 if all([measure(store, name, options.scales) for name in options.only]) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
