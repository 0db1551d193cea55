# SPDX-License-Identifier: Apache-2.0
"""The rules of the queue, applied to one entry after the other."""

from __future__ import annotations

from collections.abc import Callable

from . import attendance, clock, family, office, opening, postponement, renewal, transfers, wishes
from .entries import CLUSTER, MEMBERS, SINCE, WISHES, Entry, content_of, is_out_of_range, request_of
from .localtime import DAY_MS, parse_hour
from .order import positions_by_walk
from .permission import allowed_by_role, allowed_by_scope
from .places import settle
from .state import Application, Queue, State

REQUEST_MS = 400 * DAY_MS
HEADER = "territory,birth_year,kind,position,application,category,state"

HANDLERS: dict[str, Callable[[State, Entry], str]] = {
    "territory": office.territory,
    "policy": office.policy,
    "calendar": office.calendar,
    "kindergarten": office.kindergarten,
    "application": family.application,
    "reclassify": family.reclassify,
    "correct": family.correct,
    "withdraw": family.withdraw,
    "reinstate": family.reinstate,
    "claim": family.claim,
    "decline": family.decline,
    "ready": family.ready,
    "vacancy": office.vacancy,
    "retract": office.retract,
    "enrol": family.enrol,
    "publish": clock.publish,
    "morning": clock.morning,
    "grant": clock.grant,
    "actor": office.actor,
    "secret": family.secret,
    "rest": family.rest,
    "wish": wishes.wish,
    "twin": wishes.twin,
    "extend": family.extend,
    "revoke": family.revoke,
    "redate": family.redate,
    "attend": attendance.attend,
    "leave": attendance.leave,
    "transfer": transfers.begin,
    "postpone": postponement.postpone,
    "identify": attendance.identify,
    "local_calendar": office.local_calendar,
    "details": office.details,
    "renew": renewal.renew,
}


class Model:
    """The state after the entries applied so far."""

    def __init__(self) -> None:
        self.state = State()
        self.index = 0
        self.time = 0
        self.requests: dict[str, Entry] = {}
        """R29: the remembered entry of each request id."""

    def apply(self, entry: Entry) -> str:
        """Applies one entry and returns its result. Indexes are contiguous from 1, and no time is before the last."""
        assert entry["index"] == self.index + 1, f"index {entry['index']} after {self.index}"
        assert entry["time"] >= self.time, f"index {entry['index']}: the time goes back"
        self.index = entry["index"]
        self.time = entry["time"]
        if entry["type"] == "version":
            raise_version(self.state, entry["rules"])
        result = "ok" if entry["type"] in CLUSTER else self.judge(entry)
        opening.advance(self.state, entry)
        return result

    def judge(self, entry: Entry) -> str:
        """The result of an entry that the rules look at."""
        result = self.repeat_of(entry)
        if result is None:
            result = refusal(self.state, entry)
        if result is None:
            result = HANDLERS[entry["type"]](self.state, entry)
        if result == "ok":
            settle(self.state)
            postponement.forget_end_dates(self.state)
            renewal.forget_lapse(self.state, entry)
        return result

    def repeat_of(self, entry: Entry) -> str | None:
        """R29: `repeated` or `conflict`; None for every other entry, which is remembered by its id if it has one."""
        request = request_of(entry)
        if request is None:
            return None
        # AMBIGUOUS (R29): a repeated or conflicting entry is not itself an "earlier entry with the same id": the 400
        # days count from the remembered one and are not prolonged by repeats.
        earlier = self.requests.get(request)
        if earlier is not None:
            if entry["time"] - earlier["time"] <= REQUEST_MS:
                return "repeated" if content_of(entry) == content_of(earlier) else "conflict"
        self.requests[request] = entry
        return None

    def queues(self) -> list[Queue]:
        """Every queue that has an application, ended ones too, in the order of `positions`."""
        return sorted({application.queue() for application in self.state.applications.values()})

    def calling_of(self, queue: Queue) -> tuple[list[Application], int, int, int]:
        """What the order of calling depends on: who waits, the cycle position, the ratio's two numbers."""
        territory = self.state.territories[queue[0]]
        cycle = self.state.cycle.get(queue, 0)
        return self.state.waiting(queue), cycle, territory.first_priority, territory.general

    def positions(self, method: Callable[..., dict[int, int]] = positions_by_walk) -> list[str]:
        """R8: the lines of `kezek-audit positions`, the header first, without line ends. METHOD is from `order`."""
        lines = [HEADER]
        for queue in self.queues():
            positions = method(*self.calling_of(queue))
            for number in sorted(self.state.applications):
                application = self.state.applications[number]
                if application.queue() == queue:
                    row = (*queue, positions.get(number, 0), number, application.category, application.state)
                    lines.append(",".join(str(value) for value in row))
        return lines

    def attendance(self) -> list[str]:
        """Returns the lines of `kezek-audit attendance`, the header first, without line ends."""
        return attendance.csv_lines(self.state)


