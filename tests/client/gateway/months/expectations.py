# SPDX-License-Identifier: Apache-2.0
"""Derives the notifications and the overview's events from a change of an application.

It follows docs/reference/notifications.md and docs/reference/overview.md. A cause is the type of the accepted command,
or "morning" or "evening" for the clock.
"""
from __future__ import annotations

from .applications import News, offer_in
from .processes import Json

GAINS = {"call": "turn", "referral": "place", "transfer": "transfer"}
LOSSES = {
    "call": {"morning": {"turn_missed"}, "retract": {"owed"}, "kindergarten": {"owed"},
             "reclassify": {"turn_cancelled"}, "claim": None, "renew": None, "rest": None, "postpone": None},
    "referral": {"morning": {"lapsed"}, "decline": {"declined"}, "revoke": {"owed", "revoked"},
                 "reclassify": {"referral_cancelled"}},
    "transfer": {"morning": {"transfer_cancelled"}, "kindergarten": {"transfer_cancelled"},
                 "enrol": {"transfer_cancelled"}, "decline": {"transfer_declined", "transfer_cancelled"}},
}
"""For each kind of offer, the causes that can end it while the application continues, and their notifications."""
ENDINGS = {"enrol": {"enrolled", "transfer_completed", "left"}, "attend": {"attending"}, "withdraw": {"withdrawn"},
           "leave": {"left"}, "morning": {"transfer_lapsed"}, "wish": {"transfer_stopped"},
           "decline": {"transfer_stopped"}, "reassign": {"reassigned"}}
FINAL = set().union(*ENDINGS.values(), {"moved", "merged", "school_age", "import_undone"}) - {"reassigned"}
REFERRAL_OUTCOMES = {"enrol": "enrolled", "decline": "declined", "morning": "lapsed", "revoke": "revoked",
                     "reclassify": "revoked", "withdraw": "withdrawn"}


def news_of(old: Json, new: Json, cause: str) -> list[News]:
    """Returns what a family must be told about a change after which its application continues."""
    lost, gained = offer_in(old), offer_in(new)
    news = []
    if lost and lost != gained and (names := LOSSES[lost.kind][cause]):
        # A clerk can undo a lapse before the family is told.
        was_renewed = new["family"]["renewed"]
        news.append(News(names, lambda view: "lapsed" not in names or view["family"]["renewed"] == was_renewed))
    if gained and gained != lost:
        news.append(News({GAINS[gained.kind]}, lambda view: offer_in(view) == gained))
    if cause in ("rest", "postpone") and new["state"] == "resting" != old["state"]:
        news.append(News({"resting"}, lambda view: view["state"] == "resting"))
    return news


def ending_on_page(view: Json) -> str | None:
    """Returns the notification that agrees with the reason on the page of an ended application, if it has one."""
    ending = view.get("ending", {})
    return "merged" if ending.get("reason") == "moved" and "application" not in ending else ending.get("reason")


def events_of(old: Json, new: Json, cause: str, ending: str | None) -> list[str]:
    """Returns the members of the overview's month that a change increments."""
    events = []
    before, after = old["family"]["referral"], new["family"]["referral"]
    was_referred, is_referred = old["state"] == "referred", new["state"] == "referred"
    if was_referred and not (is_referred and before == after):
        events.append(f"referrals.{REFERRAL_OUTCOMES[cause]}")
    if is_referred and not (was_referred and before == after):
        events.append("referrals.made")
    if old["state"] == new["state"]:
        return events
    if old["state"] in ("enrolled", "withdrawn"):
        events.append("reinstated")
    elif new["state"] == "enrolled":
        events.append("enrolled" if was_referred else "placed_outside")
    elif new["state"] == "withdrawn":
        events.append("moved_out" if ending in ("moved", "merged") else "withdrawn")
    return events
