# SPDX-License-Identifier: Apache-2.0
"""Reads the applications after each write, and records their stories, their due news and their counts."""
from __future__ import annotations

import collections
import typing

import portal

from . import expectations
from .applications import Application, News, describe, has_ended
from .processes import Json, Processes


class Fault(typing.NamedTuple):
    check: str
    day: str
    text: str
    stories: list[str]


class Observer:
    def __init__(self, processes: Processes) -> None:
        self.processes = processes
        self.applications: list[Application] = []
        self.day = ""
        self.last_index = 0
        self.reported: collections.Counter[tuple[int, str]] = collections.Counter()
        """The places that were reported less those that were retracted, by territory and month."""
        self.exercised: collections.Counter[str] = collections.Counter()
        self.faults: dict[tuple[str, str], Fault] = {}

    def tell(self, application: Application, text: str) -> None:
        application.story.append(f"{self.processes.now():%Y-%m-%d %H:%M}  {text}")

    def fail(self, check: str, text: str, *applications: Application, subject: str = "") -> None:
        """Records the first fault of CHECK about SUBJECT. The play continues, so that one run shows all of them."""
        stories = [line for one in applications for line in (
            f"The story of {one.name} (application {one.number}):", *(f"  {line}" for line in one.story))]
        self.faults.setdefault((check, subject), Fault(check, self.day, text, stories))

    def active_in(self, territory: int) -> list[Application]:
        return [one for one in self.applications if one.territory == territory and one.is_active]

    @property
    def month(self) -> str:
        return f"{self.processes.today:%Y-%m}"

    def add(self, number: int, iin: str, code: portal.Code, member: str, text: str) -> Application:
        """Records a new application, which counts as MEMBER of the month."""
        view = self.processes.read_as_family(number, code) | {"revision": 0, "state_changes": 0}
        application = Application(f"A{len(self.applications) + 1}", number, iin, code, view)
        self.applications.append(application)
        application.events.append((self.month, member))
        self.tell(application, f"{text} (territory {application.territory}, born {view['birth_year']})")
        return application

    def observe(self, cause: str, target: Application | None = None, ending: str | None = None) -> None:
        """Records what has changed since the last call. CAUSE is the command for TARGET, or for no one application.

        If the command ends TARGET as part of a reorganization, ENDING is the notification that says so.
        """
        previous, self.last_index = self.last_index, self.processes.settle()
        is_alone = target and not target.view["family"]["transfer"] and self.last_index <= previous + 1
        for one in [target] if is_alone else self.applications:
            if one.is_active or one is target:
                self.record(one, self.processes.read_as_family(one.number, one.code), cause,
                            ending if one is target else None)

    def record(self, application: Application, new: Json, cause: str, ending: str | None) -> None:
        old, application.view = application.view, new
        new["revision"] = old["revision"] + (describe(old) != describe(new))
        new["state_changes"] = old["state_changes"] + (old["state"] != new["state"])
        if new["revision"] == old["revision"]:
            return
        self.tell(application, f"  after `{cause}`: {describe(new)}")
        if has_ended(new) and cause in ("withdraw", "leave"):
            ending = ending or expectations.ending_on_page(new)
        for member in expectations.events_of(old, new, cause, ending):
            application.events.append((self.month, member))
            self.exercised[member] += 1
        application.is_undone &= not application.is_active
        application.ended_today |= has_ended(new)
        subscription = application.subscription
        if subscription is None or (has_ended(old) and has_ended(new)):
            return
        if has_ended(new):
            self.end_subscription(application, {ending} if ending else expectations.ENDINGS[cause])
        elif has_ended(old):
            # A late request has revived the application. The notifier may have seen its ending, or may not.
            application.subscription = None
        elif not subscription.is_over:
            subscription.due += expectations.news_of(old, new, cause)

    def end_subscription(self, application: Application, names: set[str]) -> None:
        """A final notification replaces everything that is still unsent. NAMES is empty if there is none."""
        application.ended_today = True
        if application.subscription and not application.subscription.is_over:
            application.subscription.due = [News(names)] if names else []
            application.subscription.is_over = True
