#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""nginx as Debian ships it, with what the operator's guide changes and ops/nginx/kezek.conf, in front of a gateway."""
import concurrent.futures
import contextlib
import gzip
import http.client
import json
import os
import pathlib
import re
import shutil
import socket
import ssl
import subprocess
import sys
import unittest

import portal
import test_events

NGINX = shutil.which("nginx", path="/usr/sbin:/usr/bin")
ROOT = pathlib.Path(__file__).resolve().parents[3]
CONFIGURATION = ROOT / "ops/nginx/kezek.conf"
GUIDE = ROOT / "docs/operating/gateway.md"
PAGES = int(os.environ.get("KEZEK_OPEN_PAGES", "400"))


class Nginx(unittest.TestCase):
    def configure(self, directory: pathlib.Path) -> pathlib.Path:
        """Debian's own configuration, and what the operator's guide types to change it. Returns: the main file."""
        debian = directory / "etc"
        shutil.copytree("/etc/nginx", debian, ignore=shutil.ignore_patterns("sites-enabled", "modules-enabled"))
        for folder in "sites-enabled", "modules-enabled":
            (debian / folder).mkdir()
        for line in re.findall(r"^(?:sudo (?:cp|sed)|echo) .*/etc/nginx/.*$", GUIDE.read_text(), re.MULTILINE):
            line = line.removesuffix(" &&").replace("sudo ", "").replace("/usr/share/doc/kezek/nginx", str(directory))
            line = line.replace("$domain", "kezek.example")
            subprocess.run(line.replace("/etc/nginx", str(debian)), shell=True, check=True, stdout=subprocess.DEVNULL)
        main = debian / "nginx.conf"
        temporary = "".join(f"{name}_temp_path {directory};\n" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        text = main.read_text().replace("/etc/nginx", str(debian)).replace("/var/log/nginx", str(directory))
        text = text.replace("/run/nginx.pid", f"{directory}/pid").replace("user www-data;", "").replace("http {", "http {\n" + temporary)
        main.write_text(text.replace("worker_processes auto;", "worker_processes 1;"))  # however many cores there are
        return main

    def start(self, town: portal.Town) -> None:
        directory = town.directory / "nginx"
        directory.mkdir()
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                        "/CN=kezek.example", "-keyout", directory / "key.pem", "-out", directory / "certificate.pem"],
                       check=True, capture_output=True)
        self.plain, self.port = portal.cluster.free_ports(2)
        text = CONFIGURATION.read_text()
        for old, new in (("127.0.0.1:8080", f"127.0.0.1:{town.port}"), ("/etc/ssl/kezek", str(directory)),
                         ("listen 80;", f"listen 127.0.0.1:{self.plain};"), ("    listen [::]:80;\n", ""),
                         ("listen 443 ", f"listen 127.0.0.1:{self.port} "), ("    listen [::]:443 ssl http2 backlog=4096;\n", "")):
            self.assertIn(old, text)
            text = text.replace(old, new)
        (directory / "kezek.conf").write_text(text)
        command = [NGINX, "-c", self.configure(directory), "-g", "daemon off;"]
        checked = subprocess.run([*command, "-t"], capture_output=True, text=True)
        self.assertEqual(checked.returncode, 0, checked.stderr)
        town.processes["nginx"] = subprocess.Popen(command, stderr=subprocess.DEVNULL)
        town.wait_for(lambda: not portal.cluster.is_free(self.port))

    def ask(self, method: str, path: str, body: str | None = None, **headers: str) -> tuple[http.client.HTTPResponse, bytes]:
        context = ssl._create_unverified_context()
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, context=context, timeout=60)
        try:
            connection.request(method, path, body, {name.replace("_", "-"): value for name, value in headers.items()})
            answer = connection.getresponse()
            return answer, answer.read()
        finally:
            connection.close()

    def check_open_pages(self) -> None:
        """Each holds a stream. As Debian ships it, nginx has connections for some 380 of them."""
        context = ssl._create_unverified_context()

        def open_page(_: int) -> bytes:
            page = held.enter_context(context.wrap_socket(socket.create_connection(("127.0.0.1", self.port), timeout=60)))
            page.sendall(b"GET /api/v1/events HTTP/1.1\r\nHost: kezek.example\r\n\r\n")
            return page.recv(12)

        with contextlib.ExitStack() as held, concurrent.futures.ThreadPoolExecutor(50) as pool:
            self.assertEqual(set(pool.map(open_page, range(PAGES))), {b"HTTP/1.1 200"})

    def test_the_sample_configuration_serves_the_portal(self):
        with portal.Town("2026-11-24T10:00:00+05:00", 1, 20) as town:
            self.start(town)
            body = json.dumps(test_events.QUEUE | {"iin": portal.iin(1), "secret_hash": portal.Code().hash})
            answer, text = self.ask("POST", "/api/v1/applications", body, Idempotency_Key="0123456789abcdef" * 2)
            self.assertEqual(answer.status, 201, text)
            self.assertEqual(self.ask("GET", "/metrics")[0].status, 404)

            # What a browser has is not sent again, though nginx changes the tag when it packs.
            path = "/api/v1/territories/1/kindergartens"
            answer, packed = self.ask("GET", path, Accept_Encoding="gzip")
            self.assertEqual(len(json.loads(gzip.decompress(packed))["kindergartens"]), 20)
            self.assertTrue(answer.headers["ETag"].startswith("W/"))
            self.assertEqual(self.ask("GET", path, If_None_Match=answer.headers["ETag"])[0].status, 304)

            self.check_open_pages()

            plain = http.client.HTTPConnection("127.0.0.1", self.plain, timeout=60)
            plain.request("GET", "/kk/", headers={"Host": "kezek.example"})
            self.assertEqual(plain.getresponse().headers["Location"], "https://kezek.example/kk/")


if __name__ == "__main__":
    if NGINX is None:
        print("nginx is not installed")
        sys.exit(77)
    unittest.main()
