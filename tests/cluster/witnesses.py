#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""System tests of witnessing, with real nodes, a real gateway and two stock witnesses on loopback."""
from __future__ import annotations

import base64
import copy
import json
import pathlib
import shutil
import struct
import sys
import unittest
from typing import Any

import client
import cluster
import stock_witness
from witnessed_town import CHECK_FAILED, ORIGIN, WitnessedTown, audit, cosigners, tree_size

sys.path[:0] = [str(stock_witness.PROJECT / "tests/client" / folder) for folder in ("gateway", "replay/proof")]

import device  # noqa: E402
import go_program  # noqa: E402

NEWSPAPER, NEXT_TOWN = "newspaper.example/witness", "next-town.example/witness"
BOTH = {NEWSPAPER, NEXT_TOWN}
PROOF_SIZE_MAX = 4096


class WitnessedCase(unittest.TestCase):
    """A town that both witnesses know. Its gateway is not started yet."""
    node_count = 1

    def setUp(self) -> None:
        self.town = self.enterContext(WitnessedTown(self.node_count))
        self.witnesses = [self.enterContext(stock_witness.Witness(self.town.directory, name))
                          for name in (NEWSPAPER, NEXT_TOWN)]
        self.town.witnesses = [witness.option for witness in self.witnesses]
        self.register_origin()

    def register_origin(self) -> None:
        for witness in self.witnesses:
            witness.add_log(self.town.origin, self.town.log_key())

    def cosign_a_new_entry(self) -> str:
        """Adds an application, and returns a note that covers it and has both cosignatures."""
        return self.town.wait_for_note(self.town.apply(), BOTH)

    def witnessed_sizes(self) -> list[int]:
        """Returns the size of the first origin's tree in each witness's own database."""
        return [witness.size(ORIGIN) for witness in self.witnesses]

    def assert_go_accepts(self, old_note: str, new_note: str) -> None:
        """Go's checksum database verifies all signatures on both notes, and the gateway's proof between them."""
        old, new = tree_size(old_note), tree_size(new_note)
        proof = self.town.text(f"/consistency/{old}/{new}")
        files = [self.town.save("go", text) for text in (old_note, new_note, proof)]
        self.assertEqual(go_program.run("witnessed.go", *files, self.town.log_key(), *(w.key for w in self.witnesses)),
                         f"the tree of {old} entries is a prefix of the tree of {new}\n")

    def position_proof(self, application: int) -> pathlib.Path:
        """Saves the gateway's proof of the application's position, once that has a witness link."""
        def fetch() -> str | None:
            status, response = self.town.get(f"/api/v1/applications/{application}/proof")
            return response["proof"] if status == 200 and "— kezek/witnessed/" in response["proof"] else None

        return self.town.save("proof", cluster.wait_for(fetch, what="a proof with a witness link"))


class HangingWitness(WitnessedCase):
    def apply_during_one_request(self, witness: stock_witness.Witness) -> bool:
        """Returns true if a request to WITNESS was pending from before two commands until after their completion."""
        pending = witness.pending_requests()
        if not pending:
            return False
        self.town.apply()
        self.town.apply_in_portal()
        return bool(pending & witness.pending_requests())

    def test_commands_complete_and_the_other_cosignature_is_published(self) -> None:
        town, hanging = self.town, self.witnesses[1]
        application = town.apply()
        town.wait_for_checkpoint(application)
        hanging.pause()
        town.open()
        cluster.wait_for(lambda: self.apply_during_one_request(hanging), what="commands during a pending request")

        note = town.wait_for_note(application, {NEWSPAPER})
        town.wait_for_states("cosigned", "unreachable")
        self.assertEqual(town.report()["log_key"], town.log_key())
        self.assertIn(NEWSPAPER, town.verify(note, required=1))
        self.assertIn(NEXT_TOWN, town.verify(note, required=2, code=CHECK_FAILED))


