#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Compares the portal's list of what an action ends (src/losses/losses.ts) with a real node, gateway and notifier.

Every action is tried in every situation. If it is accepted, the list must equal what the application had before and
lacks afterwards. If the application has left the queue, it is then restored, and must lack exactly the losses that are
listed as not restorable. The family's name and telephone number stand for all that the notifier keeps.
"""
from __future__ import annotations

import concurrent.futures
import dataclasses
import datetime
import json
import pathlib
import re
import secrets
import subprocess
import sys
import typing
import unittest
from collections.abc import Callable

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(TESTS / folder) for folder in ("client/gateway", "client/gateway/notify", "statemachine/rules")]

import office  # noqa: E402
import portal  # noqa: E402
from model.amends import wish_fields  # noqa: E402
from notifying_town import NotifyingTown  # noqa: E402
from situations import EVIDENCE, NOW, Copy, History  # noqa: E402

PORTAL = TESTS.parent / "client/portal"
SOURCE = PORTAL / "src/losses/losses.ts"
CODE, NEW_CODE = portal.Code(), portal.Code()
CATEGORIES = ["general", "first_priority", "out_of_turn"]

Json = dict[str, typing.Any]
Losses = dict[str, list[int]]
"""The kindergartens that each kind of loss concerns."""


@dataclasses.dataclass
class Action:
    """`described` is the portal's Action. A family sends `body` to `route`, and staff sign `entries`."""

    described: Json
    route: str = ""
    body: Json = dataclasses.field(default_factory=dict)
    entries: list[tuple[str, Json]] = dataclasses.field(default_factory=list)


def list_actions(copy: Copy, before: Json) -> list[Action]:
    def by_family(name: str, **body: object) -> Action:
        return Action({"type": name}, name, body)

    def by_staff(name: str, described: Json | None = None, /, **fields: object) -> Action:
        return Action({"type": name} | (described or {}), entries=[(name, {"evidence": EVIDENCE} | fields)])

    family = before["family"]
    one, two, three, four = map(copy.kindergarten, range(1, 5))
    others = [wish for wish in family["wishes"] if wish != family["kindergarten"]]
    unsuitable = [("revoke", {}), ("wish", wish_fields(others))]
    return [
        *map(by_family, ("withdraw", "decline", "rest", "ready")),
        by_family("postpone", until="2027-01-11"),
        by_family("claim", kindergartens=[one, two, four]),
        *([Action({"type": "stop"}, "decline", {"stop": True})] if family["transfer"] else []),
        *(Action({"type": "wish", "list": wishes}, "wish", {"kindergartens": wishes})
          for wishes in ([], [two], [three, two])),
        *map(by_staff, ("leave", "reinstate", "revoke", "renew")),
        *([Action({"type": "unsuitable"}, entries=unsuitable)] if before["state"] == "referred" else []),
        by_staff("attend", kindergarten=three),
        by_staff("secret", secret_hash=NEW_CODE.hash),
        by_staff("extend", last_day=(datetime.date(2026, 12, 10) - datetime.date(1970, 1, 1)).days),
        by_staff("redate", applied_at=1_790_000_000_000),
        by_staff("identify", child=secrets.token_hex(16)),
        Action({"type": "part"}, entries=[("twin", {"twin": 0, "evidence": EVIDENCE})]),
        *(by_staff("correct", {"changesQueue": kind != "ordinary", "cancels": cancel}, birth_year=copy.year, kind=kind,
                   cancel=cancel)
          for kind, cancel in (("ordinary", False), ("correctional", False), ("correctional", True))),
        *(by_staff("reclassify", {"lowers": category == "general", "cancels": cancel}, category=category, cancel=cancel)
          for category, cancel in (("out_of_turn", False), ("general", False), ("general", True))),
    ]


def find_losses(action: str, before: Json, after: Json) -> Losses:
    """Returns what BEFORE has and AFTER lacks. It looks at ACTION only to omit what the action uses or asks for."""
    old, new = before["family"], after["family"]

    def has_ended(holds: Callable[[Json], object]) -> bool:
        return bool(holds(before)) and not holds(after)

    def is_entitled(lapse: Json | None) -> bool:
        return lapse is not None and lapse["outcome"] in ("referred", "owed")

    removed = [wish for wish in old["wishes"] if wish not in new["wishes"]]
    found = {
        "queue": has_ended(lambda one: one["state"] not in ("enrolled", "withdrawn")),
        "place": old["attends"] not in (None, new["attends"]) and [old["attends"]],
        "referral": old["referral"] not in (None, new["referral"]) and [old["kindergarten"]],
        "call": action != "claim" and has_ended(lambda one: one["state"] == "called"),
        "transfer": has_ended(lambda one: one["family"]["transfer"]) and [old["transfer"]["destination"]],
        "owed": has_ended(lambda one: one["owed"]),
        "privilege": CATEGORIES.index(after["category"]) < CATEGORIES.index(before["category"]),
        "lapse": action != "renew" and has_ended(lambda one: one["family"]["lapse"]) and [old["lapse"]["kindergarten"]],
        "entitlement": is_entitled(old["lapse"]) and new["lapse"] and not is_entitled(new["lapse"]),
        "unused": new["unused"] > old["unused"],
        "offers": action not in ("rest", "postpone") and before["state"] != after["state"] == "resting",
        "until": old["until"] not in (None, new["until"]),
        "list": not new["wishes"] and removed,
        "wish": new["wishes"] and removed,
        "twins": bool(set(old["twins"]) - set(new["twins"])),
        "order": after.get("is_overtaken"),
        "code": has_ended(lambda one: one["has_code"]),
        "addresses": has_ended(lambda one: one["has_contact"]),
    }
    return {kind: value if isinstance(value, list) else [] for kind, value in found.items() if value}


