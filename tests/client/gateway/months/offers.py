# SPDX-License-Identifier: Apache-2.0
"""Compares the places that a family's pages offer with the claims that the rules accept.

A refused claim changes nothing, so every family tries every kindergarten that its page does not offer. An accepted
claim ends a wait, so only one family at a time takes an offered place.
"""
from __future__ import annotations

import random
import typing

import raw_http

from .applications import Application
from .families import Families, Request
from .kindergartens import Kindergartens
from .observer import Observer
from .pages import Pages
from .processes import TOWN, VILLAGE, Json

CLAIMS = "a family's claim succeeds exactly if its page offered that place"
ADVICE = "a family that can take an open place is told so, as its next step unless it would give something up"
PRIVACY = "no public response depends on a family's wishes"

CHOICES_MAX = 5
"""The number of kindergartens in one claim."""


class Choice(typing.NamedTuple):
    """A button "Choose" on a family's page of places."""

    application: Application
    kindergarten: int
    list_state: str
    by_wishes: bool

    @property
    def situations(self) -> list[str]:
        """Returns what a claim exercises: in any town, and in this kind of town."""
        name = f"{self.application.state} family took {self.list_state} place"
        return [name, f"{name} {'by' if self.by_wishes else 'without'} wishes"]


def kindergartens_of(one: Json) -> list[int]:
    return [place["kindergarten"] for place in one["places"] if place["free"]]


