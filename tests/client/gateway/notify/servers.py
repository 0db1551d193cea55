# SPDX-License-Identifier: Apache-2.0
"""A mail server and a push service on loopback, which keep what they get."""
from __future__ import annotations

import email
import email.message
import email.policy
import http.server
import pathlib
import socketserver
import ssl
import subprocess
import threading


class MailServer(socketserver.ThreadingTCPServer):
    """Takes every message, but says of the addresses in `unknown` that there are none."""

    daemon_threads = True

    def __init__(self) -> None:
        self.messages: list[email.message.EmailMessage] = []
        self.envelopes: list[tuple[str, str]] = []
        self.unknown: set[str] = set()
        super().__init__(("127.0.0.1", 0), MailSession)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    @property
    def url(self) -> str:
        return f"smtp://127.0.0.1:{self.server_address[1]}"


class MailSession(socketserver.StreamRequestHandler):
    server: MailServer

    def say(self, line: str) -> None:
        self.wfile.write(f"{line}\r\n".encode())

    def handle(self) -> None:
        self.say("220 mail.example.kz")
        sender = receiver = ""
        for line in self.rfile:
            word, _, rest = line.decode().strip().partition(" ")
            if word.upper() == "MAIL":
                sender = rest
            if word.upper() == "RCPT":
                receiver = rest.removeprefix("TO:").strip("<>")
            if word.upper() == "DATA":
                self.take(sender, receiver)
            elif word.upper() == "QUIT":
                return self.say("221 bye")
            elif word.upper() == "RCPT" and receiver in self.server.unknown:
                self.say("550 5.1.1 nobody has this address")
            else:
                self.say("250 mail.example.kz")

    def take(self, sender: str, receiver: str) -> None:
        self.say("354 go on")
        lines = []
        while (line := self.rfile.readline()) != b".\r\n":
            lines.append(line.removeprefix(b"."))
        self.server.envelopes.append((sender, receiver))
        self.server.messages.append(email.message_from_bytes(b"".join(lines), policy=email.policy.default))
        self.say("250 thank you")


class PushService(http.server.ThreadingHTTPServer):
    """Takes every message, and answers with `status`."""

    daemon_threads = True

    def __init__(self, directory: pathlib.Path) -> None:
        self.requests: list[tuple[str, dict[str, str], bytes]] = []
        self.status = 201
        super().__init__(("127.0.0.1", 0), PushRequest)
        self.certificate = directory / "push.pem"
        key = directory / "push.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                        "/CN=localhost", "-addext", "subjectAltName=DNS:localhost", "-keyout", key, "-out", self.certificate],
                       check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, key)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    @property
    def host(self) -> str:
        return f"localhost:{self.server_address[1]}"


class PushRequest(http.server.BaseHTTPRequestHandler):
    server: PushService
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.requests.append((self.path, dict(self.headers), body))
        self.send_response(self.server.status)
        self.send_header("Location", "https://localhost:1/elsewhere")
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass
