# SPDX-License-Identifier: Apache-2.0
"""The Markdown table that ops/bench/compare prints, in the form that docs/performance.md has."""
from __future__ import annotations

import dataclasses
import statistics
from collections.abc import Mapping, Sequence

from systems import Result, Shape

PEERS = ("etcd", "PostgreSQL", "NATS", "Valkey")
PEERS_OF_LOAD = {"write": PEERS, "position": ("PostgreSQL",)}
KEZEK, BASELINE = "Kezek", "Baseline"


@dataclasses.dataclass
class Row:
    load: str
    shape: Shape
    results: dict[str, list[Result]] = dataclasses.field(default_factory=dict)
    """The result of each system in each round."""
    failed: set[str] = dataclasses.field(default_factory=set)

    def is_measured(self, system: str) -> bool:
        return system in self.results and system not in self.failed

    def rates(self, system: str) -> list[float]:
        return [result.per_second for result in self.results[system]]

    def format_rate(self, system: str) -> str:
        if system in PEERS and system not in PEERS_OF_LOAD[self.load]:
            return ""
        if not self.is_measured(system):
            return "**failed**" if system in self.failed else "**omitted**"
        return f"{float(f'{statistics.median(self.rates(system)):.3g}'):,.0f}"

    def format_latency(self) -> str:
        if not self.is_measured(KEZEK):
            return ""
        return f"{statistics.median(result.p50_ms for result in self.results[KEZEK]):.1f} ms"

    def format_ratio(self, rivals: Sequence[str]) -> str:
        """Returns Kezek's ratio to the rival with the highest median. There is none if the best one may be missing."""
        if missing := [system for system in (*rivals, KEZEK) if not self.is_measured(system)]:
            return f"**none without {', '.join(missing)}**"
        best = max(rivals, key=lambda rival: statistics.median(self.rates(rival)))
        ratios = [ours / theirs for ours, theirs in zip(self.rates(KEZEK), self.rates(best), strict=True)]
        return f"{statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f}), {best}"


def print_table(rows: Sequence[Row], versions: Mapping[str, str], rounds: int, seconds: int) -> None:
    """Every peer has a column, even if it did not run. `versions` has the systems that were chosen."""
    baseline = [BASELINE] if BASELINE in versions else []
    systems = [*PEERS, *baseline, KEZEK]
    titles = ["Request", "Connections × requests in flight",
              *(f"{system} {versions.get(system, '')}".strip() for system in systems),
              "Kezek's median latency", "Ratio to the best peer", *("Ratio to the baseline" for _ in baseline)]
    lines = [titles, ["---"] * len(titles)]
    for row in rows:
        lines.append([row.load.capitalize(), f"{row.shape.connections} × {row.shape.in_flight}",
                      *map(row.format_rate, systems), row.format_latency(), row.format_ratio(PEERS_OF_LOAD[row.load]),
                      *(row.format_ratio(baseline) for _ in baseline)])
    for cells in lines:
        print("|" + "".join(f" {cell} |" if cell else " |" for cell in cells))
    print(f"\nThe rates are requests per second, as medians of {rounds} × {seconds} seconds. Ratios are computed "
          "within each round.\nOnly Kezek uses TLS. Valkey has three synced copies, but no consensus.")
