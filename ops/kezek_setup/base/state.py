# SPDX-License-Identifier: Apache-2.0
"""The record of what kezek-setup has done on this machine, in /var/lib/kezek-setup/state.json.

Invariants:
1. A step is recorded before it is taken, so a command that was interrupted recognizes its own work.
2. A configuration file is replaced only if it still has the content that kezek-setup gave it. In any other file, only
   the options that the operator has asked to change are set.
3. The file gets no new members, because a released version would refuse it after a downgrade.
"""
import contextlib
import dataclasses
import fcntl
import hashlib
import json
import secrets
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from kezek_setup.base import files, paths, transaction
from kezek_setup.base.system import Failure, say

VERSION = 1


@dataclass
class Guest:
    """A machine or browser that this machine has invited."""

    kind: str  # node, gateway, backup, restore or administrator
    key_hash: str = ""  # The key that it keeps.
    temporary_key_hash: str = ""  # A key that is revoked when the invitation ends.
    invitation: str = ""  # The invitation's mailbox.
    expires: float = 0  # When the invitation ends, or 0 once the guest has joined.
    link_secret: str = ""  # Of the mailbox of an invited gateway or backup. introductions.py derives all others.
    node_id: int = 0
    machine_id: str = ""
    address: str = ""
    content_digest: str = ""  # Of the files in the archive that is in its mailbox.


@dataclass
class State:
    version: int = VERSION
    machine_id: str = field(default_factory=lambda: secrets.token_hex(16))
    written: dict[str, list[str]] = field(default_factory=dict)  # For each file, the digests of its latest contents.
    unapplied: list[str] = field(default_factory=list)  # Changed files that their service may not have read yet.
    address: str = ""  # Where the latest invitation told other machines to find this one.
    cluster_ids: list[str] = field(default_factory=list)  # The clusters for which this machine was configured.
    answers: dict[str, str] = field(default_factory=dict)  # The options of `town`.
    unfinished: dict[str, str] = field(default_factory=dict)  # The progress of a restore or a takeover.
    recovery: dict[str, str] = field(default_factory=dict)  # The recovery file's path, recipient and key_hash.
    has_administrator_browser: bool = False
    used_invitation: str = ""  # The mailbox of the invitation with which this machine last joined.
    guests: list[Guest] = field(default_factory=list)
    link: dict[str, str] = field(default_factory=dict)  # How this machine reaches the first machine.
    alert_settings: dict[str, str] = field(default_factory=dict)

    @staticmethod
    def load() -> "State":
        if not paths.STATE.exists():
            return State()
        try:
            stored = json.loads(paths.STATE.read_bytes())
            if stored["version"] > VERSION:
                raise Failure(f"a newer version of kezek-setup wrote {paths.STATE}; install that version again")
            stored["guests"] = [Guest(**guest) for guest in stored["guests"]]
            return State(**stored)
        except (ValueError, TypeError, KeyError) as error:
            raise Failure(f"{paths.STATE} is corrupted ({error}). Move it aside: the town keeps running, and is then "
                          "treated like one that was set up by hand") from error

    def save(self) -> None:
        files.make_directory(paths.SETUP)
        files.write(paths.STATE, json.dumps(dataclasses.asdict(self), indent=1).encode())

    def require_finished(self) -> None:
        if self.unfinished:
            command = self.unfinished.get("command", "restore")
            raise Failure(f"a {command} on this machine has not finished; run the same `sudo kezek-setup {command}` "
                          "again")

    def is_foreign(self, path: Path) -> bool:
        """Returns true if the file exists, and kezek-setup has never written it."""
        return (path.exists() or path.is_symlink()) and str(path) not in self.written

    def may_replace(self, path: Path) -> bool:
        return not self.is_foreign(path) and (not path.exists() or digest(path.read_bytes()) in self.written[str(path)])

    def refuse_foreign(self, *candidates: Path) -> None:
        foreign = [str(path) for path in candidates
                   if self.is_foreign(path) and (not path.is_dir() or files.has_content(path))]
        if foreign:
            raise Failure(f"this machine already has {', '.join(foreign)}, which kezek-setup did not write and will "
                          "not overwrite. If that configuration is no longer in use, move its files away and run "
                          "this command again. If it belongs to a running town, use `sudo kezek-setup check`")

    def write_configuration(self, path: Path, content: bytes, mode: int = 0o644, owner: str | None = None) -> None:
        """Writes a file unless somebody else wrote or edited it."""
        is_replaceable = self.may_replace(path)
        is_new_content = not self.has_written(path, content)
        if is_replaceable:
            current = [digest(path.read_bytes())] if path.exists() else []
            self.written[str(path)] = current + [digest(content)]
            if current != [digest(content)] and str(path) not in self.unapplied:
                self.unapplied.append(str(path))
            self.save()
            files.write(path, content, mode, owner)
        elif is_new_content and path.read_bytes() != content:
            proposal = self.propose(path, content)
            say(f"Keeping {path}, because you have edited it. Compare it with {proposal}, and copy what you need.")
            if str(path) in self.written:
                self.written[str(path)] = [digest(content)]
                self.save()

    def edit(self, path: Path, content: bytes, mode: int = 0o644, owner: str | None = None) -> None:
        """Writes CONTENT that was derived from the file's present content. An edited file still counts as edited."""
        if self.may_replace(path):
            self.write_configuration(path, content, mode, owner)
        elif content != path.read_bytes():
            self.expect_change(path)
            files.write(path, content, path.stat().st_mode & mode, owner or files.owner_of(path))

    def has_written(self, path: Path, content: bytes) -> bool:
        """Returns true if CONTENT is the latest that kezek-setup has written or proposed for a file."""
        return self.written.get(str(path), [])[-1:] == [digest(content)]

    @staticmethod
    def propose(path: Path, content: bytes) -> Path:
        """Stores the content that PATH would get if nobody had edited it, and returns where."""
        proposal = paths.SETUP / f"{path.name}.proposed"
        files.write(proposal, content)
        return proposal

    def expect_change(self, path: Path) -> None:
        """Records that the file's service needs a restart, although kezek-setup has not written the file."""
        if str(path) not in self.unapplied:
            self.unapplied.append(str(path))
            self.save()

    @contextlib.contextmanager
    def applying(self, *changeable: Path) -> Iterator[bool]:
        """Yields whether one of the files has changed since such a block last succeeded, also in an earlier run."""
        yield any(str(path) in self.unapplied for path in changeable)
        self.unapplied = [name for name in self.unapplied if Path(name) not in changeable]
        self.save()


def digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


@contextlib.contextmanager
def locked() -> Iterator[State]:
    """Yields the state, after waiting for any other kezek-setup on this machine."""
    with paths.LOCK.open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            say("Waiting for another kezek-setup on this machine")
            fcntl.flock(lock, fcntl.LOCK_EX)
        transaction.recover()
        yield State.load()
