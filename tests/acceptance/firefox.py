# SPDX-License-Identifier: Apache-2.0
"""Drives a headless Firefox through Marionette, its built-in automation protocol.

A message is its size in decimal, a colon, and JSON. A command is [0, id, name, parameters], and its response is
[1, id, error, result].
"""
from __future__ import annotations

import json
import os
import pathlib
import socket
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

import cluster  # noqa: E402

PROGRAM = os.environ.get("FIREFOX", "firefox-esr")
ELEMENT = "element-6066-11e4-a52e-4f735466cecf"
"""The member that holds an element's id, as the WebDriver standard defines it."""
ENTER = "\ue007"
TRANSIENT_ERRORS = {"no such element", "stale element reference", "element not interactable",
                    "element click intercepted"}

PREFERENCES = {
    "marionette.port": 0,  # Firefox chooses a free port, and writes it to the profile.
    "app.normandy.enabled": False,
    "app.update.disabledForTesting": True,
    "browser.region.update.enabled": False,
    "browser.safebrowsing.downloads.enabled": False,
    "browser.safebrowsing.malware.enabled": False,
    "browser.safebrowsing.phishing.enabled": False,
    "browser.search.update": False,
    "datareporting.healthreport.uploadEnabled": False,
    "datareporting.policy.dataSubmissionEnabled": False,
    "datareporting.usage.uploadEnabled": False,
    "dom.push.connection.enabled": False,
    "extensions.update.enabled": False,
    "media.gmp-manager.updateEnabled": False,
    "network.captive-portal-service.enabled": False,
    "network.connectivity-service.enabled": False,
    "network.dns.disabled": True,
    "network.manage-offline-status": False,  # A machine that has only loopback would count as offline.
    "network.trr.mode": 5,
    "services.settings.server": "data:,",
    "toolkit.telemetry.enabled": False,
    "toolkit.telemetry.unified": False,
}

FIND_BY_TEXT = """
const [selector, text] = arguments;
const plain = (one) => one.replace(/\\s+/g, " ");
return [...document.querySelectorAll(selector)].find(
  (one) => one.checkVisibility() && !one.disabled && plain(one.innerText).includes(plain(text)));
"""


class MarionetteError(Exception):
    """Firefox refused a command. The arguments are WebDriver's error code and a message."""


class Firefox:
    """A browser with a new profile in DIRECTORY. Each method that looks for an element waits until it is there."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.profile = directory
        self.command_count = 0

    def __enter__(self) -> Firefox:
        self.profile.mkdir()
        (self.profile / "user.js").write_text("".join(
            f"user_pref({json.dumps(name)}, {json.dumps(value)});\n" for name, value in PREFERENCES.items()))
        environment = {name: value for name, value in os.environ.items()
                       if not name.lower().endswith("_proxy") and not name.startswith("XDG_")}
        environment |= {"HOME": str(self.profile), "MOZ_CRASHREPORTER_DISABLE": "1"}
        with (self.profile / "log").open("wb") as log:
            self.process = subprocess.Popen([PROGRAM, "--headless", "--marionette", "--profile", self.profile],
                                            env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            port = cluster.wait_for(self.read_port, what="Firefox to start")
            with socket.create_connection(("127.0.0.1", port), timeout=cluster.PATIENCE_S) as connection:
                self.stream = connection.makefile("rwb")
            self.receive()  # The greeting.
            self.call("WebDriver:NewSession")
            self.call("WebDriver:SetWindowRect", width=360, height=740)
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, failure: type | None, *_: object) -> None:
        try:
            if failure is not None:
                print(self.run("return `${location}\\n${document.body.innerText}`"), file=sys.stderr)
        finally:
            self.stream.close()
            self.stop()

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()

    def read_port(self) -> int:
        if self.process.poll() is not None:
            raise RuntimeError(f"Firefox has exited: {(self.profile / 'log').read_text()}")
        file = self.profile / "MarionetteActivePort"
        return int(file.read_text() or 0) if file.exists() else 0

    def receive(self) -> list:
        size = b""
        while (byte := self.stream.read(1)) != b":":
            if not byte:
                raise ConnectionError("Firefox has closed the connection")
            size += byte
        return json.loads(self.stream.read(int(size)))

    def call(self, name: str, **parameters: object) -> object:
        self.command_count += 1
        message = json.dumps([0, self.command_count, name, parameters]).encode()
        self.stream.write(b"%d:%s" % (len(message), message))
        self.stream.flush()
        _, _, error, result = self.receive()
        if error is not None:
            raise MarionetteError(error["error"], error["message"])
        return result

    def run(self, script: str, *arguments: object) -> object:
        return self.call("WebDriver:ExecuteScript", script=script, args=arguments)["value"]

    def open(self, url: str) -> None:
        self.call("WebDriver:Navigate", url=url)

    def act(self, selector: str, text: str, command: str, /, **parameters: object) -> object:
        """Sends COMMAND to the first visible element that matches SELECTOR and contains TEXT."""
        def attempt() -> list | None:
            try:
                element = self.run(FIND_BY_TEXT, selector, text)
                return element and [self.call(command, id=element[ELEMENT], **parameters)]
            except MarionetteError as error:
                if error.args[0] in TRANSIENT_ERRORS or "unloaded" in error.args[1]:
                    return None
                raise

        return cluster.wait_for(attempt, what=f"{selector} with the text {text!r}")[0]

    def read(self, text: str = "", selector: str = "body") -> str:
        """Returns the whole text of the element that contains TEXT."""
        return self.act(selector, text, "WebDriver:GetElementText")["value"]

    def press(self, text: str, selector: str = "button, a") -> None:
        self.act(selector, text, "WebDriver:ElementClick")

    def type(self, selector: str, keys: str) -> None:
        self.act(selector, "", "WebDriver:ElementSendKeys", text=keys)

    def submit(self, selector: str, keys: str) -> None:
        """Types KEYS and then Enter. The keys of one command arrive before the page has rendered any of them."""
        self.type(selector, keys)
        self.type(selector, ENTER)
