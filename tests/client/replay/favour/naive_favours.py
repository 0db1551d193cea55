# SPDX-License-Identifier: Apache-2.0
"""A naive model of the comparisons and findings in docs/reference/favours.md. It does not rank the findings."""

import copy
import math
from dataclasses import dataclass, field

from model.entries import FIELDS, MEMBERS
from model.localtime import DAY_MS
from model.matching import due_transfer
from model.model import Model
from model.wishes import choice, open_places
from naive_bursts import Bursts
from naive_changes import Act, Changes
from naive_copies import Copies
from naive_distribution import CALL, Offer, World
from naive_removals import Removals

CATEGORIES = ("out_of_turn", "first_priority", "general")


@dataclass
class Gain:
    index: int
    kindergarten: int
    stands: bool = True
    held_until: float = 0


@dataclass(eq=False)
class Comparison:
    territory: int
    index: int
    acts: set
    gains: dict  # by application; None until the place is really given
    passed: dict  # by application, what it still wants: "place", "transfer" or None
    cases: set = field(default_factory=set)  # what the comparison exercises, for the test's coverage
    old_changes: list = None  # if it is a list, one of them must end soon
    passed_at: dict = field(default_factory=dict)  # by application, if that is not `index`

    def known_at(self, entries, ended_periods):
        """Returns the index from which the comparison counts, or None."""
        if self.old_changes is None:
            return self.index
        held_until = max(gain.held_until if gain else entries[self.index - 1]["time"] for gain in self.gains.values())
        endings = [ended_periods.get(c.act) if c.is_indirect else c.ending for c in self.old_changes]
        return min((ending["index"] for ending in endings if ending and ending["index"] > self.index
                    and ending["time"] <= held_until + 7 * DAY_MS), default=None)

    def stands(self):
        return any(gain and gain.stands for gain in self.gains.values())


def is_better(outcome, other, wishes):
    if outcome is None or other is None:
        return outcome is not None
    if CALL in (outcome, other) or outcome == other:
        return False
    return other not in wishes or outcome in wishes[: wishes.index(other)]


