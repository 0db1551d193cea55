#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of .ci/retry.py on a ctest project whose tests are short shell scripts."""
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
RETRY = ROOT / ".ci/retry.py"
CTEST = "ctest --output-on-failure --output-junit results.xml"
PROCESS_TEST = "ENVIRONMENT KEZEKD=kezekd"
BROWSER_TEST = "ENVIRONMENT CHROMIUM=chromium"
FLAKY = "[ $run = 2 ] || { echo the first reason; exit 1; }"

TIMES_OUT = "cluster.wait_for(lambda: False, 0)"
VIOLATES = "attack.demand(False, 'an acknowledged entry is lost')"
HANGS = "echo; echo hanging; exec sleep 60"
ENDS_HANGING = 'TIMEOUT_AFTER_MATCH "0.1;hanging"'
# What a test's output may contain after a bug.
EVIDENCE = [
    "attack.Violation: the nodes, the replay and what was acknowledged do not agree",
    "../../node/core/core.c:120: index <= core->last_index",
    "==71==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000000010",
    "==71==ERROR: LeakSanitizer: detected memory leaks",
    "WARNING: ThreadSanitizer: data race (pid=71)",
    "log/log.c:31:9: runtime error: signed integer overflow",
    "# Crash: gateway exited with status 1. Its log says:",
    "node 2 stopped by itself:",
    "subprocess.CalledProcessError: Command 'kezek' died with <Signals.SIGSEGV: 11>.",
    "RuntimeError: the follower has ended with -6:",
    "Segmentation fault",
    "RuntimeError: unreachable",
]


def python(*lines):
    """Returns the command that runs these lines with the real harness."""
    program = "\n".join(["import attack, cluster, subprocess, sys, threading, unittest", *lines])
    return f"PYTHONPATH={shlex.quote(str(ROOT / 'tests/cluster'))} {sys.executable} -c {shlex.quote(program)}"


def cases(*bodies):
    """Returns the command that runs a unittest case for each of these statements."""
    methods = [f"    def test_{number}(self): {body}" for number, body in enumerate(bodies)]
    return python("class Cases(unittest.TestCase):", *methods, "unittest.main()")


