# SPDX-License-Identifier: Apache-2.0
"""Host names of a test's own: the program starts again where /etc/hosts is a file that it may write.

    names.enter()                      # early; ends with 77 where there are no namespaces
    names.know({"node1": "127.0.0.1"})
    with names.silence(): …            # other names wait for a name server that says nothing
    with names.servers({"node1.test": ["127.0.0.1"]}) as servers:     # two name servers that respond
        servers.modes = [names.SILENT, names.HEALTHY]

Root is not needed where users may make namespaces. All ends with the program.
"""
from __future__ import annotations

import contextlib
import os
import pathlib
import select
import socket
import struct
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator

ENTERED = "KEZEK_TEST_NAMES"
SERVER = "127.0.0.9"
SERVERS = "127.0.53.1", "127.0.53.2"
HEALTHY, FAILING, SILENT = "healthy", "failing", "silent"
SCRIPT = f"""
touch "$1/hosts"
printf '%s\\n' "nameserver {SERVER}" "options timeout:30 attempts:5" > "$1/resolv.conf"
mount --bind "$1/hosts" /etc/hosts
mount --bind "$1/resolv.conf" /etc/resolv.conf
ip link set lo up
"""


def enter() -> None:
    """Starts this program again in namespaces of its own; returns inside."""
    if ENTERED in os.environ:
        return
    with tempfile.TemporaryDirectory(prefix="kezek-names-") as folder:
        environment = os.environ | {ENTERED: folder}
        for way in (["unshare", "--net", "--mount"], ["unshare", "--map-root-user", "--net", "--mount"]):
            inside = [*way, "sh", "-ec", SCRIPT + 'shift; exec "$@"', "sh", folder]
            if subprocess.run([*inside, "true"], capture_output=True).returncode == 0:
                sys.exit(subprocess.run([*inside, sys.executable, *sys.argv], env=environment).returncode)
    print("no namespaces with mounts here", file=sys.stderr)
    sys.exit(77)


def know(names: dict[str, str]) -> None:
    """Name → address; no others are known."""
    pathlib.Path("/etc/hosts").write_text("".join(f"{address} {name}\n" for name, address in names.items()))


@contextlib.contextmanager
def silence() -> Iterator[None]:
    """The name server takes every question and answers none: who waits for it waits for 150 s, longer than any test does.
    Outside, nobody listens there, and names fail at once."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.bind((SERVER, 53))
        yield


class Servers:
    """Two name servers. A test may change `records` (name → IPv4 addresses) and `modes` (one for each server) at any time."""

    def __init__(self, records: dict[str, list[str]]) -> None:
        self.records = records
        self.modes = [HEALTHY, HEALTHY]

    def response(self, query: bytes, mode: str) -> bytes:
        """See RFC 1035, section 4.1."""
        labels, at = [], 12
        while query[at]:
            labels.append(query[at + 1:at + 1 + query[at]].decode())
            at += 1 + query[at]
        addresses = self.records.get(".".join(labels))
        code = 2 if mode == FAILING else 3 if addresses is None else 0  # SERVFAIL, NXDOMAIN
        listed = addresses if addresses and code == 0 and query[at + 1:at + 3] == b"\0\1" else []
        answers = [struct.pack(">HHHIH", 0xC00C, 1, 1, 0, 4) + socket.inet_aton(address) for address in listed]
        return query[:2] + struct.pack(">5H", 0x8180 | code, 1, len(answers), 0, 0) + query[12:at + 5] + b"".join(answers)

    def serve(self, sockets: list[socket.socket], stop: socket.socket) -> None:
        while stop not in (readable := select.select([*sockets, stop], [], [])[0]):
            for server in readable:
                query, client = server.recvfrom(512)
                mode = self.modes[sockets.index(server)]
                if mode != SILENT:
                    server.sendto(self.response(query, mode), client)


@contextlib.contextmanager
def servers(records: dict[str, list[str]], timeout_s: int = 5) -> Iterator[Servers]:
    """Runs two name servers, and names them in /etc/resolv.conf. The resolver waits TIMEOUT_S for a silent one."""
    assert ENTERED in os.environ, "call names.enter() first"
    configuration = pathlib.Path("/etc/resolv.conf")
    before = configuration.read_text()
    running = Servers(records)
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.socket(socket.AF_INET, socket.SOCK_DGRAM)) for _ in SERVERS]
        for server, address in zip(sockets, SERVERS):
            server.bind((address, 53))
        stop, stopper = map(stack.enter_context, socket.socketpair())
        thread = threading.Thread(target=running.serve, args=(sockets, stop))
        thread.start()
        stack.callback(thread.join)
        stack.callback(stopper.close)
        stack.callback(configuration.write_text, before)
        configuration.write_text("".join(f"nameserver {address}\n" for address in SERVERS) + f"options timeout:{timeout_s}\n")
        yield running
