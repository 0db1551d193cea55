# SPDX-License-Identifier: Apache-2.0
"""A test case with three released nodes, which get their commands from the released `kezek` and can be upgraded."""
import datetime
import json
import unittest
from typing import Any

from released import RULES, THEN, TODAYS_RULES, cluster

from new_rules import ZONE, run


class ReleasedCluster(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(3))
        for node in self.nodes:
            node.program = str(THEN / "bin/kezekd")

    def kezek(self, *words: object, code: int = 0) -> Any:
        options = ("-o", "json", "--timeout", 60, "--endpoints", self.nodes.endpoints)
        return json.loads(run("then", "kezek", *words, *options, code=code).stdout)

    def skip_to(self, instant: str) -> None:
        now = datetime.datetime.now(ZONE).isoformat(timespec="seconds")
        self.clock = "--demo-clock", f"{instant}:00+05:00,1,{now}"
        self.nodes.stop()
        self.nodes.start(*self.clock).wait_ready()

    def upgrade(self, number: int) -> None:
        self.assertEqual({node.metrics()["kezek_rules_version"] for node in self.nodes}, {RULES})
        self.nodes[number].program = cluster.PROGRAM
        self.nodes[number].restart(*self.clock).wait_ready()

    def wait_for_todays_rules(self) -> None:
        cluster.wait_for(lambda: all(node.metrics()["kezek_rules_version"] == TODAYS_RULES for node in self.nodes))
