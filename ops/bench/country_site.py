# SPDX-License-Identifier: Apache-2.0
"""Nodes, a gateway and a notifier that run on a temporary copy of a generated ledger."""
from __future__ import annotations

import datetime
import http.client
import itertools
import json
import os
import pathlib
import secrets
import shutil
import subprocess
import sys
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / "tests" / folder)
                for folder in ("cluster", "client/gateway")]

import cluster as cluster  # noqa: E402
import device as device  # noqa: E402
import nginx as nginx  # noqa: E402, F401
import portal as portal  # noqa: E402

TIMEOUT_S = 1800.0
"""Ends a wait that hangs. Replaying the largest ledgers takes minutes on a busy machine."""
NOON = "2026-09-01T12:05:00+05:00"
"""A moment after the last entry of a ledger without days of work."""
STAFF = 10
"""A free actor number."""
BIRTH_YEAR = 2022
"""The year of the identity numbers from portal.iin()."""


def run(*words: object, environment: dict[str, str] | None = None) -> str:
    """Runs a program and returns its output. Raises RuntimeError if it fails."""
    command = [str(word) for word in words]
    done = subprocess.run(command, env=os.environ | (environment or {}), capture_output=True, text=True)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(command)} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def hash_key(build: pathlib.Path, configuration: pathlib.Path) -> str:
    """Returns the hash of the key in a configuration directory, and generates the key if there is none."""
    return run(build / "bin/kezek", "key", "show", environment={"XDG_CONFIG_HOME": str(configuration)}).strip()


def cpu_seconds(pid: int) -> float:
    """Returns the CPU time of a process and of its children that have exited."""
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


