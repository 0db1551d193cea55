# SPDX-License-Identifier: Apache-2.0
"""Starts Kezek's long-running programs for the tests, and reports their crashes.

A crash is a death by a signal such as SIGSEGV, or a failed assertion or a sanitizer's report in the program's log. It
is printed as soon as the program has exited, because the test may hang afterwards, and CI must not repeat that as a
time-out (.ci/retry.py). It also fails a test that would otherwise pass: cluster.Cluster raises Crash when it ends.
"""
from __future__ import annotations

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import threading
from collections.abc import Collection

SIGNALS = signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGILL, signal.SIGSEGV, signal.SIGTRAP
# The first line of what kz_panic() or a sanitizer writes. LMDB's assertions (mdb.c) count only by their signal.
REPORT = re.compile(r"^(\S+(?<!mdb)\.[ch]:\d+: |\S*(ERROR|WARNING): \w+Sanitizer|\S+: runtime error: ).*", re.MULTILINE)
# The programs abort on purpose when they lack these resources, and some tests take them away.
EXHAUSTION = re.compile(r": (no memory is left|cannot create a thread)")
EXCERPT_SIZE_MAX = 4000


class Crash(AssertionError):
    """A program has crashed, or has exited with an error that the test did not expect."""


class Watcher(threading.Thread):
    """Waits for one process to exit, and examines its status and the part of the log that it has written."""

    def __init__(self, name: str, process: subprocess.Popen, log: pathlib.Path | None, offset: int,
                 signals: Collection[int]) -> None:
        super().__init__(name=name, daemon=True)
        self.process, self.log, self.offset, self.signals = process, log, offset, signals
        self.has_crashed = False

    def wait_for_status(self) -> int:
        """Returns the exit status, or the negated signal. Leaves it to the test to reap the process."""
        try:
            result = os.waitid(os.P_PID, self.process.pid, os.WEXITED | os.WNOWAIT)
        except ChildProcessError:
            return self.process.wait()
        return result.si_status if result.si_code == os.CLD_EXITED else -result.si_status

    def read_log(self) -> str:
        if self.log is not None:
            with contextlib.suppress(OSError):  # Some tests remove a log, or its disk.
                return self.log.read_bytes()[self.offset:].decode(errors="replace")
        return ""

    def run(self) -> None:
        status, text = self.wait_for_status(), self.read_log()
        reports = list(REPORT.finditer(text))
        bugs = [report for report in reports if not EXHAUSTION.search(report[0])]
        is_exhausted = status == -signal.SIGABRT and reports
        if bugs or (-status in self.signals and not is_exhausted):
            self.has_crashed = True
            excerpt = text[bugs[0].start():][:EXCERPT_SIZE_MAX] if bugs else text[-EXCERPT_SIZE_MAX:]
            print(f"\nCrash: {self.name} exited with status {status}. Its log says:\n{excerpt}", file=sys.stderr,
                  flush=True)


_watchers: list[Watcher] = []
_lock = threading.Lock()


def start(name: str, command: list, log: pathlib.Path | None = None, signals: Collection[int] = SIGNALS,
          **options) -> subprocess.Popen:
    """Starts COMMAND with these options of Popen, and watches it. Its standard error is appended to LOG, if given.
    A death by one of SIGNALS is a crash."""
    with log.open("ab") if log else contextlib.nullcontext() as errors:
        offset = errors.tell() if errors else 0
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stderr=errors, **options)
    watcher = Watcher(name, process, log, offset, signals)
    watcher.start()
    with _lock:
        _watchers.append(watcher)
    return process


def collect() -> list[str]:
    """Returns the names of the programs that have crashed since the last call."""
    with _lock:
        ended = [watcher for watcher in _watchers if watcher.process.poll() is not None]
        for watcher in ended:
            watcher.join()
            _watchers.remove(watcher)
    return [watcher.name for watcher in ended if watcher.has_crashed]
