# SPDX-License-Identifier: Apache-2.0
"""Explains position changes by comparing all applications before and after each stage of each entry.

See docs/reference/explanations.md.
"""

from __future__ import annotations

import dataclasses
from unittest import mock

from . import clock
from .entries import Entry
from .model import Model
from .order import positions_by_walk
from .state import Application, Queue

OTHERS = {
    "take_or_call": "called",
    "grant": "twin",
    "wish": "ready",
    "revoke": "revoked",
    "redate": "redated",
    "claim": "took_open",
    "withdraw": "withdrew",
    "rest": "rested",
    "reclassify": "reclassified",
    "correct": "corrected",
    "reinstate": "reinstated",
    "decline": "declined",
    "ready": "ready",
    "retract": "owed",
    "kindergarten": "owed",
    "policy": "ratio",
    "lapse_referrals": "lapsed",
    "end_pauses": "pause_over",
    "end_postponements": "rest_over",
    "morning": "unused",
    "attend": "attended",
    "postpone": "rested",
    "renew": "renewed",
}
"""What others call a stage. A stage is an entry's type, or a part of a morning."""

OWN = OTHERS | {"application": "joined", "claim": "claimed", "enrol": "enrolled", "postpone": "postponed"}
NOTES = {"extend": "extended", "calendar": "last_day_moved", "secret": "new_code",
         "local_calendar": "last_day_moved", "identify": "identified"}


@dataclasses.dataclass
class Move:
    """A line of an explanation; `values` are those of the braces."""

    index: int
    time: int
    cause: str
    before: int
    after: int
    values: dict[str, object]
    further: bool = False
    """Whether it moved by more places than applications."""


@dataclasses.dataclass
class Membership:
    """The part of one application in a transfer."""

    destination: int
    confirmed: bool
    last_day: object


@dataclasses.dataclass
class Moment:
    """Everybody at one moment, and the order of calling in each queue."""

    applications: dict[int, Application]
    positions: dict[int, int]
    calling: dict[Queue, tuple[int, int, int]]
    last_days: dict[int, object] = dataclasses.field(default_factory=dict)
    memberships: dict[int, Membership] = dataclasses.field(default_factory=dict)
    is_restoring: bool = False

    def standing(self, number: int) -> tuple | None:
        """What counts as a change of the application itself."""
        application = self.applications.get(number)
        if application is None:
            return None
        return application.queue(), application.state, application.category, application.owed, application.applied_at

    def waiting_set(self, number: int) -> str:
        """The category by which it is called, or `owed`."""
        application = self.applications[number]
        return "owed" if application.owed else application.category


def moment_of(model: Model) -> Moment:
    """How it is now."""
    moment = Moment({n: dataclasses.replace(a) for n, a in model.state.applications.items()}, {}, {})
    moment.is_restoring = model.state.in_opening
    moment.last_days = {n: a.referral.last_day for n, a in model.state.applications.items() if a.referral}
    moment.last_days |= {n: a.grant.bulletin.last_day for n, a in model.state.applications.items() if a.grant}
    for transfer in model.state.transfers():
        for number, destination in transfer.destinations.items():
            moment.memberships[number] = Membership(destination, number in transfer.confirmed, transfer.last_day)
    for queue in model.queues():
        waiting, *calling = model.calling_of(queue)
        moment.calling[queue] = tuple(calling)
        moment.positions |= positions_by_walk(waiting, *calling)
    return moment


def stages_of(model: Model, entry: Entry) -> list[tuple[str, Moment]]:
    """Applies the entry. Returns how it was after each of its stages."""
    stages: list[tuple[str, Moment]] = []

    def watched(name: str):
        part = getattr(clock, name)

        def call(*arguments) -> None:
            part(*arguments)
            stages.append((name, moment_of(model)))

        return call

    parts = {name: watched(name) for name in ("lapse_referrals", "end_pauses", "end_postponements", "take_or_call")}
    with mock.patch.multiple(clock, **parts):
        model.apply(entry)
    return [*stages, (entry["type"], moment_of(model))]


def movers(before: Moment, after: Moment, number: int) -> int:
    """How many applications that came into its queue, or go first now, moved it, if they did so one by one, in order of
    number."""
    queue = after.applications[number].queue()
    waiting = [a for a in after.applications.values() if a.state == "waiting" and a.queue() == queue]
    came = [a for a in waiting if a.number not in before.positions or before.applications[a.number].owed != a.owed]
    if len(came) < 2:
        return 1
    there = [a for a in waiting if a not in came]
    there += [before.applications[a.number] for a in came if a.number in before.positions]
    count, position = 0, before.positions[number]
    for application in sorted(came, key=lambda a: a.number):
        there = [a for a in there if a.number != application.number] + [application]
        now = positions_by_walk(there, *after.calling[queue])[number]
        count += now != position
        position = now
    return count


def cause_of_others(stage: str, entry: Entry, after: Moment, number: int) -> str:
    """The name of what others did."""
    if stage == "take_or_call" and after.applications[entry["application"]].state == "referred":
        return "placed"
    if stage != "application":
        return OTHERS[stage]
    if after.waiting_set(number) == entry["category"]:
        return "joined_earlier"
    return f"joined_{entry['category']}"


