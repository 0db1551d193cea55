# SPDX-License-Identifier: Apache-2.0
"""Carries a change of machines' addresses into this machine's configuration, and into the ledger.

The old address is usually gone, so a move is completed instead of undone. It is recorded first, and the upkeep
continues it until the ledger has the new addresses. The machines can therefore be told in any order.
"""
import json
import re

from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.parts import cluster, node, portal, roster

Moves = dict[str, str]
"""The new host for each old one."""


class Waiting(Failure):
    """The move needs only other machines, so the upkeep can finish it."""


def pending() -> Moves:
    return dict(json.loads(paths.MOVES.read_bytes())) if paths.MOVES.exists() else {}


def command_line(moves: Moves) -> str:
    return "sudo kezek-setup move " + " ".join(f"{old}={new}" for old, new in moves.items())


def substitute(text: str, moves: Moves) -> str:
    """Replaces the host in each HOST:PORT."""
    def moved(match: re.Match[str]) -> str:
        new = moves.get(match[1].strip("[]").lower())
        return network.endpoint(new, int(match[2])) if new else match[0]

    return re.sub(r"(\[[0-9a-fA-F:.]+\]|[\w.-]+):([0-9]+)\b", moved, text)


def node_configuration(text: str, moves: Moves, nodes: dict[int, str], has_quorum: bool) -> str:
    """Without a quorum to record their addresses, a node needs the list [cluster] to find the moved NODES."""
    text = re.sub(r"^(?!\W*admin\s*[=:]\s*(127\.|localhost|\[::1\])).+", lambda line: substitute(line[0], moves), text,
                  flags=re.MULTILINE)
    hosts = {node_id: network.host_of(client) for node_id, client in nodes.items()}
    moved = {node_id for node_id, host in hosts.items() if host in {*moves, *moves.values()}}
    own = files.parse_options(text)
    if (has_quorum and int(own["id"]) not in moved) or moved <= {int(own["id"])}:
        return text
    port = int(own["peer"].rpartition(":")[2])
    peers = {node_id: network.endpoint(moves.get(host, host), port) for node_id, host in hosts.items()}
    listed = {name: peer for _, name, peer in files.parse_settings(text) if name.isdigit()}
    peers |= {int(node_id): peer for node_id, peer in listed.items()
              if network.host_of(peer.partition("#")[0]) == network.host_of(peers.get(int(node_id), ""))}
    text = files.change_options(text, dict.fromkeys(["join", "cluster", *listed]))
    text = re.sub(r"^[ \t]*\[cluster\].*\n", "", text, flags=re.MULTILINE)
    return text + "[cluster]\n" + "".join(f"{node_id} = {peer}\n" for node_id, peer in sorted(peers.items()))


def configure(state: State, moves: Moves) -> None:
    state.address = moves.get(state.address, state.address)
    if state.answers.get("address") in moves:
        state.answers["address"] = moves[state.answers["address"]]
    if state.link:
        state.link["address"] = substitute(state.link["address"], moves)
    state.save()
    if paths.NODE_CONFIG.exists():
        current = paths.NODE_CONFIG.read_text()
        if (wanted := node_configuration(current, moves, cluster.listed_nodes(), node.is_ready())) != current:
            state.edit(paths.NODE_CONFIG, wanted.encode())
        with state.applying(paths.NODE_CONFIG) as has_changed:
            if has_changed:
                system.run("systemctl", "restart", "--no-block", node.UNIT)


def record(client: cluster.Cluster, moves: Moves) -> list[str]:
    """Records each node that runs at its new address, if the key may. Returns what remains to be done."""
    remaining = []
    for row in client.rows("member", "list"):
        peer, address = substitute(row["peer"], moves), substitute(row["client"], moves)
        if (peer, address) == (row["peer"], row["client"]):
            continue
        if not network.accepts_connections(network.host_of(peer), int(peer.rpartition(":")[2])):
            remaining.append(f"node {row['id']} does not answer at {peer}")
            continue
        result = system.attempt(*client.command, "member", "update", f"{row['id']}={peer}", "--client", address)
        if result.returncode == cluster.EXIT_NOT_ALLOWED:
            remaining.append(f"the first machine has not recorded the address of node {row['id']}")
        elif result.returncode != 0:
            remaining.append(f"the address of node {row['id']} was not recorded:{system.complaint(result)}")
    return remaining


def finish(state: State) -> None:
    """Continues the pending move, and fails with the reason if it is not complete yet."""
    if not (moves := pending()):
        return
    configure(state, moves)
    nodes = substitute(paths.CLUSTER_FILE.read_text(), moves)
    failure = Failure("the cluster refuses this machine's key, so the move cannot finish. Follow the advice of "
                      "`sudo kezek-setup check` on the keys, or retire this machine and let it join again")
    for path in cluster.reading_keys(None):
        with cluster.connect(cluster.Key.read(path), cluster_file=nodes, is_fixed=True) as client:
            exit_code = system.attempt(*client.command, "member", "list", "--timeout", "5").returncode
            if exit_code == cluster.EXIT_NOT_ALLOWED:
                continue
            if exit_code != 0:
                raise Waiting("the nodes have no quorum at their new addresses")
            if not (remaining := record(client, moves)):
                files.write(paths.CLUSTER_FILE, client.describe().encode(), 0o644)
                break
            if path == paths.MACHINE_KEY or not roster.is_first(state):  # The first machine cannot wait for itself.
                failure = Waiting("; ".join(remaining))
    else:
        raise failure
    if set(map(network.host_of, cluster.listed_nodes().values())) <= set(moves.values()):
        # The mirrors know no node that could tell them the new addresses.
        system.run("systemctl", "try-restart", portal.NOTIFIER, portal.GATEWAY, "kezek-backup")
    files.remove(paths.MOVES)
