# SPDX-License-Identifier: Apache-2.0
"""A throwaway certificate, which all servers and clients of the compared systems present and trust."""
from __future__ import annotations

import pathlib
import socket
import ssl
import subprocess


class Certificate:
    """A self-signed certificate for 127.0.0.1."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.path, self.key = directory / "server.crt", directory / "server.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc",
                        "-subj", "/CN=bench", "-addext", "subjectAltName=IP:127.0.0.1", "-out", self.path,
                        "-keyout", self.key], check=True, capture_output=True)
        self.context = ssl.create_default_context(cafile=self.path)
        self.context.load_cert_chain(self.path, self.key)

    def connect(self, port: int) -> ssl.SSLSocket:
        """Raises OSError unless the server starts with a handshake, and RuntimeError unless it is TLS 1.3."""
        connection = self.context.wrap_socket(socket.create_connection(("127.0.0.1", port), timeout=2),
                                              server_hostname="127.0.0.1")
        if (version := connection.version()) != "TLSv1.3":
            connection.close()
            raise RuntimeError(f"port {port} uses {version}, not TLSv1.3; omit this server from --peers")
        return connection
