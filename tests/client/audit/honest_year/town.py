# SPDX-License-Identifier: Apache-2.0
"""The town's people and its event loop.

An activity is a function. If it takes time, it is a generator that yields each time at which it continues.
"""

import heapq
import inspect
import itertools

from . import times

TERRITORY = 1
CHIEF, DEPUTY, PORTAL = 1, 2, 3
CLERK_WORKLOADS = {11: 38, 12: 27, 13: 18, 14: 12, 15: 5}
KINDERGARTENS = range(1, 31)
NO_EVIDENCE = "00" * 16


def head_of(kindergarten):
    return 100 + kindergarten


def wish_fields(wishes):
    return dict(itertools.zip_longest(("first", "second", "third", "fourth", "fifth"), wishes, fillvalue=0))


class Town:
    def __init__(self, ledger, random):
        self.ledger = ledger
        self.random = random
        self.now = times.SETUP
        self.clerks = dict(CLERK_WORKLOADS)
        self.popularity = {number: random.lognormvariate(0, 0.6) for number in KINDERGARTENS}
        self.policy = {}
        self.children = []
        self.departures = []
        self.unresponsive = set()  # The applications of families that ignore every offer.
        self.scripted = set()  # The applications that an abuse controls, which honest activities leave alone.
        self._events = []
        self._sequence = itertools.count()

    def schedule(self, time, activity, *arguments):
        def steps():
            if inspect.isgenerator(result := activity(self, *arguments)):
                yield from result

        heapq.heappush(self._events, (time, next(self._sequence), steps()))

    def schedule_yearly(self, counts, hours):
        """Spreads each activity of COUNTS over the year. HOURS is times.office_time or times.home_time."""
        for activity, count in counts.items():
            for _ in range(count):
                self.schedule(hours(self.random, times.seasonal_time(self.random)), activity)

    def run(self):
        while self.ledger.next_due < times.END:
            if not self._events or self.ledger.next_due <= max(self.now, self._events[0][0]):
                self.now = max(self.now, self.ledger.next_due)
                self.ledger.run_clock()
                continue
            time, _, steps = heapq.heappop(self._events)
            self.now = max(self.now, time)
            if (time := next(steps, None)) is not None:
                heapq.heappush(self._events, (time, next(self._sequence), steps))

    def write(self, actor, type_, child=None, /, **fields):
        """Appends an entry, about the application CHILD if given. Returns its index, or None if it was refused."""
        if child:
            fields["application"] = child.number
        return self.ledger.append({"time": self.now, "request": self.hex(), "actor": actor, "type": type_} | fields)

    def apply(self, actor, birth_year, category="general", kind="ordinary", **fields):
        defaults = {"child": self.hex(), "secret_hash": self.hex(32), "request": self.hex(),
                    "evidence": NO_EVIDENCE if category == "general" else self.hex()}
        number = self.write(actor, "application", territory=TERRITORY, birth_year=birth_year, kind=kind,
                            category=category, **defaults | fields)
        self.children.append(self.ledger.applications[number])
        return self.children[-1]

    def is_in(self, child, *states):
        """Returns whether an honest activity may treat CHILD as being in one of STATES."""
        return child.state in states and not child.transfer and child not in self.scripted

    def pick(self, *states, where=lambda _: True):
        """Returns a random application in one of STATES that satisfies WHERE, or None."""
        for _ in range(200):
            child = self.random.choice(self.children)
            if self.is_in(child, *states) and where(child):
                return child
        matches = [child for child in self.children if self.is_in(child, *states) and where(child)]
        return self.random.choice(matches) if matches else None

    def draw(self, weights):
        return self.random.choices(list(weights), weights.values())[0]

    def chance(self, probability):
        return self.random.random() < probability

    def hex(self, size=16):
        return self.random.randbytes(size).hex()

    def clerk(self):
        return self.draw(self.clerks)

    def administrator(self):
        return self.draw({CHIEF: 1, DEPUTY: 3})

    def wishes(self, without=0):
        """Returns the fields of a wish for up to five kindergartens near one home, preferring the popular ones."""
        numbers = [number for number in self.popularity if number != without]
        home = self.random.randrange(len(numbers))
        nearby = [numbers[home - distance] for distance in range(8)]
        nearby.sort(key=lambda number: self.random.expovariate(self.popularity[number]))
        return wish_fields(nearby[:self.random.choice([1, 2, 2, 3, 3, 3, 4, 5, 5])])

    def date_in(self, days_min, days_max):
        return times.date_of(self.now + self.random.randint(days_min, days_max) * times.DAY).isoformat()

    def shortly(self):
        return self.now + self.random.randrange(20 * times.SECOND, 3 * times.MINUTE)

    def at_office(self, days_min, days_max):
        return times.office_time(self.random, self.now + self.random.uniform(days_min, days_max) * times.DAY)

    def at_home(self, days_min, days_max):
        return times.home_time(self.random, self.now + self.random.uniform(days_min, days_max) * times.DAY)
