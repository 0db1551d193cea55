#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures a node's time from exec to /readyz: after a crash, after a clean stop, and without a state image.

Each round fills a new cluster with applications as fast as it accepts them, and kills its leader with SIGKILL. Then 64
clients send single applications, and the leader is killed again. For both loads, the round records the longest pause
between two acknowledgements, the leader's peak memory without mapped files, the additional memory of the process that
saves its image, and the longest pause for forking that process. The output is one line of JSON for each start, and then
a table of medians and ranges.
"""
from __future__ import annotations

import argparse
import contextlib
import ctypes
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
SAMPLE_SECONDS = 0.2
PR_SET_THP_DISABLE = 41
FILLING = ("--connections", "8", "--outstanding", "1024")
SINGLE_REQUESTS = ("--connections", "64", "--outstanding", "1")
SINGLE_REQUEST_SECONDS = 30
IDLE_SECONDS = 20
SATURATED, CRASH = "restart, crash at full load", "restart, after a crash"
CLEAN, REPLAY = "restart, with an image", "restart, without"
CRASH_ROWS = (("start after a crash, s", "seconds", 1), ("entries replayed, millions", "replayed", 1e6),
              ("longest pause, ms", "longest_pause_ms", 1), ("thousand entries/s", "load_per_second", 1e3),
              ("peak memory, GB", "peak_bytes", 1e9), ("additional memory for saving, MB", "saver_bytes", 1e6),
              ("longest fork, ms", "fork_ms", 1))
ROWS = (*((f"{load}: {title}", name, field, unit) for load, name in (("64 clients", CRASH), ("Full load", SATURATED))
          for title, field, unit in CRASH_ROWS),
        ("State image, MB", CLEAN, "image_bytes", 1e6),
        ("Start after a clean stop, s", CLEAN, "seconds", 1),
        ("CPU time while idle, % of a core", CLEAN, "idle_cpu", 0.01),
        ("Start without an image, s", REPLAY, "seconds", 1))

Result = dict[str, Any]


def read_sizes(process: int | str, file: str) -> dict[str, int]:
    text = pathlib.Path(f"/proc/{process}/{file}").read_text()
    return {name: 1024 * int(size) for name, size in re.findall(r"(\w+):\s+(\d+) kB", text)}


def saver_bytes(process: int) -> int:
    """Returns the anonymous memory that the children of PROCESS do not share with it."""
    total = 0
    for child in pathlib.Path(f"/proc/{process}/task/{process}/children").read_text().split():
        with contextlib.suppress(OSError):  # The child has exited.
            sizes = read_sizes(child, "smaps_rollup")
            total += 2 * sizes["Pss_Anon"] - sizes["Anonymous"]  # Pss counts half of each shared page.
    return total


def run_load(bench: nodes.Bench, options: tuple[str, ...], entries: int = 0, seconds: int = 0) -> Result:
    """Appends applications for SECONDS and until the ledger has ENTRIES, and returns the figures of that load."""
    end = time.monotonic() + seconds
    node = bench.nodes.leader()
    loads: list[Result] = []
    peak = saver_peak = 0
    log_size = len(node.log())
    while not loads or time.monotonic() < end or node.metrics()["kezek_applied_index"] < entries:
        process = bench.begin("append", *options, "--warmup-ms", "0", "--seconds", LOAD_SECONDS)
        while process.poll() is None:
            saver = saver_bytes(node.process.pid)
            saver_peak = max(saver_peak, saver)
            peak = max(peak, read_sizes(node.process.pid, "status")["RssAnon"] + saver)
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(SAMPLE_SECONDS)
        loads.append(nodes.finish(process))
        if loads[-1]["exit"] != 0:
            raise RuntimeError(f"the load failed: {loads[-1]}")
    pauses = [round(load["longest_gap_ms"], 1) for load in loads]
    saves = re.findall(r"image_saved .*bytes=(\d+) ms=(\d+) pause_ms=(\d+)", node.log()[log_size:])
    forks = [{"image_bytes": int(size), "save_ms": int(total), "fork_ms": int(pause)} for size, total, pause in saves]
    return {"longest_pause_ms": max(pauses), "pauses_ms": pauses, "peak_bytes": peak, "saver_bytes": saver_peak,
            "forks": forks, "fork_ms": max((fork["fork_ms"] for fork in forks), default=0),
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


def idle_cpu(node: nodes.cluster.Node) -> float:
    """Returns the share of a core that the event loop of the idle NODE uses, which includes the state check."""
    statistics_file = pathlib.Path(f"/proc/{node.process.pid}/schedstat")
    before_ns = int(statistics_file.read_text().split()[0])
    time.sleep(IDLE_SECONDS)
    return (int(statistics_file.read_text().split()[0]) - before_ns) / 1e9 / IDLE_SECONDS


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
        clean["idle_cpu"] = idle_cpu(node)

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
    parser.add_argument("--no-huge-pages", action="store_true",
                        help="Run the programs without transparent huge pages, which makes a fork slower.")
    options = parser.parse_args()
    if options.no_huge_pages and ctypes.CDLL(None).prctl(PR_SET_THP_DISABLE, *map(ctypes.c_ulong, (1, 0, 0, 0))) != 0:
        sys.exit("this kernel cannot disable huge pages for a process; omit --no-huge-pages")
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
