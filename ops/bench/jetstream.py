# SPDX-License-Identifier: Apache-2.0
"""NATS JetStream as a peer for comparison: a stream with three synced replicas, driven by kezek-bench."""
from __future__ import annotations

import contextlib
import json
import pathlib
import socket
from typing import Any

from nodes import cluster
from systems import GO_ENVIRONMENT, Result, Shape, System, check_stored, drive

SETTINGS = "jetstream {sync_interval: always}, ping_max: 1000"
STREAM = '{"name": "bench", "storage": "file", "num_replicas": 3}'
START_ATTEMPTS = 3
TIMEOUT_S = 15


class Nats(System):
    def __init__(self, tools: pathlib.Path, directory: pathlib.Path, build: pathlib.Path) -> None:
        super().__init__(tools, directory)
        self.build = build

    def start(self) -> None:
        for _ in range(START_ATTEMPTS - 1):  # Sometimes the third server never joins the cluster.
            with contextlib.suppress(TimeoutError):
                return self.start_servers()
            self.close()
        self.start_servers()

    def start_servers(self) -> None:
        """A server's name is its port for clients."""
        directory, ports = self.make_directory(), cluster.free_ports(6)
        (directory / "settings").write_text(SETTINGS)
        routes = [f"nats://127.0.0.1:{port}" for port in ports[3:]]
        for port, route in zip(ports, routes):
            self.spawn([self.tools / "usr/sbin/nats-server", "-c", "settings", "-a", "127.0.0.1", "-p", port,
                        "-n", port, "-sd", port, "--cluster_name", "bench", "--cluster", route,
                        "--routes", ",".join(routes)], directory / f"{port}.log", cwd=directory, env=GO_ENVIRONMENT)
        self.port = ports[0]
        self.port = int(self.request("CREATE", STREAM)["cluster"]["leader"])

    def request(self, action: str, body: str = "") -> Any:
        """Repeats a request about the stream until the response names its leader, and returns that response."""
        def attempt() -> Any:
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.port), 1) as connection:
                connection.sendall('CONNECT {"verbose": false}\r\nSUB api 1\r\n'
                                   f"PUB $JS.API.STREAM.{action}.bench api {len(body)}\r\n{body}\r\n".encode())
                for line in connection.makefile():
                    if line.startswith("INFO "):
                        self.version = json.loads(line.removeprefix("INFO "))["version"]
                    elif line.startswith("{"):
                        stream = json.loads(line)
                        return stream.get("cluster", {}).get("leader") and stream
        return cluster.wait_for(attempt, TIMEOUT_S, "NATS's stream")

    def write(self, shape: Shape, seconds: int) -> Result:
        result, acknowledged = drive(self.build, f"nats --port {self.port}", shape, seconds)
        check_stored(self.request("INFO")["state"]["messages"], acknowledged)
        return result
