#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A client keeps the addresses that work, and follows nodes that move."""
import contextlib
import json
import os
import pathlib
import re
import subprocess
import sys
import unittest
import urllib.request

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "cluster"))

import cluster  # noqa: E402
import names  # noqa: E402

KEZEK = os.environ.get("KEZEK", "kezek")
AUDIT = os.environ.get("KEZEK_AUDIT", "kezek-audit")
GATEWAY = pathlib.Path(AUDIT).with_name("kezek-gateway")
OBEY_MODES = ["setpriv", "--bounding-set=-dac_override"] if os.geteuid() == 0 else []


def addresses(text):
    return [node["client"] for node in json.loads(text)["nodes"]]


class Addresses(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(3)).start().wait_ready()
        self.described = self.operate("cluster", "describe")
        own = self.operate("key", "show").strip()
        for role in "administrator", "operator":
            self.operate("actor", "add", "--role", role, "--key-hash", own)

    def kezek(self, *words, code=0):
        done = subprocess.run([*OBEY_MODES, KEZEK, *map(str, words), "--timeout", str(int(cluster.PATIENCE_S))],
                              capture_output=True, text=True, timeout=2 * cluster.PATIENCE_S)
        self.assertEqual(done.returncode, code, done)
        return done.stdout

    def operate(self, *words):
        return self.kezek(*words, "--endpoints", self.nodes.endpoints)

    def place(self, folder, content, is_writable):
        """Returns the path of a new file in a folder of its own."""
        path = self.nodes.directory / folder / "file"
        path.parent.mkdir()
        path.write_bytes(content)
        path.chmod(0o600)
        path.parent.chmod(0o700 if is_writable else 0o500)
        self.addCleanup(path.parent.chmod, 0o700)
        return path

    def mounted_key(self, folder):
        return self.place(folder, (self.nodes.directory / "config/kezek/key").read_bytes(), False)

    def mirror_once(self, file):
        status = self.nodes.directory / "status"
        status.unlink(missing_ok=True)
        with subprocess.Popen([AUDIT, "follow", "--cluster-file", file, "--data", self.nodes.directory / "mirror",
                               "--status-file", status], stderr=subprocess.DEVNULL) as mirror:
            try:
                cluster.wait_for(lambda: status.exists() and status.read_text().startswith("ready"))
            finally:
                mirror.terminate()

    def voters_of_a_gateway(self, file):
        """Returns the samples that say whether a gateway reaches each voter."""
        [port] = cluster.free_ports(1)

        def samples():
            with contextlib.suppress(OSError), urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics") as metrics:
                found = re.findall(r"^kezek_gateway_voter_reachable.* (\d)$", metrics.read().decode(), re.MULTILINE)
                return len(found) == 3 and found

        self.operate("actor", "add", "--role", "portal", "--key-hash", self.operate("key", "show").strip())
        with subprocess.Popen([GATEWAY, "--cluster-file", file, "--key", self.nodes.directory / "config/kezek/key",
                               "--data", self.nodes.directory / "gateway", "--listen", f"127.0.0.1:{port}",
                               "--pseudonyms", self.nodes.directory / "socket"], stderr=subprocess.DEVNULL) as gateway:
            try:
                return cluster.wait_for(samples)
            finally:
                gateway.terminate()

    def test_forwarded_ports_are_kept_and_used(self):
        inner = [f"inner:{node.client}" for node in self.nodes]
        names.know({"inner": "192.0.2.1"})
        # The loopback of this namespace discards the packets for that address without a reply.
        subprocess.run(["ip", "route", "add", "192.0.2.1", "dev", "lo"], check=True)
        for node, address in zip(self.nodes, inner):
            node.arguments = [address if word == node.endpoint else word for word in node.arguments()].copy
            node.restart().wait_ready()
        file = self.place("auditor", self.described.encode(), True)

        for leader in 3, 2, 1:
            self.operate("leader", "move", leader)
            self.operate("member", "list")
            self.kezek("member", "list", "--cluster-file", file)
            self.mirror_once(file)
        self.assertEqual(self.voters_of_a_gateway(file), ["1"] * 3)
        self.kezek("endpoint", "health", "--cluster-file", file)
        self.assertEqual(addresses(self.kezek("cluster", "describe", "--cluster-file", file)), inner)
        self.assertEqual(addresses(file.read_text()), addresses(self.described))

    def test_a_short_job_follows_nodes_that_move_one_at_a_time(self):
        key = self.mounted_key("secrets")
        files = [self.place(f"job-{is_writable}", self.described.encode(), is_writable)
                 for is_writable in (True, False)]

        for node in self.nodes:
            node.stop()
            [node.client] = cluster.free_ports(1)
            node.start().wait_ready()
            self.operate("member", "update", f"{node.number}=127.0.0.1:{node.peer}", "--client", node.endpoint)
            for file in files:
                self.kezek("member", "list", "--cluster-file", file, "--key", key)
        self.assertTrue(set(addresses(files[0].read_text())) & {node.endpoint for node in self.nodes})

    def test_a_key_in_a_read_only_folder_uses_the_trust_store_of_the_user(self):
        key = self.mounted_key("secrets")
        self.operate("member", "list", "--key", key)

        [known] = self.nodes.directory.glob("config/kezek/known/*.kezek")
        saved = json.loads(known.read_text())
        for node in saved["nodes"]:
            node["key"] = f"{node['id']:02}" * 32
        known.write_text(json.dumps(saved))
        self.kezek("member", "list", "--key", key, "--endpoints", self.nodes.endpoints, code=7)


if __name__ == "__main__":
    names.enter()
    unittest.main(verbosity=2)
