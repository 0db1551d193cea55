#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A node that tells something else than the rules give is found out, and what it sent is kept."""
import hashlib
import os
import pathlib
import struct
import sys
import tempfile
import unittest

from following import KEZEK_AUDIT, Case, Follower

TESTS = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(TESTS / "client/cli"), str(TESTS / "log"), str(TESTS / "client/audit"), str(TESTS / "client/replay/proof")]

import audit  # noqa: E402
import fake_node  # noqa: E402
import read_ledger  # noqa: E402
import second  # noqa: E402
import test_checkpoints  # noqa: E402
from audit import MEMBERSHIP, TERRITORY, application, lines_of  # noqa: E402

PUBLISH = {"index": 6, "time": TERRITORY["time"] + 13 * 3600000, "type": "publish", "territory": 1, "date": "2026-10-24", "result": "ok"}
ENTRIES = [MEMBERSHIP, TERRITORY, application(3, 3), application(4, 3, result="duplicate"), application(5, 5), PUBLISH]
DUPLICATE = fake_node.RESULT_WORDS.index("duplicate")


class Node(fake_node.FakeNode):
    """Has the entries of a ledger."""

    def __init__(self, data: pathlib.Path):
        super().__init__()
        for index, term, record, _, result in read_ledger.read(data / "ledger" / "data.mdb"):
            self.entries[index] = struct.pack("<QBBH", term, result, 0, len(record)) + record

    def change(self, index: int, at: int, value: bytes) -> None:
        """Puts VALUE at a byte of an entry; behind the record's end if AT is negative."""
        entry = bytearray(self.entries[index])
        at %= len(entry)
        entry[at:at + len(value)] = value
        self.entries[index] = bytes(entry)

    def _watch(self, connection, tag, first):
        super()._watch(connection, tag, first)
        if first in self.entries:
            super()._watch(connection, tag, max(self.entries) + 1)


class GrowingNode(Node):
    """Lets the mirror catch up with the first entry, and sends the others afterwards."""

    def _watch(self, connection, tag, first):
        connection.send(fake_node.ENTRIES, tag, struct.pack("<QII", 1, 1, 0) + self.entries[1])
        connection.send(fake_node.ENTRIES, tag, struct.pack("<QII", 2, 0, 0))
        fake_node.FakeNode._watch(self, connection, tag, 2)


