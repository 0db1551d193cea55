#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of how ops/torture stops and resumes a run, with the fake kinds of fake_torture.py."""
import os
import pathlib
import select
import signal
import subprocess
import sys
import tempfile
import unittest

FAKE = pathlib.Path(__file__).with_name("fake_torture.py")
ALL = ["slice0", "slice1", "slice2", "rounds", "rounds"]
COMPLETE = "The run is complete. Failed batches: 0."
TIMEOUT_S = 120
HANG = "(setsid sh -c 'echo $$ > hanging; exec sleep 1000' &); exec sleep 1000"
"""A batch that leaves an orphan in another session, and writes that process's id to the pipe `hanging`."""


class Resume(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.journal = self.directory / "torture/report.jsonl"
        self.write(program="first", commit="aaa", begun="")
        os.mkfifo(self.directory / "hanging")

    def write(self, **files: str) -> None:
        for name, text in files.items():
            (self.directory / name).write_text(text)

    def start(self, *options: str) -> subprocess.Popen[str]:
        process = subprocess.Popen([sys.executable, "-B", FAKE, self.directory, *options], stdout=subprocess.PIPE,
                                   stderr=subprocess.STDOUT, text=True, start_new_session=True,
                                   preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def check(self, options: list[str], code: int, batches: list[str], *sentences: str) -> None:
        """Runs one part, and checks its exit code, the batches that it began, and its output."""
        self.write(begun="")
        process = self.start(*options)
        output = process.communicate(timeout=TIMEOUT_S)[0]
        self.assertEqual((process.returncode, (self.directory / "begun").read_text().split()), (code, batches), output)
        for sentence in sentences:
            self.assertIn(sentence, output)

    def hang_in_second_slice(self) -> tuple[subprocess.Popen[str], int]:
        """Returns the running program, and a pidfd of its batch's orphan."""
        self.write(slice1=HANG)
        process = self.start()
        orphan = os.pidfd_open(int((self.directory / "hanging").read_text()))
        self.addCleanup(os.close, orphan)
        self.write(slice1="")
        return process, orphan

    def test_the_report_covers_all_parts_and_names_their_commits(self) -> None:
        self.check(["--only", "rounds"], 0, ALL[3:], "INCOMPLETE", "below the figure asked for: sliced")
        self.check(["--report"], 3, [], "INCOMPLETE")
        self.write(commit="bbb")
        self.check(["--resume"], 0, ALL[:3], COMPLETE, "commit: aaa, bbb;", "parts: 2")
        self.assertIn(COMPLETE, (self.directory / "torture/report.txt").read_text())
        self.check(["--report"], 0, [], COMPLETE)

    def test_an_interrupted_run_leaves_no_process_and_continues_with_the_interrupted_batch(self) -> None:
        for number, code in (signal.SIGINT, 3), (signal.SIGTERM, 3), (signal.SIGKILL, -signal.SIGKILL):
            with self.subTest(number.name):
                process, orphan = self.hang_in_second_slice()
                os.killpg(process.pid, number)
                self.assertEqual(process.wait(TIMEOUT_S), code)
                self.assertTrue(select.select([orphan], [], [], TIMEOUT_S)[0], "a process was left behind")
                self.check(["--resume"], 0, ALL[1:], COMPLETE)

    def test_a_skipped_case_does_not_hide_a_failed_one(self) -> None:
        self.write(slice1="echo SKIPPED: one case; exit 1")
        self.check(["--only", "sliced"], 1, ALL[:3], "VIOLATED")

    def test_a_second_program_cannot_use_a_running_run(self) -> None:
        self.hang_in_second_slice()
        self.check([], 2, [], "another ops/torture is using")

    def test_no_batch_begins_after_the_time_limit(self) -> None:
        self.check(["--minutes", "1e-12"], 3, [], "INCOMPLETE")

    def test_only_the_missing_slice_and_the_batch_of_a_torn_line_run_again(self) -> None:
        self.check([], 0, ALL)
        lines = self.journal.read_bytes().splitlines(keepends=True)
        del lines[1]  # In parallel, later slices can finish before the first one.
        self.journal.write_bytes(b"".join(lines)[:-9] + b"\0" * 40)
        self.check(["--resume"], 0, ["slice0", "rounds"], COMPLETE)
        self.check(["--report"], 0, [], COMPLETE)

    def test_a_failure_of_an_earlier_part_fails_the_run(self) -> None:
        self.write(slice1="echo evidence; exit 1")
        self.check(["--only", "sliced"], 1, ALL[:3])
        self.check(["--resume"], 1, ALL[3:], "FAILED sliced", "The run is complete. Failed batches: 1.")
        self.assertEqual([log.read_text() for log in self.journal.parent.glob("*.log")], ["evidence\n"])

    def test_a_kind_that_could_not_run_is_tried_again(self) -> None:
        self.write(slice1="exit 77")
        self.check([], 0, ["slice0", "slice1", "rounds", "rounds"], "did not run: sliced", "INCOMPLETE")
        self.write(slice1="")
        self.check(["--resume"], 0, ["slice1", "slice2"], COMPLETE)

    def test_results_of_different_programs_are_never_mixed(self) -> None:
        self.write(slice1="echo second > program")
        self.check([], 2, ALL[:2], "have changed since this run began at commit aaa")
        self.check(["--resume"], 2, [], "have changed since")
        self.write(slice1="", program="first")
        self.check(["--resume"], 0, ALL[1:], COMPLETE)

    def test_an_unusable_journal_is_refused_and_a_new_run_keeps_it(self) -> None:
        self.check(["--resume"], 2, [], "has no run")
        self.check(["--only", "rounds"], 0, ALL[3:])
        part, *batches = self.journal.read_text().splitlines(keepends=True)
        for lines, sentence in ([part, "{\n", *batches], "is damaged"), (batches, "does not say which programs"):
            self.journal.write_text("".join(lines))
            self.check(["--resume"], 2, [], sentence)
        self.check([], 0, ALL, COMPLETE)
        self.assertEqual((self.directory / "torture.previous/report.jsonl").read_text(), "".join(batches))


if __name__ == "__main__":
    unittest.main()
