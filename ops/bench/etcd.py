# SPDX-License-Identifier: Apache-2.0
"""etcd as a peer for comparison: three members, driven by h2load.

h2load repeats one gRPC request over HTTP/2. It does not read gRPC's status, so the puts are counted afterwards, by the
version of their first key.
"""
from __future__ import annotations

import base64
import dataclasses
import json
import pathlib
import struct
import subprocess
import urllib.request
from collections.abc import Sequence
from typing import Any

from nodes import cluster
from systems import GO_ENVIRONMENT, WARM_UP_S, Result, Shape, System, check_stored, run, summarize

KEY, VALUE = b"application", b"v" * 128
OPTIONS = ["--quota-backend-bytes", 8 << 30, "--max-txn-ops", 4096, "--log-level", "error"]


def encode_field(number: int, content: bytes) -> bytes:
    """Returns a length-delimited field of Protocol Buffers, with less than 16 KiB of content."""
    size = len(content)
    return bytes([number << 3 | 2, *([size] if size < 128 else [size & 127 | 128, size >> 7])]) + content


def encode_request(put_count: int) -> tuple[str, bytes]:
    """Returns the method and the gRPC message for one put, or for a transaction with puts of different keys."""
    keys = [KEY, *(b"%s%d" % (KEY, number) for number in range(1, put_count))]
    puts = [encode_field(1, key) + encode_field(2, VALUE) for key in keys]
    transaction = b"".join(encode_field(2, encode_field(2, put)) for put in puts)  # success { request_put }
    method, message = ("Put", puts[0]) if put_count == 1 else ("Txn", transaction)
    return method, struct.pack(">BI", 0, len(message)) + message


class Etcd(System):
    def __init__(self, tools: pathlib.Path, directory: pathlib.Path, hosts: Sequence[str] = ("127.0.0.1",) * 3,
                 prefixes: Sequence[Sequence[str]] = ((),) * 3) -> None:
        """There is a member on each of `hosts`. `prefixes` precede their commands, to enter a network namespace."""
        super().__init__(tools, directory)
        self.hosts, self.prefixes = hosts, prefixes
        self.processes: list[subprocess.Popen[bytes]] = []

    def start(self) -> None:
        directory, count = self.make_directory(), len(self.hosts)
        addresses = [f"{host}:{port}" for host, port in zip([*self.hosts] * 2, cluster.free_ports(2 * count))]
        self.clients, peers = addresses[:count], [f"http://{address}" for address in addresses[count:]]
        members = ",".join(f"n{number}={peer}" for number, peer in enumerate(peers))
        self.processes = [
            self.spawn([*prefix, self.tools / "usr/bin/etcd", "--name", f"n{number}", "--initial-cluster", members,
                        "--listen-client-urls", f"http://{client}", "--advertise-client-urls", f"http://{client}",
                        "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, *OPTIONS],
                       directory / f"n{number}.log", cwd=directory, env=GO_ENVIRONMENT)
            for number, (prefix, client, peer) in enumerate(zip(self.prefixes, self.clients, peers))]
        self.leader = cluster.wait_for(self.find_leader, 30, "etcd's leader")
        self.version = self.post(self.leader, "/v3/maintenance/status", {})["version"]

    def post(self, client: str, path: str, body: dict[str, Any]) -> Any:
        with urllib.request.urlopen(f"http://{client}{path}", json.dumps(body).encode(), timeout=10) as response:
            return json.load(response)

    def find_leader(self) -> str | None:
        """Returns the leader's address for clients, or None unless a member that responds is the leader."""
        for client in self.clients:
            try:
                status = self.post(client, "/v3/maintenance/status", {})
            except OSError:
                continue
            if status.get("leader") and status["leader"] == status["header"]["member_id"]:
                return client
        return None

    def write(self, shape: Shape, seconds: int) -> Result:
        """Sends all of a connection's writes in flight as one transaction. The rate counts puts."""
        directory = self.make_directory()
        method, message = encode_request(shape.in_flight)
        (directory / "request").write_bytes(message)
        run(self.tools / "usr/bin/h2load", "--duration", WARM_UP_S + seconds, "--clients", shape.connections,
            "--data", "request", "--header", "content-type: application/grpc", "--header", "te: trailers",
            "--log-file", "log", f"http://{self.leader}/etcdserverpb.KV/{method}", cwd=directory)
        rows = [map(int, line.split()) for line in (directory / "log").read_text().splitlines()]
        requests = [((start_us + latency_us) / 1e6, latency_us / 1000) for start_us, _, latency_us in rows]
        found = self.post(self.leader, "/v3/kv/range", {"key": base64.b64encode(KEY).decode()}).get("kvs")
        check_stored(int(found[0]["version"]) if found else 0, len(requests))
        begun = min((end - latency_ms / 1000 for end, latency_ms in requests), default=0) + WARM_UP_S
        result = summarize(requests, begun, begun + seconds)
        return dataclasses.replace(result, per_second=result.per_second * shape.in_flight)
