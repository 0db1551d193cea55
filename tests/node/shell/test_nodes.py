#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Three real nodes: they found a cluster, survive a kill and a restart of each, and stop in order."""
import unittest

import cluster


class Nodes(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(3)).start().wait_ready()

    def find_leader(self) -> tuple[cluster.Node, float] | None:
        """The leader, and the term in which it says so: a moment later there may be another one."""
        told = ((node, node.metrics()) for node in self.nodes)
        return next(((node, now["kezek_term"]) for node, now in told if now['kezek_role{role="leader"}']), None)

    def test_a_killed_leader_is_replaced_and_comes_back(self):
        for _ in range(3):
            leader, term = cluster.wait_for(self.find_leader, what="a leader")
            leader.kill()
            self.assertGreater(self.nodes.leader().metrics()["kezek_term"], term)
            leader.start().wait_ready()

    def test_one_node_alone_is_alive_and_not_ready(self):
        for number in (1, 2):
            self.nodes[number].kill()
        last = self.nodes[3]
        cluster.wait_for(lambda: last.get("/readyz")[0] == 503, what="a node that is not ready")
        self.assertEqual(last.get("/livez")[0], 200)
        cluster.wait_for(lambda: last.get("/readyz")[1].startswith("no leader"), what="the reason in words")

    def test_a_new_node_says_that_it_waits_for_the_others(self):
        with cluster.Cluster(2) as nodes, cluster.Notified(nodes[1]) as heard:
            nodes[1].start()
            heard.until("STATUS=new: waiting until all nodes")

    def test_a_restarted_node_tells_systemd_ready_when_it_serves(self):
        """So `systemctl restart` on one machine after the other never takes the majority away."""
        self.nodes.stop()
        with cluster.Notified(self.nodes[1]) as heard:
            self.nodes[1].start()
            heard.until("STATUS=no leader")
            self.assertNotIn("READY=1", heard.told)
            self.nodes[2].start()
            heard.until("STATUS=ready")
            self.assertIn("READY=1", heard.told)

    def test_a_node_that_finds_no_leader_holds_up_systemd_for_seconds_only(self):
        self.nodes.stop()
        with cluster.Notified(self.nodes[1]) as heard:
            self.nodes[1].start()
            heard.until("READY=1\nSTATUS=no leader")

    def test_all_stop_with_0_and_start_again_where_they_were(self):
        self.assertEqual(self.nodes.stop(), [0, 0, 0])
        self.nodes.start().wait_ready()
        self.assertGreaterEqual(self.nodes.leader().metrics()["kezek_last_index"], 2)

    def test_id_and_cluster_are_of_the_first_start_alone(self):
        """The ledger knows better: a list of nodes as it was once, or for another node, stops no restart."""
        node = self.nodes[2]
        wrong = [f"1=127.0.0.1:{node.peer},7=127.0.0.1:{node.client}", "7=127.0.0.1:9"]
        for roster in wrong:
            node.stop()
            node.roster = roster
            node.start().wait_ready()
        self.assertEqual(node.stop(), 0)


if __name__ == "__main__":
    unittest.main()
