# SPDX-License-Identifier: Apache-2.0
"""The measurements of country.py that families notice: the latency of writes, open pages and first views.

Each function takes the store of ledgers and a scale, and yields the rows of one column as pairs of title and figure.
"""
from __future__ import annotations

import contextlib
import itertools
import json
import pathlib
import random
import selectors
import socket
import statistics
import time
from collections.abc import Iterator

import country_ledger
from country_site import BIRTH_YEAR, Site, cpu_seconds, portal, run
from country_store import Store
from table import Rows

EVENING, MORNING = "2026-09-01T18:00:00+05:00", "2026-09-02T07:00:00+05:00"
QUIET_WRITE_COUNT = 21
QUIET_PAUSE_S = (0.1, 0.2)
"""The pause is random, so that the writes fall on all phases of the leader's heartbeat."""
BEFORE_HOUR_S, AFTER_HOUR_S_MAX = 10, 30
"""The time for a restart before the evening or the morning, and the time that its entries may take."""
CHECKPOINT_S = 5
"""Applications continue for this long after those entries, so that they also meet the checkpoint of the positions."""
DUE_POLL_S = 0.2
MORNING_WRITES_PER_S = 200
PAGE_COUNT, OPEN_PAGES_S, OPEN_PAGES_WRITES_PER_S = 2000, 10, 10
SILENCE_S = 1.5
"""The gateway sends changed lists once a second, so after a longer silence it has sent them all."""


def draw_territories(scale: float, count: int) -> list[int]:
    """Draws territories in proportion to their waiting children."""
    territories = country_ledger.plan(scale)
    return random.Random(1).choices([territory.number for territory in territories],
                                    [territory.children for territory in territories], k=count)


def quiet_write(store: Store, scale: float) -> Rows:
    medians = []
    with store.site(store.country(scale), 3) as site:
        site.start_nodes()
        site.start_gateway()
        for node in site.nodes:
            if not node.is_leader():
                site.kezek("operator", "leader", "move", node.number)
            connection, times = site.connect(), []
            for territory in draw_territories(scale, QUIET_WRITE_COUNT):
                time.sleep(random.uniform(*QUIET_PAUSE_S))
                times.append(site.apply(connection, territory)[1])
            if not node.is_leader():
                raise RuntimeError(f"node {node.number} lost the leadership during the measurement")
            medians.append(statistics.median(times))
    yield "A write through a quiet gateway while node 1, 2 or 3 leads, median", \
        ", ".join(f"{median:.1f}" for median in medians) + " ms"


# ---- The evening and the morning ----

@contextlib.contextmanager
def restarted_before(site: Site, instant: str) -> Iterator[float]:
    """Restarts the nodes and any gateway shortly before the instant, and yields it on the scale of time.monotonic()."""
    hour = site.start_nodes(instant, delay_s=BEFORE_HOUR_S)
    if "gateway" in site.processes:
        site.restart_gateway()
    if time.monotonic() > hour - 1:
        raise RuntimeError(f"the restart took more than {BEFORE_HOUR_S - 1} s; measure on a quieter machine")
    time.sleep(hour - 1 - time.monotonic())
    term = site.metric("term")
    yield hour
    if site.metric("term") != term:
        raise RuntimeError(f"the entries of {instant} caused an election")


def apply_around(site: Site, hour: float, territories: list[int]) -> tuple[float, float]:
    """Returns the longest wait in milliseconds, and the seconds after the hour for which entries were due."""
    connection, longest_ms = site.connect(), 0.0
    polled, is_due = hour, True
    for territory in itertools.cycle(territories):
        longest_ms = max(longest_ms, site.apply(connection, territory)[1])
        time.sleep(1 / MORNING_WRITES_PER_S)
        now = time.monotonic()
        if is_due and now > hour + AFTER_HOUR_S_MAX:
            raise RuntimeError(f"the scheduled entries took more than {AFTER_HOUR_S_MAX} s")
        if is_due and now > polled + DUE_POLL_S:
            polled, is_due = now, bool(site.metric("due"))
        if now > polled + CHECKPOINT_S:
            break
    return longest_ms, polled - hour


def morning_gateway(store: Store, scale: float) -> Rows:
    territories = draw_territories(scale, AFTER_HOUR_S_MAX * MORNING_WRITES_PER_S)
    with store.site(store.country(scale), 3) as site:
        site.start_nodes()
        site.wait_for_checkpoint()
        site.start_gateway()
        for name, instant in (("evening", EVENING), ("morning", MORNING)):
            with restarted_before(site, instant) as hour:
                longest_ms, due_s = apply_around(site, hour, territories)
            yield f"Longest wait of an application during the {name}, through a gateway", f"{longest_ms:.0f} ms"
            yield f"Time for the entries of the {name}", f"{due_s:.1f} s"


