# SPDX-License-Identifier: Apache-2.0
"""How a transfer begins (R49), and how it is completed or cancelled (R50)."""

from __future__ import annotations

from .entries import MEMBERS, Entry
from .localtime import Date, local_date
from .matching import due_transfer
from .state import Application, State, Transfer


def begin(state: State, entry: Entry) -> str:
    """Applies a `transfer` entry (R49)."""
    first = state.applications[entry["application"]]
    destinations = due_transfer(state, first.queue())
    if not destinations:
        return "not_due"
    if member_fields(list(destinations)) != {name: entry[name] for name in MEMBERS}:
        return "not_next"
    territory = state.territories[first.territory]
    today = local_date(entry["time"], territory.utc_offset_minutes)
    last_day = state.calendar_of(first.territory).last_day_of_referral(today, territory.referral_days)
    transfer = Transfer(entry["index"], first.territory, destinations, last_day)
    for member in members(state, transfer):
        member.transfer = transfer
    if transfer.is_single():
        state.open[destinations[first.number], first.birth_year, first.kind] -= 1
    return "ok"


def member_fields(numbers: list[int]) -> Entry:
    """Returns the fields of the `transfer` entry that names these applications."""
    return dict(zip(MEMBERS, (*numbers, 0, 0)))


def members(state: State, transfer: Transfer) -> list[Application]:
    """Returns the members in the order A, B, C."""
    return [state.applications[number] for number in transfer.destinations]


def report_place(state: State, member: Application, kindergarten: int) -> None:
    """Reports one place of the member's queue, unless the kindergarten is closed (R24)."""
    if state.kindergartens[kindergarten].open:
        place = (kindergarten, member.birth_year, member.kind)
        state.reported[place] = state.reported.get(place, 0) + 1


def confirm(state: State, member: Application, transfer: Transfer) -> str:
    """Applies the `enrol` of a member. The last confirmation completes the transfer."""
    if member.number in transfer.confirmed:
        return "wrong_state"
    transfer.confirmed.add(member.number)
    if transfer.confirmed == set(transfer.destinations):
        if transfer.is_single():
            report_place(state, member, member.attends)
        for each in members(state, transfer):
            each.attends = transfer.destinations[each.number]
            each.wishes = []
            each.transfer = None
    return "ok"


def cancel(state: State, transfer: Transfer) -> None:
    """Cancels a transfer. The members stay where they are, and the place of a single is returned."""
    for member in members(state, transfer):
        member.transfer = None
        if transfer.is_single():
            report_place(state, member, transfer.destinations[member.number])


def decline(state: State, member: Application, transfer: Transfer) -> str:
    """Applies the `decline` of a member."""
    member.wishes.remove(transfer.destinations[member.number])
    cancel(state, transfer)
    return "ok"


def revoke(member: Application, transfer: Transfer) -> str:
    """Applies the `revoke` of a member. The place of the single disappears."""
    if not transfer.is_single():
        return "wrong_state"
    member.transfer = None
    return "ok"


def lapse(state: State, territory: int, date: Date) -> None:
    """Cancels the transfers of a territory whose last day is before `date`, as part of R23 (a)."""
    for transfer in state.transfers():
        if transfer.territory != territory or transfer.last_day >= date:
            continue
        for member in members(state, transfer):
            if member.number not in transfer.confirmed:
                member.wishes = []
        cancel(state, transfer)


def cancel_those_to(state: State, kindergarten: int) -> None:
    """Cancels the transfers that have the kindergarten, which has just been closed, as a destination."""
    for transfer in state.transfers():
        if kindergarten in transfer.destinations.values():
            cancel(state, transfer)
