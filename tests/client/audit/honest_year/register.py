# SPDX-License-Identifier: Apache-2.0
"""The import of the town's older register: the children who wait, and those who already attend."""

from . import families, times
from .town import DEPUTY, KINDERGARTENS

WAITING_BY_AGE = {5: 110, 4: 480, 3: 850, 2: 950, 1: 610}
ATTENDING_BY_AGE = {6: 300, 5: 400, 4: 400, 3: 400}
CATEGORIES = {"out_of_turn": 1, "first_priority": 11, "general": 88}
KINDS = {"ordinary": 97, "correctional": 3}
REQUEST_PREFIX = b"kzr/".hex()


def start(town):
    for age, count in WAITING_BY_AGE.items():
        for _ in range(count):
            child = import_child(town, age, town.draw(KINDS))
            if town.chance(0.05):
                town.unresponsive.add(child)
            elif town.chance(0.88):
                delay = town.random.expovariate(1 / 12) * times.DAY
                town.schedule(times.home_time(town.random, times.OPENING + delay), families.send_wishes, child)
    for age, count in ATTENDING_BY_AGE.items():
        for _ in range(count):
            town.write(DEPUTY, "attend", import_child(town, age, "ordinary"), evidence=town.hex(),
                       kindergarten=town.random.choice(KINDERGARTENS), request=REQUEST_PREFIX + town.hex(12))


def import_child(town, age, kind):
    town.now += 50
    born = times.at(1, 1, year=times.YEAR - age) + town.random.randrange(365 * times.DAY)
    delay = int(town.random.expovariate(1 / 200) * times.DAY) % (times.SETUP - born)
    return town.apply(DEPUTY, times.YEAR - age, town.draw(CATEGORIES), kind, applied_at=born + delay,
                      request=REQUEST_PREFIX + town.hex(12))