# ---- Open pages ----

def read_events(streams: selectors.BaseSelector, timeout_s: float) -> bool:
    """Discards what arrives on the event streams within the timeout. Returns whether there was a list among it."""
    has_list = False
    for key, _ in streams.select(timeout_s):
        if not (data := key.data.recv(1 << 20)):
            raise RuntimeError("the gateway closed an event stream")
        has_list |= b"event: list" in data
    return has_list


def open_streams(site: Site, territories: list[int], stack: contextlib.ExitStack) -> selectors.BaseSelector:
    """Opens the event stream of each territory's page of free places, and waits until the lists have arrived."""
    streams = stack.enter_context(selectors.DefaultSelector())
    for territory in territories:
        stream = stack.enter_context(socket.create_connection(("127.0.0.1", site.port)))
        stream.sendall(f"GET /api/v1/events?territory={territory} HTTP/1.1\r\nHost: a\r\n\r\n".encode())
        if (status := stream.recv(12, socket.MSG_WAITALL)) != b"HTTP/1.1 200":
            raise RuntimeError(f"an event stream began with {status + stream.recv(1000)!r}")
        streams.register(stream, selectors.EVENT_READ, stream)
        read_events(streams, 0)
    last_list = time.monotonic()
    while time.monotonic() < last_list + SILENCE_S:
        if read_events(streams, SILENCE_S):
            last_list = time.monotonic()
    return streams


def watch_gateway(site: Site, streams: selectors.BaseSelector, territories: list[int]) -> str:
    """Returns the gateway's CPU use while it serves the streams and one application for each of the territories."""
    connection, sent = site.connect(), 0
    begun, cpu_before = time.monotonic(), cpu_seconds(site.gateway.pid)
    while (elapsed := time.monotonic() - begun) < OPEN_PAGES_S:
        read_events(streams, 0.02)
        if sent < elapsed / OPEN_PAGES_S * len(territories):
            site.apply(connection, territories[sent])
            sent += 1
    return f"{(cpu_seconds(site.gateway.pid) - cpu_before) / elapsed * 1000:.0f} ms/s"


def open_pages(store: Store, scale: float) -> Rows:
    portal.raise_files()
    with store.site(store.country(scale)) as site, contextlib.ExitStack() as stack:
        site.start_nodes(EVENING)
        site.wait_for_checkpoint()
        site.start_gateway()
        streams = open_streams(site, draw_territories(scale, PAGE_COUNT), stack)
        yield f"Gateway's CPU time with {PAGE_COUNT:,} open pages", watch_gateway(site, streams, [])
        yield (f"The same, with {OPEN_PAGES_WRITES_PER_S} applications a second",
               watch_gateway(site, streams, draw_territories(scale, OPEN_PAGES_WRITES_PER_S * OPEN_PAGES_S)))


# ---- First views ----

def view_pages(store: Store, ledger: pathlib.Path, territories: list[int]) -> list[dict[str, int]]:
    """Returns for each territory the uncompressed bytes of the first view of each page for families."""
    sizes = []
    with store.site(ledger) as site:
        site.start_nodes(EVENING)
        site.wait_for_checkpoint()
        site.start_gateway("--pages", store.build / "portal")
        for territory in territories:
            application, _ = site.apply(site.connect(), territory)
            paths = {name: name for name in ("apply", "check", "help", "how", "receipt")} | {
                "home": "", "town": f"town/{territory}", "places": f"places/{territory}", "child": f"n/{application}",
                "queue": f"queue/{territory}/{BIRTH_YEAR}/ordinary"}
            output = run("node", pathlib.Path(__file__).with_name("first_view.mjs"),
                         *(f"http://127.0.0.1:{site.port}/ru/{path}" for path in paths.values()))
            sizes.append(dict(zip(paths, json.loads(output), strict=True)))
    return sizes


def first_view(store: Store, scale: float) -> Rows:
    village = country_ledger.plan(scale)[-1].number
    in_country, in_city = view_pages(store, store.country(scale), [village, 1])
    [alone] = view_pages(store, store.territory(scale, village), [village])
    page = max(in_country, key=lambda name: in_country[name] - alone[name])
    yield "First view of the page that the country enlarges most", f"{in_country[page] / 1000:,.0f} kB ({page})"
    yield "The same page where its village is the only territory", f"{alone[page] / 1000:,.0f} kB"
    page = max(in_city, key=lambda name: in_city[name])
    yield "First view of the largest page of the largest city", f"{in_city[page] / 1000:,.0f} kB ({page})"
