#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that a second signal does not kill a program while it saves its last state image."""
import pathlib
import signal
import sys
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent / "notify"))

import portal  # noqa: E402
from mailing_town import MailingTown  # noqa: E402


class SecondSignal(unittest.TestCase):
    def check(self, process, directory):
        children = pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children")
        deadline = time.monotonic() + portal.cluster.PATIENCE_S
        process.send_signal(signal.SIGINT)
        while process.poll() is None and not children.read_text():  # The saver lives for only a few milliseconds.
            self.assertLess(time.monotonic(), deadline)
        for number in signal.SIGINT, signal.SIGTERM:
            process.send_signal(number)
        with self.subTest(directory.name):
            self.assertEqual(process.wait(portal.cluster.PATIENCE_S), 0)
            self.assertTrue(list(directory.glob("state/image-*")))

    def test_nodes_and_mirrors_finish_their_stop(self):
        town = self.enterContext(MailingTown())
        backup, status = town.directory / "backup", town.directory / "backup.status"
        follower = self.enterContext(portal.crashes.start(
            "the backup",
            [portal.AUDIT, "follow", "--data", backup, "--endpoints", town.nodes.endpoints, "--status-file", status,
             "--key", town.directory / "messages/kezek/key"], town.directory / "backup.log"))
        self.addCleanup(follower.kill)
        town.wait_for(lambda: status.exists() and status.read_text().startswith("ready"))

        self.check(follower, backup)
        self.check(town.processes.pop("messages"), town.directory / "messages-copy")
        self.check(town.processes.pop("gateway"), town.directory / "copy")
        self.check(town.nodes[1].process, town.nodes[1].directory)


if __name__ == "__main__":
    unittest.main()
