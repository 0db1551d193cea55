#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Runs compose.yaml with podman-compose, as docs/quickstart.md says. with_podman.py provides the base image.

It needs root. The first `up` builds the image. The other tests run in a network namespace of their own, so that the
manual's port is free.
"""
import ctypes
import json
import os
import pathlib
import re
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Callable

ROOT = pathlib.Path(__file__).resolve().parents[3]
PROJECT = f"kezektest{os.getpid()}"
NODES = ("node1", "node2", "node3")
CHILDREN = ("229999500602", "229999500614")
CLONE_NEWNET = 0x40000000
PATIENCE_S = 180
BUILD_S = 3600
GUIDE = (ROOT / "docs/quickstart.md").read_text().split("## Run three nodes with Compose")[1].split("\n## ")[0]


def run(*command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=BUILD_S)


def output(*command: str) -> str:
    result = run(*command)
    assert result.returncode == 0, result
    return result.stdout


def compose(*arguments: str) -> None:
    output("podman-compose", *arguments)


def container(service: str) -> str:
    return f"{PROJECT}_{service}_1"


def inside(service: str, *command: str) -> str:
    """Uses Podman directly, because podman-compose 1.0.3 discards the command's exit code."""
    return output("podman", "exec", container(service), *command)


def wait_until(condition: Callable[[], bool], what: str) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while not condition():
        if time.monotonic() > deadline:
            for service in (*NODES, "pseudonyms", "portal"):
                print(service, run("podman", "logs", "--tail=20", container(service)).stderr, file=sys.stderr)
            raise AssertionError(f"timed out waiting until {what}")
        time.sleep(0.5)


def health(service: str) -> str:
    """Runs the check first, because Podman needs systemd to schedule it."""
    has_passed = run("podman", "healthcheck", "run", container(service)).returncode == 0
    status = output("podman", "inspect", "--format={{.State.Health.Status}}", container(service)).strip()
    return "failing" if status == "healthy" and not has_passed else status


def wait_for_health(status: str, *services: str) -> None:
    wait_until(lambda: {health(service) for service in services} == {status}, f"{services} are {status}")


def start() -> None:
    compose("up", "-d")
    wait_for_health("healthy", *NODES, "portal")


def apply(iin: str) -> int:
    """Returns the HTTP status of a new application for this child."""
    body = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": iin, "secret_hash": secrets.token_hex(32)}
    return int(output("curl", "--silent", "--retry", "10", "--write-out", "%{http_code}", "--json", json.dumps(body),
                      "--header", f"Idempotency-Key: {secrets.token_hex(16)}",
                      "127.0.0.1:8080/api/v1/applications")[-3:])


class Checkout(unittest.TestCase):
    def setUp(self) -> None:
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / PROJECT
        shutil.copytree(ROOT, directory, symlinks=True, ignore=lambda folder, _: (
            ["build", "demo", ".git"] if folder == str(ROOT) else ["node_modules"]))
        if os.path.exists("/sys/fs/cgroup/unified") and shutil.which("crun"):
            setting, section = re.search(r"`(runtime = .*?)` under `(.*?)` in `containers.conf`", GUIDE).groups()
            (directory / "containers.conf").write_text(f"{section}\n{setting}\n")
            os.environ["CONTAINERS_CONF"] = str(directory / "containers.conf")
        os.chdir(directory)
        self.addCleanup(os.chdir, ROOT)
        self.addCleanup(run, "podman", "network", "rm", f"{PROJECT}_default")
        self.addCleanup(compose, "down", "-v")


class FirstUp(Checkout):
    def test_up_alone_builds_the_image_and_starts_the_portal(self) -> None:
        output("podman", "rmi", "--ignore", "localhost/kezek")
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        printed = run("env", f"KEZEK_PORT={port}", "podman-compose", "up", "-d")
        self.assertEqual(run("podman", "image", "exists", "localhost/kezek").returncode, 0, printed)
        wait_for_health("healthy", *NODES, "portal")
        self.assertIn("<html", output("curl", "--noproxy", "*", "--fail", f"127.0.0.1:{port}/en/"))


