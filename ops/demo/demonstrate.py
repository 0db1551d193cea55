#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Simulates Nur-Sultan's distribution of kindergarten places in June 2021 on three local nodes, and kills the leader.

ops/try starts this program. The nodes' clock runs at normal speed, and is advanced from one event to the next. The
program waits for each event, so a slow machine runs the same simulation. It then checks that nothing was lost, starts
the portal, and downloads the ledger for the audit page.
"""
from __future__ import annotations

import argparse
import collections
import contextlib
import datetime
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
import directories  # noqa: E402
import movers  # noqa: E402
import portal  # noqa: E402
import report  # noqa: E402
import screen  # noqa: E402
import summary  # noqa: E402
import tour  # noqa: E402

ZONE = datetime.timezone(datetime.timedelta(hours=6))
CITY, VILLAGE = 1, 2
CONNECTIONS = 64
ANSWERS_BEFORE_KILL = 4000


class Demonstration:
    def __init__(self, build: pathlib.Path, directory: pathlib.Path, results: pathlib.Path, seed: int,
                 terminal: screen.Screen, listen: tuple[str, int] | None = None) -> None:
        self.build = build
        self.programs = build / "bin"
        self.directory = directory
        self.results = results
        self.seed = seed
        self.screen = terminal
        self.report = report.Report(results)
        self.restart_at = 0.0
        self.movers = movers.Movers(seed)
        self.watched = 0
        cluster.PROGRAM = str(self.programs / "kezekd")
        self.nodes = cluster.Cluster(3, directory=directory)
        self.children: list[subprocess.Popen] = []
        self.portal = portal.Portal(self.programs, directory / "pages", directory, results, listen)
        self.audit_folder = audit_folder.AuditFolder(build, results / "audit")

    # ---- Programs ----

    def run(self, program: str | pathlib.Path, *arguments: str, output: pathlib.Path | None = None) -> str:
        """Runs a program, and returns its standard output or writes it to OUTPUT. Its standard error is shown only if it
        fails. PROGRAM is the name of a built program, or the path of a Python script."""
        command = [sys.executable, str(program)] if isinstance(program, pathlib.Path) else [str(self.programs / program)]
        with output.open("wb") if output else contextlib.nullcontext(subprocess.PIPE) as stdout:
            done = subprocess.run([*command, *arguments], stdout=stdout, stderr=subprocess.PIPE, text=True)
        if done.returncode != 0:
            raise RuntimeError(f"{program} {arguments[0]} exited with code {done.returncode}:\n{done.stderr.strip()}")
        return done.stdout or ""

    def kezek(self, *arguments: str, output: pathlib.Path | None = None) -> str:
        return self.run("kezek", *arguments, "--endpoints", self.nodes.endpoints, "--key", str(self.portal.key),
                        output=output)

    def status(self) -> list[dict]:
        return json.loads(self.kezek("endpoint", "status", "-o", "json"))

    # ---- The simulation ----

    def settle_village(self) -> None:
        """Gives each node the ledger of a village, as if it had been imported from an older system."""
        lines, draft = self.directory / "village.jsonl", self.directory / "village"
        self.run("kezek-village", str(self.seed), output=lines)
        self.run("kezek-gateway", "keys", "--generate", "--pseudonym-keys", str(self.portal.pseudonym_keys))
        identities = tour.identify_children(lines, self.portal.pseudonym_keys)
        tour.write_pages(self.portal.pages, self.build / "portal", identities, self.audit_folder.page)
        self.run("kezek-audit", "import", "--from", str(lines), "--data", str(draft))
        for node in self.nodes:
            shutil.copytree(draft, node.directory)
            self.run("kezek-audit", "bootstrap", "--data", str(node.directory), "--cluster-id", node.cluster_id,
                     "--cluster", node.roster)
        self.report.event("Imported nine months of queue history for a second territory, the village of Көктал.")

    def set_clock(self, day: int, hour: int) -> None:
        """Starts all nodes, or starts them again, with their clock at this hour of a day in June 2021."""
        self.start_at(datetime.datetime(2021, 6, day, hour, tzinfo=ZONE))

    def pass_days_until(self, day: int) -> None:
        """Moves to the morning of this day. A fast clock writes the days in between, which are therefore no outage."""
        self.start_at(datetime.datetime(2021, 6, day, 7, tzinfo=ZONE), rate=2)
        cluster.wait_for(lambda: not float(self.nodes.leader().metrics()["kezek_due"]), what="the days to pass")

    def start_at(self, instant: datetime.datetime, rate: int = 1) -> None:
        self.nodes.stop()
        anchor = datetime.datetime.now(datetime.timezone.utc)
        for node in self.nodes:
            node.extra = ["--demo-clock", f"{instant.isoformat()},{rate},{anchor.isoformat(timespec='milliseconds')}"]
        self.nodes.start().wait_ready()
        self.report.event(f"Started the nodes with the clock at {instant:%H:%M} on {instant.day} {instant:%B}. "
                          f"Node {self.nodes.leader().number} is the leader.")

    def wait_for_bulletins(self, condition, what: str) -> None:
        cluster.wait_for(lambda: condition(json.loads(self.kezek("bulletins", "1", "-o", "json"))), what=what)

    def load(self, what: str, file: pathlib.Path) -> None:
        self.screen.show_activity(f"Loading the {what}")
        begun = time.monotonic()
        self.kezek("load", str(file), "-o", "jsonl", output=self.answers(what))
        count = sum(1 for _ in self.answers(what).open("rb"))
        took = time.monotonic() - begun
        self.report.event(f"Loaded the {what}: {count:,} commands in {took:.1f} s ({count / took:,.0f} per second).")

    def load_city(self) -> None:
        self.screen.show_activity("Generating the city")
        register, wishes, vacancies = (self.directory / f"{name}.jsonl" for name in ("register", "wishes", "vacancies"))
        seed = ("--seed", str(self.seed))
        counts = json.loads(self.run(HERE / "city.py", *seed, "--register", str(register), "--vacancies", str(vacancies)))
        self.report.event(f"Generated the city of Nur-Sultan from the seed {self.seed}.")
        self.settle_village()
        self.run("kezek", "key", "show", "--key", str(self.portal.key))  # Creates the key.
        self.set_clock(9, 7)
        self.load("register", register)
        self.run(HERE / "wishes.py", *seed, "--answers", str(self.answers("register")), "--wishes", str(wishes))
        self.load("wishes", wishes)
        self.load("vacancies", vacancies)
        self.screen.loaded(**counts)

    def answers(self, what: str) -> pathlib.Path:
        return self.directory / f"answers-{what}.jsonl"

    def start_families(self, morning: int) -> subprocess.Popen:
        """Starts the families of one morning: 1 and 2 for those who were called, 3 for the race."""
        child = subprocess.Popen(
            [str(self.programs / "kezek-families"), self.nodes.endpoints, str(CONNECTIONS), str(self.seed),
             str(morning), str(self.settle()), str(self.answers(f"morning{morning}"))],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.children.append(child)
        return child

    def finish_families(self, child: subprocess.Popen) -> None:
        output, _ = child.communicate()
        if child.returncode != 0:
            raise RuntimeError(f"Not all commands of the simulated families completed:\n{output.strip()}")
        self.report.event(
            "Of {asking:,} families that tried, {claimed:,} claimed a place, and {enrolled:,} enrolled. The cluster refused "
            "{refused:,} commands. The median latency was {p50_ms:,} ms, and the 99th percentile {p99_ms:,} ms."
            .format_map(json.loads(output)))

    def kill_the_leader(self, families: subprocess.Popen) -> None:
        answers = self.answers("morning1")

        def answered() -> int:
            return answers.read_bytes().count(b"\n") if answers.exists() else 0
        cluster.wait_for(lambda: answered() > ANSWERS_BEFORE_KILL or families.poll() is not None,
                         what="the morning's claims")
        leader = self.nodes.leader()
        leader.kill()
        killed, was_busy = time.monotonic(), families.poll() is None
        self.report.event(f"Killed the leader, node {leader.number}, with SIGKILL after {answered():,} responses.")
        successor = self.nodes.leader()
        election_s = time.monotonic() - killed
        self.report.event(f"Node {successor.number} became the leader {election_s:.2f} s later.")
        leader.start().wait_ready()
        self.report.event(f"Restarted node {leader.number}, which is ready again.")
        self.screen.failed_over(leader.number, successor.number, election_s, was_busy)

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
        with self.answers(what).open("a") as answers:
            answers.write(self.run("kezek", "load", str(file), "-o", "jsonl", "--endpoints", self.nodes.endpoints))

    def begin_transfers(self) -> None:
        """The city is halted while the wishes are loaded, so that the matches do not depend on the speed of loading."""
        wishes = self.movers.wishes(self.new_entries())
        self.submit("moves", [self.movers.policy(halted=True), *wishes, self.movers.policy(halted=False)])
        self.report.event(f"The city enabled transfers, and {len(wishes):,} families asked for another kindergarten.")

    def answer_transfers(self) -> None:
        """Answers the new transfers, and then those that begin because a family has declined."""
        types: collections.Counter = collections.Counter()
        while commands := self.movers.answer(self.new_entries()):
            self.submit("confirmations", commands)
            types.update(command["type"] for command in commands)
        if types:
            self.report.event(f"Kindergartens confirmed {types['enrol']:,} children for a transfer, and "
                              f"{types['decline']:,} families declined theirs.")

    def distribute(self) -> None:
        self.screen.show_activity("Publishing the free places, and calling the first families")
        self.set_clock(9, 18)
        self.wait_for_bulletins(lambda all_: all_, "the places to be published")
        self.report.event("The free places were published.")

        self.set_clock(10, 7)
        self.wait_for_bulletins(lambda all_: all(it["state"] == "priority" and it["calls_due"] == 0 for it in all_),
                                "the calls")
        self.report.event("The first families in each queue got their turn. Those that had listed kindergartens in advance "
                          "received a place at once. The others were called, and have three working days to claim one.")
        self.screen.show_activity("Families are claiming places")
        self.watched = self.settle()
        families = self.start_families(1)
        self.kill_the_leader(families)
        self.screen.show_activity("Families are claiming and exchanging places")
        self.finish_families(families)
        self.begin_transfers()
        self.answer_transfers()
        self.submit("moves", [self.movers.policy(halted=False, days=city.POLICY["referral_days"])])
        self.pass_days_until(14)
        self.finish_families(self.start_families(2))

        self.answer_transfers()  # Those that the leader began only after the last answers of 10 June.
        self.pass_days_until(15)
        self.wait_for_bulletins(lambda all_: not all_, "the places that are left to open")
        self.report.event("The remaining places opened to the whole queue, first come, first served.")
        self.finish_families(self.start_families(3))
        self.answer_transfers()

    def plant_abuse(self) -> tuple[int, int]:
        """Adds a day with registered staff. Returns the favoured application, and the index of the day's last entry."""
        self.screen.show_activity("The village's staff are at work")
        self.set_clock(15, 17)
        self.kezek("cluster", "describe", output=self.portal.known)
        self.portal.give_access()
        planted = abuse.Abuse(self.portal)
        self.report.event("The staff received their own keys, and sign their entries from now on.")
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
        """Waits until all nodes have applied the same entries, and returns the last index."""
        def equal() -> int:
            applied = {row["applied_index"] for row in self.status()}
            return applied.pop() if len(applied) == 1 else 0
        return cluster.wait_for(equal, what="all nodes to apply the same entries")

    def check(self) -> None:
        """Raises RuntimeError unless each node's ledger, an offline replay and the acknowledged commands all agree."""
        index = self.settle()
        self.screen.distributed(index)
        self.nodes.stop()
        exports, digests = [], []
        for node in self.nodes:
            name, export = f"node {node.number}", self.directory / f"export-node{node.number}.jsonl"
            self.screen.show_activity(f"Exporting the ledger of {name}")
            self.run("kezek-audit", "export", "--data", str(node.directory), "--to", str(index), output=export)
            exports.append((name, str(export)))
            digests.append((name, self.run("kezek-audit", "digest", "--data", str(node.directory), "--at", str(index)).strip()))
        self.screen.show_activity("Replaying the ledger offline")
        replay = str(self.directory / "replay")
        self.run("kezek-audit", "import", "--from", exports[0][1], "--data", replay)
        digests.append(("offline replay", self.run("kezek-audit", "digest", "--data", replay).strip()))
        self.report.event(f"Stopped the nodes, exported the {index:,} entries of each, and replayed one export offline.")

        self.screen.show_activity("Comparing the acknowledged commands with the ledgers")
        history = summary.History(exports[0][1], CITY)
        acknowledged, faults = summary.check_agreement(history, exports, digests, sorted(self.directory.glob("answers-*.jsonl")))
        faults += summary.check_conservation(history) + summary.check_story(history)
        self.report.heading("The city's figures and the checks, computed from the nodes' exports")
        self.report.write(summary.describe(history, digests, acknowledged, faults))
        if faults:
            raise RuntimeError("The checks after the simulation found these errors:\n" + "\n".join(f"  {it}" for it in faults))
        self.screen.agreed(acknowledged)

    # ---- After the simulation ----

    def choose_child(self) -> int:
        """Returns the child, among the first ten of a village queue, whose position moved backwards most often."""
        first = self.kezek("queue", str(VILLAGE), "2018", "ordinary", "1", "10", "-o", "jsonl").splitlines()

        def went_back(application: int) -> int:
            changes = map(json.loads, self.run("kezek-audit", "explain", "--data", str(self.directory / "replay"),
                                               "--application", str(application), "-o", "json").splitlines())
            return sum(change["after"] > change["before"] > 0 for change in changes)
        return max((json.loads(row)["application"] for row in first), key=went_back)

    def open_portal(self) -> int:
        """Starts the nodes and the portal. Returns the application to show, whose position has been proven."""
        self.screen.show_activity("Starting the portal")
        self.report.heading("The portal and the audit")
        self.nodes.start().wait_ready()
        child = self.choose_child()
        self.portal.start()
        self.report.event(f"Started the portal. Application {child} has position {self.portal.position(child)}.")
        self.prove(child)
        return child

    def prove(self, application: int) -> None:
        """Saves the portal's proof of a child's position, and checks it with the cluster file alone."""
        proof = self.results / "proof"
        proof.write_text(cluster.wait_for(lambda: self.portal.proof(application), what="the nodes to sign a checkpoint"))
        self.run("kezek-audit", "check", str(proof), "--cluster-file", str(self.portal.known))
        self.report.event(f"Verified the proof of its position in {os.path.relpath(proof)}, with only the nodes' public keys.")

    def audit(self, favourite: int, last_index: int) -> int:
        """Returns the number of places that need an explanation."""
        self.screen.show_activity("Downloading and auditing the ledger")
        self.audit_folder.fill(self.portal)
        places = self.audit_folder.check(favourite, last_index)
        self.report.event(f"Downloaded the ledger from the portal into {os.path.relpath(self.audit_folder.directory)}, and "
                          "verified it. The planted abuse is the audit's first finding.")
        self.screen.audited()
        return places

    def report_leader(self) -> None:
        leader = self.nodes.leader()
        self.report.event(f"To kill the leader, node {leader.number}, run: kill -9 {leader.process.pid}")

    def look_after_nodes(self) -> None:
        """Restarts the nodes that a visitor has killed, after the others have run without them for a while."""
        for node in self.nodes:
            if node.process is not None and not node.is_running():
                node.wait_exit()
                self.restart_at = time.monotonic() + report.NODE_DOWNTIME_S
                self.announce(f"Node {node.number} has exited, and will be restarted in {report.NODE_DOWNTIME_S} seconds.")
        gone = [node for node in self.nodes if node.process is None]
        if gone and time.monotonic() > self.restart_at:
            for node in gone:
                node.start()
                self.announce(f"Restarted node {node.number}.")
            self.report_leader()

    def announce(self, text: str) -> None:
        self.report.event(text)
        self.screen.say(text)

    def move_clock(self, wanted: datetime.datetime, heads: tour.Heads) -> None:
        try:
            heads.report_places()
        except RuntimeError as error:  # A visitor can revoke the administrator's key, or kill two nodes.
            self.announce(f"The kindergartens could not report free places. {error}")
        self.start_at(wanted)
        self.report_leader()

    def serve(self, child: int, places: int) -> None:
        """Keeps the portal running until Ctrl-C, and advances the clock when a visitor asks for it."""
        applications = (child, self.movers.attending, self.movers.in_transfer)
        waiting, attending, in_transfer = map(self.portal.family, applications)
        heads = tour.Heads(self.portal, child)
        self.report.suggest(self.portal, VILLAGE, child, (waiting, attending, in_transfer))
        self.report.heading("Events while the portal is running")
        self.report_leader()
        self.screen.offer_portal(waiting)
        self.screen.offer_audit(self.audit_folder.page, places)
        with contextlib.suppress(KeyboardInterrupt):
            self.screen.conclude(self.report.path, is_serving=True)
            while True:
                time.sleep(0.2)
                self.portal.require_running()
                self.look_after_nodes()
                for message in self.portal.take_messages():
                    self.screen.show_message(message["to"], message["text"])
                if wanted := self.portal.take_wanted_time():
                    self.move_clock(wanted, heads)
        ignore_stop_signals()
        self.portal.stop()
        self.nodes.stop()
        self.screen.say("Stopped the portal and the nodes.")

    def end(self) -> None:
        self.portal.stop()
        for child in self.children:
            if child.poll() is None:
                child.kill()
        for node in self.nodes:
            if node.is_running():
                node.kill()

    def perform(self, once: bool) -> None:
        self.screen.introduce()
        self.report.heading("Timeline")
        self.load_city()
        self.distribute()
        favourite, last_index = self.plant_abuse()
        self.check()
        child = self.open_portal()
        places = self.audit(favourite, last_index)
        if once:
            self.screen.offer_audit(self.audit_folder.page, places)
            self.screen.conclude(self.report.path, is_serving=False)
        else:
            self.serve(child, places)


