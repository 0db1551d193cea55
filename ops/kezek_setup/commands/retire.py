# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup retire`: the reverse of `invite` on the first machine, and of `join` on the one that leaves."""
import argparse
import json
from collections.abc import Iterator

from kezek_setup.backup import rounds
from kezek_setup.base import files, paths
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import consent, move, questions
from kezek_setup.parts import cluster, erasure, guests, node, quorum, roster

SUMMARY = "Remove a machine from the town, and erase its data and keys."
USAGE = "[ADDRESS] [--last-copy] [--yes]"
DESCRIPTION = """\
With ADDRESS, on the town's first machine, it removes that machine's node and revokes its keys. The
machine may be lost. Without ADDRESS, it erases this machine's ledger, keys and configuration, once
the machine has been removed. It can then join a town again, or its package can be purged."""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("address", nargs="?", metavar="ADDRESS", help="Address of the machine, as `check` shows it.")
    parser.add_argument("--last-copy", action="store_true",
                        help="Erase this machine although no other node confirms that it has the ledger.")
    consent.add_option(parser)


def consequences(leaving: roster.Machine, town: roster.Roster, client: cluster.Cluster) -> Iterator[str]:
    yield f"The keys of {leaving.address} are revoked, and it receives no more of the town's data."
    if leaving.node_id:
        members = client.rows("member", "list")
        voters = [row for row in members if row["role"] == "voter" and row["id"] != leaving.node_id]
        if 2 * quorum.count_working(client, voters) <= len(voters):
            raise Failure(f"without node {leaving.node_id}, the cluster would have no quorum, so nothing was changed. "
                          "First start or replace the nodes that `sudo kezek-setup check` names, or add one")
        yield f"Node {leaving.node_id} is removed. That leaves {node.describe_tolerance(len(voters))}."
    if roster.GATEWAY in leaving.duties:
        yield ("It stops serving the portal. Families who still reach it get errors, so first remove it from the DNS "
               "records or from your proxy.")
        if len(town.with_duty(roster.GATEWAY)) == 2:
            yield "The town has a single portal until you run `sudo kezek-setup invite gateway`."
    if town.with_duty(roster.BACKUP) == [leaving]:
        yield "The town has no backup until you run `sudo kezek-setup invite backup`."


def remove(address: str, is_confirmed: bool) -> None:
    cluster.local_target()
    with locked() as state:
        state.require_finished()
        if not roster.is_first(state) or not paths.MACHINE_KEY.exists():
            raise Failure("run `sudo kezek-setup retire ADDRESS` on the town's first machine. In a town that was set "
                          f"up by hand, use `kezek member remove` and `kezek actor revoke`{roster.locate_first(state)}")
        cluster.refresh_cluster_file(state)
        guests.settle(state)
        town = roster.load(state)
    found = [machine for machine in town.machines if machine.address.lower() == address]
    if not found:
        raise Failure(f"{address} has already left the town, or is mistyped. The town's machines are "
                      f"{', '.join(one.address for one in town.machines)}")
    if len(found) > 1:
        raise Failure(f"several machines share the address {address}. Find the right one's keys with `sudo kezek-setup "
                      "keys`, and use `sudo kezek member remove` and `sudo kezek actor revoke`")
    [leaving] = found
    if leaving == town.first:
        raise Failure(f"{address} is this machine, the town's first. Give the address of the one that leaves")
    with cluster.connect(cluster.Key.read(paths.MACHINE_KEY)) as administrator:
        consent.require(list(consequences(leaving, town, administrator)), is_confirmed)
        with locked() as state:
            if leaving.node_id:
                administrator.run("member", "remove", str(leaving.node_id), "--timeout", "90")
            for guest in [one for one in state.guests if one.machine_id and one.machine_id == leaving.machine_id]:
                guests.dismiss(state, administrator, guest)
            rounds.run_and_report(state)
    say(f"\n{address} has left the town. Unless it is lost, erase its data and keys there:\n\n"
        "  sudo kezek-setup retire")


