# SPDX-License-Identifier: Apache-2.0
"""The backup machine's side: the daily archives in /var/lib/kezek-backup/secrets, and the health of its mirror."""
import datetime
import os
import time
from pathlib import Path

from kezek_setup.base import clock, files, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.parts import cluster
from kezek_setup.transfer import client, ticket

UNIT = USER = "kezek-backup"
VERIFY_UNIT = "kezek-verify"
DAYS_KEPT = 7
PRUNE_STEADY_S = 3600
CATCH_UP_TIMEOUT_S = 10
STATUS_AGE_MAX_S = 30
BEFORE_ROLLBACK = "-before-rollback"


def is_backup(state: State) -> bool:
    """Returns true if this machine has joined as a backup, or was made one by hand."""
    return state.link.get("kind") == "backup" or system.is_enabled(UNIT)


def archives(directory: Path) -> list[Path]:
    """Returns the archives from the oldest to the newest. Each is named after the last day on which it was current."""
    day = "[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]"
    return sorted([*directory.glob(f"{day}.age"), *directory.glob(f"{day}{BEFORE_ROLLBACK}.age")])


def day_of(archive: Path) -> str:
    return archive.stem.removesuffix(BEFORE_ROLLBACK)


def current_until(archive: Path) -> str:
    """Returns the last time at which an archive was known to be current. A copy of the file may have lost that."""
    modified = archive.stat().st_mtime
    day = datetime.datetime.fromisoformat(f"{day_of(archive)}T00:00Z").timestamp()
    return system.format_time(modified) if abs(modified - day - 43200) < 43200 + 600 else day_of(archive)


def describe_content() -> str:
    ledger, stored = paths.BACKUP_LEDGER / "ledger/data.mdb", archives(paths.BACKUP_ARCHIVES)
    # The last entry can be older than this time, because a restart also writes to the file.
    entries = f"a ledger file dated {system.format_time(ledger.stat().st_mtime)}" if ledger.exists() else "no ledger"
    return f"{entries}, and {f'the secrets as of {current_until(stored[-1])}' if stored else 'no secrets'}"


def today() -> datetime.date:
    return datetime.datetime.now(datetime.timezone.utc).date()


def fetch_archive(first_machine: client.Client, parcel: ticket.Parcel, path: Path) -> None:
    """Makes PATH the archive that PARCEL describes. Its modification time is that of the parcel."""
    if not path.exists() or client.describe_attachment(path) != parcel["attachment"]:
        first_machine.fetch_attachment(parcel, path)
    os.utime(path, (parcel["written"], parcel["written"]))


def fetch(first_machine: client.Client, parcel: ticket.Parcel) -> None:
    """Makes today's archive the one that PARCEL describes."""
    if paths.BACKUP_ARCHIVES.is_symlink():
        raise Failure(f"{paths.BACKUP_ARCHIVES} must be a directory, not a symbolic link")
    files.make_directory(paths.BACKUP_ARCHIVES)
    path = paths.BACKUP_ARCHIVES / f"{today()}.age"
    fetch_archive(first_machine, parcel, path)
    # An archive from a time when the clock was ahead would count as the newest.
    for misdated in archives(paths.BACKUP_ARCHIVES):
        if day_of(misdated) > path.stem and clock.is_steady():
            misdated.unlink()


def keep_before_rollback() -> None:
    """Gives the newest archive a second name, so that it outlasts the older secrets of a rolled-back first machine."""
    for newest in archives(paths.BACKUP_ARCHIVES)[-1:]:
        if not (kept := newest.with_stem(day_of(newest) + BEFORE_ROLLBACK)).exists():
            kept.hardlink_to(newest)
            files.sync_directory(kept.parent)


def advise_on_rollback(stored: list[Path]) -> list[str]:
    return [f"The first machine was rolled back. `restore --date {path.stem}` uses its secrets as of "
            f"{current_until(path)}." for path in stored if path.stem.endswith(BEFORE_ROLLBACK)]


def prune(keep_newest: bool) -> None:
    """Deletes old archives, and with them the addresses and keys that have since been erased."""
    if not clock.is_steady(PRUNE_STEADY_S):
        return
    stored = archives(paths.BACKUP_ARCHIVES)
    for path in stored[:-1] if keep_newest else stored:
        if day_of(path) <= str(today() - datetime.timedelta(days=DAYS_KEPT)):
            path.unlink()


def status_problem() -> str:
    """Returns what the mirror itself reports, without touching its disk."""
    if not paths.BACKUP_STATUS.exists():
        return ""
    if abs(time.time() - (written := paths.BACKUP_STATUS.lstat().st_mtime)) > STATUS_AGE_MAX_S:
        return f"{UNIT} hangs: it last wrote its status {describe_age(written)}"
    status = files.read_untrusted(paths.BACKUP_STATUS, 4096).decode(errors="replace").strip()
    return "" if status == "ready" else f"{UNIT} is not ready: {status}"


def mirror_problem() -> str:
    """Returns why the mirror is not a verified copy of the cluster's whole ledger, or an empty string if it is."""
    if not system.is_active(UNIT):
        return f"{UNIT} is not running:{system.service_log(UNIT)}"
    if not system.wait_until(lambda: not status_problem(), CATCH_UP_TIMEOUT_S) and (problem := status_problem()):
        return problem
    if system.attempt("systemctl", "is-failed", "--quiet", VERIFY_UNIT).returncode == 0:
        return (f"the nightly verification failed; `sudo systemctl start {VERIFY_UNIT}` repeats it:"
                f"{system.service_log(VERIFY_UNIT)}")
    try:
        with cluster.connect(cluster.Key.read(paths.BACKUP_KEY)) as nodes:
            index = str(nodes.latest_index())
    except (Failure, OSError) as error:
        return str(error)
    if not system.wait_until(lambda: has_entry(index), CATCH_UP_TIMEOUT_S):
        return f"the copy of the ledger does not have entry {index} yet:{system.service_log(UNIT)}"
    return ""


def has_entry(index: str) -> bool:
    return system.attempt("kezek-audit", "export", "--data", paths.BACKUP_LEDGER, "--from", index, "--to", index,
                          user=USER).returncode == 0


def describe_age(since: float) -> str:
    seconds = int(time.time() - since)
    if seconds < 0:
        return f"at {system.format_time(since)}, which is in the future"
    for size, unit in ((86400, "days"), (3600, "hours"), (60, "minutes")):
        if seconds >= 2 * size:
            return f"{seconds // size} {unit} ago"
    return f"{seconds} s ago"
