#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A released cluster is upgraded from version 6 of the rules while a bulletin is in priority (R58).

All commands come from the released `kezek`, and a program that is linked with the released libkezek watches them.
"""
import contextlib
import json
import subprocess
import unittest

from released import ROOT, THEN, cluster

from new_rules import Background, run
from released_cluster import ReleasedCluster

BEFORE, AFTER = 2021, 2022
"""The birth years of the queues in which a call is given up before and after the last node's upgrade."""


class HeldBulletin(ReleasedCluster):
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

    def test_only_a_call_that_is_given_up_after_the_last_upgrade_holds_its_place(self):
        queues = self.call_first_families()
        watcher = self.watch()
        self.upgrade(1)
        self.upgrade(2)
        self.kezek("rest", queues[BEFORE][0])
        self.upgrade(3)
        self.wait_for_todays_rules()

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


if __name__ == "__main__":
    unittest.main()
