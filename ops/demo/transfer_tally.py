# SPDX-License-Identifier: Apache-2.0
"""Counts the singles, pairs and rings of an export, for the demonstration's summary.

It follows the entries that end a transfer in the demonstration: confirmations, declines and mornings. It does not
follow `extend`, `revoke`, closures or days off that are declared after a transfer has begun.
"""

from __future__ import annotations

import collections
import dataclasses
import datetime
from typing import Any

SHAPES = ("singles", "pairs", "rings")
OUTCOMES = ("completed", "declined", "lapsed", "open")
MEMBERS = ("application", "partner", "second_partner")
REFERRAL_DAYS_DEFAULT = 5
SATURDAY = 5


@dataclasses.dataclass
class Transfer:
    members: list[int]
    unconfirmed: set[int]
    territory: int
    last_day: datetime.date
    outcome: str = "open"


class Tally:
    def __init__(self) -> None:
        self.transfers: list[Transfer] = []
        self.open_of: dict[int, Transfer] = {}
        self.referral_days: dict[int, int] = {}
        self.working: dict[str, bool] = {}
        self.confirmations = 0

    def last_day(self, territory: int, day: datetime.date) -> datetime.date:
        left = self.referral_days.get(territory, REFERRAL_DAYS_DEFAULT)
        while left > 0:
            day += datetime.timedelta(days=1)
            left -= self.working.get(day.isoformat(), day.weekday() < SATURDAY)
        return day

    def begin(self, entry: dict[str, Any], territory: int, day: str) -> None:
        """Counts an accepted `transfer` entry, which was written in TERRITORY on the local date DAY."""
        members = [entry[field] for field in MEMBERS if entry.get(field)]
        last_day = self.last_day(territory, datetime.date.fromisoformat(day))
        self.transfers.append(Transfer(members, set(members), territory, last_day))
        self.open_of |= dict.fromkeys(members, self.transfers[-1])

    def end(self, transfer: Transfer, outcome: str) -> None:
        transfer.outcome = outcome
        for member in transfer.members:
            self.open_of.pop(member, None)

    def take(self, entry: dict[str, Any]) -> None:
        """Follows any other accepted entry."""
        entry_type, transfer = entry["type"], self.open_of.get(entry.get("application", 0))
        if entry_type == "policy" and "referral_days" in entry:
            self.referral_days[entry["territory"]] = entry["referral_days"]
        elif entry_type == "calendar":
            self.working[entry["date"]] = entry["working"]
        elif entry_type == "morning":
            for late in list(self.open_of.values()):
                if late.territory == entry["territory"] and late.last_day.isoformat() < entry["date"]:
                    self.end(late, "lapsed")
        elif entry_type == "decline" and transfer:
            self.end(transfer, "declined")
        elif entry_type == "enrol" and transfer:
            self.confirmations += 1
            transfer.unconfirmed.discard(entry["application"])
            if not transfer.unconfirmed:
                self.end(transfer, "completed")

    def outcomes(self, shape: str) -> collections.Counter[str]:
        return collections.Counter(it.outcome for it in self.transfers if SHAPES[len(it.members) - 1] == shape)

    def rows(self) -> list[tuple[str, str]]:
        """Returns the rows of the summary, or none if the ledger has no transfer."""
        if not self.transfers:
            return []
        rows = []
        for shape in SHAPES:
            counts = self.outcomes(shape)
            parts = ", ".join(f"{counts[outcome]:,} {outcome}" for outcome in OUTCOMES)
            rows.append((f"transfers, {shape}", f"{sum(counts.values()):,}  ({parts})"))
        moved = sum(len(it.members) for it in self.transfers if it.outcome == "completed")
        return [*rows, ("children who moved", f"{moved:,}")]
