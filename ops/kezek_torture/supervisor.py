# SPDX-License-Identifier: Apache-2.0
"""Runs a command, and leaves none of its descendants behind.

    supervisor.py COMMAND…

It kills them when the command exits, at SIGTERM, and when its own standard input is closed. The kernel closes that pipe
even if the caller is killed with SIGKILL. The exit code is the command's, or 128 plus the signal that ended it.
"""
from __future__ import annotations

import contextlib
import ctypes
import os
import pathlib
import signal
import subprocess
import sys
import threading

PR_SET_CHILD_SUBREAPER = 36


def find_children() -> list[int]:
    children = []
    for status in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # The process has just exited.
            if f"\nPPid:\t{os.getpid()}\n".encode() in (status / "status").read_bytes():
                children.append(int(status.name))
    return children


def kill_descendants() -> None:
    """Kills one generation at a time: the children of a killed process become this one's."""
    while children := find_children():
        for child in children:
            os.kill(child, signal.SIGKILL)
            os.waitpid(child, 0)


def terminate_at_end_of_input() -> None:
    while os.read(sys.stdin.fileno(), 1):
        pass
    signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGTERM)


def main() -> int:
    # Orphans, including those in other sessions, become children of this process instead of init.
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(1), 0, 0, 0) != 0:
        sys.exit("supervisor.py: the kernel refused PR_SET_CHILD_SUBREAPER")
    command = subprocess.Popen(sys.argv[1:], stdin=subprocess.DEVNULL)
    descriptor = os.pidfd_open(command.pid)

    def kill_command(*_: object) -> None:
        with contextlib.suppress(ProcessLookupError):
            signal.pidfd_send_signal(descriptor, signal.SIGKILL)
    signal.signal(signal.SIGTERM, kill_command)
    threading.Thread(target=terminate_at_end_of_input, daemon=True).start()
    while (ended := os.wait())[0] != command.pid:
        pass
    kill_descendants()
    code = os.waitstatus_to_exitcode(ended[1])
    return code if code >= 0 else 128 - code


if __name__ == "__main__":
    sys.exit(main())
