#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Today's `kezek actor` commands work with a released node."""
import os
import sys
import unittest

from released import NOW, ROOT, THEN, cluster

os.environ |= {"KEZEK": str(NOW / "bin/kezek")}
cluster.PROGRAM = str(THEN / "bin/kezekd")
sys.path.append(str(ROOT / "tests/client/cli"))

import test_actors  # noqa: E402

if __name__ == "__main__":
    unittest.main(test_actors, defaultTest=["Add", "Revoke", "KeptActor"])
