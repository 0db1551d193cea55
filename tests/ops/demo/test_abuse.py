#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Plants the demonstration's abuse in its village, without the city, and audits the download: test_abuse.py BUILD"""

import io
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "ops/demo"))

import demonstrate  # noqa: E402

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()


class LostCommand(unittest.TestCase):
    def test_a_lost_command_is_named_and_the_screen_claims_nothing(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        output = io.StringIO()
        demonstration = demonstrate.Demonstration(BUILD, directory, directory, 1, demonstrate.screen.Screen(output))
        self.addCleanup(demonstration.end)
        demonstration.settle_village()
        demonstration.set_clock(9, 7)
        demonstration.answers("lost").write_text(json.dumps({"request": "ab", "index": 10**6, "result": "ok"}))
        self.assertRaisesRegex(RuntimeError, "Request ab was acknowledged as entry 1000000", demonstration.check)
        self.assertNotIn("Nothing was lost", output.getvalue())
        self.assertIn("ERROR: Acknowledged commands were lost", demonstration.report.path.read_text())


class PlantedAbuse(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        demonstration = demonstrate.Demonstration(BUILD, cls.directory, cls.directory, 1,
                                                  demonstrate.screen.Screen(io.StringIO()))
        cls.folder = demonstration.audit_folder
        port, = demonstrate.cluster.free_ports(1)
        try:
            demonstration.settle_village()
            cls.favourite, cls.last_index = demonstration.plant_abuse()
            with mock.patch.object(demonstrate.portal, "PORT", port):
                demonstration.portal.start()
            cls.folder.fill(demonstration.portal)
        finally:
            demonstration.end()
        cls.export = cls.folder.audit("export", "--data", cls.folder.ledger)

    def test_the_abuse_is_verified_and_the_only_finding(self):
        self.assertEqual(self.folder.check(self.favourite, self.last_index), 1)

    def test_the_privilege_is_given_and_removed_in_signed_entries(self):
        entries = map(json.loads, self.export.splitlines())
        signed = [entry for entry in entries if entry.get("application") == self.favourite and "signature" in entry]
        self.assertEqual([entry.get("category", entry["type"]) for entry in signed],
                         ["out_of_turn", "general", "claim", "enrol"])

    def test_the_folder_has_only_the_page_and_two_files(self):
        self.assertCountEqual(self.folder.directory.iterdir(),
                              [self.folder.page, self.folder.ledger, self.folder.cluster_file])

    def test_another_first_finding_fails_the_check(self):
        self.assertRaisesRegex(RuntimeError, "not the first", self.folder.check, self.favourite + 1, self.last_index)

    def test_an_abuse_after_the_last_checkpoint_fails_the_check(self):
        self.assertRaisesRegex(RuntimeError, "signed only", self.folder.check, self.favourite, self.export.count("\n"))

    def test_a_truncated_download_fails_the_check(self):
        truncated = self.directory / "truncated.ledger"
        truncated.write_bytes(self.folder.ledger.read_bytes()[:-1])
        with mock.patch.object(self.folder, "ledger", truncated):
            self.assertRaisesRegex(RuntimeError, "findings failed", self.folder.check, self.favourite, self.last_index)

    def test_the_second_opinion_agrees_with_the_checkpoints_of_the_download(self):
        statement = subprocess.check_output([ROOT / "ops/second-opinion", "-"], input=self.export, text=True)
        self.assertIn("equal in checkpoints", statement)


if __name__ == "__main__":
    unittest.main()
