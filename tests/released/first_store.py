#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The notifier migrates a store of its first format, reports its damage, and can be backed up."""
from __future__ import annotations

import pathlib
import shutil
import subprocess
import sys
import unittest
from unittest import mock

from archived_town import ROOT, ArchivedTown, read_as_family

sys.path.append(str(ROOT / "ops"))

import cluster  # noqa: E402
import portal  # noqa: E402
from kezek_setup.backup import notifier_store  # noqa: E402
from kezek_setup.base import paths  # noqa: E402
from kezek_setup.base.system import Failure  # noqa: E402
from test_messages import Messenger  # noqa: E402

ADDRESSES, SUBSCRIPTIONS = 5, 3
ERASED = "erased@example.kz"


class FirstStore(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        town = cls.town = cls.enterClassContext(ArchivedTown("623385f"))
        town.start_town()
        cls.messenger = Messenger(town)
        cls.directory = town.directory / "addresses"
        cls.file = cls.directory / "addresses"
        shutil.copytree(cls.directory, town.directory / "released")

    def setUp(self) -> None:
        shutil.rmtree(self.directory)
        shutil.copytree(self.town.directory / "released", self.directory)
        self.log = self.town.directory / "messages.log"
        self.log.write_text("")
        self.enterContext(mock.patch.object(paths, "NOTIFIER_STORE_ID", self.town.directory / self.id()))
        self.addCleanup(lambda: "messages" in self.town.processes and self.town.stop("messages"))

    def count_addresses(self) -> int:
        self.town.wait_for(lambda: self.town.get("/readyz?of=notifier")[0] == 200)
        return sum(len(read_as_family(self.town, family, "/addresses")["addresses"])
                   for family in self.town.expected["families"])

    def check_config(self) -> subprocess.CompletedProcess:
        directory = self.town.directory
        return subprocess.run(
            [portal.GATEWAY, "messages", "--messages", directory / "messages.socket",
             "--addresses", self.directory, "--endpoints", self.town.nodes.endpoints, "--key",
             directory / "messages/kezek/key", "--data", directory / "messages-copy", "--portal",
             "https://kezek.example.kz", "--program", self.messenger.program, "--push-services", "push.example",
             "--check-config"],
            capture_output=True, text=True, timeout=cluster.PATIENCE_S)

    def read_directory(self) -> dict[pathlib.Path, bytes]:
        return {path: path.read_bytes() for path in self.directory.iterdir()}

    def assert_check_changes_nothing(self) -> None:
        before = self.read_directory()
        done = self.check_config()
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.read_directory(), before)

    def test_a_store_with_a_tail_of_zeros_is_migrated_without_what_was_erased(self) -> None:
        self.file.write_bytes(self.file.read_bytes() + bytes(4096))
        self.assert_check_changes_nothing()
        self.messenger.start()
        self.assertEqual(self.count_addresses(), ADDRESSES)
        self.assertEqual(self.check_config().returncode, 0)
        self.assertNotRegex(self.log.read_text(), "store_damaged|store_created|push_key_changed")
        self.town.processes["messages"].kill()
        self.town.stop("messages")
        self.assert_check_changes_nothing()
        self.messenger.start()
        self.town.stop("messages")
        self.assert_check_changes_nothing()
        self.assertEqual(sorted(path.name for path in self.directory.iterdir()), ["addresses", "lock", "push-key"])
        self.assertNotIn(ERASED.encode(), self.file.read_bytes())

    def test_a_flipped_bit_costs_one_address_and_is_reported_before_and_after_the_migration(self) -> None:
        for lost in (1, 2):
            self.file.write_bytes(self.file.read_bytes().replace(b"/family/%d" % lost, b"/familx/%d" % lost))
            self.assertIn("store_damaged", self.check_config().stderr)
            self.messenger.start()
            self.assertEqual(self.count_addresses(), ADDRESSES - lost)
            self.assertRegex(self.log.read_text(), rf"error store_damaged .* records=1 .*addresses\.damaged-{lost}")
            self.town.wait_for(lambda: b"kezek_notifier_store_damage %d" % lost in self.town.get("/metrics")[1])
            self.town.stop("messages")
        self.assertRaisesRegex(Failure, "damaged", notifier_store.read_for_backup, self.directory)

    def test_a_lost_or_damaged_push_key_is_reported(self) -> None:
        key = self.directory / "push-key"
        lines = key.read_text().splitlines()
        lines[1] = lines[1][:55] + ("A" if lines[1][55] != "A" else "B") + lines[1][56:]  # in the private half
        key.write_text("\n".join(lines) + "\n")
        self.assertRegex(self.check_config().stderr, "push-key .*damaged")
        key.unlink()
        self.messenger.start()
        self.assertIn(f"error push_key_changed subscriptions={SUBSCRIPTIONS} ", self.log.read_text())

    def test_a_lost_directory_is_reported_and_the_backup_of_the_running_notifier_restores_it(self) -> None:
        self.messenger.start()
        copies = notifier_store.read_for_backup(self.directory)
        self.town.stop("messages")
        shutil.rmtree(self.directory)
        self.messenger.start()
        self.assertIn("store_created", self.log.read_text())
        self.assertRaisesRegex(Failure, "were lost", notifier_store.read_for_backup, self.directory)
        self.town.stop("messages")
        for path, content in copies.items():
            path.write_bytes(content)
        self.messenger.start()
        self.assertEqual(self.count_addresses(), ADDRESSES)
        self.assertNotRegex(self.log.read_text(), "store_damaged|push_key_changed")


if __name__ == "__main__":
    unittest.main()
