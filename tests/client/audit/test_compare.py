# SPDX-License-Identifier: Apache-2.0
"""The Merkle root of a ledger, and where two ledgers differ: test_compare.py KEZEK-AUDIT"""

import hashlib
import json
import pathlib
import shutil
import sys
import unittest

import audit
from audit import MEMBERSHIP, TERRITORY, application, lines_of

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "log"))
import read_ledger  # noqa: E402

LAST = 10000  # more than one piece of what is read at once


def root_of(records):
    """RFC 6962, section 2.1."""
    if len(records) == 1:
        return hashlib.sha256(b"\0" + records[0]).digest()
    half = 1 << (len(records) - 1).bit_length() - 1
    return hashlib.sha256(b"\1" + root_of(records[:half]) + root_of(records[half:])).digest()


def entries(**changes):
    """A ledger, with other fields for some applications, by index."""
    return [MEMBERSHIP, TERRITORY] + [application(i, i, **changes.get(f"at_{i}", {})) for i in range(3, LAST + 1)]


class Compare(audit.Case):
    def setUp(self):
        super().setUp()
        self.import_text(0, lines_of(*entries()))
        self.other = self.place / "other"

    def test_the_root_is_that_of_the_records(self):
        records = [bytes(row[2]) for row in read_ledger.read(self.data / "ledger" / "data.mdb")]
        self.assertEqual(len(records), LAST)
        for at in (1, 2, 3, 4096, 4097, LAST):
            found = self.expect(0, "root", "--data", self.data, "--at", at).out
            self.assertEqual(found, root_of(records[:at]).hex() + "\n", at)
        self.assertEqual(self.expect(0, "root", "--data", self.data).out, found)

    def test_equal_ledgers_are_equal(self):
        shutil.copytree(self.data, self.other)
        self.assertEqual(self.expect(0, "compare", self.data, self.other).out, f"{LAST} entries are equal\n")

    def test_a_shorter_ledger_is_equal_up_to_its_end(self):
        self.import_text(0, lines_of(*entries()[:5000]), self.other)
        expected = f"5000 entries are equal; {self.data} goes on to entry {LAST}\n"
        for pair in ((self.data, self.other), (self.other, self.data)):
            self.assertEqual(self.expect(0, "compare", *pair).out, expected)

    def test_the_first_difference_is_shown_in_both_versions(self):
        changed = {"at_7001": {"category": "out_of_turn"}, "at_9000": {"category": "out_of_turn"}}
        self.import_text(0, lines_of(*entries(**changed)), self.other)
        head, one, other = self.expect(7, "compare", self.data, self.other).out.splitlines()
        self.assertEqual(head, "entry 7001 differs")
        for path, line, category in ((self.data, one, "general"), (self.other, other, "out_of_turn")):
            place, _, text = line.partition(": ")
            self.assertEqual((place, json.loads(text)["index"], json.loads(text)["category"]), (str(path), 7001, category))

    def test_mistakes_are_told(self):
        for words in ((), (self.data,), (self.data, self.data, self.data)):
            self.assertIn("compare takes two directories", self.expect(2, "compare", *words).error)
        self.assertIn('unknown option "--at"', self.expect(2, "compare", "--at", 3).error)
        self.assertIn(str(self.other), self.expect(1, "compare", self.data, self.other).error)


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv[1])
    unittest.main(argv=sys.argv[:1])
