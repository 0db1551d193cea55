#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Real nodes whose write-ahead log cannot be read, written or synced (failing_calls.c injects the errors).

PowerCut needs root and a loop device: it shuts an ext4 file system down without flushing it, which discards all
unsynced data. It exits with 77 where that is not possible.
"""
from __future__ import annotations

import contextlib
import errno
import fcntl
import itertools
import json
import os
import random
import shutil
import signal
import struct
import subprocess
import sys
import unittest

import agreement
import attack
import client
import cluster
from failing import LIBRARY
from small_disk import SmallDisk

EXT4_IOC_SHUTDOWN = 0x8004587D
EXT4_GOING_FLAGS_NOLOGFLUSH = 2
ALWAYS = 1_000_000
WAL_READS = 8
"""A start reads each of the log's 1,024 blocks. The first reads cover its records and the search for later ones."""


def fault(call, number=1, count=1, file=None):
    """Returns the environment in which COUNT calls fail with EIO, from the NUMBER-th on."""
    only = {"KZ_FAIL_FILE": file} if file else {}
    return {**cluster.preloading(LIBRARY), "KZ_FAIL": f"{call}:{number}:{errno.EIO}:{count}", **only}


class Case(unittest.TestCase):
    def start_cluster(self, size):
        self.nodes = self.enterContext(cluster.Cluster(size))
        self.draw = random.Random(1)
        self.children = itertools.count(1)
        self.answers = self.nodes.directory / "answers.jsonl"

    def submit(self, command):
        """Has the command acknowledged, and records that for agreement.check(). Returns its request id."""
        command["request"] = client.request_id(self.draw)
        with contextlib.closing(client.Session(self.nodes, self.draw)) as session:
            answer = session.settle(command)
        self.assertEqual(answer.result, "ok")
        with self.answers.open("a") as file:
            print(json.dumps({"request": command["request"], "index": answer.index, "result": "ok"}), file=file)
        return bytes.fromhex(command["request"])

    def apply(self):
        return self.submit(client.application(next(self.children)))

    def freeze_before_lmdb(self, nodes):
        """Has an application acknowledged and stops the nodes' processes. Returns its request id if only their
        write-ahead logs have it; otherwise lets them continue."""
        request = self.apply()
        for node in nodes:
            node.process.send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, node.process.pid, os.WSTOPPED)
        if not any(request in (node.directory / "ledger/data.mdb").read_bytes() for node in nodes):
            return request
        for node in nodes:
            node.process.send_signal(signal.SIGCONT)
        return None


class FailedWrites(Case):
    def check_reported(self, call, file):
        self.start_cluster(1)
        node = self.nodes[1]
        # The start itself clears the log with 64 writes and one sync.
        first = {("write", "journal"): 65, ("sync", "journal"): 2, ("write", "reached"): 1}[call, file]
        node.environment = fault(call, first, ALWAYS, file)
        self.nodes.start().wait_ready()
        self.submit(client.town(0)[0])
        for _ in range(20):
            self.apply()
        cluster.wait_for(lambda: node.metrics()["kezek_append_failures_total"] >= 20, what="20 counted failures")
        self.assertRegex(node.log(),
                         rf'warning disk_error count=\d+ reason="cannot {call} \S+/{file}: Input/output error"')
        agreement.check(self.nodes, self.answers)

    def test_failed_syncs_of_the_log_are_logged_and_counted(self):
        self.check_reported("sync", "journal")

    def test_failed_writes_of_the_log_are_logged_and_counted(self):
        self.check_reported("write", "journal")

    def test_failed_writes_of_the_high_water_mark_are_logged_and_counted(self):
        self.check_reported("write", "reached")


