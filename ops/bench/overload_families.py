# SPDX-License-Identifier: Apache-2.0
"""The families of overload.py, which share one address of a mobile operator.

Each opens its position page, goes on to the free places, claims one, and returns to its position page, which stays
open. A page consists of the HTML, the assets that it names, the API requests of the portal's script, and an event
stream. Unlike the portal, this client ignores the events and never retries, so that every refusal is counted.
"""
from __future__ import annotations

import asyncio
import collections
import dataclasses
import gc
import json
import re
import time
import typing
import zlib

import overload_city as city
import raw_http
from raw_http import APPLICATIONS

HEADERS = {"X-Real-IP": "198.51.100.1", "Accept-Encoding": "gzip"}
# How long a family looks at a page.
READING_S = 1
TIMEOUT_S = 15
# The `keepalive` of ops/nginx/kezek.conf.
IDLE_CONNECTIONS_MAX = 64
# One in so many families also applies for another child. The loads use lower numbers for their children.
APPLYING_EVERY, FIRST_CHILD = 20, 10_000

CONFIG, TERRITORY = "/api/v1/config", "/api/v1/territories/1"
KINDERGARTENS, DEMAND = f"{TERRITORY}/kindergartens", f"{TERRITORY}/demand?birth_year=2022&kind=ordinary"


@dataclasses.dataclass
class Results:
    # For each kind of step, whether each was served in full, and its seconds.
    samples: dict[str, list[tuple[bool, float]]] = dataclasses.field(default_factory=dict)
    refusals: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    request_count: int = 0
    cpu_seconds: float = 0


class Connection(asyncio.Protocol):
    """A connection with one request at a time. The response of an event stream is complete after its head."""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = typing.cast(asyncio.Transport, transport)
        self.status: asyncio.Future[str] | None = None

    async def exchange(self, request: bytes) -> str:
        """Returns the status, or "closed"."""
        self.head, self.body, self.body_size = b"", b"", 0
        if self.transport.is_closing():
            return "closed"
        self.status = asyncio.get_running_loop().create_future()
        self.transport.write(request)
        return await self.status

    def data_received(self, data: bytes) -> None:
        if self.status is None or self.status.done():
            return
        self.body += data
        if not self.head and b"\r\n\r\n" in self.body:
            self.head, _, self.body = self.body.partition(b"\r\n\r\n")
            length = re.search(rb"Content-Length: (\d+)", self.head)
            self.body_size = int(length[1]) if length else 0
        if self.head and len(self.body) >= self.body_size:
            self.status.set_result(self.head[9:12].decode())

    def connection_lost(self, error: Exception | None) -> None:
        if self.status is not None and not self.status.done():
            self.status.set_result("closed")


