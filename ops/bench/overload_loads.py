# SPDX-License-Identifier: Apache-2.0
"""The loads of overload.py, and the generator that sends them to its local gateway.

A load has a number of simultaneous connections. Once in each period, it reopens all those that have ended. The
generator shares the cores with the gateway, so it sends prebuilt bytes and parses only statuses.
"""
from __future__ import annotations

import collections
import dataclasses
import errno
import itertools
import math
import random
import re
import select
import socket
import time
import typing

import device
import office
import portal
import raw_http
from raw_http import APPLICATIONS

# The generator replaces this idempotency key with a new one in each request.
NEW_KEY = "?" * 32
STATUS = re.compile(rb"HTTP/1\.1 (\d{3})")
STATUS_SIZE = len("HTTP/1.1 200")

Request = tuple[str, object, raw_http.Headers]
Tally = collections.Counter[str]


@dataclasses.dataclass(frozen=True)
class Shape:
    connection_count: int
    period_s: float
    pipeline_depth: int = 1
    # If this is false, a connection stops reading at its first status 200, and stays open to the end.
    is_read: bool = True


SHAPES = {
    "strangers-enrolments": Shape(120, 1),
    "refused-commands": Shape(100, 0.15, pipeline_depth=10),
    "changed-wishes": Shape(100, 1),
    "incomplete-forms": Shape(100, 0.15, pipeline_depth=10),
    "bloated-forms": Shape(250, 5),
    "idle-streams": Shape(5000, 5),
    "forms-of-one-address": Shape(2000, 5),
    "forms-for-one-child": Shape(250, 5),
    "foreign-searches": Shape(1000, 5),
    "position-pages": Shape(2000, 5),
    "histories": Shape(500, 5),
    "anonymous-lists": Shape(500, 5),
    "strangers-lists": Shape(500, 5),
    "unread-responses": Shape(250, 5, pipeline_depth=40, is_read=False),
}


@dataclasses.dataclass
class Load:
    name: str
    shape: Shape
    # The bytes for each next connection, split at NEW_KEY.
    pipelines: typing.Iterator[list[bytes]]
    closed_count: int
    tally: Tally = dataclasses.field(default_factory=collections.Counter)
    reopen_at: float = 0


def list_requests(town: portal.Town, family: raw_http.Family, waiting: list[int]) -> dict[str, list[Request]]:
    """Returns the requests of each load. Its connections take them in turn."""
    own, receipt = f"{APPLICATIONS}/{family[0]}", raw_http.receipt(family[1])
    numbers = random.Random(1).sample(waiting, min(len(waiting), 5000))
    kindergartens, search = "/api/v1/territories/1/kindergartens", f"{APPLICATIONS}/search"
    foreign_clerk = office.Member(town, 10, "clerk", territory=2).device
    searches = [{"iin": portal.iin(child)} for child in range(100, 1100)]
    strangers = [device.Device(999) for _ in range(3)]
    enrolments: list[Request] = []
    for number, stranger in zip(numbers[:30], itertools.cycle(strangers)):
        body, key = stranger.command("enrol", application=number)
        enrolments.append((f"{APPLICATIONS}/{number}/enrol", body | {"iin": portal.iin(1)}, {"Idempotency-Key": key}))
    return {
        "strangers-enrolments": enrolments,
        "refused-commands": [(f"{own}/ready", {}, receipt)],
        "changed-wishes": [(f"{own}/wish", {"kindergartens": [number]}, receipt) for number in range(1, 101)],
        "incomplete-forms": [(APPLICATIONS, {"iin": portal.iin(1)}, {})],
        "bloated-forms": [(APPLICATIONS, {"iin": portal.iin(1), "x": [{}] * 21_500}, {})],
        "idle-streams": [(f"/api/v1/events?application={number}", None, {}) for number in numbers],
        "forms-of-one-address": [(APPLICATIONS, raw_http.application_form(child), {}) for child in range(100, 2100)],
        "forms-for-one-child": [(APPLICATIONS, raw_http.application_form(2), {})],
        "foreign-searches": [(search, body, foreign_clerk.authorize("POST", search, body=raw_http.encode_body(body)))
                             for body in searches],
        "position-pages": [(f"/en/n/{number}", None, {}) for number in numbers],
        "histories": [(f"{APPLICATIONS}/{number}/changes?from=all", None, {}) for number in numbers],
        "anonymous-lists": [(kindergartens, None, {})],
        "strangers-lists": [(kindergartens, None, strangers[0].authorize("GET", kindergartens))],
        "unread-responses": [(kindergartens, None, {}), ("/api/v1/queues/1/2023/ordinary?as=csv", None, {})],
    }


