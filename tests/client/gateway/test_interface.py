#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""openapi.json is enough to write a client from it.

test_interface.py FOLDER, where npm installs what checks it.
"""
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

HERE = pathlib.Path(__file__).resolve().parent
NODE_LEAST = (20, 19)
CALLS = [call for path in contract.DESCRIBED["paths"].values() for call in path.values()]


def node_version() -> tuple[int, ...]:
    if shutil.which("npm") is None or shutil.which("node") is None:
        return (0,)
    said = subprocess.run(["node", "--version"], capture_output=True, text=True, check=True).stdout
    return tuple(int(number) for number in re.findall(r"\d+", said))


class Interface(unittest.TestCase):
    def test_a_linter_finds_nothing(self):
        if node_version() < NODE_LEAST:
            self.skipTest("redocly needs node 20.19 and npm")
        folder = pathlib.Path(sys.argv[1])
        folder.mkdir(exist_ok=True)
        for name in "package.json", "package-lock.json":
            shutil.copy(HERE / name, folder)
        if not (folder / "node_modules/@redocly/cli/package.json").exists():
            subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--silent"], cwd=folder, check=True)
        done = subprocess.run(["node_modules/.bin/redocly", "lint", HERE.parents[2] / "client/gateway/openapi.json"], cwd=folder,
                              env=os.environ | {"REDOCLY_TELEMETRY": "off", "REDOCLY_SUPPRESS_UPDATE_NOTICE": "true"},
                              capture_output=True, text=True)
        said = done.stdout + done.stderr
        self.assertEqual((done.returncode, re.findall("Warning was generated .*", said)), (0, []), said)

    def test_each_call_has_a_name_of_its_own(self):
        names = [call["operationId"] for call in CALLS]
        self.assertEqual(len(names), len(set(names)))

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
    unittest.main(argv=sys.argv[:1])
