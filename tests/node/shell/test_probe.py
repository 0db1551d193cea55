#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that a start that fails for a reason outside the ledger exits with 1, and does not report corruption."""
import bisect
import errno
import fcntl
import os
import pathlib
import signal
import subprocess
import sys
import unittest

import cluster

FAILING_CALLS = os.environ["KEZEK_FAILING_CALLS"]
CORRUPT = "damaged|corrupted|replace|is not a ledger"


class Probe(unittest.TestCase):
    def setUp(self) -> None:
        self.node = self.enterContext(cluster.Cluster(1))[1]
        self.node.start().wait_ready().stop()
        self.ledger = self.node.directory / "ledger"

    def assert_exits_with_1(self, message: str) -> None:
        self.assertEqual(self.node.wait_exit(), 1, self.node.log())
        self.assertIn(message, self.node.log())
        self.assertNotRegex(self.node.log(), CORRUPT)

    def find_child(self) -> int | None:
        """Returns the probe's process id once it has mapped the ledger."""
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            try:
                is_child = f"\nPPid:\t{self.node.process.pid}\n" in (process / "status").read_text()
                if is_child and "data.mdb" in (process / "maps").read_text():
                    return int(process.name)
            except OSError:
                continue  # it has exited
        return None

    def test_a_signal_from_another_process_is_not_corruption(self) -> None:
        # The child waits in its sync.
        self.node.environment = {**cluster.preloading(FAILING_CALLS), "KZ_SLOW_MS": "600000"}
        for number in (signal.SIGKILL, signal.SIGTERM, signal.SIGABRT, signal.SIGSEGV, signal.SIGBUS):
            with self.subTest(number.name):
                self.node.journal.write_text("")
                self.node.start()
                os.kill(cluster.wait_for(self.find_child, what="the child"), number)
                self.assert_exits_with_1("was ended by signal")

    def start_with_failure(self, failure: str) -> str:
        """Returns the messages of a start that exits after it has opened the ledger, at the latest."""
        self.node.cluster_id = "ff" * 16
        return subprocess.run(self.node.arguments(), stderr=subprocess.PIPE, text=True, timeout=cluster.PATIENCE_S,
                              env=os.environ | {**cluster.preloading(FAILING_CALLS), "KZ_FAIL": failure},
                              check=False).stderr

    def test_lack_of_memory_is_not_corruption(self) -> None:
        def opens_ledger_before(allocation: int) -> bool:
            (self.ledger / "lock.mdb").unlink(missing_ok=True)
            self.start_with_failure(f"malloc:{allocation}:kill")
            return (self.ledger / "lock.mdb").exists()

        first = bisect.bisect_left(range(1 << 16), True, lo=1, key=opens_ledger_before)
        messages = "".join(self.start_with_failure(f"malloc:{allocation}:{errno.ENOMEM}")
                           for allocation in range(first - 10, first + 50))
        self.assertNotRegex(messages, CORRUPT)
        self.assertIn(f"cannot check {self.ledger}: no memory is left", messages)

    def test_a_link_to_a_disk_that_is_not_mounted_is_not_an_empty_directory(self) -> None:
        elsewhere = self.node.directory.with_name("elsewhere")
        self.ledger.rename(elsewhere.with_name("unmounted"))
        self.ledger.symlink_to(elsewhere)
        reached = (self.node.directory / "reached").read_bytes()
        self.node.start()
        self.assert_exits_with_1("is a symbolic link whose target does not exist")
        self.assertEqual((self.node.directory / "reached").read_bytes(), reached)

    def test_an_uninitialized_lock_file_in_use_is_not_corruption(self) -> None:
        with (self.ledger / "lock.mdb").open("w+b") as lock:
            fcntl.lockf(lock, fcntl.LOCK_SH, 1)
            self.node.start()
            self.assert_exits_with_1("another process holds")


if __name__ == "__main__":
    if not pathlib.Path(FAILING_CALLS).is_file():
        print("this build has no library for failing calls")
        sys.exit(77)
    unittest.main()
