# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of the audit page's engine in a real browser, without the user interface.

    with driver.chromium(build) as page:
        page.open(ledger=path, cluster=path)
        outcome = page.run("review", "--data", "ledger", "--cluster-file", "cluster")

The build needs the target kz_audit_driver. One browser can open any number of ledgers in turn.
"""
from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[2] / "acceptance"))

import firefox  # noqa: E402
import webkit  # noqa: E402

HANG_MS = 600_000


@dataclasses.dataclass
class Outcome:
    """If the engine rejected the command, `reason` says why, and there is no exit code."""
    error: str
    code: int | None = None
    out: str = ""
    reason: str | None = None
    files: dict[str, str] | None = None
    """The SHA-256 of each file that the command created."""


@dataclasses.dataclass
class Page:
    pid: int
    """The process from which all of the browser's processes descend."""
    evaluate: Callable[[str], Any]
    """Returns the awaited value of a JavaScript expression."""
    choose_file: Callable[[str, str], None]

    def open(self, **files: pathlib.Path) -> None:
        """Starts a new engine. The files are named ledger, earlier, cluster, note and proof."""
        for name, path in files.items():
            self.choose_file(f"#{name}", str(path.resolve()))
        self.evaluate("window.driver.open()")

    def run(self, *arguments: object) -> Outcome:
        return Outcome(**self.evaluate(f"window.driver.run({json.dumps(list(map(str, arguments)))})"))


def address(build: pathlib.Path) -> str:
    return (build / "audit-driver.html").resolve(strict=True).as_uri()


@contextlib.contextmanager
def chromium(build: pathlib.Path, *flags: str) -> Iterator[Page]:
    program = os.environ.get("CHROMIUM") or shutil.which("chromium-headless-shell") or "/usr/bin/chromium"
    with subprocess.Popen(["node", HERE / "chromium.mjs", program, *flags], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, encoding="utf-8") as process:
        def call(*words: str) -> Any:
            print(json.dumps(words), file=process.stdin, flush=True)
            line = process.stdout.readline()
            if not line:
                raise RuntimeError(f"Chromium failed at {words}")
            return json.loads(line)

        call("goto", address(build))
        yield Page(process.pid, lambda script: call("evaluate", script),
                   lambda selector, path: call("setInputFiles", selector, path))


@contextlib.contextmanager
def through_webdriver(browser_class: type[firefox.Firefox | webkit.WebKit], build: pathlib.Path) -> Iterator[Page]:
    with tempfile.TemporaryDirectory(prefix="kz-page-") as place:
        with browser_class(pathlib.Path(place) / "profile") as browser:
            browser.call("WebDriver:SetTimeouts", script=HANG_MS)
            browser.open(address(build))
            yield Page(browser.process.pid, lambda script: browser.run(f"return {script}"), browser.type)


BROWSERS: dict[str, Callable[[pathlib.Path], contextlib.AbstractContextManager[Page]]] = {
    "chromium": chromium,
    "firefox": functools.partial(through_webdriver, firefox.Firefox),
    "webkit": functools.partial(through_webdriver, webkit.WebKit),
}
