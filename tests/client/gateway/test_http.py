#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Requests that are not as they should be. Each gets an answer that says what is wrong, and none is taken for another."""
import contextlib
import http.client
import json
import socket
import subprocess
import unittest

import portal

HEAD = "{} HTTP/1.1\r\nHost: a\r\n"
POST = HEAD.format("POST /api/v1/applications")
CHUNKS = POST + "Transfer-Encoding: chunked\r\n\r\n"
WRONG = {
    "two lengths": (POST + "Content-Length: 2\r\nContent-Length: 3\r\n\r\n{}x", 400),
    "two equal lengths": (POST + "Content-Length: 2\r\nContent-Length: 2\r\n\r\n{}", 400),
    "a length and chunks": (POST + "Content-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n", 400),
    "chunks of another coding": (CHUNKS.replace("chunked", "gzip, chunked") + "2\r\n{}\r\n0\r\n\r\n", 411),
    "chunks in HTTP/1.0": (CHUNKS.replace("1.1", "1.0") + "2\r\n{}\r\n0\r\n\r\n", 411),
    "a chunk with a wrong size": (CHUNKS + "1\r\n{}\r\n0\r\n\r\n", 400),
    "a header behind the chunks": (CHUNKS + "2\r\n{}\r\n0\r\nX: a\r\n\r\n", 400),
    "chunks that are too large": (CHUNKS + 3 * ("8000\r\n" + 0x8000 * " " + "\r\n") + "0\r\n\r\n", 413),
    "a length with a sign": (POST + "Content-Length: +2\r\n\r\n{}", 400),
    "no length": (POST + "\r\n", 411),
    "bare line feeds": ("GET /livez HTTP/1.1\nHost: a\n\n", 400),
    "one bare line feed": ("GET /livez HTTP/1.1\r\nHost: a\nX: b\r\n\r\n", 400),
    "a folded header": (HEAD.format("GET /livez") + "X: a\r\n b\r\n\r\n", 400),
    "a space before the colon": (HEAD.format("GET /livez") + "X : a\r\n\r\n", 400),
    "no host": ("GET /livez HTTP/1.1\r\n\r\n", 400),
    "two hosts": (HEAD.format("GET /livez") + "Host: b\r\n\r\n", 400),
    "a whole address": (HEAD.format("GET http://a/livez") + "\r\n", 400),
    "70 KB of header": (HEAD.format("GET /livez") + "X: " + 70_000 * "a" + "\r\n\r\n", 431),
    "too many headers": (HEAD.format("GET /livez") + 70 * "X: a\r\n" + "\r\n", 400),
    "a body that is too large": (POST + "Content-Length: 65537\r\n\r\n", 413),
    "an old version": ("GET /livez HTTP/2.0\r\nHost: a\r\n\r\n", 505),
    "TLS": ("\x16\x03\x01", 400),  # without a line's end
    "no HTTP": ("\x16\x03\x01\x02\x00\x01\x00\r\n\r\n", 400),
    "a zero byte": (HEAD.format("GET /li\0vez") + "\r\n", 400),
}


