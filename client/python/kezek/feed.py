# SPDX-License-Identifier: Apache-2.0
"""The types of a feed's pages. docs/reference/feeds.md says what each member means, and who sees it."""
import dataclasses
from typing import TypedDict

from .records import Kind


class Change(TypedDict):
    """An application's values after one change. They replace all its earlier values."""

    application: int
    cause: str
    entry: int | None
    time: str | None
    author: str | None
    state_before: str | None
    state: str
    territory: int
    birth_year: int
    kind: Kind
    category: str
    applied_at: str
    owed: bool
    kindergarten: int | None
    destination: int | None
    confirmed: bool
    last_day: str | None
    until: str | None
    wishes: list[int]


@dataclasses.dataclass(frozen=True)
class Page:
    """Save `changes` and `next` in one transaction. `as_of` is set only if the gateway is outdated."""

    changes: list[Change]
    next: str
    more: bool
    as_of: str | None
