#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs kz_check_changes on seeded histories and on the rules' examples: test_entry_changes.py KZ_CHECK_CHANGES SEEDS

It also fails unless they reach every version of the rules, change every column, and have every special kind of item.
"""
import collections
import json
import pathlib
import re
import subprocess
import sys

RULES = pathlib.Path(__file__).resolve().parents[3] / "statemachine/rules"
sys.path.insert(0, str(RULES))

from model.histories import generate  # noqa: E402


def ledgers(seed_count):
    for path in sorted(RULES.glob("examples/*/ledger-*.jsonl")):
        yield path, path.read_text()
    second = (RULES / "examples/version-2/ledger-21.jsonl").read_text()
    yield "version 3, which has the queue's rules of version 2", re.sub(r'"rules": ?2', '"rules":3', second)
    for seed in range(1, seed_count + 1):
        for form in {}, {"transfers": True}, {"renewals": True}, {"twins": True}, {"protection": True}:
            entries = generate(seed, 600, seed % 2 == 1, **form)
            yield f"seed {seed} {form}", "".join(json.dumps(entry) + "\n" for entry in entries)


def main(program, seed_count):
    totals = collections.Counter()
    for name, lines in ledgers(int(seed_count)):
        done = subprocess.run([program], input=lines, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            return f"{name}: {done.stdout}{done.stderr}"
        for line in done.stdout.splitlines():
            totals.update(json.loads(line))
    print(dict(totals))
    versions = sorted(int(name.split()[1]) for name in totals if name.startswith("rules "))
    is_rich = all(totals.values()) and versions == list(range(1, len(versions) + 1))
    return 0 if is_rich else "the histories do not reach every case"


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
