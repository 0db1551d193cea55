# SPDX-License-Identifier: Apache-2.0
"""A join or a closing is one finding and no favour, and hides nothing else.

    test_reorganising.py KEZEK_AUDIT
"""

import copy
import json
import sys
import unittest

import audit
from ledger_builder import ADMINISTRATOR, CHIEF, CLERK, PORTAL, Case, Ledger
from model.localtime import DAY_MS

TOWN, VILLAGE, COUNTERPART = 1, 2, 19
SCHOOL_YEAR = 2020


def mark(old: int) -> str:
    return f"{b'kezek/moved/'.hex()}{old:08x}"


class Reorganising(Case):
    def setUp(self) -> None:
        super().setUp()
        self.town = Ledger(territories=(TOWN, VILLAGE), transfers=True)

    def details(self, territory: int, kindergarten: int = 0, **content: object) -> None:
        self.town.write(ADMINISTRATOR, "details", territory=territory, kindergarten=kindergarten,
                        content=json.dumps(content))

    def admit(self, kindergarten: int, *children: int, **fields: int) -> None:
        self.town.vacancy(kindergarten, places=len(children), **fields)
        self.town.pass_nights()
        for child in children:
            self.town.enrol(child)

    def found(self, *options: object) -> tuple[list[list[int]], list[str]]:
        """Returns the children that gained in each favour, and the kinds of the entries to review."""
        found = self.findings(self.town.entries, *options)
        return ([[child["application"] for child in favour["gained"]] for favour in found["favours"]],
                [entry["kind"] for entry in found["entries"]])

    def run_command(self, *arguments: object) -> str:
        data = self.place / f"ledger{len(self.town.entries)}"
        if not data.exists():
            self.import_text(0, audit.lines_of(*self.town.entries), data)
        return self.expect(0, *arguments, "--data", data).out


