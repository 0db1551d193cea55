# SPDX-License-Identifier: Apache-2.0
"""Valkey as a peer for comparison: a primary and two replicas that sync every write, driven by kezek-bench.

The client counts a write when WAITAOF confirms that the primary and one replica have synced it. Valkey has no
consensus: other clients can read a write before that, and a failover may choose the replica that lacks it.
"""
from __future__ import annotations

import contextlib
import pathlib

from nodes import cluster
from systems import Result, Shape, System, check_stored, drive, run

SETTINGS = """
bind 127.0.0.1
appendonly yes
appendfsync always
auto-aof-rewrite-percentage 0
save ""
repl-diskless-sync-delay 0
client-output-buffer-limit replica 0 0 0
"""


class Valkey(System):
    def __init__(self, tools: pathlib.Path, directory: pathlib.Path, build: pathlib.Path) -> None:
        super().__init__(tools, directory)
        self.build = build

    def start(self) -> None:
        self.port, *replicas = cluster.free_ports(3)
        self.start_server(self.port)
        for port in replicas:
            self.start_server(port, "--replicaof", "127.0.0.1", self.port)
        cluster.wait_for(lambda: self.query(self.port, "SET ready 1\nWAITAOF 1 2 100").split() == ["OK", "1", "2"],
                         what="two replicas of Valkey that sync")
        fields = dict(line.partition(":")[::2] for line in self.query(self.port, "INFO server").splitlines())
        self.version = fields["valkey_version"]

    def start_server(self, port: int, *options: object) -> None:
        def responds() -> bool:
            with contextlib.suppress(RuntimeError):
                return self.query(port, "PING") == "PONG"
            return False

        directory = self.make_directory()
        (directory / "settings").write_text(SETTINGS)
        self.spawn([self.tools / "usr/bin/valkey-server", "settings", "--port", port, *options], directory / "log",
                   cwd=directory)
        cluster.wait_for(responds, what="Valkey")

    def query(self, port: int, commands: str) -> str:
        return run(self.tools / "usr/bin/valkey-cli", "-h", "127.0.0.1", "-p", port, input=commands).strip()

    def write(self, shape: Shape, seconds: int) -> Result:
        """Returns the better of the two ways to wait that peer.c describes. One connection always needs WAIT."""
        ways = (1,) if shape.connections == 1 else (1, 0)
        return max((self.append(shape, seconds, way) for way in ways), key=lambda result: result.per_second)

    def append(self, shape: Shape, seconds: int, wait_first: int) -> Result:
        self.query(self.port, "DEL bench")
        result, acknowledged = drive(self.build, f"valkey --port {self.port} --wait-first {wait_first}", shape, seconds)
        check_stored(int(self.query(self.port, "LLEN bench")), acknowledged)
        return result
