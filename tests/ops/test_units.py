# SPDX-License-Identifier: Apache-2.0
"""The settings of the systemd units on which the programs rely."""
import pathlib
import re
import unittest

UNITS = pathlib.Path(__file__).resolve().parents[2] / "ops/systemd"
ENDS_ITS_CHILDREN = re.compile(r"^ExecStart=\S+/(kezekd|kezek-gateway(?! keys)|kezek-audit follow) ", re.MULTILINE)


class Units(unittest.TestCase):
    def test_a_service_that_ends_its_own_children_is_the_only_process_to_get_sigterm(self) -> None:
        units = [path for path in UNITS.glob("*.service") if ENDS_ITS_CHILDREN.search(path.read_text())]
        self.assertGreaterEqual(len(units), 4)
        self.assertEqual([path.name for path in units if "\nKillMode=mixed\n" not in path.read_text()], [])


if __name__ == "__main__":
    unittest.main()
