# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup join`: makes this machine a node, a further gateway or the backup of a town."""
import argparse
import contextlib
import dataclasses
from pathlib import Path

from kezek_setup.backup import links, rewind, store
from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import (alerts, cluster, erasure, further_gateway, history, introductions, node, package,
                               portal, roster, web)
from kezek_setup.transfer import client, mailbox, ticket

SUMMARY = "Join a town as a node, a further gateway or the backup."
USAGE = "INVITATION [--address HOST] [--no-portal]"
DESCRIPTION = """\
`sudo kezek-setup invite` on the town's first machine prints this command with its invitation.
After an interruption, run the same command again."""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("invitation", nargs="+", metavar="INVITATION",
                        help="Text that `invite` printed on the town's first machine.")
    parser.add_argument("--address", metavar="HOST",
                        help="For a node: address at which other machines reach this one (default: detected).")
    parser.add_argument("--no-portal", action="store_true", help="For a node: do not serve the portal from here.")
    parser.add_argument("--standby", action="store_true",
                        help="Part of a standby's line. With it, any other invitation is refused.")


def install_key(state: State, path: Path, parcel: ticket.Parcel, owner: str | None = None) -> None:
    """Installs the invitation's key, which is the one that the first machine knows this machine by."""
    if not state.may_replace(path):
        former_hash = cluster.Key.read(path).hash
        path.rename(path.with_name(f"{path.name}.{former_hash[:8]}"))
        say(f"{path} is replaced, and kept as {path.name}.{former_hash[:8]}. If it still has a role, revoke that on "
            f"the first machine:\n\n  sudo kezek actor revoke {former_hash}\n")
    files.make_directory(path.parent, owner=owner)
    state.write_configuration(path, cluster.Key(bytes.fromhex(parcel["key"])).pem, 0o600, owner)


def is_first_machine() -> bool:
    if not paths.MACHINE_KEY.exists():
        return False
    key = cluster.Key.read(paths.MACHINE_KEY)
    with cluster.connect(key) as own:
        return own.is_administered_by(key)


def is_member(members: list[cluster.Row], cluster_id: str) -> bool:
    """Returns true if an earlier run has already added this machine's node."""
    options = files.read_options(paths.NODE_CONFIG)
    return options.get("cluster-id") == cluster_id and node.has_data() and any(
        (str(row["id"]), row["key"]) == (options.get("id"), node.public_key()) for row in members)


def discard_attempt(state: State, members: list[cluster.Row], cluster_id: str) -> None:
    """Deletes a node that this command created for the running cluster, and that is not one of its members."""
    options = files.read_options(paths.NODE_CONFIG)
    if options.get("cluster-id") == cluster_id and "join" in options and state.may_replace(paths.NODE_CONFIG) \
            and all((str(row["id"]), row["peer"]) != (options["id"], options["peer"]) for row in members):
        system.run("systemctl", "stop", node.UNIT)
        erasure.delete(paths.NODE_DATA, spared=paths.OLD_NODE_DATA)


def prepare_node(state: State, operator: cluster.Cluster, parcel: ticket.Parcel, given_address: str | None) -> int:
    """Returns the node's ID. IDs must grow, so the invitation's is outdated if a later invitation was used first."""
    cluster_id, members = cluster.id_in(parcel["cluster_file"]), operator.rows("member", "list")
    if is_member([row for row in members if row["id"] != parcel["replaces"]], cluster_id):
        return int(files.read_options(paths.NODE_CONFIG)["id"])
    address = network.own_address(given_address or parcel["local_address"])
    recent, latest = history.History(cluster_id), operator.latest_index()
    recent.read(*operator.command, "watch", "--from", str(parcel["index"]), "--to", str(latest))
    node_id: int = max(parcel["node_id"], recent.highest_node_id + 1)
    discard_attempt(state, members, cluster_id)
    node.require_room(state)
    node.configure(state, node_id, cluster_id, address, is_joining=True, tuning={})
    return node_id


