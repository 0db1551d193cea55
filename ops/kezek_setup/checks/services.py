# SPDX-License-Identifier: Apache-2.0
"""Checks this machine's services by asking each of them, and its disks by writing to them."""
import functools
import os
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

from kezek_setup.backup import store
from kezek_setup.base import files, network, paths, system, tasks
from kezek_setup.base.system import Failure
from kezek_setup.checks import survey
from kezek_setup.checks.backup import STALLED
from kezek_setup.checks.finding import (NO_WRITES, SLOW_GRACE_S, Finding, Problem, advise_on_rollback, blocked,
                                        disk_failed, here, node_failed, service_failed, verdict)
from kezek_setup.checks.survey import Machine
from kezek_setup.parts import addresses, cluster, node, portal, roster, web

FREE_BYTES_MIN = 1 << 30
EXIT_MUST_BE_REPLACED = 3


def expected_units(machine: Machine) -> list[str]:
    configured = {node.UNIT: paths.NODE_CONFIG, portal.PSEUDONYMS: paths.GATEWAY_CONFIG,
                  portal.GATEWAY: paths.GATEWAY_CONFIG, portal.NOTIFIER: paths.NOTIFIER_CONFIG,
                  web.UNIT: paths.NGINX_SITE}
    return [unit for unit, path in configured.items() if path.exists()] + [store.UNIT] * store.is_backup(machine.state)


def failure_of(unit: str, text: str, advice: list[str], *causes: str) -> Problem:
    """Other machines notice a failed node or backup too, and use the same subject."""
    shared = {node.UNIT: node_failed(files.read_options(paths.NODE_CONFIG).get("id", "")), store.UNIT: STALLED}
    return Problem(shared.get(unit, service_failed(unit)), text, [*advice, f"sudo journalctl -e -u {unit}"],
                   is_shared=unit in shared, causes=[disk_failed(), *causes])


def unready(machine: Machine, unit: str, text: str, key_path: Path, role: str, *causes: str) -> Problem:
    """Returns the problem of a service that responds but cannot work, perhaps because its key was revoked."""
    if machine.responding and key_path.exists():
        with cluster.connect(key := cluster.Key.read(key_path)) as client:
            if client.refuses_key():
                # The first machine has forgotten a further gateway with its key, so the role alone is not enough.
                advice = ([machine.on_first("sudo kezek-setup invite gateway")] if machine.state.link else
                          [f"Unless that key has leaked: {cluster.typed_command()} actor add --role {role} "
                           f"--key-hash {key.hash}"])
                return failure_of(unit, f"the key of {unit} has no role", advice)
    return failure_of(unit, text, advise_on_rollback(text), NO_WRITES, *causes)


def hung(unit: str) -> Problem:
    return failure_of(unit, f"{unit} is running, but does not respond", [f"sudo systemctl restart {unit}"])


def advise_start(machine: Machine, unit: str) -> list[str]:
    advice = [f"sudo systemctl enable --now {unit}"]
    if unit != node.UNIT or not machine.state.cluster_ids:
        return advice
    if machine.has_left:
        return ["The node is no longer a member.", machine.on_first("sudo kezek-setup invite node"),
                f"Or go on without it: sudo rm {paths.NODE_CONFIG}"]
    if (paths.NODE_DATA / "ledger/data.mdb").exists() and EXIT_MUST_BE_REPLACED != int(
            system.run("systemctl", "show", "--value", "--property", "ExecMainStatus", unit)):
        return advice
    return [f"If the files of {paths.NODE_DATA} can be put back: {advice[0]}",
            "Otherwise see the line `quorum`." if len(roster.node_hosts()) > 1 else
            "Otherwise, on the backup machine: sudo kezek-setup invite restore"]


def ask_node() -> Iterator[Problem]:
    if address := files.read_options(paths.NODE_CONFIG).get("admin"):
        status, text = network.get_status_page(address, "/readyz")
        causes = [NO_WRITES] if len(roster.node_hosts()) > 1 else []
        if status != 200:
            yield failure_of(node.UNIT, f"the node is not ready: {text}", [], *causes) if status else hung(node.UNIT)


