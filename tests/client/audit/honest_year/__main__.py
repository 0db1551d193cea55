# SPDX-License-Identifier: Apache-2.0
"""Writes the ledger of a town's year for `kezek-audit import`, and the list of the abuses in it."""

import argparse
import json
import pathlib

from . import generate

ROOT = pathlib.Path(__file__).resolve().parents[4]


def main():
    parser = argparse.ArgumentParser(prog="python3 -m honest_year", description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--honest", action="store_true", help="plant no abuses")
    parser.add_argument("--out", type=pathlib.Path, required=True, help="file for the ledger, as JSON Lines")
    parser.add_argument("--abuses", type=pathlib.Path, help="file for the list of abuses, as JSON")
    parser.add_argument("--leader", type=pathlib.Path, default=ROOT / "build/debug/bin/kz_leader",
                        help="path of kz_leader (default: in the debug build)")
    arguments = parser.parse_args()
    if not arguments.leader.is_file():
        parser.error(f"{arguments.leader} does not exist; build the target kz_leader, or give its path with --leader")

    year = generate(arguments.leader.resolve(), arguments.seed, honest=arguments.honest)
    try:
        arguments.out.write_text(year.ledger, encoding="utf-8")
        if arguments.abuses:
            arguments.abuses.write_text(json.dumps(year.abuses, indent=2) + "\n", encoding="utf-8")
    except OSError as error:
        parser.error(f"cannot write {error.filename}: {error.strerror}")


main()