class Proxy:
    """Sends all families' requests, and reuses connections as nginx does."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.idle: list[Connection] = []
        self.results = Results()

    async def acquire(self) -> Connection:
        while self.idle:
            if not (connection := self.idle.pop()).transport.is_closing():
                return connection
        return (await asyncio.get_running_loop().create_connection(Connection, "127.0.0.1", self.port))[1]

    async def send(self, path: str, body: object = None, headers: raw_http.Headers | None = None) -> Connection | None:
        """Returns the connection with a successful response, or counts a refusal and returns None."""
        self.results.request_count += 1
        connection = None
        try:
            async with asyncio.timeout(TIMEOUT_S):
                connection = await self.acquire()
                status = await connection.exchange(raw_http.encode(path, body, HEADERS | (headers or {})))
        except ConnectionError:
            status = "closed"
        except TimeoutError:
            status = "timeout"
        if status in ("200", "201"):
            return connection
        route = re.sub(r"/\d+|(?<=/assets)/.*", "/*", path.partition("?")[0])
        self.results.refusals[f"{status} {route}" if status.isdigit() else status] += 1
        if connection is not None:
            connection.transport.abort()
        return None

    async def fetch(self, path: str, body: object = None, headers: raw_http.Headers | None = None) -> bytes | None:
        """Returns the body of a successful response. An HTML page is decompressed."""
        connection = await self.send(path, body, headers)
        if connection is None:
            return None
        if len(self.idle) < IDLE_CONNECTIONS_MAX and b"Connection: close" not in connection.head:
            self.idle.append(connection)
        else:
            connection.transport.abort()
        if b"text/html" in connection.head and b"Content-Encoding: gzip" in connection.head:
            return zlib.decompress(connection.body, wbits=31)
        return connection.body

    def record(self, step: str, is_served: bool, begun: float) -> None:
        self.results.samples.setdefault(step, []).append((is_served, time.monotonic() - begun))


class Phone:
    def __init__(self, proxy: Proxy, family: raw_http.Family) -> None:
        self.proxy = proxy
        self.number = family[0]
        self.headers = raw_http.receipt(family[1])
        self.view: dict[str, typing.Any] | None = None  # The application as a page last showed it.
        self.cached_assets: set[bytes] = set()
        self.stream: Connection | None = None

    async def open_page(self, path: str, public: list[str], private: list[str], events: str) -> None:
        """PRIVATE requests carry the family's code, and the first reads the application. EVENTS is a stream's query."""
        proxy, begun = self.proxy, time.monotonic()
        if self.stream is not None:
            self.stream.transport.abort()
        html = await proxy.fetch(path)
        if html is None:
            proxy.record("pages", False, begun)
            return
        assets = set(re.findall(rb'"(/assets/[^"]+)"', html)) - self.cached_assets
        self.cached_assets |= assets
        bodies = list(await asyncio.gather(*(proxy.fetch(asset.decode()) for asset in assets)))
        bodies += await asyncio.gather(*(proxy.fetch(path) for path in public),
                                       *(proxy.fetch(path, None, self.headers) for path in private))
        if (own := bodies[-len(private)]) is not None:
            self.view = view = json.loads(own)
            self.headers["Kezek-Index"] = str(view["index"])
        self.stream = await proxy.send(f"/api/v1/events?{events}")
        proxy.record("pages", None not in bodies and self.stream is not None, begun)

    async def write(self, step: str, path: str, body: object, headers: raw_http.Headers) -> None:
        begun = time.monotonic()
        self.proxy.record(step, await self.proxy.fetch(path, body, headers) is not None, begun)

    async def visit(self, turn: int, delay_s: float) -> None:
        """A family claims even if its pages failed, so that every run measures the same claims."""
        page, own, events = f"/en/n/{self.number}", f"{APPLICATIONS}/{self.number}", f"application={self.number}"
        public = [CONFIG, f"{APPLICATIONS}/1/addresses/offered", KINDERGARTENS]
        private = [own, f"{own}/changes?causes=3"]
        await asyncio.sleep(delay_s)
        await self.open_page(page, [*public, f"{own}/forecast", DEMAND], private, events)
        await asyncio.sleep(READING_S)
        places = [CONFIG, TERRITORY, "/api/v1/bulletins?territory=1", KINDERGARTENS, DEMAND]
        await self.open_page("/en/places/1", places, [own], "territory=1")
        await asyncio.sleep(READING_S)
        claim: dict[str, object] = {"kindergartens": [turn % city.KINDERGARTENS + 1]}
        if self.view is not None:
            claim["seen"] = raw_http.seen_of(self.view)
        await self.write("claims", f"{own}/claim", claim, self.headers)
        await self.open_page(page, public, private, events)
        if turn % APPLYING_EVERY == 0:
            await self.write("applications", APPLICATIONS, raw_http.application_form(FIRST_CHILD + turn), {})


def run(port: int, families: list[raw_http.Family], seconds: float) -> Results:
    """The FAMILIES arrive at a steady rate within SECONDS."""
    proxy = Proxy(port)
    phones = [Phone(proxy, family) for family in families]

    async def visit_all() -> None:
        await asyncio.gather(*(phone.visit(turn, seconds * turn / len(phones)) for turn, phone in enumerate(phones)))

    gc.disable()  # Its pauses would count as the gateway's latency.
    asyncio.run(visit_all())
    proxy.results.cpu_seconds = time.process_time()
    return proxy.results
