#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the responses for which the gateway needs several turns, on a ledger that is larger than each of its slices."""
from __future__ import annotations

import concurrent.futures
import json
import pathlib
import secrets
import signal
import sys
import unittest

import office
import portal

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model import stories  # noqa: E402
from model.amends import wish_fields  # noqa: E402

VILLAGES = range(2, 1001)
KINDERGARTENS = range(1, 151)
HEADS = range(100, 400)
CHILD_COUNT, WISHING_COUNT = 4500, 100


def code_hash(child):
    return portal.Code((child + 1).to_bytes(16, "big")).hash


class LongLists(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        story = stories.Smooth()
        story.write("version", rules=5)
        for number in VILLAGES:
            story.write("territory", territory=number, name=f"Ауыл {number}",
                        utc_offset_minutes=360 if number % 3 == 0 else 300)
        for number in KINDERGARTENS:
            story.write("kindergarten", kindergarten=number, territory=1, name=f"№ {number}", open=True)
        cls.children = [story.apply_for(secret_hash=code_hash(child)) for child in range(CHILD_COUNT)]
        for child in cls.children[:WISHING_COUNT]:
            story.write("wish", application=child, **wish_fields([1]))
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00", entries=story.entries))
        heads = cls.town.directory / "heads.jsonl"
        heads.write_text("".join(
            json.dumps({"type": "actor", "request": secrets.token_hex(16), "number": number, "role": "kindergarten",
                        "territory": 1, "kindergarten": 1, "key_hash": secrets.token_hex(32)}) + "\n"
            for number in HEADS))
        cls.town.kezek("load", heads)
        cls.administrator = office.Member(cls.town, 3, "administrator", 0)

    def read(self, path, body=None):
        status, response = self.administrator.read(f"/api/v1/{path}", body)
        self.assertEqual(status, 200, response)
        return response

    def send(self, path):
        connection = self.enterContext(self.town.connect())
        token = self.administrator.device.authorize("GET", path)["Authorization"]
        connection.sendall(f"GET {path} HTTP/1.1\r\nHost: a\r\nAuthorization: {token}\r\n\r\n".encode())
        return connection

    def test_a_later_request_is_served_while_the_list_of_territories_is_built(self):
        gateway = self.town.processes["gateway"]
        answered = self.town.figure('answers_total{status="2xx"}') + 1
        gateway.send_signal(signal.SIGSTOP)  # Both requests then arrive together.
        try:
            listing, metrics = self.send("/api/v1/territories?lang=en"), self.send("/metrics")
        finally:
            gateway.send_signal(signal.SIGCONT)
        with metrics.makefile() as lines:
            counter = next(line for line in lines if 'status="2xx"' in line)
        self.assertEqual(int(counter.split()[1]), answered)
        self.assertEqual(listing.recv(12), b"HTTP/1.1 200")

    def test_each_listed_territory_has_the_times_of_its_own_zone(self):
        territories = self.read("territories?lang=ru")["territories"]
        self.assertEqual([territory["territory"] for territory in territories], [1, *VILLAGES])
        for territory in territories:
            zone = "+06:00" if territory["territory"] % 3 == 0 else "+05:00"
            self.assertRegex(territory["next_morning"], rf"^2026-11-25T07:00:00.*\{zone}$")
            self.assertTrue(territory["now"].endswith(zone))

    def test_searches_that_build_the_index_together_each_find_their_own_territory(self):
        self.town.kill_gateway()
        self.town.start_gateway()
        numbers = [VILLAGES[-1], 500, 123]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            responses = list(pool.map(self.read, (f"territories/search?text=auyl+{number}" for number in numbers)))
        self.assertEqual([response["territories"][0]["territory"] for response in responses], numbers)
        self.assertEqual({response["total"] for response in responses}, {len(VILLAGES) + 1})

    def test_the_last_family_is_found_by_its_code(self):
        found = self.read("applications/find", {"secret_hash": code_hash(CHILD_COUNT - 1)})
        self.assertEqual(found["application"], self.children[-1])

    def test_all_children_without_wishes_are_counted(self):
        [queue] = self.read("territories/1/queues")["queues"]
        self.assertEqual(queue["without_wishes"], CHILD_COUNT - WISHING_COUNT)

    def test_long_lists_have_each_row_once_even_after_a_client_has_left(self):
        for path, key, name, expected in (
                ("actors", "actors", "number", [1, 2, *HEADS, 3]),
                ("actors?limit=1000&role=kindergarten&merge_sections=true", "actors", "number", list(HEADS)),
                ("territories/1/applications?limit=300", "applications", "application", self.children[:300]),
                ("territories/1/overview", "kindergartens", "kindergarten", list(KINDERGARTENS))):
            with self.subTest(path):
                self.send(f"/api/v1/{path}").close()
                self.assertEqual([row[name] for row in self.read(path)[key]], expected)


if __name__ == "__main__":
    unittest.main()
