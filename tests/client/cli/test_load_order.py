#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that `kezek load` keeps the order of a register through faults and repeated loads, with real nodes."""
import concurrent.futures
import datetime
import json
import os
import pathlib
import signal
import subprocess
import tempfile
import unittest

from cli_case import KEZEK, cluster


def line(request: int, **fields: object) -> str:
    return json.dumps({"request": f"{request:032x}"} | fields, ensure_ascii=False) + "\n"


def child(number: int, **fields: object) -> str:
    """All children have the same date, so only the order of their entries ranks them."""
    return line(number, type="application", territory=3, birth_year=2021, kind="ordinary", category="general",
                child=f"{number:032x}", applied_at=1700000000000, **fields)


def children(count: int, first: int = 1) -> str:
    return "".join(map(child, range(first, first + count)))


def clock(instant: str) -> list[str]:
    return ["--demo-clock", f"{instant},1,{datetime.datetime.now(datetime.UTC).isoformat(timespec='milliseconds')}"]


class Load:
    """A running `kezek load`. Without TEXT, it reads from a pipe."""

    def __init__(self, case: "LoadOrder", text: str | None, *options: str):
        self.case = case
        self.directory = pathlib.Path(tempfile.mkdtemp(dir=case.nodes.directory))
        (self.directory / "lines").write_text(text or "")
        with open(self.directory / "results", "w") as results, open(self.directory / "errors", "w") as errors:
            self.process = subprocess.Popen(
                [KEZEK, "load", "lines" if text else "-", "-o", "jsonl", "--endpoints", case.nodes.endpoints, *options],
                cwd=self.directory, stdin=subprocess.PIPE, stdout=results, stderr=errors, bufsize=0)
        case.enterContext(self.process)
        case.addCleanup(self.process.kill)

    def feed(self, text: str) -> None:
        os.write(self.process.stdin.fileno(), text.encode())

    def errors(self) -> str:
        return (self.directory / "errors").read_text()

    def finish(self, code: int = 0) -> list[dict]:
        self.process.stdin.close()
        self.case.assertEqual(self.process.wait(cluster.PATIENCE_S), code, self.errors()[-2000:])
        return [json.loads(row) for row in (self.directory / "results").read_text().splitlines()]


