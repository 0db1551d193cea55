#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures a node's time from exec to /readyz: after a crash, after a clean stop, and without a state image.

Each round fills a new cluster with applications as fast as it accepts them, and kills its leader with SIGKILL. Then 64
clients send single applications, and the leader is killed again. For both loads, the round records the longest pause
between two acknowledgements, and the peak memory of the leader and its children, without mapped files. The output is
one line of JSON for each start, and then a table of medians and ranges.
"""
from __future__ import annotations

import argparse
import contextlib
import json
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from typing import Any

import nodes

LOAD_SECONDS = "2"
SAMPLE_SECONDS = 0.5
FILLING = ("--connections", "8", "--outstanding", "1024")
SINGLE_REQUESTS = ("--connections", "64", "--outstanding", "1")
SINGLE_REQUEST_SECONDS = 30
SATURATED, CRASH = "restart, crash at full load", "restart, after a crash"
CLEAN, REPLAY = "restart, with an image", "restart, without"
CRASH_ROWS = (("start after a crash, s", "seconds", 1), ("entries replayed, millions", "replayed", 1e6),
              ("longest pause, ms", "longest_pause_ms", 1), ("thousand entries/s", "load_per_second", 1e3),
              ("peak memory, GB", "peak_bytes", 1e9))
ROWS = (*((f"{load}: {title}", name, field, unit) for load, name in (("64 clients", CRASH), ("Full load", SATURATED))
          for title, field, unit in CRASH_ROWS),
        ("Start after a clean stop, s", CLEAN, "seconds", 1),
        ("Start without an image, s", REPLAY, "seconds", 1))

Result = dict[str, Any]


def memory_bytes(process: int) -> int:
    """Returns the anonymous resident memory of PROCESS and its children."""
    total = 0
    for path in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            status = (path / "status").read_text()
            if f"Pid:\t{process}\n" in status:  # This also matches the line PPid.
                total += sum(1024 * int(size) for size in re.findall(r"RssAnon:\s+(\d+)", status))
    return total


def run_load(bench: nodes.Bench, options: tuple[str, ...], entries: int = 0, seconds: int = 0) -> Result:
    """Appends applications for SECONDS and until the ledger has ENTRIES, and returns the figures of that load."""
    end = time.monotonic() + seconds
    node = bench.nodes.leader()
    loads: list[Result] = []
    peak = 0
    while not loads or time.monotonic() < end or node.metrics()["kezek_applied_index"] < entries:
        process = bench.begin("append", *options, "--warmup-ms", "0", "--seconds", LOAD_SECONDS)
        while process.poll() is None:
            peak = max(peak, memory_bytes(node.process.pid))
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(SAMPLE_SECONDS)
        loads.append(nodes.finish(process))
        if loads[-1]["exit"] != 0:
            raise RuntimeError(f"the load failed: {loads[-1]}")
    pauses = [round(load["longest_gap_ms"], 1) for load in loads]
    return {"longest_pause_ms": max(pauses), "pauses_ms": pauses, "peak_bytes": peak,
            "load_per_second": round(statistics.mean(load["entries_per_second"] for load in loads))}


def start(node: nodes.cluster.Node) -> Result:
    """Starts the stopped NODE, and returns the figures of that start."""
    begun = time.monotonic()
    node.start().wait_ready(600)
    seconds = round(time.monotonic() - begun, 3)
    metrics = node.metrics()
    entries, image = int(metrics["kezek_applied_index"]), int(metrics["kezek_image_index"])
    return {"benchmark": "restart", "exit": 0, "seconds": seconds, "longest_gap_ms": seconds * 1000, "entries": entries,
            "image": image, "replayed": entries - image, "image_bytes": metrics["kezek_image_bytes"],
            "image_open_seconds": metrics["kezek_image_open_seconds"],
            "resident_bytes": metrics["process_resident_memory_bytes"]}


def crash_leader(bench: nodes.Bench) -> Result:
    node = bench.nodes.leader()
    node.kill()
    return start(node)


def measure(build: pathlib.Path, directory: pathlib.Path, entries: int, count: int = 1) -> dict[str, Result]:
    """Runs one round with COUNT nodes, and returns the result of each start."""
    with nodes.Bench(build, directory, count=count) as bench:
        load = run_load(bench, FILLING, entries=entries)
        saturated = crash_leader(bench) | load
        load = run_load(bench, SINGLE_REQUESTS, seconds=SINGLE_REQUEST_SECONDS)
        crash = crash_leader(bench) | load

        node = bench.nodes.leader()
        begun = time.monotonic()
        node.stop()
        clean = {"stop_seconds": round(time.monotonic() - begun, 3)} | start(node)
        clean["exit"] = int(clean["image"] == 0)

        node.kill()
        shutil.rmtree(node.directory / "state")
        node.extra = [*node.extra, "--image-every", "0"]
        results = {SATURATED: saturated, CRASH: crash, CLEAN: clean, REPLAY: start(node)}
    shutil.rmtree(directory, ignore_errors=True)
    return results


def print_table(rounds: dict[str, list[dict[str, Result]]]) -> None:
    print("| Median (range) | " + " | ".join(rounds) + " |\n|" + " --- |" * (len(rounds) + 1))
    for title, name, field, unit in ROWS:
        columns = ([result[name][field] / unit for result in results] for results in rounds.values())
        cells = (f"{statistics.median(values):.1f} ({min(values):.1f} to {max(values):.1f})" for values in columns)
        print(f"| {title} | " + " | ".join(cells) + " |")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes.add_build_option(parser)
    nodes.add_baseline_option(parser)
    parser.add_argument("--entries", type=int, default=10_000_000, metavar="N",
                        help="Least number of applications with which the ledger is filled (default: %(default)s).")
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=1,
                        help="Number of nodes in the cluster that is measured (default: %(default)s).")
    parser.add_argument("--rounds", type=int, default=3, metavar="N",
                        help="Number of times that each measurement is repeated (default: %(default)s).")
    options = parser.parse_args()
    for name, value in ("--rounds", options.rounds), ("--entries", options.entries):
        if value < 1:
            parser.error(f"{name} must be at least 1, not {value}")
    builds = ({"baseline": options.baseline} if options.baseline else {}) | {"build": options.build}
    rounds: dict[str, list[dict[str, Result]]] = {label: [] for label in builds}
    with tempfile.TemporaryDirectory(prefix="kezek-restart-") as directory:
        for label in list(builds) * options.rounds:
            results = measure(builds[label], pathlib.Path(directory) / "nodes", options.entries, options.nodes)
            rounds[label].append(results)
            for name, result in results.items():
                print(json.dumps({"name": name, "build": label} | result), flush=True)
    print_table(rounds)
    return max(result[CLEAN]["exit"] for results in rounds.values() for result in results)


if __name__ == "__main__":
    sys.exit(main())
