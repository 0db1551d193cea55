# SPDX-License-Identifier: Apache-2.0
"""Copies the notifier's SQLite database for the backup, and refuses one that is damaged or has lost its data.

client/services/notifier/store/database.h describes the rows' checksums, and database_schema.h the table `counters`.
"""
import concurrent.futures
import contextlib
import hashlib
import multiprocessing
import os
import shutil
import sqlite3
import tempfile
from dataclasses import dataclass
from pathlib import Path

from kezek_setup.base import files, paths
from kezek_setup.base.system import Failure

NAME = "addresses"
WAL, WAL_INDEX = f"{NAME}-wal", f"{NAME}-shm"
RESTORED = f"{NAME}.restored"
"""Marks a store that lacks recent changes. See client/services/notifier/restored_store.h."""
VERSION_1 = b"messages\1\0\0\0"
STORE_ID_COUNTER = 2
MIGRATED = "migrated"
"""Stands for the ID of a version 1 file and of the database that it becomes, neither of which has one."""
ADVICE = 'See "The store" in docs/operating/notifications.md'


@dataclass(frozen=True)
class Copy:
    content: bytes
    store_id: str = MIGRATED
    has_data: bool = True
    damaged_rows: int = 0


def checksum(columns: tuple[object, ...]) -> bytes:
    digest = hashlib.sha256()
    for value in columns:
        if isinstance(value, int):
            digest.update(b"\1" + value.to_bytes(8, "little", signed=True))
        elif isinstance(value, (str, bytes)):
            kind, data = (b"\2", value.encode(errors="surrogateescape")) if isinstance(value, str) else (b"\3", value)
            digest.update(kind + len(data).to_bytes(8, "little") + data)
        else:
            digest.update(bytes(9))
    return digest.digest()[:8]


def serialize(database: sqlite3.Connection) -> bytes:
    """Returns a file without traces of erased data. Equal data gives equal bytes."""
    database.execute("VACUUM")
    content = bytearray(database.serialize())
    content[18:20] = b"\2\2"  # WAL mode
    for counter in (24, 40, 92):  # The header's counts of changes and of schema changes.
        content[counter:counter + 4] = (1).to_bytes(4, "big")
    return bytes(content)


def copy_database(path: Path, parameter: str) -> Copy:
    """Reads the database in one transaction, and does everything else in memory."""
    with contextlib.closing(sqlite3.connect(":memory:", isolation_level=None)) as copy:
        copy.executescript("PRAGMA temp_store = MEMORY; PRAGMA secure_delete = ON; PRAGMA trusted_schema = OFF")
        copy.text_factory = lambda data: data.decode(errors="surrogateescape")
        try:
            with contextlib.closing(sqlite3.connect(f"{path.absolute().as_uri()}?{parameter}", uri=True)) as source:
                source.execute("SELECT 1 FROM counters")  # backup() would wait for ever for a locked database.
                source.backup(copy)
            if copy.execute("PRAGMA integrity_check(1)").fetchone()[0] != "ok":
                raise sqlite3.DatabaseError("its structure is damaged")
            rows = damaged = 0
            for (table,) in copy.execute("SELECT name FROM sqlite_schema WHERE type = 'table'").fetchall():
                for row in copy.execute('SELECT * FROM "{}"'.format(table.replace('"', '""'))):
                    rows += table != "counters"
                    damaged += checksum(row[:-1]) != row[-1]
            store_id = copy.execute("SELECT value FROM counters WHERE id = ?", (STORE_ID_COUNTER,)).fetchone()
            return Copy(serialize(copy), str(store_id[0]) if store_id else MIGRATED, rows > 0, damaged)
        except (sqlite3.Error, UnicodeError) as error:
            raise Failure(f"the notifier's store cannot be copied: {error}. {ADVICE}") from None


