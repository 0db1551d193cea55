# SPDX-License-Identifier: Apache-2.0
"""Drives WebKitGTK, which has Safari's engine, through its WebDriver server. It has no headless mode, so each browser
gets a virtual display."""
from __future__ import annotations

import contextlib
import http.client
import json
import os
import signal
import subprocess

import webdriver
from webdriver import cluster

PROGRAMS = "WebKitWebDriver", "Xvfb"
WIDTH, HEIGHT = 1366, 2500
"""The window is tall, because a click misses its element while a page scrolls smoothly."""
ROUTES = {
    "WebDriver:ElementClick": "POST /element/{id}/click",
    "WebDriver:ElementSendKeys": "POST /element/{id}/value",
    "WebDriver:ExecuteScript": "POST /execute/sync",
    "WebDriver:GetElementText": "GET /element/{id}/text",
    "WebDriver:Navigate": "POST /url",
    "WebDriver:SetTimeouts": "POST /timeouts",
    "WebDriver:SetWindowRect": "POST /window/rect",
}


class WebKit(webdriver.Browser):
    def __enter__(self) -> WebKit:
        self.profile.mkdir()
        self.port = cluster.free_ports(1)[0]
        with contextlib.ExitStack() as stack:
            display = self.start(stack, "Xvfb", "-displayfd", "1", "-nolisten", "tcp", "-screen", "0",
                                 f"{WIDTH}x{HEIGHT}x24", stdout=subprocess.PIPE)
            self.environment.pop("WAYLAND_DISPLAY", None)
            self.environment |= {"DISPLAY": f":{int(display.stdout.readline())}", "GDK_BACKEND": "x11",
                                 "NO_AT_BRIDGE": "1", "WEBKIT_DISABLE_COMPOSITING_MODE": "1"}
            self.process = self.start(stack, "WebKitWebDriver", f"--port={self.port}")
            cluster.wait_for(self.is_listening, what="WebKitWebDriver to start")
            self.session = self.request("POST", "/session", {"capabilities": {}})["value"]["sessionId"]
            self.call("WebDriver:SetWindowRect", width=WIDTH, height=HEIGHT)
            self.processes = stack.pop_all()
        return self

    def start(self, stack: contextlib.ExitStack, *command: str, stdout: int | None = None) -> subprocess.Popen:
        """Starts a process group, which ends with STACK."""
        process = stack.enter_context(subprocess.Popen(command, env=self.environment, stdin=subprocess.DEVNULL,
                                                       stdout=stdout, process_group=0))
        stack.callback(os.killpg, process.pid, signal.SIGTERM)
        return process

    def stop(self) -> None:
        self.processes.close()

    def is_listening(self) -> bool:
        with contextlib.suppress(ConnectionError):
            return bool(self.request("GET", "/status"))
        return False

    def request(self, method: str, path: str, body: object = None) -> dict:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, cluster.PATIENCE_S)) as connection:
            connection.request(method, path, json.dumps(body) if method == "POST" else None)
            response = connection.getresponse()
            result = json.load(response)
        if response.status != 200:
            raise webdriver.CommandError(result["value"]["error"], result["value"]["message"])
        return result

    def call(self, name: str, **parameters: object) -> object:
        method, path = ROUTES[name].format(**parameters).split()
        return self.request(method, f"/session/{self.session}{path}", parameters)
