# SPDX-License-Identifier: Apache-2.0
"""The part of notifications.py that measures how much CPU time it takes to find the families to notify.

The city has five large queues, and a place for every fourth child. Half of the families have wishes, and a fifth of
those have subscribed. No mail server listens, so nothing is sent.
"""
from __future__ import annotations

import contextlib
import ctypes
import pathlib
import sqlite3
import struct
import time
from collections.abc import Callable, Iterator

import cluster
import country_ledger
import device
import portal
from kezek_setup.backup import notifier_store
from notifying_town import NotifyingTown

KINDERGARTENS, CHILDREN_PER_PLACE, LISTS_PER_SUBSCRIPTION = 420, 4, 5
MAIL_CHANNEL = 2
PASSED_OVER_CONDITION = 0x80
NOON_MS = country_ledger.instant(country_ledger.LAST_DAY, 12)
REACTION_SECONDS, SCHEDULE_SECONDS = 3, 600
IDLE_SECONDS, IDLE_SHARE = 0.25, 0.02
"""An idle notifier still reviews its unsent messages every second. The figures include that work."""
CLERK = 10


def ledger(children: int, out_wishes: list[country_ledger.Fields]) -> Iterator[country_ledger.Fields]:
    kindergartens = range(1, KINDERGARTENS + 1)
    city = country_ledger.Territory(1, children, children // CHILDREN_PER_PLACE, kindergartens)
    for entry in country_ledger.Country(seed=1, territories=[city], days=7, keys=None).entries():
        if entry["type"] == "wish":
            out_wishes.append(entry)
        yield entry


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


def preview_closure(town: NotifyingTown, clerk: device.Device) -> None:
    path = "/api/v1/kindergartens/1/closure"
    status, _, text = town.ask("GET", path, None, clerk.authorize("GET", path))
    if status != 200:
        raise RuntimeError(f"the preview of the closure failed: {text!r}")


def advance(town: NotifyingTown, instant: str) -> None:
    """Sets the clock, waits for the scheduled entries, and leaves the notifier time to connect again."""
    town.set_clock(f"{instant}:01+05:00")
    cluster.wait_for(lambda: not town.nodes.leader().metrics()["kezek_due"], SCHEDULE_SECONDS, "the scheduled entries")
    time.sleep(REACTION_SECONDS)


def measure(children: int) -> dict[str, object]:
    wishes: list[country_ledger.Fields] = []
    town = NotifyingTown("2026-09-01T12:01:00+05:00", ledger(children, wishes))
    wishes = wishes[::LISTS_PER_SUBSCRIPTION]
    with town:
        clerk = device.Device(CLERK)
        town.kezek("actor", "set", CLERK, "--role", "clerk", "--territory", 1, "--key-hash", clerk.key_hash)
        mail = ("--mail-server", f"smtp://127.0.0.1:{cluster.free_ports(1)[0]}", "--mail-from", "kezek@example.kz")
        town.start_notifier(*mail)
        town.stop("messages")
        store = town.directory / "addresses" / notifier_store.NAME
        subscribe(store, wishes, town.figure("applied_index"))
        town.start_notifier(*mail)
        gateway, notifier = town.processes["gateway"].pid, town.processes["messages"].pid
        preview = cost_ms(gateway, lambda: preview_closure(town, clerk))
        closing = cost_ms(notifier, lambda: town.kezek("kindergarten", "set", 1, "--territory", 1, "--name", "№1",
                                                       "--open", "false"))
        advance(town, "2026-09-01T18:00")
        morning = cost_ms(notifier, lambda: advance(town, "2026-09-02T07:00"))
        evening = cost_ms(notifier, lambda: advance(town, "2026-09-02T18:00"))
        town.stop("messages")
        found = count_passed_over(store)
    return {"name": "notification searches", "children": children, "subscriptions": len(wishes),
            "closure_preview_cpu_ms": preview, "closure_cpu_ms": closing, "morning_cpu_ms": morning,
            "passed_over_cpu_ms": evening, "passed_over_families": found}
