# SPDX-License-Identifier: Apache-2.0
"""A copy of the sources in which one bug at a time is planted, and the programs that are built from it."""
from __future__ import annotations

import pathlib
import shutil
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
PLACE = ROOT / "build" / "mutants"
PARTS = ("CMakeLists.txt", "client", "docs", "log", "node", "ops", "statemachine", "tests")
PRODUCT = ("client", "log", "node", "statemachine")

Mutant = tuple[str, ...]
"""What the bug is, then the pieces of text that change: from and to in turn. No file is named: a piece stands once in the
product's sources, so it is found after its function has moved."""


def sources() -> dict[pathlib.Path, str]:
    """The product's C files, by their path from the root."""
    files = (file for part in PRODUCT for file in sorted((ROOT / part).rglob("*.c")))
    return {file.relative_to(ROOT): file.read_text(encoding="utf-8") for file in files}


def plant(texts: dict[pathlib.Path, str], mutant: Mutant) -> dict[pathlib.Path, str]:
    """Returns: the files that the bug changes, with it. Raises: ValueError when a piece does not stand there once."""
    changed: dict[pathlib.Path, str] = {}
    for before, after in zip(mutant[1::2], mutant[2::2], strict=True):
        count = sum(text.count(before) for text in texts.values())
        if count != 1:
            raise ValueError(f"{mutant[0]}: the sources have this {count} times instead of once: {before!r}")
        path = next(path for path, text in texts.items() if before in text)
        changed[path] = changed.get(path, texts[path]).replace(before, after)
    return changed


class Copy:
    """The sources in a folder under build. It stays there, so that the next run builds only what has changed."""

    def __init__(self, place: pathlib.Path = PLACE, changed: dict[pathlib.Path, str] | None = None) -> None:
        self.place = place
        self.texts = sources()
        for part in PARTS:
            files = [ROOT / part] if (ROOT / part).is_file() else (ROOT / part).rglob("*")
            for file in files:
                if file.is_file() and not {"__pycache__", "node_modules"} & set(file.parts):
                    path = file.relative_to(ROOT)
                    self.write(path, changed[path].encode() if changed and path in changed else file.read_bytes())
        self.run("cmake", "-G", "Ninja", "-S", place / "tree", "-B", place / "build", "-DCMAKE_BUILD_TYPE=Debug",
                 "-DCMAKE_C_FLAGS_DEBUG=-O1", "-DKZ_TESTS=ON")

    def write(self, path: pathlib.Path, data: bytes) -> None:
        """Writes a file only where it differs, so that what has not changed is not built again."""
        copy = self.place / "tree" / path
        if not copy.exists() or copy.read_bytes() != data:
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(data)
            copy.chmod((ROOT / path).stat().st_mode)

    @staticmethod
    def run(*command: object) -> None:
        done = subprocess.run([*map(str, command)], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if done.returncode != 0:
            raise SystemExit(f"{done.stdout}\n{' '.join(map(str, command[:3]))} failed")

    def build(self, mutant: Mutant, *programs: str) -> pathlib.Path:
        """Builds programs with the bug. Returns: the folder where they are."""
        changed = plant(self.texts, mutant)
        for path, text in changed.items():
            self.write(path, text.encode())
        try:
            self.run("cmake", "--build", self.place / "build", "--target", *programs)
        finally:
            for path in changed:
                self.write(path, self.texts[path].encode())
        folder = self.place / "programs" / programs[0] / mutant[0].split(":")[0]
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        for program in programs:
            built = (self.place / "build" / path for path in (f"bin/lib{program}.so", f"bin/{program}", f"tests/{program}"))
            shutil.copy2(next(path for path in built if path.exists()), folder)
        return folder
