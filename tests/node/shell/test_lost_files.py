#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A town's only node halts when its files are lost, and does not start again without them."""
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import unittest

import cluster

REFUSED = 3


class LostFiles(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(1)).start().wait_ready()
        self.node = self.nodes[1]
        self.data = self.node.directory
        self.other = self.nodes.directory / "other"
        self.assertEqual(self.write(1).returncode, 0)

    def kezek(self, *words):
        return subprocess.run([os.environ["KEZEK"], *words, "--endpoints", self.nodes.endpoints],
                              capture_output=True, text=True)

    def write(self, number, *extra):
        return self.kezek("territory", "set", str(number), "--name", f"Town-{number}",
                          "--utc-offset-minutes", "300", *extra)

    @contextlib.contextmanager
    def paused(self):
        """Makes several changes appear to the node as one."""
        self.node.process.send_signal(signal.SIGSTOP)
        os.waitpid(self.node.process.pid, os.WUNTRACED)
        yield
        self.node.process.send_signal(signal.SIGCONT)

    def assert_exits(self, pattern, codes=(REFUSED,)):
        self.assertIn(self.node.wait_exit(), codes, self.node.log())
        line = self.node.log().splitlines()[-1]
        self.assertRegex(line, pattern)
        return line

    def test_a_damaged_directory_is_kept_and_restored(self):
        self.node.kill()
        for name in "identity", "ledger/data.mdb":
            original = (self.data / name).read_bytes()
            (self.data / name).write_bytes(bytes(16384) + original[16384:])
            self.node.start()
            line = self.assert_exits("keep the directory. If no other node has the ledger, restore it")
            self.assertNotIn("the other nodes have", line)
            self.assertEqual("empty" in line, name == "identity", "only that file says whether there are other nodes")
            (self.data / name).write_bytes(original)

    def test_a_copy_of_the_directory_restores_a_node_that_lost_its_key(self):
        self.node.stop()
        (self.data / "key").unlink()
        self.assert_start_is_refused("keep the directory. If no other node has the ledger, restore it")
        shutil.copytree(self.data, self.other)
        restored = subprocess.run([os.environ["KEZEK"], "snapshot", "restore", self.other, "--data", self.data,
                                   "--cluster", self.node.roster, "-o", "json"], capture_output=True, check=True)
        self.node.cluster_id = json.loads(restored.stdout)["cluster_id"]
        shutil.rmtree(os.environ["XDG_CONFIG_HOME"])  # The client has remembered the former key.
        self.node.start().wait_ready()
        self.assertIn("Town-1", self.kezek("territory", "show", "1").stdout)

    def assert_start_is_refused(self, pattern="has no ledger, but"):
        self.node.start()
        self.assert_exits(pattern)

    def assert_nothing_is_lost(self):
        """The client also checks that the node has its old key."""
        self.node.start().wait_ready()
        self.assertIn("Town-1", self.kezek("territory", "list").stdout)

    def test_nothing_is_acknowledged_into_deleted_files_and_the_advice_brings_them_back(self):
        with self.paused():
            shutil.rmtree(self.data)
        self.assertNotEqual(self.write(2, "--timeout", "1").returncode, 0)
        advice = re.search("`(cp .*)`", self.assert_exits("was removed while it was in use"))[1]
        self.assert_start_is_refused()
        subprocess.run(advice.split(), check=True)
        self.assert_nothing_is_lost()

    def test_files_that_are_deleted_just_before_a_stop_are_saved(self):
        with self.paused():
            (self.data / "key").unlink()
            self.node.process.terminate()
        self.assert_exits("key was removed.*rescued-1")

    def test_an_idle_node_notices_a_replaced_identity(self):
        shutil.copy(self.data / "identity", self.other)
        self.other.rename(self.data / "identity")
        self.assert_exits("identity was replaced")

    def test_a_ledger_that_was_moved_can_be_moved_back(self):
        (self.data / "ledger").rename(self.other)
        self.assert_exits("data.mdb was moved.*Put the original files back")
        self.assert_start_is_refused()
        self.other.rename(self.data / "ledger")
        self.assert_nothing_is_lost()

    def test_a_mount_over_the_directory_is_noticed(self):
        if subprocess.run(["mount", "-t", "tmpfs", "tmpfs", self.data], capture_output=True).returncode != 0:
            self.skipTest("this user cannot mount")
        try:
            self.assert_exits("hidden by a mount")
            self.assert_start_is_refused()
        finally:
            subprocess.run(["umount", "-l", self.data], check=True)
        self.assert_nothing_is_lost()

    def test_an_older_copy_of_the_whole_directory_is_not_started(self):
        self.node.stop()
        shutil.copytree(self.data, self.other)
        self.node.start().wait_ready()
        with self.paused():
            self.data.rename(self.nodes.directory / "moved")
            self.other.rename(self.data)
        self.assert_exits("was replaced")
        self.assert_start_is_refused("is an older copy")

    def test_a_truncated_map_ends_the_node_with_the_cause(self):
        for name in "lock.mdb", "data.mdb":
            self.node.restart().wait_ready()
            os.truncate(self.data / "ledger" / name, 0)
            self.assert_exits(f"{name} was truncated while it was in use", (1, REFUSED))

    def test_each_trace_of_a_ledger_prevents_a_bootstrap(self):
        self.node.stop()
        self.data.rename(self.other)
        for name in "journal", "reached", "state", "identity":
            self.data.mkdir()
            (self.other / name).rename(self.data / name)
            self.assert_start_is_refused(f"has no ledger, but `{name}`")
            self.assertEqual({path.name for path in self.data.iterdir()}, {name, "lock"})
            shutil.rmtree(self.data)

    def test_an_unreadable_identity_is_not_taken_for_a_first_start(self):
        self.node.stop()
        shutil.rmtree(self.data)
        (self.data / "identity").mkdir(parents=True)
        self.node.start()
        self.assert_exits("identity: Is a directory", (1, REFUSED))
        self.assertEqual({path.name for path in self.data.iterdir()}, {"identity", "lock"})


if __name__ == "__main__":
    result = unittest.main(exit=False, verbosity=2).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
