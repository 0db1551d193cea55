#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Real nodes join, are lost, replaced and removed while commands come: nothing acknowledged may be lost.

Programs are found beside KEZEKD of the environment.
"""
from __future__ import annotations

import json
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import unittest

import agreement
import cluster
import crashes

PROGRAMS = pathlib.Path(cluster.PROGRAM).parent
RATE = 300  # commands a second: a cluster that has something to do
HINT = re.compile(r"--id (\d+) --join --cluster-id [0-9a-f]{32} and an empty --data directory, then run: (kezek member add .*? --replaces \d+)")


def run(program: str, *arguments: object, code: int = 0) -> subprocess.CompletedProcess:
    done = subprocess.run([str(PROGRAMS / program), *map(str, arguments)], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          text=True, timeout=180)
    if done.returncode != code:
        raise AssertionError(f"{program} {arguments} ended with {done.returncode}, not {code}: {done.stdout}{done.stderr}")
    return done


class Load:
    """Commands at a rate, and every acknowledgement."""

    def __init__(self, nodes: cluster.Cluster, endpoints: str):
        self.path = nodes.directory / "answers.jsonl"
        run("kezek", "territory", "set", 1, "--name", "Қала", "--utc-offset-minutes", 300, "--endpoints", endpoints)
        self.process = crashes.start("the loader", [PROGRAMS / "kezek-loader", endpoints, "1", str(RATE), "7", self.path],
                                     stdout=subprocess.PIPE, text=True)

    def end(self) -> int:
        """Returns: how many were acknowledged; the fate of all is known."""
        self.process.send_signal(signal.SIGTERM)
        told, _ = self.process.communicate(timeout=120)
        if self.process.returncode != 0:
            raise AssertionError(f"the fate of commands stayed unknown: {told}")
        return len(self.path.read_text().splitlines())

    def kill(self) -> None:
        if self.process.poll() is None:
            self.process.kill()
            self.process.communicate()


class Membership(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(3))
        self.nodes.start().wait_ready()
        self.endpoints = ",".join(f"127.0.0.1:{node.client}" for node in self.nodes)

    def kezek(self, *words: object, code: int = 0) -> subprocess.CompletedProcess:
        return run("kezek", *words, "--endpoints", self.endpoints, code=code)

    def members(self) -> dict[int, dict]:
        return {row["id"]: row for row in json.loads(self.kezek("member", "list", "-o", "json").stdout)}

    @staticmethod
    def members_of(node: cluster.Node) -> tuple[float, float]:
        """How many voters and standbys the node knows."""
        metrics = node.metrics()
        return metrics['kezek_members{role="voter"}'], metrics['kezek_members{role="standby"}']

    def check(self, load: Load, final: set[int]) -> None:
        """Those who are members in the end have everything that was acknowledged, and an independent replay agrees."""
        self.assertGreater(load.end(), RATE)
        self.assertEqual(set(self.members()), final)
        self.assertTrue(all(node.is_running() == (node.number in final) for node in self.nodes))
        self.nodes.nodes = [node for node in self.nodes if node.number in final]
        agreement.check(self.nodes, load.path)

    def check_memberships_in_logs(self, nodes: list[cluster.Node]) -> None:
        """Each node has logged each membership once. The last one has joined, and was ready only with the entries."""
        entries = map(json.loads, run("kezek-audit", "export", "--data", nodes[0].directory).stdout.splitlines())
        expected = []
        for entry in (entry for entry in entries if entry["type"] == "membership"):
            voters, standbys = (",".join(str(member["id"]) for member in entry["members"] if member["role"] == role)
                                for role in ("voter", "standby"))
            expected.append(f"index={entry['index']} actor={entry.get('actor', 0)} voters={voters} "
                            f"standbys={standbys or 'none'} cluster={entry['cluster']}")
        for node in nodes:
            self.assertEqual(re.findall(r" info (?:membership|restored) (.*)", node.log()), expected)
        self.assertRegex(nodes[-1].log(), r" info membership (.*\n)+.* info ready applied=[1-9]")

    def refused(self, lost: cluster.Node) -> re.Match:
        """The node ends, and says what to type. Returns: the new number and the command."""
        self.assertEqual(lost.wait_exit(), 3)
        said = HINT.search(lost.log())
        self.assertIsNotNone(said, lost.log())
        self.assertEqual(said[2], f"kezek member add 4=127.0.0.1:{lost.peer} --client 127.0.0.1:{lost.client} "
                                  f"--replaces {lost.number}")
        return said

    def test_a_node_that_lost_its_disk_is_replaced_by_one_command(self) -> None:
        load = Load(self.nodes, self.endpoints)
        self.addCleanup(load.kill)
        leader = self.nodes.leader()
        lost = next(node for node in self.nodes if node is not leader)
        old_file = self.nodes.directory / "old.kezek"
        old_file.write_text(self.kezek("cluster", "describe").stdout)
        lost.kill()
        shutil.rmtree(lost.directory)
        lost.start()
        said = self.refused(lost)

        joiner = self.nodes.joiner(4, in_place_of=lost)
        joiner.directory = lost.directory  # the same, empty but for what the refused process left
        joiner.start()
        cluster.wait_for(lambda: "waiting_to_be_added" in joiner.log(), what="the new node to wait")
        self.assertIn("joining: node 4 waits", joiner.get("/readyz")[1])
        expected = f"peer_not_greeted peer={lost.number} hint=\"if a new node replaces it"
        cluster.wait_for(lambda: expected in leader.log(), what="the leader to dial the new node")
        done = self.kezek(*said[2].split()[1:], "-o", "json")
        self.assertEqual(json.loads(done.stdout)["role"], "voter")
        self.assertRegex(done.stderr, rf"node {lost.number} is removed .*\n(.*\n)*node 4 is now a voter")
        again = self.kezek(*said[2].split()[1:], "-o", "json")
        self.assertEqual(json.loads(again.stdout), json.loads(done.stdout))
        health = run("kezek", "endpoint", "health", "--cluster-file", old_file, "--timeout", 60, "-o", "json")
        self.assertEqual([row["healthy"] for row in json.loads(health.stdout)], [True] * 3)

        other = next(node for node in self.nodes if node not in (leader, lost, joiner))
        other.kill()  # now the new node is needed for every majority
        before = int(leader.metrics()["kezek_applied_index"])
        cluster.wait_for(lambda: int(leader.metrics()["kezek_applied_index"]) > before + RATE, what="commands to be applied")
        other.start()
        self.assertEqual({number: row["role"] for number, row in self.members().items()},
                         {number: "voter" for number in {1, 2, 3, 4} - {lost.number}})
        cluster.wait_for(lambda: self.members_of(joiner) == (3, 0), what="the new node to know the others")
        other.wait_ready()
        self.check(load, {1, 2, 3, 4} - {lost.number})
        self.check_memberships_in_logs([leader, other, joiner])

    def test_a_node_whose_whole_directory_is_an_older_copy_is_replaced_by_one_command(self) -> None:
        load = Load(self.nodes, self.endpoints)
        self.addCleanup(load.kill)
        leader = self.nodes.leader()
        old = next(node for node in self.nodes if node is not leader)
        old.stop()
        copy = self.nodes.directory / "copy"
        shutil.copytree(old.directory, copy)
        old.start().wait_ready()
        before = int(old.metrics()["kezek_applied_index"])
        cluster.wait_for(lambda: int(old.metrics()["kezek_applied_index"]) > before + RATE, what="commands to be applied")
        old.stop()
        shutil.rmtree(old.directory)
        copy.rename(old.directory)
        old.start()
        said = self.refused(old)
        self.assertRegex(old.log(), rf"node {old.number} was at term \d+, vote \d+, entry \d+ and is now at term \d+, "
                                    r"vote \d+, entry \d+: its data directory was rolled back")
        old.start()
        self.refused(old)  # at each further start

        joiner = self.nodes.joiner(int(said[1]), in_place_of=old).start()
        self.kezek(*said[2].split()[1:])
        joiner.wait_ready()
        self.check(load, {1, 2, 3, 4} - {old.number})

    def test_a_member_that_lost_its_directory_is_not_added_again(self) -> None:
        joiner = self.nodes.joiner(4).start()
        addition = "member", "add", f"4=127.0.0.1:{joiner.peer}", "--client", f"127.0.0.1:{joiner.client}"
        self.kezek(*addition)
        joiner.wait_ready()
        joiner.kill()
        shutil.rmtree(joiner.directory)
        joiner.start()
        for number in (1, 2, 3):  # whoever leads when it is asked
            cluster.wait_for(lambda: "peer_not_greeted peer=4" in self.nodes[number].log(), what="a greeting")
        self.assertIn("kezek member add 5=… --client … --replaces 4", self.kezek(*addition, code=1).stderr)

    def test_a_wrong_id_and_swapped_ports_are_named_as_causes(self) -> None:
        joiner = self.nodes.joiner(5).start()
        peer, client = f"127.0.0.1:{joiner.peer}", f"127.0.0.1:{joiner.client}"
        self.assertIn("a different --id", self.kezek("member", "add", f"4={peer}", "--client", client).stderr)
        self.kezek("member", "remove", 4)
        self.assertIn("ports may be swapped", self.kezek("member", "add", f"5={client}", "--client", peer).stderr)
        self.kezek("member", "update", f"5={peer}", "--client", client)
        joiner.wait_ready()

    def test_a_hung_member_of_a_quiet_cluster_is_shown_and_not_relied_on(self) -> None:
        self.kezek("territory", "set", 1, "--name", "Қала", "--utc-offset-minutes", 300)
        hung, healthy = (node for node in self.nodes if not node.is_leader())
        self.endpoints = ",".join(node.endpoint for node in self.nodes if node is not hung)
        hung.process.send_signal(signal.SIGSTOP)
        cluster.wait_for(lambda: [number for number, row in self.members().items() if not row["connected"]]
                         == [hung.number], what="the list to show the hung node")
        self.kezek("member", "remove", hung.number)
        self.assertIn(healthy.number, self.members())

    def test_a_typo_in_a_successors_address_costs_no_node(self) -> None:
        leader = self.nodes.leader()
        off = next(node for node in self.nodes if node is not leader)
        off.stop()
        nobody = cluster.free_ports(1)[0]
        done = self.kezek("member", "add", f"4=127.0.0.1:{nobody}", "--client", "127.0.0.1:1", "--replaces", off.number,
                          "--timeout", 5, code=3)
        self.assertIn(f"no node answers at 127.0.0.1:{nobody} yet", done.stderr)
        off.start().wait_ready()
        self.assertEqual(set(self.members()), {1, 2, 3})

    def move(self, *nodes: cluster.Node) -> None:
        """They start again at other addresses, which their --cluster has and the ledger has not. At the old ones somebody takes
        connections, and says nothing."""
        for node in nodes:
            node.stop()
            self.enterContext(socket.create_server(("127.0.0.1", node.peer)))
            node.client, node.peer, node.admin = cluster.free_ports(3)
        for node in nodes:
            node.roster = ",".join(f"{other.number}=127.0.0.1:{other.peer}" for other in self.nodes)
            node.start()
        self.endpoints = self.nodes.endpoints

    def test_nodes_move_to_other_addresses(self) -> None:
        leader = self.nodes.leader()
        moved = next(node for node in self.nodes if node is not leader)
        self.move(moved)
        update = ("member", "update", f"{moved.number}=127.0.0.1:{moved.peer}", "--client", f"127.0.0.1:{moved.client}")
        moved.wait_live()
        cluster.wait_for(lambda: " ".join(update) in moved.get("/readyz")[1], what="the node to say what to type")
        self.kezek(*update)
        moved.wait_ready()

        self.move(*self.nodes)  # at once: nobody is where the ledger knows him
        self.nodes.wait_ready()
        for node in self.nodes:
            self.assertIn("listens_elsewhere", node.log())
            self.kezek("member", "update", f"{node.number}=127.0.0.1:{node.peer}", "--client", f"127.0.0.1:{node.client}")
        self.assertEqual({number: row["peer"] for number, row in self.members().items()},
                         {node.number: f"127.0.0.1:{node.peer}" for node in self.nodes})
        self.nodes.stop()
        for node in self.nodes:
            node.roster = f"{node.number}=127.0.0.1:{node.peer}"  # the ledger alone says where the others are
        self.nodes.start().wait_ready()

    def test_leaders_are_moved_and_removed_under_load(self) -> None:
        load = Load(self.nodes, self.endpoints)
        self.addCleanup(load.kill)
        for _ in range(3):
            leader = self.nodes.leader()
            term = int(leader.metrics()["kezek_term"])
            moved = json.loads(self.kezek("leader", "move", "-o", "json").stdout)["leader"]
            led = cluster.wait_for(lambda: agreement.terms_of(self.nodes[moved], term), what="the new leader")
            self.assertTrue(moved != leader.number or min(led) > term + 1, "only an election between may have made another one leader")
        self.assertEqual(self.kezek("leader", "move", 2, "-o", "simple").stdout, "leader\t2\n")
        self.assertEqual(self.kezek("leader", "move", 2, "-o", "simple").stdout, "leader\t2\n")

        self.nodes.joiner(4).start()
        self.kezek("member", "add", f"4=127.0.0.1:{self.nodes[4].peer}", "--client", f"127.0.0.1:{self.nodes[4].client}")
        self.kezek("member", "promote", 4)
        leader = self.nodes.leader()
        self.kezek("member", "remove", leader.number)
        self.assertEqual(leader.wait_exit(), 3)
        self.assertIn(f"node {leader.number} was removed from the cluster", leader.log())
        self.kezek("member", "remove", 99, code=4)
        self.check(load, {1, 2, 3, 4} - {leader.number})


class ListedNodes(unittest.TestCase):
    """An operator tries to grow one node to three by listing all of them in --cluster."""

    def add_one(self, added: int, waiting: int) -> None:
        self.nodes = nodes = self.enterContext(cluster.Cluster(3))
        roster, nodes[1].roster = nodes[1].roster, nodes[1].roster.split(",")[0]
        nodes[1].start().wait_ready().stop()
        nodes[1].roster = roster
        nodes.start()
        cluster.wait_for(lambda: all(f"member add {number}" in nodes[1].log() for number in (2, 3)), what="the advice")
        self.add(added)
        cluster.wait_for(lambda: f"refused_by peer={added} " in nodes[waiting].log(), what="the new member's refusal")
        self.assertNotIn("was removed", nodes[waiting].log())

    def add(self, number: int) -> None:
        node = self.nodes[number]
        run("kezek", "member", "add", f"{number}=127.0.0.1:{node.peer}", "--client", node.endpoint,
            "--endpoints", self.nodes[1].endpoint, "--timeout", 60)

    def test_the_third_node_waits_until_it_is_added(self) -> None:
        self.add_one(2, waiting=3)
        self.add(3)
        self.nodes.wait_ready()

    def test_a_node_whose_id_was_skipped_is_not_called_removed(self) -> None:
        self.add_one(3, waiting=2)
        cluster.wait_for(lambda: "start it with --id 4 --join" in self.nodes[2].log(), what="the advice")


if __name__ == "__main__":
    unittest.main()
