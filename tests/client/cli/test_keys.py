#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Keys of clients and nodes, as a person at the terminal meets them: three real nodes, and whoever asks.

The programs are KEZEK and KEZEKD of the environment.
"""
import json
import os
import pathlib
import re
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "cluster"))

import cluster  # noqa: E402

KEZEK = os.environ.get("KEZEK", "kezek")
AUDIT = os.environ.get("KEZEK_AUDIT", "kezek-audit")
WRONG = "ab" * 32
COUNT = 1500 if "KZ_SHORT" in os.environ else 6000
KILLS = 2


class Keys(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(3)).start()
        self.nodes.wait_ready()
        self.endpoints = ",".join(f"127.0.0.1:{node.client}" for node in self.nodes)

    def environment(self, who: str) -> dict[str, str]:
        """Each has a key and a memory of their own."""
        return os.environ | {"XDG_CONFIG_HOME": str(self.nodes.directory / who)}

    def kezek(self, who: str, *words: str, code: int = 0) -> subprocess.CompletedProcess:
        done = subprocess.run([KEZEK, *words], env=self.environment(who), capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, code, f"{who}: kezek {' '.join(words)}\n{done.stdout}{done.stderr}")
        return done

    def audit(self, *words: object, code: int = 0) -> subprocess.CompletedProcess:
        done = subprocess.run([AUDIT, *map(str, words)], capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, code, f"{words}: {done.stdout}{done.stderr}")
        return done

    def make_actor(self, by: str, number: int, role: str, who: str) -> None:
        key = self.kezek(who, "key", "show").stdout.strip()
        self.kezek(by, "actor", "set", str(number), "--role", role, "--territory", "0", "--key-hash", key, "--endpoints",
                   self.endpoints)

    def test_one_known_node_is_enough_to_know_the_others(self):
        file = self.nodes.directory / "astana.kezek"
        whole = self.kezek("first", "cluster", "describe", "--endpoints", self.endpoints).stdout
        one = json.loads(whole)
        self.assertEqual([node["id"] for node in one["nodes"]], [1, 2, 3])
        leader = self.nodes.leader()
        one["nodes"] = [next(node for node in one["nodes"] if node["id"] != leader.number)]
        file.write_text(json.dumps(one))
        self.kezek("second", "territory", "list", "--cluster-file", str(file))
        self.assertCountEqual(json.loads(file.read_text())["nodes"], json.loads(whole)["nodes"])

    def test_a_removed_node_is_retired_at_once(self):
        self.kezek("first", "cluster", "describe", "--endpoints", self.endpoints)
        self.kezek("first", "member", "remove", "3", "--endpoints", self.endpoints)
        described = json.loads(self.kezek("first", "cluster", "describe", "--endpoints", self.endpoints).stdout)
        self.assertEqual([node["id"] for node in described["nodes"] if "until" in node], [3])

    def test_a_misspelt_key_file_is_noticed(self):
        asked = "show", "5", "--key", str(self.nodes.directory / "aigul.kye"), "--endpoints", self.endpoints
        self.assertIn("so a new key was created", self.kezek("family", *asked, code=4).stderr)
        self.assertNotIn("so a new key was created", self.kezek("family", *asked, code=4).stderr)

    def test_another_key_is_refused_until_the_old_one_is_forgotten(self):
        asked = "show", "5", "--endpoints", self.endpoints
        self.kezek("family", *asked, code=4)
        known = next((self.nodes.directory / "family").glob("kezek/known/*.kezek"))
        right = known.read_text()
        known.write_text(re.sub('"key": "[0-9a-f]+"', f'"key": "{WRONG}"', right))
        said = self.kezek("family", *asked, code=7).stderr
        self.assertIn(WRONG, said)
        self.assertTrue(any(node["key"] in said for node in json.loads(right)["nodes"]), said)
        subprocess.run(re.search("run: (rm .*)", said)[1], shell=True, check=True)
        self.kezek("family", *asked, code=4)

    def test_nobody_acts_for_somebody_else(self):
        self.make_actor("chief", 1, "administrator", "chief")
        change = "territory", "set", "1", "--name", "Семей", "--utc-offset-minutes", "300", "--endpoints", self.endpoints
        self.assertIn("no actor has this key", self.kezek("stranger", *change, code=6).stderr)
        self.assertIn("no actor has this key", self.kezek("stranger", *change, "--actor", "1", code=6).stderr)
        self.kezek("stranger", "endpoint", "status", "--endpoints", self.endpoints)
        self.assertEqual(self.kezek("stranger", "cluster", "describe", "--endpoints", self.endpoints, code=6).stdout, "")
        line = json.loads(self.kezek("chief", *change, "-o", "json").stdout)
        self.assertEqual((line["actor"], line["result"]), (1, "ok"))
        self.assertIn("signature", line)
        self.assertIn("the role operator, auditor or portal", self.kezek("chief", "watch", "--from", "1", "--endpoints", self.endpoints,
                                                                    code=6).stderr)

    def test_signed_commands_are_acted_on_once_while_leaders_are_killed(self):
        """Sent again after a lost connection, a command has a new signature and the old request id."""
        self.make_actor("chief", 1, "administrator", "chief")
        self.make_actor("chief", 2, "auditor", "auditor")
        path = self.nodes.directory / "load.jsonl"
        with path.open("w") as file:
            for number in range(1, COUNT + 1):
                file.write(json.dumps({"request": f"{number:032x}", "type": "territory", "territory": number, "name": "Семей",
                                       "utc_offset_minutes": 300}) + "\n")
        load = subprocess.Popen([KEZEK, "load", str(path), "--timeout", "60", "--endpoints", self.endpoints], env=self.environment("chief"),
                                stdout=subprocess.DEVNULL)
        self.addCleanup(load.kill)
        for kill in range(1, KILLS + 1):
            leader = self.nodes.leader()
            cluster.wait_for(lambda: leader.metrics()["kezek_applied_index"] > kill * COUNT / 4, what="commands")
            leader.kill()
            self.nodes.leader()
            leader.start()
        self.assertEqual(load.wait(cluster.PATIENCE_S), 0)
        self.nodes.wait_ready()  # the last one that was killed may not listen yet
        last = json.loads(self.kezek("auditor", "endpoint", "status", "-o", "json", "--endpoints", self.endpoints).stdout)
        lines = self.kezek("auditor", "watch", "--from", "1", "--to", str(max(node["applied_index"] for node in last)),
                           "--endpoints", self.endpoints).stdout.splitlines()
        entries = [entry for entry in map(json.loads, lines) if entry["type"] == "territory"]
        self.assertEqual([entry["territory"] for entry in entries], list(range(1, COUNT + 1)))
        self.assertTrue(all("signature" in entry and entry["actor"] == 1 for entry in entries))
        cluster.wait_for(lambda: len({node.metrics()["kezek_applied_index"] for node in self.nodes}) == 1, what="all nodes")
        self.nodes.stop()
        for node in self.nodes:  # the administrator made actor 2 as well
            said = self.audit("verify", "--data", node.directory).stdout
            self.assertRegex(said, rf"(?m)^administrator +{COUNT + 1} +{COUNT + 1} +0$")

    def test_a_changed_author_is_found_in_a_copy(self):
        self.make_actor("chief", 1, "administrator", "chief")
        self.make_actor("chief", 2, "administrator", "deputy")
        self.kezek("chief", "calendar", "set", "2026-12-16", "--working", "false", "--endpoints", self.endpoints)
        leader = self.nodes.leader()
        self.nodes.stop()
        file, copy = self.nodes.directory / "copy.jsonl", self.nodes.directory / "copy"
        lines = self.audit("export", "--data", leader.directory).stdout
        index = next(entry["index"] for entry in map(json.loads, lines.splitlines()) if entry["type"] == "calendar")
        file.write_text(lines.replace('"actor":1,"type":"calendar"', '"actor":2,"type":"calendar"'))
        self.audit("import", "--from", file, "--data", copy, code=7)
        self.assertIn(f"entry {index} is bad", self.audit("verify", "--data", copy, code=7).stderr)


if __name__ == "__main__":
    unittest.main()
