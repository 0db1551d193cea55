# SPDX-License-Identifier: Apache-2.0
"""A town behind a listed proxy, for tests that send many requests together and control their order."""
import collections
import contextlib
import http.client
import json
import os
import pathlib
import signal
import socket
import sys

import portal
import raw_http

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model import stories  # noqa: E402

CROWD, NEIGHBOUR = {"X-Real-IP": "192.0.2.1"}, {"X-Real-IP": "198.51.100.1"}
# On a slow machine, any request may run out of time and get one of these statuses.
TRANSIENT = (503, 504)
Response = collections.namedtuple("Response", "status headers body")


@contextlib.contextmanager
def paused(process):
    process.send_signal(signal.SIGSTOP)
    try:
        os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        yield
    finally:
        process.send_signal(signal.SIGCONT)


def count_statuses(responses):
    return dict(collections.Counter(response.status for response in responses))


def command(family, name, body, address=CROWD):
    number, code = family
    return raw_http.encode(f"{raw_http.APPLICATIONS}/{number}/{name}", body, raw_http.receipt(code) | address)


def application(child, address=CROWD, **members):
    return raw_http.encode(raw_http.APPLICATIONS, raw_http.application_form(child) | members, address)


def staff_request(member, path, body=None):
    method, content = ("GET", None) if body is None else ("POST", raw_http.encode_body(body))
    return raw_http.encode(path, body, member.device.authorize(method, path, body=content) | CROWD)


class Connection:
    def __init__(self, port, has_small_buffers=False):
        self.socket = socket.socket()
        self.socket.settimeout(portal.cluster.PATIENCE_S)
        if has_small_buffers:
            raw_http.shrink_buffers(self.socket)
        self.socket.connect(("127.0.0.1", port))
        self.file = self.socket.makefile("rb")

    def send(self, request):
        self.socket.sendall(request)
        return self

    def read(self):
        """Returns the next response. Of an event stream, it reads only the head."""
        line = self.file.readline()
        if not line:
            raise ConnectionError("the gateway closed the connection without a response")
        headers = http.client.parse_headers(self.file)
        body = self.file.read(int(headers.get("Content-Length", 0)))
        is_json = "json" in headers.get("Content-Type", "")
        return Response(int(line.split()[1]), headers, json.loads(body) if is_json else body)

    def close(self):
        self.file.close()
        self.socket.close()


class CrowdedTown(portal.Town):
    """Its `families` wait, and kindergarten 1 has an open place for each. The pseudonym server barely refills."""

    def __init__(self, family_count, *options):
        portal.raise_files()
        entries = stories.open_places(family_count, family_count).entries
        numbers = [entry["index"] for entry in entries if entry["type"] == "application"]
        self.families = [(number, portal.Code(i.to_bytes(16, "big"))) for i, number in enumerate(numbers)]
        self.connections = []
        super().__init__("2026-11-20T10:00:00+05:00", 1, 0, "--trusted-proxies", "127.0.0.1", *portal.PAGES, *options,
                         entries=entries)

    def start_keys(self):
        path = self.directory / "keys.socket"
        self.start("keys", "keys", "--pseudonyms", path, "--pseudonym-keys", self.directory / "pseudonym-keys",
                   "--pseudonym-rate", 1)
        self.wait_for(path.exists)

    def __exit__(self, *failure):
        for connection in self.connections:
            connection.close()
        super().__exit__(*failure)

    def open(self, **options):
        """Returns a connection that is closed with the town at the latest."""
        self.connections.append(Connection(self.port, **options))
        return self.connections[-1]

    def open_accepted(self, count):
        """Returns connections that the gateway has already accepted."""
        connections = [self.open().send(raw_http.encode("/livez")) for _ in range(count)]
        for connection in connections:
            connection.read()
        return connections

    def send_once(self, request):
        with contextlib.closing(Connection(self.port)) as connection:
            return connection.send(request).read()

    def send(self, request):
        """Repeats the request while its status is transient."""
        return self.wait_for(lambda: (response := self.send_once(request)).status not in TRANSIENT and response)

    def deliver_together(self, requests):
        """Makes the gateway find all requests at once, and returns their connections."""
        connections = self.open_accepted(len(requests))
        with paused(self.processes["gateway"]):
            return [connection.send(request) for connection, request in zip(connections, requests)]

    def send_together(self, requests):
        """Returns the responses. Requests with a transient status are repeated afterwards."""
        responses = []
        for connection in self.deliver_together(requests):
            responses.append(connection.read())
            connection.close()
        return [self.send(request) if response.status in TRANSIENT else response
                for request, response in zip(requests, responses)]
