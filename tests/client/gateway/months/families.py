# SPDX-License-Identifier: Apache-2.0
"""The families. Each has two devices, whose pages become outdated, and whose requests are delayed and repeated."""
from __future__ import annotations

import collections
import dataclasses
import datetime
import json
import random
import secrets

import portal
import raw_http

from .applications import Application, Subscription, describe, has_ended, offer_in
from .checks import GIVING_UP, check_request
from .kindergartens import BIRTH_YEARS, Kindergartens
from .observer import Observer
from .pages import Pages
from .processes import Json, Response
from .promises import STATES, Promise

SUBSCRIPTIONS_MAX = 3
"""The number of confirmation messages that an application may get on one day of real time."""
ACTIONS = {"waiting": ["wish", "wish", "rest", "postpone", "withdraw"],
           "called": ["claim"] * 4 + ["rest", "postpone", "withdraw"],
           "referred": ["decline"] * 4 + ["withdraw"],
           "resting": ["ready"] * 3 + ["wish", "postpone"], "paused": ["withdraw"], "enrolled": ["wish"]}


@dataclasses.dataclass
class Request:
    application: Application
    device: int
    action: str
    body: Json
    view: Json
    """The application as the device showed it."""
    code: portal.Code
    key: str = dataclasses.field(default_factory=lambda: secrets.token_hex(16))
    accepted: Response | None = None

    @property
    def route(self) -> str:
        if "twins" in self.body:
            return f"{self.action}/twins"
        return "decline/wish" if self.action == "decline" and "kindergartens" in self.body else self.action


