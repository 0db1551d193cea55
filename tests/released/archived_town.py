# SPDX-License-Identifier: Apache-2.0
"""The town whose files an archive in `archives` holds. freeze.py describes those files.

The programs are those that `cluster` and `portal` name.
"""
from __future__ import annotations

import json
import pathlib
import re
import subprocess
import sys
import tarfile

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path += [str(ROOT / "tests/cluster"), str(ROOT / "tests/client/gateway")]

import cluster  # noqa: E402
import portal  # noqa: E402
from test_witness_client import ORIGIN  # noqa: E402

TODAYS_RULES = int(re.findall(r"XB-Kezek-Rules: (\d+)", (ROOT / "ops/debian/control").read_text())[0])
FROZEN_AT = "2026-11-24T10:00:00+05:00"
"""The ledger's time in every archive. The nodes run with a demonstration clock, so an archive does not age."""
REOPENED_AT = "2026-11-24T12:00:00+05:00"
QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}
"""The queue of the families that applied through the gateway."""


def archive_path(release: str) -> pathlib.Path:
    return HERE / "archives" / f"{release}.tar.xz"


def run(*words: object, cwd: pathlib.Path | None = None) -> str:
    done = subprocess.run(list(map(str, words)), cwd=cwd, capture_output=True, text=True, timeout=cluster.PATIENCE_S)
    assert done.returncode == 0, f"{words} exited with {done.returncode}: {done.stdout}{done.stderr}"
    return done.stdout


def describe_ledger(path: pathlib.Path) -> dict[str, str]:
    return {command: run(portal.AUDIT, command, "--data", path) for command in ("export", "positions", "digest")}


def read_as_family(town: portal.Town, family: dict, resource: str = "") -> dict:
    path = f"/api/v1/applications/{family['application']}{resource}"
    status, answer = town.get(path, Authorization=f"Receipt {family['code']}")
    assert status == 200, (path, answer)
    return answer


def witness_options(directory: pathlib.Path, witness: str) -> list[str]:
    return ["--log-key", str(directory / "log-key"), "--log-origin", ORIGIN, "--witness", witness]


def run_browser(town: portal.Town, script: pathlib.Path, **given: object) -> None:
    """Runs a script that writes or reads the town's file `browser.json`."""
    path = town.directory / "browser-input.json"
    path.write_text(json.dumps(given | {"url": f"http://127.0.0.1:{town.port}"}))
    run("node", script, path, town.directory / "browser.json")


class ArchivedTown(portal.Town):
    """An unpacked archive. Entering the context starts nothing."""

    def __init__(self, release: str) -> None:
        self.nodes = cluster.Cluster(0)
        self.directory = self.nodes.directory
        self.port, closed_port = cluster.free_ports(2)
        self.processes = {}
        with tarfile.open(archive_path(release)) as archive:
            archive.extractall(self.directory)
        self.expected = json.loads((self.directory / "expected.json").read_text())
        for number, (ports, roster) in enumerate(self.expected["nodes"], 1):
            cluster.wait_for_ports(ports)  # The ledger and the cluster files have these addresses.
            self.nodes.nodes.append(cluster.Node(number, self.directory, ports, roster))
        self.options = [*portal.PAGES, "--messages", str(self.directory / "messages.socket")]
        if "witness" in self.expected:
            unreachable = f"{self.expected['witness']} http://127.0.0.1:{closed_port}"
            self.options += witness_options(self.directory, unreachable)

    def __enter__(self) -> ArchivedTown:
        return self

    def start_town(self) -> None:
        self.set_clock(REOPENED_AT)
        self.start_keys()
        self.start_gateway()
