#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Generates the wishes of the demonstration's families, for `kezek load`.

All of this is assumed: half of the families list five kindergartens, and nobody lists the newest ones, at the edge of
the city.
"""
from __future__ import annotations

import argparse
import collections.abc
import json
import random

import city

WISHED = range(1, 361)
"""Of the city's 420 kindergartens."""
TELLING_SHARE = 0.5
ORDER = ("first", "second", "third", "fourth", "fifth")


def applications(seed: int, answers: str) -> list[int]:
    """Returns: their numbers. In the register they stand behind the frame, and the ledger keeps its order."""
    with open(answers, encoding="utf-8") as file:
        indexes = sorted(answer["index"] for answer in map(json.loads, file))
    return indexes[sum(1 for _ in city.City(seed).frame()):]


def wishes(seed: int, answers: str) -> collections.abc.Iterator[dict]:
    draw = random.Random(f"wishes {seed}")
    for application in applications(seed, answers):
        if draw.random() < TELLING_SHARE:
            yield {"request": draw.randbytes(16).hex(), "type": "wish", "application": application,
                   **dict(zip(ORDER, draw.sample(WISHED, len(ORDER))))}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--seed", type=int, default=1, help="seed that was given to city.py (default: 1)")
    parser.add_argument("--answers", required=True,
                        help="output of `kezek load -o jsonl` for the register, which has the applications' numbers")
    parser.add_argument("--wishes", required=True, help="output file for the wishes")
    arguments = parser.parse_args()
    city.write(arguments.wishes, wishes(arguments.seed, arguments.answers))


if __name__ == "__main__":
    main()
