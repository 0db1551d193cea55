# SPDX-License-Identifier: Apache-2.0
"""A ticket opens one mailbox on another machine. An invitation is the text form of a ticket.

The text is HOST:PORT/CODE, where CODE is these 50 bytes in lower-case base32:

    OFFSET SIZE FIELD
         0   16 the secret, from which the mailbox's token and the key of its parcel are derived
        16   16 the beginning of the SHA-256 of the transfer server's certificate
        32   16 the beginning of the SHA-256 of the cluster's ID and node keys
        48    2 the beginning of the SHA-256 of HOST:PORT and the preceding bytes, to detect typing errors
"""
import base64
import hashlib
import json
import re
import secrets
from dataclasses import dataclass
from typing import Any

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

from kezek_setup.base.system import Failure

FIELD_SIZE = 16
NONCE_SIZE = 12
PATTERN = re.compile(r"((?:[a-z0-9.-]+|\[[0-9a-f:.]+\]):[0-9]{1,5})/([a-z2-7]{80})")

Parcel = dict[str, Any]


def short_digest(content: bytes) -> bytes:
    return hashlib.sha256(content).digest()[:FIELD_SIZE]


def cluster_digest(cluster_file: str) -> bytes:
    cluster = json.loads(cluster_file)
    return short_digest(" ".join([cluster["cluster"], *sorted(node["key"] for node in cluster["nodes"])]).encode())


def new_secret() -> bytes:
    return secrets.token_bytes(FIELD_SIZE)


def token_of(secret: bytes) -> str:
    return hashlib.sha256(b"kezek transfer token v1" + secret).hexdigest()


def mailbox_of(token: str) -> str:
    """Returns a mailbox's directory name. It is a hash, so the server's files reveal no token."""
    return hashlib.sha256(token.encode()).hexdigest()


def cipher_of(secret: bytes) -> ChaCha20Poly1305:
    return ChaCha20Poly1305(hashlib.sha256(b"kezek transfer parcel v1" + secret).digest())


def seal(secret: bytes, parcel: Parcel) -> bytes:
    """Encrypts a parcel, so that the transfer server can neither read nor forge it."""
    nonce = secrets.token_bytes(NONCE_SIZE)
    return nonce + cipher_of(secret).encrypt(nonce, json.dumps(parcel).encode(), None)


def unseal(secret: bytes, sealed: bytes) -> Parcel:
    try:
        parcel: Parcel = json.loads(cipher_of(secret).decrypt(sealed[:NONCE_SIZE], sealed[NONCE_SIZE:], None))
    except (InvalidTag, ValueError, RecursionError) as error:
        raise Failure("the other machine sent data that fails authentication; nothing was changed") from error
    if not isinstance(parcel, dict):
        raise Failure("the other machine sent data in an unknown format; nothing was changed")
    return parcel


@dataclass(frozen=True)
class Ticket:
    address: str
    secret: bytes
    certificate_digest: bytes
    cluster_digest: bytes

    def __str__(self) -> str:
        fields = self.secret + self.certificate_digest + self.cluster_digest
        checksum = short_digest(self.address.encode() + fields)[:2]
        return f"{self.address}/{base64.b32encode(fields + checksum).decode().lower()}"

    @staticmethod
    def parse(typed: str) -> "Ticket":
        """Accepts the text with any case and white space, because mail programs and terminals wrap long lines."""
        text = "".join(typed.split()).strip("'\"").lower()
        match = PATTERN.fullmatch(text)
        if match is not None:
            fields = base64.b32decode(match[2].upper())
            ticket = Ticket(match[1], *(fields[at:at + FIELD_SIZE] for at in range(0, 3 * FIELD_SIZE, FIELD_SIZE)))
            if str(ticket) == text:
                return ticket
        raise Failure("the invitation is incomplete or mistyped. It has the form ADDRESS:7005/CODE, with a code of 80 "
                      "characters. Copy the whole line that `sudo kezek-setup invite` printed")
