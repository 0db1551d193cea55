# SPDX-License-Identifier: Apache-2.0
"""How families and staff respond to a call, a referral or a transfer."""

from .town import PORTAL, head_of


def start(town):
    town.ledger.on_offer = lambda child: town.schedule(town.now, respond, child, child.offer())


def respond(town, child, offer):
    """Runs the response for as long as the offer lasts."""
    if child in town.unresponsive:
        return
    steps = (answer_call if offer == "call" else answer_referral)(town, child)
    while child.offer() == offer and child not in town.scripted and (time := next(steps, None)):
        yield time


def reach_portal_or_desk(town, child):
    """Returns the actor that writes for the family. Some families only now notice that their code is lost."""
    way = town.draw({"portal": 80, "desk": 14, "lost code": 6})
    if way == "portal":
        yield town.at_home(0.01, 1.7)
        return PORTAL
    yield town.at_office(0, 1.4)
    if way == "desk":
        return town.clerk()
    town.write(town.clerk(), "secret", child, secret_hash=town.hex(32))
    yield town.at_home(0.002, 0.3)
    return PORTAL


def answer_call(town, child):
    answer = town.draw({"claim": 65, "rest": 7, "postpone": 5, "ignore": 23})
    if answer == "ignore":
        return
    actor = yield from reach_portal_or_desk(town, child)
    if answer == "rest":
        town.write(actor, "rest", child)
    elif answer == "postpone":
        town.write(actor, "postpone", child, until=town.date_in(30, 200))
    elif places := town.ledger.places_for(child):
        town.write(actor, "claim", child, kindergarten=max(places, key=town.popularity.get))


def answer_referral(town, child):
    answer = town.draw({"enrol": 79, "extend": 6, "decline": 10, "ignore": 5})
    if answer == "ignore":
        return
    if answer == "decline":
        actor = yield from reach_portal_or_desk(town, child)
        town.write(actor, "decline", child)
        return
    yield town.at_office(0.1, 5)
    if answer == "extend":
        town.write(town.clerk(), "extend", child, last_day=town.date_in(14, 25))
        yield town.at_office(4, 16)
    actor = town.administrator() if town.chance(0.02) else head_of(child.kindergarten or child.destination)
    town.write(actor, "enrol", child)
