# SPDX-License-Identifier: Apache-2.0
"""The interface of the systems that ops/bench/compare measures, and the code that they share."""
from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from typing import Any, NamedTuple, Self

TERRITORIES = 16
WARM_UP_S = 1
GO_ENVIRONMENT = os.environ | {"GOGC": "400"}
"""The servers that are written in Go use more memory, and less time for collecting garbage."""


class Shape(NamedTuple):
    connections: int
    in_flight: int
    """The number of requests in flight on each connection."""


@dataclasses.dataclass(frozen=True)
class Result:
    """What the clients saw in one run."""

    per_second: float
    p50_ms: float
    p99_ms: float


class System(contextlib.ExitStack):
    """Three servers on loopback. Each `with` block starts them without data, runs one load, and stops them."""

    version = ""
    """The version that the running servers have reported."""

    def __init__(self, tools: pathlib.Path, directory: pathlib.Path) -> None:
        """The system's programs are in `tools`. Its files go into `directory`, which the caller deletes."""
        super().__init__()
        self.tools, self.directory = tools, directory
        directory.mkdir(parents=True, exist_ok=True)

    def __enter__(self) -> Self:
        try:
            self.start()
        except BaseException:
            self.close()
            raise
        return self

    def start(self) -> None:
        """Returns when the servers accept writes, and sets `version`."""
        raise NotImplementedError

    def write(self, shape: Shape, seconds: int) -> Result:
        """Measures writes that two servers have synced. Raises RuntimeError if an acknowledged one is not stored."""
        raise NotImplementedError

    def position(self, shape: Shape, seconds: int, children: int) -> Result:
        """Measures queries for a random child's position. Only Kezek and PostgreSQL have them."""
        raise NotImplementedError

    def make_directory(self) -> pathlib.Path:
        return pathlib.Path(tempfile.mkdtemp(dir=self.directory))

    def spawn(self, command: Sequence[object], log: pathlib.Path, **options: Any) -> subprocess.Popen[bytes]:
        """Starts a server, which is killed at the end of the `with` block."""
        with log.open("wb") as output:
            server = subprocess.Popen(list(map(str, command)), stdout=output, stderr=output, **options)
        self.callback(stop, server)
        return server


def stop(process: subprocess.Popen[Any], number: signal.Signals = signal.SIGKILL) -> None:
    process.send_signal(number)
    process.wait()


def fetch_peers(tools: pathlib.Path) -> pathlib.Path:
    """Returns the tree with the peers' programs, or exits if they cannot be downloaded."""
    if subprocess.run([pathlib.Path(__file__).with_name("fetch-peers"), tools]).returncode != 0:
        sys.exit(1)
    return tools.resolve() / "peers"


def run(*command: object, **options: Any) -> str:
    """Returns a program's output, or raises RuntimeError with it."""
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{command[0]} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
    return str(done.stdout)


def drive(build: pathlib.Path, command: str, shape: Shape, seconds: int) -> tuple[Result, int]:
    """Writes to a peer with kezek-bench. Also returns the number of all acknowledged writes, with the warm-up's."""
    report = json.loads(run(build / "bin/kezek-bench", *command.split(), "--connections", shape.connections,
                            "--outstanding", shape.in_flight, "--seconds", seconds, "--warmup-ms", WARM_UP_S * 1000))
    if not report["writes_per_second"]:
        raise RuntimeError("no request was completed after the warm-up; use a larger --seconds")
    return Result(report["writes_per_second"], report["p50_ms"], report["p99_ms"]), report["acknowledged"]


def summarize(requests: list[tuple[float, float]], begun: float, ended: float) -> Result:
    """Takes the end in seconds and the latency in milliseconds of each request, and counts those in a period."""
    latencies = sorted(latency for end, latency in requests if begun < end <= ended)
    if not latencies:
        raise RuntimeError("no request was completed after the warm-up; use a larger --seconds")
    return Result(len(latencies) / (ended - begun), latencies[len(latencies) // 2],
                  latencies[len(latencies) * 99 // 100])


def check_stored(stored: int, acknowledged: int) -> None:
    if stored < acknowledged:
        raise RuntimeError(f"{acknowledged} writes were acknowledged, but only {stored} are stored")
