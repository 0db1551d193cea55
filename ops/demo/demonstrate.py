#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The summer distribution of Nur-Sultan, June 2021, on three nodes of this machine. The leader is killed in its middle.

Started by ops/try. Everything it writes is in one directory. The nodes have a demonstration clock, at the pace of a
real one. It is set forward from one event of the story to the next, and each event is waited for, so the story is the
same on a slow machine. Then the portal opens, and the ledger is downloaded for the audit page. With --once it ends there,
and exits 0 only if everything agreed. Without, the portal and the nodes go on until Ctrl-C.
"""
from __future__ import annotations

import argparse
import collections
import datetime
import fcntl
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
sys.path.insert(0, str(ROOT / "tests" / "cluster"))

import abuse  # noqa: E402
import audit_folder  # noqa: E402
import city  # noqa: E402
import cluster  # noqa: E402  (the same helper that the tests use)
import movers  # noqa: E402
import portal  # noqa: E402

ZONE = datetime.timezone(datetime.timedelta(hours=6))
CITY, VILLAGE = 1, 2
VILLAGE_KINDERGARTENS = range(501, 506)
INVENTED_IIN = "190715500126"
"""Of a child of 2019. Its last digit fits the others, or the portal would refuse it."""
CONNECTIONS = 64
ANSWERS_BEFORE_KILL = 4000
ALONE_S = 20
"""How long the other nodes go on alone when a visitor has killed one."""


def say(text: str) -> None:
    print(text, flush=True)


class Demonstration:
    def __init__(self, build: pathlib.Path, directory: pathlib.Path, seed: int,
                 listen: tuple[str, int] | None = None) -> None:
        self.programs = build / "bin"
        self.directory = directory
        self.seed = seed
        self.begun = time.monotonic()
        self.alone_until = 0.0
        self.movers = movers.Movers(seed)
        self.watched = 0
        cluster.PROGRAM = str(self.programs / "kezekd")
        self.nodes = cluster.Cluster(3, directory=directory)
        self.children: list[subprocess.Popen] = []
        self.portal = portal.Portal(self.programs, build / "portal", directory, directory / "kezek.cluster", listen)
        self.audit_folder = audit_folder.AuditFolder(build, directory / "audit")

    def step(self, text: str) -> None:
        say(f"[{time.monotonic() - self.begun:5.1f} s] {text}")

    # ---- Programs ----

    def run(self, program: str, *arguments: str, output: pathlib.Path | None = None) -> str:
        """Runs a program to its end; its standard output goes to a file, or is returned."""
        command = [str(self.programs / program), *arguments]
        if output is None:
            return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout
        with output.open("wb") as file:
            subprocess.run(command, check=True, stdout=file)
        return ""

    def audit_copy(self, *arguments: str) -> str:
        """Returns the output of kezek-audit. Its reminder to verify the copy is shown only if the command fails."""
        done = subprocess.run([self.programs / "kezek-audit", *arguments], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise RuntimeError(f"kezek-audit {arguments[0]} failed: {done.stderr.strip()}")
        return done.stdout

    def kezek(self, *arguments: str, output: pathlib.Path | None = None) -> str:
        return self.run("kezek", *arguments, "--endpoints", self.nodes.endpoints, "--key", str(self.portal.key),
                        output=output)

    def status(self) -> list[dict]:
        return json.loads(self.kezek("endpoint", "status", "-o", "json"))

    # ---- The story ----

    def settle_village(self) -> None:
        """Gives each node the ledger of a village, as if an older register had been brought in."""
        lines, draft = self.directory / "village.jsonl", self.directory / "village"
        self.run("kezek-village", str(self.seed), output=lines)
        told = self.run("kezek-audit", "import", "--from", str(lines), "--data", str(draft))
        for node in self.nodes:
            shutil.copytree(draft, node.directory)
            self.run("kezek-audit", "found", "--data", str(node.directory), "--cluster-id", node.cluster_id,
                     "--cluster", node.roster)
        self.step(f"the village of Көктал, nine months of its queue: {told.strip()}")

    def set_clock(self, day: int, hour: int) -> None:
        """Starts all nodes, or starts them again, with their clock at this hour of a day in June 2021."""
        self.start_at(datetime.datetime(2021, 6, day, hour, tzinfo=ZONE))

    def start_at(self, instant: datetime.datetime) -> None:
        self.nodes.stop()
        anchor = datetime.datetime.now(datetime.timezone.utc)
        for node in self.nodes:
            node.extra = ["--demo-clock", f"{instant.isoformat()},1,{anchor.isoformat(timespec='milliseconds')}"]
        self.nodes.start().wait_ready()
        self.step(f"{instant.day} {instant:%B, %H:%M}: three nodes run, node {self.nodes.leader().number} leads")

    def wait_for_bulletins(self, condition, what: str) -> None:
        cluster.wait_for(lambda: condition(json.loads(self.kezek("bulletins", "1", "-o", "json"))), what=what)

    def load(self, what: str, file: pathlib.Path) -> None:
        begun = time.monotonic()
        self.kezek("load", os.path.relpath(file), "-o", "jsonl", output=self.answers(what))
        count = sum(1 for _ in self.answers(what).open("rb"))
        took = time.monotonic() - begun
        self.step(f"{what}: {count:,} commands in the ledger after {took:.1f} s ({count / took:,.0f} a second)")

    def tell_wishes(self) -> None:
        wishes = self.directory / "wishes.jsonl"
        subprocess.run([sys.executable, str(HERE / "wishes.py"), "--seed", str(self.seed),
                        "--answers", str(self.answers("register")), "--wishes", str(wishes)], check=True)
        self.load("wishes", wishes)

    def answers(self, what: str) -> pathlib.Path:
        return self.directory / f"answers-{what}.jsonl"

    def start_families(self, morning: int) -> subprocess.Popen:
        """Starts the families of one morning: 1 and 2 for those who were called, 3 for the race."""
        child = subprocess.Popen(
            [str(self.programs / "kezek-families"), self.nodes.endpoints, str(CONNECTIONS), str(self.seed),
             str(morning), str(self.settle()), str(self.answers(f"morning{morning}"))],
            stdout=subprocess.PIPE, text=True)
        self.children.append(child)
        return child

    def finish_families(self, child: subprocess.Popen) -> None:
        report, _ = child.communicate()
        if child.returncode != 0:
            raise RuntimeError(f"the families got no answer to everything: {report}")
        self.step("families: " + ", ".join(f"{name} {value:,}" for name, value in json.loads(report).items()))

    def kill_the_leader(self, families: subprocess.Popen) -> None:
        answers = self.answers("morning1")

        def answered() -> int:
            return answers.read_bytes().count(b"\n") if answers.exists() else 0
        cluster.wait_for(lambda: answered() > ANSWERS_BEFORE_KILL or families.poll() is not None,
                         what="the morning's claims")
        leader = self.nodes.leader()
        leader.kill()
        killed = time.monotonic()
        self.step(f"after {answered():,} answers: node {leader.number}, the leader, is killed (-9)")
        successor = self.nodes.leader()
        self.step(f"node {successor.number} leads, {time.monotonic() - killed:.2f} s later")
        leader.start().wait_ready()
        self.step(f"node {leader.number} is started again and has caught up")

    def new_entries(self) -> list[dict]:
        """Returns the entries after the index `watched` until no more arrive, and advances that index."""
        entries: list[dict] = []
        while (last := self.settle()) > self.watched:
            entries += map(json.loads, self.kezek("watch", "--from", str(self.watched + 1), "--to", str(last)).splitlines())
            self.watched = last
        return entries

    def submit(self, what: str, commands: list[dict]) -> None:
        """Loads COMMANDS, and appends the results to the answers that the summary checks."""
        file = self.directory / f"{what}.jsonl"
        city.write(str(file), commands)
        done = subprocess.run([str(self.programs / "kezek"), "load", str(file), "-o", "jsonl", "--endpoints",
                               self.nodes.endpoints], capture_output=True, text=True)
        if done.returncode != 0:
            raise RuntimeError(f"the {what} were not all accepted: {done.stderr.strip()}")
        with self.answers(what).open("a") as answers:
            answers.write(done.stdout)

    def begin_transfers(self) -> None:
        """The city is halted while the wishes are loaded, so that the matches do not depend on the speed of loading."""
        wishes = self.movers.wishes(self.new_entries())
        self.submit("moves", [self.movers.policy(halted=True), *wishes, self.movers.policy(halted=False)])
        self.step(f"the city allows transfers, and {len(wishes):,} enrolled families wish for another kindergarten")

    def answer_transfers(self) -> None:
        """Answers the new transfers, and then those that begin because a family has declined."""
        types: collections.Counter = collections.Counter()
        while commands := self.movers.answer(self.new_entries()):
            self.submit("confirmations", commands)
            types.update(command["type"] for command in commands)
        if types:
            self.step(f"transfers: {types['enrol']:,} confirmed by heads, {types['decline']:,} declined by families")

    def distribute(self) -> None:
        self.set_clock(9, 18)
        self.wait_for_bulletins(lambda all_: all_, "the places to be published")
        self.step("the places are published")

        self.set_clock(10, 7)
        self.wait_for_bulletins(lambda all_: all(it["state"] == "priority" and it["calls_due"] == 0 for it in all_),
                                "the calls")
        self.step("whose turn it is has a place at once if it told wishes; the others are called, and have three working days")
        self.watched = self.settle()
        families = self.start_families(1)
        self.kill_the_leader(families)
        self.finish_families(families)
        self.begin_transfers()
        self.answer_transfers()
        self.set_clock(14, 7)
        self.finish_families(self.start_families(2))

        self.answer_transfers()  # Those that the leader began only after the last answers of 10 June.
        self.set_clock(15, 7)
        self.wait_for_bulletins(lambda all_: not all_, "the places that are left to open")
        self.step("the places that are left and that nobody wishes are open to all, and families race for them")
        self.finish_families(self.start_families(3))
        self.answer_transfers()

    def plant_abuse(self) -> tuple[int, int]:
        """Adds a day with registered staff. Returns the favoured application, and the index of the day's last entry."""
        self.set_clock(15, 17)
        self.kezek("cluster", "describe", output=self.portal.known)
        self.portal.give_access()
        planted = abuse.Abuse(self.portal)
        self.step("the staff get their own keys, and sign their entries from now on")
        planted.give_privilege()
        self.set_clock(15, 18)
        cluster.wait_for(planted.is_published, what="the evening's publication")
        self.set_clock(16, 7)
        cluster.wait_for(planted.is_called, what="the morning's calls")
        self.set_clock(16, 9)
        last_index = planted.take_place()
        cluster.wait_for(lambda: int(self.kezek("checkpoint").splitlines()[1]) >= last_index,
                         what="the nodes to sign a checkpoint")
        return planted.favourite, last_index

    def settle(self) -> int:
        """Waits until all nodes have applied the same. Returns: that index."""
        def equal() -> int:
            applied = {row["applied_index"] for row in self.status()}
            return applied.pop() if len(applied) == 1 else 0
        return cluster.wait_for(equal, what="all nodes to apply the same")

    def check(self) -> bool:
        """Exports each node, replays one export elsewhere, and has the summary's program compare."""
        index = str(self.settle())
        self.nodes.stop()
        self.step(f"the nodes are stopped; each one's ledger is exported, and replayed offline (to entry {int(index):,})")
        exports, digests = [], []
        for node in self.nodes:
            export = self.directory / f"export-node{node.number}.jsonl"
            self.run("kezek-audit", "export", "--data", str(node.directory), "--to", index, output=export)
            exports.append(f"node {node.number}={export}")
            digests.append(f"node {node.number}=" + self.run(
                "kezek-audit", "digest", "--data", str(node.directory), "--at", index).strip())
        replay = self.directory / "replay"
        self.run("kezek-audit", "import", "--from", exports[0].split("=")[1], "--data", str(replay))
        digests.append("offline replay=" + self.run("kezek-audit", "digest", "--data", str(replay)).strip())
        arguments = [sys.executable, str(HERE / "summary.py"), "--story", "--territory", str(CITY)]
        for export in exports:
            arguments += ["--export", export]
        for digest in digests:
            arguments += ["--digest", digest]
        arguments += ["--answers", *map(str, sorted(self.directory.glob("answers-*.jsonl")))]
        say("\nSummary, from the nodes' exports:\n")
        return subprocess.run(arguments).returncode == 0

    # ---- After the story ----

    def choose_child(self) -> int:
        """Of the first ten children of a queue in the village: the one whose number went back most often."""
        first = self.kezek("queue", str(VILLAGE), "2018", "ordinary", "1", "10", "-o", "jsonl").splitlines()

        def went_back(application: int) -> int:
            changes = map(json.loads, self.explain(application, "json").splitlines())
            return sum(change["after"] > change["before"] > 0 for change in changes)
        return max((json.loads(row)["application"] for row in first), key=went_back)

    def explain(self, application: int, form: str) -> str:
        return self.audit_copy("explain", "--data", str(self.directory / "replay"), "--lang", "en",
                               "--application", str(application), "-o", form)

    def open_portal(self) -> None:
        """The nodes serve again, and the portal with them. One child's number is explained and proven."""
        self.nodes.start().wait_ready()
        self.child = self.choose_child()
        self.portal.start()
        self.offer_places()
        self.step(f"the portal is open; application {self.child} has number {self.portal.position(self.child)}")
        heading, *changes = self.explain(self.child, "table").splitlines()
        say("\nWhy it changed, in the end:\n\n" + "\n".join([heading, *changes[-5:]]))
        say(f"\nA proof of it, checked with the nodes' keys and no ledger:\n\n{self.prove(self.child)}")

    def offer_places(self) -> None:
        """For the evening's list: enough for the first ten of the child's queue, whose turn comes in the next morning."""
        for kindergarten in VILLAGE_KINDERGARTENS:
            self.portal.kezek("vacancy", kindergarten, 2018, "ordinary", 2)

    def prove(self, application: int) -> str:
        """Saves the portal's proof of a child's number, and checks it with the cluster file alone."""
        proof = self.directory / "proof"
        proof.write_text(cluster.wait_for(lambda: self.portal.proof(application), what="the nodes to sign a checkpoint"))
        return self.run("kezek-audit", "check", str(proof), "--cluster-file", str(self.portal.known))

    def how_to_kill(self) -> str:
        leader = self.nodes.leader()
        return f"  kill -9 {leader.process.pid}   # node {leader.number}, which leads"

    def look_after_nodes(self) -> None:
        """Starts what a visitor has killed, after the others went on alone for a while."""
        for node in self.nodes:
            if node.process is not None and not node.is_running():
                node.wait_exit()
                self.alone_until = time.monotonic() + ALONE_S
                self.step(f"node {node.number} is gone, and the others go on")
        gone = [node for node in self.nodes if node.process is None]
        if gone and time.monotonic() > self.alone_until:
            for node in gone:
                node.start()
                self.step(f"node {node.number} is started again")
            say(self.how_to_kill())

    def go_on(self) -> None:
        """Tells what can be tried, and moves the clock when a visitor wants that."""
        kezek = os.path.relpath(self.programs / "kezek")
        audit = os.path.relpath(self.programs / "kezek-audit")
        say(f"""
The portal is open. This is a family of the village Көктал, with its child's code:

  {self.portal.family(self.child, "en")}

These are two families of the city. The first child attends a kindergarten, and the second is in a transfer:

  {self.portal.family(self.movers.attending, "en")}
  {self.portal.family(self.movers.in_transfer, "en")}

(/kk/ and /ru/ are the same in Kazakh and Russian.) The line on top of each page lets the evening come, and the morning.
To join the queue, you need a child's identity number. This one is invented: {INVENTED_IIN}

In another terminal:

  export KEZEK_CLUSTER_FILE={os.path.relpath(self.portal.known)} KEZEK_KEY={os.path.relpath(self.portal.key)}
  {kezek} endpoint status
  {kezek} queue {VILLAGE} 2018 ordinary 1 10
  {audit} explain --data {os.path.relpath(self.directory / "replay")} --application {self.child}   # why its number changed

{self.how_to_kill()}: the portal goes on, and the node is back after {ALONE_S} seconds

Everything is in {os.path.relpath(self.directory)}. Ctrl-C stops the portal and the nodes.

{self.audit_folder.invitation()}""")
        try:
            while True:
                time.sleep(0.2)
                self.look_after_nodes()
                if wanted := self.portal.take_wanted_time():
                    self.start_at(wanted)
                    say(self.how_to_kill())
        except KeyboardInterrupt:
            say("\nstopping")
            self.portal.stop()
            self.nodes.stop()

    def end(self) -> None:
        self.portal.stop()
        for child in self.children:
            if child.poll() is None:
                child.kill()
        for node in self.nodes:
            if node.is_running():
                node.kill()

    def tell(self, once: bool) -> int:
        if self.portal.listen:
            portal.require_free(*self.portal.listen)
        register, vacancies = self.directory / "register.jsonl", self.directory / "vacancies.jsonl"
        made = subprocess.run([sys.executable, str(HERE / "city.py"), "--seed", str(self.seed), "--register", str(register),
                               "--vacancies", str(vacancies)], check=True, stdout=subprocess.PIPE, text=True).stdout
        self.step(f"the city of Nur-Sultan, seed {self.seed}: {made.strip()}")
        self.settle_village()
        self.run("kezek", "key", "show", "--key", str(self.portal.key))  # Creates the key.
        self.set_clock(9, 7)
        self.load("register", register)
        self.tell_wishes()
        self.load("vacancies", vacancies)
        self.distribute()
        favourite, last_index = self.plant_abuse()
        agreed = self.check()
        self.step("the story is over" if agreed else "the story is over, and something does not agree")
        if not agreed:
            return 1
        self.open_portal()
        self.audit_folder.fill(self.portal)
        self.audit_folder.check(favourite, last_index)
        self.step("an auditor has downloaded the ledger from the portal, and verified it")
        if once:
            say(f"\n{self.audit_folder.invitation()}")
        else:
            self.go_on()
        return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--build", type=pathlib.Path, required=True)
    parser.add_argument("--directory", type=pathlib.Path, required=True)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--once", action="store_true")
    parser.add_argument("--listen", type=portal.parse_address, metavar="ADDRESS:PORT",
                        help="address of the portal (default: 127.0.0.1 and the first free port from 8080). Use "
                        "0.0.0.0 only inside a container, because every visitor can act as an administrator")
    arguments = parser.parse_args()

    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # the terminal was closed, which the nodes would outlive
        signal.signal(signal.SIGHUP, signal.default_int_handler)
    arguments.directory.mkdir(parents=True, exist_ok=True)
    lock = os.open(arguments.directory, os.O_RDONLY)  # until this process ends
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        say(f"one is running already, in {arguments.directory}: Ctrl-C in its terminal ends it")
        return 1
    for old in arguments.directory.iterdir():
        if old.is_dir():
            shutil.rmtree(old)
        else:
            old.unlink()
    demonstration = Demonstration(arguments.build.resolve(), arguments.directory.resolve(), arguments.seed,
                                  arguments.listen)
    try:
        return demonstration.tell(arguments.once)
    except KeyboardInterrupt:
        say("\nstopped")
        return 1
    except (subprocess.CalledProcessError, TimeoutError, RuntimeError) as trouble:
        say(f"it did not come to its end: {trouble}\nlook at {arguments.directory}/node*.log")
        return 1
    finally:
        demonstration.end()


if __name__ == "__main__":
    sys.exit(main())
