# SPDX-License-Identifier: Apache-2.0
"""The world around a town's machines: a name server, an ACME certificate authority, a mail server and a visitor.

    with machines.Machines(1) as town, Outside(town) as outside:
        outside.point("kezek.test", town[1].address)
        town[1].run(f"sudo certbot certonly --server {outside.acme_url} --domain kezek.test …")
        status, headers, body = outside.https("kezek.test", "/api/v1/territories")
        outside.mail.login = "kezek:secret"      # smtp://mail.test, on port 25 or 587, now requires this login
        outside.mail.stop(); outside.mail.start()
        outside.mails[0]["Subject"]              # email.message.EmailMessage, in the order of arrival

All of it listens on 10.0.0.254 in the test's own network namespace. The certificate authority is Debian's pebble, which
validates HTTP-01 challenges on port 80. Every machine, including those added later, trusts pebble's root and the
certificate of acme.test, mail.test and witness.test. `directory` holds the logs of pebble and the name server.
The push services' names lead to a mock that only completes TLS handshakes. `tunnels` lists the hosts that were asked of
the HTTP proxy at `proxy`.
"""
from __future__ import annotations

import contextlib
import http.client
import http.server
import json
import os
import select
import shutil
import socket
import socketserver
import ssl
import subprocess
import threading

import cluster
import machines
from attack import Skip
from machines import OUTSIDE
from mail_sink import MailSink

ACME_PORT, ACME_MANAGEMENT_PORT, DNS_MANAGEMENT_PORT = 14000, 15000, 8055
PROXY_PORT = 3128
PUSH_HOSTS = ("fcm.googleapis.com", "jmt17.google.com", "updates.push.services.mozilla.com", "web.push.apple.com")
NEW_CERTIFICATE = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((OUTSIDE, port)) == 0