class PositionProof(WitnessedCase):
    node_count = 3

    def test_a_proof_is_small_and_tied_to_a_tree_that_go_accepts(self) -> None:
        town = self.town
        town.open()
        application = town.apply()
        small_tree = town.wait_for_note(application, BOTH)
        early_proof = self.position_proof(application)
        town.apply_many(5000)
        last = town.apply()
        large_tree = town.wait_for_note(last, BOTH)
        self.assert_go_accepts(small_tree, large_tree)

        # The early proof is renewed, so that it has a long consistency proof. The others have long position paths.
        renewed = town.save("proof", early_proof.read_text() + town.text(f"/witnessed/link/{tree_size(small_tree)}"))
        pinned = town.cluster_file(required=2, max_age_hours=1)
        for proof in early_proof, renewed, self.position_proof(application), self.position_proof(last):
            print(f"a proof has {proof.stat().st_size} bytes")
            self.assertLess(proof.stat().st_size, PROOF_SIZE_MAX)
            output = audit("check", proof, "--cluster-file", pinned)
            self.assertIn(NEWSPAPER, output)
            self.assertIn(NEXT_TOWN, output)

        unlinked = town.save("proof", early_proof.read_text().split("— kezek/witnessed/")[0])
        audit("check", unlinked, "--cluster-file", town.cluster_file())
        audit("check", unlinked, "--cluster-file", pinned, code=CHECK_FAILED)


class Continuity(WitnessedCase):
    node_count = 3

    def test_cosigning_survives_a_lost_leader_new_nodes_and_a_lossless_restore(self) -> None:
        town = self.town
        town.open()
        first_note = self.cosign_a_new_entry()
        first_keys = {node["key"] for node in json.loads(town.cluster_file().read_text())["nodes"]}

        leader = town.nodes.leader()
        leader.kill()
        self.cosign_a_new_entry()
        leader.start().wait_ready()

        for node in list(town.nodes):
            town.replace_node(node, node.number + 3)
        nodes = json.loads(town.cluster_file().read_text())["nodes"]
        self.assertEqual([node["key"] in first_keys for node in nodes if "until" not in node], [False] * 3)
        self.cosign_a_new_entry()

        town.restore(town.nodes.leader().directory)
        town.open()
        last_note = self.cosign_a_new_entry()

        self.assert_go_accepts(first_note, last_note)
        town.verify(last_note, required=2)
        self.assertIsNone(town.report()["restart"])
        self.assertNotIn("witness_fork", (town.directory / "gateway.log").read_text())


class RewrittenLedger(WitnessedCase):
    def sign_again(self, entry: dict[str, Any]) -> None:
        """Replaces the signature of an application, with the key of the administrator who wrote it."""
        header = struct.pack("<BBHq", 2, client.RECORDS["application"][0], device.SIGNED, entry["signed_at"])
        record = header + client.encode(entry)[len(header):]
        message = b"kezek command v1\n" + bytes.fromhex(cluster.CLUSTER_ID) + record
        signature = device.Partner(self.town.directory / "chief/kezek/key").sign(message)
        entry["signature"] = base64.b64encode(signature).decode()

    def rewrite(self, application: int) -> pathlib.Path:
        """Returns a ledger in which another child has the application, and so its position in the queue. The later
        checkpoints would reveal that, so barriers take their place."""
        entries = [json.loads(line) for line in audit("export", "--data", self.town.snapshot()).splitlines()]
        entries[application - 1]["child"] = "ee" * 16
        self.sign_again(entries[application - 1])
        for entry in entries[application:]:
            if entry["type"] == "checkpoint":
                barrier = {key: entry[key] for key in ("index", "term", "time")} | {"type": "barrier"}
                entries[entry["index"] - 1] = barrier
        ledger = self.town.new_path("rewritten")
        audit("import", "--from", self.town.save("entries", "".join(json.dumps(entry) + "\n" for entry in entries)),
              "--data", ledger)
        return ledger

    def test_witnesses_and_a_new_auditor_refuse_it_although_the_department_has_all_keys(self) -> None:
        town = self.town
        application = town.apply()
        town.open()
        old_note = self.cosign_a_new_entry()
        town.verify(old_note, required=2)

        town.restore(self.rewrite(application))
        shutil.rmtree(town.directory / "copy")
        sizes = self.witnessed_sizes()
        last = town.apply()
        town.wait_for_checkpoint(last)
        town.open()
        town.wait_for_states("fork", "fork")
        new_note = town.wait_for_note(last, set())
        self.assertGreater(tree_size(new_note), max(sizes))
        self.assertEqual(self.witnessed_sizes(), sizes)
        for name in BOTH:
            self.assertEqual(town.figure(f'witness_fork{{witness="{name}"}}'), 1)

        # The forgery is complete: without witnesses, an auditor who has only the new cluster file accepts it.
        ledger, pinned = town.snapshot(), town.cluster_file(required=1)
        checkpoint = town.save("checkpoint", town.text("/checkpoint"))
        audit("verify", "--data", ledger, "--cluster-file", town.cluster_file(), "--checkpoint", checkpoint)
        audit("verify", "--data", ledger, "--cluster-file", pinned, code=CHECK_FAILED)
        grafted_note = new_note + "".join(old_note.splitlines(keepends=True)[-2:])
        self.assertEqual(cosigners(grafted_note), BOTH)
        for note in new_note, old_note, grafted_note:
            for command in ["verify"], ["report", "--out", town.new_path("report")]:
                audit(*command, "--data", ledger, "--cluster-file", pinned, "--witnessed", town.save("note", note),
                      code=CHECK_FAILED)

        # The old cosignatures do not help a family's proof from the new ledger either.
        proof = audit("proof", "--data", ledger, "--application", application)
        audit("check", town.save("proof", proof), "--cluster-file", town.cluster_file())
        audit("check", town.save("proof", proof), "--cluster-file", pinned, code=CHECK_FAILED)
        audit("proof", "--data", ledger, "--application", application, "--witnessed", town.save("note", old_note),
              code=CHECK_FAILED)


