# SPDX-License-Identifier: Apache-2.0
"""Asks the portal's own functions, which run in pages.mjs, what a page shows for the gateway's responses."""
from __future__ import annotations

import json
import pathlib
import subprocess
import typing

from .processes import Json


class Pages:
    def __enter__(self) -> Pages:
        self.node = subprocess.Popen(["node", pathlib.Path(__file__).with_suffix(".mjs")], stdin=subprocess.PIPE,
                                     stdout=subprocess.PIPE, text=True)
        return self

    def __exit__(self, *failure: object) -> None:
        self.node.communicate()

    def call(self, name: str, *arguments: object) -> typing.Any:
        assert self.node.stdin and self.node.stdout
        print(json.dumps([name, *arguments]), file=self.node.stdin, flush=True)
        line = self.node.stdout.readline()
        assert line, f"the portal's {name}() failed; the error is printed above"
        return json.loads(line)

    def lists(self, bulletins: Json, application: Json) -> list[tuple[Json, bool]]:
        """Returns the lists that the page of places shows, in its order, and whether each has the button "Choose"."""
        queue = application["birth_year"], application["kind"]
        lists = self.call("sortLists", bulletins["lists"], application)
        return [(one, self.call("mayTake", one, application)) for one in lists
                if (one["birth_year"], one["kind"]) == queue and one["free"]]

    def advice(self, application: Json) -> str | None:
        """Returns "take" if an open place is the position page's next step, and "option" if it is only mentioned."""
        return self.call("adviseOn", application)

    def latest_change(self, changes: Json) -> Json | None:
        return self.call("latestChange", changes["days"])

    def when(self, answer: Json, event: str) -> str:
        """Returns "late", or the time that a page with ANSWER names for the next "morning" or "evening"."""
        return self.call("whenOf", answer, event)
