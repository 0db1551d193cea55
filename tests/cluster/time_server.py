# SPDX-License-Identifier: Apache-2.0
"""Sets the wall clocks of real nodes and their state of synchronization, as a shared time server does."""
from __future__ import annotations

import pathlib
from collections.abc import Iterable

import clocks
import cluster

CALLS = pathlib.Path(cluster.PROGRAM).with_name("libkezek-failing-calls.so")
IS_AVAILABLE = bool(clocks.LIBRARIES) and CALLS.exists()


class TimeServer:
    """Must be created before the nodes start. It adds to their environments. Their monotonic clocks stay true."""

    def __init__(self, nodes: Iterable[cluster.Node]) -> None:
        self.clocks: dict[int, clocks.Clock] = {}
        for node in nodes:
            self.switch = node.directory.absolute().with_name("synchronized")
            before = node.environment
            self.clocks[node.number] = clocks.Clock(node)
            node.environment = {**before, **node.environment, **cluster.preloading(clocks.LIBRARIES[0], CALLS),
                                "KZ_SYNCHRONIZED": str(self.switch)}
        self.set(0)

    def set(self, ahead_s: float, is_synchronized: bool = True) -> None:
        """From now on, all clocks are AHEAD_S seconds ahead of this machine's."""
        for clock in self.clocks.values():
            clock.set(ahead_s)
        if is_synchronized:
            self.switch.touch()
        else:
            self.switch.unlink(missing_ok=True)
