#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A released cluster is upgraded to version 7 of the rules while a bulletin is in priority (R58).

All commands come from the released `kezek`, and a program that is linked with the released libkezek watches them.
"""
import contextlib
import datetime
import json
import subprocess
import unittest

from released import BUILDS, ROOT, RULES, THEN, TODAYS_RULES, cluster

from new_rules import ZONE, Background, run

BEFORE, AFTER = 2021, 2022
"""The birth years of the queues in which a call is given up before and after the last node's upgrade."""


class HeldBulletin(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(3))

    def kezek(self, *words, code=0):
        options = ("-o", "json", "--timeout", 60, "--endpoints", self.nodes.endpoints)
        return json.loads(run("then", "kezek", *words, *options, code=code).stdout)

    def skip_to(self, instant):
        now = datetime.datetime.now(ZONE).isoformat(timespec="seconds")
        self.clock = "--demo-clock", f"{instant}:00+05:00,1,{now}"
        self.nodes.stop()
        self.nodes.start(*self.clock).wait_ready()

    def call_first_families(self):
        """Returns the three applications of each queue. On Monday, the first one is called for the only place."""
        self.skip_to("2026-11-15T12:00")
        self.kezek("territory", "set", 1, "--name", "Town", "--utc-offset-minutes", 300)
        self.kezek("kindergarten", "set", 1, "--territory", 1, "--name", "Балапан", "--open", "true")
        queues = {}
        for year in BEFORE, AFTER:
            queue = ("--birth-year", year, "--kind", "ordinary")
            queues[year] = [self.kezek("apply", "--territory", 1, *queue, "--category", "general",
                                       "--child", f"{year}{child:028}")["index"] for child in range(3)]
            self.kezek("vacancy", "--kindergarten", 1, *queue, "--places", 1)
        self.skip_to("2026-11-15T18:00")
        cluster.wait_for(lambda: self.kezek("bulletins", 1), what="the publication")
        self.skip_to("2026-11-16T07:00")
        cluster.wait_for(lambda: self.kezek("show", queues[AFTER][0])["state"] == "called", what="the calls")
        return queues

    def watch(self):
        program = self.nodes.directory / "watch"
        subprocess.run(["cc", "-I", THEN.parent / "source/client/include", ROOT / "tests/released/watch.c",
                        "-o", program, "-L", THEN / "client/lib", "-lkezek"], check=True)
        watcher = Background(self.enterContext(contextlib.ExitStack()), program, program, self.nodes.endpoints)
        cluster.wait_for(lambda: "grant" in watcher.output.read_text(), what="the watch")
        return watcher

    def upgrade(self, number):
        self.assertEqual({node.metrics()["kezek_rules_version"] for node in self.nodes}, {RULES})
        self.nodes[number].program = cluster.PROGRAM
        self.nodes[number].restart(*self.clock).wait_ready()

    def test_only_a_call_that_is_given_up_after_the_last_upgrade_holds_its_place(self):
        for node in self.nodes:
            node.program = str(THEN / "bin/kezekd")
        queues = self.call_first_families()
        watcher = self.watch()
        self.upgrade(1)
        self.upgrade(2)
        self.kezek("rest", queues[BEFORE][0])
        self.upgrade(3)
        cluster.wait_for(lambda: all(node.metrics()["kezek_rules_version"] == TODAYS_RULES for node in self.nodes))

        self.kezek("claim", queues[BEFORE][2], 1)
        self.kezek("rest", queues[AFTER][0])
        self.assertEqual(self.kezek("claim", queues[AFTER][2], 1, code=1)["result"], "no_access")
        self.assertEqual([row["last_day"] for row in self.kezek("bulletins", 1)], ["2026-11-18"])
        self.skip_to("2026-11-19T07:00")
        cluster.wait_for(lambda: not self.kezek("bulletins", 1), what="the end of the bulletin")
        last = self.kezek("claim", queues[AFTER][1], 1)["index"]

        cluster.wait_for(lambda: f"\n{last} claim ok" in watcher.output.read_text(), what="the released library")
        entries = run("then", "kezek", "watch", "--from", 1, "--to", last, "--endpoints", self.nodes.endpoints).stdout
        self.assertEqual(watcher.output.read_text().splitlines()[:last],
                         [f"{entry['index']} {entry['type']} {entry.get('result', 'ok')}"
                          for entry in map(json.loads, entries.splitlines())])
        self.nodes.stop()
        run("now", "kezek-audit", "verify", "--data", self.nodes[3].directory)

    def test_a_year_under_the_released_rules_keeps_its_results_and_its_digest(self):
        lines, data = self.nodes.directory / "year.jsonl", self.nodes.directory / "year"
        lines.write_text(run("now", "kezek-year", RULES, 2, 1).stdout)
        run("then", "kezek-audit", "import", "--from", lines, "--data", data)
        for command in "export", "digest", "positions":
            outputs = {run(build, "kezek-audit", command, "--data", data).stdout for build in BUILDS}
            self.assertEqual(len(outputs), 1, command)


if __name__ == "__main__":
    unittest.main()