class LoadOrder(unittest.TestCase):
    def start(self, count: int, *options: str) -> None:
        self.nodes = self.enterContext(cluster.Cluster(count, *options)).start().wait_ready()
        self.kezek("territory", "set", "3", "--name", "Алматы", "--utc-offset-minutes", "300")
        self.node = self.nodes[1]

    def roles(self) -> tuple[cluster.Node, list[cluster.Node]]:
        leader = self.nodes.leader()
        return leader, [node for node in self.nodes if node is not leader]

    def kezek(self, *words: str, check: bool = True) -> str:
        return subprocess.run([KEZEK, *words, "--endpoints", self.nodes.endpoints], stdout=subprocess.PIPE, text=True,
                              stderr=None if check else subprocess.DEVNULL, check=check).stdout

    def own_actor(self, request: int, number: int, role: str = "administrator") -> str:
        return line(request, type="actor", number=number, role=role, key_hash=self.kezek("key", "show").split()[-1])

    def wait_for_metric(self, name: str, value: int) -> None:
        cluster.wait_for(lambda: sum(node.metrics()[name] for node in self.nodes) >= value, what=f"{value} of {name}")

    def assert_in_order(self, load: Load, count: int) -> None:
        indexes = [row["index"] for row in load.finish()]
        self.assertEqual(len(indexes), count)
        self.assertTrue(indexes == sorted(indexes), "the entries are not in the order of their lines")

    def test_parallel_loads_that_overload_and_lose_the_leader(self) -> None:
        self.start(3)
        loads = {number * 10_000: Load(self, None) for number in range(5)}  # Five exceed KZ_PENDING_MAX.
        for first, load in loads.items():  # After an answer, the library sends many frames at once.
            load.feed(child(first + 1))
        self.wait_for_metric("kezek_answers_total", 1 + len(loads))
        leader, followers = self.roles()
        answers = leader.metrics()["kezek_answers_total"]
        for node in followers:
            node.process.send_signal(signal.SIGSTOP)
        with concurrent.futures.ThreadPoolExecutor(len(loads)) as feeders:
            for first, load in loads.items():
                feeders.submit(load.feed, children(6000, first + 2))
            # Nothing commits, so an answer asks for a retry. On a slow machine, the leader may step down first.
            cluster.wait_for(lambda: leader.metrics()["kezek_answers_total"] > answers or not leader.is_leader())
            for node in followers:
                node.process.send_signal(signal.SIGCONT)
            self.wait_for_metric("kezek_proposals_total", 22_000)
            self.nodes.leader().kill()
        for load in loads.values():
            self.assert_in_order(load, 6001)

    def test_a_failed_handover(self) -> None:
        self.start(3)
        Load(self, self.own_actor(10**9, 1) + self.own_actor(10**9 + 1, 2, "operator")).finish()
        load = Load(self, None)
        load.feed(child(1))
        self.wait_for_metric("kezek_proposals_total", 4)
        leader, (target, _) = self.roles()
        target.process.send_signal(signal.SIGSTOP)
        with subprocess.Popen([KEZEK, "leader", "move", str(target.number), "--timeout", "1", "--endpoints",
                               leader.endpoint], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as move:
            count = 1
            while move.poll() is None:
                load.feed(children(100, count + 1))
                count += 100
        target.process.send_signal(signal.SIGCONT)
        self.assert_in_order(load, count)

    def test_long_signed_lines(self) -> None:
        """They exceed a connection's share of the queue for signatures."""
        self.start(1)
        Load(self, self.own_actor(10**9, 1)).finish()
        content = json.dumps({"about": "x" * 3000})
        text = "".join(line(10**6 + n, type="details", territory=3, content=content) + child(n) for n in range(1, 1501))
        self.assert_in_order(Load(self, text), 3000)

    def test_a_line_over_the_limit_of_refusals_is_not_overtaken(self) -> None:
        """Each actor has its own limit, so the node would accept the third line."""
        self.start(1, "--refusals-per-minute", "1", *clock("2026-11-23T12:00:00+05:00"))
        Load(self, self.own_actor(101, 1) + self.own_actor(102, 2)).finish()
        Load(self, line(103, type="withdraw", application=999)).finish(code=1)
        text = child(1, actor=2) + child(2, actor=1) + child(3, actor=2)
        self.assertEqual(len(Load(self, text, "--timeout", "10").finish(code=3)), 1)
        self.node.extra = clock("2026-11-23T13:00:00+05:00")
        self.node.restart()
        self.assert_in_order(Load(self, text), 3)

    def test_a_second_load_completes_one_that_an_outage_stopped(self) -> None:
        self.start(1)
        load = Load(self, None, "--timeout", "1")
        count = 0

        def feed_until(text: str) -> bool:
            nonlocal count
            count += 1
            try:
                load.feed(child(count))
            except BrokenPipeError:
                return True
            return text in load.errors()

        cluster.wait_for(lambda: feed_until("no answer") or self.node.metrics()["kezek_proposals_total"] > 1)
        self.node.stop()
        cluster.wait_for(lambda: feed_until("no answer"))
        self.node.start()
        load.finish(code=3)
        self.assert_in_order(Load(self, children(count)), count)

    def test_concurrent_loads_complete_one_that_was_killed(self) -> None:
        self.start(1)
        killed = Load(self, children(6000))
        self.wait_for_metric("kezek_proposals_total", 2)
        killed.process.kill()
        for load in [Load(self, children(6000)) for _ in range(2)]:
            self.assert_in_order(load, 6000)
        Load(self, child(7000) + child(1) + child(7001) + child(7000) + child(2)).finish()

    def test_lines_after_an_actor_of_the_own_key_get_their_new_author(self) -> None:
        self.start(1)
        text = self.own_actor(1001, 5) + children(300) + self.own_actor(1002, 2) + child(301)
        text += self.own_actor(1003, 2, "none") + child(302)
        self.assertEqual([row["actor"] for row in Load(self, text).finish()], [0] + [5] * 301 + [2, 2, 5])
        self.assert_in_order(Load(self, text), 305)

    def test_lines_after_a_first_actor_of_another_key_keep_their_request_ids(self) -> None:
        self.start(1)
        text = line(1001, type="actor", number=1, role="administrator", key_hash="ab" * 32) + children(300)
        self.assertEqual(["index" in row for row in Load(self, text).finish(code=1)][:3], [True, False, False])
        self.assertEqual(self.node.metrics()["kezek_proposals_total"], 2)


if __name__ == "__main__":
    unittest.main()
