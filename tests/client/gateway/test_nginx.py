#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""nginx as Debian ships it, with what the operator's guide changes and ops/nginx/kezek.conf, in front of a gateway."""
import concurrent.futures
import contextlib
import gzip
import http.client
import json
import os
import socket
import ssl
import sys
import unittest

import nginx
import portal
import test_events

PAGES = int(os.environ.get("KEZEK_OPEN_PAGES", "400"))


class Nginx(unittest.TestCase):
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
            self.plain, self.port = nginx.start(town)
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
    if nginx.NGINX is None:
        print("nginx is not installed")
        sys.exit(77)
    unittest.main()
