# SPDX-License-Identifier: Apache-2.0
"""Closes a birth year and moves the village into the town, with the entries of client/portal/src/reorganising."""
from __future__ import annotations

import datetime
import random

from .applications import Application
from .desk import WISH_FIELDS
from .kindergartens import SCHOOL_YEAR, Kindergartens
from .observer import Observer
from .processes import TOWN, VILLAGE
from .staff import ADMINISTRATORS, Actor, Staff

STAGES = {"waiting": 0, "resting": 0, "paused": 0, "enrolled": 1, "called": 2, "referred": 3}
"""Those who could receive a place end before those who give one back."""
EPOCH = datetime.date(1970, 1, 1)


class Reorganiser:
    def __init__(self, observer: Observer, staff: Staff, kindergartens: Kindergartens) -> None:
        self.observer, self.staff, self.kindergartens = observer, staff, kindergartens
        self.counterparts: dict[int, int] = {}
        """The town's number for each kindergarten of the village. It is empty until the move begins."""

    def close_birth_year(self, territory: int, includes_attending: bool) -> None:
        actor = self.staff.choose(ADMINISTRATORS, territory)
        self.staff.change_details(actor, territory, 0, birth_years={"from": SCHOOL_YEAR + 1, "to": 2199})
        while left := [one for one in self.observer.active_in(territory) if one.view["birth_year"] == SCHOOL_YEAR
                       and (one.is_live or (includes_attending and not one.offer))]:
            application = min(left, key=lambda one: STAGES[one.state])
            self.observer.tell(application, "the birth year is closed")
            assert self.end(actor, application, "school_age" if application.is_live else None)
            self.observer.exercised["ended at school age"] += 1

    def end(self, actor: Actor, application: Application, ending: str | None) -> bool:
        # An application that was moved can be restored. While its successor is active, any ending is that move again.
        theres = [one for one in self.observer.active_in(TOWN)
                  if one.iin == application.iin and application.territory == VILLAGE]
        if any(one.code is application.code for one in theres):
            ending = "moved"
        elif theres and self.counterparts and application.is_live:
            ending = "merged"
        return self.staff.change(actor, application, "leave" if application.attends else "withdraw", ending)

    def correct_town(self, chance: random.Random) -> None:
        """Moves one application from the village, without its wishes, as the desk's "Correct the town" does."""
        in_town = {one.iin for one in self.observer.active_in(TOWN)}
        olds = [one for one in self.observer.active_in(VILLAGE)
                if one.is_live and not one.offer and not one.ended_today and one.iin not in in_town]
        if olds and not self.counterparts:
            self.move(*(self.staff.choose(ADMINISTRATORS, one) for one in (VILLAGE, TOWN)), chance.choice(olds))
            self.observer.exercised["town corrected"] += 1

    def begin_move(self) -> None:
        self.staff.change_details(self.staff.choose(ADMINISTRATORS, VILLAGE), VILLAGE, 0, closed={"merged_into": TOWN})
        self.staff.change_settings(VILLAGE, halted=True)
        actor = self.staff.choose(ADMINISTRATORS, TOWN)
        for old in self.kindergartens.open_in(VILLAGE):
            self.counterparts[old] = self.kindergartens.create(actor, TOWN).number
            self.staff.change_details(actor, TOWN, self.counterparts[old], replaces=old)
        self.continue_move()

    def continue_move(self) -> None:
        """Moves the children that can move now, and closes the kindergartens once nobody has an offer there."""
        if not self.counterparts:
            return
        in_village, in_town = (self.staff.choose(ADMINISTRATORS, territory) for territory in (VILLAGE, TOWN))
        for old in sorted(self.observer.active_in(VILLAGE), key=lambda one: one.is_live):
            if not old.offer and not old.ended_today:
                self.move(in_village, in_town, old)
        if not any(old.offer for old in self.observer.active_in(VILLAGE)):
            for number in self.kindergartens.open_in(VILLAGE):
                self.kindergartens.save(in_village, self.kindergartens.all[number], False)

    def move(self, in_village: Actor, in_town: Actor, old: Application) -> None:
        """If an entry is refused, the child stays in the village until the next day."""
        theres = [one for one in self.observer.active_in(TOWN) if one.iin == old.iin]
        own = next((one for one in theres if one.code is not old.code), None)
        if own and (old.attends or own.attends or own.offer):
            return
        if old.attends and self.counterparts.get(old.attends) not in self.kindergartens.open_in(TOWN):
            return
        self.observer.tell(old, "the child is moved to the town")
        new = own or next(iter(theres), None) or self.copy(in_town, old)
        commands = self.settling(old, new) + ([] if own else self.preferences(old, new))
        if all(self.staff.change(in_town, new, kind, **fields) for kind, fields in commands):
            assert self.end(in_village, old, "merged" if own else "moved")
            self.observer.exercised["moved to its own application" if own else "moved"] += 1

    def copy(self, actor: Actor, old: Application) -> Application:
        row, is_closed = self.staff.listed(old), self.staff.settings(TOWN)["register_closed"]
        status, body = self.staff.post(
            actor, "/api/v1/applications", "application", territory=TOWN, birth_year=row["birth_year"], kind="ordinary",
            category=row["category"], evidence=evidence_of(old), child=row["child"],
            secret_hash=row["secret"].ljust(64, "0"), **{} if is_closed else {"applied_at": row["applied_ms"]})
        assert status == 201, body
        new = self.observer.add(body["application"], old.iin, old.code, "imported", f"{actor} moves {old.name} here")
        self.observer.observe("application", new)
        self.observer.exercised[f"moved into {'a closed' if is_closed else 'an open'} register"] += 1
        return new

    def settling(self, old: Application, new: Application) -> list[tuple[str, dict[str, object]]]:
        """Returns the commands that give NEW the earlier date, the better category and the child's place."""
        if new.attends:
            return []
        commands, evidence = [], {"evidence": evidence_of(old)}
        applied_ms = self.staff.listed(old)["applied_ms"]
        if self.staff.listed(new)["applied_ms"] > applied_ms:
            commands.append(("redate", evidence | {"applied_at": applied_ms}))
        if new.view["category"] == "general" != old.view["category"]:
            commands.append(("reclassify", evidence | {"category": old.view["category"]}))
        if old.attends:
            commands.append(("attend", evidence | {"kindergarten": self.counterparts[old.attends]}))
        return commands

    def preferences(self, old: Application, new: Application) -> list[tuple[str, dict[str, object]]]:
        """Returns the commands that give the copy NEW its wishes and its rest. A pause becomes a rest."""
        if new.offer or (old.is_live and new.state != "waiting"):
            return []
        commands, row = [], self.staff.listed(old)
        wishes = [self.counterparts[wish] for wish in old.wishes if wish in self.counterparts]
        if wishes and not new.wishes and (old.is_live or self.staff.settings(TOWN)["transfers"]):
            commands.append(("wish", dict(zip(WISH_FIELDS, wishes))))
        if last := row["paused_until"] or row["until"]:
            until = datetime.date.fromisoformat(last) + datetime.timedelta(row["paused_until"] is not None)
            commands.append(("postpone", {"until": (until - EPOCH).days}))
        elif old.state == "resting":
            commands.append(("rest", {}))
        return commands


def evidence_of(old: Application) -> str:
    return b"kezek/moved/".hex() + f"{old.number:08x}"
