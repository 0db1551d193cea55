#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Who watches nodes of the other version gets every entry once, also when the connection is lost. One node has the released
version, or the cluster would change to rules that its followers do not know.
"""
from __future__ import annotations

import json
import pathlib
import subprocess
import unittest

from released import BUILDS, cluster


def run(build: str, name: str, *words: object) -> str:
    return subprocess.run([BUILDS[build] / "bin" / name, *map(str, words)], check=True, capture_output=True, text=True,
                          timeout=cluster.PATIENCE_S).stdout


class Watching(unittest.TestCase):
    def watch(self, nodes: cluster.Cluster, build: str) -> None:
        """A watch and a follower of that build, while the node that they ask is started again and again."""
        node, at = nodes[1], ("--endpoints", nodes[1].endpoint)
        printed = pathlib.Path(nodes.directory / "printed")
        with printed.open("w") as out:
            watch = subprocess.Popen([BUILDS[build] / "bin/kezek", "watch", "--from", "1", *at], stdout=out, stderr=subprocess.DEVNULL)
        self.addCleanup(watch.wait)
        self.addCleanup(watch.kill)
        for number in range(1, 4):
            answer = json.loads(run("then", "kezek", "territory", "set", number, "--name", "Семей", "--utc-offset-minutes", 300,
                                    "-o", "json", *at))
            last = answer["index"]
            run(build, "kezek-audit", "follow", "--data", nodes.directory / "followed", "--to", last, *at)
            cluster.wait_for(lambda: f'"index":{last},' in printed.read_text(), what=f"entry {last}")
            node.restart().wait_ready()
        whole = run("now", "kezek", "watch", "--from", 1, "--to", last, *at)
        self.assertEqual(printed.read_text()[:len(whole)], whole)

    def test_each_version_watches_nodes_of_the_other(self):
        for build, other in ("then", "now"), ("now", "then"):
            with self.subTest(nodes=other), cluster.Cluster(2) as nodes:
                nodes[1].program = str(BUILDS[other] / "bin/kezekd")
                nodes[2].program = str(BUILDS["then"] / "bin/kezekd")
                nodes.start().wait_ready()
                self.watch(nodes, build)


if __name__ == "__main__":
    unittest.main(verbosity=2)
