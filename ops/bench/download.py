#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures `kezek-audit fetch`, and the latency of families with and without it. Prints one JSON object per phase.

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
from collections.abc import Callable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests" / folder) for folder in ("client/gateway", "cluster", "statemachine/rules")]

import cluster  # noqa: E402
import nginx  # noqa: E402
import nodes  # noqa: E402
import portal  # noqa: E402
from model import stories  # noqa: E402
from model.amends import wish_fields  # noqa: E402

REQUESTS_PER_S = 50
IDLE_S = 20
APPLICATION_EVERY = 20
"""Each entry of the ledger whose index is a multiple of this is an application."""
APPLICATIONS_READ = 500
QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}


def generate_entries(count: int) -> Iterator[dict[str, object]]:
    story = stories.Smooth()
    story.write("version", rules=5)
    latest = story.apply_for()
    story.write("wish", application=latest, **wish_fields([1]))
    application, wish = story.entries[-2:]
    yield from story.entries
    for index in range(len(story.entries) + 1, count + 1):
        common = {"index": index, "time": wish["time"], "request": f"ff{index:030x}"}
        if index % APPLICATION_EVERY == 0:
            latest = index
            yield application | common | {"child": f"ff{index:030x}"}
        else:
            yield wish | common | {"application": latest}


class Families:
    def __init__(self, port: int, certificate: pathlib.Path) -> None:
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
            application = (1 + number % APPLICATIONS_READ) * APPLICATION_EVERY
            self.connection.request("GET", f"/api/v1/applications/{application}")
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


def run_phases(town: portal.Town) -> None:
    town.kezek("actor", "add", "--role", "auditor", "--key-hash", town.kezek("key", "show", who="auditor").strip())
    _, port = nginx.start(town)
    families = Families(port, nginx.certificate(town))
    out = town.directory / "town.ledger"
    for name, url in ("through nginx", f"https://127.0.0.1:{port}"), ("without nginx", f"http://127.0.0.1:{town.port}"):
        print(json.dumps({"name": "no download", **families.measure(lambda seconds: seconds >= IDLE_S)}), flush=True)
        with subprocess.Popen([portal.AUDIT, "fetch", "--from", url, "--out", out, "--ca-file", nginx.certificate(town),
                               "--key", town.directory / "auditor/kezek/key"], stdout=subprocess.DEVNULL) as fetch:
            figures = families.measure(lambda _: fetch.poll() is not None)
        if fetch.returncode != 0:
            sys.exit("the download failed")
        print(json.dumps({"name": f"download {name}", **figures, "bytes": out.stat().st_size}), flush=True)
        out.unlink()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    nodes.add_build_option(parser)
    parser.add_argument("--entries", type=int, default=2_000_000, metavar="N",
                        help="Number of entries in the ledger that is downloaded (default: %(default)s).")
    options = parser.parse_args()
    if options.entries < APPLICATIONS_READ * APPLICATION_EVERY:
        parser.error(f"--entries must be at least {APPLICATIONS_READ * APPLICATION_EVERY}")
    portal.KEZEK, portal.AUDIT, portal.GATEWAY, cluster.PROGRAM = (
        str(options.build / "bin" / name) for name in ("kezek", "kezek-audit", "kezek-gateway", "kezekd"))
    with portal.Town("2026-11-24T10:00:00+05:00", 1, 1, "--applications-an-hour", "10000",
                     entries=generate_entries(options.entries)) as town:
        run_phases(town)


if __name__ == "__main__":
    main()
