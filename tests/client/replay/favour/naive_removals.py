# SPDX-License-Identifier: Apache-2.0
"""A naive model of "Places that are removed afterwards" in docs/reference/favours.md."""

from dataclasses import dataclass


@dataclass(eq=False)
class Turn:
    index: int
    time: int
    number: int
    queue: tuple
    kindergarten: int = 0
    lost_at: int = 0
    has_lapsed: bool = False


class Removals:
    def __init__(self, changes):
        self.changes = changes
        self.applications = changes.state.applications
        self.held = []
        self.referrals = []
        self.removed = []  # (turn, kindergarten, act)

    def after(self, entry, act):
        if entry["type"] == "grant":
            number = entry["application"]
            self.held.append(Turn(entry["index"], entry["time"], number, self.applications[number].queue()))
        if entry["type"] == "renew":
            a = self.applications[entry["application"]]
            if a.referral and a.referral.by_grant and all(t.number != a.number for t in self.held):
                turn = [t for t in self.referrals if t.number == a.number][-1]
                if turn.has_lapsed:
                    turn.lost_at, turn.has_lapsed = 0, False
                    self.held.append(turn)
        for turn in list(self.held):
            a = self.applications[turn.number]
            if a.referral and not turn.kindergarten:
                turn.kindergarten = a.referral.place[0]
                self.referrals.append(turn)
            if a.referral or a.grant:
                continue
            self.held.remove(turn)
            if a.state != "enrolled":
                turn.lost_at, turn.has_lapsed = entry["index"], entry["type"] == "morning"
                if entry["type"] in ("revoke", "retract", "kindergarten"):
                    self.remove(turn, entry.get("kindergarten", turn.kindergarten), act)
        if entry["type"] == "retract":
            place = entry["kindergarten"], entry["birth_year"], entry["kind"]
            there = [t for t in self.referrals if (t.kindergarten, *t.queue[1:]) == place]
            lapsed = [t for t in there if t.has_lapsed and t.lost_at > there[-1].index and self.changes.is_recent(t)]
            for turn in lapsed[-entry["places"]:]:
                turn.has_lapsed = False
                self.remove(turn, turn.kindergarten, act)

    def remove(self, turn, kindergarten, act):
        a = self.applications[turn.number]
        if a.state in ("waiting", "resting", "paused") and a.queue() == turn.queue:
            self.removed.append((turn, kindergarten, act))

    def pairs(self):
        """Returns each turn that gained, with the list of (removed turn, act) of one author."""
        found = []
        for lost, kindergarten, act in sorted(self.removed, key=lambda one: -one[0].index):
            gained = dict(found)
            kept = [t for t in self.referrals if (t.kindergarten, t.queue) == (kindergarten, lost.queue)
                    and not t.lost_at and lost.index < t.index < lost.lost_at]
            if not kept:
                continue
            turn = max([t for t in kept if t not in gained] or kept, key=lambda t: t.index)
            if turn in gained and gained[turn][0][1].author == act.author:
                gained[turn].append((lost, act))
            else:
                found.append((turn, [(lost, act)]))
        return found
