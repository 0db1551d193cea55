# SPDX-License-Identifier: Apache-2.0
"""A naive model of "Portals" in docs/reference/favours.md. It tests every run of steps, and has no limit on them."""

import itertools
import math
from collections import Counter, defaultdict, namedtuple
from types import SimpleNamespace

from model.localtime import MINUTE_MS
from naive_changes import Act, Change, is_claim_by_grant
from naive_distribution import is_ahead

HOUR_MS = 60 * MINUTE_MS
Step = namedtuple("Step", "act number before serial")
Passed = namedtuple("Passed", "step names is_first_of_family claim")


class Bursts:
    def __init__(self, changes):
        self.changes = changes
        self.steps = defaultdict(list)  # by queue, newest first
        self.serials = Counter()
        self.attributed = set()
        self.examined = []  # for each offer, the steps that it went past
        self.claims = {}  # by application, the step by which it has its referral
        self.is_claim, self.given_up = set(), set()  # sets of acts

    def without(self, number, scope):
        undone = self.changes.undo(self.changes.territory_of(number), scope)[0][number]
        return self.changes.facts[number] | {name: changes[-1].earlier for name, changes in undone.items()}

    def take(self, entry):
        """Takes an entry without an author that will be accepted."""
        actor = self.changes.state.actors.get(entry.get("actor"))
        if not actor or entry["type"] not in ("rest", "postpone", "withdraw", "decline", "wish", "claim"):
            return
        if self.changes.act_of(entry) or (entry["type"] == "claim" and is_claim_by_grant(self.changes.state, entry)):
            return
        number = entry["application"]
        facts = self.changes.facts[number]
        if entry["type"] == "wish" and not facts["wishes"] and entry["time"] - facts["applied_at"] <= HOUR_MS:
            return
        act = Act(entry["index"], entry["time"], self.changes.authors[entry["actor"]], is_step=True)
        if entry["type"] == "claim":
            self.claims[number] = act
            self.is_claim.add(act)
        self.serials[facts["queue"]] += 1
        for before in (self.without(number, "recent"), facts):
            self.steps[facts["queue"]].insert(0, Step(act, number, before, self.serials[facts["queue"]]))

    def after(self):
        for number in list(self.claims):
            state = self.changes.state.applications[number].state
            if state != "referred":
                claim = self.claims.pop(number)
                self.given_up |= set() if state == "enrolled" else {claim}

    def is_ahead(self, number, facts, real, winners):
        offer, (state, kindergarten) = real.offer, facts["state"]
        a = SimpleNamespace(number=number, **facts | {"state": "waiting" if state == "called" else state})
        if state == "referred":
            return bool(offer.places.get(kindergarten))
        if (state, offer.kind) == ("called", "claim"):
            return True
        if number in real.got or a.queue != offer.queue:
            return number in real.got
        if a.state == "waiting" and a.live and offer.kind != "exchange":
            return any(is_ahead(a, winner, real) for winner in winners)
        return any(a.attends and real.got[b.number] in a.wishes and a.wish_index < b.wish_index
                   and (offer.kind == "single" or (offer.kind, a.attends) == ("exchange", b.attends)) for b in winners)

    def passed_steps(self, real):
        winners = [real.all[n] for n in real.got]
        winners += [SimpleNamespace(number=n, **facts) for n in real.got
                    if (facts := self.without(n, "all")) != self.changes.facts[n]]
        steps, numbers, families = self.steps[real.offer.queue], set(), set()
        claimant = real.offer.child if real.offer.kind == "claim" else None
        for step in [s for s in steps if s.number != claimant and self.is_ahead(s.number, s.before, real, winners)]:
            steps.remove(step)
            now = self.changes.facts[step.number]
            own_claim = step.act if step.act in self.is_claim else None
            claim = self.claims.get(step.number) if now["state"][0] == "referred" else own_claim
            has_place = now["state"][0] == "called" or (now["state"][0] == "referred" and not claim)
            if (step.number in {*numbers, *real.got} or has_place
                    or now["attends"] != step.before["attends"] or self.is_ahead(step.number, now, real, winners)):
                continue
            if names := [n for n in ("state", "live", "owed", "wishes", "wish_index") if self.has_changed(step, n)]:
                family = {step.number, step.before["twin"]} - {0}
                yield Passed(step, names, not family & families, claim)
                numbers.add(step.number)
                families |= family

    def has_changed(self, step, name):
        if stack := self.changes.stacks[step.number, name]:
            return stack[0].act.index > step.act.index and stack[0].earlier != step.before[name]
        return self.changes.facts[step.number][name] != step.before[name]

    def bursts_of(self, examined, passed):
        """Returns the acts of the bursts among `passed`, which is a part of `examined`."""
        bursts = set()
        for first, last in itertools.combinations(range(len(passed)), 2):
            run, newest, oldest = passed[first:last + 1], passed[first].step, passed[last].step
            count = sum(one.is_first_of_family for one in run)
            total = sum(abs(one.step.act.time - newest.act.time) <= 12 * HOUR_MS for one in examined)
            span = newest.act.time - oldest.act.time
            share = (span + (newest.serial - oldest.serial - (last - first)) * 10 * MINUTE_MS) / (12 * HOUR_MS)
            if count > 1 and span <= HOUR_MS and count * math.comb(total, count) * share ** (count - 1) <= 1 / 2000:
                bursts |= {one.step.act for one in run}
        return bursts

    def final(self):
        """Returns the acts that are still in a burst without the claims that were kept."""
        return {act for passed in self.examined
                for act in self.bursts_of(passed, [one for one in passed if one.claim in (None, *self.given_up)])}

    def examine(self, real):
        passed = list(self.passed_steps(real))
        bursts = self.bursts_of(passed, passed)
        if bursts:
            self.examined.append(passed)
        self.attributed |= bursts
        for step, names, *_ in passed:
            for name in names if step.act in bursts else ():
                self.changes.stacks[step.number, name].insert(0, Change(step.act, step.before[name]))