def copy_in_place(path: Path) -> Copy:
    """Copies a store that a notifier may be using. It creates no file, and the notifier does not wait for it."""
    if files.read_untrusted(path, len(VERSION_1)) == VERSION_1:
        return Copy(files.read_untrusted(path))
    if path.with_name(WAL).exists():
        return copy_database(path, "mode=ro")
    modified = path.stat().st_mtime_ns
    copy = copy_database(path, "immutable=1")
    if path.with_name(WAL).exists() or path.stat().st_mtime_ns != modified:
        raise Failure("the notifier started while its store was being copied; the next copy will succeed")
    return copy


def become(user: int, group: int) -> None:
    if os.geteuid() == 0 and user != 0:
        os.setgroups([])
        os.setgid(group)
        os.setuid(user)


def copy_as_owner(path: Path) -> Copy:
    """SQLite follows links and may create files, so it runs in a process with the rights of the directory's owner."""
    owner = path.parent.stat()
    with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("fork"), become,
                                                (owner.st_uid, owner.st_gid)) as pool:
        try:
            return pool.submit(copy_in_place, path).result()
        except concurrent.futures.BrokenExecutor:
            raise Failure(f"the process that copies {path} was killed") from None


def require_same_store(path: Path, copy: Copy | None) -> None:
    """Fails if the store whose data was backed up earlier is missing, or if a new one has taken its place."""
    was_downgraded = copy is not None and copy.store_id == MIGRATED and copy.has_data  # That drops the ID.
    if (paths.NOTIFIER_STORE_ID.exists() and not was_downgraded
            and (copy is None or copy.store_id != paths.NOTIFIER_STORE_ID.read_text())):
        raise Failure(f"the families' addresses in {path} were lost, so the backup keeps its earlier copy. Restore "
                      f"them, or accept the loss with `sudo rm {paths.NOTIFIER_STORE_ID}`. {ADVICE}")
    if copy is not None and copy.has_data:
        files.write(paths.NOTIFIER_STORE_ID, copy.store_id.encode())


def other_files(directory: Path) -> list[Path]:
    """Returns the files that are copied as they are, such as the push key."""
    return [path for path in files.children(directory) if path.name != "lock" and not path.name.startswith(NAME)]


def read_for_backup(directory: Path) -> dict[Path, bytes]:
    """Returns the files of the notifier's directory. Fails if they must not replace those in the backup."""
    path = directory / NAME
    for damaged in sorted(directory.glob(f"{NAME}.damaged-*")):
        raise Failure(f"the notifier dropped damaged records from {path}, so the backup keeps its earlier copy. "
                      f"Restore the store or accept the loss, and then remove {damaged}. {ADVICE}")
    copy = copy_as_owner(path) if os.path.lexists(path) else None
    if copy is not None and copy.damaged_rows:
        raise Failure(f"{path} has damaged records ({copy.damaged_rows}), so the backup keeps its earlier copy. "
                      f"{ADVICE}")
    require_same_store(path, copy)
    return ({path: copy.content} if copy else {}) | {one: files.read_untrusted(one) for one in other_files(directory)}


def read_loose_copy(directory: Path) -> dict[Path, bytes]:
    """Returns the files of an operator's own copy of the directory, with any write-ahead log merged into the store."""
    found = {path: path.read_bytes() for path in other_files(directory)}
    with tempfile.TemporaryDirectory(dir=paths.RUNTIME) as scratch:
        shutil.copyfile(directory / NAME, Path(scratch, NAME))
        if (directory / WAL).exists():
            shutil.copyfile(directory / WAL, Path(scratch, WAL))
        return {directory / NAME: copy_in_place(Path(scratch, NAME)).content} | found


def prepare_restore(directory: Path) -> None:
    """Marks the store as restored, and removes the former one's write-ahead log, which SQLite would apply to it."""
    files.write(directory / RESTORED, b"")
    for path in (directory / WAL, directory / WAL_INDEX, paths.NOTIFIER_STORE_ID):
        path.unlink(missing_ok=True)
