# SPDX-License-Identifier: Apache-2.0
"""Debian's etcd beside Kezek: fetched without being installed, three nodes on loopback, puts by h2load.

h2load speaks gRPC's bytes over HTTP/2: each request is one KV/Put of a 128-byte value under one key. That every put
was done is seen from the revision, which grows by one with each.
"""
from __future__ import annotations

import base64
import json
import os
import pathlib
import re
import shutil
import struct
import subprocess
import urllib.request
from collections.abc import Sequence

from nodes import cluster
from peer_tls import Certificate
from postgresql import Result, unpack

PACKAGES = "etcd-server|nghttp2-client|libnghttp2-14|libev4(t64)?|libjemalloc2|libjansson4|libxml2|libicu72"
KEY, VALUE = b"application", b"v" * 128
HANDSHAKE_MS = 20  # h2load's warm-up includes the handshakes, so each one extends it.


def fetch_tools(directory: pathlib.Path) -> pathlib.Path:
    return unpack(directory / "root", PACKAGES)


def put_message() -> bytes:
    """An etcdserverpb.PutRequest as a gRPC message."""
    request = b"\x0a" + bytes([len(KEY)]) + KEY + b"\x12" + struct.pack("<H", len(VALUE) & 0x7F | 0x80 | len(VALUE) >> 7 << 8) + VALUE
    return b"\x00" + struct.pack(">I", len(request)) + request


class Etcd:
    """A node for each of HOSTS. PREFIXES are put before their commands: another network namespace, say."""

    def __init__(self, tools: pathlib.Path, directory: pathlib.Path, hosts: Sequence[str] = ("127.0.0.1",) * 3,
                 prefixes: Sequence[list[str]] = ([],) * 3, tls: Certificate | None = None):
        self.tools, self.directory, self.prefixes = tools, directory, prefixes
        self.tls, self.scheme = tls, "https" if tls else "http"
        places = [f"{host}:{port}" for host, port in zip([*hosts, *hosts], cluster.free_ports(2 * len(hosts)))]
        self.clients, self.peers = places[:len(hosts)], places[len(hosts):]
        self.processes: list[subprocess.Popen] = []

    def __enter__(self) -> "Etcd":
        self.directory.mkdir(parents=True)
        (self.directory / "put").write_bytes(put_message())
        roster = ",".join(f"n{i}={self.scheme}://{peer}" for i, peer in enumerate(self.peers))
        tls = self.tls
        files = [f"--cert-file={tls.path}", f"--key-file={tls.key}", f"--peer-cert-file={tls.path}",
                 f"--peer-key-file={tls.key}", f"--peer-trusted-ca-file={tls.path}"] if tls else []
        for i, (client, peer) in enumerate(zip(self.clients, self.peers)):
            client_url, peer_url = f"{self.scheme}://{client}", f"{self.scheme}://{peer}"
            with (self.directory / f"n{i}.log").open("wb") as log:
                self.processes.append(subprocess.Popen(
                    [*self.prefixes[i], str(self.tools / "usr/bin/etcd"), "--name", f"n{i}", "--data-dir", str(self.directory / f"n{i}"),
                     "--listen-client-urls", client_url, "--advertise-client-urls", client_url,
                     "--listen-peer-urls", peer_url, "--initial-advertise-peer-urls", peer_url,
                     "--initial-cluster", roster, "--quota-backend-bytes", str(8 << 30), *files], stdout=log, stderr=log))
        self.leader = cluster.wait_for(self.find_leader, 30, "etcd's leader")
        if tls:
            for address in self.clients + self.peers:
                tls.connect(int(address.rpartition(":")[2])).close()
        return self

    def __exit__(self, *_):
        for process in self.processes:
            process.kill()
            process.wait()
        shutil.rmtree(self.directory)

    def post(self, client: str, path: str, body: dict) -> dict:
        request = urllib.request.Request(f"{self.scheme}://{client}{path}", json.dumps(body).encode())
        with urllib.request.urlopen(request, timeout=5, context=self.tls and self.tls.context) as answer:
            return json.load(answer)

    def find_leader(self) -> str | None:
        """The leader's address for clients."""
        for client in self.clients:
            try:
                status = self.post(client, "/v3/maintenance/status", {})
            except OSError:
                continue
            if status.get("leader") and status["leader"] == status["header"]["member_id"]:
                return client
        return None

    def revision(self) -> int:
        key = base64.b64encode(KEY).decode()
        return int(self.post(self.leader, "/v3/kv/range", {"key": key})["header"]["revision"])

    def run(self, clients: int, in_flight: int, seconds: int) -> Result:
        """CLIENTS connections to the leader with IN_FLIGHT puts outstanding each."""
        log = self.directory / "requests"
        log.unlink(missing_ok=True)
        before = self.revision()
        environment = {**os.environ, "LD_LIBRARY_PATH": str(self.tools / "usr/lib/x86_64-linux-gnu")}
        warm_up_ms = 1000 + (clients * HANDSHAKE_MS if self.tls else 0)
        output = subprocess.run(
            [str(self.tools / "usr/bin/h2load"), "-D", str(seconds), "--warm-up-time", f"{warm_up_ms}ms",
             "-c", str(clients), "-m", str(in_flight), "-t", "1",
             "-d", str(self.directory / "put"), "-H", "content-type: application/grpc", "-H", "te: trailers",
             f"--log-file={log}", f"{self.scheme}://{self.leader}/etcdserverpb.KV/Put"],
            env=environment, check=True, capture_output=True, text=True).stdout
        if self.tls and not re.search(r"time for connect: +0us +0us ", output):  # It omits those of the warm-up.
            raise RuntimeError(f"etcd's handshakes outlasted the warm-up; use fewer --clients:\n{output}")
        done = int(re.search(r"(\d+) succeeded", output)[1])
        elapsed = sorted(int(line.split("\t")[2]) for line in log.read_text().splitlines())
        if done == 0 or self.revision() - before < done:
            raise RuntimeError(f"etcd did not do all puts:\n{output}")
        return Result(done / seconds, elapsed[len(elapsed) // 2] / 1000, elapsed[len(elapsed) * 99 // 100] / 1000)
