#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the latency of families while an auditor downloads a city's year. Prints one JSON object per phase.

The auditor and the families share one address, and use HTTPS through nginx. The families' requests are due at a fixed
rate, and a latency counts from that time. Every tenth request submits an application, and the others read a position.
"""
from __future__ import annotations

import argparse
import http.client
import itertools
import json
import pathlib
import secrets
import ssl
import statistics
import subprocess
import sys
import time
from collections.abc import Callable

import nodes
from country_site import Site, nginx, portal
from country_store import AGES, Store, add_ledgers_option

REQUESTS_PER_S = 50
IDLE_S = 20
APPLICATIONS_READ = 500
QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}


class Families:
    def __init__(self, port: int, certificate: pathlib.Path, applications: list[int]) -> None:
        self.applications = itertools.cycle(applications)
        context = ssl.create_default_context(cafile=certificate)
        self.connection = http.client.HTTPSConnection("127.0.0.1", port, context=context)
        self.numbers = itertools.count()

    def send(self) -> str:
        """Makes the next request, and returns its kind."""
        number = next(self.numbers)
        if number % 10 == 0:
            body = json.dumps(QUEUE | {"iin": portal.iin(number // 10), "secret_hash": portal.Code().hash})
            self.connection.request("POST", "/api/v1/applications", body, {"Idempotency-Key": secrets.token_hex(16)})
        else:
            self.connection.request("GET", f"/api/v1/applications/{next(self.applications)}")
        response = self.connection.getresponse()
        text = response.read()
        if response.status >= 300:
            sys.exit(f"a family was refused with status {response.status}: {text.decode()}")
        return "write" if response.status == 201 else "read"

    def measure(self, is_over: Callable[[float], bool]) -> dict[str, float]:
        """Sends requests for at least a second, and until IS_OVER returns true for the elapsed seconds."""
        latencies_ms: dict[str, list[float]] = {"read": [], "write": []}
        begun = due = time.monotonic()
        while due - begun < 1 or not is_over(due - begun):
            due += 1 / REQUESTS_PER_S
            time.sleep(max(0, due - time.monotonic()))
            kind = self.send()
            latencies_ms[kind].append((time.monotonic() - due) * 1000)
        figures = {"seconds": round(time.monotonic() - begun, 1)}
        for kind, samples in latencies_ms.items():
            percentiles = statistics.quantiles(samples, n=100, method="inclusive")
            figures |= {f"{kind}_p{rank}_ms": round(percentiles[rank - 1], 1) for rank in (50, 99)}
        return figures


def run_phases(town: Site) -> None:
    rows = json.loads(town.get(f"/api/v1/queues/1/2025/ordinary?limit={APPLICATIONS_READ}")[1])["rows"]
    _, port = nginx.start(town)
    families = Families(port, nginx.certificate(town), [row["application"] for row in rows])
    out = town.directory / "town.ledger"
    for name, url in ("through nginx", f"https://127.0.0.1:{port}"), ("without nginx", f"http://127.0.0.1:{town.port}"):
        print(json.dumps({"name": "no download", **families.measure(lambda seconds: seconds >= IDLE_S)}), flush=True)
        with subprocess.Popen([town.program("kezek-audit"), "fetch", "--from", url, "--out", out,
                               "--ca-file", nginx.certificate(town),
                               "--key", town.directory / "auditor/kezek/key"], stdout=subprocess.DEVNULL) as fetch:
            figures = families.measure(lambda _: fetch.poll() is not None)
        if fetch.returncode != 0:
            sys.exit("the download failed")
        print(json.dumps({"name": f"download {name}", **figures, "bytes": out.stat().st_size}), flush=True)
        out.unlink()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    nodes.add_build_option(parser)
    add_ledgers_option(parser)
    options = parser.parse_args()
    store = Store(options.build, options.ledgers)
    with store.site(store.town(AGES["city-1y"])) as town:
        town.resume_nodes()
        town.start_gateway()
        run_phases(town)


if __name__ == "__main__":
    main()
