# SPDX-License-Identifier: Apache-2.0
"""Random entries that exercise version 5 of the rules. Most are acceptable in the model's present state."""

from __future__ import annotations

import datetime
from collections.abc import Callable
from typing import Any

from .amends import wish_fields
from .entries import CONTENT_BYTES_MAX, NO_EVIDENCE, Entry
from .localtime import Date, local_date
from .matching import due_transfer
from .postponement import DAYS_MAX
from .proposals import Proposer, place_fields
from .setting import Proposal, random_hex
from .state import LIVE, Application
from .transfers import member_fields

CIRCLE_SIZE = 7
CONTENTS = ("", '{"phone": "+7 7292 00 00 00"}', "not JSON", "я" * (CONTENT_BYTES_MAX // 2))
BAD_VALUES: dict[str, tuple[Any, ...]] = {
    "application": (0, 1, 4_000_000_000),
    "partner": (0, 1, 4_000_000_000),
    "second_partner": (0, 1, 4_000_000_000),
    "territory": (0, 99),
    "kindergarten": (0, 999),
    "evidence": (NO_EVIDENCE,),
    "date": ("1999-12-31", "2200-01-01"),
    "until": ("1999-12-31", "2200-01-01"),
    "content": ("x" * (CONTENT_BYTES_MAX + 1), "я" * (CONTENT_BYTES_MAX // 2) + "x"),
}


class TransferProposer:
    """Proposes entries. Each method returns one entry, or None if the state has nothing to which it could apply."""

    def __init__(self, proposer: Proposer, is_circle: bool) -> None:
        self.is_circle = is_circle
        self.proposer = proposer
        self.random = proposer.random
        self.state = proposer.state

    def pick(self, condition: Callable[[Application], object]) -> Application | None:
        """Returns an application that usually meets the condition. Before version 5, it returns any application."""
        found = list(self.state.applications.values())
        if self.state.rules >= 5:
            wanted = self.random.random() > 0.07
            found = [application for application in found if bool(condition(application)) == wanted]
        return self.random.choice(found) if found else None

    def kindergartens(self, territory: int) -> list[int]:
        """Returns the kindergartens of the territory or, now and then, those of all territories."""
        anywhere = self.random.random() < 0.06
        found = [n for n, known in self.state.kindergartens.items() if anywhere or known.territory == territory]
        return found or list(self.state.kindergartens)

    def today(self, territory: int) -> Date:
        return local_date(self.proposer.now(), self.state.territories[territory].utc_offset_minutes)

    def evidence(self) -> str:
        return random_hex(self.random, 16)

    def application(self) -> Proposal | None:
        """Proposes an application for a new child or, at times, for a child that attends or has left (R46)."""
        fields = self.proposer.application() or {}
        fields.pop("applied_at", None)
        attends = self.random.random() < 0.5
        known = self.pick(lambda a: a.state == "enrolled" and bool(a.attends) == attends)
        if known is not None and self.random.random() < 0.35:
            kind = self.random.choice((known.kind, known.kind, "correctional"))
            fields |= {"territory": known.territory, "child": known.child, "kind": kind}
        return "application", fields

    def mover(self, index: int) -> list[Proposal]:
        """Proposes the three entries that create a mover. The first of them will have `index`."""
        fields = self.proposer.application() or {}
        fields.pop("applied_at", None)
        numbers = self.kindergartens(fields["territory"])
        attends = self.random.choice(numbers)
        return [
            ("application", fields),
            ("attend", {"application": index, "kindergarten": attends, "evidence": self.evidence()}),
            ("wish", {"application": index} | wish_fields(self.wishes(attends, numbers))),
        ]

    def attend(self) -> Proposal | None:
        child = self.pick(lambda a: a.state in ("waiting", "resting", "enrolled") and not a.attends)
        if child is None:
            return None
        kindergarten = self.random.choice(self.kindergartens(child.territory))
        return "attend", {"application": child.number, "kindergarten": kindergarten, "evidence": self.evidence()}

    def wishes(self, attends: int, numbers: list[int]) -> list[int]:
        """Chooses wishes among `numbers`. A wish for only the next one of the first three leads to rings."""
        if self.is_circle:
            steps = self.random.sample(range(1, CIRCLE_SIZE // 2 + 1), self.random.choice((1, 2, 3)))
            return [(attends - 1 + step) % CIRCLE_SIZE + 1 for step in steps]
        if attends in numbers[:3] and self.random.random() < 0.6:
            return [numbers[(numbers.index(attends) + 1) % len(numbers[:3])]]
        numbers = [number for number in numbers if number != attends or self.random.random() < 0.1]
        return self.random.sample(numbers, min(len(numbers), self.random.choice((0, 1, 1, 1, 2, 2, 5))))

    def wish(self) -> Proposal | None:
        child = self.pick(lambda a: a.attends and a.transfer is None and (not a.wishes or self.random.random() < 0.3))
        if child is None:
            return None
        wishes = self.wishes(child.attends, self.kindergartens(child.territory))
        return "wish", {"application": child.number} | wish_fields(wishes)

    def about_attending(self) -> Proposal | None:
        """Proposes an entry about a child that attends, whether or not it is in a transfer (R44, R45)."""
        child = self.pick(lambda a: a.attends)
        if child is None:
            return None
        type_ = self.random.choice(("leave", "leave", "reinstate", "secret"))
        fields: Entry = {"application": child.number}
        if type_ == "secret":
            fields["secret_hash"] = random_hex(self.random, 32)
        return type_, fields

    def confirm(self) -> Proposal | None:
        member = self.pick(lambda a: a.transfer)
        return None if member is None else ("enrol", {"application": member.number})

    def disturb(self) -> Proposal | None:
        """Proposes an entry that cancels or extends a transfer, or that is refused during one."""
        member = self.pick(lambda a: a.transfer)
        if member is None or member.transfer is None:
            return None
        named: Entry = {"application": member.number}
        last_day = member.transfer.last_day + datetime.timedelta(days=self.random.choice((0, 1, 1, 3, 40)))
        number = self.random.choice((member.attends, member.transfer.destinations[member.number]))
        closing = {"kindergarten": number, "territory": member.territory, "name": "Closed", "open": False}
        proposals: list[Proposal] = [
            ("decline", named),
            ("revoke", named),
            ("extend", named | {"last_day": last_day.isoformat()}),
            ("kindergarten", closing),
            ("wish", named | wish_fields(self.random.choice(([], [number])))),
        ]
        return self.random.choices(proposals, (3, 3, 3, 2, 1))[0]

    def reopen(self) -> Proposal | None:
        for number, known in self.state.kindergartens.items():
            if not known.open:
                return "kindergarten", {"kindergarten": number, "territory": known.territory, "name": "x", "open": True}
        return None

    def second_place(self) -> Proposal | None:
        """Proposes the next step towards a second place for a child that attends (R42, R46)."""
        child = self.pick(lambda a: any(other.attends for other in self.state.applications.values()
                                        if other is not a and other.child == a.child))
        if child is None:
            return None
        named: Entry = {"application": child.number}
        if child.state not in LIVE:
            return "reinstate", named
        for other in self.state.others_of_child(child, child.child):
            if child.state == "referred" and other.attends and other.transfer is None:
                numbers = [number for number in self.kindergartens(child.territory) if number != other.attends]
                return "wish", {"application": other.number} | wish_fields(numbers)
        if child.state == "referred":
            return "enrol", named
        if child.kind == "correctional" or self.random.random() < 0.1:
            return "correct", named | {"birth_year": child.birth_year, "kind": "ordinary"}
        for (number, *queue), count in self.state.open.items():
            if count > 0 and queue == [child.birth_year, child.kind]:
                return "claim", named | {"kindergarten": number}
        number = self.random.choice(self.kindergartens(child.territory))
        if not child.wishes:
            return "wish", named | wish_fields([number])
        return "vacancy", place_fields((child.wishes[0], child.birth_year, child.kind), 2)

    def postpone(self) -> Proposal | None:
        child = self.pick(lambda a: a.state in ("waiting", "called", "resting"))
        if child is None:
            return None
        days = self.random.choice((0, 1, 1, 2, 3, 5, DAYS_MAX, DAYS_MAX + 1))
        until = self.today(child.territory) + datetime.timedelta(days=days)
        return "postpone", {"application": child.number, "until": until.isoformat()}

    def identify(self) -> Proposal | None:
        child = self.pick(lambda a: a.state in LIVE or a.attends)
        if child is None:
            return None
        other = self.random.choice(list(self.state.applications.values()))
        pseudonym = self.random.choice((child.child, other.child, other.child, random_hex(self.random, 16)))
        return "identify", {"application": child.number, "child": pseudonym, "evidence": self.evidence()}

    def calendar(self) -> Proposal | None:
        """Proposes a day in the coming week, so that local and general entries often name the same one."""
        territory = self.random.choice(list(self.state.territories))
        date = self.today(territory) + datetime.timedelta(days=self.random.randrange(-1, 6))
        fields = {"date": date.isoformat(), "working": self.random.random() < 0.4}
        if self.random.random() < 0.3:
            return "calendar", fields
        return "local_calendar", {"territory": territory} | fields

    def details(self) -> Proposal | None:
        territory = self.random.choice(list(self.state.territories))
        kindergarten = self.random.choice((0, self.random.choice(list(self.state.kindergartens))))
        content = self.random.choice(CONTENTS)
        return "details", {"territory": territory, "kindergarten": kindergarten, "content": content}

    def policy(self) -> Proposal | None:
        fields = self.proposer.policy() or {}
        if self.random.random() < 0.7:
            fields |= {"by_wishes": True, "halted": False}
        was_set = self.state.territories[fields["territory"]].transfers
        return "policy", fields | {"transfers": not was_set or self.random.random() < 0.6}

    def transfer(self) -> Proposal | None:
        """Proposes a transfer that is due with its members shuffled or replaced, or one that is not due at all."""
        child = self.pick(lambda a: a.attends and a.wishes)
        if child is None:
            return None
        members = list(due_transfer(self.state, child.queue())) or [child.number]
        if self.random.random() < 0.5:
            self.random.shuffle(members)
        else:
            members = [*members[: self.random.randrange(len(members))], child.number]
        return "transfer", member_fields(members)

    def spoil(self, proposal: Proposal) -> Proposal:
        """Replaces one field with a value that is unknown or out of range."""
        type_, fields = proposal
        names = [name for name in fields if name in BAD_VALUES]
        if not names:
            return proposal
        name = self.random.choice(names)
        return type_, fields | {name: self.random.choice(BAD_VALUES[name])}


WEIGHTS: dict[Callable[[TransferProposer], Proposal | None], float] = {
    TransferProposer.application: 5,
    TransferProposer.attend: 5,
    TransferProposer.wish: 12,
    TransferProposer.about_attending: 3,
    TransferProposer.confirm: 6,
    TransferProposer.disturb: 8,
    TransferProposer.reopen: 3,
    TransferProposer.second_place: 7,
    TransferProposer.postpone: 2.5,
    TransferProposer.identify: 2,
    TransferProposer.calendar: 3,
    TransferProposer.details: 2.5,
    TransferProposer.policy: 3,
    TransferProposer.transfer: 2.5,
}
"""The relative frequency of each kind of proposal."""
