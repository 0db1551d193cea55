# SPDX-License-Identifier: Apache-2.0
"""The honest casework that only clerks and administrators can do. It often changes who gets a place."""

from . import families, register, times
from .town import KINDERGARTENS, NO_EVIDENCE, PORTAL, wish_fields


def start(town):
    town.schedule_yearly({
        accept_application: 330, accept_twins: 14, link_registered_twins: 16, grant_privilege: 90, end_privilege: 45,
        correct_birth_year: 25, change_kind: 20, replace_code: 130, restore_application: 15, prove_date: 25,
        correct_identity: 18, record_attendance: 35, remove_unreachable_families: 3,
    }, times.office_time)


def accept_application(town):
    clerk = town.clerk()
    category = town.draw(families.PRIVILEGES) if town.chance(0.3) else "general"
    child = town.apply(clerk, families.newcomer_birth_year(town), category, town.draw(register.KINDS))
    yield town.shortly()
    if town.chance(0.7):
        families.send_wishes(town, child, clerk)


def link(town, clerk, first, second):
    evidence = town.hex()
    wishes = wish_fields(first.wishes) if first.wishes else town.wishes()
    for child, twin in ((first, second), (second, first)):
        town.write(clerk, "twin", child, twin=twin.number, evidence=evidence)
    for child in (first, second):
        yield town.shortly()
        if town.is_in(child, "waiting") and wish_fields(child.wishes) != wishes:
            town.write(clerk, "wish", child, **wishes)


def accept_twins(town):
    clerk, birth_year = town.clerk(), families.newcomer_birth_year(town)
    first = town.apply(clerk, birth_year)
    yield town.shortly()
    yield from link(town, clerk, first, town.apply(clerk, birth_year))


def link_registered_twins(town):
    """Most twins applied together, but adopted children and stepchildren have unrelated dates."""
    first = town.pick("waiting")
    others = [child for child in town.ledger.queue_of(first) if child is not first and town.is_in(child, "waiting")]
    if others:
        nearest = min(others, key=lambda child: (child.category != first.category,
                                                 abs(child.applied_at - first.applied_at)))
        yield from link(town, town.clerk(), first, nearest if town.chance(0.8) else town.random.choice(others))


def grant_privilege(town):
    child = town.pick("waiting", "resting", where=lambda child: child.category == "general")
    town.write(town.clerk(), "reclassify", child, category=town.draw(families.PRIVILEGES),
               evidence=NO_EVIDENCE if town.chance(0.04) else town.hex())


def end_privilege(town):
    child = town.pick("waiting", "resting", "called", where=lambda child: child.category != "general")
    town.write(town.clerk(), "reclassify", child, category="general", evidence=NO_EVIDENCE)


def correct_birth_year(town):
    child = town.pick("waiting", "resting")
    may_be_younger = times.date_of(child.applied_at).year > child.birth_year
    step = 1 if may_be_younger and town.chance(0.7) else -1
    town.write(town.clerk(), "correct", child, birth_year=child.birth_year + step, kind=child.kind)


def change_kind(town):
    child, clerk = town.pick("waiting", "resting"), town.clerk()
    town.write(clerk, "correct", child, birth_year=child.birth_year,
               kind="correctional" if child.kind == "ordinary" else "ordinary")
    yield town.shortly()
    families.send_wishes(town, child, clerk)


def replace_code(town):
    """A family asks for a new code because it wants to use it."""
    child = town.pick("waiting", "resting")
    town.write(town.clerk(), "secret", child, secret_hash=town.hex(32))
    town.unresponsive.discard(child)
    yield town.shortly() if town.chance(0.3) else town.at_home(0.02, 4)
    purpose = town.draw({"wish": 60, "rest": 8, "withdraw": 5, "read": 27})
    if town.is_in(child, "resting"):
        town.write(PORTAL, "ready", child)
    elif purpose == "wish":
        families.send_wishes(town, child)
    elif purpose != "read" and town.is_in(child, "waiting"):
        town.write(PORTAL, purpose, child)


def restore_application(town):
    if child := town.pick("withdrawn"):
        town.write(town.clerk(), "reinstate", child)
        town.unresponsive.discard(child)
        yield town.at_home(0.01, 2)
        families.send_wishes(town, child)


def prove_date(town):
    child = town.pick("waiting", "resting")
    earliest = max(times.at(1, 1, year=child.birth_year), child.applied_at - 500 * times.DAY)
    limits = (earliest, child.applied_at) if town.chance(0.8) else (child.applied_at, town.now)
    town.write(town.administrator(), "redate", child, applied_at=times.midnight_before(town.random.randint(*limits)),
               evidence=town.hex())


def correct_identity(town):
    """A wrong identity number is often noticed only when the family brings its documents or asks for a code."""
    child = (town.chance(0.3) and town.pick("referred")) or town.pick("waiting", "resting")
    administrator = town.administrator()
    town.write(administrator, "identify", child, child=town.hex(), evidence=town.hex())
    if town.chance(0.25):
        yield town.shortly()
        town.write(administrator, "secret", child, secret_hash=town.hex(32))


def record_attendance(town):
    """The older register listed a child as waiting although it already had a place."""
    child = town.pick("waiting", "resting",
                      where=lambda child: child.applied_at < times.SETUP and times.YEAR - child.birth_year >= 3)
    town.write(town.clerk(), "attend", child, kindergarten=town.random.choice(KINDERGARTENS), evidence=town.hex())


def remove_unreachable_families(town):
    clerk = town.clerk()
    for _ in range(town.random.randint(5, 12)):
        if child := town.pick("waiting", "called", "resting", where=lambda child: child in town.unresponsive):
            town.write(clerk, "withdraw", child)
            yield town.shortly()
