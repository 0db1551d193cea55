# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup upkeep`, which kezek-upkeep.timer runs each minute on every machine of a town.

It does the machine's round of duties, runs the checks, and sends the alerts. Only child processes wait for the lock of
the state, a data directory or the network, so none of these can prevent an alert.
"""
import argparse
import contextlib
import fcntl
import time
from typing import IO

from kezek_setup.backup import rounds
from kezek_setup.base import files, paths, system, tasks
from kezek_setup.base.state import locked
from kezek_setup.base.system import Failure
from kezek_setup.checks import delivery, incidents, machines, peers, survey
from kezek_setup.checks.finding import Finding
from kezek_setup.commands import check

SUMMARY = "Copy the secrets, end invitations, run the checks and send alerts."
USAGE = ""
DESCRIPTION = "kezek-upkeep.timer runs this command each minute. Run it yourself only if you do not want to wait."

PATIENCE_S = 45
"""How long the alerts wait for the round, which then continues alone, and for another upkeep."""


def add_options(parser: argparse.ArgumentParser) -> None:
    """The command has no options."""


def do_round() -> dict[str, str]:
    """Returns the reason for each duty that failed."""
    def with_lock() -> dict[str, str]:
        with locked() as state:
            return rounds.run(state)

    try:
        return tasks.Task("round", with_lock, PATIENCE_S, may_continue=True).result()
    except tasks.Timeout:
        return {"all duties": f"they hang, or another kezek-setup holds {paths.LOCK}, which `sudo lslocks` shows"}
    except Failure as error:
        return {"all duties": str(error)}


def try_lock(file: IO[str]) -> bool:
    """Child processes do not inherit this kind of lock."""
    try:
        fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        return False
    return True


def write_metrics(findings: dict[str, Finding]) -> None:
    lines = ["# HELP kezek_upkeep_time_seconds Unix time at which the upkeep last finished.",
             "# TYPE kezek_upkeep_time_seconds gauge", f"kezek_upkeep_time_seconds {time.time():.0f}",
             "# HELP kezek_upkeep_check_failing 1 if this line of `kezek-setup check` says FIX, otherwise 0.",
             "# TYPE kezek_upkeep_check_failing gauge",
             *(f'kezek_upkeep_check_failing{{check="{name}"}} {found.status == "FIX":d}'
               for name, found in findings.items())]
    files.write(paths.UPKEEP_METRICS, "".join(f"{line}\n" for line in lines).encode(), 0o644)


def run(arguments: argparse.Namespace) -> int:
    failures = do_round()
    with paths.ALERTS_LOCK.open("w") as lock:
        system.wait_until(lambda: try_lock(lock), PATIENCE_S)
        with contextlib.suppress(OSError):
            machines.record_round(failures)
        with survey.take(is_upkeep=True) as machine:
            findings = check.run_checks(machine)
        machine.route.remember()
        delivery.update(machine.route, incidents.Observation(findings, peers.current_statements(machine.others)),
                        peers.is_reporter(machine.others))
        write_metrics(findings)
    return 0