def ask_portal(questions: list[tuple[Json, Json]]) -> list[list[Json]]:
    """Returns the result of lossesOf() for each pair of arguments."""
    program = f"""import {{ lossesOf }} from {json.dumps(str(SOURCE))};
        const questions = JSON.parse(require("node:fs").readFileSync(0, "utf8"));
        console.log(JSON.stringify(questions.map((pair) => lossesOf(...pair))));"""
    script = subprocess.check_output([PORTAL / "node_modules/.bin/esbuild", "--bundle", "--platform=node"],
                                     input=program, text=True)
    return list(json.loads(subprocess.check_output(["node", "-e", script], input=json.dumps(questions), text=True)))


@dataclasses.dataclass
class Trial:
    situation: str
    action: Json
    circumstances: Json
    lost: Losses
    lost_for_good: Losses | None  # What is still missing after `reinstate`, if the application left the queue.


class WhatActionsEnd(unittest.TestCase):
    def setUp(self) -> None:
        self.history = History(CODE.hash)
        self.town = self.enterContext(NotifyingTown(NOW, self.history.entries))
        self.town.start_notifier()
        self.town.wait_for(lambda: self.town.nodes[1].metrics()["kezek_due"] == 0)
        self.administrator = office.Member(self.town, 10, "administrator", 0)

    def read(self, number: int) -> Json:
        """Returns the application as its family reads it, and whether it still has its first code and its contact."""
        for code in CODE, NEW_CODE:
            receipt = f"Receipt {code.digits}"
            status, application = self.town.get(f"/api/v1/applications/{number}", Authorization=receipt)
            if status == 200:
                break
        status, stored = self.town.get(f"/api/v1/applications/{number}/addresses", Authorization=receipt)
        self.assertIn(status, (200, 409), stored)
        return application | {"has_code": code is CODE, "has_contact": bool(stored.get("contact"))}

    def prepare(self, copy: Copy) -> Json:
        contact = {"name": "Ата-ана", "phone": "+77010000000"}
        self.town.post(f"/api/v1/applications/{copy.number}/addresses/contact", contact, CODE)
        before = self.read(copy.number)
        self.assertEqual(before["state"], copy.situation.state)
        return before

    def write(self, number: int, name: str, fields: Json) -> int:
        return self.administrator.write(f"/api/v1/applications/{number}/{name}", name, application=number, **fields)[0]

    def is_accepted(self, number: int, action: Action) -> bool:
        statuses = [self.write(number, name, fields) for name, fields in action.entries]
        if action.route:
            statuses.append(self.town.post(f"/api/v1/applications/{number}/{action.route}", action.body, CODE)[0])
        self.assertIn(set(statuses), ({200}, {400}, {409}), action)
        return statuses[0] == 200

    def is_overtaken(self, copy: Copy) -> bool:
        """Makes one exchange possible, and returns whether the rival gets it."""
        path = f"/api/v1/applications/{copy.neighbour}"
        self.town.post(f"{path}/wish", {"kindergartens": [copy.kindergarten(1)]}, CODE)
        self.town.wait_for(lambda: self.read(copy.neighbour)["family"]["transfer"])
        return not self.read(copy.number)["family"]["transfer"]

    def try_actions(self, situation: str) -> list[Trial]:
        """A refused action changes nothing, so only an accepted one uses up a copy of the application."""
        copies = iter(self.history.copies[situation])
        copy = next(copies)
        before = self.prepare(copy)
        settings = self.town.get(f"/api/v1/territories/{copy.territory}")[1]["settings"]
        trials = []
        for rank in range(len(list_actions(copy, before))):
            action = list_actions(copy, before)[rank]
            if not self.is_accepted(copy.number, action):
                continue
            name, after = action.described["type"], self.read(copy.number)
            if copy.situation.has_rival and after["family"]["wishes"]:
                after["is_overtaken"] = self.is_overtaken(copy)
            lost, lost_for_good = find_losses(name, before, after), None
            if "queue" in lost:
                self.assertEqual(self.write(copy.number, "reinstate", {}), 200)
                lost_for_good = find_losses(name, before, self.read(copy.number))
            circumstances = {"application": before, "settings": settings, "hasNotifier": True}
            trials.append(Trial(situation, action.described, circumstances, lost, lost_for_good))
            copy = next(copies)
            before = self.prepare(copy)
        return trials

    def test_the_portal_lists_exactly_what_each_action_ends_and_what_cannot_be_restored(self) -> None:
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            trials = [trial for tried in pool.map(self.try_actions, self.history.copies) for trial in tried]
        answers = ask_portal([(trial.action, trial.circumstances) for trial in trials])
        for trial, listed in zip(trials, answers, strict=True):
            with self.subTest(trial.situation, **trial.action):
                self.assertEqual({loss["kind"]: loss["kindergartens"] for loss in listed}, trial.lost)
                if trial.lost_for_good is not None:
                    final = {loss["kind"]: loss["kindergartens"] for loss in listed if not loss["isRestorable"]}
                    self.assertEqual(final, trial.lost_for_good)

        # A new action or kind of loss must be added here. `move` is a `withdraw` and a new application.
        actions, kinds = (set(re.findall(r'"(\w+)"', text)) for text in
                          re.findall(r"export type (?:Action|LossKind) =(.*?)\n\n", SOURCE.read_text(), re.DOTALL))
        self.assertEqual({trial.action["type"] for trial in trials}, actions - {"move"})
        self.assertEqual({kind for trial in trials for kind in trial.lost}, kinds)


if __name__ == "__main__":
    unittest.main()