class Offers:
    def __init__(self, observer: Observer, pages: Pages, families: Families, kindergartens: Kindergartens,
                 chance: random.Random) -> None:
        self.observer, self.processes, self.pages = observer, observer.processes, pages
        self.families, self.kindergartens, self.chance = families, kindergartens, chance

    def check(self) -> None:
        """The observer must have read all active applications since the last entry."""
        choices = [choice for territory in (TOWN, VILLAGE) for choice in self.check_territory(territory)]
        untried = [choice for choice in choices if not self.observer.exercised[choice.situations[1]]]
        waiting = [choice for choice in choices if choice.application.state == "waiting" and not choice.by_wishes]
        racing = [choice for choice in choices if self.families.is_sending(choice.application, "decline")]
        if racing:  # The delayed request must not give up the new place.
            self.take(self.chance.choice(racing))
        elif waiting and self.chance.random() < 0.5:
            self.change_wishes(self.chance.choice(waiting))
        elif untried or (choices and self.chance.random() < 0.3):
            self.take(self.chance.choice(untried or choices))

    def check_territory(self, territory: int) -> list[Choice]:
        bulletins = self.processes.read_as_public(f"bulletins?territory={territory}", self.observer.last_index)
        by_wishes = self.kindergartens.staff.settings(territory)["by_wishes"]
        ended = [one for one in self.observer.applications if one.territory == territory and not one.is_active]
        choices = []
        for application in self.observer.active_in(territory) + ended[-1:]:
            lists = self.pages.lists(bulletins, application.view)
            offered = [one for one, may_take in lists if may_take]
            if not all(may_take for _, may_take in lists[:len(offered)]):
                self.observer.fail(ADVICE, f"the places that can be taken are not the first of {lists}", application)
            self.check_refusals(application, lists)
            self.check_advice(application, [one for one in offered if one["state"] == "open"], by_wishes)
            choices += [Choice(application, number, one["state"], by_wishes)
                        for one in offered for number in kindergartens_of(one)]
        return choices

    def check_refusals(self, application: Application, lists: list[tuple[Json, bool]]) -> None:
        offered = {number for one, may_take in lists if may_take for number in kindergartens_of(one)}
        others = [one for one in self.kindergartens.all.values()
                  if one.territory == application.territory and one.number not in offered]
        for first in range(0, len(others), CHOICES_MAX):
            claim = {"kindergartens": [one.number for one in others[first:first + CHOICES_MAX]],
                     "seen": raw_http.seen_of(application.view)}
            status, body = self.processes.post(f"{application.path}/claim", claim, application.code)
            if status == 200:
                self.observer.fail(CLAIMS, f"the page offered {sorted(offered)}, but a claim got {body}", application)
                self.observer.observe("claim")
                return
            assert status == 409, (application.name, claim, body)
        self.observer.exercised.update(f"{application.state} family was refused {one['state']} place"
                                       for one, _ in lists if not offered.issuperset(kindergartens_of(one)))
        self.observer.exercised["closed kindergarten was refused"] += any(not one.is_open for one in others)

    def check_advice(self, application: Application, open_lists: list[Json], by_wishes: bool) -> None:
        """OPEN_LISTS are the open places that the page of places offers."""
        if application.state == "called":  # Its next step is to choose a place in any case.
            return
        numbers = {number for one in open_lists for number in kindergartens_of(one)}
        reasons = self.find_exceptions(application, numbers, by_wishes)
        expected = None if not numbers else "option" if reasons else "take"
        advice = self.pages.advice(application.view)
        if advice != expected:
            self.observer.fail(ADVICE, f"with open places in {sorted(numbers)} and the exceptions {reasons}, the "
                                       f"advice is {advice} instead of {expected}", application, subject=f"{advice}")
        elif advice:
            shown, free = application.view["family"]["open_places"]["free"], sum(one["free"] for one in open_lists)
            if shown != free:
                self.observer.fail(ADVICE, f"the page counts {shown} of {free} places", application, subject="free")
            if len(reasons) <= 1:
                self.observer.exercised[f"open place is an option {reasons[0]}" if reasons else
                                        "open place is the next step"] += 1

    def find_exceptions(self, application: Application, numbers: set[int], by_wishes: bool) -> list[str]:
        """Returns the reasons for which an open place in the kindergartens NUMBERS is only an option."""
        exceptions = {
            "by wishes": by_wishes,
            "on a break": application.state == "resting",
            "with other wishes": application.wishes and numbers.isdisjoint(application.wishes),
            "for a twin": application.twin and application.twin.state != "withdrawn",
            "before a call": application.view["sentence"] in ("first_tomorrow", "owed"),
        }
        return [reason for reason, applies in exceptions.items() if applies]

    def send(self, application: Application, action: str, kindergartens: list[int]) -> bool:
        body = {"kindergartens": kindergartens, "seen": raw_http.seen_of(application.view, action)}
        request = Request(application, 1, action, body, application.view, application.code)
        self.families.deliver(request)
        return request.accepted is not None

    def take(self, choice: Choice) -> None:
        situations = choice.situations
        self.observer.tell(choice.application, f"the page offers a place in kindergarten {choice.kindergarten}")
        if not self.send(choice.application, "claim", [choice.kindergarten]):
            self.observer.fail(CLAIMS, f"a place of a list that is `{choice.list_state}` was offered, but refused",
                               choice.application, subject="refused")
        self.observer.exercised.update(situations)

    def change_wishes(self, choice: Choice) -> None:
        """Lists only the kindergarten of CHOICE if the open place was an option, and otherwise only another one."""
        application = choice.application
        others = [one for one in self.kindergartens.open_in(application.territory) if one != choice.kindergarten]
        before, advice = self.read_public(application), self.pages.advice(application.view)
        wishes = [choice.kindergarten] if advice == "option" else self.chance.sample(others, min(1, len(others)))
        assert self.send(application, "wish", wishes)
        if (after := self.read_public(application)) != before:
            self.observer.fail(PRIVACY, f"the wishes changed {before} into {after}", application)
        self.observer.exercised["wishes changed the advice"] += advice != self.pages.advice(application.view)

    def read_public(self, application: Application) -> list[Json]:
        """Returns the public responses about APPLICATION, without the members that change with any entry."""
        own = f"applications/{application.number}"
        paths = own, f"{own}/changes?causes=3", f"{own}/forecast", f"bulletins?territory={application.territory}"
        return [self.processes.read_as_public(path, self.observer.last_index)
                | dict.fromkeys(("index", "as_of", "now", "proven")) for path in paths]
