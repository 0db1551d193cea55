# SPDX-License-Identifier: Apache-2.0
"""The failures of failure_matrix.py in which a clock, a memory, a link, a disk or a name server works, but wrongly.

Each is a context like those of failure_kinds.py. Its entry in EQUIPMENT prepares the town before it starts.
"""
from __future__ import annotations

import contextlib
import json
import os
import pathlib
import socket
import threading

import attack
import cluster
import faulty_memory
import hanging_disk
import names
import network
import time_server
from failure_kinds import load_applications
from failure_town import HOSTS, Town

HOUR_S, DAY_S = 3_600, 86_400
CHILD = "c41d" * 8
PACKET_MAX = 1_400
SLOW_MS = 500
RUNNING_S, STARVED_S = 0.03, 4
"""The pause is longer than the 3 seconds that a node allows a client for its handshake."""


def prepare_calls(town: Town, name: str) -> pathlib.Path:
    """Returns the file that makes the node's syncs slow while it exists."""
    node, switch = town.nodes[HOSTS[name]], town.directory / "slow"
    hanging_disk.prepare(node)
    node.environment |= {"KZ_SLOW_MS": str(SLOW_MS), "KZ_SLOW_WHILE": str(switch)}
    return switch


def prepare_clocks(town: Town, _name: str) -> None:
    """Every program that starts from now on gets its time from one server."""
    network.shell("mount -t tmpfs none /dev/shm")  # libfaketime leaves files there.
    town.time_server = time_server.TimeServer(town.nodes)
    os.environ.update(town.nodes[1].environment)


def prepare_names(town: Town, name: str) -> None:
    """The nodes get host names. A name that is missing from /etc/hosts is looked up at the test's own address."""
    prepare_clocks(town, name)  # --demo-clock allows no host names.
    (town.directory / "hosts").touch()
    (town.directory / "resolv.conf").write_text(f"nameserver {network.host(network.OUTSIDE)}\n")
    for file in "hosts", "resolv.conf":
        network.shell(f"mount --bind {town.directory / file} /etc/{file}")
    for node in town.nodes:
        node.name = f"node{node.number}.test"
        node.roster = ",".join(f"{other.number}=node{other.number}.test:{other.peer}" for other in town.nodes)
    names.know({node.name: node.host for node in town.nodes})


@contextlib.contextmanager
def large_packets_lost(town: Town, name: str, _equipment: None):
    """Heartbeats pass, but a batch of entries does not. A leader cannot send one, and the others cannot receive it."""
    number = HOSTS[name]
    is_leader = name == "node1" and town.nodes[1].is_leader()
    device, namespace = ("wire", town.wire.holders[number - 1].pid) if is_leader else (f"port{number}", None)
    network.shell(f"tc qdisc add dev {device} root tbf rate 100mbit burst {PACKET_MAX} limit 1m", namespace)
    load_applications(town, 200)
    yield
    network.shell(f"tc qdisc del dev {device} root", namespace)


@contextlib.contextmanager
def disk_slow(_town: Town, _name: str, switch: pathlib.Path):
    switch.touch()
    yield
    switch.unlink()


@contextlib.contextmanager
def bit_flipped(town: Town, name: str, _equipment: None):
    """The bit is in the record of an application that no later entry touches."""
    def flip() -> bool:
        with contextlib.suppress(LookupError):
            faulty_memory.flip_application(town.processes[name].process.pid, CHILD, number)
            return True
        return False

    number = json.loads(town.kezek("apply", "--territory", 1, "--birth-year", 2023, "--kind", "ordinary",
                                   "--category", "general", "--child", CHILD, "-o", "json"))["index"]
    cluster.wait_for(flip, what=f"{name} to apply the entry")
    yield


@contextlib.contextmanager
def handshakes_late(town: Town, name: str, _switch: pathlib.Path):
    """The node's handshake thread runs only now and then, and both gateways have to connect again."""
    def starve() -> None:
        while not is_over.wait(RUNNING_S):
            with hanging_disk.hanging(town.processes[name], "tls"):
                is_over.wait(STARVED_S)

    is_over = threading.Event()
    threading.Thread(target=starve, daemon=True).start()
    for gateway in "gateway", "gateway2":
        town.kill(gateway)
        town.processes[gateway].start()
    yield
    is_over.set()
    for gateway in "gateway", "gateway2":
        attack.demand("compatible TLS" not in town.processes[gateway].log(), f"{gateway} blames the version of TLS")


@contextlib.contextmanager
def killed_without_names(town: Town, name: str, _equipment: None):
    """The name server falls silent, and the loss of a node then makes the others connect again."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.bind((network.host(network.OUTSIDE), 53))
        names.know({})
        town.kill(name)
        yield
    names.know({node.name: node.host for node in town.nodes})
    town.processes[name].start()


@contextlib.contextmanager
def clocks_jumped(town: Town, _name: str, _equipment: None):
    town.time_server.set(town.ahead_s + 55 * DAY_S)
    yield
    town.time_server.set(town.ahead_s)


@contextlib.contextmanager
def booted_in_local_time(town: Town, _name: str, _equipment: None):
    """The hardware clocks keep Kazakhstan's time, and the time server does not respond at first."""
    town.nodes.stop()
    town.time_server.set(town.ahead_s + 5 * HOUR_S, is_synchronized=False)
    town.nodes.start()
    yield
    town.time_server.set(town.ahead_s)


EQUIPMENT = {"disk_slow": prepare_calls, "handshakes_late": prepare_calls, "killed_without_names": prepare_names,
             "clocks_jumped": prepare_clocks, "booted_in_local_time": prepare_clocks}
FAILURES = {kind.__name__: kind for kind in (large_packets_lost, disk_slow, bit_flipped, handshakes_late,
                                             killed_without_names, clocks_jumped, booted_in_local_time)}
