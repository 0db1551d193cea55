#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Programs that were built with the released libkezek run with today's library, as they are. Today's library
also works with released nodes.
"""
from __future__ import annotations

import os
import re
import subprocess
import unittest

from released import NOW, THEN, cluster

SOURCE = THEN.parent / "source/client"
PATIENCE_S = 60


class Library(unittest.TestCase):
    def test_the_released_examples_run_with_todays_library(self) -> None:
        nodes = self.enterContext(cluster.Cluster(1))
        nodes.start()
        nodes.wait_ready()
        subprocess.run([NOW / "bin/kezek", "territory", "set", "1", "--name", "Town", "--utc-offset-minutes", "300",
                        "--endpoints", nodes.endpoints], check=True, capture_output=True, timeout=PATIENCE_S)

        said = self.run_with_todays(nodes, "apply", "1", "2021")
        number = re.fullmatch(r"application (\d+) is waiting, at position 1\n", said)
        self.assertIsNotNone(number, said)
        self.assertIn(f"\n{number[1]} application ok", self.run_with_todays(nodes, "watch", number[1]))

    def test_todays_library_cancels_pages_and_explains_with_nodes_of_both_versions(self) -> None:
        for build in THEN, NOW:
            with self.subTest(build=build), cluster.Cluster(1) as nodes:
                nodes[1].program = str(build / "bin/kezekd")
                nodes.start().wait_ready()
                subprocess.run([NOW / "bin/kezek-library-calls", nodes.endpoints], check=True, timeout=2 * PATIENCE_S)

    def run_with_todays(self, nodes: cluster.Cluster, name: str, *words: str) -> str:
        """Builds an example of the released version with its library. Returns: what it prints with today's."""
        program = nodes.directory / name
        subprocess.run(["cc", "-I", SOURCE / "include", SOURCE / f"examples/{name}.c", "-o", program,
                        "-L", THEN / "client/lib", "-lkezek"], check=True)
        return subprocess.run([program, nodes.endpoints, *words], check=True, capture_output=True, text=True,
                              timeout=PATIENCE_S, env=os.environ | {"LD_LIBRARY_PATH": str(NOW / "client/lib")}).stdout


if __name__ == "__main__":
    unittest.main()
