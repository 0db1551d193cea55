# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup upkeep`, which kezek-upkeep.timer runs each minute on every machine of a town.

The first machine raises the alert about a backup, because only another machine can notice one that is down. A backup
raises it itself only while no first machine watches it. The first machine also raises the alerts about witnesses.
"""
import argparse

from kezek_setup.backup import links, rounds, store
from kezek_setup.base.state import State, locked
from kezek_setup.parts import alerts, witnesses

SUMMARY = "Copy the secrets, watch backup and witnesses, and end invitations."
USAGE = ""
DESCRIPTION = "kezek-upkeep.timer runs this command each minute. Run it yourself only if you do not want to wait."


def add_options(parser: argparse.ArgumentParser) -> None:
    """The command has no options."""


def backup_problems(state: State, failed: dict[str, str]) -> dict[str, str]:
    problems = {guest.machine_id: failed.get("mailboxes") or links.problem_of(guest)
                for guest in links.linked_guests(state) if guest.kind == "backup"}
    if store.is_backup(state) and not state.link:
        problems["this machine"] = store.mirror_problem()
    elif store.is_backup(state) and "gets no data" in failed.get("link", ""):
        problems["this machine"] = failed["link"]
    return {name: problem for name, problem in problems.items() if problem}


def run(arguments: argparse.Namespace) -> int:
    with locked() as state:
        causes = backup_problems(state, rounds.run(state))
        backups = {name: alerts.Problem(alerts.BACKUP, cause) for name, cause in causes.items()}
        alerts.update(state, {**backups, **({} if state.link else witnesses.problems())})
    return 0
