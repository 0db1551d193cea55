#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the cost of the portal and of proofs, and prints one line of JSON for each measurement. It needs `wrk`.

measurements:
  listeners   the gateway's memory for each of 5,000 event streams
  reads       queries for the positions of a town's children over HTTP, from one gateway
  rush        the morning at which places become open to all: families claim, while others read their positions
  proofs      the size of a position's proof in a large ledger, and the time to create and to verify one
  import      importing and correcting a register in Chromium, with one node; it runs only if --only names it

`cpu_seconds` is the CPU time of the measured program alone, so it is also valid on a busy machine.
"""
from __future__ import annotations

import argparse
import collections
import datetime
import json
import os
import pathlib
import random
import re
import resource
import select
import socket
import statistics
import subprocess
import sys
import time

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
sys.path[:0] = [str(ROOT / "tests/client/gateway"), str(ROOT / "tests/statemachine/rules")]

import gateway_import  # noqa: E402
import nodes  # noqa: E402
import portal  # noqa: E402  (the town that the tests use)
import raw_http  # noqa: E402
from model import stories  # noqa: E402

EVENING, OPENING = "2026-11-16", "2026-11-20"  # of the bulletin, and of the fourth working day after it
KINDERGARTENS, PLACES, WISHES = 40, 100, 3  # places in each
TAP_S = 3.0  # so long after the hour a family taps on average; most do at once
LOOKS = 50  # a second, by those who only look at their number
CHECKS = 20
TICKS = os.sysconf("SC_CLK_TCK")


def say(name: str, **figures: object) -> None:
    print(json.dumps({"name": name} | {key: round(value, 3) if isinstance(value, float) else value
                                       for key, value in figures.items()}), flush=True)


def cpu_seconds(process: subprocess.Popen) -> float:
    fields = pathlib.Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / TICKS


def resident_bytes(process: subprocess.Popen) -> int:
    status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    return int(re.search(r"VmRSS:\s+(\d+) kB", status)[1]) * 1024


def run(*words: object) -> tuple[float, float, str]:
    """Returns: elapsed seconds, CPU seconds, what it printed."""
    begun, before = time.monotonic(), resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(list(map(str, words)), check=True, stdout=subprocess.PIPE, text=True)
    elapsed, after = time.monotonic() - begun, resource.getrusage(resource.RUSAGE_CHILDREN)
    return elapsed, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, done.stdout


def ask(town, path: str, first: int, last: int, seconds: int) -> dict:
    """PATH for random applications, as fast as the gateway answers."""
    gateway = town.processes["gateway"]
    before = cpu_seconds(gateway)
    told = run("wrk", "-t1", "-c64", f"-d{seconds}s", "-s", HERE / "ask.lua", f"http://127.0.0.1:{town.port}",
               "--", path, first, last)[2]
    used = cpu_seconds(gateway) - before
    figures = json.loads(told.splitlines()[-1])
    answered = figures["answers"] - figures["refused"]
    return {"a_second": answered / figures["seconds"], "a_cpu_second": answered / used, "cpu_seconds": used} | figures


# ---- A town, from the day before to the minute of 07:00 ----

def tell_town(children: int) -> list[dict]:
    """Entries up to the evening before places are open to all, as nobody who was called took one. The n-th child's code is
    the number n."""
    story = stories.Smooth()
    for number in range(3, KINDERGARTENS + 1):
        story.write("kindergarten", kindergarten=number, territory=1, name=f"№{number}", open=True)
    numbers = [story.apply_for(secret_hash=portal.Code(n.to_bytes(16, "big")).hash) for n in range(children)]
    for number in range(1, KINDERGARTENS + 1):
        story.vacancy(PLACES, number)
    bulletin = story.evening(EVENING)
    story.morning("2026-11-17")
    story.grant(bulletin, *numbers[:KINDERGARTENS * PLACES])
    return story.entries


def measure_listeners(town) -> None:
    gateway = town.processes["gateway"]
    before = resident_bytes(gateway)
    town.fill_listeners()
    say("listeners", listeners=len(town.listeners), kib_each=(resident_bytes(gateway) - before) / len(town.listeners) / 1024)
    for listener in town.listeners:
        listener.close()


def claims(town, numbers: list[int], families: int) -> list[tuple[float, str, bytes]]:
    """Returns when each family taps, and its request. Those who were called do not tap, because the morning ends their
    turn, and their pages are then outdated."""
    asked = []
    for place in random.sample(range(KINDERGARTENS * PLACES, len(numbers)), families):
        family = numbers[place], portal.Code(place.to_bytes(16, "big"))
        view = town.get(f"{raw_http.APPLICATIONS}/{family[0]}", **raw_http.receipt(family[1]))[1]
        request = raw_http.portal_claim(family, random.sample(range(1, KINDERGARTENS + 1), WISHES), view)
        asked.append((random.expovariate(1 / TAP_S), "claim", request))
    return asked


def looks(numbers: list[int], seconds: float) -> list[tuple[float, str, bytes]]:
    return [(i / LOOKS, "look", f"GET /api/v1/applications/{random.choice(numbers)} HTTP/1.1\r\nHost: a\r\n\r\n".encode())
            for i in range(int(seconds * LOOKS))]


class Line:
    """A connection on which one request at a time is answered."""

    def __init__(self, town):
        self.socket = town.connect()
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def send(self, at: float, kind: str, request: bytes) -> None:
        self.at, self.kind, self.answer = at, kind, b""
        self.socket.sendall(request)

    def read(self) -> tuple[int, dict] | None:
        """Returns: status and body, once all is there."""
        part = self.socket.recv(65536)
        if not part:
            raise ConnectionError("closed without an answer")
        self.answer += part
        head, _, body = self.answer.partition(b"\r\n\r\n")
        size = re.search(rb"(?i)\r\ncontent-length: (\d+)", head)
        return (int(head[9:12]), json.loads(body)) if size and len(body) == int(size[1]) else None


def play(town, asked: list[tuple[float, str, bytes]]) -> list[tuple[str, int, float, dict]]:
    """Sends each request at its second. Returns: kind, status, seconds since then, body."""
    waiting = collections.deque(sorted(asked))
    poll, lines, free, answers = select.epoll(), {}, [], []
    begun = time.monotonic()
    while len(answers) < len(asked):
        now = time.monotonic() - begun
        if waiting and waiting[0][0] <= now:
            line = free.pop() if free else Line(town)
            if line.socket.fileno() not in lines:
                lines[line.socket.fileno()] = line
                poll.register(line.socket, select.EPOLLIN)
            line.send(*waiting.popleft())
        for number, _ in poll.poll(min(1.0, max(0.0, waiting[0][0] - now)) if waiting else 1.0):
            line = lines[number]
            if line in free:  # The gateway closes those that nobody has used for a while.
                free.remove(line)
                lines.pop(number).socket.close()
                continue
            answer = line.read()
            if answer is not None:
                answers.append((line.kind, answer[0], time.monotonic() - begun - line.at, answer[1]))
                free.append(line)
    return answers


def part(seconds: list[float], hundredth: int) -> float:
    """That percentile, in milliseconds."""
    return statistics.quantiles(seconds, n=100)[hundredth - 1] * 1000


def measure_rush(town, numbers: list[int], families: int) -> None:
    """The nodes open the places themselves, at their 07:00."""
    asked = claims(town, numbers, families)
    town.set_clock(f"{OPENING}T06:59:50+05:00")
    hour = datetime.datetime.fromisoformat(f"{OPENING}T07:00:00+05:00")
    time.sleep(max(0.0, (hour - town.now()).total_seconds()))
    before = cpu_seconds(town.processes["gateway"])
    answers = play(town, asked + looks(numbers, max(at for at, _, _ in asked)))
    used = cpu_seconds(town.processes["gateway"]) - before

    taken = collections.Counter(body["kindergarten"] for kind, status, _, body in answers if (kind, status) == ("claim", 200))
    problems = collections.Counter(f"{kind} {body['type']}" for kind, status, _, body in answers if status != 200)
    accepted = [seconds for kind, status, seconds, _ in answers if (kind, status) == ("claim", 200)]
    looked = [seconds for kind, status, seconds, _ in answers if (kind, status) == ("look", 200)]
    say("rush", families=families, places=KINDERGARTENS * PLACES, accepted=len(accepted), most_in_one=max(taken.values()),
        p50_ms=part(accepted, 50), p99_ms=part(accepted, 99), looks=len(looked), looks_p99_ms=part(looked, 99),
        cpu_seconds=used, **problems)
    assert max(taken.values()) <= PLACES, "a place was given twice"


def measure_town(options: argparse.Namespace) -> None:
    entries = tell_town(options.children)
    numbers = [entry["index"] for entry in entries if entry["type"] == "application"]
    with portal.Town(f"{OPENING}T06:00:00+05:00", entries=entries) as town:
        if options.wants("listeners"):  # first: later, freed memory would hide some of theirs
            measure_listeners(town)
        if options.wants("reads"):
            say("reads", children=len(numbers), **ask(town, "/api/v1/applications/%d", numbers[0], numbers[-1], options.seconds))
        if options.wants("rush"):
            measure_rush(town, numbers, options.families)


# ---- A large ledger ----

def measure_proofs(town, known: pathlib.Path, first: int, last: int, seconds: int) -> None:
    town.wait_for(lambda: town.get(f"/api/v1/applications/{last}/proof")[0] == 200)
    proof = town.directory / "proof"
    proof.write_text(town.get(f"/api/v1/applications/{last}/proof")[1]["proof"])
    made = ask(town, "/api/v1/applications/%d/proof", first, last, seconds)
    checked = [run(portal.AUDIT, "check", proof, "--cluster-file", known)[1] for _ in range(CHECKS)]
    say("proofs", waiting=last - first + 1, bytes=proof.stat().st_size, make_us=1e6 / made["a_cpu_second"],
        check_ms=statistics.mean(checked) * 1000, **made)


def measure_ledger(options: argparse.Namespace) -> None:
    town = portal.Town("2026-11-24T10:00:00+05:00", 3)
    run(options.build / "bin/kezek-bench", "position", "--endpoints", town.nodes.endpoints, "--territories", 1,
        "--fill", options.ledger, "--seconds", 1)
    town.has_territory = True
    town.set_clock("2026-11-24T18:00:00+05:00")  # the first checkpoint after each evening has positions
    with town:
        known = town.directory / "town.kezek"
        known.write_text(town.kezek("cluster", "describe"))
        measure_proofs(town, known, 10, options.ledger, options.seconds)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes.add_build_option(parser)
    parser.add_argument("--seconds", type=int, default=5, metavar="N",
                        help="Duration of each load in `reads` and `proofs`, in seconds (default: %(default)s).")
    parser.add_argument("--children", type=int, default=100_000, metavar="N",
                        help="Number of waiting children in the town (default: %(default)s).")
    parser.add_argument("--families", type=int, default=20_000, metavar="N",
                        help="Number of families that claim a place in `rush` (default: %(default)s).")
    parser.add_argument("--ledger", type=int, default=1_000_000, metavar="N",
                        help="Number of applications in the ledger for `proofs` (default: %(default)s).")
    parser.add_argument("--register", type=int, default=30_000, metavar="N",
                        help="Number of children in `import`, from 100 to 50000 (default: %(default)s).")
    parser.add_argument("--round-trip", type=int, default=0, metavar="MS",
                        help="Round trip between the browser and nginx in `import` (default: none, and no nginx).")
    parser.add_argument("--rounds", type=int, default=3, metavar="N",
                        help="Number of runs of each build in `import` (default: %(default)s).")
    parser.add_argument("--baseline", type=nodes.existing_build, metavar="DIR",
                        help="Another build directory, which `import` measures in turn.")
    parser.add_argument("--only", default="listeners,reads,rush,proofs", metavar="NAME,…",
                        help="Measurements to run, from the list above (default: all but `import`).")
    options = parser.parse_args()
    if not 100 <= options.register <= 50_000 or options.rounds < 1 or options.round_trip < 0:
        parser.error("--register must be between 100 and 50000, --rounds at least 1, and --round-trip at least 0")
    names = [*parser.get_default("only").split(","), "import"]
    if unknown := [name for name in options.only.split(",") if name not in names]:
        parser.error(f'there is no measurement "{unknown[0]}"; choose from {", ".join(names)}')
    programs = options.build / "bin"
    portal.KEZEK, portal.AUDIT, portal.GATEWAY = (str(programs / name) for name in ("kezek", "kezek-audit", "kezek-gateway"))
    portal.cluster.PROGRAM = str(programs / "kezekd")
    options.wants = options.only.split(",").__contains__
    if options.wants("rush") and options.children < options.families + KINDERGARTENS * PLACES:
        parser.error(f"--children must exceed --families by at least {KINDERGARTENS * PLACES}, who are called")
    if any(map(options.wants, ("reads", "listeners", "rush"))):
        measure_town(options)
    if options.wants("proofs"):
        measure_ledger(options)
    if options.wants("import"):
        for figures in gateway_import.measure(options):
            say("import", **figures)
    return 0


if __name__ == "__main__":
    sys.exit(main())
