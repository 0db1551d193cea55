# SPDX-License-Identifier: Apache-2.0
"""Revokes or lists the rights that are in the ledger but not in the archive, after a takeover or a restore."""
from collections.abc import Collection
from typing import Any

from kezek_setup.base import system
from kezek_setup.base.state import State
from kezek_setup.base.system import say
from kezek_setup.commands import keys
from kezek_setup.parts import cluster, rights


def describe(grant: rights.Grant) -> str:
    scope = f" in territory {grant.territory}" if grant.territory else ""
    device = f", device {keys.portal_digits(grant.key_hash)}" if grant.role == "administrator" else ""
    return (f"  actor {grant.number} ({grant.role}{scope}){device}, granted at "
            f"{system.format_time(grant.time / 1000)}, key {grant.key_hash}")


def revoke_unconfirmed(found: rights.Rights, administrator: cluster.Cluster) -> None:
    """Revokes each unconfirmed right for all territories, also those that the holders grant meanwhile."""
    roles: set[str] = set()
    # An operator's territory limits nothing, because it can add a node.
    while due := [grant for grant in found.unconfirmed() if not grant.territory or grant.role == "operator"]:
        if not roles:
            say("Revoking these rights for all territories, which the secrets do not confirm:")
        for grant in due:
            say(describe(grant))
            administrator.revoke_actor(grant.number, grant.territory, grant.key_hash)
            roles.add(grant.role)
        found.read(administrator)
    if "administrator" in roles:
        say("Each of these administrators' browsers needs a new link: sudo kezek-setup invite administrator")
    if roles:
        say("If a machine has joined with one of these keys, invite it again. Repeat any grant that you made by hand.")


def review(state: State, administrator: cluster.Cluster, description: dict[str, Any], archived_s: float,
           given: Collection[str]) -> None:
    """Adopts the record in a lost machine's DESCRIPTION. GIVEN has the hashes of keys that need no record."""
    record = description.get("rights")
    found = rights.Rights(state, administrator, record)
    working = {grant.key_hash for grant in found.in_force() if grant.role == "administrator"}
    # A person can have both roles too. Without an archive, nothing tells such a key from the lost machine's.
    vouched = {grant.key_hash for grant in found.in_force()
               if (grant.right in found.confirmed if record else description)}
    found.lost |= found.machine_keys() - {*given, *(working & vouched)}
    if not record:
        found.presume(archived_s * 1000)
    found.confirm_keys(given)
    if description:  # Without an archive, nothing shows which machines are lost, and surviving ones would stop.
        revoke_unconfirmed(found, administrator)
    found.save()


def review_own(state: State, administrator: cluster.Cluster, given: Collection[str]) -> None:
    """An older copy of the ledger can contain rights that this machine granted, and that have since ended."""
    if (record := rights.stored()) is not None:
        found = rights.Rights(state, administrator, record)
        found.confirm_keys({key for guest in state.guests for key in (guest.key_hash, guest.temporary_key_hash)})
        found.confirm_keys(given)
        found.lost |= found.own
        revoke_unconfirmed(found, administrator)


def report(state: State, administrator: cluster.Cluster) -> None:
    if unconfirmed := rights.load(state, administrator).unconfirmed():
        say("\nThese keys still have rights that came from a lost machine, and that its secrets do not list:")
        say("\n".join([*map(describe, unconfirmed), *rights.advice()]))