def join_as_node(state: State, parcel: ticket.Parcel, arguments: argparse.Namespace) -> str:
    if "is_standby" not in parcel:
        raise Failure(f"this invitation was made by a version older than {package.VERSION_MIN}. Upgrade the town, and "
                      "get a new one on its first machine with `sudo kezek-setup invite node`")
    with cluster.connect(cluster.Key(bytes.fromhex(parcel["operator_key"])), parcel["cluster_file"]) as operator:
        if not operator.responding_nodes():
            troubles = "".join(f"  {row['trouble']}\n" for row in operator.rows_despite_failure("endpoint", "health"))
            raise Failure(f"this machine can use no node of the town:\n{troubles}{node.FIREWALL_ADVICE}. Correct the "
                          "cause, and run this command again")
        while True:
            node_id = prepare_node(state, operator, parcel, arguments.address)
            say(f"Starting node {node_id}, and copying the ledger")
            try:
                node.join(operator, parcel["replaces"], parcel["is_standby"])
                break
            except Failure:
                rivals = [row for row in operator.rows("member", "list") if row["id"] >= node_id]
                if not rivals or is_member(rivals, cluster.id_in(parcel["cluster_file"])):
                    raise
                say("Another node has joined at the same time, so this one needs a higher ID")
        cluster.install_cluster_file(state, operator.describe())
        if not is_first_machine():
            install_key(state, paths.MACHINE_KEY, parcel)
        cluster.offer_key_to_root()
        node.start()
        voters = [row["id"] for row in operator.rows("member", "list") if row["role"] == "voter"]
    return (f"This machine is now node {node_id}{'' if node_id in voters else ', a standby, which does not vote'}. "
            f"The cluster has {node.describe_tolerance(len(voters))}.")


def link_to_first_machine(state: State, invitation: ticket.Ticket, parcel: ticket.Parcel) -> None:
    has_other_part = paths.PSEUDONYM_KEYS.exists() if parcel["kind"] == "backup" else system.is_enabled(store.UNIT)
    if has_other_part:
        paths.ACCEPTED_INVITATION.unlink()
        raise Failure("a backup and a gateway cannot share a machine, because a stolen backup must reveal no child. "
                      f"This invitation is now used up, so run `sudo kezek-setup invite {parcel['kind']}` again "
                      "for another machine")
    introductions.record_link(state, parcel["kind"],
                              dataclasses.replace(invitation, secret=bytes.fromhex(parcel["link_secret"])))


def prepare_gateway(state: State) -> ticket.Parcel:
    """Returns the first machine's files, or fails before this machine has stored any of them."""
    shared = links.fetch_parcel(state)
    if shared["problem"]:
        raise Failure(f"the first machine cannot provide its files: {shared['problem']}")
    further_gateway.require_room(state, shared)
    system.install_packages(web.UNIT)
    return shared


def join_as_gateway(state: State, parcel: ticket.Parcel, shared: ticket.Parcel) -> str:
    cluster.install_cluster_file(state, parcel["cluster_file"])
    install_key(state, paths.GATEWAY_KEY, parcel, portal.GATEWAY)
    rewind.set_mirror_aside(portal.GATEWAY, paths.GATEWAY_KEY)
    say("Starting the gateway, and copying the ledger")
    further_gateway.apply(state, shared, is_joining=True)
    links.exchange(state)
    advice = (f"Add it to your proxy, and open its port {web.PROXY_PORT} to the proxy" if shared["proxy"] else
              "Add a DNS record (A or AAAA) for that name with this machine's public address, beside the existing\n"
              "one. Open its ports 80 and 443 to the internet")
    return f"This machine now serves {shared['domain']} too.\n{advice} and to the town's other portals."


def claim_portal(state: State, invitation: ticket.Ticket, offered: ticket.Parcel) -> None:
    if "turn" in offered:
        turn = dataclasses.replace(invitation, secret=bytes.fromhex(offered["turn"]))
        try:
            client.Client(turn, state.machine_id).fetch_parcel()
        except client.Taken:
            raise Failure("another invited node has become the second portal") from None


