# SPDX-License-Identifier: Apache-2.0
"""Witnessed notes and witness links, made from RFC 9162 and C2SP tlog-cosignature without the C code."""
from __future__ import annotations

import dataclasses
import pathlib
import struct
import sys

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

sys.path.append(str(pathlib.Path(__file__).parents[1] / "replay/proof"))

from second import b64, middle, root, sha256  # noqa: E402


class Witness:
    """A witness whose key follows from SEED."""

    def __init__(self, name: str, seed: int) -> None:
        self.name = name
        self.private = Ed25519PrivateKey.from_private_bytes(bytes([seed]) * 32)
        typed = b"\4" + self.private.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)
        self.key_id = sha256(name.encode() + b"\n" + typed)[:4]
        self.key = f"{name}+{self.key_id.hex()}+{b64(typed)}"

    def cosign(self, text: str, time_s: int) -> str:
        """Returns a signature line without its dash."""
        signature = self.private.sign(f"cosignature/v1\ntime {time_s}\n{text}".encode())
        return f"{self.name} {b64(self.key_id + struct.pack('>Q', time_s) + signature)}\n"


def consistency(old: int, leaves: list[bytes], is_whole: bool = True) -> list[bytes]:
    """SUBPROOF of RFC 9162, section 2.1.4.1."""
    if old == len(leaves):
        return [] if is_whole else [root(leaves)]
    k = middle(leaves)
    if old <= k:
        return consistency(old, leaves[:k], is_whole) + [root(leaves[k:])]
    return consistency(old - k, leaves[k:], False) + [root(leaves[:k])]


@dataclasses.dataclass
class Tree:
    """The tree of RECORDS, with a cosignature for each pair of a witness and a time."""

    origin: str
    records: list[bytes]
    cosigners: list[tuple[Witness, int]]

    def text(self) -> str:
        return f"{self.origin}\n{len(self.records)}\n{b64(root(self.records))}\n"

    def cosignatures(self, prefix: str) -> str:
        return "".join(f"— {prefix}{witness.cosign(self.text(), time_s)}" for witness, time_s in self.cosigners)

    def note(self) -> str:
        """Auditors ignore the log's own signature, so it is left zero."""
        return f"{self.text()}\n— {self.origin} {b64(bytes(68))}\n{self.cosignatures('')}"

    def link(self, at: int) -> str:
        value = struct.pack(">Q", len(self.records)) + root(self.records) + b"".join(consistency(at, self.records))
        return f"— kezek/witnessed/{self.origin} {b64(value)}\n{self.cosignatures('kezek/cosignature/')}"
