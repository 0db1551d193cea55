#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures how the CPU time of `kezek-audit findings` and `report` grows with a queue, and prints JSON lines.

For 100 days, families join one queue, and one in seven proves a privilege. Half as many others take an open place.
In the shape `wishes`, those who wait wish for three full kindergartens, and the others get their places by grants. In
the shape `claims`, the others claim their places. Each time is the median of five runs, in seconds.
"""
from __future__ import annotations

import argparse
import datetime
import json
import pathlib
import random
import resource
import statistics
import subprocess
import tempfile
import typing

ROOT = pathlib.Path(__file__).resolve().parents[2]
DAYS = 100
RUNS = 5
PLACES = 200  # of each kindergarten that has any
QUEUE = {"birth_year": 2022, "kind": "ordinary"}
WISHES = ("first", "second", "third", "fourth", "fifth")


class Ledger:
    """Writes the entries of territory 1, in UTC, for `kezek-audit import`, which checks their results."""

    def __init__(self, file: typing.TextIO) -> None:
        self.file = file
        self.index = 0
        self.date = datetime.date(2026, 1, 5)
        self.set_hour(9)

    def set_hour(self, hour: int) -> None:
        self.time_ms = ((self.date - datetime.date(1970, 1, 1)).days * 24 + hour) * 3_600_000

    def add(self, type_: str, **fields: object) -> int:
        self.index += 1
        print(json.dumps({"index": self.index, "time": self.time_ms, "type": type_, **fields, "result": "ok"}),
              file=self.file)
        return self.index

    def wish(self, application: int, kindergartens: list[int]) -> None:
        self.add("wish", application=application, **dict.fromkeys(WISHES, 0) | dict(zip(WISHES, kindergartens)))

    def pass_night(self) -> None:
        self.set_hour(18)
        self.add("publish", territory=1, date=str(self.date))
        self.date += datetime.timedelta(1)
        self.set_hour(7)
        self.add("morning", territory=1, date=str(self.date))
        self.set_hour(9)


def write_town(ledger: Ledger, children: int, by_wishes: bool) -> None:
    draw = random.Random(1)
    half = children // PLACES
    ledger.add("membership", members=[])
    ledger.add("version", rules=8)
    ledger.add("territory", territory=1, name="Town", utc_offset_minutes=0)
    ledger.add("policy", territory=1, evening="18:00", morning="07:00", first_priority=1, general=3, access_days=3,
               access_unit="working", referral_days=5, stop_list_days=0, unused_limit=3, register_closed=False,
               by_wishes=by_wishes)
    for kindergarten in range(1, 2 * half + 1):
        ledger.add("kindergarten", kindergarten=kindergarten, territory=1, name=str(kindergarten), open=True)
        if kindergarten > half:
            ledger.add("vacancy", kindergarten=kindergarten, places=PLACES, **QUEUE)

    arrivals_per_day = children * 3 // 2 // DAYS
    for child in range(DAYS * arrivals_per_day):
        if child % arrivals_per_day == 0:
            ledger.pass_night()
        ledger.time_ms += 8 * 3_600_000 // arrivals_per_day
        number = ledger.add("application", territory=1, category="general", evidence="00" * 16,
                            child=f"{child + 1:032x}", secret_hash="11" * 32, **QUEUE)
        if child % 3 == 2:
            kindergarten = half + 1 + child // 3 % half
            if by_wishes:
                ledger.wish(number, [kindergarten])
                ledger.add("grant", application=number, bulletin=0)
            else:
                ledger.add("claim", application=number, kindergarten=kindergarten)
            ledger.add("enrol", application=number)
            continue
        if by_wishes:
            ledger.wish(number, draw.sample(range(1, half + 1), 3))
        if child % 7 == 0:
            ledger.add("reclassify", application=number, category="first_priority", evidence="ab" * 16)


def cpu_seconds(*command: object) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(list(map(str, command)), stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode != 0:
        raise SystemExit(f"{command[1]} exited with {done.returncode}: {done.stderr}")
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def measure(audit: pathlib.Path, shape: str, children: int) -> dict[str, object]:
    with tempfile.TemporaryDirectory(prefix="kezek-findings-") as name:
        folder = pathlib.Path(name)
        with (folder / "lines").open("w") as file:
            ledger = Ledger(file)
            write_town(ledger, children, shape == "wishes")
        cpu_seconds(audit, "import", "--from", folder / "lines", "--data", folder / "data")
        result: dict[str, object] = {"shape": shape, "children": children, "entries": ledger.index}
        for command, *options in (["verify"], ["findings"], ["report", "--out", f"{folder}/report.html"]):
            times = [cpu_seconds(audit, command, "--data", folder / "data", *options) for _ in range(RUNS)]
            result[command] = round(statistics.median(times), 3)
        return result


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build/release",
                        help="Build directory that has bin/kezek-audit (default: build/release).")
    parser.add_argument("--children", type=int, nargs="+", default=[3000, 30000],
                        help="Numbers of children that wait in the end (default: 3000 30000).")
    arguments = parser.parse_args()
    if min(arguments.children) < 3 * PLACES:
        parser.error(f"--children must be at least {3 * PLACES}, not {min(arguments.children)}")
    for shape in ("wishes", "claims"):
        for children in arguments.children:
            print(json.dumps(measure(arguments.build / "bin/kezek-audit", shape, children)), flush=True)


if __name__ == "__main__":
    main()
