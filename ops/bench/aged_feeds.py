# SPDX-License-Identifier: Apache-2.0
"""Measures a territory's feed: a page at three depths of the ledger, and a new reader's present rows."""
from __future__ import annotations

import json
import pathlib
import statistics
import time
from collections.abc import Iterator

from country_site import Site, device
from country_store import Store
from table import Rows

DEPTHS = ("first", "middle", "last")


def loop_s(site: Site) -> float:
    """Returns the CPU time of the gateway's event loop, which is its main thread."""
    return int(pathlib.Path(f"/proc/{site.gateway.pid}/schedstat").read_text().split()[0]) / 1e9


def read_pages(site: Site, staff: device.Device, query: str) -> Iterator[tuple[int, float, float]]:
    """Yields each page's number of rows, its response time, and its CPU time on the gateway's loop."""
    connection, has_more = site.connect(), True
    while has_more:
        path = f"/api/v1/territories/1/changes?{query}"
        headers = staff.authorize("GET", path)
        used_s, begun = loop_s(site), time.monotonic()
        connection.request("GET", path, headers=headers)
        response = connection.getresponse()
        text = response.read()
        times_s = time.monotonic() - begun, loop_s(site) - used_s
        if response.status != 200:
            raise RuntimeError(f"{path} got the status {response.status}")
        page = json.loads(text)
        yield len(page["changes"]), *times_s
        query, has_more = f"after={page['next']}", page["more"]


def feeds(store: Store, ledger: pathlib.Path) -> Rows:
    with store.site(ledger) as site:
        site.resume_nodes()
        staff = site.add_staff()
        site.start_gateway()
        site.restart_gateway()
        history = list(read_pages(site, staff, "after=0"))
        yield "Changes", f"{sum(count for count, _, _ in history):,}"
        for number, depth in enumerate(DEPTHS):
            third = history[number * len(history) // 3:(number + 1) * len(history) // 3]
            yield f"A page in the {depth} third", f"{statistics.median(page[1] for page in third) * 1000:.1f} ms"
        present = list(read_pages(site, staff, "limit=1000"))
        counts, times_s, _ = zip(*present)
        yield "The present rows", f"{sum(counts):,} in {len(present)} requests and {sum(times_s):.2f} s"
        yield "The loop's most CPU time for one page", f"{max(page[2] for page in history + present) * 1000:.1f} ms"
