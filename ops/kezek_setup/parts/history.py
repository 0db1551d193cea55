# SPDX-License-Identifier: Apache-2.0
"""Facts that only the ledger's entries contain: the calendar's dates, and past and present members and actors.

The result of a scan is cached, so the next one reads only the new entries.
"""
import contextlib
import json
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from kezek_setup.base import files, network, paths, system
from kezek_setup.base.system import Failure
from kezek_setup.parts import cluster
from kezek_setup.parts.node import CLIENT_PORT

SCAN_STEP = 200_000
"""The number of entries after which a scan is cached, so that one that is interrupted has still made progress."""
ACTOR_FIELDS = ("index", "time", "actor", "number", "role", "territory", "kindergarten", "key_hash")


def client_address(member: cluster.Row) -> str:
    """The ledger has only the peer address of a node that a restore has made a member."""
    return member.get("client") or network.endpoint(network.host_of(member["peer"]), CLIENT_PORT)


@dataclass
class History:
    cluster_id: str
    index: int = 0
    highest_node_id: int = 0
    nodes: list[cluster.Row] = field(default_factory=list)  # The latest members, as a cluster file lists them.
    calendar: dict[str, bool] = field(default_factory=dict)  # For each date with an entry: is it a working day?
    local_calendar: dict[str, dict[str, bool]] = field(default_factory=dict)  # The same by date and territory.
    actors: list[list[Any]] = field(default_factory=list)  # The ACTOR_FIELDS of each accepted `actor` entry.

    def add(self, line: bytes) -> None:
        if b'calendar"' not in line and b'"membership"' not in line and b'"key_hash"' not in line:
            return
        entry = json.loads(line)
        if entry["type"] == "calendar" and entry["result"] == "ok":
            self.calendar[entry["date"]] = entry["working"]
        elif entry["type"] == "local_calendar" and entry.get("result") == "ok":
            self.local_calendar.setdefault(entry["date"], {})[str(entry["territory"])] = entry["working"]
        elif entry["type"] == "actor" and entry.get("result") == "ok":
            self.actors.append([entry[name] for name in ACTOR_FIELDS])
        elif entry["type"] == "membership":
            members = entry.get("members", [])
            self.cluster_id = entry.get("cluster", self.cluster_id)
            self.highest_node_id = max([self.highest_node_id, *(node["id"] for node in members)])
            self.nodes = [{"id": node["id"], "client": client_address(node), "key": node["key"]}
                          for node in members if node.get("key")]

    def read(self, *command: str | Path) -> None:
        """Adds the entries that a command prints as JSON Lines."""
        with system.start(*command) as process:
            assert process.stdout is not None and process.stderr is not None
            for line in process.stdout:
                self.add(line)
            if process.wait() != 0:
                raise Failure(f"cannot read the ledger:{system.last_lines(process.stderr.read().decode())}")


def of_copy(ledger: Path) -> History:
    history = History("")
    history.read("kezek-audit", "export", "--data", ledger)
    return history


def cached(cluster_id: str, latest_index: int) -> History:
    try:
        stored = json.loads(paths.HISTORY.read_bytes())
        history = History(local_calendar=stored.pop("local_calendar"), **stored)  # Older caches lack this field.
    except (FileNotFoundError, ValueError, TypeError, KeyError):
        return History(cluster_id)
    return history if history.cluster_id == cluster_id and history.index <= latest_index else History(cluster_id)


def scan(client: cluster.Cluster) -> History:
    latest = client.latest_index()
    history = cached(cluster.id_in(client.describe("never")), latest)
    while history.index < latest:
        last = min(latest, history.index + SCAN_STEP)
        history.read(*client.command, "watch", "--from", str(history.index + 1), "--to", str(last))
        history.index = last
        if paths.SETUP.exists():
            with contextlib.suppress(OSError):  # The disk may be full, or the upkeep may be writing the cache too.
                files.write(paths.HISTORY, json.dumps(vars(history)).encode())
    return history
