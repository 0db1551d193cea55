# SPDX-License-Identifier: Apache-2.0
"""Runs consistency.go. The environment variable KEZEK_PROVER names the program built from consistency_prover.c."""
import os
import unittest

import go_program


class Consistency(unittest.TestCase):
    def test_proofs_and_verdicts_equal_those_of_the_checksum_database(self) -> None:
        output = go_program.run("consistency.go", os.environ["KEZEK_PROVER"])
        print(output, end="")
        self.assertRegex(output, r"\A3570 proofs and \d{6} verdicts agree\n\Z")


if __name__ == "__main__":
    unittest.main()
