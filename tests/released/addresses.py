#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Members move while some nodes are of 9111fb5, which can neither change an address nor dial a host name."""
from __future__ import annotations

import json
import subprocess
import unittest

from released import BUILDS, cluster


class Addresses(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(3))
        for node, build in zip(self.nodes, ("then", "now", "now")):
            node.program = str(BUILDS[build] / "bin/kezekd")
        self.nodes.start().wait_ready()

    def try_kezek(self, *words: object, build: str = "now") -> subprocess.CompletedProcess:
        return subprocess.run([BUILDS[build] / "bin/kezek", *map(str, words), "--endpoints", self.nodes.endpoints],
                              capture_output=True, text=True, timeout=cluster.PATIENCE_S)

    def kezek(self, *words: object, build: str = "now") -> subprocess.CompletedProcess:
        done = self.try_kezek(*words, build=build)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def wait_told(self, leader: cluster.Node, code: int, sentence: str, *words: object) -> None:
        """Asks until this node, as the leader, answers so: a busy machine may bring an election between."""
        def is_told() -> bool:
            self.kezek("leader", "move", leader.number)
            done = self.try_kezek(*words)
            return done.returncode == code and sentence in done.stderr

        cluster.wait_for(is_told, what=f"{code} from node {leader.number}, and: {sentence}")

    @staticmethod
    def update(node: cluster.Node, host: str) -> tuple[str, ...]:
        """The command that says where it is."""
        return "member", "update", f"{node.number}={host}:{node.peer}", "--client", f"{host}:{node.client}"

    def wait_listed(self) -> None:
        """Waits until the leader is connected to all, where they are."""
        def are_listed() -> bool:
            rows = json.loads(self.kezek("member", "list", "-o", "json", build="then").stdout)
            return [(row["peer"], row["connected"]) for row in rows] == [(f"127.0.0.1:{node.peer}", True) for node in self.nodes]

        cluster.wait_for(are_listed, what="all to be connected at their addresses")

    def test_a_host_name_waits_for_the_last_node_that_knows_none(self) -> None:
        older, leader, other = self.nodes
        self.wait_told(older, 3, "runs an older version that does not support this request", *self.update(other, "127.0.0.1"))
        refused = f"is a host name, and node {older.number} runs an older version that does not support host names: upgrade"
        self.wait_told(leader, 1, refused, *self.update(other, "node3"))
        self.wait_told(leader, 1, refused, "member", "add", "4=node4:7002", "--client", "127.0.0.1:1")

        # Other addresses are nothing new to it.
        other.stop()
        other.client, other.peer, other.admin = cluster.free_ports(3)
        other.start()
        self.wait_told(leader, 0, "", *self.update(other, "127.0.0.1"))
        other.wait_ready()
        self.kezek("leader", "move", other.number)
        self.wait_listed()

        older.program = leader.program
        older.restart().wait_ready()
        self.wait_told(leader, 0, "", *self.update(older, "node1"))  # nobody finds it by that name, but the others carry on
        self.assertEqual(json.loads(self.kezek("member", "list", "-o", "json").stdout)[0]["peer"], f"node1:{older.peer}")


if __name__ == "__main__":
    unittest.main()
