# SPDX-License-Identifier: Apache-2.0
"""Reads the output of `kezek-audit export`, and rejects lines that the model cannot apply."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterable

from .entries import CATEGORIES, CLUSTER, FIELDS, Entry

NEWEST_RULES = 9
CLUSTER_FIELDS = {"version": ("rules",), "checkpoint": ("at", "queues", "positions")}
POLICY_SWITCHES = ("by_wishes", "halted", "transfers", "protect_deadlines")
OPTIONAL = {"application": ("applied_at",), "policy": POLICY_SWITCHES,
            "correct": ("cancel",), "reclassify": ("cancel",)}
FLAGS = {"working", "open", "register_closed", "cancel", *POLICY_SWITCHES}
TEXTS = {"type", "request", "result", "name", "content", "evening", "morning", "date", "last_day", "until", "evidence",
         "child", "secret_hash", "key_hash", "positions"}
WORDS = {
    "kind": ("ordinary", "correctional"),
    "category": CATEGORIES,
    "access_unit": ("working", "calendar"),
    "role": ("none", "administrator", "clerk", "kindergarten", "portal", "auditor", "operator"),
}
EXPORT_AGAIN = "use the unchanged output of `kezek-audit export --data LEDGER`"
UPDATE = "use the source code of a newer release"


class BadInput(Exception):
    """The input cannot be compared. The message says where, why, and what to do."""


def check_field(entry: Entry, name: str) -> None:
    if name not in entry:
        raise BadInput(f'the member "{name}" is missing; {EXPORT_AGAIN}')
    value = entry[name]
    expected = str if name in TEXTS else bool if name in FLAGS else int
    if not (value in WORDS[name] if name in WORDS else type(value) is expected):
        raise BadInput(f'"{name}" cannot be {json.dumps(value):.60}; {EXPORT_AGAIN}')


def check_fields(entry: Entry) -> None:
    check_field(entry, "type")
    type_ = entry["type"]
    if type_ not in FIELDS and type_ not in CLUSTER:
        raise BadInput(f"the model does not know the type {json.dumps(type_):.60}; {UPDATE}")
    names = CLUSTER_FIELDS.get(type_, ()) if type_ in CLUSTER else (*FIELDS[type_], "result")
    optional = ("request", "actor", *OPTIONAL.get(type_, ()))
    for name in ("index", "time", "request", "actor", *names):
        if name in entry or name not in optional:
            check_field(entry, name)


def parse(line: bytes, index: int, previous_time: int) -> Entry:
    try:
        members = json.loads(line.decode("utf-8-sig"))
    except (ValueError, RecursionError):
        members = None
    if not isinstance(members, dict):
        raise BadInput(f"this is not a complete JSON object in UTF-8; {EXPORT_AGAIN}")
    check_fields(members)
    # Shared names and words save memory, and are faster to compare.
    entry = {sys.intern(name): sys.intern(value) if name in WORDS and isinstance(value, str) else value
             for name, value in members.items()}
    if entry["index"] != index:
        raise BadInput(f"expected entry {index}, but found entry {entry['index']}; {EXPORT_AGAIN}, without --from")
    if entry["time"] < previous_time:
        raise BadInput(f"the time is before that of the previous entry; {EXPORT_AGAIN}")
    if entry["type"] == "version" and entry["rules"] > NEWEST_RULES:
        raise BadInput(f"the model knows the rules up to version {NEWEST_RULES}, not {entry['rules']}; {UPDATE}")
    if entry["type"] == "checkpoint" and not 0 < entry["at"] < index:
        raise BadInput(f"the checkpoint is for entry {entry['at']}, which does not precede it; {EXPORT_AGAIN}")
    return entry


def read_entries(lines: Iterable[bytes], source: str) -> list[Entry]:
    """Returns at least one entry, or raises BadInput. SOURCE names the input in messages."""
    entries: list[Entry] = []
    for index, line in enumerate(lines, 1):
        try:
            entries.append(parse(line, index, entries[-1]["time"] if entries else 0))
        except BadInput as problem:
            raise BadInput(f"{source}, line {index}: {problem}") from None
    if not entries:
        raise BadInput(f"{source} is empty; {EXPORT_AGAIN}")
    return entries
