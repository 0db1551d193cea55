# SPDX-License-Identifier: Apache-2.0
"""NATS JetStream as a peer for comparison: a stream with three replicas on loopback, which syncs every write."""
from __future__ import annotations

import collections
import contextlib
import json
import pathlib
import selectors
import socket
import subprocess
import time
from typing import Any

from nodes import ROOT
from peer_tls import Certificate
from postgresql import Result, summarize

import cluster

DOWNLOAD = """. ops/private-apt.sh; open_suites deb trixie; cd "$apt_directory"; private_apt download nats-server
dpkg -x ./*.deb .; install -D usr/sbin/nats-server "$0"
"""
STREAM = '{"name": "bench", "storage": "file", "num_replicas": 3}'
TIMEOUT_S = 10
WARM_UP_S = 1
TLS = """
tls {{cert_file: "{0.path}", key_file: "{0.key}", handshake_first: true}}
cluster {{tls {{cert_file: "{0.path}", key_file: "{0.key}", ca_file: "{0.path}"}}}}
"""


def fetch_server(path: pathlib.Path) -> bool:
    """Downloads Debian 13's server unless the file exists. Debian 12's cannot sync every write."""
    return path.exists() or subprocess.run(["bash", "-ec", DOWNLOAD, path], cwd=ROOT).returncode == 0


def connect(port: int, inbox: str, tls: Certificate | None) -> socket.socket:
    connection = tls.connect(port) if tls else socket.create_connection(("127.0.0.1", port), timeout=2)
    connection.makefile().readline()  # The server's greeting.
    connection.sendall(f'CONNECT {{"verbose": false}}\r\nSUB {inbox} 1\r\n'.encode())
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def encode(subject: str, inbox: str, body: str) -> bytes:
    return f"PUB {subject} {inbox} {len(body)}\r\n{body}\r\n".encode()


def request(port: int, tls: Certificate | None, action: str, body: str = "") -> Any:
    """Repeats a request about the stream until the response names its leader, and returns that response."""
    def attempt() -> Any:
        with contextlib.suppress(OSError), connect(port, "api", tls) as connection:
            connection.sendall(encode(f"$JS.API.STREAM.{action}.bench", "api", body))
            stream: Any = next((json.loads(line) for line in connection.makefile() if line[0] == "{"), {})
            return stream.get("cluster", {}).get("leader") and stream
    return cluster.wait_for(attempt, TIMEOUT_S, "NATS's stream")


def start(server: pathlib.Path, directory: pathlib.Path, tls: Certificate | None, stack: contextlib.ExitStack) -> int:
    """Runs three servers until `stack` is closed, and returns a client port. A server's name is its port."""
    directory.mkdir()
    (directory / "settings").write_text("jetstream {sync_interval: always}, ping_max: 1000"
                                        + (TLS.format(tls) if tls else ""))
    ports = cluster.free_ports(6)
    routes = [f"nats://127.0.0.1:{port}" for port in ports[3:]]
    for port, route in zip(map(str, ports), routes):
        stack.callback(stack.enter_context(subprocess.Popen(
            [server, "-c", "settings", "-a", "127.0.0.1", "-p", port, "-n", port, "-sd", port, "-l", "log",
             "--cluster_name", "bench", "--cluster", route, "--routes", ",".join(routes)], cwd=directory)).kill)
    request(ports[0], tls, "CREATE", STREAM)
    if tls:
        for route_port in ports[3:]:
            tls.connect(route_port).close()
    return ports[0]


def publish(port: int, tls: Certificate | None, clients: int, in_flight: int, seconds: int) -> Result:
    """Publishes 128-byte messages to the stream's leader. Debian has no load generator for NATS."""
    before = request(port, tls, "INFO")
    writes = []
    with contextlib.ExitStack() as stack, selectors.DefaultSelector() as selector:
        for inbox in map(str, range(clients)):
            connection = stack.enter_context(connect(int(before["cluster"]["leader"]), inbox, tls))
            message, sent = encode("bench", inbox, "v" * 128), collections.deque([time.monotonic()] * in_flight)
            selector.register(connection, selectors.EVENT_READ, (connection, message, sent))
            connection.sendall(message * in_flight)
        end, pending = time.monotonic() + WARM_UP_S + seconds, clients * in_flight
        while pending and (events := selector.select(TIMEOUT_S)):
            for key, _ in events:
                connection, message, sent = key.data
                data, now = connection.recv(1 << 16), time.monotonic()
                if not data:
                    raise RuntimeError("NATS closed a connection")
                count = data.count(b"}")  # An acknowledgment is one flat JSON object.
                writes += [(now, (now - sent.popleft()) * 1000) for _ in range(count)]
                if now < end:
                    sent += [now] * count
                    connection.sendall(message * count)
                else:
                    pending -= count
    stored = request(port, tls, "INFO")["state"]["messages"] - before["state"]["messages"]
    if pending or stored != len(writes):
        raise RuntimeError(f"NATS stored {stored} messages, answered {len(writes)} and left {pending} unanswered")
    return summarize(writes, end - seconds, end)
