# SPDX-License-Identifier: Apache-2.0
"""The staff's keys. Each has several roles in a random order, and signs with any role that suffices."""
from __future__ import annotations

import json
import random
import typing

import device

from .applications import Application
from .observer import Observer
from .processes import TOWN, VILLAGE, Json, Response

CLERKS = ("clerk", "administrator")
ADMINISTRATORS = ("administrator",)
HEADS = ("kindergarten", "administrator")
EVIDENCE = "5b" * 16
POSTS = [("clerk", TOWN), ("clerk", VILLAGE), ("clerk", 0), ("administrator", TOWN), ("administrator", VILLAGE),
         ("administrator", 0)]


class Actor(typing.NamedTuple):
    key: device.Device
    number: int
    role: str
    territory: int
    kindergarten: int

    def __str__(self) -> str:
        return f"{self.role} {self.number} (key {self.key.number})"


def seen_at_desk(application: Application) -> Json:
    """Returns the precondition that the portal's desk sends."""
    view = application.view | {name: application.view["family"][name] for name in ("referral", "attends", "until")}
    return {"seen": {name: view[name] for name in ("state", "category", "birth_year", "kind", "applied_at", "last_day",
                                                   "referral", "attends", "until")}}


class Staff:
    def __init__(self, observer: Observer, chance: random.Random) -> None:
        self.observer, self.processes, self.chance = observer, observer.processes, chance
        self.keys = [device.Device(number) for number in (1, 2, 3)]
        self.actors: list[Actor] = []
        self.last_number = 9
        for key, extra in zip(self.keys, [[("administrator", 0)], [("clerk", 0)], []]):
            posts = extra + chance.sample([post for post in POSTS if post not in extra], 2)
            for post in chance.sample(posts, len(posts)):
                self.appoint(key, *post)
        self.chief = next(actor for actor in self.actors if actor[2:4] == ("administrator", 0))

    def appoint(self, key: device.Device, role: str, territory: int, kindergarten: int = 0) -> None:
        self.last_number += 1
        self.processes.kezek("actor", "set", self.last_number, "--role", role, "--territory", territory,
                             "--kindergarten", kindergarten, "--key-hash", key.key_hash)
        self.actors.append(Actor(key, self.last_number, role, territory, kindergarten))

    def change_a_role(self) -> None:
        """Revokes a role, and gives its key another one. The reasons that it has given must remain."""
        actor = self.chance.choice([actor for actor in self.actors if actor != self.chief])
        self.processes.kezek("actor", "set", actor.number, "--role", "none", "--key-hash", actor.key.key_hash)
        self.actors.remove(actor)
        self.appoint(actor.key, *self.chance.choice(POSTS))
        self.observer.exercised["role changed"] += 1

    def choose(self, roles: tuple[str, ...], territory: int, kindergarten: int = 0) -> Actor:
        return self.chance.choice([actor for actor in self.actors if actor.role in roles
                                   and actor.territory in (0, territory) and actor.kindergarten in (0, kindergarten)])

    def is_second_role(self, actor: Actor, territory: int) -> bool:
        """Returns true if the key of ACTOR has an earlier role that could also decide in TERRITORY."""
        return any(other.key is actor.key and other.number < actor.number and other.role in CLERKS
                   and other.territory in (0, territory) for other in self.actors)

    def ask(self, path: str, body: object = None, actor: Actor | None = None) -> typing.Any:
        method = "GET" if body is None else "POST"
        headers = (actor or self.chief).key.authorize(method, path, body=body)
        status, _, text = self.processes.ask(method, path, body, headers)
        assert status == 200, (path, text.decode())
        return json.loads(text)

    @staticmethod
    def sign(actor: Actor, kind: str, /, **fields: object) -> tuple[Json, str]:
        return actor.key.command(kind, actor=actor.number, **fields)

    def post(self, actor: Actor, path: str, kind: str, more: Json | None = None, /, **fields: object) -> Response:
        body, request = self.sign(actor, kind, **fields)
        return self.processes.post(path, body | (more or {}), key=request)

    def write(self, actor: Actor, path: str, kind: str, /, **fields: object) -> None:
        """Writes a command that names no application, and must be accepted."""
        status, body = self.post(actor, f"/api/v1/{path}", kind, **fields)
        assert status < 300, (kind, fields, body)
        self.observer.observe(kind)

    def change(self, actor: Actor, application: Application, kind: str, ending: str | None = None, /,
               **fields: object) -> bool:
        """Writes a command for APPLICATION. Returns false if the rules refuse it."""
        status, body = self.post(actor, f"{application.path}/{kind}", kind, seen_at_desk(application),
                                 application=application.number, **fields)
        assert status in (200, 409), (kind, application.name, body)
        self.observer.tell(application, f"{actor} writes `{kind}`: {body.get('type', 'ok')}")
        if status == 200:
            self.observer.observe(kind, application, ending)
            self.observer.exercised[f"staff {kind}"] += 1
        return status == 200

    def settings(self, territory: int) -> Json:
        return self.ask(f"/api/v1/territories/{territory}")["settings"]

    def change_settings(self, territory: int, **changes: object) -> None:
        self.write(self.choose(ADMINISTRATORS, territory), "policies", "policy", territory=territory,
                   **self.settings(territory) | changes)

    def change_details(self, actor: Actor, territory: int, kindergarten: int, **changes: object) -> None:
        path = f"kindergartens/{kindergarten}" if kindergarten else f"territories/{territory}"
        content = self.ask(f"/api/v1/{path}/details")["content"] | changes
        self.write(actor, "details", "details", territory=territory, kindergarten=kindergarten,
                   content=json.dumps(content))

    def listed(self, application: Application) -> Json:
        """Returns the row of an active APPLICATION in its territory's listing."""
        rows = self.ask(f"/api/v1/territories/{application.territory}/applications")["applications"]
        return next(row for row in rows if row["application"] == application.number)
