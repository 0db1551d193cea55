# SPDX-License-Identifier: Apache-2.0
"""A random history that reaches version 6 of the rules, with many outages, lapses and corrections."""

from __future__ import annotations

from collections.abc import Sequence

from .amends import wish_fields
from .clock import is_due
from .entries import CATEGORIES, NO_EVIDENCE, Entry
from .localtime import DAY_MS, ONE_DAY, instant, local_date
from .outage import LOST_DATES_MAX, first_late_minute
from .places import free_places
from .proposals import place_fields
from .renewal import last_day_to_renew
from .setting import Proposal, random_hex
from .state import LIVE, Application
from .transfer_history import TransferHistory


class RenewalHistory(TransferHistory):
    """Mixes the entries of version 6 with those of a history of version 5. A few come before version 6 is active."""

    def __init__(self, seed: int, actors: bool) -> None:
        super().__init__(seed, actors)
        self.switch_index = 0
        self.upgrade_index = self.random.choice((0, 0, 0, 70, 140))
        """Version 6 begins after this index."""
        self.promptness = self.random.choice((0.6, 0.95))
        self.by_wishes = self.random.random() < 0.5

    def plan_switch(self) -> None:
        super().plan_switch()
        for number in self.model.state.territories:
            self.to_do.append(self.policy(number))

    def plan(self) -> None:
        state = self.model.state
        if state.rules == 5 and self.model.index >= self.upgrade_index:
            self.to_do.append(("version", {"rules": 6}))
            self.to_do += [self.policy(number, protect_deadlines=True) for number in state.territories]
            return
        if self.random.random() < self.promptness:
            self.plan_grant()
        if self.to_do:
            return
        steps = {super().plan: 14, self.plan_family: 3, self.plan_claim: 14, self.plan_night: 9, self.plan_outage: 2,
                 self.plan_policy: 1, self.plan_renewal: 5, self.plan_after_lapse: 7, self.plan_cancel: 3}
        self.random.choices(list(steps), list(steps.values()))[0]()

    def ask(self, type_: str, fields: Entry) -> None:
        """Plans an entry. At times it reuses a request id, or is sent again without its optional field (R29)."""
        if self.random.random() < 0.15:
            fields = fields | {"request": random_hex(self.random, 16)}
            self.to_do.append((type_, fields))
            fields = {name: value for name, value in fields.items() if name not in ("cancel", "protect_deadlines")}
        elif self.asked and self.random.random() < 0.03:
            fields = fields | {"request": self.asked[-1]["request"]}
        self.to_do.append((type_, fields))

    def pick(self, applications: Sequence[Application]) -> Application | None:
        """Returns one of the applications. Each state is equally likely, however few applications are in it."""
        groups: dict[tuple[str, bool], list[Application]] = {}
        for application in applications:
            groups.setdefault((application.state, application.owed), []).append(application)
        return self.random.choice(self.random.choice(list(groups.values()))) if groups else None

    def lapsed(self) -> Application | None:
        return self.pick([application for application in self.proposer.applications(*LIVE) if application.lapse])

    def policy(self, number: int, **fields: bool) -> Proposal:
        """Returns a policy with short periods. An evening at 18:01 makes the sum of the two hours odd."""
        choice = self.random.choice
        return "policy", {
            "territory": number, "evening": choice(("18:00", "18:01", "11:00")), "morning": "07:00",
            "first_priority": 1, "general": 3, "access_days": choice((1, 2, 3)),
            "access_unit": choice(("working", "calendar")), "referral_days": choice((1, 1, 2)),
            "stop_list_days": choice((0, 0, 2)), "unused_limit": choice((0, 1, 2, 3)),
            "register_closed": self.model.state.territories[number].register_closed,
            "by_wishes": self.by_wishes, "transfers": self.by_wishes, "halted": False, **fields,
        }

    def plan_policy(self) -> None:
        number = self.random.choice(list(self.model.state.territories))
        self.ask(*self.policy(number, protect_deadlines=self.random.random() < 0.6))

    def plan_family(self) -> None:
        """Plans a new application, and places for it."""
        fields = self.proposer.application() or {}
        fields.pop("applied_at", None)
        number = self.random.choice(self.transfer_proposer.kindergartens(fields["territory"])[:2])
        self.to_do.append(("application", fields | {"category": self.random.choice(CATEGORIES)}))
        if self.by_wishes and self.random.random() < 0.7:
            self.to_do.append(("wish", {"application": self.model.index + 1} | wish_fields([number])))
        self.to_do.append(("vacancy", place_fields((number, fields["birth_year"], fields["kind"]), 1)))

    def plan_claim(self) -> None:
        fields = self.proposer.claim_by_grant() if self.random.random() < 0.8 else self.proposer.claim_open()
        if fields and (not self.model.state.applications[fields["application"]].lapse or self.random.random() < 0.2):
            self.to_do.append(("claim", fields))

    def plan_night(self) -> None:
        """Advances to the next evening or morning of a territory, and plans its entry on time."""
        self.time = self.next_boundary()
        self.plan_clock()

    def plan_clock(self) -> None:
        """Plans the mornings and evenings that are due, as a leader does."""
        for number, territory in self.model.state.territories.items():
            today = local_date(self.time, territory.utc_offset_minutes)
            for type_, minute, last in (("morning", territory.morning, territory.last_morning),
                                        ("publish", territory.evening, territory.last_publish)):
                if is_due(territory, self.time, today, minute, last):
                    self.to_do.append((type_, {"territory": number, "date": today.isoformat()}))

    def plan_outage(self) -> None:
        """Skips some days, or about a year. The morning after it is often just late, or just not late."""
        territory = self.random.choice(list(self.model.state.territories.values()))
        days = self.random.choice((1, 1, 1, 1, 2, 3, 4, LOST_DATES_MAX + self.random.choice((-1, 0, 1, 30))))
        date = local_date(self.time, territory.utc_offset_minutes) + days * ONE_DAY
        late = instant(date, first_late_minute(territory), territory.utc_offset_minutes)
        self.time = late + self.random.choice((-1, 0, 0, DAY_MS // 4))
        self.plan_clock()

    def plan_renewal(self) -> None:
        """Plans a `renew`, at times in the last millisecond in which it is allowed, or in the one after it."""
        application = self.lapsed() if self.random.random() < 0.85 else self.pick(self.proposer.applications(*LIVE))
        if application is None:
            return
        if application.lapse and self.random.random() < 0.1:
            offset = self.model.state.territories[application.territory].utc_offset_minutes
            end = instant(last_day_to_renew(application.lapse) + ONE_DAY, 0, offset)
            self.time = max(self.time, end - self.random.choice((0, 1)))
        mistakes: list[Entry] = [{}, {"evidence": NO_EVIDENCE}, {"application": 1}]
        self.ask("renew", self.with_evidence(application) | self.random.choices(mistakes, (20, 1, 1))[0])

    def with_evidence(self, application: Application) -> Entry:
        return {"application": application.number, "evidence": random_hex(self.random, 16)}

    def plan_after_lapse(self) -> None:
        """Plans entries that change what a renewal does and, usually, the renewal that shows the change."""
        application = self.lapsed()
        if application is None or application.lapse is None:
            return
        named: Entry = {"application": application.number}
        place = application.lapse.place()
        if application.grant:  # Without the places of its bulletin, the application is owed a call (R20).
            place = (max(application.grant.bulletin.places), application.birth_year, application.kind)
        until = local_date(self.time, 0) + 3 * ONE_DAY
        changes: list[list[Proposal]] = [
            [("ready", named)],
            [("ready", named), ("rest", named)],
            [("postpone", named | {"until": until.isoformat()})],
            [("withdraw", named), ("reinstate", named)],
            [("attend", self.with_evidence(application) | {"kindergarten": place[0]}), ("reinstate", named)],
            [("retract", place_fields(place, max(1, free_places(self.model.state, place))))],
            [("reclassify", self.with_evidence(application) | {"category": "out_of_turn"})],
            [self.correction(application)],
        ]
        self.to_do += self.random.choices(changes, (3, 1, 1, 1, 1, 3, 2, 6))[0]
        if self.random.random() < 0.7:
            self.ask("renew", self.with_evidence(application))

    def correction(self, application: Application) -> Proposal:
        cancel: Entry = {"cancel": self.random.random() < 0.8}
        if self.random.random() < 0.6:
            category = self.random.choice((*CATEGORIES, "general"))
            return "reclassify", self.with_evidence(application) | {"category": category} | cancel
        year = self.random.choice((*self.setting.years, application.birth_year - 1, application.birth_year - 1, 2199))
        return "correct", {"application": application.number, "birth_year": year, "kind": self.proposer.kind()} | cancel

    def plan_cancel(self) -> None:
        """Plans a correction. At times, the child first applies for the other kind, which makes it a duplicate."""
        application = self.pick(list(self.model.state.applications.values()))
        if application is None:
            return
        type_, fields = self.correction(application)
        if type_ == "correct" and self.random.random() < 0.2:
            fields["kind"] = "correctional"
            same_child = {"territory": application.territory, "child": application.child, "kind": "correctional"}
            self.to_do.append(("application", (self.proposer.application() or {}) | same_child))
        self.ask(type_, fields)
