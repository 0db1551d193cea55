#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What released programs left is restored: a snapshot, a stopped node's directory, a killed one's with its last entries."""
from __future__ import annotations

import json
import pathlib
import shutil
import subprocess
import unittest

from released import BUILDS, cluster

PATIENCE_S = 60
FAMILIES = 20


class Restore(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(3))
        for node in self.nodes:
            node.program = str(BUILDS["then"] / "bin/kezekd")
        self.nodes.start().wait_ready()

    def run_program(self, build: str, program: str, *words: object) -> str:
        done = subprocess.run([BUILDS[build] / "bin" / program, *map(str, words)], capture_output=True, text=True, timeout=PATIENCE_S)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def kezek(self, *words: object, endpoints: str) -> str:
        return self.run_program("then", "kezek", *words, "-o", "json", "--endpoints", endpoints)

    def apply(self) -> int:
        """Returns: the number of an application that was acknowledged."""
        return json.loads(self.kezek("apply", "--territory", 1, "--birth-year", 2021, "--kind", "ordinary", "--category", "general",
                                     "--child", f"{len(self.applications) + 1:032x}", endpoints=self.nodes.endpoints))["index"]

    def restored(self, source: pathlib.Path, *words: object) -> set[int]:
        """Restores with the released options. Returns: the applications that the new directory has."""
        data = source.with_name(f"{source.name}-restored")
        self.run_program("now", "kezek", "snapshot", "restore", source, "--data", data, "--cluster-id", "5e" * 16, "--cluster",
                         f"1=127.0.0.1:{self.nodes[1].peer}", *words)
        lines = self.run_program("now", "kezek-audit", "export", "--data", data).splitlines()
        return {line["index"] for line in map(json.loads, lines) if line["type"] == "application"}

    def test_all_that_was_acknowledged_is_there(self) -> None:
        self.applications: list[int] = []
        self.kezek("territory", "set", 1, "--name", "Қала", "--utc-offset-minutes", 300, endpoints=self.nodes.endpoints)
        for _ in range(FAMILIES):
            self.applications.append(self.apply())
        snapshot = self.nodes.directory / "snapshot"
        self.kezek("snapshot", "save", snapshot, endpoints=self.nodes.endpoints)
        self.assertEqual(self.restored(snapshot), set(self.applications))

        cluster.wait_for(lambda: self.nodes[3].metrics()["kezek_applied_index"] >= self.applications[-1], what="node 3 to have all")
        self.nodes[3].stop()
        self.assertEqual(self.restored(self.nodes[3].directory), set(self.applications))

        self.applications.append(self.apply())
        self.nodes[1].kill()
        self.nodes[2].kill()
        self.assertEqual(self.restored(self.nodes[1].directory), set(self.applications))  # a majority of two is both

        self.run_program("now", "kezek", "snapshot", "restore", self.nodes[2].directory, "--data", self.nodes[2].directory,
                         "--cluster", f"2=127.0.0.1:{self.nodes[2].peer}", "--cluster-id", "5f" * 16)
        alone = self.nodes[2]
        alone.program, alone.cluster_id, alone.roster = cluster.PROGRAM, "5f" * 16, f"2=127.0.0.1:{alone.peer}"
        alone.start().wait_ready()
        shutil.rmtree(self.nodes.directory / "config/kezek/known")  # another cluster is known there
        self.assertEqual(json.loads(self.kezek("show", self.applications[-1], endpoints=alone.endpoint))["position"], FAMILIES + 1)

    def test_released_programs_read_the_cluster_file_of_a_restored_cluster(self) -> None:
        place = self.nodes.directory
        checkpoint = cluster.wait_for(lambda: subprocess.run(
            [BUILDS["then"] / "bin/kezek", "checkpoint", "--endpoints", self.nodes.endpoints],
            capture_output=True, text=True, timeout=PATIENCE_S).stdout, what="a checkpoint")
        (place / "checkpoint").write_text(checkpoint)
        alone = self.nodes[1]  # It keeps its key, so the file names that key for both clusters.
        size = int(checkpoint.splitlines()[1])
        cluster.wait_for(lambda: alone.metrics()["kezek_applied_index"] >= size, what="the checkpoint's entries")
        self.nodes.stop()
        alone.program, alone.cluster_id, alone.roster = cluster.PROGRAM, "5f" * 16, f"1=127.0.0.1:{alone.peer}"
        self.run_program("now", "kezek", "snapshot", "restore", alone.directory, "--data", alone.directory,
                         "--cluster", alone.roster, "--cluster-id", alone.cluster_id)
        alone.start().wait_ready()
        shutil.rmtree(place / "config/kezek/known")
        file = place / "new.kezek"
        file.write_text(self.run_program("now", "kezek", "cluster", "describe", "--endpoints", alone.endpoint))
        self.run_program("then", "kezek", "member", "list", "--cluster-file", file)
        self.run_program("now", "kezek-audit", "check", place / "checkpoint", "--cluster-file", file)


if __name__ == "__main__":
    unittest.main()
