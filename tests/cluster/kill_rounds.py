#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""kill -9 rounds on a real cluster under load: nothing acknowledged may be lost.

    kill_rounds.py --rounds 20 --entries 1000000

Each round kills one node at a random moment (at least every second one the leader), lets the others serve, and starts it
again. A loader keeps every acknowledgement. Programs are found beside KEZEKD of the environment.
"""
from __future__ import annotations

import argparse
import random
import signal
import sys
import time

import agreement
import attack
import cluster

RATE = 25_000
"""The default of --rate, in commands per second. The rate that was reached is a figure."""
OWN_ENTRIES = 500
"""An allowance for the entries that the nodes write themselves, which are a large share of a short run."""


class Rounds:
    def __init__(self, nodes: cluster.Cluster, draw: random.Random) -> None:
        self.nodes = nodes
        self.draw = draw
        self.leaders_killed = 0
        self.gaps: list[float] = []
        self.returns: list[float] = []

    def one(self, number: int) -> None:
        leader = self.nodes.leader()
        victim = leader if number % 2 == 0 else self.draw.choice([n for n in self.nodes if n is not leader])
        time.sleep(self.draw.uniform(0.005, 0.5))
        attack.demand(victim.kill() == -signal.SIGKILL, f"node {victim.number} had exited before it was killed")
        self.leaders_killed += victim is leader
        self.gaps.append(attack.wait_progress(self.nodes))
        time.sleep(self.draw.uniform(0.0, 0.5))
        begun = time.monotonic()
        victim.start()
        victim.wait_ready()
        self.returns.append(time.monotonic() - begun)


def kill(options: argparse.Namespace, draw: random.Random, figures: dict) -> None:
    """The attack."""
    with cluster.Cluster(3) as nodes:
        nodes.start().wait_ready()
        attack.found_town(nodes)
        begun = time.monotonic()
        with attack.Load(nodes, options.rate, options.seed) as load:
            attack.wait_progress(nodes)
            rounds = Rounds(nodes, draw)
            for number in attack.Budget(options):
                rounds.one(number)
            rate = attack.last_applied(nodes) / (time.monotonic() - begun)
            while attack.last_applied(nodes) <= options.entries * 1.02 + OWN_ENTRIES:  # however slow the machine is
                attack.wait_progress(nodes)
            load.stop()
        figures |= {"kills": len(rounds.gaps), "leaders_killed": rounds.leaders_killed, "acknowledged": load.acknowledged,
                    "entries_per_second": round(rate), "serving_s_max": round(max(rounds.gaps), 2),
                    "ready_s_max": round(max(rounds.returns), 2)}
        agreement.check(nodes, load.answers)
    if load.unknown > 0:
        raise TimeoutError(f"{load.unknown} commands had no answer within the loader's time-out")
    attack.demand(load.acknowledged >= options.entries, f"fewer than {options.entries} acknowledged")
    attack.demand(rounds.leaders_killed * 2 >= len(rounds.gaps), "leaders were spared")


if __name__ == "__main__":
    sys.exit(attack.main("kill", kill, __doc__, rounds=20, entries=1_000_000, rate=RATE))
