# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup holidays`: enters the public holidays that the calendar lacks."""
import argparse
import datetime
from pathlib import Path

from kezek_setup.base import paths
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import consent
from kezek_setup.parts import cluster, history, holidays

SUMMARY = "Enter the public holidays that have a fixed date."
USAGE = "[--key FILE] [--yes]"
DESCRIPTION = """\
Enters this year's remaining holidays for all territories, and from July also next year's. It keeps
every date that an administrator has set."""


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--key", metavar="FILE", type=Path,
                        help="File with an administrator's key (default: this machine's, or ~/.config/kezek/key).")
    consent.add_option(parser)


def enter(client: cluster.Cluster, today: datetime.date, is_confirmed: bool) -> int:
    last = datetime.date(today.year + (today.month >= 7), 12, 31)
    if dates := holidays.missing(history.scan(client).calendar, today, (last - today).days):
        consent.require([f"These days off are missing: {', '.join(map(str, dates))}."], is_confirmed)
    scanned, exit_code = history.scan(client), 0  # The calendar may have changed during the question.
    for date in sorted(set(map(str, dates)) - scanned.calendar.keys()):
        if any(scanned.local_calendar.get(date, {}).values()):  # A later entry would override it (R3).
            say(f"{date} is skipped, because a territory has made it a working day. To override that:\n"
                f"  {cluster.typed_command()} calendar set {date} --working false")
            exit_code = 1
        else:
            client.run("calendar", "set", date, "--working=false")
    say(f"The {'other ' if exit_code else ''}fixed holidays up to {last} have an entry in the calendar.\n"
        "Kezek cannot know Kurban Ait or the days that a decree moves. Enter those on the staff pages.")
    return exit_code


def run(arguments: argparse.Namespace) -> int:
    path = arguments.key or (paths.MACHINE_KEY if paths.MACHINE_KEY.exists() else cluster.personal_key_path())
    if path.exists():
        with cluster.connect(key := cluster.Key.read(path)) as client:
            if client.is_administered_by(key):
                return enter(client, datetime.date.today(), arguments.yes)
    raise Failure(f"there is no key of an administrator of all territories at {path}. Run this command on the town's "
                  "first machine, or give --key FILE")
