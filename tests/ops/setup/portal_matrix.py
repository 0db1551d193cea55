#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests every combination of states of two and of three portals, with real nginx and stand-ins for the gateways.

Each row gets a new town. A read, a write and an event stream arrive at its first portal, before and after the
gateways that are away have returned. Timeouts are shortened, and nginx never forgets a failure.

    portal_matrix.py [STATE STATE [STATE]]    # one row, beginning with the portal that receives the requests
"""
from __future__ import annotations

import collections
import concurrent.futures
import contextlib
import http.client
import http.server
import itertools
import pathlib
import re
import secrets
import shutil
import socket
import subprocess
import sys
import tempfile
import threading

import sandbox
from kezek_setup.parts import failover, portal, web

sys.path.append(str(sandbox.OPS.parent / "tests/cluster"))
import cluster  # noqa: E402

HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
VISITOR = "127.0.0.9"
STATES = ("healthy", "dead", "hung", "cut_off", "busy", "restarted", "resumed", "outdated", "stalled")
AWAY = {"restarted": "dead", "resumed": "hung"}  # These become healthy after the first requests.
# A stalled gateway responds to a write with 504. An outdated one does too, but refuses nginx's first attempt.
SERVING = ("healthy", "outdated", "stalled")
REQUESTS = (("GET", "/api/v1/applications/7"), ("POST", "/api/v1/applications/7/claim"), ("GET", "/api/v1/events"))
RELEASED_SITE = pathlib.Path(__file__).with_name("released_site.conf")
ATTEMPTS_MAX = 3  # The most that one gateway sees of one request. A loop would exceed it.
PORTS = threading.Lock()


def status_of(state: str, method: str) -> int:
    if state not in SERVING:
        return 503
    return 200 if state == "healthy" or method == "GET" else 504


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
        state = self.server.state
        yields = state == "outdated" and self.headers["Kezek-Has-Fallback"] == "first"
        self.server.attempts[self.headers["X-Request"]].append("yielded" if yields else state)
        if state == "hung":
            self.close_connection = True
            self.rfile.read()
            return
        text = f"{state} {self.command} {self.path} {body} {self.headers['X-Real-IP']}\n".encode()
        status = 503 if yields else status_of(state, self.command)
        is_stream = status == 200 and self.path.endswith("events")
        self.send_response(status)
        if state == "outdated":
            self.send_header("Kezek-As-Of", "2026-11-24T10:00:00+05:00")
        self.send_header("Retry-After", "7")
        self.send_header(*(("Connection", "close") if is_stream else ("Content-Length", len(text))))
        self.end_headers()
        self.wfile.write(text)
        if is_stream:  # It stays open, so the event arrives only if no proxy buffers it.
            self.rfile.read()

    do_POST = do_GET

    def log_message(self, *_: object) -> None:
        pass


class Gateway(http.server.ThreadingHTTPServer):
    """It refuses connections until it is started."""

    def __init__(self, host: str, stack: contextlib.ExitStack) -> None:
        super().__init__((host, 0), Handler, bind_and_activate=False)
        self.socket.bind(self.server_address)
        self.server_port = self.socket.getsockname()[1]
        self.stack, self.state, self.attempts = stack, "dead", collections.defaultdict(list)
        stack.enter_context(self)

    def become(self, state: str) -> None:
        if state == "cut_off":
            drop_connections(self.socket, self.stack)
        elif self.state == "dead" and state != "dead":
            self.socket.listen(64)
            threading.Thread(target=self.serve_forever, args=(0.2,)).start()
            self.stack.callback(self.shutdown)
        self.state = state

    def handle_error(self, *_: object) -> None:
        """nginx resets the connections that it abandons."""


def drop_connections(listener: socket.socket, stack: contextlib.ExitStack) -> None:
    """Fills the backlog, so that the kernel ignores further attempts to connect."""
    listener.listen(0)
    stack.enter_context(socket.create_connection(listener.getsockname()))


def site_of(host: str, hosts: tuple[str, ...], is_released: bool = False) -> str:
    others = tuple(other for other in hosts if other != host)
    if is_released:
        return RELEASED_SITE.read_text().replace(HOSTS[1], others[0])
    return web.render(web.Site("a.kz", proxy="127.0.0.8/32", other_portals=others), False)


def start_nginx(stack: contextlib.ExitStack, host: str, port: int, site: str, gateway: str) -> None:
    with PORTS:
        [relay] = cluster.free_ports(1)
    site = re.sub(rf"{portal.LISTEN}|{failover.RELAY}|(listen |:){web.PROXY_PORT}\b", lambda match: {
        portal.LISTEN: gateway, failover.RELAY: f"127.0.0.1:{relay}", f":{web.PROXY_PORT}": f":{port}",
    }.get(match[0], f"listen {host}:{port}"), site)
    root = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
    temporary = "".join(f"{name}_temp_path {root};" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (root / "conf").write_text(f"daemon off; master_process off; pid {root}/pid; error_log stderr crit; events {{}} "
                               f"http {{ access_log off; proxy_bind {host}; {temporary}\n{site} }}")
    nginx = stack.enter_context(subprocess.Popen(["nginx", "-e", "stderr", "-c", root / "conf"]))
    stack.callback(nginx.kill)
    cluster.wait_for(lambda: (root / "pid").exists() or nginx.poll() is not None)


class Town:
    def __init__(self, stack: contextlib.ExitStack, states: tuple[str, ...], released: int | None) -> None:
        with PORTS:
            [self.port] = cluster.free_ports(1)
        hosts, self.row = HOSTS[:len(states)], states
        self.gateways = [Gateway(host, stack) for host in hosts]
        for number, (host, gateway, state) in enumerate(zip(hosts, self.gateways, states)):
            gateway.become(AWAY.get(state, state))
            if state == "cut_off" and number > 0:  # The whole machine is unreachable.
                drop_connections(stack.enter_context(socket.create_server((host, self.port))), stack)
                continue
            site = re.sub(r"fail_timeout=\d+s", "fail_timeout=1h", site_of(host, hosts, number == released))
            site = re.sub(r"read_timeout (15|40)s", "read_timeout 4s", site)
            start_nginx(stack, host, self.port, site, f"{host}:{gateway.server_port}")

    def allowed_responders(self, method: str) -> set[str]:
        """Returns the states of the gateways whose response the client may get."""
        own, *others = (gateway.state for gateway in self.gateways)
        # nginx may still skip a gateway that has hung, or one of several others that has refused a request.
        may_skip = {"resumed", "restarted"} if len(others) > 1 else {"resumed"}
        if own == "stalled" or (own == "healthy" and self.row[0] != "resumed"):
            return {own}
        serving = {state for state in (*others, own) if state in SERVING}
        is_unwritable = serving == {"outdated"} and method == "POST"
        has_other = any(state in SERVING and first not in may_skip for state, first in zip(others, self.row[1:]))
        # A read that came first may have made nginx skip one of several others, whose 504 is then not the last word.
        if has_other and not (is_unwritable and len(others) > 1):
            return serving if own == "healthy" else serving & set(others)
        if is_unwritable:  # A write is better refused than left in doubt.
            return {"outdated", "busy"}
        return serving or {"busy"} & {own, *others}

    def check(self, request: tuple[str, str]) -> bool:
        """Sends a request and checks its response. Returns true if it has waited for a hung gateway."""
        (method, path), key = request, secrets.token_hex(16)
        body = "body" if method == "POST" else ""
        with contextlib.closing(http.client.HTTPConnection(HOSTS[0], self.port, 120, (VISITOR, 0))) as connection:
            headers = {"Host": "a.kz", "X-Request": key} | ({"Idempotency-Key": key} if body else {})
            connection.request(method, path, body or None, headers)
            with connection.getresponse() as response:
                seen = response.status, response.headers["Retry-After"], response.readline().decode()
        states = {gateway.state for gateway in self.gateways}
        attempts = [gateway.attempts[key] for gateway in self.gateways]
        allowed = self.allowed_responders(method)
        if not allowed:
            assert seen[0] in (502, 504), (path, seen)
        else:
            echo = f"{method} {path} {body} {VISITOR}\n"
            expected = [(status_of(state, method), "7", f"{state} {echo}") for state in allowed]
            assert seen in expected, (path, seen, attempts)
        # One of several other portals is skipped once it has yielded, and then gets a brief second chance.
        is_skipped = len(self.row) > 2 and self.row[0] == "outdated" and "outdated" in self.row[1:]
        if method == "POST" and states <= {*SERVING, "busy"} and not is_skipped:
            assert sum(state in SERVING for each in attempts for state in each) <= 1, f"{path} waited twice: {attempts}"
        assert sum(each.count("healthy") for each in attempts) <= 1, f"{path} was executed twice: {attempts}"
        assert max(map(len, attempts)) <= ATTEMPTS_MAX, f"{path} circles: {attempts}"
        return any("hung" in each for each in attempts)

    def check_all(self) -> None:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(self.check, REQUESTS))


def waits_max(states: tuple[str, ...], request_count: int) -> int:
    """Returns how many requests may still wait for a hung gateway after each failure has been seen."""
    if states[0] in ("healthy", "restarted", "resumed") or states[1:] in (("healthy",), ("restarted",)):
        return 0
    if states[0] == "stalled":
        return 0
    if states[0] == "outdated" and not set(states[1:]) & set(SERVING):
        return request_count // 3  # Only writes give the other portals a second chance.
    is_skipped = states[0] == "hung" and "outdated" in states and set(states) & set(AWAY)  # It has yielded.
    if set(states) & set(SERVING) and not is_skipped:
        return 1  # The first requests may all have gone to the healthy one.
    # nginx skips the recovered portal too. All get a second chance, this machine's first and the others in turn.
    return request_count if states[0] == "hung" else request_count // 2


def run_row(states: tuple[str, ...], released: int | None = None) -> str:
    """Returns what went wrong, or an empty text. RELEASED is the portal that has not been upgraded."""
    with contextlib.ExitStack() as stack:
        town = Town(stack, states, released)
        try:
            town.check_all()
            for gateway, state in zip(town.gateways, states):
                if state in AWAY:
                    gateway.become("healthy")
            if states[0] == "outdated" or any(gateway.state == "healthy" for gateway in town.gateways):
                waits = [town.check(request) for request in REQUESTS * 2]
                assert sum(waits) <= waits_max(states, len(waits)), f"these requests waited: {waits}"
        except (AssertionError, OSError, http.client.HTTPException) as error:
            return repr(error)
    return ""


def rows() -> list[tuple[tuple[str, ...], int | None]]:
    pairs = list(itertools.product(STATES, repeat=2))
    triples = [(own, *others) for own in STATES for others in itertools.combinations_with_replacement(STATES, 2)]
    # The site of 0.7.0 must pass requests on and serve those of an upgraded one.
    return [*((states, None) for states in pairs + triples), *((states, 1) for states in pairs),
            *(((own, "healthy"), 0) for own in STATES)]


def main() -> int:
    if shutil.which("nginx") is None:
        print("nginx is not installed")
        return 77
    if len(sys.argv) > 1 and not (len(sys.argv) in (3, 4) and set(sys.argv[1:]) <= set(STATES)):
        sys.exit(f"a row has two or three of these states: {', '.join(STATES)}")
    chosen = [(tuple(sys.argv[1:]), None)] if len(sys.argv) > 1 else rows()
    failure_count = 0
    with concurrent.futures.ThreadPoolExecutor(24) as pool:
        for (states, released), problem in zip(chosen, pool.map(lambda row: run_row(*row), chosen)):
            names = (f"{state} (released)" if number == released else state for number, state in enumerate(states))
            print(f"{', '.join(names):40} {problem or 'ok'}", flush=True)
            failure_count += bool(problem)
    print(f"{failure_count} of {len(chosen)} rows failed")
    return int(failure_count > 0)


if __name__ == "__main__":
    sys.exit(main())
