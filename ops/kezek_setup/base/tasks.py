# SPDX-License-Identifier: Apache-2.0
"""Runs functions in child processes, so that one that hangs or crashes cannot stop its caller.

A thread would not do: while it waits for a hung disk, its process cannot exit. A child that outlives its timeout is
recorded under the task's name, and the task is not started again until that child has exited.
"""
import contextlib
import multiprocessing
import os
import signal
import sys
import time
import urllib.parse
from collections.abc import Callable
from typing import Generic, TypeVar

from kezek_setup.base import paths, system
from kezek_setup.base.system import Failure

LIFETIME_MAX_S = 30 * 60

Result = TypeVar("Result")


class Timeout(Failure):
    """A task has not finished in time."""


def outcome_of(function: Callable[[], Result]) -> Result | Failure:
    try:
        return function()
    except (Failure, OSError) as error:
        return Failure(str(error))
    except Exception as error:
        return Failure(f"internal error: {error!r}")


class Task(Generic[Result]):
    """Starts FUNCTION at once. With MAY_CONTINUE, the child is not killed when its timeout has passed."""

    def __init__(self, name: str, function: Callable[[], Result], timeout_s: float, may_continue: bool = False) -> None:
        self.marker = paths.RUNTIME / f"overdue-{urllib.parse.quote(name, safe='')}"
        self.timeout_s, self.deadline, self.may_continue = timeout_s, time.monotonic() + timeout_s, may_continue
        self.pid = 0
        if self.is_overdue():
            return
        self.receiver, sender = multiprocessing.Pipe(duplex=False)
        self.pid = os.fork()
        if self.pid == 0:
            try:
                os.setpgid(0, 0)
                for number in signal.SIGTERM, signal.SIGALRM:  # An orderly exit deletes temporary copies of keys.
                    signal.signal(number, lambda *_: sys.exit(1))
                signal.alarm(LIFETIME_MAX_S)
                sender.send(outcome_of(function))
            finally:
                os._exit(0)
        sender.close()

    def is_overdue(self) -> bool:
        try:
            pid, _, start = self.marker.read_text().partition(" ")
            return start_time(int(pid)) == start
        except (OSError, ValueError):
            return False

    def result(self) -> Result:
        """Waits for the function's result. Raises Timeout, or Failure if the function failed in any other way."""
        if self.pid == 0:
            raise Timeout("an earlier attempt has still not finished")
        with self.receiver:
            if not self.receiver.poll(max(0, self.deadline - time.monotonic())):
                self.abandon()
                raise Timeout(f"it did not finish within {self.timeout_s:g} s")
            try:
                outcome: Result | Failure = self.receiver.recv()
            except (EOFError, OSError):
                outcome = Failure("its process was killed")
        os.waitpid(self.pid, 0)
        if isinstance(outcome, Failure):
            raise outcome
        return outcome

    def abandon(self) -> None:
        for number in () if self.may_continue else (signal.SIGTERM, signal.SIGKILL):
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.pid, number)
            system.wait_until(lambda: start_time(self.pid) is None, 1)
        if os.waitpid(self.pid, os.WNOHANG)[0] == 0:
            with contextlib.suppress(OSError):
                self.marker.write_text(f"{self.pid} {start_time(self.pid)}")


def start_time(pid: int) -> str | None:
    """Returns what distinguishes a process from a later one with the same ID, or None if it has exited."""
    with open(f"/proc/{pid}/stat") as file:
        fields = file.read().rpartition(")")[2].split()
    return None if fields[0] == "Z" else fields[19]
