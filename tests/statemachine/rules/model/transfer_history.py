# SPDX-License-Identifier: Apache-2.0
"""A random history that reaches version 5 of the rules, in towns where many children attend and want to move."""

from __future__ import annotations

from .entries import Entry
from .history import History
from .matching import due_transfer
from .setting import FIRST_POLICY, opening, random_hex
from .transfer_proposals import CIRCLE_SIZE, WEIGHTS, TransferProposer
from .transfers import member_fields


class TransferHistory(History):
    """Begins with version 4, and mixes the entries of version 5 with those of an ordinary history.

    Every fifth seed has one town whose kindergartens form a circle, in which movers wish only those a little further
    on. No pair is possible there, so many rings compete with each other.
    """

    def __init__(self, seed: int, actors: bool) -> None:
        super().__init__(seed, actors)
        setting = self.setting
        # A ring needs three kindergartens and three movers of one queue, so there are few queues.
        setting.territories = dict(list(setting.territories.items())[:2])
        numbers = list(setting.territories)
        count = len(numbers) * self.random.choice((3, 4, 6))
        setting.kindergartens = {number: numbers[number % len(numbers)] for number in range(1, count + 1)}
        setting.years = setting.years[: self.random.choice((1, 1, 2))]
        setting.correctional = min(setting.correctional, 0.1)
        is_circle = seed % 5 == 3
        if is_circle:
            setting.territories = {numbers[0]: setting.territories[numbers[0]]}
            setting.kindergartens = dict.fromkeys(range(1, CIRCLE_SIZE + 1), numbers[0])
            setting.years = setting.years[:1]
            setting.weights |= {"vacancy": 0, "policy": 0, "territory": 0}
        self.to_do = opening(setting)
        self.version, self.version_from, self.long_jumps_left = 4, 0, 0
        self.switch_index = 0 if is_circle else self.random.choice((0, 0, 80, 160))
        """Version 5 begins after this index."""
        self.promptness = 0.03 if is_circle else self.random.choice((0.1, 0.4, 0.9))
        """The probability that a grant or a transfer that is due comes next. Movers accumulate if it is low."""
        self.weights = [weight * self.random.choice((0.5, 1, 1, 2)) for weight in WEIGHTS.values()]
        if is_circle:
            self.weights[list(WEIGHTS).index(TransferProposer.policy)] = 0
        self.mover_share = 0.45 if is_circle else 0.15
        """The probability that a step of version 5 creates a new mover."""
        self.transfer_proposer = TransferProposer(self.proposer, is_circle)

    def next_entry(self) -> Entry:
        if self.model.state.rules == 4 and self.model.index >= self.switch_index and not self.to_do:
            self.plan_switch()
        return super().next_entry()

    def plan_switch(self) -> None:
        """Activates version 5, and sets `transfers` in every territory."""
        self.to_do.append(("version", {"rules": 5}))
        for number, territory in self.model.state.territories.items():
            fields = {"territory": number, "transfers": True, "register_closed": territory.register_closed}
            self.to_do.append(("policy", FIRST_POLICY | fields | {"referral_days": self.random.choice((1, 2, 5))}))

    def plan(self) -> None:
        if self.random.random() < self.promptness:
            self.plan_transfer()
            self.plan_grant()
        if self.to_do:
            return
        if self.random.random() > (0.7 if self.model.state.rules >= 5 else 0.2):
            super().plan()
        elif self.model.state.rules >= 5 and self.random.random() < self.mover_share:
            self.to_do += self.transfer_proposer.mover(self.model.index + 1)
        else:
            self.plan_proposal()

    def plan_proposal(self) -> None:
        """Plans one entry of version 5. At times it has a bad value, or a request id that is used twice (R29)."""
        proposal = self.random.choices(list(WEIGHTS), self.weights)[0](self.transfer_proposer)
        if proposal is None:
            return
        type_, fields = self.transfer_proposer.spoil(proposal) if self.random.random() < 0.1 else proposal
        chance = self.random.random()
        if chance < 0.03 and self.asked:
            self.to_do.append((type_, fields | {"request": self.random.choice(self.asked)["request"]}))
        elif chance < 0.06:
            self.to_do += 2 * [(type_, fields | {"request": random_hex(self.random, 16)})]
        else:
            self.to_do.append((type_, fields))

    def plan_transfer(self) -> None:
        """Plans one of the transfers that are due (R48) and, at times, the enrolments that end it."""
        due = [members for queue in self.model.queues() if (members := due_transfer(self.model.state, queue))]
        if due:
            members = list(self.random.choice(due))
            self.to_do.append(("transfer", member_fields(members)))
            confirming = self.random.sample(members, self.random.choice((0, 0, 0, 1, len(members))))
            first = self.model.state.applications[members[0]]
            elsewhere = [a.number for a in self.model.state.others_of_child(first, first.child) if a.referral]
            self.to_do += [("enrol", {"application": number}) for number in elsewhere + confirming]
