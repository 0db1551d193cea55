#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""`--demo`: anybody may try staff's pages, and move the clock."""
import base64
import hashlib
import pathlib
import tempfile
import unittest

import portal


class Demo(unittest.TestCase):
    def test_visitors_become_staff_and_move_the_clock(self):
        with tempfile.TemporaryDirectory() as directory:
            wanted = pathlib.Path(directory) / "clock"
            with portal.Town("2026-11-24T10:00:00+05:00", 1, 3, "--demo", "--demo-clock-file", str(wanted)) as town:
                self.check_staff(town)
                self.check_clock(town, wanted)

    def check_staff(self, town: portal.Town) -> None:
        self.assertTrue(town.get("/api/v1/config")[1]["demo"])
        key = b"a key of a browser"
        body = {"key": base64.b64encode(key).decode(), "role": "kindergarten", "territory": 1, "kindergarten": 2}
        made = town.post("/api/v1/demo/staff", body)
        self.assertEqual((made[0], made[1]["key_hash"]), (201, hashlib.sha256(key).hexdigest()))
        self.assertEqual(town.post("/api/v1/demo/staff", body), made)
        clerk = town.post("/api/v1/demo/staff", {"key": body["key"], "role": "clerk", "territory": 1})[1]
        self.assertEqual(clerk["number"], made[1]["number"] + 1)
        self.assertEqual(town.post("/api/v1/demo/staff", body | {"role": "king"})[1]["detail"],
                         "role: must be administrator, clerk, kindergarten or auditor")
        self.assertEqual(town.post("/api/v1/demo/staff", body | {"kindergarten": 99})[1]["type"],
                         "unknown_kindergarten")

    def check_clock(self, town: portal.Town, wanted: pathlib.Path) -> None:
        status, answer = town.post("/api/v1/demo/clock", {"to": "morning", "territory": 1})
        self.assertEqual((status, answer), (202, {"wanted": "2026-11-24T17:59:50+05:00"}))
        self.assertEqual(wanted.read_text(), answer["wanted"] + "\n")
        town.set_clock("2026-11-24T18:00:00+05:00")
        answer = town.post("/api/v1/demo/clock", {"to": "morning", "territory": 1})[1]
        self.assertEqual(answer, {"wanted": "2026-11-25T06:59:50+05:00"})

    def test_nothing_of_it_is_there_otherwise(self):
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            for path in "staff", "clock":
                self.assertEqual(town.post(f"/api/v1/demo/{path}", {})[0], 404)
            status, described = town.get("/api/v1/openapi.json")
            self.assertEqual((status, described["openapi"][:3]), (200, "3.1"))


if __name__ == "__main__":
    unittest.main()
