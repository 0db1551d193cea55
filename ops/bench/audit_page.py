#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the audit page's verdict, findings and histories, and prints a table with a column for each ledger.

Each run starts a new browser. Its CPU time is that of all its processes, from the command to its outcome, so it
includes reading the file and compiling the module. Its memory is how much the peaks of those processes grew. A baseline
needs the target kz_audit_driver. The cluster file has the nodes of the ledger's first entry.

rows: chromium, firefox, webkit
"""
from __future__ import annotations

import contextlib
import functools
import os
import pathlib
import sys
import tempfile
import time
from typing import NamedTuple

import nodes
import table
from country_site import run
from country_store import AGES, Store

sys.path.append(str(nodes.ROOT / "tests/client/audit/page"))

import driver  # noqa: E402

IDLE_CPU_S, IDLE_WAIT_S_MAX = 0.03, 30


class Cost(NamedTuple):
    elapsed_s: float
    cpu_s: float
    memory_mb: float


def read_usage(root: int) -> dict[int, tuple[float, float]]:
    """Returns the CPU seconds and the peak megabytes of a process and of each of its descendants."""
    usage, process = {}, pathlib.Path(f"/proc/{root}")
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        ticks = sum(map(int, (process / "stat").read_text().rpartition(")")[2].split()[11:15]))
        peak_kib = (process / "status").read_text().partition("VmHWM:")[2].partition("kB")[0]
        usage[root] = ticks / os.sysconf("SC_CLK_TCK"), int(peak_kib or 0) * 1024 / 1e6
        for thread in list((process / "task").iterdir()):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                for child in (thread / "children").read_text().split():
                    usage |= read_usage(int(child))
    return usage


def total_usage(root: int) -> Cost:
    cpu_s, memory_mb = zip(*read_usage(root).values(), strict=True)
    return Cost(time.monotonic(), sum(cpu_s), sum(memory_mb))


def wait_until_idle(root: int) -> Cost:
    """Lets a browser finish its start, and returns its usage until then."""
    usage = total_usage(root)
    for _ in range(IDLE_WAIT_S_MAX):
        time.sleep(1)
        earlier, usage = usage, total_usage(root)
        if usage.cpu_s - earlier.cpu_s <= IDLE_CPU_S:
            break
    return usage


def time_command(page: driver.Page, *arguments: object) -> float:
    """Returns the seconds that a command of the page took."""
    start = time.monotonic()
    outcome = page.run(*arguments)
    if outcome.code != 0:
        raise RuntimeError(f"`{arguments[0]}` failed on the page: {outcome.reason or outcome.code} {outcome.error}")
    return time.monotonic() - start


def review(browser: str, store: Store, name: str) -> table.Rows:
    with tempfile.TemporaryDirectory() as place, driver.BROWSERS[browser](store.build) as page:
        files = store.pack(store.town(AGES[name]) if name in AGES else pathlib.Path(name), pathlib.Path(place))
        rows = run(store.build / "bin/kezek-audit", "positions", "--data", files["ledger"]).splitlines()[1:]
        page.open(**files)
        before = wait_until_idle(page.pid)
        time_command(page, "review", "--data", "ledger", "--cluster-file", "cluster")
        time_command(page, "findings", "-o", "json")
        after = total_usage(page.pid)
        first_s, *further_s = (time_command(page, "explain", rows[len(rows) * i // 5].split(",")[4], "--by", "day",
                                            "--data", "ledger") for i in range(5))
        last = total_usage(page.pid)
    yield browser.title(), f"{after.elapsed_s - before.elapsed_s:.1f} s"
    yield f"{browser.title()}: CPU time", f"{after.cpu_s - before.cpu_s:.1f} s"
    yield f"{browser.title()}: memory", f"{after.memory_mb - before.memory_mb:,.0f} MB"
    yield f"{browser.title()}: the first history", f"{first_s:.2f} s"
    yield f"{browser.title()}: the slowest of four further ones", f"{max(further_s):.2f} s"
    yield f"{browser.title()}: memory with the histories", f"{last.memory_mb - before.memory_mb:,.0f} MB"


def main() -> int:
    parser = table.make_parser(__doc__, driver.BROWSERS)
    parser.add_argument("names", nargs="*", default=list(AGES), metavar="LEDGER",
                        help=f"Ledger file or directory, or one of {', '.join(AGES)} (default: all of these).")
    options = parser.parse_args()
    for name in options.names:
        if name not in AGES and not os.path.exists(name):
            parser.error(f'"{name}" does not exist, and is not one of {", ".join(AGES)}')
    return table.run(options, {browser: functools.partial(review, browser) for browser in driver.BROWSERS},
                     {name: name for name in options.names})


if __name__ == "__main__":
    sys.exit(main())
