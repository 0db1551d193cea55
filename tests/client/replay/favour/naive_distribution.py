# SPDX-License-Identifier: Apache-2.0
"""A naive model of "Distributions" in docs/reference/favours.md. It sorts the whole queue again for each place."""

from dataclasses import dataclass
from types import SimpleNamespace

from model.order import by_date, next_to_call

CALL = 0  # the outcome of an application that is called, in place of a kindergarten


@dataclass
class Offer:
    """The places that an entry distributes. `kind` is bulletin, open, claim, single or exchange."""

    kind: str
    queue: tuple
    places: dict
    turns: int
    child: int = 0
    kindergarten: int = 0
    leaver: int = 0  # in an exchange, the member that leaves the place
    leaver_destination: int = 0


def is_ahead(a, winner, real):
    """Returns true if the undone application `a` would come before `winner` at its turn in `real`."""
    offer, place = real.offer, real.got[winner.number]
    if a.state != "waiting" or offer.kind == "exchange":
        return False
    if real.by_wishes and a.wishes:
        accepts = place in a.wishes if place != CALL else any(map(offer.places.get, a.wishes))
    else:
        accepts = offer.kind == "bulletin"
    cycle = real.cycles.get(winner.number)
    return accepts and (cycle is None or next_to_call([a, winner], cycle, *real.ratio)[0] is a)


class World:
    """A copy of one queue in which some changes are undone. `distribute` uses it up."""

    def __init__(self, changes, offer, undone):
        def values(subject):
            return changes.facts.get(subject, {}) | {name: c[-1].earlier for name, c in undone.get(subject, {}).items()}

        self.offer = offer
        self.real = changes.state.applications
        self.free = dict(offer.places)
        settings = values(("territory", offer.queue[0]))
        self.ratio, self.by_wishes = settings["ratio"], settings["by_wishes"]
        self.cycle = values(("queue", offer.queue)).get("cycle", 0) % sum(self.ratio)
        self.counts_only_contests = self.by_wishes and changes.state.rules >= 7
        self.follows_enrolled = changes.state.rules >= 8
        self.got = {}
        self.gained, self.passed = set(), set()  # in the comparisons with this world so far
        self.cycles = {}  # by application, the cycle position at its turn
        self.all = {number: SimpleNamespace(number=number, **values(number)) for number in self.real}
        openings = sorted((subject[1], facts["open"][-1].act.index) for subject, facts in undone.items()
                          if "open" in facts and not facts["open"][-1].earlier)
        for a in self.all.values():
            a.is_enrolled = a.state[0] == "enrolled"
            a.state, a.referral = a.state if a.live else ("ended", 0)
            a.referral = a.referral if a.state == "referred" else 0
            a.extra = tuple(k for k, index in openings if a.wishes and self.real[a.number].wish_index < index)
            a.lost_call = a.state == "called" and "state" in undone.get(a.number, {})
            if a.lost_call and not (offer.kind == "bulletin" and self.real[a.number].grant):
                a.state = "waiting"
        self.members = [a for a in self.all.values() if a.queue == offer.queue and a.child == self.real[a.number].child]
        self.holders = [a for a in self.members if a.referral and "state" in undone.get(a.number, {})]

    def twins(self, a):
        first = self.all.get(a.twin)
        return [b for b in (first, first and self.all.get(first.twin)) if b and b is not a and b in self.members]

    def kindergarten_of(self, twin):
        """Returns the kindergarten to which other children follow `twin` (R60), or 0."""
        if not (self.follows_enrolled and twin.is_enrolled and twin.attends):
            return twin.referral
        if transfer := self.real[twin.number].transfer:
            return transfer.destinations[twin.number]
        return 0 if twin.wishes else twin.attends

    def choice(self, a):
        """Returns what a waiting application would get in its turn (R25, R32), or None if it is skipped."""
        if self.offer.kind == "bulletin" and not (self.by_wishes and a.wishes):
            return CALL
        wishes = a.wishes + a.extra if self.by_wishes else ()
        if a.lost_call and self.offer.kind != "bulletin":
            wishes = (self.offer.kindergarten,)
        wishes = [k for k in wishes if self.free.get(k)]
        with_twin = [k for k in map(self.kindergarten_of, self.twins(a)) if k in wishes and k in a.wishes]
        for_two = [k for k in wishes if self.free[k] >= 2 and any(b.state == "waiting" for b in self.twins(a))]
        return next(iter(with_twin + for_two + wishes), None)

    def give(self, a, outcome):
        self.got[a.number] = outcome
        a.state, a.referral = "served", outcome
        if outcome != CALL:
            self.free[outcome] -= 1

    def is_mover(self, a, destination):
        return a in self.members and a.attends and destination in a.wishes and not self.real[a.number].transfer

    def after_queue(self):
        """Returns the applications that may have the place if no waiting family chooses it, in their order."""
        offer = self.offer
        if offer.kind == "claim":
            return [a for a in self.members if a.number == offer.child and a.live]
        movers = sorted((a for a in self.members if self.is_mover(a, offer.kindergarten)), key=lambda a: a.wish_index)
        if offer.kind == "exchange":
            return [a for a in movers if a.attends == self.real[offer.child].attends]
        return movers if offer.kind == "single" else []

    def ahead_of(self, winners, real):
        return ({a.number for a in self.members for winner in winners if is_ahead(a, winner, real)}
                | {a.number for a in self.after_queue() for winner in winners if a.wish_index < winner.wish_index})

    def distribute(self):
        """Returns {application: kindergarten or CALL}, in the order of the turns."""
        offer = self.offer
        if offer.kind == "exchange":
            leaver = self.all[offer.leaver]
            if leaver.attends != offer.kindergarten or not self.is_mover(leaver, offer.leaver_destination):
                self.give(leaver, offer.kindergarten)
        else:
            self.serve_queue()
        for a in self.after_queue():
            if self.free[offer.kindergarten] and a.number not in self.got:
                self.give(a, offer.kindergarten)
        if offer.kind == "exchange" and not self.got and not self.all[offer.child].attends:
            self.give(self.all[offer.leaver], offer.kindergarten)
        return self.got

    def serve_queue(self):
        offer = self.offer
        for a in by_date(self.holders):
            if self.free.get(a.referral) and len(self.got) < offer.turns:
                self.give(a, a.referral)
        while len(self.got) < offer.turns:
            waiting = [a for a in self.members if a.state == "waiting" and self.choice(a) is not None]
            if not waiting:
                break
            a, cycle = next_to_call(waiting, self.cycle, *self.ratio)
            if self.counts_only_contests and {b.category for b in waiting} != {"first_priority", "general"}:
                cycle = self.cycle
            self.cycles[a.number], self.cycle = self.cycle, cycle
            self.give(a, self.choice(a))
            for twin in self.twins(a):
                twin.owed |= twin.state == "waiting" and not a.owed
