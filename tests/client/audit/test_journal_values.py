# SPDX-License-Identifier: Apache-2.0
"""Tests the values in `kezek-audit journal` and `table`. Usage: test_journal_values.py KEZEK-AUDIT"""

import csv
import io
import json
import pathlib
import re
import sys
import unittest

import audit
from desk_town import CHIEF, CLERK, DAY, MONDAY, PAPER, PORTAL, DeskTown

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model import deadlines  # noqa: E402
from model.histories import generate  # noqa: E402
from model.model import Model  # noqa: E402
from model.state import Application  # noqa: E402

GOLDEN = pathlib.Path(__file__).parents[2] / "statemachine/record/golden/records.txt"
APPLICATION = 5
YEAR, KIND, BEFORE, AFTER, FIELDS, TERRITORY, KINDERGARTEN, ROW = range(15, 23)
ENUMS = [("ordinary", "correctional"), ("general", "out_of_turn", "first_priority"), ("working", "calendar"),
         ("voter", "standby", "spare"),
         ("clerk", "none", "administrator", "kindergarten", "portal", "auditor", "operator")]
HEADER = {"time", "term", "request", "actor", "type", "signed_at", "key", "signature"}


def variants(value):
    """Yields values that differ from VALUE as little as possible, one for each of its leaves."""
    if isinstance(value, dict):
        yield from (value | {key: other} for key in value for other in variants(value[key]))
    elif isinstance(value, list):
        yield from ([*value[:-1], other] for last in value[-1:] for other in variants(last))
    elif isinstance(value, int):
        yield not value if isinstance(value, bool) else value ^ 1
    elif names := next((names for names in ENUMS if value in names), None):
        yield from (name for name in names if name != value)
    elif re.fullmatch(r"\d{4}-\d\d-\d\d", value):
        yield value[:-2] + ("02" if value.endswith("01") else "01")
    elif value.endswith("=="):
        yield ("B" if value[0] == "A" else "A") + value[1:]
    else:
        yield value[:-1] + ("2" if value.endswith("1") else "1")


def table_of(text: str) -> list[list[str]]:
    return list(csv.reader(io.StringIO(text)))[1:]


