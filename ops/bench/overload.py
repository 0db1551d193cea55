#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures how a gateway serves families while other visitors overload it, and prints one JSON object per line.

A city runs on one local node. Its gateway has the default limits and a cap on its memory, and lists
this machine as a trusted proxy. All families share one address. They arrive at a steady rate, open their pages and
claim a place (overload_families.py). Meanwhile each load comes from an address of its own (overload_loads.py).

The cap is RLIMIT_DATA, which covers the heap and the threads' stacks. `peak_rss_mib` also includes mapped files, such
as the mirror. Percentiles cover only what was served. The exit status is 1 if the gateway died.
"""
from __future__ import annotations

import argparse
import collections
import concurrent.futures
import contextlib
import math
import multiprocessing
import pathlib
import re
import resource
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests" / folder) for folder in ("client/gateway", "cluster", "statemachine/rules")]

import cluster  # noqa: E402
import gateway  # noqa: E402
import nodes  # noqa: E402
import overload_city  # noqa: E402
import overload_families  # noqa: E402
import overload_loads  # noqa: E402
import portal  # noqa: E402
import raw_http  # noqa: E402

MEMORY_FIGURES = {"peak_rss_mib": "VmHWM", "peak_anonymous_mib": "RssAnon", "peak_data_mib": "VmData"}


class City(portal.Town):
    """A city with an open place for each of its `families`. Another family, `flooder`, takes part in the loads."""

    def __init__(self, options: argparse.Namespace) -> None:
        story = overload_city.make_city(options.children - options.families)
        codes = [portal.Code() for _ in range(options.families + 1)]
        families: list[raw_http.Family] = [(story.apply_for(secret_hash=code.hash), code) for code in codes]
        for kindergarten in range(1, overload_city.KINDERGARTENS + 1):
            story.vacancy(math.ceil(options.families / overload_city.KINDERGARTENS), kindergarten)
        story.evening("2027-12-25")
        story.morning("2027-12-26")
        story.morning("2028-01-10")  # The places are now open to all.
        claimed = {entry["application"] for entry in story.entries if entry["type"] == "claim"}
        self.waiting = [entry["index"] for entry in story.entries
                        if entry["type"] == "application" and entry["index"] not in claimed]
        self.flooder, self.families = families[0], families[1:]
        self.memory_size_max = options.memory_mb * 10**6
        super().__init__("2028-01-10T08:00:00+05:00", 1, 0, "--pages", str(options.build / "portal"),
                         "--trusted-proxies", "127.0.0.1", entries=story.entries)

    def start(self, name: str, *words: object) -> None:
        super().start(name, *words)
        if name == "gateway":
            resource.prlimit(self.processes[name].pid, resource.RLIMIT_DATA, (self.memory_size_max,) * 2)

    def start_keys(self) -> None:
        """Starts the pseudonym server with its default rate, which the tests' towns raise."""
        socket = self.directory / "keys.socket"
        self.start("keys", "keys", "--pseudonyms", socket, "--pseudonym-keys", self.directory / "pseudonym-keys")
        self.wait_for(socket.exists)


def memory_kib(pid: int, name: str) -> int:
    return int(re.findall(rf"{name}:\s+(\d+) kB", pathlib.Path(f"/proc/{pid}/status").read_text())[0])


def percentiles(seconds: list[float]) -> dict[str, float]:
    ordered = sorted(seconds)
    shares = {"p50_ms": 0.5, "p99_ms": 0.99, "max_ms": 1.0} if ordered else {}
    return {name: round(ordered[math.ceil(share * len(ordered)) - 1] * 1000, 1) for name, share in shares.items()}


def print_families(results: overload_families.Results) -> None:
    for name, samples in results.samples.items():
        served = [seconds for is_served, seconds in samples if is_served]
        gateway.say(name, count=len(samples), served=len(served), **percentiles(served))
    gateway.say("families", requests=results.request_count, refused=sum(results.refusals.values()),
                refusals=dict(results.refusals.most_common()), client_cpu_seconds=results.cpu_seconds)


