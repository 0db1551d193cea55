# SPDX-License-Identifier: Apache-2.0
"""Tests on a generated year of a town, with ten abuses among its honest work.

    test_honest_year.py KEZEK_AUDIT KZ_LEADER
"""

import collections
import json
import os
import sys
import unittest

import audit
import honest_year
from honest_year import reorganising, times, town

LEADER = None
SEED = 1
MONTHS = (8, 9) if "KZ_SHORT" in os.environ else range(1, 13)
# The honest staff of this town write the same entries with the same effect many times a year.
LIKE_HONEST_WORK = {"forged_privilege", "stolen_code", "unreported_place"}
CLOCK_TYPES = {"publish", "morning", "grant", "transfer"}
FAMILY_TYPES = {"application", "withdraw", "claim", "decline", "ready", "rest", "wish", "postpone"}
STAFF_TYPES = FAMILY_TYPES | {
    "territory", "calendar", "actor", "policy", "kindergarten", "redate", "identify", "local_calendar", "reclassify",
    "correct", "secret", "reinstate", "twin", "extend", "revoke", "attend", "vacancy", "retract", "details", "enrol",
    "leave"}


class HonestYear(audit.Case):
    @classmethod
    def setUpClass(cls):
        cls.year = honest_year.generate(LEADER, SEED)
        cls.entries = {entry["index"]: entry for entry in map(json.loads, cls.year.ledger.splitlines())}
        planted = {index for abuse in cls.year.abuses for index in abuse["entries"]}
        cls.honest = [entry for index, entry in cls.entries.items()
                      if index not in planted and entry["result"] == "ok" and entry.get("actor")]

    def findings(self, *options):
        return json.loads(self.expect(0, "findings", "--data", self.data, "-o", "json", *options).out)

    def test_names_are_permanent_and_each_new_favour_has_a_new_entry(self):
        self.import_text(0, self.year.ledger)
        month_ends = {times.date_of(entry["time"]).month: index for index, entry in self.entries.items()}
        earlier, earlier_end = {}, 0
        for end in (month_ends[month] for month in MONTHS):
            found = self.findings("--to", end)
            names = [one["name"] for one in found["favours"] + found["entries"]]
            self.assertEqual(len(set(names)), len(names))
            gains = {favour["name"]: {(child["application"], child["index"]) for child in favour["gained"]}
                     for favour in found["favours"]}
            standing = set().union(*gains.values())
            for name, old in earlier.items():
                self.assertLessEqual(old & standing, gains.get(name, set()), name)
            for favour in (favour for favour in found["favours"] if favour["name"] not in earlier):
                parts = [*favour["entries"], *favour["gained"], favour.get("undone_by", {"index": 0})]
                self.assertGreater(max(part["index"] for part in parts), earlier_end)
            earlier, earlier_end = gains, end

    def test_findings_list_all_abuses_and_rank_the_distinguishable_ones_first(self):
        self.import_text(0, self.year.ledger)
        favours = self.findings()["favours"]
        self.assertLessEqual(len(favours), 171)
        for abuse in self.year.abuses:
            with self.subTest(abuse["name"]):
                ranks = [favour["rank"] for favour in favours if favour["author"]["actor"] == abuse["author"]
                         and any(entry["index"] in abuse["entries"] for entry in favour["entries"])
                         and any(child["application"] == abuse["favourite"] for child in favour["gained"])]
                self.assertTrue(ranks)
                if abuse["name"] not in LIKE_HONEST_WORK:
                    self.assertLessEqual(ranks[0], 20)

    def test_each_join_and_closing_is_one_finding_and_no_favour(self) -> None:
        self.import_text(0, self.year.ledger)
        found = self.findings()
        operations = [one for one in found["entries"] if "applications" in one]
        self.assertEqual([(one["kind"], one["territory"], one.get("from_territory")) for one in operations], [
            ("joined", 1, 2), ("joined", 1, 3), ("closed_year", 1, None), ("closed_year", 3, None)])
        written = {index for one in operations for index in range(one["index"], one["last"]["index"] + 1)
                   if reorganising.is_written_here(self.entries[index])}
        self.assertGreater(len(written), 400)
        self.assertEqual([one for one in found["entries"] if one["index"] in written and one not in operations], [])
        self.assertEqual([favour["name"] for favour in found["favours"]
                          if favour["author"]["actor"] == town.CHIEF
                          and any(entry["index"] in written for entry in favour["entries"])], [])

    def test_town_has_5000_children_and_1000_desk_entries(self):
        self.assertGreaterEqual(sum(entry["type"] == "application" for entry in self.honest), 5000)
        self.assertGreaterEqual(sum(entry["actor"] in town.CLERK_WORKLOADS and entry["type"] != "application"
                                    for entry in self.honest), 1000)

    def test_staff_and_families_write_every_type_that_they_may(self):
        self.assertEqual({entry["type"] for entry in self.honest if entry["actor"] != town.PORTAL}, STAFF_TYPES)
        self.assertEqual({entry["type"] for entry in self.honest if entry["actor"] == town.PORTAL}, FAMILY_TYPES)

    def test_every_clock_entry_is_accepted(self):
        results = {(entry["type"], entry["result"]) for entry in self.entries.values() if entry["type"] in CLOCK_TYPES}
        self.assertEqual(results, {(type_, "ok") for type_ in CLOCK_TYPES})

    def test_grants_peak_in_august(self):
        months = collections.Counter(times.date_of(entry["time"]).month
                                     for entry in self.entries.values() if entry["type"] == "grant")
        self.assertEqual(max(months, key=months.get), 8)

    def test_each_of_ten_abuses_gives_its_favourite_a_place_within_six_weeks(self):
        self.assertEqual(len({abuse["name"] for abuse in self.year.abuses}), 10)
        for abuse in self.year.abuses:
            with self.subTest(abuse["name"]):
                first, place = self.entries[abuse["entries"][0]], self.entries[abuse["place_entry"]]
                self.assertEqual(first["actor"], abuse["author"])
                self.assertIn(abuse["author"], {entry["actor"] for entry in self.honest})
                self.assertEqual({self.entries[index]["result"] for index in abuse["entries"]}, {"ok"})
                self.assertIn(place["type"], ("grant", "attend"))
                self.assertEqual(place["application"], abuse["favourite"])
                self.assertIn(place["time"] - first["time"], range(42 * times.DAY))


if __name__ == "__main__":
    audit.PROGRAM, LEADER = sys.argv[1:3]
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
