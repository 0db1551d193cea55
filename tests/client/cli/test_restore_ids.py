#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Restores of real nodes: two histories never share a cluster id, and a repeated restore claims no false success."""
import datetime
import json
import shutil
import unittest

from test_actors import Case, cluster


class Restores(Case):
    def setUp(self):
        super().setUp()
        self.node = self.nodes[1]
        self.add(self.key("chief"), "operator")
        self.auditor = self.add(self.key("auditor"), "auditor")
        self.add_town(3)
        self.point = json.loads(self.kezek("apply", "--territory", 3, "--birth-year", 2024, "--kind", "ordinary",
                                           "--category", "general", "--child", "ab" * 16, "-o", "json").stdout)["index"]
        self.kezek("secret", self.point)
        self.kezek("actor", "revoke", self.auditor)
        self.copy = self.nodes.directory / "copy"
        self.kezek("snapshot", "save", self.copy)
        self.node.stop()

    def add_town(self, number):
        done = self.kezek("territory", "set", number, "--name", "Қала", "--utc-offset-minutes", 300, "-o", "json")
        return json.loads(done.stdout)["index"]

    def restore(self, *words, source=None, data=None, code=0):
        done = self.kezek("snapshot", "restore", source or self.copy, "--data", data or self.node.directory,
                          "-o", "json", *words, code=code)
        self.said = done.stderr
        return json.loads(done.stdout)["cluster_id"] if code == 0 else None

    def start(self, node, cluster_id):
        for known in self.nodes.directory.glob("*/kezek/known"):
            shutil.rmtree(known)
        node.cluster_id = cluster_id
        return node.start()

    def lose_the_disk(self):
        shutil.rmtree(self.node.directory)

    def test_one_node_draws_its_id_and_a_repetition_counts_until_a_command_follows(self):
        self.lose_the_disk()
        first = self.restore()
        self.assertNotEqual(self.restore(source=self.node.directory, data=self.nodes.directory / "other"), first)
        self.start(self.node, first).wait_ready().stop()
        for source in self.copy, self.node.directory:
            self.assertEqual(self.restore(source=source), first)
            self.assertIn("has already been restored", self.said)
        self.start(self.node, first).wait_ready()
        self.add_town(4)
        self.node.stop()
        self.restore(code=1)
        self.assertIn("has newer entries", self.said)
        in_place = self.restore(source=self.node.directory)
        self.lose_the_disk()
        self.assertEqual(len({first, in_place, self.restore()}), 3)

    def test_a_repetition_lists_what_an_interrupted_restore_could_not(self):
        for _ in range(2):
            self.restore("--to", self.point)
        self.assertRegex(self.said, rf"application {self.point} has no valid code(?s:.*)has already been restored")

    def test_a_clock_entry_ends_a_restore_too(self):
        first = self.restore("--to", self.point)
        now = datetime.datetime.now(datetime.timezone.utc)
        evening = (now + datetime.timedelta(2)).strftime("%FT19:00:00+05:00")
        self.node.extra = ["--demo-clock", f"{evening},1,{now.isoformat(timespec='milliseconds')}"]
        self.start(self.node, first).wait_ready()

        def has_published():
            last = int(self.node.metrics()["kezek_applied_index"])
            return evening[:10] in self.kezek("watch", "--from", self.point, "--to", last).stdout

        cluster.wait_for(has_published, what="the evening")
        self.node.stop()
        self.assertNotEqual(self.restore("--to", self.point), first)

    def test_a_directory_refuses_every_id_that_it_has_run_with(self):
        for label in "first", "second":
            self.start(self.node, self.restore("--to", self.point, "--label", label)).wait_ready().stop()
        (self.node.directory / "ledger").rename(self.node.directory / "ledger.old")
        for words in ("--label", "first"), ("--label", "second"), ("--cluster-id", self.node.cluster_id):
            self.restore("--to", self.point, *words, code=1)
            self.assertIn(f"must not share one. Give all nodes a new {words[0]}", self.said)

    def test_a_packed_or_inaccessible_folder_of_an_earlier_restore_is_no_obstacle(self):
        (self.node.directory / "before-restore-1.tar").touch()
        (self.node.directory / "before-restore-2").symlink_to("before-restore-2")
        self.restore("--to", self.point)

    def test_no_id_of_the_copy_is_taken_again(self):
        self.restore("--cluster-id", "ab" * 16, source=self.copy, data=self.copy)
        self.restore("--cluster-id", cluster.CLUSTER_ID, code=2)
        self.assertIn("already belongs to the cluster with this id", self.said)

    def test_three_nodes_agree_only_on_one_history_and_refuse_a_revoked_key_before_their_quorum(self):
        three = self.enterContext(cluster.Cluster(3))
        words = "--cluster", three[1].roster, "--to", self.point
        for wrong, said in ((), "needs --label"), (("--cluster-id", "ab" * 16), "must derive the id"):
            self.restore(*words, *wrong, data=three[1].directory, code=2)
            self.assertIn(said, self.said)
        others = {self.restore(*words, "--label", *other, data=three[1].directory)
                  for other in (["earlier"], ["today", "--stolen", 1, "--administrator", "ab" * 32])}
        [shared] = {self.restore(*words, "--label", "today", data=node.directory) for node in three}
        self.assertEqual(len(others - {shared}), 2)

        self.endpoints = three[1].endpoint
        self.start(three[1], shared).wait_live()
        self.kezek("territory", "show", 3, "--local")
        self.kezek("territory", "show", 3, "--local", by="auditor", code=6)
        for node in three[2], three[3]:
            self.start(node, shared)
        three.wait_ready()
        self.endpoints = three.endpoints
        self.add_town(4)


if __name__ == "__main__":
    unittest.main()
