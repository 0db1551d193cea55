# SPDX-License-Identifier: Apache-2.0
"""A ledger fails for an unsigned entry of staff, or for contradicting its note: test_contradictions.py KEZEK-AUDIT"""

import json
import pathlib
import sys
import unittest

import audit
from desk_town import CLERK, PAPER
from ledger_file import encode
from signing import Key
from test_checkpoints import golden
from test_exit_codes import Commands
from test_witnesses import COURT, ORIGIN, SEEN
from witness_notes import Tree


class Contradictions(Commands):
    def setUp(self) -> None:
        super().setUp()
        self.records = [golden.record(line) for line in self.lines]

    def note(self, records: list[bytes]) -> bytes:
        return Tree(ORIGIN, records, [(COURT, SEEN)]).note().encode()

    def test_an_unsigned_privilege_fails_every_answer(self) -> None:
        key, time = Key("Ed25519"), self.lines[-1]["time"]
        signed = {"time": time, "type": "actor", "actor": 999, "number": 15, "role": "clerk", "territory": 1,
                  "kindergarten": 0, "key_hash": key.hash}
        self.lines.append(key.sign_entry(signed))  # The rules refuse it, but it is the ledger's first signature.
        self.lines.append({"time": time, "type": "reclassify", "actor": CLERK, "application": self.children[3],
                           "category": "out_of_turn", "evidence": PAPER})
        reason = f"entry {len(self.lines)} is bad: its actor has not signed it"
        lines = self.place / "lines.jsonl"
        self.expect(0, "export", "--data", self.write(self.lines), "--out", lines)  # The entry is in the tail.
        imported = self.expect(7, "import", "--from", lines, "--data", next(self.names), *self.trusted)
        self.assertIn(reason, imported.error)
        self.sign()
        for options in (), self.trusted:
            self.assert_fails(self.write(self.lines), reason, *options)

    def test_a_file_that_contradicts_its_note_fails_with_any_keys(self) -> None:
        file, given = self.place / "noted.ledger", self.place / "note"
        given.write_bytes(self.note(self.records[:3]))
        pinned = self.place / "pinned.kezek"
        policy = {"origin": ORIGIN, "keys": [COURT.key], "required": 1}
        pinned.write_text(json.dumps(json.loads(self.trusted[1].read_text()) | {"witnesses": policy}))
        for records in [*self.records[:4], *self.records[5:]], self.records + self.records[:1]:
            file.write_bytes(encode(self.records, note=self.note(records)))
            self.assert_fails(file, "the witnessed note in", *self.trusted)
            self.assert_fails(file, "the witnessed note in")
            for options in (), self.trusted, ("--cluster-file", pinned, "--witnessed", given):
                verdict = json.loads(self.expect(7, "verify", "--data", file, "-o", "json", *options).out)
                self.assertEqual((verdict["flaw"], verdict["intact_up_to"]), ("contradicts_note", 0))
                self.assertIn("contradicts the witnesses' note", verdict["text"])
        file.write_bytes(encode(self.records, note=self.note(self.records)))
        self.run_each(0, self.answers() + self.verdicts(), file, *self.trusted)

    def test_a_contradicted_note_puts_the_part_before_a_bad_entry_in_doubt(self) -> None:
        file = self.place / "noted.ledger"
        self.lines[-2] = self.lines[-2] | {"actor": 999}  # The last checkpoint no longer matches.
        records = [golden.record(line) for line in self.lines]
        for noted, is_intact in (records, True), (records[1:], False):
            file.write_bytes(encode(records, note=self.note(noted)))
            verdict = json.loads(self.expect(7, "verify", "--data", file, "-o", "json", *self.trusted).out)
            self.assertEqual(verdict["intact_up_to"] > 0, is_intact)


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
