# SPDX-License-Identifier: Apache-2.0
"""The choice of a new first machine, and how the other machines find it, with a real node."""
import concurrent.futures
import json
import os
import random
import socketserver
import subprocess
import sys
import threading
import time
import unittest
from unittest import mock

import sandbox
from kezek_setup import main
from kezek_setup.backup import archive, links
from kezek_setup.base import paths
from kezek_setup.base.state import Guest, State
from kezek_setup.base.system import Failure
from kezek_setup.commands import take_over
from kezek_setup.parts import cluster, introductions, roster, succession
from kezek_setup.transfer import mailbox, server

sys.path.append(str(sandbox.OPS.parent / "tests/cluster"))
import cluster as real  # noqa: E402

os.environ["PATH"] = f"{os.path.dirname(os.environ['KEZEK'])}:{os.environ['PATH']}"


class Town(sandbox.Sandbox):
    def setUp(self):
        super().setUp()
        self.nodes = nodes = self.enterContext(real.Cluster(1)).start().wait_ready()
        recovery, self.first = cluster.Key.generate(), cluster.ensure_key(paths.MACHINE_KEY)
        self.administrator = self.enterContext(cluster.connect(recovery, endpoint=nodes.endpoints))
        for key in (recovery, self.first):
            self.administrator.grant(key.hash, "administrator", "auditor")
        self.state = State()
        cluster.install_cluster_file(self.state, self.administrator.describe())


class ClusterFile(Town):
    def test_an_audit_with_it_does_not_count_a_standby_as_a_voter(self):
        self.administrator.grant(self.first.hash, "operator")
        standby = self.nodes.joiner(2).start().wait_live()
        with cluster.connect(self.first) as operator:
            operator.run("member", "add", f"2=127.0.0.1:{standby.peer}", "--client", standby.endpoint)
            cluster.refresh_cluster_file(self.state)
            operator.run("snapshot", "save", str(self.root / "copy"))
        verdict = subprocess.run(["kezek-audit", "verify", "--data", self.root / "copy", "--cluster-file",
                                  paths.CLUSTER_FILE], capture_output=True, text=True)
        self.assertEqual(verdict.returncode, 0, verdict.stdout + verdict.stderr)

    def test_it_has_no_history_before_a_restore(self):
        self.assertEqual(set(json.loads(paths.CLUSTER_FILE.read_text())), {"cluster", "nodes"})

    def test_a_refreshed_file_keeps_the_history_of_a_restore(self):
        self.administrator.run("snapshot", "save", str(self.root / "backup"))
        node = self.enterContext(real.Cluster(1))[1]
        node.cluster_id = "5e" * 16
        cluster.Cluster([]).run("snapshot", "restore", str(self.root / "backup"), "--data", str(node.directory),
                                "--cluster", node.roster, "--cluster-id", node.cluster_id)
        node.start().wait_ready()
        with cluster.connect(self.first, endpoint=node.endpoint) as restored:
            cluster.install_cluster_file(self.state, restored.describe("never"))
        self.patch(cluster, "listed_nodes", lambda: {9: "gone:7001"})
        cluster.refresh_cluster_file(self.state)
        self.assertEqual({period["cluster"] for period in json.loads(paths.CLUSTER_FILE.read_text())["cluster nodes"]},
                         {real.CLUSTER_ID, node.cluster_id})


class Claims(Town):
    def wins(self, key, abandoned=None):
        try:
            succession.claim(self.administrator, "lost", [self.first.hash], key, abandoned)
        except Failure as error:
            self.assertIn("another machine has already begun", str(error))
            self.assertFalse(self.is_administrator(key))
            return False
        self.assertTrue(self.is_administrator(key))
        return True

    def is_administrator(self, key):
        return cluster.is_administrator(self.administrator.rows("actor", "list"), key.hash)

    def test_one_of_several_rivals_wins_and_may_repeat_its_claim(self):
        rivals, together, run = [cluster.Key.generate() for _ in range(3)], threading.Barrier(3), self.administrator.run

        def write_together(*words, **options):
            if words[:2] == ("actor", "set"):
                together.wait(real.PATIENCE_S)
            return run(*words, **options)

        self.administrator.run = write_together
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            outcomes = list(pool.map(self.wins, rivals))
        self.assertEqual(sorted(outcomes), [False, False, True])
        self.assertEqual(list(map(self.wins, rivals)), outcomes)
        self.assertFalse(self.is_administrator(self.first))

    def test_a_revoked_machine_and_an_abandoned_winner_have_one_successor(self):
        one, other = cluster.Key.generate(), cluster.Key.generate()
        self.administrator.revoke(self.first.hash)
        self.assertEqual([self.wins(one), self.wins(other, "mistyped"), self.wins(other, one.hash), self.wins(one),
                          self.wins(other)], [True, False, True, False, True])

    def test_the_cluster_file_loses_a_node_that_is_no_member(self):
        members, stale = cluster.listed_nodes(), json.loads(paths.CLUSTER_FILE.read_text())
        stale["nodes"].append({"id": 9, "client": f"127.0.0.1:{real.free_ports(1)[0]}", "key": self.first.public.hex()})
        self.create(paths.CLUSTER_FILE, json.dumps(stale))
        cluster.refresh_cluster_file(self.state)
        self.assertEqual(cluster.listed_nodes(), members)


