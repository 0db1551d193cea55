# SPDX-License-Identifier: Apache-2.0
"""A provider's mail server for outside.py: a mock with STARTTLS and an optional login."""
from __future__ import annotations

import base64
import email.message
import email.policy
import socketserver
import ssl
import threading

PORTS = (25, 587)


class MailSink:
    """Accepts mail on ports 25 and 587 while it is started.

    `messages` lists what arrived, and `envelopes` the sender and recipient of each. If `login` is "NAME:PASSWORD", a
    client must authenticate with it, which is possible only after STARTTLS. If `only_domain` is set, the server
    refuses all other recipients.
    """

    def __init__(self, address: str, tls: ssl.SSLContext):
        self.address = address
        self.tls = tls
        self.login: str | None = None
        self.only_domain: str | None = None
        self.messages: list[email.message.EmailMessage] = []
        self.envelopes: list[tuple[str, str]] = []
        self.listeners: list[Listener] = []

    def start(self) -> None:
        self.listeners = [Listener(self, port) for port in PORTS]

    def stop(self) -> None:
        while self.listeners:
            listener = self.listeners.pop()
            listener.shutdown()
            listener.server_close()


class Listener(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True

    def __init__(self, sink: MailSink, port: int):
        self.sink, self.messages, self.envelopes = sink, sink.messages, sink.envelopes
        super().__init__((sink.address, port), Session)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()


class Session(socketserver.StreamRequestHandler):
    encrypted = authenticated = False

    def say(self, line: str) -> None:
        self.wfile.write(f"{line}\r\n".encode())

    def take(self, sender: str, receiver: str) -> None:
        self.say("354 go on")
        lines = []
        while (line := self.rfile.readline()) != b".\r\n":
            lines.append(line.removeprefix(b"."))
        self.server.envelopes.append((sender, receiver))
        self.server.messages.append(email.message_from_bytes(b"".join(lines), policy=email.policy.default))
        self.say("250 thank you")

    def handle(self) -> None:
        try:
            self.converse()
        except (ssl.SSLError, ConnectionError):
            pass  # The client refused the certificate, or went away.

    def converse(self) -> None:
        self.say("220 mail.test ESMTP")
        sender = receiver = ""
        while line := self.rfile.readline():
            word, _, rest = line.decode().strip().partition(" ")
            word = word.upper()
            if word == "EHLO":
                self.say("250-mail.test\r\n250 " + ("AUTH PLAIN" if self.encrypted else "STARTTLS"))
            elif word == "STARTTLS":
                self.start_tls()
            elif word == "AUTH" and self.encrypted:
                self.authenticate(rest.partition(" ")[2])
            elif word == "QUIT":
                return self.say("221 bye")
            elif word in ("MAIL", "RCPT", "DATA") and self.server.sink.login and not self.authenticated:
                self.say("530 5.7.0 authentication required")
            elif word == "RCPT" and not rest.endswith(f"{self.server.sink.only_domain or ''}>"):
                self.say("554 5.7.1 relay access denied")
            elif word == "DATA":
                self.take(sender, receiver)
            else:
                sender = rest if word == "MAIL" else sender
                receiver = rest.partition(":")[2].strip("<>") if word == "RCPT" else receiver
                self.say("250 ok")

    def start_tls(self) -> None:
        self.say("220 ready")
        self.request = self.server.sink.tls.wrap_socket(self.request, server_side=True)
        self.setup()
        self.encrypted = True

    def authenticate(self, response: str) -> None:
        if not response:
            self.say("334 ")
            response = self.rfile.readline().decode()
        login = ":".join(base64.b64decode(response).decode().split("\0")[1:])
        self.authenticated = self.server.sink.login in (None, login)
        self.say("235 2.7.0 accepted" if self.authenticated else "535 5.7.8 wrong name or password")
