#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Today's kezek-setup opens the state, the backup and the recovery file of every release (freeze_machine.py).

Nothing here depends on the date. tests/cluster/setup_full_stop.py runs the same files on real machines.
"""
import contextlib
import dataclasses
import io
import json
import os
import pathlib
import sqlite3
import sys
import tarfile
import unittest

from freeze_machine import frozen_towns

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "ops/setup"))
import sandbox  # noqa: E402
from kezek_setup.backup import links, notifier_store, rewind, source  # noqa: E402
from kezek_setup.base import paths, system  # noqa: E402
from kezek_setup.base.state import Guest, State  # noqa: E402
from kezek_setup.commands.first_machine import Secrets  # noqa: E402
from kezek_setup.parts import cluster, history, roster  # noqa: E402

TOWNS = dict(frozen_towns())
SECRETS = (paths.PSEUDONYM_KEYS, paths.ADDRESSES / "push-key", paths.GATEWAY_CONFIG, paths.NOTIFIER_CONFIG)
LOG_KEY, STORE = paths.LOG_KEY, paths.ADDRESSES / notifier_store.NAME


def files_in(packed: bytes) -> dict[pathlib.Path, bytes]:
    with tarfile.open(fileobj=io.BytesIO(packed)) as tar:
        return {pathlib.Path("/", member.name): tar.extractfile(member).read() for member in tar if member.isfile()}


class Release(sandbox.Sandbox):
    def __init__(self, name: str, commit: str) -> None:
        super().__init__(name)
        self.commit, self.town = commit, TOWNS[commit]
        self.expected = json.loads(self.town["expected.json"])

    def __str__(self) -> str:
        return f"{super().__str__()} of {self.commit}"

    def become(self, machine: str) -> State:
        for path, content in files_in(self.town[f"{machine}.tar"]).items():
            self.create(self.root / path.relative_to("/"), content)
        state = State.load()
        self.assertLessEqual(json.loads(paths.STATE.read_bytes()).items(), dataclasses.asdict(state).items())
        return state

    def open_secrets(self) -> Secrets:
        self.become("backup")
        return Secrets.open(source.in_directory(paths.BACKUP).archive_of(None), "",
                            self.create(self.root / "recovery.txt", self.town["recovery.txt"]))

    def test_the_first_machine_knows_its_backup_and_reads_its_last_report(self) -> None:
        state = self.become("first")
        self.assertEqual([(machine.address, machine.duties) for machine in roster.load(state).machines],
                         [("10.0.0.1", ["first", "gateway", "node"]), ("10.0.0.2", ["backup"])])
        [guest] = links.linked_guests(state)
        self.assertEqual(links.split_report(links.latest_report(guest))[1], "")

    def test_the_backup_knows_the_first_machine(self) -> None:
        state = self.become("backup")
        self.assertEqual(links.first_machine(state).ticket.address, "10.0.0.1:7005")
        self.assertIn(roster.load(state).email, ("", "sysadmin@kezek.test"))  # The oldest releases have no roster.

    def test_the_secrets_have_the_first_machines_keys_and_settings(self) -> None:
        secrets, first = self.open_secrets(), files_in(self.town["first.tar"])
        for path in (*SECRETS, *first.keys() & {LOG_KEY}):
            self.assertEqual(secrets.stored[path].content, first[path], path)
        self.assertEqual(secrets.answers["domain"], "kezek.test")
        self.assertIn("backup", [Guest(**guest).kind for guest in secrets.description["guests"]])

    def test_the_secrets_have_the_familys_address(self) -> None:
        store = self.create(self.root / "store", self.open_secrets().stored[STORE].content)
        self.assertEqual(notifier_store.copy_in_place(store).damaged_rows, 0)
        with contextlib.closing(sqlite3.connect(store)) as database:
            rows = database.execute("SELECT application, address, is_confirmed FROM subscriptions").fetchall()
        self.assertEqual(rows, [(self.expected["application"], self.expected["address"], 1)])

    def test_the_ledger_is_whole_and_accepts_the_recovery_files_key(self) -> None:
        secrets, ledger = self.open_secrets(), source.in_directory(paths.BACKUP).ledger
        exported = system.run("kezek-audit", "export", "--data", ledger).splitlines()
        for entry, line in zip(self.expected["ledger"], exported, strict=True):
            self.assertLessEqual(entry.items(), json.loads(line).items())
        self.assertEqual(history.of_copy(ledger).cluster_id, cluster.id_in(paths.CLUSTER_FILE.read_text()))
        self.assertTrue(cluster.is_administrator(rewind.actors(ledger, None), secrets.administrator.hash))


if __name__ == "__main__":
    assert TOWNS, "no archive has the folder machine"
    os.environ["PATH"] = f"{pathlib.Path(os.environ['KEZEKD']).parent}:{os.environ['PATH']}"
    names = unittest.defaultTestLoader.getTestCaseNames(Release)
    suite = unittest.TestSuite(Release(name, commit) for commit in TOWNS for name in names)
    sys.exit(not unittest.TextTestRunner().run(suite).wasSuccessful())
