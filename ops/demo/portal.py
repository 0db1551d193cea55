# SPDX-License-Identifier: Apache-2.0
"""The demonstration's portal: the gateway and its pages, on the nodes of the story.

Visitors may move the town's clock. The gateway writes the wanted time to a file, and the nodes are started again with it.
"""
from __future__ import annotations

import datetime
import http.client
import json
import os
import pathlib
import subprocess

import cluster

PORT = 8080


class Portal:
    def __init__(self, programs: pathlib.Path, pages: pathlib.Path, directory: pathlib.Path,
                 known: pathlib.Path) -> None:
        """`known` is the cluster file."""
        self.programs = programs
        self.pages = pages
        self.directory = directory
        self.known = known
        self.key = directory / "administrator.key"
        self.gateway_key = directory / "portal.key"
        self.notifier_key = directory / "notifier.key"
        self.auditor_key = directory / "auditor.key"
        self.wanted = directory / "clock"
        self.port = PORT
        self.processes: list[subprocess.Popen] = []

    @property
    def address(self) -> str:
        return f"http://127.0.0.1:{self.port}"

    def kezek(self, *arguments: object, key: pathlib.Path | None = None) -> str:
        """Runs `kezek` with KEY, or as the administrator."""
        done = subprocess.run([str(self.programs / "kezek"), *map(str, arguments), "--cluster-file", str(self.known),
                               "--key", str(key or self.key)], capture_output=True, text=True)
        if done.returncode != 0:
            raise RuntimeError(done.stderr)
        return done.stdout

    def admit(self, key: pathlib.Path, role: str, *scope: object) -> None:
        """Gives KEY a role, and creates the key if it does not exist. SCOPE are options of `kezek actor add`."""
        self.kezek("actor", "add", "--role", role, *scope, "--key-hash", self.kezek("key", "show", key=key).strip())

    def give_access(self) -> None:
        """Registers the first actors. From then on, the cluster refuses the commands of keys without a role."""
        for role, key in (("administrator", self.key), ("portal", self.gateway_key),
                          ("operator", self.key),  # `kezek watch` is for operators
                          ("auditor", self.notifier_key), ("auditor", self.auditor_key)):
            self.admit(key, role)

    def start(self) -> None:
        """Starts the gateway, and waits until it serves."""
        socket = self.directory / "pseudonyms.socket"
        keys = self.directory / "pseudonym.keys"  # The ledger already has applications, so they are not generated unasked.
        subprocess.run([str(self.programs / "kezek-gateway"), "keys", "--generate", "--pseudonym-keys", str(keys)], check=True)
        self.run("keys", "--pseudonyms", socket, "--pseudonym-keys", keys)
        cluster.wait_for(socket.exists, what="the process that makes pseudonyms")
        # Only now: a port that was free when the story began may be taken, and a stranger would answer in our place.
        self.port = next(port for port in range(PORT, 65_536) if cluster.is_free(port))
        notifier = self.start_notifier(self.notifier_key)
        self.run("--listen", f"127.0.0.1:{self.port}", "--cluster-file", self.known, "--key", self.gateway_key,
                 "--data", self.directory / "gateway", "--pages", self.pages, "--pseudonyms", socket,
                 "--contacts", pathlib.Path(__file__).with_name("contacts.json"), "--messages", notifier,
                 "--demo", "--demo-key", self.key, "--demo-clock-file", self.wanted)
        cluster.wait_for(self.is_ready, what="the gateway")

    def start_notifier(self, key: pathlib.Path) -> pathlib.Path:
        """Starts a notifier that sends nothing, but appends its text messages to a file. Returns its socket."""
        socket, program = self.directory / "messages.socket", self.directory / "text-messages"
        program.write_text('#!/bin/sh\ncat >>"$0.jsonl"\n')
        program.chmod(0o700)
        self.run("messages", "--messages", socket, "--cluster-file", self.known, "--key", key, "--program", program,
                 "--data", self.directory / "notifier", "--addresses", self.directory / "addresses",
                 "--portal", self.address)
        return socket

    def run(self, *arguments: object) -> None:
        with (self.directory / "gateway.log").open("ab") as journal:
            self.processes.append(subprocess.Popen(
                [str(self.programs / "kezek-gateway"), *map(str, arguments)], stderr=journal, stdin=subprocess.DEVNULL))

    def ask(self, path: str, **headers: str) -> tuple[int, bytes]:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=cluster.PATIENCE_S)
        try:
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()

    def is_ready(self) -> bool:
        if any(process.poll() is not None for process in self.processes):
            raise RuntimeError(f"the gateway has ended; {self.directory}/gateway.log says why")
        try:
            return self.ask("/readyz")[0] == 200
        except (OSError, http.client.HTTPException):
            return False

    def position(self, application: int) -> int:
        """What the portal says to everybody."""
        return json.loads(self.ask(f"/api/v1/applications/{application}")[1])["position"]

    def proof(self, application: int) -> str:
        """Of the child's number; empty as long as the nodes have signed none."""
        status, body = self.ask(f"/api/v1/applications/{application}/proof")
        return json.loads(body)["proof"] if status == 200 else ""

    def family(self, application: int, language: str) -> str:
        """The address that a family's receipt has: with it they see and do everything for their child."""
        receipt = json.loads(self.kezek("secret", application, "-o", "json"))
        return f"{self.address}/{language}/n/{application}#c={receipt['code']}"

    def take_wanted_time(self) -> datetime.datetime | None:
        """The time that a visitor has asked for since the last call."""
        if not self.wanted.exists():
            return None
        text = self.wanted.read_text().strip()
        os.remove(self.wanted)
        return datetime.datetime.fromisoformat(text)

    def stop(self) -> None:
        for process in self.processes:
            if process.poll() is None:
                process.terminate()
        for process in self.processes:
            process.wait()
