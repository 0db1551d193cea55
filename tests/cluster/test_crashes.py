#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the harness reports a crashed program, even if the test itself notices nothing."""
import contextlib
import io
import shutil
import signal
import unittest

import cluster
import crashes

ASSERTION = "node/core/core.c:12: index <= last"
SANITIZER = "==7==ERROR: AddressSanitizer: heap-use-after-free"
UNDEFINED = "log/log.c:3:9: runtime error: signed integer overflow"


class Crashes(unittest.TestCase):
    def setUp(self):
        self.output = self.enterContext(contextlib.redirect_stderr(io.StringIO()))
        self.nodes = cluster.Cluster(1)
        self.addCleanup(shutil.rmtree, self.nodes.directory, ignore_errors=True)
        self.node = self.nodes[1]

    def run_in_place_of_the_node(self, message: str, ending: str):
        self.node.prefix = ["sh", "-c", f'ulimit -c 0; echo "$0" >&2; {ending}', message]
        self.node.start().process.wait()

    def test_a_crash_is_printed_at_once_and_fails_the_test_despite_a_restart(self):
        self.node.prefix = ["prlimit", "--core=0"]
        with self.assertRaisesRegex(crashes.Crash, "node 1"), self.nodes:
            self.node.start().wait_ready().process.send_signal(signal.SIGABRT)
            cluster.wait_for(lambda: "Crash: node 1 exited with status -6" in self.output.getvalue())
            self.node.restart().wait_ready()
        self.assertTrue(self.node.journal.exists())

    def test_a_report_in_the_log_is_a_crash_whatever_the_exit_status(self):
        for message, ending in ((ASSERTION, "kill -ABRT $$"), (ASSERTION, "exit 0"), (SANITIZER, "exit 1"),
                                (SANITIZER, "kill -KILL $$"), (UNDEFINED, "exit 1"), ("info ready", "kill -SEGV $$")):
            with self.subTest(message=message, ending=ending):
                self.setUp()
                with self.assertRaises(crashes.Crash), self.nodes:
                    self.run_in_place_of_the_node(message, ending)
                self.assertIn(message, self.output.getvalue())

    def test_a_kill_a_stop_and_a_lack_of_memory_are_not_crashes(self):
        for message, ending in (("info ready", "kill -KILL $$"), ("info ready", "kill -TERM $$"),
                                ("statemachine/base/arena.c:1: no memory is left", "kill -ABRT $$")):
            with self.subTest(message=message, ending=ending):
                self.setUp()
                with self.nodes:
                    self.run_in_place_of_the_node(message, ending)
                self.assertEqual(self.output.getvalue(), "")

    def test_a_node_that_stopped_unnoticed_shows_its_log(self):
        with self.nodes:
            self.run_in_place_of_the_node("error the digests differ", "exit 1")
        self.assertIn("node 1 stopped by itself:\nerror the digests differ", self.output.getvalue())


if __name__ == "__main__":
    unittest.main()
