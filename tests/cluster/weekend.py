#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A cluster that was off for three days (libfaketime). It says what is the matter and what to type; one `kezek clock accept`
is enough for all nodes, and none is needed where the kernels say that the clocks are synchronized. And one whose clocks were
ahead for a while: its ledger still is, and it says so.
"""
from __future__ import annotations

import json
import pathlib
import re
import subprocess
import sys
import time
import unittest

import clocks
import cluster

PROGRAMS = pathlib.Path(cluster.PROGRAM).parent
CALLS = PROGRAMS / "libkezek-failing-calls.so"
PATIENCE = cluster.PATIENCE_S
WEEKEND_S = 3 * clocks.DAY_S


@unittest.skipUnless(clocks.LIBRARIES and CALLS.exists(), "needs libfaketime, and a build without sanitizers")
class Weekend(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(3))
        self.clocks = [clocks.Clock(node) for node in self.nodes]
        now = time.gmtime()
        self.noon = 12 * 60 - now.tm_hour * 60 - now.tm_min  # where it is noon now, so that a morning has passed on this day

    def kezek(self, *words: str, code: int = 0) -> subprocess.CompletedProcess:
        done = subprocess.run([PROGRAMS / "kezek", *words, "--endpoints", self.nodes.endpoints, "-o", "json"],
                              capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def write(self, code: int = 0, *words: str) -> subprocess.CompletedProcess:
        return self.kezek("territory", "set", "1", "--name", "Astana", f"--utc-offset-minutes={self.noon}", *words, code=code)

    def wait_trouble(self, sentence: str) -> dict:
        """Waits until the leader knows the clocks of all, and says that this is the matter with them. Returns: what
        `kezek clock show` says."""
        def said() -> dict | None:
            shown = json.loads(self.kezek("clock", "show").stdout)
            is_known = all(member["clock"] for member in shown["members"])
            return shown if is_known and re.search(sentence, shown["trouble"] or "none") else None
        return cluster.wait_for(said, PATIENCE, f"`kezek clock show` to say: {sentence}")

    def start(self, synchronized: str) -> None:
        for node in self.nodes:
            node.environment |= {"KZ_SYNCHRONIZED": synchronized,
                                 **cluster.preloading(clocks.LIBRARIES[0], CALLS)}
        self.nodes.start()
        self.addCleanup(clocks.remove_shared, [node.process.pid for node in self.nodes])

    def be_off_for_a_weekend(self, synchronized: str) -> None:
        self.start(synchronized)
        self.nodes.wait_ready(PATIENCE)
        self.write()
        self.nodes.stop()
        for clock in self.clocks:
            clock.set(WEEKEND_S)
        self.start(synchronized)

    def test_one_accept_is_enough_for_the_cluster(self) -> None:
        self.be_off_for_a_weekend("0")
        for node in self.nodes:
            node.wait_live(PATIENCE)
            cluster.wait_for(lambda node=node: "kezek clock accept" in node.get("/readyz")[1], PATIENCE, "/readyz to tell")
            self.assertEqual(node.get("/readyz")[0], 503)
            self.assertIn("clock_step", node.log())
            # While a node knows no leader, it judges no clock.
            cluster.wait_for(lambda node=node: node.metrics()["kezek_clock_trusted"] == 0, PATIENCE, "a clock that is not trusted")
            cluster.wait_for(lambda node=node: node.metrics()["kezek_due"] == 1, PATIENCE, "the morning to be due")
        cluster.wait_for(lambda: "kezek clock accept" in self.write(3, "--timeout", "1").stderr, PATIENCE, "a refusal that says what to type")
        shown = self.wait_trouble("kezek clock accept")
        for member in shown["members"]:
            self.assertGreater(member["clock"] - shown["last_entry"], clocks.DAY_S * 1000)
            self.assertFalse(member["synchronized"])

        self.assertGreater(json.loads(self.kezek("clock", "accept").stdout)["index"], 0)
        self.nodes.wait_ready(PATIENCE)
        self.write()
        cluster.wait_for(lambda: not any(node.metrics()["kezek_due"] for node in self.nodes), PATIENCE, "the morning to be caught up")
        self.kezek("leader", "move")
        self.write()
        self.wait_trouble("^none$")

    def test_a_ledger_that_is_ahead_of_the_clocks_is_told_everywhere(self) -> None:
        for clock in self.clocks:
            clock.set(clocks.HOUR_S)
        self.start("0")
        self.nodes.wait_ready(PATIENCE)
        self.write()
        for clock in self.clocks:
            clock.set(0)
        for node in self.nodes:
            cluster.wait_for(lambda node=node: "ledger_ahead by_s=3" in node.log(), PATIENCE, "the journal to tell")
            self.assertAlmostEqual(node.metrics()["kezek_ledger_ahead_seconds"], clocks.HOUR_S, delta=PATIENCE)
            cluster.wait_for(lambda node=node: node.metrics()["kezek_clock_off_seconds"] == 0, PATIENCE, "the clocks to agree")
        self.wait_trouble("the last entry is [56][0-9] min ahead")
        self.write()

    def test_synchronized_clocks_need_nobody(self) -> None:
        self.be_off_for_a_weekend("1")
        self.nodes.wait_ready(PATIENCE)
        self.write()


if __name__ == "__main__":
    result = unittest.main(exit=False, verbosity=2).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
