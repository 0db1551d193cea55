#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""One node alone, whose disk syncs slowly, is killed under load; then its last entry is damaged.

    storage.py --rounds 25

What was acknowledged must be in the ledger after each kill. The kills come at each sync in turn (failing_calls.c), so they
meet commits of LMDB and writes of the journal on every machine. The disk is slow, so that more writes are waiting then.
A node whose journal lost an acknowledged entry must end, and name the journal.
"""
from __future__ import annotations

import argparse
import http.client
import json
import pathlib
import random
import signal
import sys

import agreement
import attack
import cluster
from failing import LIBRARY

RATE = 2_000
SLOW_DISK = {**cluster.preloading(LIBRARY), "KZ_SLOW_MS": "20"}


def kill_under_load(nodes: cluster.Cluster, options: argparse.Namespace) -> attack.Load:
    """Starts the node and has it killed at its first sync, then at its second, and so on."""
    node = nodes[1]
    with attack.Load(nodes, RATE, options.seed) as load:
        node.kill()
        for number in attack.Budget(options):
            node.environment = SLOW_DISK | {"KZ_FAIL": f"sync:{number + 1}:kill"}
            code, last_line = node.start().wait_exit(), node.log().splitlines()[-1]
            is_killed = code == -signal.SIGKILL or "ended by signal 9" in last_line  # the child that opens the ledger first
            attack.demand(is_killed, f"the node does not start after a kill at sync {number}: {last_line}")
        node.environment = SLOW_DISK
        node.start().wait_ready()
        attack.wait_progress(nodes)
        load.stop()
    return load


def kill_before_lmdb(nodes: cluster.Cluster, draw: random.Random) -> bytes | None:
    """Kills the node behind a short load. Returns: the last acknowledged request, unless LMDB got it in the meantime."""
    nodes.start().wait_ready()
    with attack.Load(nodes, RATE, draw.getrandbits(40), "more") as load:
        attack.wait_progress(nodes)
        load.stop()
    nodes[1].kill()
    last = max(map(json.loads, load.answers.read_text().splitlines()), key=lambda answer: answer["index"])
    request = bytes.fromhex(last["request"])
    return None if request in (nodes[1].directory / "ledger/data.mdb").read_bytes() else request


def tear(journal: pathlib.Path, request: bytes) -> None:
    """Makes the journal look as if the write of that request had been interrupted."""
    data = journal.read_bytes()
    attack.demand(request in data, "the last entry is in no file")
    journal.write_bytes(data[:data.index(request)].ljust(len(data), b"\0"))


def is_ready(node: cluster.Node) -> bool:
    """Whether it serves; while it reads its ledger it does not yet."""
    try:
        return node.get("/readyz", cluster.LOOK_S)[0] == 200
    except (OSError, http.client.HTTPException):
        return False


def store(options: argparse.Namespace, draw: random.Random, figures: dict) -> None:
    """The attack."""
    if not LIBRARY.exists():
        raise attack.Skip(f"{LIBRARY} is not built: a build with sanitizers has allocators of its own")
    with cluster.Cluster(1) as nodes:
        node = nodes[1]
        node.environment = SLOW_DISK
        nodes.start().wait_ready()
        attack.found_town(nodes)
        load = kill_under_load(nodes, options)
        figures |= {"acknowledged": load.acknowledged}
        agreement.check(nodes, load.answers)

        request = cluster.wait_for(lambda: kill_before_lmdb(nodes, draw), what="an entry that only the journal has")
        tear(node.directory / "journal", request)
        node.start()
        cluster.wait_for(lambda: not node.is_running() or is_ready(node), what="an end, or a node that serves")
        attack.demand(not node.is_running(), "the last entry is damaged, and the node goes on without it")
        attack.demand(node.wait_exit() in (1, 3), "the node does not end with 1 or 3")
        attack.demand("journal" in node.log().splitlines()[-1], f"the node does not name the journal: {node.log()[-500:]}")


if __name__ == "__main__":
    sys.exit(attack.main("storage", store, __doc__, rounds=25))
