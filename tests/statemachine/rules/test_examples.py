# SPDX-License-Identifier: Apache-2.0
"""The state machine agrees with the example ledgers of versions 5 and 6: test_examples.py KZ_REPLAY."""

from __future__ import annotations

import json
import pathlib
import subprocess
import sys
import unittest

EXAMPLES = pathlib.Path(__file__).resolve().parent / "examples"


class Examples(unittest.TestCase):
    def test_results_positions_and_attendance_are_as_given(self) -> None:
        ledgers = sorted(EXAMPLES.glob("version-[56]/ledger-*.jsonl"))
        self.assertEqual(len(ledgers), 8)
        for ledger in ledgers:
            with self.subTest(ledger=ledger.name):
                self.compare(ledger)

    def compare(self, ledger: pathlib.Path) -> None:
        """Replays the ledger, and compares its state at the one earlier index that has files and at the end."""
        text = ledger.read_text(encoding="utf-8")
        number = ledger.stem.removeprefix("ledger-")
        (earlier,) = ledger.parent.glob(f"positions-{number}-at-*.csv")
        index, last_index = earlier.stem.split("-")[-1], str(json.loads(text.splitlines()[-1])["index"])
        expected = ""
        for suffix in (f"{number}-at-{index}.csv", f"{number}.csv"):
            for table in ("positions", "attendance"):
                expected += (ledger.parent / f"{table}-{suffix}").read_text(encoding="utf-8")
            expected += "\n"

        command = [sys.argv[1], "--compare", "--attendance", "--positions-at", index, "--positions-at", last_index]
        done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, done.stderr, done.stdout), (0, "", expected))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
