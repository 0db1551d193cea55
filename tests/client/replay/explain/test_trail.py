# SPDX-License-Identifier: Apache-2.0
"""What the first question leaves for the next is believed beside its own ledger alone: test_trail.py KEZEK-AUDIT"""

import pathlib
import shutil
import struct
import sys
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(TESTS / "client/audit"), str(TESTS / "log")]

import audit  # noqa: E402
import read_ledger  # noqa: E402
from audit import MEMBERSHIP, TERRITORY, application, lines_of  # noqa: E402

ROW = 48
WITHDRAW = 9


def ledger(last):
    """Applications, and the first of them is withdrawn in the end."""
    entries = [MEMBERSHIP, TERRITORY] + [application(i, i) for i in range(3, last)]
    return entries + [{"index": last, "time": application(last, 0)["time"], "type": "withdraw", "application": 3}]


class Trail(audit.Case):
    def setUp(self):
        super().setUp()
        self.import_text(0, lines_of(*ledger(9)))
        self.answer = self.explain()
        self.assertIn("Children ahead left the queue: 1", self.answer)
        self.trail = self.data / "trail"
        self.made = self.trail.stat().st_ino

    def explain(self, data=None):
        return self.expect(0, "explain", "--data", data or self.data, "--application", 8).out

    @staticmethod
    def damaged(whole):
        """Makes a rest of the withdrawal."""
        content = bytearray(whole)
        at = next(at for at in range(ROW, len(content), ROW) if content[at + 31] == WITHDRAW)
        content[at + 31] = 25
        return content

    def forge(self, trail):
        """The same damage, under a right checksum: that of the seal, which is the last row."""
        content = self.damaged(trail.read_bytes())
        struct.pack_into("<Q", content, len(content) - ROW, read_ledger.sum_of(content[ROW:-ROW]))
        trail.write_bytes(content)

    def test_the_next_question_uses_it(self):
        self.assertEqual(self.explain(), self.answer)
        self.assertEqual(self.trail.stat().st_ino, self.made)
        if read_ledger.XXHASH is not None:
            self.forge(self.trail)
            self.assertIn("A break began for children ahead: 1", self.explain())

    @unittest.skipIf(read_ledger.XXHASH is None, "libxxhash is not installed")
    def test_a_false_one_in_a_copy_is_not_believed(self):
        self.forge(self.trail)
        copy = self.place / "copy"
        shutil.copytree(self.data, copy)
        self.assertEqual(self.explain(copy), self.answer)

    def test_a_damaged_one_is_made_again(self):
        whole = self.trail.read_bytes()
        for damaged in (b"", whole[:ROW - 1], whole[:ROW], whole[:-1], whole[:-ROW], whole + b"\0" * ROW,
                        b"x" + whole[1:], whole[:-20] + b"\1" + whole[-19:], self.damaged(whole)):
            self.trail.write_bytes(damaged)
            self.assertEqual(self.explain(), self.answer)
            self.assertEqual(self.trail.read_bytes(), whole)

    def test_a_changed_ledger_gets_another(self):
        other = self.place / "other"
        self.import_text(0, lines_of(*ledger(20)), other)
        content = (other / "ledger" / "data.mdb").read_bytes()
        (self.data / "ledger" / "data.mdb").write_bytes(content)
        self.assertIn("        20  ", self.explain())

    def test_without_room_for_it_the_answer_is_the_same(self):
        self.trail.unlink()
        self.trail.mkdir()
        self.assertEqual(self.explain(), self.answer)

    def test_what_is_before_a_damage_is_explained(self):
        self.import_text(0, lines_of(*ledger(3000)), self.place / "long")
        file = self.place / "long" / "ledger" / "data.mdb"
        content = file.read_bytes()
        child = bytes.fromhex(application(2500, 2500)["child"])
        self.assertEqual(content.count(child), 1)
        file.write_bytes(content.replace(child, b"\1" * 16))
        words = ("explain", "--data", self.place / "long", "--application", 8)
        self.assertIn("The child joined the queue", self.expect(0, *words, "--to", 2499).out)
        self.assertIn("entry 2500", self.expect(7, *words, "--to", 2500).error)


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv[1])
    unittest.main(argv=sys.argv[:1], verbosity=2)
