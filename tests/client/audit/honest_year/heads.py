# SPDX-License-Identifier: Apache-2.0
"""The supply of places: single departures throughout the year, and the new groups in August."""

import collections

from . import times
from .town import KINDERGARTENS, head_of

DEPARTURES_BY_AGE = {5: 130, 4: 150, 3: 170}
INTAKE_BY_AGE = {2: (10, 22), 3: (2, 8), 4: (1, 3)}
SCHOOL_AGE = 6

Departure = collections.namedtuple("Departure", "time kindergarten birth_year")


def start(town):
    for age, count in DEPARTURES_BY_AGE.items():
        plan_departures(town, age, count, times.at(1, 20))
    plan_departures(town, 2, 50, times.at(9, 8))
    town.departures.sort()
    for number in KINDERGARTENS:
        town.schedule(times.office_time(town.random, town.random.randrange(times.at(7, 28), times.at(8, 25))),
                      begin_school_year, number)
    town.schedule_yearly({report_correctional_place: 35}, times.office_time)


def plan_departures(town, age, count, since):
    for _ in range(count):
        time = times.office_time(town.random, town.random.randrange(since, times.END))
        town.departures.append(Departure(time, town.random.choice(KINDERGARTENS), times.YEAR - age))
        town.schedule(time, depart, town.departures[-1])


def report(town, kindergarten, birth_year, places, type_="vacancy", kind="ordinary"):
    return town.write(head_of(kindergarten), type_, kindergarten=kindergarten, birth_year=birth_year, kind=kind,
                      places=places)


def group_of(town, kindergarten, birth_year):
    return [child for child in town.children
            if child.attends == kindergarten and child.birth_year == birth_year and town.is_in(child, "enrolled")]


def depart(town, departure):
    if group := group_of(town, departure.kindergarten, departure.birth_year):
        actor = town.clerk() if town.chance(0.1) else head_of(departure.kindergarten)
        town.write(actor, "leave", town.random.choice(group))
    yield town.shortly()
    if departure in town.departures:
        report(town, departure.kindergarten, departure.birth_year, 1)


def begin_school_year(town, kindergarten):
    for child in group_of(town, kindergarten, times.YEAR - SCHOOL_AGE):
        town.write(head_of(kindergarten), "leave", child)
        yield town.shortly()
    for age, limits in INTAKE_BY_AGE.items():
        report(town, kindergarten, times.YEAR - age, town.random.randint(*limits))
        yield town.shortly()


def report_correctional_place(town):
    report(town, town.random.choice(KINDERGARTENS[::8]), times.YEAR - town.random.randint(2, 5), 1, kind="correctional")
