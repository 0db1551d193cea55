#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Today's programs open everything that a release stored.

    archives.py COMMIT [TEST…]

Each test unpacks that release's archive, and compares what today's programs read with what the release itself read.
"""
from __future__ import annotations

import json
import shutil
import sys
import unittest

from archived_town import (HERE, REOPENED_AT, TODAYS_RULES, ArchivedTown, describe_ledger, read_as_family, run,
                           run_browser)

import agreement
import portal
from office import Member
from test_messages import Messenger

RELEASE = sys.argv.pop(1)
FALSE_ALARM = r"damage|corrupt|another ledger|push_key_changed|rolled.back"


def lasting_part(page: dict) -> tuple:
    """Omits the addresses, which a page masks, and what changes with the next notification."""
    members = "number", "way", "language", "confirmed"
    return page["push_key"], [[address[name] for name in members] for address in page["addresses"]]


class Archive(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        self.town = self.enterContext(ArchivedTown(RELEASE))
        self.directory, self.expected = self.town.directory, self.town.expected

    def audit(self, *words: object) -> str:
        return run(portal.AUDIT, *words, cwd=self.directory)

    def applications(self, export: str) -> list[dict]:
        return [entry for entry in map(json.loads, export.splitlines()) if entry["type"] == "application"]

    def test_each_ledger_has_the_same_export_positions_and_digest(self) -> None:
        for name, described in self.expected["ledgers"].items():
            with self.subTest(name):
                self.assertEqual(describe_ledger(self.directory / name), described)
        if "restored" in self.expected:
            self.assertEqual(describe_ledger(self.directory / "restored"), self.expected["restored"])

    def test_proofs_and_cluster_files_still_verify_the_ledgers(self) -> None:
        for file, proof in ("early.kezek", "early.proof"), ("late.kezek", "late.proof"):
            self.audit("check", proof, "--cluster-file", file)
            for name in self.expected["ledgers"]:
                self.audit("verify", "--data", name, "--cluster-file", file, "--checkpoint", proof)
        if "witness" in self.expected:
            self.audit("verify", "--data", "copy", "--cluster-file", "witnessed.kezek", "--witnessed", "witnessed.note")

    def test_a_snapshot_a_mirror_a_stopped_node_and_a_killed_node_can_each_be_restored(self) -> None:
        node = self.town.nodes[2]
        node.cluster_id, node.roster = "5e" * 16, f"2={node.host}:{node.peer}"
        for name in "snapshot", "mirror", "node1", "node2":
            node.directory = self.directory / f"{name}-restored"
            run(portal.KEZEK, "snapshot", "restore", self.directory / name, "--data", node.directory,
                "--cluster", node.roster, "--cluster-id", node.cluster_id)
            self.assertEqual(self.applications(self.audit("export", "--data", node.directory)),
                             self.applications(self.expected["ledgers"][name]["export"]))
        self.town.nodes.nodes = [node]
        self.town.set_clock(REOPENED_AT)
        shutil.rmtree(self.directory / "chief/kezek/known")  # It expects the former cluster.
        self.assertEqual(self.town.write("show", self.expected["last_application"])["state"], "waiting")

    def check_family(self, family: dict, clerk: Member) -> None:
        town, path = self.town, f"/api/v1/applications/{family['application']}"
        self.assertEqual(read_as_family(town, family).get("position") or 0, family["position"])
        days = read_as_family(town, family, "/changes?causes=3")["days"]
        self.assertEqual(days[0]["moves"][0]["cause"], "own_joined")
        again = town.post("/api/v1/applications", family["child"] | {"secret_hash": portal.Code().hash})
        self.assertEqual((again[0], again[1]["type"]), (409, "duplicate"), "the child has another pseudonym")
        if "addresses" in family:
            page = read_as_family(town, family, "/addresses")
            self.assertEqual(lasting_part(page), lasting_part(family["addresses"]))
        if "contact" in family:
            self.assertEqual(clerk.read(f"{path}/addresses/look", {}), (200, family["contact"]))
        if "decisions" in family:
            self.assertEqual(read_as_family(town, family, "/decisions"), family["decisions"])
        if "erased_write" in family:
            code = portal.Code(int(family["code"][:-1]).to_bytes(16))
            self.assertEqual(town.post(f"{path}/addresses/contact", code=code, **family["erased_write"])[0], 200)
            self.assertIsNone(clerk.read(f"{path}/addresses/look", {})[1].get("phone"), "a retry undid the erasure")
        if "imported" in family:
            register = {"contacts": [family["imported"] | {"phone": "+77019999999"}]}
            _, answer = Member(town, 14, "administrator").read("/api/v1/territories/1/contacts", register)
            self.assertEqual(answer["corrected"], [family["application"]])

    def check_next_morning(self, messenger: Messenger) -> None:
        """Every family of this queue is called, and a stored recipient that is refused today gets nothing."""
        town = self.town
        town.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", 20)
        town.set_clock("2026-11-24T18:00:05+05:00")
        town.wait_for(lambda: 1 in [row["kindergarten"] for row in town.write("places", 1) if row["state"] != "free"])
        town.set_clock("2026-11-25T07:00:01+05:00")
        for family in self.expected["families"]:
            if family["child"]["birth_year"] == 2022:
                town.wait_for(lambda: read_as_family(town, family)["state"] == "called")
                town.wait_for(lambda: all(address["outcome"] in ("told", "failed")
                                          for address in read_as_family(town, family, "/addresses")["addresses"]))
        self.assertEqual([message["to"] for message in messenger.told()], self.expected["told"])

    def test_the_town_continues_after_an_upgrade_with_a_full_stop(self) -> None:
        town = self.town
        town.start_town()
        messenger = Messenger(town)
        messenger.start()
        town.wait_for(lambda: all(node.metrics()["kezek_rules_version"] == TODAYS_RULES for node in town.nodes))
        if "witness" in self.expected:  # The witness is unreachable, so this is the stored checkpoint.
            self.assertIn("— witness.example ".encode(), town.get("/witnessed/checkpoint")[1])
        clerk = Member(town, 11, "clerk")
        if "cursor" in self.expected:
            status, page = clerk.read(f"/api/v1/territories/1/changes?after={self.expected['cursor']}")
            self.assertEqual(status, 200, page)
            self.assertIn(self.expected["last_application"], [row["application"] for row in page["changes"]])
        for family in self.expected["families"]:
            self.check_family(family, clerk)
        run_browser(town, HERE / "browser_open.mjs")
        self.check_next_morning(messenger)

        last = agreement.wait_equal(town.nodes)
        self.audit("follow", "--data", "mirror", "--to", last, "--cluster-file", "early.kezek",
                   "--key", "messages/kezek/key")
        for name in list(town.processes):
            town.stop(name)
        town.nodes.stop()
        for log in self.directory.glob("*.log"):
            self.assertNotRegex(log.read_text(), FALSE_ALARM)
        store = (self.directory / "addresses/addresses").read_bytes()
        self.assertEqual([address for address in self.expected["addresses"] if address.encode() not in store], [])
        acknowledged = self.expected["ledgers"]["node2"]["export"]
        for name in "node1", "node2", "node3", "mirror":
            self.assertEqual(self.audit("export", "--data", name, "--to", acknowledged.count("\n")), acknowledged)
            self.audit("verify", "--data", name, "--cluster-file", "late.kezek", "--checkpoint", "late.proof")


if __name__ == "__main__":
    unittest.main(verbosity=2)
