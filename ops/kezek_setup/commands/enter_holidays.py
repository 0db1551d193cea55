# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup holidays`: enters the public holidays that the calendar lacks."""
import argparse
from pathlib import Path

from kezek_setup.base import paths
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import consent
from kezek_setup.parts import cluster, holidays

SUMMARY = "Enter the public holidays that have a fixed date."
USAGE = "[--key FILE] [--yes]"
DESCRIPTION = """\
Enters this year's remaining holidays for all territories, and from July also next year's. It keeps
every date that an administrator has set. The upkeep does the same, so only a town that was set up
by hand needs this command."""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--key", metavar="FILE", type=Path,
                        help="File with an administrator's key (default: this machine's, or ~/.config/kezek/key).")
    consent.add_option(parser)


def enter(client: cluster.Cluster, is_confirmed: bool) -> None:
    if dates := sorted({str(day.date) for day in holidays.missing(client)}):
        consent.require([f"These days off are missing: {', '.join(dates)}."], is_confirmed)
        holidays.enter(client)
    say("The coming fixed holidays have an entry in the calendar.\n"
        "Kezek cannot know Kurban Ait or the days that a decree moves. Enter those on the staff pages.")


def run(arguments: argparse.Namespace) -> int:
    path = arguments.key or (paths.MACHINE_KEY if paths.MACHINE_KEY.exists() else cluster.personal_key_path())
    if path.exists():
        with cluster.connect(key := cluster.Key.read(path)) as client:
            if client.is_administered_by(key):
                enter(client, arguments.yes)
                return 0
    raise Failure(f"there is no key of an administrator of all territories at {path}. Run this command on the town's "
                  "first machine, or give --key FILE")
