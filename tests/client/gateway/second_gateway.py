# SPDX-License-Identifier: Apache-2.0
"""A second gateway of a test town, whose mirror can be made to lag."""
from __future__ import annotations

import contextlib
import copy
import socket
import threading
import typing
from collections.abc import Iterator

import portal

AnyTown = typing.TypeVar("AnyTown", bound=portal.Town)


class Relay:
    """Relays connections to a node, and can hold back the entries that the node sends to a mirror."""

    def __init__(self, endpoint: str) -> None:
        host, port = endpoint.rsplit(":", 1)
        self.node = host, int(port)
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.received: dict[socket.socket, int] = {}
        self.exempt: set[socket.socket] = set()
        self.is_open = threading.Event()
        self.is_open.set()
        self.may_answer = threading.Event()
        self.may_answer.set()
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client = self.listener.accept()[0]
                try:
                    node = socket.create_connection(self.node)
                except ConnectionRefusedError:  # The node is restarting.
                    client.close()
                    continue
                self.received[client] = 0
                for pair in (client, node), (node, client):
                    threading.Thread(target=self.copy, args=pair, daemon=True).start()

    def copy(self, source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError), target:
            while data := source.recv(65536):
                if target in self.received and target not in self.exempt:
                    self.received[target] += len(data)
                    self.is_open.wait()
                if target in self.received:
                    self.may_answer.wait()
                target.sendall(data)

    @contextlib.contextmanager
    def holding_mirror(self) -> Iterator[None]:
        """The mirror has downloaded the ledger, so its connection has received the most. It may also reconnect."""
        self.exempt = set(self.received) - {max(self.received, key=self.received.__getitem__)}
        self.is_open.clear()
        try:
            yield
        finally:
            self.is_open.set()

    @contextlib.contextmanager
    def holding_answers(self) -> Iterator[None]:
        """Holds back everything that the node sends."""
        self.may_answer.clear()
        try:
            yield
        finally:
            self.may_answer.set()


@contextlib.contextmanager
def start(town: AnyTown, name: str = "second") -> Iterator[tuple[AnyTown, Relay]]:
    """Yields the town as the clients of another gateway see it, and that gateway's relay to the only node."""
    second, relay = copy.copy(town), Relay(town.nodes.endpoints)
    second.port = portal.cluster.free_ports(1)[0]
    second.start(name, "--listen", f"127.0.0.1:{second.port}", "--endpoints", relay.endpoint,
                 "--key", town.directory / "gateway/kezek/key", "--data", town.directory / f"second-{second.port}",
                 *town.options)
    try:
        second.wait_for(lambda: second.state() == b"ready\n")
        yield second, relay
    finally:
        second.stop(name)
        relay.listener.close()
