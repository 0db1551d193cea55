# SPDX-License-Identifier: Apache-2.0
"""A town with a notifier, every kind of caller, and a supply of applications in every state.

Territory 1 has all applications and the kindergartens 1 to 3. Territory 2, the "foreign" one, has kindergarten 4.
"""
import contextlib
import dataclasses
import itertools
import json
import pathlib
import sys

import portal
from rights.wire import Connection, Key, Request
from test_messages import Messenger

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "statemachine/rules"))

from model import amends, stories, story  # noqa: E402

# A child is referred to kindergarten 1, attends it, is moving from it to kindergarten 2 in an exchange, or has left it.
STATES = ["waiting", "called", "resting", "referred", "paused", "attending", "moving", "left", "withdrawn"]
# The role, territory and kindergarten of each registered key. `portal` is a partner that signs as staff do.
ACTORS = {
    "country_administrator": ("administrator", 0, 0), "country_clerk": ("clerk", 0, 0),
    "administrator": ("administrator", 1, 0), "clerk": ("clerk", 1, 0), "head": ("kindergarten", 1, 1),
    "destination_head": ("kindergarten", 1, 2), "other_head": ("kindergarten", 1, 3),
    "foreign_administrator": ("administrator", 2, 0), "foreign_clerk": ("clerk", 2, 0),
    "foreign_head": ("kindergarten", 2, 4),
    "auditor": ("auditor", 0, 0), "local_auditor": ("auditor", 1, 0),
    "operator": ("operator", 0, 0), "portal": ("portal", 0, 0),
}
REVOKED = ["administrator", "clerk", "head", "auditor", "operator", "portal"]
# The key in the header Kezek-Partner.
PARTNERS = {"family_through_partner": "portal", "partner": "portal", "foreign_partner": "foreign_portal",
            "revoked_partner": "revoked_portal", "false_partner": "country_administrator"}
# Callers with more rights come first, so that a private response in the gateway's cache would reach the others.
CALLERS = ["family", *ACTORS, *PARTNERS, *(f"revoked_{name}" for name in REVOKED), "unregistered", "forged",
           "other_family", "replaced_code", "anonymous"]

SETTINGS = story.POLICY | {"stop_list_days": 30, "by_wishes": True, "halted": False, "transfers": True}
EVIDENCE = "5b" * 16
CONTACT = {"name": "Private Name", "phone": "+77015550167"}


@dataclasses.dataclass
class Application:
    number: int
    state: str
    code: portal.Code
    replaced_code: portal.Code
    iin: str | None = None

    @property
    def path(self):
        return f"/api/v1/applications/{self.number}"

    @property
    def queue(self):
        return queue_of(self.state)

    @property
    def public_state(self):
        return "enrolled" if self.state in ("attending", "moving", "left") else self.state


def queue_of(state, kind="ordinary"):
    """Each state has its own queue, so that a place which one application gives up changes no other state."""
    return {"birth_year": 2025 - STATES.index(state), "kind": kind}


class History(stories.Smooth):
    """The ledger with which the town starts. It has `count` applications of `queue_kind` in each state."""

    def __init__(self, count, queue_kind="ordinary"):
        super().__init__()
        self.queue_kind = queue_kind
        self.write("version", rules=6)
        self.write("territory", territory=2, name="Ақсу", utc_offset_minutes=300)
        for territory, kindergarten in (1, 3), (2, 4):
            self.write("kindergarten", kindergarten=kindergarten, territory=territory, name="№3", open=True)
            self.write("details", territory=territory, kindergarten=0,
                       content=json.dumps({"district": f"District {territory}", "region": "Region"}))
        self.applications = {state: [self.join(state) for _ in range(count)] for state in STATES}
        self.policy(referral_days=1, stop_list_days=30)
        self.call("2026-11-16", "2026-11-17", "paused")
        self.write_each("paused", "claim", kindergarten=1)
        self.morning("2026-11-23")
        self.policy(stop_list_days=30)
        self.call("2026-11-23", "2026-11-24", "referred", "called")
        self.write_each("referred", "claim", kindergarten=1)
        self.write_each("resting", "rest")
        self.write_each("withdrawn", "withdraw")
        for state in "attending", "moving", "left":
            self.write_each(state, "attend", kindergarten=1, evidence=EVIDENCE)
        self.write_each("left", "leave")
        self.policy(**SETTINGS)
        self.write_each("moving", "wish", **amends.wish_fields([2]))
        for _ in range(count):  # The leader pairs each of these children with a moving one.
            number = self.apply_for(**queue_of("moving", self.queue_kind))
            self.write("attend", application=number, kindergarten=2, evidence=EVIDENCE)
            self.write("wish", application=number, **amends.wish_fields([1]))
        for kindergarten in 2, 3:  # Each becomes its own only section, which changes the wishes for it.
            self.write("details", territory=1, kindergarten=kindergarten,
                       content=json.dumps({"section": {"parent": kindergarten, "language": "kk"}}))

    def join(self, state):
        code, replaced = portal.Code(), portal.Code()
        number = self.apply_for(secret_hash=replaced.hash, **queue_of(state, self.queue_kind))
        self.write("secret", application=number, secret_hash=code.hash)
        self.write("wish", application=number, **amends.wish_fields([3]))
        return Application(number, state, code, replaced)

    def write_each(self, state, kind, **fields):
        for application in self.applications[state]:
            self.write(kind, application=application.number, **fields)

    def call(self, evening, morning, *states):
        for state in states:
            self.write("vacancy", kindergarten=1, places=len(self.applications[state]),
                       **queue_of(state, self.queue_kind))
        bulletin = self.evening(evening)
        self.morning(morning)
        for state in states:
            self.write_each(state, "grant", bulletin=bulletin)