class Handshake(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        with contextlib.suppress(OSError), self.server.outside.tls.wrap_socket(self.request, True) as secure:
            secure.recv(1)


class Tunnel(http.server.BaseHTTPRequestHandler):
    def do_CONNECT(self) -> None:
        host, _, port = self.path.rpartition(":")
        self.server.outside.tunnels.append(host)
        with contextlib.suppress(OSError), socket.create_connection((OUTSIDE, int(port))) as target:
            self.send_response_only(200)
            self.end_headers()
            ends = {target: self.connection, self.connection: target}
            while chunk := (ready := select.select(list(ends), [], [])[0][0]).recv(65536):
                ends[ready].sendall(chunk)


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True


class Outside:
    proxy = f"{OUTSIDE}:{PROXY_PORT}"
    acme_url = f"https://acme.test:{ACME_PORT}/dir"

    def __init__(self, town: machines.Machines):
        if shutil.which("pebble") is None:
            raise Skip("needs pebble (ops/setup long)")
        self.town = town
        self.directory = town.directory / "outside"
        self.directory.mkdir()
        self.addresses: dict[str, str] = {}
        self.processes: list[subprocess.Popen] = []
        self.make_certificates()
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.directory / "server.pem", self.directory / "server.key")
        self.tls = tls
        self.tunnels: list[str] = []
        self.servers: list[Server] = []
        self.mail = MailSink(OUTSIDE, tls)
        self.mails = self.mail.messages

    def __enter__(self) -> "Outside":
        try:
            self.start_name_server()
            self.start_pebble()
            self.mail.start()
            for port, handler in ((443, Handshake), (PROXY_PORT, Tunnel)):
                self.servers.append(server := Server((OUTSIDE, port), handler))
                server.outside = self
                threading.Thread(target=server.serve_forever, daemon=True).start()
            self.town.prepare_each(self.install_roots)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_) -> None:
        self.mail.stop()
        for server in self.servers:
            server.shutdown()
            server.server_close()
        for process in self.processes:
            process.kill()
            process.wait()

    def point(self, name: str, address: str | None, *more: str) -> None:
        """Makes NAME resolve to ADDRESS and MORE, or to nothing. https() uses ADDRESS."""
        self.manage_names("/clear-a", {"host": name})
        self.addresses.pop(name, None)
        if address is not None:
            self.manage_names("/add-a", {"host": name, "addresses": [address, *more]})
            self.addresses[name] = address

    def https(self, name: str, path: str, method: str = "GET", body: bytes | str | None = None,
              headers: dict[str, str] | None = None) -> tuple[int, http.client.HTTPMessage, bytes]:
        """Sends one request to NAME, which must have a certificate from pebble. Returns status, headers and body."""
        return self.request(name, 443, "pebble.crt", method, path, body, headers or {})

    def request(self, name: str, port: int, root: str, method: str, path: str, body: bytes | str | None,
                headers: dict[str, str]) -> tuple[int, http.client.HTTPMessage, bytes]:
        tls = ssl.create_default_context(cafile=self.directory / root)
        connection = http.client.HTTPSConnection(name, port, context=tls)
        with socket.create_connection((self.addresses[name], port), cluster.PATIENCE_S) as plain:
            with tls.wrap_socket(plain, server_hostname=name) as connection.sock:
                connection.request(method, path, body.encode() if isinstance(body, str) else body, headers)
                response = connection.getresponse()
                return response.status, response.headers, response.read()

    def make_certificates(self) -> None:
        authority = ["-subj", "/CN=Test CA", "-keyout", "test.key", "-out", "test.crt",
                     "-addext", "keyUsage=critical,keyCertSign"]
        names = ",".join(f"DNS:{name}" for name in ("mail.test", "acme.test", "witness.test", *PUSH_HOSTS))
        server = ["-subj", "/CN=mail.test", "-keyout", "server.key", "-out", "server.pem", "-CA", "test.crt",
                  "-CAkey", "test.key", "-addext", f"subjectAltName={names}",
                  "-addext", "basicConstraints=CA:FALSE"]
        for options in (authority, server):
            subprocess.run(NEW_CERTIFICATE + options, cwd=self.directory, check=True, capture_output=True)

    def spawn(self, command: list[str], port: int, **environment: str) -> None:
        with (self.directory / f"{command[0]}.log").open("w") as log:
            self.processes.append(subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command], cwd=self.directory,
                                                   stdout=log, stderr=log, env={**os.environ, **environment}))
        cluster.wait_for(lambda: is_listening(port), what=f"{command[0]} to listen")

    def start_name_server(self) -> None:
        unused = [f"-{option}=" for option in ("defaultIPv4", "defaultIPv6", "http01", "https01", "tlsalpn01")]
        self.spawn(["pebble-challtestsrv", f"-dns01={OUTSIDE}:53", f"-management={OUTSIDE}:{DNS_MANAGEMENT_PORT}",
                    *unused], DNS_MANAGEMENT_PORT)
        for name in ("acme.test", "mail.test", *PUSH_HOSTS):
            self.point(name, OUTSIDE)

    def manage_names(self, path: str, request: dict) -> None:
        connection = http.client.HTTPConnection(OUTSIDE, DNS_MANAGEMENT_PORT, timeout=cluster.PATIENCE_S)
        connection.request("POST", path, json.dumps(request))
        assert connection.getresponse().status == 200, f"the name server refused {path} {request}"
        connection.close()

    def start_pebble(self) -> None:
        (self.directory / "pebble.json").write_text(json.dumps({"pebble": {
            "listenAddress": f"{OUTSIDE}:{ACME_PORT}", "managementListenAddress": f"{OUTSIDE}:{ACME_MANAGEMENT_PORT}",
            "certificate": "server.pem", "privateKey": "server.key", "httpPort": 80, "tlsPort": 443,
            "certificateValidityPeriod": 90 * 24 * 3600}}))
        self.spawn(["pebble", "-config", "pebble.json", "-dnsserver", f"{OUTSIDE}:53"], ACME_MANAGEMENT_PORT,
                   PEBBLE_VA_NOSLEEP="1", PEBBLE_WFE_NONCEREJECT="0", PEBBLE_AUTHZREUSE="0")
        _, _, root = self.request("acme.test", ACME_MANAGEMENT_PORT, "test.crt", "GET", "/roots/0", None, {})
        (self.directory / "pebble.crt").write_bytes(root)

    def install_roots(self, machine: machines.Machine) -> None:
        for name in ("test.crt", "pebble.crt"):
            shutil.copy(self.directory / name, machine.root / "usr/local/share/ca-certificates")
        machine.run("sudo update-ca-certificates")