class Audit:
    def __init__(self, entries, days):
        self.model = Model()
        self.state = self.model.state
        self.changes = Changes(self.state, days)
        self.removals = Removals(self.changes)
        self.bursts = Bursts(self.changes)
        self.copies = Copies(self.changes)
        self.entries = entries
        self.comparisons = []
        self.rounds = {}  # by queue: the grants that are still expected, and their comparisons
        self.held = {}  # by application, the gains that it has not yet taken up
        self.lapsed = {}  # by application, the gains that ended when its last referral lapsed
        self.recorded = {}  # by application, the gain of its `attend`
        self.history = []  # (entry, the facts after it)
        self.exchanges = {}  # by application: the completion, the member that took its place, and that place
        for entry in entries:
            if entry["type"] in FIELDS and entry["result"] == "ok":
                self.apply(entry)
            else:
                self.model.apply(entry)
        for kept, removed in self.removals.pairs():
            gains = {kept.number: Gain(kept.index, kept.kindergarten)}
            passed = {lost.number: "place" for lost, _ in removed}
            passed_at = {lost.number: act.index for lost, act in reversed(removed)}
            type_ = entries[removed[0][1].index - 1]["type"]
            self.comparisons.append(Comparison(kept.queue[0], removed[0][1].index, {act for _, act in removed}, gains,
                                               passed, {"removal", f"removal by {type_}"}, passed_at=passed_at))

    def apply(self, entry):
        act = self.copies.take(entry, self.changes.before(entry))
        if not act:
            self.bursts.take(entry)
        if application := self.state.applications.get(entry.get("application")):
            for offer in self.offers_of(entry, application):
                self.give(entry, offer)
            self.check_outside_order(entry, act, application)
        was_live = application and application.state != "enrolled"
        referred = [a for a in self.state.applications.values() if a.referral]
        self.model.apply(entry)
        if entry["type"] == "morning":
            self.lapsed |= {a.number: list(self.held.get(a.number, [])) for a in referred if not a.referral}
        if application and application.referral:
            gains = self.lapsed.pop(application.number, [])
            if entry["type"] == "renew":
                self.held.setdefault(application.number, []).extend(gains)
        territories = self.changes.after(entry, act)
        self.bursts.after()
        self.removals.after(entry, act, was_live)
        if act:
            self.rounds = {queue: one for queue, one in self.rounds.items() if queue[0] not in territories}
        self.history.append((entry, self.changes.facts))
        for number, gains in list(self.held.items()):
            self.follow(self.state.applications[number], gains)

    def follow(self, a, gains):
        for gain in gains:
            gain.stands, gain.held_until = True, math.inf
            if a.referral or a.transfer:
                gain.kindergarten = a.referral.place[0] if a.referral else a.transfer.destinations[a.number]
            elif not a.grant:
                gain.stands = a.state == "enrolled" and (self.state.rules < 5 or a.attends == gain.kindergarten)
                gain.held_until = self.changes.time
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
            self.bursts.examine(real)
            comparisons = []
            for scope in ("author", "recent", "old", "all"):
                for _, undone in sorted(self.changes.undo(offer.queue[0], scope).items()):
                    comparisons += filter(None, [self.compare(entry, real, undone, scope)])
            self.comparisons += comparisons
        if entry["type"] == "grant":
            self.rounds[offer.queue] = expected[1:], comparisons
        for comparison in comparisons:
            if offer.child in comparison.gains:
                comparison.gains[offer.child] = gain = Gain(entry["index"], CALL, stands=False)
                self.held.setdefault(offer.child, []).append(gain)

    def compare(self, entry, real, undone, scope):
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
        explained, old_gained = set(), set()
        if scope in ("recent", "all"):
            unnamed = {(s, name) for s in undone for name, changes in undone[s].items()
                       if scope == "recent" and any(change.named_at != entry["index"] for change in changes)}
            old_gained = (gained & real.gained) - {s for s, name in unnamed if name != "wishes"}
            old_passed = (passed & real.passed) - {s for s, _ in unnamed}
            if gained == old_gained and not any(s in passed for s, _ in unnamed):
                return None
            explained = old_gained | old_passed
            gained, passed = gained - old_gained or gained, passed - old_passed or passed
        real.gained |= gained
        real.passed |= passed

        def matters(subject):
            return World(self.changes, offer, {s: c for s, c in undone.items() if s != subject}).distribute() != would

        ahead = world.ahead_of([real.all[n] for n in gained], real)
        if scope in ("recent", "all"):
            ahead |= {n for n in world.ahead_of([world.all[n] for n in gained & set(undone)], real) & set(undone)
                      if any(self.is_series(n, other) for other in passed & set(undone))}
        ahead = (ahead & set(undone)) - set(got | would) if gained - old_gained else set()
        others = [s for s in undone if s in got | would or "twin" in undone[s] or s not in world.all]
        named = [s for s in undone if s in gained | passed | ahead or (s in set(others) - explained and matters(s))]
        named = named or [s for s in undone if s in others or matters(s)]
        wants = {n: None if n in got else "transfer" if world.all[n].attends else "place" for n in passed | ahead}
        comparison = Comparison(offer.queue[0], entry["index"], set(), dict.fromkeys(gained), wants,
                                {offer.kind, "ahead" if ahead else "next", scope},
                                [] if scope in ("old", "all") else None)
        for subject in named:
            for name, changes in undone[subject].items():
                for change in changes:
                    self.name(comparison, change, name)
                    if scope == "all":
                        continue
                    change.named_at = entry["index"]
                    change.has_passed |= subject in wants and scope != "old"
                    if subject in passed and not (change.spent_by and change.spent_by.index == entry["index"]):
                        change.spent_by = comparison
        return comparison

    def is_series(self, *numbers):
        a, b = (self.changes.newest(number).act for number in numbers)
        return (a.author == b.author and abs(a.time - b.time) <= DAY_MS
                and self.entries[a.index - 1]["type"] == self.entries[b.index - 1]["type"])

    def name(self, comparison, change, fact):
        act = change.act
        comparison.acts.add(act)
        comparison.cases.add("secret" if act.secret else f"{fact} by {self.entries[act.index - 1]['type']}")
        if change.is_indirect:
            comparison.cases.add(f"indirect {fact}")
        if act in self.bursts.attributed:
            comparison.cases.add("burst")
        if self.copies.named_with(act):
            comparison.cases.add("copy")
        if not self.changes.is_recent(act):
            comparison.old_changes.append(change)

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

    def groups(self):
        known = {c: c.known_at(self.entries, self.changes.ended_periods) for c in self.comparisons if c.acts}
        self.comparisons = sorted(filter(known.get, known), key=known.get)
        groups, first_use = [], {}
        for new in self.comparisons:
            groups.append([new])
            keys = [*new.acts, *((number, new.index) for number in new.gains)]
            firsts = {new} | {first_use.setdefault((new.territory, key), new) for key in keys}
            oldest, *others = [group for group in groups if firsts.intersection(group)]
            for group in others:
                if known[group[0]] == known[new]:
                    groups.remove(group)
                    oldest += group
        return [sorted(group, key=self.comparisons.index) for group in groups]

    def findings(self):
        """Returns (territory, entries, gained, passed) for each finding, with everything sorted."""
        groups = self.groups()
        bursts = self.bursts.final()
        for comparison in self.comparisons:
            comparison.acts = {act for act in comparison.acts if not act.is_step or act in bursts}
            if comparison.acts & self.bursts.is_claim:
                comparison.cases.add("claim given up")
        self.comparisons = [comparison for comparison in self.comparisons if comparison.acts]
        groups = [[c for c in group if c.acts] for group in groups]
        plain = list(filter(self.is_plain_correction, self.comparisons))
        for comparison in plain:
            comparison.cases = {"plain correction"}
        groups = [[c for c in group if c.stands() and c not in plain] for group in groups]
        return sorted(self.finding(group) for group in groups if group)

    def finding(self, group):
        acts = {act for c in group for act in c.acts}
        entries = {index for act in acts for index in (act.index, act.secret, *self.copies.named_with(act)) if index}
        gained = {(n, g.index, g.kindergarten) for c in group for n, g in c.gains.items() if g and g.stands}
        passed = {n: (c.passed_at.get(n, c.index), wants) for c in reversed(group) for n, wants in c.passed.items()}
        waits = [(n, index, *self.wait(n, index, wants)) for n, (index, wants) in passed.items()]
        return group[0].territory, sorted(entries), sorted(gained), sorted(waits)
