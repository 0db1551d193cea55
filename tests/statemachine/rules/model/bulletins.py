# SPDX-License-Identifier: Apache-2.0
"""The bulletins that have not ended, as `kz_replay --bulletins` prints them."""

from __future__ import annotations

from .state import Bulletin, State

HEADER = "bulletin,stage,priority_until,free,calls_due"


def stage_of(state: State, bulletin: Bulletin) -> str:
    """Returns the bulletin's stage. A bulletin in priority is either `calling` or `held` (R58)."""
    if bulletin.stage != "priority":
        return bulletin.stage
    return "calling" if bulletin.calls_due > 0 or state.has_grants(bulletin) else "held"


def csv_lines(state: State) -> list[str]:
    """Returns the header, and one line for each bulletin. The territories are in order of creation."""
    current = (b for number in state.territories for b in state.bulletins if b.queue[0] == number and b.stage != "over")
    return [HEADER, *(f"{b.index},{stage_of(state, b)},{b.last_day or ''},{b.free()},{b.calls_due}" for b in current)]
