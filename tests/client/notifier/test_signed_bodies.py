#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the notifier checks the hash in a staff token against the exact body."""
import contextlib
import http.client
import json
import pathlib
import socket
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "gateway"))

from test_contacts import SHOWN, TownCase  # noqa: E402


def compact(value):
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False).encode()


class SigningCase(TownCase):
    def send(self, path, body):
        """Posts the exact bytes BODY as the administrator."""
        headers = self.administrator.authorize("POST", path, body=body)

        def attempt():
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.town.port, timeout=60)) as link:
                link.request("POST", path, body, headers | {"Content-Type": "application/json"})
                response = link.getresponse()
                return response.status != 503 and (response.status, json.load(response))

        return self.town.wait_for(attempt)


class SignedBodies(SigningCase):
    def test_a_signed_body_may_have_any_layout(self):
        indented = json.dumps(SHOWN, indent="\t").encode()
        for body, empty in ((compact(SHOWN), b"{}"), (indented, b"{ }\n"),
                            (b"\r \n " + indented.replace(b"\n", b"\r\n") + b"\r", b"\n{\r\r\n}")):
            with self.subTest(body):
                family = self.join()
                self.assertEqual(self.send(f"{family.path}/contact", body)[0], 200)
                self.assertEqual(self.send(f"{family.path}/look", empty), (200, SHOWN))

    def test_a_signed_body_may_have_15000_bytes(self):
        rows = compact({"contacts": [SHOWN | {"application": self.join().number}] * 20})
        self.assertEqual([self.send("/api/v1/territories/1/contacts", rows.ljust(size))[0] for size in (15000, 16300)],
                         [200, 400])

    def test_a_body_cannot_replace_the_envelope(self):
        family, other = self.join(), self.join()
        body = compact(SHOWN | {"application": other.number})
        self.assertEqual(self.send(f"{family.path}/contact", body)[0], 400)
        self.assertEqual([self.look(self.clerk, each)[0] for each in (family, other)], [404, 404])

    def test_a_signed_form_unsubscribes(self):
        path = f"{self.join().path}/unsubscribe?token={'1' * 32}"
        self.assertEqual(self.send(path, b"List-Unsubscribe=One-Click")[0], 200)

    def ask(self, line):
        with socket.socket(socket.AF_UNIX) as link:
            link.connect(str(self.town.directory / "messages.socket"))
            link.sendall(line + b"\n")
            return json.loads(link.makefile().readline()).get("problem")

    def test_only_the_signed_body_is_stored(self):
        family, body, extra = self.join(), SHOWN | {"phone": "+77010000001"}, {"unsigned": 1}
        self.post(family, "/contact", SHOWN)
        token = self.clerk.authorize("POST", f"{family.path}/contact", body=compact(body))["Authorization"].split()[1]
        envelope = {"do": "contact", "application": family.number, "index": 0, "code": "", "staff": token, "query": ""}
        for request in (envelope | body | {"name": "Altered"}, envelope | body | extra, extra | envelope | body,
                        {"do": "contact"} | extra | envelope | body, envelope):
            self.assertEqual(self.ask(compact(request)), "unauthorized", request)
        self.assertEqual(self.look(self.clerk, family), (200, SHOWN))
        self.assertIsNone(self.ask(compact(envelope | body)))
        self.assertEqual(self.look(self.clerk, family), (200, body))

    def test_a_token_without_the_hash_stores_nothing(self) -> None:
        family = self.join()
        token = self.clerk.authorize("POST", f"{family.path}/contact")["Authorization"].split()[1]
        envelope = {"do": "contact", "application": family.number, "index": 0, "code": "", "staff": token, "query": ""}
        self.assertEqual(self.ask(compact(envelope | SHOWN)), "unauthorized")
        self.assertEqual(self.look(self.clerk, family)[0], 404)


if __name__ == "__main__":
    unittest.main()
