# SPDX-License-Identifier: Apache-2.0
"""Measures the servers' work that grows with the ledger: starts, memory, disk space, a new node and a restore."""
from __future__ import annotations

import pathlib
import re
import secrets
import shutil
import statistics
import time

from country_site import TIMEOUT_S, cluster, run
from country_store import Store
from table import Rows

RESTARTS = 3
NEW_NODE = 4
"""The generated ledgers have used the lower IDs."""


def memory(pid: int) -> str:
    """Returns a process's resident memory without mapped files, whose pages the kernel can reclaim."""
    [size_kib] = re.findall(r"RssAnon:\s+(\d+) kB", pathlib.Path(f"/proc/{pid}/status").read_text())
    return f"{int(size_kib) * 1024 / 1e6:,.0f}"


def disk(directory: pathlib.Path) -> str:
    return f"{int(run('du', '--summarize', '--block-size=1', directory).split()[0]) / 1e6:,.0f}"


def resources(store: Store, ledger: pathlib.Path) -> Rows:
    with store.site(ledger) as site:
        site.resume_nodes()
        yield "Entries", f"{site.metric('applied_index'):,}"
        yield "Waiting children", f"{site.metric('applications_waiting'):,}"
        yield "A gateway's first start", f"{site.start_gateway():.2f} s"
        node = site.nodes[1]
        assert node.process is not None
        yield "Memory of node; gateway", f"{memory(node.process.pid)}; {memory(site.gateway.pid)} MB"
        site.stop("gateway")
        site.stop_nodes()
        yield "Disk space of node; gateway", f"{disk(node.directory)}; {disk(site.mirror)} MB"


def restarts(store: Store, ledger: pathlib.Path) -> Rows:
    with store.site(ledger) as site:
        site.resume_nodes()
        for name, start in (("gateway", site.start_gateway), ("notifier", site.start_notifier)):
            times_s = []
            for _ in range(1 + RESTARTS):
                times_s.append(start())
                site.stop(name)
            yield f"The {name}'s restart, median of {RESTARTS}", f"{statistics.median(times_s[1:]):.3f} s"


def recovery(store: Store, ledger: pathlib.Path) -> Rows:
    with store.site(ledger) as site:
        node = site.nodes[1]
        node.cluster_id = secrets.token_hex(16)
        shutil.rmtree(node.directory)
        begun = time.monotonic()
        run(site.program("kezek"), "snapshot", "restore", ledger, "--data", node.directory,
            "--cluster", node.roster, "--cluster-id", node.cluster_id)
        site.resume_nodes()
        yield "A restore, until the node has signed a checkpoint", f"{time.monotonic() - begun:.2f} s"

        last_index, joiner = site.metric("applied_index"), site.nodes.joiner(NEW_NODE)
        joiner.cluster_id = node.cluster_id
        joiner.start(*site.clock).wait_live()
        begun = time.monotonic()
        site.kezek("operator", "member", "add", f"{NEW_NODE}={joiner.host}:{joiner.peer}",
                   "--client", joiner.endpoint)
        cluster.wait_for(lambda: joiner.metrics()["kezek_applied_index"] >= last_index, TIMEOUT_S, "the new node")
        yield "A new node, until it has applied all entries", f"{time.monotonic() - begun:.2f} s"