class Join(Reorganising):
    """The village's `early` applied before the town's `local`, and its `late` after."""

    def setUp(self) -> None:
        super().setUp()
        self.early = self.apply(21, territory=VILLAGE)
        self.local = self.apply(11)
        self.late = self.apply(21, territory=VILLAGE)

    def apply(self, *wishes: int, **fields: object) -> int:
        self.town.time += 1000
        return self.town.join(*wishes, **fields)

    def close_village(self, halted: bool = True) -> None:
        self.details(VILLAGE, closed={"merged_into": TOWN})
        self.town.policy(ADMINISTRATOR, VILLAGE, halted=halted)
        self.town.write(ADMINISTRATOR, "kindergarten", territory=TOWN, kindergarten=COUNTERPART, open=True)
        self.details(TOWN, COUNTERPART, replaces=21)

    def copy(self, old: int, **changes: object) -> int:
        one = self.town.state.applications[old]
        fields = {"child": one.child, "applied_at": one.applied_at, "category": one.category, "evidence": mark(old)}
        return self.town.write(ADMINISTRATOR, "application", **fields | changes)

    def move(self, old: int, **changes: object) -> int:
        new = self.copy(old, **changes)
        self.town.write(ADMINISTRATOR, "withdraw", old)
        self.town.wish(PORTAL, new, 11)
        return new

    def move_pupil(self, old: int, kindergarten: int = COUNTERPART) -> int:
        new = self.copy(old)
        self.town.write(ADMINISTRATOR, "attend", new, kindergarten=kindergarten, evidence=mark(old))
        self.town.write(ADMINISTRATOR, "leave", old)
        return new

    def test_children_that_were_just_enrolled_keep_their_places_without_a_favour(self) -> None:
        self.town.vacancy(21, places=2)
        self.town.pass_nights()
        self.town.enrol(self.late)
        self.town.pass_nights(2)
        self.town.enrol(self.early)
        self.town.pass_nights(6)
        self.close_village()
        self.town.wish(PORTAL, self.local, COUNTERPART)
        for old in (self.early, self.late):
            self.move_pupil(old)
        self.assertEqual(self.found(), ([], ["joined"]))

    def test_date_that_a_family_brings_along_is_no_favour(self) -> None:
        self.close_village()
        self.admit(11, self.move(self.early))
        self.assertEqual(self.found(), ([], ["joined"]))

    def test_join_has_its_size_authors_and_time_in_every_format(self) -> None:
        self.close_village()
        first = self.move(self.early)
        self.town.pass_nights()
        self.copy(self.late)
        last = self.town.write(CHIEF, "withdraw", self.late)
        for options in (), ("--territory", TOWN), ("--territory", VILLAGE):
            [join] = self.findings(self.town.entries, *options)["entries"]
            self.assertEqual((join["index"], join["last"]["index"], join["applications"], join["from_territory"]),
                             (first, last, 2, VILLAGE))
        self.assertIn("applications: 2, written by: administrator 1, administrator 2, time: 2026-09-01", join["text"])
        self.assertIn(join["text"], self.run_command("findings"))
        self.assertEqual(len(self.run_command("findings", "-o", "csv").splitlines()), 2)
        self.run_command("report", "--out", self.place / "report.html", "--lang", "en")
        self.assertIn(join["text"].split(", ", 1)[1], (self.place / "report.html").read_text())

    def test_copy_that_gains_anything_is_found(self) -> None:
        self.close_village()
        late = self.town.state.applications[self.late]
        for changes in ({"applied_at": late.applied_at - 1}, {"category": "first_priority"}, {"birth_year": 2022},
                        {"child": "ee" * 16}, {"secret_hash": "22" * 32}, {"evidence": mark(self.early)},
                        {"evidence": mark(0)}):
            with self.subTest(changes):
                new = self.copy(self.late, **changes)
                found = self.findings(self.town.entries)["entries"]
                self.assertEqual({one["kind"] for one in found if one["index"] == new} & {"false_move", "joined"},
                                 {"false_move"})
                self.town.write(PORTAL, "withdraw", new)

    def test_earlier_date_after_the_copy_is_a_favour(self) -> None:
        self.close_village()
        new = self.copy(self.late)
        self.town.write(ADMINISTRATOR, "redate", new, applied_at=self.town.time - DAY_MS, evidence=mark(self.late))
        self.town.write(ADMINISTRATOR, "withdraw", self.late)
        self.town.wish(PORTAL, new, 11)
        self.admit(11, new)
        self.assertEqual(self.found(), ([[new]], ["joined", "false_move", "redated"]))

    def test_higher_category_is_a_favour(self) -> None:
        self.close_village()
        new = self.move(self.late, category="out_of_turn")
        self.admit(11, new)
        favours, kinds = self.found()
        self.assertEqual(favours, [[new]])
        self.assertLessEqual({"false_move", "no_paper"}, set(kinds))

    def test_setback_for_a_child_that_is_in_both_queues_is_a_favour(self) -> None:
        favourite = self.apply(11)
        self.town.time += 1000
        old = self.town.write(PORTAL, "application", territory=VILLAGE,
                              child=self.town.state.applications[self.local].child)
        self.town.write(PORTAL, "rest", old)
        self.close_village()
        setbacks = {"rest": {}, "redate": {"applied_at": self.town.state.applications[old].applied_at,
                                           "evidence": mark(old)}}
        town = self.town
        for type_, fields in setbacks.items():
            with self.subTest(type_):
                self.town = copy.deepcopy(town)
                self.town.write(ADMINISTRATOR, type_, self.local, **fields)
                self.admit(11, favourite)
                favours, kinds = self.found()
                self.assertEqual((favours, "joined" in kinds), ([[favourite]], False))

    def test_copy_of_an_application_that_has_ended_is_found(self) -> None:
        self.town.write(PORTAL, "withdraw", self.early)
        self.close_village()
        new = self.copy(self.early)
        self.town.wish(PORTAL, new, 11)
        self.admit(11, new)
        self.assertEqual(self.found(), ([[new]], ["false_move"]))

    def test_twin_that_the_original_lacks_is_found(self) -> None:
        self.close_village()
        new = self.copy(self.late)
        self.town.write(ADMINISTRATOR, "twin", self.local, twin=new, evidence=mark(self.late))
        self.town.write(ADMINISTRATOR, "twin", new, twin=self.local, evidence=mark(self.late))
        self.assertEqual(self.found()[1], ["joined", "false_move", "false_move", "twins", "twins"])

    def test_place_that_the_original_lacks_is_found(self) -> None:
        self.close_village()
        self.town.wish(PORTAL, self.local, COUNTERPART)
        new = self.copy(self.late)
        self.town.write(ADMINISTRATOR, "attend", new, kindergarten=COUNTERPART, evidence=mark(self.late))
        self.town.write(ADMINISTRATOR, "withdraw", self.late)
        self.assertEqual(self.found(), ([[new]], ["joined", "false_move", "attend", "waits_elsewhere"]))

    def test_place_in_a_kindergarten_that_only_claims_to_be_the_counterpart_is_found(self) -> None:
        self.admit(21, self.early)
        self.admit(11, self.local)
        self.close_village()
        self.details(TOWN, 11, replaces=21)
        self.move_pupil(self.early, 11)
        self.assertEqual(self.found()[1][:3], ["joined", "false_move", "attend"])

    def test_pupil_whose_copy_waits_is_found(self) -> None:
        self.admit(21, self.early)
        self.close_village()
        self.copy(self.early)
        self.assertEqual(self.found()[1], ["joined", "waits_elsewhere"])
        self.town.write(ADMINISTRATOR, "leave", self.early)
        self.assertEqual(self.found()[1], ["joined", "false_move"])

    def test_privilege_from_the_village_stays_with_its_author(self) -> None:
        entry = self.town.write(CLERK, "reclassify", self.late, category="out_of_turn")
        self.close_village()
        self.admit(11, self.move(self.late))
        [favour] = self.findings(self.town.entries)["favours"]
        self.assertEqual((favour["author"]["actor"], favour["entries"][0]["index"]), (CLERK, entry))

    def test_join_does_not_make_an_old_privilege_recent(self) -> None:
        self.town.write(CLERK, "reclassify", self.late, category="out_of_turn")
        self.town.pass_nights(31)
        self.close_village()
        self.admit(11, self.move(self.late))
        self.assertEqual(self.found(), ([], ["joined"]))

    def test_date_from_a_village_that_was_just_made_up_is_a_favour(self) -> None:
        self.town.write(ADMINISTRATOR, "territory", territory=3, utc_offset_minutes=300)
        old = self.town.join(actor=CHIEF, territory=3, applied_at=self.town.time - DAY_MS)
        self.details(3, closed={"merged_into": TOWN})
        new = self.move(old)
        self.admit(11, new)
        self.assertEqual(self.found(), ([[new]], ["joined"]))

    def test_place_for_a_child_that_was_left_in_a_running_village_is_a_favour(self) -> None:
        self.close_village(halted=False)
        self.move(self.early)
        self.admit(21, self.late)
        self.assertEqual(self.found()[0], [[self.late]])

    def test_passed_child_still_waits_under_its_new_number(self) -> None:
        self.town.write(CLERK, "reclassify", self.late, category="out_of_turn")
        self.admit(21, self.late)
        self.close_village()
        self.move(self.early)
        [favour] = self.findings(self.town.entries)["favours"]
        self.assertEqual([child["outcome"] for child in favour["passed"]], ["waiting"])

    def test_histories_name_each_other_and_the_old_one_continues(self) -> None:
        self.admit(21, self.early)
        self.close_village()
        for old, new in ((self.early, self.move_pupil(self.early)), (self.late, self.move(self.late))):
            for options in (), ("--by", "day"):
                _, note, *rows = self.run_command("explain", new, *options).splitlines()
                self.assertTrue(note.endswith(f"moved from another town: № {old}"), note)
                lines = self.run_command("explain", old, *options).splitlines()
                self.assertEqual(lines[-len(rows):], rows)
                self.assertTrue(lines[-len(rows) - 1].endswith(f"continues as № {new}"), lines)
            last = json.loads(self.run_command("explain", old, "-o", "json").splitlines()[-1])
            self.assertEqual((last["cause"], last["other"]), ("new_number", new))
        self.assertNotIn("№", self.run_command("explain", self.late, "--to", new))
        self.town.write(ADMINISTRATOR, "reinstate", self.late)
        self.assertNotIn("continues as", self.run_command("explain", self.late))


