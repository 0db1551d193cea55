# SPDX-License-Identifier: Apache-2.0
"""The three ledger records that a kindergarten signs, as the schema `KindergartenRecord` specifies them."""
import base64
import enum
import struct
from typing import Literal, get_args

from .keys import Key

Kind = Literal["ordinary", "correctional"]
VERSION, SIGNED_FLAG = 2, 2


class EntryType(enum.IntEnum):
    VACANCY = 14
    RETRACT = 15
    ENROL = 16


def checked(name: str, value: int, low: int, high: int) -> int:
    if not isinstance(value, int) or not low <= value <= high:
        raise ValueError(f"{name} must be an integer between {low} and {high}, not {value!r}")
    return value


def places_fields(kindergarten: int, birth_year: int, kind: Kind, places: int) -> bytes:
    if kind not in get_args(Kind):
        raise ValueError(f'kind must be "ordinary" or "correctional", not {kind!r}')
    return struct.pack("<IHBi", checked("kindergarten", kindergarten, 1, 2**32 - 1),
                       checked("birth_year", birth_year, 2000, 2199), get_args(Kind).index(kind),
                       checked("places", places, 1, 2**31 - 1))


def enrol_fields(application: int) -> bytes:
    return struct.pack("<Q", checked("application", application, 1, 2**63 - 1))


def sign(key: Key, entry_type: EntryType, fields: bytes, *, cluster: str, clock_ms: int, request_id: str,
         actor: int) -> dict[str, str]:
    """Returns the members `record`, `key` and `signature` of a request's body."""
    request = bytes.fromhex(request_id.replace("-", ""))
    record = struct.pack("<BBHq16sI", VERSION, entry_type, SIGNED_FLAG, clock_ms, request, actor) + fields
    signature = key.sign(b"kezek command v1\n" + bytes.fromhex(cluster) + record)
    parts = {"record": record, "key": key.public, "signature": signature}
    return {name: base64.b64encode(value).decode() for name, value in parts.items()}
