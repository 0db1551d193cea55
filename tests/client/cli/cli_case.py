# SPDX-License-Identifier: Apache-2.0
"""What the tests of kezek share: a case with a fake node, and the program, which is KEZEK of the environment."""
import contextlib
import os
import socket
import subprocess
import unittest

from fake_node import ACTORS, FakeNode, page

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