class Closing(Reorganising):
    def setUp(self) -> None:
        super().setUp()
        self.children = [self.town.join(11, birth_year=SCHOOL_YEAR) for _ in range(4)]

    def close(self, waiting: list[int], attending: list[int]) -> None:
        self.details(TOWN, birth_years={"from": SCHOOL_YEAR + 1, "to": 2199})
        for type_, children in (("withdraw", waiting), ("leave", attending)):
            for child in children:
                self.town.write(ADMINISTRATOR, type_, child)

    def exchange(self) -> list[int]:
        """Two pupils exchange their places, while another child waits for each."""
        pupils = [self.town.join(number, birth_year=SCHOOL_YEAR) for number in (12, 13)]
        for number, pupil in zip((12, 13), pupils, strict=True):
            self.admit(number, pupil, birth_year=SCHOOL_YEAR)
        self.town.pass_nights(8)
        self.town.wish(PORTAL, self.children[0], 12, 13)
        for number, pupil in zip((13, 12), pupils, strict=True):
            self.town.wish(PORTAL, pupil, number)
        self.town.pass_nights()
        for pupil in pupils:
            self.town.enrol(pupil)
        return pupils

    def test_departures_soon_after_an_enrolment_are_no_favour(self) -> None:
        first, second, *waiting = self.children
        self.town.vacancy(11, places=2, birth_year=SCHOOL_YEAR)
        self.town.pass_nights()
        self.town.enrol(second)
        self.town.pass_nights(2)
        self.town.enrol(first)
        self.town.pass_nights(6)
        self.close(waiting, [first, second])
        self.assertEqual(self.found(), ([], ["closed_year"]))
        self.assertIn("2020, applications: 4, written by: administrator 1", self.run_command("findings"))

    def test_departures_soon_after_an_exchange_are_no_findings(self) -> None:
        self.close(self.children, self.exchange())
        self.assertEqual(self.found(), ([], ["closed_year"]))

    def test_departure_of_only_one_partner_is_found(self) -> None:
        leaving, staying = self.exchange()
        self.close([], [leaving])
        self.assertEqual(self.found(), ([[staying]], ["partly_closed", "left_after_exchange"]))

    def test_transfer_of_a_pupil_that_stays_is_no_favour(self) -> None:
        pupil = self.town.join(12, birth_year=SCHOOL_YEAR)
        self.admit(12, pupil, birth_year=SCHOOL_YEAR)
        self.town.wish(PORTAL, pupil, 11)
        self.close(self.children, [])
        self.town.vacancy(11, birth_year=SCHOOL_YEAR)
        self.town.pass_nights(2)
        self.town.enrol(pupil)
        self.assertEqual(self.found(), ([], ["closed_year"]))

    def test_place_for_a_child_that_was_spared_is_a_favour(self) -> None:
        *ahead, favourite = self.children
        self.close(ahead, [])
        self.admit(11, favourite, birth_year=SCHOOL_YEAR)
        self.assertEqual(self.found(), ([[favourite]], ["partly_closed"]))

    def test_place_for_a_child_that_was_restored_is_a_favour(self) -> None:
        self.close(self.children, [])
        self.town.write(ADMINISTRATOR, "reinstate", self.children[-1])
        self.town.wish(PORTAL, self.children[-1], 11)
        self.admit(11, self.children[-1], birth_year=SCHOOL_YEAR)
        self.assertEqual(self.found(), ([self.children[-1:]], ["closed_year", "restored"]))

    def test_key_that_is_used_once_a_year_is_not_listed_for_each_child(self) -> None:
        self.town.stop_for(200)
        self.close(self.children, [])
        self.assertEqual(self.found(), ([], ["closed_year", "idle_key"]))


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
