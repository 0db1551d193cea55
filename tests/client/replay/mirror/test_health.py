#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""`kezek-audit follow` reports in its status file and its log why it cannot work."""
import fcntl
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import unittest

from following import KEZEK, KEZEK_AUDIT, City, cluster

import small_disk  # It is in the folder of `cluster`.


class Case(City):
    def start(self, *extra):
        self.status = self.nodes.directory / "status"
        self.metrics = self.nodes.directory / "metrics.prom"
        self.follower.start("--status-file", str(self.status), "--metrics-file", str(self.metrics), *extra)
        self.wait_for_status(r"\Aready\n\Z")

    def wait_for_status(self, pattern):
        cluster.wait_for(lambda: self.status.exists() and re.search(pattern, self.status.read_text()), 90,
                         f"the status {pattern}")

    def metric(self, name: str) -> int:
        return int(re.search(rf"^kezek_follow_{name} (\d+)$", cluster.wait_for(
            lambda: self.metrics.exists() and self.metrics.read_text(), what="the metrics"), re.MULTILINE)[1])

    def wait_for_a_confirmation(self) -> None:
        written = self.metric("time_seconds")
        cluster.wait_for(lambda: self.metric("confirmed_time_seconds") > written, what="a new confirmation")

    def assert_is_not_confirmed(self) -> None:
        """The mirror reports a problem, and keeps writing its metrics."""
        confirmed, written = self.metric("confirmed_time_seconds"), self.metric("time_seconds")
        cluster.wait_for(lambda: self.metric("time_seconds") > written + 1, what="newer metrics")
        self.assertEqual(self.metric("confirmed_time_seconds"), confirmed)

    def assert_recovers(self, cause, recovery):
        self.wait_for_status(r"\Aready")
        self.wait_for_a_confirmation()
        self.assertEqual([self.follower.log().count(text) for text in (cause, recovery)], [1, 1], self.follower.log())

    def use_small_disk(self):
        try:
            disk = small_disk.SmallDisk(self.nodes.directory, "disk", 64 << 20, "ext4")
        except OSError as error:
            self.skipTest(str(error))
        self.addCleanup(disk.unmount)
        self.addCleanup(self.follower.kill)
        self.follower.data = disk.path / "copy"
        return disk


class Files(Case):
    def test_an_idle_mirror_exits_when_its_directory_is_removed_and_then_downloads_it_again(self):
        self.start()
        for node in self.nodes:  # Otherwise the write of their next checkpoint would reveal the loss.
            node.kill()
        shutil.rmtree(self.follower.data)
        self.assertEqual(self.follower.wait(), 1)
        for text in self.status.read_text(), self.follower.log().splitlines()[-1]:
            self.assertRegex(text, "was removed while it was in use.*start it again")
        self.nodes.start().wait_ready()
        self.start()
        (self.follower.data / "trail").write_bytes(b"")  # This file is only a cache.
        self.apply(10)
        self.assertEqual(self.follower.end(), 0)
        self.assertEqual(self.status.read_text(), "the mirror was stopped\n")

    def test_the_metrics_show_the_progress_and_advance_on_a_quiet_ledger(self) -> None:
        self.addCleanup(os.umask, os.umask(0o077))
        self.start()
        self.apply(10)
        last = self.last_index()
        cluster.wait_for(lambda: self.metric("stored_index") >= last, what="the stored index")
        self.wait_for_a_confirmation()
        self.assertEqual(cluster.check_exposition(self.metrics.read_text()), [])
        self.assertEqual([path.stat().st_mode & 0o777 for path in (self.metrics, self.status)], [0o644, 0o600])

    def test_the_metrics_end_with_the_last_stored_entry(self) -> None:
        self.start("--to", str(last := self.last_index() + 5))
        self.apply(5)
        self.assertEqual((self.follower.wait(), self.metric("stored_index")), (0, last))

    def test_an_entry_that_was_not_stored_does_not_end_the_command_with_success(self):
        self.start("--to", str(self.last_index() + 100))
        self.follower.data.rename(self.nodes.directory / "moved")
        self.apply(100)
        self.assertEqual(self.follower.wait(), 1)

    def test_a_reader_whose_process_id_is_taken_is_sent_to_the_other_container(self):
        self.start()
        for command in ([KEZEK_AUDIT, "digest", "--data", self.follower.data],
                        [KEZEK, "snapshot", "save", self.nodes.directory / "saved", "--data", self.follower.data]):
            with (self.follower.data / "ledger/lock.mdb").open("r+b") as lock:
                reader = subprocess.Popen(["sh", "-c", 'read line; exec "$@"', "sh", *command], stdin=subprocess.PIPE,
                                          stderr=subprocess.PIPE, text=True)
                fcntl.lockf(lock, fcntl.LOCK_EX, 1, reader.pid)  # A process with the same ID holds this lock.
                self.assertIn("run this command in that container", reader.communicate("\n")[1])
                self.assertNotEqual(reader.returncode, 0)

    def test_a_wrong_status_file_is_reported_and_does_not_stop_the_mirror(self):
        self.follower.start("--status-file", str(self.nodes.directory)).wait_for("stored and verified")
        self.assertEqual(self.follower.end(), 0)  # This writes the status once more.
        self.assertEqual(self.follower.log().count("is not a regular file; check --status-file"), 1)


