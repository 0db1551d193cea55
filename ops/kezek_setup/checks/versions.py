# SPDX-License-Identifier: Apache-2.0
"""Checks which version each machine and node runs, and whether a restart is pending."""
from kezek_setup.backup import links
from kezek_setup.base import files, paths
from kezek_setup.checks.finding import CHORE_GRACE_S, Finding, Problem, here, verdict
from kezek_setup.checks.survey import Machine
from kezek_setup.parts import facts, roster, versions

COMMAND = "sudo kezek-setup upgrade"
UNKNOWN = "no version reported"


def describe(found: facts.Facts) -> str:
    text = found.get("version", UNKNOWN)
    if found.get("node", text) != text:
        text += f", but the node still runs {found['node']}"
    return text + (f", with a pending restart of {found['restart']}" if found.get("restart") else "")


def facts_by_name(machine: Machine, known: dict[str, facts.Facts]) -> dict[str, facts.Facts]:
    """Lists every machine and node. A silent machine's last report says nothing about what runs there now."""
    own_node = files.read_options(paths.NODE_CONFIG).get("id", "")
    listed = [("this machine", own_node, known[machine.state.machine_id])]
    listed += [(peer.address, str(peer.node_id or ""),
                {} if peer.is_lost or peer.is_silent else known.get(peer.machine_id, {})) for peer in machine.others]
    named = {node_id for _, node_id, _ in listed}
    listed += [(host, str(node_id), {}) for node_id, host in roster.node_hosts().items() if str(node_id) not in named]
    return {f"{host} (node {node_id})" if node_id else host: found if facts.is_recent(found) else {}
            for host, node_id, found in listed}


def check_versions(machine: Machine) -> Finding:
    known = links.town_facts(machine.state)
    if "version" not in known[machine.state.machine_id]:
        return Finding("-", "Kezek was not installed from a package")
    by_name = facts_by_name(machine, known)
    groups: dict[str, list[str]] = {}
    for name, found in by_name.items():
        groups.setdefault(describe(found), []).append(name)
    summary = "; ".join(f"{', '.join(names)}: {text}" for text, names in groups.items())

    problems = []
    if pending := versions.pending_restarts():
        reasons = "; ".join(f"{unit} needs a restart, because {reason}" for unit, reason in pending.items())
        problems.append(Problem(here("a restart is pending"), reasons, [COMMAND], CHORE_GRACE_S))
    # Only the first machine has the latest reports.
    running = {found.get(name, found.get("version")) for found in by_name.values() if found
               for name in ("version", "node")}
    if len(running) > 1 and machine.others and not machine.state.link:
        return verdict([*problems, Problem("the town's machines run different versions", summary,
                                           [f"Finish the upgrade on each machine: {paths.MANUAL}/upgrade.md"],
                                           CHORE_GRACE_S)])
    if problems:
        problems[0].text += f"; {summary}"
        return verdict(problems)
    return Finding("ok" if len(groups) == 1 else "-", summary,
                   ["On a machine that reports no version: sudo kezek-setup check"] * (UNKNOWN in groups))
