# SPDX-License-Identifier: Apache-2.0
"""A town with a notifier whose options the test chooses, for the tests and the benchmark of delivery channels."""
from __future__ import annotations

import pathlib
import re
import sys
from collections.abc import Iterable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

import portal  # noqa: E402

QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}
Family = tuple[int, portal.Code]


class NotifyingTown(portal.Town):
    def __init__(self, instant: str = "2026-11-24T10:00:00+05:00", entries: Iterable[dict] | None = None,
                 nodes: int = 1) -> None:
        super().__init__(instant, nodes, 1, entries=entries)
        self.options = ["--messages", str(self.directory / "messages.socket")]
        self.family_count = 0

    def make(self) -> None:
        super().make()
        key = self.kezek("key", "show", who="messages").strip()
        self.kezek("actor", "set", 3, "--role", "auditor", "--territory", 0, "--key-hash", key)

    def log(self) -> str:
        path = self.directory / "messages.log"
        return path.read_text() if path.exists() else ""

    def start_notifier(self, *options: object, url: str = "https://kezek.example.kz") -> None:
        """Starts or restarts the notifier. URL is the portal's."""
        if "messages" in self.processes:
            self.stop("messages")
        starts = self.log().count(" ready")
        self.start("messages", "messages", "--messages", self.directory / "messages.socket", "--addresses",
                   self.directory / "addresses", "--endpoints", self.nodes.endpoints, "--key",
                   self.directory / "messages/kezek/key", "--data", self.directory / "messages-copy", "--portal", url,
                   *options)
        process = self.processes["messages"]
        self.wait_for(lambda: self.log().count(" ready") > starts or process.poll() is not None)
        assert process.poll() is None, self.log()

    def apply(self) -> Family:
        self.family_count += 1
        code = portal.Code()
        wanted = QUEUE | {"iin": portal.iin(self.family_count), "secret_hash": code.hash}
        status, answer = self.post("/api/v1/applications", wanted)
        assert status == 201, answer
        return answer["application"], code

    def subscribe(self, way: str, address: str, family: Family | None = None, **more: object) -> Family:
        """Subscribes FAMILY, or a new family. For e-mail, the notifier then sends the confirmation link."""
        number, code = family or self.apply()
        wanted = {"way": way, "address": address, "language": "ru"} | more
        # The notifier's mirror may not have the application yet.
        self.wait_for(lambda: self.post(f"/api/v1/applications/{number}/addresses", wanted, code)[0] == 200)
        return number, code

    def confirm(self, text: str) -> None:
        """Opens the confirmation link in the e-mail TEXT."""
        number, token = re.search(r"/n/(\d+)#confirm=([0-9a-f]{32})", text).groups()
        path = f"/api/v1/applications/{number}/addresses/confirm"
        self.wait_for(lambda: self.post(path, {"token": token})[0] == 200)

    def outcome(self, family: Family) -> str | None:
        """Returns the outcome of the last notification to the family's first address."""
        number, code = family
        status, answer = self.get(f"/api/v1/applications/{number}/addresses", Authorization=f"Receipt {code.digits}")
        return answer["addresses"][0]["outcome"] if status == 200 and answer["addresses"] else None

    def call_everybody(self) -> None:
        """Offers a place for each family, and lets the next morning begin."""
        self.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places",
                   self.family_count)
        self.set_clock("2026-11-24T18:00:05+05:00")
        self.wait_for(lambda: self.get("/api/v1/bulletins?territory=1")[1]["lists"])
        self.set_clock("2026-11-25T07:00:01+05:00")

    def terminate_notifier(self) -> int:
        """Sends SIGTERM and returns the exit code. It gives up before any of the channels' own timeouts."""
        process = self.processes.pop("messages")
        process.terminate()
        try:
            return process.wait(timeout=45)
        finally:
            process.kill()
