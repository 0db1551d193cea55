# SPDX-License-Identifier: Apache-2.0
"""Flips bits in the memory of a process that the test has started."""
from __future__ import annotations

import pathlib
import re

REPORT = "the state in memory is damaged"
"""What a node or a mirror logs before it exits with 1."""
SECRET, DATE = 16, 32
"""Offsets in struct kz_application."""
MAPPING_SIZE_MAX = 1 << 32
"""Larger mappings are a sanitizer's shadow memory."""


def flip(process: int, pattern: bytes, offset: int) -> None:
    """Inverts one bit at OFFSET from each match of the regular expression PATTERN in the private memory of PROCESS."""
    count = 0
    with open(f"/proc/{process}/mem", "r+b", buffering=0) as memory:
        for line in pathlib.Path(f"/proc/{process}/maps").read_text().splitlines():
            span, rights = line.split()[:2]
            begin, end = (int(part, 16) for part in span.split("-"))
            if rights != "rw-p" or end - begin > MAPPING_SIZE_MAX:
                continue
            memory.seek(begin)
            try:
                data = memory.read(end - begin)
            except OSError:  # The process has unmapped it meanwhile.
                continue
            for match in re.finditer(pattern, data, re.DOTALL):
                memory.seek(begin + match.start() + offset)
                count += memory.write(bytes([data[match.start() + offset] ^ 1]))
    if count == 0:
        raise LookupError(f"process {process} does not have {pattern!r} in its memory")


def flip_application(process: int, child: str, number: int, offset: int = SECRET) -> None:
    """Damages the record of application NUMBER in a node or a mirror. CHILD is its pseudonym in hexadecimal.

    Raises LookupError if the process has not applied that entry yet.
    """
    flip(process, re.escape(bytes.fromhex(child)) + b".{24}" + re.escape(number.to_bytes(4, "little")), offset)