def ask_other_nodes() -> tuple[bool, list[str]] | None:
    """Returns whether this machine's node is a member, and its keys that have a role. Returns None without a quorum.

    This machine's own node is not asked, because it may have been off when it was removed.
    """
    own = int(files.read_options(paths.NODE_CONFIG).get("id", 0))
    if not cluster.listed_nodes().keys() - {own}:
        return None
    described = json.loads(paths.CLUSTER_FILE.read_bytes())
    others = json.dumps(described | {"nodes": [one for one in described["nodes"] if one["id"] != own]})
    with cluster.connect(cluster.Key.generate(), cluster_file=others) as stranger:
        health = {row["endpoint"]: row["healthy"] for row in stranger.rows_despite_failure("endpoint", "health")}
        responding = {row["endpoint"]: row["node"] for row in stranger.responding_nodes()} if health else {}
    if not any(health.get(endpoint) and node_id != own for endpoint, node_id in responding.items()):
        return None
    addresses = {cluster.listed_nodes().get(own), files.read_options(paths.NODE_CONFIG).get("client")}
    is_member = own in responding.values() or bool(addresses & (health.keys() - responding.keys()))
    authorized = []
    for path in (paths.MACHINE_KEY, paths.GATEWAY_KEY, paths.NOTIFIER_KEY, paths.BACKUP_KEY):
        if path.exists():
            with cluster.connect(key := cluster.Key.read(path), cluster_file=others) as client:
                authorized += [] if client.refuses_key() else [key.hash]
    return is_member, authorized


def require_removed(state: State, is_last_copy: bool) -> list[str]:
    """Fails while the town depends on this machine. Returns what else the operator must know."""
    if (answer := ask_other_nodes()) is None:
        if not is_last_copy:
            raise Failure("no other node confirms that it has the ledger, so this machine may have the last copy of "
                          "the queue. If that town was a mistake, or now runs elsewhere, add --last-copy")
        return ["This may be the last copy of the queue. Without a backup, every application is lost for good."]
    is_member, authorized = answer
    if roster.is_first(state) and authorized:
        raise Failure("this is the town's first machine. Once `sudo kezek-setup check` shows at least three working "
                      "voters, turn it off, and run `sudo kezek-setup take-over` and `sudo kezek-setup retire "
                      f"{state.address or node.own_host()}` on another one. Then start it, and run this command again")
    if is_member or (state.link and authorized and not paths.ACCEPTED_INVITATION.exists()):
        listed = [one.address for one in roster.load(state).machines if one.machine_id == state.machine_id]
        raise Failure("this machine is still part of the town. First run this on the town's first machine:\n\n"
                      f"  sudo kezek-setup retire {node.own_host() or ''.join(listed) or 'ADDRESS'}")
    return [f"One of its keys still has a role. Revoke it with: kezek actor revoke {key}" for key in authorized]


def erase(is_last_copy: bool, is_confirmed: bool) -> None:
    state = State.load()
    deleted, kept = erasure.targets(state), erasure.kept(state)
    if not paths.STATE.exists() and not any(path.is_file() or files.has_content(path) for path in deleted):
        say("This machine has no data or keys of a town.")
        return
    if state.unfinished.get("command") != "retire":
        consent.require([*require_removed(state, is_last_copy), "Kezek stops on this machine, and these are deleted: "
                         f"{', '.join(map(str, [*deleted, paths.SETUP]))}."], is_confirmed)
    with locked() as state:
        erasure.erase(state)
    say("\nThis machine's data and keys are deleted. It can join a town, or `sudo apt purge kezek` removes the\n"
        "programs. The disk may keep old blocks, so wipe it before it leaves your care.")
    for path in kept:
        say(f"{path} is kept. Delete it yourself if nothing else needs it.")


def run(arguments: argparse.Namespace) -> int:
    if arguments.address is None:
        erase(arguments.last_copy, arguments.yes)
    elif arguments.last_copy:
        raise questions.Invalid("--last-copy applies only to this machine, so give no address")
    else:
        remove(move.parse_host(arguments.address) or arguments.address, arguments.yes)
    return 0
