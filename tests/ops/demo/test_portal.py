#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests where the demonstration's portal listens. Its gateway is replaced by a socket of the test."""
import argparse
import pathlib
import socket
import sys
import unittest
from unittest import mock

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "ops" / "demo"), str(ROOT / "tests" / "cluster")]

import portal  # noqa: E402


class Address(unittest.TestCase):
    def setUp(self):
        self.port, = portal.cluster.free_ports(1)
        self.enterContext(mock.patch.multiple(portal, PORT=self.port, subprocess=mock.DEFAULT))
        self.enterContext(mock.patch.object(portal.cluster, "wait_for"))
        self.enterContext(mock.patch.object(portal.Portal, "start_notifier"))
        self.run_gateway = self.enterContext(mock.patch.object(portal.Portal, "run"))

    def create(self, listen=None):
        place = pathlib.Path("nowhere")
        ours = portal.Portal(place, place, place, place, listen)
        self.addCleanup(ours.stop)
        return ours

    def gateway_address(self):
        option, address = self.run_gateway.call_args.args[:2]
        self.assertEqual(option, "--listen")
        return portal.parse_address(address)

    def test_a_port_that_was_taken_during_the_simulation_is_left_alone(self):
        ours = self.create()
        with socket.create_server(("127.0.0.1", self.port)):
            ours.start()
        self.assertGreater(ours.port, self.port)
        self.assertEqual(self.gateway_address(), ("127.0.0.1", ours.port))

    def test_a_chosen_address_is_used(self):
        ours = self.create(("127.0.0.2", self.port))
        ours.start()
        self.assertEqual(self.gateway_address(), ("127.0.0.2", self.port))
        self.assertEqual(ours.address, f"http://127.0.0.2:{self.port}")

    def test_a_chosen_port_that_is_busy_is_an_error(self):
        ours = self.create(("127.0.0.1", self.port))
        with socket.create_server(("127.0.0.1", self.port)):
            self.assertRaisesRegex(RuntimeError, f"127.0.0.1:{self.port} .*in use.*--listen", ours.start)

    def test_every_interface_is_relayed_to_a_gateway_on_loopback(self):
        with mock.patch.object(portal, "EVERY_INTERFACE", "127.0.0.2"):  # The test itself stays on loopback.
            ours = self.create(("127.0.0.2", self.port))
            ours.start()
        self.assertEqual(ours.address, f"http://127.0.0.1:{self.port}")
        self.assertEqual(self.gateway_address()[0], "127.0.0.1")
        with socket.create_server(self.gateway_address()) as gateway, \
                socket.create_connection(("127.0.0.2", self.port)) as browser, gateway.accept()[0] as accepted:
            browser.sendall(b"request")
            self.assertEqual(accepted.recv(7, socket.MSG_WAITALL), b"request")
            accepted.sendall(b"event")  # An event stream arrives while its connection is still open.
            self.assertEqual(browser.recv(5, socket.MSG_WAITALL), b"event")
            browser.close()
            self.assertEqual(accepted.recv(1), b"")

    def test_only_loopback_and_every_interface_are_accepted(self):
        self.assertEqual(portal.parse_address("0.0.0.0:8080"), ("0.0.0.0", 8080))
        for text in ("8080", ":8080", "127.0.0.1", "127.0.0.1:0", "127.0.0.1:65536", "127.0.0.1:x", "192.0.2.1:8080"):
            with self.subTest(text):
                self.assertRaisesRegex(argparse.ArgumentTypeError, f'not "{text}"', portal.parse_address, text)


if __name__ == "__main__":
    unittest.main()
