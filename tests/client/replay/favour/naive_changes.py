# SPDX-License-Identifier: Apache-2.0
"""A naive model of "Changes" in docs/reference/favours.md. It compares all facts before and after every entry."""

from collections import defaultdict
from dataclasses import dataclass

from model.entries import CLOCK_DRIVEN
from model.localtime import DAY_MS, local_date, parse_date
from model.state import LIVE

PERIODS = ("called", "referred", "stop_list_days", "unused_limit")
PORTAL_TYPES = ("application", "withdraw", "claim", "decline", "ready", "rest", "wish", "postpone")


@dataclass(frozen=True)
class Act:
    """An entry that has an author. `secret` is the index of the entry behind a portal's entry, or 0."""

    index: int
    time: int
    author: int
    secret: int = 0
    is_step: bool = False


@dataclass
class Change:
    act: Act
    earlier: object
    has_passed: bool = False
    spent_by: object = None
    is_indirect: bool = False
    named_at: int = 0
    ending: dict = None  # the first entry that replaced the value when the change was old

    def is_spent(self):
        return self.spent_by is not None and self.spent_by.stands()


def is_claim_by_grant(state, entry):
    grant = state.applications[entry["application"]].grant
    return bool(grant and grant.bulletin.places.get(entry["kindergarten"]))


def facts_of(state):
    """Returns {subject: {name: value}}. A subject is an application's number, or a pair of a kind and a key."""
    facts = {("kindergarten", number): {"open": one.open} for number, one in state.kindergartens.items()}
    facts |= {("queue", queue): {"cycle": cycle} for queue, cycle in state.cycle.items()}
    for number, t in state.territories.items():
        facts["territory", number] = {
            "ratio": (t.first_priority, t.general), "by_wishes": t.by_wishes, "called": (t.access_days, t.access_unit),
            "referred": (t.referral_days, "working"), "stop_list_days": t.stop_list_days,
            "unused_limit": t.unused_limit}
    for number, a in state.applications.items():
        facts[number] = {
            "queue": a.queue(), "category": a.category, "applied_at": a.applied_at, "live": a.state in LIVE,
            "state": (a.state, a.referral.place[0] if a.referral else a.grant.bulletin.index if a.grant else 0),
            "owed": a.owed, "wishes": tuple(a.wishes),
            "twin": a.twin, "child": a.child, "attends": a.attends,
            "wish_index": a.wish_index if a.attends and a.wishes else 0}
    return facts