def once(script):
    """Returns a script that passes when it is repeated."""
    return f"[ $run = 1 ] || exit 0; {script}"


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

    def assert_final(self, script, properties, reason):
        """Asserts that a test whose first run is SCRIPT fails CI without a second run."""
        with self.subTest(script=script, properties=properties):
            self.setUp()
            self.add("node", once(script), properties)
            self.assertIn(f"because node {reason}", self.run_ci(1).splitlines()[-1])
            self.assertEqual(self.runs("node"), 1)

    def test_time_outs_are_repeated(self):
        scripts = {
            "script": python(TIMES_OUT),
            "cases": cases("pass", TIMES_OUT, "subprocess.run(['sleep', '60'], timeout=0)", "self.skipTest('')"),
            "rounds": python(f"sys.exit(attack.main('kill', lambda *_: {TIMES_OUT}, 'about', 1))"),
        }
        for name, script in scripts.items():
            self.add(name, once(script), "LABELS processes")
        self.add("hanging", once(f"printf ..; {HANGS}"), f"{PROCESS_TEST} {ENDS_HANGING}")
        self.assertCountEqual(re.findall(r"FLAKY: (\w+)", self.run_ci(0, f"{CTEST} -j 4")), [*scripts, "hanging"])

    def test_a_lost_entry_fails_although_it_does_not_recur(self):
        for script in cases(VIOLATES), python(f"sys.exit(attack.main('kill', lambda *_: {VIOLATES}, 'about', 1))"):
            self.assert_final(script, PROCESS_TEST, "shows a bug: Violation: an acknowledged entry is lost")

    def test_a_failure_that_is_not_only_a_time_out_is_final(self):
        for script in ("exit 1", "echo Timed out; exit 1", cases(TIMES_OUT, "self.assertEqual(1, 2)"),
                       cases("{}[1]", TIMES_OUT), python("try: {}[1]", f"finally: {TIMES_OUT}"),
                       f"{python(TIMES_OUT)}; echo the ledgers differ; exit 1"):
            self.assert_final(script, PROCESS_TEST, "has a failure that is not a time-out")

    def test_evidence_of_a_bug_is_final_even_in_a_browser_test(self):
        for line in EVIDENCE:
            self.assert_final(f"echo {shlex.quote(line)}; exit 1", BROWSER_TEST, f"shows a bug: {line}")

    def test_a_test_that_dies_by_a_signal_is_final(self):
        self.assert_final("ulimit -c 0; kill -SEGV $$", BROWSER_TEST, "crashed")

    def test_a_time_out_after_a_crash_is_final(self):
        crash = ("with cluster.Cluster(1) as nodes:",
                 "    nodes[1].prefix = ['sh', '-c', 'ulimit -c 0; kill -SEGV $$']",
                 "    nodes[1].start().wait_exit()", f"    {TIMES_OUT}")
        self.assert_final(f"TMPDIR=$PWD {python(*crash)}", PROCESS_TEST, "shows a bug: Crash: node 1")

    def test_a_test_that_hangs_after_a_failure_is_final(self):
        properties = f"{PROCESS_TEST} {ENDS_HANGING}"
        self.assert_final(f"echo '{EVIDENCE[1]}'; {HANGS}", properties, "shows a bug")
        self.assert_final(cases(VIOLATES, f"subprocess.run({HANGS!r}, shell=True)"), properties, "shows a bug")
        for progress in ".F.", "test_a (Cases.test_a) ... FAIL":
            self.assert_final(f"echo '{progress}'; {HANGS}", properties, "has a failure that is not a time-out")

    def test_evidence_is_found_in_the_middle_of_an_output_that_ctest_truncates(self):
        script = f"seq 100000; printf '\\0\\377\\n'; echo '{EVIDENCE[2]}'; seq 100000; {python(TIMES_OUT)}"
        self.assert_final(script, PROCESS_TEST, "shows a bug: ==71==ERROR")

    def test_one_final_failure_among_several_prevents_every_repetition(self):
        for name in "abcd":
            self.add(name, FLAKY, BROWSER_TEST)
        self.add("node", once(f"echo '{EVIDENCE[1]}'; exit 1"), PROCESS_TEST)
        self.assertIn(f"== FAILED: node (Failed)\n{EVIDENCE[1]}", self.run_ci(1))
        self.assertEqual([self.runs(name) for name in (*"abcd", "node")], [1] * 5)

    def test_flaky_browser_tests_are_reported_and_the_last_summary_has_no_failure(self):
        self.add("node", FLAKY, BROWSER_TEST)
        self.add("page", FLAKY, BROWSER_TEST)
        self.add("node_stable", "true", PROCESS_TEST)
        self.add("skipped", "exit 77")
        output = self.run_ci(0)
        self.assertEqual(re.findall(r"FLAKY: (\w+) .*\nthe first reason", output), ["node", "page"])
        self.assertEqual(re.findall(r"% tests passed(?:, (\d+) tests failed)? out of", output), ["2", "", ""])
        self.assertEqual([self.runs(name) for name in ("node", "page", "node_stable")], [2, 2, 1])

    def test_a_flaky_unit_test_is_not_repeated(self):
        self.add("node", FLAKY, BROWSER_TEST)
        self.add("unit", FLAKY)
        self.assertIn("== FAILED: unit (Failed)\nthe first reason", self.run_ci(1))
        self.assertEqual((self.runs("unit"), self.runs("node")), (1, 1))

    def test_a_unit_test_that_times_out_is_not_repeated(self):
        self.assert_final(HANGS, ENDS_HANGING, "is a unit test")

    def test_a_second_failure_ends_with_the_failing_part_of_a_long_output(self):
        for line in ("    not ok 7 - a claim", "FAIL: test_a_claim", "[  ERROR   ] --- 1 != 2"):
            with self.subTest(line):
                self.setUp()
                self.add("node", f"seq 500; echo '{line}'; echo reason $run; seq 500; exit 1", BROWSER_TEST)
                last_lines = self.run_ci(1).splitlines()[-70:]
                self.assertIn(line, last_lines)
                self.assertIn("reason 2", last_lines)
                self.assertIn("CI FAILED: node (Failed)", last_lines[-1])
                self.assertEqual(self.runs("node"), 2)

    def test_a_timeout_is_named(self):
        self.add("node", "exec sleep 60", f"{PROCESS_TEST} TIMEOUT 0.1")
        self.assertIn("CI FAILED: node (Timeout). It did not pass when", self.run_ci(1).splitlines()[-1])

    def test_a_test_that_skips_its_second_run_has_not_passed(self):
        self.add("node", "[ $run = 1 ] || exit 77; exit 1", BROWSER_TEST)
        self.assertNotIn("FLAKY", self.run_ci(1))

    def test_a_failed_build_is_not_mistaken_for_the_flaky_test_of_an_earlier_run(self):
        self.add("node", FLAKY, BROWSER_TEST)
        subprocess.run(f"{CTEST} >earlier 2>&1", shell=True, cwd=self.build)
        self.assertIn("exited with status 3 outside the tests", self.run_ci(1, "cat earlier; exit 3"))
        self.assertEqual(self.runs("node"), 1)


if __name__ == "__main__":
    unittest.main()
