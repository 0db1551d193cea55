#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures how long the notifications of a city's morning take to reach a local Postfix. It needs root.

A node, a gateway and the notifier run on this machine. Each family that will be called subscribes by e-mail through the
gateway and confirms its address. The clock runs from 07:00, when the node calls the families, until Postfix has logged
the last delivery. Postfix syncs each e-mail to its queue, and then discards it. The result is one line of JSON.

With --searches, it instead measures the work of finding the families to notify, and needs neither Postfix nor root.
"""
from __future__ import annotations

import argparse
import concurrent.futures
import datetime
import json
import pathlib
import sys
import time
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
FOLDERS = ("cluster", "client/gateway", "client/gateway/notify", "statemachine/rules")
sys.path[:0] = [str(ROOT / "tests" / folder) for folder in FOLDERS] + [str(ROOT / "ops")]

import cluster  # noqa: E402
import debian_mail_servers as debian  # noqa: E402
import nodes  # noqa: E402
import notification_searches  # noqa: E402
import portal  # noqa: E402
from country_store import Store, add_ledgers_option  # noqa: E402
from mail_server import MailServer  # noqa: E402
from model import stories  # noqa: E402
from notifying_town import NotifyingTown  # noqa: E402

KINDERGARTENS = 420
CHILDREN_PER_PLACE = 4
CLIENTS = 8
TIMEOUT_S = 3600
EVENING = "2026-11-16"
MORNING = datetime.datetime.fromisoformat("2026-11-17T07:00:00+05:00")


def code_of(child: int) -> portal.Code:
    return portal.Code(child.to_bytes(16, "big"))


def city(places: int) -> list[dict[str, Any]]:
    """Returns a ledger that ends with the evening on which PLACES are published."""
    story = stories.Smooth()
    for number in range(3, KINDERGARTENS + 1):
        story.write("kindergarten", kindergarten=number, territory=1, name=f"№{number}", open=True)
    for child in range(places * CHILDREN_PER_PLACE):
        story.apply_for(secret_hash=code_of(child).hash)
    for number in range(min(places, KINDERGARTENS)):
        story.vacancy(len(range(number, places, KINDERGARTENS)), number + 1)
    story.evening(EVENING)
    return story.entries


def subscribe(town: NotifyingTown, applications: list[int]) -> None:
    """Subscribes and confirms each family. A mock receives the confirmation links, because Postfix discards them."""
    mock = MailServer()
    town.start_notifier("--mail-server", mock.url, "--mail-from", debian.SENDER)
    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as clients:
        list(clients.map(lambda child: town.subscribe("mail", f"family{child}@example.kz",
                                                      (applications[child], code_of(child))), range(len(applications))))
        cluster.wait_for(lambda: len(mock.messages) >= len(applications), TIMEOUT_S, "the confirmation links")
        list(clients.map(lambda message: town.confirm(message.get_content()), mock.messages))
    town.stop("messages")


def measure(town: NotifyingTown, postfix: debian.DebianMailServer, count: int) -> float:
    """Returns the seconds from 07:00 until Postfix has delivered COUNT e-mails."""
    town.start_notifier("--mail-server", postfix.url, "--mail-from", debian.SENDER)
    town.set_clock((MORNING - datetime.timedelta(seconds=15)).isoformat())
    if postfix.delivered_count() > 0:
        raise RuntimeError("e-mails were sent before the morning")
    deadline = time.monotonic() + TIMEOUT_S
    while postfix.delivered_count() < count:
        if time.monotonic() > deadline:
            raise TimeoutError(f"Postfix delivered only {postfix.delivered_count()} of {count} e-mails")
        time.sleep(0.5)
    return (town.now() - MORNING).total_seconds()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes.add_build_option(parser)
    add_ledgers_option(parser)
    parser.add_argument("--notifications", type=int, default=24_297, metavar="N",
                        help="Number of families that are called and notified (default: %(default)s).")
    parser.add_argument("--searches", type=int, metavar="CHILDREN",
                        help="Measure the closing of a kindergarten, a morning and the search for families that were "
                             "passed over, in a city with this many children. A large city has 100000.")
    options = parser.parse_args()
    count = options.notifications
    if count < 1:
        parser.error(f"--notifications must be at least 1, not {count}")
    if options.searches is not None and options.searches < 1000:
        parser.error(f"--searches must be at least 1000, not {options.searches}")
    portal.KEZEK, portal.AUDIT, portal.GATEWAY, cluster.PROGRAM = (
        str(options.build / "bin" / name) for name in ("kezek", "kezek-audit", "kezek-gateway", "kezekd"))
    if options.searches is not None:
        print(json.dumps(notification_searches.measure(Store(options.build, options.ledgers), options.searches)))
        return 0
    debian.enter(debian.Postfix)
    entries = city(count)
    town = NotifyingTown(f"{EVENING}T18:01:00+05:00", entries)
    with town, debian.Postfix() as postfix:
        subscribe(town, [entry["index"] for entry in entries if entry["type"] == "application"][:count])
        seconds = measure(town, postfix, count)
        print(json.dumps({"name": "notifications", "notifications": count, "delivered": postfix.delivered_count(),
                          "seconds": seconds}))
    return 0


if __name__ == "__main__":
    sys.exit(main())
