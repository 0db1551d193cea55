# SPDX-License-Identifier: Apache-2.0
"""Reads and writes files safely as root, also in directories that belong to a service."""
import contextlib
import errno
import grp
import io
import os
import pwd
import re
import stat
import string
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from kezek_setup.base import paths
from kezek_setup.base.system import Failure

SERVICE_GROUPS = {"kezek-pseudonyms": "kezek-gateway", "kezek-messages": "kezek-gateway"}
"""The services that run with another group than their user's own; see their units."""
FLAGS = ("join", "population-parent", "open-entries", "demo")
LISTS = ("origins", "trusted-proxies")
"""The options whose lines add up to one list."""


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


def make_path(path: Path) -> None:
    """Durably creates each missing directory of PATH."""
    if not path.is_dir():
        make_path(path.parent)
        path.mkdir(exist_ok=True)
        sync_directory(path.parent)


def make_directory(path: Path, mode: int = 0o700, owner: str | None = None) -> None:
    """Creates a directory and its parents. An existing one is left as it is, unless it is empty."""
    make_path(path)
    if not path.is_symlink() and set(children(path)) <= {paths.OLD_NODE_DATA}:
        os.chown(path, *owner_ids(owner))
        path.chmod(mode)


def children(directory: Path) -> list[Path]:
    """Lists a directory, which may be the root of a file system."""
    return sorted(child for child in directory.iterdir() if child.name != "lost+found")


def has_content(directory: Path) -> bool:
    return directory.is_dir() and bool(children(directory))


def move_aside(path: Path, label: str) -> Path:
    """Renames PATH to NAME.LABEL-TIME. A mount point's content moves into a folder of that name on the same disk."""
    prefix = f"{path.name}.{label}-"
    name = f"{prefix}{int(time.time())}"
    try:
        return path.rename(path.with_name(name))
    except OSError as error:
        if error.errno != errno.EBUSY or not path.is_dir():
            raise
    (path / name).mkdir(0o700, exist_ok=True)
    for child in children(path):
        if not child.name.startswith(prefix):
            child.rename(path / name / child.name)
    return path / name


@contextlib.contextmanager
def replacing(path: Path, mode: int = 0o600, owner: str | None = None) -> Iterator[IO[bytes]]:
    """Yields a temporary file that atomically and durably becomes PATH, unless the block raises an exception."""
    make_path(path.parent)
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


def parse_settings(text: str) -> Iterator[tuple[int, str, str]]:
    """Yields the line's index, the name and the value of each setting, as inih and ini_lines.c read them."""
    name = ""
    for index, line in enumerate(io.StringIO(text.removeprefix("\ufeff"))):
        content = re.sub(r"\s;.*", "", line, flags=re.ASCII).strip(string.whitespace)
        if content.startswith("["):
            name = ""
        elif name and line.startswith((" ", "\t")) and not re.match(r"[#;]|$|[a-z0-9-]+[ \t]*=", content):
            yield index, name, content  # An indented line without a name gives the previous option another value.
        elif setting := re.fullmatch(r"([a-z0-9-]+)\s*[=:]\s*(.*)", content, re.ASCII):
            name = setting[1]
            yield index, name, setting[2]


def parse_options(text: str) -> dict[str, str]:
    """Returns the options of a Kezek configuration file. A flag that is set to `no` counts as omitted."""
    options: dict[str, str] = {}
    for _, name, value in parse_settings(text):
        if not name.isdigit() and not (name in FLAGS and value == "no"):
            options[name] = f"{options[name]},{value}" if name in LISTS and name in options else value
    return options


def read_options(path: Path) -> dict[str, str]:
    """Returns the options in a Kezek configuration file, or none if it does not exist."""
    return parse_options(path.read_bytes().decode(errors="replace")) if path.exists() else {}


def change_options(text: str, changes: dict[str, str | None]) -> str:
    """Returns a configuration with some options set to new values, or removed if the value is None."""
    current = parse_options(text)
    changes = {name: value for name, value in changes.items() if value is None or current.get(name) != value}
    removed = {index for index, name, _ in parse_settings(text) if name in changes}
    kept = [line.rstrip("\r\n") for index, line in enumerate(io.StringIO(text)) if index not in removed]
    added = [f"{name} = {value}" for name, value in changes.items() if value is not None]
    return "".join(f"{line}\n" for line in kept + added)
