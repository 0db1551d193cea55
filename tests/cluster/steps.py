#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the longest step of a node's core under two loads that come all at once. It judges nothing.

    steps.py [--watchers N]

- positions: 200 questions for 4,096 positions each wait for one confirmation of the leader;
- watchers: so many connections (9,900) are sent one burst of 100 entries.

The last line is a JSON object with the longest step of each load and all its steps together, in milliseconds. The longest
is told as the upper bound of its column of `kezek_step_seconds`; null is more than a second.
"""
from __future__ import annotations

import argparse
import json
import math
import random
import signal
import struct
import sys
import time

import client
import cluster
import floods

APPLICATIONS = 20_480
QUESTIONS, NUMBERS = 200, 4_096
CONNECTIONS = QUESTIONS // 2  # KZ_PENDING_PER_LINK_MAX allows two such questions on a connection.
BURST = 100
PATIENCE_S = 60
SUBMIT_MAX = 512


def greeted(node: cluster.Node) -> cluster.Connection:
    connection = node.connect(timeout=PATIENCE_S)
    connection.send(cluster.HELLO, 0, cluster.HELLO_BODY)
    connection.receive()
    return connection


def fill(leader: cluster.Node, draw: random.Random, count: int) -> int:
    """Appends applications. Returns: the index of the last one."""
    session = client.Session([leader], draw)
    for _ in range(0, count, SUBMIT_MAX):
        commands = [client.application(draw.getrandbits(120)) | {"request": client.request_id(draw)}
                    for _ in range(min(SUBMIT_MAX, count))]
        last = session.submit(*commands)[-1].index
    session.close()
    return last


def steps(node: cluster.Node) -> dict[float, float]:
    """Upper bound in ms → how many steps took at most so long. At 0: how long all took, in ms."""
    prefix = 'kezek_step_seconds_bucket{le="'
    metrics = node.metrics()
    return {0.0: metrics["kezek_step_seconds_sum"] * 1000} | {
        float(name[len(prefix):-2]) * 1000: count for name, count in metrics.items() if name.startswith(prefix)}


def compare(before: dict[float, float], after: dict[float, float]) -> dict[str, float | None]:
    count = after[math.inf] - before[math.inf]
    longest = min(bound for bound in after if bound > 0 and after[bound] - before[bound] == count)
    return {"longest": None if longest == math.inf else longest, "all": round(after[0.0] - before[0.0]), "steps": count}


def ask_positions(nodes: cluster.Cluster, leader: cluster.Node, last: int) -> None:
    """The others are stopped until all questions wait."""
    body = struct.pack("<BBHH", client.POSITIONS, 0, 0, NUMBERS) + b"".join(
        struct.pack("<Q", last - number) for number in range(NUMBERS))
    connections = [greeted(leader) for _ in range(CONNECTIONS)]
    others = [node for node in nodes if node is not leader]
    for node in others:
        node.process.send_signal(signal.SIGSTOP)
    for connection in connections:
        for tag in range(QUESTIONS // CONNECTIONS):
            connection.send(client.QUERY, tag + 1, body)
    cluster.wait_for(lambda: leader.metrics()["kezek_pending_reads"] == QUESTIONS, PATIENCE_S, "the questions to wait")
    for node in others:
        node.process.send_signal(signal.SIGCONT)
    for connection in connections:
        for _ in range(QUESTIONS // CONNECTIONS):
            connection.receive()
        connection.close()


def burst(leader: cluster.Node, draw: random.Random, last: int, watchers: int) -> None:
    crowd = floods.Crowd(leader)
    hello = floods.HELLO + cluster.seal(floods.WATCH, 1, struct.pack("<Q", last + 1))
    crowd.grow(watchers, hello)
    cluster.wait_for(lambda: leader.metrics()["kezek_watchers"] >= 0.99 * watchers, PATIENCE_S, "the watchers")
    fill(leader, draw, BURST)
    time.sleep(3)
    crowd.close()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--watchers", type=int, default=9_900)
    options = parser.parse_args()
    draw = random.Random(1)
    with cluster.Cluster(3, "--election-timeout", "6000", "--heartbeat", "100") as nodes:
        nodes.start().wait_ready(PATIENCE_S)
        leader = nodes.leader()
        session = client.Session(nodes, draw)
        for command in client.town(1):
            session.settle(command | {"request": client.request_id(draw)}, PATIENCE_S)
        session.close()
        last = fill(leader, draw, APPLICATIONS)
        before = steps(leader)
        ask_positions(nodes, leader, last)
        between = steps(leader)
        burst(leader, draw, last, options.watchers)
        print(json.dumps({"positions": compare(before, between), "watchers": compare(between, steps(leader))}))
    return 0


if __name__ == "__main__":
    sys.exit(main())