class Introductions(Town):
    def setUp(self):
        super().setUp()
        self.patch(server.signal, "alarm", lambda seconds: None)
        listener = self.enterContext(socketserver.ThreadingTCPServer(
            ("127.0.0.1", 0), lambda connection, *_: server.serve(connection)))
        threading.Thread(target=listener.serve_forever, args=(0.01,)).start()
        self.addCleanup(listener.shutdown)
        self.address, self.own, self.key = f"127.0.0.1:{listener.server_address[1]}", State(), cluster.Key.generate()
        self.administrator.grant(self.key.hash, "auditor")
        self.guest = Guest("node", self.key.hash, machine_id=self.own.machine_id, address="127.0.0.1", node_id=1)
        self.state.guests.append(self.guest)
        self.create(paths.GATEWAY_CONFIG, "")
        links.serve(self.state)

    def introduce(self):
        return introductions.introduce(self.own, self.key, self.address)

    def test_an_upgraded_node_gets_the_roster_even_while_no_archive_can_be_made(self):
        self.assertRaises(Failure, self.introduce)  # The first machine reads its key in the next round.
        self.create(paths.MAIL_LOGIN, "name:password")
        self.create(paths.NOTIFIER_CONFIG, f"mail-server = smtp://mail.test\nmail-login = {paths.MAIL_LOGIN}\n")
        self.state.recovery["recipient"] = "unused"
        self.patch(archive, "collect", lambda state: paths.PSEUDONYM_KEYS.read_bytes())
        self.assertRaisesRegex(Failure, "cannot provide its files", links.serve, self.state)
        introductions.record_link(self.own, "node", self.introduce())
        links.follow(self.own)
        self.assertEqual(roster.load(self.own), roster.load(self.state))
        self.assertEqual([one.duties for one in roster.load(self.own).machines], [["first", "gateway"], ["node"]])
        self.assertEqual(links.problem_of(self.guest), "")

        roster.store(roster.describe(self.state), is_backup=True)
        self.assertEqual(roster.load(self.own).mail_server.login, "name:password")
        self.assertNotIn("password", paths.ROSTER.read_text())

    def test_a_first_machine_needs_the_private_key_of_a_current_administrator(self):
        introductions.remember_key(self.state, self.key.public)
        self.create(paths.MACHINE_KEY, cluster.Key.generate().pem)
        links.serve(self.state)
        self.assertRaisesRegex(Failure, "no administrator's key", self.introduce)
        secret = introductions.secret_for(self.guest)
        for parcel in ({"key": self.first.public.hex()}, {"key": 7}, {"key": "zz"}, {}, []):
            mailbox.put(secret, parcel)
            self.assertRaises(Failure, self.introduce)

    def test_another_key_than_the_guests_gets_no_link(self):
        introductions.remember_key(self.state, cluster.Key.generate().public)
        self.assertIsNone(introductions.link_secret(self.guest))


class ArchiveCopy(sandbox.Sandbox):
    def test_a_copy_that_may_be_outdated_must_be_accepted(self):
        self.create(paths.CLUSTER_FILE, "")
        for age_s, uptime_s, words, message in ((7200, 9000, [], "no file"), (300, 60, [], "no file"),
                                                (7200, 60, [], "last received"), (10**5, 10**6, [], "last received"),
                                                (7200, 60, ["--accept-old-secrets"], "no file")):
            os.utime(self.create(paths.ARCHIVE_COPY, ""), (time.time() - age_s,) * 2)
            self.patch(time, "clock_gettime", mock.Mock(return_value=uptime_s))
            arguments = main.parse("take-over", ["--recovery-file", str(self.root / "missing"), *words])
            self.assertRaisesRegex(Failure, message, take_over.run, arguments)

    def test_the_archive_and_the_gateways_files_do_not_block_each_other(self):
        self.patch(links, "send_report", mock.Mock())
        self.patch(links, "first_machine", mock.Mock())
        self.patch(links, "fetch_parcel", lambda state: {"attachment": {}, "problem": "", "written": time.time(),
                                                         "statements": {}, "roster": {}, "facts": {}})
        steps = [self.patch(module, name, mock.Mock(side_effect=Failure("failed")))
                 for module, name in ((links.store, "fetch_archive"), (links.further_gateway, "apply"))]
        self.assertEqual(links.exchange(State(link={"kind": "gateway"})), "failed")
        self.assertEqual([step.call_count for step in steps], [1, 1])


class Secrets(unittest.TestCase):
    def test_both_keys_give_one_secret_for_each_certificate(self):
        draw = random.Random(1)
        for _ in range(100):
            one, other = cluster.Key(draw.randbytes(32)), cluster.Key(draw.randbytes(32))
            secret = introductions.shared_secret(one, other.public, b"a")
            self.assertEqual(introductions.shared_secret(other, one.public, b"a"), secret)
            self.assertNotEqual(introductions.shared_secret(other, one.public, b"b"), secret)

    def test_a_key_of_small_order_is_refused(self):
        for y in (0, 1, introductions.FIELD_PRIME - 1):
            self.assertRaises(Failure, introductions.shared_secret, cluster.Key.generate(), y.to_bytes(32, "little"),
                              b"")


if __name__ == "__main__":
    unittest.main()
