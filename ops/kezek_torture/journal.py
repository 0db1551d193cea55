# SPDX-License-Identifier: Apache-2.0
"""The journal of a torture run, from which the run is resumed and reported.

It is a JSON Lines file. Each invocation that runs batches is a *part*, and begins with a line that has `part`, `commit`
and `programs`. Each later line is a finished batch, and has `kind`. Every line is synced before the next one is
written, so a crash can damage only the last line. That line is ignored, and its batch runs again.
"""
from __future__ import annotations

import hashlib
import json
import os
import pathlib
from collections.abc import Iterable
from typing import Any

Line = dict[str, Any]
PART_KEYS, BATCH_KEYS = {"part", "commit", "programs"}, {"kind", "passed", "seconds"}


class JournalError(Exception):
    """The run cannot be continued or reported. The message says what to do."""


def hash_programs(paths: Iterable[pathlib.Path]) -> str:
    """Returns a digest of the names and contents of these files, and of the files directly in these directories."""
    digest = hashlib.sha256()
    for path in paths:
        for file in sorted(path.iterdir()) if path.is_dir() else [path]:
            if file.is_file():
                digest.update(file.name.encode() + hashlib.sha256(file.read_bytes()).digest())
    return digest.hexdigest()


def parse(text: bytes) -> Line | None:
    try:
        line = json.loads(text)
    except ValueError:
        return None
    is_whole = text.endswith(b"\n") and isinstance(line, dict)
    return line if is_whole and (line.keys() >= PART_KEYS or line.keys() >= BATCH_KEYS) else None


class Journal:
    """Reads the journal at `path`, which may be missing. Only begin_part() and add_batch() write to it."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self.parts: list[Line] = []
        self.batches: list[Line] = []
        self.valid_size = 0
        texts = path.read_bytes().splitlines(keepends=True) if path.exists() else []
        for number, text in enumerate(texts, 1):
            line = parse(text)
            if line is None and number == len(texts):
                break
            if line is None or ("kind" in line and not self.parts):
                problem = "is damaged" if line is None else "does not say which programs it tested"
                raise JournalError(f"line {number} of {path} {problem}; start a new run, without --resume")
            (self.batches if "kind" in line else self.parts).append(line)
            self.valid_size += len(text)

    def append(self, line: Line) -> None:
        text = json.dumps(line, ensure_ascii=False).encode() + b"\n"
        with self.path.open("ab") as file:
            file.truncate(self.valid_size)
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        self.valid_size += len(text)

    def check_programs(self, programs: str) -> None:
        """Raises JournalError unless the run began with the programs that have this digest."""
        if self.parts and self.parts[0]["programs"] != programs:
            raise JournalError(f"the programs or tests have changed since this run began at commit "
                               f"{self.parts[0]['commit']}; restore them and use --resume, or start a new run")

    def begin_part(self, commit: str, programs: str) -> None:
        self.check_programs(programs)
        self.parts.append({"part": len(self.parts) + 1, "commit": commit, "programs": programs})
        self.append(self.parts[-1])

    def add_batch(self, batch: Line, programs: str) -> None:
        """Records a batch, unless the programs were rebuilt while it ran."""
        self.check_programs(programs)
        self.batches.append(batch)
        self.append(batch)
