#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests where the demonstration keeps its files, and what it leaves behind."""
import os
import pathlib
import socket
import sys
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "ops/demo"))

import directories  # noqa: E402


class Directories(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.results = self.root / ("менің жобам " * 8)
        self.results.mkdir()
        self.enterContext(mock.patch.object(directories, "TEMPORARY_ROOTS", [str(self.root)]))
        self.enterContext(mock.patch.dict(os.environ, TMPDIR=str(self.results)))

    def test_a_socket_fits_although_the_other_paths_are_long_and_only_logs_are_kept(self):
        with directories.work(self.results) as work, socket.socket(socket.AF_UNIX) as server:
            server.bind(str(work / "pseudonyms.socket"))
            (work / "administrator.key").touch()
            (work / "node1.log").touch()
        self.assertEqual(sorted(self.root.rglob("*")), [self.results, self.results / "node1.log"])

    def test_a_file_system_without_modes_is_refused(self):
        def create_on_windows(**_):
            (self.root / "open").mkdir()
            (self.root / "open").chmod(0o777)
            return self.root / "open"

        with mock.patch.object(tempfile, "mkdtemp", create_on_windows):
            self.assertRaisesRegex(RuntimeError, "TMPDIR.*Linux file system", directories.create_work, self.results)

    def test_the_files_of_a_killed_run_are_removed_but_not_those_of_another_checkout(self):
        killed, other = directories.create_work(self.results), directories.create_work(self.root / "other")
        directories.create_work(self.results)
        self.assertEqual((killed.exists(), other.exists()), (False, True))

    def test_an_interrupted_clearing_can_be_repeated(self):
        paths = self.results / "report.txt", self.results / "audit"
        paths[0].touch()
        paths[1].mkdir()
        with mock.patch("shutil.rmtree", side_effect=KeyboardInterrupt), \
                mock.patch.object(pathlib.Path, "iterdir", return_value=paths):
            self.assertRaises(KeyboardInterrupt, directories.clear, self.results)
        directories.clear(self.results)
        self.assertEqual(list(self.results.iterdir()), [])

    def test_other_files_are_not_deleted(self):
        (self.results / "notes.txt").touch()
        self.assertRaisesRegex(RuntimeError, "not from a demonstration", directories.clear, self.results)
        self.assertTrue((self.results / "notes.txt").exists())


if __name__ == "__main__":
    unittest.main()
