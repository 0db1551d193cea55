# SPDX-License-Identifier: Apache-2.0
"""Reads and writes files safely as root, also in directories that belong to a service."""
import contextlib
import grp
import os
import pwd
import re
import stat
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from kezek_setup.base.system import Failure

SERVICE_GROUPS = {"kezek-pseudonyms": "kezek-gateway", "kezek-messages": "kezek-gateway"}
"""The services that run with another group than their user's own; see their units."""


def owner_ids(owner: str | None) -> tuple[int, int]:
    """Returns the user and group IDs for "USER" or "USER:GROUP", or -1 for both if OWNER is None."""
    if owner is None:
        return -1, -1
    user, _, group = owner.partition(":")
    group = group or SERVICE_GROUPS.get(user, "")
    account = pwd.getpwnam(user)
    return account.pw_uid, grp.getgrnam(group).gr_gid if group else account.pw_gid


def owner_of(path: Path) -> str:
    try:
        return f"{path.owner()}:{path.group()}"
    except KeyError:
        return "root:root"


def make_directory(path: Path, mode: int = 0o700, owner: str | None = None) -> None:
    """Creates a directory and its parents. An existing one is left as it is, unless it is empty."""
    path.mkdir(parents=True, exist_ok=True)
    if not path.is_symlink() and not has_content(path):
        os.chown(path, *owner_ids(owner))
        path.chmod(mode)


def has_content(directory: Path) -> bool:
    return directory.is_dir() and any(child.name != "lost+found" for child in directory.iterdir())


@contextlib.contextmanager
def replacing(path: Path, mode: int = 0o600, owner: str | None = None) -> Iterator[IO[bytes]]:
    """Yields a temporary file that atomically and durably becomes PATH, unless the block raises an exception."""
    path.parent.mkdir(parents=True, exist_ok=True)
    for leftover in path.parent.glob(f".{path.name}.*.tmp"):  # It may hold secrets that have since been erased.
        leftover.unlink()
    descriptor, temporary = tempfile.mkstemp(prefix=f".{path.name}.", suffix=".tmp", dir=path.parent)
    try:
        with os.fdopen(descriptor, "wb") as file:
            yield file
            file.flush()
            os.fchown(descriptor, *owner_ids(owner))
            os.fchmod(descriptor, mode)
            os.fsync(descriptor)
        os.replace(temporary, path)
    except BaseException:
        Path(temporary).unlink(missing_ok=True)
        raise
    sync_directory(path.parent)


def sync_directory(path: Path) -> None:
    directory = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)


def remove(path: Path) -> None:
    """Deletes a file durably."""
    path.unlink()
    sync_directory(path.parent)


def write(path: Path, content: bytes, mode: int = 0o600, owner: str | None = None) -> bool:
    """Replaces a file atomically. Returns false if it already had this content."""
    if not path.is_symlink() and path.exists() and path.read_bytes() == content:
        return False
    with replacing(path, mode, owner) as file:
        file.write(content)
    return True


def read_untrusted(path: Path, size_max: int = -1) -> bytes:
    """Reads a file that a service could have replaced by a link to one of root's files, or by a pipe."""
    with os.fdopen(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        if not stat.S_ISREG(os.fstat(file.fileno()).st_mode):
            raise Failure(f"{path} is not a regular file")
        return file.read(size_max)


def parse_options(text: str) -> dict[str, str]:
    """Returns the `name = value` lines of a Kezek configuration file."""
    return dict(re.findall(r"^[ \t]*([a-z][a-z-]*)[ \t]*=[ \t]*(.*?)[ \t\r]*$", text.lstrip("\ufeff"), re.MULTILINE))


def read_options(path: Path) -> dict[str, str]:
    """Returns the options in a Kezek configuration file, or none if it does not exist."""
    return parse_options(path.read_text(errors="replace")) if path.exists() else {}


def change_options(text: str, changes: dict[str, str | None]) -> str:
    """Returns a configuration with some options set to new values, or removed if the value is None."""
    current = parse_options(text)
    changes = {name: value for name, value in changes.items() if current.get(name) != value}
    kept = [line for line in text.splitlines() if not changes.keys() & parse_options(line).keys()]
    added = [f"{name} = {value}" for name, value in changes.items() if value is not None]
    return "".join(f"{line}\n" for line in kept + added)
