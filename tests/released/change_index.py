#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A queue change index that a released program wrote is rebuilt without the operator, and the other way round."""
from __future__ import annotations

import sys
import unittest

from released import BUILDS, ROOT, cluster

sys.path.append(str(ROOT / "tests/client/gateway"))

import portal  # noqa: E402


class ChangeIndex(unittest.TestCase):
    def test_the_history_has_entries_from_before_the_upgrade(self) -> None:
        then, now = (BUILDS[build] / "bin" for build in ("then", "now"))
        cluster.PROGRAM, portal.KEZEK = str(then / "kezekd"), str(then / "kezek")
        portal.GATEWAY = str(then / "kezek-gateway")
        town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00", 1, 1))
        code = portal.Code()
        body = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(1), "secret_hash": code.hash}
        number = town.post("/api/v1/applications", body)[1]["application"]
        town.write("secret", number, "--code", code.digits)
        town.write("rest", number)

        def causes_after_a_restart(programs, query: str) -> list[str]:
            town.stop("gateway")
            town.stop("keys")
            self.assertGreater((town.directory / "copy/trail").stat().st_size, 48)
            portal.GATEWAY = str(programs / "kezek-gateway")
            town.start_keys()
            town.start_gateway()
            path = f"/api/v1/applications/{number}/changes?{query}"
            days = town.get(path, Authorization=f"Receipt {code.digits}")[1]["days"]
            return [move["cause"] for day in days for move in day["moves"]]

        self.assertEqual(causes_after_a_restart(now, "causes=2"), ["own_joined", "own_new_code", "own_rested"])
        self.assertNotRegex((town.directory / "gateway.log").read_text(), "damage|corrupt|trail")
        days = town.get(f"/api/v1/applications/{number}/changes?causes=3", Authorization=f"Receipt {code.digits}")[1]
        self.assertEqual(days["days"][0]["moves"][0]["author"], "family")
        self.assertEqual(causes_after_a_restart(now, "from=all"), ["own_joined", "own_resting"])
        self.assertEqual(causes_after_a_restart(then, "from=all"), ["own_joined", "own_resting"])


if __name__ == "__main__":
    unittest.main()
