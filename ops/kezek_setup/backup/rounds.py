# SPDX-License-Identifier: Apache-2.0
"""The work that keeps a machine in step with the rest of its town. The upkeep does one round of it each minute."""
from collections.abc import Callable

from kezek_setup.backup import links, rehearsal_record, store
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import addresses, cluster, guests, holidays, succession, web

STEPS: dict[str, Callable[[State], None]] = {
    "move": addresses.finish,
    "cluster file": cluster.refresh_cluster_file,
    "retirement": succession.retire_if_replaced,
    "invitations": guests.settle,
    "mailboxes": links.serve,
    "archives": lambda state: store.prune(keep_newest=store.is_backup(state)),
    "rehearsal": rehearsal_record.begin,
    "link": links.follow,
    "portal": web.maintain,
    "holidays": holidays.maintain,
}


def run(state: State) -> dict[str, str]:
    """Returns the cause of each step that failed. A failure does not prevent the other steps."""
    problems: dict[str, str] = {}
    if "files" in state.unfinished:  # The files of a half-restored machine must not replace good copies.
        return problems
    for name, step in STEPS.items():
        try:
            step(state)
        except (Failure, OSError) as error:
            problems[name] = str(error)
    return problems


def run_and_report(state: State) -> None:
    """Ends a command whose own change is complete, so a step that fails is only a warning."""
    for name, cause in run(state).items():
        say(f"\nWarning ({name}): {cause}\nThis is tried again each minute. See `sudo kezek-setup check`.\n")
