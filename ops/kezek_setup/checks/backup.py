# SPDX-License-Identifier: Apache-2.0
"""Checks the backup: directly on its own machine, and by its reports on the first machine."""
import time

from kezek_setup.backup import links, rehearsal_record, store
from kezek_setup.base import paths, system
from kezek_setup.checks.channels import STORE_DAMAGED
from kezek_setup.checks.finding import (CHORE_GRACE_S, NO_WRITES, Finding, Problem, advise_on_rollback, disk_failed,
                                        machine_lost, machine_silent, service_failed, verdict)
from kezek_setup.checks.survey import Machine
from kezek_setup.parts import facts, portal, roster, statements

STALLED = "the backup does not advance"
NO_SECRETS = "the secrets have no backup"
UNREHEARSED = "the restore needs a rehearsal"
REHEARSAL_AGE_MAX_S = 366 * 86400


def stalled(text: str, advice: list[str], *causes: str) -> Problem:
    return Problem(STALLED, text, advise_on_rollback(text) or advice, is_shared=True,
                   causes=[NO_WRITES, disk_failed(), *causes])


def with_rehearsals(found: Finding, reported: dict[str, facts.Facts]) -> Finding:
    """Adds the last rehearsal of each backup machine to a finding. REPORTED has the machines' facts by their names."""
    for name, its_facts in reported.items():
        last = rehearsal_record.read(its_facts) or rehearsal_record.Record(rehearsal_record.NEVER, int(time.time()))
        is_never, is_overdue = last.outcome == rehearsal_record.NEVER, time.time() - last.time > REHEARSAL_AGE_MAX_S
        text = (f"no restore has been rehearsed on {name}" if is_never else
                f"the last rehearsal of a restore on {name} {last.outcome} at {system.format_time(last.time)}")
        text += ", and one is due each year" if is_overdue else ""
        advice = [f"On {name}, with the recovery file: sudo kezek-setup rehearse"]
        found.text += f"; {text}"
        if is_overdue or last.outcome != rehearsal_record.PASSED:
            found.advice += advice
        if is_overdue or last.outcome == rehearsal_record.FAILED:
            found.status = "FIX"
            found.problems.append(Problem(UNREHEARSED, text, advice, CHORE_GRACE_S, is_shared=True))
    return found


def check_own_backup(machine: Machine) -> Finding:
    if machine.restored:
        return verdict([stalled(f"the cluster file is outdated; this backup has {store.describe_content()}", [])])
    if not machine.responding:
        return verdict([stalled(f"no node responds; this backup has {store.describe_content()}",
                                ["If the town's machines are lost: sudo kezek-setup invite restore"])])
    if machine.client is None and machine.state.link:
        return verdict([stalled("the backup's key has no role", [machine.on_first("sudo kezek-setup invite backup")])])
    if problem := store.mirror_problem():
        return verdict([stalled(problem, [f"sudo systemctl restart {store.UNIT}"])])
    if not machine.state.link:
        return verdict([Problem(NO_SECRETS, "the ledger is current, but the pseudonym keys and families' addresses are "
                                "not backed up", [machine.on_first("sudo kezek-setup invite backup")], CHORE_GRACE_S)])
    success = links.last_success()
    if success is None or statements.is_outdated(success):
        return verdict([stalled("the ledger is current, but the secrets are not being copied",
                                ["sudo journalctl -e -u kezek-upkeep", machine.on_first("sudo kezek-setup check"),
                                 "If the town was restored, run `sudo kezek-setup invite backup` there."],
                                *machine.first_failed)])
    return Finding("ok", f"it has {store.describe_content()}",
                   store.advise_on_rollback(store.archives(paths.BACKUP_ARCHIVES)))


def check_backup(machine: Machine) -> Finding:
    if store.is_backup(machine.state) and not paths.GATEWAY_CONFIG.exists():
        return with_rehearsals(check_own_backup(machine),
                               {"the backup machine": facts.recorded()} if machine.state.link else {})
    if not roster.is_first(machine.state):
        return Finding("-", "the town's first machine watches it")
    backups = [(guest, report) for guest in machine.state.guests
               if guest.kind == roster.BACKUP and (report := links.latest_report(guest)) is not None]
    known = [guest.address for guest in machine.state.guests if guest.kind == roster.BACKUP and guest.machine_id]
    if known and not backups:
        return verdict([Problem(NO_SECRETS, f"the backup at {known[0]} does not follow this machine yet",
                                ["After a takeover, wait five minutes. Otherwise: sudo kezek-setup invite backup"],
                                CHORE_GRACE_S)])
    if not backups:
        return verdict([Problem(NO_SECRETS, "no backup has the pseudonym keys and families' addresses, so the town is "
                                "lost with this machine", ["sudo kezek-setup invite backup"], CHORE_GRACE_S)])
    lost = {peer.machine_id for peer in machine.others if peer.is_lost}
    problems = [stalled(problem, [] if guest.machine_id in lost else [f"On {report.address}: sudo kezek-setup check"],
                        machine_lost(guest.address), machine_silent(guest.address), STORE_DAMAGED,
                        service_failed(portal.GATEWAY))
                for guest, report in backups if (problem := links.problem_of(guest))]
    found = verdict(problems, "; ".join(f"{report.address} reported no problem {store.describe_age(report.received)}"
                                        for _, report in backups))
    return with_rehearsals(found, {report.address: links.facts_of(guest) for guest, report in backups})
