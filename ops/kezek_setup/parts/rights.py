# SPDX-License-Identifier: Apache-2.0
"""Finds the rights that a lost first machine granted, and that its successor cannot account for.

The first machine records the rights in force, except open invitations, and the archive carries that record. For a
successor, a right is unconfirmed if the record lacks it, and a lost machine or an unconfirmed actor granted it. It
stays out of later records until the operator confirms it, so the next successor finds it too.
"""
import json
import math
from collections.abc import Collection
from dataclasses import dataclass
from typing import Any

from kezek_setup.base import files, paths
from kezek_setup.base.state import State, digest
from kezek_setup.parts import cluster, history, portal


@dataclass
class Grant:
    """An `actor` entry. Its first members are history.ACTOR_FIELDS."""

    index: int
    time: int
    actor: int
    number: int
    role: str
    territory: int
    kindergarten: int
    key_hash: str
    granter: str = ""  # The hash of the key that wrote the entry.
    replaced: str = ""  # The hash of the key that the actor had before.

    @property
    def right(self) -> str:
        return digest(f"{self.key_hash} {self.role} {self.territory} {self.kindergarten}".encode())[:32]


def stored() -> dict[str, Any] | None:
    try:
        return dict(json.loads(paths.RIGHTS.read_bytes()))
    except (FileNotFoundError, ValueError):
        return None


class Rights:
    """The ledger's grants, and this machine's opinion of them. An earlier release has left no RECORD."""

    def __init__(self, state: State, client: cluster.Cluster, record: dict[str, Any] | None) -> None:
        self.state, self.own = state, portal.key_hashes() | {state.recovery.get("key_hash", "")}
        self.read(client)
        self.lost: set[str] = set(record["lost"]) if record else set()  # The keys of former first machines.
        self.confirmed: set[str] = set(record["confirmed"]) if record else set()
        if not record:
            if state.answers:
                self.lost = self.machine_keys() - {grant.key_hash for grant in self.in_force()}
            self.presume()

    def read(self, client: cluster.Cluster) -> None:
        self.grants = [Grant(*fields) for fields in history.scan(client).actors]
        keys: dict[int, str] = {}
        for grant in self.grants:
            grant.granter, grant.replaced = keys.get(grant.actor, ""), keys.get(grant.number, "")
            keys[grant.number] = grant.key_hash

    def in_force(self) -> list[Grant]:
        return [grant for grant in {grant.number: grant for grant in self.grants}.values() if grant.role != "none"]

    def machine_keys(self) -> set[str]:
        """Returns the other keys that have ever had both roles of a first machine."""
        operators = {grant.key_hash for grant in self.grants if grant.role == "operator"} - self.own
        return operators & {grant.key_hash for grant in self.grants if grant.role == "administrator"}

    def presume(self, archived_ms: float = math.inf) -> None:
        """Without a record, confirms each older right that cannot be a forgotten invitation.

        An invitation has no territory, and is newer than the last grant to a known guest. A link that a browser used
        before its issuer was revoked has served its purpose.
        """
        known = {self.state.recovery.get("key_hash"), *(guest.key_hash for guest in self.state.guests)}
        last_known = {grant.granter: grant.index for grant in self.grants if grant.key_hash in known}
        revoked_at = {grant.replaced: grant.index for grant in self.grants}
        issuers = {grant.key_hash: grant.granter for grant in reversed(self.grants)}

        def is_settled(grant: Grant) -> bool:
            if grant.granter in self.lost:
                return grant.territory != 0 or grant.index <= last_known.get(grant.granter, 0)
            is_used_link = grant.granter != "" and grant.granter == grant.replaced
            return is_used_link and grant.index < revoked_at.get(issuers[grant.granter], math.inf)

        self.confirmed = {grant.right for grant in self.grants if grant.time < archived_ms and is_settled(grant)}

    def unconfirmed(self) -> list[Grant]:
        found: dict[int, Grant] = {}
        for grant in self.grants:
            is_suspect = grant.granter in self.lost or grant.key_hash in self.lost or grant.actor in found
            found.pop(grant.number, None)
            if is_suspect and grant.role != "none" and grant.key_hash not in self.own \
                    and grant.right not in self.confirmed:
                found[grant.number] = grant
        return list(found.values())

    def save(self) -> None:
        invited = {key for guest in self.state.guests if guest.expires
                   for key in (guest.key_hash, guest.temporary_key_hash)}
        confirmed = ({grant.right for grant in self.in_force() if grant.key_hash not in invited}
                     - {grant.right for grant in self.unconfirmed()})
        files.write(paths.RIGHTS, json.dumps({"lost": sorted(self.lost), "confirmed": sorted(confirmed)}).encode())

    def confirm_keys(self, key_hashes: Collection[str]) -> None:
        self.confirmed |= {grant.right for grant in self.in_force() if grant.key_hash in key_hashes}


def load(state: State, client: cluster.Cluster) -> Rights:
    return Rights(state, client, stored())


def advice() -> list[str]:
    return ["Ask the owner of each such key to compare its digits with those in `sudo kezek-setup keys`.",
            "If they match: sudo kezek-setup keys --confirm ACTOR",
            f"Otherwise: {cluster.typed_command()} actor revoke ACTOR"]