def raise_version(state: State, rules: int) -> None:
    """Applies a `version` entry. The one that reaches version 9 protects the deadlines of every territory (R61)."""
    if state.rules < 9 <= rules:
        for territory in state.territories.values():
            territory.protect_deadlines = True
    state.rules = max(state.rules, rules)


def refusal(state: State, entry: Entry) -> str | None:
    """The first of the results from `not_allowed` to `invalid` that the entry gets, if any."""
    if state.rules < SINCE.get(entry["type"], 1):
        return "invalid"
    if state.rules < 4 and entry["type"] == "policy" and (entry.get("by_wishes") or entry.get("halted")):
        return "invalid"
    if state.rules < 5 and entry["type"] == "policy" and entry.get("transfers"):
        return "invalid"
    if state.rules < 6 and (entry.get("protect_deadlines") or entry.get("cancel")):
        return "invalid"
    has_actors = len(state.actors) > 0
    if has_actors and not allowed_by_role(state, entry):
        return "not_allowed"
    unknown = unknown_of(state, entry)
    if unknown is not None:
        return unknown
    if has_actors and not allowed_by_scope(state, entry):
        return "not_allowed"
    if entry["type"] == "application" and "applied_at" in entry:
        # R14: nothing of an older register once the register is closed, whether or not there are actors.
        if state.territories[entry["territory"]].register_closed:
            return "not_allowed"
    if is_out_of_range(entry):
        return "invalid"
    if entry["type"] == "policy" and is_invalid_policy(state, entry):
        return "invalid"
    if entry["type"] == "actor" and is_invalid_actor(state, entry):
        return "invalid"
    if entry["type"] == "wish" and is_invalid_wish(entry):
        return "invalid"
    return None


def unknown_of(state: State, entry: Entry) -> str | None:
    """The `unknown_…` that the entry gets, if any, in the order of its fields."""
    # Of the types that are looked at for two of the three, `claim` has the application and `actor` the territory
    # before the kindergarten, so one order does for all.
    if "application" in entry and entry["application"] not in state.applications:
        return "unknown_application"
    if "territory" in entry and entry["type"] != "territory":
        is_all = entry["type"] == "actor" and entry["territory"] == 0
        if not is_all and entry["territory"] not in state.territories:
            return "unknown_territory"
    if "kindergarten" in entry and entry["type"] != "kindergarten":
        # AMBIGUOUS (Results): "a kindergarten that is 0" is read as that of any type, not of `actor` alone; so a
        # `claim`, `vacancy` or `retract` for kindergarten 0 is `invalid` by its range and not unknown.
        if entry["kindergarten"] != 0 and entry["kindergarten"] not in state.kindergartens:
            return "unknown_kindergarten"
    if entry.get("twin", 0) != 0 and entry["twin"] not in state.applications:
        return "unknown_application"
    if entry["type"] == "transfer" and any(entry[name] not in (0, *state.applications) for name in MEMBERS):
        return "unknown_application"
    if entry["type"] == "wish" and any(entry[name] not in (0, *state.kindergartens) for name in WISHES):
        return "unknown_kindergarten"
    return None


def is_invalid_wish(entry: Entry) -> bool:
    """R31: a number behind a 0, or the same number twice."""
    wishes = [entry[name] for name in WISHES]
    named = [number for number in wishes if number != 0]
    return wishes[: len(named)] != named or len(set(named)) < len(named)


def is_invalid_policy(state: State, entry: Entry) -> bool:
    """R11: the evening is later in the day than the morning, a closed register stays closed, and transfers need wishes."""
    if parse_hour(entry["evening"]) <= parse_hour(entry["morning"]):
        return True
    territory = state.territories[entry["territory"]]
    if entry.get("transfers", territory.transfers) and not entry.get("by_wishes", territory.by_wishes):
        return True
    return territory.register_closed and not entry["register_closed"]


def is_invalid_actor(state: State, entry: Entry) -> bool:
    """R30: a kindergarten goes with the role of that name; there is always an administrator of all territories."""
    # AMBIGUOUS (R30): "goes with that role and no other" also means that this role has one that is not 0.
    has_kindergarten = entry["kindergarten"] != 0
    if has_kindergarten != (entry["role"] == "kindergarten"):
        return True
    is_for_all = entry["role"] == "administrator" and entry["territory"] == 0
    if not state.actors:
        return not is_for_all
    # Version 2: an administrator of all territories is left.
    return state.rules >= 2 and not is_for_all and state.administrators() <= {entry["number"]}
