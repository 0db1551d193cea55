# SPDX-License-Identifier: Apache-2.0
"""The backup's copy of the notifier's database, and its restore."""
import contextlib
import os
import shutil
import sqlite3
import unittest

import sandbox
from kezek_setup.backup import archive, notifier_store, town_files
from kezek_setup.base import paths
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure

VERSION_1 = b"messages\1\0\0\0\0\0\0\0ana@example.kz"


class NotifierStore(sandbox.Sandbox):
    def setUp(self):
        super().setUp()
        self.path = paths.ADDRESSES / "addresses"
        self.patch(town_files, "STATE_DIRECTORIES", {paths.NOTIFIER_KEY.parent: "kezek-messages"})
        self.create(paths.ADDRESSES / "push-key", "push key")
        self.start_notifier(store_id=7)
        for number in range(1, 301):
            self.put("subscriptions", number, f"отбасы-{number}@example.kz")

    def start_notifier(self, store_id):
        """Creates a store, and keeps it open as the notifier does. Its deletions leave traces."""
        self.notifier = self.enterContext(contextlib.closing(sqlite3.connect(self.path, isolation_level=None)))
        self.notifier.executescript("""
            PRAGMA synchronous = OFF; PRAGMA journal_mode = WAL; PRAGMA secure_delete = OFF;
            CREATE TABLE subscriptions (number INTEGER PRIMARY KEY, address TEXT, checksum BLOB);
            CREATE TABLE counters (id INTEGER PRIMARY KEY, value INTEGER, checksum BLOB)""")
        if store_id is not None:
            self.put("counters", notifier_store.STORE_ID_COUNTER, store_id)

    def put(self, table, *columns):
        self.notifier.execute(f"REPLACE INTO {table} VALUES (?, ?, ?)", (*columns, notifier_store.checksum(columns)))

    def back_up(self):
        return notifier_store.read_for_backup(paths.ADDRESSES)

    def restore(self, copies):
        town_files.put_back(State(), {path: archive.File(content) for path, content in copies.items()}, {})

    def count_rows(self):
        with contextlib.closing(sqlite3.connect(self.path)) as database:
            return database.execute("SELECT count(*) FROM subscriptions").fetchone()[0]

    def test_equal_data_gives_an_equal_copy_without_erased_addresses(self):
        first = self.back_up()
        self.assertEqual(sorted(path.name for path in first), ["addresses", "push-key"])
        self.put("subscriptions", 1000, "erased@example.kz" * 500)
        self.assertIn(b"erased@", self.back_up()[self.path])
        self.notifier.execute("DELETE FROM subscriptions WHERE number = 1000")
        self.assertEqual(self.back_up(), first)
        self.notifier.execute("VACUUM")
        self.notifier.close()
        self.assertEqual(self.back_up(), first)
        self.assertEqual(sorted(os.listdir(paths.ADDRESSES)), ["addresses", "push-key"])

    def test_an_open_transaction_is_neither_awaited_nor_copied(self):
        first = self.back_up()
        self.notifier.execute("BEGIN IMMEDIATE")
        self.notifier.execute("DELETE FROM subscriptions")
        self.assertEqual(self.back_up(), first)

    def test_a_damaged_store_gives_no_copy(self):
        self.notifier.close()
        whole = self.path.read_bytes()
        for damaged in (b"", whole[:5000], whole[:-4096], b"T" + whole[1:], whole.replace(b"-17@", b"-16@"),
                        whole[:-4092] + bytes([whole[-4092] ^ 1]) + whole[-4091:]):
            self.path.write_bytes(damaged)
            self.assertRaisesRegex(Failure, "The store", self.back_up)

    def test_no_copy_is_taken_until_the_operator_has_seen_the_dropped_records(self):
        kept = self.create(paths.ADDRESSES / "addresses.damaged-1", "")
        self.assertRaisesRegex(Failure, "remove .*addresses.damaged-1", self.back_up)
        kept.unlink()
        self.back_up()

    def test_a_new_store_does_not_replace_the_copy_of_a_lost_one(self):
        copies = self.back_up()
        self.notifier.close()
        self.path.unlink()
        self.assertRaisesRegex(Failure, "were lost", self.back_up)
        self.start_notifier(store_id=8)
        self.put("subscriptions", 1, "new@example.kz")
        self.assertRaisesRegex(Failure, "were lost", self.back_up)
        paths.NOTIFIER_STORE_ID.unlink()
        self.back_up()
        self.notifier.close()
        self.path.unlink()
        self.restore(copies)
        self.assertEqual(self.back_up(), copies)

    def test_a_restored_store_does_not_meet_the_log_of_another(self):
        copies = self.back_up()
        self.notifier.execute("DELETE FROM subscriptions")
        stale = (paths.ADDRESSES / "addresses-wal").read_bytes()
        self.notifier.close()
        self.path.unlink()
        self.create(paths.ADDRESSES / "addresses-wal", stale)
        self.restore(copies)
        self.assertEqual(self.count_rows(), 300)

    def test_an_operators_own_copy_is_restored_with_its_log(self):
        shutil.copytree(paths.ADDRESSES, self.root / "own")
        self.notifier.close()
        shutil.rmtree(paths.ADDRESSES)
        town_files.put_back(State(), town_files.from_loose_files(None, self.root / "own"), {})
        self.assertEqual(sorted(os.listdir(paths.ADDRESSES)), ["addresses", "addresses.restored", "push-key"])
        self.assertEqual(sorted(path.name for path in self.back_up()), ["addresses", "push-key"])
        self.assertEqual(self.count_rows(), 300)

    def test_version_1_is_restored_and_its_migration_is_no_loss(self):
        self.back_up()
        self.notifier.close()
        self.path.unlink()
        self.restore({self.path: VERSION_1})
        self.assertEqual(self.back_up()[self.path], VERSION_1)
        self.path.unlink()
        self.start_notifier(store_id=None)
        self.back_up()

    def test_a_link_in_place_of_the_store_is_not_followed(self):
        self.notifier.close()
        self.path.symlink_to(self.path.rename(self.root / "elsewhere"))
        self.assertRaises(OSError, self.back_up)

    @unittest.skipUnless(os.geteuid() == 0, "only root can act as the notifier's user")
    def test_root_leaves_no_file_of_its_own(self):
        shutil.copytree(paths.ADDRESSES, self.root / "killed", ignore=shutil.ignore_patterns("*-shm"))
        self.root.chmod(0o755)
        for path in (self.root / "killed", *(self.root / "killed").iterdir()):
            os.chown(path, 65534, 65534)
        copies = notifier_store.read_for_backup(self.root / "killed")
        self.assertEqual(copies[self.root / "killed/addresses"], self.back_up()[self.path])
        self.assertEqual({path.stat().st_uid for path in (self.root / "killed").iterdir()}, {65534})


if __name__ == "__main__":
    unittest.main(verbosity=2)
