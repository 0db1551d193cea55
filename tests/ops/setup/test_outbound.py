# SPDX-License-Identifier: Apache-2.0
"""The check of outbound connections, with a TLS server and a proxy on the loopback interface."""
import base64
import contextlib
import http.client
import os
import socket
import socketserver
import ssl
import subprocess
import threading
import time
import unittest
from collections.abc import Callable
from unittest import mock

import sandbox
from kezek_setup.base import paths, system
from kezek_setup.base.state import State
from kezek_setup.checks import certificate, outbound, survey
from kezek_setup.checks.finding import Finding
from kezek_setup.parts import certbot


class Outbound(sandbox.Sandbox):
    def setUp(self) -> None:
        super().setUp()
        pem, key = self.root / "pem", self.root / "key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=localhost",
                        "-keyout", key, "-out", pem], check=True, capture_output=True)
        self.enterContext(mock.patch.dict(os.environ, SSL_CERT_FILE=str(pem)))
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(pem, key)
        self.is_open, self.now = True, 1e9
        self.tunnels: list[str] = []
        self.port, self.proxy_port = self.serve(self.as_service), self.serve(self.as_proxy)
        self.patch(outbound, "HTTPS_PORT", self.port)
        self.patch(time, "time", lambda: self.now)
        self.configure()

    def serve(self, respond: Callable[[socket.socket], None]) -> int:
        def handle(connection: socket.socket, *_: object) -> None:
            with contextlib.suppress(OSError):
                respond(connection)

        server = self.enterContext(socketserver.TCPServer(("127.0.0.1", 0), handle))
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return server.server_address[1]

    def as_service(self, connection: socket.socket) -> None:
        if self.is_open:
            self.tls.wrap_socket(connection, server_side=True).close()

    def as_proxy(self, connection: socket.socket) -> None:
        with connection.makefile("rb") as request:
            self.tunnels.append(request.readline().decode().split()[1])
            login = http.client.parse_headers(request)["Proxy-Authorization"]
        if login != f"Basic {base64.b64encode(b'name:p@ss').decode()}":
            connection.sendall(b"HTTP/1.1 407 Login\r\n\r\n")
            return
        connection.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
        self.tls.wrap_socket(connection, server_side=True).close()

    def configure(self, password: str = "", services: str = "localhost,*.push.test") -> None:
        proxy = f"http://name:{password}@127.0.0.1:{self.proxy_port}" if password else ""
        with mock.patch.object(system, "run"):
            certbot.use_proxy(proxy)
        self.create(paths.NOTIFIER_CONFIG, f"outbound-proxy = {proxy}\npush-services = {services}\n")

    def expect(self, status: str, words: str = "", is_upkeep: bool = False) -> Finding:
        found = outbound.check_outbound(survey.Machine(State(), None, [], is_upkeep=is_upkeep))
        self.assertEqual(found.status, status, found)
        self.assertIn(words, " ".join([found.text, *found.advice]))
        return found

    def test_a_closed_firewall_is_reported_until_a_proxy_works(self) -> None:
        self.expect("ok", "connected directly to localhost; *.push.test is not checked")
        self.is_open = False
        self.expect("FIX", "sudo kezek-setup town --outbound-proxy URL")
        self.configure("p%40ss")
        self.expect("ok", f"through the proxy 127.0.0.1:{self.proxy_port}", is_upkeep=True)
        self.assertEqual(self.tunnels, [f"localhost:{self.port}"])

    def test_a_wrong_password_is_reported_but_never_shown(self) -> None:
        for password, reason in ("secret", "407"), ("secret/", "malformed"):
            self.configure(password)
            self.assertNotIn("secret", str(self.expect("FIX", reason)) + (paths.RUNTIME / "outbound.json").read_text())

    def test_a_wrong_certificate_and_a_hung_server_are_failures(self) -> None:
        self.configure(services="127.0.0.1")
        self.expect("FIX", "update-ca-certificates")
        self.patch(outbound, "HTTPS_PORT", self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1])
        self.patch(outbound, "TIMEOUT_S", 0)
        self.patch(outbound, "SOCKET_TIMEOUT_S", None)
        self.expect("FIX", "no response within")

    def test_a_certificate_is_not_judged_more_strictly_than_by_a_browser(self) -> None:
        """An office's own authority often lacks the extensions that Python requires since 3.13."""
        strict = ssl.create_default_context()
        strict.verify_flags |= ssl.VERIFY_X509_STRICT
        self.patch(ssl, "create_default_context", lambda: strict)
        authority, key, pem = self.root / "pem", self.root / "key", self.root / "issued"
        subprocess.run(["openssl", "req", "-x509", "-key", key, "-subj", "/O=Office/CN=localhost", "-CA", authority,
                        "-CAkey", key, "-out", pem], check=True, capture_output=True)
        self.tls.load_cert_chain(pem, key)
        self.assertEqual(outbound.probe(outbound.Destination("", "localhost", self.port, "")), "")
        strict.verify_flags |= ssl.VERIFY_X509_STRICT
        self.patch(certificate, "PORT", self.port)
        certificate.served_validity("127.0.0.1", "localhost")

    def test_the_authority_is_the_one_at_which_certbot_renews(self) -> None:
        self.configure("p%40ss", services="")
        self.expect("-")
        self.create(paths.NGINX_SITE, f"server_name new.test;\nssl_certificate {paths.CERTBOT}/live/a.test/full.pem;\n"
                                      "ssl_certificate_key key;")
        self.create(paths.CERTBOT / "renewal/a.test.conf", f"server = https://localhost:{self.port}/dir\n")
        self.is_open = False
        self.expect("ok", "through the proxy")
        self.configure(services="")
        self.expect("FIX", "the certificate authority cannot be reached directly")

    def test_the_upkeep_repeats_a_success_rarely_and_a_failure_soon(self) -> None:
        for delay_s, self.is_open, status in ((0, True, "ok"), (21599, False, "ok"), (1, False, "FIX"),
                                              (299, True, "FIX"), (1, True, "ok"), (-60, False, "FIX")):
            self.now += delay_s
            self.expect(status, is_upkeep=True)
        for damaged in "", "[]", '{"a": 1}', '{"a": ["b", ""]}':
            self.create(paths.RUNTIME / "outbound.json", damaged)
            self.expect("FIX", is_upkeep=True)


if __name__ == "__main__":
    unittest.main()
