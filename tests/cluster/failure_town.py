# SPDX-License-Identifier: Apache-2.0
"""The town of failure_matrix.py: three voters, two gateways with their pseudonym servers, a notifier and a backup.

Each process has its own directory, and each one that uses the network has its own namespace. A process that exits is
restarted if its systemd unit would restart it.
"""
from __future__ import annotations

import datetime
import http.client
import json
import pathlib
import re
import shutil
import subprocess
import time

import attack
import cluster
import crashes
import network
import time_server

HOSTS = {"node1": 1, "node2": 2, "node3": 3, "gateway": 4, "gateway2": 5, "notifier": 6, "backup": 7}
ROLES = {"gateway": "portal", "gateway2": "portal", "notifier": "auditor", "backup": "auditor"}
RESTART_S = 2
REQUEST_S = 15
"""Longer than the gateway waits for the cluster."""
UNPRIVILEGED = ["setpriv", "--bounding-set=-all"]
"""Makes root obey file modes, and keeps it out of a file system's reserved blocks."""


class Service:
    """A process beside the nodes, with the members of cluster.Node that a failure needs."""

    def __init__(self, directory: pathlib.Path, command: list) -> None:
        self.directory, self.command = directory, command
        self.journal = directory.parent.with_suffix(".log")
        self.process: subprocess.Popen | None = None

    def start(self) -> None:
        self.directory.mkdir(mode=0o700, exist_ok=True)
        with self.journal.open("ab") as journal:
            self.process = crashes.start(self.journal.stem, self.command, self.journal, stdout=journal)

    def log(self) -> str:
        return self.journal.read_text()


def final_exit_codes(unit: str) -> set[int]:
    """Returns the exit codes after which systemd does not restart the unit."""
    text = (attack.ROOT / f"ops/systemd/{unit}.service").read_text()
    return {0, *map(int, re.search(r"^RestartPreventExitStatus=(.*)", text, re.M)[1].split())}


