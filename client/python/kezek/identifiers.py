# SPDX-License-Identifier: Apache-2.0
"""The random values that a client chooses: family codes and request ids."""
import hashlib
import secrets
from typing import NamedTuple, Self

DAMM = ("0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
        "3674209581", "5869720134", "8945362017", "9438617205", "2581436790")


class FamilyCode(NamedTuple):
    """The 40 digits that the family keeps, and their hash, which goes into the application."""

    code: str
    secret_hash: str

    @classmethod
    def from_secret(cls, secret: bytes) -> Self:
        """Encodes 16 bytes, as the security scheme `receipt` in openapi.json specifies."""
        digits, check = f"{int.from_bytes(secret):039d}", 0
        for digit in digits:
            check = int(DAMM[check][int(digit)])
        return cls(f"{digits}{check}", hashlib.sha256(secret).hexdigest())


def new_family_code() -> FamilyCode:
    return FamilyCode.from_secret(secrets.token_bytes(16))


def new_request_id() -> str:
    """Returns an `Idempotency-Key`. Save it before you send the write, so that you can retry after a crash."""
    return secrets.token_hex(16)
