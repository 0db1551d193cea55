# SPDX-License-Identifier: Apache-2.0
"""Reverses the migrations whose results an older release cannot use.

The data is converted at the time of the downgrade. No copy from before the upgrade exists, so nothing that was erased
in between comes back.
"""
from kezek_setup.base import paths, system
from kezek_setup.base.state import locked
from kezek_setup.base.system import Failure
from kezek_setup.parts import package, portal, roster

RULES_WITH_DATABASE, RULES_WITH_TAKEOVER = 5, 6
"""The releases that brought these features, identified by their rules."""


def require_rules(target: package.Package, in_force: int) -> None:
    if in_force > target.rules:
        raise Failure(f"a downgrade to {target.version} is no longer possible: the cluster has switched to version "
                      f"{in_force} of the rules, and that package supports only version {target.rules}")


def convert_addresses(target: package.Package) -> None:
    """Leaves the notifier stopped, because it would migrate its store again. The package starts it."""
    if target.rules >= RULES_WITH_DATABASE or not paths.NOTIFIER_CONFIG.exists():
        return
    system.run("systemctl", "stop", portal.NOTIFIER)
    system.run("/usr/sbin/kezek-gateway", "messages", "--config", paths.NOTIFIER_CONFIG, "--downgrade-store")


def forget_takeover(target: package.Package) -> None:
    """An older upkeep takes a node's link for a gateway's, and would never erase the copies of the town's secrets.

    After another upgrade, the machine finds the first machine and fetches these files again.
    """
    if target.rules >= RULES_WITH_TAKEOVER or not paths.STATE.exists():
        return
    system.attempt("systemctl", "stop", "kezek-upkeep.timer", "kezek-upkeep.service")  # The package starts the timer.
    with locked() as state:
        if state.link.get("kind") == roster.NODE:
            state.link = {}
            state.save()
        for path in (paths.ARCHIVE_COPY, paths.ROSTER, paths.ROSTER_IN_MEMORY, paths.ALERTS):
            path.unlink(missing_ok=True)
