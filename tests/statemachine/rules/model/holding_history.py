# SPDX-License-Identifier: Apache-2.0
"""A random history that continues to version 7 of the rules, with held bulletins and contested grants."""

from __future__ import annotations

from .amends import wish_fields
from .bulletins import stage_of
from .entries import Entry
from .localtime import ONE_DAY, local_date
from .places import free_places, has_to_claim
from .proposals import place_fields
from .renewal_history import RenewalHistory
from .setting import Proposal
from .state import Application, Bulletin


class HoldingHistory(RenewalHistory):
    """Equals the history of version 6 with the same seed, until version 7 begins."""

    def __init__(self, seed: int, actors: bool) -> None:
        super().__init__(seed, actors)
        self.holding_index = (100, 200, 300)[seed % 3]
        """Version 7 begins after this index."""

    def plan(self) -> None:
        rules = self.model.state.rules
        if rules == 6 and self.model.index >= self.holding_index:
            self.to_do.append(("version", {"rules": 7}))
        elif rules == 7 and self.random.random() < 0.2:
            self.random.choices((self.plan_giving_up, self.plan_held, self.plan_contest), (4, 6, 1))[0]()
        else:
            super().plan()

    def leaving(self, application: Application) -> Proposal:
        """Returns an entry that usually ends the application's call, or takes it out of the queue."""
        named: Entry = {"application": application.number}
        until = local_date(self.time, 0) + 2 * ONE_DAY
        return self.random.choice([("rest", named), ("withdraw", named), self.correction(application),
                                   ("postpone", named | {"until": until.isoformat()})])

    def plan_giving_up(self) -> None:
        """Plans the end of all grants of one bulletin."""
        called = self.pick(self.proposer.applications("called"))
        if called and called.grant:
            self.to_do += map(self.leaving, self.model.state.grants(called.grant.bulletin))

    def plan_held(self) -> None:
        """Plans entries that end a held bulletin, move its last day, or try to take one of its places."""
        state = self.model.state
        held = [bulletin for bulletin in state.bulletins if stage_of(state, bulletin) == "held"]
        if held:
            self.to_do += self.random.choice(self.changes_of(self.random.choice(held)))

    def changes_of(self, bulletin: Bulletin) -> list[list[Proposal]]:
        state = self.model.state
        territory, birth_year, kind = bulletin.queue
        number = max(bulletin.places, key=bulletin.places.__getitem__)
        place = (number, birth_year, kind)
        claimers = [a for a in state.in_date_order(bulletin.queue) if has_to_claim(state, a)][:4]
        wishes: list[Proposal] = [("wish", {"application": a.number} | wish_fields([number])) for a in claimers]
        kindergarten: Entry = {"kindergarten": number, "territory": territory, "name": "Garden"}
        return [
            [("claim", {"application": claimers[-1].number, "kindergarten": number})],
            [("retract", place_fields(place, free_places(state, place)))],
            [("kindergarten", kindergarten | {"open": is_open}) for is_open in (False, True)],
            [("local_calendar", {"territory": territory, "date": str(bulletin.last_day), "working": False})],
            [self.leaving(application) for application in claimers],
            [self.leaving(application) for application in claimers],
            wishes,
            [*wishes, self.policy(territory, by_wishes=True)],
        ]

    def plan_contest(self) -> None:
        """Plans applications of both categories of the ratio that wish the same kindergarten, and places there."""
        fields = self.proposer.application() or {}
        queue = {name: fields[name] for name in ("territory", "birth_year", "kind")}
        number = self.random.choice(self.transfer_proposer.kindergartens(queue["territory"]))
        for category in "first_priority", "general", self.random.choice(("first_priority", "general")):
            self.to_do.append(("application", (self.proposer.application() or {}) | queue | {"category": category}))
            self.to_do.append(("wish", {"application": self.model.index + len(self.to_do)} | wish_fields([number])))
        self.to_do.append(("vacancy", place_fields((number, queue["birth_year"], queue["kind"]), 2)))
