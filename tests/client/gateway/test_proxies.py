#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The limits per address apply to the right address, with and without a reverse proxy.

The test runs in a network namespace of its own, in which it can connect from addresses that are not loopback addresses.
"""
import contextlib
import http.client
import json
import os
import secrets
import shutil
import subprocess
import sys
import unittest

import portal

ENTERED = "KEZEK_TEST_PROXIES"
PROXY, SECOND_PROXY, PROXY_V6, STRANGER, LOCAL = "10.0.0.1", "10.0.1.7", "fd00::1", "10.0.2.1", "127.0.0.1"
TRUSTED = ["--trusted-proxies", f"{PROXY}, 10.0.1.0/24", "--trusted-proxies", "fd00::/64"]
EVENTS = "/api/v1/events"


class Proxies(unittest.TestCase):
    def start(self, *options: str) -> None:
        """Starts a town, and a second gateway with OPTIONS that listens on IPv4 and IPv6."""
        self.held = contextlib.ExitStack()
        self.town = town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        self.enterContext(self.held)
        town.stop("gateway")
        town.start("gateway", "--listen", f"[::]:{town.port}", "--endpoints", town.nodes.endpoints,
                   "--key", town.directory / "gateway/kezek/key", "--data", town.directory / "copy",
                   "--pseudonyms", town.directory / "keys.socket", *options)
        town.wait_for(lambda: b"ready\n" == town.state())
        self.children = 0

    def connect(self, peer: str) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection(peer, self.town.port, portal.cluster.PATIENCE_S, (peer, 0))
        self.held.callback(connection.close)
        return connection

    def ask(self, connection: http.client.HTTPConnection, path: str, *clients: str, body: object = None):
        """Returns the response's status, or "closed". An event stream stays open until `self.stream` is closed."""
        text = b"" if body is None else json.dumps(body).encode()
        try:
            connection.putrequest("GET" if body is None else "POST", path)
            for client in clients:
                connection.putheader("X-Real-IP", client)
            connection.putheader("Idempotency-Key", secrets.token_hex(16))
            connection.putheader("Content-Length", len(text))
            connection.endheaders(text)
            response = self.held.enter_context(connection.getresponse())
        except ConnectionError:
            return "closed"
        if path == EVENTS and response.status == 200:
            self.stream = response
        else:
            response.read()
        return response.status

    def listen(self, peer: str, *clients: str):
        return self.ask(self.connect(peer), EVENTS, *clients)

    def apply(self, peer: str, *clients: str):
        self.children += 1
        body = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(self.children),
                "secret_hash": portal.Code().hash}
        return self.ask(self.connect(peer), "/api/v1/applications", *clients, body=body)

    def refusals(self) -> list[str]:
        log = (self.town.directory / "gateway.log").read_text()
        return [line for line in log.splitlines() if "connection_refused" in line]

    def test_a_proxy_serves_many_families_and_a_local_one_a_whole_district(self):
        portal.raise_files()
        self.start(*TRUSTED)
        self.assertEqual({self.listen(PROXY, f"2001:db8:{family:x}::1") for family in range(300)}, {200})
        self.assertEqual({self.listen(LOCAL, "192.0.2.1") for _ in range(300)}, {200})
        self.assertEqual(self.refusals(), [])

        statuses = [self.listen(STRANGER, f"192.0.2.{family % 250}") for family in range(356)]
        self.assertEqual(statuses, [200] * 256 + ["closed"] * 100)
        self.assertEqual(self.town.figure("connections_refused_total"), 100)
        self.assertRegex(self.refusals()[0], f"address={STRANGER} .*trusted-proxies")
        seconds = {line.split(".")[0] for line in self.refusals()}
        self.assertLessEqual(len(self.refusals()), 20 * len(seconds))

    def test_the_limit_on_streams_applies_to_the_forwarded_address(self):
        self.start(*TRUSTED, "--connections-per-address", "2")
        idle = [self.connect(PROXY) for _ in range(5)]
        self.assertEqual([self.ask(connection, "/livez", "192.0.2.1") for connection in idle], [200] * 5)
        self.assertEqual(self.listen(SECOND_PROXY, "192.0.2.1"), 200)
        self.assertEqual(self.listen(PROXY_V6, "::ffff:192.0.2.1"), 200)
        self.assertEqual([self.ask(idle[0], path, "192.0.2.1") for path in (EVENTS, "/api/v1/config")], [429, 200])
        self.assertEqual(self.ask(idle[0], EVENTS, "192.0.2.9", "192.0.2.1"), 429)
        self.assertEqual(self.town.figure("connections_refused_total"), 2)
        self.assertIn("address=192.0.2.1 ", self.refusals()[0])

        # The proxy's connection remains usable for other families, and a claim reaches its handler.
        self.assertEqual(self.ask(idle[0], "/livez", "192.0.2.2"), 200)
        self.assertNotEqual(self.ask(idle[0], "/api/v1/applications/1/claim", "192.0.2.1", body={}), 429)
        self.stream.close()
        self.town.wait_for(lambda: self.ask(idle[0], EVENTS, "192.0.2.1") == 200)

        self.assertEqual([self.listen(PROXY, f"2001:db8::{host}") for host in (1, 2, 3)], [200, 200, 429])
        self.assertEqual([self.listen(PROXY), self.listen(PROXY, "unknown"), self.listen(PROXY, "")], [200, 200, 429])

    def test_the_rate_limit_applies_to_the_forwarded_address(self):
        self.start(*TRUSTED, "--applications-an-hour", "1")
        self.assertEqual([self.apply(PROXY, "192.0.2.1"), self.apply(PROXY, "192.0.2.2")], [201, 201])
        self.assertEqual([self.apply(PROXY_V6, "192.0.2.1"), self.apply(LOCAL, "192.0.2.2")], [429, 429])
        self.assertEqual([self.apply(LOCAL, "192.0.2.3"), self.apply(LOCAL, "192.0.2.4")], [201, 201])
        self.assertEqual([self.apply(LOCAL, name) for name in ("hash-1", "hash-2", "hash-2")], [201, 201, 429])
        self.assertEqual([self.apply(STRANGER, "192.0.2.5"), self.apply(STRANGER, "192.0.2.6")], [201, 429])
        self.assertEqual(self.apply(PROXY, "192.0.2.5"), 201)

    def test_an_invalid_proxy_is_named(self):
        done = subprocess.run([portal.GATEWAY, "--trusted-proxies", "10.0.0.1,proxy.example"],
                              capture_output=True, text=True)
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stderr, '--trusted-proxies must be IP addresses or ranges.*, not "proxy.example"')


def enter_namespace() -> None:
    """Starts this program again in a network namespace with the peers' addresses, or skips the test."""
    addresses = "".join(f" && ip addr add {peer} dev lo" for peer in (PROXY, SECOND_PROXY, STRANGER))
    script = f'ip link set lo up{addresses} && ip addr add {PROXY_V6} dev lo nodad && exec "$@"'
    os.environ.update({ENTERED: "1", "PATH": os.environ["PATH"] + ":/usr/sbin:/sbin"})
    for options in ["--net"], ["--map-root-user", "--net"]:
        command = ["unshare", *options, "sh", "-c", script, "sh"]
        if subprocess.run([*command, "true"], capture_output=True).returncode == 0:
            shutil.rmtree(portal.cluster.tls.DIRECTORY)  # exec skips the handler that would remove it
            os.execvp("unshare", [*command, sys.executable, *sys.argv])
    print("this user cannot create a network namespace with IPv6")
    sys.exit(77)


if __name__ == "__main__":
    if ENTERED not in os.environ:
        enter_namespace()
    unittest.main()
