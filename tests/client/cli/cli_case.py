# SPDX-License-Identifier: Apache-2.0
"""What the tests of kezek share: a case with a fake node, and the program, which is KEZEK of the environment."""
import contextlib
import os
import pathlib
import socket
import subprocess
import sys
import types
import unittest

from fake_node import ACTORS, FakeNode, page

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "cluster"))

import cluster  # noqa: E402

KEZEK = os.environ.get("KEZEK", "kezek")


_nobodys: list[socket.socket] = []


def nobody() -> str:
    """An address at which nobody listens, nor will while this program runs: tests that run beside it get others."""
    _nobodys.append(socket.socket())
    _nobodys[-1].bind(("127.0.0.1", 0))
    return f"127.0.0.1:{_nobodys[-1].getsockname()[1]}"


def run(*words: str, endpoints: str | None = None, stdin: str = "") -> subprocess.CompletedProcess:
    environment = {name: value for name, value in os.environ.items() if name != "KEZEK_ENDPOINTS"}
    if endpoints is not None:
        environment["KEZEK_ENDPOINTS"] = endpoints
    return subprocess.run([KEZEK, *words], env=environment, input=stdin, capture_output=True, text=True, timeout=60)


def read_terminal(ours: int) -> str:
    """All that came to the other end of a terminal, once nobody has that end open any more. The system hands it over in pieces."""
    said = b""
    with contextlib.suppress(OSError):  # there is no more
        while part := os.read(ours, 65536):
            said += part
    os.close(ours)
    return said.decode()


class Case(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(FakeNode())
        self.node.contents[ACTORS] = page(0)

    def kezek(self, *words: str, code: int = 0, stdin: str = "") -> subprocess.CompletedProcess:
        done = run(*words, endpoints=self.node.address, stdin=stdin)
        self.assertEqual(done.returncode, code, f"kezek {' '.join(words)}\n{done.stdout}{done.stderr}")
        return done


class LiveCase(Case):
    """A case with one real node, which has the territory 3."""

    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(1)).start()
        self.nodes.wait_ready()
        self.node = types.SimpleNamespace(address=self.nodes.endpoints)
        self.add_territory(3)

    def add_territory(self, number: int) -> None:
        self.kezek("territory", "set", str(number), "--name", "Алматы", "--utc-offset-minutes", "300")
