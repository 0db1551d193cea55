# SPDX-License-Identifier: Apache-2.0
"""The ledgers that country.py measures. Each is built when it is first needed, and kept in a directory."""
from __future__ import annotations

import contextlib
import datetime
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Iterator

import country_ledger
import country_work
from country_site import NOON, Site, hash_key, run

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

    @contextlib.contextmanager
    def building(self, path: pathlib.Path) -> Iterator[pathlib.Path]:
        """Yields the place at which to build a ledger. It moves to `path` only if the context ends without an error."""
        print(f"building {path}", file=sys.stderr, flush=True)
        unfinished = path.with_name(f"{path.name}.unfinished")
        shutil.rmtree(unfinished, ignore_errors=True)
        yield unfinished
        unfinished.rename(path)

    def generated(self, name: str, scale: float, *options: str, script: str = country_ledger.__file__) -> pathlib.Path:
        """Returns the ledger that the script writes with these options."""
        path = self.directory / name
        if not path.exists():
            command = [sys.executable, script, "--scale", str(scale), *options]
            with self.building(path) as unfinished, subprocess.Popen(command, stdout=subprocess.PIPE) as generator:
                subprocess.run([self.build / "bin/kezek-audit", "import", "--from", "/dev/stdin", "--data", unfinished],
                               stdin=generator.stdout, stdout=subprocess.DEVNULL, check=True)
                if generator.wait() != 0:
                    raise RuntimeError(f"{script} exited with {generator.returncode}")
        return path

    def country(self, scale: float) -> pathlib.Path:
        return self.generated(f"country-{scale:g}", scale, "--key-hashes", *self.key_hashes)

    def working(self, scale: float) -> pathlib.Path:
        return self.generated(f"working-{scale:g}", scale, "--leader", str(self.build / "bin/kz_leader"),
                              script=country_work.__file__)

    def without_actors(self, scale: float) -> pathlib.Path:
        """Returns the country for kezek-bench, whose applications with a privilege would need a clerk's signature."""
        return self.generated(f"without-actors-{scale:g}", scale)

    def town(self, scale: float, territory: int) -> pathlib.Path:
        """Returns a ledger that has only this territory of the country."""
        return self.generated(f"town-{scale:g}-{territory}", scale, "--key-hashes", *self.key_hashes,
                              "--territory", str(territory))

    def idle_years(self, scales: list[float]) -> list[pathlib.Path]:
        """Returns for each scale the country after a node has written a year's mornings, evenings and checkpoints.

        The missing ones are built at the same time, because each mostly waits for its clock.
        """
        paths = [self.directory / f"year-{scale:g}" for scale in scales]
        with contextlib.ExitStack() as stack:
            missing = [(stack.enter_context(self.building(path)), stack.enter_context(self.site(self.country(scale))))
                       for scale, path in zip(scales, paths, strict=True) if not path.exists()]
            for _, site in missing:
                site.start_nodes()
                site.wait_for_checkpoint()  # The next start is from an image, and so misses no day.
            for _, site in missing:
                site.start_nodes(rate=YEAR_CLOCK_RATE)
            for _, site in missing:
                site.wait_for_time(YEAR_END)
                site.stop_nodes()
            for unfinished, site in missing:
                site.save_ledger(unfinished)
        return paths

    def large(self, scale: float) -> pathlib.Path:
        """Returns the country with further applications, up to at least LARGE_ENTRY_COUNT entries times the scale."""
        path = self.directory / f"large-{scale:g}"
        if not path.exists():
            territory_count = min(len(country_ledger.plan(scale)), BENCH_TERRITORIES_MAX)
            with self.building(path) as unfinished, self.site(self.without_actors(scale)) as site:
                site.start_nodes()
                while site.metric("applied_index") < LARGE_ENTRY_COUNT * scale:
                    site.bench("append", "--territories", territory_count, "--connections", 4, "--outstanding", 1024,
                               "--warmup-ms", 0, "--seconds", 1)
                site.add_actor(country_ledger.ADMINISTRATOR, "administrator")
                site.add_actor(country_ledger.PORTAL, "portal")
                site.wait_for_checkpoint()
                site.stop_nodes()
                site.save_ledger(unfinished)
        return path
