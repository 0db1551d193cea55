# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup keys`: says whose each key is, because the ledger records only hashes."""
import argparse
import contextlib
import re
from pathlib import Path

from kezek_setup.base import paths
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import cluster, rights, roster

SUMMARY = "List the keys that have access, and whose they are."
USAGE = "[--key FILE] [--confirm ACTOR...]"
DESCRIPTION = """\
Lists each key with an actor's number, the digits that the portal's page of devices shows, and its
roles. Run it on the town's first machine, which knows the keys of the other machines."""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--key", metavar="FILE", type=Path,
                        help="Key with which to read the cluster (default: one of this machine's, or "
                             "~/.config/kezek/key).")
    parser.add_argument("--confirm", metavar="ACTOR", type=int, nargs="+",
                        help="Accept these unconfirmed actors' keys, and the rights that they have granted.")


def portal_digits(key_hash: str) -> str:
    """Returns the same digits as digitsOf() in client/portal/src/staff/key.ts."""
    return " ".join(re.findall("....", f"{int(key_hash[:32], 16) % 10**16:016}"))


def known_owners(state: State) -> dict[str, str]:
    local = {paths.MACHINE_KEY: "this machine", paths.GATEWAY_KEY: "this machine's gateway",
             paths.NOTIFIER_KEY: "this machine's notifier", paths.BACKUP_KEY: "this machine's backup"}
    owners = {cluster.Key.read(path).hash: owner for path, owner in local.items() if path.exists()}
    owners[state.recovery.get("key_hash", "")] = "the recovery file"
    for guest in state.guests:
        owner = f"the {guest.kind} at {guest.address}" if guest.machine_id else f"an open invitation ({guest.kind})"
        owners |= {guest.key_hash: owner, guest.temporary_key_hash: owner}
    return owners


def confirm(client: cluster.Cluster, numbers: list[int]) -> None:
    with locked() as state:
        if not state.recovery:
            raise Failure(f"run this command on the town's first machine{roster.locate_first(state)}")
        found = rights.load(state, client)
        key_hashes = {grant.number: grant.key_hash for grant in found.in_force()}
        if unknown := set(numbers) - key_hashes.keys():
            raise Failure(f"actor {min(unknown)} has no role; `sudo kezek-setup keys` lists the actors")
        found.confirm_keys([key_hashes[number] for number in numbers])
        found.save()


def run(arguments: argparse.Namespace) -> int:
    with contextlib.ExitStack() as stack:
        client = cluster.connect_to_read(stack, arguments.key)
        if client is None:
            raise Failure(cluster.NO_KEY)
        if arguments.confirm:
            confirm(client, arguments.confirm)
        state, unconfirmed = State.load(), []
        try:
            unconfirmed = rights.load(state, client).unconfirmed() if state.recovery else []
        except Failure as error:
            say(f"Unconfirmed keys are not marked: {error}")
        actors: dict[str, list[cluster.Row]] = {}
        for actor in client.rows("actor", "list"):
            if actor["role"] != "none":
                actors.setdefault(actor["key_hash"], []).append(actor)
    owners = known_owners(state) | {grant.key_hash: "UNCONFIRMED: from a lost machine" for grant in unconfirmed}
    other = "ask the first machine" if state.link else "somebody else"
    say(f"{'actor':7}{'digits':21}{'roles':25}owner")
    for key_hash, rows in actors.items():
        roles = ", ".join(row["role"] for row in rows)
        say(f"{rows[0]['number']:<7}{portal_digits(key_hash):21}{roles:24} {owners.get(key_hash, other)}")
    if unconfirmed:
        say("\n".join(["", *rights.advice()]))
    return 0
