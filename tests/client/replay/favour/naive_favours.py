# SPDX-License-Identifier: Apache-2.0
"""A naive model of the comparisons and findings in docs/reference/favours.md. It does not rank the findings."""

import copy
import datetime
from dataclasses import dataclass, field

from model.entries import FIELDS, MEMBERS
from model.localtime import DAY_MS, local_date
from model.matching import due_transfer
from model.model import Model
from model.order import next_to_call
from model.wishes import choice, open_places
from naive_changes import Act, Changes
from naive_distribution import CALL, Offer, World
from naive_removals import Removals

CATEGORIES = ("out_of_turn", "first_priority", "general")
DAY = datetime.timedelta(days=1)


@dataclass
class Gain:
    index: int
    kindergarten: int
    stands: bool = True


@dataclass
class Comparison:
    territory: int
    index: int
    acts: set
    gains: dict  # by application; None until the place is really given
    passed: dict  # by application, what it still wants: "place", "transfer" or None
    cases: set = field(default_factory=set)  # what the comparison exercises, for the test's coverage

    def stands(self):
        return any(gain and gain.stands for gain in self.gains.values())


def is_better(outcome, other, wishes):
    if outcome is None or other is None:
        return outcome is not None
    if CALL in (outcome, other) or outcome == other:
        return False
    return other not in wishes or outcome in wishes[: wishes.index(other)]


def is_ahead(a, number, real):
    """Returns true if the undone application `a` would come before the child `number` at its turn in `real`."""
    offer, winner, place = real.offer, real.all[number], real.got[number]
    if a.state != "waiting" or offer.kind == "exchange":
        return False
    if real.by_wishes and a.wishes:
        accepts = place in a.wishes if place != CALL else any(map(offer.places.get, a.wishes))
    else:
        accepts = offer.kind == "bulletin"
    cycle = real.cycles.get(number)
    return accepts and (cycle is None or next_to_call([a, winner], cycle, *real.ratio)[0] is a)


