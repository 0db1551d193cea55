# SPDX-License-Identifier: Apache-2.0
"""The demonstration's families that want another kindergarten, and what becomes of their transfers.

All of it is assumed. A quarter of the enrolled families wish for three kindergartens near their present one, where
neighbours have neighbouring numbers. The heads confirm most transfers. In the others a family declines, or does not
bring its documents, so that the transfer stays open until it lapses.
"""

from __future__ import annotations

import random
from typing import Any

import city

Entry = dict[str, Any]

MOVING_SHARE = 0.25
NEIGHBOURS = (-4, -3, -2, -1, 1, 2, 3, 4)
WISHES = ("first", "second", "third")
MEMBERS = ("application", "partner", "second_partner")
DECLINED_SHARE = 0.08
UNANSWERED_SHARE = 0.08
# The working days that a family has for its documents in the first day's transfers. With the usual five days, no
# transfer could lapse before the story ends. If this period also ended referrals, the audit would list their places.
DOCUMENT_DAYS = 2


def accepted(entries: list[Entry], entry_type: str) -> list[Entry]:
    return [entry for entry in entries if entry["type"] == entry_type and entry.get("result") == "ok"]


class Movers:
    """Makes commands for `kezek load` from the entries that `kezek watch` printed."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(f"movers {seed}")
        # Two applications to show in the portal: one that attends and has no wishes, and one in an open transfer.
        self.attending = 0
        self.in_transfer = 0

    def command(self, entry_type: str, **fields: object) -> Entry:
        return {"request": self.random.randbytes(16).hex(), "type": entry_type, **fields}

    def policy(self, halted: bool, days: object = DOCUMENT_DAYS) -> Entry:
        """Returns the policy that allows transfers. None begins while the city is halted."""
        changes = {"referral_days": days, "transfers": True, "halted": halted}
        return self.command("policy", **city.POLICY | changes)

    def wishes(self, entries: list[Entry]) -> list[Entry]:
        """Returns the wishes of the families that claimed and enrolled in ENTRIES."""
        claimed = {entry["application"]: entry["kindergarten"] for entry in accepted(entries, "claim")}
        commands = []
        for application in sorted(entry["application"] for entry in accepted(entries, "enrol")):
            if self.random.random() >= MOVING_SHARE:
                self.attending = application
                continue
            steps = self.random.sample(NEIGHBOURS, len(WISHES))
            wishes = [(claimed[application] + step - 1) % city.KINDERGARTENS + 1 for step in steps]
            commands.append(self.command("wish", application=application, **dict(zip(WISHES, wishes))))
        return commands

    def answer(self, entries: list[Entry]) -> list[Entry]:
        """Returns the answers of heads and families to the transfers that began in ENTRIES."""
        commands = []
        for ordinal, transfer in enumerate(accepted(entries, "transfer")):
            *others, last = (transfer[field] for field in MEMBERS if transfer.get(field))
            commands += [self.command("enrol", application=member) for member in others]
            draw = self.random.random()
            if ordinal == 0 or draw < UNANSWERED_SHARE:  # The first always stays open, so that there is one to show.
                self.in_transfer = last
            else:
                is_declined = draw < UNANSWERED_SHARE + DECLINED_SHARE
                commands.append(self.command("decline" if is_declined else "enrol", application=last))
        return commands