class Lasting(Case):
    """These wait for the mirror's time limits."""

    def test_a_frozen_disk_is_reported_while_entries_arrive(self):
        disk = self.use_small_disk()
        self.start()
        with disk.frozen():
            self.apply(100)
            self.wait_for_status("the disk of .*/copy has not answered")
            self.assert_is_not_confirmed()
        self.assert_recovers("has not answered", "the disk answers again")

    def test_a_full_disk_is_reported_before_a_write_fails_and_nothing_is_lost(self):
        disk = self.use_small_disk()
        self.start()
        disk.fill()
        self.wait_for_status("No space left on device, so the ledger cannot grow")
        self.apply(20000)
        self.wait_for_status("No space left on device: free some space")
        disk.make_room()
        self.assert_recovers("No space left", "space is available again")
        self.assertEqual(self.follower.end(), 0)
        last = self.last_index()
        self.assertEqual(self.follower.start("--to", str(last)).wait(), 0)
        self.check_copy(last)

    def test_a_source_that_answers_but_has_no_quorum_is_reported(self):
        self.follower.cluster = ["--endpoints", self.nodes[1].endpoint]
        self.start()
        for number in 2, 3:
            self.nodes[number].kill()
        self.wait_for_status("no node has confirmed")
        self.assert_is_not_confirmed()
        self.nodes[2].start()
        self.assert_recovers("no node has confirmed", "current again")

    def test_a_stopped_source_is_reported(self):
        self.follower.cluster = ["--endpoints", self.nodes[1].endpoint]
        self.start()
        self.nodes[1].process.send_signal(signal.SIGSTOP)
        self.wait_for_status(f"no node has confirmed.*{self.nodes[1].endpoint}")
        self.nodes[1].process.send_signal(signal.SIGCONT)
        self.assert_recovers("no node has confirmed", "current again")

    def test_a_revoked_key_is_reported(self):
        def add(role, *key):
            key_hash = json.loads(self.run_program(KEZEK, *key, "key", "show", "-o", "json"))["key_hash"]
            self.run_program(KEZEK, "actor", "add", "--role", role, "--key-hash", key_hash)

        key = ("--key", str(self.nodes.directory / "auditor.key"))
        add("administrator")
        add("auditor", *key)
        self.start(*key)
        self.run_program(KEZEK, "actor", "revoke", "2")
        self.wait_for_status("this key is not authorized")
        add("auditor", *key)
        self.assert_recovers("this key is not authorized to watch the cluster's", "the nodes accept this key now")


if __name__ == "__main__":
    result = unittest.main(exit=False, verbosity=2).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
