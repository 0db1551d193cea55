#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Compares the audit page's review of a ledger file with `kezek-audit verify`.

    ops/try --once && ops/bench/audit_page.py

Each round runs the native commands and then each browser, newly started. A browser's CPU time is that of all its
processes, from the command to its outcome, so it includes reading the file and compiling the module. Its memory is how
much the peaks of those processes grew. The figures are medians.
"""
from __future__ import annotations

import argparse
import contextlib
import json
import os
import pathlib
import sys
import time

import nodes
from country_findings import Cost, cost_of, median
from country_site import run
from country_store import Store

sys.path += [str(nodes.ROOT / "tests/client/audit"), str(nodes.ROOT / "tests/client/audit/page")]

import driver  # noqa: E402
import honest_year  # noqa: E402
import signing  # noqa: E402

LEDGERS = ("demonstration", *(f"town-{algorithm}" for algorithm in signing.ALGORITHMS), "country")
COUNTRY_SCALE = 1.25
"""The scale at which the working country has two million entries."""
IDLE_CPU_S, IDLE_WAIT_S_MAX = 0.03, 30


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


def cost_of_review(build: pathlib.Path, browser: str, ledger: pathlib.Path, root: str) -> Cost:
    with driver.BROWSERS[browser](build) as page:
        page.open(ledger=ledger)
        before = wait_until_idle(page.pid)
        outcome = page.run("review", "--data", "ledger")
        after = total_usage(page.pid)
    if outcome.code != 0 or json.loads(outcome.out)["root"] != root:
        sys.exit(f"{browser} did not confirm the root of {ledger}: {outcome.reason or outcome.code} {outcome.error}")
    return Cost(*(end - start for start, end in zip(before, after, strict=True)))


def write_signed_town(build: pathlib.Path, algorithm: str, path: pathlib.Path) -> None:
    """Writes a town's year in which every actor signs every entry, as JSON Lines."""
    by_hash: dict[str, signing.Key] = {}
    by_actor: dict[int, signing.Key] = {}
    with path.open("w") as file:
        for line in map(json.loads, honest_year.generate(build / "bin/kz_leader", 1).ledger.splitlines()):
            signer = by_actor.get(line.get("actor"))
            if line["type"] == "membership":
                line["cluster"] = signing.CLUSTER
            if line["type"] == "actor" and int(line["key_hash"], 16) != 0:
                key = by_hash.setdefault(line["key_hash"], signing.Key(algorithm))
                line["key_hash"] = key.hash
                if line["result"] == "ok":
                    by_actor[line["number"]] = key
            print(json.dumps(signer.sign_entry(line) if signer else line), file=file)


def prepare(store: Store, name: str) -> pathlib.Path:
    """Returns the ledger file that NAME stands for."""
    audit, path = store.build / "bin/kezek-audit", store.directory / f"{name}.ledger"
    if name not in LEDGERS:
        return pathlib.Path(name)
    if path.exists():
        return path
    if name == "demonstration":
        data = nodes.ROOT / "demo/audit/demo.ledger"
        if not data.exists():
            sys.exit(f"{data} does not exist; run ops/try --once first")
    elif name == "country":
        data = store.working(COUNTRY_SCALE)
    elif not (data := store.directory / name).exists():
        with store.building(data) as unfinished:
            write_signed_town(store.build, name.removeprefix("town-"), path.with_suffix(".jsonl"))
            run(audit, "import", "--from", path.with_suffix(".jsonl"), "--data", unfinished)
    run(audit, "pack", "--data", data, "--out", path)
    return path


def measure(build: pathlib.Path, ledger: pathlib.Path, round_count: int) -> None:
    audit = build / "bin/kezek-audit"
    root = run(audit, "root", "--data", ledger).strip()  # This also fills the page cache.
    with ledger.open("rb") as file:
        entry_count = int.from_bytes(file.read(24)[16:], "little")
    rounds = [(cost_of(audit, "verify", "--data", ledger), cost_of(audit, "findings", "--data", ledger),
               *(cost_of_review(build, browser, ledger, root) for browser in driver.BROWSERS))
              for _ in range(round_count)]
    costs = list(map(median, zip(*rounds, strict=True)))
    cells = [f"{cost.cpu_s:.2f} s ({cost.cpu_s / costs[0].cpu_s:.1f} times); {cost.memory_mb:,.0f} MB"
             for cost in costs]
    print(f"| {ledger.stem} | {entry_count:,} |", " | ".join(cells), "|", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("ledgers", nargs="*", default=LEDGERS, metavar="LEDGER",
                        help=f"Ledger file to review, or the name of a generated one: {', '.join(LEDGERS)} (default: "
                             "all of these).")
    nodes.add_build_option(parser)
    parser.add_argument("--directory", type=pathlib.Path, default=nodes.ROOT / "build/audit-page", metavar="DIR",
                        help="Directory that keeps the generated ledgers (default: build/audit-page).")
    parser.add_argument("--rounds", type=int, default=3, choices=range(1, 100), metavar="N",
                        help="Number of times that each measurement is repeated (default: %(default)s).")
    arguments = parser.parse_args()
    for name in arguments.ledgers:
        if name not in LEDGERS and not os.path.isfile(name):
            parser.error(f'"{name}" is neither a file nor one of {", ".join(LEDGERS)}')
    store = Store(arguments.build, arguments.directory)
    print("| ledger | entries | `verify`: CPU time; peak memory | `findings` | Chromium | Firefox |")
    print("| --- " * 6 + "|")
    for name in arguments.ledgers:
        measure(arguments.build, prepare(store, name), arguments.rounds)


if __name__ == "__main__":
    main()
