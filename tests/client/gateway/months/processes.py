# SPDX-License-Identifier: Apache-2.0
"""The real processes of the simulation, and the events for which it waits."""
from __future__ import annotations

import datetime
import json
import os
import pathlib
import shutil
import struct
import time
import typing
import unittest.mock

from mailing_town import NAMES, MailingTown

import portal

import cluster

TOWN, VILLAGE, PROBES = 1, 2, 3
"""The territories. The last has only the applications of wait_for_notifier()."""

TIME_SKIP = pathlib.Path(shutil.which(portal.GATEWAY) or portal.GATEWAY).with_name("libkezek-time-skip.so")

Json = dict[str, typing.Any]
Response = tuple[int, typing.Any]


def local_time(date: datetime.date, hour: str) -> datetime.datetime:
    """Returns the time at which the clock is set to let HOUR pass, which is a few seconds later."""
    return datetime.datetime.fromisoformat(f"{date}T{hour}:05+05:00")


class Processes(MailingTown):
    """The gateway's clock skips the same time as the node's (time_skip.c). Otherwise the gateway would take the jumps
    for a fast clock, and no hour could pass while the node is stopped."""

    def __init__(self, first_day: datetime.date) -> None:
        self.instant = local_time(first_day, "07:00")
        self.origin_s = self.instant.timestamp() - time.monotonic()
        """The time of the simulation less the machine's monotonic time, before the first skip."""
        self.skipped_s = 0
        super().__init__(self.instant.isoformat())
        self.kindergartens = 0

    @property
    def today(self) -> datetime.date:
        return self.instant.date()

    def start_gateway(self, says: bytes = b"ready") -> None:
        assert TIME_SKIP.exists(), f"{TIME_SKIP} is missing; build the target kezek-time-skip"
        variables = cluster.preloading(TIME_SKIP) | {
            "KZ_TIME_SKIP": str(self.directory / "time-skip"),
            "ASAN_OPTIONS": f"{os.environ.get('ASAN_OPTIONS', '')}:verify_asan_link_order=0"}
        with unittest.mock.patch.dict(os.environ, variables):
            super().start_gateway(says)

    def make(self) -> None:
        super().make()
        for number, name in (VILLAGE, "Көктал"), (PROBES, "Сынақ"):
            self.kezek("territory", "set", number, "--name", name, "--utc-offset-minutes", 300)
        for number in TOWN, VILLAGE, PROBES:
            self.ignore_outages(number)

    def now(self) -> datetime.datetime:
        """Returns the time that was last set."""
        return self.instant

    def skip(self, seconds: int) -> None:
        """Advances the gateway's clock, which also ends its shorter delays."""
        self.skipped_s += seconds
        with open(os.open(self.directory / "time-skip", os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
            file.write(struct.pack("q", self.skipped_s))  # The gateway has mapped the file, so it is never truncated.

    def stop_until(self, instant: datetime.datetime) -> None:
        """Stops the node, and lets the time until INSTANT pass for the gateway."""
        self.nodes.stop()
        self.instant = instant
        self.skip(max(0, round(instant.timestamp() - time.monotonic() - self.origin_s) - self.skipped_s))
        if "gateway" in self.processes:
            self.wait_for(lambda: portal.Town.now(self) >= instant.replace(second=0))

    def set_clock(self, instant: str, rate: int = 1) -> None:
        self.stop_until(datetime.datetime.fromisoformat(instant))
        super().set_clock(instant, rate)
        self.skip(1)  # The gateway need not wait before it reconnects.

    def settle(self) -> int:
        """Waits until no clock entry is due, and the gateway has all entries. Returns the index of the last one."""
        def read_if_idle() -> int:
            metrics = self.nodes[1].metrics()
            return 0 if metrics["kezek_due"] else int(metrics["kezek_applied_index"])

        last = self.wait_for(read_if_idle)
        self.wait_for(lambda: self.figure("applied_index") >= last)
        return last

    def ask_once(self, method: str, path: str, body: object, headers: dict[str, str] | None) -> typing.Any:
        """Returns None after 503, so that ask() repeats the request. Each change of the clock restarts the node."""
        response = super().ask_once(method, path, body, headers)
        return None if response and response[0] == 503 and path.startswith("/api/") else response

    def restart_mirrors(self) -> None:
        """Kills the gateway and stops the notifier, which must both recover what they derive from the ledger."""
        self.kill_gateway()
        self.start_gateway()
        self.start_mailing()

    def read_as_family(self, number: int, code: portal.Code, path: str = "") -> Json:
        status, body = self.get(f"/api/v1/applications/{number}{path}", Authorization=f"Receipt {code.digits}")
        assert status == 200, (number, path, body)
        return body

    def read_as_public(self, path: str, index: int) -> Json:
        """Returns a response that reflects the entry INDEX. The gateway caches an older one for a second."""
        while True:
            status, body = self.get(f"/api/v1/{path}")
            assert status == 200, (path, body)
            if body["index"] >= index:
                return body
            self.skip(1)

    def read_entries(self, first: int, last: int) -> list[Json]:
        if first > last:
            return []
        lines = self.kezek("watch", "--from", first, "--to", last, "-o", "json", who="messages")
        return [json.loads(line) for line in lines.splitlines()]

    def new_iin(self) -> str:
        self.family_count += 1
        return portal.iin(self.family_count)

    def wait_for_notifier(self) -> None:
        """Waits until the notifier's mirror has all entries, which it shows by knowing a later application."""
        code = portal.Code()
        status, body = self.post("/api/v1/applications", {
            "territory": PROBES, "birth_year": 2024, "kind": "ordinary", "iin": self.new_iin(),
            "secret_hash": code.hash})
        assert status == 201, body
        path = f"/api/v1/applications/{body['application']}/addresses"
        self.wait_for(lambda: self.get(path, Authorization=f"Receipt {code.digits}")[0] == 200)

    def notifications_to(self, address: str) -> list[str]:
        """Returns the name of each notification that ADDRESS has received."""
        return [NAMES[message["subject"].rpartition(" (")[0]] for message in self.mail.messages_to(address)]
