# SPDX-License-Identifier: Apache-2.0
"""What people would write of version 4 of the rules now: wishes, twins, and what a desk mends."""

from __future__ import annotations

import datetime
from collections.abc import Callable
from typing import TYPE_CHECKING

from .entries import WISHES, Entry
from .localtime import DAY_MS, local_date
from .setting import random_hex
from .state import LIVE

if TYPE_CHECKING:
    from .proposals import Proposer


def wish(proposer: Proposer) -> Entry | None:
    """R31: kindergartens of its territory, as a rule; those with a free place first, at times."""
    fields = proposer.pick("waiting", "waiting", "waiting", "resting")
    if fields is None:
        return None
    applicant = proposer.state.applications[fields["application"]]
    known = proposer.state.kindergartens.items()
    numbers = [number for number, one in known if one.territory == applicant.territory]
    proposer.random.shuffle(numbers)
    if proposer.random.random() < 0.3:
        numbers.sort(key=lambda n: -proposer.state.open.get((n, applicant.birth_year, applicant.kind), 0))
    wishes = numbers[: proposer.random.choice((0, 1, 1, 2, 3, 5))]
    return fields | wish_fields(wishes)


def wish_fields(wishes: list[int]) -> Entry:
    """The five fields."""
    return dict(zip(WISHES, (wishes + [0] * 5)[:5], strict=True))


def twin(proposer: Proposer) -> Entry | None:
    """R35: another child of its queue, which at times already names it, or is named."""
    fields = proposer.pick(*LIVE)
    if fields is None:
        return None
    applicant = proposer.state.applications[fields["application"]]
    others = [a for a in proposer.applications(*LIVE) if a.queue() == applicant.queue() and a is not applicant]
    near = [a for a in others if applicant.number == a.twin or (a.twin != 0 and a.twin != applicant.twin)]
    if near and proposer.random.random() < 0.6:
        others = near
    number = proposer.random.choice(others).number if others and proposer.random.random() < 0.93 else 0
    return fields | {"twin": number, "evidence": random_hex(proposer.random, 16)}


def extend(proposer: Proposer) -> Entry | None:
    """R36: some day about the last one, or about the latest that may be."""
    fields = proposer.pick("referred")
    if fields is None:
        return None
    applicant = proposer.state.applications[fields["application"]]
    today = local_date(proposer.now(), proposer.state.territories[applicant.territory].utc_offset_minutes)
    days = proposer.random.choice((0, 29, 30, 31, 10))
    if applicant.referral is not None and proposer.random.random() < 0.7:
        today, days = applicant.referral.last_day, proposer.random.choice((0, 1, 1, 3, 7))
    return fields | {"last_day": (today + datetime.timedelta(days=days)).isoformat()}


def revoke(proposer: Proposer) -> Entry | None:
    """R37."""
    return proposer.pick("referred")


def redate(proposer: Proposer) -> Entry | None:
    """R38: a date of another child, or some time about the child's birth."""
    fields = proposer.pick("waiting", "waiting", "resting", "paused")
    if fields is None:
        return None
    applicant = proposer.state.applications[fields["application"]]
    applied_at = proposer.applied_at(list(proposer.state.applications.values()))
    if proposer.random.random() < 0.2:
        offset = proposer.state.territories[applicant.territory].utc_offset_minutes
        birth = datetime.date(applicant.birth_year, 1, 1).toordinal() - datetime.date(1970, 1, 1).toordinal()
        applied_at = birth * DAY_MS - offset * 60_000 + proposer.random.choice((-1, 0))
    evidence = "0" * 32 if proposer.random.random() < 0.05 else random_hex(proposer.random, 16)
    return fields | {"applied_at": max(applied_at, 0), "evidence": evidence}


AMENDS: dict[str, Callable[[Proposer], Entry | None]] = {
    "wish": wish,
    "twin": twin,
    "extend": extend,
    "revoke": revoke,
    "redate": redate,
}
