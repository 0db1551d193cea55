#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Today's programs use the files that the released programs wrote, and the released gateway serves today's nodes."""
from __future__ import annotations

import json
import re
import shutil
import subprocess
import sys
import unittest

from released import BUILDS, HAS_RULES_5, IS_FIRST_RELEASE, ROOT, RULES, TODAYS_RULES, cluster

sys.path.append(str(ROOT / "tests/client/gateway"))

import portal  # noqa: E402
from test_messages import QUEUE, Messenger  # noqa: E402

INSTANT = "2026-11-24T10:00:00+05:00"
PHONE = "+77010000001"


def use_programs(build: str) -> None:
    """Selects the version of the programs that are started from now on. Existing nodes keep theirs."""
    programs = BUILDS[build] / "bin"
    cluster.PROGRAM, portal.KEZEK = str(programs / "kezekd"), str(programs / "kezek")
    portal.AUDIT, portal.GATEWAY = str(programs / "kezek-audit"), str(programs / "kezek-gateway")


def run(*words: object) -> str:
    return subprocess.run(list(map(str, words)), check=True, stdout=subprocess.PIPE, text=True,
                          timeout=cluster.PATIENCE_S).stdout


class StoredData(unittest.TestCase):
    def setUp(self) -> None:
        use_programs("then")
        self.town = portal.Town(INSTANT, 1, 1)
        if not IS_FIRST_RELEASE:
            self.town.options = ["--messages", str(self.town.directory / "messages.socket")]
        self.enterContext(self.town)
        self.node = self.town.nodes[1]
        self.code = portal.Code()
        self.number = self.apply(1, self.code, 201)["application"]
        self.path = f"/api/v1/applications/{self.number}"

    def apply(self, child: int, code: portal.Code, expected_status: int) -> dict:
        body = QUEUE | {"iin": portal.iin(child), "secret_hash": code.hash}
        status, answer = self.town.post("/api/v1/applications", body)
        self.assertEqual(status, expected_status, answer)
        return answer

    def read_as_family(self, path: str) -> dict:
        status, answer = self.town.get(path, Authorization=f"Receipt {self.code.digits}")
        self.assertEqual(status, 200, answer)
        return answer

    def upgrade(self) -> None:
        """Stops the gateway, the pseudonym server and the node, and starts today's on the same files."""
        self.town.stop("gateway")
        self.town.stop("keys")
        use_programs("now")
        self.node.program = cluster.PROGRAM
        self.node.restart().wait_ready()
        self.town.start_keys()
        self.town.start_gateway()

    def test_the_gateway_keeps_its_mirror_and_its_pseudonym_keys(self) -> None:
        self.upgrade()
        self.assertEqual(self.read_as_family(self.path)["position"], 1)
        self.assertEqual(self.apply(1, portal.Code(), 409)["type"], "duplicate")  # the child has the same pseudonym
        self.apply(2, portal.Code(), 201)

    def test_the_keys_of_the_released_gateway_are_recorded_at_the_first_start(self) -> None:
        keys = self.town.directory / "pseudonym-keys"
        keys.write_text("".join(keys.read_text().splitlines(keepends=True)[18:]))  # the years that were retired
        self.upgrade()
        self.assertEqual(self.apply(1, portal.Code(), 409)["type"], "duplicate")
        keys.unlink()
        self.town.wait_for(lambda: b"the pseudonym keys are missing" in self.town.state())
        self.assertFalse(keys.exists())

    @unittest.skipUnless(HAS_RULES_5, "earlier pseudonym servers do not work with today's gateway")
    def test_the_gateway_and_the_pseudonym_server_can_be_downgraded_and_upgraded_separately(self) -> None:
        """The node keeps the released program, because no released gateway follows today's rules."""
        steps = ("now", "now"), ("now", "then"), ("then", "then"), ("then", "now")
        for child, (keys, gateway) in enumerate(steps, 2):
            self.town.stop("gateway")
            self.town.stop("keys")
            use_programs(keys)
            self.town.start_keys()
            use_programs(gateway)
            self.town.start_gateway()
            self.assertEqual(self.apply(1, portal.Code(), 409)["type"], "duplicate")
            number = self.apply(child, portal.Code(), 201)["application"]
            self.assertEqual(self.town.get(f"/api/v1/applications/{number}")[1]["position"], child)

    @unittest.skipIf(HAS_RULES_5, "it writes these entries itself")
    def test_the_released_programs_accept_the_fingerprint_entries(self) -> None:
        town, keys = self.town, self.town.directory / "pseudonym-keys"
        town.stop("gateway")
        use_programs("now")
        town.start_gateway(says=b"the pseudonym server is older than this gateway")
        self.apply(2, portal.Code(), 503)
        town.stop("keys")
        town.start_keys()
        town.wait_for(lambda: town.state() == b"ready\n")  # the released node has appended the entry
        fingerprint = run(portal.GATEWAY, "keys", "--fingerprint", "--pseudonym-keys", keys).strip()
        town.kezek("pseudonyms", "accept", fingerprint)
        town.stop("gateway")

        use_programs("then")
        shutil.rmtree(town.directory / "copy")
        town.start_gateway()  # it uses today's pseudonym server
        self.assertEqual(self.apply(1, portal.Code(), 409)["type"], "duplicate")
        town.stop("gateway")
        run(portal.AUDIT, "verify", "--data", town.directory / "copy")
        self.assertEqual(run(portal.AUDIT, "export", "--data", town.directory / "copy").count("pseudonym-keys-1:"), 2)

    def test_an_auditor_keeps_the_mirror_the_key_and_the_cluster_file(self) -> None:
        town = self.town
        mirror, cluster_file = town.directory / "mirror", town.directory / "kezek.cluster"
        cluster_file.write_text(town.kezek("cluster", "describe"))
        key_hash = town.kezek("key", "show", who="auditor").strip()
        town.kezek("actor", "set", 3, "--role", "auditor", "--territory", 0, "--key-hash", key_hash)
        access = ("--cluster-file", cluster_file, "--key", town.directory / "auditor/kezek/key")
        run(portal.AUDIT, "follow", "--data", mirror, "--to", self.number, *access)
        digest = run(portal.AUDIT, "digest", "--data", mirror, "--at", self.number)

        self.upgrade()
        self.assertEqual(run(portal.AUDIT, "digest", "--data", mirror, "--at", self.number), digest)
        self.assertEqual(town.kezek("key", "show", who="auditor").strip(), key_hash)
        second = self.apply(2, portal.Code(), 201)["application"]
        run(portal.AUDIT, "follow", "--data", mirror, "--to", second, *access)
        run(portal.AUDIT, "verify", "--data", mirror, "--cluster-file", cluster_file)
        self.assertEqual(json.loads(run(portal.AUDIT, "show", second, "--data", mirror, "-o", "json"))["position"], 2)

    @unittest.skipIf(IS_FIRST_RELEASE, "it has no write-ahead log")
    def test_a_killed_node_keeps_the_entries_that_are_only_in_its_write_ahead_log(self) -> None:
        applications = [self.number]

        def kill_before_a_commit_of_lmdb() -> bool:
            """A copy with an erased write-ahead log shows whether LMDB got the application before the kill."""
            applications.append(self.apply(len(applications) + 1, portal.Code(), 201)["application"])
            self.node.kill()
            copy = self.town.directory / f"without-wal-{len(applications)}"
            shutil.copytree(self.node.directory, copy, ignore=shutil.ignore_patterns("reached"))
            (copy / "journal").write_bytes(bytes((copy / "journal").stat().st_size))
            if len(run(portal.AUDIT, "export", "--data", copy).splitlines()) < applications[-1]:
                return True
            self.node.start().wait_ready()
            self.town.wait_for(lambda: self.town.state() == b"ready\n")
            return False

        cluster.wait_for(kill_before_a_commit_of_lmdb, what="an entry that is only in the write-ahead log")
        self.upgrade()
        positions = [self.town.write("show", number)["position"] for number in applications]
        self.assertEqual(positions, list(range(1, len(applications) + 1)))

    @unittest.skipIf(IS_FIRST_RELEASE, "it sends no notifications")
    def test_a_family_is_notified_at_the_address_that_it_gave_before_the_upgrade(self) -> None:
        town, path = self.town, f"{self.path}/addresses"
        messenger = Messenger(town)
        messenger.start()
        status, before = town.post(path, {"way": "program", "address": PHONE, "language": "ru"}, self.code)
        self.assertEqual(status, 200, before)
        token = town.wait_for(messenger.told)[0]["text"].split("#confirm=")[1]
        self.assertEqual(town.post(f"{path}/confirm", {"token": token})[0], 200)
        town.stop("messages")

        self.upgrade()
        messenger.start()
        after = self.read_as_family(path)
        self.assertEqual([(one["address"], one["confirmed"]) for one in after["addresses"]],
                         [(f"+7 ••• ••• •• {PHONE[-2:]}", True)])
        self.assertEqual(after["push_key"], before["push_key"])
        town.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", 1)
        town.set_clock("2026-11-24T18:00:05+05:00")
        town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])
        town.set_clock("2026-11-25T07:00:01+05:00")
        message = town.wait_for(lambda: [one for one in messenger.told() if "#confirm=" not in one["text"]])[0]
        self.assertEqual((message["to"], message["language"]), (PHONE, "ru"))

    def test_the_released_gateway_serves_todays_node_under_the_old_rules(self) -> None:
        self.town = self.enterContext(portal.Town(INSTANT, 2, 1))
        self.town.nodes[1].program = str(BUILDS["now"] / "bin/kezekd")
        self.town.nodes[1].restart().wait_ready()
        hash_ = self.town.kezek("key", "show", who="operator").strip()
        self.town.kezek("actor", "set", 3, "--role", "operator", "--territory", 0, "--key-hash", hash_)
        self.town.kezek("leader", "move", 1, who="operator")
        self.town.wait_for(lambda: self.town.state() == b"ready\n")
        number = self.apply(2, portal.Code(), 201)["application"]
        self.assertEqual(self.town.get(f"/api/v1/applications/{number}")[1]["position"], 1)

    @unittest.skipIf(RULES == TODAYS_RULES, "the release knows today's rules")
    def test_the_released_gateway_stops_at_new_rules_and_todays_continues_its_mirror(self) -> None:
        self.node.program = str(BUILDS["now"] / "bin/kezekd")
        self.node.restart().wait_ready()
        self.town.wait_for(lambda: re.search(b"(begins rules|activates version) %d" % TODAYS_RULES, self.town.state()))
        self.assertEqual(self.read_as_family(self.path)["position"], 1)
        self.assertRegex(self.apply(2, portal.Code(), 503)["detail"], "use a later version|upgrade it")
        self.upgrade()
        second = self.apply(2, portal.Code(), 201)["application"]
        self.assertEqual(self.town.get(f"/api/v1/applications/{second}")[1]["position"], 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
