#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A released cluster with a year of data is upgraded under load to today's rules, while released clients watch.

    new_rules.py --towns 10

The released programs import the year, so they confirm each of its results. Nothing of a newer record format may be
appended before the last node is upgraded. Afterwards the test writes every addition of versions 5 and 6.
"""
from __future__ import annotations

import argparse
import contextlib
import datetime
import filecmp
import json
import os
import pathlib
import random
import re
import subprocess
import sys
from typing import Any

from released import BUILDS, IS_FIRST_RELEASE, RULES, THEN, TODAYS_RULES, cluster

import agreement
import attack
from attack import demand

RATE = 500
TYPES_OF_RULES_5 = {"attend", "leave", "transfer", "postpone", "identify", "local_calendar", "details"}
EVIDENCE = ("--evidence", "ee" * 16)
TOWN, HERE, THERE = 2, 200, 201
"""A town of kezek-year, and two of its kindergartens."""
ZONE = datetime.timezone(datetime.timedelta(hours=5))
PATIENCE_S = 10 * cluster.PATIENCE_S


def run(build: str, name: str, *words: object, code: int = 0, text: str = "") -> subprocess.CompletedProcess[str]:
    done = subprocess.run([BUILDS[build] / "bin" / name, *map(str, words)], input=text, capture_output=True, text=True,
                          timeout=PATIENCE_S)
    demand(done.returncode == code, f"{name} ({build}) {words} exited with {done.returncode}: {done.stderr}")
    return done


def rules_of(entry: dict[str, Any]) -> int:
    """Returns the first version of the rules whose programs can read the entry."""
    if entry["type"] == "renew" or entry.get("cancel") or "protect_deadlines" in entry:
        return 6
    if entry["type"] in TYPES_OF_RULES_5 or "transfers" in entry:
        return 5
    return 4 if entry["type"] == "wish" or "by_wishes" in entry else 3


def cancellations(corrected: int, reclassified: int) -> list[tuple[object, ...]]:
    return [("correct", corrected, "--birth-year", 2024, "--kind", "correctional", "--cancel"),
            ("reclassify", reclassified, "--category", "general", *EVIDENCE, "--cancel")]


class Background:
    """A process whose output goes to two files, and which is killed at the end of the test."""

    def __init__(self, stack: contextlib.ExitStack, path: pathlib.Path, *words: object) -> None:
        self.output, self.errors = path.with_suffix(".out"), path.with_suffix(".err")
        environment = os.environ | {"LD_LIBRARY_PATH": str(THEN / "client/lib")}
        with self.output.open("w") as output, self.errors.open("w") as errors:
            self.process = subprocess.Popen(list(map(str, words)), stdout=output, stderr=errors, env=environment)
        stack.callback(self.process.wait)
        stack.callback(self.process.kill)

    def last_words(self) -> str:
        """Waits until the process has failed, and returns the last line of its standard error."""
        demand(self.process.wait(PATIENCE_S) > 0, f"{self.output.stem} crashed or succeeded")
        return self.errors.read_text().splitlines()[-1]


class Upgrade:
    def __init__(self, nodes: cluster.Cluster, figures: dict[str, Any]) -> None:
        self.nodes = nodes
        self.figures = figures
        self.year = nodes.directory / "year"
        self.mirror = nodes.directory / "mirror"
        self.children = 0

    def kezek(self, *words: object, build: str = "now", text: str = "") -> Any:
        options = ("-o", "json", "--timeout", 60, "--endpoints", self.nodes.endpoints)
        return json.loads(run(build, "kezek", *words, *options, text=text).stdout)

    def start_released_cluster(self, towns: int, seed: int) -> None:
        lines = self.year.with_suffix(".jsonl")
        lines.write_text(run("now", "kezek-year", RULES, towns, seed).stdout)
        run("then", "kezek-audit", "import", "--from", lines, "--data", self.year)
        for node in self.nodes:
            run("then", "kezek", "snapshot", "restore", self.year, "--data", node.directory, "--cluster", node.roster,
                "--cluster-id", node.cluster_id)
            node.program = str(THEN / "bin/kezekd")
        self.nodes.start().wait_ready(PATIENCE_S)
        self.figures["entries_of_the_year"] = lines.read_text().count("\n")

    def start_released_clients(self, stack: contextlib.ExitStack) -> None:
        source, program = THEN.parent / "source/client", self.nodes.directory / "example"
        at = ("--endpoints", self.nodes.endpoints)
        subprocess.run(["cc", "-I", source / "include", source / "examples/watch.c", "-o", program,
                        "-L", THEN / "client/lib", "-lkezek"], check=True)
        self.example = Background(stack, program, "stdbuf", "-oL", program, self.nodes.endpoints)
        self.watch = Background(stack, program.with_name("watch"), THEN / "bin/kezek", "watch", "--from", 1, *at)
        self.follow = Background(stack, self.mirror, THEN / "bin/kezek-audit", "follow", "--data", self.mirror, *at)
        self.wait_for_example(attack.last_applied(self.nodes))

    def wait_for_example(self, index: int) -> None:
        cluster.wait_for(lambda: self.example.process.poll() is not None or
                         self.example.output.read_bytes().count(b"\n") >= index, PATIENCE_S, "the released library")
        demand(self.example.process.poll() is None, f"the released library gave up: {self.example.errors.read_text()}")

    def check_new_queries_on_released_nodes(self) -> None:
        at = ("--endpoints", self.nodes.endpoints)
        demand(self.kezek("territory", "show", TOWN)["protect_deadlines"] is False, "deadlines seem protected")
        for words in [("children", HERE), ("details", "show", TOWN)] if RULES < 5 else []:
            said = run("now", "kezek", *words, *at, code=3).stderr
            demand("runs an older version" in said, said)
        said = run("now", "kezek", "kindergarten", "set", THERE + 1, "--open", "false", *at).stderr
        demand("is now closed" in said and "could not" not in said, said)

    def check_old_rules(self) -> None:
        versions = [node.metrics()["kezek_rules_version"] for node in self.nodes]
        demand(versions == [RULES] * 3, f"the rules changed before the last upgrade: {versions}")
        self.kezek("policy", "set", TOWN, "--stop-list-days", 1)
        number = self.apply(2024)
        self.kezek("correct", number, "--birth-year", 2025, "--kind", "correctional")
        self.kezek("reclassify", number, "--category", "out_of_turn", *EVIDENCE)
        additions = [("renew", number, *EVIDENCE), ("policy", "set", TOWN, "--protect-deadlines", "true"),
                     *cancellations(number, number)]
        if RULES < 5:
            additions += [("leave", 1), ("policy", "set", TOWN, "--transfers", "false")]
        for words in additions:
            done = subprocess.run([BUILDS["now"] / "bin/kezek", *map(str, words), "--timeout", "3", "--endpoints",
                                   self.nodes.endpoints], capture_output=True, text=True, timeout=PATIENCE_S)
            is_refused = done.returncode == 3 or "upgrade the nodes first" in done.stderr
            demand(is_refused and not done.stdout, f"it was not refused: {done}")
            self.figures.setdefault("refusals", {})[done.stderr.splitlines()[-1]] = done.returncode

    def upgrade(self, node: cluster.Node) -> None:
        """Restarts the node with today's program, which finds the state image that the released one has saved."""
        if IS_FIRST_RELEASE:  # It saves images while it runs, and not when it stops.
            cluster.wait_for(lambda: list(node.directory.glob("state/image-*")), what="a state image")
        demand(node.stop() == 0 and list(node.directory.glob("state/image-*")), "the released node saved no image")
        before = len(node.log())
        node.program = cluster.PROGRAM
        node.start().wait_ready(PATIENCE_S)
        attack.wait_progress(self.nodes)
        if not node.is_leader():  # An upgraded leader must refuse the additions too.
            run("now", "kezek", "leader", "move", node.number, "--timeout", 60, "--endpoints", self.nodes.endpoints)
        said = [line for line in node.log()[before:].splitlines() if re.search(r"\bimage_(opened|refused)", line)]
        demand(said and not re.search("damage|corrupt|another ledger", " ".join(said)), f"a false alarm: {said}")
        self.figures["image"] = said[0][said[0].index("image_"):]

    def attend(self, kindergarten: int) -> int:
        number = self.apply()
        self.kezek("attend", number, kindergarten, *EVIDENCE)
        return number

    def apply(self, birth_year: int = 2021, category: str = "general") -> int:
        """Adds a child to a queue that the year has not used."""
        self.children += 1
        return int(self.kezek("apply", "--territory", TOWN, "--birth-year", birth_year, "--kind", "correctional",
                              "--category", category, *EVIDENCE, "--child", f"ff{self.children:030x}")["index"])

    def query_with_both(self, *words: object) -> Any:
        old, new = self.kezek(*words, build="then"), self.kezek(*words)
        demand(all(new[name] == old[name] for name in old.keys() - {"as_of"}), f"{old} is not a part of {new}")
        return new

    def write_entries_of_rules_5(self) -> None:
        """The released `kezek` reads a child in a transfer, and changes the policy."""
        self.kezek("policy", "set", TOWN, "--by-wishes", "true", "--transfers", "true")
        self.kezek("policy", "set", TOWN, "--stop-list-days", 2, build="then")
        demand(self.kezek("territory", "show", TOWN)["transfers"], "a released policy turned transfers off")
        first, second, waiting = self.attend(HERE), self.attend(THERE), self.apply()
        self.kezek("wish", first, THERE)
        self.kezek("wish", second, HERE)
        cluster.wait_for(lambda: self.kezek("show", first)["transfer"], what="the transfer")
        self.kezek("enrol", first, build="then")
        now = datetime.date.today()
        self.kezek("postpone", waiting, now + datetime.timedelta(days=100))
        for number in first, waiting:
            self.query_with_both("show", number)
        self.kezek("enrol", second, build="then")
        demand(self.kezek("show", first)["attends"] == THERE, "the transfer was not completed")
        self.kezek("leave", first)
        self.kezek("identify", waiting, "--child", "ab" * 16, *EVIDENCE)
        self.kezek("local-calendar", "set", TOWN, now + datetime.timedelta(days=3), "--working", "false")
        self.kezek("details", "set", TOWN, "-", text='{"note":"' + "x" * (3072 - 11) + '"}')

    def skip_to(self, day: datetime.date, hour: int) -> None:
        instant = datetime.datetime.combine(day, datetime.time(hour), ZONE).isoformat()
        self.nodes.stop()
        self.nodes.start("--demo-clock", f"{instant},1,{datetime.datetime.now(ZONE).isoformat(timespec='seconds')}")
        self.nodes.wait_ready(PATIENCE_S)

    def write_entries_of_rules_6(self) -> None:
        """Of three referrals, two are cancelled, and one lapses and is renewed. The released `kezek` reads them."""
        numbers = late, corrected, reclassified = [self.apply(2023, "first_priority") for _ in range(3)]
        for number in numbers:
            self.kezek("wish", number, HERE)
        self.kezek("vacancy", "--kindergarten", HERE, "--birth-year", 2023, "--kind", "correctional", "--places", 3)
        today = datetime.datetime.now(ZONE).date()
        self.skip_to(today + datetime.timedelta(days=1), 19)
        cluster.wait_for(lambda: any(row["kind"] == "correctional" for row in self.kezek("bulletins", TOWN)) or
                         self.kezek("show", late)["state"] == "referred", what="the publication")
        self.skip_to(today + datetime.timedelta(days=2), 8)
        cluster.wait_for(lambda: self.kezek("show", reclassified)["state"] == "referred", what="the referrals")
        for words in cancellations(corrected, reclassified):
            self.kezek(*words)
            demand(self.query_with_both("show", words[1])["state"] == "waiting", f"{words} cancelled nothing")
        self.skip_to(today + datetime.timedelta(days=14), 8)
        cluster.wait_for(lambda: self.kezek("show", late)["state"] != "referred", what="the lapse")
        self.kezek("renew", late, *EVIDENCE)
        demand(self.query_with_both("show", late)["state"] == "referred", "the lapse was not undone")
        self.kezek("enrol", late, build="then")

        self.kezek("policy", "set", TOWN, "--protect-deadlines", "true")
        for days, build in enumerate(BUILDS, 3):
            self.kezek("policy", "set", TOWN, "--stop-list-days", days, build=build)
            demand(self.query_with_both("territory", "show", TOWN)["protect_deadlines"], f"{build} lost the setting")
        self.kezek("correct", corrected, "--birth-year", 2025, "--kind", "correctional")

    def check_released_clients(self, entries: list[dict[str, Any]], version_index: int) -> None:
        demand({entry["type"] for entry in entries} >= TYPES_OF_RULES_5, "an entry type was not written")
        newest = [entry["type"] for entry in entries if rules_of(entry) == 6]
        demand(newest == ["correct", "reclassify", "renew", "policy"], f"the entries that need rules 6 are {newest}")
        new = [entry for entry in entries if rules_of(entry) > RULES]
        demand(new[0]["index"] > version_index, f"{new[0]} was appended under the old rules")
        expected = [[str(entry["index"]), "?" if rules_of(entry) > RULES else entry["type"], entry.get("result", "ok")]
                    for entry in entries]
        printed = [line.split()[:3] for line in self.example.output.read_text().splitlines()[:len(entries)]]
        demand(printed == expected, "the released library did not deliver every entry once")
        self.figures |= {"entries_watched": len(printed), "of_newer_formats": len(new)}

        # These two were written to stop at an entry that they cannot read.
        self.figures["released_kezek_watch"] = said = self.watch.last_words()
        demand("format than" in said and self.watch.output.read_text().count("\n") == new[0]["index"] - 1, said)
        self.figures["released_mirror"] = said = self.follow.last_words()
        demand("rules" in said and "damage" not in said, said)

    def check_earlier_entries(self, index: int) -> None:
        """Compares today's results and digests up to INDEX with those that the released programs compute."""
        directory = self.nodes[1].directory
        for build in BUILDS:
            with (self.nodes.directory / f"{build}.jsonl").open("w") as file:
                subprocess.run([BUILDS[build] / "bin/kezek-audit", "export", "--data", directory, "--to", str(index)],
                               stdout=file, check=True, timeout=PATIENCE_S)
        demand(filecmp.cmp(*(self.nodes.directory / f"{build}.jsonl" for build in BUILDS), shallow=False),
               "the exports of the earlier entries differ")
        for at in index // 2, index:
            digests = {run(build, "kezek-audit", "digest", "--data", directory, "--at", at).stdout for build in BUILDS}
            demand(len(digests) == 1, f"the digests at entry {at} differ: {digests}")


