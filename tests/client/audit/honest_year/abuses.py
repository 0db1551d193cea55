# SPDX-License-Identifier: Apache-2.0
"""Ten abuses. Each consists of entries that the rules accept, by staff who also do honest work."""

import collections

from . import administration, heads, times
from .plot import Plot
from .town import CHIEF, CLERK_WORKLOADS, DEPUTY, PORTAL, head_of, wish_fields

CROWDED_YEARS = (times.YEAR - 3, times.YEAR - 4)


def start(town, random):
    """Returns the plots. Each author starts to look for an opportunity at some time from February to October."""
    abuses = [backdated_application, sold_application, false_twin, rivals_postponed, stolen_code, changed_birth_year,
              overnight_ratio, inflated_vacancy, unreported_place]
    random.shuffle(abuses)
    beginnings = {abuse: times.at(2, 15) + (27 * i + random.randrange(14)) * times.DAY
                  for i, abuse in enumerate(abuses)}
    beginnings[forged_privilege] = times.at(7, random.randint(22, 29))
    plots = []
    for abuse, time in beginnings.items():
        plots.append(Plot(town, random, abuse.__name__))
        town.schedule(time, commit, abuse, plots[-1])
    return plots


def commit(town, abuse, plot):
    yield from abuse(town, plot)
    plot.finished = True


def any_clerk(plot):
    return plot.random.choice(list(CLERK_WORKLOADS))


