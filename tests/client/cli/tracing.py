# SPDX-License-Identifier: Apache-2.0
"""Runs a program under strace, to list its system calls on files or to make one of them fail."""
import collections
import dataclasses
import os
import pathlib
import re
import subprocess
import tempfile

EIO = "Input/output error"


@dataclasses.dataclass(frozen=True)
class Call:
    """The `number`-th system call of the main thread that has this name. `line` shows descriptors with their paths."""
    name: str
    number: int
    line: str


def run(command: list, environment: dict[str, str], failing: Call | None = None,
        errno: str = "EIO") -> tuple[subprocess.CompletedProcess, list[Call]]:
    """Returns the finished process and its calls. The call `failing` is not executed and returns `errno`."""
    injection = [] if failing is None else ["-e", f"inject={failing.name}:error={errno}:when={failing.number}"]
    # The leak sanitizer does not work in a traced process.
    environment = {"PATH": os.environ["PATH"], "ASAN_OPTIONS": "detect_leaks=0"} | environment
    with tempfile.TemporaryDirectory(prefix="kezek-trace-") as directory:
        trace = pathlib.Path(directory, "trace")
        done = subprocess.run(["strace", "-y", "-s", "0", "-o", trace, "-e", "trace=%file,%desc", *injection, *command],
                              env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60)
        if not trace.exists() or not trace.read_text():
            raise RuntimeError(f"strace did not run the program: {done.stderr}")
        lines = trace.read_text().splitlines()
    counts: collections.Counter[str] = collections.Counter()
    calls = []
    for line in lines:
        if match := re.match(r"(\w+)\(", line):
            counts[match[1]] += 1
            calls.append(Call(match[1], counts[match[1]], line))
    if failing is not None and not any("(INJECTED)" in line for line in lines):
        raise AssertionError(f"this call was not made again: {failing.line}")
    return done, calls
