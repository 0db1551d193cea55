# SPDX-License-Identifier: Apache-2.0
"""Detects steps of this machine's clock, so that a wrong time server causes nothing that cannot be undone."""
import contextlib
import time

from kezek_setup.base import files, paths

STEP_S = 15 * 60
CONFIRM_S = 5 * 60


def is_steady(duration_s: float = CONFIRM_S) -> bool:
    """Returns true if neither a boot nor a step lies within the last DURATION_S. Each round of the upkeep calls it."""
    now = time.monotonic()
    origin = time.time() - now
    known, since = origin, 0.0
    with contextlib.suppress(FileNotFoundError, ValueError):
        known, since = map(float, paths.CLOCK.read_text().split())
    if abs(origin - known) > STEP_S:
        known, since = origin, now
    files.write(paths.CLOCK, f"{known} {since}".encode())
    return now - since >= duration_s
