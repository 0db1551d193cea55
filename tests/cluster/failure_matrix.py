#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Takes each process of a town through each failure, under load. It needs root.

    failure_matrix.py [--jobs N] [CELL...]      CELL is a name or a pattern: leader/disk_hung, 'gateway/*'

Every cell has a town of its own, and requires the following:

1. While the failure lasts, families see their position, apply and claim through each gateway that it does not affect.
2. Within a minute, the product reports the failure as the table says, and it keeps doing so.
3. Afterwards, all processes are ready and do their work, and the notification that was due is sent.
4. Everything that was acknowledged is on every node, in both gateways and in the backup.
5. No entry is dated in the future.
"""
from __future__ import annotations

import argparse
import concurrent.futures
import contextlib
import dataclasses
import fnmatch
import itertools
import json
import os
import re
import secrets
import subprocess
import sys
import time

import agreement
import attack
import cluster
import failure_kinds
import failure_wrong_answers
import faulty_memory
import network
from failure_town import HOSTS, Town
from small_disk import SmallDisk

sys.path.append(str(attack.ROOT / "tests/client/gateway"))

import portal  # noqa: E402

REPORT_S = 60
HOLD_S = 25
"""A failure lasts longer than the product's timeouts, so that their late effects show."""
STALE_S = 30
POLL_S = 0.5
RATE = 10
DISK_SIZE = 64 << 20
CLOCK_TOLERANCE_S = 5
FAILURES = failure_kinds.FAILURES | failure_wrong_answers.FAILURES

EVERYTHING, POSITIONS, NOTHING = "everything", "positions", "nothing"
HUNG = r"disk.*(respond|answer|finish|hung|hang|stall)|(write|sync).* not (finish|complet)"
FULL = r"disk is full|disk_full|No space left"
DELETED = r"removed|deleted|replaced"
UNREACHABLE = r"no node|reach|no leader|not respond|timed out"
NO_ROLE = r"role|not.allowed|not authorized|revoked"
NO_SERVER = r"pseudonym server"
STUCK = r"no.progress"
DAMAGED = faulty_memory.REPORT

