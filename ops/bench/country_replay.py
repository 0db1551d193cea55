# SPDX-License-Identifier: Apache-2.0
"""The measurements of country.py that grow with the ledger: `verify`, a gateway's first start, memory and disk space.

Each of the last three functions yields the rows for one ledger, in the form of those in country_serving.py.
"""
from __future__ import annotations

import datetime
import json
import pathlib
import re
import resource
import subprocess
import time

from country_serving import Rows
from country_site import cpu_seconds, run
from country_store import Store


def children_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def memory(pid: int) -> str:
    """Returns a process's resident memory without mapped files, whose pages the kernel can reclaim."""
    [size_kib] = re.findall(r"RssAnon:\s+(\d+) kB", pathlib.Path(f"/proc/{pid}/status").read_text())
    return f"{int(size_kib) * 1024 / 1e6:,.0f}"


def disk(directory: pathlib.Path) -> str:
    return f"{int(run('du', '--summarize', '--block-size=1', directory).split()[0]) / 1e6:,.0f}"


def count_checkpoints(store: Store, ledger: pathlib.Path) -> int:
    """Counts the checkpoints that have positions. A node that cannot keep up with a fast clock writes fewer."""
    command = [str(store.build / "bin/kezek-audit"), "export", "--data", str(ledger)]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as export:
        count = subprocess.run(["grep", "-cE", '"queues": ?[1-9]'], stdin=export.stdout, stdout=subprocess.PIPE).stdout
    if export.returncode != 0:
        raise RuntimeError(f"kezek-audit export of {ledger} exited with {export.returncode}")
    return int(count)


def measure(store: Store, name: str, ledger: pathlib.Path) -> Rows:
    status = json.loads(run(store.build / "bin/kezek", "snapshot", "status", ledger, "-o", "json"))
    last_time = datetime.datetime.fromtimestamp(status["time"] / 1000, datetime.timezone.utc)
    with store.site(ledger) as site:  # Copying also brings the ledger into the page cache.
        begun, cpu_before = time.monotonic(), children_cpu_seconds()
        run(site.program("kezek-audit"), "verify", "--data", ledger)
        verify_s, verify_cpu_s = time.monotonic() - begun, children_cpu_seconds() - cpu_before
        site.start_nodes(last_time.isoformat(timespec="milliseconds"))
        site.wait_for_checkpoint()
        yield f"{name}: entries", f"{site.metric('applied_index'):,}"
        yield f"{name}: waiting children", f"{site.metric('applications_waiting'):,}"
        yield f"{name}: `verify` (CPU time)", f"{verify_s:.2f} s ({verify_cpu_s:.2f} s)"
        start_s = site.start_gateway()
        yield f"{name}: a gateway's first start (CPU time)", f"{start_s:.2f} s ({cpu_seconds(site.gateway.pid):.2f} s)"
        yield f"{name}: that start relative to `verify`", f"{start_s / verify_s:.1f} times"
        node = site.nodes[1]
        assert node.process is not None
        yield f"{name}: memory of node; gateway", f"{memory(node.process.pid)}; {memory(site.gateway.pid)} MB"
        site.stop_gateway()
        site.stop_nodes()
        yield f"{name}: disk space of node; gateway", f"{disk(node.directory)}; {disk(site.mirror)} MB"


def imported(store: Store, scale: float) -> Rows:
    return measure(store, "The imported country", store.country(scale))


def idle_year(store: Store, scale: float) -> Rows:
    name, ledger = "After a year without activity", store.idle_years([scale])[0]
    yield f"{name}: checkpoints with positions (two a day)", str(count_checkpoints(store, ledger))
    yield from measure(store, name, ledger)


def large(store: Store, scale: float) -> Rows:
    return measure(store, "With many more applications", store.large(scale))