class Http(unittest.TestCase):
    def send(self, town: portal.Town, text: str) -> bytes:
        """Returns: all that is answered until the gateway hangs up."""
        with socket.create_connection(("127.0.0.1", town.port), timeout=60) as connection:
            connection.sendall(text.encode("latin-1"))
            answer = b""
            while data := connection.recv(65_536):
                answer += data
        return answer

    def test_a_wrong_request_is_told_what_is_wrong(self):
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            for name, (text, status) in WRONG.items():
                with self.subTest(name):
                    head, _, body = self.send(town, text).partition(b"\r\n\r\n")
                    self.assertEqual(head.split(b" ")[1], str(status).encode())
                    self.assertIn(b"Connection: close", head)
                    self.assertTrue(json.loads(body)["detail"])
            self.check_calls(town)
            self.check_metrics(town)
            two = HEAD.format("GET /livez") + "\r\n" + HEAD.format("GET /readyz") + "Connection: close\r\n\r\n"
            self.assertEqual(self.send(town, two).count(b"HTTP/1.1 200"), 2)
            self.check_early(town)
            self.check_port(town)
            self.check_rare(town)
            self.check_ipv4_at_an_ipv6_socket(town)

    def test_a_detail_that_cuts_a_letter_is_not_lost(self):
        """The JSON parser quotes the body up to the first byte after the backslash."""
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            body = '{"a": "\\қ"}'.encode().decode("latin-1")
            head = HEAD.format("POST /api/v1/applications") + "Content-Type: application/json\r\nConnection: close\r\n"
            answer = self.send(town, f"{head}Idempotency-Key: {'a' * 32}\r\nContent-Length: {len(body)}\r\n\r\n{body}")
            self.assertIn("invalid escape", json.loads(answer.partition(b"\r\n\r\n")[2]).get("detail", ""))

    def test_each_request_of_a_connection_gets_its_own_route(self):
        """The route is found when a request arrives, and must still be the right one when its turn comes."""
        expected = [("GET /livez", 200, None), ("POST /livez", 405, "GET, HEAD, OPTIONS"),
                    ("HEAD /api/v1/territories/1/kindergartens", 200, None),
                    ("GET /api/v1/territories/2/kindergartens", 404, None),
                    ("GET /api/v1/applications/9/claim", 405, "POST, OPTIONS"),
                    ("POST /api/v1/applications/9/claim", 400, None),
                    ("OPTIONS /api/v1/applications/9/decisions", 204, "GET, HEAD, POST, OPTIONS"),
                    ("GET /api/v1/territories", 200, None), ("GET /api/v1/nothing", 404, None),
                    ("POST /api/v1/application", 404, None), ("POST /api/v1/applications/", 404, None),
                    ("OPTIONS /api/v1/nothing", 404, None), ("POST /api/v1/territories", 405, "GET, HEAD, OPTIONS"),
                    ("POST /kk/", 405, "GET, HEAD, OPTIONS")]
        with portal.Town("2026-11-24T10:00:00+05:00") as town, town.connect() as connection:
            requests = (HEAD.format(line) + "Content-Length: 0\r\n\r\n" for line, _, _ in expected)
            connection.sendall("".join(requests).encode())
            responses = self.enterContext(connection.makefile("rb"))
            for line, status, allowed in expected:
                received = int(responses.readline().split()[1])
                headers = http.client.parse_headers(responses)
                responses.read(0 if line.startswith("HEAD") else int(headers.get("Content-Length", 0)))
                self.assertEqual((received, headers["Allow"]), (status, allowed), line)

    def check_port(self, town: portal.Town) -> None:
        """A second gateway does not get the port of the first, and says what to change."""
        done = subprocess.run([portal.GATEWAY, "--listen", f"127.0.0.1:{town.port}", "--endpoints", town.nodes.endpoints,
                               "--key", town.directory / "gateway/kezek/key", "--data", town.directory / "second"],
                              capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, 1)
        self.assertIn(f"cannot listen on 127.0.0.1:{town.port}: address already in use; choose another port with --listen", done.stderr)

    def check_rare(self, town: portal.Town) -> None:
        """What HTTP allows and browsers do not do."""
        answer = self.send(town, "GET /readyz HTTP/1.0\r\n\r\n")  # a proxy's health check
        self.assertTrue(answer.startswith(b"HTTP/1.1 200 "), answer)
        # An HTTP/1.0 client waits for the end of the connection, unless the response confirms keep-alive.
        paths = "/livez", "/api/v1/unknown", "/api/v1/events"
        answer = self.send(town, "".join(f"HEAD {path} HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n" for path in paths))
        headers = [line for line in answer.splitlines() if line.startswith(b"Connection:")]
        self.assertEqual(headers, [b"Connection: keep-alive"] * 2 + [b"Connection: close"])
        answer = self.send(town, HEAD.format("HEAD /api/v1/events?territory=1") + "\r\n")
        self.assertRegex(answer, rb"(?s)^HTTP/1.1 200 .*\r\nContent-Type: text/event-stream\r\n.*\r\n\r\n$")
        two = CHUNKS + '1\r\n{\r\n1;x=y\r\n}\r\n0\r\n\r\n' + HEAD.format("GET /livez") + "Connection: close\r\n\r\n"
        answer = self.send(town, two)
        self.assertIn(b"Idempotency-Key", answer)  # the body was read, and what follows is another request
        self.assertIn(b"HTTP/1.1 200", answer)
        with town.connect() as connection:
            connection.sendall((POST + "Expect: 100-Continue\r\nContent-Length: 2\r\n\r\n").encode())
            self.assertEqual(connection.recv(100), b"HTTP/1.1 100 Continue\r\n\r\n")
            connection.sendall(b"{}")
            self.assertTrue(connection.recv(100).startswith(b"HTTP/1.1 400 "))

    def check_ipv4_at_an_ipv6_socket(self, town: portal.Town) -> None:
        """`listen = [::]:8080` takes IPv4 too. A proxy on the same machine is known there as such: it may have more than 256
        connections."""
        port = portal.cluster.free_ports(1)[0]
        town.start("mapped", "--listen", f"[::ffff:127.0.0.1]:{port}", "--endpoints", town.nodes.endpoints,
                   "--key", town.directory / "gateway/kezek/key", "--data", town.directory / "third")
        town.wait_for(lambda: not portal.cluster.is_free(port))
        with contextlib.ExitStack() as held:
            for _ in range(300):
                connection = held.enter_context(socket.create_connection(("127.0.0.1", port), timeout=60))
                connection.sendall((HEAD.format("GET /livez") + "\r\n").encode())
                self.assertTrue(connection.recv(100).startswith(b"HTTP/1.1 200 "))

    def check_early(self, town: portal.Town) -> None:
        """What comes while a request waits is answered behind it, and who sends no more still gets the answer."""
        next_index = int(town.ask("GET", "/api/v1/config")[1]["Kezek-Index"]) + 1
        waiting = (HEAD.format("GET /api/v1/config") + f"Kezek-Index: {next_index}\r\n\r\n").encode()
        with town.connect() as one, town.connect() as two:
            for connection, later in (one, b""), (two, (HEAD.format("GET /livez") + "\r\n").encode()):
                connection.sendall(waiting)
                town.get("/livez")  # meanwhile the gateway has read it
                connection.sendall(later)
                connection.shutdown(socket.SHUT_WR)
            town.get("/livez")
            town.write("kindergarten", "set", 9, "--territory", 1, "--name", "№ 9", "--open", "true")
            self.assertEqual([connection.makefile("rb").read().count(b"HTTP/1.1 200") for connection in (one, two)], [1, 2])

    def check_metrics(self, town: portal.Town) -> None:
        text = town.get("/metrics")[1].decode()
        self.assertEqual(portal.cluster.check_exposition(text), [])
        self.assertIn("\nkezek_gateway_current 1\n", text)

    def check_calls(self, town: portal.Town) -> None:
        """Calls that are right as HTTP, and wrong otherwise."""
        queue = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(1), "secret_hash": "00" * 32}
        for name, value, detail in (("territory", 0, "territory: must be a territory number"),
                                    ("birth_year", "x", "birth_year: must be between 2000 and 2199"),
                                    ("kind", "odd", "kind: must be ordinary or correctional"),
                                    ("iin", "229999500016", "iin: is not a valid identity number"),
                                    ("secret_hash", "0", "secret_hash: must be 64 hexadecimal digits")):
            status, problem = town.post("/api/v1/applications", queue | {name: value})
            self.assertEqual((status, problem["type"], problem["detail"]), (400, "invalid", detail))
        self.assertEqual(town.post("/api/v1/applications", queue | {"territory": 9})[1]["type"], "unknown_territory")
        for path, status in (("/api/v1/nothing", 404), ("/api/v1/applications/0", 404), ("/api/v1/applications/99", 404),
                             ("/api/v1/bulletins", 400), ("/api/v1/bulletins?territory=9", 404), ("/tile/0/1", 404),
                             ("/api/v1/queues/1/2022/odd", 404), ("/api/v1/queues/1/2022/ordinary?first=0", 400),
                             ("/api/v1/requests/xy", 400), ("/api/v1/applications/99/claim", 405), ("/tile/entries/000", 401)):
            with self.subTest(path):
                answered, problem = town.get(path)
                self.assertEqual((answered, bool(problem["title"]), bool(problem["detail"])), (status, True, True))


if __name__ == "__main__":
    unittest.main()
