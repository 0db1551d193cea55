# SPDX-License-Identifier: Apache-2.0
"""The facts of live applications that positions do not show, as `kz_replay --deadlines` prints them."""

from __future__ import annotations

from .renewal import last_day_to_renew, outcome
from .state import LIVE, Application, State

HEADER = "application,deadline,unused,owed,referral,referred_to,by_grant,extended,renewed,renew_until,renewal"


def csv_lines(state: State) -> list[str]:
    """Returns the header, and one line for each live application."""
    return [HEADER, *(line_of(state, a) for _, a in sorted(state.applications.items()) if a.state in LIVE)]


def line_of(state: State, application: Application) -> str:
    referral, lapse = application.referral, application.lapse
    period = application.grant.bulletin if application.grant else referral
    values: list[object] = [application.number, period.last_day if period else application.pause_last_day or "",
                            application.unused_grants, application.owed]
    if referral:
        values += referral.number, referral.place[0], referral.by_grant, referral.extended
    else:
        values += 0, 0, False, False
    values.append(application.renewed)
    if lapse:
        values += last_day_to_renew(lapse), outcome(state, application, lapse)
    else:
        values += "", ""
    return ",".join(map(str, values)).lower()
