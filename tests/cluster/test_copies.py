#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Each command reads a copy of the ledger or names its conversion, and a cluster is restored from an auditor's file.

Programs are found beside KEZEKD of the environment.
"""
from __future__ import annotations

import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

import cluster
import guide
import guide_operator
from founding import PROGRAMS, run

sys.path.insert(0, str(guide_operator.MANUAL.parents[1] / "ops"))

from kezek_setup.backup import source  # noqa: E402
from kezek_setup.base.state import State  # noqa: E402
from kezek_setup.base.system import Failure  # noqa: E402

ROWS = dict(guide.ROW.findall(guide_operator.read_sections()["Choose the ledger to restore"]))
[CONVERSION] = [command for name, command in ROWS.items() if "ledger file" in name]
NEW_CLUSTER = "6f" * 16
ADVICE = {"copy": CONVERSION, "lines": "kezek-audit import --from lines --data best",
          "2026-09-01.age": "has only secrets", "backup": "backup/ledger"}


def attempt(command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["bash", "-c", command], capture_output=True, text=True, timeout=cluster.PATIENCE_S)


class Copies(unittest.TestCase):
    def setUp(self) -> None:
        """The auditor's file `copy` has two applications, and the snapshot `older` has one."""
        self.nodes = self.enterContext(cluster.Cluster(1))
        self.node = self.nodes[1].start().wait_ready()
        self.enterContext(contextlib.chdir(self.nodes.directory))
        self.kezek("territory", "set", 1, "--name", "Қала", "--utc-offset-minutes", 300)
        self.apply()
        self.kezek("snapshot", "save", "older")
        self.application = self.apply()
        self.node.stop()
        run("kezek", "snapshot", "save", "newer", "--data", self.node.directory)
        run("kezek-audit", "pack", "--data", "newer", "--out", "copy")

    def kezek(self, *words: object) -> dict[str, int]:
        row: dict[str, int] = json.loads(run("kezek", *words, "-o", "json", "--endpoints", self.node.endpoint))
        return row

    def apply(self) -> int:
        return self.kezek("apply", "--territory", 1, "--birth-year", 2024, "--kind", "ordinary", "--category",
                          "general", "--child", os.urandom(16).hex())["index"]

    def convert(self) -> None:
        done = attempt(CONVERSION)
        self.assertEqual(done.returncode, 0, done.stderr)

    def restore(self, copy: str, data: str | pathlib.Path, code: int = 0) -> None:
        run("kezek", "snapshot", "restore", copy, "--data", data, "--cluster-id", NEW_CLUSTER, code=code)

    def test_each_command_names_the_conversion_of_another_kind_of_copy(self) -> None:
        run("kezek-audit", "export", "--data", "newer", "--out", "lines")
        pathlib.Path("2026-09-01.age").write_text("age-encryption.org/v1\n")
        shutil.copytree("newer", "backup/ledger")
        need_a_directory = [
            "kezek snapshot status {}", "kezek snapshot restore {} --data new", "kezek snapshot save new --data {}",
            f"kezek-audit bootstrap --data {{}} --cluster-id {NEW_CLUSTER} --cluster {self.node.roster}",
            f"kezek-audit follow --data {{}} --endpoints {self.node.endpoint}",
            " ".join(self.node.arguments()).replace(str(self.node.directory), "{}")]
        read_the_file = ["kezek-audit verify --data {}", "kezek-audit compare older {}"]
        cases = [(command, copy, advice) for command in need_a_directory for copy, advice in ADVICE.items()]
        cases += [(command, copy, ADVICE[copy]) for command in read_the_file for copy in ADVICE.keys() - {"copy"}]
        cases += [("kezek-audit import --from {} --data new", copy, advice)
                  for copy, advice in (ADVICE | {"older": "export --data older"}).items() if copy != "lines"]
        before = sorted(pathlib.Path().rglob("*"))
        for command, copy, advice in cases:
            with self.subTest(command.format(copy)):
                done = attempt(command.format(copy))
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(advice, done.stderr)
        for copy in ADVICE.keys() - {"backup"}:
            with self.assertRaises(Failure) as refusal:
                source.locate(State(), copy)
            self.assertIn(ADVICE[copy], str(refusal.exception).replace(f"{pathlib.Path.cwd()}/", ""))
        self.assertEqual(sorted(pathlib.Path().rglob("*")), before)

    def test_a_cluster_that_is_restored_from_the_file_serves_and_continues(self) -> None:
        self.convert()
        self.assertIn("best goes on", run("kezek-audit", "compare", "best", "older"))
        shutil.rmtree(self.node.directory)
        self.restore("best", self.node.directory)
        shutil.rmtree("config/kezek/known", ignore_errors=True)
        self.node.cluster_id = NEW_CLUSTER
        self.node.start().wait_ready()
        self.assertEqual(self.kezek("position", self.application)["position"], 2)
        self.assertEqual(self.kezek("position", self.apply())["position"], 3)

    def test_the_file_replaces_a_ledger_that_it_continues_whatever_the_terms_are(self) -> None:
        self.convert()
        self.restore("older", shutil.copytree("best", "imported"), code=1)
        for data in "older", "newer":
            self.restore("best", data)


if __name__ == "__main__":
    os.environ["PATH"] = f"{PROGRAMS}:{os.environ['PATH']}"
    unittest.main()
