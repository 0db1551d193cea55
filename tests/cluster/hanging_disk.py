# SPDX-License-Identifier: Apache-2.0
"""Makes the disk operations of one of a node's threads hang, through failing_calls.c."""
import contextlib
import pathlib

import cluster


def prepare(node):
    """Must be called before the node starts."""
    switches = node.directory.with_name(f"hanging-{node.number}")
    switches.mkdir()
    library = pathlib.Path(cluster.PROGRAM).with_name("libkezek-failing-calls.so")
    if not library.exists():  # The loader would only warn, and nothing would hang.
        raise FileNotFoundError(f"{library} is missing; build the target kezek-failing-calls")
    node.environment = {**cluster.preloading(library), "KZ_HANG": str(switches)}


@contextlib.contextmanager
def hanging(node, thread):
    """THREAD is write, vote, read or hash, or tls for the handshakes of incoming connections."""
    switch = pathlib.Path(node.environment["KZ_HANG"]) / f"kezekd-{thread}"
    switch.touch()
    try:
        yield
    finally:
        switch.unlink()
