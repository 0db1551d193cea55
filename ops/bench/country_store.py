# SPDX-License-Identifier: Apache-2.0
"""The ledgers that the benchmarks read. Each is generated when it is first needed, and kept in a directory."""
from __future__ import annotations

import argparse
import dataclasses
import json
import pathlib
import shutil
import subprocess
import sys

import country_ledger
import nodes
from country_site import Site, hash_key, run


@dataclasses.dataclass(frozen=True)
class Age:
    children: int
    days: int


AGES = {"town-8w": Age(8_000, 56), "town-5y": Age(8_000, 1_826),
        "city-8w": Age(100_000, 56), "city-1y": Age(100_000, 365)}


def add_ledgers_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--ledgers", type=pathlib.Path, default=nodes.ROOT / "build/ledgers", metavar="DIR",
                        help="Directory that keeps generated ledgers between runs (default: build/ledgers).")


class Store:
    """Keeps ledgers and their actors' keys in `directory`.

    The programs of `build` generate the missing ones. Those of `measured`, by default the same, run on them.
    """

    def __init__(self, build: pathlib.Path, directory: pathlib.Path, measured: pathlib.Path | None = None) -> None:
        self.generator = build / "bin/kz_generate"
        self.build, self.directory = measured or build, directory.resolve()
        self.keys = self.directory / "keys"
        self.key_hashes = [hash_key(build, self.keys / role) for role in country_ledger.ROLES]
        if not (self.keys / "pseudonym-keys").exists():
            run(build / "bin/kezek-gateway", "keys", "--generate", "--pseudonym-keys", self.keys / "pseudonym-keys")

    def site(self, ledger: pathlib.Path, node_count: int = 1) -> Site:
        return Site(self.build, self.keys, ledger, node_count)

    def generated(self, *options: object, days: int = 0) -> pathlib.Path:
        """Returns the ledger that begins as country_ledger.py says with these options, after `days` of work."""
        words = list(map(str, options))
        path = self.directory / "-".join([*(word.lstrip("-") for word in words), "after", str(days)])
        if path.exists():
            return path
        print(f"generating {path}", file=sys.stderr, flush=True)
        unfinished = path.with_name(f"{path.name}.unfinished")
        shutil.rmtree(unfinished, ignore_errors=True)
        with subprocess.Popen([sys.executable, country_ledger.__file__, *words, "--key-hashes", *self.key_hashes],
                              stdout=subprocess.PIPE) as commands:
            subprocess.run([self.generator, unfinished, str(days)], stdin=commands.stdout, check=True)
        if commands.returncode != 0:
            raise RuntimeError(f"{country_ledger.__file__} exited with {commands.returncode}")
        return unfinished.rename(path)

    def pack(self, ledger: pathlib.Path, directory: pathlib.Path) -> dict[str, pathlib.Path]:
        """Writes what an auditor has into `directory`: a ledger file, and a cluster file with its first nodes."""
        audit, files = self.build / "bin/kezek-audit", {name: directory / name for name in ("ledger", "cluster")}
        run(audit, "pack", "--data", ledger, "--out", files["ledger"])
        first = json.loads(run(audit, "export", "--data", ledger, "--to", 1))
        members = [{name: member[name] for name in ("id", "client", "key")} for member in first["members"]]
        files["cluster"].write_text(json.dumps({"cluster": first["cluster"], "nodes": members}))
        return files

    def country(self, scale: float, days: int = 0) -> pathlib.Path:
        return self.generated("--scale", f"{scale:g}", days=days)

    def territory(self, scale: float, territory: int) -> pathlib.Path:
        """Returns a ledger that has only this territory of the country."""
        return self.generated("--scale", f"{scale:g}", "--territory", territory)

    def town(self, age: Age) -> pathlib.Path:
        return self.generated("--town", age.children, 0, days=age.days)