class Lies(Case):
    def setUp(self):
        self.place = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="kz-lies-")))
        os.environ["XDG_CONFIG_HOME"] = str(self.place / "config")

    def build(self, *entries: dict, code: int = 0) -> pathlib.Path:
        """Returns: the directory of a ledger of ENTRIES, whose import exits with CODE."""
        data = self.place / f"ledger-{len(list(self.place.iterdir()))}"
        (self.place / "lines").write_text(lines_of(*entries))
        self.run_program(KEZEK_AUDIT, "import", "--from", str(self.place / "lines"), "--data", str(data), code=code)
        return data

    def node(self, *entries: dict, code: int = 0) -> Node:
        return self.enterContext(Node(self.build(*entries, code=code)))

    def follow(self, node: Node, code: int, *words: str) -> Follower:
        """Follows NODE until that ends with CODE."""
        follower = Follower(self.place, node.address)
        self.addCleanup(follower.kill)
        self.assertEqual(follower.start(*words).wait(), code, follower.log())
        return follower

    def check_difference(self, follower: Follower, index: int, sent: str, here: str) -> None:
        """Both versions of entry INDEX were kept, and the follower answers as of the one before."""
        kept = (follower.data / f"difference-{index}.txt").read_text().splitlines()
        self.assertIn(f"difference-{index}.txt", follower.log())
        self.assertIn(sent, next(line for line in kept if line.startswith("sent: ")))
        self.assertIn(here, next(line for line in kept if line.startswith("here: ")))
        answer = self.run_program(KEZEK_AUDIT, "show", "3", "--data", str(follower.data), "-o", "json")
        self.assertIn(f'"as_of":{index - 1}', answer)

    def test_a_mirror_says_what_it_does_not_check(self):
        self.assertIn("but not the signatures of staff", self.follow(self.node(*ENTRIES), 0, "--to", "6").log())

    def test_a_wrong_result(self):
        node = self.node(*ENTRIES)
        node.change(4, 8, bytes([0]))
        follower = self.follow(node, 7)
        self.assertIn("entry 4 came with the result ok, but the rules give duplicate", follower.log())
        self.check_difference(follower, 4, '"result":"ok"', '"result":"duplicate"')

        node.change(4, 8, bytes([DUPLICATE]))
        self.follow(node, 0, "--to", "6")

    def test_another_entry_in_the_place_of_one_that_is_here(self):
        self.follow(self.node(*ENTRIES[:5]), 0, "--to", "5")
        follower = self.follow(self.node(*ENTRIES[:4], application(5, 6), PUBLISH), 7)
        kept = (follower.data / "difference-5.txt").read_text()
        self.assertIn(f'sent: {{"index":5,"term":1,', kept)
        self.assertRegex(kept, f'sent: .*"child":"{6:032x}"')
        self.assertRegex(kept, f'here: .*"child":"{5:032x}"')

    def test_a_wrong_state(self):
        plain = self.build(*ENTRIES)
        state = self.run_program(KEZEK_AUDIT, "digest", "--data", str(plain), "--at", "6").strip()
        results = hashlib.sha256(bytes([0, 0, 0, DUPLICATE, 0, 0])).hexdigest()
        digest = {"index": 7, "time": PUBLISH["time"], "type": "digest", "at": 6, "version": 1, "state": state, "results": results}
        self.follow(self.node(*ENTRIES, digest), 0, "--to", "7")
        follower = Follower(self.place, "", "other")
        node = self.node(*ENTRIES, digest | {"state": "ab" * 16}, code=7)
        follower.cluster = ["--endpoints", node.address]
        self.assertEqual(follower.start().wait(), 7, follower.log())
        self.assertIn("disagrees on the state", follower.log())
        self.check_difference(follower, 7, f'"state":"{"ab" * 16}"', f'"state":"{state}"')

    def test_wrong_positions_that_the_nodes_signed(self):
        cluster, signer = "c1" * 16, second.Signer(1, bytes(32))
        voter = {"id": 1, "peer": "", "client": "", "role": "voter", "key": signer.key.hex()}
        entries = [MEMBERSHIP | {"cluster": cluster, "members": [voter]},
                   {"index": 2, "time": TERRITORY["time"], "type": "version", "rules": 3}, TERRITORY | {"index": 3},
                   application(4, 4), application(5, 5), PUBLISH, {"index": 7, "time": PUBLISH["time"], "type": "barrier"}]
        plain = self.build(*entries)
        state, root = (self.run_program(KEZEK_AUDIT, word, "--data", str(plain)).strip() for word in ("digest", "root"))
        positions = {numbers: second.root([second.queue_leaf((1, 2021, "ordinary", list(numbers)))]).hex() for numbers in ((4, 5), (5, 4))}
        checkpoint = {"index": 8, "time": PUBLISH["time"], "type": "checkpoint", "at": 7, "version": 3, "state": state, "root": root,
                      "results": hashlib.sha256(bytes(7)).hexdigest(), "queues": 1}
        right, wrong = (second.signed_by(cluster, checkpoint | {"positions": positions[numbers]}, [signer]) for numbers in ((4, 5), (5, 4)))
        self.run_program(KEZEK_AUDIT, "verify", "--data", str(self.build(*entries, right)))
        follower = self.follow(self.node(*entries, wrong, code=7), 7)
        kept = (follower.data / "difference-8.txt").read_text()
        self.assertRegex(kept, f'sent: .*"positions":"{positions[5, 4]}"')
        self.assertRegex(kept, f'here: .*"positions":"{positions[4, 5]}"')

    def test_wrong_positions_that_take_several_slices_and_change_meanwhile(self):
        cluster, signer, time = "c1" * 16, second.Signer(1, bytes(32)), TERRITORY["time"]
        voter = {"id": 1, "peer": "", "client": "", "role": "voter", "key": signer.key.hex()}
        entries = [MEMBERSHIP | {"cluster": cluster, "members": [voter]}, {"type": "version", "rules": 3}]
        leaves = []
        for territory in range(1, 1101):
            last = len(entries) + 2
            entries += [TERRITORY | {"territory": territory}, application(last, last) | {"territory": territory}]
            leaves.append(second.queue_leaf((territory, 2021, "ordinary", [last])))
        entries += [{"type": "barrier"}, application(last + 2, last + 2) | {"territory": territory}]
        entries = [entry | {"index": index, "time": time} for index, entry in enumerate(entries, 1)]
        plain = self.build(*entries[:-1])
        state, root = (self.run_program(KEZEK_AUDIT, word, "--data", str(plain)).strip() for word in ("digest", "root"))
        wrong = {"index": last + 3, "time": time, "type": "checkpoint", "at": last + 1, "version": 3, "state": state,
                 "root": root, "results": hashlib.sha256(bytes(last + 1)).hexdigest(), "queues": len(leaves),
                 "positions": "ab" * 32}
        node = GrowingNode(self.build(*entries, second.signed_by(cluster, wrong, [signer]), code=7))
        follower = self.follow(self.enterContext(node), 7)
        kept = (follower.data / f"difference-{last + 3}.txt").read_text()
        self.assertRegex(kept, f'here: .*"positions":"{second.root(leaves).hex()}"')

    def test_rules_that_are_not_known_yet(self):
        version = {"index": 7, "time": PUBLISH["time"], "type": "version", "rules": 1}
        node = self.node(*ENTRIES, version)
        node.change(7, -4, struct.pack("<I", 99))
        follower = self.follow(node, 1)
        self.assertRegex(follower.log(), "entry 7 activates version 99 of the rules, but this program supports only version [0-9]+: upgrade")
        self.assertEqual(list(follower.data.glob("difference-*")), [])
        node.change(7, -4, struct.pack("<I", 1))
        self.follow(node, 0, "--to", "7")


