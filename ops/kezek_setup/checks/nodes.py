# SPDX-License-Identifier: Apache-2.0
"""Checks the cluster's quorum, each of its nodes, and their clocks."""
import re
import time

from kezek_setup.base import files, network, paths, system
from kezek_setup.base.system import Failure
from kezek_setup.checks.finding import (CHORE_GRACE_S, NO_WRITES, UNREACHABLE, Finding, Problem, blocked, disk_failed,
                                        follow, here, machine_lost, node_failed, verdict)
from kezek_setup.checks.survey import Machine
from kezek_setup.parts import cluster, node, roster

CLOCK_DIFFERENCE_MAX_MS = 5000


def own_node(option: str) -> str:
    return files.read_options(paths.NODE_CONFIG).get(option, "")


def no_writes(machine: Machine, text: str, last_advice: str) -> Problem:
    hosts, lost = roster.node_hosts(), {peer.node_id: peer.address for peer in machine.others if peer.is_lost}
    advice = [f"If {host} is running, there: sudo kezek-setup check"
              for node_id, host in hosts.items() if node_id not in lost and str(node_id) != own_node("id")]
    # The failure of the only node needs no second alert.
    causes = [subject for node_id, host in hosts.items() if len(hosts) == 1
              for subject in (node_failed(node_id), machine_lost(lost.get(node_id, host)))]
    return Problem(NO_WRITES, text, [*advice, last_advice], is_shared=True, causes=causes)


def outdated_cluster_file(machine: Machine) -> Finding:
    advice = [f"After `kezek snapshot restore`, {follow('Reconnect the clients after a restore')}"]
    if machine.state.link:
        advice.append("After `kezek-setup restore`, this machine needs a new invitation from the first one instead.")
    if paths.CLUSTER_FILE.exists() and own_node("cluster-id") == cluster.id_in(paths.CLUSTER_FILE.read_text()):
        advice.insert(0, "The node here belongs to the former cluster. Unless you restore it too, stop it for good: "
                         f"sudo systemctl disable --now {node.UNIT}")
    subject = here("the cluster file is outdated")
    return blocked(Problem(subject, f"{paths.CLUSTER_FILE} is outdated, because these nodes respond as a restored or "
                           f"new cluster: {', '.join(machine.restored)}", advice),
                   Problem(NO_WRITES, "nothing can be written from this machine", causes=[subject]))


def replacement(machine: Machine, address: str, node_id: int, duty: str = roster.NODE) -> list[str]:
    """Returns how to replace a lost machine. For a node, the cluster must have a quorum."""
    if node_id and not any((row["id"], row["role"]) == (node_id, "standby")
                           for row in machine.cluster.rows("member", "list")):
        command = f"sudo kezek-setup invite node --replaces {node_id}"
    else:
        command = f"sudo kezek-setup retire {address} && sudo kezek-setup invite {'standby' if node_id else duty}"
    return ["If it is lost, replace it.", machine.on_first(command)]


def failure_of(machine: Machine, member: cluster.Row, text: str) -> Problem:
    lost = [machine_lost(peer.address) for peer in machine.others if peer.node_id == member["id"] and peer.is_lost]
    advice = [] if lost else [f"Its ports {node.CLIENT_PORT} and {node.PEER_PORT} must be open."]
    if not lost and str(member["id"]) != own_node("id"):
        advice.insert(0, f"If {network.host_of(member['peer'])} is running, there: sudo kezek-setup check")
    advice += replacement(machine, network.host_of(member["client"]), member["id"])
    return Problem(node_failed(member["id"]), text, advice, is_shared=True, causes=lost)


