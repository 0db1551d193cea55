#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Thousands at once: they claim open places, and they listen."""
import collections
import http.client
import json
import pathlib
import select
import signal
import sys
import unittest

import portal
import raw_http

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model import stories  # noqa: E402

FAMILIES, PLACES = 3000, 100


def claims_of(town: portal.Town, numbers: list[int]) -> list[bytes]:
    """Returns the portal's claim for each application. All wait, so their pages have the same `seen`."""
    families = [(number, portal.Code(i.to_bytes(16, "big"))) for i, number in enumerate(numbers)]
    view = town.get(f"{raw_http.APPLICATIONS}/{numbers[-1]}", **raw_http.receipt(families[-1][1]))[1]
    return [raw_http.portal_claim(family, [1], view) for family in families]


def ask_at_once(town: portal.Town, requests: list[bytes]) -> dict[bytes, tuple[str, str | None]]:
    """Returns: the status and the type of problem that each request got."""
    lines = {request: town.connect() for request in requests}
    for request, line in lines.items():
        line.sendall(request)
    answers = {}
    for request, line in lines.items():
        with line, line.makefile("rb") as answer:
            status = answer.readline().split()[1]
            body = answer.read(int(http.client.parse_headers(answer)["Content-Length"]))
            answers[request] = status.decode(), json.loads(body).get("type")
    return answers


class Rush(unittest.TestCase):
    def test_each_claim_is_answered_and_each_place_taken_once(self):
        portal.raise_files()
        entries = stories.open_places(FAMILIES, PLACES).entries
        numbers = [entry["index"] for entry in entries if entry["type"] == "application"]
        with portal.Town("2026-11-20T10:00:00+05:00", entries=entries) as town:
            claims = claims_of(town, numbers)
            answers = ask_at_once(town, claims)
            # On a slow machine the time of some runs out. They ask again with the same key, as pages do.
            answers |= ask_at_once(town, [claim for claim, answer in answers.items() if answer == ("504", "unknown")])
            self.assertEqual(collections.Counter(answers.values()),
                             {("200", None): PLACES, ("409", "no_place"): FAMILIES - PLACES})

    def test_an_application_has_one_claim_in_flight(self):
        entries = stories.open_places(3, 2).entries
        numbers = [entry["index"] for entry in entries if entry["type"] == "application"]
        with portal.Town("2026-11-20T10:00:00+05:00", entries=entries) as town:
            node, = town.nodes
            lines = [self.enterContext(town.connect()) for _ in range(2)]
            *claims, last = (claims_of(town, numbers)[2] for _ in range(3))
            node.process.send_signal(signal.SIGSTOP)
            try:
                for line, claim in zip(lines, claims):
                    line.sendall(claim)
                refused = select.select(lines, [], [])[0][0]
                self.assertEqual(refused.recv(12), b"HTTP/1.1 429")
            finally:
                node.process.send_signal(signal.SIGCONT)
            lines.remove(refused)
            self.assertIn(lines[0].recv(12), (b"HTTP/1.1 200", b"HTTP/1.1 504"))
            self.assertNotIn(("429", "too_many"), ask_at_once(town, [last]).values())

    def test_who_listens_too_late_is_told_to_ask_instead(self):
        with portal.Town("2026-11-20T10:00:00+05:00") as town:
            town.fill_listeners()
            self.assertEqual(town.get("/api/v1/events")[0], 503)
            for listener in town.listeners:
                listener.close()
            town.wait_for(lambda: self.is_heard(town))

    def is_heard(self, town: portal.Town) -> bool:
        with town.connect() as line:
            line.sendall(b"GET /api/v1/events HTTP/1.1\r\nHost: a\r\n\r\n")
            return line.recv(12) == b"HTTP/1.1 200"


if __name__ == "__main__":
    unittest.main()
