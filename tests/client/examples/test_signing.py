#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Sends a gateway what the examples in other languages produce: test_signing.py javascript|php|java."""
import json
import secrets
import shutil
import sys
import unittest

from local_server import Request, forward
from sandbox import ROOT, SKIPPED, Sandbox, iin, output_of, run

RUNTIME, FILE = {"javascript": ("node", "signing.mjs"), "php": ("php", "signing.php"),
                 "java": ("java", "Signing.java")}[sys.argv[1]]
EXAMPLE = RUNTIME, ROOT / "client/examples/http" / FILE


def produce(*words):
    return json.loads(output_of(*EXAMPLE, *words))


class Signing(unittest.TestCase):
    def send(self, path, headers, body=None):
        reply = forward(Request("POST" if body else "GET", path, headers, body and body.encode()), self.town.port)
        self.assertLess(reply.status, 300, reply.body)
        return json.loads(reply.body)

    def test_the_gateway_accepts_its_code_its_tokens_and_its_record(self):
        self.town = self.enterContext(Sandbox())
        family, request_id = produce("code"), secrets.token_hex(16)
        body = json.dumps({"territory": 1, "birth_year": 2021, "kind": "ordinary", "iin": iin(1),
                           "secret_hash": family["secret_hash"]})
        token = produce("token", self.town.directory / "company.key", "POST", "/api/v1/applications", body)
        entered = self.send("/api/v1/applications", {"Kezek-Partner": token, "Idempotency-Key": request_id}, body)
        path = f"/api/v1/applications/{entered['application']}"
        self.assertIn("family", self.send(path, {"Authorization": f"Receipt {family['code']}"}))

        key, request_id = self.town.directory / "kindergarten.key", secrets.token_hex(16)
        staff = self.send("/api/v1/staff", {"Authorization": f"Staff {produce('token', key, 'GET', '/api/v1/staff')}"})
        words = "vacancy", key, staff["cluster"], staff["clock"], request_id, staff["actors"][0]["number"], 1
        own = self.send("/api/v1/vacancies", {"Idempotency-Key": request_id}, json.dumps(produce(*words, 2021, 7)))
        self.assertIn((2021, 7), [(places["birth_year"], places["free"]) for places in own["places"]])
        for year, places in (2021, "1O"), (2**16 + 2021, 1), (2021, 2**32 + 1):
            self.assertNotEqual(run(*EXAMPLE, *words, year, places).returncode, 0, (year, places))


if __name__ == "__main__":
    if shutil.which("javac" if RUNTIME == "java" else RUNTIME) is None:
        print(f"skipped: {sys.argv[1]} is not installed")
        sys.exit(SKIPPED)
    unittest.main(argv=sys.argv[:1], verbosity=2)
