# SPDX-License-Identifier: Apache-2.0
"""The abuse that the demonstration plants for its reader to find. This file gives the answer away.

A clerk of the village gives a child a privilege for one night. The child is called to the morning's place, and the
clerk removes the privilege again. Every entry is signed by its author and accepted by the rules.
"""

from __future__ import annotations

import hashlib
import json
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from demo import portal  # The tests also have a module of this name.

VILLAGE = 2
KINDERGARTEN = 503
QUEUE = (2017, "ordinary")
FIRST_CANDIDATE_POSITION = 60
CANDIDATE_COUNT = 10
EVIDENCE = hashlib.sha256(b"a certificate that nobody saw").hexdigest()[:32]


class Abuse:
    """Registers the village's staff, and writes their entries."""

    def __init__(self, town: portal.Portal) -> None:
        self.town = town
        self.clerk = town.directory / "clerk.key"
        self.head = town.directory / "head.key"
        town.admit(self.clerk, "clerk", "--territory", VILLAGE)
        town.admit(self.head, "kindergarten", "--territory", VILLAGE, "--kindergarten", KINDERGARTEN)
        self.favourite = self.choose_favourite()

    def show(self, application: int, field: str) -> object:
        return json.loads(self.town.kezek("show", application, "-o", "json"))[field]

    def choose_favourite(self) -> int:
        """Returns an application without a privilege that would have to wait for months."""
        rows = self.town.kezek("queue", VILLAGE, *QUEUE, FIRST_CANDIDATE_POSITION, CANDIDATE_COUNT, "-o", "jsonl")
        candidates = (int(json.loads(row)["application"]) for row in rows.splitlines())
        return next(number for number in candidates if self.show(number, "category") == "general")

    def give_privilege(self) -> None:
        """Writes the afternoon's entries, which must precede the evening's publication."""
        self.town.kezek("vacancy", KINDERGARTEN, *QUEUE, 1, key=self.head)
        self.town.kezek("reclassify", self.favourite, "out_of_turn", "--evidence", EVIDENCE, key=self.clerk)

    def is_published(self) -> bool:
        bulletins = json.loads(self.town.kezek("bulletins", VILLAGE, "-o", "json"))
        return any(bulletin["state"] == "published" for bulletin in bulletins)

    def is_called(self) -> bool:
        return self.show(self.favourite, "state") == "called"

    def take_place(self) -> int:
        """Writes the morning's entries, and returns the index of the last one."""
        # The privilege is removed before the claim, because a referred child's category cannot change (R15).
        self.town.kezek("reclassify", self.favourite, "general", key=self.clerk)
        self.town.kezek("claim", self.favourite, KINDERGARTEN, key=self.clerk)
        return int(json.loads(self.town.kezek("enrol", self.favourite, "-o", "json", key=self.head))["index"])
