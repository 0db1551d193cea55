#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures a city's overview and demand in a gateway, and prints one JSON object for each measurement.

The city has a year of history, in a cluster that also has many villages. `cpu_ms` is the time of the gateway's main
thread, which holds on a busy machine too. `longest_other_ms` is the slowest of the requests that ran meanwhile.
"""
from __future__ import annotations

import argparse
import concurrent.futures
import json
import pathlib
import random
import re
import shutil
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests" / folder) for folder in ("client/gateway", "cluster", "statemachine/rules")]

import cluster  # noqa: E402
import nodes  # noqa: E402
import office  # noqa: E402
import portal  # noqa: E402
from model import stories  # noqa: E402
from model.amends import wish_fields  # noqa: E402

KINDERGARTENS = 420
YEARS = range(2021, 2027)
ENROLLED_SHARE = 0.8


def add_kindergartens(story: stories.Smooth, village_count: int) -> None:
    story.write("version", rules=5)
    for number in range(1, KINDERGARTENS + 1):
        groups = [{"name": f"Топ {year}", "birth_year": year, "capacity": 25} for year in YEARS]
        story.write("kindergarten", kindergarten=number, territory=1, name=f"№ {number} «Балапан»", open=True)
        story.write("details", territory=1, kindergarten=number,
                    content=json.dumps({"district": f"Аудан {number % 8}", "groups": groups}))
    for territory in range(2, village_count + 2):
        story.write("territory", territory=territory, name=f"Ауыл {territory}", utc_offset_minutes=300)
        story.write("kindergarten", kindergarten=1000 + territory, territory=territory, name="Бөбек", open=True)
        for _ in range(10):
            story.apply_for(territory=territory)


def make_city(child_count: int, village_count: int) -> stories.Smooth:
    """In each month, every kindergarten fills one place of every year, and `child_count` children wait at the end."""
    story, chance = stories.Smooth(), random.Random(1)
    numbers = range(1, KINDERGARTENS + 1)
    waiting: dict[int, list[int]] = {year: [] for year in YEARS}
    add_kindergartens(story, village_count)
    for month in range(1, 13):
        story.at(f"2027-{month:02}-01", "12:00")
        for year in YEARS:
            for _ in range(child_count // 12 // len(YEARS) + int(KINDERGARTENS * ENROLLED_SHARE) + 1):
                waiting[year].append(story.apply_for(birth_year=year))
                story.write("wish", application=waiting[year][-1], **wish_fields(chance.sample(numbers, 5)))
            for number in numbers:
                story.write("vacancy", kindergarten=number, birth_year=year, kind="ordinary", places=1)
        story.evening(f"2027-{month:02}-01")
        story.morning(f"2027-{month:02}-02")
        story.morning(f"2027-{month:02}-10")  # The places are now open to all.
        for year in YEARS:
            for number in numbers[:len(waiting[year])]:
                child = waiting[year].pop(0)
                story.write("claim", application=child, kindergarten=number)
                if number <= KINDERGARTENS * ENROLLED_SHARE:
                    story.write("enrol", application=child)
        story.morning(f"2027-{month:02}-25")  # The other referrals lapse.
    return story


def read_proc(town: portal.Town, name: str) -> str:
    return pathlib.Path(f"/proc/{town.processes['gateway'].pid}/{name}").read_text()


def memory_kib(town: portal.Town, name: str) -> int:
    return int(re.findall(rf"{name}:\s+(\d+) kB", read_proc(town, "status"))[0])


def fetch(town: portal.Town, path: str, headers: dict[str, str]) -> tuple[float, bytes]:
    """Returns the milliseconds until the whole response has arrived, and its body."""
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    begun = time.monotonic()
    with town.connect() as connection:
        connection.sendall(f"GET {path} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n{lines}\r\n".encode())
        head, _, body = connection.makefile("rb").read().partition(b"\r\n\r\n")
    assert head.startswith(b"HTTP/1.1 200"), body
    return (time.monotonic() - begun) * 1000, body


def measure(name: str, town: portal.Town, clerk: office.Member, path: str) -> None:
    headers = clerk.device.authorize("GET", path)
    pathlib.Path(f"/proc/{town.processes['gateway'].pid}/clear_refs").write_text("5")  # This resets VmHWM.
    resident, cpu_ns = memory_kib(town, "VmRSS"), int(read_proc(town, "schedstat").split()[0])
    others = [0.0]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        response = pool.submit(fetch, town, path, headers)
        while concurrent.futures.wait([response], timeout=0.002).not_done:
            others.append(fetch(town, "/livez", {})[0])
    elapsed_ms, body = response.result()
    cpu_ms = (int(read_proc(town, "schedstat").split()[0]) - cpu_ns) / 1e6
    print(json.dumps({"name": name, "waiting": json.loads(body).get("waiting", {}).get("count"),
                      "ms": round(elapsed_ms, 1), "cpu_ms": round(cpu_ms, 1), "longest_other_ms": round(max(others), 1),
                      "bytes": len(body), "peak_growth_kib": memory_kib(town, "VmHWM") - resident}), flush=True)


def restart_from_image(town: portal.Town, entry_count: int) -> None:
    """A gateway saves images too rarely for this ledger, so `kezek-audit follow` makes its directory."""
    mirror = town.directory / "copy"
    town.stop("gateway")
    shutil.rmtree(mirror)
    with subprocess.Popen([portal.AUDIT, "follow", "--data", mirror, "--endpoints", town.nodes.endpoints,
                           "--key", town.directory / "gateway/kezek/key", "--image-every", str(entry_count)],
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as follower:
        try:
            town.wait_for(lambda: list(mirror.glob("state/image-*")))
        finally:
            follower.terminate()
    town.start_gateway()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    nodes.add_build_option(parser)
    parser.add_argument("--children", type=int, default=100_000, metavar="N",
                        help="Number of children in the city (default: %(default)s).")
    parser.add_argument("--villages", type=int, default=2_000, metavar="N",
                        help="Number of other territories in the cluster (default: %(default)s).")
    options = parser.parse_args()
    portal.KEZEK, portal.AUDIT, portal.GATEWAY, cluster.PROGRAM = (
        str(options.build / "bin" / name) for name in ("kezek", "kezek-audit", "kezek-gateway", "kezekd"))
    story = make_city(options.children, options.villages)
    city = "/api/v1/territories/1"
    with portal.Town("2027-12-25T08:00:00+05:00", entries=story.entries) as town:
        clerk = office.Member(town, 10, "clerk", 0)
        measure("first", town, clerk, f"{city}/overview")
        town.kezek("kindergarten", "set", 1, "--territory", 1, "--name", "№ 1", "--open", "false")
        measure("after a change", town, clerk, f"{city}/overview")
        restart_from_image(town, len(story.entries))
        measure("after a start from an image", town, clerk, f"{city}/overview")
        if options.villages > 0:
            measure("village", town, clerk, "/api/v1/territories/2/overview")
        measure("first demand of the day", town, clerk, f"{city}/demand?birth_year={YEARS[0]}")
        measure("later demand", town, clerk, f"{city}/demand?birth_year={YEARS[0]}")


if __name__ == "__main__":
    main()
