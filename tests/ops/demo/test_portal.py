#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The demonstration's portal never shares a port with a stranger."""
import pathlib
import socket
import sys
import unittest
from unittest import mock

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "ops" / "demo"), str(ROOT / "tests" / "cluster")]

import portal  # noqa: E402


class Port(unittest.TestCase):
    def test_a_port_that_was_taken_during_the_story_is_left_alone(self):
        port, = portal.cluster.free_ports(1)
        place = pathlib.Path("nowhere")
        with mock.patch.multiple(portal, PORT=port, subprocess=mock.DEFAULT), \
                mock.patch.object(portal.cluster, "wait_for"), mock.patch.object(portal.Portal, "start_notifier"), \
                mock.patch.object(portal.Portal, "kezek"), mock.patch.object(portal.Portal, "run") as run:
            ours = portal.Portal(place, place, place, place)
            with socket.create_server(("127.0.0.1", port)):
                ours.start()
        self.assertGreater(ours.port, port)
        self.assertEqual(run.call_args.args[:2], ("--listen", f"127.0.0.1:{ours.port}"))


if __name__ == "__main__":
    unittest.main()
