# SPDX-License-Identifier: Apache-2.0
"""What is installed on this machine, what is running, and which services therefore need a restart."""
import contextlib
import datetime
import json
import re
import time
from pathlib import Path

from kezek_setup.base import files, network, paths, system
from kezek_setup.base.system import Failure
from kezek_setup.parts import facts, node, package, portal, quorum

BACKUP = "kezek-backup"
NEW_PROGRAM, NEW_LIBRARY = "its program was replaced", "a library was updated"


def configurations() -> dict[str, Path | None]:
    """Returns the services in the order of their restarts, each with the file that it reads only at its start."""
    return {portal.PSEUDONYMS: None, portal.NOTIFIER: paths.NOTIFIER_CONFIG, portal.GATEWAY: paths.GATEWAY_CONFIG,
            BACKUP: None, node.UNIT: paths.NODE_CONFIG}


def processes() -> dict[str, tuple[int, float]]:
    """Returns the process ID and the start time of each service that is running."""
    shown = system.run("systemctl", "show", "--timestamp=us+utc", "--property=Id,MainPID,ExecMainStartTimestamp",
                       *configurations())
    found = {}
    for block in shown.split("\n\n"):
        unit = dict(re.findall(r"^(\w+)=(.*)$", block, re.MULTILINE))
        if process_id := int(unit.get("MainPID", 0)):
            _, day, hour, _ = unit["ExecMainStartTimestamp"].split()
            started = datetime.datetime.fromisoformat(f"{day}T{hour}Z").timestamp()
            found[unit["Id"].removesuffix(".service")] = process_id, started
    return found


def reason_to_restart(process_id: int, started: float, configuration: Path | None) -> str:
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        if Path(f"/proc/{process_id}/exe").readlink().name.endswith(" (deleted)"):
            return NEW_PROGRAM
        if re.search(rb"\.so[^/\s]* \(deleted\)$", Path(f"/proc/{process_id}/maps").read_bytes(), re.MULTILINE):
            return NEW_LIBRARY
        if configuration is not None and started < configuration.stat().st_ctime <= time.time():
            return f"{configuration} was changed"
    return ""


def running_services() -> dict[str, str]:
    """Returns each running service with the reason why it needs a restart, which is empty if it needs none."""
    return {unit: reason_to_restart(*process, configurations()[unit]) for unit, process in processes().items()}


def pending_restarts() -> dict[str, str]:
    return {unit: reason for unit, reason in running_services().items() if reason}


def replaced_node_version() -> str:
    address = files.read_options(paths.NODE_CONFIG).get("admin")
    text = network.get_status_page(address, "/metrics")[1] if address else ""
    found = re.search(r'^kezek_node_info\{.*version="([0-9A-Za-z.+~-]{1,80})"', text, re.MULTILINE)
    return found[1] if found else "another version"


def measure() -> facts.Facts:
    """Returns the facts about versions, or none if Kezek was not installed from a package.

    version   the installed package
    rules     the newest rules that all running programs support, or 0 if one of them is not from that package
    node      the running node's version, if there is one
    restart   the services that need a restart
    """
    try:
        installed, running = package.installed(), running_services()
    except Failure:
        return {}
    found = {"version": installed.version, "rules": "0" if NEW_PROGRAM in running.values() else str(installed.rules),
             "restart": ", ".join(unit for unit, reason in running.items() if reason)}
    if node.UNIT in running:
        found["node"] = replaced_node_version() if running[node.UNIT] == NEW_PROGRAM else installed.version
    return found


def node_problem() -> str:
    """Returns why this machine's node is not ready, or an empty string. The node need not have an admin port."""
    status = system.run("systemctl", "show", "--property=StatusText", "--value", node.UNIT).strip()
    if not system.is_active(node.UNIT):
        return "it is not running"
    return "" if status.startswith("ready: ") else status or "it is starting"


def rules_of_ledger(directory: Path) -> int:
    rules = 0
    with system.start("kezek-audit", "export", "--data", directory, user=directory.owner()) as export:
        for line in export.stdout or ():
            if b'"version"' in line and (entry := json.loads(line))["type"] == "version":
                rules = max(rules, entry["rules"])
        complaint = export.communicate()[1].decode(errors="replace")
    if export.returncode != 0:
        raise Failure(f"cannot read the version of the rules from {directory}:{system.last_lines(complaint)}")
    return rules


def rules_in_force() -> int:
    """Without a ready node, this reads the machine's ledgers, because a failed start is the reason for a downgrade."""
    if (rules := quorum.node_metrics().get("kezek_rules_version")) and not node_problem():
        return rules
    named = [files.read_options(path).get("data") for path in configurations().values() if path]
    directories = [*(Path(name) for name in named if name), paths.BACKUP_LEDGER]
    return max((rules_of_ledger(path) for path in directories if (path / "ledger").exists()), default=0)
