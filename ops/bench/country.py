#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures a whole country on one cluster, and prints a Markdown table with a column for each scale.

rows:
  write            an application through an otherwise idle gateway, while each of three nodes leads
  open-pages       the gateway's CPU time while pages of free places are open all over the country
  first-view       the bytes that Chromium loads for a family's first view of a page
  morning-gateway  the longest wait of an application in the evening and the morning, 10 s after a restart
  steps            the longest time for which one request keeps a restarted gateway from serving the others
  resources        a gateway's first start, memory and disk space, after a week of work
  audit            `verify`, `findings` and `tables`, after a week of work; needs GNU time
"""
from __future__ import annotations

import argparse
import sys

import aged_audit
import aged_servers
import country_serving
import country_steps
import table

WORK_DAYS = 7
MEASUREMENTS = {
    "write": country_serving.quiet_write,
    "open-pages": country_serving.open_pages,
    "first-view": country_serving.first_view,
    "morning-gateway": country_serving.morning_gateway,
    "steps": country_steps.longest_steps,
    "resources": lambda store, scale: aged_servers.resources(store, store.country(scale, WORK_DAYS)),
    "audit": lambda store, scale: aged_audit.commands(store, store.country(scale, WORK_DAYS)),
}
SCALE_MIN, SCALE_MAX = 0.005, 10


def parse_scales(text: str) -> list[float]:
    try:
        scales = [float(word) for word in text.split(",")]
    except ValueError:
        scales = []
    if not scales or not all(SCALE_MIN <= scale <= SCALE_MAX for scale in scales):
        raise argparse.ArgumentTypeError(f'each scale must be a number from {SCALE_MIN} to {SCALE_MAX}, not "{text}"')
    return list(dict.fromkeys(scales))


def main() -> int:
    parser = table.make_parser(__doc__, MEASUREMENTS)
    parser.add_argument("--scales", type=parse_scales, default=[0.1, 1], metavar="SCALE,…",
                        help="Sizes of the country to measure, relative to Kazakhstan (default: 0.1,1).")
    options = parser.parse_args()
    return table.run(options, MEASUREMENTS, {f"Scale {scale:g}": scale for scale in options.scales})


if __name__ == "__main__":
    sys.exit(main())
