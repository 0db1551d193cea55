#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The manual's blocks and kezek-setup move and delete data whose directory is the root of a file system.

The test runs in its own mount namespace, and exits with 77 where it cannot mount. Programs are found beside KEZEKD.
"""
from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
import unittest
from unittest import mock

import cluster
import guide
import guide_operator
import small_disk
from founding import run

sys.path.insert(0, str(guide_operator.MANUAL.parents[1] / "tests/ops/setup"))

import sandbox  # noqa: E402
from kezek_setup.backup import notifier_store, rewind  # noqa: E402
from kezek_setup.base import paths, system  # noqa: E402
from kezek_setup.base.state import State  # noqa: E402
from kezek_setup.base.system import Failure  # noqa: E402
from kezek_setup.commands import join  # noqa: E402
from kezek_setup.parts import erasure, node, succession  # noqa: E402

ENTERED = "KEZEK_TEST_MOUNTED_DISK"
SECTIONS = guide_operator.read_sections()
[(_, MOVE_MIRRORS)] = guide_operator.BLOCK.findall(SECTIONS["When all nodes were rolled back"])
DISK_SIZE = 128 << 20
NEW_CLUSTER = "70" * 16


def names(directory: pathlib.Path) -> set[str]:
    return {path.name for path in directory.iterdir()}


class MountedDisk(sandbox.Sandbox):
    def mount(self, path: pathlib.Path) -> pathlib.Path:
        path.parent.mkdir(parents=True, exist_ok=True)
        self.addCleanup(small_disk.SmallDisk(path.parent, path.name, DISK_SIZE).unmount)
        path.with_suffix(".image").unlink(missing_ok=True)
        (path / "lost+found").mkdir(exist_ok=True)  # A tmpfs has none.
        return path

    def type(self, block: str) -> subprocess.CompletedProcess[str]:
        """Runs a block in the sandbox. Its calls of systemctl are only printed."""
        script = 'sudo() { "$@"; }; systemctl() { echo "$@"; }\n' + block.replace("/var/lib/", f"{self.root}/var/lib/")
        return subprocess.run(["bash", "-c", script], capture_output=True, text=True)

    def move_aside(self) -> None:
        done = self.type(guide.MOVE_ASIDE_SCRIPT)
        self.assertEqual(done.returncode, 0, done.stderr)


class Nodes(MountedDisk):
    def start(self, count: int) -> cluster.Cluster:
        """Returns a cluster whose first node has written to its own disk, and has stopped."""
        nodes = self.enterContext(cluster.Cluster(count))
        nodes[1].directory = self.mount(paths.NODE_DATA)
        nodes.start().wait_ready()
        run("kezek", "territory", "set", 1, "--name", "Қала", "--utc-offset-minutes", 300, "--endpoints",
            nodes.endpoints)
        nodes[1].stop()
        return nodes

    def test_a_node_is_replaced_and_a_repetition_leaves_its_successor_alone(self) -> None:
        nodes = self.start(3)
        self.create(paths.NODE_DATA / ".hidden", "")
        before, old_key = names(paths.NODE_DATA), run("kezekd", "key", "--data", paths.NODE_DATA)
        self.assertRaisesRegex(Failure, guide.MOVE_ASIDE, node.require_room, State())
        os.chown(paths.NODE_DATA, 1, 1)
        self.move_aside()
        self.assertEqual(names(paths.NODE_DATA), {"old", "lost+found"})
        self.assertEqual(names(paths.OLD_NODE_DATA), before - {"lost+found"})
        self.assertEqual((paths.NODE_DATA.stat().st_uid, paths.OLD_NODE_DATA.stat().st_mode & 0o777), (1, 0o700))
        self.assertFalse(node.has_data())

        new = nodes.joiner(4, in_place_of=nodes[1])
        new.directory = paths.NODE_DATA
        new.start().wait_live()
        run("kezek", "member", "add", f"4={new.host}:{new.peer}", "--client", new.endpoint, "--replaces", 1,
            "--endpoints", f"{nodes[2].endpoint},{nodes[3].endpoint}", "--timeout", int(cluster.PATIENCE_S))
        self.assertNotEqual(run("kezekd", "key", "--data", paths.NODE_DATA), old_key)

        repeated = self.type(guide.MOVE_ASIDE_SCRIPT)
        self.assertEqual((repeated.returncode, repeated.stdout), (1, ""))
        new.wait_ready()
        self.assertEqual(run("kezekd", "key", "--data", paths.OLD_NODE_DATA), old_key)

    def test_a_ledger_is_restored_beside_the_old_data(self) -> None:
        only = self.start(1)[1]
        self.move_aside()
        run("kezek", "snapshot", "restore", paths.OLD_NODE_DATA, "--data", paths.NODE_DATA, "--cluster-id", NEW_CLUSTER)
        only.cluster_id = NEW_CLUSTER
        only.start().wait_ready()
        self.assertTrue(json.loads(run("kezek", "snapshot", "status", paths.OLD_NODE_DATA, "-o", "json"))["last_index"])

    def test_each_mirror_starts_again_after_its_files_were_moved(self) -> None:
        only = self.start(1)[1].start().wait_ready()
        self.mount(paths.GATEWAY_KEY.parent)
        mirrors = paths.GATEWAY_KEY.with_name("ledger"), self.mount(paths.BACKUP_LEDGER)
        for count in 1, 2:
            for mirror in mirrors:
                run("kezek-audit", "follow", "--data", mirror, "--endpoints", only.endpoint, "--to", 2)
            done = self.type(f"date() {{ echo {count}; }}\n{MOVE_MIRRORS}")
            self.assertEqual((done.returncode, done.stderr), (0, ""))
            for mirror in mirrors:
                self.assertEqual(len(names(mirror) - {"lost+found"}), count)
                run("kezek", "snapshot", "status", mirror / f"ledger.before-restore-{count}")


class Setup(MountedDisk):
    def setUp(self) -> None:
        super().setUp()
        self.patch(system, "run", lambda *_: "")

    def test_a_discarded_attempt_to_join_keeps_the_old_data(self) -> None:
        state = State()
        self.create(self.mount(paths.NODE_DATA) / "identity", "former")
        self.move_aside()
        node.configure(state, 4, NEW_CLUSTER, "127.0.0.1", True, {})
        self.assertEqual(paths.NODE_DATA.stat().st_mode & 0o777, 0o700)
        self.create(paths.NODE_DATA / "identity", "attempt")
        join.discard_attempt(state, [], NEW_CLUSTER)
        self.assertEqual(names(paths.NODE_DATA), {"old", "lost+found"})
        self.assertEqual((paths.OLD_NODE_DATA / "identity").read_text(), "former")

    def test_a_mirror_that_is_ahead_is_kept_on_its_disk(self) -> None:
        self.patch(rewind, "cluster", mock.MagicMock())
        self.patch(rewind, "is_ahead", lambda *_: True)
        self.create(self.mount(paths.BACKUP_LEDGER) / "ledger/data.mdb", "ahead")
        rewind.set_mirror_aside("kezek-backup", paths.BACKUP_KEY)
        [kept] = paths.BACKUP_LEDGER.glob("ledger*")
        self.assertEqual((kept / "ledger/data.mdb").read_text(), "ahead")
        self.assertIn(str(kept), self.output.getvalue())

    def test_a_replaced_first_machine_retires_its_addresses(self) -> None:
        self.create(self.mount(paths.ADDRESSES) / "push-key", "secret")
        self.assertEqual(notifier_store.other_files(paths.ADDRESSES), [paths.ADDRESSES / "push-key"])
        self.create(paths.RETIRED, "replaced")
        self.patch(succession, "mailbox", mock.Mock())
        succession.retire_if_replaced(State(recovery={"recipient": "age1"}))
        self.assertEqual(len(list(paths.ADDRESSES.glob("addresses.retired-*/push-key"))), 1)
        self.assertEqual(notifier_store.other_files(paths.ADDRESSES), [])

    def test_erased_disks_can_serve_another_town(self) -> None:
        disks = [self.mount(path) for path in (paths.NODE_DATA, paths.PSEUDONYM_KEYS.parent, paths.ADDRESSES,
                                               paths.GATEWAY_KEY.with_name("ledger"), paths.BACKUP)]
        for disk in disks:
            self.create(disk / "old/.key", "secret")
        self.assertRaises(Failure, State().refuse_foreign, paths.ADDRESSES)
        for path in erasure.targets(State()):
            erasure.delete(path)
        self.assertEqual([names(disk) for disk in disks], [{"lost+found"}] * len(disks))
        State().refuse_foreign(*disks)


if __name__ == "__main__":
    if ENTERED not in os.environ:
        if subprocess.run(["unshare", "--mount", "true"], capture_output=True).returncode != 0:
            sys.exit(77)
        os.execvpe("unshare", ["unshare", "--mount", sys.executable, *sys.argv], os.environ | {ENTERED: "1"})
    unittest.main()
