# SPDX-License-Identifier: Apache-2.0
"""A mail server, a push service and a proxy on loopback, which keep what they get."""
from __future__ import annotations

import contextlib
import http.server
import pathlib
import select
import socket
import ssl
import subprocess
import threading

from mail_server import MailServer  # noqa: F401


class PushService(http.server.ThreadingHTTPServer):
    """Takes every message, and answers with `status`."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, directory: pathlib.Path) -> None:
        self.requests: list[tuple[str, dict[str, str], bytes]] = []
        self.status = 201
        self.retry_after: str | None = None
        self.may_answer = threading.Event()
        self.may_answer.set()
        super().__init__(("127.0.0.1", 0), PushRequest)
        self.certificate = directory / "push.pem"
        key = directory / "push.key"
        if not key.exists():
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                            "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost", "-keyout", key,
                            "-out", self.certificate], check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, key)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *_: object) -> None:
        """A client may close its connection before the answer."""

    @property
    def host(self) -> str:
        return f"localhost:{self.server_address[1]}"


class PushRequest(http.server.BaseHTTPRequestHandler):
    server: PushService
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.requests.append((self.path, dict(self.headers), body))
        self.server.may_answer.wait()
        self.send_response(self.server.status)
        if self.server.retry_after:
            self.send_header("Retry-After", self.server.retry_after)
        self.send_header("Location", "https://localhost:1/elsewhere")
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


class Proxy(http.server.ThreadingHTTPServer):
    """Tunnels to one push service while `status` is 200, and answers 404 for any other host."""

    def __init__(self, service: PushService) -> None:
        self.service, self.status = service, 200
        self.requests: set[tuple[str, str]] = set()  # The target and the login.
        super().__init__(("127.0.0.1", 0), ProxyRequest)
        threading.Thread(target=self.serve_forever, daemon=True).start()


class ProxyRequest(http.server.BaseHTTPRequestHandler):
    server: Proxy

    def do_CONNECT(self) -> None:
        self.server.requests.add((self.path, self.headers["Proxy-Authorization"]))
        status = self.server.status if self.path == self.server.service.host else 404
        self.send_response_only(status)
        self.end_headers()
        if status != 200:
            return
        with socket.create_connection(self.server.service.server_address) as far, contextlib.suppress(OSError):
            peers = {far: self.connection, self.connection: far}
            while data := (source := select.select(list(peers), [], [])[0][0]).recv(65536):
                peers[source].sendall(data)
