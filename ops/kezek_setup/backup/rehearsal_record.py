# SPDX-License-Identifier: Apache-2.0
"""The outcome of a backup machine's last rehearsal. It is a fact, so the first machine learns it too."""
import re
import time
from dataclasses import dataclass

from kezek_setup.backup import store
from kezek_setup.base.state import State
from kezek_setup.parts import facts

FACT = "rehearsal"
PASSED, FAILED, NEVER = "passed", "failed", "never"


@dataclass(frozen=True)
class Record:
    outcome: str
    time: int  # For NEVER, the time since which this machine could have rehearsed.


def read(reported: facts.Facts) -> Record | None:
    match = re.fullmatch(rf"({PASSED}|{FAILED}|{NEVER}) ([0-9]{{1,11}})", reported.get(FACT, ""))
    return Record(match[1], int(match[2])) if match else None


def write(outcome: str) -> None:
    """The caller holds the lock of the state."""
    facts.record(FACT, f"{outcome} {int(time.time())}")


def begin(state: State) -> None:
    """On a new or upgraded backup machine, starts the period after which the first rehearsal is overdue."""
    if state.link and store.is_backup(state) and read(facts.recorded()) is None:
        write(NEVER)
