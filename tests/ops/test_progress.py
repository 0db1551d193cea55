#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests what ops/progress shows on a terminal and elsewhere, and that builds take turns."""
import fcntl
import os
import pathlib
import signal
import subprocess
import tempfile
import unittest

PROGRESS = pathlib.Path(__file__).resolve().parents[2] / "ops/progress"
BUILD = "trap 'exit 2' INT; echo '[1/3] first'; echo '[2/3] second'; echo a warning; read status; exit $status"


class Progress(unittest.TestCase):
    def start(self, reading, writing):
        """Returns the output up to the report of the second step. A fake `sleep` makes the seconds short."""
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (directory / "sleep").write_text("#!/bin/sh\nexec /bin/sleep 0.01\n")
        (directory / "sleep").chmod(0o755)
        self.process = self.enterContext(subprocess.Popen(
            ["env", "--default-signal=INT", PROGRESS, "Building", directory / "log", "sh", "-c", BUILD],
            stdin=subprocess.PIPE, stderr=writing, start_new_session=True,
            env={"PATH": f"{directory}:{os.environ['PATH']}", "TERM": "xterm"}))
        os.close(writing)
        self.output = self.enterContext(open(reading, "rb", buffering=0))
        text = b""
        while b"Building: step 2 of 3" not in text:
            part = self.output.read(4096)
            self.assertTrue(part, text)
            text += part
        return text

    def test_a_terminal_gets_one_line(self):
        self.assertRegex(self.start(*os.openpty()), rb"\A\r\033\[K[^\n]*\Z")
        self.process.communicate(b"0\n")
        self.assertEqual(self.process.returncode, 0)

    def test_a_pipe_gets_whole_lines_and_the_reason_for_a_failure(self):
        self.assertRegex(self.start(*os.pipe()), rb"\A(Building.* s\)\n)+\Z")
        self.process.communicate(b"7\n")
        self.assertRegex(self.output.read(), rb"\A(Building.* s\)\n)*a warning\nBuilding failed.*/log")
        self.assertEqual(self.process.returncode, 7)

    def test_ctrl_c_is_not_reported_as_a_failure(self):
        self.start(*os.pipe())
        os.killpg(self.process.pid, signal.SIGINT)
        self.assertNotIn(b"failed", self.output.read())
        self.assertEqual(self.process.wait(), -signal.SIGINT)


class Build(unittest.TestCase):
    def test_a_second_build_waits_for_the_first(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (directory / "build").mkdir()
        script = '. "$0"; ops/progress() { flock --nonblock build/debug.lock true || echo locked; }; build debug'
        with (directory / "build/debug.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            second = subprocess.Popen(["bash", "-c", script, PROGRESS.with_name("presets.sh")], cwd=directory,
                                      stdout=subprocess.PIPE, bufsize=0)
            self.assertIn(b"Waiting for another build", second.stdout.readline())
        self.assertEqual(second.communicate()[0].count(b"locked"), 2)


if __name__ == "__main__":
    unittest.main()
