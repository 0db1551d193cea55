# SPDX-License-Identifier: Apache-2.0
"""Measures for how long one request keeps a gateway from serving the others, for the benchmark in country.py.

A gateway that has just restarted gets every kind of read, one at a time, about the country's largest city on the
morning of its calls. Meanwhile a second client requests /livez without a pause. Its longest wait is an upper bound for
the longest step of the event loop.
"""
from __future__ import annotations

import concurrent.futures
import http.client
import json
import pathlib
import sys
import time
from collections.abc import Iterator

import country_ledger
from country_serving import EVENING, MORNING
from country_site import BIRTH_YEAR, Site, cluster, device, portal
from country_store import Store
from table import Rows

OPENAPI = pathlib.Path(__file__).resolve().parents[2] / "client/services/gateway/openapi.json"
SLOWEST_SHOWN = 5
RETRY_PAUSES_S = (0, 2, 10)
"""A gateway may refuse a costly read that closely follows other work."""
QUERIES = {
    "/api/v1/territories": ["lang=kk", "lang=ru", "lang=en"],
    "/api/v1/territories/search": ["text=aksai", "text=a&limit=100", "text=karabulak+raion+aktobe+oblast+abai", ""],
    "/api/v1/territories/{t}/joining": ["birth_year={year}&kind=ordinary&category=general&date=2026-01-01"],
    "/api/v1/territories/{t}/demand": ["birth_year={year}"],
    "/api/v1/territories/{t}/applications": ["", "ended=true"],
    "/api/v1/queues/{t}/{year}/{kind}": ["limit=1000", "as=csv", "as=csv&lang=kk"],
    "/api/v1/bulletins": ["territory=1"],
    "/api/v1/applications/{n}/changes": ["from=all"],
    "/api/v1/actors": ["", "limit=1000", "text=balapan&merge_sections=true&limit=50"],
    "/api/v1/events": ["territory=1"],
}
"""The queries of the paths that need one, or whose cost depends on it."""
OTHER_SERVICES = ("/addresses", "/decisions", "/contacts", "/looks", "/witnessed/")
"""These routes need a notifier or a witness."""
GROUPS = {"the list of territories": "/territories?", "a search for a territory": "/territories/search",
          "the country's overview": "/v1/overview", "any other read": ""}
"""The rows of the table. A request belongs to the first one whose text is a part of its path."""

Request = tuple[str, object]
"""A path with its query, and the body of a POST or None."""


def list_requests(application: int, year: int = BIRTH_YEAR) -> Iterator[Request]:
    values = {"t": 1, "k": 1, "n": application, "year": year, "kind": "ordinary", "lang": "kk", "key": "1" * 32,
              "old": 1, "new": application}
    for path, operations in json.loads(OPENAPI.read_text())["paths"].items():
        if "get" in operations and not any(part in path for part in OTHER_SERVICES):
            for query in QUERIES.get(path, [""]):
                tile = "000" if "entries" in path else "0/000"
                yield f"{path}?{query}".format(tile=tile, **values).rstrip("?"), None
    yield "/api/v1/applications/find", {"secret_hash": portal.Code(country_ledger.code_of(application)).hash}
    yield "/api/v1/applications/search", {"iin": portal.iin(1)}
    yield "/api/v1/kindergartens/1/search", {"iin": portal.iin(1)}
    yield "/api/v1/territories/1/known", {"after": 0}
    yield "/api/v1/territories/1/known", {"child": [f"{number:032x}" for number in range(1000)]}


def fetch(connection: http.client.HTTPConnection, request: Request, headers: dict[str, str]) -> int:
    """Returns the response's status. An event stream is read up to its first list."""
    path, body = request
    connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body), headers)
    with connection.getresponse() as response:
        if response.headers["Content-Type"] == "text/event-stream":
            next(line for line in response if line.startswith(b"event: list"))
        else:
            response.read()
        return response.status


def longest_wait_beside(site: Site, request: Request, headers: dict[str, str]) -> tuple[int, float]:
    """Returns the request's status, and the longest time in milliseconds that /livez took meanwhile."""
    other, longest_s = site.connect(), 0.0
    with concurrent.futures.ThreadPoolExecutor() as pool:
        status = pool.submit(fetch, site.connect(), request, headers)
        is_last = False
        while not is_last:
            is_last, begun = status.done(), time.monotonic()
            fetch(other, ("/livez", None), {"X-Real-IP": "another visitor"})
            longest_s = max(longest_s, time.monotonic() - begun)
    return status.result(), longest_s * 1000


def measure_requests(site: Site, staff: device.Device) -> dict[str, float]:
    queue = f"/api/v1/queues/1/{BIRTH_YEAR}/ordinary"
    count = cluster.wait_for(lambda: json.loads(site.get(queue)[1]).get("count"), what="the queue")
    rows = cluster.wait_for(lambda: json.loads(site.get(f"{queue}?first={count}")[1]).get("rows"), what="its last page")
    application = rows[0]["application"]
    # A restarted gateway offers proofs once it has checked the last checkpoint's positions.
    cluster.wait_for(lambda: site.get(f"/api/v1/applications/{application}/proof")[0] != 503, what="a proof")
    waits: dict[str, float] = {}
    for path, body in list_requests(application):
        method = "GET" if body is None else "POST"
        for pause_s in RETRY_PAUSES_S:
            time.sleep(pause_s)
            status, wait_ms = longest_wait_beside(site, (path, body), staff.authorize(method, path, body=body))
            if status != 503:
                break
        if status not in (200, 404):  # The searches and the request id match nothing.
            raise RuntimeError(f"{method} {path} got the status {status}")
        waits[path] = max(wait_ms, waits.get(path, 0))
    return waits


def longest_steps(store: Store, scale: float) -> Rows:
    with store.site(store.country(scale)) as site:
        for instant in (EVENING, MORNING):
            site.start_nodes(instant)
            site.wait_for_checkpoint()
        staff = site.add_staff()
        options = ("--pages", store.build / "portal", "--open-entries")
        site.start_gateway(*options)
        site.restart_gateway(*options)
        waits = measure_requests(site, staff)
    for path in sorted(waits, key=waits.__getitem__, reverse=True)[:SLOWEST_SHOWN]:
        print(f"{waits[path]:.0f} ms beside {path}", file=sys.stderr)
    for title, part in GROUPS.items():
        longest_ms = max(waits.pop(path) for path in list(waits) if part in path)
        yield f"Longest step of the gateway for {title}", f"{longest_ms:.0f} ms"
