# SPDX-License-Identifier: Apache-2.0
"""Issues invitations, and ends them when they are used or expire.

An invitation's key gets its role when the invitation is issued. The transfer server therefore needs no rights, and the
invited machine finishes with ordinary commands. If the invitation expires, the role is revoked.
"""
import base64
import re
import time

from kezek_setup.base import clock, network, paths
from kezek_setup.base.state import Guest, State
from kezek_setup.base.system import say
from kezek_setup.parts import cluster, introductions, rights, web
from kezek_setup.transfer import mailbox, ticket

INVITATION_LIFETIME_S = 3600
"""The time in which another machine must begin to use an invitation."""
JOIN_TIME_S = 24 * 3600
"""The further time in which it may finish, also after an interruption."""
LINK_LIFETIME_S = 24 * 3600
ROLES = {"node": "auditor", "gateway": "portal", "backup": "auditor"}


def portal_turn(state: State) -> bytes:
    """Returns the secret of an empty mailbox. Of several invited nodes, the one that claims it becomes the portal."""
    return ticket.short_digest(f"kezek second portal v1 {state.machine_id}".encode())


def open_mailboxes(state: State) -> None:
    names = {guest.invitation for guest in state.guests if guest.invitation}
    links = [secret for guest in state.guests
             for secret in (introductions.link_secret(guest), introductions.secret_for(guest)) if secret]
    if any(guest.kind == "gateway" and guest.invitation for guest in state.guests):
        links.append(portal_turn(state))
    mailbox.keep_only(names | set(map(mailbox.name_of, links)))


def announce(state: State, kind: str, secret: bytes) -> Guest:
    """Records a new guest. The SECRET of its invitation is stored nowhere. A node and its portal share one."""
    guest = Guest(kind, invitation=mailbox.name_of(secret), expires=time.time() + INVITATION_LIFETIME_S)
    if kind in ("gateway", "backup"):
        guest.link_secret = ticket.new_secret().hex()
    state.guests.append(guest)
    mailbox.certificate_digest()
    return guest


def grant_keys(state: State, administrator: cluster.Cluster, guest: Guest) -> ticket.Parcel:
    """Generates a machine's keys and gives them their roles. A node may change the membership until it has joined."""
    key, operator = cluster.Key.generate(), cluster.Key.generate()
    guest.key_hash, guest.temporary_key_hash = key.hash, operator.hash if guest.kind == "node" else ""
    state.save()
    introductions.remember_key(state, key.public)
    administrator.grant(key.hash, ROLES[guest.kind])
    if guest.kind != "node":
        return {"key": key.seed.hex(), "link_secret": guest.link_secret}
    administrator.grant(operator.hash, "operator")
    return {"key": key.seed.hex(), "operator_key": operator.seed.hex()}


def deposit(state: State, guest: Guest, secret: bytes, address: str, parcel: ticket.Parcel) -> ticket.Ticket:
    """Puts an invitation's parcel into its mailbox, and returns the invitation."""
    guest.expires = time.time() + INVITATION_LIFETIME_S
    state.save()
    mailbox.put(secret, {**parcel, "kind": guest.kind}, guest.expires)
    open_mailboxes(state)
    return ticket.Ticket(network.endpoint(address, mailbox.PORT), secret, mailbox.certificate_digest(),
                         ticket.cluster_digest(parcel["cluster_file"]))


def invite_browser(state: State, administrator: cluster.Cluster, domain: str) -> None:
    """Prints a link with an administrator's key, which the browser that opens it replaces by its own."""
    for earlier in [guest for guest in state.guests if guest.kind == "administrator"]:
        dismiss(state, administrator, earlier)
    key = cluster.Key.generate()
    guest = Guest("administrator", key.hash, expires=time.time())  # It counts as expired until its key has the role.
    state.guests.append(guest)
    state.save()
    administrator.grant(key.hash, "administrator")
    guest.expires += LINK_LIFETIME_S
    state.save()
    say("\nOpen this link in the browser that is to administer the town. It works once, for 24 hours:\n\n"
        f"  https://{domain}/kk/staff#invitation={base64.urlsafe_b64encode(key.seed).decode().rstrip('=')}")


def dismiss(state: State, administrator: cluster.Cluster, guest: Guest) -> None:
    for key_hash in filter(None, (guest.temporary_key_hash, guest.key_hash)):
        administrator.revoke(key_hash)
    state.guests.remove(guest)
    state.save()


