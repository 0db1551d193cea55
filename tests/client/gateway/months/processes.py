# SPDX-License-Identifier: Apache-2.0
"""The real processes of the simulation, and the events for which it waits."""
from __future__ import annotations

import datetime
import typing

from mailing_town import NAMES, MailingTown

import portal

TOWN, VILLAGE, PROBES = 1, 2, 3
"""The territories. The last has only the applications of wait_for_notifier()."""

Json = dict[str, typing.Any]
Response = tuple[int, typing.Any]


class Processes(MailingTown):
    def __init__(self, first_day: datetime.date) -> None:
        super().__init__(f"{first_day}T07:00:01+05:00")
        self.kindergartens = 0
        self.today = first_day

    def make(self) -> None:
        super().make()
        for number, name in (VILLAGE, "Көктал"), (PROBES, "Сынақ"):
            self.kezek("territory", "set", number, "--name", name, "--utc-offset-minutes", 300)

    def now(self) -> datetime.datetime:
        """Returns the time that was last set, so that set_clock() does not wait for the gateway's estimate of it."""
        return self.instant

    def set_clock(self, instant: str, rate: int = 1) -> None:
        self.instant = datetime.datetime.fromisoformat(instant)
        self.today = self.instant.date()
        super().set_clock(instant, rate)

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
