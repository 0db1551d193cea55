#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Lends a town (tests/client/gateway/portal.py) to the program that started this one.

    lend.py INSTANT|STORY|districts:CHILDREN:KINDERGARTENS|regions|empty OPTION…

STORY is one of tests/statemachine/rules/model/stories.py, and the town begins a minute after its end. An `empty`
town has one territory and nothing else, as after its setup.

Each line of standard input is a call, ["write", "withdraw", 7]: a method of the town and its arguments. Each line of
standard output is the answer: {"value": …} or {"error": "…"}. The first line tells the address. The end of the input
ends the town.
"""
import datetime
import json
import pathlib
import secrets
import shutil
import subprocess
import sys

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS / folder) for folder in ("client/gateway", "client/gateway/notify", "statemachine/rules")]

import nginx  # noqa: E402
import office  # noqa: E402
import portal  # noqa: E402
from mail_server import MailServer  # noqa: E402
from model import districts, stories  # noqa: E402

OWN_TYPES = "barrier", "checkpoint"


class Town(portal.Town):
    def start_notifier(self, *options: str) -> None:
        """The notifier shares the gateway's key, so the ledger has no actor for it."""
        socket, program, log = (self.directory / name for name in ("messages.socket", "text-messages", "messages.log"))
        program.write_text('#!/bin/sh\ncat >>"$0.jsonl"\n')
        program.chmod(0o700)
        log.write_text("")
        self.start("messages", "messages", "--messages", socket, "--endpoints", self.nodes.endpoints, "--key",
                   self.directory / "gateway/kezek/key", "--data", self.directory / "messages-copy", "--addresses",
                   self.directory / "addresses", "--portal", f"http://127.0.0.1:{self.port}", "--program", program,
                   *options)
        self.wait_for(lambda: " ready" in log.read_text())

    def start_gateway(self, says: bytes = b"ready") -> None:
        """Also starts the notifier, unless it is running."""
        if "messages" not in self.processes:
            self.start_notifier()
        if "--messages" not in self.options:
            self.options += ["--messages", self.directory / "messages.socket"]
        super().start_gateway(says)

    def offer_mail(self) -> None:
        """Restarts the notifier with a mail server on loopback."""
        self.stop("messages")
        self.start_notifier("--mail-server", MailServer().url, "--mail-from", "kezek@example.kz")

    def texts(self, count: int) -> list[dict]:
        """Waits until the department's program has been given COUNT text messages, and returns all."""
        file = self.directory / "text-messages.jsonl"
        self.wait_for(lambda: file.exists() and file.read_bytes().count(b"\n") >= count)
        return [json.loads(line) for line in file.read_text().splitlines()]

    def index(self) -> int:
        """The last entry, from a node: what the gateway tells everybody may be a second old."""
        return json.loads(self.kezek("endpoint", "status", "-o", "json"))[0]["applied_index"]

    def entries(self, first: int) -> list[dict]:
        """The ledger from that entry on, as `kezek` tells it, without what the nodes write by themselves."""
        last = self.index()
        if last < first:
            return []
        lines = self.kezek("watch", "--from", first, "--to", last, "-o", "json", who="gateway")
        return [entry for entry in map(json.loads, lines.splitlines()) if entry["type"] not in OWN_TYPES]

    def describe(self, territory: int, details: dict, kindergarten: int = 0) -> None:
        """Replaces the public details of the territory, or of one of its kindergartens."""
        file = self.directory / "details.json"
        file.write_text(json.dumps(details))
        self.kezek("details", "set", territory, file, *(["--kindergarten", kindergarten] if kindergarten else []))

    def pass_night(self, evening: str, morning: str) -> None:
        """Moves the clock to both instants, and waits until the places are published and no call is due any more."""
        def lists() -> list[dict]:
            return self.get("/api/v1/bulletins?territory=1")[1]["lists"]

        self.set_clock(evening)
        self.wait_for(lambda: any(one["state"] == "published" for one in lists()))
        self.set_clock(morning)
        self.wait_for(lambda: all(one["state"] != "published" and not one["calls_due"] for one in lists()))

    def add_children(self, count: int, wishes: list[int]) -> list[dict]:
        """Applies for COUNT children. With WISHES, they are twins that have this list and are on a break."""
        children = []
        for number in range(count):
            code = portal.Code()
            form = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(number + 1)}
            application = self.post("/api/v1/applications", form | {"secret_hash": code.hash})[1]["application"]
            children.append({"application": application, "code": code.digits})
            for action, body in [("wish", {"kindergartens": wishes}), ("rest", {})] if wishes else []:
                self.post(f"/api/v1/applications/{application}/{action}", body, code)
        clerk = office.Member(self, 20, "clerk")
        for one, other in zip(children, children[1:] + children[:1]) if wishes else []:
            clerk.write(f"/api/v1/applications/{one['application']}/twin", "twin", application=one["application"],
                        twin=other["application"], evidence="5e" * 16)
        return children

    def read_family(self, application: int, code: str) -> dict:
        return self.get(f"/api/v1/applications/{application}", Authorization=f"Receipt {code}")[1]["family"]

    def back_up(self, name: str) -> None:
        """Saves a snapshot under this name."""
        self.kezek("snapshot", "save", self.directory / name, who="gateway")

    def audit(self, *words: object) -> str:
        """Runs kezek-audit on a new snapshot of the ledger, and returns its output."""
        name = f"audited-{secrets.token_hex(4)}"
        self.back_up(name)
        command = [portal.AUDIT, *map(str, words), "--data", self.directory / name]
        return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout

    def restore(self, backup: str = "") -> None:
        """Restores that snapshot, or else the node's ledger, as a new cluster. Reconnects the clients as the manual says."""
        node = self.nodes[1]
        self.stop("gateway")
        self.stop("messages")
        shutil.rmtree(self.directory / "messages-copy")
        node.stop()
        node.cluster_id = secrets.token_hex(16)
        lost = node.directory.rename(self.directory / f"lost-{node.cluster_id}")
        if backup:
            shutil.rmtree(self.directory / "copy")  # The gateway's mirror may have entries that the snapshot lacks.
        subprocess.run([portal.KEZEK, "snapshot", "restore", self.directory / backup if backup else lost, "--data", node.directory,
                        "--cluster-id", node.cluster_id, "--cluster", node.roster], check=True, capture_output=True)
        for store in list(self.directory.glob("*/kezek/known")):
            shutil.rmtree(store)
        node.start().wait_ready()
        self.start_gateway()

    def use_witnesses(self, origin: str, witnesses: list[str]) -> None:
        """Restarts the gateway with this origin and these witnesses ("VKEY URL"), in place of earlier ones."""
        self.kezek("key", "show", who="log")
        if "--log-key" in self.options:
            del self.options[self.options.index("--log-key"):]
        self.options += ["--log-key", self.directory / "log/kezek/key", "--log-origin", origin]
        for witness in witnesses:
            self.options += ["--witness", witness]
        self.stop("gateway")
        self.start_gateway()

    def open_entries(self) -> None:
        """Restarts the gateway so that everybody may read and cache the entries."""
        self.options.insert(0, "--open-entries")
        self.stop("gateway")
        self.start_gateway()

    def start_nginx(self) -> list[object]:
        """Returns the portal's HTTPS address and the file of its certificate."""
        return [f"https://127.0.0.1:{nginx.start(self)[1]}", nginx.certificate(self)]

    def files_with(self, text: str) -> list[pathlib.Path]:
        """The files of all nodes and of the gateway, journals too, that have this text in them."""
        return [path for path in self.directory.rglob("*") if path.is_file() and text.encode() in path.read_bytes()]


def tell(**answer: object) -> None:
    print(json.dumps(answer, default=str), flush=True)


def open_town(begin: str, *options: str) -> Town:
    if begin == "empty":
        return Town("2026-11-23T10:00:00+05:00", 1, 0, *options)
    if begin.startswith("districts:"):
        entries = districts.Districts(*map(int, begin.split(":")[1:])).entries
    elif begin == "regions":
        entries = districts.Regions().entries
    elif hasattr(stories, begin):
        entries = getattr(stories, begin)().entries
    else:
        return Town(begin, 1, 3, *options)
    end = datetime.datetime.fromtimestamp(entries[-1]["time"] / 1000 + 60, datetime.timezone.utc)
    return Town(end.isoformat(), 1, 3, *options, entries=entries)


def main() -> None:
    with open_town(*sys.argv[1:]) as town:
        tell(value=f"http://127.0.0.1:{town.port}")
        for line in sys.stdin:
            name, *arguments = json.loads(line)
            try:
                tell(value=getattr(town, name)(*arguments))
            except (OSError, RuntimeError, TimeoutError) as error:
                tell(error=str(error))


if __name__ == "__main__":
    main()
