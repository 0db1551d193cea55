# SPDX-License-Identifier: Apache-2.0
"""A town with two kindergartens, whose families get their notifications in English from a mail server of the test."""
from __future__ import annotations

import datetime
import json
import pathlib

from mail_server import MailServer
from notifying_town import Family, NotifyingTown

CATALOGUE = pathlib.Path(__file__).resolve().parents[4] / "client/common/i18n/en.json"
NAMES = {title: key.removesuffix("_title") for key, title in json.loads(CATALOGUE.read_text())["message"].items()}


class MailingTown(NotifyingTown):
    def __init__(self, instant: str = "2026-11-24T10:00:00+05:00", nodes: int = 1) -> None:
        super().__init__(instant, nodes=nodes)
        self.kindergartens = 2
        self.mail = MailServer()

    def __enter__(self) -> MailingTown:
        super().__enter__()
        self.start_mailing()
        return self

    def __exit__(self, *failure: object) -> None:
        self.mail.repair()
        super().__exit__(*failure)

    def start_mailing(self, *options: object) -> None:
        self.start_notifier("--mail-server", self.mail.url, "--mail-from", "kezek@example.kz", *options)

    def kill_notifier(self) -> None:
        process = self.processes.pop("messages")
        process.kill()
        process.wait()

    def join(self, *wishes: int) -> Family:
        """Returns a new family that has sent its wishes and confirmed its address."""
        number, code = family = self.apply()
        if wishes:
            self.act(family, "wish", kindergartens=list(wishes))
        self.subscribe("mail", f"{number}@example.kz", family, language="en")
        self.confirm(self.read(family, "confirm"))
        return family

    def act(self, family: Family, action: str, **body: object) -> dict:
        status, answer = self.post(f"/api/v1/applications/{family[0]}/{action}", body, family[1])
        assert status == 200, answer
        return answer

    def application(self, family: Family) -> dict:
        return self.get(f"/api/v1/applications/{family[0]}", Authorization=f"Receipt {family[1].digits}")[1]

    def inbox(self, family: Family) -> list[tuple[str, str]]:
        """Returns the name and the text of each notification that the family has received."""
        return [(NAMES[message["subject"].rpartition(" (")[0]], message.get_content())
                for message in self.mail.messages_to(f"{family[0]}@example.kz")]

    def names(self, family: Family) -> list[str]:
        return [name for name, _ in self.inbox(family) if name != "confirm"]

    def read(self, family: Family, name: str) -> str:
        """Waits for the notification NAME, and returns its text."""
        return self.wait_for(lambda: dict(self.inbox(family)).get(name))

    def offer(self, places: int, kindergarten: int = 1) -> None:
        self.write("vacancy", "--kindergarten", kindergarten, "--birth-year", 2022, "--kind", "ordinary", "--places",
                   places)

    def go_to(self, day: str | datetime.date, hour: int) -> None:
        self.set_clock(f"{day}T{hour:02}:00:01+05:00")
        self.settle()

    def settle(self) -> None:
        """Waits until no clock entry is due, and the gateway has all entries."""
        self.wait_for(lambda: self.nodes[1].metrics()["kezek_due"] == 0)
        self.catch_up()

    def metric(self, name: str) -> float | None:
        lines = self.get("/metrics")[1].decode().splitlines()
        return next((float(line.split()[-1]) for line in lines if line.startswith(f"kezek_{name} ")), None)
