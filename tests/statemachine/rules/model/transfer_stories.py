# SPDX-License-Identifier: Apache-2.0
"""A ledger with every change that version 5 of the rules can make to an application."""

from __future__ import annotations

from .amends import wish_fields
from .story import Told
from .transfers import member_fields

EVIDENCE = "1" * 32


class TransferStory(Told):
    """A territory with three kindergartens, in which transfers are switched on."""

    def __init__(self) -> None:
        super().__init__()
        self.expect("ok", "version", rules=5)
        self.open(3, True)
        self.policy(by_wishes=True, transfers=True)

    def open(self, kindergarten: int, is_open: bool) -> None:
        """Opens or closes a kindergarten."""
        self.expect("ok", "kindergarten", kindergarten=kindergarten, territory=1, name=f"№{kindergarten}", open=is_open)

    def act(self, type_: str, number: int, **fields: object) -> None:
        """Writes an entry about one application, which must be accepted."""
        self.expect("ok", type_, application=number, **fields)

    def wish(self, number: int, *kindergartens: int) -> None:
        """Replaces the wishes of an application."""
        self.act("wish", number, **wish_fields(list(kindergartens)))

    def begin(self, *members: int) -> None:
        """Writes the `transfer` entry that is due."""
        self.expect("ok", "transfer", **member_fields(list(members)))


def every_cause_of_version_5() -> TransferStory:
    """Returns a ledger that has each cause of version 5. Its first three applications are those that transfer."""
    story = TransferStory()
    a, b, c, resting, _ = (story.apply_for() for _ in range(5))
    story.act("postpone", resting, until="2026-11-20")
    story.act("postpone", resting, until="2026-11-16")
    story.act("identify", resting, child="f" * 32, evidence=EVIDENCE)
    for kindergarten, number in enumerate((a, b, c), 1):
        story.act("attend", number, kindergarten=kindergarten, evidence=EVIDENCE)
    story.morning("2026-11-16")
    story.act("withdraw", resting)
    cancel_rings(story, a, b, c)

    story.wish(a, 2)
    story.wish(b, 1)
    story.begin(a, b)
    story.act("enrol", a)
    story.act("enrol", b)
    story.act("leave", b)
    story.act("attend", b, kindergarten=1, evidence=EVIDENCE)
    cancel_singles(story, c)
    return story


def cancel_rings(story: TransferStory, a: int, b: int, c: int) -> None:
    """Cancels the ring of these three by a decline, by a closure and by a lapse. They are left without wishes."""
    for number, wish in (a, 2), (b, 3), (c, 1):
        story.wish(number, wish)
    story.begin(a, b, c)
    story.act("decline", c)
    story.wish(c, 1)
    story.begin(a, b, c)
    story.open(3, False)
    story.open(3, True)
    story.begin(a, b, c)
    story.act("enrol", a)
    story.act("extend", b, last_day="2026-11-26")
    story.expect("ok", "local_calendar", territory=1, date="2026-11-25", working=False)
    story.morning("2026-11-30")
    story.wish(a)


def cancel_singles(story: TransferStory, mover: int) -> None:
    """Revokes a single of the mover, and then enrols its child through another application."""
    for number in story.order():
        story.act("withdraw", number)
    story.vacancy(2)
    story.evening("2026-11-30")
    story.morning("2026-12-01")
    story.morning("2026-12-07")
    story.wish(mover, 1)
    story.begin(mover)
    story.act("revoke", mover)
    story.policy(by_wishes=True, transfers=False)
    other = story.apply_for(child=story.application(mover).child)
    story.claim("ok", other)
    story.act("enrol", other)
