#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Today's programs compute the same as the released ones from a ledger under the released rules."""
import pathlib
import tempfile
import unittest

from released import BUILDS, RULES

from new_rules import run


class EarlierYear(unittest.TestCase):
    def test_a_year_under_the_released_rules_keeps_its_results_and_its_digest(self) -> None:
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        lines, data = directory / "year.jsonl", directory / "year"
        lines.write_text(run("now", "kezek-year", RULES, 2, 1).stdout)
        run("then", "kezek-audit", "import", "--from", lines, "--data", data)
        for command in "export", "digest", "positions":
            outputs = {run(build, "kezek-audit", command, "--data", data).stdout for build in BUILDS}
            self.assertEqual(len(outputs), 1, command)


if __name__ == "__main__":
    unittest.main()
