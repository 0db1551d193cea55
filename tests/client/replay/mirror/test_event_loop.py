#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The gateway's processes and `kezek-audit follow` print the reason when libuv has no memory.

Arguments: kezek-gateway, kezek-audit, and the library built from loop_without_memory.c.
"""
import os
import resource
import signal
import subprocess
import sys
import tempfile
import unittest

from following import cluster

GATEWAY, AUDIT, LIBRARY = sys.argv[1:4]
# The cluster file does not exist, so no program connects to anything even if it survives.
MIRROR = ["--cluster-file", "missing", "--key", "key", "--data", "copy"]
COMMANDS = [
    [GATEWAY, *MIRROR],
    [GATEWAY, "keys", "--pseudonyms", "socket", "--pseudonym-keys", "keys"],
    [GATEWAY, "messages", *MIRROR, "--messages", "socket", "--addresses", "book", "--portal", "http://127.0.0.1"],
    [AUDIT, "follow", *MIRROR],
]


class EventLoop(unittest.TestCase):
    def test_a_lack_of_memory_in_libuv_is_reported(self):
        for command in COMMANDS:
            with self.subTest(command[1]), tempfile.TemporaryDirectory(prefix="kezek-test-") as directory:
                done = subprocess.run(command, cwd=directory, env=os.environ | cluster.preloading(LIBRARY),
                                      capture_output=True, text=True, timeout=60)
                self.assertEqual(done.returncode, -signal.SIGABRT, done.stderr)
                self.assertIn("no memory is left", done.stderr)


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    unittest.main(argv=sys.argv[:1])
