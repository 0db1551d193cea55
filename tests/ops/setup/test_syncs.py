# SPDX-License-Identifier: Apache-2.0
"""What kezek-setup writes is durable when it reports success, and a failed sync is reported.

The model of the disk follows tests/log/faulty_disk.h: a file's sync covers its content, and a directory's its names.
"""
import errno
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

import sandbox
from kezek_setup.base import files
from kezek_setup.checks import services
from kezek_setup.transfer import server


def state_of(path):
    """Returns what a sync of PATH makes durable."""
    if path.is_dir():
        return {child.name: child.lstat().st_ino for child in path.iterdir()}
    return path.read_bytes()


class Syncs(sandbox.Sandbox):
    def setUp(self):
        super().setUp()
        self.patch(os, "fsync", self.sync)
        self.patch(os, "fdatasync", self.sync)

    def sync(self, descriptor):
        self.assert_content_is_synced()
        self.sync_count += 1
        if self.sync_count == self.failing_sync:
            raise OSError(errno.EIO, os.strerror(errno.EIO))
        self.durable[os.fstat(descriptor).st_ino] = state_of(Path(f"/proc/self/fd/{descriptor}"))

    def assert_content_is_synced(self):
        if self.target.is_file():
            self.assertEqual(self.durable.get(self.target.stat().st_ino), state_of(self.target))

    def run_round(self, operation, name, failing_sync):
        """Runs OPERATION on the path NAME in a new directory, which has only the durable file `old`."""
        self.disk = Path(tempfile.mkdtemp(dir=self.root))
        self.durable = {path.stat().st_ino: state_of(path) for path in (self.create(self.disk / "old", "1"), self.disk)}
        self.target, self.sync_count, self.failing_sync = self.disk / name, 0, failing_sync
        operation(self.target)

    def assert_durable(self, operation, name):
        self.run_round(operation, name, failing_sync=None)
        self.assert_content_is_synced()
        for path in (self.target, *self.target.parents):
            if self.disk in path.parents:
                names = self.durable.get(path.parent.stat().st_ino, {})
                self.assertEqual(names.get(path.name), state_of(path.parent).get(path.name), path)
        self.assertGreater(self.sync_count, 0)
        for number in range(1, self.sync_count + 1):
            with self.assertRaises(OSError):
                self.run_round(operation, name, failing_sync=number)

    def test_a_written_file_is_durable(self):
        for name in ("old", "new", "new/parents/file"):
            self.assert_durable(lambda path: files.write(path, b"2"), name)

    def test_a_new_directory_is_durable(self):
        self.assert_durable(files.make_directory, "new/parents/directory")

    def test_a_removal_is_durable(self):
        self.assert_durable(files.remove, "old")

    def test_the_claim_of_an_invitation_and_a_report_are_durable(self):
        self.assert_durable(lambda path: server.publish(path.parent, path.name, "2", replace=False), "claim")
        self.assert_durable(lambda path: server.publish(path.parent, path.name, "2", replace=True), "old")

    def test_the_probe_syncs_what_it_has_written(self):
        self.assert_durable(lambda path: services.probe_disk(path.parent), "none")
        self.run_round(lambda path: services.probe_disk(path.parent), "none", failing_sync=None)
        self.assertIn(bytes(4096), self.durable.values())

    def test_the_compose_service_syncs_a_file_before_it_gets_its_name(self):
        save = re.search(r"^save\(\).*", (sandbox.OPS / "compose-service").read_text(), re.MULTILINE)[0]
        (self.root / "shared").mkdir()
        script = f'{save}\nsync() {{ echo "$1:" $(head -v shared/*); }}\nsave shared/id echo 7'
        output = subprocess.check_output(["bash", "-c", script], cwd=self.root, text=True)
        self.assertEqual(output, "shared/id.new: ==> shared/id.new <== 7\nshared: ==> shared/id <== 7\n")


if __name__ == "__main__":
    unittest.main()
