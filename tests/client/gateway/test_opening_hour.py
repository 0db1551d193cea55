#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests a claim that arrives at the opening hour while the cluster cannot append the morning."""
import datetime
import pathlib
import re
import secrets
import time
import unittest

import portal

LIMITS = pathlib.Path(__file__).resolve().parents[3] / "node/core/limits.h"
PACED_MS = int(re.search(r"KZ_SCHEDULED_PACED_MS +(\d+)", LIMITS.read_text())[1])
# A morning without pacing gets five seconds. While it paces, the leader keeps at least a quarter of its speed.
HOLD_MS_MIN = 5000 + PACED_MS * 3 / 4
QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}


class OpeningHour(unittest.TestCase):
    def set_clock_without_quorum(self, town, instant):
        """Restarts all nodes at INSTANT but the last one, and returns that one."""
        town.nodes.stop()
        anchor = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds")
        *running, stopped = town.nodes
        for node in town.nodes:
            node.extra = ["--demo-clock", f"{instant},1,{anchor}"]
        for node in running:
            node.start()
        town.wait_for(lambda: town.now() >= datetime.datetime.fromisoformat(instant))
        return stopped

    def test_a_claim_outwaits_a_paced_morning_and_is_never_told_to_come_tomorrow(self):
        town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00", 2, 1))
        code, key = portal.Code(), secrets.token_hex(16)
        created = town.post("/api/v1/applications", QUEUE | {"iin": portal.iin(1), "secret_hash": code.hash})[1]
        town.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", 1)
        town.set_clock("2026-11-24T18:00:10+05:00")
        town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])

        def claim():
            return town.post(f"/api/v1/applications/{created['application']}/claim", {"kindergartens": [1]}, code, key)

        # The gateway believes a long step of the clock only from a node that knows a quorum's clocks.
        town.set_clock("2026-11-25T06:46:00+05:00")
        town.wait_for(lambda: town.now() >= datetime.datetime.fromisoformat("2026-11-25T06:46:00+05:00"))
        stopped = self.set_clock_without_quorum(town, "2026-11-25T07:00:01+05:00")
        begun = time.monotonic()
        status, problem = claim()
        self.assertGreaterEqual((time.monotonic() - begun) * 1000, HOLD_MS_MIN)
        self.assertEqual((status, problem["type"], problem.get("date")), (503, "busy", None), problem)

        stopped.start()
        town.nodes.wait_ready()
        status, referral = town.wait_for(lambda: (response := claim())[0] < 500 and response)
        self.assertEqual((status, referral.get("kindergarten")), (200, 1), referral)


if __name__ == "__main__":
    unittest.main()
