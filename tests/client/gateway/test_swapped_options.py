#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A path in the wrong option destroys neither a private key nor the socket of a running server."""
import os
import pathlib
import socket
import subprocess
import tempfile
import unittest
import zlib

import portal

PATIENCE_S = portal.cluster.PATIENCE_S
RECOVERY = f"# Kezek recovery file of a town\n#\nAGE-SECRET-KEY-1{'Q' * 58}\n"
NOTIFIER = ("messages", "--endpoints", "127.0.0.1:1", "--key", "key", "--data", "mirror", "--addresses", "addresses",
            "--portal", "https://kezek.example")
FOLLOW = ("follow", "--data", "mirror", "--endpoints", "127.0.0.1:1")


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = os.environ | {"XDG_CONFIG_HOME": str(self.directory / "config")}
        self.expect(0, portal.GATEWAY, "keys", "--generate", "--pseudonym-keys", "pseudonym-keys")
        self.expect(0, os.environ["KEZEK"], "--key", "key", "key", "show")

    def expect(self, code: int, *command: str, text: str = "") -> str:
        done = subprocess.run(command, cwd=self.directory, env=self.environment, input=text, capture_output=True,
                              text=True, timeout=PATIENCE_S)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout + done.stderr

    def start(self, awaited: str, *command: str) -> subprocess.Popen[bytes]:
        """Returns once the program has logged AWAITED."""
        log = self.directory / "log"
        with log.open("wb") as file:
            process = subprocess.Popen(command, cwd=self.directory, env=self.environment, stderr=file)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        portal.cluster.wait_for(lambda: awaited in log.read_text(), what=awaited)
        return process

    def snapshot(self) -> dict[pathlib.Path, int]:
        return {path: path.is_file() and zlib.crc32(path.read_bytes()) for path in self.directory.rglob("*")}


class Sockets(Case):
    servers = {"--pseudonyms": (portal.GATEWAY, "keys", "--pseudonym-keys", "pseudonym-keys"),
               "--messages": (portal.GATEWAY, *NOTIFIER)}

    def serve(self, option: str) -> subprocess.Popen[bytes]:
        return self.start("listening", *self.servers[option], option, "socket")

    def connect(self) -> None:
        with socket.socket(socket.AF_UNIX) as client:
            client.connect(str(self.directory / "socket"))

    def test_a_file_is_not_replaced_by_a_socket(self) -> None:
        (self.directory / "link").symlink_to("missing")
        before = self.snapshot()
        for option, command in self.servers.items():
            for name in "pseudonym-keys", "link":
                self.assertIn(f"{option}: {name} exists and is not a socket", self.expect(2, *command, option, name))
        self.assertEqual(self.snapshot(), before)

    def test_a_second_server_leaves_the_socket_to_the_first(self) -> None:
        self.serve("--pseudonyms")
        for option, command in self.servers.items():
            self.assertIn(f"stop the other server, or change {option}", self.expect(1, *command, option, "socket"))
            self.connect()

    def test_the_socket_of_a_killed_server_is_replaced_and_a_stop_removes_it(self) -> None:
        for option in self.servers:
            for end in subprocess.Popen.kill, subprocess.Popen.terminate:
                server = self.serve(option)
                self.connect()
                end(server)
                server.wait(PATIENCE_S)
            self.assertEqual(list(self.directory.glob("socket*")), [])

    def test_a_stop_leaves_whatever_has_taken_the_path(self) -> None:
        first = self.serve("--pseudonyms")
        (self.directory / "socket").unlink()
        second = self.serve("--messages")
        first.terminate()
        first.wait(PATIENCE_S)
        self.connect()
        (self.directory / "key").rename(self.directory / "socket")
        second.terminate()
        second.wait(PATIENCE_S)
        self.assertTrue((self.directory / "socket").is_file())

    def test_the_second_socket_of_the_notifier_replaces_no_file(self) -> None:
        (self.directory / "socket.disk").write_text("notes")
        self.serve("--messages")
        self.assertEqual((self.directory / "socket.disk").read_text(), "notes")


class Outputs(Case):
    def test_no_output_replaces_a_key_of_any_kind(self) -> None:
        pem = (self.directory / "key").read_text()
        certificate = f"-----BEGIN CERTIFICATE-----\n{'A' * 5000}\n-----END CERTIFICATE-----\n"
        for name, content in (("recovery", RECOVERY.encode()), ("utf-16", RECOVERY.encode("utf-16")),
                              ("windows", pem.replace("\n", "\r\n").encode("utf-8-sig")),
                              ("chain", (certificate + pem.replace("PRIVATE", "EC PRIVATE")).encode())):
            (self.directory / name).write_bytes(content)
        (self.directory / "link").symlink_to("key")
        before = self.snapshot()
        for command in ((portal.AUDIT, *FOLLOW, "--key", "status", "--status-file"),
                        (portal.AUDIT, "export", "--data", "mirror", "--out"),
                        (portal.AUDIT, "report", "--data", "mirror", "--out"),
                        (portal.AUDIT, "report", "--data", "mirror", "--out", "page", "--csv"),
                        (portal.GATEWAY, "--key", "key", "--data", "mirror", "--demo", "--demo-clock-file")):
            for path in before:
                with self.subTest(command=command, key=path.name):
                    self.assertIn(f"{command[-1]}: {path.name} has a private key", self.expect(2, *command, path.name))
        self.assertEqual(self.snapshot(), before)

    def test_the_status_does_not_replace_the_cluster_file(self) -> None:
        (self.directory / "cluster").write_text("the nodes' keys")
        self.assertIn("would replace the input", self.expect(2, portal.AUDIT, *FOLLOW, "--cluster-file", "cluster",
                                                             "--status-file", "./cluster"))
        self.assertEqual((self.directory / "cluster").read_text(), "the nodes' keys")

    def test_the_status_replaces_no_key_that_the_mirror_has_just_generated(self) -> None:
        for status, key in ("same", "same"), ("status", "status.new"):
            mirror = self.start("has a private key", portal.AUDIT, *FOLLOW, "--key", key, "--status-file", status)
            mirror.terminate()
            mirror.wait(PATIENCE_S)
            self.assertIn("PRIVATE KEY", (self.directory / key).read_text())


if __name__ == "__main__":
    unittest.main(verbosity=2)