class Site:
    """Runs the programs of `build` on copies of `ledger`. The directory `keys` has the keys of that ledger's actors.

    Nothing runs until start_nodes(). Leaving the context stops all processes, and deletes the copies unless it failed.
    """

    def __init__(self, build: pathlib.Path, keys: pathlib.Path, ledger: pathlib.Path, node_count: int = 1) -> None:
        self.build, self.keys, self.ledger = build, keys, ledger
        cluster.PROGRAM = str(self.program("kezekd"))
        self.nodes = cluster.Cluster(node_count)
        self.directory: pathlib.Path = self.nodes.directory
        self.mirror = self.directory / "mirror"
        self.port: int = cluster.free_ports(1)[0]
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.children = itertools.count(1)
        self.clock: list[str] = []

    def __enter__(self) -> Site:
        shutil.copytree(self.keys, self.directory, dirs_exist_ok=True)  # Clients store the nodes' keys beside theirs.
        cluster_id = secrets.token_hex(16)
        for node in self.nodes:
            node.cluster_id = cluster_id
            shutil.copytree(self.ledger, node.directory)
            run(self.program("kezek-audit"), "bootstrap", "--data", node.directory, "--cluster-id", cluster_id,
                "--cluster", node.roster)
        os.sync()  # Otherwise the nodes' syncs would wait for the copies to be written.
        return self

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        ended = [name for name, process in self.processes.items() if process.poll() is not None]
        ended += [f"node {node.number}" for node in self.nodes if node.process and not node.is_running()]
        for process in self.processes.values():
            process.terminate()  # A killed nginx would leave its worker running.
            process.wait()
        self.nodes.__exit__(None if failure is KeyboardInterrupt else failure or (RuntimeError if ended else None))
        if ended and failure is None:
            raise RuntimeError(f"these processes exited by themselves: {', '.join(ended)}")

    def program(self, name: str) -> pathlib.Path:
        return self.build / "bin" / name

    # ---- Nodes ----

    def start_nodes(self, instant: str = NOON, delay_s: float = 0) -> float:
        """Starts or restarts the nodes with a clock that shows `instant` after `delay_s`.

        Returns that moment on the scale of time.monotonic().
        """
        self.stop_nodes()
        anchor = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=delay_s)
        moment = time.monotonic() + delay_s
        self.clock = ["--demo-clock", f"{instant},1,{anchor.isoformat(timespec='milliseconds')}"]
        self.nodes.start(*self.clock)
        self.nodes.wait_ready(TIMEOUT_S)
        return moment

    def resume_nodes(self, days_later: int = 0) -> None:
        """Starts the nodes at the time of the ledger's last entry or later, and waits for their first checkpoint."""
        status = json.loads(run(self.program("kezek"), "snapshot", "status", self.ledger, "-o", "json"))
        last_time = datetime.datetime.fromtimestamp(status["time"] / 1000, datetime.timezone.utc)
        self.start_nodes((last_time + datetime.timedelta(days=days_later)).isoformat(timespec="milliseconds"))
        self.wait_for_checkpoint()

    def stop_nodes(self) -> None:
        if any(codes := self.nodes.stop()):
            raise RuntimeError(f"the nodes exited with {codes}")

    def metric(self, name: str) -> int:
        """Returns one of the leader's metrics."""
        return int(self.nodes.leader().metrics()[f"kezek_{name}"])

    def wait_for_checkpoint(self) -> None:
        """Waits until no scheduled entry is due and a checkpoint covers all entries but itself."""
        cluster.wait_for(lambda: not self.metric("due") and
                         self.metric("digest_at_index") + 1 >= self.metric("last_index"), TIMEOUT_S, "a checkpoint")

    def kezek(self, role: str, *words: object) -> str:
        """Runs `kezek` with the key of that role, and returns its output."""
        return run(self.program("kezek"), *words, "--endpoints", self.nodes.endpoints,
                   environment={"XDG_CONFIG_HOME": str(self.directory / role)})

    def add_staff(self) -> device.Device:
        """Registers an administrator's browser."""
        staff = device.Device(STAFF)
        self.kezek("administrator", "actor", "set", STAFF, "--role", "administrator", "--territory", 0,
                   "--key-hash", staff.key_hash)
        return staff

    # ---- The gateway and the notifier ----

    @property
    def gateway(self) -> subprocess.Popen[bytes]:
        return self.processes["gateway"]

    def spawn(self, name: str, *words: object) -> None:
        with (self.directory / f"{name}.log").open("ab") as log:
            self.processes[name] = subprocess.Popen([self.program("kezek-gateway"), *map(str, words)], stderr=log)

    def start_gateway(self, *options: object) -> float:
        """Returns the seconds until the gateway was ready and had every entry. Its first mirror is empty."""
        socket, keys = self.directory / "keys.socket", self.directory / "pseudonym-keys"
        if "keys" not in self.processes:
            self.spawn("keys", "keys", "--pseudonyms", socket, "--pseudonym-keys", keys, "--pseudonym-rate", 10_000)
        cluster.wait_for(socket.exists, what="the pseudonym server")
        last_index, begun = self.metric("applied_index"), time.monotonic()
        self.spawn("gateway", "--listen", f"127.0.0.1:{self.port}", "--endpoints", self.nodes.endpoints,
                   "--key", self.directory / "portal/kezek/key", "--data", self.mirror, "--pseudonyms", socket,
                   "--applications-an-hour", 100_000, *options)
        self.wait_for_gateway(last_index)
        return time.monotonic() - begun

    def start_notifier(self, *options: object) -> float:
        """Returns the seconds until the notifier was ready."""
        log = self.directory / "notifier.log"
        log.unlink(missing_ok=True)
        begun = time.monotonic()
        self.spawn("notifier", "messages", "--messages", self.directory / "messages.socket",
                   "--addresses", self.directory / "addresses", "--endpoints", self.nodes.endpoints,
                   "--key", self.directory / "auditor/kezek/key", "--data", self.directory / "notifier",
                   "--portal", "https://kezek.example.kz", *options)
        cluster.wait_for(lambda: self.check_running("notifier") and " ready" in log.read_text(), TIMEOUT_S,
                         "the notifier")
        return time.monotonic() - begun

    def check_running(self, name: str) -> bool:
        """Returns True, or raises RuntimeError with the end of the process's log."""
        if self.processes[name].poll() is not None:
            raise RuntimeError(f"the {name} exited:\n{(self.directory / f'{name}.log').read_text()[-2000:]}")
        return True

    def stop(self, name: str) -> None:
        process = self.processes.pop(name)
        process.terminate()
        if process.wait() != 0:
            raise RuntimeError(f"the {name} exited with {process.returncode}")

    def restart_gateway(self, *options: object) -> None:
        self.stop("gateway")
        self.start_gateway(*options)

    def wait_for_gateway(self, index: int) -> None:
        def is_ready() -> bool:
            self.check_running("gateway")
            try:
                return self.get("/readyz")[0] == 200 and self.gateway_metric("applied_index") >= index
            except OSError:
                return False
        cluster.wait_for(is_ready, TIMEOUT_S, f"entry {index} in the gateway")

    def connect(self) -> http.client.HTTPConnection:
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=cluster.PATIENCE_S)

    def get(self, path: str) -> tuple[int, str]:
        connection = self.connect()
        try:
            connection.request("GET", path)
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            connection.close()

    def gateway_metric(self, name: str) -> int:
        lines = self.get("/metrics")[1].splitlines()
        return next(int(line.split()[1]) for line in lines if line.startswith(f"kezek_gateway_{name} "))

    def apply(self, connection: http.client.HTTPConnection, territory: int) -> tuple[int, float]:
        """Submits a family's application over HTTP. Returns its number, and the milliseconds until the response."""
        body = json.dumps({"territory": territory, "birth_year": BIRTH_YEAR, "kind": "ordinary",
                           "iin": portal.iin(next(self.children)), "secret_hash": secrets.token_hex(32)}).encode()
        begun = time.monotonic()
        connection.request("POST", "/api/v1/applications", body, {"Idempotency-Key": secrets.token_hex(16)})
        response = connection.getresponse()
        text = response.read().decode()
        elapsed_ms = (time.monotonic() - begun) * 1000
        if response.status != 201:
            raise RuntimeError(f"an application got the status {response.status}: {text}")
        return json.loads(text)["application"], elapsed_ms
