#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests `kezek-audit overview` against a naive count on random ledgers, and its tables and errors."""
import csv
import json
import os
import sys
import unittest
from typing import Any

import area_model
import audit
import overview_model  # It adds the model of the rules to the path.
from model.amends import wish_fields
from model.story import Told

SEEDS = int(os.environ.get("KZ_SEEDS", 2 if os.environ.get("KZ_SHORT") else 30))
ENTRIES = 500


class Overview(audit.Case):
    def overview(self, *words: object, territory: int = 1) -> Any:
        outcome = self.expect(0, "overview", "--data", self.data, "--territory", territory, "-o", "json", *words)
        return json.loads(outcome.out)

    def test_every_figure_equals_a_naive_count(self) -> None:
        contacts = {number: overview_model.details_of(number + 1) for number in range(1, 40)}
        file = self.place / "contacts.json"
        file.write_text(json.dumps({"kindergartens": contacts}))
        for seed in range(1, SEEDS + 1):
            ledger = overview_model.Ledger(seed, ENTRIES, has_attendance=seed % 2 == 0, has_renewals=seed % 4 == 2)
            if seed % 6 in (2, 4):
                ledger.add_sections()
            self.data = self.place / str(seed)
            self.import_text(0, audit.lines_of(*ledger.entries))
            for territory in ledger.state.territories:
                found = self.overview("--lang", "ru", "--contacts", file, territory=territory)
                expected = overview_model.Overview(ledger, territory, contacts).to_json()
                self.assertEqual(found.keys(), expected.keys())
                for key in expected:
                    self.assertEqual(found[key], expected[key], f"seed {seed}, territory {territory}, {key}")

    def test_every_figure_of_an_area_equals_a_naive_sum_of_its_territories(self) -> None:
        for seed in range(2, SEEDS // 3 + 3):
            country = area_model.Country(seed, ENTRIES)
            areas = area_model.Areas(country)
            self.assertGreater(len({one["months"][-1]["month"] for one in areas.figures.values()}), 1)
            self.data = self.place / str(seed)
            self.import_text(0, audit.lines_of(*country.entries))
            for territory, level in [(106, "country"), *((number, "region") for number in (102, 105, 107)),
                                     *((number, "district") for number in (102, 104, 105, 106, 107))]:
                found = self.overview("--lang", "ru", "--area", level, territory=territory)
                expected = areas.to_json(territory, level)
                self.assertEqual(found.keys(), expected.keys())
                for key in expected:
                    self.assertEqual(found[key], expected[key], f"seed {seed}, {level} of {territory}, {key}")

    def test_the_contacts_file_can_name_regions_and_an_area_has_its_own_tables(self) -> None:
        self.write_village()
        file = self.place / "contacts.json"
        file.write_text(json.dumps({"territories": {1: {"region": "Абай", "district": 5, "name": "=Ақсу"}}}))
        found = self.overview("--area", "district", "--contacts", file)
        self.assertEqual([found[key] for key in ("region", "district", "from_contacts_file")], ["Абай", None, 1])
        for rows, cells in (("queue", {"waiting": "2", "missing": "0"}), ("category", {"waiting": "2"}),
                            ("part", {"name": "'=Ақсу", "kindergartens": "1", "reported_weeks_0_to_1": "1"}),
                            ("part-queue", {"territory": "1", "birth_year": "2021", "free": "2"}),
                            ("month", {"applied": "2"})):
            text = self.expect(0, "overview", "--data", self.data, "--area", "country", "--by", rows,
                               "--contacts", file).out
            last = list(csv.DictReader(text.lstrip("\ufeff").splitlines()))[-1]
            self.assertEqual({title: last[title] for title in cells}, cells)

    def test_lists_follow_corrections_and_declines_and_a_taken_place_restarts_the_wait(self) -> None:
        story = Told()
        story.expect("ok", "version", rules=4)
        declining, corrected = story.apply_for(), story.apply_for()
        for number in declining, corrected:
            story.expect("ok", "wish", application=number, **wish_fields([1, 2]))
        story.expect("ok", "correct", application=corrected, birth_year=2021, kind="ordinary")
        story.vacancy(1, 1)
        bulletin = story.evening("2026-11-15")
        story.morning("2026-11-16")
        story.grant(bulletin, declining)
        story.claim("ok", declining, 1)
        story.at("2026-11-18", "12:00")
        story.expect("ok", "decline", application=declining)
        self.import_text(0, audit.lines_of(*story.entries))

        rows = [(one["kindergarten"], queue["birth_year"], queue["supply"]["first"], queue["supply"]["any"],
                 queue["free_since"]) for one in self.overview()["kindergartens"] for queue in one["queues"]]
        self.assertEqual(rows, [(1, 2021, 1, 1, None), (1, 2022, 0, 0, "2026-11-18"),
                                (2, 2021, 0, 1, None), (2, 2022, 1, 1, None)])

    def test_a_held_place_is_free_but_not_open(self) -> None:
        story = Told()
        story.expect("ok", "version", rules=7)
        called, _ = story.apply_for(), story.apply_for()
        story.vacancy(1)
        bulletin = story.evening("2026-11-15")
        story.morning("2026-11-16")
        story.grant(bulletin, called)
        story.expect("ok", "rest", application=called)
        self.import_text(0, audit.lines_of(*story.entries))

        supply = self.overview()["supply"]
        self.assertEqual([supply[key] for key in ("free", "open", "called")], [1, 0, 0])

    def test_calling_children_does_not_change_the_shortage(self) -> None:
        story = Told()
        children = [story.apply_for() for _ in range(93)]
        story.vacancy(3, 1)
        bulletin = story.evening("2026-11-15")
        story.morning("2026-11-16")
        before = len(story.entries)
        for child in children[:3]:
            story.grant(bulletin, child)
        self.import_text(0, audit.lines_of(*story.entries))

        queues = [self.overview("--area", "country", "--at", at)["queues"][0] for at in (before, before + 3)]
        self.assertEqual([(one["waiting"]["count"], one["supply"]["called"], one["missing"]) for one in queues],
                         [(93, 0, 90), (90, 3, 90)])

    def test_room_is_what_children_and_reported_places_leave_of_a_capacity(self) -> None:
        story = Told()
        story.expect("ok", "version", rules=5)
        for number, groups in (1, [{"birth_year": 2022, "capacity": 26}]), (2, [{"capacity": 5}]):
            story.expect("ok", "details", territory=1, kindergarten=number,
                         content=json.dumps({"groups": [{"name": "a"} | group for group in groups]}))
        points = []
        for number, count in (1, 12), (1, 8), (2, 3):
            for _ in range(count):
                story.expect("ok", "attend", application=story.apply_for(), kindergarten=number, evidence="5b" * 16)
            points.append(len(story.entries))
        referred = story.apply_for()
        story.vacancy(2, 1)
        bulletin = story.evening("2026-11-15")
        story.morning("2026-11-16")
        story.grant(bulletin, referred)
        story.claim("ok", referred, 1)
        self.import_text(0, audit.lines_of(*story.entries))

        found = [self.overview("--at", at) for at in (*points, len(story.entries))]
        self.assertEqual([([row["supply"]["unreported"] for row in one["kindergartens"]], one["room_unknown"])
                          for one in found], [([0, 0], 2), ([6, 0], 1), ([6, 2], 0), ([4, 2], 0)])

    def test_a_reassignment_frees_no_room_and_does_not_make_attendance_known(self) -> None:
        story = Told()
        story.expect("ok", "version", rules=5)
        groups = [{"name": "a", "birth_year": 2022, "capacity": 3, "language": code} for code in ("ru", "tkm")]
        names = [{"language": "tkm", "name": "Takelma"}]
        for number, content in (1, {"district": "Есіл", "groups": groups, "language_names": names}), (2, {}):
            section = {"parent": 1, "language": groups[number - 1]["language"]}
            story.expect("ok", "details", territory=1, kindergarten=number,
                         content=json.dumps(content | {"section": section}))
        children = [story.apply_for() for _ in range(4)]
        story.vacancy(4, 1)
        bulletin = story.evening("2026-11-15")
        story.morning("2026-11-16")
        for child in children:
            story.grant(bulletin, child)
        for child in children:
            story.claim("ok", child, 1)
            story.expect("ok", "enrol", application=child)
        points = [len(story.entries)]
        for child in children[0], story.apply_for(), children[1], children[2]:
            if child in children:
                story.expect("ok", "leave", application=child)
            story.expect("ok", "attend", application=child, kindergarten=2 if child in children else 1,
                         evidence="5b" * 16)
            points.append(len(story.entries))
        self.import_text(0, audit.lines_of(*story.entries))

        found = [self.overview("--at", at) for at in points]
        self.assertEqual([(one["supply"]["unreported"], one["months"][-1]["placed_outside"],
                           [section["queues"][0]["supply"]["unreported"] for section in one["sections"]])
                          for one in found],
                         [(0, 0, [0, 0]), (0, 0, [0, 0]), (1, 1, [0, 1]), (1, 1, [0, 1]), (1, 1, [1, 0])])
        self.assertEqual([(one["district"], one["supply"]["capacity"]) for one in found[-1]["kindergartens"]],
                         [("Есіл", 6)])
        self.assertEqual([one["language_name"] for one in found[-1]["sections"]], [None, "Takelma"])
        text = self.expect(0, "overview", "--data", self.data, "--territory", 1, "--by", "section-queue").out
        self.assertEqual([(row["kindergarten"], row["section"], row["language"], row["attending"])
                          for row in csv.DictReader(text.lstrip("\ufeff").splitlines())],
                         [("1", "1", "ru", "2"), ("1", "2", "tkm", "3")])

    def write_village(self) -> None:
        time = audit.TERRITORY["time"]
        entries = [{"type": "version", "rules": 5},
                   {"type": "kindergarten", "kindergarten": 7, "territory": 1, "name": "=1+1", "open": True},
                   {"type": "vacancy", "kindergarten": 7, "birth_year": 2021, "kind": "ordinary", "places": 2}]
        self.import_text(0, audit.lines_of(
            audit.MEMBERSHIP, audit.TERRITORY,
            *({"index": 3 + i, "time": time} | entry for i, entry in enumerate(entries)),
            audit.application(6, 1), audit.application(7, 2)))

    def test_an_earlier_point_ignores_the_later_rows_of_the_index(self) -> None:
        self.write_village()
        found = [self.overview("--at", at) for at in (7, 6, 4)]
        self.assertEqual([(one["waiting"]["count"], one["supply"]["reported"]) for one in found],
                         [(2, 2), (1, 2), (0, 0)])

    def test_each_table_has_its_rows_and_keeps_a_name_as_text(self) -> None:
        self.write_village()
        tables = {}
        for rows in "queue", "category", "district", "district-queue", "kindergarten", "kindergarten-queue", "month":
            text = self.expect(0, "overview", "--data", self.data, "--territory", 1, "--by", rows, "--lang", "ru").out
            tables[rows] = list(csv.DictReader(text.lstrip("\ufeff").splitlines(), delimiter=";"))
        self.assertEqual([len(table) for table in tables.values()], [1, 3, 1, 1, 1, 1, 12])
        for rows, cells in (
                ("queue", {"birth_year": "2021", "waiting": "2", "months_0_to_2": "2", "free": "2", "capacity": ""}),
                ("kindergarten", {"called": "0", "unreported": "0"}),
                ("district-queue", {"district": "", "birth_year": "2021", "waiting": "2"}),
                ("kindergarten-queue", {"name": "'=1+1", "is_open": "1", "open": "0", "free_since": "2026-10-24"}),
                ("month", {"month": "2026-10-01", "applied": "2", "reported": "2", "referrals_lapsed": "0"})):
            self.assertEqual({title: tables[rows][-1][title] for title in cells}, cells)

    def test_bad_arguments_are_refused_with_a_reason(self) -> None:
        self.write_village()
        for code, words, reason in ((4, ["--territory", 9], "territory 9"), (2, [], "--territory"),
                                    (2, ["--territory", 1, "--by", "year"], "--by must be queue,"),
                                    (2, ["--territory", 1, "--by", "month", "-o", "json"], "cannot be used"),
                                    (2, ["--area", "region"], "--territory is required"),
                                    (2, ["--territory", 1, "--area", "town"], "--area must be"),
                                    (2, ["--area", "country", "--by", "kindergarten"], "for an area"),
                                    (2, ["--territory", 1, "--by", "part"], "--by must be"),
                                    (4, ["--area", "country", "--at", 1], "no territory"),
                                    (4, ["--area", "region", "--territory", 9], "territory 9"),
                                    (2, ["--territory", 1, "-o", "xml"], "csv or json"),
                                    (2, ["--territory", 1, "--contacts", self.place / "none"], "cannot read")):
            outcome = self.expect(code, "overview", "--data", self.data, *words)
            self.assertIn(reason, outcome.error)
            self.assertEqual(outcome.out, "")


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
