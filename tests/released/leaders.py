#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A node of 9111fb5 knows nothing of `lead`: it leads like any other, and hands over to nobody for it."""
from __future__ import annotations

import unittest

from released import BUILDS, cluster

import leading


class Mixed(unittest.TestCase):
    def test_a_node_of_that_version_does_no_harm(self) -> None:
        nodes = self.enterContext(cluster.Cluster(3))
        old, preferred, far = nodes
        old.program = str(BUILDS["then"] / "bin/kezekd")
        preferred.extra += ["--lead", "prefer"]
        far.extra += ["--lead", "never"]
        nodes.start().wait_ready()

        def goes_on_leading() -> bool:
            """An election that a busy machine brings is a reason to try again. One that `lead` brought would come each time."""
            leading.kezek(nodes, "leader", "move", "1")
            term = old.metrics()["kezek_term"]
            for number in range(1, 20):
                leading.write(nodes, number)
            return (nodes.leader(), old.metrics()["kezek_term"]) == (old, term)

        cluster.wait_for(goes_on_leading, what="the old node to go on leading")

        old.restart()
        leading.wait_leader(nodes, 2)
        leading.write(nodes, 1)

        def hands_over_to_nobody() -> bool:
            preferred.kill()
            leading.wait_leader(nodes, 1)
            preferred.start().wait_ready()
            leading.write(nodes, 2)
            return nodes.leader() is old

        cluster.wait_for(hands_over_to_nobody, what="the old node to lead beside the preferred one")


if __name__ == "__main__":
    unittest.main()
