# SPDX-License-Identifier: Apache-2.0
"""A ledger with every change that version 6 of the rules can make to an application."""

from __future__ import annotations

from .transfer_stories import EVIDENCE, TransferStory


def every_cause_of_version_6() -> TransferStory:
    """Returns a ledger that has each cause of version 6."""
    story = TransferStory()
    story.expect("ok", "version", rules=6)
    story.policy(referral_days=1, protect_deadlines=True)
    referred, owed, lowered, called = (story.apply_for("first_priority") for _ in range(4))
    movers = story.apply_for(), story.apply_for()
    for kindergarten, number in enumerate(movers, 1):
        story.act("attend", number, kindergarten=kindergarten, evidence=EVIDENCE)
        story.wish(number, 3 - kindergarten)
    for number in referred, owed, lowered:
        story.wish(number, 3)
    story.vacancy(4, 3)
    bulletin = story.evening("2026-11-15")
    story.morning("2026-11-16")
    story.grant(bulletin, referred, owed, lowered, called)
    story.begin(*movers)
    story.apply_for()

    story.morning("2026-11-18")  # Two days are lost, so the referrals last until the 19th.
    story.act("reclassify", called, category="general", evidence=EVIDENCE, cancel=True)
    for day in 18, 19:
        story.evening(f"2026-11-{day}")
        story.morning(f"2026-11-{day + 1}")
    story.retract("ok", 2, 3)
    story.act("reclassify", lowered, category="general", evidence=EVIDENCE)
    for number in referred, owed, lowered:
        story.act("renew", number, evidence=EVIDENCE)
    story.act("correct", referred, birth_year=2021, kind="ordinary", cancel=True)
    return story
