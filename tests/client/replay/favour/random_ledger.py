# SPDX-License-Identifier: Apache-2.0
"""Generates small random ledgers in which several authors change the queues all the time."""

import random

from ledger_builder import ADMINISTRATOR, CHIEF, CLERK, OTHER_CLERK, PORTAL, Ledger
from model.amends import wish_fields
from model.localtime import DAY_MS, MINUTE_MS
from model.order import by_date
from model.state import LIVE

CATEGORIES = ("general", "general", "first_priority", "first_priority", "out_of_turn")
SETTINGS = {"first_priority": (1, 2, 255), "general": (1, 2, 3), "access_days": (1, 1, 2, 3),
            "referral_days": (1, 2, 3), "access_unit": ("working", "calendar"), "stop_list_days": (0, 0, 2),
            "unused_limit": (0, 1, 2), "by_wishes": (True, True, True, False)}
CHIEFS = (ADMINISTRATOR, CHIEF, CHIEF)
STAFF = (CHIEF, CLERK, CLERK, OTHER_CLERK)
ANYBODY = (*STAFF, PORTAL, PORTAL, PORTAL)
IN_QUEUE = ("waiting", "resting", "paused")

# For each type of entry: its weight, who writes it, and the situations of the application that it names.
ACTIONS = {
    "application": (7, ANYBODY, ()),
    "vacancy": (7, CHIEFS, ()),
    "retract": (1, CHIEFS, ()),
    "policy": (3, CHIEFS, ()),
    "kindergarten": (2, CHIEFS, ()),
    "calendar": (1, (ADMINISTRATOR,), ()),
    "local_calendar": (1, CHIEFS, ()),
    "reclassify": (4, STAFF, (*IN_QUEUE, "called")),
    "correct": (1, STAFF, IN_QUEUE),
    "redate": (2, CHIEFS, IN_QUEUE),
    "identify": (1, CHIEFS, (*LIVE, "attending")),
    "secret": (3, STAFF, (*LIVE, "attending")),
    "twin": (3, STAFF, LIVE),
    "withdraw": (2, ANYBODY, LIVE),
    "reinstate": (2, STAFF, ("withdrawn", "enrolled", "attending")),
    "rest": (3, ANYBODY, ("waiting", "called")),
    "postpone": (1, ANYBODY, ("waiting", "called", "resting")),
    "ready": (4, ANYBODY, ("resting",)),
    "wish": (14, ANYBODY, ("waiting", "resting", "attending")),
    "claim": (7, ANYBODY, ("called", "resting", "waiting")),
    "decline": (2, ANYBODY, ("referred", "moving")),
    "revoke": (1, STAFF, ("referred", "moving")),
    "extend": (2, STAFF, ("referred", "moving")),
    "enrol": (10, CHIEFS, ("referred", "moving")),
    "attend": (1, STAFF, ("waiting", "resting", "enrolled")),
    "leave": (1, STAFF, ("attending",)),
}


def situation(application):
    return "moving" if application.transfer else "attending" if application.attends else application.state


