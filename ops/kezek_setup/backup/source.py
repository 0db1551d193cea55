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
from kezek_setup.parts import node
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


def restore_ledger(state: State, ledger: Path, cluster_id: str, address: str, tuning: dict[str, str],
                   *options: str) -> str:
    """Makes this machine's node the only member of a new cluster with LEDGER. Returns a description of its entries."""
    node.configure(state, 1, cluster_id, address, False, tuning)
    restored = json.loads(system.run(
        "kezek", "snapshot", "restore", ledger, "--cluster", f"1={network.endpoint(address, node.PEER_PORT)}",
        "--cluster-id", cluster_id, *options, "-o", "json"))
    return f"{restored['last_index']} entries, the last from {system.format_time(restored['time'] / 1000)}"


def stop_own_mirror(source: Source) -> None:
    """A backup machine that becomes the town is no longer its backup. Its mirror is locked while it runs."""
    if source.ledger == paths.BACKUP_LEDGER:
        system.run("systemctl", "disable", "--quiet", "--now", store.UNIT)


def discard_download() -> None:
    shutil.rmtree(paths.DOWNLOADED_BACKUP, ignore_errors=True)
    paths.ACCEPTED_INVITATION.unlink(missing_ok=True)
