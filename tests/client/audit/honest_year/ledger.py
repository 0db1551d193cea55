# SPDX-License-Identifier: Apache-2.0
"""The client of kz_leader. It collects the ledger's lines and keeps a current view of every application."""

import json


class Application:
    """An application as print_application() in leader.c describes it."""

    state = None
    referral = transfer = 0

    def update(self, fields):
        """Returns whether the application has received a new call, referral or transfer."""
        before = self.offer()
        (self.number, self.birth_year, self.kind, self.category, self.state, self.applied_at, self.referral,
         self.kindergarten, self.attends, self.transfer, self.destination, self.twin, self.until, self.wishes) = fields
        return self.offer() not in (0, before)

    def offer(self):
        return "call" if self.state == "called" else self.referral or self.transfer

    def accepts(self, kindergarten):
        return not self.wishes or kindergarten in self.wishes


class Ledger:
    def __init__(self, process):
        self.process = process
        self.lines = []
        self.applications = {}
        self.next_due = 0
        self.on_offer = None

    def append(self, entry):
        """Returns the index of the entry, or None if the rules refused it."""
        index = len(self.lines) + 1
        self._record(self._request(json.dumps(entry)))
        return index if self.lines[index - 1].endswith('"result":"ok"}\n') else None

    def entry(self, index):
        return json.loads(self.lines[index - 1])

    def run_clock(self):
        self._record(self._request(f"clock {self.next_due}"))

    def queue_of(self, application):
        """Returns the waiting applications of the same queue, in calling order."""
        return [self.applications[int(line)] for line in self._request(f"order {application.number}")]

    def places_for(self, application):
        """Returns the kindergartens in which APPLICATION may claim a place."""
        return [int(line) for line in self._request(f"places {application.number}")]

    def _request(self, text):
        self.process.stdin.write(text + "\n")
        self.process.stdin.flush()
        lines = []
        for line in self.process.stdout:
            if line.startswith("next "):
                self.next_due = int(line.removeprefix("next "))
                return lines
            lines.append(line)
        raise RuntimeError(f"kz_leader exited without a response to {text}")

    def _record(self, lines):
        for line in lines:
            if line.startswith("{"):
                self.lines.append(line)
                continue
            fields = json.loads(line)
            application = self.applications.setdefault(fields[0], Application())
            if application.update(fields):
                self.on_offer(application)