def check_quorum(machine: Machine) -> Finding:
    if machine.restored:
        return outdated_cluster_file(machine)
    if machine.responding and machine.client is None:
        return blocked(Problem(here("the cluster accepts no key"), cluster.NO_KEY,
                               [machine.on_first("sudo kezek-setup keys"),
                                "If this machine has left the town, erase it: sudo kezek-setup retire"],
                               causes=[disk_failed()]))
    if not machine.has_quorum:
        recovery = (follow("When two of three nodes are lost") if machine.responding
                    else follow("Restore a town", "backup-and-recovery.md"))
        return blocked(no_writes(machine, "the cluster has no quorum, so nothing can be written; nodes that respond: "
                                 f"{', '.join(machine.responding) or 'none'}",
                                 f"If the nodes that do not respond are lost, {recovery}"))
    members = machine.cluster.rows("member", "list")
    health = machine.cluster.rows_despite_failure("endpoint", "health")
    if not health:
        raise Failure("no node reports its health")
    troubles = {row["endpoint"]: row["trouble"] for row in health if not row["healthy"]}
    if len(troubles) == len(health):
        return blocked(no_writes(machine, "; ".join(f"{endpoint}: {why}" for endpoint, why in troubles.items()),
                                 f"See {paths.MANUAL.parent}/reference/alerts.md#critical-alerts"))
    problems = [failure_of(machine, row, f"node {row['id']} at {row['client']}: {troubles[row['client']]}"
                           if row["connected"] else f"node {row['id']} at {row['peer']} is not connected")
                for row in members if not row["connected"] or row["client"] in troubles]
    voter_count = sum(row["role"] == "voter" for row in members)
    if voter_count == 2:
        problems.append(Problem("the cluster has only two voters", node.describe_tolerance(voter_count),
                                [machine.on_first("sudo kezek-setup invite node")], CHORE_GRACE_S, is_shared=True))
    return verdict(problems, node.describe_tolerance(voter_count))


def time_service_advice() -> list[str]:
    """Advises an installation only if this machine has no time service, because apt would remove another one.

    `timedatectl` does not know all of Debian's time services. Each has a unit with the name of its package.
    """
    listed = system.run("dpkg-query", "--show", "--showformat=${Package} ${db:Status-Status} ${Provides}\n")
    service = re.search(r"^(\S+) installed .*\btime-daemon\b", listed, re.MULTILINE)
    return [f"Here, the time service must reach its servers, and be running: sudo systemctl enable --now {service[1]}"
            if service else "This machine has no time service. Here: sudo apt install systemd-timesyncd",
            "`sudo kezek-setup check` on each other machine names the command for that one."]


def check_clocks(machine: Machine) -> Finding:
    if machine.client is None:
        return UNREACHABLE
    earliest_ms = time.time() * 1000
    clocks = machine.cluster.rows_despite_failure("clock", "show")
    latest_ms = time.time() * 1000
    members = [row for shown in clocks for row in shown["members"] if row["clock"] is not None]
    if not members:
        raise Failure("no node reports its clock")
    subject = "the clocks disagree"
    times = [row["clock"] for row in members]
    if clocks[0]["trouble"] and any("unconfirmed_ms" in row for row in members) \
            and max(times) - min(times) <= CLOCK_DIFFERENCE_MAX_MS:
        return blocked(Problem("the nodes' time is not confirmed", clocks[0]["trouble"],
                               [f"The nodes' clocks show {system.format_time(times[0] / 1000)}. If that is wrong, "
                                "correct them and their time server at once."],
                               is_shared=True))
    if clocks[0]["trouble"]:
        return blocked(Problem(subject, clocks[0]["trouble"],
                               [*time_service_advice(), f"Then: {cluster.typed_command()} clock show"],
                               is_shared=True, causes=[NO_WRITES]))
    for row in members:
        if (difference_ms := max(earliest_ms - row["clock"], row["clock"] - latest_ms)) > CLOCK_DIFFERENCE_MAX_MS:
            return blocked(Problem(subject, f"the clocks of node {row['id']} and this machine differ by "
                                   f"{difference_ms / 1000:.0f} s", time_service_advice(), is_shared=True))
    if drifting := [str(row["id"]) for row in members if not row["synchronized"]]:
        return verdict([Problem("a clock is not synchronized", "not synchronized with a time server: node "
                                f"{', '.join(drifting)}", time_service_advice(), CHORE_GRACE_S, is_shared=True)])
    return Finding("ok", "the nodes' clocks are synchronized")
