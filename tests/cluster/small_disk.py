# SPDX-License-Identifier: Apache-2.0
"""A small file system of a test's own, which can be filled to its last byte or frozen.

Unless the test names a file system: ext4 in a loop-mounted file where the machine has loop devices, else a tmpfs with a
limit. All need root.
"""
from __future__ import annotations

import contextlib
import errno
import os
import pathlib
import shutil
import subprocess


class SmallDisk:
    """A file system of SIZE bytes at DIRECTORY/name, until unmount(). Raises OSError where there are no mounts."""

    def __init__(self, directory: pathlib.Path, name: str, size: int, kind: str | None = None):
        self.path = directory / name
        self.filler = self.path / "filler"
        self.path.mkdir()
        self.image = directory / f"{name}.image"
        self.kind = kind or "ext4"
        if not self._mount_image(size):
            if kind is not None:
                raise OSError(f"cannot mount {kind}: that needs root, loop devices, mkfs.{kind} and kernel support")
            self.kind = "tmpfs"
        if self.kind == "tmpfs" and not self._run("mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", self.path):
            raise OSError("this place has no mounts")

    @staticmethod
    def _run(*words: object) -> bool:
        return subprocess.run([str(word) for word in words], capture_output=True, check=False).returncode == 0

    def _mount_image(self, size: int) -> bool:
        mkfs = shutil.which(f"mkfs.{self.kind}", path=os.environ["PATH"] + ":/usr/sbin")
        if mkfs is None:
            return False
        with self.image.open("wb") as file:
            file.truncate(size)
        options = ["-m", "0"] if self.kind == "ext4" else []
        if self._run(mkfs, "-q", *options, self.image) and self._run("mount", "-o", "loop", self.image, self.path):
            return True
        self.image.unlink()
        return False

    def fill(self) -> None:
        """Writes to the filler until not one byte more can be had."""
        file = os.open(self.filler, os.O_WRONLY | os.O_CREAT | os.O_APPEND)
        try:
            size = 1 << 20
            while size > 0:
                try:
                    if os.write(file, bytes(size)) == 0:
                        raise OSError("full")
                except OSError:
                    size //= 2
            try:
                os.fsync(file)
            except OSError as error:
                if error.errno != errno.ENOSPC:
                    raise
        finally:
            os.close(file)

    def make_room(self) -> None:
        self.filler.unlink(missing_ok=True)

    @contextlib.contextmanager
    def frozen(self):
        """Blocks every write. A blocked writer cannot be killed, so a detached shell thaws the disk even if the test dies."""
        assert self.path.is_mount(), "fsfreeze would freeze the file system above this directory"
        script = 'fsfreeze --freeze "$0" && { trap "" PIPE; echo frozen; read -r _; fsfreeze --unfreeze "$0"; }'
        shell = subprocess.Popen(["setsid", "--fork", "sh", "-c", script, self.path], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        try:
            if not shell.stdout.readline():
                raise OSError(f"cannot freeze {self.path}")
            yield
        finally:
            shell.communicate()

    def unmount(self) -> None:
        self._run("umount", "-l", self.path)
