# SPDX-License-Identifier: Apache-2.0
"""A ledger with applications in every state, and with every place and right that an application can hold.

Each situation is a territory with four kindergartens. It has one copy of its application for each of YEARS, so that the
copies are in different queues and do not affect each other. Only the fourth kindergarten has open places.
"""
from __future__ import annotations

import dataclasses
import typing
from collections.abc import Callable

from model import stories
from model.amends import wish_fields
from model.story import OFFSET

NOW = "2026-11-19T10:00:00+05:00"
YEARS = range(2006, 2027)
EVIDENCE = "5b" * 16
BY_WISHES = {"by_wishes": True, "transfers": True}
SHORT = {"referral_days": 1}


@dataclasses.dataclass
class Situation:
    """`state` is the one that the application must be in at NOW. The other members say how it gets there."""

    state: str
    policy: dict[str, typing.Any] = dataclasses.field(default_factory=dict)
    wishes: tuple[int, ...] = ()
    has_twin: bool = False
    attends: bool = False  # It attends the first kindergarten.
    has_rival: bool = False  # A child of the same kindergarten asked for the second one later.
    has_partner: bool = False  # A child of the second kindergarten wants the first one.
    is_granted: bool = False  # It gets a grant for the first kindergarten on Tuesday.
    is_granted_again: bool = False  # It gets one on Thursday.
    then: tuple[str, ...] = ()  # The entries of Tuesday, after the grant.


SITUATIONS = {
    "waiting": Situation("waiting"),
    "waiting with a list and a twin": Situation("waiting", BY_WISHES, (1, 2), has_twin=True),
    "owed": Situation("waiting", BY_WISHES, (1, 2), is_granted=True, then=("revoke",)),
    "waiting after a lapse": Situation("waiting", SHORT, is_granted=True, then=("claim",)),
    "called": Situation("called", wishes=(1, 2), has_twin=True, is_granted=True),
    "called after a lapse": Situation("called", SHORT, is_granted=True, is_granted_again=True, then=("claim",)),
    "resting until a date": Situation("resting", BY_WISHES, (1, 2), then=("postpone",)),
    "resting after a lapse": Situation("resting", BY_WISHES | SHORT, (1, 2), is_granted=True),
    "paused": Situation("paused", SHORT | {"stop_list_days": 30}, (1,), is_granted=True, then=("claim",)),
    "referred to an open place": Situation("referred", then=("claim open",)),
    "referred by its list": Situation("referred", BY_WISHES, (1, 2), has_twin=True, is_granted=True),
    "referred in its last turn": Situation("referred", {"unused_limit": 1}, (1,), is_granted=True, then=("claim",)),
    "attending": Situation("enrolled", BY_WISHES, attends=True),
    "waiting for a transfer": Situation("enrolled", BY_WISHES, (2, 3), attends=True, has_rival=True),
    "in a single transfer": Situation("enrolled", BY_WISHES, (4,), attends=True),
    "in an exchange": Situation("enrolled", BY_WISHES, (2, 3), attends=True, has_partner=True),
    "left": Situation("enrolled", attends=True, then=("leave",)),
    "withdrawn": Situation("withdrawn", wishes=(1,), then=("withdraw",)),
}


@dataclasses.dataclass
class Copy:
    situation: Situation
    territory: int
    year: int
    number: int = 0
    neighbour: int = 0  # It attends the second kindergarten, if the situation has a rival or a partner.

    def kindergarten(self, rank: int) -> int:
        return 10 * self.territory + rank


class History(stories.Smooth):
    """All families have the code whose hash is SECRET_HASH. The leader begins the transfers that are due."""

    def __init__(self, secret_hash: str) -> None:
        super().__init__()
        self.secret_hash = secret_hash
        self.bulletins: dict[int, int] = {}
        self.territories = dict(enumerate(SITUATIONS.values(), 2))
        self.copies = {name: [Copy(situation, territory, year) for year in YEARS]
                       for territory, (name, situation) in enumerate(SITUATIONS.items(), 2)}
        self.write("version", rules=7)
        for territory, situation in self.territories.items():
            self.write("territory", territory=territory, name=f"Town {territory}", utc_offset_minutes=OFFSET)
            self.policy(territory=territory, **situation.policy)
            for number in range(10 * territory + 1, 10 * territory + 5):
                self.write("kindergarten", kindergarten=number, territory=territory, name=f"№ {number}", open=True)
        self.for_each(lambda copy: self.offer(copy, 4))
        self.pass_night("2026-11-15", "2026-11-16")
        self.for_each(self.join)
        self.for_each(lambda copy: self.offer(copy, 1), lambda situation: situation.is_granted)
        self.pass_night("2026-11-16", "2026-11-17")
        self.for_each(self.call, lambda situation: situation.is_granted)
        self.for_each(self.act)
        self.for_each(lambda copy: self.offer(copy, 2), lambda situation: situation.is_granted_again)
        self.pass_night("2026-11-18", "2026-11-19")
        self.for_each(self.call, lambda situation: situation.is_granted_again)

    def for_each(self, step: Callable[[Copy], object], applies: Callable[[Situation], bool] = bool) -> None:
        for copies in self.copies.values():
            for copy in copies:
                if applies(copy.situation):
                    step(copy)

    def pass_night(self, evening: str, morning: str) -> None:
        self.at(evening, "18:00")
        for territory in self.territories:
            self.write("publish", territory=territory, date=evening)
            self.bulletins[territory] = self.model.index
        self.at(morning, "07:00")
        for territory in self.territories:
            self.write("morning", territory=territory, date=morning)

    def offer(self, copy: Copy, rank: int) -> None:
        self.write("vacancy", kindergarten=copy.kindergarten(rank), birth_year=copy.year, kind="ordinary", places=1)

    def call(self, copy: Copy) -> None:
        self.write("grant", application=copy.number, bulletin=self.bulletins[copy.territory])

    def add_child(self, copy: Copy, attends: int = 0, wishes: tuple[int, ...] = ()) -> int:
        number = self.apply_for("first_priority", territory=copy.territory, birth_year=copy.year, evidence=EVIDENCE,
                                secret_hash=self.secret_hash)
        if attends:
            self.write("attend", application=number, kindergarten=copy.kindergarten(attends), evidence=EVIDENCE)
        if wishes:
            self.write("wish", application=number, **wish_fields([copy.kindergarten(rank) for rank in wishes]))
        return number

    def join(self, copy: Copy) -> None:
        situation = copy.situation
        copy.number = self.add_child(copy, int(situation.attends), situation.wishes)
        if situation.has_twin:
            twin = self.add_child(copy)
            self.write("rest", application=twin)
            self.write("twin", application=copy.number, twin=twin, evidence=EVIDENCE)
        if situation.has_rival:
            self.add_child(copy, 1, (2,))
        if situation.has_rival or situation.has_partner:
            copy.neighbour = self.add_child(copy, 2, (1,) if situation.has_partner else ())

    def act(self, copy: Copy) -> None:
        fields: dict[str, dict[str, object]] = {
            "claim": {"kindergarten": copy.kindergarten(1)},
            "claim open": {"kindergarten": copy.kindergarten(4)},
            "postpone": {"until": "2027-09-01"},
        }
        for name in copy.situation.then:
            self.write(name.split()[0], application=copy.number, **fields.get(name, {}))
