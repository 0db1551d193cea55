# SPDX-License-Identifier: Apache-2.0
"""Compares what a confirmation says will happen with what the rules then do."""
from __future__ import annotations

from .applications import Application
from .observer import Observer
from .pages import Pages
from .processes import Json

PROMISES = "what a confirmation promised is what the rules then do"
STATES = {"decline": ("referred",), "ready": ("resting",), "wish": ("waiting", "resting")}


class Promise:
    """The confirmation that an up-to-date page shows directly before a request is delivered."""

    def __init__(self, observer: Observer, pages: Pages, application: Application, action: str, body: Json,
                 settings: Json) -> None:
        self.observer, self.application, self.action = observer, application, action
        self.twin = application.twin if application.view["family"]["twins"] else None
        named = [{"application": self.twin.number, "code": self.twin.code.digits}] if self.twin else []
        intended = {"type": action} | ({"list": body["kindergartens"]} if action == "wish" else {})
        # The request is for one child, so a twin is named only if the action cannot apply to it.
        intention = pages.call("intentionOf", intended, named if self.twin and self.is_bystander(self.twin) else [])
        status, self.outlook = observer.processes.post(f"{application.path}/outlook", intention, application.code)
        assert status in (200, 400, 404, 409, 429), self.outlook  # A list can be outdated.
        self.is_made = status == 200
        if self.is_made:
            self.statements = pages.call("statementsOf", {"action": intended, "application": application.view,
                                                          "outlook": self.outlook, "settings": settings})

    def is_bystander(self, twin: Application) -> bool:
        return self.action == "decline" or twin.state not in STATES[self.action]

    def check(self) -> None:
        """The observer must have read the applications after the accepted request."""
        if not self.is_made:
            return
        said = {one["key"]: one.get("kindergartens") for one in self.statements}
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
            self.observer.fail(PROMISES, f"before `{self.action}`, the page said {self.statements} from {self.outlook}",
                               self.application, subject=self.action)
        self.observer.exercised.update(f"promise {key}" for key in said)
