# SPDX-License-Identifier: Apache-2.0
"""Which kindergarten a child attends (R42 to R44), and the correction of a child's identity (R52)."""

from __future__ import annotations

from . import transfers
from .entries import NO_EVIDENCE, Entry
from .state import LIVE, Application, State

HEADER = "application,attends,wishes,transfer,destination,confirmed,last_day"


def start_attending(state: State, application: Application, kindergarten: int) -> None:
    """Records the attendance, and ends that of any other application of the same child (R42)."""
    for other in state.others_of_child(application, application.child):
        if other.attends:
            stop_attending(state, other)
    application.state = "enrolled"
    application.attends = kindergarten
    application.wishes = []
    application.owed = False


def stop_attending(state: State, application: Application) -> None:
    """Ends the attendance without reporting a place (R42)."""
    if application.transfer is not None:
        transfers.cancel(state, application.transfer)
    application.attends = 0
    application.wishes = []


def attend(state: State, entry: Entry) -> str:
    """Records a place that the child already has (R43)."""
    application = state.applications[entry["application"]]
    if entry["evidence"] == NO_EVIDENCE:
        return "invalid"
    if application.state not in ("waiting", "resting", "enrolled") or application.attends:
        return "wrong_state"
    if any(other.attends for other in state.others_of_child(application, application.child)):
        return "duplicate"
    kindergarten = state.kindergartens[entry["kindergarten"]]
    if kindergarten.territory != application.territory:
        return "wrong_territory"
    if not kindergarten.open:
        return "closed"
    start_attending(state, application, entry["kindergarten"])
    return "ok"


def leave(state: State, entry: Entry) -> str:
    """Records that the child has left its kindergarten (R44)."""
    application = state.applications[entry["application"]]
    if not application.attends or application.transfer is not None:
        return "wrong_state"
    stop_attending(state, application)
    return "ok"


def identify(state: State, entry: Entry) -> str:
    """Corrects the child's pseudonym (R52)."""
    application = state.applications[entry["application"]]
    if entry["evidence"] == NO_EVIDENCE:
        return "invalid"
    if application.state not in LIVE and not application.attends:
        return "wrong_state"
    if entry["child"] != application.child:
        if any(other.state in LIVE or other.attends for other in state.others_of_child(application, entry["child"])):
            return "duplicate"
    application.child = entry["child"]
    state.ever_of_child.setdefault(application.child, set()).add(application.number)
    return "ok"


def csv_lines(state: State) -> list[str]:
    """Returns the lines that `kezek-audit attendance` prints: the header, and one for each attending application."""
    lines = [HEADER]
    for number, application in sorted(state.applications.items()):
        if not application.attends:
            continue
        row = f"{number},{application.attends},{' '.join(map(str, application.wishes))}"
        transfer = application.transfer
        if transfer is None:
            lines.append(f"{row},0,0,false,")
        else:
            confirmed = "true" if number in transfer.confirmed else "false"
            lines.append(f"{row},{transfer.number},{transfer.destinations[number]},{confirmed},{transfer.last_day}")
    return lines
