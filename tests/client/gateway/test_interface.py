#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""openapi.json is enough to write a client from it.

test_interface.py FOLDER, where npm installs what checks it.
"""
import base64
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

import contract
import portal
import route_table

HERE = pathlib.Path(__file__).resolve().parent
CALLS = [call for path in contract.DESCRIBED["paths"].values() for call in path.values()]


class Interface(unittest.TestCase):
    def test_a_linter_finds_nothing(self):
        folder = pathlib.Path(sys.argv[1])
        folder.mkdir(exist_ok=True)
        for name in "package.json", "package-lock.json":
            shutil.copy(HERE / name, folder)
        if not (folder / "node_modules/@redocly/cli/package.json").exists():
            subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"], cwd=folder,
                           check=True)
        done = subprocess.run(["node_modules/.bin/redocly", "lint", HERE.parents[2] / "client/services/gateway/openapi.json"], cwd=folder,
                              env=os.environ | {"REDOCLY_TELEMETRY": "off", "REDOCLY_SUPPRESS_UPDATE_NOTICE": "true"},
                              capture_output=True, text=True)
        said = done.stdout + done.stderr
        # The linter does not see that `lang` is one of three values, none of which is "consistency".
        self.assertIn("ambiguous paths: `/consistency/{old}/{new}` and `/{lang}/n/{n}`", said)
        self.assertIn("unsubscribe/get/responses", said)  # A redirect has no 2xx response.
        self.assertEqual((done.returncode, said.count("Warning was generated")), (0, 2), said)

    def test_the_router_and_the_description_have_the_same_routes(self):
        described = [(method.upper(), re.sub(r"\{\w+\}", "#", path))
                     for path, calls in contract.DESCRIBED["paths"].items()
                     for method, call in calls.items() if call["operationId"] != "getPage"]  # Pages have no route.
        self.assertCountEqual([(method, re.sub("[*+]", "#", path)) for method, path in route_table.routes()], described)

    def test_each_call_lists_the_refusals_of_the_router(self):
        for path, calls in contract.DESCRIBED["paths"].items():
            for method, call in calls.items():
                expected = {"400", "401", "429", "503"}
                expected |= {"404"} if "{" in path else set()
                expected |= {"413"} if method == "post" else set()
                expected |= {"403"} if any(call.get("security", [])) else set()
                self.assertEqual(expected - set(call["responses"]), set(), call["operationId"])

    def test_a_response_that_differs_from_the_description_is_detected(self):
        body = {"index": 1, "date": "2026-11-24", "position": 1, "back": 0, "forward": 0}

        def check(path="/api/v1/territories/1/joining", status=200, kind="application/json", body=body):
            contract.check("GET", path, status, kind, json.dumps(body).encode())

        check()
        changed = {"application": 1, "state": "flying", "position": 1, "index": 1}
        with self.assertRaisesRegex(AssertionError, "flying"):
            contract.check("POST", "/api/v1/applications/1/rest", 200, "application/json", json.dumps(changed).encode())
        for message, change in [("route is not described", {"path": "/api/v1/other"}),
                                ("route is not described", {"path": "/api/v1/territories/other"}),
                                ("status is not described", {"status": 409}),
                                ("text/csv", {"kind": "text/csv"}),
                                ("application/json", {"path": "/tile/0/000"}),
                                ("required", {"body": {}}),
                                ("'iin' was unexpected", {"body": body | {"iin": "1"}}),
                                ("integer", {"body": body | {"back": True}}),
                                ("does not match", {"body": body | {"date": "24.11.2026"}})]:
            with self.subTest(change), self.assertRaisesRegex(AssertionError, message):
                check(**change)

    def test_the_hash_of_a_body_has_a_right_test_value(self):
        digest = base64.urlsafe_b64encode(hashlib.sha256(b"{}").digest()).decode().rstrip("=")
        self.assertIn(f"`{{}}`, it is {digest}.", contract.DESCRIBED["components"]["securitySchemes"]["staff"]["description"])

    def test_each_call_has_a_name_of_its_own(self):
        names = [call["operationId"] for call in CALLS]
        self.assertEqual(len(names), len(set(names)))

    def test_every_array_describes_its_items(self):
        def check(schema):
            self.assertTrue(schema.get("type") not in ("array", ["array", "null"]) or "items" in schema, schema)
            return schema

        json.loads(json.dumps(contract.DESCRIBED), object_hook=check)

    def test_answers_may_grow(self):
        """Who checks answers with this document is not surprised by a new member."""
        for call in CALLS:
            self.assertEqual(self.closed(call["responses"], set()), [], call["operationId"])

    def closed(self, value: object, seen: set[str]) -> list[object]:
        """The schemas in `value`, and in what it refers to, that allow no other members."""
        if isinstance(value, list):
            return [found for item in value for found in self.closed(item, seen)]
        if not isinstance(value, dict) or value.get("$ref") in seen:
            return []
        if "$ref" in value:
            seen.add(value["$ref"])
            return self.closed(contract.resolve(value), seen)
        found = [value] if value.get("additionalProperties") is False else []
        return found + [inner for item in value.values() for inner in self.closed(item, seen)]

    def test_the_code_has_right_test_values(self):
        said = json.dumps(contract.DESCRIBED["components"]["securitySchemes"]["receipt"])
        known, digits, secret_hash = re.search(r"the bytes (\w{32}) have the code (\d{40}) and the `secret_hash` (\w{64})", said).groups()
        code = portal.Code(bytes.fromhex(known))
        self.assertEqual((code.digits, code.hash), (digits, secret_hash))
        self.assertIn(" ".join(portal.DAMM), said)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1], verbosity=2)