def link_node(state: State, invitation: ticket.Ticket, parcel: ticket.Parcel, wants_portal: bool) -> str:
    """Links a new node to the first machine, as the second portal if the invitation offers that and it is possible."""
    if wants_portal and "portal" in parcel and store.is_backup(state):
        return "\nIt does not serve the portal, because it is also the backup, which must hold no secret in clear."
    if "link_secret" not in parcel or roster.is_first(state) or store.is_backup(state):
        return ""
    outcome, earlier = "", state.link
    if wants_portal and "portal" in parcel:
        offered = parcel | parcel["portal"] | {"kind": "gateway"}
        link_to_first_machine(state, invitation, offered)
        try:
            claim_portal(state, invitation, offered)
            shared = prepare_gateway(state)
        except Failure as error:
            state.link = earlier
            outcome = (f"\nIt does not serve the portal: {error}\nTo add the portal later, run `sudo kezek-setup "
                       "invite gateway` on the first machine.")
        else:
            return f"\n{join_as_gateway(state, offered, shared)}"
    if not paths.GATEWAY_CONFIG.exists():
        link_to_first_machine(state, invitation, parcel)
        with contextlib.suppress(Failure):  # The node works without this, and the upkeep repeats it.
            links.exchange(state)
    return outcome


def join_as_backup(state: State, parcel: ticket.Parcel) -> str:
    cluster.install_cluster_file(state, parcel["cluster_file"])
    install_key(state, paths.BACKUP_KEY, parcel, store.USER)
    rewind.set_mirror_aside(store.UNIT, paths.BACKUP_KEY)
    say("Copying the ledger and the encrypted secrets")
    state.save()
    system.attempt("systemctl", "reset-failed", store.VERIFY_UNIT)
    system.start_service(store.UNIT, restart=True)

    def ledger_size() -> int:
        return sum(path.stat().st_blocks for path in paths.BACKUP_LEDGER.glob("ledger/data.mdb"))

    size = -1
    while problem := links.exchange(state):
        if ledger_size() == size:
            raise Failure(f"{problem}\nThis machine must reach every node on port {node.CLIENT_PORT}. Correct the "
                          "cause, and run this command again")
        size = ledger_size()
    return ("This machine is now the town's backup. It receives each entry at once, and changes to the encrypted\n"
            "secrets within two minutes. Do not keep the recovery file here.")


def run(arguments: argparse.Namespace) -> int:
    invitation = ticket.Ticket.parse("".join(arguments.invitation))
    with locked() as state:
        state.require_finished()
        name = mailbox.name_of(invitation.secret)
        if name == state.used_invitation:
            say("This machine has already joined with this invitation. `sudo kezek-setup check` shows its state.")
            return 0
        may_add_node = not (node.has_data() and system.is_active(node.UNIT)) or paths.ACCEPTED_INVITATION.exists()
        issued = {guest.kind for guest in state.guests if guest.invitation == name}
        if issued and not ("node" in issued and may_add_node):
            raise Failure("this machine issued the invitation. Type the line on the other machine; it is still valid")
        state.save()  # The invitation is bound to this machine's ID.
        issuer = client.Client(invitation, state.machine_id)
        parcel = issuer.accept_invitation()
        if parcel["kind"] == "restore":
            raise Failure("this invitation is for a restore; use `sudo kezek-setup restore INVITATION`")
        if arguments.standby and not parcel.get("is_standby"):
            raise Failure("this invitation is not for a standby; get one with `sudo kezek-setup invite standby`")
        cluster.refuse_other_cluster(state, cluster.id_in(parcel["cluster_file"]))
        if parcel["kind"] == "node":
            outcome = join_as_node(state, parcel, arguments)
            outcome += link_node(state, invitation, parcel, wants_portal=not arguments.no_portal)
        else:
            link_to_first_machine(state, invitation, parcel)
            outcome = (join_as_gateway(state, parcel, prepare_gateway(state)) if parcel["kind"] == "gateway" else
                       join_as_backup(state, parcel))
        paths.RETIRED.unlink(missing_ok=True)
        issuer.report(files.read_options(paths.NODE_CONFIG)["id"] if parcel["kind"] == "node" else "")
        state.used_invitation = name
        state.save()
        paths.ACCEPTED_INVITATION.unlink()
        alerts.send_test(state)
        say(f"\n{outcome}")
    return 0
