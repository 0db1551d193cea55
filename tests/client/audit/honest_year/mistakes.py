# SPDX-License-Identifier: Apache-2.0
"""Honest mistakes of staff, and their corrections. The queue keeps moving in between, so some come too late."""

from . import administration, families, heads, times
from .town import KINDERGARTENS, NO_EVIDENCE, head_of, wish_fields


def start(town):
    town.schedule_yearly({
        reclassify_wrong_child: 14, withdraw_wrong_child: 12, rest_wrong_child: 7, mistype_birth_year: 16,
        link_wrong_child: 3, mistype_date: 3, record_wrong_attendance: 4, enrol_wrong_child: 4, remove_wrong_child: 5,
        report_missing_places: 26, mistype_setting: 1,
    }, times.office_time)


def notice(town, author):
    """Waits until the mistake is noticed, and returns the clerk who corrects it."""
    if town.chance(0.5):
        yield town.now + town.random.randrange(times.MINUTE, 40 * times.MINUTE)
        return author
    yield town.at_office(0.1, 7)
    return author if town.chance(0.5) else town.clerk()


def reclassify_wrong_child(town):
    wrong, right = (town.pick("waiting", where=lambda child: child.category == "general") for _ in range(2))
    clerk, privilege = town.clerk(), {"category": town.draw(families.PRIVILEGES), "evidence": town.hex()}
    town.write(clerk, "reclassify", wrong, **privilege)
    clerk = yield from notice(town, clerk)
    town.write(clerk, "reclassify", wrong, category="general", evidence=NO_EVIDENCE)
    yield town.shortly()
    town.write(clerk, "reclassify", right, **privilege)


def end_and_reinstate(town, author, type_, child, **fields):
    wishes = child.wishes
    town.write(author, type_, child, **fields)
    clerk = yield from notice(town, author if author in town.clerks else town.clerk())
    town.write(clerk, "reinstate", child)
    if wishes:
        yield town.shortly()
        town.write(clerk, "wish", child, **wish_fields(wishes))


def withdraw_wrong_child(town):
    return end_and_reinstate(town, town.clerk(), "withdraw", town.pick("waiting", "called", "referred"))


def record_wrong_attendance(town):
    return end_and_reinstate(town, town.clerk(), "attend", town.pick("waiting"),
                             kindergarten=town.random.choice(KINDERGARTENS), evidence=town.hex())


def enrol_wrong_child(town):
    if child := town.pick("referred"):
        kindergarten = child.kindergarten
        yield from end_and_reinstate(town, head_of(kindergarten), "enrol", child)
        heads.report(town, kindergarten, child.birth_year, 1, kind=child.kind)


def rest_wrong_child(town):
    clerk, child = town.clerk(), town.pick("waiting")
    town.write(clerk, "rest", child)
    clerk = yield from notice(town, clerk)
    town.write(clerk, "ready", child)


def mistype_birth_year(town):
    clerk, birth_year = town.clerk(), families.newcomer_birth_year(town)
    child = town.apply(clerk, birth_year - 1)
    yield town.shortly()
    families.send_wishes(town, child, clerk)
    clerk = yield from notice(town, clerk)
    town.write(clerk, "correct", child, birth_year=birth_year, kind=child.kind)


def link_wrong_child(town):
    clerk, child = town.clerk(), town.pick("waiting")
    town.write(clerk, "twin", child, twin=town.random.choice(town.ledger.queue_of(child)).number, evidence=town.hex())
    clerk = yield from notice(town, clerk)
    town.write(clerk, "twin", child, twin=0, evidence=NO_EVIDENCE)


def mistype_date(town):
    child = town.pick("waiting", where=lambda child: child.applied_at > times.at(3, 1, year=child.birth_year + 1))
    administrator, evidence = town.administrator(), town.hex()
    proved = times.midnight_before(child.applied_at) - town.random.randint(5, 55) * times.DAY
    town.write(administrator, "redate", child, applied_at=proved - 365 * times.DAY, evidence=evidence)
    yield from notice(town, administrator)
    town.write(administrator, "redate", child, applied_at=proved, evidence=evidence)


def remove_wrong_child(town):
    child = town.pick("enrolled", where=lambda child: child.attends)
    kindergarten = child.attends
    town.write(head_of(kindergarten), "leave", child)
    clerk = yield from notice(town, town.clerk())
    town.write(clerk, "attend", child, kindergarten=kindergarten, evidence=town.hex())


def report_missing_places(town):
    """The head retracts the places that are still free, and a clerk revokes the referrals to the others."""
    group = town.random.choice(KINDERGARTENS), times.YEAR - town.random.randint(3, 5)
    places = town.random.randint(1, 3)
    if not (index := heads.report(town, *group, places)):
        return
    yield town.shortly() if town.chance(0.4) else town.at_office(0.1, 2)
    clerk = town.clerk()
    referred = [child for child in town.children if child.referral > index and town.is_in(child, "referred")
                and (child.kindergarten, child.birth_year) == group][:places]
    if len(referred) < places:
        heads.report(town, *group, places - len(referred), "retract")
    for child in referred:
        yield town.shortly()
        town.write(clerk, "revoke", child)


def mistype_setting(town):
    administrator = town.administrator()
    administration.set_policy(town, administrator, {"unused_limit": 22})
    yield from notice(town, administrator)
    administration.set_policy(town, administrator, {"unused_limit": 2})