def ignore_stop_signals() -> None:
    """Keeps a second Ctrl-C from interrupting the cleanup."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.SIG_IGN)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--build", type=pathlib.Path, required=True, help="build directory that has the programs")
    parser.add_argument("--directory", type=pathlib.Path, required=True,
                        help="directory for the report, the logs and the ledger file; an earlier run's files are deleted")
    parser.add_argument("--seed", type=int, default=1, help="seed from which the city is generated (default: 1)")
    parser.add_argument("--once", action="store_true",
                        help="exit after the checks instead of serving the portal; the exit code is 0 only if all passed")
    parser.add_argument("--listen", type=portal.parse_address, metavar="ADDRESS:PORT",
                        help="address of the portal (default: 127.0.0.1 and the first free port from 8080); use "
                        "0.0.0.0 only inside a container, because every visitor can act as an administrator")
    return parser.parse_args()


def demonstrate(arguments: argparse.Namespace, work: pathlib.Path, terminal: screen.Screen) -> int:
    demonstration = Demonstration(arguments.build.resolve(), work, arguments.directory.resolve(), arguments.seed,
                                  terminal, arguments.listen)
    try:
        demonstration.perform(arguments.once)
        return 0
    except (OSError, RuntimeError, subprocess.SubprocessError) as error:
        terminal.fail(str(error), f"See {report.FILE_NAME} and the *.log files in the directory {arguments.directory}.")
        demonstration.report.write(f"\nFAILED: {error}")
        return 1
    finally:
        ignore_stop_signals()
        demonstration.end()


def main() -> int:
    arguments = parse_arguments()
    terminal = screen.Screen(sys.stdout)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # The nodes must not outlive a closed terminal.
        signal.signal(signal.SIGHUP, signal.default_int_handler)
    try:
        directories.lock(arguments.directory)
        if arguments.listen:
            portal.require_free(*arguments.listen)
        directories.clear(arguments.directory)
        with directories.work(arguments.directory) as work:
            return demonstrate(arguments, work, terminal)
    except KeyboardInterrupt:
        terminal.say("Interrupted before the demonstration was complete.")
        return 1
    except (OSError, RuntimeError) as error:
        terminal.fail(str(error))
        return 1


if __name__ == "__main__":
    sys.exit(main())
