#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A gateway and a notifier serve families while the disks of their mirrors accept no write."""
import json
import pathlib
import secrets
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent / "notify"))

import office  # noqa: E402
import portal  # noqa: E402
from mailing_town import MailingTown  # noqa: E402

import small_disk  # noqa: E402 (It is in the folder of `cluster`.)

QUEUE = {"territory": 1, "birth_year": 2020, "kind": "ordinary"}
CODE = portal.Code()


class FrozenDisk(unittest.TestCase):
    def apply(self, town, child):
        status, answer = town.post("/api/v1/applications", QUEUE | {"iin": portal.iin(child), "secret_hash": CODE.hash})
        self.assertEqual((status, answer["position"]), (201, child))
        return answer["application"]

    def proof(self, town, number):
        """With the family's code, the proof includes the entry, which is read from the ledger."""
        return town.get(f"/api/v1/applications/{number}/proof", Authorization=f"Receipt {CODE.digits}")[1]

    def close_year_and_reopen(self, administrator, number):
        """Afterwards, only the ledger has the details that give the reason for the withdrawal."""
        def set_details(content):
            return administrator.write("/api/v1/details", "details", territory=1, kindergarten=0,
                                       content=json.dumps(content))

        responses = (set_details({"birth_years": {"from": 2022, "to": 2199}}),
                     administrator.write(f"/api/v1/applications/{number}/withdraw", "withdraw", application=number),
                     set_details({}))
        self.assertEqual([status for status, _ in responses], [200] * 3)

    def move_to_own_disk(self, town, name):
        """Gives the stopped program whose mirror is NAME an empty mirror on a disk that can be frozen."""
        try:
            disk = small_disk.SmallDisk(town.directory, "disk", 64 << 20, "ext4")
        except OSError as error:
            self.skipTest(str(error))
        self.addCleanup(disk.unmount)
        (town.directory / name).rename(town.directory / "unused")
        (town.directory / name).symlink_to(disk.path)
        return disk

    def test_new_entries_and_reads_of_the_ledger_do_not_block_the_gateway(self):
        town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00", 1, 1))
        town.stop("gateway")
        disk = self.move_to_own_disk(town, "copy")
        town.start_gateway()
        self.addCleanup(town.stop, "gateway")
        administrator = office.Member(town, 10, "administrator", 0)
        first, second = self.apply(town, 1), self.apply(town, 2)
        town.set_clock("2026-11-24T18:00:00+05:00")  # The publication is followed by a checkpoint.
        town.wait_for(lambda: "entry" in self.proof(town, second))

        with disk.frozen():
            third = self.apply(town, 3)
            self.assertIn("entry", self.proof(town, first))
            for path in f"{first}/changes", third:
                self.assertEqual(town.get(f"/api/v1/applications/{path}")[0], 200, path)
            self.close_year_and_reopen(administrator, third)
            self.assertEqual(town.get(f"/api/v1/applications/{third}")[1].get("ending"), {"reason": "school_age"})

            town.wait_for(lambda: self.proof(town, second).get("at", 0) > third)
            self.assertRegex(str(self.proof(town, second)["time"]), "^2026-11-24T18:")

    def test_the_notifier_finds_the_entry_of_a_reason_before_it_is_stored(self):
        town = self.enterContext(MailingTown())
        town.stop("messages")
        disk = self.move_to_own_disk(town, "messages-copy")
        town.start_mailing()
        self.addCleanup(town.stop, "messages")
        clerk = office.Member(town, 10, "clerk")
        number, _ = town.apply()
        path, request = f"/api/v1/applications/{number}", secrets.token_hex(16)
        town.wait_for(lambda: clerk.read(f"{path}/decisions", {"request": request, "reason": "Moved away"})[0] == 200)

        with disk.frozen():
            self.assertEqual(clerk.write(f"{path}/withdraw", "withdraw", application=number, request=request)[0], 200)
            status, body = clerk.read(f"{path}/decisions")
            self.assertEqual((status, [row["reason"] for row in body.get("decisions", [])]), (200, ["Moved away"]))


if __name__ == "__main__":
    result = unittest.main(exit=False, verbosity=2).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
