#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What a follower noted of the queues explains each application as the naive model does."""
import os
import pathlib
import sys
import unittest

from following import KEZEK_AUDIT, Case, cluster

TESTS = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(TESTS / "statemachine/rules"), str(TESTS / "client/replay/explain")]

from model.explanation import explain  # noqa: E402
from model.histories import generate  # noqa: E402
from test_explain import line_of, modelled  # noqa: E402


class Story(Case):
    def test_each_application_as_by_the_model(self):
        for seed in (1, 2):
            entries = list(generate(seed, 400))
            nodes = self.enterContext(cluster.Cluster(1))
            self.found(nodes, entries)
            nodes.start().wait_ready()
            follower = self.follow(nodes)
            self.assertEqual(follower.start("--to", str(len(entries))).wait(), 0, follower.log())
            made = (follower.data / "trail").stat()
            for number, moves in explain(entries).items():
                told = self.run_program(KEZEK_AUDIT, "explain", "--data", str(follower.data), "--application", str(number),
                                        "--to", str(len(entries)), "-o", "json")
                self.assertEqual([modelled(line) for line in told.splitlines()], [line_of(move, "en") for move in moves])
            self.assertEqual(os.stat(follower.data / "trail").st_mtime_ns, made.st_mtime_ns, "a replay was needed")


if __name__ == "__main__":
    unittest.main()
