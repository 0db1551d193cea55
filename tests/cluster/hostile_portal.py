#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A portal that means harm, against three real nodes: the ledger takes no more refused entries than it may have.

    hostile_portal.py [--seconds 60] [--quota 100]

Four connections say, for so many seconds, what is refused in every way: commands that the rules refuse, under one actor's
number and under made-up ones, with new request ids and with used ones; records that are none; frames that are none; questions
for what is not there. Then, on a new cluster, a portal with a number of its own says as fast as it can what the rules refuse,
with 8,192 commands in flight on each of four connections, while an honest one writes, and is answered. At the end of each the
refused entries are counted: at most the quota of each minute, and what was in flight when it was reached.
"""
from __future__ import annotations

import argparse
import json
import math
import os
import random
import struct
import sys
import threading
import time
import unittest
import unittest.mock

import client
import cluster
import tls
from founding import run

SUBMIT, RESULTS, QUERY, ANSWER = 3, 4, 5, 6
APPLIED, NOT_LEADER, BUSY = 0, 4, 5
WINDOW = 8  # commands of a SUBMIT; the next one is sent when they are answered
CONNECTIONS = 4
IN_FLIGHT, PER_SUBMIT = 8192, 256  # of one that pipelines, on each connection
IN_FLIGHT_MAX = 16384  # of a cluster
ADMINISTRATOR, HONEST, HOSTILE = 1, 2, 3  # actors
PATIENCE = 60
CHILD = 1 << 40


def record(kind: int, fields: bytes, actor: int = 0, request: bytes = bytes(16)) -> bytes:
    """A command's record (docs/reference/ledger-format.md), its time zero."""
    return struct.pack("<BBHq16sI", 1, kind, 0, 0, request, actor) + fields


def submit(records: list[bytes]) -> bytes:
    return struct.pack("<HH", len(records), 0) + b"".join(struct.pack("<HH", len(each), 0) + each for each in records)


class Hostile(threading.Thread):
    """One connection of the hostile portal, at the leader."""

    def __init__(self, nodes: cluster.Cluster, seed: int, end: float) -> None:
        super().__init__(daemon=True)
        self.nodes, self.random, self.end = nodes, random.Random(seed), end
        self.asked = self.told_to_wait = self.appended = self.goodbyes = 0
        self.leads = True  # the node that it speaks with
        self.failure: Exception | None = None

    def command(self) -> bytes:
        number = self.random.randrange(1 << 40, 1 << 62)
        made_up = self.random.choice((0, 0, 7, self.random.randrange(1, 1 << 32)))
        request = self.random.choice((bytes(16), self.random.randbytes(16), b"used" * 4))
        return self.random.choice((
            record(9, struct.pack("<Q", number), made_up, request),  # withdraw what is not there
            record(16, struct.pack("<Q", number), made_up, request),  # enrol what is not there
            record(14, struct.pack("<IHBi", 99, 2021, 0, 3), made_up, request),  # places of no kindergarten
            record(22, bytes(64), made_up, request),  # a digest, which is the cluster's
            self.random.randbytes(self.random.randrange(1, 200)),
        ))

    def connect(self) -> cluster.Connection:
        connection = self.nodes.leader().connect()
        connection.send(cluster.HELLO, 0, cluster.HELLO_BODY)
        self.leads = True
        return connection

    def ask(self, connection: cluster.Connection) -> None:
        """A window of commands and a question, and their answers: none is left unanswered."""
        records = [self.command() for _ in range(WINDOW)]
        connection.send(SUBMIT, 1, submit(records))
        connection.send(QUERY, 2, struct.pack("<BBHQ", 2, 1, 0, self.random.randrange(1, 1 << 62)))
        self.asked += WINDOW
        left = {RESULTS, ANSWER}
        while left:
            left.discard(self.hear(connection))

    def hear(self, connection: cluster.Connection) -> int:
        """Takes one message. Returns: its kind."""
        kind, _, body = connection.receive()
        count = struct.unpack_from("<H", body)[0] if kind == RESULTS else 0
        for at in range(4, 4 + 24 * count, 24):
            self.told_to_wait += body[at] == BUSY
            self.appended += body[at] == APPLIED
            self.leads = self.leads and body[at] != NOT_LEADER
            if body[at] == BUSY and struct.unpack_from("<I", body, at + 4)[0] == 0:
                raise ValueError("BUSY without a time to come back")
        return kind

    def say_garbage(self) -> None:
        with self.connect() as connection:
            connection.send_raw(self.random.randbytes(self.random.randrange(24, 4000)))
            while True:
                try:
                    self.goodbyes += connection.receive()[0] == cluster.GOODBYE
                except (EOFError, ConnectionError):
                    return

    def run(self) -> None:
        try:
            while time.monotonic() < self.end:
                with self.connect() as connection:
                    for _ in range(50):
                        self.ask(connection)
                self.say_garbage()
        except Exception as error:  # told by the test
            self.failure = error


