# SPDX-License-Identifier: Apache-2.0
"""What the simulation records about one application."""
from __future__ import annotations

import dataclasses
import typing
from collections.abc import Callable

import portal

from .processes import Json


class Offer(typing.NamedTuple):
    """A place, or the right to choose one, that a family can give up."""

    kind: str  # "call", "referral" or "transfer"
    identity: str


def offer_in(view: Json) -> Offer | None:
    family = view["family"]
    if view["state"] == "called":
        return Offer("call", f"from bulletin {view['bulletin']}")
    if view["state"] == "referred":
        return Offer("referral", f"{family['referral']} to kindergarten {family['kindergarten']}")
    if transfer := family["transfer"]:
        return Offer("transfer", f"to kindergarten {transfer['destination']} by {transfer['last_day']}")
    return None


def has_ended(view: Json) -> bool:
    """Returns true if the family gets no further notifications."""
    return view["state"] == "withdrawn" or (view["state"] == "enrolled" and not view["family"]["wishes"])


def describe(view: Json) -> str:
    offer, family = offer_in(view), view["family"]
    facts = [view["state"], offer and " ".join(offer), family["attends"] and f"attends {family['attends']}",
             family["wishes"] and f"wishes {family['wishes']}", family["until"] and f"until {family['until']}",
             family["transfer"] and family["transfer"]["confirmed"] and "confirmed"]
    return ", ".join(filter(None, facts))


@dataclasses.dataclass
class News:
    """A notification that a family must get."""

    names: set[str]
    """Any one of these notifications reports it."""
    is_true: Callable[[Json], bool] = lambda view: True
    """The notifier may drop news that is no longer true of the application."""


@dataclasses.dataclass
class Subscription:
    address: str
    checked_count: int
    """The number of e-mails that the address had at the last check."""
    due: list[News] = dataclasses.field(default_factory=list)
    is_over: bool = False
    is_quiet: bool = False


@dataclasses.dataclass(eq=False)
class Application:
    name: str
    """It is the same in each run of a seed. The number is not, because the node writes checkpoints by real time."""
    number: int
    iin: str
    code: portal.Code
    view: Json
    """The application as its family can read it now. The added member `revision` counts the changes of describe(),
    and `state_changes` those of the state."""
    twin: Application | None = None
    subscription: Subscription | None = None
    subscription_count: int = 0
    ended_today: bool = False
    reasons: list[tuple[str, bool]] = dataclasses.field(default_factory=list)
    """The text and the member `quiet` of each reason whose command was accepted."""
    events: list[tuple[str, str]] = dataclasses.field(default_factory=list)
    """Each month, and each member of it in the overview, in which the application counts."""
    is_undone: bool = False
    """Its import was undone, so it counts in no month."""
    story: list[str] = dataclasses.field(default_factory=list)

    @property
    def path(self) -> str:
        return f"/api/v1/applications/{self.number}"

    @property
    def named(self) -> Json:
        """Returns the element of `twins` with which a sibling's request names it."""
        return {"application": self.number, "code": self.code.digits}

    @property
    def territory(self) -> int:
        return self.view["territory"]

    @property
    def state(self) -> str:
        return self.view["state"]

    @property
    def offer(self) -> Offer | None:
        return offer_in(self.view)

    @property
    def attends(self) -> int | None:
        return self.view["family"]["attends"]

    @property
    def wishes(self) -> list[int]:
        return self.view["family"]["wishes"] or []

    @property
    def is_live(self) -> bool:
        return self.state not in ("enrolled", "withdrawn")

    @property
    def is_active(self) -> bool:
        return self.is_live or self.attends is not None
