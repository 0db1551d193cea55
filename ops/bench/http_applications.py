# SPDX-License-Identifier: Apache-2.0
"""The load `http` of ops/bench/compare: applications through a gateway, a pseudonym server and three nodes."""
from __future__ import annotations

import json
import pathlib

from country_site import NOON, cluster, portal, run
from postgresql import Result

APPLICATIONS_AN_HOUR = 100_000_000
"""All clients have one address, so its rate limit must allow the whole load."""
WARM_UP_APPLICATIONS = 20


def measure(build: pathlib.Path, clients: int, territories: int, leader: int) -> Result:
    """Raises RuntimeError unless every request succeeded, and the ledger has an application for each response."""
    portal.KEZEK, portal.GATEWAY, cluster.PROGRAM = (
        str(build / "bin" / name) for name in ("kezek", "kezek-gateway", "kezekd"))
    with portal.Town(NOON, 3, 0, "--applications-an-hour", str(APPLICATIONS_AN_HOUR)) as town:
        for number in range(2, territories + 1):
            town.kezek("territory", "set", number, "--name", f"Town {number}", "--utc-offset-minutes", 300)
        key = town.kezek("key", "show", who="operator").strip()
        town.kezek("actor", "set", 3, "--role", "operator", "--territory", 0, "--key-hash", key)
        town.kezek("leader", "move", leader, who="operator")
        for child in range(WARM_UP_APPLICATIONS):
            town.post("/api/v1/applications", {"territory": 1, "birth_year": 2022, "kind": "ordinary",
                                               "iin": portal.iin(child), "secret_hash": portal.Code().hash})
        if (warmed_up := town.nodes[leader].metrics()["kezek_applications"]) != WARM_UP_APPLICATIONS:
            raise RuntimeError(f"the ledger has {warmed_up:.0f} of the warm-up's {WARM_UP_APPLICATIONS} applications")
        output = run("wrk", "-t1", f"-c{clients}", "-d1s", "-s", pathlib.Path(__file__).with_name("apply.lua"),
                     f"http://127.0.0.1:{town.port}", "--", territories)
        report = json.loads(output.splitlines()[-1])
        if not town.nodes[leader].is_leader():
            raise RuntimeError(f"node {leader} lost the leadership during the load; run it again on an idle machine")
        stored = town.nodes[leader].metrics()["kezek_applications"] - warmed_up
        if report["failed"] or stored < report["responses"]:
            raise RuntimeError(f"the ledger has {stored:.0f} applications after this load: {report}. A very fast "
                               "machine can use up the pseudonym server's supply; try fewer --clients")
    return Result(report["responses"] / report["seconds"], report["p50_ms"], report["p99_ms"])