class Compose(Checkout):
    @classmethod
    def setUpClass(cls) -> None:
        assert ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0, "cannot create a network namespace; run this as root"
        output("ip", "link", "set", "lo", "up")
        os.environ["no_proxy"] = "*"

    def test_a_service_that_crashes_is_restarted(self) -> None:
        def read_pid(service: str) -> int:
            return int(output("podman", "inspect", "--format={{.State.Pid}}", container(service)))

        start()
        for service in "node2", "pseudonyms", "portal":
            os.kill(crashed := read_pid(service), signal.SIGKILL)
            wait_until(lambda: read_pid(service) not in (0, crashed), f"{service} runs again")
        wait_for_health("healthy", *NODES, "portal")
        self.assertEqual(apply(CHILDREN[0]), 201)

    def test_the_manuals_cluster_keeps_its_data_until_the_volumes_are_removed(self) -> None:
        self.type_the_manuals_commands()
        self.assertEqual(apply(CHILDREN[0]), 201)
        self.lose_the_leader_and_then_the_quorum()

        start()
        inside("node2", "kezek", "territory", "set", "1", "--name", "Renamed", "--utc-offset-minutes", "300")
        compose("down")
        start()
        self.assertIn("Renamed", inside("node3", "kezek", "territory", "list"))
        # Only the same ledger and the same pseudonym keys can recognize the children.
        self.assertEqual([apply(child) for child in CHILDREN], [409, 409])
        compose("stop", "pseudonyms")
        wait_for_health("unhealthy", "portal")

        compose("down", "-v")
        self.assertNotIn(PROJECT, output("podman", "ps", "--all") + output("podman", "volume", "ls"))

    def type_the_manuals_commands(self) -> None:
        commands = re.findall(r"^\$ (.*)", GUIDE, re.MULTILINE)
        printed = output("sh", "-ec", "\n".join(commands))
        self.assertCountEqual(re.findall("leader|follower", printed), ["leader", "follower", "follower"], printed)
        self.assertIn("<html", output("curl", "--fail", "127.0.0.1:8080/en/"))
        ports = output("podman", "ps", f"--filter=name={PROJECT}", "--format={{.Ports}}")
        self.assertEqual(ports.split(), ["127.0.0.1:8080->8080/tcp"])

    def lose_the_leader_and_then_the_quorum(self) -> None:
        status = json.loads(inside("node1", "kezek", "endpoint", "status", "-o", "json"))
        leader = f"node{max(node['leader'] for node in status)}"
        second, last = (node for node in NODES if node != leader)
        output("podman", "kill", container(leader))
        wait_for_health("healthy", second, last, "portal")
        self.assertEqual(apply(CHILDREN[1]), 201)
        output("podman", "kill", container(second))
        wait_for_health("unhealthy", last, "portal")

    def test_an_interrupted_bootstrap_is_completed_by_the_next_start(self) -> None:
        compose("up", "-d", "node2", "node3")
        # A directory in place of the temporary file stops the bootstrap at its last step.
        inside("node2", "mkdir", "/etc/kezek/cluster.kezek.new")
        compose("up", "-d", "node1", "portal")
        wait_until(lambda: "Is a directory" in run("podman", "logs", container("node2")).stderr, "the last step fails")
        self.assertNotIn("healthy", [health("node2"), health("portal")])
        output("podman", "kill", *map(container, NODES))
        volume = output("podman", "volume", "inspect", "--format={{.Mountpoint}}", f"{PROJECT}_cluster").strip()
        os.rmdir(f"{volume}/cluster.kezek.new")

        start()
        actors = json.loads(inside("node1", "kezek", "actor", "list", "-o", "json"))
        self.assertEqual([actor["role"] for actor in actors], ["administrator", "operator", "portal"])
        self.assertEqual(apply(CHILDREN[0]), 201)


if __name__ == "__main__":
    unittest.main(defaultTest=["FirstUp", "Compose"])