class LossyRestore(WitnessedCase):
    def test_witnesses_refuse_it_until_they_add_the_restarted_origin(self) -> None:
        town = self.town
        town.open()
        backup = town.snapshot()
        kept = json.loads(town.kezek("snapshot", "status", backup, "-o", "json"))["last_index"]
        town.apply_many(50)
        self.cosign_a_new_entry()

        town.restore(backup)
        (town.directory / "copy/ledger").rename(town.directory / "old-mirror")
        sizes = self.witnessed_sizes()
        town.open()
        town.wait_for_states("fork", "fork")

        town.origin = f"{ORIGIN}/restart-{kept}"
        town.open()
        town.wait_for_states("unknown_log", "unknown_log")
        self.register_origin()
        note = self.cosign_a_new_entry()
        town.wait_for_states("cosigned", "cosigned")

        restart = town.report()["restart"]
        self.assertEqual(restart["from_entry"], kept + 1)
        self.assertLessEqual(restart["kept_time"], restart["time"])
        self.assertEqual(self.witnessed_sizes(), sizes)
        town.verify(note, required=2)
        town.verify(note, origin=ORIGIN, code=CHECK_FAILED)  # An auditor has to accept the restart.


class TwoGateways(WitnessedCase):
    def open_second_gateway(self) -> WitnessedTown:
        """Returns the same town, as seen through a second gateway that has the options of the first."""
        second = copy.copy(self.town)
        second.port = cluster.free_ports(1)[0]
        second.processes = {}
        second.directory = self.town.new_path("second")
        shutil.copytree(self.town.directory / "gateway", second.directory / "gateway")
        (second.directory / "keys.socket").symlink_to(self.town.directory / "keys.socket")
        self.addCleanup(second.stop, "gateway")
        second.start_gateway()
        return second

    def test_they_share_the_witnesses_without_a_false_fork(self) -> None:
        first = self.town
        first.open()
        second = self.open_second_gateway()
        for writer in first, second:
            application = writer.apply_in_portal()
            for gateway in first, second:
                gateway.wait_for_note(application, BOTH)

        # A gateway that was down finds the witnesses ahead of its mirror and of its saved sizes.
        second.stop("gateway")
        first.apply_many(1000)
        last = tree_size(self.cosign_a_new_entry())
        second.start_gateway()
        first.verify(second.wait_for_note(last, BOTH), required=2)

        for gateway in first, second:
            gateway.wait_for_states("cosigned", "cosigned")
            self.assertNotIn("witness_fork", (gateway.directory / "gateway.log").read_text())


if __name__ == "__main__":
    unittest.main()
