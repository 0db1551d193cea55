# SPDX-License-Identifier: Apache-2.0
"""What a family does, or a clerk for it (R14 to R18a), and enrolment (R21).

The refusals up to `invalid` are done: what the entry names is known and in range.
"""

from __future__ import annotations

from . import transfers
from .attendance import start_attending, stop_attending
from .entries import CATEGORIES, Entry
from .localtime import local_date, parse_date
from .opening import is_of_restore
from .places import count_unused, give_back, wait_or_rest
from .state import LIVE, Application, Place, Referral, State
from .wishes import who_choose


def is_before_birth(state: State, territory: int, applied_at: int, birth_year: int) -> bool:
    """Version 4, R14, R15a, R38: nobody applies for a child that is not born."""
    return state.rules >= 4 and local_date(applied_at, state.territories[territory].utc_offset_minutes).year < birth_year


def application(state: State, entry: Entry) -> str:
    """R14."""
    if is_before_birth(state, entry["territory"], entry.get("applied_at", entry["time"]), entry["birth_year"]):
        return "invalid"
    if state.has_other_live(entry["territory"], entry["kind"], entry["child"], entry["index"]):
        return "duplicate"
    if state.has_other_place(entry["territory"], entry["kind"], entry["child"], entry["index"]):
        return "duplicate"
    state.applications[entry["index"]] = Application(
        number=entry["index"],
        territory=entry["territory"],
        birth_year=entry["birth_year"],
        kind=entry["kind"],
        category=entry["category"],
        child=entry["child"],
        applied_at=entry.get("applied_at", entry["time"]),
    )
    state.ever_of_child.setdefault(entry["child"], set()).add(entry["index"])
    state.sorted_queues.clear()
    return "ok"


def is_lower(category: str, other: str) -> bool:
    """Returns true if `category` is lower than `other`."""
    return CATEGORIES.index(category) > CATEGORIES.index(other)


def cancel(state: State, applicant: Application) -> None:
    """Ends the call, referral or owed call that an application got by a wrong fact (R57)."""
    if applicant.state == "referred":
        give_back(state, applicant)
    if applicant.state in ("called", "referred"):
        applicant.state = "waiting"
    applicant.grant = None
    applicant.owed = False


def reclassify(state: State, entry: Entry) -> str:
    """R15, R57."""
    applicant = state.applications[entry["application"]]
    if entry.get("cancel") and not is_lower(entry["category"], applicant.category):
        return "invalid"
    if applicant.state not in (LIVE if entry.get("cancel") else ("waiting", "called", "resting", "paused")):
        return "wrong_state"
    if entry.get("cancel"):
        cancel(state, applicant)
    # AMBIGUOUS (R15): an owed applicant stays owed; the rule does not take it away, as R15a does.
    applicant.category = entry["category"]
    return "ok"


def correct(state: State, entry: Entry) -> str:
    """R15a, R57."""
    applicant = state.applications[entry["application"]]
    if entry["birth_year"] != applicant.birth_year:
        if is_before_birth(state, applicant.territory, applicant.applied_at, entry["birth_year"]):
            return "invalid"
    if entry.get("cancel") and (entry["birth_year"], entry["kind"]) == (applicant.birth_year, applicant.kind):
        return "invalid"
    if applicant.state not in (LIVE if entry.get("cancel") else ("waiting", "resting", "paused")):
        return "wrong_state"
    if state.has_other_live(applicant.territory, entry["kind"], applicant.child, applicant.number):
        return "duplicate"
    if entry["kind"] != applicant.kind:
        if state.has_other_place(applicant.territory, entry["kind"], applicant.child, applicant.number):
            return "duplicate"
    if entry.get("cancel"):
        cancel(state, applicant)
    # AMBIGUOUS (R15a): it is no longer owed, even when birth year and kind are what they were.
    applicant.birth_year = entry["birth_year"]
    applicant.kind = entry["kind"]
    state.sorted_queues.clear()
    applicant.owed = False
    return "ok"


def withdraw(state: State, entry: Entry) -> str:
    """R16. A grant that ends is not counted as unused, a referral by a grant neither."""
    applicant = state.applications[entry["application"]]
    if applicant.state not in LIVE:
        return "wrong_state"
    if applicant.state == "referred":
        give_back(state, applicant)
    applicant.grant = None
    applicant.pause_last_day = None
    applicant.owed = False
    applicant.state = "withdrawn"
    applicant.wishes = []
    return "ok"


def reinstate(state: State, entry: Entry) -> str:
    """R16a."""
    applicant = state.applications[entry["application"]]
    if applicant.state in LIVE or applicant.transfer is not None:
        return "wrong_state"
    if state.has_other_live(applicant.territory, applicant.kind, applicant.child, applicant.number):
        return "duplicate"
    if state.has_other_place(applicant.territory, applicant.kind, applicant.child, applicant.number):
        return "duplicate"
    stop_attending(state, applicant)
    applicant.state = "waiting"
    return "ok"