# What the first gateway still serves, and a pattern for each report. The names are those of Cell.read_NAME().
NODE = {
    "killed":         (EVERYTHING, {"health": r"refused"}),
    "stopped":        (EVERYTHING, {"health": r"respon|timed out"}),
    "disk_hung":      (EVERYTHING, {"health": HUNG, "readyz": HUNG, "log": HUNG}),
    "disk_full":      (EVERYTHING, {"log": FULL}),  # It stays ready while it can write into its reserve.
    "files_deleted":  (EVERYTHING, {"health": r".", "log": DELETED}),
    "cut_off":        (EVERYTHING, {"health": UNREACHABLE, "readyz": UNREACHABLE, "log": r"no_leader"}),
    "rights_revoked": (EVERYTHING, {"log": r"removed"}),
    "bit_flipped":          (EVERYTHING, {"log": DAMAGED}),
    "handshakes_late":      (EVERYTHING, {}),
    "killed_without_names": (EVERYTHING, {"health": r"DNS"}),
}
TABLE = {
    "leader": NODE | {
        "disk_slow":          (EVERYTHING, {"log": r"disk_slow", "leader": r"[23]"}),
        "large_packets_lost": (EVERYTHING, {"leader": r"[23]"}),
    },
    "follower": NODE | {
        "disk_slow":          (EVERYTHING, {"log": r"disk_slow"}),
        "large_packets_lost": (EVERYTHING, {"health": r"behind|no leader", "readyz": STUCK, "log": STUCK}),
    },
    "nodes": {
        "clocks_jumped":        (EVERYTHING, {"log": r"clock_unconfirmed", "clock": r"not confirmed"}),
        "booted_in_local_time": (POSITIONS, {"log": r"clock_unconfirmed", "clock": r"after a boot"}),
    },
    "gateway": {
        "killed":         (NOTHING, {"readyz": r"no response"}),
        "stopped":        (NOTHING, {"readyz": r"no response"}),
        "disk_hung":      (POSITIONS, {"readyz": HUNG, "log": HUNG}),
        "disk_full":      (POSITIONS, {"readyz": FULL, "log": FULL}),
        "files_deleted":  (POSITIONS, {"readyz": DELETED, "log": DELETED}),
        "cut_off":        (POSITIONS, {"readyz": UNREACHABLE, "log": UNREACHABLE}),
        "rights_revoked": (POSITIONS, {"readyz": NO_ROLE, "log": NO_ROLE}),
        "bit_flipped":        (EVERYTHING, {"log": DAMAGED}),
        "large_packets_lost": (POSITIONS, {"readyz": UNREACHABLE, "log": UNREACHABLE}),
    },
    "pseudonyms": {
        "killed":         (POSITIONS, {"readyz": NO_SERVER}),
        "stopped":        (POSITIONS, {"readyz": NO_SERVER}),
        "disk_hung":      (EVERYTHING, {}),  # It writes nothing.
        "disk_full":      (EVERYTHING, {}),
        "files_deleted":  (POSITIONS, {"readyz": r"keys are missing"}),
        "cut_off":        (POSITIONS, {"readyz": NO_SERVER}),
        "rights_revoked": (POSITIONS, {"readyz": r"owner or mode", "log": r"owner or mode"}),
    },
    "notifier": {
        "killed":         (EVERYTHING, {"notifier": r"notifier is down"}),
        "stopped":        (EVERYTHING, {"notifier": r"respon|hung"}),
        "disk_hung":      (EVERYTHING, {"notifier": HUNG, "log": HUNG}),
        "disk_full":      (EVERYTHING, {"notifier": FULL, "log": FULL}),
        "files_deleted":  (EVERYTHING, {"notifier": DELETED, "log": DELETED}),
        "cut_off":        (EVERYTHING, {"notifier": UNREACHABLE, "log": UNREACHABLE}),
        "rights_revoked": (EVERYTHING, {"notifier": NO_ROLE, "log": NO_ROLE}),
        "bit_flipped":        (EVERYTHING, {"log": DAMAGED}),
        "large_packets_lost": (EVERYTHING, {"notifier": UNREACHABLE, "log": UNREACHABLE}),
    },
    "backup": {
        "killed":         (EVERYTHING, {"status": r"stale"}),
        "stopped":        (EVERYTHING, {"status": r"stale"}),
        "disk_hung":      (EVERYTHING, {"status": HUNG, "log": HUNG}),
        "disk_full":      (EVERYTHING, {"status": FULL, "log": FULL}),
        "files_deleted":  (EVERYTHING, {"log": DELETED}),  # It exits, and downloads the ledger after its restart.
        "cut_off":        (EVERYTHING, {"status": UNREACHABLE, "log": UNREACHABLE}),
        "rights_revoked": (EVERYTHING, {"status": NO_ROLE, "log": NO_ROLE}),
        "bit_flipped":        (EVERYTHING, {"log": DAMAGED}),
        "large_packets_lost": (EVERYTHING, {"status": UNREACHABLE, "log": UNREACHABLE}),
    },
}
CELLS = [f"{process}/{failure}" for process, failures in TABLE.items() for failure in failures]
GATEWAYS = ("gateway", "gateway2")


@dataclasses.dataclass
class Family:
    number: int
    code: portal.Code
    state: str = "waiting"

    @property
    def path(self) -> str:
        return f"/api/v1/applications/{self.number}"


