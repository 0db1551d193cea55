# SPDX-License-Identifier: Apache-2.0
"""The administrators' honest work on settings, the calendar, kindergartens and actors."""

import json

from . import heads, times
from .town import CHIEF, DEPUTY, KINDERGARTENS, PORTAL, TERRITORY, head_of

POLICY = {"territory": TERRITORY, "evening": "18:00", "morning": "07:00", "first_priority": 1, "general": 3,
          "access_days": 3, "access_unit": "working", "referral_days": 5, "stop_list_days": 0, "unused_limit": 3,
          "register_closed": False, "by_wishes": True, "halted": False, "transfers": True}
POLICY_CHANGES = {(1, 17): {"register_closed": True}, (4, 14): {"access_days": 2}, (8, 4): {"halted": True},
                  (8, 11): {"halted": False, "referral_days": 7}, (9, 29): {"referral_days": 5},
                  (11, 3): {"general": 2}}
SUMMER_CLERK = 16


def start(town):
    town.ledger.append({"time": town.now, "type": "membership"})
    town.ledger.append({"time": town.now, "type": "version", "rules": 5})
    town.write(0, "actor", number=CHIEF, role="administrator", territory=0, kindergarten=0, key_hash=town.hex(32))
    town.write(CHIEF, "territory", territory=TERRITORY, name="Көктерек", utc_offset_minutes=times.UTC_OFFSET_MINUTES)
    set_policy(town, CHIEF, POLICY)
    define_actor(town, DEPUTY, "administrator")
    define_actor(town, PORTAL, "portal")
    for clerk in town.clerks:
        define_actor(town, clerk, "clerk")
    for number in KINDERGARTENS:
        define_kindergarten(town, number)
        define_actor(town, head_of(number), "kindergarten", number)
    for date in times.HOLIDAYS:
        announced = max(town.now, times.at(date.month, date.day) - town.random.randint(6, 60) * times.DAY)
        town.schedule(times.office_time(town.random, announced), declare_holiday, date)
    for date, changes in POLICY_CHANGES.items():
        town.schedule(times.office_time(town.random, times.at(*date)), set_policy, town.administrator(), changes)
    town.schedule(times.at(7, 14, 10), employ_summer_clerk)
    town.schedule(times.at(6, 16, 11), close_for_repairs)
    town.schedule(times.at(10, 6, 15), open_new_kindergarten)
    town.schedule_yearly({declare_local_day_off: 2, replace_device: 4, update_details: 45}, times.office_time)


def set_policy(town, actor, changes):
    town.policy |= changes
    return town.write(actor, "policy", **town.policy)


def define_actor(town, number, role, kindergarten=0):
    town.write(CHIEF, "actor", number=number, role=role, territory=TERRITORY, kindergarten=kindergarten,
               key_hash=town.hex(32))


def define_kindergarten(town, number, is_open=True):
    town.write(DEPUTY, "kindergarten", kindergarten=number, territory=TERRITORY, name=f"№{number} балабақша",
               open=is_open)


def declare_holiday(town, date):
    town.write(CHIEF, "calendar", date=date.isoformat(), working=False)


def declare_local_day_off(town):
    date = times.date_of(town.at_office(1, 2))
    town.write(DEPUTY, "local_calendar", territory=TERRITORY, date=date.isoformat(), working=False)


def replace_device(town):
    number = town.random.choice(KINDERGARTENS)
    define_actor(town, head_of(number), "kindergarten", number)


def update_details(town):
    number = town.random.choice([0, *KINDERGARTENS])
    content = json.dumps({"phone": f"+7 7172 00-{number:02}-{town.random.randrange(100):02}"})
    town.write(head_of(number) if number else DEPUTY, "details", territory=TERRITORY, kindergarten=number,
               content=content)


def employ_summer_clerk(town):
    define_actor(town, SUMMER_CLERK, "clerk")
    town.clerks[SUMMER_CLERK] = 20
    yield times.at(9, 19, 18)
    del town.clerks[SUMMER_CLERK]
    yield town.at_office(10, 14)
    define_actor(town, SUMMER_CLERK, "none")


def close_for_repairs(town):
    number = town.random.choice(KINDERGARTENS)
    define_kindergarten(town, number, is_open=False)
    yield town.at_office(14, 25)
    define_kindergarten(town, number)


def open_new_kindergarten(town):
    number = KINDERGARTENS.stop
    define_kindergarten(town, number)
    define_actor(town, head_of(number), "kindergarten", number)
    town.popularity[number] = 4
    yield town.at_office(14, 20)
    for age in (2, 3, 4):
        heads.report(town, number, times.YEAR - age, 18)
        yield town.shortly()
