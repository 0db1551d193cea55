# SPDX-License-Identifier: Apache-2.0
"""Tests the findings and the journal of `kezek-audit` on kindergartens with sections.

Usage: test_sections.py KEZEK-AUDIT
"""

from __future__ import annotations

import csv
import json
import sys
import unittest
from typing import Any

import audit
from desk_town import CHIEF, CLERK, DAY, HOUR, PAPER, PORTAL, DeskTown

SUN, MOON, KAZAKH = 7, 8, 9
HEAD, KAZAKH_HEAD = 21, 22


class Sections(DeskTown):
    """Three children attend Sun, which has a head and no sections yet."""

    def setUp(self) -> None:
        super().setUp()
        self.policy(transfers=True)
        self.head(HEAD, SUN)
        self.children = [self.apply() for _ in range(3)]
        for child in self.children:
            self.attend(child, SUN)
        self.time += 35 * DAY
        self.start = len(self.lines) + 1

    def head(self, number: int, kindergarten: int) -> None:
        self.add(CHIEF, "actor", number=number, role="kindergarten", territory=1, kindergarten=kindergarten,
                 key_hash="77" * 32)

    def section(self, number: int, parent: int = 0, language: str = "kk", actor: int = CHIEF) -> int:
        content = {"section": {"parent": parent, "language": language}} if parent else {"address": "Abai 1"}
        return self.add(actor, "details", territory=1, kindergarten=number, content=json.dumps(content))

    def add_sections(self) -> None:
        self.kindergarten(KAZAKH, "Sun (kk)", is_open=False)
        self.section(SUN, SUN, "ru")
        self.section(KAZAKH, SUN)
        self.head(KAZAKH_HEAD, KAZAKH)
        self.kindergarten(KAZAKH, "Sun (kk)")

    def attend(self, child: int, kindergarten: int, actor: int = CLERK) -> int:
        return self.add(actor, "attend", child, kindergarten=kindergarten, evidence=PAPER)

    def move(self, child: int, kindergarten: int = KAZAKH, actor: int = CLERK) -> int:
        self.add(actor, "leave", child)
        return self.attend(child, kindergarten, actor)

    def exchange(self, child: int, old: int, new: int) -> int:
        """Lets CHILD exchange its place with a new child, and returns that one."""
        other = self.apply()
        self.attend(other, new)
        self.wish(PORTAL, child, new)
        self.wish(PORTAL, other, old)
        self.add(0, "transfer", child, partner=other, second_partner=0)
        for member in child, other:
            self.add(CHIEF, "enrol", member)
        self.start = len(self.lines) + 1
        return other

    def findings(self) -> Any:
        return json.loads(self.output("findings", "--from", self.start, "-o", "json"))

    def found(self) -> list[tuple[str, int]]:
        return [(one["kind"], one["index"]) for one in self.findings()["entries"]]

    def test_adding_sections_is_no_finding_and_the_journal_describes_it(self) -> None:
        self.add_sections()
        self.section(KAZAKH, SUN, actor=KAZAKH_HEAD)
        self.section(SUN, actor=HEAD)
        self.assertEqual(self.found(), [])
        before, after = self.rows("journal")[self.start + 2][17:19]
        self.assertTrue(before.endswith("; section of: –"), before)
        self.assertTrue(after.endswith('; section of: 7 "Sun" (Kazakh)'), after)

    def test_a_sitting_is_one_finding_that_names_each_child_in_every_format(self) -> None:
        self.add_sections()
        entries = []
        for child, section in *((child, KAZAKH) for child in self.children), (self.children[0], SUN):
            self.time += HOUR
            entries.append((self.move(child, section), child))
        summary = 'kindergarten: 7 "Sun", children: 3, Russian → Kazakh: 3, Kazakh → Russian: 1'
        [finding] = self.findings()["entries"]
        self.assertEqual([finding[key] for key in ("kind", "kindergarten", "text")], ["reassigned", SUN, summary])
        self.assertEqual([(one["index"], one["application"]) for one in finding["entries"]], entries)

        index, child = entries[1]
        text = self.output("findings", "--from", self.start)
        self.assertIn("Children reassigned between sections: 1\n", text)
        self.assertIn(f"clerk {CLERK}: {summary} [", text)
        self.assertIn(f"Entry {index}: Reassignment to another section, № {child}, Sun (kk), Russian → Kazakh, "
                      f"entry of leaving: {index - 1}, with a supporting document\n", text)
        _, *rows = csv.reader(self.output("findings", "--from", self.start, "-o", "csv").splitlines())
        self.assertEqual([(row[0], row[7], row[10]) for row in rows],
                         [("1", "Summary", ""), *(("1", "Entry", str(child)) for _, child in entries)])
        self.assertEqual(self.rows("journal")[index][14], "Children reassigned between sections")
        for language in "kk", "ru":
            self.assertIn("Sun (kk)", self.output("findings", "--lang", language))

    def test_another_actor_or_a_gap_of_more_than_an_hour_begins_another_finding(self) -> None:
        self.add_sections()
        entries = [self.move(self.children[0]), self.move(self.children[1], actor=CHIEF)]
        self.time += HOUR + 1
        entries.append(self.move(self.children[2]))
        self.assertEqual(self.found(), [("reassigned", index) for index in entries])

    def test_an_attend_of_any_other_shape_stays_a_finding_of_its_own(self) -> None:
        self.add_sections()
        first, second, third = self.children
        entries = [self.attend(self.apply(), KAZAKH), self.move(first, MOON), self.move(first), self.move(first)]
        self.add(HEAD, "leave", second)
        entries.append(self.attend(second, KAZAKH))
        self.add(CLERK, "leave", second)
        self.time += HOUR + 1
        entries.append(self.attend(second, SUN))
        self.add(CHIEF, "leave", third)
        restored = self.add(CHIEF, "reinstate", third)
        entries.append(self.attend(third, KAZAKH, CHIEF))
        special = self.apply(kind="correctional")
        entries += [self.attend(special, SUN), self.move(special)]
        self.assertEqual(self.found(), [("restored", restored), *(("attend", index) for index in entries)])

    def test_a_section_that_a_head_wrote_is_a_finding_and_excuses_nothing(self) -> None:
        self.add_sections()
        self.head(23, MOON)
        claimed = self.section(MOON, SUN, "ug", actor=23)
        moved = self.move(self.children[0], MOON)
        self.assertEqual(self.found(), [("attend", moved), ("section_claimed", claimed)])

    def test_joining_two_kindergartens_for_one_move_shows_every_step(self) -> None:
        self.section(MOON, SUN)
        joined = self.section(SUN, SUN, "ru")  # Only this entry makes Moon a section.
        moved = [self.move(self.children[0], MOON), self.move(self.children[0], SUN)]
        parted = self.section(SUN)
        self.assertEqual(self.found(), [*(("attend", index) for index in moved),
                                        *(("section_changed", index) for index in (joined, parted, parted))])
        self.assertEqual([one["text"].split(", ", 1)[1] for one in self.findings()["entries"][2:]],
                         ['Moon, section of: – → 7 "Sun" (Kazakh)', 'Sun, section of: 7 "Sun" (Russian) → –',
                          'Moon, section of: 7 "Sun" (Kazakh) → –'])

    def test_a_changed_language_is_a_finding_but_other_details_are_not(self) -> None:
        self.add_sections()
        self.section(KAZAKH, SUN)
        changed = [self.section(KAZAKH, SUN, "tkm"), self.section(KAZAKH), self.section(KAZAKH, SUN)]
        self.assertEqual(self.found(), [("section_changed", index) for index in changed])
        self.assertIn('7 "Sun" (Kazakh) → 7 "Sun" (tkm)', self.findings()["entries"][0]["text"])

    def test_an_application_between_the_two_entries_is_found_and_an_older_one_is_not_repeated(self) -> None:
        self.add_sections()
        child = self.children[0]
        self.add(CLERK, "leave", child)
        self.lines[self.apply() - 1]["child"] = self.lines[child - 1]["child"]
        moved = self.attend(child, KAZAKH)
        self.move(child, SUN)
        self.assertEqual(self.found(), [("reassigned", moved), ("attends_and_waits", moved)])

    def test_a_reassignment_after_an_exchange_is_no_departure_but_a_later_leave_is(self) -> None:
        child = self.exchange(self.children[0], SUN, MOON)
        self.add_sections()
        moved = self.move(child)
        left = self.add(CLERK, "leave", child)
        self.assertEqual(self.found(), [("reassigned", moved), ("left_after_exchange", left)])
        later = json.loads(self.output("findings", "--from", moved, "--to", moved, "-o", "json"))
        self.assertEqual([one["kind"] for one in later["entries"]], ["reassigned"])

    def exchange_and_reassign(self, has_sections: bool) -> Any:
        if has_sections:
            self.add_sections()
        child = self.exchange(self.children[0], SUN, MOON)
        self.apply(MOON)
        if not has_sections:
            self.add_sections()
        self.move(child)
        return self.findings()

    def test_the_first_assignment_of_an_exchanged_child_is_no_favour(self) -> None:
        found = self.exchange_and_reassign(has_sections=False)
        self.assertEqual(found["favours"], [])
        self.assertNotIn("enrolled after", json.dumps(found))

    def test_a_child_that_came_to_one_language_and_is_moved_to_another_is_marked(self) -> None:
        found = self.exchange_and_reassign(has_sections=True)
        [favour], [finding] = found["favours"], found["entries"]
        self.assertIn("traded", favour["signs"])
        self.assertTrue(finding["text"].endswith("enrolled after the sections were added: 1"), finding["text"])
        self.assertIn("enrolled after the sections were added", finding["entries"][0]["text"])

    def test_a_key_is_idle_only_if_all_its_actors_are(self) -> None:
        def report(actor: int, kindergarten: int) -> int:
            return self.add(actor, "vacancy", kindergarten=kindergarten, birth_year=2021, kind="ordinary", places=1)

        self.time += 100 * DAY
        self.add_sections()
        self.time += 100 * DAY
        woken = report(KAZAKH_HEAD, KAZAKH)
        self.time += 100 * DAY
        report(HEAD, SUN)
        self.assertEqual(self.found(), [("idle_key", woken)])

    def test_a_new_section_passes_only_the_families_that_had_chosen_its_kindergarten(self) -> None:
        self.apply(MOON)
        loyal, favourite = self.apply(SUN), self.apply(SUN)
        self.add_sections()
        self.wish(PORTAL, favourite, KAZAKH)
        self.call(favourite, kindergarten=KAZAKH)
        self.assertEqual([[one["application"] for one in favour["passed"]] for favour in self.findings()["favours"]],
                         [[loyal]])

    def test_a_head_that_acts_through_two_actors_is_one_author(self) -> None:
        self.add_sections()
        self.move(self.children[1])
        self.time += 31 * DAY
        for child in self.children:
            self.wish(PORTAL, child, MOON)
        entries = [self.add(KAZAKH_HEAD, "leave", self.children[1]), self.add(HEAD, "leave", self.children[0])]
        self.call(kindergarten=MOON)
        self.add(0, "transfer", self.children[2], partner=0, second_partner=0)
        self.assertEqual([(favour["author"]["actor"], [one["index"] for one in favour["entries"]])
                          for favour in self.findings()["favours"]], [(KAZAKH_HEAD, entries)])
        self.assertNotIn("new code", self.output("findings", "-o", "csv"))


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
