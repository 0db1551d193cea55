# SPDX-License-Identifier: Apache-2.0
"""Drives a headless Firefox through Marionette, its built-in automation protocol.

A message is its size in decimal, a colon, and JSON. A command is [0, id, name, parameters], and its response is
[1, id, error, result].
"""
from __future__ import annotations

import json
import os
import socket
import subprocess

import webdriver
from webdriver import cluster

PROGRAM = os.environ.get("FIREFOX", "firefox-esr")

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


class Firefox(webdriver.Browser):
    command_count = 0
    stream = None

    def __enter__(self) -> Firefox:
        self.profile.mkdir()
        (self.profile / "user.js").write_text("".join(
            f"user_pref({json.dumps(name)}, {json.dumps(value)});\n" for name, value in PREFERENCES.items()))
        environment = self.environment | {"MOZ_CRASHREPORTER_DISABLE": "1"}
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

    def stop(self) -> None:
        if self.stream is not None:
            self.stream.close()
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
            raise webdriver.CommandError(error["error"], error["message"])
        return result
