# SPDX-License-Identifier: Apache-2.0
"""The measurement `import` of gateway.py. It runs tests/acceptance/city.js, and collects the times of its stages."""
from __future__ import annotations

import argparse
import collections
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
from collections.abc import Iterator

STORY = pathlib.Path(__file__).resolve().parents[2] / "tests/acceptance/city.js"
FILES = {"KEZEK": "bin/kezek", "KEZEKD": "bin/kezekd", "KEZEK_GATEWAY": "bin/kezek-gateway",
         "KEZEK_AUDIT": "bin/kezek-audit", "KEZEK_PAGES": "portal"}


def run_story(build: pathlib.Path, options: argparse.Namespace) -> dict[str, float]:
    """Returns the seconds of each stage."""
    environment = {"CHROMIUM": shutil.which("chromium-headless-shell") or "/usr/bin/chromium", **os.environ,
                   "KEZEK_CHILDREN": str(options.register), "KEZEK_ROUND_TRIP_MS": str(options.round_trip)}
    environment |= {name: str(build.resolve() / path) for name, path in FILES.items()}
    done = subprocess.run(["node", STORY], env=environment, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"the import failed with the build {build}:\n{done.stdout}")
    return {stage: float(seconds) for stage, seconds in re.findall(r"^(.+): ([\d.]+) s$", done.stdout, re.MULTILINE)}


def measure(options: argparse.Namespace) -> Iterator[dict[str, object]]:
    """Runs the builds in turn, and yields the figures of each stage and build."""
    builds = [build for build in (options.baseline, options.build) if build]
    times: dict[tuple[str, pathlib.Path], list[float]] = collections.defaultdict(list)
    for build in builds * options.rounds:
        for stage, seconds in run_story(build, options).items():
            times[stage, build].append(seconds)
    for (stage, build), runs in times.items():
        yield {"stage": stage, "build": str(build), "round_trip_ms": options.round_trip, "rounds": len(runs),
               "median_s": statistics.median(runs), "min_s": min(runs), "max_s": max(runs)}