class Town:
    """The process NAME keeps its data in DIRECTORY/NAME/data. A test may mount a disk at DIRECTORY/NAME first."""

    def __init__(self, nodes: cluster.Cluster, wire: network.Network) -> None:
        self.nodes, self.wire, self.directory = nodes, wire, nodes.directory
        self.port = cluster.free_ports(1)[0]
        self.cluster_file = self.directory / "cluster.kezek"
        self.processes: dict[str, Service | cluster.Node] = {}
        self.units: dict[str, str] = {}
        self.restarted = 0.0
        self.time_server: time_server.TimeServer | None = None  # Without it, the nodes use --demo-clock.
        self.ahead_s = 0.0  # The town's time minus this machine's.

    def __enter__(self) -> Town:
        return self

    def __exit__(self, *_) -> None:
        for name in self.processes:
            self.kill(name)

    def data(self, name: str) -> pathlib.Path:
        (self.directory / name).mkdir(exist_ok=True)
        return self.directory / name / "data"

    def key(self, name: str) -> pathlib.Path:
        return self.directory / f"{name}.key"

    def try_run(self, program: str, *words: object) -> subprocess.CompletedProcess:
        return subprocess.run([attack.PROGRAMS / program, *map(str, words), "--cluster-file", self.cluster_file],
                              capture_output=True, text=True, timeout=cluster.PATIENCE_S)

    def kezek(self, *words: object) -> str:
        """Runs a command with a key that is both an administrator and an operator."""
        done = self.try_run("kezek", *words, "--timeout", 60)
        attack.demand(done.returncode == 0, f"kezek {words}: {done.stderr}")
        return done.stdout

    def key_hash(self, name: str) -> str:
        return attack.run("kezek", "key", "show", "--key", self.key(name)).strip()

    def set_role(self, name: str, role: str) -> None:
        self.kezek("actor", "set", HOSTS[name], "--role", role, "--territory", 0, "--key-hash", self.key_hash(name))

    def start(self) -> None:
        self.wire.attach(self.nodes)
        for node in self.nodes:
            name = f"node{node.number}"
            node.directory = self.data(name)
            node.prefix += UNPRIVILEGED
            self.processes[name], self.units[name] = node, "kezekd"
        self._restart_nodes_at("2026-11-24T10:00")
        self.cluster_file.write_text(attack.run("kezek", "cluster", "describe", "--endpoints", self.nodes.endpoints))
        self._open_places()
        own = attack.run("kezek", "key", "show").strip()
        for number, role in (1, "administrator"), (2, "operator"):
            self.kezek("actor", "set", number, "--role", role, "--territory", 0, "--key-hash", own)
        for name, role in ROLES.items():
            self.set_role(name, role)
        self._start_services()

    def _restart_nodes_at(self, instant: str) -> None:
        self.nodes.stop()
        now = datetime.datetime.now(datetime.timezone.utc)
        self.ahead_s = (datetime.datetime.fromisoformat(f"{instant}+05:00") - now).total_seconds()
        if self.time_server is not None:
            self.time_server.set(self.ahead_s)
        else:
            for node in self.nodes:
                node.extra = ["--demo-clock", f"{instant}:00+05:00,1,{now.isoformat(timespec='milliseconds')}"]
        self.nodes.start().wait_ready()
        attack.found_town(self.nodes)  # The leader writes the entries that are due before this one.

    def _open_places(self) -> None:
        """Publishes places for which nobody waits, so that every new family can claim one."""
        self.kezek("kindergarten", "set", 1, "--territory", 1, "--name", "Балапан", "--open", "true")
        self.kezek("vacancy", "--kindergarten", 1, "--birth-year", 2024, "--kind", "ordinary", "--places", 100)
        self._restart_nodes_at("2026-11-24T18:01")
        self._restart_nodes_at("2026-11-25T10:00")

    def _start_services(self) -> None:
        sms = self.directory / "sms"
        sms.write_text('#!/bin/sh\ncat >> "$0.sent"\n')
        sms.chmod(0o700)
        sms.with_suffix(".sent").touch()
        messages = ("--messages", self.directory / "notifier.socket")
        attack.run("kezek-gateway", "keys", "--generate", "--pseudonym-keys", self.key("pseudonyms"))
        self._run("backup", "kezek-backup", "kezek-audit", "follow", "--status-file", self.directory / "backup.status")
        self._run("notifier", "kezek-messages", "kezek-gateway", "messages", *messages, "--program", sms,
                  "--addresses", self.data("notifier") / "addresses", "--portal", "https://kezek.example.kz/")
        for gateway, server in ("gateway", "pseudonyms"), ("gateway2", "pseudonyms2"):
            socket = ("--pseudonyms", self.directory / f"{server}.socket")
            self._run(server, "kezek-pseudonyms", "kezek-gateway", "keys", *socket,
                      "--pseudonym-keys", self.install_pseudonym_keys(server))
            self._run(gateway, "kezek-gateway", "kezek-gateway", *socket, *(messages if gateway == "gateway" else ()),
                      "--listen", f"{network.host(HOSTS[gateway])}:{self.port}")

    def install_pseudonym_keys(self, server: str) -> pathlib.Path:
        self.data(server).mkdir(exist_ok=True)
        return shutil.copy(self.key("pseudonyms"), self.data(server) / "keys")

    def _run(self, name: str, unit: str, program: str, *words: object) -> None:
        command = [*UNPRIVILEGED, attack.PROGRAMS / program, *words]
        if name in HOSTS:
            cluster_file = shutil.copy(self.cluster_file, self.directory / f"{name}.kezek")
            command = [*self.wire.prefix(HOSTS[name]), *command, "--cluster-file", cluster_file,
                       "--key", self.key(name), "--data", self.data(name) / "mirror"]
        self.processes[name], self.units[name] = Service(self.data(name), command), unit
        self.processes[name].start()

    def kill(self, name: str) -> None:
        """Kills a process. It stays down until it is started again."""
        one = self.processes[name]
        if one.process is not None:
            one.process.kill()
            one.process.wait()
            one.process = None

    def supervise(self) -> None:
        """Restarts the processes that have exited by themselves, as systemd does."""
        for name, one in self.processes.items():
            code = one.process and one.process.poll()
            if code is None or time.monotonic() < self.restarted + RESTART_S:
                continue
            attack.demand(code >= 0, f"{name} crashed with signal {-code}")
            one.process = None
            if code not in final_exit_codes(self.units[name]):
                self.restarted = time.monotonic()
                one.start()

    def request(self, name: str, path: str, body: dict | None = None, headers: dict | None = None) -> tuple[int, str]:
        """Sends a request to a gateway, or to a node's admin port. Returns the status, or 0 if there is no response."""
        port = self.processes[name].admin if name.startswith("node") else self.port
        connection = http.client.HTTPConnection(network.host(HOSTS[name]), port, timeout=REQUEST_S)
        try:
            connection.request("GET" if body is None else "POST", path, body and json.dumps(body), headers or {})
            response = connection.getresponse()
            return response.status, response.read().decode()
        except (OSError, http.client.HTTPException) as error:
            return 0, f"no response: {error}"
        finally:
            connection.close()

    def sent_messages(self) -> str:
        return (self.directory / "sms.sent").read_text()
