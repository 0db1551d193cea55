# SPDX-License-Identifier: Apache-2.0
"""The demonstration's portal: the gateway and its pages, on the nodes of the story.

Visitors may move the town's clock. The gateway writes the wanted time to a file, and the nodes are started again with it.
"""
from __future__ import annotations

import argparse
import datetime
import http.client
import ipaddress
import json
import os
import pathlib
import socket
import subprocess

import cluster
import relay

PORT = 8080
LOOPBACK, EVERY_INTERFACE = "127.0.0.1", "0.0.0.0"


def parse_address(text: str) -> tuple[str, int]:
    """Parses the value of --listen. The pages offer the demonstration's features only in a loopback URL."""
    host, _, port = text.rpartition(":")
    try:
        is_valid = (host == EVERY_INTERFACE or ipaddress.IPv4Address(host).is_loopback) and 0 < int(port) < 65_536
    except ValueError:
        is_valid = False
    if not is_valid:
        raise argparse.ArgumentTypeError(
            f'must be an IPv4 loopback address or 0.0.0.0 with a port, such as {LOOPBACK}:{PORT}, not "{text}"')
    return host, int(port)


def require_free(host: str, port: int) -> None:
    try:
        socket.create_server((host, port)).close()
    except OSError as error:
        raise RuntimeError(f"The portal cannot listen on {host}:{port} ({os.strerror(error.errno or 0)}). "
                           "Stop the program that uses the port, or choose another with --listen.") from error


class Portal:
    def __init__(self, programs: pathlib.Path, pages: pathlib.Path, directory: pathlib.Path,
                 results: pathlib.Path, listen: tuple[str, int] | None = None) -> None:
        """Without `listen`, the portal takes the first free loopback port from PORT."""
        self.programs = programs
        self.pages = pages
        self.directory = directory
        self.known = results / "kezek.cluster"
        self.key = directory / "administrator.key"
        self.gateway_key = directory / "portal.key"
        self.notifier_key = directory / "notifier.key"
        self.auditor_key = directory / "auditor.key"
        self.pseudonym_keys = directory / "pseudonym.keys"
        self.wanted = directory / "clock"
        self.messages = results / "text-messages.jsonl"
        self.message_count = 0
        self.listen = listen
        host, self.port = listen or (LOOPBACK, PORT)
        self.host = LOOPBACK if host == EVERY_INTERFACE else host
        self.relay: relay.Relay | None = None
        self.processes: list[subprocess.Popen] = []

    @property
    def address(self) -> str:
        return f"http://{self.host}:{self.port}"

    def kezek(self, *arguments: object, key: pathlib.Path | None = None) -> str:
        """Runs `kezek` with KEY, or as the administrator."""
        done = subprocess.run([str(self.programs / "kezek"), *map(str, arguments), "--cluster-file", str(self.known),
                               "--key", str(key or self.key)], capture_output=True, text=True)
        if done.returncode != 0:
            raise RuntimeError(f"kezek {arguments[0]} exited with code {done.returncode}:\n{done.stderr.strip()}")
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
        pseudonyms = self.directory / "pseudonyms.socket"
        self.run("keys", "--pseudonyms", pseudonyms, "--pseudonym-keys", self.pseudonym_keys)
        cluster.wait_for(lambda: pseudonyms.exists() or self.require_running(), what="the pseudonym server")
        gateway_port = self.choose_port()
        notifier = self.start_notifier(self.notifier_key)
        self.run("--listen", f"{self.host}:{gateway_port}", "--cluster-file", self.known, "--key", self.gateway_key,
                 "--data", self.directory / "gateway", "--pages", self.pages, "--pseudonyms", pseudonyms,
                 "--contacts", pathlib.Path(__file__).with_name("contacts.json"), "--messages", notifier,
                 "--demo", "--demo-key", self.key, "--demo-clock-file", self.wanted)
        cluster.wait_for(self.is_ready, what="the gateway")

    def choose_port(self) -> int:
        """Returns the gateway's port, and starts the relay to it if the portal is to listen on every interface.

        This happens late, because another program may have taken a port during the simulation.
        """
        if self.listen is None:
            self.port = next(port for port in range(PORT, 65_536) if cluster.is_free(port))
            return self.port
        require_free(*self.listen)
        if self.listen[0] != EVERY_INTERFACE:
            return self.port
        gateway_port = next(port for port in cluster.free_ports(2) if port != self.port)
        self.relay = relay.Relay(self.listen, gateway_port)
        return gateway_port

    def start_notifier(self, key: pathlib.Path) -> pathlib.Path:
        """Starts a notifier that sends nothing, but appends its text messages to a file. Returns its socket."""
        messages, program = self.directory / "messages.socket", self.messages.with_suffix("")
        program.write_text('#!/bin/sh\ncat >>"$0.jsonl"\n')
        program.chmod(0o700)
        self.run("messages", "--messages", messages, "--cluster-file", self.known, "--key", key, "--program", program,
                 "--data", self.directory / "notifier", "--addresses", self.directory / "addresses",
                 "--portal", self.address)
        return messages

    def run(self, *arguments: object) -> None:
        with (self.directory / "gateway.log").open("ab") as journal:
            self.processes.append(subprocess.Popen(
                [str(self.programs / "kezek-gateway"), *map(str, arguments)], stderr=journal, stdin=subprocess.DEVNULL))

    def ask(self, path: str, **headers: str) -> tuple[int, bytes]:
        connection = http.client.HTTPConnection(self.host, self.port, timeout=cluster.PATIENCE_S)
        try:
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()

    def require_running(self) -> None:
        if any(process.poll() is not None for process in self.processes):
            last_lines = (self.directory / "gateway.log").read_text().splitlines()[-3:]
            raise RuntimeError("\n".join(["A process of the gateway has exited. Its log ends with:", *last_lines]))

    def is_ready(self) -> bool:
        self.require_running()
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

    def family(self, application: int) -> str:
        """Returns the address on a family's receipt. It contains the family code, which the call replaces."""
        receipt = json.loads(self.kezek("secret", application, "-o", "json"))
        return f"{self.address}/en/n/{application}#c={receipt['code']}"

    def take_wanted_time(self) -> datetime.datetime | None:
        """The time that a visitor has asked for since the last call."""
        if not self.wanted.exists():
            return None
        text = self.wanted.read_text().strip()
        os.remove(self.wanted)
        return datetime.datetime.fromisoformat(text)

    def take_messages(self) -> list[dict[str, str]]:
        """Returns the text messages that the notifier has sent since the last call."""
        lines = self.messages.read_bytes().split(b"\n")[self.message_count:-1] if self.messages.exists() else []
        self.message_count += len(lines)
        return [json.loads(line) for line in lines]

    def stop(self) -> None:
        if self.relay:
            self.relay.stop()
        for process in self.processes:
            if process.poll() is None:
                process.terminate()
        for process in self.processes:
            process.wait()
