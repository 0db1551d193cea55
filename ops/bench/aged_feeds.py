# SPDX-License-Identifier: Apache-2.0
"""Measures a territory's feed: a page at three depths of the ledger, its whole history, and the present rows."""
from __future__ import annotations

import json
import pathlib
import statistics
import sys
import time
from collections.abc import Iterator

from country_site import Site, device
from country_store import Store
from nodes import ROOT
from table import Rows

sys.path.insert(0, str(ROOT / "client/python"))

import kezek  # noqa: E402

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


def time_python_client(site: Site) -> float:
    """Returns the seconds in which the Python package reads the whole history."""
    client = kezek.Staff(f"http://127.0.0.1:{site.port}", kezek.Key(site.directory / "auditor/kezek/key"))
    begun = time.monotonic()
    page = client.territory_changes(1, "0")
    while page.more:
        page = client.territory_changes(1, page.next)
    return time.monotonic() - begun


def time_events(site: Site) -> float:
    """Returns the seconds until a stream has sent all entries."""
    last = f"id: {site.gateway_metric('applied_index')}@".encode()
    connection, text, begun = site.connect(), b"", time.monotonic()
    connection.request("GET", "/api/v1/events?from=1&ids=timed")
    with connection.getresponse() as response:
        while last not in text:
            if not (chunk := response.read1()):
                raise RuntimeError("the stream of events ended early")
            text = text[-len(last):] + chunk
    return time.monotonic() - begun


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
        yield "The whole history, without parsing it", f"{sum(page[1] for page in history) * 1000:,.0f} ms"
        yield "The same in the Python package", f"{time_python_client(site) * 1000:,.0f} ms"
        yield "All entries as events", f"{time_events(site) * 1000:,.0f} ms"
        present = list(read_pages(site, staff, "limit=1000"))
        counts, times_s, _ = zip(*present)
        yield "The present rows", f"{sum(counts):,} in {len(present)} requests and {sum(times_s):.2f} s"
        yield "The loop's most CPU time for one page", f"{max(page[2] for page in history + present) * 1000:.1f} ms"
