#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures what a client in each city sees of Kezek and of etcd, in simulated countries of three and five cities.

measures:
  near    the latency of a write, and of a read from the nearest node
  killed  the time for which no write is acknowledged after the leader is killed
  cut     what happens while one city is cut off from the others

Everything runs on this machine. It needs root, and Debian's vde-switch and vde-wirefilter.
"""
from __future__ import annotations

import argparse
import base64
import contextlib
import http.client
import json
import pathlib
import shutil
import socket
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator

import etcd
import nodes
import systems

import country
import network
from attack import Skip
from nodes import cluster

COUNTRIES = ((3, 5, 24), (3, 5, 24, 4, 12))  # half a round trip to the middle of the country, ms
ROUND_TRIPS = (15, 60, 150, 300, 600)  # between each two of three cities, ms
BEFORE_S, PAUSE_S, AFTER_S = 2.0, 10.0, 6.0
ELECTION = 40  # round trips that a new leader may take
FOUNDING = 3  # entries that kezek-bench makes before its load
KEY = base64.b64encode(etcd.KEY).decode()
VALUE = base64.b64encode(etcd.VALUE).decode()


class Writer(threading.Thread):
    """Writes one after the other, and notes when each is answered."""

    def __init__(self, write: Callable[[], bool]) -> None:
        super().__init__(daemon=True)
        self.write, self.answered, self.is_over = write, [time.monotonic()], False

    def run(self) -> None:
        is_answered = False
        while not (self.is_over and is_answered):
            is_answered = self.write()
            if is_answered:
                self.answered.append(time.monotonic())
            else:
                time.sleep(0.005)

    def end(self) -> float:
        """Returns: the longest time without an answer, in seconds. Waits for one more."""
        self.is_over = True
        self.join()
        return max(later - before for before, later in zip(self.answered, self.answered[1:]))


# ---- The two systems, with the same calls ----

class Kezek:
    """Node 1 prefers to lead where `leads_first` is set; the clients are kezek-bench."""

    def __init__(self, options: argparse.Namespace, count: int, directory: pathlib.Path, leads_first: bool) -> None:
        cluster.PROGRAM = str(options.build / "bin" / "kezekd")
        self.bench, self.cities = options.build / "bin" / "kezek-bench", options.cities
        directory.mkdir()
        self.nodes = cluster.Cluster(count, hosts=self.cities.hosts[:count], directory=directory)
        self.cities.attach(self.nodes)
        if leads_first:
            self.nodes[1].extra = ["--lead", "prefer"]

    def __enter__(self) -> "Kezek":
        self.nodes.__enter__()
        self.nodes.start().wait_ready()
        if self.nodes[1].extra:
            cluster.wait_for(self.nodes[1].is_leader, what="node 1 to lead")
        return self

    def __exit__(self, *failure) -> None:
        self.nodes.__exit__(*failure)

    def _measure(self, city: int, benchmark: str, *options: str) -> dict:
        said = self.cities.run(city, [str(self.bench), benchmark, "--endpoints", self.nodes.endpoints, "--territories", "1",
                                      "--warmup-ms", "200", *options]).stdout
        return json.loads(said.strip().splitlines()[-1])

    def write_ms(self, city: int) -> float:
        return self._measure(city, "append", "--seconds", "2")["p50_ms"]

    def read_ms(self, city: int) -> float:
        return self._measure(city, "position", "--seconds", "1", "--fill", "10")["p50_ms"]

    def leader(self) -> int:
        return self.nodes.leader().number

    def kill(self, city: int) -> None:
        self.nodes[city].kill()

    def gap_s(self, city: int, seconds: float, event: Callable[[], None]) -> float:
        """The longest time without an answer to a client in CITY. After a while EVENT happens."""
        first = self.applied(city)

        def wait_for_load() -> None:
            cluster.wait_for(lambda: self.applied(city) > first + FOUNDING, what="the load to begin")
            time.sleep(BEFORE_S)
            event()
        waiting = threading.Thread(target=wait_for_load)
        waiting.start()
        result = self._measure(city, "failover", "--seconds", str(int(BEFORE_S + seconds)))
        waiting.join()
        return result["longest_gap_ms"] / 1000

    def applied(self, city: int) -> int:
        return int(self.nodes[city].metrics()["kezek_applied_index"])


class Etcd:
    def __init__(self, options: argparse.Namespace, count: int, directory: pathlib.Path, leads_first: bool) -> None:
        self.cities, self.leads_first = options.cities, leads_first
        prefixes = [["nsenter", "--target", str(holder.pid), "--net"] for holder in self.cities.holders]
        self.etcd = etcd.Etcd(options.tools, directory, self.cities.hosts[:count], prefixes)

    def __enter__(self) -> "Etcd":
        self.etcd.__enter__()
        if self.leads_first and self.leader() != 1:
            first = self.etcd.post(self.etcd.clients[0], "/v3/maintenance/status", {})["header"]["member_id"]
            self.etcd.post(self.etcd.find_leader(), "/v3/maintenance/transfer-leadership", {"targetID": first})
            cluster.wait_for(lambda: self.leader() == 1, what="etcd's first node to lead")
        return self

    def __exit__(self, *failure) -> None:
        self.etcd.__exit__(*failure)

    def _client(self, city: int) -> Callable[[str, dict], dict | None]:
        """Speaks with the node of the city, from there. Returns: what asks it; None comes back where it fails."""
        host, port = self.etcd.clients[city - 1].split(":")
        connection = http.client.HTTPConnection(host, int(port), timeout=cluster.PATIENCE_S)
        with self.cities.inside(city):
            connection.connect()
        connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

        def ask(path: str, body: dict) -> dict | None:
            connection.request("POST", path, json.dumps(body))
            answer = connection.getresponse()
            text = answer.read()
            return json.loads(text) if answer.status == 200 else None
        return ask

    def _median_ms(self, city: int, path: str, body: dict) -> float:
        ask, taken = self._client(city), []
        for _ in range(40):
            begun = time.monotonic()
            ask(path, body)
            taken.append(time.monotonic() - begun)
        return statistics.median(taken) * 1000

    def write_ms(self, city: int) -> float:
        return self._median_ms(city, "/v3/kv/put", {"key": KEY, "value": VALUE})

    def read_ms(self, city: int) -> float:
        return self._median_ms(city, "/v3/kv/range", {"key": KEY, "serializable": True})

    def leader(self) -> int:
        return self.etcd.clients.index(cluster.wait_for(self.etcd.find_leader, what="etcd's leader")) + 1

    def kill(self, city: int) -> None:
        self.etcd.processes[city - 1].kill()

    def gap_s(self, city: int, seconds: float, event: Callable[[], None]) -> float:
        ask = self._client(city)
        writer = Writer(lambda: ask("/v3/kv/put", {"key": KEY, "value": VALUE}) is not None)
        writer.start()
        time.sleep(BEFORE_S)
        event()
        time.sleep(seconds)
        return writer.end()

    def applied(self, city: int) -> int:
        answer = self.etcd.post(self.etcd.clients[city - 1], "/v3/kv/range", {"key": KEY, "serializable": True})
        return int(answer["header"]["revision"])


SYSTEMS = {"kezek": Kezek, "etcd": Etcd}


@contextlib.contextmanager
def running(name: str, options: argparse.Namespace, distances: tuple[float, ...], leads_first: bool = False) -> Iterator[Kezek | Etcd]:
    """A node in each of the first cities, which are moved to DISTANCES."""
    directory = pathlib.Path(tempfile.mkdtemp(prefix="kezek-cities-"))
    for city, distance in enumerate(distances, 1):
        options.cities.move(city, distance)
    try:
        with SYSTEMS[name](options, len(distances), directory / "nodes", leads_first) as system:
            yield system
    finally:
        shutil.rmtree(directory, ignore_errors=True)


# ---- What is measured ----

def row(*cells: object) -> None:
    print("|", " | ".join(str(cell) for cell in cells), "|", flush=True)


def title(*cells: object) -> None:
    print()
    row(*cells)
    row(*["---"] * len(cells))


def near(options: argparse.Namespace) -> None:
    title("cities", "client in", "to the leader, ms", *(f"{name}: {what}, ms" for name in SYSTEMS for what in ("write", "local read")))
    for distances in COUNTRIES:
        figures: dict[int, list[str]] = {city: [] for city in range(1, len(distances) + 1)}
        for name in SYSTEMS:
            with running(name, options, distances, leads_first=True) as system:
                for city, cells in figures.items():
                    cells += [f"{system.write_ms(city):.0f}", f"{system.read_ms(city):.1f}"]
        for city, cells in figures.items():
            row(len(distances), city, 0 if city == 1 else 2 * (distances[0] + distances[city - 1]), *cells)


def killed(options: argparse.Namespace) -> None:
    title("round trip, ms", *(f"{name}: without an answer, s" for name in SYSTEMS))
    for round_trip in ROUND_TRIPS:
        cells = []
        for name in SYSTEMS:
            gaps = []
            for _ in range(options.rounds):
                with running(name, options, (round_trip / 4,) * 3, leads_first=True) as system:
                    gaps.append(system.gap_s(2, AFTER_S + ELECTION * round_trip / 1000, lambda: system.kill(1)))
                    if system.leader() == 1:
                        raise RuntimeError(f"{name} has no new leader")
            cells.append(f"{statistics.median(gaps):.1f} ({min(gaps):.1f} to {max(gaps):.1f})")
        row(round_trip, *cells)


def cut(options: argparse.Namespace) -> None:
    title("cities", "cut off", *(f"{name}: {what}, s" for name in SYSTEMS for what in ("others without an answer", "has all again after")))
    for distances in COUNTRIES:
        for leads in (True, False):
            cells = []
            for name in SYSTEMS:
                with running(name, options, distances, leads_first=True) as system:
                    lost, client = (1, 2) if leads else (2, 1)
                    back: list[float] = []

                    def come_and_go() -> None:
                        system.cities.cut_off(lost)
                        time.sleep(PAUSE_S)
                        system.cities.heal_all()
                        last, begun = system.applied(client), time.monotonic()
                        cluster.wait_for(lambda: system.applied(lost) >= last, what="the city to have all")
                        back.append(time.monotonic() - begun)
                    gap = system.gap_s(client, PAUSE_S + AFTER_S, come_and_go)
                    cells += [f"{gap:.1f}", f"{back[0]:.1f}"]
            row(len(distances), "the leader's" if leads else "another", *cells)


MEASURES = {"near": near, "killed": killed, "cut": cut}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes.add_build_option(parser)
    parser.add_argument("--tools", type=pathlib.Path, default=nodes.ROOT / "build" / "tools", metavar="DIR",
                        help="Directory into which the packages of the compared systems are unpacked (default: "
                             "build/tools).")
    parser.add_argument("--rounds", type=int, default=3, metavar="N",
                        help="Number of times that the leader is killed at each distance (default: %(default)s).")
    parser.add_argument("measures", nargs="*", choices=[*MEASURES, []], metavar="MEASURE",
                        help="Measurement to run, from the list above (default: all).")
    options = parser.parse_args()
    options.tools = systems.fetch_peers(options.tools)  # The namespace has no route to the package server.
    network.enter()
    try:
        with country.Country(COUNTRIES[-1]) as options.cities:
            for name in options.measures or MEASURES:
                MEASURES[name](options)
    except Skip as reason:
        sys.exit(f"ops/bench/cities.py: {reason}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
