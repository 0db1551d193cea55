#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that every operation in openapi.json rejects incomplete and unauthorized requests without harm."""
import itertools
import os
import re
import unittest
import unittest.mock

import contract
import device
import portal

# A response frees its request. With these settings glibc overwrites freed memory, so that a handler which reads the
# request afterwards also fails in a build without the address sanitizer.
POISON_FREED_MEMORY = {"GLIBC_TUNABLES": "glibc.malloc.tcache_count=0:glibc.malloc.perturb=1"}
PARAMETERS = {"year": "2022", "kind": "ordinary", "key": "00" * 16, "lang": "en"}
STAFF_ONLY = [("GET", "/api/v1/staff"), ("GET", "/api/v1/actors"), ("GET", "/api/v1/kindergartens/1"),
              ("POST", "/api/v1/kindergartens/1/search"), ("POST", "/api/v1/applications/search")]


def operations(number):
    """Yields the method and the path of each operation, with this number for every numeric parameter."""
    for template, methods in contract.DESCRIBED["paths"].items():
        path = re.sub(r"\{(\w+)\}", lambda name: PARAMETERS.get(name[1], str(number)), template)
        if path != "/api/v1/events":  # The response is an endless stream.
            yield from ((method.upper(), path) for method in methods)


class Rejections(unittest.TestCase):
    def setUp(self):
        self.enterContext(unittest.mock.patch.dict(os.environ, POISON_FREED_MEMORY))
        self.town = self.enterContext(portal.Town("2026-11-16T10:00:00+05:00"))

    def test_operations_for_staff_reject_a_request_without_a_signature(self):
        for method, path in STAFF_ONLY:
            body = {"iin": portal.iin(1)} if method == "POST" else None
            self.assertEqual(self.town.ask(method, path, body)[0], 401, path)
        self.assertEqual(self.town.state(), b"ready\n")

    def test_no_operation_accepts_an_empty_command(self):
        clerk, stranger = device.Device(20), device.Device(21)
        self.town.kezek("actor", "set", 20, "--role", "clerk", "--territory", 1, "--key-hash", clerk.key_hash)
        family = {"Authorization": f"Receipt {portal.Code().digits}"}
        for method, path in itertools.chain(operations(1), operations(999)):
            body = {} if method == "POST" else None
            for headers in {}, family, *(key.authorize(method, path, body=body) for key in (stranger, clerk)):
                # ask() also checks that openapi.json describes the response.
                status = self.town.ask(method, path, body, headers)[0]
                if method == "POST":
                    self.assertGreaterEqual(status, 400, path)
        self.assertEqual(self.town.state(), b"ready\n")


if __name__ == "__main__":
    unittest.main()
