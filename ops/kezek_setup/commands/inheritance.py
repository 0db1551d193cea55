# SPDX-License-Identifier: Apache-2.0
"""Revokes or lists the rights that are in the ledger but not in the archive, after a takeover or a restore."""
from collections.abc import Collection
from typing import Any

from kezek_setup.base import system
from kezek_setup.base.state import State
from kezek_setup.base.system import say
from kezek_setup.parts import cluster, guests, rights

INVITED_ROLES = ("administrator", "operator", *guests.ROLES.values())


def describe(grant: rights.Grant) -> str:
    scope = f" in territory {grant.territory}" if grant.territory else ""
    return (f"  actor {grant.number} ({grant.role}{scope}), granted at {system.format_time(grant.time / 1000)}, "
            f"key {grant.key_hash}")


def revoke_invitations(found: rights.Rights, administrator: cluster.Cluster, issuers: Collection[str],
                       since_ms: float = 0) -> None:
    """Revokes each key that ISSUERS may have generated. A browser's key has replaced its link's, so it is not one."""
    candidates = {grant.number: grant for grant in found.unconfirmed() if grant.granter in issuers
                  and grant.role in INVITED_ROLES and not grant.territory and grant.time >= since_ms}
    kept = {grant.key_hash for grant in found.in_force() if grant.number not in candidates}
    if revoked := [grant for grant in candidates.values() if grant.key_hash not in kept]:
        say("Revoking these keys, which the secrets do not list. Invite any machine that has joined with one again,\n"
            "and repeat any grant that you made by hand:")
    for grant in revoked:
        say(describe(grant))
        administrator.revoke(grant.key_hash)


def review(state: State, administrator: cluster.Cluster, description: dict[str, Any], archived_s: float,
           given: Collection[str]) -> None:
    """Adopts the record in a lost machine's DESCRIPTION. GIVEN has the hash of the operator's own key, if any."""
    record = description.get("rights")
    found = rights.Rights(state, administrator, record)
    earlier = set(found.lost) if record else set()
    working = {grant.key_hash for grant in found.in_force() if grant.role == "administrator"}
    # A person can have both roles too. Without an archive, nothing tells such a key from the lost machine's.
    vouched = {grant.key_hash for grant in found.in_force()
               if (grant.right in found.confirmed if record else description)}
    found.lost |= found.machine_keys() - {*given, *(working & vouched)}
    if not record:
        found.presume(archived_s * 1000)
    found.confirm_keys(given)
    revoke_invitations(found, administrator, found.lost - earlier - working, 0 if record else archived_s * 1000)
    found.read(administrator)
    found.save()


def review_own(state: State, administrator: cluster.Cluster) -> None:
    """An older copy of the ledger can contain this machine's own invitations that have since ended."""
    if (record := rights.stored()) is not None:
        found = rights.Rights(state, administrator, record)
        found.confirm_keys({key for guest in state.guests for key in (guest.key_hash, guest.temporary_key_hash)})
        found.lost |= found.own
        revoke_invitations(found, administrator, found.own)


def report(state: State, administrator: cluster.Cluster) -> None:
    if unconfirmed := rights.load(state, administrator).unconfirmed():
        say("\nThese keys still have rights that came from a lost machine, and that its secrets do not list:")
        say("\n".join([*map(describe, unconfirmed), *rights.advice()]))
