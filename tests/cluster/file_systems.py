#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests a node on a real ext4, XFS or btrfs file system that is full or cannot be read.

    file_systems.py Ext4|Xfs|Btrfs

The node keeps answering queries, or it names the cause and exits with code 1, which systemd restarts. It never reports
its intact ledger as damaged. The test exits with 77 where the file system cannot be mounted.
"""
from __future__ import annotations

import fcntl
import json
import mmap
import os
import pathlib
import subprocess
import sys
import unittest

import cluster
import small_disk
from disk_full import PROGRAMS, kezek

PAGE_SIZE = os.sysconf("SC_PAGESIZE")
FULL = "No space left on device|the disk is full"
LOCK_FULL = "cannot write .*/lock.mdb: No space left on device"
CORRUPT = "damaged|corrupted|replace|member remove"


class NodeOnDisk(unittest.TestCase):
    kind = ""
    size = 0

    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(1))
        try:
            self.disk = small_disk.SmallDisk(self.nodes.directory, "disk", self.size, self.kind)
        except OSError as error:
            self.skipTest(str(error))
        self.addCleanup(self.disk.unmount)
        self.node = self.nodes[1]
        self.node.directory = self.disk.path / "node"
        self.acknowledged: list[int] = []

    def start_with_an_application(self) -> None:
        self.node.start().wait_ready()
        done = kezek(self.nodes, "territory", "set", 1, "--name", "Town", "--utc-offset-minutes", 300)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertTrue(self.apply(timeout=60))

    def apply(self, timeout: int) -> bool:
        done = kezek(self.nodes, "apply", "--territory", 1, "--birth-year", 2021, "--kind", "ordinary", "--category",
                     "general", "--child", os.urandom(16).hex(), "-o", "json", timeout=timeout)
        if done.returncode == 0:
            self.acknowledged.append(json.loads(done.stdout)["index"])
        return done.returncode == 0

    def fill(self) -> None:
        """Fills the disk. A sync can release space, and it makes the next write to a mapped page fault."""
        for _ in range(2):
            self.disk.fill()
            subprocess.run(["sync", "-f", self.disk.path], check=False)

    def restart(self) -> None:
        if self.node.is_running():
            self.node.kill()
        self.node.journal.write_text("")
        self.node.restart()

    def serves(self) -> bool:
        """Waits until the node answers a query or has exited. Returns whether it answered."""
        def answers() -> bool:
            return kezek(self.nodes, "position", self.acknowledged[0], timeout=1).returncode == 0

        cluster.wait_for(lambda: not self.node.is_running() or answers(), what="an answer or an exit")
        return self.node.is_running()

    def assert_exits(self, cause: str) -> None:
        code = self.node.wait_exit()
        self.assertEqual(code, 1, self.node.log())
        self.assertRegex(self.node.log(), cause)
        self.assertNotRegex(self.node.log(), CORRUPT)

    def assert_recovers(self) -> None:
        self.disk.make_room()
        subprocess.run(["sync", "-f", self.disk.path], check=True)
        self.restart()
        self.node.wait_ready()
        self.assertTrue(self.apply(timeout=60))
        for number in self.acknowledged:
            self.assertEqual(kezek(self.nodes, "position", number).returncode, 0, f"application {number} is lost")

    def check_full_disk(self, may_exit: bool) -> None:
        """Fills the disk under a running node, writes, and restarts the node on the full disk."""
        self.start_with_an_application()
        for _ in range(2):
            self.fill()
            if self.node.is_running():
                self.apply(timeout=1)
            if not self.serves():
                self.assertTrue(may_exit, self.node.log())
                self.assert_exits(FULL)
            self.fill()
            self.restart()
            if not self.serves():
                self.assertTrue(may_exit, self.node.log())
                self.assert_exits(FULL)
                break
        self.assert_recovers()

    def check_shared_lock_file(self, *command: str | pathlib.Path) -> None:
        """COMMAND makes a copy that shares the lock file's blocks, so a write to its mapping needs new ones."""
        self.start_with_an_application()
        self.assertEqual(self.node.stop(), 0)
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        self.fill()
        self.restart()
        self.assert_exits(LOCK_FULL)

        audit = subprocess.run([PROGRAMS / "kezek-audit", "verify", "--data", self.node.directory],
                               capture_output=True, text=True, check=False)
        self.assertEqual(audit.returncode, 0, audit.stderr)  # A reader does not write the lock file.
        self.assert_recovers()


