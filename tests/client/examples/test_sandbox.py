#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests kezek-town. test_portals.py uses its clock and its modes of allocation."""
import json
import os
import re
import signal
import socket
import tempfile
import unittest
import urllib.request

from sandbox import PATIENCE_S, TOWN, Sandbox, cluster, output_of, run


def call(town, path, body=None, **headers):
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"{town.environment['KEZEK_PORTAL']}/api/v1/{path}", data, headers)
    with urllib.request.urlopen(request, timeout=PATIENCE_S) as response:
        return json.load(response)


class Town(unittest.TestCase):
    def test_what_it_prints_works_and_nothing_is_left_behind(self):
        town = self.enterContext(Sandbox())
        number, code = re.search(r"application (\d+), code (\d+)", town.summary).groups()
        self.assertIn("family", call(town, f"applications/{number}", Authorization=f"Receipt {code}"))
        self.assertEqual(re.search(r"Node +(\S+)", town.summary)[1], town.kezek("member", "list")[0]["client"])
        self.assertEqual(re.search(r"Cluster file +(\S+)", town.summary)[1], town.environment["KEZEK_CLUSTER_FILE"])

        actors = town.kezek("actor", "list")
        second = run(TOWN, "--port", town.port)
        self.assertEqual((second.returncode, " in use" in second.stderr), (1, True))
        self.assertEqual(town.kezek("actor", "list"), actors)

        refused = run(TOWN, "kill-leader", env=town.environment)
        self.assertEqual((refused.returncode, "start it with --failover" in refused.stderr), (1, True))

        evening = call(town, "demo/clock", {"territory": 1, "to": "evening"})["wanted"]
        cluster.wait_for(lambda: call(town, "territories")["territories"][0]["now"] >= evening, what="the evening")

        town.process.send_signal(signal.SIGINT)
        self.assertEqual(town.process.wait(), 0)
        self.assertFalse(town.directory.exists())
        self.assertTrue(all(map(cluster.is_free, range(town.port, town.port + 4))))
        self.assertIn("no sandbox is running in", run(TOWN, "next-day", env=town.environment).stderr)

    def test_without_options_two_of_three_children_get_a_place_as_in_the_releases(self):
        town = self.enterContext(Sandbox())
        children = re.findall(r"application (\d+),", town.summary)

        def claim_when_called(child):
            cluster.wait_for(lambda: town.kezek("show", child)[0]["state"] == "called", what="the child's turn")
            town.kezek("claim", child, 1)

        town.command("next-day")
        for child in children[:2]:
            claim_when_called(child)
        self.assertEqual(town.kezek("show", children[2])[0]["state"], "waiting")

        output_of("sh", "-c", re.search(r"kezek .* vacancy .*", town.summary)[0], env=town.environment)
        town.command("next-day")
        claim_when_called(children[2])

    def test_the_leader_can_be_killed_and_the_sample_child_exchanges_its_place(self):
        town = self.enterContext(Sandbox("--failover", "--transfers"))
        waiting, *_, mover = re.findall(r"application (\d+),", town.summary)
        killed, leader = re.findall(r"Node (\d)", town.command("kill-leader"))
        self.assertNotEqual(killed, leader)
        self.assertEqual(len(town.kezek("endpoint", "status")), 3)

        town.kezek("attend", waiting, 1, "--evidence", "01" * 16)
        town.kezek("wish", waiting, 3)
        cluster.wait_for(lambda: town.kezek("show", mover)[0]["destination"] == 1, what="the exchange")

    def test_a_restore_loses_the_entries_since_the_last_morning_and_keeps_the_clock(self):
        town = self.enterContext(Sandbox())
        first, second, _ = re.findall(r"application (\d+),", town.summary)
        town.kezek("withdraw", first)
        today = re.search(r"\d{4}-\d\d-\d\d", town.command("next-day"))[0]
        town.kezek("withdraw", second)
        for index in 1, 10**6:
            self.assertIn("INDEX must be between", run(TOWN, "restore", index, env=town.environment).stderr)

        self.assertIn("was restored up to entry", town.command("restore"))
        self.assertEqual([town.kezek("show", child)[0]["state"] == "withdrawn" for child in (first, second)],
                         [True, False])
        self.assertIn(f"{today}T07:", call(town, "territories")["territories"][0]["now"])
        town.command("next-day")

    def test_a_second_sandbox_finds_ports_of_its_own(self):
        first, second = (self.enterContext(Sandbox(chooses_port=True)) for _ in range(2))
        self.assertNotEqual(first.port, second.port)
        self.assertEqual(len(call(second, "territories/1/kindergartens")["kindergartens"]), 3)

    def test_a_temporary_directory_that_is_too_long_for_a_socket_is_named(self):
        with tempfile.TemporaryDirectory(prefix="long" * 25) as directory:
            self.assertIn("set TMPDIR", run(TOWN, env=os.environ | {"TMPDIR": directory}).stderr)

    def test_errors_name_their_cause(self):
        port = cluster.free_port_range(4)
        with socket.create_server(("127.0.0.1", port + 1)):
            done = run(TOWN, "--port", port)
        self.assertEqual((done.returncode, f"127.0.0.1:{port + 1} is in use" in done.stderr), (1, True))
        for words, code, message in (
                (["--port", "x"], 2, '--port must be a number from 1000 to 65532, not "x"'),
                (["--failover", "--port=65530"], 2, "from 1000 to 65526"),
                (["here"], 2, 'unknown command "here"'),
                (["--wish"], 2, "unrecognized arguments: --wish"),
                (["next-day", "--wishes"], 2, "next-day takes no options"),
                (["next-day", "5"], 2, "next-day takes no options"),
                (["restore", "last"], 2, 'INDEX must be the index of an entry, not "last"'),
                (["next-day"], 1, "KEZEK_TOWN is not set")):
            done = run(TOWN, *words, env=os.environ | {"KEZEK_TOWN": ""})
            self.assertEqual(done.returncode, code)
            self.assertIn(message, done.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
