#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A released kezek-audit accepts a proof with a witness link, and its own proofs and cluster files still work."""
from __future__ import annotations

import json
import sys
import unittest

from released import BUILDS, HAS_RULES_5, ROOT

sys.path.append(str(ROOT / "tests/client/audit"))

import audit  # noqa: E402
from test_checkpoints import Ledger, golden  # noqa: E402
from witness_notes import Tree, Witness  # noqa: E402


def use(build: str) -> None:
    audit.PROGRAM = BUILDS[build] / "bin/kezek-audit"


class Proofs(Ledger):
    def setUp(self) -> None:
        use("then")
        super().setUp()
        self.data = self.build(self.lines)
        self.witnesses = [Witness(f"witness-{number}.example", number) for number in range(8)]
        records = [golden.record(line) for line in self.lines[:self.second]]
        self.tree = Tree("kezek.example.kz", records, [(witness, 1792850400) for witness in self.witnesses])

    def check(self, build: str, proof: str, code: int = 0) -> str:
        use(build)
        (self.place / "proof").write_text(proof)
        return self.expect(code, "check", self.place / "proof", "--cluster-file", self.cluster_file).out

    @unittest.skipIf(HAS_RULES_5, "it checks links")
    def test_the_released_program_ignores_links(self) -> None:
        (self.place / "note").write_text(self.tree.note())
        for arguments in (("--index", 5), ("--application", 4), ("--application", 4, "--at", self.first)):
            use("now")
            proof = self.expect(0, "proof", "--data", self.data, "--witnessed", self.place / "note", *arguments).out
            plain = proof[:proof.index("— kezek/witnessed/")]
            for linked in (proof, proof + proof.removeprefix(plain)):
                self.assertEqual(self.check("then", linked), self.check("then", plain))

    def test_a_released_proof_works_and_can_be_linked(self) -> None:
        proof = self.expect(0, "proof", "--data", self.data, "--application", 4, "--at", self.first).out
        self.assertEqual(self.check("now", proof), self.check("then", proof))
        use("now")
        self.expect(0, "verify", "--data", self.data, "--cluster-file", self.cluster_file,
                    "--checkpoint", self.place / "proof")

        policy = {"origin": self.tree.origin, "keys": [witness.key for witness in self.witnesses]}
        self.cluster_file.write_text(json.dumps(json.loads(self.cluster_file.read_text()) | {"witnesses": policy}))
        self.assertIn("by 8 of 8 pinned witnesses", self.check("now", proof + self.tree.link(self.first)))
        if HAS_RULES_5:
            self.assertIn("by 8 of 8 pinned witnesses", self.check("then", proof + self.tree.link(self.first)))
        else:
            self.check("then", proof, code=2)  # It rejects a policy that it cannot enforce.


if __name__ == "__main__":
    unittest.main(verbosity=2)
