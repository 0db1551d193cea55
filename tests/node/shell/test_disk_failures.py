#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that a disk failure that a node cannot report in its own metrics is reported after its next start."""
import errno
import os
import pathlib
import shutil
import sys
import unittest

import cluster

FAILING_CALLS = os.environ["KEZEK_FAILING_CALLS"]
METRIC = "kezek_disk_failed_before_start"
SYNCS_AT_START = 2  # of the identity file, and of the ledger's file


class DiskFailures(unittest.TestCase):
    def setUp(self) -> None:
        self.node = self.enterContext(cluster.Cluster(1))[1]
        self.node.start().wait_ready()
        self.assertEqual(self.node.metrics()[METRIC], 0)
        self.assertEqual(self.node.stop(), 0)
        self.state = self.node.directory / "state"

    def start_failing(self, call: str, file: str, first: int = 1) -> cluster.Node:
        """Starts the node so that calls on FILE fail with EIO, from the FIRST one on."""
        self.node.environment = {**cluster.preloading(FAILING_CALLS), "KZ_FAIL": f"{call}:{first}:{errno.EIO}:1000000",
                                 "KZ_FAIL_FILE": file}
        self.node.start()
        self.node.environment = {}
        return self.node

    def assert_reported_once(self) -> None:
        """Checks that the running node reports the failure, and that the next one does not."""
        self.node.wait_ready()
        self.assertEqual(self.node.metrics()[METRIC], 1)
        self.assertIn("warning disk_failed_earlier", self.node.log())
        self.assertEqual(self.node.restart().wait_ready().metrics()[METRIC], 0)

    def assert_exits_and_reports(self, message: str) -> None:
        self.assertEqual(self.node.wait_exit(), 1)
        self.assertRegex(self.node.log(), message)
        self.node.start()
        self.assert_reported_once()

    def test_a_failed_sync_of_the_identity_at_the_start(self) -> None:
        self.start_failing("sync", "identity")
        self.assert_exits_and_reports("kezekd: cannot sync .*/identity: Input/output error")

    def test_a_failed_sync_of_the_vote(self) -> None:
        self.start_failing("sync", "identity", SYNCS_AT_START + 1)
        self.assert_exits_and_reports("error halted .*cannot sync .*/identity: Input/output error")

    def test_a_failed_sync_of_the_ledger(self) -> None:
        self.start_failing("sync", "data.mdb", SYNCS_AT_START + 1)
        self.assert_exits_and_reports("error halted .*the ledger cannot be written")

    def test_a_failed_write_while_the_node_stops(self) -> None:
        self.assertEqual(self.start_failing("write", "reached").wait_ready().stop(), 0)
        self.node.start()
        self.assert_reported_once()

    def test_a_failed_sync_of_the_state_image(self) -> None:
        self.assertEqual(self.start_failing("sync", "new").wait_ready().stop(), 0)
        self.assertRegex(self.node.log(), "warning image_failed .*Input/output error")
        self.node.start()
        self.assert_reported_once()

    def test_a_failed_read_of_the_state_image(self) -> None:
        self.start_failing("read", next(self.state.iterdir()).name).wait_ready()
        self.assertRegex(self.node.log(), "warning image_refused .*Input/output error")
        self.assert_reported_once()

    def test_a_failed_listing_of_the_state_images(self) -> None:
        shutil.rmtree(self.state)
        self.state.symlink_to(self.state)
        self.node.start().wait_ready()
        self.assertRegex(self.node.log(), "warning image_failed .*cannot list .*/state/")
        self.state.unlink()
        self.assert_reported_once()


if __name__ == "__main__":
    if not pathlib.Path(FAILING_CALLS).is_file():
        print("this build has no library for failing calls")
        sys.exit(77)
    unittest.main()
