# SPDX-License-Identifier: Apache-2.0
"""Recognises the events of version 5 that random histories must reach, by comparing the state around an entry."""

from __future__ import annotations

import copy
from collections.abc import Iterator

from .entries import Entry
from .matching import first_exchange, first_single, is_grant_due
from .state import State, Transfer

SHAPES = {1: "single", 2: "pair", 3: "ring"}
ENDINGS = ("completed", "decline", "morning", "kindergarten")
EVENTS = (
    *(f"{shape}: begun" for shape in SHAPES.values()),
    *(f"{shape}: ended by {ending}" for shape in SHAPES.values() for ending in ENDINGS),
    "single: ended by revoke",
    "single: completed from a closed kindergarten",
    "exchange: revoke refused",
    "exchange: a confirmed member declines",
    "exchange: lapses with a confirmed member",
    "transfer: ended by an enrolment elsewhere",
    "transfer: extended",
    "transfer: last day moved by calendar",
    "transfer: last day moved by local_calendar",
    "transfer: outlives its policy",
    "transfer: waits for a grant",
    "transfer: a single comes before an exchange",
    "R42: an enrolment ends another attendance",
    "R42: a referral of version 4 leads to attendance",
    "R43: a child enrolled in version 4 attends",
    "R45: reinstate ends an attendance",
    *(f"R46: {type_} refused" for type_ in ("application", "reinstate", "correct")),
    "R47: wishes removed without transfers",
    "R51: a called application postpones",
    "R51: a morning ends a rest",
    "R51: a wish leaves a rest in place",
    "R51: an end date is forgotten",
    "R52: a pseudonym changes",
    "R53: calendar replaces a local day",
)


def snapshot(state: State) -> State:
    """Returns a copy of the state that is deep enough for `events_of`."""
    before = copy.copy(state)
    before.applications = {number: copy.copy(application) for number, application in state.applications.items()}
    for application in before.applications.values():
        application.transfer = copy.deepcopy(application.transfer)
    before.local_days = dict(state.local_days)
    before.ever_of_child = {child: set(numbers) for child, numbers in state.ever_of_child.items()}
    before.sorted_queues = {}
    return before


def events_of(before: State, entry: Entry, result: str, after: State, switch_index: int) -> Iterator[str]:
    """Yields the events of an entry. Version 5 began at `switch_index`."""
    if result != "ok":
        yield from refusal_events(before, entry, result)
        return
    transfers = {transfer.number: transfer for transfer in after.transfers()}
    for transfer in before.transfers():
        if transfer.number not in transfers:
            yield from ending_events(before, entry, transfer)
        elif transfers[transfer.number].last_day != transfer.last_day:
            yield "transfer: extended" if entry["type"] == "extend" else f"transfer: last day moved by {entry['type']}"
        elif not after.territories[transfer.territory].transfers:
            yield "transfer: outlives its policy"
    if entry["type"] == "transfer":
        yield f"{SHAPES[len(transfers[entry['index']].destinations)]}: begun"
    if entry["type"] == "calendar" and before.local_days != after.local_days:
        yield "R53: calendar replaces a local day"
    if entry["type"] == "morning":
        if any(a.until and not after.applications[a.number].until for a in before.applications.values()):
            yield "R51: a morning ends a rest"
    if entry["type"] != "application" and "application" in entry:
        yield from application_events(before, entry, after, switch_index)


def ending_events(before: State, entry: Entry, transfer: Transfer) -> Iterator[str]:
    """Yields the events of a transfer that the entry ended (R50)."""
    type_, named = entry["type"], entry.get("application", 0)
    if type_ == "enrol" and named not in transfer.destinations:
        yield "transfer: ended by an enrolment elsewhere"
        return
    yield f"{SHAPES[len(transfer.destinations)]}: ended by {'completed' if type_ == 'enrol' else type_}"
    if type_ == "enrol" and not before.kindergartens[before.applications[named].attends].open:
        yield "single: completed from a closed kindergarten"
    if type_ == "decline" and named in transfer.confirmed:
        yield "exchange: a confirmed member declines"
    if type_ == "morning" and transfer.confirmed:
        yield "exchange: lapses with a confirmed member"


def application_events(before: State, entry: Entry, after: State, switch_index: int) -> Iterator[str]:
    """Yields the events of an accepted entry that names an application."""
    type_, was, now = entry["type"], before.applications[entry["application"]], after.applications[entry["application"]]
    has_transfers = after.territories[now.territory].transfers
    conditions = {
        "R42: an enrolment ends another attendance":
            type_ == "enrol" and any(other.attends for other in before.others_of_child(was, was.child)),
        "R42: a referral of version 4 leads to attendance":
            now.attends and was.referral and was.referral.number < switch_index,
        "R43: a child enrolled in version 4 attends":
            type_ == "attend" and was.state == "enrolled" and was.number < switch_index,
        "R45: reinstate ends an attendance": type_ == "reinstate" and was.attends,
        "R47: wishes removed without transfers": type_ == "wish" and was.attends and was.wishes and not has_transfers,
        "R51: a called application postpones": type_ == "postpone" and was.state == "called",
        "R51: a wish leaves a rest in place": type_ == "wish" and now.wishes and now.until,
        "R51: an end date is forgotten": was.until and not now.until,
        "R52: a pseudonym changes": was.child != now.child,
    }
    yield from (name for name, holds in conditions.items() if holds)
    if has_transfers and type_ == "wish":
        single, exchange = first_single(after, now.queue()), first_exchange(after, now.queue())
        if (single or exchange) and is_grant_due(after, now.queue()):
            yield "transfer: waits for a grant"
        elif single and exchange:
            yield "transfer: a single comes before an exchange"


def refusal_events(before: State, entry: Entry, result: str) -> Iterator[str]:
    """Yields the events of a refused entry."""
    type_, named = entry["type"], before.applications.get(entry.get("application", 0))
    if type_ == "revoke" and result == "wrong_state" and named is not None and named.transfer is not None:
        yield "exchange: revoke refused"
    if result == "duplicate" and type_ in ("application", "reinstate", "correct"):
        if named is None:
            child = (entry["territory"], entry["kind"], entry["child"], 0)
        else:
            child = (named.territory, entry.get("kind", named.kind), named.child, named.number)
        if not before.has_other_live(*child):
            yield f"R46: {type_} refused"
