# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup check`, and the one list of checks, which the upkeep runs too.

The checks go by the services and their configuration, so they also work on machines that were set up by hand.
"""
import argparse
import functools
from collections.abc import Callable
from pathlib import Path

from kezek_setup.base import paths, tasks
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.checks import finding, survey
from kezek_setup.checks.backup import check_backup
from kezek_setup.checks.certificate import check_certificate
from kezek_setup.checks.channels import check_alerts, check_channels, check_mail
from kezek_setup.checks.finding import Finding, Problem
from kezek_setup.checks.machines import check_machines, check_portals, check_upkeep
from kezek_setup.checks.nodes import check_clocks, check_quorum
from kezek_setup.checks.outbound import check_outbound
from kezek_setup.checks.services import check_disks, check_services
from kezek_setup.checks.settings import (check_deadlines, check_holidays, check_keys, check_lists, check_reads,
                                         check_witnesses)
from kezek_setup.checks.survey import Machine
from kezek_setup.checks.versions import check_versions
from kezek_setup.parts import cluster, portal, recovery

SUMMARY = "Check each part of the town, and say how to fix what is wrong."
USAGE = "[--key FILE]"
DESCRIPTION = """\
Checks this machine and the cluster, and changes nothing. It exits with 1 if anything needs fixing.
The town's first machine knows the most; run it on the other machines for their own services."""

TIMEOUT_S = 45

CHECKS: dict[str, Callable[[Machine], Finding]] = {
    "machines": check_machines, "services": check_services, "quorum": check_quorum, "portals": check_portals,
    "clocks": check_clocks, "disks": check_disks, "certificate": check_certificate, "keys": check_keys,
    "mail": check_mail, "channels": check_channels, "backup": check_backup, "witnesses": check_witnesses,
    "holidays": check_holidays, "deadlines": check_deadlines, "reads": check_reads, "alerts": check_alerts,
    "upkeep": check_upkeep, "outbound": check_outbound, "versions": check_versions, "lists": check_lists,
}


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--key", metavar="FILE", type=Path, help="Key with which to read the cluster (default: one of "
                                                                 "this machine's, or ~/.config/kezek/key).")


def run_check(name: str, machine: Machine) -> Finding:
    if name in machine.failures:
        raise Failure(machine.failures[name])
    if "upkeep" in machine.failures and name not in ("services", "disks", "certificate", "alerts"):
        return finding.unknown(f"cannot be checked without {paths.STATE}")
    if (machine.is_replaced and name not in ("machines", "keys")) \
            or (machine.retirement and name not in ("machines", "services", "disks", "keys")):
        return finding.unknown("not checked on a retired machine")
    return CHECKS[name](machine)


def failure_of(name: str, error: Failure) -> Finding:
    causes = [finding.NO_WRITES, finding.disk_failed(), finding.service_failed(portal.GATEWAY)]
    return finding.blocked(Problem(finding.here(f'the check "{name}" fails'), f"cannot be checked: {error}",
                                   causes=causes))


def run_checks(machine: Machine) -> dict[str, Finding]:
    """Runs all checks at once, each in a process of its own."""
    running = {name: tasks.Task(name, functools.partial(run_check, name, machine), TIMEOUT_S) for name in CHECKS}
    findings = {}
    for name, task in running.items():
        try:
            findings[name] = task.result()
        except Failure as error:
            findings[name] = failure_of(name, error)
    return findings


def run(arguments: argparse.Namespace) -> int:
    try:
        cluster.local_target()
    except Failure:  # This machine is not part of a town, perhaps because its restore was refused.
        for path in recovery.left_behind(State()):
            say(f"The recovery file is still on this machine: {path}")
        raise
    with survey.take(arguments.key) as machine:
        findings = run_checks(machine)
    for name, found in findings.items():
        say(f"{found.status:4} {name:12} {finding.one_line(found.text)}")
        for line in found.advice:
            say(f"{'':20}{line}")
    return 1 if any(found.status == "FIX" for found in findings.values()) else 0