def renewal_cause(application: Application) -> str:
    """Returns the cause of the move by which a renewal left the application in its present state."""
    if application.state == "referred":
        return "own_renewed"
    return "own_lapse_undone_owed" if application.owed else "own_lapse_undone"


def moves_of(entry: Entry, stage: str, before: Moment, after: Moment, number: int) -> list[Move]:
    """What the stage did to the application, or to its position."""
    was, now = before.standing(number), after.standing(number)
    places = before.positions.get(number, 0), after.positions.get(number, 0)
    if stage == "renew" and entry["application"] == number and entry["result"] == "ok":
        return [Move(entry["index"], entry["time"], renewal_cause(after.applications[number]), *places, {"n": 0})]
    if now is None or (was == now and places[0] == places[1]):
        return []
    application = after.applications[number]
    ratios = ["{1}:{2}".format(*moment.calling.get(now[0], (0, 0, 0))) for moment in (before, after)]
    if was == now:
        values = {"n": movers(before, after, number), "ratio": ratios[1], "old": ratios[0], "new": ratios[1]}
        cause = cause_of_others(stage, entry, after, number)
        further = cause != "ratio" and abs(places[1] - places[0]) > values["n"]
        return [Move(entry["index"], entry["time"], cause, *places, values, further)]
    values = {"n": application.unused_grants, "category": application.category}
    cause = OWN[stage]
    if stage == "take_or_call" and now[1] == "referred":
        cause = "placed"
    if stage == "end_pauses" and now[1] == "resting":
        cause = "resting"
    moves = [Move(entry["index"], entry["time"], f"own_{cause}", *places, values)]
    if was is not None and was[1] in ("called", "referred") and stage not in ("rest", "postpone"):
        if now[1] in ("paused", "resting"):
            moves.append(Move(entry["index"], entry["time"], f"own_{now[1]}", 0, 0, values))
    for move in moves:
        if move.cause == "own_resting" and application.unused_grants == 0:
            move.cause = "own_on_hold"
    return moves


def transfer_cause(entry: Entry, was: Membership | None, now: Membership | None, number: int) -> str | None:
    """Returns what the entry did to the transfer of an application that stays in its kindergarten."""
    kind = entry["type"]
    if was == now:
        return None
    if was is None:
        return "began"
    if now is not None:
        return {"enrol": "confirmed", "extend": "extended", "morning": "outage"}.get(kind, "last_day_moved")
    own_reasons = {
        "declined": kind == "decline" and entry["application"] == number,
        "lapsed": kind == "morning" and not was.confirmed,
        "revoked": kind == "revoke",
        "closed": kind == "kindergarten" and entry["kindergarten"] == was.destination,
    }
    return next((reason for reason, holds in own_reasons.items() if holds), "cancelled")


def attendance_cause(entry: Entry, before: Moment, after: Moment, number: int) -> str | None:
    """Returns what the entry did to the attendance or the transfer of an application that stays enrolled."""
    was, now = before.applications.get(number), after.applications[number]
    if was is None or (was.state, now.state) != ("enrolled", "enrolled"):
        return None
    if was.attends == now.attends:
        cause = transfer_cause(entry, before.memberships.get(number), after.memberships.get(number), number)
        return cause and f"transfer_{cause}"
    if now.attends:
        return "transfer_completed" if was.attends else "place_recorded"
    return "left" if entry["type"] == "leave" else "enrolled_elsewhere"


def notes_of(entry: Entry, before: Moment, after: Moment, number: int) -> list[Move]:
    """Returns the move for a detail of the application that the entry changed, such as its wishes."""
    was, now, kind = before.applications.get(number), after.applications[number], entry["type"]
    is_named = entry.get("application") == number and entry["result"] == "ok"
    if of_attendance := attendance_cause(entry, before, after, number):
        cause = of_attendance
    elif kind == "postpone" and is_named and was.state == "resting":
        cause = "start_date_set"
    elif entry.get("cancel") and is_named and was.state in ("called", "referred"):
        cause = "call_cancelled" if was.state == "called" else "referral_cancelled"
    elif kind == "morning" and (now.referral or now.grant) and before.last_days[number] != after.last_days[number]:
        cause = "outage"
    elif kind == "wish" and is_named:
        cause = "wished" if now.wishes else "wishes_removed"
    elif kind == "twin" and was.twin != now.twin:
        cause = "joined_twin" if now.twin else "parted_twin"
    elif kind == "secret" and is_named and after.is_restoring and not int(entry["secret_hash"], 16):
        cause = "code_voided"
    elif kind in NOTES and (is_named or before.last_days.get(number) != after.last_days.get(number)):
        cause = NOTES[kind]
    else:
        return []
    position = before.positions.get(number, 0)
    causes = ["transfer_confirmed", cause] if cause == "transfer_completed" and is_named else [cause]
    return [Move(entry["index"], entry["time"], f"own_{it}", position, position, {"n": 0}) for it in causes]


def explain(entries: list[Entry]) -> dict[int, list[Move]]:
    """The explanation of every application that these entries make."""
    model = Model()
    explanations: dict[int, list[Move]] = {}
    before = moment_of(model)
    for entry in entries:
        for stage, after in stages_of(model, entry):
            for number in after.applications:
                explanations.setdefault(number, []).extend(notes_of(entry, before, after, number))
                explanations[number].extend(moves_of(entry, stage, before, after, number))
            before = after
    return explanations