class Batches(test_checkpoints.Ledger):
    """The node sends all the entries that the mirror lacks as one batch."""

    def follow(self, code: int, lines: list[dict], *words: str) -> Follower:
        os.environ["XDG_CONFIG_HOME"] = str(self.place / f"config-{self.count}")
        follower = Follower(self.place, self.enterContext(Node(self.build(lines))).address)
        self.addCleanup(follower.kill)
        self.assertEqual(follower.start("--to", str(len(lines)), *words).wait(), code, follower.log())
        return follower

    def assert_refused(self, index: int, says: str) -> None:
        self.follow(0, self.lines[:5])
        follower = self.follow(7, self.lines, "--image-every", "1")
        self.assertIn(says, (follower.data / f"difference-{index}.txt").read_text())
        self.assertEqual(len(self.export(follower.data).splitlines()), 5)
        self.assertLessEqual({image.name for image in follower.data.glob("state/*")}, {"image-5"})

    def test_nothing_remains_of_a_batch_with_a_forged_signature(self):
        self.assert_refused(len(self.lines), self.spoil())

    def test_nothing_remains_of_a_batch_with_a_changed_entry(self):
        self.lines[6] = self.lines[6] | {"category": "out_of_turn"}
        self.assert_refused(self.first + 1, f"an entry from 1 to {self.first} is bad")

    def test_a_covered_signature_is_skipped_when_received_and_at_a_start(self):
        self.spoil()
        self.checkpoint()
        for image in self.follow(0, self.lines).data.glob("state/*"):
            image.unlink()
        self.checkpoint()
        self.follow(0, self.lines)


if __name__ == "__main__":
    audit.PROGRAM = KEZEK_AUDIT
    unittest.main()
