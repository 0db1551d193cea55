# SPDX-License-Identifier: Apache-2.0
"""A town whose gateway submits its checkpoints to witnesses, and what an auditor of that town can do.

The programs are KEZEKD, KEZEK, KEZEK_AUDIT and KEZEK_GATEWAY of the environment.
"""
from __future__ import annotations

import base64
import datetime
import hashlib
import itertools
import json
import pathlib
import shutil
import subprocess
import sys
from typing import Any

import cluster

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "client/gateway"))

import portal  # noqa: E402

ORIGIN = "kezek.example.kz"
QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}
CHECK_FAILED = 7  # The exit code of kezek-audit.


def run(*command: object, code: int = 0) -> str:
    """Runs a program that must exit with CODE. Returns its output, followed by its error messages if CODE is not 0."""
    result = subprocess.run(list(map(str, command)), capture_output=True, text=True, timeout=cluster.PATIENCE_S)
    assert result.returncode == code, f"{command} exited with {result.returncode}: {result.stdout}{result.stderr}"
    return result.stdout + (result.stderr if code else "")


def audit(*arguments: object, code: int = 0) -> str:
    return run(portal.AUDIT, *arguments, code=code)


def tree_size(note: str) -> int:
    return int(note.split("\n")[1])


def cosigners(note: str) -> set[str]:
    """Returns the names in the signature lines of NOTE, other than the log's own."""
    origin = note.split("\n")[0]
    return {line.split()[1] for line in note.split("\n\n")[1].splitlines()} - {origin}