class RandomLedger(Ledger):
    def __init__(self, seed, size):
        self.random = random.Random(seed)
        choice = self.random.choice
        super().__init__(choice(((1,), (1,), (1, 2))), self.random.random() < 0.9, **self.settings(len(SETTINGS)))
        self.years = choice(((2021,), (2021, 2021, 2021, 2022)))
        self.weights = [weight * choice((0.2, 1, 1, 3)) for weight, _, _ in ACTIONS.values()]
        attending = choice((0, 0.3, 0.9))
        self.days = choice((2, 5, 30, 30))
        for _ in range(choice((0, 6, 12))):
            number = self.join(actor=CLERK, applied_at=self.earlier_time(), category=choice(CATEGORIES))
            if self.random.random() < attending:
                self.write(CLERK, "attend", number, kindergarten=choice((11, 12, 13)))
        for _ in range(8):
            self.join(*self.random.sample((11, 12, 13), self.random.randrange(4)))
        while len(self.entries) < size:
            for _ in range(self.random.randrange(16)):
                self.time += choice((0, MINUTE_MS))
                self.act()
                self.run_clock()
            choice((self.set_aside, self.enter_again, self.change_key, self.act, self.act))()
            self.run_clock()
            self.pass_nights()

    def set_aside(self):
        """The portal changes the first families of a queue at once."""
        for a in by_date(self.state.waiting((1, 2021, "ordinary")))[:self.random.choice((2, 3))]:
            type_ = self.random.choice(("rest", "rest", "wish", "withdraw"))
            self.time += self.random.choice((0, 0, MINUTE_MS))
            self.attempt(PORTAL if self.state.actors else 0, type_, a.number, **self.fields(type_, PORTAL, 1))

    def enter_again(self):
        a = self.random.choice(list(self.state.applications.values()))
        actor = self.random.choice(STAFF) if self.state.actors else 0
        self.attempt(actor, "withdraw", a.number)
        self.attempt(actor, "application", territory=self.random.choice(list(self.state.territories)), child=a.child,
                     applied_at=a.applied_at, category=a.category)

    def change_key(self):
        if self.state.actors:
            self.admit_key(self.random.choice((CLERK, OTHER_CLERK)), self.random.choice((CLERK, OTHER_CLERK, 99)))

    def run_clock(self):
        """Appends the clock's entries, and occasionally another entry between two of them."""
        while self.tick():
            if self.random.random() < 0.1:
                self.act()

    def earlier_time(self):
        return self.time - self.random.randrange(20) * DAY_MS

    def settings(self, count):
        drawn = {name: self.random.choice(SETTINGS[name]) for name in self.random.sample(list(SETTINGS), count)}
        return drawn | ({"transfers": drawn["by_wishes"]} if "by_wishes" in drawn else {})

    def act(self):
        choice = self.random.choice
        [type_] = self.random.choices(list(ACTIONS), self.weights)
        _, actors, situations = ACTIONS[type_]
        actor = choice(actors) if self.state.actors else 0
        territory = choice((1, *self.state.territories))
        if type_ == "policy":
            self.policy(actor, territory, **self.settings(2))
        elif not situations:
            self.attempt(actor, type_, **self.fields(type_, actor, territory))
        else:
            wanted = self.random.choices(situations, k=2)
            if numbers := [a.number for a in self.state.of_territory(territory) if situation(a) in wanted]:
                self.attempt(actor, type_, choice(numbers), **self.fields(type_, actor, territory))

    def fields(self, type_, actor, territory):
        choice = self.random.choice
        kindergartens = [number for number, one in self.state.kindergartens.items() if one.territory == territory]
        child = f"{self.random.randrange(1, 200):032x}"
        match type_:
            case "application":
                fields = {"territory": territory, "birth_year": choice(self.years), "child": child}
                special = choice(({}, {"category": choice(CATEGORIES)}, {"applied_at": self.earlier_time()}))
                return fields if actor == PORTAL else fields | special
            case "vacancy" | "retract":
                return {"kindergarten": choice(kindergartens), "birth_year": choice(self.years),
                        "places": choice((1, 1, 2))}
            case "kindergarten":
                return {"territory": territory, "kindergarten": 10 * territory + choice((3, 4)),
                        "open": choice((True, True, False))}
            case "calendar" | "local_calendar":
                return {"date": self.date(self.random.randrange(5)), "working": choice((True, True, False))}
            case "reclassify":
                return {"category": choice(CATEGORIES)}
            case "correct":
                return {"birth_year": choice((2021, 2022))}
            case "redate":
                return {"applied_at": self.earlier_time()}
            case "identify":
                return {"child": child}
            case "twin":
                return {"twin": choice([0, *(a.number for a in self.state.of_territory(territory) if a.state in LIVE)])}
            case "postpone":
                return {"until": self.date(choice((1, 3)))}
            case "extend":
                return {"last_day": self.date(8)}
            case "wish":
                return wish_fields(self.random.sample(kindergartens, choice((0, 1, 1, 1, 2, 2, 3))))
            case "claim" | "attend":
                return {"kindergarten": choice(kindergartens)}
        return {}