class Families:
    def __init__(self, observer: Observer, pages: Pages, kindergartens: Kindergartens, chance: random.Random) -> None:
        self.portal = pages
        self.observer, self.processes, self.kindergartens, self.chance = (
            observer, observer.processes, kindergartens, chance)
        self.pages: dict[tuple[Application, int], Json] = {}
        self.session = 0
        self.in_transit: dict[int, list[Request]] = collections.defaultdict(list)
        """The requests by the session in which they arrive. A day has two sessions."""
        self.promises: list[Promise] = []
        """Those that were made since the last morning to a child that then waited."""

    def apply(self, territory: int) -> None:
        """Applies for a new child, or for one that already has an application in the other territory."""
        elsewhere = [one for one in self.observer.applications if one.is_live and one.territory != territory]
        if elsewhere and self.chance.random() < 0.3:
            first = self.chance.choice(elsewhere)
            iin, birth_year = first.iin, first.view["birth_year"]
        else:
            iin, birth_year = self.processes.new_iin(), self.chance.choice(BIRTH_YEARS)
        if application := self.enter(territory, birth_year, iin):
            self.subscribe(application)
            if self.chance.random() < 0.7:
                self.deliver(self.compose(application, 1, application.view, "wish"))

    def enter(self, territory: int, birth_year: int, iin: str) -> Application | None:
        code = portal.Code()
        status, body = self.processes.post("/api/v1/applications", {
            "territory": territory, "birth_year": birth_year, "kind": "ordinary", "iin": iin, "secret_hash": code.hash})
        if status != 201:
            assert body["type"] in ("duplicate", "birth_year_closed", "territory_closed", "too_many"), body
            return None
        application = self.observer.add(body["application"], iin, code, "applied", "the family applies")
        self.observer.observe("application", application)
        return application

    def subscribe(self, application: Application) -> None:
        application.subscription_count += 1
        address = f"{application.name}-{application.subscription_count}@example.kz".lower()
        self.processes.subscribe("mail", address, (application.number, application.code), language="en")
        messages = self.processes.wait_for(lambda: self.processes.mail.messages_to(address))
        self.processes.confirm(messages[0].get_content())
        application.subscription = Subscription(address, checked_count=1)
        self.observer.tell(application, f"the family subscribes {address}")

    def live_a_session(self) -> None:
        self.session += 1
        for request in self.in_transit.pop(self.session, []):
            self.deliver(request)
        for application in [one for one in self.observer.applications if one.is_active and not one.ended_today]:
            for device in 1, 2:
                self.use_device(application, device)
            if (not application.subscription and not application.ended_today and not has_ended(application.view)
                    and application.subscription_count < SUBSCRIPTIONS_MAX and self.chance.random() < 0.2):
                self.subscribe(application)

    def use_device(self, application: Application, device: int) -> None:
        if (application, device) not in self.pages or self.chance.random() < 0.5:
            self.pages[application, device] = application.view
        view = self.pages[application, device]
        if view["state"] == "withdrawn" or self.chance.random() > (0.25 if offer_in(view) else 0.06):
            return
        action = "decline" if view["family"]["transfer"] else self.chance.choice(ACTIONS[view["state"]])
        self.send(self.compose(application, device, view, action), self.chance.choice([0, 0, 0, 1, 2, 3, 5, 8]))
        if action in GIVING_UP and self.chance.random() < 0.6:  # The other parent does the same without a network.
            self.send(self.compose(application, 3 - device, view, action), self.chance.randint(2, 8))

    def send(self, request: Request, delay: int) -> None:
        self.observer.tell(request.application,
                           f"device {request.device} shows \"{describe(request.view)}\", and sends `{request.action}`")
        is_response_lost = self.chance.random() < 0.4
        for later in [delay, delay + self.chance.choice([0, 1, 3, 6])][:1 + is_response_lost]:
            if later:
                self.in_transit[self.session + later].append(request)
            else:
                self.deliver(request)

    def is_sending(self, application: Application, action: str) -> bool:
        return any(request.application is application and request.action == action and not request.accepted
                   for requests in self.in_transit.values() for request in requests)

    def compose(self, application: Application, device: int, view: Json, action: str) -> Request:
        body: Json = {"seen": raw_http.seen_of(view, action)}
        if action == "wish":
            body["kindergartens"] = self.kindergartens.choose_wishes(view["territory"], view["family"]["attends"])
        elif action == "claim":
            body["kindergartens"] = [one.number for one in self.kindergartens.all.values()
                                     if one.territory == view["territory"]][-5:]
        elif action == "postpone":
            body["until"] = str(self.processes.today + datetime.timedelta(self.chance.randint(400, 420)))
        elif (twin := application.twin) and twin.number in (view["family"]["twins"] or []):
            theirs = twin.view["family"]["kindergarten"]
            if action == "ready" and twin.state == "resting":
                body["twins"] = [twin.named]
            elif action == "decline" and view["state"] == "referred" and theirs and view["family"].get("parted_twins"):
                body["kindergartens"] = [theirs]
        return Request(application, device, action, body, view, application.code)

    def deliver(self, request: Request) -> None:
        application = request.application
        before = application.view
        is_confirmed = not request.accepted and application.state in STATES.get(request.action, ())
        promise = is_confirmed and Promise(self.observer, self.portal, application, request.action, request.body,
                                           self.kindergartens.staff.settings(application.territory))
        headers = {"Idempotency-Key": request.key, "Kezek-Index": str(request.view["index"])}
        status, _, text = self.processes.ask("POST", f"{application.path}/{request.route}", request.body,
                                             headers | raw_http.receipt(request.code))
        body = json.loads(text)
        response = status, body
        has_old_code = request.code is not application.code or any(
            application.twin and named != application.twin.named for named in request.body.get("twins", []))
        is_outdated = (status == 401 and has_old_code) or (
            status == 400 and application.attends in request.body.get("kindergartens", []))
        assert status in (200, 409, 412) or is_outdated, response
        self.observer.tell(application, f"`{request.route}` of device {request.device} arrives"
                                        f"{' again' if request.accepted else ''}: {body.get('type', 'ok')}")
        self.observer.observe(request.action, application)
        if status != 401:
            check_request(self.observer, application, request.action, request.view, before, response, request.accepted)
        if status == 200:
            if promise and promise.is_made:
                promise.check()
                self.promises += [promise] if application.state == "waiting" else []
            self.observer.exercised["request repeated" if request.accepted else f"family {request.route}"] += 1
            request.accepted = request.accepted or response
        self.pages[application, request.device] = application.view

    def check_morning(self) -> None:
        while self.promises:
            self.promises.pop().check_morning()
