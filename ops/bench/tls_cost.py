#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the cost of TLS: handshakes during a client's writes, idle connections, and the change from an older build.

figures, each the median of the rounds:
  slower_with_handshakes  the median latency of a client's writes while others connect, divided by that without them
  idle_connection_kib     the memory of one idle connection
  throughput_ratio        with --against, the ratio of the throughputs with 8 × 1,024 outstanding commands
  p50_ms_more             with --against, the additional median latency of one client
"""
from __future__ import annotations

import argparse
import json
import pathlib
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time

import nodes
import tls  # of tests/cluster, which `nodes` makes known

SECONDS = "5"
PROBES = "400"  # writes and reads a second of the measured client
IDLE = 900
HELLO = nodes.cluster.seal(nodes.cluster.HELLO, 0, nodes.cluster.HELLO_BODY)


def greet(node: nodes.cluster.Node) -> socket.socket:
    connection = socket.create_connection((node.host, node.client), nodes.cluster.PATIENCE_S)
    session = tls.Session(connection)
    session.send(HELLO)
    session.receive()
    return connection


def probe(bench: nodes.Bench, rate: int) -> float:
    """The median latency of a client's writes, while others make RATE connections a second to the leader."""
    leader = bench.nodes.leader()
    measured = subprocess.Popen([str(bench.program), "probe", *bench.endpoints()[:2], "--rate", PROBES, "--seconds", SECONDS],
                                stdout=subprocess.PIPE, text=True)
    begun, done = time.monotonic(), 0
    while rate > 0 and measured.poll() is None:
        time.sleep(max(0.0, begun + done / rate - time.monotonic()))
        greet(leader).close()
        done += 1
    return nodes.finish(measured)["writes"]["p50_ms"]


def idle_connection_kib(bench: nodes.Bench) -> float:
    leader = bench.nodes.leader()

    def resident() -> float:
        return leader.metrics()["process_resident_memory_bytes"]

    held = [greet(leader) for _ in range(50)]
    before = resident()
    held += [greet(leader) for _ in range(IDLE)]
    used = (resident() - before) / IDLE / 1024
    for connection in held:
        connection.close()
    return used


def load(build: pathlib.Path, directory: pathlib.Path) -> tuple[float, float]:
    """Entries a second of 8 × 1,024, and the median latency of one client."""
    with nodes.Bench(build, directory) as bench:
        many = bench.run("append", "--connections", "8", "--outstanding", "1024", "--seconds", SECONDS)
        one = bench.run("append", "--connections", "1", "--outstanding", "1", "--seconds", SECONDS)
    return many["entries_per_second"], one["p50_ms"]


def measure(options: argparse.Namespace, directory: pathlib.Path) -> dict:
    figures: dict[str, list[float]] = {"slower_with_handshakes": [], "idle_connection_kib": []}
    for number in range(options.rounds):
        with nodes.Bench(options.build, directory / f"{number}") as bench:
            quiet = probe(bench, 0)
            figures["slower_with_handshakes"].append(probe(bench, options.rate) / quiet)
            figures["idle_connection_kib"].append(idle_connection_kib(bench))
        if options.against is None:
            continue
        builds = (options.build, options.against)[:: (1, -1)[number % 2]]
        told = {build: load(build, directory / f"{number}-{place}") for place, build in enumerate(builds)}
        (many, one), (many_before, one_before) = told[options.build], told[options.against]
        figures.setdefault("throughput_ratio", []).append(many / many_before)
        figures.setdefault("p50_ms_more", []).append(one - one_before)
    return {name: round(statistics.median(values), 3) for name, values in figures.items()}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes.add_build_option(parser)
    parser.add_argument("--against", type=pathlib.Path, metavar="DIR",
                        help="Older build directory to compare with. Each round then runs both builds in turn.")
    parser.add_argument("--rounds", type=int, default=5, metavar="N",
                        help="Number of times that each measurement is repeated (default: %(default)s).")
    parser.add_argument("--rate", type=int, default=200, metavar="N",
                        help="Number of TLS handshakes per second that other clients make (default: %(default)s).")
    options = parser.parse_args()
    directory = pathlib.Path(tempfile.mkdtemp(prefix="kezek-tls-"))
    try:
        print(json.dumps(measure(options, directory)))
    finally:
        shutil.rmtree(directory)
    return 0


if __name__ == "__main__":
    sys.exit(main())