class PowerCut(Case):
    def mount_disk(self):
        try:
            self.disk = SmallDisk(self.nodes.directory, "disk", 256 << 20)
        except OSError as error:
            self.skipTest(str(error))
        self.addCleanup(self.disk.unmount)
        if self.disk.kind != "ext4":
            self.skipTest("there is no loop device")
        for node in self.nodes:
            node.directory = self.disk.path / node.directory.name

    def cut_power(self, nodes):
        descriptor = os.open(self.disk.path, os.O_RDONLY)
        fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", EXT4_GOING_FLAGS_NOLOGFLUSH))
        os.close(descriptor)
        for node in nodes:
            node.kill()
        # Another test's mount namespace may keep the stopped file system alive, so a copy of the image is mounted.
        copy = self.disk.image.with_suffix(".after")
        subprocess.run(["cp", "--sparse=always", self.disk.image, copy], check=True)
        self.disk.unmount()
        subprocess.run(["mount", "-o", "loop", copy, self.disk.path], check=True)

    def start_with(self, node, environment):
        """Starts the node with a fault. Returns its last line if it exited, and None if it serves its admin port."""
        node.environment = environment
        node.start()
        node.environment = {}
        with contextlib.suppress(RuntimeError):  # raised when the node has exited
            node.wait_live()
            return None
        self.assertEqual(node.wait_exit(), 1, node.log()[-1000:])  # systemd restarts a node after this code
        return node.log().splitlines()[-1]

    def test_an_unreadable_log_stops_the_start_and_the_cluster_keeps_the_entry(self):
        self.start_cluster(3)
        self.mount_disk()
        first, second, third = self.nodes.start().wait_ready()
        self.submit(client.town(0)[0])
        agreement.wait_equal(self.nodes)
        third.stop()
        cluster.wait_for(lambda: self.freeze_before_lmdb([first, second]), what="an entry that LMDB lacks")
        self.cut_power([first, second])

        # If the second node started without the entry, it would form a quorum with the third and overwrite it.
        third.start()
        log = (second.directory / "journal").read_bytes()
        for file in "journal", "reached":
            last_line = self.start_with(second, fault("read", 1, ALWAYS, file))
            self.assertIsNotNone(last_line, f"the node runs although it cannot read {file}")
            self.assertIn(f"cannot read {second.directory}/{file}: Input/output error", last_line)
            self.assertTrue(log == (second.directory / "journal").read_bytes(), "the write-ahead log has changed")

        second.start().wait_ready()
        self.apply()
        first.start()
        self.nodes.wait_ready()
        agreement.check(self.nodes, self.answers)

    def test_no_failed_call_of_the_next_start_loses_an_entry(self):
        self.start_cluster(1)
        self.mount_disk()
        node = self.nodes.start().wait_ready()[1]
        self.submit(client.town(0)[0])
        request = cluster.wait_for(lambda: self.freeze_before_lmdb([node]), what="an entry that LMDB lacks")
        self.cut_power([node])

        after_cut, node.directory = node.directory, self.disk.path / "copy"
        faults = [fault("read", number, file="journal") for number in range(1, WAL_READS + 1)]
        faults += [fault(call, number) for call, count in (("read", 12), ("sync", 8)) for number in range(1, count + 1)]
        refusals = 0
        for environment in faults:
            with self.subTest(environment["KZ_FAIL"]):
                shutil.rmtree(node.directory, ignore_errors=True)
                subprocess.run(["cp", "-a", "--sparse=always", after_cut, node.directory], check=True)
                last_line = self.start_with(node, environment)
                if last_line is None:
                    node.kill()
                else:
                    refusals += 1
                    self.assertIn("Input/output error", last_line)
                    self.assertNotRegex(last_line, "damaged|corrupted")
                self.assertIn(request.hex(), attack.run("kezek-audit", "export", "--data", node.directory))
        self.assertGreater(refusals, WAL_READS)


if __name__ == "__main__":
    result = unittest.main(exit=False, verbosity=2).result
    sys.exit(1 if not result.wasSuccessful() else attack.NOT_RUN if result.skipped else 0)
