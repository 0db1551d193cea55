# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup move`: follows a change of this machine's or other machines' addresses."""
import argparse
import contextlib
import ipaddress
import json
import re

from kezek_setup.backup import rounds
from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.checks import peers
from kezek_setup.commands import consent, questions
from kezek_setup.parts import addresses, cluster, node, portal, roster
from kezek_setup.parts.addresses import Moves

SUMMARY = "Follow a change of machines' IP addresses."
USAGE = "[OLD=NEW…] [--yes]"
DESCRIPTION = """\
Run it on a node or the first machine once its network has the new address. It prints the line for
any other machine that must be told. If several machines have moved, name all of them, and type that
line on each machine of the town. Further gateways and the backup can move without it."""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("moves", nargs="*", metavar="OLD=NEW",
                        help="Old and new address of a machine (default: this machine's, detected).")
    consent.add_option(parser)


def parse_host(text: str) -> str:
    with contextlib.suppress(ValueError):
        address = ipaddress.ip_address(text.strip("[]"))
        return "" if address.is_unspecified or address.is_multicast or "%" in text else str(address)
    return text.lower() if re.fullmatch(rf"(?![0-9.]+$){questions.HOST_NAME}", text.lower()) else ""


def parse(words: list[str]) -> Moves:
    moves = {}
    for word in words:
        old, new = map(parse_host, word.partition("=")[::2])
        if not old or not new or network.is_loopback(new):
            raise questions.Invalid("a move must be two network addresses without ports, such as 10.0.0.2=10.0.1.2, "
                                    f'not "{word}"')
        moves[old] = new
    if len(moves) != len(words) or moves.keys() & moves.values():
        raise questions.Invalid("each old address may appear only once. To exchange two, use a third in between")
    return moves


def detect(state: State) -> Moves:
    old = node.own_host() or (state.address if roster.is_first(state) else "")
    if not network.is_foreign_address(old):
        return {}
    try:
        return {old: network.own_address(None)}
    except Failure as error:
        raise Failure(f"this machine no longer has the address {old}, and has no single other one. Choose one from "
                      f"`ip address`, and run `sudo kezek-setup move {old}=NEW`") from error


def validate(state: State, moves: Moves) -> Moves:
    """Returns the moves that this machine has not followed yet. Fails if one of them cannot be right."""
    nodes = set(roster.node_hosts().values())
    fixed = (nodes | {node.own_host(), state.address, network.host_of(state.link.get("address", ""))}) - {""}
    fixed |= {*addresses.pending(), *addresses.pending().values()}
    known = fixed | {machine.address for machine in roster.load(state).machines}
    for old, new in moves.items():
        if not {old, new} & known:
            raise Failure(f"{old} is not an address of this town, which has {', '.join(sorted(known))}")
        if old in nodes and new in {moves.get(other, other) for other in nodes - {old}}:
            raise Failure(f"{new} is the address of another node")
        if old == node.own_host() and network.is_foreign_address(new):
            raise Failure(f"this machine does not have the address {new}; configure its network first")
        if not peers.responds(new, node.CLIENT_PORT) and old in nodes:
            raise Failure(f"no machine responds at {new}. Check the address, and allow port {node.CLIENT_PORT} there")
    return {old: new for old, new in moves.items() if old in fixed}


def announce(moves: Moves, is_confirmed: bool) -> None:
    """Asks only if a node that works would be restarted."""
    consequences = [f"The machine at {old} is reached at {new} from now on." for old, new in moves.items()]
    if node.own_host() in moves and not network.is_foreign_address(node.own_host()) and node.is_ready():
        consent.require([*consequences, "This machine's node restarts, and is missing until the ledger has its new "
                         "address. Unless the other voters have a quorum, nobody can apply meanwhile."], is_confirmed)
    else:
        consent.announce(consequences)


def wait_for_node() -> None:
    peer = files.read_options(paths.NODE_CONFIG).get("peer", "")
    if peer and not system.wait_until(
            lambda: network.accepts_connections(network.host_of(peer), int(peer.rpartition(":")[2])),
            node.READY_TIMEOUT_S):
        raise Failure(f"the node does not listen at {peer}:{system.service_log(node.UNIT)}\nCorrect the cause, and run "
                      "this command again")


def advise(state: State, moves: Moves, awaited: str) -> None:
    nodes = {moves.get(host, host) for host in roster.node_hosts().values()}
    is_alone = len(roster.load(state).machines) == 1
    is_learned = nodes > set(moves.values())  # An unmoved node tells the other machines.
    say(f"This machine is prepared, and finishes the move by itself. So far, {awaited}." if awaited else
        "This machine and the ledger have the new addresses.")
    if awaited or not (is_learned or is_alone or state.link):
        place = "the first machine and each moved one" if len(moves) == 1 and len(nodes) > 2 else "each other machine"
        say(f"\nUnless you have already, type this line on {place}:\n\n  {addresses.command_line(moves)}\n")
    if paths.GATEWAY_CONFIG.exists() and any(map(network.is_own, moves.values())):
        say("If the portal's public address has changed too, correct its DNS records or your proxy.")
    if not is_learned and not awaited and not state.link:
        say(f"Auditors and partners that connect to the nodes need the new {paths.CLUSTER_FILE}.")


def run(arguments: argparse.Namespace) -> int:
    given = parse(arguments.moves)
    cluster.local_target()
    earlier = State.load()
    earlier.require_finished()
    if not paths.CLUSTER_FILE.exists() or not (earlier.cluster_ids or earlier.guests):
        raise Failure("kezek-setup did not set up this machine; see "
                      f"{paths.MANUAL}/membership.md#change-a-nodes-address")
    moves = validate(earlier, given or detect(earlier))
    # An unfinished move is kept, and follows its machine if that has moved again.
    moves = {old: moves.get(new, new) for old, new in addresses.pending().items() if moves.get(new) != old} | moves
    if not moves:
        say("This machine already uses the current addresses." if given else
            "This machine needs no change. If another one has moved, give its addresses as OLD=NEW.")
        return 0
    announce(moves, arguments.yes)
    with locked() as state:
        if not addresses.pending():  # Released versions left this mark after they had started the node.
            state.unapplied = [name for name in state.unapplied if name != str(paths.NODE_CONFIG)]
        state.save()
        files.write(paths.MOVES, json.dumps(moves).encode())
        addresses.configure(state, moves)
        wait_for_node()
        try:
            addresses.finish(state)
        except addresses.Waiting as error:
            advise(state, moves, str(error))
            return 0
        if paths.NODE_CONFIG.exists():
            node.start()
        if paths.GATEWAY_CONFIG.exists():
            portal.start(state)
        rounds.run_and_report(state)
        advise(state, moves, "")
    return 0
