# SPDX-License-Identifier: Apache-2.0
"""The ledgers that country.py measures. Each is built when it is first needed, and kept in a directory."""
from __future__ import annotations

import datetime
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Callable

import country_ledger
from country_site import NOON, TIMEOUT_S, Site, cluster, hash_key, run

LARGE_ENTRY_COUNT = 10_000_000
"""The length of the large ledger at scale 1."""
YEAR_CLOCK_RATE = 100_000
"""The fastest demonstration clock, on which a year takes 315 seconds."""
YEAR_END = datetime.datetime.fromisoformat(NOON) + datetime.timedelta(days=365)
BENCH_TERRITORIES_MAX = 1000


class Store:
    """Keeps ledgers and their actors' keys in `directory`. The programs of `build` make those that are missing."""

    def __init__(self, build: pathlib.Path, directory: pathlib.Path) -> None:
        self.build, self.directory = build, directory
        self.keys = directory / "keys"
        self.key_hashes = [hash_key(build, self.keys / role) for role in ("administrator", "portal")]
        if not (self.keys / "pseudonym-keys").exists():
            run(build / "bin/kezek-gateway", "keys", "--generate", "--pseudonym-keys", self.keys / "pseudonym-keys")

    def site(self, ledger: pathlib.Path, node_count: int = 1) -> Site:
        return Site(self.build, self.keys, ledger, node_count)

    def keep(self, name: str, make: Callable[[pathlib.Path], None]) -> pathlib.Path:
        """Returns the ledger `name`. One that `make` did not complete never gets that name."""
        path, unfinished = self.directory / name, self.directory / f"{name}.unfinished"
        if not path.exists():
            print(f"building {path}", file=sys.stderr, flush=True)
            shutil.rmtree(unfinished, ignore_errors=True)
            make(unfinished)
            unfinished.rename(path)
        return path

    def generate(self, path: pathlib.Path, scale: float, *options: str) -> None:
        with subprocess.Popen([sys.executable, country_ledger.__file__, "--scale", str(scale), *options],
                              stdout=subprocess.PIPE) as generator:
            subprocess.run([self.build / "bin/kezek-audit", "import", "--from", "/dev/stdin", "--data", path],
                           stdin=generator.stdout, stdout=subprocess.DEVNULL, check=True)
        if generator.returncode != 0:
            raise RuntimeError(f"{country_ledger.__file__} exited with {generator.returncode}")

    def save(self, site: Site, path: pathlib.Path) -> None:
        """Stops the site's only node, and saves its ledger without the state image, which suits only one build."""
        site.stop_nodes()
        shutil.copytree(site.nodes[1].directory, path, ignore=shutil.ignore_patterns("state"))

    def country(self, scale: float) -> pathlib.Path:
        return self.keep(f"country-{scale:g}",
                         lambda path: self.generate(path, scale, "--key-hashes", *self.key_hashes))

    def without_actors(self, scale: float) -> pathlib.Path:
        """Returns the country for kezek-bench, whose applications with a privilege would need a clerk's signature."""
        return self.keep(f"without-actors-{scale:g}", lambda path: self.generate(path, scale))

    def town(self, scale: float, territory: int) -> pathlib.Path:
        """Returns a ledger that has only this territory of the country."""
        return self.keep(f"town-{scale:g}-{territory}", lambda path: self.generate(
            path, scale, "--key-hashes", *self.key_hashes, "--territory", str(territory)))

    def idle_year(self, scale: float) -> pathlib.Path:
        """Returns the country after a node has written a year's mornings, evenings and checkpoints by itself."""
        def make(path: pathlib.Path) -> None:
            with self.site(self.country(scale)) as site:
                site.start_nodes()
                site.wait_for_checkpoint()  # The next start is from an image, and so misses no day.
                site.start_nodes(rate=YEAR_CLOCK_RATE)
                cluster.wait_for(lambda: site.metric("ledger_time_seconds") >= YEAR_END.timestamp(), TIMEOUT_S,
                                 "the end of the year")
                self.save(site, path)
        return self.keep(f"year-{scale:g}", make)

    def large(self, scale: float) -> pathlib.Path:
        """Returns the country with further applications, up to at least LARGE_ENTRY_COUNT entries times the scale."""
        territory_count = min(len(country_ledger.plan(scale)), BENCH_TERRITORIES_MAX)

        def make(path: pathlib.Path) -> None:
            with self.site(self.without_actors(scale)) as site:
                site.start_nodes()
                while site.metric("applied_index") < LARGE_ENTRY_COUNT * scale:
                    site.bench("append", "--territories", territory_count, "--connections", 4, "--outstanding", 1024,
                               "--warmup-ms", 0, "--seconds", 1)
                site.add_actor(country_ledger.ADMINISTRATOR, "administrator")
                site.add_actor(country_ledger.PORTAL, "portal")
                site.wait_for_checkpoint()
                self.save(site, path)
        return self.keep(f"large-{scale:g}", make)