def encode_pipeline(request: Request, address: str, depth: int) -> list[bytes]:
    """Repeats the request DEPTH times. The last one asks the gateway to close the connection."""
    path, body, headers = request
    headers = {"X-Real-IP": address} | ({} if body is None else {"Idempotency-Key": NEW_KEY}) | headers
    last = raw_http.encode(path, body, headers | {"Connection": "close"})
    return (raw_http.encode(path, body, headers) * (depth - 1) + last).split(NEW_KEY.encode())


def prepare(town: portal.Town, family: raw_http.Family, waiting: list[int], scale: float) -> list[Load]:
    """FAMILY sends the commands, and the other requests are about the WAITING applications."""
    loads = []
    for host, (name, requests) in enumerate(list_requests(town, family, waiting).items(), 1):
        shape = SHAPES[name]
        count = math.ceil(shape.connection_count * scale)
        pipelines = [encode_pipeline(request, f"192.0.2.{host}", shape.pipeline_depth) for request in requests[:count]]
        loads.append(Load(name, shape, itertools.cycle(pipelines), count))
    return loads


@dataclasses.dataclass
class Connection:
    socket: socket.socket
    load: Load
    unsent: bytes
    unanswered_count: int
    # The last bytes received, which may be the beginning of a status line.
    tail: bytes = b""


class Generator:
    def __init__(self, port: int, loads: list[Load]) -> None:
        self.loads = loads
        self.port = port
        self.poll = select.epoll()
        self.connections: dict[int, Connection] = {}

    def open(self, load: Load) -> None:
        parts = next(load.pipelines)
        data = parts[0] + b"".join(b"%032x%b" % (random.getrandbits(128), part) for part in parts[1:])
        peer = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        if not load.shape.is_read:
            raw_http.shrink_buffers(peer)
        error = peer.connect_ex(("127.0.0.1", self.port))
        if error not in (0, errno.EINPROGRESS, errno.ECONNREFUSED):
            raise OSError(error, f"cannot open a connection for {load.name}; try a lower --scale")
        self.connections[peer.fileno()] = Connection(peer, load, data, load.shape.pipeline_depth)
        self.poll.register(peer, select.EPOLLIN | select.EPOLLOUT)
        load.closed_count -= 1

    def close(self, connection: Connection, outcome: str) -> None:
        """Counts the connection's unanswered requests as OUTCOME."""
        if connection.unanswered_count > 0:
            connection.load.tally[outcome] += connection.unanswered_count
        connection.load.closed_count += 1
        del self.connections[connection.socket.fileno()]
        connection.socket.close()

    def send(self, connection: Connection) -> None:
        connection.unsent = connection.unsent[connection.socket.send(connection.unsent):]
        if not connection.unsent:
            self.poll.modify(connection.socket, select.EPOLLIN)

    def receive(self, connection: Connection) -> None:
        data = connection.socket.recv(100_000)
        if not data:
            self.close(connection, "closed")
        elif connection.unanswered_count > 0:
            data = connection.tail + data
            statuses = STATUS.findall(data)
            connection.tail = data[1 - STATUS_SIZE:]
            connection.unanswered_count -= len(statuses)
            connection.load.tally.update(map(bytes.decode, statuses))
            if not connection.load.shape.is_read and b"200" in statuses:
                self.poll.unregister(connection.socket)

    def serve(self, timeout_s: float) -> None:
        for descriptor, events in self.poll.poll(timeout_s, len(self.connections) + 1):
            connection = self.connections[descriptor]
            try:
                if events & select.EPOLLIN:
                    self.receive(connection)
                else:
                    self.send(connection)
            except (ConnectionError, TimeoutError):
                self.close(connection, "closed")

    def run(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for load in self.loads:
                if time.monotonic() >= load.reopen_at:
                    load.reopen_at = time.monotonic() + load.shape.period_s
                    for _ in range(load.closed_count):
                        self.open(load)
                    self.serve(0)
            self.serve(0.01)

    def stop(self) -> None:
        for connection in list(self.connections.values()):
            self.close(connection, "pending")
