# SPDX-License-Identifier: Apache-2.0
"""Tests that run at the same time never get the same port, whoever runs them."""
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import cluster


class PortLocks(unittest.TestCase):
    def test_a_port_is_reserved_against_a_process_with_another_temporary_directory(self):
        port, = cluster.free_ports(1)
        script = f"import cluster; print(cluster._take_port({port}), len(cluster.free_ports(2)))"
        with tempfile.TemporaryDirectory() as directory:
            output = subprocess.check_output([sys.executable, "-c", script], cwd=pathlib.Path(__file__).parent,
                                             env=os.environ | {"TMPDIR": directory}, text=True)
            self.assertEqual(output, "False 2\n")
            self.assertEqual(os.listdir(directory), [], "a file that remains can lock out the next user")


if __name__ == "__main__":
    unittest.main()
