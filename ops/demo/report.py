# SPDX-License-Identifier: Apache-2.0
"""The demonstration's report: a text file with the timeline, the figures, and what a visitor can try."""

from __future__ import annotations

import os
import shlex
import textwrap
import time
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import pathlib

    from demo import portal  # The tests also have a module of this name.

FILE_NAME = "report.txt"
WIDTH = 120
NODE_DOWNTIME_S = 20
"""How long a node stays down after a visitor has killed it."""


class Report:
    """Appends each text to the file at once, so that a failed run leaves its timeline."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.path = directory / FILE_NAME
        self.started = time.monotonic()
        self.path.write_text("Report of Kezek's demonstration\n", encoding="utf-8")

    def write(self, text: str) -> None:
        with self.path.open("a", encoding="utf-8") as file:
            file.write(f"{text}\n")

    def heading(self, title: str) -> None:
        self.write(f"\n{title}\n{'-' * len(title)}\n")

    def event(self, text: str) -> None:
        prefix = f"[{time.monotonic() - self.started:6.1f} s] "
        self.write(textwrap.fill(text, WIDTH, initial_indent=prefix, subsequent_indent=" " * len(prefix)))

    def suggest(self, town: portal.Portal, village: int, application: int, pages: tuple[str, str, str]) -> None:
        """Lists what to try. APPLICATION waits in the village, and the first of the families' PAGES is its own."""
        waiting, attending, in_transfer = pages
        programs, directory = shlex.quote(os.path.relpath(town.programs)), shlex.quote(str(town.directory))
        self.heading("What to try")
        self.write(f"""\
Open the pages of three families. Each address contains the family's code, so you can act as that family.

  Waiting in the village:    {waiting}
  Attending a kindergarten:  {attending}
  In a transfer:             {in_transfer}

The banner of each page names the next step, offers invented identity numbers, and advances the clock. Before each
evening, the kindergartens report free places for your children. The pages are also available in Kazakh and Russian.

To try any staff role, open {town.address}/en/staff.

Query the cluster from another terminal. If the demonstration runs in a container, first run `ops/container shell`.

  unset KEZEK_ENDPOINTS
  export KEZEK_CLUSTER_FILE={shlex.quote(os.path.relpath(town.known))} KEZEK_KEY={directory}/{town.key.name}
  {programs}/kezek endpoint status
  {programs}/kezek queue {village} 2018 ordinary 1 10
  {programs}/kezek-audit explain --data {directory}/replay --application {application}

You can also kill the leader yourself, with the last command in this file. The portal keeps working, and the node is
restarted after {NODE_DOWNTIME_S} seconds.""")