def ask_portal(machine: Machine, running: list[str]) -> Iterator[Problem]:
    status, text = portal.status_page("/readyz")
    if status == 0:
        yield hung(portal.GATEWAY)
        return
    if status != 200:
        yield unready(machine, portal.GATEWAY, f"the gateway is not ready: {text}", paths.GATEWAY_KEY, "portal",
                      service_failed(portal.PSEUDONYMS))
    elif web.UNIT in running and not web.serves_portal(web.Site.installed(), "127.0.0.1"):
        yield failure_of(web.UNIT, "nginx does not pass requests to the gateway",
                         ["sudo nginx -t && sudo systemctl restart nginx"])
    if portal.NOTIFIER in running and (page := portal.status_page("/readyz?of=notifier"))[0] == 503:
        yield unready(machine, portal.NOTIFIER, f"the notifier cannot send: {page[1]}", paths.NOTIFIER_KEY, "auditor")
    if portal.metric("population_register_up") == 0:
        yield Problem("the population register does not answer", "the population register did not answer the last "
                      "check, so applications are accepted unchecked",
                      [f"sudo journalctl -u {portal.GATEWAY} --grep population_register"], SLOW_GRACE_S, is_shared=True)


def check_services(machine: Machine) -> Finding:
    if machine.state.unfinished:
        command = machine.state.unfinished.get("command", "restore")
        return blocked(Problem(here(f"a {command} has not finished"), f"a {command} has not finished",
                               [f"Run the same `sudo kezek-setup {command}` again."], SLOW_GRACE_S))
    if network.is_foreign_address(node.own_host()):
        return blocked(failure_of(node.UNIT, f"this machine no longer has the node's address, {node.own_host()}",
                                  ["If its new address is to stay: sudo kezek-setup move"]))
    units = expected_units(machine)
    running = [unit for unit in units if system.is_active(unit)]
    problems = [failure_of(unit, f"{unit} is not running:{system.service_log(unit)}",
                           advise_start(machine, unit)) for unit in units if unit not in running]
    if disabled := [unit for unit in running if not system.is_enabled(unit)]:
        problems.append(Problem(here("a service is not started at boot"), f"not started at boot: {', '.join(disabled)}",
                                [f"sudo systemctl enable {' '.join(disabled)}"]))
    if moves := addresses.pending():
        problems.append(Problem(here("a move has not finished"), "the ledger does not have the new addresses yet",
                                [f"Here, on the first machine and on each moved one: {addresses.command_line(moves)}",
                                 "To take a mistaken move back, type it with its two addresses exchanged."]))
    if node.UNIT in running:
        problems += ask_node()
    if portal.GATEWAY in running:
        problems += ask_portal(machine, running)
    return verdict(problems, f"{', '.join(units)} running",
                   is_complete=all(problem.subject != service_failed(portal.GATEWAY) for problem in problems))


def probe_disk(directory: Path) -> int | None:
    """Writes and syncs an unnamed file. Returns the free bytes, or None if the directory does not exist."""
    if not directory.exists():
        return None
    with tempfile.TemporaryFile(dir=directory, buffering=0) as file:
        file.write(bytes(4096))
        os.fdatasync(file.fileno())
    if (free := shutil.disk_usage(directory).free) == 0:  # Only root can use the file system's reserve.
        raise Failure("No space left on device")
    return free


def check_disks(machine: Machine) -> Finding:
    directories = [Path(files.read_options(paths.NODE_CONFIG).get("data", paths.NODE_DATA)), paths.GATEWAY_KEY.parent,
                   paths.NOTIFIER_KEY.parent, paths.PSEUDONYM_KEYS.parent, paths.BACKUP, paths.SETUP]
    probes = {path: tasks.Task(str(path), functools.partial(probe_disk, path), survey.DISK_TIMEOUT_S)
              for path in directories}
    advice = ["To free space: sudo apt clean && sudo journalctl --vacuum-size=100M",
              "Then enlarge the disk. Delete nothing in Kezek's directories."]
    sizes, failures = [], []
    for path, probe in probes.items():
        try:
            if (free := probe.result()) is not None:
                sizes.append((free, path))
        except Failure as error:
            failures.append(f"the disk of {path} does not answer" if isinstance(error, tasks.Timeout) else
                            f"cannot write to {path}: {error}")
    if failures:
        return blocked(Problem(disk_failed(), "; ".join(failures), ["For disk errors: sudo journalctl -k", *advice]))
    if not sizes:
        return Finding("-", "this machine has none of Kezek's directories")
    least, directory = min(sizes)
    text = f"{least / (1 << 30):.1f} GiB free for {directory}"
    return verdict([Problem(here("a disk is almost full"), f"only {text}", advice)] * (least < FREE_BYTES_MIN), text)
