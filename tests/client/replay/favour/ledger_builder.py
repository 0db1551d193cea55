# SPDX-License-Identifier: Apache-2.0
"""Writes small ledgers with the model of the rules, which supplies the results and the clock's entries."""

import datetime
import json

import audit
from model.amends import wish_fields
from model.due import daily_entries, next_of_queue
from model.entries import FIELDS
from model.localtime import DAY_MS, instant, local_date, parse_hour
from model.model import Model

ADMINISTRATOR, CHIEF, CLERK, OTHER_CLERK, PORTAL = 1, 2, 3, 4, 5
ROLES = {ADMINISTRATOR: "administrator", CHIEF: "administrator", CLERK: "clerk", OTHER_CLERK: "clerk", PORTAL: "portal"}
FIRST_DAY = datetime.date(2026, 9, 1)  # a Tuesday
OFFSET_MINUTES = 300
DOCUMENT = "ab" * 16
DEFAULTS = {"territory": 1, "birth_year": 2021, "kind": "ordinary", "category": "general", "evidence": DOCUMENT,
            "secret_hash": "11" * 32, "name": "Балапан", "places": 1}


class Ledger:
    """A ledger in which territory T has the kindergartens T1, T2 and T3. A head has its kindergarten's number."""

    def __init__(self, territories=(1,), actors=True, **policy):
        self.model = Model()
        self.state = self.model.state
        self.entries = []
        self.time = instant(FIRST_DAY, parse_hour("10:00"), OFFSET_MINUTES)
        self.write(0, "membership")
        self.write(0, "version", rules=6)
        for territory in territories:
            self.write(0, "territory", territory=territory, utc_offset_minutes=OFFSET_MINUTES)
            self.policy(0, territory, **({"by_wishes": True} | policy))
            for number in (1, 2, 3):
                self.write(0, "kindergarten", territory=territory, kindergarten=10 * territory + number, open=True)
        if actors:
            for number, role in (ROLES | dict.fromkeys(self.state.kindergartens, "kindergarten")).items():
                self.write(ADMINISTRATOR, "actor", number=number, role=role, territory=0, key_hash=f"{number:064x}",
                           kindergarten=number if role == "kindergarten" else 0)

    def attempt(self, actor, type_, application=None, **fields):
        """Appends an entry that the rules may refuse, and returns it. DEFAULTS supplies the omitted fields."""
        entry = {"index": len(self.entries) + 1, "time": self.time, "type": type_}
        entry |= {name: DEFAULTS[name] for name in FIELDS.get(type_, ()) if name in DEFAULTS} | fields
        entry |= {name: value for name, value in (("actor", actor), ("application", application)) if value}
        result = self.model.apply(entry)
        self.entries.append(entry | {"result": result} if type_ in FIELDS else entry)
        return self.entries[-1]

    def write(self, actor, type_, application=None, **fields):
        """Appends an entry that the rules must accept, and returns its index."""
        entry = self.attempt(actor, type_, application, **fields)
        assert entry.get("result", "ok") == "ok", entry
        return entry["index"]

    def policy(self, actor, territory=1, **settings):
        current = {name: getattr(self.state.territories[territory], name) for name in FIELDS["policy"][3:]}
        return self.write(actor, "policy", territory=territory, evening="18:00", morning="07:00", **current | settings)

    def admit_key(self, number, key):
        """Makes an actor a clerk with this key. Each actor's first key is its own number."""
        return self.write(CHIEF, "actor", number=number, role="clerk", territory=0, kindergarten=0,
                          key_hash=f"{key:064x}")

    def join(self, *wishes, actor=PORTAL, **fields):
        number = self.write(actor, "application", child=f"{len(self.entries):032x}", **fields)
        if wishes:
            self.wish(PORTAL, number, *wishes)
        return number

    def wish(self, actor, application, *wishes):
        return self.write(actor, "wish", application, **wish_fields(list(wishes)))

    def vacancy(self, kindergarten, **fields):
        return self.write(kindergarten, "vacancy", kindergarten=kindergarten, **fields)

    def enrol(self, number):
        application = self.state.applications[number]
        head = application.transfer.destinations[number] if application.transfer else application.referral.place[0]
        return self.write(head if head in self.state.actors else ADMINISTRATOR, "enrol", number)

    def date(self, days_ahead=0):
        return local_date(self.time + days_ahead * DAY_MS, OFFSET_MINUTES).isoformat()

    def tick(self):
        """Appends one clock entry that is due, and returns false if there is none."""
        self.model.time = self.time
        of_queues = filter(None, (next_of_queue(self.model, queue) for queue in self.model.queues()))
        due = min(daily_entries(self.model), default=None) or next(of_queues, None)
        if due is None:
            return False
        type_, *numbers = due.split(":")
        fields = dict(zip(FIELDS[type_], map(int, numbers), strict=False))
        self.write(0, type_, **fields, **({"date": self.date()} if "territory" in fields else {}))
        return True

    def run_clock(self):
        while self.tick():
            pass

    def advance_to(self, hour):
        """Sets the time to the next occurrence of a local hour, and appends the clock entries that are then due."""
        time = instant(local_date(self.time, OFFSET_MINUTES), parse_hour(hour), OFFSET_MINUTES)
        self.time = time if time > self.time else time + DAY_MS
        self.run_clock()

    def stop_for(self, days: int) -> None:
        """Lets time pass without any entry, as in an outage."""
        self.time += days * DAY_MS

    def pass_nights(self, count=1):
        for _ in range(count):
            for hour in ("18:00", "07:00", "10:00"):
                self.advance_to(hour)


class Case(audit.Case):
    def findings(self, entries, *options):
        """Imports the entries, unless that was done before, and returns the JSON output of `findings`."""
        text = audit.lines_of(*entries)
        data = self.place / f"data{hash(text)}"
        if not data.exists():
            self.import_text(0, text, data)
        return json.loads(self.expect(0, "findings", "--data", data, "-o", "json", *options).out)
