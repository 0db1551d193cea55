# SPDX-License-Identifier: Apache-2.0
"""Links a guest to a first machine that gave it no secret: after a takeover, or after the upgrade of a node.

Both have a key whose hash is in the ledger. They exchange the public keys through a mailbox, and derive the secret of
their link by X25519. That mailbox need not be confidential: each side compares the other's key with the hash, and only
the two private keys yield the secret. A lost first machine therefore knows none of its successor's secrets.
"""
import contextlib
import hashlib
import json
import re

from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey

from kezek_setup.base import files, network, paths
from kezek_setup.base.state import Guest, State
from kezek_setup.base.system import Failure
from kezek_setup.parts import cluster, roster
from kezek_setup.transfer import client, mailbox, ticket

FIELD_PRIME = 2**255 - 19


def shared_secret(own: cluster.Key, other: bytes, certificate_digest: bytes) -> bytes:
    """Maps both Ed25519 keys to Curve25519 (RFC 7748, 4.1). The secret works only at the server of that certificate."""
    y = int.from_bytes(other, "little") % 2**255
    try:
        point = ((1 + y) * pow(1 - y, -1, FIELD_PRIME) % FIELD_PRIME).to_bytes(32, "little")
        private = X25519PrivateKey.from_private_bytes(hashlib.sha512(own.seed).digest()[:32])
        shared = private.exchange(X25519PublicKey.from_public_bytes(point))
    except ValueError as error:
        raise Failure(f"{other.hex()} is not a valid public key") from error
    return ticket.short_digest(b"kezek link v1" + shared + certificate_digest)


def mailbox_secret(machine_id: str, key_hash: str) -> bytes:
    return ticket.short_digest(f"kezek introduction v1 {machine_id} {key_hash}".encode())


def parse_key(text: object) -> bytes | None:
    return bytes.fromhex(text) if isinstance(text, str) and re.fullmatch("[0-9a-f]{64}", text) else None


def known_keys() -> dict[str, str]:
    """Returns the guests' public keys by their hashes. If the file is lost, the guests send them again."""
    try:
        return dict(json.loads(paths.GUEST_KEYS.read_bytes()))
    except (FileNotFoundError, ValueError):
        return {}


def remember_key(state: State, public: bytes) -> None:
    """Stores a public key if it is a guest's."""
    keys = known_keys() | {cluster.hash_of(public): public.hex()}
    kept = {guest.key_hash: keys[guest.key_hash] for guest in state.guests if guest.key_hash in keys}
    files.write(paths.GUEST_KEYS, json.dumps(kept, indent=1).encode())


def link_secret(guest: Guest) -> bytes | None:
    """On the first machine, returns the secret of a guest's mailbox, or None until the guest's key is known."""
    if guest.link_secret:
        return bytes.fromhex(guest.link_secret)
    public = parse_key(known_keys().get(guest.key_hash))
    if public is None or not paths.MACHINE_KEY.exists():
        return None
    return shared_secret(cluster.Key.read(paths.MACHINE_KEY), public, mailbox.certificate_digest())


def secret_for(guest: Guest) -> bytes | None:
    """Returns the secret of the mailbox for a guest's introduction, or None if it needs none."""
    return mailbox_secret(guest.machine_id, guest.key_hash) if guest.machine_id and not guest.link_secret else None


def offer(state: State, guest: Guest) -> None:
    """On the first machine, offers its public key to a guest, and collects the guest's."""
    if (secret := secret_for(guest)) is None:
        return
    mailbox.certificate_digest()
    mailbox.put(secret, {"key": cluster.Key.read(paths.MACHINE_KEY).public.hex()})
    report = mailbox.read_report(mailbox.name_of(secret))
    if report is not None and (public := parse_key(report.problem)) is not None:
        remember_key(state, public)


def introduce(state: State, key: cluster.Key, address: str) -> ticket.Ticket:
    """Returns the ticket of a link to the machine at ADDRESS, once it has proved to have an administrator's key."""
    digest = client.certificate_digest_at(address)
    server = client.Client(ticket.Ticket(address, mailbox_secret(state.machine_id, key.hash), digest, b""),
                           state.machine_id)
    public = parse_key(server.fetch_parcel().get("key"))
    with cluster.connect(key) as nodes:
        if public is None or not cluster.is_administrator(nodes.rows("actor", "list"), cluster.hash_of(public)):
            raise Failure(f"the machine at {address} has no administrator's key")
    server.report(key.public.hex())
    link = ticket.Ticket(address, shared_secret(key, public, digest), digest, b"")
    client.Client(link, state.machine_id).fetch_parcel()
    return link


def record_link(state: State, kind: str, link: ticket.Ticket) -> None:
    state.link = {"kind": kind, "address": link.address, "secret": link.secret.hex(),
                  "certificate_digest": link.certificate_digest.hex()}


def has_moved_to(state: State, address: str) -> bool:
    """Returns true if the first machine that this one follows now answers at another ADDRESS."""
    return (bool(state.link) and address != state.link["address"]
            and not network.accepts_connections(network.host_of(state.link["address"]), mailbox.PORT)
            and client.certificate_digest_at(address).hex() == state.link["certificate_digest"])


def find_first_machine(state: State) -> bool:
    """Asks each machine that could be the first one. Returns true if this machine has a new link."""
    kind, earlier = state.link.get("kind", roster.NODE), state.link
    key = cluster.Key.read({roster.NODE: paths.MACHINE_KEY, roster.GATEWAY: paths.GATEWAY_KEY,
                            roster.BACKUP: paths.BACKUP_KEY}[kind])
    for host in roster.other_hosts(state):
        with contextlib.suppress(Failure):
            address = network.endpoint(host, mailbox.PORT)
            if has_moved_to(state, address):
                state.link = state.link | {"address": address}
            else:
                record_link(state, kind, introduce(state, key, address))
            state.save()
            break
    return state.link != earlier
