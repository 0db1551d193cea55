#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Repeatedly kills the leader under load, and prints for how long no write was acknowledged each time."""
from __future__ import annotations

import argparse
import json
import pathlib
import shutil
import sys
import tempfile
import time

import nodes
import hanging_disk  # after nodes, which extends the path

BEFORE_KILL = 1.5  # seconds of load
AFTER_KILL = 3.0
HANG = 8.0
RECOVERY = 4.0


def measure(build: pathlib.Path, directory: pathlib.Path, kills: int, *flags: str, hang: bool = False) -> dict:
    """One load over all kills; the killed node comes back each time. `kill_gaps_ms` has the longest gap after each."""
    seconds = int(kills * (BEFORE_KILL + (HANG if hang else AFTER_KILL) + RECOVERY))
    bench = nodes.Bench(build, directory, *flags)
    if hang:
        for node in bench.nodes:
            hanging_disk.prepare(node)
    with bench:
        load = bench.begin("failover", "--connections", "8", "--outstanding", "16", "--seconds", str(seconds))
        begun = time.monotonic() + 1.0  # the load's own warm-up
        killed_at = []
        for _ in range(kills):
            time.sleep(BEFORE_KILL)
            leader = bench.nodes.leader()
            killed_at.append((time.monotonic() - begun) * 1000)
            if hang:
                with hanging_disk.hanging(leader, "write"):
                    time.sleep(HANG)
            else:
                leader.kill()
                time.sleep(AFTER_KILL)
                leader.start()
            leader.wait_ready()
        result = nodes.finish(load)
    if any(at / 1000 + (HANG if hang else AFTER_KILL) > seconds for at in killed_at):
        sys.exit("the load ended before the last failover, because the nodes recovered slowly; use fewer --kills")
    gaps = result.get("gaps", [])
    result["kill_gaps_ms"] = [max((gap["ms"] for gap in gaps if abs(gap["at_ms"] - at) < 1000), default=0)
                              for at in killed_at]
    return result


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes.add_build_option(parser)
    parser.add_argument("--kills", type=int, default=5, metavar="N",
                        help="Number of times that the leader is killed with SIGKILL (default: %(default)s).")
    parser.add_argument("--election-timeout", default="300", metavar="MS",
                        help="Milliseconds without a leader after which the nodes begin an election (default: "
                             "%(default)s).")
    parser.add_argument("--heartbeat", default="50", metavar="MS",
                        help="Milliseconds between the leader's heartbeats (default: %(default)s).")
    parser.add_argument("--hang", action="store_true",
                        help="Make the leader's disk writes hang, instead of killing it.")
    options = parser.parse_args()
    directory = pathlib.Path(tempfile.mkdtemp(prefix="kezek-failover-"))
    try:
        result = measure(options.build, directory / "nodes", options.kills, "--election-timeout",
                         options.election_timeout, "--heartbeat", options.heartbeat, hang=options.hang)
    finally:
        shutil.rmtree(directory)
    print(json.dumps(result))
    return result["exit"]


if __name__ == "__main__":
    sys.exit(main())