def measure(city: City, loads: list[overload_loads.Load], seconds: int) -> bool:
    """Returns whether the gateway survived."""
    process = city.processes["gateway"]
    before = {"idle_rss_mib": memory_kib(process.pid, "VmRSS") // 1024}
    first_index = city.figure("applied_index")
    first_cpu_seconds = cpu_seconds = gateway.cpu_seconds(process)
    peaks: collections.Counter[str] = collections.Counter()
    generator, own_cpu_seconds = overload_loads.Generator(city.port, loads), time.process_time()
    begun = last_alive = time.monotonic()
    with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as pool:
        families = pool.submit(overload_families.run, city.port, city.families, seconds)
        while not families.done() and process.poll() is None:
            with contextlib.suppress(IndexError):  # A process that is exiting has no memory figures.
                for name, field in MEMORY_FIGURES.items():
                    peaks[name] = max(peaks[name], memory_kib(process.pid, field) // 1024)
            cpu_seconds, last_alive = gateway.cpu_seconds(process), time.monotonic()
            generator.run(0.1)
        generator.stop()
    for load in loads:
        gateway.say(load.name, requests=sum(load.tally.values()), statuses=dict(sorted(load.tally.items())))
    gateway.say("loads", client_cpu_seconds=time.process_time() - own_cpu_seconds)
    print_families(families.result())
    has_died = process.poll() is not None
    gateway.say("gateway", died=has_died, seconds=last_alive - begun, cpu_seconds=cpu_seconds - first_cpu_seconds,
                new_entries=int(city.nodes.leader().metrics()["kezek_applied_index"]) - first_index, **before, **peaks)
    if has_died:
        last_lines = (city.directory / "gateway.log").read_text().splitlines()[-3:]
        print(f"The gateway died with status {process.returncode}. Its log ends with:", *last_lines, sep="\n",
              file=sys.stderr)
    city.kill_gateway()
    return not has_died


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes.add_build_option(parser)
    parser.add_argument("--children", type=int, default=100_000, metavar="N",
                        help="Number of waiting children, including those of the arriving families (default: "
                             "%(default)s).")
    parser.add_argument("--families", type=int, default=2_000, metavar="N",
                        help="Number of families that arrive to claim a place (default: %(default)s).")
    parser.add_argument("--seconds", type=int, default=30, metavar="N",
                        help="Time over which the families arrive, in seconds (default: %(default)s).")
    parser.add_argument("--memory-mb", type=int, default=512, metavar="N",
                        help="Cap on the gateway's memory, in MB (default: %(default)s).")
    parser.add_argument("--scale", type=float, default=1, metavar="FACTOR",
                        help="Factor from 0 to 1 for each load's connections. 0 means no loads (default: "
                             "%(default)s).")
    parser.add_argument("--without", nargs="+", default=[], choices=overload_loads.SHAPES, metavar="LOAD",
                        help="Loads to leave out, from this list: %(choices)s (default: none).")
    options = parser.parse_args()
    if not 1 <= options.families <= options.children:
        parser.error(f"--families must be between 1 and --children ({options.children}), not {options.families}")
    if min(options.seconds, options.memory_mb) < 1 or not 0 <= options.scale <= 1:
        parser.error("--seconds and --memory-mb must be at least 1, and --scale between 0 and 1")
    if not (options.build / "portal").is_dir():
        parser.error(f"{options.build} has no folder `portal`; --build must name a complete build")
    portal.KEZEK, portal.AUDIT, portal.GATEWAY, cluster.PROGRAM = (
        str(options.build / "bin" / name) for name in ("kezek", "kezek-audit", "kezek-gateway", "kezekd"))
    portal.raise_files()
    city = City(options)
    with city:
        loads = overload_loads.prepare(city, city.flooder, city.waiting, options.scale)
        return 0 if measure(city, [load for load in loads if load.name not in options.without], options.seconds) else 1


if __name__ == "__main__":
    sys.exit(main())
