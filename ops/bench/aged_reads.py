# SPDX-License-Identifier: Apache-2.0
"""Measures how long families, staff and auditors wait for a gateway that has just restarted, and so has no cache.

The family is the one that has waited longest in the largest queue.
"""
from __future__ import annotations

import json
import pathlib
import sys
import time

from country_site import Site, cluster, device, run
from country_steps import RETRY_PAUSES_S, SLOWEST_SHOWN, Request, fetch, list_requests
from country_store import Store
from table import Rows

GROUPS = {"A family's history": "/changes", "A later proof": "/proof", "Its past places": "/forecast",
          "The overview": "/overview", "The slowest of all other reads": ""}
"""The rows of the table. A request belongs to the first one whose text is a part of its path."""
WORK_LISTS = ("work", "work/irregular", "work/lapses")


def time_request(site: Site, staff: device.Device, request: Request) -> float:
    path, body = request
    for pause_s in RETRY_PAUSES_S:
        time.sleep(pause_s)
        headers = staff.authorize("GET" if body is None else "POST", path, body=body)
        begun = time.monotonic()
        if (status := fetch(site.connect(), request, headers)) in (200, 404):
            return time.monotonic() - begun
    raise RuntimeError(f"{path} got the status {status}")


def read_list(site: Site, staff: device.Device, first: str) -> int:
    """Reads all pages of a list, as the portal does. The path `first` ends with its query. Returns their number."""
    connection, path, pages = site.connect(), first, 0
    while True:
        connection.request("GET", path, headers=staff.authorize("GET", path))
        response = connection.getresponse()
        page = json.loads(response.read())
        if response.status != 200:
            raise RuntimeError(f"{path} got the status {response.status}")
        path, pages = f"{first}&cursor={page['next']}", pages + 1
        if page["next"] is None:
            return pages


def read_work_list(site: Site, staff: device.Device) -> int:
    return sum(read_list(site, staff, f"/api/v1/territories/1/{name}?limit=1000") for name in WORK_LISTS)


def choose_family(site: Site) -> tuple[int, int]:
    """Returns the application, and the birth year of its queue."""
    queues = json.loads(site.get("/api/v1/territories/1/queues")[1])["queues"]
    year = max(queues, key=lambda queue: int(queue["count"]))["birth_year"]
    rows = json.loads(site.get(f"/api/v1/queues/1/{year}/ordinary")[1])["rows"]
    return min(row["application"] for row in rows), year


def reads(store: Store, ledger: pathlib.Path) -> Rows:
    with store.site(ledger) as site:
        site.resume_nodes(days_later=1)  # A city signs positions only after a morning or an evening.
        staff = site.add_staff()
        options = ("--pages", store.build / "portal", "--open-entries")
        site.start_gateway(*options)
        application, year = choose_family(site)
        site.restart_gateway(*options)
        begun = time.monotonic()
        cluster.wait_for(lambda: site.get(f"/api/v1/applications/{application}/proof")[0] == 200, what="a proof")
        yield "The first proof after the restart", f"{(time.monotonic() - begun) * 1000:,.0f} ms"

        begun = time.monotonic()
        pages = read_work_list(site, staff)
        yield "The whole work list", f"{(time.monotonic() - begun) * 1000:,.0f} ms in {pages} requests"
        times_s = {request[0]: time_request(site, staff, request) for request in list_requests(application, year)}
        for path in sorted(times_s, key=times_s.__getitem__, reverse=True)[:SLOWEST_SHOWN]:
            print(f"{times_s[path] * 1000:.0f} ms for {path}", file=sys.stderr)
        for title, part in GROUPS.items():
            yield title, f"{max(times_s.pop(path) for path in list(times_s) if part in path) * 1000:,.0f} ms"

        begun, file = time.monotonic(), site.directory / "download.ledger"
        run(site.program("kezek-audit"), "fetch", "--from", f"http://127.0.0.1:{site.port}", "--out", file,
            "--key", site.directory / "auditor/kezek/key")
        yield "The auditor's download", f"{time.monotonic() - begun:.2f} s for {file.stat().st_size / 1e6:,.0f} MB"
