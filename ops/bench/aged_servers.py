# SPDX-License-Identifier: Apache-2.0
"""Measures the servers' work that grows with the ledger: starts, memory, disk space, a new node and restores."""
from __future__ import annotations

import json
import pathlib
import re
import secrets
import shutil
import statistics
import time

from aged_listings import print_queue
from aged_reads import choose_family, read_work_list
from country_site import NOON, TIMEOUT_S, Site, cluster, run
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


def replace_codes(site: Site) -> None:
    """Gives new codes to the tenth of the largest queue that has the lowest numbers."""
    rows = print_queue(site, choose_family(site)[1], "-o", "jsonl").splitlines()
    numbers = sorted(json.loads(row)["application"] for row in rows)[:len(rows) // 10]
    file = site.directory / "codes.jsonl"
    file.write_text("".join(json.dumps({"type": "secret", "application": number, "secret_hash": secrets.token_hex(32)})
                            + "\n" for number in numbers))
    site.kezek("administrator", "load", file)


def rewind(store: Store, ledger: pathlib.Path) -> Rows:
    with store.site(ledger) as site:
        site.resume_nodes()
        staff = site.add_staff()
        site.start_gateway()
        site.wait_for_checkpoint()
        node, last_index = site.nodes[1], site.metric("applied_index")
        replace_codes(site)
        site.stop("gateway")
        site.stop_nodes()
        for outdated in site.mirror, *site.directory.glob("*/kezek/known"):
            shutil.rmtree(outdated)
        best = node.directory.rename(site.directory / "best")
        for title, to in (("all days of work", NOON), ("only the new codes", last_index)):
            node.cluster_id = secrets.token_hex(16)
            shutil.rmtree(node.directory, ignore_errors=True)
            begun = time.monotonic()
            report = run(site.program("kezek"), "snapshot", "restore", best, "--to", to, "--data", node.directory,
                         "--cluster", node.roster, "--cluster-id", node.cluster_id, "-o", "json")
            elapsed_s = time.monotonic() - begun
            yield f"A restore that discards {title}", f"{elapsed_s:.2f} s"
        yield "Voided codes", f"{len(json.loads(report)['voided']):,}"

        begun = time.monotonic()
        site.resume_nodes()
        yield "Then the node, until it has signed a checkpoint", f"{time.monotonic() - begun:.2f} s"
        yield "Then the gateway, which fetches the ledger", f"{site.start_gateway():.2f} s"
        yield "Then the notifier, which does so too", f"{site.start_notifier():.2f} s"
        begun = time.monotonic()
        read_work_list(site, staff)
        yield "Then the whole work list", f"{(time.monotonic() - begun) * 1000:,.0f} ms"
