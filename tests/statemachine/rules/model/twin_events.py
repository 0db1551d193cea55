# SPDX-License-Identifier: Apache-2.0
"""Tracks the events of version 8 that random histories must reach: the grants in which each row of R60 matters."""

from __future__ import annotations

from collections.abc import Iterator

from .entries import Entry
from .model import Model
from .state import Application, State
from .wishes import choice, kindergarten_of, open_places, twins

FOLLOWED = ("is referred", "is in a transfer", "attends")
EVENTS = (
    *(f"R60: a twin that {row} is followed to {source}" for row in FOLLOWED
      for source in ("a bulletin's place", "an open place")),
    *(f"R60: a twin that {row} is not followed to the kindergarten that it attends"
      for row in ("is in a transfer", "is a mover")),
    *(f"R60: a twin that {row} has no kindergarten" for row in ("is waiting", "is withdrawn", "attends none")),
    "R60: the twin's kindergarten has no free place",
    "R60: the named twin takes precedence",
    "R60: the other twin is followed",
    "R60: a link from before version 8 is followed",
    "version 7: a twin that attends is not followed to the kindergarten that it attends",
)


class TwinCoverage:
    """Tracks which events of version 8 no history has reached yet."""

    def __init__(self) -> None:
        self.missing = set(EVENTS)
        self.earlier_links: dict[int, int] = {}
        """The twin that each application named when version 8 began."""

    def apply(self, model: Model, entry: Entry) -> str:
        """Applies the entry to the model, records what it reached, and returns its result."""
        state = model.state
        if state.rules < 8:
            self.earlier_links = {number: application.twin for number, application in state.applications.items()}
        prefix = "R60" if state.rules >= 8 else f"version {state.rules}"
        events = [f"{prefix}: {name}" for name in self.grant_events(state, entry)]
        result = model.apply(entry)
        self.missing.difference_update(events if result == "ok" else ())
        return result

    def grant_events(self, state: State, entry: Entry) -> Iterator[str]:
        """Yields the events of a grant that chooses among several wishes. `state` is the state before it."""
        application = state.applications.get(entry["application"]) if entry["type"] == "grant" else None
        if application is None or not state.territories[application.territory].by_wishes:
            return
        named = [b for b in state.bulletins_of(application.queue(), "priority") if b.index == entry["bulletin"]]
        free = named[0].places if named else open_places(state, application.queue())
        wishes = [number for number in application.wishes if free.get(number, 0) > 0]
        if len(wishes) < 2:
            return
        chosen = choice(state, application, free)
        for twin in twins(state, application):
            row, kindergarten = row_of(twin), kindergarten_of(state, twin)
            is_followed, is_named = kindergarten == chosen != wishes[0], twin.number == application.twin
            conditions = {
                f"a twin that {row} is followed to " + ("a bulletin's place" if named else "an open place"):
                    is_followed,
                f"a twin that {row} is not followed to the kindergarten that it attends":
                    twin.attends in wishes and twin.attends != chosen,
                f"a twin that {row} has no kindergarten": kindergarten is None,
                "the twin's kindergarten has no free place":
                    kindergarten in application.wishes and kindergarten not in wishes,
                "the named twin takes precedence": not is_named and kindergarten in wishes and kindergarten != chosen,
                "the other twin is followed": is_followed and not is_named,
                "a link from before version 8 is followed":
                    is_followed and twin.attends and self.earlier_links.get(application.number) == twin.number,
            }
            yield from (name for name, holds in conditions.items() if holds)


def row_of(twin: Application) -> str:
    """Returns the row of R60's table that applies to the twin."""
    if twin.transfer:
        return "is in a transfer"
    if twin.attends:
        return "is a mover" if twin.wishes else "attends"
    return "attends none" if twin.state == "enrolled" else f"is {twin.state}"
