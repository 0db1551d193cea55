# SPDX-License-Identifier: Apache-2.0
"""Everything that the demonstration prints. A successful run fits a terminal of 80 columns and 24 lines.

On a terminal, a last line shows the current activity and the elapsed time. Each new text overwrites it.
"""

from __future__ import annotations

import os
import shutil
import textwrap
import threading
import time
from typing import TYPE_CHECKING, TextIO

if TYPE_CHECKING:
    import pathlib

WIDTH = 80
STEP_COUNT = 5
ERASE_LINE = "\r\033[K"


def wrap(text: str, prefix: str = "") -> str:
    """Wraps TEXT after PREFIX. It never breaks a path or an address, so that these can be copied."""
    return textwrap.fill(text, WIDTH, initial_indent=prefix, subsequent_indent=" " * len(prefix),
                         break_long_words=False, break_on_hyphens=False)


class Screen:
    def __init__(self, output: TextIO) -> None:
        self.output = output
        self.is_terminal = output.isatty() and os.environ.get("TERM") != "dumb"
        self.started = time.monotonic()
        self.activity = ""
        self.lock = threading.Lock()
        if self.is_terminal:
            threading.Thread(target=self.tick, daemon=True).start()

    # ---- The terminal ----

    def draw(self, text: str = "") -> None:
        with self.lock:
            if self.is_terminal:
                status = self.activity and f"{self.activity}... ({time.monotonic() - self.started:.0f} s)"
                text = ERASE_LINE + text + status[:shutil.get_terminal_size().columns - 1]
            self.output.write(text)
            self.output.flush()

    def tick(self) -> None:
        while True:
            time.sleep(1)
            if self.activity:
                self.draw()

    def show_activity(self, activity: str) -> None:
        self.activity = activity
        self.draw()

    def say(self, *lines: str) -> None:
        self.activity = ""
        self.draw("".join(f"{line}\n" for line in lines))

    def step(self, number: int, text: str) -> None:
        self.say(wrap(text, f"[{number}/{STEP_COUNT}] "))

    # ---- The texts, in the order of their appearance ----

    def introduce(self) -> None:
        self.say("Simulating the kindergarten queues of Nur-Sultan in June 2021, on three nodes.")

    def loaded(self, children: int, kindergartens: int, places: int) -> None:
        self.step(1, f"Loaded {children:,} children and {places:,} free places in {kindergartens:,} kindergartens.")

    def failed_over(self, killed: int, successor: int, election_s: float, was_busy: bool) -> None:
        self.step(2, f"Killed the leader, node {killed}, {'while' if was_busy else 'after'} families claimed places. "
                     f"Node {successor} took over after {election_s:.1f} s, and node {killed} was restarted.")

    def distributed(self, entries: int) -> None:
        self.step(3, f"Finished a week of claims and transfers. The ledger has {entries:,} entries.")

    def agreed(self, acknowledged: int) -> None:
        self.step(4, f"Nothing was lost: all {acknowledged:,} acknowledged commands are on every node, and an offline "
                     "replay of the ledger gives the same state.")

    def audited(self) -> None:
        self.step(5, "Downloaded the ledger as an auditor, and verified the nodes' signatures.")

    def offer_portal(self, url: str) -> None:
        self.say("", "Open a family's page. Its banner leads you from the queue to the enrolment:", f"  {url}")

    def offer_audit(self, page: pathlib.Path, places: int) -> None:
        finding = ("1 place needs an explanation: a child got it" if places == 1 else
                   f"{places:,} places need an explanation: a child got the first")
        self.say("", wrap(f"Every entry follows the rules, yet {finding} as a favour. To find out how, open this page "
                          "in a browser and drop the two files next to it onto it. The ledger ends in June 2021, so "
                          "the page warns of its age."),
                 f"  {os.path.relpath(page)}")

    def conclude(self, report: pathlib.Path, is_serving: bool) -> None:
        path = os.path.relpath(report)
        self.say("", wrap(f"{path} has the details and more to try. Press Ctrl-C to stop." if is_serving else
                          f"{path} has the details. To use the portal, run this without --once."))

    def show_message(self, recipient: str, text: str) -> None:
        self.say("", wrap(f"Text message to {recipient}: {text}"))

    def fail(self, reason: str, advice: str = "") -> None:
        """The later lines of REASON, which are a list or a program's output, are not wrapped."""
        first, *others = reason.split("\n")
        self.say(wrap(first, "FAILED: "), *others, *([wrap(advice)] if advice else []))
