#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that a family's write applies only to the situation that its `seen` describes."""
from __future__ import annotations

import concurrent.futures
import contextlib
import copy
import itertools
import secrets
import signal
import socket
import threading
import time
import unittest

import portal
from office import refusal
from test_events import Stream

CHANGED = (412, "changed")
CHILDREN = itertools.count(1)


class Family:
    def __init__(self, town: portal.Town, birth_year: int) -> None:
        self.town = town
        self.code = portal.Code()
        body = {"territory": 1, "birth_year": birth_year, "kind": "ordinary", "iin": portal.iin(next(CHILDREN)),
                "secret_hash": self.code.hash}
        self.number = town.post("/api/v1/applications", body)[1]["application"]
        self.path = f"/api/v1/applications/{self.number}"

    def look(self) -> dict:
        """Returns the `seen` that a page would send now."""
        shown = self.town.get(self.path, Authorization=f"Receipt {self.code.digits}")[1]
        return {"index": shown["index"], "state": shown["state"], "referral": shown["family"]["referral"]}

    def send(self, command: str, key: str | None = None, **body: object) -> tuple[int, dict]:
        return self.town.post(f"{self.path}/{command}", body, self.code, key)


class SlowRelay:
    """Relays connections to a node, and can delay what the node sends on the mirror's connection."""

    def __init__(self, endpoint: str) -> None:
        host, port = endpoint.rsplit(":", 1)
        self.node = host, int(port)
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.received: dict[socket.socket, int] = {}
        self.slow: socket.socket | None = None
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client = self.listener.accept()[0]
                node = socket.create_connection(self.node)
                self.received[client] = 0
                for pair in (client, node), (node, client):
                    threading.Thread(target=self.copy, args=pair, daemon=True).start()

    def copy(self, source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError), target:
            while data := source.recv(65536):
                if target in self.received:
                    self.received[target] += len(data)
                if target is self.slow:
                    time.sleep(0.5)
                target.sendall(data)

    def delay_mirror(self) -> None:
        """The mirror has downloaded the ledger, so its connection has received the most."""
        self.slow = max(self.received, key=self.received.get)


class Seen(unittest.TestCase):
    """The tests share one town. Each has a birth year, and therefore a queue, of its own."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00"))
        cls.called = Family(town, 2020)
        for year in range(2020, 2024):
            town.write("vacancy", "--kindergarten", 2, "--birth-year", year, "--kind", "ordinary", "--places", 2)
        town.set_clock("2026-11-24T18:00:10+05:00")
        town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])
        town.set_clock("2026-11-25T07:00:10+05:00")
        town.wait_for(lambda: cls.called.look()["state"] == "called")

    def referred(self, birth_year: int) -> Family:
        family = Family(self.town, birth_year)
        self.assertEqual(family.send("claim", kindergartens=[2])[0], 200)
        return family

    def test_no_write_applies_to_a_later_referral_to_the_same_kindergarten(self) -> None:
        family = self.called
        called = family.look()
        family.send("claim", kindergartens=[2])
        first = family.look()
        family.send("decline")
        self.assertEqual(refusal(family.send("claim", kindergartens=[2], seen=called)), CHANGED)
        self.assertEqual(family.send("claim", kindergartens=[2], seen=family.look())[0], 200)
        second = family.look()
        for seen in first, {"state": "referred", "referral": first["referral"]}, {"index": first["index"]}:
            for command in "decline", "withdraw":
                status, problem = family.send(command, seen=seen)
                self.assertEqual((status, problem["now"]["family"]["referral"]), (412, second["referral"]))
        self.assertEqual(family.send("decline", seen=second)[0], 200)

    def test_a_seen_that_is_not_an_object_writes_nothing(self) -> None:
        family = Family(self.town, 2024)
        for seen in '{"state": "called"}', [], 5, True:
            self.assertEqual(refusal(family.send("withdraw", seen=seen)), (400, "invalid"))
        self.assertEqual(family.send("withdraw", seen=family.look())[0], 200)

    def test_a_retry_gets_its_first_answer(self) -> None:
        family, key = Family(self.town, 2021), secrets.token_hex(16)
        waiting = family.look()
        claimed = family.send("claim", key, kindergartens=[1, 2], seen=waiting)
        self.assertEqual((claimed[0], claimed[1]["wish"]), (200, 2))
        self.assertEqual(family.send("claim", key, kindergartens=[1, 2], seen=waiting), claimed)

        refused, key, referred = secrets.token_hex(16), secrets.token_hex(16), family.look()
        self.assertEqual(refusal(family.send("withdraw", refused, seen=waiting)), CHANGED)
        declined = family.send("decline", key, seen=referred)
        self.assertEqual((declined[0], declined[1]["state"]), (200, "waiting"))
        self.assertEqual(family.send("decline", key, seen=referred), declined)
        self.assertEqual(refusal(family.send("withdraw", refused, seen=waiting)), CHANGED)

    def test_a_changed_position_is_no_conflict(self) -> None:
        ahead, family = Family(self.town, 2025), Family(self.town, 2025)
        seen = family.look()
        self.assertEqual(ahead.send("withdraw")[0], 200)
        self.assertEqual(family.send("rest", seen=seen)[0], 200)

    def test_only_one_of_several_simultaneous_writes_passes(self) -> None:
        family = Family(self.town, 2026)
        seen = {"wishes": []}
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            statuses = pool.map(lambda i: family.send("wish", kindergartens=[i % 3 + 1], seen=seen)[0], range(6))
        self.assertEqual(sorted(statuses), [200] + [412] * 5)

    def start_second_gateway(self, endpoint: str) -> portal.Town:
        """Returns the town as the clients of another gateway see it."""
        second = copy.copy(self.town)
        second.port = portal.cluster.free_ports(1)[0]
        second.start("second", "--listen", f"127.0.0.1:{second.port}", "--endpoints", endpoint,
                     "--key", second.directory / "gateway/kezek/key", "--data", second.directory / "second")
        self.addCleanup(second.stop, "second")
        second.wait_for(lambda: second.state() == b"ready\n")
        return second

    def test_a_lagging_mirror_does_not_pass_a_stale_request(self) -> None:
        family, relay = self.referred(2022), SlowRelay(self.town.nodes.endpoints)
        self.addCleanup(relay.listener.close)
        second, seen = self.start_second_gateway(relay.endpoint), family.look()
        relay.delay_mirror()
        family.send("decline")
        referral = family.send("claim", kindergartens=[2])[1]["referral"]
        self.assertEqual(refusal(second.post(f"{family.path}/decline", {"seen": seen}, family.code)), CHANGED)
        self.assertEqual(family.look()["referral"], referral)

    def test_an_event_reports_a_referral_that_replaces_another_at_once(self) -> None:
        family, other = self.referred(2023), Family(self.town, 2024)
        second = self.start_second_gateway(self.town.nodes.endpoints)
        stream = Stream(second, f"?application={family.number},{other.number}")
        self.addCleanup(stream.close)
        self.assertEqual([stream.next()[2]["state"] for _ in range(2)], ["referred", "waiting"])
        second.processes["second"].send_signal(signal.SIGSTOP)
        try:
            family.send("decline")
            self.assertEqual(family.send("claim", kindergartens=[2])[0], 200)
            other.send("rest")  # Its event follows the one that is expected.
        finally:
            second.processes["second"].send_signal(signal.SIGCONT)
        self.assertEqual(stream.next()[2]["application"], family.number)


if __name__ == "__main__":
    unittest.main()
