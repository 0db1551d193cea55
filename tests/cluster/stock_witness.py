# SPDX-License-Identifier: Apache-2.0
"""A stock witness for tests: Debian's litewitness on a free loopback port, with its own key and ssh-agent.

    with stock_witness.Witness(directory, "witness.example/one") as witness:
        witness.add_log(origin, log_key)
        start_gateway("--witness", witness.option)

The first use downloads the programs with ops/stock-witness. If that fails, the test fails.
"""
from __future__ import annotations

import functools
import json
import os
import pathlib
import re
import signal
import socket
import subprocess
import tempfile

import cluster

PROJECT = pathlib.Path(__file__).resolve().parents[2]
TCP_ESTABLISHED = "01"  # In /proc/net/tcp.
VERIFIER_KEY = re.compile(r"[^\s+=\"]+\+[0-9a-f]{8}\+[A-Za-z0-9+/]{44}")


def run(*command: str | pathlib.Path) -> str:
    """Returns the command's output, or raises an error with its messages if it fails."""
    result = subprocess.run(command, capture_output=True, text=True)
    if result.returncode != 0:
        raise RuntimeError(f"{command[0]} exited with {result.returncode}:\n{result.stdout}{result.stderr}")
    return result.stdout


@functools.cache
def programs() -> pathlib.Path:
    """Returns the folder with litewitness, witnessctl and torchwood.deb."""
    return pathlib.Path(run(PROJECT / "ops/stock-witness").strip())


class Witness:
    """A witness whose files are in a new folder under DIRECTORY. It runs inside its context, and keeps its key,
    database and port across stop() and start()."""

    def __init__(self, directory: pathlib.Path, name: str) -> None:
        self.name = name
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="witness-", dir=directory))
        self.database = self.directory / "witness.db"
        self.journal = self.directory / "witness.log"
        self.port = cluster.free_ports(1)[0]
        self.url = f"http://127.0.0.1:{self.port}"
        self.key = ""  # The verifier key, which is known after the first start.
        self._private_key = self.directory / "key"
        self._agent_socket = self.directory / "agent.sock"
        self._processes: list[subprocess.Popen[bytes]] = []
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self._private_key)

    def __enter__(self) -> Witness:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    @property
    def option(self) -> str:
        """The value of the gateway's --witness option."""
        return f"{self.key} {self.url}"

    def start(self) -> None:
        """Starts the witness, and waits until it accepts connections."""
        assert not self._processes, f"{self.name} is already running"
        program = programs() / "litewitness"
        fingerprint = run("ssh-keygen", "-lf", self._private_key).split()[1]
        self._agent_socket.unlink(missing_ok=True)
        try:
            self._spawn("ssh-agent", "-D", "-a", self._agent_socket)
            cluster.wait_for(lambda: self._is_running() and self._add_key_to_agent(), what=f"the agent of {self.name}")
            self._spawn(program, "-db", self.database, "-name", self.name, "-ssh-agent", self._agent_socket,
                        "-key", fingerprint, "-listen", f"127.0.0.1:{self.port}")
            cluster.wait_for(lambda: self._is_running() and self._is_listening(), what=f"{self.name} to listen")
            self.key = VERIFIER_KEY.findall(self.journal.read_text())[0]
        except BaseException:
            self.stop()
            raise

    def stop(self) -> None:
        while self._processes:
            process = self._processes.pop()
            process.kill()
            process.wait()

    def pause(self) -> None:
        """Makes the witness hang: the kernel still accepts connections, but no request is answered."""
        self._processes[-1].send_signal(signal.SIGSTOP)

    def pending_requests(self) -> set[str]:
        """Returns the client address of each open connection whose request the witness has not read."""
        rows = [line.split() for line in pathlib.Path("/proc/net/tcp").read_text().splitlines()[1:]]
        return {client for _, server, client, state, queues, *_ in rows
                if server.endswith(f":{self.port:04X}") and state == TCP_ESTABLISHED and int(queues.split(":")[1], 16)}

    def add_log(self, origin: str, log_key: str) -> None:
        """Makes the witness cosign the log ORIGIN, whose verifier key is LOG_KEY. It needs no restart."""
        self._control("add-log", "-origin", origin)
        self.add_key(origin, log_key)

    def add_key(self, origin: str, log_key: str) -> None:
        self._control("add-key", "-origin", origin, "-key", log_key)

    def size(self, origin: str) -> int:
        """Returns the size of the last tree of ORIGIN that the witness cosigned, according to its database."""
        logs = [json.loads(line) for line in self._control("list-logs").splitlines()]
        return next(int(log["size"]) for log in logs if log["origin"] == origin)

    def _control(self, command: str, *options: str) -> str:
        return run(programs() / "witnessctl", command, "-db", self.database, *options)

    def _spawn(self, *command: str | pathlib.Path) -> None:
        with self.journal.open("ab") as journal:
            self._processes.append(subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=journal, stderr=journal))

    def _is_running(self) -> bool:
        """Returns true, or raises an error with the log if a process has exited."""
        if any(process.poll() is not None for process in self._processes):
            raise RuntimeError(f"{self.name} has exited:\n{self.journal.read_text()}")
        return True

    def _add_key_to_agent(self) -> bool:
        environment = os.environ | {"SSH_AUTH_SOCK": str(self._agent_socket)}
        return subprocess.run(["ssh-add", self._private_key], env=environment, capture_output=True).returncode == 0

    def _is_listening(self) -> bool:
        with socket.socket() as connection:
            return connection.connect_ex(("127.0.0.1", self.port)) == 0
