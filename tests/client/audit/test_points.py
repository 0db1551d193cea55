# SPDX-License-Identifier: Apache-2.0
"""Where kezek-audit asks WHEN, a date or an instant will do: test_points.py KEZEK-AUDIT"""

import datetime
import json
import os
import pathlib
import subprocess
import sys
import unittest

import audit


def at(text):
    """The ledger's time at an instant in UTC."""
    return int(datetime.datetime.fromisoformat(f"{text}+00:00").timestamp() * 1000)


def territory(number, offset):
    return {"type": "territory", "territory": number, "name": "Town", "utc_offset_minutes": offset}


ENTRIES = [
    (at("2024-02-28T12:00:00"), {"type": "membership"}),
    (at("2024-02-28T12:00:00"), territory(1, 360)),
    (at("2024-02-28T12:00:00"), territory(2, -300)),
    (at("2024-02-28T17:59:59"), {"type": "barrier"}),  # the last second of the 28th in territory 1
    (at("2024-02-28T18:00:00"), {"type": "barrier"}),
    (at("2024-02-29T18:30:00"), territory(1, 300)),  # an hour back: the 29th again
    (at("2024-02-29T18:59:59"), {"type": "barrier"}),
    (at("2024-02-29T19:00:00"), {"type": "barrier"}),
    (at("2024-03-01T05:00:00"), {"type": "barrier"}),  # the first moment of March in territory 2
]


class Points(audit.Case):
    def setUp(self):
        super().setUp()
        entries = [{"index": i, "time": time, **entry} for i, (time, entry) in enumerate(ENTRIES, 1)]
        self.import_text(0, audit.lines_of(*entries))

    def indexes(self, *arguments):
        return [json.loads(line)["index"] for line in self.export(self.data, *arguments).splitlines()]

    def test_a_time_means_all_entries_of_that_day_minute_or_second(self):
        for first, last, expected in (
            ("2024-02-28", "2024-02-28", [1, 2, 3, 4]),
            ("2024-02-29", "2024-02-29", [5, 6, 7]),
            ("2024-03-01", "2024-03-01", [8, 9]),
            ("2024-02-28T23:59", "2024-02-28T23:59", [4]),
            ("2024-02-28T23:59:59", "2024-02-29T00:00:00", [4, 5]),
            ("2024-02-29T00:00:01", "2024-02-29T23:59:58", [6]),
            ("2024-02-28T17:59Z", "2024-02-28T13:00-05:00", [4, 5]),
            ("3", "2024-02-28", [3, 4]),
        ):
            self.assertEqual(self.indexes("--from", first, "--to", last), expected, (first, last))

    def test_the_territory_of_the_command_has_the_clock(self):
        digests = {self.expect(0, "digest", "--data", self.data, "--at", i).out: i for i in range(1, 10)}
        self.assertEqual(len(digests), 9)
        self.assertEqual(digests[self.expect(0, "digest", "--data", self.data, "--at", "2024-02-29").out], 7)
        for number, expected in ((1, 1), (2, 0)):
            # An application after midnight in territory 1, before it in territory 2.
            time = at("2024-03-01T19:30:00")
            data = self.place / f"of-{number}"
            entries = [{"index": i, "time": t, **entry} for i, (t, entry) in enumerate(ENTRIES, 1)]
            entries.append(audit.application(10, 1, territory=number, time=time))
            self.import_text(0, audit.lines_of(*entries), data)
            words = ("positions", "--data", data, "--territory", number, "--at", "2024-03-01")
            self.assertEqual(len(self.expect(0, *words).out.splitlines()) - 1, 1 - expected)
            words = ("explain", "--data", data, "--application", 10, "--from", "2024-03-02", "-o", "json")
            self.assertEqual(len(self.expect(0 if expected else 4, *words).out.splitlines()), expected)

    def test_a_refused_entry_does_not_change_the_local_time(self):
        entries = [{"index": i, "time": time, **entry} for i, (time, entry) in enumerate(ENTRIES, 1)]
        entries[2].update(territory(1, 0), name="")
        data = self.place / "refused"
        self.import_text(0, audit.lines_of(*entries), data)
        lines = [json.loads(line) for line in self.export(data, "--to", "2024-02-28").splitlines()]
        self.assertNotEqual(lines[2]["result"], "ok")
        self.assertEqual([line["index"] for line in lines], [1, 2, 3, 4])

    def test_what_is_no_time_is_refused(self):
        for text in ("", "0", "-1", "x", "2024", "2024-13-01", "2024-02-30", "2024-02-28T", "2024-02-28T24:00",
                     "2024-02-28 10:00", "2024-02-28T10:00:60", "2024-02-28T10:00:5", "2024-02-28T10:00+5",
                     "2024-02-28T10:00+24:00", "2024-02-28T10:00z"):
            self.expect(2, "digest", "--data", self.data, "--at", text)

    def test_a_time_before_the_ledger_is_named_with_its_option_and_the_start(self):
        for *command, option in ("digest", "--at"), ("export", "--to"), ("actor", "list", "--at"):
            self.assertIn(f"{option} 2024-02-27: the ledger begins after that time, on 2024-02-28 at 12:00 UTC",
                          self.expect(2, *command, "--data", self.data, option, "2024-02-27").error)

    def test_the_start_is_the_first_entry_that_has_a_time(self):
        entries = [{"index": i, "time": time * (i > 1), **entry} for i, (time, entry) in enumerate(ENTRIES, 1)]
        data = self.place / "untimed"
        self.import_text(0, audit.lines_of(*entries), data)
        self.assertIn("on 2024-02-28 at 12:00", self.expect(2, "export", "--data", data, "--to", "2020-01-01").error)

    def test_only_a_terminal_is_warned_that_a_year_is_an_index(self):
        words = "export", "--data", self.data, "--to", "2025"
        self.assertNotIn("not a year", self.expect(2, *words).error)
        screen, terminal = os.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        subprocess.run([audit.PROGRAM, *words], stderr=terminal, check=False)
        with open(screen, closefd=False) as lines:
            self.assertIn("--to 2025 is an entry index, not a year", lines.readline())

    def test_a_time_after_the_ledger_gets_its_last_state_and_a_note(self):
        outcome = self.expect(0, "digest", "--data", self.data, "--at", "2031-01-01")
        self.assertEqual(outcome.out, self.expect(0, "digest", "--data", self.data).out)
        self.assertIn("the ledger ends before that time, at entry 9", outcome.error)


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv[1])
    unittest.main(argv=sys.argv[:1])
