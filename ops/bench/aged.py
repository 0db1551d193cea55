#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures what people wait for as a ledger ages, and prints a Markdown table with a column for each age.

The town has 8,000 waiting children, and the city has 100,000. Generating the ledgers takes several minutes.

rows:
  audit      `verify`, `findings` and `tables`; needs GNU time
  reads      the pages of families and staff at a gateway that has just restarted, and the auditor's download
  feeds      a territory's feed of changes, over HTTP and in Python, and its stream of events
  listings   the largest queue through `kezek` and over HTTP, and all applications of the territory
  restarts   a restart of the gateway and of the notifier
  resources  a gateway's first start, memory and disk space
  recovery   a new node and a restore
  rewind     a restore to an earlier entry that voids family codes, and the servers' work after it
"""
from __future__ import annotations

import functools
import pathlib
import sys
from collections.abc import Callable

import aged_audit
import aged_feeds
import aged_listings
import aged_reads
import aged_servers
import table
from country_store import AGES, Age, Store

MEASUREMENTS = {
    "audit": aged_audit.commands,
    "reads": aged_reads.reads,
    "feeds": aged_feeds.feeds,
    "listings": aged_listings.listings,
    "restarts": aged_servers.restarts,
    "resources": aged_servers.resources,
    "recovery": aged_servers.recovery,
    "rewind": aged_servers.rewind,
}


def at_age(measurement: Callable[[Store, pathlib.Path], table.Rows]) -> Callable[[Store, Age], table.Rows]:
    return lambda store, age: measurement(store, store.town(age))


def main() -> int:
    parser = table.make_parser(__doc__, MEASUREMENTS)
    parser.add_argument("--ages", type=functools.partial(table.parse_names, AGES), default=list(AGES), metavar="AGE,…",
                        help=f"Ledgers to measure, with their age in weeks or years (default: {','.join(AGES)}).")
    options = parser.parse_args()
    return table.run(options, {name: at_age(measurement) for name, measurement in MEASUREMENTS.items()},
                     {name: AGES[name] for name in options.ages})


if __name__ == "__main__":
    sys.exit(main())