class Journal(DeskTown):
    def assert_changes(self, expected):
        """Compares the values before and after each entry, with a line for each of its rows."""
        rows = table_of(self.output("journal"))
        for index, pair in expected.items():
            with self.subTest(self.lines[index - 1]["type"]):
                own = [row for row in rows if row[0] == str(index)]
                self.assertEqual(tuple("\n".join(row[side] for row in own) for side in (BEFORE, AFTER)), pair)

    def test_a_finding_draws_no_arrow_between_equal_values(self):
        self.policy(transfers=True)
        passed, favourite = self.apply(), self.apply()
        self.add(CLERK, "reclassify", self.apply(8, category="out_of_turn", actor=CLERK), category="out_of_turn",
                 evidence="00" * 16)
        for child in passed, favourite:
            self.add(CHIEF, "attend", child, kindergarten=8, evidence=PAPER)
            self.wish(PORTAL, child, 7)
        self.wish(CLERK, passed, 7)
        self.call()
        self.add(0, "transfer", favourite, partner=0, second_partner=0)
        self.assertIn('7 "Sun", the same list was sent again', self.output("findings"))
        self.assertNotRegex(self.output("findings"), r"[,:] (.+) → \1")

    def test_entries_that_differ_in_any_field_get_different_rows(self):
        """The golden file has every entry type and field. The commands are refused, and change nothing."""
        pairs = []
        for line in GOLDEN.read_text().split("\n")[:-1]:
            entry = json.loads(line.split(" ", 1)[1])
            fields = {key: entry[key] for key in entry if key not in HEADER}
            if entry["type"] == "version":
                fields["rules"] = 4
            is_cluster = entry["type"] in ("membership", "barrier", "digest", "checkpoint", "version")
            first = len(self.lines) + 1
            for other in fields, *variants(fields):
                index = len(self.lines) + 1
                self.lines.append({"index": index, "time": self.time, "type": entry["type"], **other,
                                   **({} if is_cluster else {"actor": 99, "result": "not_allowed"})})
                pairs += [(first, index, key) for key in fields if fields[key] != other[key]]
        self.assertGreaterEqual(len(pairs), 300)
        self.import_text(7, audit.lines_of(*self.lines))  # The golden checkpoints do not match this ledger.
        for language, separator in ("en", ","), ("ru", ";"), ("kk", ";"):
            rows = self.rows("journal", "--lang", language, separator=separator)
            self.assertEqual({key for one, other, key in pairs if rows[one][FIELDS] == rows[other][FIELDS]},
                             {"secret_hash"})

    def test_settings_access_kindergartens_and_days_have_their_old_and_new_values(self):
        def pair(text, before, after):
            return text.format(before), text.format(after)

        self.assert_changes({
            2: pair("version of the rules: {}", 1, 5),
            self.policy(first_priority=255): pair("town 1 — calls with first priority per round: {}", 1, 255),
            self.policy(first_priority=255, halted=True): pair("town 1 — publication suspended: {}", "no", "yes"),
            self.role(20, "clerk"):
                ("", f"actor 20 — role: clerk; town: 1; kindergarten: –; hash of the key: {20:064x}"),
            self.role(20, "none"): pair("actor 20 — role: {}", "clerk", "removed"),
            self.role(20, "clerk", by=CLERK, result="not_allowed"): ("", ""),
            self.vacancy(8, 2, 2022): pair("kindergarten 8, 2022 ordinary — free places: {}", 0, 2),
            self.kindergarten(8, "Moon", False):
                ("kindergarten 8 — open: yes\nkindergarten 8, 2022 ordinary — free places: 2",
                 "kindergarten 8 — open: no\nkindergarten 8, 2022 ordinary — free places: 0"),
            self.kindergarten(7, "Star"): pair('kindergarten 7 — name: "{}"', "Sun", "Star"),
            self.add(CHIEF, "calendar", date="2026-10-28", working=False):
                pair("date 2026-10-28 — working day: {}", "yes", "no"),
            self.add(CHIEF, "local_calendar", territory=1, date="2026-10-28", working=True):
                pair("date 2026-10-28 — working day: {}", "no", "yes"),
            self.add(CHIEF, "territory", territory=1, name="Town", utc_offset_minutes=360):
                pair("town 1 — UTC offset in minutes: {}", 300, 360),
            self.add(0, "version", rules=9):
                ("version of the rules: 5\ntown 1 — deadlines protected in outages: no",
                 "version of the rules: 9\ntown 1 — deadlines protected in outages: yes"),
        })

    def test_an_application_has_its_old_and_new_values(self):
        child, twin = self.apply(7), self.apply(birth_year=2022)
        expected = {
            self.wish(CLERK, child, 8, 7): ('wishes: 7 "Sun"', 'wishes: 8 "Moon", 7 "Sun"'),
            self.add(CHIEF, "redate", child, applied_at=MONDAY - 1, evidence=PAPER):
                ("date of application: 2026-10-26 09:00", "date of application: 2026-10-26 08:59:59.999"),
            self.add(CLERK, "correct", child, birth_year=2022, kind="ordinary"):
                ("year of birth: 2021", "year of birth: 2022"),
            self.add(CLERK, "secret", child, secret_hash="cd" * 32):
                ("family code: the earlier one", "family code: a new one"),
            self.add(CHIEF, "identify", child, child="ef" * 16, evidence=PAPER):
                (f"child's pseudonym: {child - 1:032x}", "child's pseudonym: " + "ef" * 16),
            self.add(CLERK, "postpone", child, until="2026-10-27"):
                ("state: waiting; position: 1; end date: –", "state: resting; position: –; end date: 2026-10-27"),
        }
        granted = self.call(child, kindergarten=8, birth_year=2022)
        expected |= {
            self.add(CLERK, "twin", child, twin=twin, evidence=PAPER):
                ("twin's application: –", f"twin's application: {twin}"),
            self.add(CLERK, "extend", child, last_day="2026-11-10"): ("last day: 2026-11-03", "last day: 2026-11-10"),
        }
        self.assert_changes({index: tuple(f"application {child} — {text}" for text in pair)
                             for index, pair in expected.items()})
        rows = self.rows("journal")
        self.assertEqual(rows[granted - 2][AFTER], "town 1 — reported places: 0; published places: 1")
        self.assertRegex(rows[granted - 1][AFTER], "called children: 1$")
        self.assertIn('state: has a referral; position: –; referral: 8 "Moon"; last day: 2026-11-03',
                      rows[granted][AFTER])
        self.assertEqual([rows[index][YEAR:BEFORE] for index in (child, child + 1, granted - 3, granted - 1, granted)],
                         [["2021", "ordinary"]] * 2 + [["2022", "ordinary"], ["", ""], ["2022", "ordinary"]])
        self.assertEqual(self.rows("journal", "--from", granted, "--to", granted, "--territory", 1),
                         {granted: rows[granted]})
        self.assertNotRegex(self.output("journal"), "cdcd|1111")

    def test_entries_without_a_time_are_not_dated_1970(self):
        self.assertEqual([row[1] for row in table_of(self.output("journal", "--to", 3))], ["", "", "2026-10-26 09:00"])

    def test_every_application_that_a_morning_changed_has_its_own_row(self):
        children = [self.apply() for _ in range(600)]
        for child in children:
            self.add(PORTAL, "postpone", child, until="2026-10-27")
        _, *rows = table_of(self.output("journal", "--from", self.clock("morning", DAY)))
        self.assertEqual(len(rows), len(children))
        for position, (child, row) in enumerate(zip(children, rows), 1):
            self.assertEqual((row[APPLICATION], row[ROW]), (str(child), str(position + 1)))
            self.assertEqual(row[AFTER], f"application {child} — state: waiting; position: {position}; end date: –")

    def test_a_lapse_has_rows_that_name_its_kindergarten_and_queue(self):
        child = self.apply(8)
        self.call(child, kindergarten=8)
        _, *rows = table_of(self.output("journal", "--from", self.clock("morning", 8 * DAY)))
        self.assertEqual([row[APPLICATION:8] + row[YEAR:BEFORE] + row[FIELDS:] for row in rows], [
            [str(child), "Town", "Moon", "2021", "ordinary", "", "1", "8", "2"],
            ["", "Town", "Moon", "2021", "ordinary", "", "1", "8", "3"]])
        self.assertEqual(rows[1][AFTER], "kindergarten 8, 2021 ordinary — free places: 1")

    def test_a_territory_has_the_common_day_off_and_the_call_that_it_moved(self):
        self.add(CHIEF, "territory", territory=2, name="Town", utc_offset_minutes=360)
        self.policy(by_wishes=False)
        child = self.apply()
        self.call(child)
        day_off = self.add(CHIEF, "calendar", date="2026-10-28", working=False)
        first, moved = table_of(self.output("journal", "--from", day_off, "--territory", 1))
        self.assertEqual(moved[:6], [*first[:5], str(child)])
        self.assertEqual(moved[BEFORE:FIELDS], [f"application {child} — last day: 2026-10-{day}" for day in (29, 30)])
        self.assertEqual(table_of(self.output("journal", "--from", day_off, "--territory", 2)), [first])

    def test_a_name_can_neither_begin_a_line_nor_control_a_terminal(self):
        name = 'Ә"\n  99  forged\r\x1b[2J\x9b\u2028\u202e😀'
        self.kindergarten(7, name)
        self.add(CHIEF, "territory", territory=1, name=name, utc_offset_minutes=300)
        first, second = self.apply(8), self.apply(7)
        self.call(second)
        self.add(CLERK, "extend", second, last_day="2026-11-10")
        for words in ["journal"], ["table"], ["findings"], ["explain", first, "--passed-by", second]:
            with self.subTest(words[0]):
                text = self.output(*words).replace("\r\n", "\n")
                self.assertIn(r"\u000a  99  forged\u000d\u001b[2J\u009b\u2028\u202e😀", text)
                self.assertNotRegex(text, "[\r\x1b\x9b\u2028\u202e]|\n  99")