class Changes:
    def __init__(self, state, days):
        self.state = state
        self.days = days
        self.time = 0
        self.facts = {}
        self.stacks = defaultdict(list)
        self.secrets = {}
        self.keys = {}  # by key, the author: the index of the entry that first admitted it
        self.staff = set()  # the authors that have had a role of staff
        self.initial = {}  # by actor, its key and role from before the first application
        self.authors = {}  # by actor
        self.ended_periods = {}  # by act, the first entry that ended one of its changes of PERIODS
        self.imported = set()
        self.entered = {}  # by application, the act that entered it, if any
        self.entries = {}  # the accepted ones, by index
        self.working_days = []  # (territory or None, date, act) for each day off that became a working day
        self.shortened = {}  # by application, the act that shortened its present call or referral

    def is_recent(self, act):
        return act is not None and self.time - act.time <= self.days * DAY_MS

    def last(self, subject, name):
        """Returns the last change of a fact, if it is recent."""
        stack = self.stacks[subject, name]
        return stack[-1] if stack and self.is_recent(stack[-1].act) else None

    def top(self, subject, name):
        return next(reversed(self.stacks[subject, name]), None)

    def newest(self, subject):
        return max((c for name in self.facts[subject] for c in self.stacks[subject, name]), key=lambda c: c.act.index)

    def territory_of(self, subject):
        match subject:
            case ("territory", number) | ("queue", (number, _, _)):
                return number
            case ("kindergarten", number):
                return self.state.kindergartens[number].territory
        return self.state.applications[subject].territory

    def before(self, entry):
        """Prepares for an accepted entry, and returns it as an act if it has an author."""
        self.time = entry["time"]
        type_ = entry["type"]
        application = self.state.applications.get(entry.get("application"))
        territory = application.territory if application else entry.get("territory")
        if type_ == "grant" or (type_ == "application" and "applied_at" not in entry):
            self.imported.add(territory)
        act = None if self.is_exempt(entry, territory) else self.act_of(entry)
        if type_ == "application":
            self.entered[entry["index"]] = self.act_of(entry)
        self.entries[entry["index"]] = entry
        if type_ == "actor":
            self.admit(entry)
        if type_ == "secret":
            self.secrets[application.number] = act
        if act and entry.get("working"):
            date = parse_date(entry["date"])
            if not self.state.calendar_of(territory).is_working_day(date):
                self.working_days.append((territory, date, act))
        return act

    def admit(self, entry):
        number, author = entry["number"], self.keys.setdefault(entry["key_hash"], entry["index"])
        if number not in self.authors and not self.state.applications:
            self.initial[number] = author, entry["role"]
        if self.initial.get(number) != (author, entry["role"]):
            self.initial.pop(number, None)
        if entry["role"] in ("administrator", "clerk", "kindergarten"):
            self.staff.add(author)
        self.authors[number] = author

    def is_exempt(self, entry, territory):
        match type_ := entry["type"]:
            case "claim":
                return is_claim_by_grant(self.state, entry)
            case "wish":
                first, act = self.entered[entry["application"]], self.act_of(entry)
                if first and act and first.author == act.author:
                    return act.time // 1000 - first.time // 1000 <= 3600
                self.entered[entry["application"]] = None
                return False
            case "policy" | "kindergarten" | "local_calendar":
                return not self.state.of_territory(territory)
            case "calendar":
                return not self.state.applications
            case "application" | "attend":
                return territory not in self.imported
        return type_ in ("enrol", *CLOCK_DRIVEN)

    def act_of(self, entry):
        actor = self.state.actors.get(entry.get("actor"))
        was_staff = actor and entry["actor"] not in self.initial and self.authors[entry["actor"]] in self.staff
        if was_staff or actor.role != "portal" if actor else entry["type"] not in PORTAL_TYPES:
            return Act(entry["index"], self.time, self.authors[entry["actor"]] if actor else 0)
        secret = self.secrets.get(entry.get("application"))
        return Act(entry["index"], self.time, secret.author, secret.index) if self.is_recent(secret) else None

    def after(self, entry, act):
        """Records the new values of facts, and returns the territories that have any."""
        old, self.facts = self.facts, facts_of(self.state)
        initial = {"category": "general", "applied_at": self.time, "open": False}
        changed = [subject for subject, values in self.facts.items() if values != old.get(subject)]
        territories = set()
        for subject in changed:
            continued = None if act else self.continued_change(entry, subject, old)
            for name, value in self.facts[subject].items():
                earlier = old.get(subject, initial).get(name, value)
                if earlier == value:
                    continue
                if name == "state" and value[0] in ("called", "referred"):
                    self.shortened[subject] = self.shortening_act(self.state.applications[subject])
                if continued and (name == "state" or old[subject]["state"][0] == "referred"):
                    self.record_continuation(entry, self.stacks[subject, name], continued, name, earlier, value)
                    continue
                cause = act
                if (entry["type"], name, value) == ("grant", "owed", True):
                    cause = self.twin_act(entry["application"], subject)
                if (entry["type"], name) == ("grant", "state"):
                    cause = self.diverting_act(subject, value[1]) if value[0] == "referred" else None
                if (entry["type"], name) == ("morning", "state") and earlier[0] in ("called", "referred"):
                    cause, earlier = self.lapse_act(self.state.applications[subject], earlier)
                    if earlier[0] == "waiting":
                        self.stacks[subject, name].clear()
                if act or entry["type"] in ("ready", "wish") or (entry["type"], earlier) == ("morning", ("resting", 0)):
                    self.end_old(self.stacks[subject, name], name, entry)
                self.record(self.stacks[subject, name], cause, earlier, value, is_indirect=not act)
                territories.add(self.territory_of(subject))
        return territories

    def continued_change(self, entry, subject, old):
        """Returns the change of a state that an entry without an author only completes or reacts to, or None."""
        last = self.last(subject, "state")
        if not last or old[subject]["state"] == self.facts[subject]["state"]:
            return None
        earlier, type_ = old[subject]["state"], entry["type"]
        if earlier[0] in ("resting", "paused"):
            return last if type_ in ("ready", "wish", "morning") else None
        if type_ == "morning":
            causes = self.shortened.get(subject), self.penalty_act(self.state.applications[subject], earlier)
            if any(map(self.is_recent, causes)):
                return None
        if earlier[0] == "referred":
            ends_it = type_ in ("decline", "morning") or (type_ == "enrol" and not last.act.is_step)
            return last if ends_it and self.entries[last.act.index]["type"] != "renew" else None
        has_lost_call = any(change.earlier[0] == "called" and self.is_recent(change.act)
                            and "application" in self.entries[change.act.index]
                            for change in self.stacks[subject, "state"])
        is_later_call = self.facts[subject]["state"][0] == "called" or (earlier[0], type_) == ("called", "morning")
        return last if has_lost_call and is_later_call else None

    def record_continuation(self, entry, stack, continued, name, earlier, value):
        if earlier == ("resting", 0):
            self.end_old(stack, name, entry)
        depth = len(stack)
        self.record(stack, continued.act, earlier, value, is_indirect=True)
        if len(stack) > depth:
            stack[-1].spent_by, stack[-1].has_passed = continued.spent_by, continued.has_passed

    def end_old(self, stack, name, entry):
        for change in stack:
            if not (self.is_recent(change.act) or change.is_indirect or change.ending):
                change.ending = entry
                if name in PERIODS:
                    self.ended_periods.setdefault(change.act, entry)

    def record(self, stack, act, earlier, value, is_indirect):
        if act is None:
            stack.clear()
            return
        for depth, change in reversed(list(enumerate(stack))):
            if not (change.has_passed or (self.is_recent(change.act) and change.act.author == act.author)):
                break
            if change.earlier == value:
                del stack[depth:]
                return
        stack.append(Change(act, earlier, is_indirect=is_indirect))

    def twin_act(self, called, twin):
        first = self.facts[called]["twin"]
        change = (first != twin and self.last(first, "twin")) or self.last(called, "twin")
        return change and change.act

    def diverting_act(self, number, kindergarten):
        stack = self.stacks[number, "wishes"]
        for change in reversed(stack):
            if change.has_passed or not self.is_recent(change.act):
                break
            if change.earlier and kindergarten not in change.earlier:
                if change.earlier[0] not in self.facts[number]["wishes"]:
                    return stack[-1].act
        return None

    def shortening_act(self, application):
        territory = ("territory", application.territory)
        days, unit = self.facts[territory][application.state]
        change = self.top(territory, application.state)
        is_shorter = change and (days < change.earlier[0] or (change.earlier[1], unit) == ("working", "calendar"))
        setting = change.act if is_shorter else None
        if self.is_recent(setting):
            return setting
        today = local_date(self.time, self.state.territories[application.territory].utc_offset_minutes)
        last_day = (application.referral or application.grant.bulletin).last_day
        acts = [act for number, date, act in self.working_days
                if number in (None, application.territory) and today <= date <= last_day and self.is_recent(act)
                and self.state.calendar_of(application.territory).is_working_day(date)]
        return acts[-1] if acts and unit == "working" else setting

    def lapse_act(self, application, earlier):
        """Returns the act to which the end of a call or referral belongs, and the state without that act."""
        act, penalty = self.shortened[application.number], self.penalty_act(application, earlier)
        if penalty and (not act or self.is_recent(penalty) > self.is_recent(act)):
            return penalty, ("waiting", 0)
        return act, earlier

    def penalty_act(self, application, earlier):
        territory = ("territory", application.territory)
        pause, limit = self.top(territory, "stop_list_days"), self.top(territory, "unused_limit")
        if application.state == "paused" and pause and pause.earlier == 0:
            return pause.act
        if (earlier[0], application.state) == ("called", "resting") and limit:
            if limit.earlier == 0 or application.unused_grants < limit.earlier:
                return limit.act
        return None

    def owner(self, change, name, scope):
        """Returns what the changes that a scope undoes together have in common, or None if it keeps this one."""
        if self.is_recent(change.act):
            return {"author": change.act.author, "recent": 0, "all": 0}.get(scope)
        return None if name == "open" else {"old": change.act.index, "all": 0}.get(scope)

    def undo(self, territory, scope):
        """Returns {owner: {subject: {name: the unwound changes, newest first}}}."""
        undone = defaultdict(lambda: defaultdict(dict))
        for (subject, name), stack in self.stacks.items():
            if not stack or (owner := self.owner(stack[-1], name, scope)) is None:
                continue
            unwound = []
            for change in reversed(stack):
                if self.owner(change, name, scope) != owner or change.is_spent():
                    break
                unwound.append(change)
            if name in PERIODS:
                continue
            if unwound and unwound[-1].earlier != self.facts[subject][name] and self.territory_of(subject) == territory:
                undone[owner][subject][name] = unwound
        return undone
