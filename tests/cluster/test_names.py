#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Nodes with host names, as containers have them: names that come later, that move, and name servers that are silent."""
from __future__ import annotations

import json
import pathlib
import socket
import subprocess
import unittest

import cluster
import names

PROGRAMS = pathlib.Path(cluster.PROGRAM).parent
HOME = {f"node{number}": "127.0.0.1" for number in (1, 2, 3)}


def named(nodes: cluster.Cluster) -> cluster.Cluster:
    """Its nodes know each other by names."""
    for node in nodes:
        node.name = f"node{node.number}"
        node.roster = ",".join(f"{other.number}=node{other.number}:{other.peer}" for other in nodes)
    return nodes


class Names(unittest.TestCase):
    def kezek(self, *words: object, code: int = 0) -> subprocess.CompletedProcess:
        done = subprocess.run([PROGRAMS / "kezek", *map(str, words), "--endpoints", self.nodes.endpoints], capture_output=True,
                              text=True, timeout=cluster.PATIENCE_S)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def members(self) -> list[dict]:
        return json.loads(self.kezek("member", "list", "-o", "json").stdout)

    def test_names_are_looked_up_again_for_each_connection(self) -> None:
        names.know({name: HOME[name] for name in ("node1", "node2")})
        self.nodes = named(self.enterContext(cluster.Cluster(3)))
        self.nodes.start()
        first = self.nodes[1]
        cluster.wait_for(lambda: "peer_not_found id=3" in first.log(), what="a line about the missing name")
        names.know(HOME | {"node4": "127.0.0.4"})
        self.nodes.wait_ready()
        self.kezek("territory", "set", 1, "--name", "Қала", "--utc-offset-minutes", 300)  # wherever the leader is

        joiner = self.nodes.joiner(4)
        joiner.name = "node4"
        joiner.start()
        self.kezek("member", "add", f"4=node4:{joiner.peer}", "--client", f"node4:{joiner.client}")
        joiner.wait_ready()
        joiner.stop()  # and starts again elsewhere, as a container does
        subprocess.run(["ip", "route", "add", "unreachable", "127.0.0.4", "table", "local"], check=True)
        names.know(HOME | {"node4": "127.0.0.5"})
        joiner.start()
        joiner.wait_ready()
        cluster.wait_for(lambda: all(row["connected"] for row in self.members()), what="the leader to reach all")
        self.assertEqual([row["peer"] for row in self.members()], [f"node{node.number}:{node.peer}" for node in self.nodes])

    def test_a_silent_name_server_stops_nothing(self) -> None:
        names.know(HOME)
        self.nodes = named(self.enterContext(cluster.Cluster(3)))
        self.nodes.start().wait_ready()
        names.know({})
        with names.silence():
            network = ["ip", "link", "set", "lo"]
            subprocess.run([*network, "down"], check=True)
            cluster.wait_for(lambda: all("no_leader" in node.log() for node in self.nodes), what="all connections to be lost")
            subprocess.run([*network, "up"], check=True)
            leader = self.nodes.leader()  # they found each other where they were
            subprocess.run([PROGRAMS / "kezek", "territory", "set", "1", "--name", "Қала", "--utc-offset-minutes", "300",
                            "--endpoints", leader.endpoint], check=True, capture_output=True, timeout=cluster.PATIENCE_S)
            leader.restart()  # ends while it asks for names, and serves while it does so again
            leader.wait_live()
            self.assertEqual(leader.stop(), 0)

    def test_kezek_succeeds_with_its_default_timeouts_although_the_first_name_server_is_silent(self) -> None:
        names.know({})
        servers = self.enterContext(names.servers({name: [address] for name, address in HOME.items()}))
        self.nodes = named(self.enterContext(cluster.Cluster(3)))
        leader = self.nodes.start().wait_ready().leader()
        follower = next(node for node in self.nodes if node is not leader)
        servers.modes = [names.SILENT, names.HEALTHY]
        commands = (["territory", "set", "1", "--name", "Қала", "--utc-offset-minutes", "300"], ["endpoint", "health"])
        running = [subprocess.Popen([PROGRAMS / "kezek", *words, "--endpoints", f"{follower.name}:{follower.client}"],
                                    stdout=subprocess.DEVNULL) for words in commands]
        self.assertEqual([process.wait(cluster.PATIENCE_S) for process in running], [0, 0])

    def test_an_address_that_accepts_but_hangs_gives_way_to_the_next(self) -> None:
        self.enterContext(names.servers({"both": ["127.0.0.1", "127.0.0.3"]}))
        node = self.enterContext(cluster.Cluster(1, hosts=["127.0.0.3"]))[1].start().wait_ready()
        self.enterContext(socket.create_server(("127.0.0.1", node.client)))
        subprocess.run([PROGRAMS / "kezek", "member", "list", "--local", "--endpoints", f"both:{node.client}"], check=True,
                       stdout=subprocess.DEVNULL, timeout=cluster.PATIENCE_S)

    def test_errors_name_dns(self) -> None:
        servers = self.enterContext(names.servers({}))
        for mode in names.SILENT, names.FAILING, names.HEALTHY:
            servers.modes = [mode, mode]
            done = subprocess.run([PROGRAMS / "kezek", "show", "1", "--endpoints", "nowhere:7001", "--timeout", "1"],
                                  capture_output=True, text=True, timeout=cluster.PATIENCE_S)
            self.assertIn("nowhere:7001: the DNS lookup failed", done.stderr)


if __name__ == "__main__":
    names.enter()
    unittest.main()
