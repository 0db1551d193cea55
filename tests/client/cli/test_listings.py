#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""`kezek` lists what it can set."""
import json
import re
import unittest

from cli_case import Case, LiveCase

CALENDAR = 16


class Listings(LiveCase):
    def rows(self, command: str) -> list[tuple]:
        return [tuple(row.values()) for row in json.loads(self.kezek(*command.split(), "--output", "json").stdout)]

    def test_calendars_list_the_exceptions_that_apply(self):
        self.assertEqual(self.rows("calendar list"), [])
        # The first and the last date, and both sides of the first page's end.
        shared = [("2000-01-01", True), ("2011-03-19", True), ("2011-03-20", True), ("2199-12-31", False)]
        for date, working in (*shared, ("2100-01-04", False), ("2100-01-04", True)):
            self.kezek("calendar", "set", date, "--working", json.dumps(working))
        self.kezek("local-calendar", "set", "3", "2199-12-30", "--working", "false")
        self.kezek("local-calendar", "set", "3", "2199-12-31", "--working", "true")
        self.assertEqual(self.rows("calendar list"), shared)
        self.assertEqual(self.rows("local-calendar list 3"),
                         [*((*day, False) for day in shared[:3]),
                          ("2199-12-30", False, True), ("2199-12-31", True, True)])
        self.kezek("local-calendar", "list", "4", code=4)
        self.kezek("local-calendar", "list", code=2)

    def test_queues_and_the_policy_are_shown(self):
        self.assertEqual(self.rows("queue list 3"), [])
        for number, (year, kind) in enumerate([("2022", "correctional"), *[("2021", "ordinary")] * 2], 1):
            self.kezek("apply", "--territory", "3", "--birth-year", year, "--kind", kind, "--category", "general",
                       "--child", f"{number:032x}")
        self.assertEqual(self.rows("queue list 3"),
                         [(2021, "ordinary", 0, 0, 0, 2, 0), (2022, "correctional", 0, 0, 0, 1, 0)])
        self.assertEqual(self.kezek("queue", "list", "4", code=4).stderr, "kezek: there is no such territory\n")
        self.kezek("policy", "set", "3", "--evening", "19:00")
        self.assertIn("evening\t19:00", self.kezek("policy", "show", "3").stdout)

    def test_clocks_that_need_no_confirmation_are_not_called_accepted(self):
        done = self.kezek("clock", "accept", "-o", "table")
        self.assertEqual((done.stdout, done.stderr), ("", "kezek: the clocks need no confirmation\n"))


class Commands(Case):
    def test_every_group_that_sets_or_adds_has_a_reader(self):
        groups = re.findall(r"^  (\S+) (?:set|add)  ", self.kezek("help").stdout, re.MULTILINE)
        self.assertIn("calendar", groups)
        for group in groups:
            self.assertRegex(self.kezek("help", group).stdout, f"  {group} (list|show)  ")

    def test_an_older_node_is_not_asked_for_the_calendar(self):
        self.node.version = 5
        self.assertIn("runs an older version", self.kezek("calendar", "list", code=3).stderr)
        self.assertNotIn(CALENDAR, [what for what, _, _ in self.node.queries])

    def test_version_is_also_a_command(self):
        version = json.loads(self.kezek("version", "--output=json").stdout)["version"]
        for word in ("version", "--version"):
            self.assertEqual(self.kezek(word).stdout, f"kezek {version}\n")

    def test_long_forms_and_second_words_are_completed(self):
        for typed, expected in (("que", "queue"), ("queue l", "list"),
                                ("show --outp", "--output"), ("--output t", "table")):
            offered = self.kezek("complete", "--", *typed.split()).stdout.splitlines()
            self.assertEqual([line.split("\t")[0] for line in offered], [expected])


if __name__ == "__main__":
    unittest.main()
