# SPDX-License-Identifier: Apache-2.0
"""Measures whole listings: the largest queue through each interface, and the territory's applications."""
from __future__ import annotations

import json
import pathlib
import time
from collections.abc import Callable

from aged_reads import choose_family, read_list
from country_site import Site
from country_steps import fetch
from country_store import Store
from table import Rows

APPLICATIONS = "/api/v1/territories/1/applications?limit=1000"


def print_queue(site: Site, year: int, *options: object) -> str:
    return site.kezek("auditor", "queue", "--territory", 1, "--birth-year", year, "--kind", "ordinary", *options)


def listings(store: Store, ledger: pathlib.Path) -> Rows:
    with store.site(ledger) as site:
        site.resume_nodes()
        staff = site.add_staff()
        site.start_gateway()
        _, year = choose_family(site)
        queue = f"/api/v1/queues/1/{year}/ordinary"
        yield "Children in the largest queue", f"{json.loads(site.get(queue)[1])['count']:,}"
        readers: dict[str, Callable[[], object]] = {
            "`kezek queue`, its first row": lambda: print_queue(site, year, "--count", 1),
            "`kezek queue -o jsonl`": lambda: print_queue(site, year, "-o", "jsonl"),
            "The queue over HTTP, as CSV": lambda: fetch(site.connect(), (f"{queue}?as=csv", None), {}),
            "The same in JSON pages": lambda: read_list(site, staff, f"{queue}?limit=1000"),
            "The territory's applications": lambda: read_list(site, staff, APPLICATIONS),
        }
        for title, read in readers.items():
            begun = time.monotonic()
            read()
            yield title, f"{(time.monotonic() - begun) * 1000:,.0f} ms"
