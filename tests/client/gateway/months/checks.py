# SPDX-License-Identifier: Apache-2.0
"""The simulation's invariants about requests, notifications, reasons and the overview."""
from __future__ import annotations

from .applications import Application, describe, offer_in
from .expectations import FINAL
from .observer import Observer
from .processes import Json, Response

PLACES = "a family gives up only the place that it has seen"
NOTIFICATIONS = "a family is told of its call, referral or loss, unless staff chose silence"
REASONS = "a family can read each reason that staff gave"
OVERVIEW = "the overview agrees with the simulation's own counts"

GIVING_UP = {"withdraw": ("call", "referral"), "decline": ("referral", "transfer"), "rest": ("call",),
             "postpone": ("call",)}
"""The kinds of offer that each of a family's actions gives up."""
MONTH_MEMBERS = ("waiting", "applied", "imported", "reinstated", "enrolled", "placed_outside", "withdrawn", "moved_out")


def check_request(observer: Observer, application: Application, action: str, shown: Json, before: Json,
                  response: Response, first: Response | None) -> None:
    """Checks a family's request, which was made on a page that showed SHOWN, and found the application as BEFORE.

    FIRST is the response with which an earlier copy of the request was accepted.
    """
    held, seen = offer_in(before), offer_in(shown)
    is_claim = application.state == "referred" and before["state"] == "called"
    if held and held != seen and not first and held.kind in GIVING_UP.get(action, ()):
        observer.exercised[f"late {action} met another {held.kind}"] += 1
    if held and held != seen and held != application.offer and not is_claim:
        observer.fail(PLACES, f"the page showed \"{describe(shown)}\", but the request ended the {' '.join(held)}",
                      application)
    elif first and (response[0] != 200 or describe(before) != describe(application.view)):
        observer.fail(PLACES, f"a repeated request got {response} after {first}", application)
    elif response[0] == 412 and shown["revision"] == before["revision"]:
        observer.fail(PLACES, "a request was refused although at most the position had changed", application)


def check_notifications(observer: Observer, application: Application) -> None:
    processes, subscription = observer.processes, application.subscription
    if subscription is None:
        return
    due = [news.names for news in subscription.due if news.is_true(application.view)]

    def unread() -> list[str]:
        return processes.notifications_to(subscription.address)[subscription.checked_count:]

    def missing() -> list[set[str]]:
        return [names for names in due if names.isdisjoint(unread())]

    def is_erased() -> bool:
        """The notifier erases an address after its final notification was accepted, or instead of sending it."""
        return not processes.read_as_family(application.number, application.code, "/addresses")["addresses"]

    try:
        if subscription.is_quiet:
            processes.wait_for(is_erased)
        elif (NOTIFICATIONS, "missing") not in observer.faults:  # Do not wait for a second timeout.
            processes.wait_for(lambda: not missing() or (subscription.is_over and FINAL.intersection(unread())))
    except TimeoutError:
        pass
    received = unread()
    if received:
        observer.tell(application, f"the family has received {received}")
    observer.exercised.update(f"notification {min(names)}" for names in due if not subscription.is_quiet)
    # Earlier news may have been on its way when staff chose silence, but it is never a final notification.
    if subscription.is_quiet and FINAL.intersection(received):
        observer.fail(NOTIFICATIONS, f"staff chose silence, but the family received {received}", application)
    elif subscription.is_quiet and not is_erased():
        observer.fail(NOTIFICATIONS, "staff chose silence, but the family stays subscribed", application)
    elif not subscription.is_quiet and missing():
        observer.fail(NOTIFICATIONS, f"the family received {received}, but none of {sorted(missing()[0])}",
                      application, subject="missing")
    subscription.checked_count += len(received)
    subscription.due = []
    if subscription.is_over:
        application.subscription = None


def check_reasons(observer: Observer, application: Application) -> None:
    if not application.reasons:
        return
    decisions = observer.processes.read_as_family(application.number, application.code, "/decisions")["decisions"]
    shown = [(decision["reason"], decision["quiet"]) for decision in reversed(decisions)]
    if shown != application.reasons:
        observer.fail(REASONS, f"staff gave {application.reasons}, but the family reads {shown}", application)


def check_overview(observer: Observer, territory: int, overview: Json) -> None:
    def compare(name: str, month: str, shown: int, own: int, applications: list[Application]) -> None:
        if shown != own:
            observer.fail(OVERVIEW, f"in territory {territory}, `{name}` of {month} is {shown} instead of {own}",
                          *applications[-2:], subject=f"{territory} {name} {shown > own}")

    everybody = [one for one in observer.applications if one.territory == territory]
    now = {f"states.{state}": (count, [one for one in everybody if one.state == state])
           for state, count in overview["states"].items()}
    now["supply.attending"] = overview["supply"]["attending"], [one for one in everybody if one.attends]
    for name, (shown, own) in now.items():
        compare(name, "today", shown, len(own), own)

    for one in everybody:  # A month keeps the children who waited on its last played day.
        one.events = [event for event in one.events if event != (observer.month, "waiting")]
        one.events += [(observer.month, "waiting")] * (one.state == "waiting")
    for figures in overview["months"]:
        month = figures["month"]
        compare("reported", month, figures["reported"], max(0, observer.reported[territory, month]), [])
        members = {name: figures.get(name, 0) for name in MONTH_MEMBERS}
        for name, shown in (members | {f"referrals.{name}": n for name, n in figures["referrals"].items()}).items():
            involved = [one for one in everybody for event in one.events if event == (month, name)]
            compare(name, month, shown, sum(not one.is_undone for one in involved),
                    sorted(involved, key=lambda one: one.is_undone))
