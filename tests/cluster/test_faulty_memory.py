#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests real nodes and mirrors in whose memory a bit flips."""
from __future__ import annotations

import json
import pathlib
import re
import shutil
import subprocess
import unittest

import attack
import cluster
import failure_town
import faulty_memory

CHILD = "c41d" * 8


class Town(unittest.TestCase):
    """One node, with the application `number` of CHILD."""

    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(1)).start().wait_ready()
        self.node = self.nodes[1]
        self.directory = self.nodes.directory
        self.kezek("territory", "set", 1, "--name", "Семей", "--utc-offset-minutes", 300)
        self.number = self.apply(CHILD)

    def kezek(self, *words: object, **options) -> str:
        return attack.run("kezek", *words, "--endpoints", self.nodes.endpoints, **options)

    def apply(self, child: str) -> int:
        return json.loads(self.kezek("apply", "--territory", 1, "--birth-year", 2023, "--kind", "ordinary",
                                     "--category", "general", "--child", child, "-o", "json"))["index"]

    def start_mirror(self, name: str, program: str, *words: object) -> failure_town.Service:
        (self.directory / name).mkdir()
        data = self.directory / name / "data"
        mirror = failure_town.Service(data, [attack.PROGRAMS / program, *words, "--data", data, "--key",
                                             data.with_suffix(".key"), "--endpoints", self.nodes.endpoints])
        mirror.start()
        self.addCleanup(lambda: (mirror.process.kill(), mirror.process.wait()))
        return mirror

    def start_backup(self, *words: object) -> failure_town.Service:
        self.status = self.directory / "backup.status"
        backup = self.start_mirror("backup", "kezek-audit", "follow", "--status-file", self.status, *words)
        self.wait_for_backup()
        return backup

    def wait_for_backup(self) -> None:
        cluster.wait_for(lambda: self.status.exists() and self.status.read_text() == "ready\n", what="the backup")

    def flip(self, one: cluster.Node | failure_town.Service) -> None:
        def attempt() -> bool:
            try:
                faulty_memory.flip_application(one.process.pid, CHILD, self.number)
            except LookupError:
                return False
            return True
        cluster.wait_for(attempt, what="the application in memory")

    def assert_exits(self, one: cluster.Node | failure_town.Service) -> None:
        self.assertEqual(one.process.wait(cluster.PATIENCE_S), 1, one.log())
        self.assertIn(faulty_memory.REPORT, one.log())
        self.assertEqual(list(one.directory.glob("state/image-*")), [])


class Saving(Town):
    def test_a_node_and_a_mirror_that_are_stopped_do_not_save_a_damaged_state(self) -> None:
        for one in self.start_backup(), self.node:
            self.flip(one)
            one.process.terminate()
            self.assert_exits(one)
        self.node.wait_exit()
        self.node.start().wait_ready()
        self.assertEqual(self.node.stop(), 0)
        self.assertIn("image_saved", self.node.log())


class Running(Town):
    def test_every_idle_process_exits_so_that_systemd_restarts_it(self) -> None:
        program = self.directory / "sms"
        program.touch(0o700)
        processes = {
            "kezek-backup": self.start_backup(),
            "kezek-gateway": self.start_mirror("gateway", "kezek-gateway", "--listen",
                                               f"127.0.0.1:{cluster.free_ports(1)[0]}"),
            "kezek-messages": self.start_mirror("notifier", "kezek-gateway", "messages", "--program", program,
                                                "--messages", self.directory / "notifier.socket", "--addresses",
                                                self.directory / "addresses", "--portal", "https://kezek.example.kz/"),
            "kezekd": self.node,
        }
        for one in processes.values():
            self.flip(one)
        for unit, one in processes.items():
            with self.subTest(unit):
                self.assert_exits(one)
                self.assertNotIn(1, failure_town.final_exit_codes(unit))
        self.assertIn(faulty_memory.REPORT, self.status.read_text())
        self.node.wait_exit()
        self.node.start().wait_ready()
        processes["kezek-backup"].start()
        self.wait_for_backup()

    def test_a_mirror_does_not_blame_the_nodes_for_a_damaged_record_that_an_entry_changes(self) -> None:
        backup = self.start_backup()
        self.flip(backup)
        self.kezek("withdraw", self.number)
        self.assert_exits(backup)
        self.assertEqual(list(backup.directory.glob("difference-*")), [])

    def wait_until_signed(self, index: int) -> None:
        def is_signed() -> bool:
            done = subprocess.run([attack.PROGRAMS / "kezek", "checkpoint", "--endpoints", self.nodes.endpoints],
                                  capture_output=True, text=True)
            return done.returncode == 0 and int(done.stdout.splitlines()[1]) >= index
        cluster.wait_for(is_signed, what=f"a checkpoint of entry {index}")

    def save(self, name: str) -> pathlib.Path:
        self.kezek("snapshot", "save", self.directory / name)
        return self.directory / name

    def test_the_only_nodes_false_checkpoint_is_undone_by_the_restore_that_the_messages_name(self) -> None:
        entry = {"type": "application", "territory": 1, "birth_year": 2023, "kind": "ordinary", "category": "general"}
        lines = (json.dumps(entry | {"child": f"{number + 1:032x}"}) + "\n" for number in range(300))
        self.kezek("load", "-", input="".join(lines))
        self.wait_until_signed(300)
        subtree = re.search("[0-9a-f]{64}", attack.run("kezek-audit", "root", "--data", self.save("good"), "--at", 256))
        backup = self.start_backup()
        faulty_memory.flip(self.node.process.pid, re.escape(bytes.fromhex(subtree[0])), 5)
        last = self.apply("ab" * 16)

        self.assertEqual(backup.process.wait(cluster.PATIENCE_S), 7)
        spoiled = self.save("spoiled")
        audit = subprocess.run([attack.PROGRAMS / "kezek-audit", "verify", "--data", spoiled],
                               capture_output=True, text=True)
        self.assertRegex(backup.log(), "faulty memory is a possible cause: if `kezek-audit verify`.*follow its advice")
        intact = re.search(r"run `kezek snapshot restore` with `--to (\d+)`", audit.stderr)[1]
        self.assertTrue(300 <= int(intact) < int(last), audit.stderr)

        self.node.stop()
        restored = attack.run("kezek", "snapshot", "restore", spoiled, "--data", self.node.directory, "--to", intact,
                              "-o", "json")
        self.node.cluster_id = json.loads(restored)["cluster_id"]
        shutil.rmtree(self.directory / "config/kezek/known")
        self.node.start().wait_ready()
        self.wait_until_signed(self.apply("cd" * 16))
        attack.run("kezek-audit", "verify", "--data", self.save("restored"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