class Cell:
    """One failure of the process VICTIM."""

    def __init__(self, town: Town, victim: str) -> None:
        self.town, self.victim = town, victim
        self.families: list[Family] = []
        self.children = itertools.count(1)
        self.log_start = 0

    def expect(self, what: str, read, pattern: str, deadline: float | None = None) -> str:
        """Polls until read() returns a text that matches. Returns that text."""
        deadline = deadline or time.monotonic() + cluster.PATIENCE_S
        while True:
            self.town.supervise()
            is_last = time.monotonic() > deadline
            text = read()
            if re.search(pattern, text):
                return text
            attack.demand(not is_last, f"{what}: expected /{pattern}/, but got: {text[-600:]!r}")
            time.sleep(POLL_S)

    def send(self, name: str, path: str, body: dict | None = None, code: portal.Code | None = None) -> str:
        """Repeats a request with the same idempotency key until it succeeds, as a page does."""
        headers = {"Idempotency-Key": secrets.token_hex(16)}
        if code is not None:
            headers["Authorization"] = f"Receipt {code.digits}"
        return self.expect(f"{path} of {name}", lambda: "%d %s" % self.town.request(name, path, body, headers),
                           r"^20[01] ")[4:]

    def apply(self, gateway: str) -> Family:
        code = portal.Code()
        body = {"territory": 1, "birth_year": 2024, "kind": "ordinary", "iin": portal.iin(next(self.children)),
                "secret_hash": code.hash}
        self.families.append(Family(json.loads(self.send(gateway, "/api/v1/applications", body))["application"], code))
        return self.families[-1]

    def look_up(self, gateway: str, family: Family) -> None:
        self.expect(f"application {family.number} in {gateway}",
                    lambda: self.send(gateway, family.path, code=family.code),
                    r'"position": ?[1-9]' if family.state == "waiting" else rf'"state": ?"{family.state}"')

    def claim(self, gateway: str, family: Family) -> None:
        self.send(gateway, f"{family.path}/claim", {"kindergartens": [1]}, family.code)
        family.state = "referred"

    def serve(self, gateway: str) -> None:
        family = self.apply(gateway)
        self.look_up(gateway, family)
        self.claim(gateway, family)

    def subscribe(self, family: Family) -> None:
        path = f"{family.path}/addresses"
        self.send("gateway", path, {"way": "program", "address": "+77010000001", "language": "en"}, family.code)
        text = self.expect("the confirmation", self.town.sent_messages, r"#confirm=\w{32}")
        self.send("gateway", f"{path}/confirm", {"token": text.split("#confirm=")[1][:32]})

    def read_log(self) -> str:
        """Returns what the failed process has logged since the failure, except at the level info."""
        lines = self.town.processes[self.victim].log()[self.log_start:].splitlines()
        return "\n".join(line for line in lines if " info " not in line)

    def read_readyz(self) -> str:
        """Returns why the failed node, or else the first gateway, is not ready."""
        status, text = self.town.request(self.victim if self.victim == "node1" else "gateway", "/readyz")
        return "" if status == 200 else text

    def read_notifier(self) -> str:
        """Returns why the notifier cannot work, according to the first gateway."""
        status, text = self.town.request("gateway", "/readyz?of=notifier")
        return "" if status == 200 else text

    def read_status(self) -> str:
        """Returns the backup's status, by the rule that the upkeep applies to its file."""
        file = self.town.directory / "backup.status"
        return file.read_text() if file.exists() and time.time() < file.stat().st_mtime + STALE_S else "stale"

    def read_health(self) -> str:
        """Returns the trouble that `kezek endpoint health` shows for the failed node."""
        done = self.town.try_run("kezek", "endpoint", "health", "-o", "json")
        troubles = {row["endpoint"]: row["trouble"] for row in json.loads(done.stdout)}
        node = self.town.processes[self.victim]
        return troubles[f"{node.name}:{node.client}"] or ""

    def read_leader(self) -> str:
        return str(self.town.nodes.leader().number)

    def read_clock(self) -> str:
        done = self.town.try_run("kezek", "clock", "show")
        return done.stdout + done.stderr

    def wait_ready(self) -> None:
        for name in "node1", "node2", "node3", *GATEWAYS:
            self.send(name, "/readyz")
        self.send("gateway", "/readyz?of=notifier")
        self.expect("the backup", self.read_status, r"^ready")

    def check_backup(self) -> None:
        """Verifies the backup as kezek-verify.service does, against a checkpoint that covers all entries so far."""
        def read_checkpoint() -> str:
            text = self.town.try_run("kezek", "checkpoint").stdout
            return text if text and int(text.splitlines()[1]) >= index else ""

        def verify() -> str:
            done = self.town.try_run("kezek-audit", "verify", "--checkpoint", checkpoint,
                                     "--data", self.town.data("backup") / "mirror")
            return f"{done.returncode} {done.stderr}"

        index = json.loads(self.town.kezek("kindergarten", "set", 1, "--open", "true", "-o", "json"))["index"]
        checkpoint = self.town.directory / "checkpoint"
        checkpoint.write_text(self.expect("a checkpoint", read_checkpoint, r"."))
        self.expect("the backup", verify, r"^0 ")

    def elect(self, number: int) -> None:
        while self.town.nodes.leader().number != number:
            with contextlib.suppress(attack.Violation):  # A busy machine can cause another election.
                self.town.kezek("leader", "move", number)

    def endure(self, served: str, reports: dict[str, str], waiting: Family, subscriber: Family, writes: bool) -> None:
        """Checks the town while the failure lasts. WRITES says whether the second gateway can still write."""
        begun = time.monotonic()
        if writes:
            self.claim("gateway2", subscriber)
            print(f"= {time.monotonic() - begun:4.1f} s  a claim succeeds")
        for source, pattern in reports.items():
            text = self.expect(source, getattr(self, f"read_{source}"), pattern, begun + REPORT_S)
            line = next(line for line in text.splitlines() if re.search(pattern, line))
            print(f"= {time.monotonic() - begun:4.1f} s  {source}: {line}")
        while time.monotonic() < begun + HOLD_S:
            self.town.supervise()
            time.sleep(POLL_S)

        if writes:
            self.serve("gateway2")
        if served == EVERYTHING:
            self.serve("gateway")
        elif served == POSITIONS:
            self.look_up("gateway", waiting)
        for source, pattern in reports.items():
            text = getattr(self, f"read_{source}")()
            attack.demand(bool(re.search(pattern, text)), f"{source} no longer reports /{pattern}/, but {text!r}")

    def run(self, process: str, failure: str, equipment: object) -> None:
        self.wait_ready()
        waiting, subscriber = self.apply("gateway"), self.apply("gateway")
        self.subscribe(subscriber)

        with attack.Load(self.town.nodes, RATE, 1, key=self.town.key("gateway2")) as load:
            self.elect(1 if process == "leader" else 2)
            self.log_start = len(self.town.processes[self.victim].log())
            writes = failure != "booted_in_local_time"  # Writes wait for the time server (G5).
            with FAILURES[failure](self.town, self.victim, equipment):
                self.endure(*TABLE[process][failure], waiting, subscriber, writes)
            self.wait_ready()
            if not writes:
                self.claim("gateway2", subscriber)
            for gateway in GATEWAYS:
                self.serve(gateway)
            self.expect("the notification of a place", self.town.sent_messages, rf"/n/{subscriber.number}\"")
            load.stop()

        attack.demand(load.acknowledged > 0, "no command of the load was acknowledged")
        for gateway, family in itertools.product(GATEWAYS, self.families):
            self.look_up(gateway, family)
        self.check_backup()
        export = agreement.check(self.town.nodes, load.answers)[0]
        ahead_s = json.loads(export.read_text().splitlines()[-1])["time"] / 1000 - time.time() - self.town.ahead_s
        attack.demand(ahead_s < CLOCK_TOLERANCE_S, f"the ledger's time is {ahead_s:.0f} s ahead")


