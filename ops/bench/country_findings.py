# SPDX-License-Identifier: Apache-2.0
"""The measurement of country.py that compares the cost of `kezek-audit findings` with that of `verify`."""
from __future__ import annotations

import json
import pathlib
import statistics
import subprocess
import tempfile
import time
from typing import NamedTuple

from country_replay import children_cpu_seconds
from country_serving import Rows
from country_site import run
from country_store import Store

ROUNDS = 5


class Cost(NamedTuple):
    elapsed_s: float
    cpu_s: float
    memory_mb: float


def cost_of(*words: str | pathlib.Path) -> Cost:
    """Runs a program under GNU time, because the peak memory of a direct child would include that of this script."""
    with tempfile.NamedTemporaryFile() as size_kib:
        begun, cpu_before = time.monotonic(), children_cpu_seconds()
        subprocess.run(["time", "--format=%M", "--output", size_kib.name, *words], stdout=subprocess.DEVNULL,
                       stderr=subprocess.DEVNULL, check=True)
        return Cost(time.monotonic() - begun, children_cpu_seconds() - cpu_before, int(size_kib.read()) * 1024 / 1e6)


def median(costs: tuple[Cost, ...]) -> Cost:
    return Cost(*(statistics.median(values) for values in zip(*costs, strict=True)))


def measure(audit: pathlib.Path, name: str, ledger: pathlib.Path) -> Rows:
    listing = json.loads(run(audit, "findings", "--data", ledger, "-o", "json"))  # This also fills the page cache.
    rounds = [(cost_of(audit, "verify", "--data", ledger), cost_of(audit, "findings", "--data", ledger, "-o", "json"))
              for _ in range(ROUNDS)]
    verify, findings = map(median, zip(*rounds, strict=True))
    yield f"{name}: favours", f"{len(listing['favours']):,}"
    for command, cost in (("verify", verify), ("findings", findings)):
        yield (f"{name}: `{command}` (CPU time); peak memory",
               f"{cost.elapsed_s:.2f} s ({cost.cpu_s:.2f} s); {cost.memory_mb:,.0f} MB")
    yield (f"{name}: `findings` relative to `verify` (CPU time)",
           f"{findings.elapsed_s / verify.elapsed_s:.1f} ({findings.cpu_s / verify.cpu_s:.1f}) times")


def compare(store: Store, scale: float) -> Rows:
    audit = store.build / "bin/kezek-audit"
    yield from measure(audit, "The imported country", store.country(scale))
    yield from measure(audit, "After four weeks of work", store.working(scale))
