#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A leader of either version adds a node of the other one, sends it the ledger, and hands the leadership over to it."""
from __future__ import annotations

import unittest

from released import BUILDS, cluster

import agreement
import attack
import leading

RATE = 100


class Members(unittest.TestCase):
    def test_a_leader_adds_a_node_of_the_other_version(self) -> None:
        nodes = self.enterContext(cluster.Cluster(1))
        nodes[1].program = str(BUILDS["then"] / "bin/kezekd")
        nodes.start().wait_ready()
        attack.found_town(nodes)
        load = self.enterContext(attack.Load(nodes, RATE, 1))
        attack.wait_progress(nodes)
        load.stop()

        for number, build in (2, "now"), (3, "then"):
            joiner = nodes.joiner(number)
            joiner.program = str(BUILDS[build] / "bin/kezekd")
            joiner.start().wait_live()
            leading.kezek(nodes, "member", "add", f"{number}=127.0.0.1:{joiner.peer}", "--client", joiner.endpoint)
            joiner.wait_ready()
            leading.kezek(nodes, "member", "promote", str(number))
            leading.kezek(nodes, "leader", "move", str(number))
            leading.write(nodes, number)
            self.assertTrue(agreement.terms_of(joiner, 0), f"node {number} has never led")
        agreement.check(nodes, load.answers)


if __name__ == "__main__":
    unittest.main()
