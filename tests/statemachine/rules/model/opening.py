# SPDX-License-Identifier: Apache-2.0
"""The opening of a cluster that a restore founded, and the entries that actor 0 may write in it (R41, R64)."""

from __future__ import annotations

from .entries import NO_SECRET, Entry
from .state import State


def advance(state: State, entry: Entry) -> None:
    """Decides whether the next entry is in an opening. `entry` has just been applied, whatever its result."""
    if entry["type"] == "membership":
        cluster = entry.get("cluster", "")
        state.in_opening = cluster != "" and state.cluster not in (None, cluster)
        state.cluster = cluster
        return
    continues = entry["type"] == "version" or (entry["type"] in ("actor", "secret") and entry.get("actor", 0) == 0)
    state.in_opening = state.in_opening and state.rules >= 9 and continues


def is_of_restore(state: State, entry: Entry) -> bool:
    """Returns true if the entry is in an opening, carries actor 0, and matches a row of R64's table."""
    if not state.in_opening or entry.get("actor", 0) != 0:
        return False
    if entry["type"] == "actor" and entry["role"] == "administrator":
        return state.rules >= 4 and entry["territory"] == 0
    if entry["type"] == "actor":
        return state.rules >= 9 and entry["role"] == "none"
    return state.rules >= 9 and entry["type"] == "secret" and entry["secret_hash"] == NO_SECRET