class Scene:
    def __init__(self, town, applications):
        self.town, self.applications = town, applications
        self.connection = Connection(town)
        self.send = self.connection.send
        self.numbers = itertools.count(100)
        self.notifier = Messenger(town)
        self.notifier.start()
        self.chief = Key(next(self.numbers))
        town.kezek("actor", "set", self.chief.number, "--role", "administrator", "--territory", 0,
                   "--key-hash", self.chief.key_hash)
        self.keys = {name: self.register(*actor) for name, actor in ACTORS.items()}
        self.keys["foreign_portal"] = self.register("portal", 2, 0)
        for name in REVOKED:
            self.keys[f"revoked_{name}"] = self.register(*ACTORS[name])
            self.revoke(self.keys[f"revoked_{name}"])
        # Both name an administrator as the actor of their records.
        self.keys["unregistered"] = Key(self.chief.number)
        self.keys["forged"] = Key(self.chief.number, self.chief.key)
        self.other_code = self.take("waiting").code
        places = {"kindergarten": 1, "birth_year": 2026, "kind": "ordinary", "places": 500}
        self.used_id = self.write("/api/v1/vacancies", "vacancy", places)
        for application in applications["moving"]:
            town.wait_for(lambda: self.read(application)["family"]["transfer"])

    def require(self, request):
        response = self.send(request)
        assert response.status == 200, f"{request.path}: {response.text}"
        return response.json()

    def write(self, path, kind, fields):
        """Writes an entry as an administrator, and returns its request id."""
        request = Request(path, record=(kind, fields), signer=self.chief)
        self.require(request)
        return request.id

    def read(self, application):
        return self.require(Request(application.path, code=application.code))

    def assign(self, key, role, territory, kindergarten):
        self.write("/api/v1/actors", "actor", {"number": key.number, "role": role, "territory": territory,
                                               "kindergarten": kindergarten, "key_hash": key.key_hash})

    def register(self, *actor):
        key = Key(next(self.numbers))
        self.assign(key, *actor)
        return key

    def revoke(self, key):
        self.assign(key, "none", 1, 0)

    def take(self, state):
        """Returns an application that no request has used."""
        assert self.applications[state], f"no {state} application is left; pass a larger count to scene.start()"
        return self.applications[state].pop()

    def new_iin(self):
        return portal.iin(next(self.numbers))

    def iin_of(self, application, iin=None):
        """Returns the child's identity number. An imported application gets `iin` or a new one on the first call."""
        def write(kind, **fields):
            self.write(f"{application.path}/{kind}", kind, fields | {"application": application.number})

        if application.iin is None:
            application.iin = iin or self.new_iin()
            child = self.require(Request("/api/v1/pseudonyms", {"iin": [application.iin]}, staff=self.chief))["child"]
            if application.state in ("withdrawn", "left"):  # R52 refuses to identify these.
                write("reinstate")
            write("identify", child=child[0], evidence=EVIDENCE)
            if application.state == "withdrawn":
                write("withdraw")
            if application.state == "left":
                write("attend", kindergarten=1, evidence=EVIDENCE)
                write("leave")
        return application.iin

    def leave_contact(self, application):
        if application.state not in ("withdrawn", "attending", "left"):
            self.require(Request(f"{application.path}/addresses/contact", CONTACT, code=application.code))


@contextlib.contextmanager
def start(count, *options, kind="ordinary"):
    """Yields a scene with `count` applications in each state. Afterwards, all its services must exit with 0."""
    history = History(count, kind)
    town = portal.Town("2026-11-25T10:00:00+05:00", 1, 0, *portal.PAGES, *options, entries=history.entries)
    town.options += ["--messages", str(town.directory / "messages.socket")]
    with town:
        scene = Scene(town, history.applications)
        try:
            yield scene
        finally:
            scene.connection.close()
            for name in reversed(list(town.processes)):
                town.processes[name].terminate()
                require_clean_exit(town, name)


def require_clean_exit(town, name):
    """Waits for a service that got SIGTERM. A failure shows the end of its log, where a sanitizer reports."""
    process = town.processes.pop(name)
    try:
        status = process.wait(portal.cluster.PATIENCE_S)
    finally:
        process.kill()
        process.wait()
    assert status == 0, f"{name} exited with {status}:\n{(town.directory / f'{name}.log').read_text()[-12000:]}"