class LedgerWithMistakes(RandomLedger):
    """A ledger that also has outages, undone lapses, and corrections that cancel calls and referrals."""

    def settings(self, count: int) -> dict[str, object]:
        return {**super().settings(count), "protect_deadlines": self.random.random() < 0.7}

    def pass_nights(self, count: int = 1) -> None:
        self.stop_for(self.random.choice((0, 0, 0, 1, 3)))
        super().pass_nights(count)

    def act(self) -> None:
        type_ = self.random.choice(("renew", "renew", "renew", "correct", "reclassify", *[None] * 9))
        numbers = [a.number for a in self.state.applications.values()
                   if (a.lapse if type_ == "renew" else a.grant or a.referral or a.owed)]
        if type_ is None or not numbers:
            super().act()
            return
        actor = self.random.choice(STAFF) if self.state.actors else 0
        fields = {} if type_ == "renew" else self.fields(type_, actor, 1) | {"cancel": True}
        self.attempt(actor, type_, self.random.choice(numbers), **fields)


class LedgerOfVersion7(RandomLedger):
    """A ledger that moves to version 7 of the rules early, and in which several places often come at once."""

    def pass_nights(self, count=1):
        if self.state.rules < 7 and self.random.random() < 0.5:
            self.write(0, "version", rules=7)
        for _ in range(3):
            number = self.write(CHIEF, "application", child=self.random.randbytes(16).hex(),
                                category=self.random.choice(CATEGORIES[:3]))
            self.wish(PORTAL, number, self.random.choice((11, 12, 13)))
        self.attempt(ADMINISTRATOR, "vacancy", kindergarten=self.random.choice((11, 12, 13)), places=2)
        super().pass_nights(count)


class LedgerWithTwins(RandomLedger):
    """A ledger that moves to version 8 of the rules early, and in which many families are linked."""

    def pass_nights(self, count=1):
        if self.state.rules < 8 and self.random.random() < 0.7:
            self.write(0, "version", rules=8)
        first, second = (self.write(CHIEF, "application", child=self.random.randbytes(16).hex()) for _ in range(2))
        for number in (first, second):
            self.wish(PORTAL, number, *self.random.sample((11, 12, 13), 2))
        actor = self.random.choice(STAFF) if self.state.actors else 0
        for named, naming in ((first, second), (second, first))[:self.random.choice((1, 2, 2))]:
            self.write(actor, "twin", naming, twin=named)
        for a in self.state.of_territory(1):
            if a.referral and self.random.random() < 0.7:
                self.enrol(a.number)
        for kindergarten in self.random.sample((11, 12, 13), self.random.choice((1, 2))):
            self.attempt(ADMINISTRATOR, "vacancy", kindergarten=kindergarten)
        super().pass_nights(count)


class LedgerWithClaims(LedgerOfVersion7):
    """A ledger in which staff and the portal claim open places that nobody wants for the first families."""

    def set_aside(self):
        actor = self.random.choice((CLERK, PORTAL, PORTAL)) if self.state.actors else 0
        for a in by_date(self.state.waiting((1, 2021, "ordinary")))[:self.random.choice((2, 3))]:
            if self.random.random() < 0.2:
                self.attempt(actor, "rest", a.number)
            self.attempt(actor, "claim", a.number, kindergarten=15)

    def pass_nights(self, count=1):
        self.attempt(ADMINISTRATOR, "kindergarten", kindergarten=15, open=True)
        self.attempt(ADMINISTRATOR, "vacancy", kindergarten=15, places=2)
        self.set_aside()
        super().pass_nights(count)