def claim(state: State, entry: Entry) -> str:
    """R17."""
    applicant = state.applications[entry["application"]]
    number = entry["kindergarten"]
    if applicant.state not in ("waiting", "called", "resting"):
        return "wrong_state"
    if state.kindergartens[number].territory != applicant.territory:
        return "wrong_territory"
    if not state.kindergartens[number].open:
        return "closed"
    place = (number, applicant.birth_year, applicant.kind)
    if applicant.state == "called":
        bulletin = applicant.grant.bulletin
        if bulletin.places.get(number, 0) > 0:
            bulletin.places[number] -= 1
            return refer(state, entry, place, by_grant=True)
    if state.open.get(place, 0) > 0:
        if who_choose(state, applicant.queue()):
            return "no_access"
        state.open[place] -= 1
        return refer(state, entry, place, by_grant=False)
    for bulletin in state.bulletins_of(applicant.queue(), "priority"):
        if bulletin.places.get(number, 0) > 0:
            return "no_access"
    return "no_place"


def refer(state: State, entry: Entry, place: Place, by_grant: bool) -> str:
    """R17: the place is taken; the application becomes `referred`. A grant that it holds ends, not unused."""
    applicant = state.applications[entry["application"]]
    territory = state.territories[applicant.territory]
    claimed = local_date(entry["time"], territory.utc_offset_minutes)
    last_day = state.calendar_of(applicant.territory).last_day_of_referral(claimed, territory.referral_days)
    applicant.referral = Referral(entry["index"], place, by_grant, last_day)
    applicant.grant = None
    applicant.owed = False
    applicant.state = "referred"
    return "ok"


def decline(state: State, entry: Entry) -> str:
    """R18."""
    applicant = state.applications[entry["application"]]
    if applicant.transfer is not None:
        return transfers.decline(state, applicant, applicant.transfer)
    if applicant.state != "referred":
        return "wrong_state"
    by_grant = applicant.referral.by_grant
    if applicant.referral.place[0] in applicant.wishes:
        applicant.wishes.remove(applicant.referral.place[0])
    give_back(state, applicant)
    applicant.state = "waiting"
    if by_grant:
        count_unused(applicant)
        wait_or_rest(state, applicant)
    return "ok"


def ready(state: State, entry: Entry) -> str:
    """R18a."""
    applicant = state.applications[entry["application"]]
    if applicant.state != "resting":
        return "wrong_state"
    applicant.state = "waiting"
    applicant.unused_grants = 0
    return "ok"


def rest(state: State, entry: Entry) -> str:
    """R18b."""
    applicant = state.applications[entry["application"]]
    if applicant.state not in ("waiting", "called"):
        return "wrong_state"
    applicant.state = "resting"
    applicant.grant = None
    applicant.owed = False
    return "ok"


def secret(state: State, entry: Entry) -> str:
    """R15b, R64. No result depends on the secret, so the model does not keep it."""
    applicant = state.applications[entry["application"]]
    return "ok" if applicant.state in LIVE or applicant.attends or is_of_restore(state, entry) else "wrong_state"


def enrol(state: State, entry: Entry) -> str:
    """R21. The place is used up."""
    applicant = state.applications[entry["application"]]
    if applicant.transfer is not None:
        return transfers.confirm(state, applicant, applicant.transfer)
    if applicant.state != "referred":
        return "wrong_state"
    if state.rules >= 5:
        start_attending(state, applicant, applicant.referral.place[0])
    applicant.referral = None
    applicant.state = "enrolled"
    applicant.wishes = []
    return "ok"


def extend(state: State, entry: Entry) -> str:
    """R36."""
    applicant = state.applications[entry["application"]]
    today = local_date(entry["time"], state.territories[applicant.territory].utc_offset_minutes)
    last_day = parse_date(entry["last_day"])
    if (last_day - today).days > 30:
        return "invalid"
    referral = applicant.referral or applicant.transfer
    if referral is None or referral.extended or last_day <= referral.last_day:
        return "wrong_state"
    referral.last_day = last_day
    referral.extended = True
    return "ok"


def revoke(state: State, entry: Entry) -> str:
    """R37. The place is nowhere any more."""
    applicant = state.applications[entry["application"]]
    if applicant.transfer is not None:
        return transfers.revoke(applicant, applicant.transfer)
    if applicant.referral is None:
        return "wrong_state"
    applicant.owed = applicant.referral.by_grant
    applicant.referral = None
    applicant.state = "waiting"
    return "ok"


def redate(state: State, entry: Entry) -> str:
    """R38."""
    applicant = state.applications[entry["application"]]
    if entry["evidence"] == "0" * 32:
        return "invalid"
    if is_before_birth(state, applicant.territory, entry["applied_at"], applicant.birth_year):
        return "invalid"
    if applicant.state not in ("waiting", "resting", "paused"):
        return "wrong_state"
    applicant.applied_at = entry["applied_at"]
    state.sorted_queues.clear()
    return "ok"
