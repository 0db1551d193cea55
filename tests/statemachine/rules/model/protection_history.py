# SPDX-License-Identifier: Apache-2.0
"""A random history that reaches version 9 of the rules, with late evenings, past days off and restores."""

from __future__ import annotations

from .amends import wish_fields
from .entries import NO_SECRET, Entry
from .holding_history import HoldingHistory
from .localtime import DAY_MS, MINUTE_MS, ONE_DAY, instant, local_date
from .outage import EVENING_GRACE_MINUTES, periods_of
from .setting import FIRST_POLICY, OFFSETS, Proposal, actor_fields, random_hex
from .state import Territory
from .transfers import member_fields

TERRITORIES_MAX = 3


class ProtectionHistory(HoldingHistory):
    """Reaches version 8 at once. Two of three seeds have outages and restores under it before version 9 begins."""

    def __init__(self, seed: int, actors: bool) -> None:
        super().__init__(seed, actors)
        self.upgrade_index = self.holding_index = 0
        self.protection_index = (200, 110, 0)[seed % 3]
        """Version 9 begins after this index."""

    def plan(self) -> None:
        rules = self.model.state.rules
        if rules == 7:
            self.to_do += [self.policy(self.any_territory()[0], protect_deadlines=self.random.random() < 0.7),
                           ("version", {"rules": 8})]
        elif rules == 8 and self.model.index >= self.protection_index:
            self.plan_upgrade()
        elif rules >= 8 and self.random.random() < 0.4:
            self.plan_clock()
            steps = {self.plan_late_evening: 6, self.plan_new_evening: 3, self.plan_new_offset: 3,
                     self.plan_new_territory: 0.5, self.plan_short_outage: 2, self.plan_day_off: 2,
                     self.plan_choice: 0.5, self.plan_restore: 2, self.plan_last_day: 2}
            if not self.to_do:
                self.random.choices(list(steps), list(steps.values()))[0]()
        else:
            super().plan()

    def any_territory(self) -> tuple[int, Territory]:
        """Returns a territory. Those with last days are more likely, because these show which dates were lost."""
        state = self.model.state
        number = self.random.choice([n for n in state.territories for _ in range(1 + 2 * len(periods_of(state, n)))])
        return number, state.territories[number]

    def advance_to(self, territory: Territory, minute: int, milliseconds: int = 0) -> None:
        """Advances to that minute of the territory's current date, unless it has passed."""
        offset = territory.utc_offset_minutes
        self.time = max(self.time, instant(local_date(self.time, offset), minute, offset) + milliseconds)

    def plan_publish(self, number: int, offset: int) -> None:
        """Usually plans the `publish` that follows a change of settings. Otherwise, a later one is the next."""
        if self.random.random() < 0.8:
            self.to_do.append(("publish", {"territory": number, "date": local_date(self.time, offset).isoformat()}))

    def plan_upgrade(self) -> None:
        """Activates version 9, at times after a chosen `false`, in a restore, or just before a `publish`."""
        if self.random.random() < 0.5:
            self.to_do.append(self.policy(self.any_territory()[0], protect_deadlines=False))
        if self.random.random() < 0.5:
            self.plan_restore(("version", {"rules": 9}))
        else:
            self.plan_new_evening(("version", {"rules": 9}))

    def plan_choice(self) -> None:
        """Plans a chosen `false`, which neither a repeated `version` nor a `policy` without the setting changes."""
        number, _ = self.any_territory()
        self.to_do += [self.policy(number, protect_deadlines=False),
                       ("version", {"rules": self.model.state.rules - self.random.choice((0, 0, 1))}),
                       self.policy(number)]

    def plan_late_evening(self) -> None:
        """Plans an evening that is often just late, or just not late. At times, a `policy` precedes it."""
        number, territory = self.any_territory()
        delay = self.random.choice((-1, -1, 0, 0, 200 * MINUTE_MS))
        self.advance_to(territory, territory.evening + EVENING_GRACE_MINUTES + 1, delay)
        if self.random.random() < 0.25:
            self.to_do.append(self.policy(number, halted=self.random.random() < 0.3))
        self.plan_clock()

    def plan_new_evening(self, *before_publish: Proposal) -> None:
        """Plans an earlier evening hour shortly before the current one. At times, it is changed back at once."""
        number, territory = self.any_territory()
        self.advance_to(territory, territory.evening - 1)
        type_, fields = self.policy(number)
        self.to_do.append((type_, fields | {"evening": self.random.choice(("10:00", "16:00"))}))
        if self.random.random() < 0.2:
            self.to_do.append(self.policy(number))
        self.to_do += before_publish
        self.plan_publish(number, territory.utc_offset_minutes)

    def plan_new_offset(self) -> None:
        """Plans another offset, which can move the local time past the evening hour or past midnight."""
        number, territory = self.any_territory()
        self.advance_to(territory, territory.evening + self.random.choice((-1, -1, 60)))
        offset = max(-840, min(840, territory.utc_offset_minutes + self.random.choice((-420, -60, 0, 60, 60, 420))))
        self.to_do.append(("territory", {"territory": number, "name": "Town", "utc_offset_minutes": offset}))
        self.plan_publish(number, offset)

    def plan_new_territory(self) -> None:
        """Plans a territory, often at its local night, with its first clock entries and a last day."""
        state = self.model.state
        if len(state.territories) >= TERRITORIES_MAX:
            return
        number, kindergarten = 100 + len(state.territories), 100 + len(state.kindergartens)
        offset = self.random.choice(OFFSETS)
        self.advance_to(Territory("Town", offset), self.random.choice((9, 22, 22)) * 60)
        clock: Entry = {"territory": number, "date": local_date(self.time, offset).isoformat()}
        kindergartens = [kindergarten, kindergarten + 1]
        self.to_do.append(("territory", {"territory": number, "name": "Town", "utc_offset_minutes": offset}))
        self.to_do += [("kindergarten", {"kindergarten": one, "territory": number, "name": "Garden", "open": True})
                       for one in kindergartens]
        self.to_do += [("morning", clock), ("publish", clock)]
        self.plan_pair(number, kindergartens)

    def plan_last_day(self) -> None:
        number, _ = self.any_territory()
        self.plan_pair(number, self.transfer_proposer.kindergartens(number)[:2])

    def plan_pair(self, number: int, kindergartens: list[int]) -> None:
        """Plans an exchange (R48), which has a last day at once, because it needs no free place."""
        is_closed = number in self.model.state.territories and self.model.state.territories[number].register_closed
        settings: Entry = {"territory": number, "transfers": True, "register_closed": is_closed}
        self.to_do.append(("policy", FIRST_POLICY | settings))
        queue: Entry = {"territory": number, "birth_year": self.setting.years[0], "kind": "ordinary"}
        members = []
        for attended, wished in zip(kindergartens, reversed(kindergartens), strict=True):
            members.append(self.model.index + 1 + len(self.to_do))
            named: Entry = {"application": members[-1]}
            fields = (self.proposer.application() or {}) | queue
            fields.pop("applied_at", None)
            self.to_do += [("application", fields),
                           ("attend", named | {"kindergarten": attended, "evidence": random_hex(self.random, 16)}),
                           ("wish", named | wish_fields([wished]))]
        self.to_do.append(("transfer", member_fields(members)))

    def plan_short_outage(self) -> None:
        """Skips to 02:00 of one of the next days, and declares days off before the morning."""
        _, territory = self.any_territory()
        self.advance_to(territory, 2 * 60, self.random.choice((1, 1, 2, 3)) * DAY_MS)
        self.plan_day_off()

    def plan_day_off(self) -> None:
        """Plans calendar entries for today and for the dates around the territory's latest morning."""
        number, territory = self.any_territory()
        today = local_date(self.time, territory.utc_offset_minutes)
        previous = territory.last_morning or today - ONE_DAY
        dates = previous - ONE_DAY, previous, previous, previous + ONE_DAY, today - ONE_DAY, today
        for _ in range(self.random.choice((1, 1, 2, 3))):
            fields: Entry = {"date": self.random.choice(dates).isoformat(), "working": self.random.random() < 0.15}
            local: Entry = {"territory": number} | fields
            self.to_do.append(self.random.choice([("calendar", fields), ("local_calendar", local)]))

    def plan_restore(self, *first: Proposal) -> None:
        """Plans a `membership` that usually founds a cluster, and entries that continue its opening or end it."""
        cluster = self.random.choices((random_hex(self.random, 16), self.model.state.cluster, ""), (12, 1, 1))[0]
        self.to_do += [("membership", {"cluster": cluster} if cluster else {}), *first]
        steps = {self.voidings: 8, self.definitions: 6, self.interruption: 1.5,
                 lambda: [("version", {"rules": self.random.choice((1, self.model.state.rules))})]: 1}
        for step in self.random.choices(list(steps), list(steps.values()), k=self.random.randint(1, 6)):
            self.to_do += step()

    def voidings(self) -> list[Proposal]:
        """Returns `secret` entries of actor 0. Some are not zero, name no application, or reuse a request id."""
        application = self.pick(list(self.model.state.applications.values()))
        fields: Entry = {"application": application.number if application else 1, "secret_hash": NO_SECRET, "actor": 0}
        request = {"request": random_hex(self.random, 16)}
        almost_zero = self.random.choice(("01" + NO_SECRET[2:], NO_SECRET[2:] + "01"))
        variants: list[list[Entry]] = [[{}], [{"secret_hash": almost_zero}], [{"application": 1}], [request, request],
                                       [request, request | {"application": 1}]]
        return [("secret", fields | change) for change in self.random.choices(variants, (12, 6, 1, 1, 1))[0]]

    def definitions(self) -> list[Proposal]:
        """Returns `actor` entries of actor 0. Without actors, they are only such as cannot create the first one."""
        state = self.model.state
        number, _ = self.any_territory()
        other = self.random.choice([*state.actors, 50])
        variants = [[(other, "none", 0)], [(other, "none", number)], [(other, "none", 99)], [(other, "clerk", 0)],
                    [(other, "administrator", number)]]
        if state.actors:
            variants += 2 * [[(other, "administrator", 0)], [(n, "none", 0) for n in sorted(state.administrators())]]
        return [("actor", actor_fields(self.random, *who, 0) | {"actor": 0}) for who in self.random.choice(variants)]

    def interruption(self) -> list[Proposal]:
        """Returns an entry that ends an opening."""
        administrator = {"actor": min(self.model.state.administrators(), default=1)}
        revocation = actor_fields(self.random, 50, "none", 0, 0)
        return [self.random.choice([
            ("barrier", {}),
            ("membership", {}),
            ("publish", {"territory": self.any_territory()[0], "date": "2000-01-01"}),
            ("withdraw", {"application": 1, "actor": 0}),
            ("secret", self.voidings()[0][1] | administrator),
            ("actor", revocation | administrator),
        ])]
