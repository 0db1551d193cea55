# SPDX-License-Identifier: Apache-2.0
"""A naive model of "Places that are removed afterwards" in docs/reference/favours.md."""

import itertools
from dataclasses import dataclass

from model.localtime import DAY_MS


@dataclass(eq=False)
class Turn:
    index: int
    time: int
    number: int
    queue: tuple
    bulletin: int = None  # None for a place that no grant gave
    was_call: bool = False
    kindergarten: int = 0
    lost_at: int = 0
    has_lapsed: bool = False
    enrolled_at: int = 0
    first_leave: object = None


class Removals:
    def __init__(self, changes):
        self.changes = changes
        self.applications = changes.state.applications
        self.held = []
        self.referrals = []
        self.used = {}  # by application, the turn that led to its enrolment
        self.removed = []  # (turn, kindergarten, act, the wishes at that moment)

    def after(self, entry, act, was_live):
        a = self.applications.get(entry.get("application"))
        if act and a and a.number in self.used:
            self.follow_attendance(self.used[a.number], entry, act)
        if (entry["type"], entry.get("partner")) == ("transfer", 0) or (entry["type"] == "attend" and act and was_live):
            place = a.transfer.destinations[a.number] if a.transfer else a.attends
            self.held.append(Turn(entry["index"], entry["time"], a.number, a.queue(), kindergarten=place))
            self.referrals.append(self.held[-1])
        holds_turn = a and any(t.number == a.number for t in self.held)
        if entry["type"] in ("grant", "claim") and not holds_turn:
            self.held.append(Turn(entry["index"], entry["time"], a.number, a.queue(), entry.get("bulletin"),
                                  was_call=a.state == "called"))
        if entry["type"] == "renew" and a.referral and not holds_turn:
            turns = [t for t in self.referrals if t.number == a.number]
            if turns[-1].has_lapsed:
                turns[-1].lost_at, turns[-1].has_lapsed = 0, False
                self.held.append(turns[-1])
        for turn in list(self.held):
            self.follow(turn, entry, act)
        if entry["type"] == "retract":
            place = entry["kindergarten"], entry["birth_year"], entry["kind"]
            there = [t for t in self.referrals if (t.kindergarten, *t.queue[1:]) == place and t.bulletin is not None]
            lapsed = [t for t in there if t.has_lapsed and t.lost_at > there[-1].index and self.changes.is_recent(t)]
            for turn in lapsed[-entry["places"]:]:
                turn.has_lapsed = False
                self.remove(turn, turn.kindergarten, act)

    def follow(self, turn, entry, act):
        a = self.applications[turn.number]
        if a.referral and not turn.kindergarten:
            turn.kindergarten = a.referral.place[0]
            self.referrals.append(turn)
        if a.referral or a.grant or a.transfer:
            return
        self.held.remove(turn)
        if a.state == "enrolled" and (self.changes.state.rules < 5 or a.attends == turn.kindergarten):
            turn.enrolled_at, self.used[a.number] = entry["time"], turn
            return
        turn.lost_at, turn.has_lapsed = entry["index"], entry["type"] == "morning"
        if entry["type"] in ("revoke", "retract", "kindergarten") and turn.bulletin is not None:
            self.remove(turn, entry.get("kindergarten", turn.kindergarten), act)

    def follow_attendance(self, turn, entry, act):
        if entry["type"] == "attend" and self.changes.is_recent(turn.first_leave):
            turn.lost_at, turn.enrolled_at = 0, act.time
            self.removed = [one for one in self.removed if one[0] is not turn]
        if entry["type"] == "leave" and act.time - turn.enrolled_at <= 7 * DAY_MS:
            turn.lost_at, turn.first_leave = act.index, turn.first_leave or act
            self.remove(turn, turn.kindergarten, act)

    def remove(self, turn, kindergarten, act):
        a = self.applications[turn.number]
        if (turn.first_leave or a.state in ("waiting", "resting", "paused")) and a.queue() == turn.queue:
            self.removed.append((turn, kindergarten, act, tuple(a.wishes)))

    def pairs(self):
        """Returns each turn that gained, with the list of (removed turn, act) of one author."""
        found = []
        for lost, kindergarten, act, wishes in sorted(self.removed, key=lambda one: -one[0].index):
            gained, leave = dict(found), lost.first_leave
            standing = sorted((t for t in self.referrals if t.queue == lost.queue
                               and (not t.lost_at or (t.first_leave and not leave))),
                              key=lambda t: t.index)
            later = [t for t in standing if leave and t.index > leave.index
                     and t.time - leave.time <= self.changes.days * DAY_MS]
            successors = [t for t in itertools.takewhile(lambda t, own=lost.number: t.number != own, later)
                          if t.kindergarten == kindergarten]
            rivals = [t for t in standing if lost.index < t.index < (leave.index if leave else lost.lost_at)
                      and None not in (t.bulletin, lost.bulletin)
                      and (t.kindergarten == kindergarten
                           or (t.bulletin == lost.bulletin and not leave
                               and (lost.was_call or t.kindergarten in wishes)))]
            if not successors + rivals:
                continue
            unpaired = [t for t in successors if t not in gained and (t.bulletin or 0) == (successors[0].bulletin or 0)]
            turn = (unpaired + successors)[0] if successors else ([t for t in rivals if t not in gained] or rivals)[-1]
            if turn in gained and gained[turn][0][1].author == act.author:
                gained[turn].append((lost, act))
            else:
                found.append((turn, [(lost, act)]))
        return found