def standing_of(model: Model, application: Application) -> tuple[object, ...]:
    """Returns the model's values of the columns of a change, except the family code."""
    transfer = application.transfer
    return (application.state, application.queue(), application.category, application.applied_at, application.attends,
            application.until, tuple(application.wishes), application.twin, transfer and transfer.last_day,
            deadlines.line_of(model.state, application).split(",")[1:6])


class RandomHistories(audit.Case):
    def journal(self, data: pathlib.Path, *options: object) -> list[list[str]]:
        return table_of(self.expect(0, "journal", "--data", data, *options).out)

    def test_every_change_has_one_row_also_in_the_journal_of_its_territory(self) -> None:
        causes = set()
        for seed, form in enumerate(({}, {"transfers": True}, {"renewals": True}, {"protection": True})):
            entries = list(generate(seed, 500, actors=seed % 2 == 1, **form))
            data = self.place / str(seed)
            self.import_text(0, audit.lines_of(*entries), data)
            model, before, changes = Model(), {}, set()
            for entry in entries:
                model.apply(entry)
                after = {number: standing_of(model, one) for number, one in model.state.applications.items()}
                changes |= {(entry["index"], number) for number in after if before.get(number) != after[number]}
                before = after

            rows = self.journal(data)
            named = [(int(row[0]), int(row[APPLICATION])) for row in rows if row[APPLICATION] and row[AFTER]]
            self.assertEqual(changes - set(named), set())
            self.assertEqual(len(named), len(set(named)))
            self.assertEqual(len(rows), len({tuple(row[:ROW]) for row in rows}))
            self.assertEqual([int(row[0]) for row in rows if row[ROW] == "1"], [entry["index"] for entry in entries])
            for row in rows:
                self.assertIn(re.findall(r"application (\d+) —", row[AFTER]), ([], [row[APPLICATION]]))
                self.assertLessEqual(row[AFTER].count("free places: "), 1)
                self.assertTrue(row[AFTER] or row[ROW] == "1", row)
            for territory in map(str, model.state.territories):
                selected = [row for row in self.journal(data, "--territory", territory) if row[TERRITORY]]
                for row, expected in zip(selected, (row for row in rows if row[TERRITORY] == territory), strict=True):
                    self.assertEqual(row[:ROW], expected[:ROW])
            causes |= {entries[int(row[0]) - 1]["type"] for row in rows if row[APPLICATION] and row[ROW] != "1"}
        self.assertLessEqual({"morning", "calendar", "kindergarten", "transfer", "enrol"}, causes)


