#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Types the commands of "Run in several regions" (docs/operating/membership.md) in four cities, and checks their effects.

The word behind ```sh says where a block is typed: where the `operator` is, or on the machine of the node that is to lead
(`near`).
"""
from __future__ import annotations

import argparse
import os
import pathlib
import random
import re
import shlex
import subprocess
import sys

import attack
import cluster
import country
import network
from guide_operator import BLOCK, read_sections

DISTANCES = (3, 5, 24, 50)  # ms
STANDBY, LEADER, GONE = 4, 2, 3
FUNCTIONS = 'sudo() { "$@"; }; systemctl() { echo "systemctl $*"; }\n'
"""A test has no systemd: it restarts the node itself."""


class Operator:
    """Sits in the city of node 1, with a key that the ledger knows."""

    def __init__(self, nodes: cluster.Cluster, cities: country.Country) -> None:
        self.nodes, self.cities = nodes, cities
        self.sections = read_sections()
        self.environment = {**os.environ, "KEZEK_KEY": str(nodes.directory / "key"), "KEZEK_ENDPOINTS": nodes.endpoints,
                            "PATH": f"{attack.PROGRAMS}:{os.environ['PATH']}"}

    def type(self, script: str, city: int = 1) -> str:
        done = self.cities.run(city, ["bash", "-euc", FUNCTIONS + script], env=self.environment)
        print(f"-- in city {city}\n{script.strip()}\n{done.stdout.strip()}", flush=True)
        attack.demand(done.returncode == 0, f"the block ended with {done.returncode}")
        return done.stdout

    def found(self) -> None:
        """Makes the operator known. Only the leader's own machine may do that."""
        leader = self.nodes.leader().number
        for number, role in ((1, "administrator"), (2, "operator")):
            self.type(f'kezek actor set {number} --role {role} --territory 0 --key-hash "$(kezek key show)"', leader)

    def here(self, script: str) -> str:
        """The script with the addresses and files of this test in place of the page's."""
        def address(match: re.Match) -> str:
            node = self.nodes[int(match[1])]
            return f"{node.host}:{node.client if match[2] == '7001' else node.peer}"
        script = re.sub(r"10\.0\.0\.(\d):(700[12])", address, script)
        return script.replace("/etc/kezek/kezekd.conf", shlex.quote(str(configuration(self.nodes[LEADER]))))

    def follow(self, title: str) -> None:
        """Types every block of a section."""
        blocks = BLOCK.findall(self.sections[title])
        attack.demand(blocks, f"the manual has no commands under \"{title}\"")
        for where, script in blocks:
            city = {"operator": 1, "near": LEADER}[where]
            if "systemctl restart kezekd" in self.type(self.here(script), city):
                self.nodes[city].restart().wait_ready()


def configuration(node: cluster.Node) -> pathlib.Path:
    return node.directory.with_suffix(".conf")


class Follower:
    """`kezek-audit follow` in a city: it says which node it receives from."""

    def __init__(self, operator: Operator, city: int) -> None:
        self.journal = operator.nodes.directory / "follower.log"
        holder = operator.cities.holders[city - 1].pid
        with self.journal.open("wb") as journal:
            self.process = subprocess.Popen(
                ["nsenter", "--target", str(holder), "--net", "kezek-audit", "follow",
                 "--data", str(operator.nodes.directory / "follower")], env=operator.environment, stdout=journal, stderr=journal)

    def __enter__(self) -> "Follower":
        return self

    def __exit__(self, *_) -> None:
        self.process.kill()
        self.process.wait()

    def wait_node(self, is_right, what: str) -> int:
        """Waits until it has gone on with such a node. Returns: its number."""
        def look() -> int | None:
            said = re.findall(r"connected to node (\d)", self.journal.read_text())
            return int(said[-1]) if said and is_right(int(said[-1])) else None
        return cluster.wait_for(look, what=what)


def read_the_page(options: argparse.Namespace, draw: random.Random, figures: dict) -> None:
    """The attack."""
    with country.Country(DISTANCES) as cities, cluster.Cluster(len(DISTANCES), hosts=cities.hosts) as nodes:
        cities.attach(nodes)
        for node in nodes:
            configuration(node).write_text("# as the page finds it\n")
            node.extra = ["--config", str(configuration(node))]
        voters = [node for node in nodes if node.number != STANDBY]
        for node in nodes:
            node.roster = "" if node.number == STANDBY else ",".join(f"{n.number}={n.host}:{n.peer}" for n in voters)
            node.start()
        for node in voters:
            node.wait_ready()
        operator = Operator(nodes, cities)
        operator.found()
        operator.follow("Add a standby in a distant region")
        nodes[STANDBY].wait_ready()
        with Follower(operator, STANDBY) as follower:
            follower.wait_node(lambda number: number == STANDBY, "the follower to find the node of its city")
            operator.follow("Choose the leader")
            cluster.wait_for(nodes[LEADER].is_leader, what="the preferred node to lead")
            cities.cut_off(GONE)
            operator.type("kezek territory set 1 --name Қала --utc-offset-minutes 300 --timeout 60")
            operator.follow("When a city is lost")
            nodes[STANDBY].stop()
            figures["next_nearest"] = follower.wait_node(lambda number: number != STANDBY, "the follower to go on elsewhere")


if __name__ == "__main__":
    network.enter()
    sys.exit(attack.main("cities", read_the_page, __doc__, rounds=1))
