#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A disk operation of one of three real nodes does not return."""
import pathlib
import subprocess
import unittest

import attack
import cluster
import hanging_disk


class ThreeNodes(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(3))
        for node in self.nodes:
            hanging_disk.prepare(node)
        self.leader = self.nodes.start("--scrub-rate", "1").wait_ready().leader()
        attack.found_town(self.nodes)

    def kezek(self, *arguments):
        command = [pathlib.Path(cluster.PROGRAM).with_name("kezek"), *arguments, "--endpoints", self.nodes.endpoints]
        return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    def assert_cluster_continues_without(self, node, operation):
        cause = f"node {node.number}'s disk does not respond: {operation}"
        cluster.wait_for(lambda: node.metrics()["kezek_disk_stalled"], what="the node to notice its disk")
        status, text = node.get("/readyz")
        self.assertEqual(status, 503)
        self.assertIn(cause, text)
        attack.found_town(self.nodes)
        cluster.wait_for(lambda: not node.is_leader(), what="the node to step down")
        self.assertIn(f'error disk_stalled hint="{cause}', node.log())
        health = self.kezek("endpoint", "health", "--timeout", "2")
        self.assertNotEqual(health.returncode, 0)
        self.assertIn(cause, health.stdout)

    def assert_recovers(self, node):
        applied = attack.last_applied(self.nodes)
        cluster.wait_for(lambda: attack.applied_of(node) >= applied, what="the node to catch up")
        self.assertEqual(node.wait_ready().metrics()["kezek_disk_stalled"], 0)
        self.assertIn("disk_recovered", node.log())


class StalledWrite(ThreeNodes):
    def test_a_command_to_a_leader_whose_write_hangs_succeeds(self):
        with hanging_disk.hanging(self.leader, "write"):
            attack.found_town(self.nodes)
            self.assert_cluster_continues_without(self.leader, "a write to the ledger")
        self.assert_recovers(self.leader)


class OtherThreads(ThreeNodes):
    def test_an_idle_follower_notices_its_disk(self):
        follower = self.nodes[self.leader.number % 3 + 1]
        applied = attack.last_applied(self.nodes)
        cluster.wait_for(lambda: follower.metrics()["kezek_digest_at_index"] >= applied, what="the last checkpoint")
        follower.restart().wait_ready()  # This completes its delayed writes, so only a probe can meet the hang.
        with hanging_disk.hanging(follower, "write"):
            self.assert_cluster_continues_without(follower, "a write to the ledger")
        self.assert_recovers(follower)

    def test_a_node_whose_vote_hangs_still_answers(self):
        with hanging_disk.hanging(self.leader, "vote"):
            self.kezek("leader", "move", str(self.leader.number % 3 + 1))
            self.assert_cluster_continues_without(self.leader, "the write of its vote")
        self.assert_recovers(self.leader)

    def test_a_leader_whose_read_hangs_is_replaced(self):
        with hanging_disk.hanging(self.leader, "read"):
            self.assert_cluster_continues_without(self.leader, "a read of the ledger")
        self.assert_recovers(self.leader)

    def test_a_leader_that_cannot_read_for_a_checkpoint_is_replaced(self):
        with hanging_disk.hanging(self.leader, "hash"):
            attack.found_town(self.nodes)
            self.assert_cluster_continues_without(self.leader, "a read of the ledger")
        self.assert_recovers(self.leader)


if __name__ == "__main__":
    unittest.main()
