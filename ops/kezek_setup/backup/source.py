# SPDX-License-Identifier: Apache-2.0
"""The source of a restore: a ledger and archives on the backup machine, in a directory, or on this machine."""
import json
import os
import shutil
import tarfile
from dataclasses import dataclass, field
from pathlib import Path

from kezek_setup.backup import store
from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import cluster, node
from kezek_setup.transfer import client, ticket


@dataclass
class Source:
    ledger: Path
    archives: list[Path]
    responding_nodes: list[str] = field(default_factory=list)  # The nodes that the backup machine could still reach.

    def archive_of(self, date: str | None) -> Path | None:
        """Returns the archive of a day, or the newest one. A backup that was set up by hand has none."""
        chosen = [path for path in self.archives if date in (None, path.stem)]
        if date is not None and not chosen:
            raise Failure(f"the backup has no secrets of {date}, only of: "
                          f"{', '.join(path.stem for path in self.archives) or 'no day'}")
        return chosen[-1] if chosen else None


@dataclass(frozen=True)
class Withdrawals:
    """The actors that a restore revokes, and the applications whose codes it voids (R64)."""

    revoked: list[int] = field(default_factory=list)
    voided: list[int] = field(default_factory=list)

    def describe(self, actors: list[cluster.Row]) -> list[str]:
        revoked = ", ".join(f"{row['number']} ({row['role']})" for row in actors if row["number"] in self.revoked)
        return [*([f"These actors are revoked: {revoked}."] if revoked else []),
                *(["These applications have no valid code until a clerk gives the family a new one: "
                   f"{', '.join(map(str, self.voided))}."] if self.voided else [])]


@dataclass(frozen=True)
class Restored:
    cluster_id: str
    summary: str
    withdrawals: Withdrawals


def in_directory(directory: Path) -> Source:
    """Accepts a copy of /var/lib/kezek-backup, or the directory of any snapshot, mirror or node."""
    for ledger in (directory / paths.BACKUP_LEDGER.name, directory):
        if (ledger / "ledger/data.mdb").exists():
            return Source(ledger.absolute(), store.archives(directory / paths.BACKUP_ARCHIVES.name))
    if directory.is_file():  # This fails, and names the conversion if the file is a copy of the ledger.
        system.run("kezek", "snapshot", "status", directory.absolute())
    raise Failure(f"{directory} contains no ledger. Give a copy of {paths.BACKUP} or a snapshot, or the invitation "
                  "that `sudo kezek-setup invite restore` prints on the backup machine")


def unpack(packed: Path, directory: Path) -> None:
    with tarfile.open(packed) as tar:
        for member in tar:
            content = tar.extractfile(member) if member.isfile() else None
            if content is not None and not member.name.startswith("/") and ".." not in Path(member.name).parts:
                with files.replacing(directory / member.name) as file:
                    shutil.copyfileobj(content, file)
                os.utime(directory / member.name, (member.mtime, member.mtime))


def download(state: State, invitation: ticket.Ticket) -> Source:
    state.save()  # The invitation is bound to this machine's ID.
    backup = client.Client(invitation, state.machine_id)
    parcel = backup.accept_invitation()
    if parcel["kind"] != "restore":
        raise Failure(f"this invitation is for a {parcel['kind']}; use `sudo kezek-setup join INVITATION`")
    complete, packed = paths.DOWNLOADED_BACKUP / parcel["mailbox"], paths.DOWNLOADED_BACKUP / "backup.tar"
    if not complete.exists():
        say("Fetching the backup")
        shutil.rmtree(paths.DOWNLOADED_BACKUP, ignore_errors=True)
        backup.fetch_attachment(parcel, packed)
        unpack(packed, paths.DOWNLOADED_BACKUP)
        packed.unlink()
        files.write(complete, b"")
        backup.report()
    source = in_directory(paths.DOWNLOADED_BACKUP)
    source.responding_nodes = parcel["responding_nodes"]
    return source


def locate(state: State, typed: str) -> Source:
    if Path(typed).exists():
        return in_directory(Path(typed))
    if ":" not in typed:
        raise Failure(f"{typed} is neither a directory nor an invitation")
    return download(state, ticket.Ticket.parse(typed))


def restore_ledger(ledger: Path, data: Path, address: str, options: list[str]) -> Restored:
    """Makes DATA the directory of node 1, the only member of a new cluster with LEDGER."""
    result = system.attempt("kezek", "snapshot", "restore", ledger, "--data", data, "--cluster",
                            f"1={network.endpoint(address, node.PEER_PORT)}", *options, "-o", "json")
    if result.returncode != 0:  # The reason follows the list of the omitted commands.
        reason = system.complaint(result).rpartition("\n")[2].strip().removeprefix("kezek: ")
        raise Failure(f"cannot restore {ledger}: {reason or 'kezek was killed'}")
    row = json.loads(result.stdout)
    return Restored(row["cluster_id"], f"{row['last_index']} entries, the last from "
                    f"{system.format_time(row['time'] / 1000)}", Withdrawals(row["revoked"], row["voided"]))


def try_restore(ledger: Path, options: list[str]) -> Withdrawals:
    """Restores LEDGER to a temporary directory, to learn what OPTIONS withdraw. That depends on no new key."""
    shutil.rmtree(paths.TRIAL_RESTORE, ignore_errors=True)
    files.make_directory(paths.SETUP)
    files.make_directory(paths.TRIAL_RESTORE)
    try:
        if ledger == paths.BACKUP_LEDGER:  # The running mirror is locked.
            system.run("kezek", "snapshot", "save", ledger := paths.TRIAL_RESTORE / "copy", "--data",
                       paths.BACKUP_LEDGER)
        return restore_ledger(ledger, paths.TRIAL_RESTORE / "node", "127.0.0.1",
                              [*options, "--administrator", cluster.Key.generate().hash]).withdrawals
    finally:
        shutil.rmtree(paths.TRIAL_RESTORE)


def stop_own_mirror(source: Source) -> None:
    """A backup machine that becomes the town is no longer its backup. Its mirror is locked while it runs."""
    if source.ledger == paths.BACKUP_LEDGER:
        system.run("systemctl", "disable", "--quiet", "--now", store.UNIT)


def discard_download() -> None:
    shutil.rmtree(paths.DOWNLOADED_BACKUP, ignore_errors=True)
    paths.ACCEPTED_INVITATION.unlink(missing_ok=True)
