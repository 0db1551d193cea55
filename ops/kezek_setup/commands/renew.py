# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup renew`: replaces a recovery file that was lost or has leaked."""
import argparse
import contextlib

from kezek_setup.backup import links, store
from kezek_setup.base import paths
from kezek_setup.base.state import locked
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import cluster, recovery, roster, web

SUMMARY = "Replace a recovery file that was lost or has leaked."
USAGE = ""
DESCRIPTION = """\
Writes a new recovery file, revokes the administrator's key in the old one, and encrypts the backup
to the new one from now on. Run it on the town's first machine."""


def add_options(parser: argparse.ArgumentParser) -> None:
    """The command has no options."""


def run(arguments: argparse.Namespace) -> int:
    with locked() as state:
        if not state.recovery:
            raise Failure("no recovery file was written on this machine; run this command on the town's first machine"
                          f"{roster.locate_first(state)}")
        with cluster.connect(cluster.Key.read(paths.MACHINE_KEY)) as administrator:
            administrator.run("member", "list")  # Without a quorum, nothing is changed.
            say("Writing a new recovery file, and revoking the old one. Families and staff will notice nothing.")
            if "unfinished" not in state.recovery:
                recovery.remember(recovery.path_on_this_machine(state))
                state.recovery = {"replaces": state.recovery["key_hash"]}
            recovery.ensure(state, administrator, web.Site.installed().domain)
        with contextlib.suppress(Failure):  # The upkeep repeats this, and reports a failure.
            links.serve(state)
        say(f"The old recovery file has lost its rights. It still opens the backup's archives of the last "
            f"{store.DAYS_KEPT} days\nin {paths.BACKUP_ARCHIVES}, until they are deleted.")
        recovery.advise(state)
    return 0
