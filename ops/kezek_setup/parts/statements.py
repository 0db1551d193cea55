# SPDX-License-Identifier: Apache-2.0
"""Statements, in which a machine passes problems to the one machine that mails them for the whole town.

A statement maps each problem's subject to its text. An empty text means that the problem exists, but follows from
another one. It travels as a JSON object at the start of the machine's report. The first machine puts all recent
statements into each parcel.
"""
import contextlib
import json
import time

from kezek_setup.base import files, paths

SILENCE_S = 4 * 60
"""A machine that has not been heard for this long has stopped its upkeep."""
SIZE_MAX = 768
CANNOT_MAIL = "alerts cannot be sent by e-mail"
"""A machine that states this subject is not relied on."""

Statement = dict[str, str]


def is_outdated(written: float) -> bool:
    """A time in the future is outdated too, or a clock that was ahead would hide a failure for as long."""
    return abs(time.time() - written) > SILENCE_S


def encode(statement: Statement) -> str:
    """Shortens the texts until the statement fits, and then omits its last problems."""
    items, length = sorted(statement.items(), key=lambda item: (item[0] != CANNOT_MAIL, not item[1])), SIZE_MAX
    while True:
        encoded = json.dumps({subject: text if len(text) <= length else f"{text[:length]}…"
                              for subject, text in items}, ensure_ascii=False)
        if len(encoded.encode()) <= SIZE_MAX:
            return encoded
        if length > 16:
            length -= 16
        else:
            items.pop()


def split(report: str) -> tuple[Statement | None, str]:
    """Returns a report's statement, or None if it is malformed, and the rest of the report."""
    with contextlib.suppress(ValueError, RecursionError):
        found, end = json.JSONDecoder().raw_decode(report)
        if isinstance(found, dict) and all(isinstance(text, str) and (subject + text).isprintable()
                                           for subject, text in found.items()):
            return found, report[end:]
    return None, report


def publish(statement: Statement) -> None:
    with files.replacing(paths.OWN_STATEMENT) as file:
        file.write(encode(statement).encode())


def own() -> Statement:
    if not paths.OWN_STATEMENT.exists():
        return {}
    if is_outdated(paths.OWN_STATEMENT.stat().st_mtime):
        return {CANNOT_MAIL: "the upkeep does not finish its checks"}
    return split(paths.OWN_STATEMENT.read_text())[0] or {}


def receive(by_machine: dict[str, Statement], written: float) -> None:
    files.write(paths.RECEIVED_STATEMENTS, json.dumps({"written": written, "statements": by_machine}).encode())


def received() -> tuple[dict[str, Statement], float]:
    """Returns the statements in the latest parcel by machine ID, and the parcel's time, or 0 if there was none."""
    if not paths.RECEIVED_STATEMENTS.exists():
        return {}, 0
    stored = json.loads(paths.RECEIVED_STATEMENTS.read_bytes())
    return stored["statements"], stored["written"]
