# SPDX-License-Identifier: Apache-2.0
"""The demonstration's two directories: one for its results, and a temporary one for its keys, sockets and ledgers.

The checkout cannot hold the latter. Its path may be too long for a socket, and it may be on a Windows drive or a shared
folder, which stores no file modes and does not support LMDB's locks.
"""

import contextlib
import fcntl
import os
import pathlib
import shutil
import tempfile
import zlib
from collections.abc import Iterator

import report

TEMPORARY_ROOTS = ("/var/tmp", "/tmp")
"""On Debian 13, /tmp is in memory, so it comes second."""
WORK_PATH_SIZE_MAX = 80
"""A socket's path has at most 107 bytes, including its name."""
MARKERS = (report.FILE_NAME, "register.jsonl")
"""One of these files identifies the results of an earlier run. Older releases wrote no report."""


def lock(results: pathlib.Path) -> None:
    """Creates RESULTS, and locks it until this process exits."""
    results.mkdir(parents=True, exist_ok=True)
    try:
        fcntl.flock(os.open(results, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise RuntimeError(f"Another demonstration is running in the directory {results}. "
                           "Press Ctrl-C in its terminal to stop it.") from None


def clear(results: pathlib.Path) -> None:
    """Deletes the files of an earlier run. The markers go last, so that an interrupted call can be repeated."""
    paths = sorted(results.iterdir(), key=lambda path: path.name in MARKERS)
    if paths and paths[-1].name not in MARKERS:
        raise RuntimeError(f"The directory {results} has files that are not from a demonstration. Move them elsewhere.")
    for path in paths:
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()


def create_work(results: pathlib.Path) -> pathlib.Path:
    """Creates the temporary directory, and removes any that a killed run with the same RESULTS has left."""
    prefix = f"kezek-demo-{zlib.crc32(bytes(results.resolve())):08x}-"
    for root in filter(None, (os.environ.get("TMPDIR"), *TEMPORARY_ROOTS)):
        with contextlib.suppress(OSError):
            for leftover in pathlib.Path(root).glob(f"{prefix}*"):
                shutil.rmtree(leftover, ignore_errors=True)
            path = pathlib.Path(tempfile.mkdtemp(prefix=prefix, dir=root)).absolute()
            if len(bytes(path)) <= WORK_PATH_SIZE_MAX and path.stat().st_mode & 0o077 == 0:
                return path
            path.rmdir()
    raise RuntimeError(f"Neither {' nor '.join(TEMPORARY_ROOTS)} can hold private files. Set TMPDIR to a writable "
                       "directory with a short path on a Linux file system.")


@contextlib.contextmanager
def work(results: pathlib.Path) -> Iterator[pathlib.Path]:
    """Provides the temporary directory, and finally copies its logs to RESULTS, which the caller has locked."""
    path = create_work(results)
    try:
        yield path
    finally:
        try:
            for log in path.glob("*.log"):
                shutil.copyfile(log, results / log.name)
        finally:
            shutil.rmtree(path, ignore_errors=True)
