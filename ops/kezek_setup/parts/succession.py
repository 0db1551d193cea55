# SPDX-License-Identifier: Apache-2.0
"""Ensures that a town has one first machine: the ledger chooses the successor, and a replaced machine retires."""
import json
import secrets
from collections.abc import Collection

from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import cluster, portal, roster, web
from kezek_setup.transfer import mailbox, ticket


def request_id(predecessor: str) -> str:
    return ticket.short_digest(f"kezek succession v1 {predecessor}".encode()).hex()


def claim_after(administrator: cluster.Cluster, predecessor: str) -> cluster.Row | None:
    """Returns the entry with which a machine has claimed to succeed PREDECESSOR, if there is one."""
    found = administrator.run("request", request_id(predecessor), "-o", "json", allowed=(0, cluster.EXIT_NOT_FOUND))
    index = json.loads(found or "{}").get("index")
    return dict(json.loads(administrator.run("watch", "--from", str(index), "--to", str(index)))) if index else None


def claim(administrator: cluster.Cluster, machine_id: str, key_hashes: Collection[str], key: cluster.Key,
          abandoned: str | None) -> None:
    """Gives KEY an actor of the lost machine, as an administrator. Fails if another machine was faster.

    All rivals use the same request id, so the ledger accepts only the first entry (R29). If the winner's key has been
    revoked since, as that of the hash ABANDONED is here, they compete again to succeed that entry.
    ADMINISTRATOR must also be allowed to read entries.
    """
    predecessor = machine_id
    numbers = {row["number"] for row in administrator.rows("actor", "list")
               if row["key_hash"] in key_hashes and row["role"] in ("administrator", "none")}
    while True:
        entry = claim_after(administrator, predecessor)
        if entry is None and numbers:
            administrator.run("actor", "set", str(min(numbers)), "--role", "administrator", "--territory", "0",
                              "--key-hash", key.hash, "--request", request_id(predecessor),
                              allowed=(0, cluster.EXIT_CONFLICT))
            entry = claim_after(administrator, predecessor)
        if entry is None:
            raise Failure("the cluster does not know the first machine that wrote these secrets; use newer ones")
        [holder] = [row for row in administrator.rows("actor", "list") if row["number"] == entry["number"]]
        if entry["result"] == "ok" and holder["role"] != "none":
            if holder["key_hash"] == key.hash:
                return
            if holder["key_hash"] != abandoned:
                raise Failure("another machine has already begun to take the first machine's place. If that was "
                              "interrupted, run the command again there. Only if that machine is lost too, add "
                              f"--abandon {holder['key_hash']}")
            administrator.revoke(holder["key_hash"])
        predecessor, numbers = f"entry {entry['index']}", {entry["number"]}


def find_successor(state: State) -> str | None:
    """On a first machine, returns the host that has replaced it. A single revoked key may only be a mistake."""
    if not roster.is_first(state) or not state.guests or state.unfinished:
        return None
    for path in (paths.GATEWAY_KEY, paths.MACHINE_KEY):
        if not path.exists():
            return None
        with cluster.connect(cluster.Key.read(path)) as nodes:
            if not nodes.refuses_key():
                return None
    return next((host for host in roster.other_hosts(state) if network.accepts_connections(host, mailbox.PORT)), None)


def refuse_if_replaced(state: State) -> None:
    """A replaced machine that has not retired yet must not get its rights back."""
    if (successor := find_successor(state)) is not None:
        raise Failure(f"the machine at {successor} has taken this machine's place; run the command there")


def retire_if_replaced(state: State) -> None:
    """Stops everything but the node. The files are renamed, so that nothing starts again with outdated data."""
    if not paths.RETIRED.exists() and (successor := find_successor(state)) is not None:
        files.write(paths.RETIRED, (
            f"The machine at {successor} has taken this machine's place. To serve families from here again, run `sudo "
            f"kezek-setup invite gateway` there. Delete the folder addresses.retired-* under {paths.ADDRESSES.parent} "
            "here, which has families' addresses.\n").encode())
    if not paths.RETIRED.exists() or not state.recovery:
        return
    # Without nginx, browsers use the domain's other address. Its certificate would no longer be renewed.
    system.run("systemctl", "disable", "--quiet", "--now", portal.NOTIFIER, portal.GATEWAY, portal.PSEUDONYMS,
               *([web.UNIT] if str(paths.NGINX_SITE) in state.written else []))
    mailbox.keep_only(set())
    if state.may_replace(paths.NGINX_SITE):
        paths.NGINX_SITE.unlink(missing_ok=True)
    renewal = paths.CERTBOT / f"renewal/{state.answers.get('domain')}.conf"
    for path in (paths.NOTIFIER_CONFIG, paths.GATEWAY_CONFIG, paths.ADDRESSES, renewal):
        if path.exists():
            files.move_aside(path, "retired")
    for path in (paths.NOTIFIER_KEY, paths.GATEWAY_KEY, paths.MACHINE_KEY, paths.GUEST_KEYS, paths.HEAD_INVITATIONS):
        path.unlink(missing_ok=True)
    for path in (paths.PSEUDONYM_KEYS, paths.LOG_KEY):  # The successor's copies may replace these.
        state.written.setdefault(str(path), [])
    state.machine_id, state.guests, state.used_invitation = secrets.token_hex(16), [], ""
    state.answers, state.recovery, state.alert_settings = {}, {}, {}
    state.save()
    say(paths.RETIRED.read_text().strip())
