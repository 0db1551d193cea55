# SPDX-License-Identifier: Apache-2.0
"""Assembles the year from its participants, and runs it."""

import collections
import random
import subprocess

from . import abuses, administration, desk, families, heads, mistakes, offers, register, reorganising
from .ledger import Ledger
from .plot import PlotError
from .town import Town

ATTEMPTS_MAX = 40

Year = collections.namedtuple("Year", "ledger abuses")


def generate(leader, seed, honest=False):
    """Returns the ledger as JSON Lines, and the abuses as Plot.summary() describes them. LEADER is kz_leader's path.

    The honest year of a seed has the same town and timetable, and the same entries until the first abuse begins. If
    chance defeats an abuse, the year is run again with other plots, so a ledger never contains an unlisted attempt.
    """
    failures = []
    for attempt in range(ATTEMPTS_MAX):
        with subprocess.Popen([leader], stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8") as process:
            town = Town(Ledger(process), random.Random(seed))
            for participant in (administration, register, offers, heads, families, desk, mistakes, reorganising):
                participant.start(town)
            plots = [] if honest else abuses.start(town, random.Random(f"{seed}/{attempt}"))
            try:
                town.run()
                return Year("".join(town.ledger.lines), [plot.summary() for plot in plots])
            except PlotError as error:
                failures.append(str(error))
    raise AssertionError(f"the abuses could not be planted for seed {seed}: {failures}")
