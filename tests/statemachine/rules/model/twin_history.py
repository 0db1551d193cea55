# SPDX-License-Identifier: Apache-2.0
"""A random history that reaches version 8 of the rules, with many children whose twins already have a place."""

from __future__ import annotations

from .amends import wish_fields
from .entries import Entry
from .holding_history import HoldingHistory
from .proposals import place_fields
from .setting import Proposal
from .state import Application
from .wishes import twins


class TwinHistory(HoldingHistory):
    """Reaches version 7 at once. Two of three seeds create twins under that version before version 8 begins."""

    def __init__(self, seed: int, actors: bool) -> None:
        super().__init__(seed, actors)
        self.upgrade_index = self.holding_index = 0
        self.by_wishes = True
        self.following_index = (240, 120, 0)[seed % 3]
        """Version 8 begins after this index."""

    def plan(self) -> None:
        rules = self.model.state.rules
        if rules == 7 and self.model.index >= self.following_index:
            self.to_do.append(("version", {"rules": 8}))
        elif rules >= 7 and self.random.random() < 0.7:
            self.plan_grant()
            if not self.to_do:
                self.plan_transfer()
            if not self.to_do:
                steps = {self.plan_twins: 2, self.plan_follower: 5, self.plan_twin_change: 3, self.plan_exchange: 2,
                         self.plan_night: 6}
                self.random.choices(list(steps), list(steps.values()))[0]()
        else:
            super().plan()

    def wish(self, number: int, kindergartens: list[int]) -> Proposal:
        """Returns a wish for most of these kindergartens, in any order."""
        count = min(len(kindergartens), self.random.choice((2, 3, 5, 5)))
        return "wish", {"application": number} | wish_fields(self.random.sample(kindergartens, count))

    def plan_twins(self) -> None:
        """Plans a ring of two or three new children. All but the first then attend a kindergarten, or wish some."""
        fields = self.proposer.application() or {}
        queue = {name: fields[name] for name in ("territory", "birth_year", "kind")}
        kindergartens = self.transfer_proposer.kindergartens(queue["territory"])
        numbers = [self.model.index + 1 + i for i in range(self.random.choice((2, 2, 3)))]
        evidence: Entry = {"evidence": self.transfer_proposer.evidence()}
        self.to_do += [("application", (self.proposer.application() or {}) | queue) for _ in numbers]
        for number, named in zip(numbers, numbers[1:] + numbers[:1], strict=True):
            self.to_do.append(("twin", {"application": number, "twin": named} | evidence))
        for number in numbers[1:]:
            attend: Entry = {"application": number, "kindergarten": self.random.choice(kindergartens)} | evidence
            self.to_do.append(("attend", attend) if self.random.random() < 0.7 else self.wish(number, kindergartens))

    def follower(self) -> Application | None:
        """Returns an application that has no place yet, and has a twin."""
        without_place = self.proposer.applications("waiting", "resting")
        found = [application for application in without_place if twins(self.model.state, application)]
        return self.random.choice(found) if found else None

    def plan_follower(self) -> None:
        """Plans the wishes of a child that has a twin and, at times, places in all kindergartens."""
        application = self.follower()
        if application is not None:
            self.plan_wishes(application, has_places=self.random.random() < 0.4)

    def plan_wishes(self, application: Application, has_places: bool) -> None:
        kindergartens = self.transfer_proposer.kindergartens(application.territory)
        self.to_do.append(self.wish(application.number, kindergartens))
        if has_places:
            places = ((number, application.birth_year, application.kind) for number in kindergartens)
            self.to_do += [("vacancy", place_fields(place, self.random.choice((1, 2, 4)))) for place in places]

    def plan_exchange(self) -> None:
        """Plans a pair (R48) of an attending twin and a new mover, and a bulletin for the child that follows."""
        application = self.follower()
        twin = twins(self.model.state, application)[0] if application else None
        if application is None or twin is None or not twin.attends:
            return
        destination = self.random.choice(self.transfer_proposer.kindergartens(twin.territory))
        queue: Entry = {"territory": twin.territory, "birth_year": twin.birth_year, "kind": twin.kind}
        partner: Entry = {"application": self.model.index + 1}
        self.to_do += [
            ("application", (self.proposer.application() or {}) | queue),
            ("attend", partner | {"kindergarten": destination, "evidence": self.transfer_proposer.evidence()}),
            ("wish", partner | wish_fields([twin.attends])),
            self.wish(twin.number, [destination]),
        ]
        self.plan_wishes(application, has_places=True)

    def plan_twin_change(self) -> None:
        """Plans an entry that moves the twin of a child without a place to another row of R60's table."""
        application = self.follower()
        if application is None:
            return
        twin = self.random.choice(twins(self.model.state, application))
        named: Entry = {"application": twin.number}
        kindergartens = self.transfer_proposer.kindergartens(twin.territory)
        wish = self.wish(twin.number, [number for number in kindergartens if number != twin.attends])
        changes: list[Proposal] = [("withdraw", named), ("rest", named), self.correction(twin)]
        if twin.referral or twin.transfer:
            changes = [("enrol", named), ("enrol", named), ("decline", named)]
        elif twin.attends:
            changes = [wish, wish, wish, ("leave", named)]
        self.to_do.append(self.random.choice(changes))
        if self.random.random() < 0.3:  # The child chooses before a transfer of its twin can begin.
            self.to_do.append(self.wish(application.number, kindergartens))
