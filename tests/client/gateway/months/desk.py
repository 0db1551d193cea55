# SPDX-License-Identifier: Apache-2.0
"""The daily work of clerks and heads on single applications."""
from __future__ import annotations

import itertools
import random
import secrets

import portal

from .applications import Application, News
from .kindergartens import YOUNG_YEAR, Kindergartens
from .observer import Observer
from .processes import TOWN
from .staff import CLERKS, EVIDENCE, HEADS, Staff, seen_at_desk

WISH_FIELDS = ("first", "second", "third", "fourth", "fifth")


class Desk:
    def __init__(self, observer: Observer, staff: Staff, kindergartens: Kindergartens, chance: random.Random) -> None:
        self.observer, self.staff, self.kindergartens, self.chance = observer, staff, kindergartens, chance
        self.reason_count = 0

    def work(self) -> None:
        for application in list(self.observer.applications):
            if application.offer and application.offer.kind != "call" and self.chance.random() < 0.25:
                self.enrol(application)
        tasks = [self.remove, self.remove, self.revoke, self.impose_rest, self.change_category, self.reinstate,
                 self.undo_lapse, self.record_place, self.replace_code, self.reassign]
        for task in self.chance.sample(tasks, 4):
            task([one for one in self.observer.applications if not one.ended_today])

    def pick(self, applications: list[Application]) -> list[Application]:
        """Returns one of APPLICATIONS in a list, or an empty list."""
        return self.chance.sample(applications, min(1, len(applications)))

    def decide(self, application: Application, kind: str, is_quiet: bool = False, /, **fields: object) -> None:
        """Stores a reason, and then writes the command with the same request id, as the portal's desk does."""
        actor, request = self.staff.choose(CLERKS, application.territory), secrets.token_hex(16)
        self.reason_count += 1
        reason = f"Себеп {self.reason_count}: <b>\"{kind}\"</b>"
        self.staff.processes.wait_for_notifier()
        body = {"request": request, "reason": reason, "quiet": is_quiet}
        self.staff.ask(f"{application.path}/decisions", body, actor)
        self.observer.tell(application, f"{actor} gives the reason {reason!r}{' and chooses silence' * is_quiet}")
        if not self.staff.change(actor, application, kind, request=request, **fields):
            return
        application.reasons.append((reason, is_quiet))
        if is_quiet and application.subscription:
            application.subscription.is_quiet = True
            is_second = self.staff.is_second_role(actor, application.territory)
            self.observer.exercised[f"silence in a {'later' if is_second else 'first'} role"] += 1

    def write(self, application: Application, kind: str, /, **fields: object) -> bool:
        return self.staff.change(self.staff.choose(CLERKS, application.territory), application, kind, **fields)

    def enrol(self, application: Application) -> None:
        family = application.view["family"]
        kindergarten = family["transfer"]["destination"] if family["transfer"] else family["kindergarten"]
        actor = self.staff.choose(HEADS, application.territory, kindergarten)
        status, body = self.staff.post(actor, f"{application.path}/enrol", "enrol", {"iin": application.iin},
                                       application=application.number)
        assert status == 200 or family["transfer"]["confirmed"], body
        self.observer.tell(application, f"{actor} writes `enrol`: {body.get('type', 'ok')}")
        self.observer.observe("enrol")

    def remove(self, applications: list[Application]) -> None:
        for one in self.pick([one for one in applications if one.is_active and not one.view["family"]["transfer"]]):
            self.decide(one, "leave" if one.attends else "withdraw", self.chance.random() < 0.6)

    def end_transfer_quietly(self) -> None:
        """A child in a transfer can leave only after the transfer was declined, so both commands are quiet."""
        for one in self.pick([one for one in self.observer.applications if one.view["family"]["transfer"]]):
            self.decide(one, "decline", True)
            self.observer.end_subscription(one, set())
            if not one.offer:
                self.decide(one, "leave", True)
            self.observer.exercised["transfer ended quietly"] += 1

    def link_twins(self) -> None:
        young = [one for one in self.observer.active_in(TOWN) if one.is_live and one.view["birth_year"] == YOUNG_YEAR]
        for one, other in itertools.permutations(young[-2:], 2):
            assert self.write(one, "twin", twin=other.number, evidence=EVIDENCE)
            one.twin = other

    def revoke(self, applications: list[Application]) -> None:
        for one in self.pick([one for one in applications if one.state == "referred"]):
            self.decide(one, self.chance.choice(["revoke", "revoke", "decline"]))

    def impose_rest(self, applications: list[Application]) -> None:
        for one in self.pick([one for one in applications if one.state in ("waiting", "called")]):
            self.decide(one, "rest")

    def change_category(self, applications: list[Application]) -> None:
        for one in self.pick([one for one in applications if one.is_live]):
            if one.view["category"] == "general":
                self.write(one, "reclassify", category="first_priority", evidence=EVIDENCE)
            else:
                self.decide(one, "reclassify", category="general", evidence=EVIDENCE, cancel=one.offer is not None)

    def reinstate(self, applications: list[Application]) -> None:
        for one in self.pick([one for one in applications if one.state == "withdrawn"]):
            self.write(one, "reinstate")

    def undo_lapse(self, applications: list[Application]) -> None:
        for one in self.pick([one for one in applications if one.view["family"]["lapse"]]):
            self.write(one, "renew", evidence=EVIDENCE)

    def record_place(self, applications: list[Application]) -> None:
        for one in self.pick([one for one in applications if one.state in ("waiting", "resting")]):
            for kindergarten in self.kindergartens.choose_wishes(one.territory)[:1]:
                self.write(one, "attend", kindergarten=kindergarten, evidence=EVIDENCE)

    def replace_code(self, applications: list[Application]) -> None:
        for one in self.pick([one for one in applications if one.is_live]):
            one.code = portal.Code()
            assert self.write(one, "secret", secret_hash=one.code.hash)
            self.observer.end_subscription(one, {"new_code"})

    def reassign(self, applications: list[Application]) -> None:
        """Moves a child to the other section of its kindergarten, and enters its remaining wishes again."""
        known = self.kindergartens.all
        for one in self.pick([one for one in applications if one.attends and not one.offer
                              and known[one.attends].other_section in self.kindergartens.open_in(one.territory)]):
            actor, section = self.staff.choose(CLERKS, one.territory), known[one.attends].other_section
            wishes = [wish for wish in one.wishes if wish != section]
            more = seen_at_desk(one) | {"attend": self.staff.sign(actor, "attend", application=one.number,
                                                                  kindergarten=section, evidence=EVIDENCE)[0]}
            if wishes:
                more["wish"] = self.staff.sign(actor, "wish", application=one.number,
                                               **dict(zip(WISH_FIELDS, wishes)))[0]
            status, body = self.staff.post(actor, f"{one.path}/reassign", "leave", more, application=one.number)
            assert status == 200, body
            self.observer.tell(one, f"{actor} reassigns the child to section {section}")
            self.observer.observe("reassign", one)
            self.observer.exercised["child reassigned"] += 1
            if wishes and one.subscription:
                one.subscription.due.append(News({"reassigned"}, lambda view: view["family"]["attends"] == section))
