#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the gateway survives clients that disconnect at any moment, also while the services behind it fail.

The gateway must keep serving, release every connection, and exit with 0. With the address sanitizer, that exit status
also rules out leaks and uses of freed memory. KZ_SEED selects other moments.
"""
import contextlib
import os
import random
import shutil
import signal
import socket
import struct
import unittest

import portal
from rights import samples, scene, table, wire

SEED = os.environ.get("KZ_SEED", "1")
APPLICATIONS_PER_STATE = 30
SERVICES = ["node", "keys", "messages"]
ROWS = {str(row): row for row in table.ROWS}
UNUSUAL_REQUESTS = [
    b"HEAD /api/v1/openapi.json HTTP/1.1\r\nHost: a\r\n\r\n",
    b"OPTIONS /api/v1/applications HTTP/1.1\r\nHost: a\r\n\r\n",
    b"GET /en/ HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n",
    b"GET /api/v1/unknown HTTP/1.1\r\nHost: a\r\n\r\n",
    b"GET /api/v1/events?territory=1&from=1 HTTP/1.1\r\nHost: a\r\n\r\n",
    b"GET /api/v1/queues/1/2025/ordinary HTTP/1.1\r\nHost: a\r\nAccept: text/csv\r\n\r\n",
    # These two wait for an entry that does not exist.
    b"GET /api/v1/config HTTP/1.1\r\nHost: a\r\nKezek-Index: 9999999\r\n\r\n",
    b"GET /api/v1/events?territory=1 HTTP/1.1\r\nHost: a\r\nLast-Event-ID: 9999999\r\n\r\n",
    # These responses are larger than the socket's buffer.
    b"GET /api/v1/openapi.json HTTP/1.1\r\nHost: a\r\n\r\n" * 40,
    b"POST /api/v1/applications/find HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
    b"POST /api/v1/applications HTTP/1.1\r\nHost: a\r\nContent-Length: 9999999\r\n\r\n{",
    b"not HTTP\r\n\r\n",
]


class Disconnections(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        print(f"KZ_SEED={SEED}")
        cls.scene = cls.enterClassContext(
            scene.start(APPLICATIONS_PER_STATE, "--population-program", shutil.which("true")))
        cls.town = cls.scene.town

    def setUp(self):
        self.random = random.Random(f"{SEED} {self._testMethodName}")

    # ---- Clients ----

    def requests(self):
        """Returns the bytes of every kind of request. Commands share their applications, so they also race."""
        applications = {state: self.scene.take(state) for state in scene.STATES}
        requests = []

        def build(row, caller, state):
            return samples.build(self.scene, row, caller, applications[state])

        for row in table.ROWS:
            callers = [name for name in ("family", "country_administrator", "anonymous") if row.state_for(name)]
            requests += [build(row, caller, row.state_for(caller)) for caller in callers or ["auditor"]]
        for row in self.random.sample(table.ROWS, 20):
            requests.append(build(row, self.random.choice(scene.CALLERS), "referred"))
        # Each of these writes more than one entry.
        requests.append(build(ROWS["POST applications/{n}/decline"], "family", "moving").but(body={"stop": True}))
        claim = build(ROWS["POST applications/{n}/claim"], "family", "waiting")
        requests.append(claim.but(body={"kindergartens": [3, 2, 1]}))
        resting, code = build(ROWS["POST applications"], "clerk", "waiting"), portal.Code()
        resting.record[1]["secret_hash"] = code.hash
        requests.append(resting.but(body={"rest_with_code": code.digits}))

        encoded = [request.encode() for request in requests] + UNUSUAL_REQUESTS
        encoded += [b"".join(self.random.sample(encoded, 3)) for _ in range(5)]
        self.random.shuffle(encoded)
        return encoded

    def connect(self, data):
        client = self.town.connect()
        self.addCleanup(client.close)
        with contextlib.suppress(ConnectionError):  # The gateway may refuse a request before its end.
            client.sendall(data)
        return client

    def disconnect(self, client):
        if self.random.random() < 0.5:  # Send a reset instead of the end of the stream.
            client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        client.close()

    def drop(self, clients, share=1.0):
        """Disconnects this share of the clients, and removes them from the list."""
        self.random.shuffle(clients)
        for _ in range(round(len(clients) * share)):
            self.disconnect(clients.pop())

    def begin(self, requests):
        """Sends all requests, and returns the half of their clients that is still connected."""
        clients = [self.connect(data) for data in requests]
        self.assertEqual(self.town.get("/livez")[0], 200)  # The gateway has now accepted the earlier connections.
        self.drop(clients, 0.5)
        return clients

    def check_serving(self):
        """Waits until all clients are released, and then uses the node, the pseudonym server and the notifier."""
        self.scene.connection.close()
        self.town.wait_for(lambda: self.town.state() == b"ready\n")
        portal.cluster.wait_for(lambda: (self.town.figure("connections"), self.town.figure("listeners")) == (1, 0),
                                what="the release of all connections and streams")
        code = portal.Code()
        created = self.scene.send(wire.Request(
            "/api/v1/applications", samples.NEW_CHILD | {"iin": self.scene.new_iin(), "secret_hash": code.hash}))
        self.assertEqual(created.status, 201, created.text)
        self.scene.require(wire.Request(f"/api/v1/applications/{created.json()['application']}/addresses", code=code))

    # ---- Services ----

    def process(self, service):
        return self.town.nodes[1].process if service == "node" else self.town.processes[service]

    @contextlib.contextmanager
    def paused(self, *services):
        with contextlib.ExitStack() as stack:
            for process in map(self.process, services):
                process.send_signal(signal.SIGSTOP)
                stack.callback(process.send_signal, signal.SIGCONT)
            yield

    def kill(self, service):
        self.process(service).kill()
        self.process(service).wait()

    def restart(self, service):
        {"node": self.town.nodes[1].restart, "keys": self.town.start_keys,
         "messages": self.scene.notifier.start}[service]()

    # ---- Tests ----

    def test_clients_may_leave_in_the_middle_of_a_request(self):
        for data in self.requests():
            for size in self.random.randrange(len(data)), data.index(b"\r\n\r\n") + 3, len(data) - 1:
                self.disconnect(self.connect(data[:size]))
        self.check_serving()

    def test_clients_may_leave_before_the_response(self):
        for data in self.requests():
            self.disconnect(self.connect(data))
        self.check_serving()

    def test_clients_may_leave_in_the_middle_of_the_response(self):
        for data in self.requests():
            client = self.connect(data)
            self.assertEqual(client.recv(1), b"H", data)
            self.disconnect(client)
        self.check_serving()

    def test_clients_may_leave_while_a_service_is_paused(self):
        for service in SERVICES:
            requests = self.requests()
            with self.paused(service):
                clients = self.begin(requests)
            self.drop(clients)
            self.check_serving()

    def test_clients_may_leave_before_a_service_times_out(self):
        requests, application = self.requests(), self.scene.take("waiting")
        last = [samples.build(self.scene, ROWS[row], "family", application).encode()
                for row in ("POST applications/{n}/compare", "GET applications/{n}/addresses")]
        with self.paused("keys", "messages"):
            clients = self.begin(requests)
            for client in [self.connect(data) for data in last]:
                self.assertEqual(client.recv(12), b"HTTP/1.1 503")
                client.close()
        self.drop(clients)
        self.check_serving()

    def test_clients_may_leave_while_a_service_is_killed(self):
        for service in SERVICES:
            before, after = self.requests(), self.requests()
            with self.paused(service):  # The service dies with unanswered requests.
                clients = self.begin(before)
                self.kill(service)
            try:
                clients += self.begin(after)
            finally:
                self.restart(service)
            self.drop(clients)
            self.check_serving()

    def test_clients_may_leave_while_the_gateway_stops(self):
        for services in [], ["node"], ["keys", "messages"]:
            requests = self.requests()
            with self.paused(*services):
                late = {self.connect(data[:-1]): data[-1:] for data in requests[:40]}
                clients = self.begin(requests[40:]) + list(late)
                self.process("gateway").terminate()
                for client, last_byte in late.items():
                    with contextlib.suppress(ConnectionError):
                        client.sendall(last_byte)
                self.drop(clients, 0.3)
                self.town.wait_for(lambda: portal.cluster.is_free(self.town.port))
                self.drop(clients, 0.5)
            self.drop(clients)
            scene.require_clean_exit(self.town, "gateway")
            self.town.start_gateway()
            self.check_serving()


if __name__ == "__main__":
    unittest.main(failfast=True)  # The tests share one gateway.