def run_here(name: str) -> None:
    """Runs a cell. This process must have network and mount namespaces of its own."""
    process, failure = name.split("/")
    victim = "node1" if process in ("leader", "follower", "nodes") else process
    with contextlib.ExitStack() as stack:
        wire = stack.enter_context(network.Network(len(HOSTS)))
        nodes = stack.enter_context(cluster.Cluster(3, hosts=wire.hosts[:3]))
        equipment = None
        if failure in ("disk_hung", "disk_full"):
            equipment = SmallDisk(nodes.directory, victim, DISK_SIZE, "ext4")
            stack.callback(equipment.unmount)
        town = stack.enter_context(Town(nodes, wire))
        if failure in failure_wrong_answers.EQUIPMENT:
            equipment = failure_wrong_answers.EQUIPMENT[failure](town, victim)
        town.start()
        Cell(town, victim).run(process, failure, equipment)


def run_isolated(name: str) -> bool:
    """Runs a cell in new namespaces, and prints its result. Returns whether it passed."""
    begun = time.monotonic()
    done = subprocess.run(["unshare", "--net", "--mount", sys.executable, "-u", __file__, name], text=True,
                          env=os.environ | {network.ENTERED: "1"}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    passed = done.returncode == 0
    lines = [line.removeprefix("= ") for line in done.stdout.splitlines() if not passed or line.startswith("= ")]
    heading = f"{name}: {'passed' if passed else 'FAILED'} in {time.monotonic() - begun:.0f} s"
    print("\n    ".join([heading, *lines]), flush=True)
    return passed


def main() -> int | str:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("cells", nargs="*", default=["*"], metavar="CELL")
    parser.add_argument("--jobs", type=int, default=6, help="the number of cells that run side by side")
    options = parser.parse_args()
    for pattern in options.cells:
        if not fnmatch.filter(CELLS, pattern):
            parser.error(f'no cell matches "{pattern}"; the cells are {", ".join(CELLS)}')
    names = [name for name in CELLS if any(fnmatch.fnmatch(name, pattern) for pattern in options.cells)]

    if network.ENTERED in os.environ:
        try:
            run_here(*names)
        except attack.Violation as violation:
            return str(violation)
        return 0
    if subprocess.run(["unshare", "--net", "--mount", "losetup", "--find"], capture_output=True).returncode != 0:
        print("NOT RUN: the failure matrix needs root, namespaces and loop devices")
        return attack.NOT_RUN
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        failed = [name for name, passed in zip(names, pool.map(run_isolated, names)) if not passed]
    print(f"{len(names) - len(failed)} of {len(names)} cells passed", flush=True)
    return f"FAILED: {' '.join(failed)}" if failed else 0


if __name__ == "__main__":
    sys.exit(main())
