#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Two runs of kezek change one object while the first one's entry waits for the disk."""
import json
import os
import subprocess
import types
import unittest

from cli_case import KEZEK, LiveCase, cluster

import hanging_disk


class ConcurrentChanges(LiveCase):
    def setUp(self):
        # The node gives up on its disk after two election timeouts.
        self.nodes = self.enterContext(cluster.Cluster(1, "--election-timeout", "30000"))
        hanging_disk.prepare(self.nodes[1])
        self.nodes.start().wait_ready()
        self.node = types.SimpleNamespace(address=self.nodes.endpoints)
        self.add_territory(3)

    def overlap(self, *commands: list[str]) -> list[subprocess.CompletedProcess]:
        """Starts each command once the leader has the previous one, and then lets the disk continue."""
        environment = dict(os.environ, KEZEK_ENDPOINTS=self.node.address)
        runs = []
        with hanging_disk.hanging(self.nodes[1], "write"):
            for words in commands:
                runs.append(subprocess.Popen([KEZEK, *words, "--timeout", "60"], env=environment, text=True,
                                             stdout=subprocess.PIPE, stderr=subprocess.PIPE))
                cluster.wait_for(lambda: self.nodes[1].metrics()["kezek_pending_commands"] >= len(runs))
        outputs = [each.communicate(timeout=60) for each in runs]
        return [subprocess.CompletedProcess(each.args, each.returncode, *output) for each, output in zip(runs, outputs)]

    def expect_second_told(self, first: list[str], second: list[str]) -> subprocess.CompletedProcess:
        winner, loser = self.overlap(first, second)
        self.assertEqual((winner.returncode, loser.returncode), (0, 1), winner.stderr + loser.stderr)
        self.assertIn("somebody else changed this", loser.stderr)
        return loser

    def shown(self, *words: str):
        return json.loads(self.kezek(*words, "-o", "json").stdout)

    def details(self, phone: str, *more: str) -> list[str]:
        path = self.nodes.directory / f"{phone}.json"
        path.write_text(json.dumps({"phone": phone}))
        return ["details", "set", "3", str(path), *more]

    def apply(self) -> str:
        return str(self.shown("apply", "--territory", "3", "--birth-year", "2023", "--kind", "ordinary",
                              "--category", "general", "--child", "01" * 16)["index"])

    def test_no_setting_is_undone(self):
        second = ["policy", "set", "3", "--access-days", "11"]
        self.expect_second_told(["policy", "set", "3", "--referral-days", "12"], second)
        self.kezek(*second)
        policy = self.shown("policy", "show", "3")
        self.assertEqual((policy["referral_days"], policy["access_days"]), (12, 11))

    def test_a_territory_and_its_settings_change_independently(self):
        rename = ["territory", "set", "3", "--name", "Тараз"]
        runs = self.overlap(rename, ["policy", "set", "3", "--access-days", "11"])
        self.assertEqual([each.returncode for each in runs], [0, 0])
        self.expect_second_told(["territory", "set", "3", "--utc-offset-minutes", "360"], rename)
        self.assertEqual(self.shown("territory", "show", "3")["utc_offset_minutes"], 360)

    def test_no_kindergarten_is_overwritten(self):
        create = ["kindergarten", "set", "7", "--territory", "3", "--open", "true", "--name"]
        self.expect_second_told([*create, "Балапан"], [*create, "Ботақан"])
        self.expect_second_told(["kindergarten", "set", "7", "--open", "false"],
                                ["kindergarten", "set", "7", "--name", "Күн"])
        rows = self.shown("kindergarten", "list", "3")
        self.assertEqual([(row["name"], row["open"]) for row in rows], [("Балапан", False)])

    def test_no_details_are_overwritten(self):
        self.kezek("kindergarten", "set", "7", "--territory", "3", "--open", "true", "--name", "Балапан")
        for more in ((), ("--kindergarten", "7")):
            self.expect_second_told(self.details("+77010000001", *more), self.details("+77010000002", *more))
            self.expect_second_told(self.details("+77010000003", *more), ["details", "remove", "3", *more])
            self.assertIn("+77010000003", self.kezek("details", "show", "3", *more).stdout)

    def test_an_import_overwrites_no_territory_or_details(self):
        first = "901000200"  # Each run begins with it alone.
        importing = ["territory", "import", os.path.join(os.path.dirname(__file__), "classifier.csv"), "--link=3=none"]
        self.expect_second_told(["territory", "set", first, "--name", "Мысты", "--utc-offset-minutes=360"], importing)
        self.assertEqual(self.shown("territory", "show", first)["utc_offset_minutes"], 360)
        self.kezek("details", "show", first, code=4)
        self.expect_second_told(["details", "set", first, self.details("+77010000001")[-1]], importing)
        self.assertIn("+77010000001", self.kezek("details", "show", first).stdout)

    def test_only_one_new_code_is_printed(self):
        secret = ["secret", self.apply()]
        self.assertNotIn("receipt", self.expect_second_told(secret, secret).stderr)

    def test_a_decline_does_not_give_up_a_state_that_it_did_not_read(self):
        number = self.apply()
        self.expect_second_told(["rest", number], ["decline", number])


if __name__ == "__main__":
    unittest.main()
