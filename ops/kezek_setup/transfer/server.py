# SPDX-License-Identifier: Apache-2.0
"""The transfer server. systemd starts it without privileges for each connection, and it serves one HTTPS request:

    GET /parcel, GET /attachment, PUT /report

The header Authorization has the mailbox's token, and Kezek-Machine the client's ID. mailbox.py describes the files.
"""
import http.server
import json
import os
import re
import shutil
import signal
import socket
import ssl
import tempfile
import time
from pathlib import Path

from kezek_setup.base import files, paths
from kezek_setup.transfer import mailbox, ticket

AUTHENTICATION_TIMEOUT_S = 15
IDLE_TIMEOUT_S = 60


def publish(directory: Path, name: str, content: str, replace: bool) -> None:
    """Creates a file atomically and durably. Without REPLACE, the first of several concurrent writers wins."""
    with tempfile.NamedTemporaryFile("w", dir=directory, delete=False) as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
    try:
        if replace:
            os.replace(file.name, directory / name)
        else:
            os.link(file.name, directory / name)
    except FileExistsError:
        pass
    finally:
        Path(file.name).unlink(missing_ok=True)
    files.sync_directory(directory)


class Handler(http.server.BaseHTTPRequestHandler):
    timeout = IDLE_TIMEOUT_S

    def open_mailbox(self) -> Path | None:
        """Returns the client's mailbox, or sends the refusal and returns None."""
        token = self.headers.get("Authorization", "").removeprefix("Bearer ")
        machine = self.headers.get("Kezek-Machine", "")
        directory = paths.MAILBOXES / ticket.mailbox_of(token)
        if not re.fullmatch("[0-9a-f]{32}", machine) or not (directory / "parcel").exists():
            self.send_error(404)
            return None
        is_invitation = (directory / "expires").exists()
        if not (directory / "claim").exists():
            if is_invitation and time.time() > float((directory / "expires").read_text()):
                self.send_error(404)
                return None
            publish(directory, "claim", machine, replace=False)
        is_closed = is_invitation and (directory / "report").exists() and self.command == "GET"
        if (directory / "claim").read_text() != machine or is_closed:
            self.send_error(410)
            return None
        signal.alarm(0)
        return directory

    def do_GET(self) -> None:
        directory = self.open_mailbox()
        if directory is None:
            return
        if self.path not in ("/parcel", "/attachment") or not (directory / self.path[1:]).exists():
            self.send_error(400)
            return
        with (directory / self.path[1:]).open("rb") as file:
            self.send_response(200)
            self.send_header("Content-Length", str(os.fstat(file.fileno()).st_size))
            self.end_headers()
            shutil.copyfileobj(file, self.wfile)

    def do_PUT(self) -> None:
        directory = self.open_mailbox()
        if directory is None:
            return
        size = self.headers.get("Content-Length", "")
        if self.path != "/report" or not re.fullmatch("[0-9]{1,9}", size) or int(size) > mailbox.REPORT_SIZE_MAX:
            self.send_error(400)
            return
        report = {"machine": self.headers["Kezek-Machine"], "address": self.client_address[0].removeprefix("::ffff:"),
                  "problem": self.rfile.read(int(size)).decode(errors="replace")}
        publish(directory, "report", json.dumps(report, ensure_ascii=False), replace=True)
        self.send_response(204)
        self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        """Logs nothing, because every linked machine makes requests each minute."""


def serve(connection: socket.socket) -> None:
    signal.alarm(AUTHENTICATION_TIMEOUT_S)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.load_cert_chain(paths.MAILBOXES / mailbox.IDENTITY)
    try:
        peer = connection.getpeername()  # A client that wants only the certificate is gone after the handshake.
        with context.wrap_socket(connection, server_side=True) as secure:
            Handler(secure, peer, None)  # type: ignore[arg-type]  # It needs no server object.
    except (ssl.SSLError, ConnectionError, TimeoutError):
        pass  # The client reports its own failure, and a port scan is not worth a log message.