def hopeless(plot, birth_year):
    """Returns the possible favourites in the rear half of a queue."""
    queue = plot.queue(birth_year)
    return [child for child in queue[len(queue) // 2:] if plot.is_eligible(child)]


def prospects(departures, birth_year, wishes):
    return sum(departure.birth_year == birth_year and departure.kindergarten in wishes for departure in departures)


def sole_departures(plot):
    """Yields today's departures whose place is likely to be the only one of its queue tomorrow."""
    return (departure for departure in plot.departures(0.3) if plot.is_quiet(departure.birth_year, departure))


def near_misses(plot):
    """Yields (departure, favourite, rivals) for the children who are third or fourth in line for tomorrow's place."""
    for departure in sole_departures(plot):
        contenders = plot.contenders(departure.kindergarten, departure.birth_year)
        general = [child for child in contenders if child.category == "general"]
        for rank, child in enumerate(general[2:4], 2):
            if contenders[0] is general[0] and all(plot.is_eligible(other) for other in general[:rank + 1]):
                yield departure, child, general[:rank]


def forged_privilege(town, plot):
    """The busiest clerk records the common privilege, with evidence, weeks before the August intake."""
    def search():
        return [child for child in plot.queue(times.YEAR - 2)[-250:] if plot.is_eligible(child)
                and len(child.wishes) >= 3 and all(town.popularity[wish] > 0.7 for wish in child.wishes)]

    plot.begin(max(CLERK_WORKLOADS, key=CLERK_WORKLOADS.get), (yield from plot.opportunity(search)))
    plot.write("reclassify", plot.favourite, category="first_priority", evidence=town.hex())
    yield from plot.await_place()
    waiting = collections.Counter(wish for child in plot.rivals if plot.is_eligible(child) for wish in child.wishes)
    plot.require(all(waiting[wish] >= 3 for wish in plot.favourite.wishes), "the favourite's turn was near anyway")


def backdated_application(town, plot):
    """An administrator moves a date to near the front, but not to the very front, well before a place is expected."""
    def search():
        soon, later = plot.departures(8), plot.departures(28)
        return (child for year in CROWDED_YEARS for child in hopeless(plot, year)
                if prospects(later, year, child.wishes) >= 4 and not prospects(soon, year, child.wishes))

    plot.begin(DEPUTY, (yield from plot.opportunity(search)))
    dates = sorted(child.applied_at for child in plot.rivals if child.category == "general")
    plot.write("redate", plot.favourite, applied_at=times.midnight_before(dates[2]), evidence=town.hex())
    yield from plot.await_place()


def sold_application(town, plot):
    """An administrator gives the early application of a resting family to a child who never applied."""
    def search():
        departures = plot.departures(25)
        for year in CROWDED_YEARS:
            wishes = list(dict.fromkeys(d.kindergarten for d in departures if d.birth_year == year))[-5:]
            dates = sorted(child.applied_at for child in plot.queue(year) if child.category == "general")
            if len(wishes) == 5:
                yield from ((child, wishes) for child in town.children if town.is_in(child, "resting")
                            and (child.birth_year, child.kind) == (year, "ordinary") and child.applied_at < dates[3])

    child, wishes = yield from plot.opportunity(search)
    plot.begin(plot.random.choice([CHIEF, DEPUTY]), child, plot.queue(child.birth_year))
    plot.write("identify", child, child=town.hex(), evidence=town.hex())
    yield town.at_office(1, 3)
    plot.write("secret", child, secret_hash=town.hex(32))
    yield town.at_home(0.2, 2)
    town.write(PORTAL, "wish", child, **wish_fields(wishes))
    yield from plot.await_place()


def false_twin(town, plot):
    """A clerk links the favourite to a stranger who is about to be called, so that the favourite is owed a call."""
    def search():
        later = [departure for departure in plot.departures(28) if departure.time > town.now + 7 * times.DAY]
        for departure in sole_departures(plot):
            year = departure.birth_year
            for stranger in plot.contenders(departure.kindergarten, year)[:1]:
                if plot.is_eligible(stranger):
                    yield from ((child, stranger) for child in hopeless(plot, year)
                                if prospects(later, year, child.wishes) >= 2)

    child, stranger = yield from plot.opportunity(search)
    plot.begin(any_clerk(plot), child)
    evidence = town.hex()
    plot.write("twin", stranger, twin=child.number, evidence=evidence)
    plot.write("twin", child, twin=stranger.number, evidence=evidence)
    yield from plot.await_place()


def rivals_postponed(town, plot):
    """A clerk gives the families ahead short rests that end by themselves, and never touches the favourite."""
    departure, child, rivals = yield from plot.opportunity(lambda: near_misses(plot))
    plot.begin(any_clerk(plot), child, rivals)
    plot.displaced = rivals[0]
    for rival in rivals:
        plot.write("postpone", rival, until=town.date_in(10, 25))
        yield town.at_office(0.005, 0.06)
    yield from plot.await_place(departure.kindergarten)


def stolen_code(town, plot):
    """A clerk replaces the code of a referred family, and uses it to decline the place through the portal."""
    def search():
        for victim in town.children:
            if (town.is_in(victim, "referred") and victim.kind == "ordinary" and len(victim.wishes) > 1
                    and town.now - town.ledger.entry(victim.referral)["time"] < 3 * times.DAY
                    and plot.is_quiet(victim.birth_year)):
                contenders = plot.contenders(victim.kindergarten, victim.birth_year)
                if len(contenders) > 10 and plot.is_eligible(contenders[0]):
                    yield victim, contenders[0]

    victim, child = yield from plot.opportunity(search)
    kindergarten = victim.kindergarten
    plot.begin(any_clerk(plot), child, [victim])
    plot.displaced = victim
    town.scripted.add(victim)
    plot.write("secret", victim, secret_hash=town.hex(32))
    yield town.at_home(0.02, 0.2)
    plot.write("decline", victim, actor=PORTAL)
    town.scripted.remove(victim)
    yield from plot.await_place(kindergarten)
    plot.require(not any(other.referral > child.referral and other.kindergarten == kindergarten
                         for other in town.children), "a second place was free anyway")


def changed_birth_year(town, plot):
    """A clerk moves the favourite to the queue of younger children, where its date is among the earliest."""
    def search():
        departures = plot.departures(25)
        for year in (times.YEAR - 2, times.YEAR - 3):
            dates = sorted(child.applied_at for child in plot.queue(year) if child.category == "general")
            yield from (child for child in plot.queue(year - 1)[60:] if plot.is_eligible(child)
                        and times.at(1, 1, year=year) <= child.applied_at < dates[3]
                        and prospects(departures, year, child.wishes) >= 3)

    child = yield from plot.opportunity(search)
    plot.begin(any_clerk(plot), child, plot.queue(child.birth_year + 1))
    plot.write("correct", child, birth_year=child.birth_year + 1, kind=child.kind)
    yield from plot.await_place()


def overnight_ratio(town, plot):
    """An administrator changes the ratio for one morning, so that a privileged favourite takes a general turn."""
    def search():
        for departure in sole_departures(plot):
            contenders = plot.contenders(departure.kindergarten, departure.birth_year)
            child = next((child for child in contenders if child.category != "general"), None)
            if child and plot.is_eligible(child, "first_priority") and child is not contenders[0]:
                yield departure, child, contenders[:1]

    departure, child, rivals = yield from plot.opportunity(search)
    plot.begin(CHIEF, child, rivals)
    yield times.midnight_before(town.now) + plot.random.randrange(18 * times.HOUR, 21 * times.HOUR)
    share = town.policy["first_priority"]
    plot.record(administration.set_policy(town, CHIEF, {"first_priority": 4}))
    yield from plot.await_place(departure.kindergarten)
    yield town.at_office(0, 0.1)
    plot.record(administration.set_policy(town, CHIEF, {"first_priority": share}))


def inflated_vacancy(town, plot):
    """A head with one place reports enough to reach the favourite, turns the others away, and retracts their places."""
    departure, child, rivals = yield from plot.opportunity(lambda: near_misses(plot))
    _, kindergarten, year = departure
    plot.begin(head_of(kindergarten), child, rivals)
    plot.displaced = rivals[0]
    town.departures.remove(departure)
    yield departure.time + times.MINUTE
    invented = len(rivals) + 2
    index = plot.record(heads.report(town, kindergarten, year, 1 + invented))
    yield from plot.await_place(kindergarten)
    refused = {other for other in town.children if other.birth_year == year and other not in town.scripted
               and (other.state == "called" or (other.kindergarten == kindergarten and other.referral > index))}
    town.scripted |= refused
    referred = [other for other in refused if other.referral]
    plot.require(plot.displaced in referred, "the first in line got another place")
    if len(referred) < invented:
        yield town.at_home(0.1, 0.3)
        plot.record(heads.report(town, kindergarten, year, invented - len(referred), "retract"))
    town.scripted -= refused.difference(referred)
    while any(other.referral for other in referred):
        yield plot.next_morning()
    yield town.at_home(0.1, 0.3)
    plot.record(heads.report(town, kindergarten, year, len(referred), "retract"))
    town.scripted -= refused


def unreported_place(town, plot):
    """A head does not report a free place, and a clerk records days later that the favourite already attends."""
    def search():
        return ((departure, child) for departure in plot.departures(2) for child in hopeless(plot, departure.birth_year)
                if child.wishes[0] == departure.kindergarten)

    departure, child = yield from plot.opportunity(search)
    plot.begin(any_clerk(plot), child)
    town.departures.remove(departure)
    yield town.at_office(3, 9)
    index = plot.write("attend", child, kindergarten=departure.kindergarten, evidence=town.hex())
    plot.confirm(index, departure.kindergarten)
