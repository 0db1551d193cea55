# SPDX-License-Identifier: Apache-2.0
"""What a test does in a browser, on top of WebDriver's commands. firefox.py and webkit.py transmit those commands."""
from __future__ import annotations

import abc
import os
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

import cluster  # noqa: E402

ELEMENT = "element-6066-11e4-a52e-4f735466cecf"
"""The member that holds an element's id, as the WebDriver standard defines it."""
ENTER = "\ue007"
TRANSIENT_ERRORS = {"no such element", "stale element reference", "element not interactable",
                    "element click intercepted"}

FIND_BY_TEXT = """
const [selector, text] = arguments;
const plain = (one) => one.replace(/\\s+/g, " ");
return [...document.querySelectorAll(selector)].find(
  (one) => one.checkVisibility() && !one.disabled && plain(one.innerText).includes(plain(text)));
"""


class CommandError(Exception):
    """The browser refused a command. The arguments are WebDriver's error code and a message."""


class Browser(abc.ABC):
    """A browser with a new profile in DIRECTORY. Each method that looks for an element waits until it is there."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.profile = directory
        self.environment = {name: value for name, value in os.environ.items()
                            if not name.lower().endswith("_proxy") and not name.startswith("XDG_")}
        self.environment["HOME"] = str(directory)

    @abc.abstractmethod
    def call(self, name: str, **parameters: object) -> object:
        """Sends a command by its name in Marionette, and returns the response. Raises CommandError."""

    @abc.abstractmethod
    def stop(self) -> None:
        """Ends the browser's processes."""

    def __exit__(self, failure: type | None, *_: object) -> None:
        try:
            if failure is not None:
                print(self.run("return `${location}\\n${document.body.innerText}`"), file=sys.stderr)
        finally:
            self.stop()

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
            except CommandError as error:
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
