# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup upkeep`, which kezek-upkeep.timer runs each minute on every machine of a town.

The first machine raises the alert about a backup, because only another machine can notice one that is down. A backup
raises it itself only while no first machine watches it. The first machine also raises the alerts about witnesses.
"""
import argparse

from kezek_setup.backup import links, store
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import alerts, guests, witnesses

SUMMARY = "Copy the secrets, watch backup and witnesses, and end invitations."
USAGE = ""
DESCRIPTION = "kezek-upkeep.timer runs this command each minute. Run it yourself only if you do not want to wait."


def add_options(parser: argparse.ArgumentParser) -> None:
    """The command has no options."""


def serve_guests(state: State) -> dict[str, str]:
    """Returns the problems of the backups that this machine watches."""
    problems = {}
    try:
        guests.settle(state)
    except (Failure, OSError) as error:
        say(f"cannot update the invitations: {error}")
    for guest in state.guests:
        problem = ""
        try:
            if guest.link_secret:
                links.offer(state, guest)
        except (Failure, OSError) as error:
            problem = f"this machine cannot provide its files to the {guest.kind}: {error}"
        if guest.kind == "backup" and guest.machine_id and (problem := problem or links.problem_of(guest)):
            problems[guest.machine_id] = problem
    return problems


def follow_first_machine(state: State) -> dict[str, str]:
    """Returns this machine's problem as a backup, unless the first machine has been told about it."""
    is_backup = store.is_backup(state)
    problem = ""
    try:
        store.prune(keep_newest=is_backup)
        if state.link:
            links.exchange(state)
        elif is_backup:
            problem = store.mirror_problem()
    except (Failure, OSError) as error:
        problem = f"this machine gets no data from the town's first machine: {error}" if state.link else str(error)
    return {"this machine": problem} if problem and is_backup else {}


def run(arguments: argparse.Namespace) -> int:
    with locked() as state:
        causes = serve_guests(state) | follow_first_machine(state)
        backups = {name: alerts.Problem(alerts.BACKUP, cause) for name, cause in causes.items()}
        alerts.update(state, {**backups, **({} if state.link else witnesses.problems())})
    return 0