class Ext4(NodeOnDisk):
    kind, size = "ext4", 64 << 20

    def test_node_serves_on_a_full_disk(self) -> None:
        self.check_full_disk(may_exit=False)


class Xfs(NodeOnDisk):
    kind, size = "xfs", 300 << 20  # the smallest that mkfs.xfs accepts

    def test_node_serves_on_a_full_disk(self) -> None:
        self.check_full_disk(may_exit=False)

    def test_shared_lock_file_on_a_full_disk_is_reported(self) -> None:
        self.check_shared_lock_file("cp", "-r", "--reflink=always", self.node.directory, self.disk.path / "copy")


class Btrfs(NodeOnDisk):
    kind, size = "btrfs", 160 << 20

    def test_node_serves_or_reports_a_full_disk(self) -> None:
        self.check_full_disk(may_exit=True)

    def test_only_the_lock_file_is_excluded_from_copy_on_write(self) -> None:
        def is_excluded(path: pathlib.Path) -> bool:
            return "C" in subprocess.check_output(["lsattr", path], text=True).split()[0]

        self.start_with_an_application()
        self.assertEqual(self.node.stop(), 0)
        lock = self.node.directory / "ledger/lock.mdb"
        self.assertTrue(is_excluded(lock))
        self.assertFalse(is_excluded(lock.with_name("data.mdb")))

        content = lock.read_bytes()
        lock.unlink()
        lock.write_bytes(content)  # as an earlier version leaves it
        with lock.open("r+b") as reader:
            fcntl.lockf(reader, fcntl.LOCK_SH, 1)  # as LMDB does in a process that has the ledger open
            self.node.start().wait_ready()
            self.assertFalse(is_excluded(lock), "a lock file that is in use must not be emptied")
            self.assertEqual(self.node.stop(), 0)
        self.node.start().wait_ready()
        self.assertTrue(is_excluded(lock))

    def invert(self, offsets: list[int]) -> None:
        """Changes bytes underneath the file system, and drops the ledger's cached pages."""
        with self.disk.image.open("r+b") as file, mmap.mmap(file.fileno(), 0) as image:
            for offset in offsets:
                image[offset] ^= 0xFF
        with (self.node.directory / "ledger/data.mdb").open("rb") as ledger:
            os.posix_fadvise(ledger.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)

    def test_unreadable_pages_are_not_reported_as_corruption(self) -> None:
        """btrfs fails the read of a block whose checksum is wrong: with EIO, or with SIGBUS in a mapping."""
        self.start_with_an_application()
        self.assertEqual(self.node.stop(), 0)
        data = (self.node.directory / "ledger/data.mdb").read_bytes()
        pages = [data[at:at + PAGE_SIZE] for at in range(0, len(data), PAGE_SIZE)]
        numbers = {page: number for number, page in enumerate(pages) if any(page)}
        subprocess.run(["sync", "-f", self.disk.path], check=True)
        with self.disk.image.open("rb") as image:
            blocks = enumerate(iter(lambda: image.read(PAGE_SIZE), b""))
            places = [(block * PAGE_SIZE, numbers[page]) for block, page in blocks if page in numbers]

        for name, chosen in (("meta pages", range(2)), ("other pages", range(2, len(pages)))):
            with self.subTest(name):
                offsets = [offset for offset, number in places if number in chosen]
                self.assertTrue(offsets)
                self.invert(offsets)
                try:
                    self.restart()
                    self.assert_exits("Input/output error")
                finally:
                    self.invert(offsets)
        self.assert_recovers()

    def test_shared_lock_file_on_a_full_disk_is_reported(self) -> None:
        self.check_shared_lock_file("btrfs", "subvolume", "snapshot", self.disk.path, self.disk.path / "snapshot")


if __name__ == "__main__":
    result = unittest.main(exit=False, verbosity=2).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
