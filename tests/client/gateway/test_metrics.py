#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The gateway's metrics show its response times, and how long a place has waited for its publication."""
import unittest

import portal
from test_events import Stream

DAY_S = 86400
QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}


class Metrics(unittest.TestCase):
    def setUp(self) -> None:
        self.town = self.enterContext(portal.Town("2026-11-02T10:00:00+05:00"))

    def test_each_class_of_requests_is_timed_except_streams(self) -> None:
        def counts() -> list[int]:
            return [self.town.figure(f'response_seconds_count{{class="{name}"}}')
                    for name in ("read", "write", "claim")]

        reads, writes, claims = counts()
        code = portal.Code()
        _, answer = self.town.post("/api/v1/applications", QUEUE | {"iin": portal.iin(1), "secret_hash": code.hash})
        self.town.post(f"/api/v1/applications/{answer['application']}/claim", {"kindergarten": 1}, code)
        Stream(self.town, "").close()
        self.assertEqual(self.town.get("/api/v1/events?from=x")[0], 400)
        with self.town.connect() as connection:
            connection.sendall(b"no request\r\n\r\n")
            self.assertEqual(connection.recv(12), b"HTTP/1.1 400")
        self.assertEqual(counts(), [reads + 3, writes + 1, claims + 1])  # The three reads are the earlier scrapes.
        self.assertEqual(portal.cluster.check_exposition(self.town.get("/metrics")[1].decode()), [])

    def oldest(self) -> tuple[int, int]:
        """Returns the territory of the oldest unpublished place, and its age in whole days."""
        self.town.wait_for(lambda: b"unpublished_place" in self.town.get("/metrics")[1])
        return (self.town.figure("unpublished_place_territory"),
                self.town.figure("unpublished_place_age_seconds") // DAY_S)

    def change(self, command: str, kindergarten: int) -> None:
        self.town.kezek(command, "--kindergarten", kindergarten, "--birth-year", 2022, "--kind", "ordinary",
                        "--places", 1)

    def test_the_age_of_an_unpublished_place_survives_restarts_and_ends_with_the_publication(self) -> None:
        town = self.town
        self.assertEqual(self.oldest(), (0, 0))
        town.kezek("policy", "set", 1, "--halted", "true")
        self.change("vacancy", 1)
        town.set_clock("2026-11-04T19:00:00+05:00")
        self.change("vacancy", 2)
        town.set_clock("2026-11-12T20:00:00+05:00")
        town.wait_for(lambda: self.oldest() == (1, 10))

        for stop in lambda: town.stop("gateway"), town.kill_gateway:
            stop()
            town.start_gateway()
            self.assertEqual(self.oldest(), (1, 10))
        town.slip_in(1, 2022)  # This restores the cluster, and the gateway downloads the ledger again.
        self.assertEqual(self.oldest(), (1, 10))

        self.change("retract", 1)
        self.assertEqual(self.oldest(), (1, 8))
        town.kezek("policy", "set", 1, "--halted", "false")
        town.set_clock("2026-11-13T18:00:00+05:00")
        town.wait_for(lambda: self.oldest() == (0, 0))

        town.nodes.stop()
        town.wait_for(lambda: b"unpublished_place" not in town.get("/metrics")[1])


if __name__ == "__main__":
    unittest.main()
