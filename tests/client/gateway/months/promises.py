# SPDX-License-Identifier: Apache-2.0
"""Compares what a confirmation says will happen with what the rules then do."""
from __future__ import annotations

from .applications import Application
from .observer import Observer
from .pages import Pages
from .processes import Json

PROMISES = "what a confirmation promised is what the rules then do"
WARNINGS = "a child that is called on the next morning for places that were known had been warned"
STATES = {"decline": ("referred",), "ready": ("resting",), "wish": ("waiting", "resting")}
OWN_ENTRIES = "barrier", "checkpoint", "grant", "morning", "publish"
"""The node writes these without a request."""


class Promise:
    """The confirmation that an up-to-date page shows directly before a request is delivered."""

    def __init__(self, observer: Observer, pages: Pages, application: Application, action: str, body: Json,
                 settings: Json) -> None:
        self.observer, self.application, self.action = observer, application, action
        self.twin = twin = application.twin if application.view["family"]["twins"] else None
        # The action would apply to a named twin, so a request for one child names only a twin that it cannot affect.
        is_named = twin and ("twins" in body or action == "decline" or twin.state not in STATES[action])
        intended = {"type": action} | ({"list": body["kindergartens"]} if "kindergartens" in body else {})
        intention = pages.call("intentionOf", intended, [twin.named] if twin and is_named else [])
        status, self.outlook = observer.processes.post(f"{application.path}/outlook", intention, application.code)
        assert status in (200, 400, 404, 409, 429), self.outlook  # A list can be outdated.
        self.is_made = status == 200
        self.index = 0
        """The ledger's last index after the request."""
        if self.is_made:
            self.statements = pages.call("statementsOf", {"action": intended, "application": application.view,
                                                          "outlook": self.outlook, "settings": settings})
            self.said = {one["key"]: one.get("kindergartens") for one in self.statements}

    def check(self) -> None:
        """The observer must have read the applications after the accepted request."""
        said, self.index = self.said, self.observer.last_index
        family, child = self.application.view["family"], self.outlook["children"][0]
        place, certain = family["kindergarten"], said.get("referred") or said.get("referred_anew")
        is_kept = [place] == certain if certain else place in [None, *said.get("may_be_referred", [])]
        is_kept &= family["unused"] == child["unused"]
        is_kept &= "may_be_referred" in said or self.application.state == child["state"]
        if self.twin and said.keys() & {"twins_together", "twins_apart", "twins_one_placed"}:
            other = self.twin.view["family"]
            theirs = other["kindergarten"] or (other["transfer"] or {}).get("destination") or other["attends"]
            is_kept &= (place == theirs) == ("twins_together" in said)
        if not is_kept:
            self.fail(PROMISES)
        self.observer.exercised.update(f"promise {key}" for key in said)

    def check_morning(self) -> None:
        """The observer must have read the applications after the first morning since the request."""
        entries = self.observer.processes.read_entries(self.index + 1, self.observer.last_index)
        if any(self.may_change_queue(entry) for entry in entries):
            return
        is_called, is_warned = self.application.state == "called", self.said.keys() & {"called", "called_again"}
        if is_called and not is_warned:
            self.fail(WARNINGS)
        self.observer.exercised[f"{'' if is_warned else 'un'}warned child {'' if is_called else 'not '}called"] += 1

    def may_change_queue(self, entry: Json) -> bool:
        """Returns true if a person wrote ENTRY, and it may have added places or moved the child ahead."""
        if entry["type"] in OWN_ENTRIES:
            return False
        subject = next((one.view for one in self.observer.applications if one.number == entry.get("application")), {})
        subject, own = subject | entry, self.application.view
        is_elsewhere = any(subject.get(name) not in (None, own[name]) for name in ("territory", "birth_year"))
        return entry["type"] == "correct" or not is_elsewhere

    def fail(self, check: str) -> None:
        self.observer.fail(check, f"before `{self.action}`, the page said {self.statements} from {self.outlook}",
                           self.application, subject=self.action)
