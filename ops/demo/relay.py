# SPDX-License-Identifier: Apache-2.0
"""A TCP relay that makes the demonstration's gateway reachable through a container's published port.

In a demonstration every visitor can become an administrator, so `kezek-gateway --demo` listens only on loopback. A
container's published port does not arrive on loopback. The relay bridges the two, so that the gateway needs no option
that could also expose a real town.
"""

from __future__ import annotations

import contextlib
import socket
import socketserver
import threading

CHUNK_SIZE = 1 << 16


def copy(source: socket.socket, destination: socket.socket) -> None:
    """Copies one direction of a connection, and passes on its end. After an error, it ends both directions."""
    destination.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    try:
        while chunk := source.recv(CHUNK_SIZE):
            destination.sendall(chunk)
        destination.shutdown(socket.SHUT_WR)
    except OSError:
        for end in (source, destination):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)


class Relay(socketserver.ThreadingTCPServer):
    """Forwards each connection at ADDRESS to TARGET_PORT on 127.0.0.1, from its creation until `stop`."""

    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = socket.SOMAXCONN

    def __init__(self, address: tuple[str, int], target_port: int) -> None:
        super().__init__(address, socketserver.BaseRequestHandler)
        self.target = ("127.0.0.1", target_port)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request: object, _client_address: object) -> None:
        assert isinstance(request, socket.socket)
        with contextlib.suppress(ConnectionError), socket.create_connection(self.target) as gateway:
            responses = threading.Thread(target=copy, args=(gateway, request), daemon=True)
            responses.start()
            copy(request, gateway)
            responses.join()

    def stop(self) -> None:
        self.shutdown()
        self.server_close()