class Pipelining(Hostile):
    """A connection that says thousands of commands before it hears of the first."""

    def run(self) -> None:
        refused = client.encode(client.application(CHILD) | {"actor": HOSTILE, "request": "00" * 16})  # a child that has one
        body = submit([refused] * PER_SUBMIT)
        try:
            while time.monotonic() < self.end:
                with self.connect() as connection:
                    while self.leads and time.monotonic() < self.end:
                        for _ in range(IN_FLIGHT // PER_SUBMIT):
                            connection.send(SUBMIT, 1, body)
                        self.asked += IN_FLIGHT
                        for _ in range(IN_FLIGHT // PER_SUBMIT):
                            self.hear(connection)
        except Exception as error:  # told by the test
            self.failure = error


class HostilePortal(unittest.TestCase):
    seconds = 8.0
    quota = 60

    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(3, "--refusals-per-minute", str(self.quota)))
        self.nodes.start().wait_ready()
        self.endpoints = ",".join(f"127.0.0.1:{node.client}" for node in self.nodes)
        run("kezek", "territory", "set", 1, "--name", "Қала", "--utc-offset-minutes", 300, "--endpoints", self.endpoints)

    def honest(self, number: int, actor: int = 0) -> float:
        """An application of the honest portal. Returns: how long it took, the program's start included."""
        begun = time.monotonic()
        answer = json.loads(run("kezek", "apply", "--territory", 1, "--birth-year", 2021, "--kind", "ordinary", "--category",
                                "general", "--child", f"{number:032x}", "--actor", actor, "--timeout", PATIENCE, "-o", "json",
                                "--endpoints", self.endpoints))
        self.assertEqual(answer["result"], "ok")
        self.assertEqual(json.loads(run("kezek", "position", answer["index"], "-o", "json", "--endpoints",
                                        self.endpoints))["application"], answer["index"])
        return time.monotonic() - begun

    def make_actors(self) -> None:
        """All of them have the key of our connections, and kezek has it too."""
        self.enterContext(unittest.mock.patch.dict(os.environ, KEZEK_KEY=str(tls.identity())))
        for number, role, territory, by in ((ADMINISTRATOR, "administrator", 0, 0), (HONEST, "portal", 1, ADMINISTRATOR),
                                            (HOSTILE, "portal", 1, ADMINISTRATOR), (99, "auditor", 0, ADMINISTRATOR)):
            run("kezek", "actor", "set", number, "--role", role, "--territory", territory, "--key-hash", tls.key_hash(),
                "--actor", by, "--endpoints", self.endpoints)

    def attack(self, kind: type[Hostile], in_flight: int, meanwhile) -> None:
        """Lets threads of KIND say what they will, so many commands at a time, and judges the ledger."""
        size = self.nodes[1].metrics()["kezek_ledger_bytes"]
        begun, minute = time.monotonic(), time.time() // 60
        threads = [kind(self.nodes, seed, begun + self.seconds) for seed in range(CONNECTIONS)]
        for thread in threads:
            thread.start()
        while any(thread.is_alive() for thread in threads):
            self.nodes[2].wait_ready()
            meanwhile()
        took = time.monotonic() - begun
        for thread in threads:
            if thread.failure is not None:
                raise thread.failure
        grown = self.nodes[1].metrics()["kezek_ledger_bytes"] - size

        refused = self.refused_entries()
        minutes = math.ceil(time.time() / 60) - minute
        allowed = minutes * (self.quota + in_flight)
        asked = sum(thread.asked for thread in threads)
        print(f"{kind.__name__}: {asked} commands in {took:.1f} s: {refused} refused entries of {allowed:.0f} that may be, "
              f"{grown / 1024:.0f} KiB; {sum(thread.told_to_wait for thread in threads)} told to come back, "
              f"{sum(thread.goodbyes for thread in threads)} goodbyes", file=sys.stderr)
        self.assertGreaterEqual(refused, sum(thread.appended for thread in threads))
        self.assertGreater(asked, refused)
        self.assertGreaterEqual(refused, self.quota)
        self.assertLessEqual(refused, allowed)
        self.assertTrue(all(node.is_running() for node in self.nodes))

    def test_the_ledger_grows_by_no_more_than_the_quota(self) -> None:
        self.honest(1)
        self.attack(Hostile, CONNECTIONS * WINDOW, lambda: time.sleep(0.05))

    def test_a_pipeline_grows_it_by_no_more_either(self) -> None:
        self.make_actors()
        self.honest(CHILD, HONEST)
        waits = []
        self.attack(Pipelining, IN_FLIGHT_MAX, lambda: waits.append(self.honest(len(waits) + 1, HONEST)))
        print(f"{len(waits)} applications of the honest portal, {max(waits):.2f} s at most", file=sys.stderr)

    def refused_entries(self) -> int:
        last = int(self.nodes.leader().metrics()["kezek_applied_index"])
        lines = run("kezek", "watch", "--from", 1, "--to", last, "--endpoints", self.endpoints).splitlines()
        return sum(line["result"] != "ok" for line in map(json.loads, lines) if "result" in line)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--seconds", type=float, default=HostilePortal.seconds)
    parser.add_argument("--quota", type=int, default=HostilePortal.quota)
    arguments, rest = parser.parse_known_args()
    HostilePortal.seconds, HostilePortal.quota = arguments.seconds, arguments.quota
    unittest.main(argv=[sys.argv[0], *rest])


if __name__ == "__main__":
    main()
