# SPDX-License-Identifier: Apache-2.0
"""The result of a check, and the subjects by which one problem names another as its cause."""
import socket
from collections.abc import Iterable
from dataclasses import dataclass, field

from kezek_setup.base import paths

GRACE_S = 5 * 60
"""A reboot or an upgrade is shorter than this."""
URGENT_GRACE_S = 150
SLOW_GRACE_S = 15 * 60
CHORE_GRACE_S = 24 * 3600
"""For what has not failed but remains to be done, such as an unfinished set-up."""

NO_WRITES = "the cluster accepts no writes"


@dataclass
class Problem:
    subject: str  # It identifies the problem in the whole town, and stays the same while the problem lasts.
    text: str
    advice: list[str] = field(default_factory=list)
    grace_s: int = GRACE_S  # How long it must last before it is mailed.
    is_shared: bool = False  # Other machines may see it too, so only the town's reporter mails it.
    causes: list[str] = field(default_factory=list)  # It is not mailed while a problem has one of these subjects.


@dataclass
class Finding:
    status: str  # ok, FIX, or - if the part is not on this machine or was not checked
    text: str
    advice: list[str] = field(default_factory=list)
    problems: list[Problem] = field(default_factory=list)
    is_complete: bool = True  # If false, the check's earlier problems may still exist.


def verdict(problems: Iterable[Problem], text_if_ok: str = "", is_complete: bool = True) -> Finding:
    found = list(problems)
    return Finding("FIX" if found else "ok", "; ".join(problem.text for problem in found) or text_if_ok,
                   list(dict.fromkeys(line for problem in found for line in problem.advice)), found, is_complete)


def blocked(*problems: Problem) -> Finding:
    """Returns the finding of a check that PROBLEMS kept from looking further."""
    return verdict(problems, is_complete=False)


def unknown(text: str) -> Finding:
    return Finding("-", text, is_complete=False)


def follow(section: str, page: str = "recovery-by-hand.md") -> str:
    return f'follow "{section}" in {paths.MANUAL}/{page}'


def advise_on_rollback(report: str) -> list[str]:
    """A mirror that has entries which the nodes lack names the restore in its REPORT. A restart does not help it."""
    if "kezek snapshot restore" not in report:
        return []
    return [f"The nodes lack entries of that copy. Keep it, and {follow('When all nodes were rolled back')}"]


def one_line(text: str) -> str:
    return " ".join("".join(letter if letter.isprintable() else " " for letter in text).split())


ELSEWHERE = Finding("-", "not on this machine")
UNREACHABLE = unknown("cannot be checked without the cluster")


def here(subject: str) -> str:
    return f"{subject} on {socket.gethostname()}"


def disk_failed() -> str:
    return here("a disk cannot be written")


def service_failed(unit: str) -> str:
    return here(f"{unit} does not work")


def node_failed(node_id: int | str) -> str:
    return f"node {node_id} does not work"


def machine_lost(address: str) -> str:
    return f"the machine at {address} does not respond"


def machine_silent(address: str) -> str:
    return f"the upkeep at {address} has stopped reporting"
