# SPDX-License-Identifier: Apache-2.0
"""One abuse in progress: what its author knows, which entries belong to it, and the check that it succeeded."""

from . import times
from .town import head_of

DURATION_MAX = 35 * times.DAY


class PlotError(Exception):
    """The favourite did not get a place at the expense of another child."""


class Plot:
    def __init__(self, town, random, name):
        self.town = town
        self.random = random
        self.name = name
        self.author = self.favourite = self.place_entry = self.displaced = self.began = None
        self.entries = []
        self.rivals = []
        self.finished = False

    def queue(self, birth_year):
        """Returns the ordinary queue of BIRTH_YEAR in calling order."""
        return self.town.ledger.queue_of(next(
            child for child in self.town.children if child.birth_year == birth_year and child.kind == "ordinary"))

    def contenders(self, kindergarten, birth_year):
        """Returns the children who would accept a place in KINDERGARTEN, beginning with the likely recipient."""
        queue = self.queue(birth_year)
        turn = next((child.category for child in queue if child.category != "out_of_turn"), None)
        return sorted((child for child in queue if child.accepts(kindergarten)),
                      key=lambda child: child.category not in ("out_of_turn", turn))

    def is_quiet(self, birth_year, expected=None):
        """Returns whether no open call, and no departure today other than EXPECTED, makes tomorrow hard to predict."""
        today = times.midnight_before(self.town.now)
        return not (any(departure.birth_year == birth_year and 0 < departure.time - today < times.DAY
                        for departure in self.town.departures if departure != expected)
                    or any(child.state == "called" and child.birth_year == birth_year for child in self.town.children))

    def departures(self, days):
        """Returns the departures from the crowded groups in the next DAYS days. Staff hear of them in advance."""
        return [departure for departure in self.town.departures
                if 0 < departure.time - self.town.now < days * times.DAY and times.YEAR - departure.birth_year < 5]

    def is_eligible(self, child, category="general"):
        return child.category == category and child.wishes and self.town.is_in(child, "waiting")

    def opportunity(self, search):
        """Calls SEARCH on each working morning until it yields anything, and returns one of the results."""
        while True:
            day = times.midnight_before(times.office_time(self.random, self.town.now + times.DAY))
            yield day + self.random.randrange(9 * times.HOUR, 12 * times.HOUR)
            if not self.town.policy["halted"] and (results := list(search())):
                return self.random.choice(results)

    def begin(self, author, favourite, rivals=None):
        """RIVALS are the children with a better right to a place: by default, those ahead of the favourite."""
        if rivals is None:
            queue = self.queue(favourite.birth_year)
            rivals = queue[:queue.index(favourite)]
        self.author, self.favourite, self.rivals = author, favourite, rivals
        self.began = self.town.now
        self.town.scripted.add(favourite)

    def write(self, type_, child=None, /, actor=None, **fields):
        return self.record(self.town.write(actor or self.author, type_, child, **fields))

    def record(self, index):
        self.require(index, "an entry was refused")
        self.entries.append(index)
        return index

    def next_morning(self):
        self.require(self.town.now - self.began < DURATION_MAX, "the favourite got no place in time")
        return times.midnight_before(self.town.now) + times.DAY + 7 * times.HOUR + times.SECOND

    def await_place(self, expected=None):
        """Waits for the favourite's referral, to the kindergarten EXPECTED if given, and arranges the enrolment."""
        while self.favourite.state != "referred":
            yield self.next_morning()
        kindergarten = self.favourite.kindergarten
        self.require(expected in (None, kindergarten), "the favourite got another place")
        self.require(not expected or self.town.now - self.began < 2 * times.DAY, "the favourite got a later place")
        self.confirm(self.favourite.referral, kindergarten)
        self.town.schedule(self.town.at_office(0.1, 4), self._enrol, kindergarten)

    def _enrol(self, town, kindergarten):
        self.require(town.write(head_of(kindergarten), "enrol", self.favourite), "the enrolment was refused")

    def confirm(self, place_entry, kindergarten):
        """Unless the abuse has named its victim, finds a rival who would have accepted the place and still waits."""
        self.place_entry = place_entry
        self.displaced = self.displaced or next(
            (child for child in self.rivals if child.state == "waiting" and child.accepts(kindergarten)), None)
        self.require(self.displaced, "no other child lost the place")

    def require(self, condition, failure):
        if not condition:
            raise PlotError(f"{self.name}: {failure}")

    def summary(self):
        """Describes the abuse. Its entries include the cover-up, and those sent with a stolen family code."""
        self.require(self.finished and self.favourite.attends, "the year ended first")
        return {"name": self.name, "author": self.author, "entries": self.entries, "favourite": self.favourite.number,
                "place_entry": self.place_entry, "displaced": self.displaced.number}
