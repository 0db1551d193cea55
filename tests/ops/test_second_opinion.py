#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""ops/second-opinion agrees with right ledgers, names the first disagreement, and rejects unusable input."""

import json
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
EXAMPLES = ROOT / "tests/statemachine/rules/examples"
TIME = 1623200400000
TABLE = ["territory,birth_year,kind,position,application,category,state",
         "1,2018,ordinary,1,2,general,waiting", "1,2018,ordinary,2,3,general,waiting"]
POSITIONS = "b903975a01506154b4b6479d06467c3eba7f9ca6ac706791ddcacfd8e9f85b6a"
"""The root of the position tree of TABLE."""


def ledger(index=0, /, **changes):
    """Returns the lines of a small ledger with CHANGES to the entry INDEX. The value None removes a member."""
    application = {"type": "application", "territory": 1, "birth_year": 2018, "kind": "ordinary", "category": "general",
                   "evidence": "0" * 32, "secret_hash": "0" * 64, "result": "ok"}
    entries = [{"type": "territory", "territory": 1, "name": "Көктал", "utc_offset_minutes": 360, "result": "ok"},
               application | {"child": "a" * 32}, application | {"child": "b" * 32}, {"type": "barrier"},
               {"type": "withdraw", "application": 2, "result": "ok"},
               {"type": "checkpoint", "at": 4, "queues": 1, "positions": POSITIONS}]
    entries = [{"index": i, "time": TIME} | entry | (changes if i == index else {})
               for i, entry in enumerate(entries, 1)]
    return [json.dumps({name: value for name, value in entry.items() if value is not None}) for entry in entries]


class SecondOpinion(unittest.TestCase):
    def expect(self, code, text, lines, *arguments):
        done = subprocess.run([ROOT / "ops/second-opinion", *(arguments or ["-"])], input="\n".join(lines),
                              capture_output=True, text=True, errors="surrogateescape", cwd="/")
        self.assertEqual(done.returncode, code, done)
        self.assertIn(text, done.stderr if code == 1 else done.stdout)
        self.assertEqual("The model agrees" in done.stdout, code == 0)
        self.assertNotRegex(done.stdout + done.stderr, "Traceback|\x1b")

    def expect_with_table(self, code, text, table):
        with tempfile.NamedTemporaryFile("w") as file:
            print(*table, sep="\n", file=file, flush=True)
            self.expect(code, text, ledger()[:4], "-", "--positions", file.name)

    def test_an_example_of_each_version_agrees(self):
        for folder in EXAMPLES.iterdir():
            export = min(folder.glob("ledger-*.jsonl"))
            table = folder / f"{export.stem.replace('ledger', 'positions')}.csv"
            self.expect(0, "equal in the table's rows", [], export, "--positions", table)

    def test_a_checkpoint_is_compared_at_its_barrier(self):
        self.expect(0, "equal in checkpoints: 1, the last for entry 4", ledger())

    def test_positions_that_were_not_compared_are_not_claimed(self):
        self.expect(0, "not compared", ledger(6, queues=0))

    def test_the_first_wrong_result_is_named(self):
        self.expect(7, "entry 3 (application) is 'ok' in the export, but 'duplicate'", ledger(3, child="a" * 32))
        self.expect(7, "entry 5 (withdraw)", ledger(5, result="\x1b[2J"))

    def test_another_order_with_the_same_results_disagrees(self):
        self.expect(7, "after entry 4 differ from the checkpoint in entry 6", ledger(3, category="out_of_turn"))

    def test_the_first_wrong_missing_or_extra_row_is_named(self):
        self.expect_with_table(0, "rows: 2", TABLE)
        self.expect_with_table(7, f"model    {TABLE[2]}", [*TABLE[:2], "1,2018,ordinary,1,3,general,waiting"])
        self.expect_with_table(7, "line 3 of the table", TABLE[:2])
        self.expect_with_table(7, "line 4 of the table", [*TABLE, "\x1b[2J"])

    def test_unusable_input_gets_no_verdict(self):
        cases = [
            ("is empty", []),
            ("line 1: this is not a complete JSON object", ["KEZEKLGR\1\0\udcff"]),
            ("line 1: this is not a complete JSON object", ["[]"]),
            ("line 3: this is not a complete JSON object", [*ledger()[:2], ledger()[2][:40]]),
            ("line 1: expected entry 1, but found entry 2", ledger()[1:]),
            ('line 2: the member "result" is missing', ledger(2, result=None)),
            ('line 2: "category" cannot be "friend"', ledger(2, category="friend")),
            ('line 2: "birth_year" cannot be "2018"', ledger(2, birth_year="2018")),
            ("line 2: the time is before", ledger(2, time=0)),
            ("newer release", ledger(4, type="lottery")),
            ("newer release", ledger(4, type="version", rules=99)),
            ("does not precede it", ledger(6, at=7)),
            ("cannot apply entry 5", ledger(5, twin=[])),
        ]
        for text, lines in cases:
            with self.subTest(text):
                self.expect(1, text, lines)
        self.expect(1, "cannot read", [], EXAMPLES / "missing")
        self.expect_with_table(1, "kezek-audit positions", TABLE[1:])


if __name__ == "__main__":
    unittest.main()
