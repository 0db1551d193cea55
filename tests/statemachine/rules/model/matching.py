# SPDX-License-Identifier: Apache-2.0
"""Finds the transfer that is due in a queue (R47, R48) by trying all movers in the order that the rule gives."""

from __future__ import annotations

from .state import Application, Queue, State
from .wishes import open_places, who_choose

Destinations = dict[int, int]
"""The kindergarten to which each member goes, by application number, in the order A, B, C."""


def movers(state: State, queue: Queue) -> list[Application]:
    """Returns the movers of a queue, ordered by their latest accepted `wish` (R47)."""
    found = [a for a in state.applications.values() if a.attends and a.wishes and a.transfer is None]
    return sorted((a for a in found if a.queue() == queue), key=lambda a: a.wish_index)


def is_grant_due(state: State, queue: Queue) -> bool:
    """Returns true if a grant is due in the queue, for a bulletin (R25) or for an open place (R25b)."""
    return any(b.calls_due > 0 for b in state.bulletins_of(queue, "priority")) or bool(who_choose(state, queue))


def due_transfer(state: State, queue: Queue) -> Destinations:
    """Returns the transfer that is due in the queue, which is empty if there is none (R48)."""
    territory = state.territories[queue[0]]
    if not territory.transfers or territory.halted or is_grant_due(state, queue):
        return {}
    return first_single(state, queue) or first_exchange(state, queue)


def open_wishes(state: State, mover: Application) -> list[int]:
    """Returns the mover's wishes for kindergartens that are not closed."""
    return [number for number in mover.wishes if state.kindergartens[number].open]


def first_single(state: State, queue: Queue) -> Destinations:
    """Returns the first mover that wishes an open place, with its first such wish."""
    free = open_places(state, queue)
    for mover in movers(state, queue):
        for wish in open_wishes(state, mover):
            if free.get(wish, 0) > 0:
                return {mover.number: wish}
    return {}


def first_exchange(state: State, queue: Queue) -> Destinations:
    """Returns the pair or ring of the first mover and wish that have one."""
    candidates = movers(state, queue)
    for first in candidates:
        for wish in open_wishes(state, first):
            found = pair(state, candidates, first, wish) or ring(state, candidates, first, wish)
            if found:
                return found
    return {}


def pair(state: State, candidates: list[Application], first: Application, wish: int) -> Destinations:
    """Returns the pair that takes `first` to `wish`, if there is one."""
    for second in candidates:
        if second.attends == wish and first.attends in open_wishes(state, second):
            return {first.number: wish, second.number: first.attends}
    return {}


def ring(state: State, candidates: list[Application], first: Application, wish: int) -> Destinations:
    """Returns the ring of three that takes `first` to `wish`, if there is one."""
    for second in candidates:
        if second.attends != wish:
            continue
        for second_wish in open_wishes(state, second):
            for third in candidates:
                if third.attends == second_wish and first.attends in open_wishes(state, third):
                    return {first.number: wish, second.number: second_wish, third.number: first.attends}
    return {}
