# SPDX-License-Identifier: Apache-2.0
"""The part of notifications.py that measures how much CPU time it takes to find the families to notify.

The city has five large queues, and a place for every fourth child. Half of the families have wishes, and a fifth of
those have subscribed. No mail server listens, so nothing is sent.
"""
from __future__ import annotations

import contextlib
import ctypes
import json
import pathlib
import sqlite3
import struct
import time
from collections.abc import Callable

import country_ledger
from country_site import Site, cluster, device, portal, run
from country_steps import fetch
from country_store import Store
from kezek_setup.backup import notifier_store

CHILDREN_PER_PLACE, LISTS_PER_SUBSCRIPTION, IDLE_DAYS = 4, 5, 7
MAIL_CHANNEL = 2
PASSED_OVER_CONDITION = 0x80
NOON_MS = country_ledger.instant(country_ledger.LAST_DAY, 12)
REACTION_SECONDS = 3
IDLE_SECONDS, IDLE_SHARE = 0.25, 0.02
"""An idle notifier still reviews its unsent messages every second. The figures include that work."""


def list_wishes(site: Site) -> list[country_ledger.Fields]:
    lines = run(site.program("kezek-audit"), "export", "--data", site.ledger).splitlines()
    return [entry for entry in map(json.loads, lines) if entry["type"] == "wish"]


def subscribe(path: pathlib.Path, wishes: list[country_ledger.Fields], index: int) -> None:
    """Stores a confirmed subscription for each of WISHES, whose family knows the ledger up to INDEX."""
    xxh3 = ctypes.CDLL("libxxhash.so.0").XXH3_64bits
    xxh3.restype, xxh3.argtypes = ctypes.c_int64, [ctypes.c_char_p, ctypes.c_size_t]
    with contextlib.closing(sqlite3.connect(path)) as database, database:
        columns = [column[1] for column in database.execute("PRAGMA table_info(subscriptions)")][:-1]
        for number, wish in enumerate(wishes, 1):
            code = country_ledger.code_of(int(str(wish["application"])))
            wished = struct.pack("<5I", *(wish[name] for name in country_ledger.WISHES))
            fields = {"number": number, "application": wish["application"], "token": code, "channel": MAIL_CHANNEL,
                      "code_hash": bytes.fromhex(portal.Code(code).hash)[:16], "is_confirmed": 1,
                      "notified_index": index, "notified_time": NOON_MS, "notified_years": 100,
                      "notified_list": xxh3(wished, len(wished)), "requested_at": NOON_MS, "push_key": b"",
                      "push_secret": b"", "address": f"family{number}@example.kz"}
            row = tuple(fields.get(column, 0) for column in columns)
            database.execute(f"INSERT INTO subscriptions VALUES ({'?, ' * len(row)}?)",
                             (*row, notifier_store.checksum(row)))


def count_passed_over(path: pathlib.Path) -> int:
    with contextlib.closing(sqlite3.connect(path)) as database:
        query = "SELECT count(*) FROM subscriptions WHERE notified_conditions & ?"
        return int(database.execute(query, (PASSED_OVER_CONDITION,)).fetchone()[0])


def cpu_seconds(process: int) -> float:
    clock = ctypes.c_int()
    if ctypes.CDLL(None).clock_getcpuclockid(process, ctypes.byref(clock)) != 0:
        raise ProcessLookupError(f"process {process} has exited")
    return time.clock_gettime(clock.value)


def wait_until_idle(process: int) -> float:
    """Returns the CPU time that PROCESS has used by then, in seconds."""
    time.sleep(REACTION_SECONDS)
    while True:
        before = cpu_seconds(process)
        time.sleep(IDLE_SECONDS)
        if (after := cpu_seconds(process)) - before < IDLE_SECONDS * IDLE_SHARE:
            return after


def cost_ms(process: int, action: Callable[[], object]) -> float:
    before = wait_until_idle(process)
    action()
    return round((wait_until_idle(process) - before) * 1000, 1)


def preview_closure(site: Site, staff: device.Device) -> None:
    path = "/api/v1/kindergartens/1/closure"
    if (status := fetch(site.connect(), (path, None), staff.authorize("GET", path))) != 200:
        raise RuntimeError(f"the preview of the closure got the status {status}")


def advance(site: Site, instant: str) -> None:
    """Sets the clock, waits for the scheduled entries, and leaves the notifier time to connect again."""
    site.start_nodes(f"{instant}:01+05:00")
    site.wait_for_checkpoint()
    time.sleep(REACTION_SECONDS)


def measure(store: Store, children: int) -> dict[str, object]:
    with store.site(store.generated("--town", children, children // CHILDREN_PER_PLACE, "--days", IDLE_DAYS)) as site:
        wishes = list_wishes(site)[::LISTS_PER_SUBSCRIPTION]
        site.start_nodes()
        staff = site.add_staff()
        site.start_gateway()
        mail = ("--mail-server", f"smtp://127.0.0.1:{cluster.free_ports(1)[0]}", "--mail-from", "kezek@example.kz")
        site.start_notifier(*mail)
        site.stop("notifier")
        addresses = site.directory / "addresses" / notifier_store.NAME
        subscribe(addresses, wishes, site.metric("applied_index"))
        site.start_notifier(*mail)
        notifier = site.processes["notifier"].pid
        preview = cost_ms(site.gateway.pid, lambda: preview_closure(site, staff))
        closing = cost_ms(notifier, lambda: site.kezek("administrator", "kindergarten", "set", 1, "--territory", 1,
                                                       "--name", "№1", "--open", "false"))
        advance(site, "2026-09-01T18:00")
        morning = cost_ms(notifier, lambda: advance(site, "2026-09-02T07:00"))
        evening = cost_ms(notifier, lambda: advance(site, "2026-09-02T18:00"))
        site.stop("notifier")
        found = count_passed_over(addresses)
    return {"name": "notification searches", "children": children, "subscriptions": len(wishes),
            "closure_preview_cpu_ms": preview, "closure_cpu_ms": closing, "morning_cpu_ms": morning,
            "passed_over_cpu_ms": evening, "passed_over_families": found}
