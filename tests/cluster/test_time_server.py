#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Real nodes whose time server is wrong for a moment, or answers late after a boot."""
from __future__ import annotations

import itertools
import json
import os
import sys
import time
import unittest
import unittest.mock
from typing import Any

import clocks
import cluster
import time_server
from founding import run

WEEKS_S = 55 * clocks.DAY_S
BOOT_S = 300


@unittest.skipUnless(time_server.IS_AVAILABLE, "needs libfaketime, and a build without sanitizers")
class TimeServer(unittest.TestCase):
    def found(self, node_count: int, is_booting: bool = False) -> None:
        self.nodes = self.enterContext(cluster.Cluster(node_count))
        self.enterContext(unittest.mock.patch.dict(os.environ, HOME=str(self.nodes.directory), XDG_CONFIG_HOME=""))
        self.server = time_server.TimeServer(self.nodes)
        if is_booting:
            self.server.set(0, is_synchronized=False)
            for node in self.nodes:  # This file has the same effect as a short uptime.
                node.directory.mkdir(mode=0o700)
                (node.directory / "clock").write_text("0 1\n")
        self.children = itertools.count(1)
        self.start()
        self.kezek("territory", "set", 1, "--name", "Қала", "--utc-offset-minutes", 300)

    def start(self) -> None:
        self.nodes.start()
        self.addCleanup(clocks.remove_shared, [node.process.pid for node in self.nodes])
        self.nodes.wait_ready()

    def kezek(self, *words: object) -> Any:
        return json.loads(run("kezek", *words, "-o", "json", "--endpoints", self.nodes.endpoints,
                              "--timeout", int(cluster.PATIENCE_S)))

    def assert_dated(self, earliest: float, latest_ahead_s: float = 0) -> None:
        """Applies for a child, and asserts that the application is dated between EARLIEST and now."""
        index = self.kezek("apply", "--territory", 1, "--birth-year", 2021, "--kind", "ordinary",
                           "--category", "general", "--child", f"{next(self.children):032x}")["index"]
        dated = self.kezek("show", index)["applied_at"] / 1000
        self.assertGreater(dated, earliest - clocks.TOLERANCE_S)
        self.assertLess(dated, time.time() + latest_ahead_s + clocks.TOLERANCE_S)

    def test_a_step_dates_no_entry_until_it_is_accepted(self) -> None:
        self.found(3)
        for role in "administrator", "clerk":  # From now on, commands are signed with the true time.
            self.kezek("actor", "add", "--role", role, "--territory", int(role == "clerk"),
                       "--key-hash", run("kezek", "key", "show").strip())
        self.server.set(WEEKS_S)
        self.assert_dated(time.time())
        for node in self.nodes:
            cluster.wait_for(lambda: "clock_unconfirmed ahead_s=475" in node.log(), what="the step to be logged")
        self.assertRegex(self.kezek("clock", "show")["trouble"], "55 days.* is not confirmed yet.*kezek clock accept")

        for node in self.nodes:
            node.kill()
        self.start()
        self.assert_dated(time.time())
        if time.monotonic() > BOOT_S:  # A restart of the time service is no boot.
            self.nodes.stop()
            self.server.set(WEEKS_S, is_synchronized=False)
            self.start()
            self.assert_dated(time.time())
        self.server.set(0)
        self.assert_dated(time.time())
        cluster.wait_for(lambda: self.kezek("clock", "show")["trouble"] is None, what="the report to end")

        self.server.set(clocks.HOUR_S)
        self.kezek("clock", "accept")
        self.assertGreater(self.nodes.leader().metrics()["kezek_ledger_time_seconds"], time.time() + clocks.HOUR_S / 2)

    def test_a_node_serves_while_the_write_of_its_clock_file_hangs(self) -> None:
        self.found(1)
        path = self.nodes[1].directory / "clock"
        cluster.wait_for(lambda: path.exists() and path.read_text() == "0 1\n", what="the clock file")
        path.unlink()
        os.mkfifo(path)  # Opening it for writing blocks until there is a reader.
        try:
            self.server.set(WEEKS_S)
            self.assert_dated(time.time())
        finally:
            reader = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
            self.nodes.stop()
            os.close(reader)

    def test_a_cluster_that_is_founded_during_the_boot_has_the_clocks_time(self) -> None:
        begun = time.time()
        self.found(3, is_booting=True)
        self.assert_dated(begun)

    def test_after_a_boot_writes_wait_for_the_server_and_reads_do_not(self) -> None:
        self.found(1)
        node = self.nodes[1]
        cluster.wait_for(lambda: (node.directory / "clock").exists(), what="the clock file")
        last = node.metrics()["kezek_ledger_time_seconds"]
        self.nodes.stop()
        self.server.set(13 * clocks.HOUR_S, is_synchronized=False)
        self.nodes.start()
        self.addCleanup(clocks.remove_shared, [node.process.pid])
        self.assertEqual(self.kezek("territory", "show", 1)["name"], "Қала")
        self.assertIn("3 minutes after a boot", node.get("/readyz")[1])
        metrics = node.metrics()
        self.assertEqual([metrics[f"kezek_{name}"] for name in ("ready", "clock_boot_wait", "clock_trusted", "due")],
                         [0, 1, 1, 0])
        self.assertLess(metrics["kezek_ledger_time_seconds"], last + clocks.HOUR_S)
        self.assertIn("waits for a synchronized clock", node.log())
        self.assertNotIn(" clock_step ", node.log())

        self.server.set(8 * clocks.HOUR_S)
        self.assert_dated(time.time() + 8 * clocks.HOUR_S, 8 * clocks.HOUR_S)

    def test_synchronized_clocks_need_no_operator_after_a_weekend(self) -> None:
        self.found(1)
        self.nodes.stop()
        self.server.set(3 * clocks.DAY_S)
        self.start()
        self.assert_dated(time.time() + 3 * clocks.DAY_S, 3 * clocks.DAY_S)


if __name__ == "__main__":
    result = unittest.main(exit=False, verbosity=2).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
