#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The check that precedes each restart of an upgrade never passes on an outdated list of released nodes."""
import os
import sys
import unittest

from released import IS_BEFORE_0_4, NOW, ROOT, THEN, cluster

os.environ |= {"KEZEK": str(NOW / "bin/kezek")}
cluster.PROGRAM = str(THEN / "bin/kezekd")
sys.path.append(str(ROOT / "tests/client/cli"))

from test_endpoints import GrownCluster  # noqa: E402


class Upgrade(GrownCluster):
    def test_the_check_needs_a_role_only_while_all_nodes_are_older_than_0_4(self):
        if IS_BEFORE_0_4:
            self.assertEqual(list(self.probe("health")), [1, 2])
            self.assertIn("may be outdated", self.warnings)
            self.probe("health", "--all-members", code=3)
        self.assertEqual(list(self.probe("health", "--all-members", has_role=IS_BEFORE_0_4)), [1, 2, 3])

        self.nodes[2].program = str(NOW / "bin/kezekd")
        self.nodes[2].restart()
        self.assertEqual(list(self.probe("health", "--all-members")), [1, 2, 3])


if __name__ == "__main__":
    unittest.main()
