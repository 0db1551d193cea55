# SPDX-License-Identifier: Apache-2.0
"""The part of `restore` that starts a new cluster from a copy of the ledger.

`kezek snapshot restore` decides which rights and codes end (R64). This module gives the machine its rights.

Invariants:
1. A key that is stolen, or that the restore revokes, is never granted a role again.
2. Until the ledger is written, a failure changes no key, no configuration and nothing in the state.
"""
import time
from dataclasses import dataclass

from kezek_setup.backup import rewind, source, store
from kezek_setup.base import files, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.commands.first_machine import Secrets
from kezek_setup.parts import cluster, node, portal

TIME_GAP_MAX_S = 23 * 3600
"""After 24 hours without an entry, a node needs a synchronized clock or an operator's approval (G5)."""


@dataclass
class Plan:
    found: source.Source
    backup: Secrets
    end: int | None  # The last entry to restore, or None for all.
    stolen: list[int]
    is_old: bool = False
    withdrawals: source.Withdrawals = source.Withdrawals()

    @property
    def options(self) -> list[str]:
        return [*(["--to", str(self.end)] if self.end else []),
                *(["--stolen", ",".join(map(str, self.stolen))] if self.stolen else [])]


def keys_of(actors: list[cluster.Row], numbers: list[int]) -> set[str]:
    return {actor["key_hash"] for actor in actors if actor["number"] in numbers}


def examine(state: State, plan: Plan) -> list[str]:
    """Completes PLAN, and returns what the operator should know about it. It changes nothing."""
    ledger, listed = plan.found.ledger, []
    if plan.end is not None and "ledger" not in state.unfinished:
        actors = rewind.actors(ledger, plan.end)
        if paths.MACHINE_KEY.exists() and cluster.Key.read(paths.MACHINE_KEY).hash in keys_of(actors, plan.stolen):
            raise Failure("--stolen names this machine's own key, so the thief may control this machine. Turn it off, "
                          "and restore on a new one")
        plan.withdrawals = source.try_restore(ledger, plan.options)
        listed = plan.withdrawals.describe(actors)
        if listed and not plan.stolen:
            listed.append("The commands that are left out revoked or replaced these keys or codes. If a thief did "
                          "that, stop here, and add --stolen with the actor whose key the thief used.")
    last_s = rewind.last_entry(ledger, str(plan.end) if plan.end else None)["time"] / 1000
    plan.is_old = time.time() - last_s > TIME_GAP_MAX_S
    if plan.is_old:
        listed.append(f"The last entry is from {system.format_time(last_s)}. The town continues at this machine's "
                      f"time, {system.format_time(time.time())}, which cannot be taken back. If that time is wrong, "
                      "stop here, and correct the clock.")
    return listed


def write_ledger(state: State, plan: Plan, address: str, options: list[str]) -> source.Restored:
    earlier, was_mirroring = dict(state.unfinished), system.is_enabled(store.UNIT)
    state.unfinished["cluster_id"] = ""  # The node's data is now this command's own work.
    state.save()
    try:
        source.stop_own_mirror(plan.found)
        system.run("systemctl", "disable", "--quiet", node.UNIT)  # A reboot must not bootstrap an empty cluster.
        files.make_directory(paths.NODE_DATA, owner=node.USER)
        return source.restore_ledger(plan.found.ledger, paths.NODE_DATA, address, [*plan.options, *options])
    except Failure:
        state.unfinished = earlier
        state.save()
        if was_mirroring:
            system.start_service(store.UNIT)
        raise


def restore(state: State, plan: Plan, address: str) -> None:
    """Writes the ledger and the node's configuration, and records in the state what the later steps need."""
    kept, latest = rewind.actors(plan.found.ledger, plan.end), rewind.actors(plan.found.ledger)
    stolen, revoked = keys_of(kept, plan.stolen), plan.withdrawals.revoked
    remaining = [actor for actor in kept if actor["role"] != "none" and actor["number"] not in revoked]
    key = cluster.ensure_key(paths.MACHINE_KEY)
    if not cluster.is_administrator(remaining, key.hash) and any(row["key_hash"] == key.hash for row in kept + latest):
        key = cluster.Key.generate()
    spare = plan.backup.administrator or key
    # Without a valid administrator's key, the restore itself makes this machine's key one (R41).
    granter = next((one for one in (key, spare) if cluster.is_administrator(remaining, one.hash)), None)

    say("Restoring the ledger")
    restored = write_ledger(state, plan, address, [] if granter else ["--administrator", key.hash])
    files.write(paths.MACHINE_KEY, key.pem)
    node.configure(state, 1, restored.cluster_id, address, False, plan.backup.node_options)
    # The secrets lack the rights that a thief revoked. If the thief had the first machine, they prove nothing.
    spared = ({actor["key_hash"] for actor in remaining if actor not in latest}
              if stolen.isdisjoint(plan.backup.description.get("key_hashes", [])) else set())
    is_spare_valid = cluster.is_administrator(latest, spare.hash) and spare.hash not in stolen | keys_of(kept, revoked)
    state.unfinished |= {"cluster_id": restored.cluster_id, "options": " ".join(plan.options),
                         "ledger": restored.summary, "granter": (granter or key).hash,
                         "spare": spare.hash if is_spare_valid else "", "spared": " ".join(sorted(spared)),
                         "withdrawals": "\n".join(restored.withdrawals.describe(kept))}
    state.save()


def start_node(plan: Plan, granter: cluster.Key, has_consent: bool) -> str:
    """Returns the node's client address. HAS_CONSENT says that the operator has approved what examine() listed."""
    if plan.is_old and has_consent:
        system.start_service(node.UNIT)
        system.wait_until(lambda: node.accept_clock(granter), node.READY_TIMEOUT_S)
    try:
        return node.start()
    except Failure as error:
        if has_consent or not node.doubts_clock():
            raise
        raise Failure("the last entry is over 24 hours old, and no time server has confirmed this machine's time, "
                      f"{system.format_time(time.time())}. Correct the clock if it is wrong, and run this command "
                      "again with --yes") from error


def start(state: State, plan: Plan, address: str, has_consent: bool) -> None:
    if "ledger" not in state.unfinished:
        restore(state, plan, address)
    say(f"The ledger has {state.unfinished['ledger']}")
    key, spare = cluster.Key.read(paths.MACHINE_KEY), plan.backup.administrator
    granter = key if spare is None or state.unfinished.get("granter") == key.hash else spare
    with cluster.connect(granter, endpoint=(endpoint := start_node(plan, granter, has_consent))) as new:
        new.grant(key.hash, "administrator", "operator")
    with cluster.connect(key, endpoint=endpoint) as new:
        if state.unfinished.get("spare"):  # The recovery file may be newer than the last restored entry.
            new.grant(state.unfinished["spare"], "administrator")
        cluster.install_cluster_file(state, new.describe())
    if plan.end is not None:
        rewind.set_mirror_aside(portal.GATEWAY, paths.GATEWAY_KEY, paths.MACHINE_KEY)
        rewind.set_mirror_aside(portal.NOTIFIER, paths.NOTIFIER_KEY, paths.MACHINE_KEY)
