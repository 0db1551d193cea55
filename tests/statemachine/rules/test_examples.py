# SPDX-License-Identifier: Apache-2.0
"""The state machine agrees with the example ledgers of versions 5 to 9: test_examples.py KZ_REPLAY."""

from __future__ import annotations

import json
import pathlib
import subprocess
import sys
import unittest

EXAMPLES = pathlib.Path(__file__).resolve().parent / "examples"


class Examples(unittest.TestCase):
    def test_results_positions_and_attendance_are_as_given(self) -> None:
        ledgers = sorted(EXAMPLES.glob("version-[5-9]/ledger-*.jsonl"))
        self.assertEqual(len(ledgers), 13)
        for ledger in ledgers:
            with self.subTest(ledger=ledger.name):
                self.compare(ledger)

    def compare(self, ledger: pathlib.Path) -> None:
        """Replays the ledger, and compares its state at each earlier index that has files and at the end."""
        text = ledger.read_text(encoding="utf-8")
        number = ledger.stem.removeprefix("ledger-")
        earlier = sorted(int(file.stem.split("-")[-1]) for file in ledger.parent.glob(f"positions-{number}-at-*.csv"))
        suffixes = {index: f"{number}-at-{index}.csv" for index in earlier}
        suffixes[json.loads(text.splitlines()[-1])["index"]] = f"{number}.csv"
        command = [sys.argv[1], "--compare", "--attendance"]
        expected = ""
        for index, suffix in suffixes.items():
            command += ["--positions-at", str(index)]
            for table in ("positions", "attendance"):
                expected += (ledger.parent / f"{table}-{suffix}").read_text(encoding="utf-8")
            expected += "\n"

        done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, done.stderr, done.stdout), (0, "", expected))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
