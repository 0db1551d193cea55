# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup rehearse`: proves on the backup machine that the town can be restored, while the town runs."""
import argparse
import contextlib
import fcntl
import shutil
from pathlib import Path

from kezek_setup.backup import isolation, links, rehearsal, rehearsal_record, store
from kezek_setup.base import paths
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import first_machine
from kezek_setup.parts import recovery

SUMMARY = "Prove that the backup can be restored, while the town runs."
USAGE = "[--recovery-file FILE]"
DESCRIPTION = """\
Run it on the backup machine. It restores the backup into a temporary copy of the town, which has no
network and so reaches no family, witness or real node. The town and its backup keep running.
`sudo kezek-setup check` shows the outcome of the last rehearsal."""
COPY_COUNT = 3
SPARE_SIZE = 256 << 20


def add_options(parser: argparse.ArgumentParser) -> None:
    first_machine.add_recovery_option(parser)


def require_backup() -> None:
    if not store.is_backup(State.load()):
        raise Failure("this machine is not the town's backup. Run this command there, or add a backup with `sudo "
                      "kezek-setup invite backup` on the town's first machine")
    if not store.archives(paths.BACKUP_ARCHIVES) or not paths.BACKUP_LEDGER.exists():
        raise Failure(f"this backup has {store.describe_content()}, so it cannot restore the town. Run `sudo "
                      "kezek-setup invite backup` on the town's first machine")


def require_space() -> None:
    """The copies must not fill the disk of the real backup."""
    size = 0
    for path in set(paths.BACKUP_LEDGER.rglob("*")) - set(paths.BACKUP_LEDGER.glob("ledger.before-restore-*/**/*")):
        with contextlib.suppress(FileNotFoundError):  # The mirror replaces its state images.
            size += path.lstat().st_blocks * 512
    needed, free = COPY_COUNT * size + SPARE_SIZE, shutil.disk_usage(isolation.DISK).free
    if free < needed:
        raise Failure(f"the rehearsal needs {needed >> 20} MiB in {isolation.DISK}, which has {free >> 20} MiB. Free "
                      "some space, and run this command again")


def record(outcome: str) -> None:
    with locked() as state:
        rehearsal_record.write(outcome)
        with contextlib.suppress(Failure):  # The upkeep repeats the report.
            links.follow(state)


def rehearse(recovery_file: Path) -> None:
    try:
        key = recovery.Recovery.read(recovery_file)
        isolation.call(rehearsal.__name__, {"identity": key.identity, "seed": key.administrator.seed.hex()})
    except Failure as error:
        record(rehearsal_record.FAILED)
        raise Failure(f"the rehearsal failed: {error}\nThe town and its backup were not changed. See "
                      f"{paths.MANUAL}/backup-and-recovery.md#rehearse-a-restore") from error
    record(rehearsal_record.PASSED)


def run(arguments: argparse.Namespace) -> int:
    require_backup()
    recovery_file = first_machine.ask_recovery_file(arguments.recovery_file)
    if not recovery.has_secrets(recovery_file):
        raise Failure(f"{recovery_file} is not a complete recovery file, so nothing was rehearsed. kezek-setup named "
                      "it kezek-recovery-….txt")
    with (paths.RUNTIME / "rehearsal.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Failure("another rehearsal is running on this machine; wait for its result") from None
        require_space()
        say("Restoring the backup into a copy without a network")
        try:
            rehearse(recovery_file)
            say("\nThe backup can be restored, and the copy is deleted. DNS, HTTPS and the delivery of notifications "
                "were not tested.")
        finally:
            say(f"Do not leave {recovery_file} on this machine, because a recovery file opens the backup.")
    return 0
