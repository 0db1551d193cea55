#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that a family's write applies only to the situation that its `seen` describes."""
from __future__ import annotations

import concurrent.futures
import itertools
import secrets
import signal
import unittest

import portal
import raw_http
import second_gateway
from crowded_town import Connection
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

    def test_a_lagging_mirror_does_not_pass_a_stale_request(self) -> None:
        family = self.referred(2022)
        (second, relay), seen = self.enterContext(second_gateway.start(self.town)), family.look()
        stale = Connection(second.port)
        self.addCleanup(stale.close)
        with relay.holding_mirror():
            family.send("decline")
            referral = family.send("claim", kindergartens=[2])[1]["referral"]
            stale.send(raw_http.encode(f"{family.path}/decline", {"seen": seen}, raw_http.receipt(family.code)))
            second.get("/livez")  # The gateway has now read the request.
        response = stale.read()
        self.assertEqual(refusal((response.status, response.body)), CHANGED)
        self.assertEqual(family.look()["referral"], referral)

    def test_an_event_reports_a_referral_that_replaces_another_at_once(self) -> None:
        family, other = self.referred(2023), Family(self.town, 2024)
        second, _ = self.enterContext(second_gateway.start(self.town))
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