class Audit:
    def __init__(self, entries, days):
        self.model = Model()
        self.state = self.model.state
        self.changes = Changes(self.state, days)
        self.removals = Removals(self.changes)
        self.entries = entries
        self.comparisons = []
        self.rounds = {}  # by queue: the grants that are still expected, and their comparisons
        self.held = {}  # by application, the gains that it has not yet taken up
        self.lapsed = {}  # by application, the gains that ended when its last referral lapsed
        self.recorded = {}  # by application, the gain of its `attend`
        self.history = []  # (entry, the facts after it)
        self.extensions = {}  # by referral: the act, and the last day that it replaced
        self.exchanges = {}  # by application: the completion, the member that took its place, and that place
        for entry in entries:
            if entry["type"] in FIELDS and entry["result"] == "ok":
                self.apply(entry)
            else:
                self.model.apply(entry)
        for kept, removed in self.removals.pairs():
            gains = {kept.number: Gain(kept.index, kept.kindergarten)}
            acts = {act for _, act in removed}
            self.comparisons += [Comparison(kept.queue[0], act.index, acts, gains, {lost.number: "place"}, {"removal"})
                                 for lost, act in removed]

    def apply(self, entry):
        act = self.changes.before(entry)
        if application := self.state.applications.get(entry.get("application")):
            for offer in self.offers_of(entry, application):
                self.give(entry, offer)
            self.check_outside_order(entry, act, application)
        last_days = {a.number: a.referral.last_day for a in self.state.applications.values() if a.referral}
        self.model.apply(entry)
        if entry["type"] == "morning":
            for number, last_day in last_days.items():
                self.follow_deadline(self.state.applications[number], last_day)
        if application and application.referral:
            gains = self.lapsed.pop(application.number, [])
            if entry["type"] == "renew":
                self.held.setdefault(application.number, []).extend(gains)
        territories = self.changes.after(entry, act)
        self.removals.after(entry, act)
        if act:
            self.rounds = {queue: one for queue, one in self.rounds.items() if queue[0] not in territories}
        self.history.append((entry, self.changes.facts))
        for number, gains in list(self.held.items()):
            self.follow(self.state.applications[number], gains)

    def follow_deadline(self, a, last_day):
        """Takes a referral that had this last day before a `morning`."""
        if not a.referral:
            self.lapsed[a.number] = list(self.held.get(a.number, []))
        elif a.referral.number in self.extensions:
            act, replaced = self.extensions[a.referral.number]
            dates = [replaced + (n + 1) * DAY for n in range((a.referral.last_day - replaced).days)]
            working = list(filter(self.state.calendar_of(a.territory).is_working_day, dates))
            self.extensions[a.referral.number] = act, [replaced, *working][sum(date > last_day for date in working)]

    def follow(self, a, gains):
        for gain in gains:
            gain.stands = True
            if a.referral or a.transfer:
                gain.kindergarten = a.referral.place[0] if a.referral else a.transfer.destinations[a.number]
            elif not a.grant:
                gain.stands = a.state == "enrolled" and (self.state.rules < 5 or a.attends == gain.kindergarten)
                self.held.pop(a.number, None)

    def offers_of(self, entry, a):
        queue = a.queue()
        free = open_places(self.state, queue)
        match entry:
            case {"type": "grant", "bulletin": 0}:
                yield Offer("open", queue, free, sum(free.values()), a.number, choice(self.state, a, free))
            case {"type": "grant", "bulletin": index}:
                [bulletin] = [b for b in self.state.bulletins_of(queue, "priority") if b.index == index]
                turns = bulletin.calls_due
                if len(self.state.waiting(queue)) <= turns:
                    turns = bulletin.free() - len(self.state.grants(bulletin))
                yield Offer("bulletin", queue, bulletin.places, turns, a.number)
            case {"type": "claim", "kindergarten": k} if not (a.grant and a.grant.bulletin.places.get(k)):
                yield Offer("claim", queue, {k: free[k]}, free[k], a.number, k)
            case {"type": "transfer", "partner": 0}:
                k = due_transfer(self.state, queue)[a.number]
                yield Offer("single", queue, {k: free[k]}, free[k], a.number, k)
            case {"type": "transfer"}:
                moves = list(due_transfer(self.state, queue).items())
                for (number, k), leaver in zip(moves, moves[1:] + moves[:1], strict=True):
                    yield Offer("exchange", queue, {k: 1}, 1, number, k, *leaver)

    def give(self, entry, offer):
        """Compares the distributions of an offer, and records who really gets a place."""
        expected, comparisons = self.rounds.get(offer.queue, ([], []))
        if expected[:1] != [(entry.get("bulletin"), offer.child)]:
            real = World(self.changes, offer, {})
            expected = [(entry.get("bulletin"), number) for number in real.distribute()]
            compared = [self.compare(entry, real, undone) for undone in self.changes.undo(offer.queue[0]).values()]
            comparisons = list(filter(None, compared))
            self.comparisons += comparisons
        if entry["type"] == "grant":
            self.rounds[offer.queue] = expected[1:], comparisons
        for comparison in comparisons:
            if offer.child in comparison.gains:
                comparison.gains[offer.child] = gain = Gain(entry["index"], CALL, stands=False)
                self.held.setdefault(offer.child, []).append(gain)

    def compare(self, entry, real, undone):
        offer = real.offer
        world = World(self.changes, offer, undone)
        undone = {s: c for s, c in undone.items()
                  if s not in world.all or offer.queue in (world.all[s].queue, real.all[s].queue)}
        got, would = real.got, World(self.changes, offer, undone).distribute()
        gained = {n for n in got if is_better(got[n], would.get(n), real.all[n].wishes)}
        passed = {n for n in would if is_better(would[n], got.get(n), world.all[n].wishes)}
        if not any(passed - {n} or world.all[n].queue != offer.queue for n in gained):
            return None
        gained, passed = gained - passed if passed < gained else gained, passed - gained if gained < passed else passed

        def matters(subject):
            return World(self.changes, offer, {s: c for s, c in undone.items() if s != subject}).distribute() != would

        ahead = {a.number for a in world.members for n in gained if is_ahead(a, n, real)}
        ahead |= {a.number for a in world.after_queue() for n in gained if a.wish_index < real.all[n].wish_index}
        ahead = (ahead & set(undone)) - set(got | would)
        others = [s for s in undone if s in got | would or "twin" in undone[s] or s not in world.all]
        named = [s for s in undone if s in gained | passed | ahead or (s in others and matters(s))]
        named = named or [s for s in undone if s in others or matters(s)]
        wants = {n: None if n in got else "transfer" if world.all[n].attends else "place" for n in passed | ahead}
        comparison = Comparison(offer.queue[0], entry["index"], set(), dict.fromkeys(gained), wants,
                                {offer.kind, "ahead" if ahead else "next"})
        for subject in named:
            for name, changes in undone[subject].items():
                for change in changes:
                    comparison.acts.add(change.act)
                    type_ = self.entries[change.act.index - 1]["type"]
                    comparison.cases.add("secret" if change.act.secret else f"{name} by {type_}")
                    change.has_passed |= subject in wants
                    if subject in passed:
                        change.spent_by.append(comparison)
        return comparison

    def check_outside_order(self, entry, act, a):
        match entry["type"]:
            case "attend" if act and a.state != "enrolled":
                self.recorded[a.number] = self.gain_outside_order(entry, act, a, entry["kindergarten"])
            case "identify" if entry["child"] != a.child and a.attends:
                self.gain_outside_order(entry, act, a, a.attends)
            case "identify" if entry["child"] != a.child and (a.grant or a.referral):
                gain = self.gain_outside_order(entry, act, a, a.referral.place[0] if a.referral else CALL)
                self.held.setdefault(a.number, []).append(gain)
            case "renew":
                trial = copy.deepcopy(self.model)
                trial.apply(entry)
                if referral := trial.state.applications[a.number].referral:
                    self.held.setdefault(a.number, []).append(self.gain_outside_order(entry, act, a, referral.place[0]))
            case "reinstate" if a.number in self.recorded:
                self.recorded[a.number].stands = False
            case "extend" if a.referral:
                self.extensions[a.referral.number] = act, a.referral.last_day
            case "enrol" if a.referral and a.referral.number in self.extensions:
                extension, last_day = self.extensions[a.referral.number]
                today = local_date(entry["time"], self.state.territories[a.territory].utc_offset_minutes)
                if self.changes.is_recent(extension) and today > last_day:
                    self.gain_outside_order(entry, extension, a, a.referral.place[0])
            case "enrol" if a.transfer and len(a.transfer.confirmed) + 1 == len(a.transfer.destinations) > 1:
                takers = {k: self.state.applications[n] for n, k in a.transfer.destinations.items()}
                for b in takers.values():
                    self.exchanges[b.number] = Act(entry["index"], entry["time"], 0), takers[b.attends], b.attends
            case "leave" if a.number in self.exchanges:
                completion, taker, place = self.exchanges[a.number]
                if act and self.changes.is_recent(completion):
                    self.gain_outside_order(entry, act, taker, place)

    def gain_outside_order(self, entry, act, a, place):
        gain = Gain(entry["index"], place)
        for number in World(self.changes, Offer("bulletin", a.queue(), {place: 1}, 1), {}).distribute():
            if number != a.number:
                self.comparisons.append(Comparison(a.territory, entry["index"], {act}, {a.number: gain},
                                                   {number: "place"}, {entry["type"]}))
        return gain

    def wait(self, number, index, wants):
        """Returns the days that a child waited after it was passed at an entry, and the outcome."""
        outcome = since = None
        for entry, facts in (one for one in self.history if one[0]["index"] >= index):
            a = facts[number]
            gives_place = entry["type"] in ("grant", "claim", "transfer")
            gives_place |= entry["type"] == "renew" and a["state"][0] == "referred"
            is_over = not wants or (gives_place and number in map(entry.get, MEMBERS))
            is_placed = is_over or a["state"][0] in ("called", "referred") or (a["attends"] and wants == "place")
            now = "placed" if is_placed else "waiting" if a["live"] or a["attends"] else "left"
            if now != outcome:
                outcome, since = now, entry["time"]
            if is_over:
                break
        end = self.entries[-1]["time"] if outcome == "waiting" else since
        return (end - self.entries[index - 1]["time"] + DAY_MS // 2) // DAY_MS, outcome

    def is_plain_correction(self, comparison):
        act, *others = comparison.acts
        correction = self.entries[act.index - 1]
        number = correction.get("application")
        if others or not correction.get("cancel") or number in comparison.gains:
            return False
        held, cancelled, later = [], {}, []
        for entry, facts in (one for one in self.history if number in one[1]):
            a = facts[number]
            if held and entry.get("cancel") and entry["application"] == number:
                cancelled = {entry["index"]: held}
            held = [*held, a] if a["state"][0] in ("called", "referred") else []
            later += [a] if entry["index"] >= act.index else []
        if act.index not in cancelled:
            return False
        if correction["type"] == "correct":
            return all(a["queue"] != cancelled[act.index][-1]["queue"] for a in later)
        return all(CATEGORIES.index(a["category"]) > CATEGORIES.index(b["category"])
                   for a in later for b in cancelled[act.index])

    def findings(self):
        """Returns (territory, author, entries, gained, passed) for each finding, with everything sorted."""
        groups = []
        for new in filter(Comparison.stands, self.comparisons):
            if self.is_plain_correction(new):
                new.cases = {"plain correction"}
                continue
            linked = [g for g in groups if any(c.territory == new.territory and c.acts & new.acts for c in g)]
            groups = [g for g in groups if g not in linked] + [[c for g in linked for c in g] + [new]]
        return sorted(self.finding(group) for group in groups)

    def finding(self, group):
        acts = {act for c in group for act in c.acts}
        [author] = {act.author for act in acts}
        entries = {index for act in acts for index in (act.index, act.secret) if index}
        gained = {(n, g.index, g.kindergarten) for c in group for n, g in c.gains.items() if g and g.stands}
        passed = {n: (n, c.index, *self.wait(n, c.index, wants))
                  for c in sorted(group, key=lambda c: -c.index) for n, wants in c.passed.items()}
        return group[0].territory, author, sorted(entries), sorted(gained), sorted(passed.values())