class Table(DeskTown):
    def test_a_privilege_that_was_removed_after_the_call_stays_visible(self):
        waiting, favourite = self.apply(), self.apply()
        self.add(CLERK, "reclassify", favourite, category="out_of_turn", evidence="00" * 16)
        self.add(CHIEF, "redate", favourite, applied_at=MONDAY - DAY, evidence=PAPER)
        called = self.call(favourite)
        self.add(CLERK, "reclassify", favourite, category="general", evidence=PAPER)
        self.add(PORTAL, "claim", favourite, kindergarten=7)
        self.add(CHIEF, "enrol", favourite)
        rows = self.rows("table")
        self.assertEqual(rows[favourite][4], "no priority")
        self.assertEqual(rows[favourite][14:18], [str(called), "out of turn", "not shown", "2026-10-25"])
        self.assertEqual(rows[waiting][14:22], [""] * 8)

    def test_numbers_tell_namesakes_apart(self):
        self.kindergarten(8, "Sun")
        children = self.apply(7), self.apply(8), self.apply()
        self.call(children[0])
        self.call(children[1], kindergarten=8)
        self.add(PORTAL, "decline", children[1])
        rows = self.rows("table")
        self.assertEqual([rows[child][22:] for child in children], [["1", "7", "7"], ["1", "", "8"], ["1", "", ""]])


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
