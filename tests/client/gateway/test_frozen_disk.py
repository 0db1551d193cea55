#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A gateway serves families while the disk of its mirror accepts no write."""
import json
import sys
import unittest

import office
import portal

import small_disk  # It is in the folder of `cluster`.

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

    def test_new_entries_and_reads_of_the_ledger_do_not_block_the_gateway(self):
        town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00", 1, 1))
        try:
            disk = small_disk.SmallDisk(town.directory, "disk", 64 << 20, "ext4")
        except OSError as error:
            self.skipTest(str(error))
        self.addCleanup(disk.unmount)
        town.stop("gateway")
        (town.directory / "copy").rename(town.directory / "unused")
        (town.directory / "copy").symlink_to(disk.path)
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


if __name__ == "__main__":
    result = unittest.main(exit=False, verbosity=2).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
