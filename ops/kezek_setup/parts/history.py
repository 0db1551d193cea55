# SPDX-License-Identifier: Apache-2.0
"""Facts that only the ledger's entries contain: the dates in the calendar, and the node IDs that were ever used.

The result of a scan is cached, so the next one reads only the new entries.
"""
import dataclasses
import json
from dataclasses import dataclass, field

from kezek_setup.base import files, paths, system
from kezek_setup.base.system import Failure
from kezek_setup.parts import cluster


@dataclass
class History:
    cluster_id: str
    index: int = 0
    highest_node_id: int = 0
    calendar: dict[str, bool] = field(default_factory=dict)  # For each date with an entry: is it a working day?

    def add(self, line: bytes) -> None:
        if b'"calendar"' not in line and b'"membership"' not in line:
            return
        entry = json.loads(line)
        if entry["type"] == "calendar" and entry["result"] == "ok":
            self.calendar[entry["date"]] = entry["working"]
        elif entry["type"] == "membership":
            self.highest_node_id = max([self.highest_node_id, *(node["id"] for node in entry.get("members", []))])


def cached(cluster_id: str, latest_index: int) -> History:
    try:
        history = History(**json.loads(paths.HISTORY.read_bytes()))
    except (FileNotFoundError, ValueError, TypeError):
        return History(cluster_id)
    return history if history.cluster_id == cluster_id and history.index <= latest_index else History(cluster_id)


def scan(client: cluster.Cluster) -> History:
    latest = client.latest_index()
    history = cached(cluster.id_in(client.run("cluster", "describe")), latest)
    if history.index == latest:
        return history
    with system.start(*client.command, "watch", "--from", str(history.index + 1), "--to", str(latest)) as watch:
        assert watch.stdout is not None and watch.stderr is not None
        for line in watch.stdout:
            history.add(line)
        if watch.wait() != 0:
            raise Failure(f"cannot read the ledger:{system.last_lines(watch.stderr.read().decode(errors='replace'))}")
    history.index = latest
    if paths.SETUP.exists():
        files.write(paths.HISTORY, json.dumps(dataclasses.asdict(history)).encode())
    return history
