# SPDX-License-Identifier: Apache-2.0
"""The gateway's processes log with systemd priorities, and a full pipe does not block them."""
import contextlib
import os
import pathlib
import socket
import subprocess
import tempfile
import time
import unittest

from portal import GATEWAY


class Logging(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        read_end, self.write_end = os.pipe()
        self.log = self.enterContext(os.fdopen(read_end))
        self.addCleanup(os.close, self.write_end)

    def start(self, journal_stream):
        command = [GATEWAY, "keys", "--pseudonyms", self.directory / "s", "--pseudonym-keys", self.directory / "keys"]
        environment = {**os.environ, "JOURNAL_STREAM": journal_stream}
        process = subprocess.Popen(command, stderr=self.write_end, env=environment)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

    def test_a_line_for_the_systemd_journal_has_its_priority(self):
        status = os.fstat(self.write_end)
        self.start(f"{status.st_dev}:{status.st_ino}")
        self.assertRegex(self.log.readline(), r"^<6>\S+Z info listening ")

    def test_a_line_for_another_stream_has_no_priority(self):
        self.start("1:1")
        self.assertRegex(self.log.readline(), r"^\d\S+Z info listening ")

    def test_a_full_pipe_does_not_block_requests(self):
        os.set_blocking(self.write_end, False)
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(self.write_end, b"." * 4096)
        os.set_blocking(self.write_end, True)
        self.start("1:1")

        deadline = time.monotonic() + 60
        with socket.socket(socket.AF_UNIX) as connection:
            while connection.connect_ex(str(self.directory / "s")) != 0:
                self.assertLess(time.monotonic(), deadline, "the pseudonym server does not listen")
                time.sleep(0.01)
            connection.settimeout(60)
            connection.sendall(b"200101500006\n")
            self.assertTrue(connection.recv(1024).endswith(b"\n"))


if __name__ == "__main__":
    unittest.main()
