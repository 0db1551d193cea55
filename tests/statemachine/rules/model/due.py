# SPDX-License-Identifier: Apache-2.0
"""The clock entries that are due (R4), in the notation of `kz_replay --due-each`."""

from __future__ import annotations

from .clock import is_due, is_publish_due
from .localtime import local_date
from .matching import due_transfer
from .model import Model
from .order import next_to_call
from .state import Queue
from .transfers import member_fields
from .wishes import callable_for, who_choose


def daily_entries(model: Model) -> set[str]:
    """Returns the `morning` and `publish` entries that are due at the time of the last entry (R22, R23)."""
    due = set()
    for number, territory in model.state.territories.items():
        today = local_date(model.time, territory.utc_offset_minutes)
        if is_due(territory, model.time, today, territory.morning, territory.last_morning):
            due.add(f"morning:{number}")
        if is_publish_due(territory, model.time):
            due.add(f"publish:{number}")
    return due


def next_of_queue(model: Model, queue: Queue) -> str | None:
    """Returns the `grant` (R25, R25b) or `transfer` (R48) that is due in the queue, if there is one."""
    state = model.state
    candidates, index = who_choose(state, queue), 0
    bulletins = [bulletin for bulletin in state.bulletins_of(queue, "priority") if bulletin.calls_due > 0]
    if not candidates and bulletins:
        candidates, index = callable_for(state, bulletins[0]), bulletins[0].index
    if candidates:
        called, _ = next_to_call(candidates, *model.calling_of(queue)[1:])
        return f"grant:{called.number}:{index}"
    members = list(due_transfer(state, queue))
    return ":".join(["transfer", *map(str, member_fields(members).values())]) if members else None


def due_entries(model: Model) -> list[str]:
    """Returns the daily entries that are due or, if there are none, the next entry of each queue. They are sorted."""
    return sorted(daily_entries(model) or filter(None, (next_of_queue(model, queue) for queue in model.queues())))


def first_of_each_queue(model: Model, entries: list[str]) -> list[str]:
    """Reduces the state machine's list, which may look several grants ahead, to the form of `due_entries`."""
    first: dict[object, str] = {}
    for entry in entries:
        type_, number = entry.split(":")[:2]
        first.setdefault(model.state.applications[int(number)].queue() if type_ == "grant" else entry, entry)
    return sorted(first.values())