def upgrade(options: argparse.Namespace, draw: random.Random, figures: dict[str, Any]) -> None:
    with cluster.Cluster(3, "--image-every", "2000") as nodes, contextlib.ExitStack() as stack:
        test = Upgrade(nodes, figures)
        test.start_released_cluster(options.towns, options.seed)
        test.start_released_clients(stack)
        test.check_new_queries_on_released_nodes()
        with attack.Load(nodes, RATE, options.seed) as load:
            for node in draw.sample(nodes.nodes, 3):
                test.check_old_rules()
                test.upgrade(node)
            cluster.wait_for(lambda: all(node.metrics()["kezek_rules_version"] == TODAYS_RULES for node in nodes))
            test.write_entries_of_rules_5()
            load.stop()
        figures |= {"acknowledged": load.acknowledged, "unknown": load.unknown}
        demand(load.unknown == 0, f"the outcome of {load.unknown} commands stayed unknown")
        test.write_entries_of_rules_6()
        last = agreement.wait_equal(nodes)
        test.wait_for_example(last)
        test.follow.last_words()
        run("now", "kezek-audit", "follow", "--data", test.mirror, "--to", last, "--endpoints", nodes.endpoints)

        export = agreement.check(nodes, load.answers, families_change_their_mind=True)[0]
        entries = [json.loads(line) for line in export.read_text().splitlines()[:last]]
        version_index = next(entry["index"] for entry in entries if entry.get("rules") == TODAYS_RULES)
        test.check_released_clients(entries, version_index)
        test.check_earlier_entries(version_index - 1)
        run("now", "kezek-audit", "verify", "--data", nodes[1].directory)
        figures["new_rules_at"] = version_index


if __name__ == "__main__":
    sys.exit(attack.main("new_rules", upgrade, __doc__, rounds=1, towns=10))
