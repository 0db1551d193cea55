#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What kezek-bench says to wrong command lines, and the last line of a small run.

test_usage.py KEZEK-BENCH
"""
import json
import subprocess
import sys
import tempfile

WRONG = {
    (): "usage: kezek-bench",
    ("fly",): 'unknown benchmark "fly"',
    ("append",): "--endpoints is missing",
    ("append", "--endpoints", "h:1", "--outstanding", "0"): '--outstanding must be a number from 1 to 100000, not "0"',
    ("append", "--endpoints", "h:1", "--outstanding", "100001"): 'from 1 to 100000, not "100001"',
    ("append", "--endpoints", "h:1", "--outstanding", "-1"): 'from 1 to 100000, not "-1"',
    ("append", "--endpoints", "h:1", "--outstanding", "7x"): 'from 1 to 100000, not "7x"',
    ("append", "--endpoints", "h:1", "--seconds"): "--seconds needs a value",
    ("append", "--endpoints", "h:1", "--endpoints", "h:2"): "--endpoints is given twice",
    ("append", "--waiting", "1000"): 'unknown option "--waiting"',
    ("machine", "seed", "1"): 'unexpected argument "seed"',
    ("replay",): "--data is missing",
    ("probe", "--endpoints", "h:1", "--rate", "0"): '--rate must be a number from 1 to 10000, not "0"',
    ("append", "--endpoints", "h:1", "--rate", "1"): 'unknown option "--rate"',
}


def run(program: str, *words: str) -> subprocess.CompletedProcess:
    return subprocess.run([program, *words], capture_output=True, text=True, timeout=60)


def main(program: str) -> int:
    faults = []
    for words, sentence in WRONG.items():
        said = run(program, *words)
        if said.returncode != 2 or sentence not in said.stderr:
            faults.append(f"{' '.join(words)}: exit {said.returncode}, {said.stderr!r}")
    with tempfile.TemporaryDirectory() as empty:
        said = run(program, "replay", "--data", empty)
        if said.returncode != 1 or not said.stderr.startswith("kezek-bench: "):
            faults.append(f"an empty directory: exit {said.returncode}, {said.stderr!r}")
    said = run(program, "machine", "--waiting", "1000", "--entries", "5000")
    figures = json.loads(said.stdout.splitlines()[-1])
    if figures["entries"] < 5000 or figures["entries_per_second"] <= 0 or figures["refused"] > 50:
        faults.append(f"machine: {said.stdout}")
    said = run(program, "year", "--towns", "1")
    rows = {(row["families"], row["way"]): row for row in json.loads(said.stdout.splitlines()[-1])["rows"]}
    for (families, way), row in rows.items():
        leaflet = rows[families, "leaflet"]
        if way == "wishes" and (row["envious"] > 0 or row["first_wait_days"] >= leaflet["first_wait_days"]):
            faults.append(f"year, {families}: {row} after {leaflet}")
    if len(rows) != 6 or rows["all tell wishes", "wishes"]["places_empty"] != 0:
        faults.append(f"year: {said.stdout}")
    said = run(program, "morning")
    if json.loads(said.stdout.splitlines()[-1])["calls"] != 24_297:
        faults.append(f"morning: {said.stdout}")
    said = run(program, "transfers", "--movers", "200", "--kindergartens", "10")
    if not 60 <= json.loads(said.stdout.splitlines()[-1])["transfers"] <= 100:
        faults.append(f"transfers: {said.stdout}")
    said = run(program, "append", "--help")
    if said.returncode != 0 or "--connections" not in said.stdout:
        faults.append(f"append --help: exit {said.returncode}, {said.stderr!r}")
    with open("/dev/full", "w") as full:
        done = subprocess.run([program, "--help"], stdout=full, stderr=subprocess.PIPE, text=True, timeout=60)
        if done.returncode != 1 or "kezek-bench: cannot write to standard output" not in done.stderr:
            faults.append(f"--help to a full disk: exit {done.returncode}, {done.stderr!r}")
    print("\n".join(faults) or f"{len(WRONG) + 6} command lines")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
