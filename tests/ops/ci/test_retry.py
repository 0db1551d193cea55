#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of .ci/retry.py on a ctest project whose tests are short shell scripts."""
import pathlib
import re
import subprocess
import tempfile
import unittest

RETRY = pathlib.Path(__file__).resolve().parents[3] / ".ci/retry.py"
CTEST = "ctest --output-on-failure --output-junit results.xml"
PROCESS_TEST = "ENVIRONMENT KEZEKD=kezekd"
FLAKY = "[ $run = 2 ] || { echo the first reason; exit 1; }"


class Retry(unittest.TestCase):
    def setUp(self):
        self.build = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def add(self, name, script, properties=""):
        """Adds a test. Its script finds the number of the current run in $run."""
        (self.build / name).write_text(f"echo >>{name}.runs; run=$(wc -l <{name}.runs); {script}")
        with open(self.build / "CTestTestfile.cmake", "a") as tests:
            print(f"add_test({name} sh {name})", file=tests)
            print(f"set_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77 {properties})", file=tests)

    def runs(self, name):
        return len((self.build / f"{name}.runs").read_text())

    def run_ci(self, status, command=CTEST):
        done = subprocess.run([RETRY, self.build, "sh", "-c", command], cwd=self.build, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def test_flaky_process_tests_are_reported_and_the_last_summary_has_no_failure(self):
        self.add("node", FLAKY, PROCESS_TEST)
        self.add("labelled", FLAKY, "LABELS processes")
        self.add("node_stable", "true", PROCESS_TEST)
        self.add("skipped", "exit 77")
        output = self.run_ci(0)
        self.assertEqual(re.findall(r"FLAKY: (\w+) .*\nthe first reason", output), ["node", "labelled"])
        self.assertEqual(re.findall(r"(\d+) tests failed out of", output), ["2", "0", "0"])
        self.assertEqual([self.runs(name) for name in ("node", "labelled", "node_stable")], [2, 2, 1])

    def test_a_flaky_unit_test_is_not_repeated(self):
        self.add("node", FLAKY, PROCESS_TEST)
        self.add("unit", FLAKY)
        self.assertIn("== FAILED: unit (Failed)\nthe first reason", self.run_ci(1))
        self.assertEqual((self.runs("unit"), self.runs("node")), (1, 1))

    def test_a_second_failure_ends_with_the_failing_part_of_a_long_output(self):
        for line in ("    not ok 7 - a claim", "FAIL: test_a_claim", "[  ERROR   ] --- 1 != 2"):
            with self.subTest(line):
                self.setUp()
                self.add("node", f"seq 500; echo '{line}'; echo reason $run; seq 500; exit 1", PROCESS_TEST)
                last_lines = self.run_ci(1).splitlines()[-70:]
                self.assertIn(line, last_lines)
                self.assertIn("reason 2", last_lines)
                self.assertIn("CI FAILED: node (Failed)", last_lines[-1])
                self.assertEqual(self.runs("node"), 2)

    def test_a_timeout_is_named(self):
        self.add("node", "exec sleep 60", f"{PROCESS_TEST} TIMEOUT 0.1")
        self.assertIn("CI FAILED: node (Timeout). It did not pass when", self.run_ci(1).splitlines()[-1])

    def test_a_test_that_skips_its_second_run_has_not_passed(self):
        self.add("node", "[ $run = 1 ] || exit 77; exit 1", PROCESS_TEST)
        self.assertNotIn("FLAKY", self.run_ci(1))

    def test_a_failed_build_is_not_mistaken_for_the_flaky_test_of_an_earlier_run(self):
        self.add("node", FLAKY, PROCESS_TEST)
        subprocess.run(f"{CTEST} >earlier 2>&1", shell=True, cwd=self.build)
        self.assertIn("exited with status 3 outside the tests", self.run_ci(1, "cat earlier; exit 3"))
        self.assertEqual(self.runs("node"), 1)


if __name__ == "__main__":
    unittest.main()
