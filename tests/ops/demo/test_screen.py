#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the size of the demonstration's screen, its progress line, and its messages when it cannot start."""

import fcntl
import io
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

DEMO = pathlib.Path(__file__).resolve().parents[3] / "ops/demo"
sys.path.insert(0, str(DEMO))

import screen  # noqa: E402

LINE_COUNT_MAX = 24 - 3 - 1  # ops/try prints up to three lines, and the cursor needs one.


class Output(unittest.TestCase):
    def test_a_successful_run_fits_one_screen(self):
        output = io.StringIO()
        terminal = screen.Screen(output)
        terminal.introduce()
        terminal.show_activity("Loading")
        terminal.loaded(children=97_188, kindergartens=420, places=24_297)
        terminal.failed_over(1, 2, 119.9, was_busy=True)
        terminal.distributed(999_999)
        terminal.agreed(999_999)
        terminal.audited()
        terminal.offer_portal("http://127.0.0.1:65535/en/n/1999#c=" + "9" * 40)
        terminal.offer_audit(pathlib.Path("demo/audit/kezek-audit.html"), 1_000)
        terminal.conclude(pathlib.Path("demo/report.txt"), is_serving=True)
        lines = output.getvalue().splitlines()
        self.assertLessEqual(len(lines), LINE_COUNT_MAX)
        self.assertLessEqual(max(map(len, lines)), 80)
        self.assertNotRegex(output.getvalue(), "Loading|\033")

    def test_the_audit_is_announced_with_its_real_number_of_places(self):
        for places, headline in (1, "1 place needs an explanation"), (21, "21 places need an explanation"):
            output = io.StringIO()
            screen.Screen(output).offer_audit(pathlib.Path("kezek-audit.html"), places)
            self.assertIn(headline, " ".join(output.getvalue().split()))

    def test_a_terminal_shows_the_activity_until_the_next_text_overwrites_it(self):
        output = io.StringIO()
        with mock.patch.object(output, "isatty", return_value=True), mock.patch.dict(os.environ, TERM="xterm"):
            terminal = screen.Screen(output)
        terminal.show_activity("Loading")
        terminal.say("Loaded.")
        *_, activity, text = output.getvalue().split(screen.ERASE_LINE)
        self.assertRegex(activity, r"\ALoading\.\.\. \(\d+ s\)\Z")
        self.assertEqual(text, "Loaded.\n")


class Failures(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def assert_refused(self, message, file_name, *options):
        """The demonstration must fail with MESSAGE, and leave a file of this name alone."""
        file = self.directory / file_name
        file.write_text("earlier")
        done = subprocess.run([sys.executable, DEMO / "demonstrate.py", "--build", "missing", "--directory",
                               self.directory, *options], capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, done.stderr, file.read_text()), (1, "", "earlier"))
        self.assertRegex(" ".join(done.stdout.split()), f"^FAILED: .*{message}")

    def test_a_second_run_leaves_the_first_alone(self):
        lock = os.open(self.directory, os.O_RDONLY)
        self.addCleanup(os.close, lock)
        fcntl.flock(lock, fcntl.LOCK_EX)
        self.assert_refused("Another demonstration is running", "report.txt")

    def test_a_busy_port_is_reported_before_the_simulation(self):
        with socket.create_server(("127.0.0.1", 0)) as other:
            address = f"127.0.0.1:{other.getsockname()[1]}"
            self.assert_refused(f"cannot listen on {address}", "report.txt", "--listen", address)

    def test_a_directory_with_other_files_is_not_emptied(self):
        self.assert_refused("not from a demonstration", "thesis.txt")


if __name__ == "__main__":
    unittest.main()
