#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""All nodes are put back from a backup of their machines, under a portal with open pages, a follower and a watch. None of them
mixes the two ledgers."""
import secrets
import shutil
import subprocess
import unittest

import portal
from test_events import Stream

QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}


class PutBack(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00", 3, 3, *portal.PAGES))

    def join(self, number: int) -> tuple[int, portal.Code]:
        code = portal.Code()
        status, answer = self.town.post("/api/v1/applications", QUEUE | {"iin": portal.iin(number), "secret_hash": code.hash})
        self.assertEqual(status, 201, answer)
        return answer["application"], code

    def put(self, source: str, keep_as: str) -> None:
        """Ends all nodes, keeps their directories, and starts them with those that were kept as SOURCE."""
        self.town.nodes.stop()
        for node in self.town.nodes:
            kept = node.directory.with_name(f"{keep_as}{node.number}")
            shutil.copytree(node.directory, kept)
            shutil.rmtree(node.directory)
            shutil.copytree(node.directory.with_name(f"{source}{node.number}"), node.directory)
        self.town.nodes.start().wait_ready()

    def begin(self, name: str, *words: object) -> subprocess.Popen:
        """Starts a program. What it says goes to NAME.log."""
        words = (*words, "--endpoints", self.town.nodes.endpoints, "--key", self.town.directory / "gateway/kezek/key")
        log = self.town.directory / f"{name}.log"
        log.write_bytes(b"")
        with log.open("ab") as output:
            process = portal.crashes.start(name, list(map(str, words)), log, stdout=output)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def said(self, name: str) -> str:
        return (self.town.directory / f"{name}.log").read_text()

    def test_who_has_more_than_the_nodes_says_so_until_they_have_it_again(self):
        town = self.town
        number, code = self.join(10)
        town.nodes.stop()
        for node in town.nodes:
            shutil.copytree(node.directory, node.directory.with_name(f"night{node.number}"))
        town.nodes.start().wait_ready()
        lost = [self.join(each)[0] for each in range(11, 18)][-1]

        follower = self.begin("follower", portal.AUDIT, "follow", "--data", town.directory / "followed")
        watch = self.begin("watch", portal.KEZEK, "watch", "--from", 1)
        page = Stream(town, f"?application={number}")
        town.wait_for(lambda: "entries are stored and verified" in self.said("follower"))
        town.wait_for(lambda: f'"index":{lost},' in self.said("watch"))
        town.wait_for(lambda: town.get("/readyz")[1] == b"ready\n")

        self.put("night", keep_as="day")
        says = rb"the nodes' ledger ends at entry \d+, but this copy has entry \d+\. .*`kezek snapshot restore "
        town.wait_for(lambda: b"ledger ends" in town.get("/readyz")[1])
        self.assertRegex(town.get("/readyz")[1], says)
        while page.next()[0] != "again":
            pass
        for status, problem in (town.get(f"/api/v1/applications/{lost}"),
                                town.post("/api/v1/applications", QUEUE | {"iin": portal.iin(20), "secret_hash": code.hash})):
            self.assertEqual((status, problem["type"]), (503, "checking"))
        if portal.PAGES:
            self.assertEqual(town.ask("GET", f"/kk/n/{number}")[0], 503)
        self.assertEqual(watch.wait(portal.cluster.PATIENCE_S), 7)
        self.assertRegex(self.said("watch"), r"the cluster's ledger ends at entry \d+, but entry \d+ was received earlier")
        town.wait_for(lambda: "ledger ends" in self.said("follower"))
        self.assertRegex(self.said("follower").encode(), says)

        self.put("day", keep_as="second")
        town.wait_for(lambda: town.get("/readyz")[1] == b"ready\n")
        self.assertEqual(town.get(f"/api/v1/applications/{lost}")[0], 200)
        while page.next()[0] != "again":
            pass
        town.wait_for(lambda: "have the entries of this copy again" in self.said("follower"))
        self.assertIsNone(follower.poll())

    def test_an_open_page_is_answered_though_it_has_seen_more_than_there_is(self):
        """Its next question has the index that it was told."""
        number, code = self.join(1)
        headers = {"Authorization": f"Receipt {code.digits}", "Kezek-Index": "1000000"}
        status, answered, _ = self.town.ask("GET", f"/api/v1/applications/{number}", headers=headers)
        self.assertEqual(status, 200)
        self.assertIn(int(answered["Kezek-Index"]), range(number, 1000))
        status, answered, _ = self.town.ask("GET", "/api/v1/events?from=1", headers={"Last-Event-ID": "1000000"})
        self.assertEqual(status, 404)

    def test_without_a_majority_nobody_is_told_of_much_load(self):
        for node in list(self.town.nodes)[:2]:
            node.kill()
            self.addCleanup(node.start)
        self.town.wait_for(lambda: not any(node.is_leader() for node in self.town.nodes))
        status, _, text = self.town.ask("POST", "/api/v1/applications", QUEUE | {"iin": portal.iin(30), "secret_hash": "ab" * 32},
                                        {"Idempotency-Key": secrets.token_hex(16), "Accept-Language": "en"})
        self.assertEqual(status, 503)
        self.assertIn(b"The queue takes no changes now.", text)


if __name__ == "__main__":
    unittest.main()