def welcome(state: State, administrator: cluster.Cluster, guest: Guest, report: mailbox.Report) -> None:
    """Ends the invitation of a machine that has joined, and the rights from any earlier time that it joined."""
    if guest.kind == "gateway" and mailbox.read_report(mailbox.name_of(bytes.fromhex(guest.link_secret))) is None:
        dismiss(state, administrator, guest)  # A node has joined without the portal that it was offered.
        return
    if guest.temporary_key_hash:
        administrator.revoke(guest.temporary_key_hash)
    for other in list(state.guests):
        if other.kind == guest.kind and other.machine_id == report.machine_id:
            dismiss(state, administrator, other)
    if guest.kind == "node" and re.fullmatch("[0-9]{1,18}", report.problem):  # The ID with which it has joined.
        guest.node_id = int(report.problem)
    guest.temporary_key_hash, guest.invitation, guest.expires = "", "", 0
    guest.machine_id, guest.address = report.machine_id, report.address
    state.save()


def dismiss_lost_portal(state: State, administrator: cluster.Cluster, node: Guest) -> None:
    """Revokes the gateway on the machine of a removed node, unless that machine still serves the portal."""
    for guest in [guest for guest in state.guests if (guest.kind, guest.machine_id) == ("gateway", node.machine_id)]:
        if not network.accepts_connections(guest.address, web.Site.installed().port):
            dismiss(state, administrator, guest)


def has_expired(guest: Guest) -> bool:
    is_joining = guest.invitation != "" and mailbox.is_claimed(guest.invitation)
    return guest.expires != 0 and time.time() > guest.expires + (JOIN_TIME_S if is_joining else 0)


def must_end(state: State, guest: Guest) -> bool:
    """Returns true if a steady clock shows the expiry. Shortens an invitation from a time when the clock was ahead."""
    if guest.expires == 0 or not clock.is_steady():
        return False
    latest = time.time() + (LINK_LIFETIME_S if guest.kind == "administrator" else INVITATION_LIFETIME_S)
    if guest.expires > latest:
        guest.expires = latest
        state.save()
    return has_expired(guest)


def follow_addresses(state: State) -> None:
    """Notes the address from which each machine last reported, so that a gateway or the backup can simply move."""
    reports = [report for secret in filter(None, map(introductions.link_secret, state.guests))
               if (report := mailbox.read_report(mailbox.name_of(secret))) is not None]
    latest = {report.machine_id: report.address for report in sorted(reports, key=lambda report: report.received)}
    for guest in state.guests:
        if latest.get(guest.machine_id, guest.address) != guest.address:
            guest.address = latest[guest.machine_id]
            state.save()


def settle(state: State) -> None:
    """Brings the list of guests up to date. A guest whose key or node was removed is forgotten."""
    for guest in [guest for guest in state.guests if guest.kind == "restore"]:
        if must_end(state, guest) or mailbox.read_report(guest.invitation):
            state.guests.remove(guest)
            state.save()
    follow_addresses(state)
    try:
        if any(guest.kind != "restore" for guest in state.guests):
            with cluster.connect(cluster.Key.read(paths.MACHINE_KEY)) as administrator:
                settle_rights(state, administrator)
    finally:
        open_mailboxes(state)


def settle_rights(state: State, administrator: cluster.Cluster) -> None:
    actors = administrator.rows("actor", "list")
    authorized = {actor["key_hash"] for actor in actors if actor["role"] != "none"}
    members = {row["id"] for row in administrator.rows("member", "list")}
    for guest in [guest for guest in state.guests if guest.kind != "restore"]:
        if guest not in state.guests:
            continue
        report = mailbox.read_report(guest.invitation) if guest.invitation else None
        was_removed = guest.kind == "node" and guest.machine_id != "" and guest.node_id not in members
        if was_removed:
            dismiss_lost_portal(state, administrator, guest)
        if guest.key_hash not in authorized or was_removed or (report is None and must_end(state, guest)):
            was_replaced = all(actor["key_hash"] != guest.key_hash for actor in actors)
            if guest.kind == "administrator" and was_replaced and not has_expired(guest):
                state.has_administrator_browser = True
            dismiss(state, administrator, guest)
        elif report is not None:
            welcome(state, administrator, guest, report)
    record_rights(state, administrator)


def record_rights(state: State, administrator: cluster.Cluster) -> None:
    if state.recovery:
        rights.load(state, administrator).save()
