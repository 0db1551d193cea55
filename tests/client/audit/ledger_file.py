# SPDX-License-Identifier: Apache-2.0
"""A second writer of ledger files, which follows docs/reference/ledger-format.md."""

import hashlib
import struct


def encode(records, results=b"", note=b"", version=1):
    file = struct.pack("<8sIIQQ", b"KEZEKLGR", version, len(note), len(records), len(results)) + note
    file += hashlib.sha256(file).digest()
    for first in range(0, len(records), 256):
        bundle = b"".join(struct.pack(">H", len(record)) + record for record in records[first:first + 256])
        block = struct.pack("<I", len(bundle)) + bundle + results[first:first + 256]
        file += block + hashlib.sha256(file[-32:] + block).digest()
    return file
