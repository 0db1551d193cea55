# SPDX-License-Identifier: Apache-2.0
"""A naive model of the copied facts in docs/reference/favours.md. It searches all applications for each entry."""

FACTS = ("applied_at", "category")


class Copies:
    def __init__(self, changes):
        self.changes = changes
        self.firsts = {}  # by application and fact, the index of the entry that first gave it
        self.sources = {}  # the same by the index of an entry that copied it
        self.known = []  # (child, application), in the order in which they first belonged together
        self.imports = set()
        self.identifications = set()

    def take(self, entry, act):
        """Takes an entry that will be accepted. Returns its act, which an import has only if it copies a change."""
        index, applications = entry["index"], self.changes.state.applications
        if entry["type"] not in ("application", "redate", "reclassify", "identify"):
            return act
        number = entry.get("application", index)
        child = entry.get("child") or applications[number].child
        if entry["type"] == "identify" and child != applications[number].child:
            self.identifications.add(index)
            for fact in FACTS:
                self.sources[index, fact], self.firsts[number, fact] = self.firsts.get((number, fact)), index
        own = self.changes.act_of(entry) if act or self.changes.authors else None
        for fact in (fact for fact in FACTS if own and entry.get(fact, "general") != "general"):
            same = [n for known, n in self.known
                    if known == child == applications[n].child and getattr(applications[n], fact) == entry[fact]]
            if not same:
                self.firsts[number, fact] = index
            elif number not in same:
                self.firsts[number, fact] = self.sources[index, fact] = first = self.firsts.get((same[0], fact))
                act = own if first and first not in self.imports else act
        self.known.append((child, number))
        if not act:
            self.imports.add(index)
        return act

    def named_with(self, act):
        named = []
        for fact in () if act.index in self.identifications else FACTS:
            index = act.index
            while index := self.sources.get((index, fact)):
                named.append(index)
        return named
