#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Who watches nodes of the other version gets every entry once, also when the connection is lost. One node has the released
version, or the cluster would change to rules that its followers do not know.

Nodes of 9111fb5 can not say that they were put back from a backup. A portal of today still gives nobody the record
of another child, and offers wishes only when all nodes know them.
"""
from __future__ import annotations

import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

from released import BUILDS, IS_FIRST_RELEASE, ROOT, cluster

for name in "kezek", "kezek-audit", "kezek-gateway":
    os.environ[name.upper().replace("-", "_")] = str(BUILDS["now"] / "bin" / name)
sys.path.append(str(ROOT / "tests/client/gateway"))

import portal  # noqa: E402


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

    def open_old_town(self) -> portal.Town:
        """Today's portal beside a node of the released version."""
        self.addCleanup(setattr, cluster, "PROGRAM", cluster.PROGRAM)
        cluster.PROGRAM = str(BUILDS["then"] / "bin/kezekd")
        return self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))

    @unittest.skipUnless(IS_FIRST_RELEASE, "later releases know wishes")
    def test_wishes_are_not_offered_before_all_nodes_know_them(self):
        town, code = self.open_old_town(), portal.Code()
        body = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(1), "secret_hash": code.hash}
        path = f"/api/v1/applications/{town.post('/api/v1/applications', body)[1]['application']}"
        self.assertNotIn("wishes", town.get(path, Authorization=f"Receipt {code.digits}")[1]["family"])
        self.assertEqual(town.post(f"{path}/wish", {"kindergartens": [1]}, code)[0], 503)

    @unittest.skipUnless(IS_FIRST_RELEASE, "later releases report a rollback")
    def test_nobody_gets_the_record_that_another_child_had(self):
        town = self.open_old_town()
        node = town.nodes[1]
        kept = node.directory.with_name("night")

        def join(number: int) -> int:
            body = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(number), "secret_hash": "ab" * 32}
            return town.post("/api/v1/applications", body)[0]

        node.stop()
        shutil.copytree(node.directory, kept)
        node.start().wait_ready()
        self.assertEqual([join(number) for number in range(1, 9)], 8 * [201])
        node.stop()
        shutil.rmtree(node.directory)
        kept.rename(node.directory)
        node.start().wait_ready()
        town.wait_for(lambda: town.state() == b"ready\n")
        self.assertEqual(join(9), 504)  # it is written, and not read back


if __name__ == "__main__":
    unittest.main(verbosity=2)
