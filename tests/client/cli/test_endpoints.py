#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Cluster-wide commands use the current membership, with an outdated cluster file and a key that has no role."""
import json
import os
import pathlib
import signal
import socket
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "cluster"))

import cluster  # noqa: E402

KEZEK = os.environ.get("KEZEK", "kezek")
FOREVER_S = 3600
"""A command that waited for its timeout would exhaust the test's patience."""


class GrownCluster(unittest.TestCase):
    """The cluster file lists nodes 1 and 2, and node 3 has joined since."""

    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(2)).start().wait_ready()
        self.old_file = self.operate("cluster", "describe")
        own = self.operate("key", "show").strip()
        for role in "administrator", "operator":
            self.operate("actor", "add", "--role", role, "--key-hash", own)
        joiner = self.nodes.joiner(3).start().wait_live()
        self.operate("member", "add", f"3=127.0.0.1:{joiner.peer}", "--client", joiner.endpoint)
        self.operate("member", "promote", 3)

    def kezek(self, *words, code=0, timeout=FOREVER_S):
        done = subprocess.run([KEZEK, *map(str, words), "--timeout", str(timeout)], capture_output=True, text=True,
                              timeout=cluster.PATIENCE_S)
        self.assertEqual(done.returncode, code, done)
        self.warnings = done.stderr
        return done.stdout

    def operate(self, *words):
        return self.kezek(*words, "--endpoints", self.nodes.endpoints)

    def with_old_file(self, *words, **options):
        file = self.nodes.directory / "old.kezek"
        file.write_text(self.old_file)
        return self.kezek(*words, "--cluster-file", file, "-o", "json", **options)

    def probe(self, *words, has_role=False, **options):
        """Returns whether each listed node has passed, by its id."""
        key = () if has_role else ("--key", self.nodes.directory / "stranger")
        ids = {node.endpoint: node.number for node in self.nodes}
        rows = json.loads(self.with_old_file("endpoint", *words, *key, **options))
        self.confirmed = {row["confirmed"] for row in rows}
        return {ids[row["endpoint"]]: row.get("healthy", row.get("node") is not None) for row in rows}


class CurrentMembers(GrownCluster):
    def test_added_nodes_are_checked_and_removed_ones_are_not(self):
        everybody, named = {1: True, 2: True, 3: True}, ("--endpoints", self.nodes[2].endpoint)
        for command in "health", "status":
            self.assertEqual(self.probe(command), everybody)
            self.assertEqual(self.probe(command, *named), {2: True})
            self.assertEqual(self.confirmed, {False})
            self.assertEqual(self.probe(command, *named, "--all-members"), everybody)
            self.assertEqual(self.confirmed, {True})

        self.nodes[3].stop()
        cluster.wait_for(lambda: self.probe("health", code=3, timeout=1) == everybody | {3: False})
        self.nodes[3].start().wait_ready()

        self.nodes[1].stop()
        self.operate("member", "remove", 1)
        self.assertEqual(self.probe("health"), {2: True, 3: True})
        self.assertEqual(self.warnings, "")

        self.nodes[3].stop()
        self.probe("health", code=3, timeout=2)
        self.assertIn("no quorum has confirmed the membership", self.warnings)
        self.assertEqual(self.confirmed, {False})

    def test_another_cluster_has_a_reason_that_a_wrong_key_lacks(self):
        described = json.loads(self.old_file)
        wrong_keys = [node | {"key": f"{node['id']:064x}"} for node in described["nodes"]]
        for change, reason in ({"cluster": "ab" * 16}, "other_cluster"), ({"nodes": wrong_keys}, None):
            self.old_file = json.dumps(described | change)
            rows = json.loads(self.with_old_file("endpoint", "health", code=3))
            self.assertEqual([row["reason"] for row in rows], [reason] * 2)

    @unittest.skipIf("KZ_SHORT" in os.environ, "each command waits for the hung node once")
    def test_no_command_waits_out_its_timeout_for_a_hung_leader(self):
        self.operate("leader", "move", 1)
        self.nodes[1].process.send_signal(signal.SIGSTOP)
        self.assertEqual(len(json.loads(self.with_old_file("member", "list"))), 3)
        self.assertEqual(len(json.loads(self.with_old_file("clock", "show"))["members"]), 3)
        self.assertEqual(len(json.loads(self.with_old_file("cluster", "describe"))["nodes"]), 3)
        self.with_old_file("snapshot", "save", self.nodes.directory / "snapshot")
        self.with_old_file("leader", "move")
        cluster.wait_for(lambda: self.probe("status", code=3, timeout=1) == {1: False, 2: True, 3: True})
        self.with_old_file("member", "remove", 1)
        self.assertEqual(self.probe("health"), {2: True, 3: True})


class SilentEndpoint(unittest.TestCase):
    def health_during_an_election(self, nodes):
        """Returns the verdicts on node 1 and a silent endpoint. Node 1 gets a quorum while the command waits."""
        nodes[2].kill()
        cluster.wait_for(lambda: nodes[1].get("/readyz")[0] == 503)
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        silent.settimeout(cluster.PATIENCE_S)
        endpoints = f"{nodes[1].endpoint},127.0.0.1:{silent.getsockname()[1]}"
        command = subprocess.Popen([KEZEK, "endpoint", "health", "-o", "json", "--endpoints", endpoints],
                                   stdout=subprocess.PIPE)
        self.addCleanup(command.kill)
        with silent.accept()[0] as first_attempt:
            while first_attempt.recv(4096):  # The command abandons it after half of its timeout.
                pass
        command.send_signal(signal.SIGSTOP)
        nodes[2].start()
        nodes.wait_ready()
        command.send_signal(signal.SIGCONT)
        return [row["healthy"] for row in json.loads(command.communicate(timeout=cluster.PATIENCE_S)[0])]

    @unittest.skipIf("KZ_SHORT" in os.environ, "the command waits for the silent endpoint")
    def test_a_node_that_recovers_meanwhile_is_healthy(self):
        nodes = self.enterContext(cluster.Cluster(2)).start().wait_ready()
        # A busy machine may pause the command too late, so there are several attempts.
        cluster.wait_for(lambda: self.health_during_an_election(nodes) == [True, False], what="a current verdict")


if __name__ == "__main__":
    unittest.main(verbosity=2)
