#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The voter history that `kezek cluster describe` prints for a cluster that was never restored."""
import contextlib
import json
import os
import pathlib
import socket
import subprocess
import sys
import threading
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "cluster"))

import cluster  # noqa: E402

KEZEK = os.environ.get("KEZEK", "kezek")
RELAYED_SIZE = 100_000
CHILDREN = 3000  # Their entries are several times as large.


def relay(listener: socket.socket, port: int) -> None:
    """Relays one connection to PORT, and ends it after RELAYED_SIZE bytes from the node."""
    def copy(source: socket.socket, target: socket.socket) -> None:
        left = RELAYED_SIZE
        with contextlib.suppress(OSError):
            while left > 0 and (data := source.recv(left)):
                target.sendall(data)
                left -= len(data)
            target.shutdown(socket.SHUT_WR)

    with listener:
        client = listener.accept()[0]
    with client, socket.create_connection(("127.0.0.1", port)) as node:
        (requests := threading.Thread(target=copy, args=(client, node))).start()
        copy(node, client)
        requests.join()


class Describe(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(1)).start().wait_ready()
        self.endpoint = self.nodes[1].endpoint

    def kezek(self, *words: object, code: int = 0, stdin: str = "") -> subprocess.CompletedProcess:
        done = subprocess.run([KEZEK, *map(str, words), "--endpoints", self.endpoint], input=stdin, capture_output=True,
                              text=True, timeout=cluster.PATIENCE_S)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def describe(self, *words: object, warning: str = "^$") -> list[dict]:
        done = self.kezek("cluster", "describe", *words)
        self.assertRegex(done.stderr, warning)
        self.assertTrue(json.loads(done.stdout)["nodes"])
        return json.loads(done.stdout).get("cluster nodes", [])

    def test_the_history_is_current_or_absent_whatever_the_given_file_has(self) -> None:
        (file := self.nodes.directory / "old.kezek").write_text(self.kezek("cluster", "describe").stdout)
        self.assertEqual([period["id"] for period in json.loads(file.read_text())["cluster nodes"]], [1])
        node = self.nodes.joiner(2).start().wait_live()
        self.kezek("member", "add", f"2={node.host}:{node.peer}", "--client", node.endpoint)
        self.kezek("member", "promote", 2, "--cluster-file", file)  # libkezek updates only the nodes of the file.
        self.endpoint = node.endpoint
        self.assertEqual([period["id"] for period in self.describe("--cluster-file", file, "--local")], [1, 2])
        for when in "restored", "never":
            self.assertEqual(self.describe("--cluster-file", file, "--history", when), [])
        self.assertIn("--history must be", self.kezek("cluster", "describe", "--history", "no", code=2).stderr)

    def test_a_key_that_may_not_read_the_history_is_told_so(self) -> None:
        key = self.kezek("key", "show").stdout.strip()
        self.kezek("actor", "add", "--role", "administrator", "--key-hash", key)
        self.assertEqual(self.describe(warning="this key may not read the voter history"), [])
        self.assertEqual(self.describe("--history", "never"), [])
        self.kezek("actor", "add", "--role", "auditor", "--key-hash", key)
        self.assertTrue(self.describe())

    def test_only_the_history_needs_the_whole_ledger_and_a_part_of_it_is_not_printed(self) -> None:
        self.kezek("territory", "set", 1, "--name", "Семей", "--utc-offset-minutes", 300)
        application = {"type": "application", "territory": 1, "birth_year": 2023, "kind": "ordinary",
                       "category": "general"}
        self.kezek("load", "-", stdin="".join(json.dumps(application | {"child": f"{n + 1:032x}"}) + "\n"
                                              for n in range(CHILDREN)))
        for when, warning in ("never", "^$"), ("restored", "^$"), ("always", "warning: cannot read the voter history"):
            listener = socket.create_server(("127.0.0.1", 0))
            self.endpoint = f"127.0.0.1:{listener.getsockname()[1]}"
            threading.Thread(target=relay, args=(listener, self.nodes[1].client), daemon=True).start()
            self.assertEqual(self.describe("--history", when, "--timeout", 4, warning=warning), [])


if __name__ == "__main__":
    unittest.main()
