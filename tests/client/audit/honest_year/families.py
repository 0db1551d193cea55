# SPDX-License-Identifier: Apache-2.0
"""What families do on their own initiative, through the portal or with the help of a clerk."""

import functools

from . import times
from .town import PORTAL

NEWCOMER_AGES = {0: 36, 1: 22, 2: 17, 3: 12, 4: 8, 5: 5}
PRIVILEGES = {"out_of_turn": 1, "first_priority": 5}


def start(town):
    town.schedule_yearly({apply_online: 1000}, times.home_time)
    for activity, (online, in_person) in YEARLY_COUNTS.items():
        town.schedule_yearly({functools.partial(activity, actor=PORTAL): online}, times.home_time)
        town.schedule_yearly({functools.partial(visit_desk, activity=activity): in_person}, times.office_time)


def visit_desk(town, activity):
    return activity(town, town.clerk())


def newcomer_birth_year(town):
    return times.YEAR - town.draw(NEWCOMER_AGES)


def send_wishes(town, child, actor=PORTAL):
    if town.is_in(child, "waiting", "resting"):
        town.write(actor, "wish", child, **town.wishes())


def apply_online(town):
    child = town.apply(PORTAL, newcomer_birth_year(town))
    yield town.shortly()
    if town.chance(0.85):
        send_wishes(town, child)
    if town.chance(0.15):
        yield town.at_office(0.5, 15)
        if town.is_in(child, "waiting", "called", "resting"):
            town.write(town.clerk(), "reclassify", child, category=town.draw(PRIVILEGES), evidence=town.hex())


def change_wishes(town, actor):
    send_wishes(town, town.pick("waiting"), actor)


def rest(town, actor):
    town.write(actor, "rest", town.pick("waiting", "called"))


def postpone(town, actor):
    town.write(actor, "postpone", town.pick("waiting", "called", "resting"), until=town.date_in(14, 300))


def end_rest(town, actor):
    if child := town.pick("resting", where=lambda child: child not in town.unresponsive):
        town.write(actor, "ready", child)


def move_away(town, actor):
    town.write(actor, "withdraw", town.pick("waiting", "called", "resting", "referred"))


def ask_for_transfer(town, actor):
    child = town.pick("enrolled", where=lambda child: child.attends)
    town.write(actor, "wish", child, **town.wishes(without=child.attends))


def look_for_open_place(town, actor):
    child = town.pick("waiting", "resting", where=lambda child: times.YEAR - child.birth_year >= 4)
    if places := town.ledger.places_for(child):
        town.write(actor, "claim", child, kindergarten=town.random.choice(places))


# How often each activity happens through the portal, and at the desk.
YEARLY_COUNTS = {change_wishes: (450, 130), rest: (90, 35), postpone: (90, 35), end_rest: (110, 40),
                 move_away: (90, 80), ask_for_transfer: (140, 25), look_for_open_place: (120, 30)}