class WitnessedTown(portal.Town):
    """A town with a log key. Entering its context does not start the gateway; open() does."""

    def __init__(self, node_count: int) -> None:
        super().__init__(datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="seconds"), node_count, 1)
        self.origin = ORIGIN
        self.witnesses: list[str] = []  # The values of --witness.
        self.log_key_file = self.directory / "log-key"
        self._clock = self.nodes[1].extra
        self._numbers = itertools.count(1)

    def __enter__(self) -> WitnessedTown:
        try:
            self.make()
            self.kezek("actor", "add", "--role", "operator", "--key-hash", self.kezek("key", "show").strip())
            self.generate_log_key()
            run(portal.GATEWAY, "keys", "--generate", "--pseudonym-keys", self.directory / "pseudonym-keys")
            self.start_keys()
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        return self

    def new_path(self, name: str) -> pathlib.Path:
        return self.directory / f"{name}-{next(self._numbers)}"

    def save(self, name: str, text: str) -> pathlib.Path:
        path = self.new_path(name)
        path.write_text(text)
        return path

    # ---- The department ----

    def generate_log_key(self) -> None:
        self.log_key_file.unlink(missing_ok=True)
        run(portal.KEZEK, "--key", self.log_key_file, "key", "show")

    def log_key(self) -> str:
        """Computes the log's verifier key without Kezek's code, so that it is known before the gateway runs."""
        der = subprocess.check_output(["openssl", "pkey", "-in", self.log_key_file, "-pubout", "-outform", "DER"])
        key = b"\x01" + der[-32:]
        key_id = hashlib.sha256(f"{self.origin}\n".encode() + key).hexdigest()[:8]
        return f"{self.origin}+{key_id}+{base64.b64encode(key).decode()}"

    def open(self) -> None:
        """Starts or restarts the gateway with the current origin, log key and witnesses."""
        if "gateway" in self.processes:
            self.stop("gateway")
        self.options = ["--log-key", str(self.log_key_file), "--log-origin", self.origin]
        for witness in self.witnesses:
            self.options += ["--witness", witness]
        self.start_gateway()

    def apply(self) -> int:
        """Adds an application on the command line, and returns its index."""
        return int(self.write("apply", "--territory", 1, "--birth-year", 2022, "--kind", "ordinary",
                              "--category", "general", "--child", f"{next(self._numbers):032x}")["index"])

    def apply_in_portal(self) -> int:
        child = {"iin": portal.iin(next(self._numbers)), "secret_hash": portal.Code().hash}
        status, response = self.post("/api/v1/applications", QUEUE | child)
        assert status == 201, response
        return int(response["application"])

    def apply_many(self, count: int) -> None:
        entry = QUEUE | {"type": "application", "category": "general", "evidence": "00" * 16, "secret_hash": "00" * 32}
        lines = (json.dumps(entry | {"child": f"{next(self._numbers):032x}"}) + "\n" for _ in range(count))
        self.kezek("load", self.save("children", "".join(lines)))

    def wait_for_checkpoint(self, index: int) -> None:
        """Waits until the nodes have signed entry INDEX."""
        cluster.wait_for(lambda: all(node.metrics()["kezek_digest_at_index"] >= index
                                     for node in self.nodes), what=f"a checkpoint of entry {index}")

    def replace_node(self, lost: cluster.Node, number: int) -> None:
        """Kills LOST, and replaces it with an empty node that has a new key and the ID NUMBER."""
        lost.kill()
        self.nodes.nodes.remove(lost)
        node = self.nodes.joiner(number, in_place_of=lost)
        node.cluster_id, node.extra = lost.cluster_id, self._clock
        node.start().wait_live()
        self.kezek("member", "add", f"{number}={node.host}:{node.peer}", "--client", node.endpoint,
                   "--replaces", lost.number)
        node.wait_ready()

    def restore(self, backup: pathlib.Path) -> None:
        """Stops the gateway and the nodes, and then restores BACKUP as a new cluster of one node."""
        self.stop("gateway")
        self.nodes.stop()
        directory = self.new_path("restored")
        directory.mkdir()
        [node] = self.nodes.nodes = cluster.Cluster(1, *self._clock, directory=directory).nodes
        restored = run(portal.KEZEK, "snapshot", "restore", backup, "--data", node.directory, "--cluster", node.roster,
                       "-o", "json")
        node.cluster_id = json.loads(restored)["cluster_id"]
        for who in "chief", "gateway":
            shutil.rmtree(self.directory / who / "kezek/known")
        node.start().wait_ready()

    # ---- What the gateway publishes ----

    def text(self, path: str) -> str:
        status, body = self.get(path)
        assert status == 200, (path, status, body)
        return str(body.decode())

    def report(self) -> dict[str, Any]:
        return dict(self.get("/api/v1/witnesses")[1])

    def wait_for_states(self, *states: str) -> None:
        """Waits until the gateway reports these states of its witnesses."""
        try:
            cluster.wait_for(lambda: tuple(witness["state"] for witness in self.report()["witnesses"]) == states)
        except TimeoutError:
            raise AssertionError(f"the states did not become {states}: {self.report()}") from None

    def wait_for_note(self, index: int, names: set[str]) -> str:
        """Returns the published note, once it covers entry INDEX and exactly the witnesses NAMES have cosigned it."""
        def fetch() -> str | None:
            status, body = self.get("/witnessed/checkpoint")
            note = body.decode() if status == 200 else ""
            is_awaited = note.startswith(f"{self.origin}\n") and tree_size(note) >= index and cosigners(note) == names
            return note if is_awaited else None

        try:
            return str(cluster.wait_for(fetch))
        except TimeoutError:
            raise AssertionError(f"{names} did not cosign entry {index}: {self.report()}") from None

    # ---- An auditor ----

    def snapshot(self) -> pathlib.Path:
        path = self.new_path("snapshot")
        self.kezek("snapshot", "save", path)
        return path

    def cluster_file(self, **pins: object) -> pathlib.Path:
        """Returns the department's current cluster file. With PINS, it also names the origin and the witnesses."""
        file = json.loads(self.kezek("cluster", "describe"))
        if pins:
            file["witnesses"] = {"origin": self.origin, "keys": [text.split()[0] for text in self.witnesses]} | pins
        return self.save("cluster-file", json.dumps(file))

    def verify(self, note: str, *, code: int = 0, **pins: object) -> str:
        """Verifies a new copy of the ledger against NOTE, with a new cluster file that has these PINS."""
        return audit("verify", "--data", self.snapshot(), "--cluster-file", self.cluster_file(**pins),
                     "--witnessed", self.save("note", note), code=code)
