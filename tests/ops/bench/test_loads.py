#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Each load of kezek-bench does its work on three nodes, and finds it in their ledgers afterwards.

test_loads.py BUILD
"""
import os
import pathlib
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "ops" / "bench"))

import nodes  # noqa: E402

BRIEFLY = ("--seconds", "1", "--warmup-ms", "100")
LOADS = {
    "append": BRIEFLY,
    "mix": BRIEFLY,
    "position": (*BRIEFLY, "--fill", "1000"),
    "rush": ("--families", "2000", "--places", "130", "--kindergartens", "7"),
}


def main(build: pathlib.Path) -> int:
    failed = []
    for name, options in LOADS.items():
        with tempfile.TemporaryDirectory() as directory, \
                nodes.Bench(build, pathlib.Path(directory) / "nodes") as bench:
            os.environ["XDG_CONFIG_HOME"] = directory  # for the client's key
            result = bench.run(name, *options)
        print(name, result)
        if result["exit"] != 0:
            failed.append(name)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1])))
