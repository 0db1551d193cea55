#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The gateway and the pseudonym server work with nodes, and with each other, in either version."""
from __future__ import annotations

import concurrent.futures
import sys
import unittest

from released import BUILDS, ROOT, cluster

sys.path.append(str(ROOT / "tests/client/gateway"))

import portal  # noqa: E402
from test_messages import QUEUE  # noqa: E402

INSTANT = "2026-11-24T10:00:00+05:00"


def use_programs(build: str) -> None:
    """Selects the version of the programs that are started from now on. Existing nodes keep theirs."""
    programs = BUILDS[build] / "bin"
    cluster.PROGRAM, portal.KEZEK = str(programs / "kezekd"), str(programs / "kezek")
    portal.AUDIT, portal.GATEWAY = str(programs / "kezek-audit"), str(programs / "kezek-gateway")


class Services(unittest.TestCase):
    def setUp(self) -> None:
        use_programs("then")
        self.town = self.enterContext(portal.Town(INSTANT, 2, 1))
        self.code = portal.Code()
        self.number = self.apply(1, self.code, 201)["application"]

    def apply(self, child: int, code: portal.Code, expected_status: int) -> dict:
        body = QUEUE | {"iin": portal.iin(child), "secret_hash": code.hash}
        status, answer = self.town.post("/api/v1/applications", body)
        self.assertEqual(status, expected_status, answer)
        return answer

    def test_the_gateway_and_the_pseudonym_server_can_be_downgraded_and_upgraded_separately(self) -> None:
        steps = ("now", "now"), ("now", "then"), ("then", "then"), ("then", "now")
        for child, (keys, gateway) in enumerate(steps, 2):
            self.town.stop("gateway")
            self.town.stop("keys")
            use_programs(keys)
            self.town.start_keys()
            use_programs(gateway)
            self.town.start_gateway()
            self.assertEqual(self.apply(1, portal.Code(), 409)["type"], "duplicate")
            number = self.apply(child, portal.Code(), 201)["application"]
            self.assertEqual(self.town.get(f"/api/v1/applications/{number}")[1]["position"], child)
            history = self.town.get(f"/api/v1/applications/{self.number}/changes?causes=3",
                                    Authorization=f"Receipt {self.code.digits}")[1]
            self.assertEqual([move["cause"] for day in history["days"] for move in day["moves"]], ["own_joined"])

    def test_the_released_leader_accepts_only_one_of_several_writes_from_todays_gateway(self) -> None:
        def wish(_: int) -> int:
            body = {"kindergartens": [1], "seen": {"wishes": []}}
            return self.town.post(f"/api/v1/applications/{self.number}/wish", body, self.code)[0]

        self.town.stop("gateway")
        use_programs("now")
        self.town.start_gateway()
        self.apply(2, portal.Code(), 201)
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            self.assertEqual(sorted(pool.map(wish, range(6))), [200] + [412] * 5)

    def test_the_released_gateway_serves_todays_node(self) -> None:
        """The other node keeps the released program, so that the rules stay those that the gateway knows."""
        self.town.nodes[1].program = str(BUILDS["now"] / "bin/kezekd")
        self.town.nodes[1].restart().wait_ready()
        hash_ = self.town.kezek("key", "show", who="operator").strip()
        self.town.kezek("actor", "set", 3, "--role", "operator", "--territory", 0, "--key-hash", hash_)
        self.town.kezek("leader", "move", 1, who="operator")
        self.town.wait_for(lambda: self.town.state() == b"ready\n")
        number = self.apply(2, portal.Code(), 201)["application"]
        self.assertEqual(self.town.get(f"/api/v1/applications/{number}")[1]["position"], 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
