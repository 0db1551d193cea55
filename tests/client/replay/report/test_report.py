# SPDX-License-Identifier: Apache-2.0
"""`kezek-audit report` against a count of its own over the naive model: test_report.py KEZEK-AUDIT"""

from __future__ import annotations

import collections
import csv
import dataclasses
import datetime
import html
import json
import os
import pathlib
import re
import sys
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(TESTS / "client/audit"), str(TESTS / "statemachine/rules")]

import audit  # noqa: E402
from model.amends import wish_fields  # noqa: E402
from model.histories import generate  # noqa: E402
from model.localtime import instant, local_date  # noqa: E402
from model.model import Model  # noqa: E402
from model.story import Told  # noqa: E402

CATEGORIES = {"out_of_turn": "out of turn", "first_priority": "first priority", "general": "no priority"}
ENOUGH = 10
FINDINGS = "How many other questions do the entries raise?"
SEEDS = range(1, 2 if "KZ_SHORT" in os.environ else 5)
ENTRIES = 1500


def words_of(page: str) -> list[str]:
    """What a reader sees, piece by piece."""
    body = re.sub(r"<(style|title)>.*?</\1>", "", page, flags=re.DOTALL)
    return [html.unescape(piece).replace("\u00a0", " ").strip() for piece in re.split(r"<[^>]*>", body) if piece.strip()]


def after(words: list[str], sentence: str, count: int = 1) -> list[str]:
    """The pieces that follow the first one that begins with the sentence."""
    place = next(i for i, word in enumerate(words) if word.startswith(sentence)) + 1
    return words[place:place + count]


def free_places(state) -> int:
    bulletins = sum(sum(bulletin.places.values()) for bulletin in state.bulletins if bulletin.stage != "over")
    return sum(state.reported.values()) + sum(state.open.values()) + bulletins


def months_between(first: datetime.date, last: datetime.date) -> int:
    return (last.year - first.year) * 12 + last.month - first.month - (last.day < first.day)


def less_than(months: int) -> str:
    return "< 1 month" if months == 1 else f"< {months} months"


def quantile(waits: list[int], tenths: int) -> str:
    """The months that so many tenths waited less than."""
    if len(waits) < ENOUGH:
        return "–"
    return less_than(sorted(waits)[-(-len(waits) * tenths // 10) - 1] + 1)


class Count:
    """Counts what happens from the entry FIRST on, by looking at everybody before and after each entry."""

    def __init__(self, entries: list[dict], first: int = 1) -> None:
        self.model = Model()
        self.begin()
        for entry in entries:
            if entry["index"] == first:
                self.begin()
            self.take(entry)

    def begin(self) -> None:
        self.before = self.living()
        self.counts = collections.Counter()
        self.waits = {category: [] for category in CATEGORIES}
        self.late = collections.defaultdict(list)

    def referred(self) -> int:
        return sum(a.state == "referred" for a in self.model.state.applications.values())

    def living(self) -> int:
        """Places that can still be taken, or come back."""
        return free_places(self.model.state) + self.referred()

    def take(self, entry: dict) -> None:
        state = self.model.state
        living = self.living()
        there = {n: dataclasses.replace(a) for n, a in state.applications.items()}
        last_morning = {n: t.last_morning for n, t in state.territories.items()}
        if self.model.apply(entry) != "ok":
            return
        change = self.living() - living
        if entry["type"] == "vacancy":
            self.counts["reported"] += change
        elif entry["type"] != "enrol":
            self.counts["returned"] -= change
        for number, was in there.items():
            self.take_application(entry, was, state.applications[number])
        if entry["type"] == "morning":
            self.take_morning(entry, last_morning[entry["territory"]])

    def take_application(self, entry: dict, was, now) -> None:
        if entry["type"] == "grant" and entry["application"] == now.number:
            self.counts["called", now.category] += 1
        if was.state in ("called", "waiting") and now.state == "referred" and (was.state == "called" or entry["type"] == "grant"):
            self.counts["used"] += 1
        if was.state == "called" and now.state != "called" and entry["type"] == "morning":
            self.counts["unused"] += 1
        if entry["type"] == "enrol" and entry["application"] == now.number:
            offset = self.model.state.territories[now.territory].utc_offset_minutes
            dates = [local_date(time, offset) for time in (now.applied_at, entry["time"])]
            self.waits[now.category].append(months_between(*dates))

    def take_morning(self, entry: dict, last: datetime.date | None) -> None:
        territory = self.model.state.territories[entry["territory"]]
        date = datetime.date.fromisoformat(entry["date"])
        minutes = (entry["time"] - instant(date, territory.morning, territory.utc_offset_minutes)) // 60_000
        self.counts["mornings"] += 1
        if last is not None:
            self.counts["missed"] += (date - last).days - 1
            if minutes >= 1:
                self.late[date].append(minutes)

    def waiting(self, category: str) -> int:
        return sum(a.state == "waiting" and a.category == category for a in self.model.state.applications.values())


class Reports(audit.Case):
    def report(self, *arguments, lang="en", data=None) -> str:
        page = self.place / "report.html"
        self.expect(0, "report", "--data", data or self.data, "--out", page, "--lang", lang,
                    "--csv", self.place / "numbers.csv", *arguments)
        return page.read_text(encoding="utf-8")

    def compare(self, words: list[str], count: Count) -> None:
        """Compares each figure of a page."""

        def follows(sentence: str, *expected) -> None:
            found = after(words, sentence, len(expected))
            self.assertEqual(found, [f"{e:,}" if isinstance(e, int) else e for e in expected], sentence)

        counts = count.counts
        enrolled = sum(map(len, count.waits.values()))
        free, referred = free_places(count.model.state), count.referred()
        self.assertEqual(count.before + counts["reported"], enrolled + referred + free + counts["returned"])
        self.assertIn("Not one place has disappeared from the ledger", words)
        follows("Places that kindergartens reported", counts["reported"])
        if count.before > 0:
            self.assertIn(f"And places that were there before: {count.before:,}.", words)
        follows("Children enrolled", enrolled)
        follows("Referrals given", referred)
        follows("Still free", free)
        follows("Taken back by kindergartens", counts["returned"])

        turns = words[words.index("Whose turn came?"):]
        for category, name in CATEGORIES.items():
            expected = counts["called", category], len(count.waits[category]), count.waiting(category)
            self.assertEqual(after(turns, name, 3), [f"{number:,}" for number in expected], category)
        if enrolled >= ENOUGH:
            waits = words[words.index("How long did children wait?"):]
            everybody = sum(count.waits.values(), [])
            self.assertEqual("< " + after(waits, "At least half of the enrolled children waited less than")[0], quantile(everybody, 5))
            for category, name in CATEGORIES.items():
                expected = [quantile(count.waits[category], tenths) for tenths in (5, 9)]
                self.assertEqual(after(waits, name, 2), expected, category)
        ended = counts["used"] + counts["unused"]
        if ended > 0:
            self.assertIn(f"Turns that ended: {ended:,}. Not used: {counts['unused']:,}.", words)
        self.compare_mornings(words, count)
        self.compare_numbers(count)

    def compare_numbers(self, count: Count) -> None:
        """Compares the spreadsheet, whose rows add up to the page's figures."""
        sums: dict[str, int] = collections.Counter()
        text = (self.place / "numbers.csv").read_text(encoding="utf-8-sig")
        for _, whose, what, number, _ in list(csv.reader(text.splitlines()))[1:]:
            sums[what] += int(number)
            sums[whose, what] += int(number)
        counts = count.counts
        enrolled = sum(map(len, count.waits.values()))
        self.assertEqual(sums["Places from before the period"], count.before)
        self.assertEqual(sums["Places that kindergartens reported"], counts["reported"])
        self.assertEqual((sums["Children enrolled"], sums["Enrolled"]), (enrolled, enrolled))
        self.assertEqual(sums["Still free"], free_places(count.model.state))
        self.assertEqual(sums["Referrals given"], count.referred())
        self.assertEqual(sums["Taken back by kindergartens"], counts["returned"])
        self.assertEqual(sums["A kindergarten was chosen"], counts["used"])
        self.assertEqual(sums["Nothing was chosen in time"], counts["unused"])
        self.assertEqual(sums["Late, in minutes"], sum(map(max, count.late.values())))
        for category, name in CATEGORIES.items():
            self.assertEqual(sums[name, "Waiting"], count.waiting(category))
            months = sums[name, "Half waited less than, in months"]
            self.assertEqual(less_than(months) if months else "–", quantile(count.waits[category], 5))

    def compare_mornings(self, words: list[str], count: Count) -> None:
        late = sum(map(len, count.late.values()))
        self.assertIn(f"In all: {count.counts['mornings']:,}. Late: {late:,}.", words)
        if count.counts["missed"] > 0:
            self.assertTrue(any(w.startswith(f"Days left out: {count.counts['missed']:,}.") for w in words))
        worst = sorted((max(minutes) for minutes in count.late.values()), reverse=True)[:8]
        delays = [w for w in words if re.fullmatch(r"([\d]+ h )?\d+ min", w)]
        self.assertEqual(delays, [f"{m // 60} h {m % 60} min" if m >= 60 else f"{m} min" for m in worst])

    def test_figures_are_those_of_a_count_over_the_model(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                entries = list(generate(seed, ENTRIES, actors=seed % 2 == 1))
                self.data = self.place / str(seed)
                self.import_text(0, audit.lines_of(*entries))
                self.compare(words_of(self.report()), Count(entries))
                first, last = ENTRIES // 3, ENTRIES * 2 // 3
                page = self.report("--from", first, "--to", last)
                self.compare(words_of(page), Count(entries[:last], first))

    def test_the_ratio_stands_beside_what_was_called(self):
        story = Told()
        story.policy(first_priority=2, general=3)
        for category, count in (("out_of_turn", 5), ("first_priority", 83), ("general", 130)):
            for _ in range(count):
                story.apply_for(category)
        story.vacancy(210)
        bulletin = story.evening("2026-11-16")
        story.morning("2026-11-17")
        story.grant(bulletin, *story.order()[:210])
        self.import_text(0, audit.lines_of(*story.entries))
        words = words_of(self.report())
        self.assertIn("Calls while both groups waited: 205.", words)  # not the five before them
        self.assertEqual(after(words, "By the ratio that was set", 2), ["40%", "60%"])
        self.assertEqual(after(words, "In fact", 2), ["40%", "60%"])

    def test_by_wishes_the_ratio_is_checked_over_the_contested_grants(self):
        story = Told()
        story.write("version", rules=7)
        story.policy(by_wishes=True)
        numbers = [story.apply_for(category) for category in ["first_priority"] * 3 + ["general"] * 9]
        for number in numbers:
            story.expect("ok", "wish", application=number, **wish_fields([2 if number == numbers[2] else 1]))
        story.vacancy(11)
        bulletin = story.evening("2026-11-16")
        story.morning("2026-11-17")
        story.grant(bulletin, numbers[0], *numbers[3:6], numbers[1], *numbers[6:])
        self.import_text(0, audit.lines_of(*story.entries))
        words = words_of(self.report())
        self.assertIn("Calls while both groups waited: 5.", words)
        self.assertEqual(after(words, "In fact", 2), ["40%", "60%"])

    def test_the_period_begins_with_the_first_entry_that_has_a_time(self):
        founders = audit.MEMBERSHIP | {"time": 0}
        self.import_text(0, audit.lines_of(founders, audit.TERRITORY, audit.application(3, 1)))
        self.assertIn("The period begins: 24 October 2026", words_of(self.report()))
        self.assertIn("period      2026-10-24 00:00 to", self.expect(0, "verify", "--data", self.data).out)

    def test_equal_ledgers_give_equal_bytes(self):
        self.import_text(0, audit.lines_of(*generate(2, 400)))
        copy = self.place / "copy"
        self.import_text(0, self.export(), copy)
        for lang in ("kk", "ru", "en"):
            self.assertEqual(self.report(lang=lang), self.report(lang=lang, data=copy))

    def test_a_page_is_whole_by_itself_and_names_no_family(self):
        name = 'A<b>&"'
        entries = [audit.MEMBERSHIP, audit.TERRITORY | {"name": name}, audit.application(3, 0xABCDEF)]
        self.import_text(0, audit.lines_of(*entries))
        for lang in ("kk", "ru", "en"):
            page = self.report(lang=lang)
            self.assertIn(f'<html lang="{lang}">', page)
            self.assertIn(html.escape(name), page)
            self.assertNotIn(name, page)
            body = page[page.index("</style>"):]
            self.assertNotRegex(page, r"https?:|src=|href=|url\(|@import")
            self.assertNotRegex(body, "[{}]|abcdef")

    def test_territories_with_the_same_name_can_be_distinguished(self):
        story = Told()
        for number in 7, 8, 1234:
            story.write("territory", territory=number, name="Ақсу", utc_offset_minutes=300)
        story.write("version", rules=5)
        content = {"district": {"kk": "Сайрам", "en": "Sairam"}, "region": "A &amp; B"}
        story.write("details", territory=7, kindergarten=0, content=json.dumps(content))
        story.write("details", territory=8, kindergarten=0, content=json.dumps({"district": "City", "region": "City"}))
        self.import_text(0, audit.lines_of(*story.entries))
        self.assertEqual([word for word in words_of(self.report()) if "Ақсу" in word],
                         ["Ақсу (№ 7, Sairam, A &amp; B)", "Ақсу (№ 8, City)", "Ақсу (№ 1234)"])

    def test_a_territory_is_named_in_the_language_of_the_page(self):
        story = Told()
        story.write("territory", territory=7, name="Екібастұз", utc_offset_minutes=300)
        story.write("version", rules=5)
        content = {"name": {"kk": "Екібастұз", "ru": "Экибастуз"}}
        story.write("details", territory=7, kindergarten=0, content=json.dumps(content))
        self.import_text(0, audit.lines_of(*story.entries))
        self.assertIn("Экибастуз (№ 7)", words_of(self.report(lang="ru")))
        self.assertIn("Екібастұз", (self.place / "numbers.csv").read_text(encoding="utf-8-sig"))
        self.assertIn("Екібастұз (№ 7)", words_of(self.report(lang="kk")))

    def test_the_spreadsheet_tells_territories_that_share_a_name_apart(self):
        story = Told()
        for number, name in (7, "Ақсу"), (8, "Ақсуат"), (1234, "Ақсу"):
            story.write("territory", territory=number, name=name, utc_offset_minutes=300)
        self.import_text(0, audit.lines_of(*story.entries))
        self.report()
        rows = csv.reader((self.place / "numbers.csv").read_text(encoding="utf-8-sig").splitlines())
        self.assertEqual({(whose, number) for _, whose, _, _, number in rows if "Ақсу" in whose},
                         {("Ақсу (№ 7)", "7"), ("Ақсуат", "8"), ("Ақсу (№ 1234)", "1234")})

    def test_findings_have_no_entry_index_and_no_author(self):
        self.import_text(0, (TESTS / "client/audit" / "town-with-misdeeds.jsonl").read_text())
        words = words_of(self.report())
        section = " ".join(words[words.index(FINDINGS):words.index("What became of the places?")])
        self.assertNotRegex(section, r"clerk|privilege|\b(52|72|73|80)\b")

    def numbers(self) -> collections.Counter:
        """Returns the last report's spreadsheet, keyed by the first three cells of each row."""
        rows = list(csv.reader((self.place / "numbers.csv").read_text(encoding="utf-8-sig").splitlines()))
        return collections.Counter({tuple(row[:3]): int(row[3]) for row in rows[1:]})

    def test_a_kind_of_finding_is_named_only_from_ten_cases(self):
        story = Told()
        story.write("territory", territory=2, name="Ақсу", utc_offset_minutes=300)
        story.at("2026-11-16", "12:00")
        first = story.apply_for()
        for _ in range(ENOUGH):
            story.apply_for("out_of_turn")
        story.expect("unknown_kindergarten", "vacancy", kindergarten=9, birth_year=2022, kind="ordinary", places=1)
        self.import_text(0, audit.lines_of(*story.entries))
        privilege, together = "A privilege without a paper", "All reasons together"
        for arguments, published in (((), {privilege: 10}), (("--territory", 1), {privilege: 10}), (("--territory", 2), {}),
                                     (("--from", first + 2), {together: 10}), (("--from", first + 3), {})):
            with self.subTest(arguments):
                words = words_of(self.report(*arguments))
                self.assertEqual({key[2]: n for key, n in self.numbers().items() if key[0] == FINDINGS}, published)
                self.assertEqual(privilege in words, privilege in published)
                self.assertEqual("at most 9" in words, together not in published)

    def test_the_reports_of_the_territories_add_up_to_the_whole(self):
        def additive(*arguments) -> collections.Counter:
            self.report(*arguments)
            questions = "What became", "Whose turn", "How many turns", "How many children"
            return +collections.Counter({key: n for key, n in self.numbers().items() if key[0].startswith(questions)})

        entries = list(generate(5, 600, transfers=True))
        self.import_text(0, audit.lines_of(*entries))
        territories = {entry["territory"] for entry in entries if entry["type"] == "territory" and entry["result"] == "ok"}
        parts = [additive("--territory", number) for number in territories]
        self.assertGreater(sum(map(bool, parts)), 1)
        self.assertEqual(sum(parts, collections.Counter()), additive())

    def test_the_report_of_a_territory_has_its_name_and_its_time(self):
        story = Told()
        story.write("territory", territory=2, name="Ақсу", utc_offset_minutes=360)
        story.at("2026-11-15", "12:30")
        story.apply_for()
        self.import_text(0, audit.lines_of(*story.entries))
        words = words_of(self.report("--territory", 2, "--to", "2026-11-15T13:10"))
        self.assertEqual([word for word in words if "Ақ" in word], ["Ақсу"])
        self.assertIn("Checked up to: 15 November 2026, 13:00", words)

    def test_a_question_without_enough_data_is_answered_with_the_reason(self):
        self.import_text(0, audit.lines_of(audit.MEMBERSHIP | {"time": 0}))
        words = words_of(self.report())
        self.assertEqual(after(words, "How were calls shared"), ["Calls while both groups waited: 0."])
        self.assertIn("at least 10 children", after(words, "How long did children wait?", 2)[1])
        self.assertNotRegex(" ".join(words), "too early|1970")

    def test_what_can_not_be_reported_is_refused(self):
        self.import_text(0, audit.lines_of(audit.MEMBERSHIP, audit.TERRITORY, audit.application(3, 1)))
        page = self.place / "report.html"
        for code, sentence, *arguments in (
            (2, "--lang must be kk, ru or en", "--out", page, "--lang", "de"),
            (4, "the period is empty", "--out", page, "--from", 3, "--to", 2),
            (2, "--territory must be a number", "--out", page, "--territory", 0),
            (4, "territory 9", "--out", page, "--territory", 9),
            (2, "--out", "--lang", "en"),
            (1, "cannot write", "--out", self.place / "none" / "report.html"),
        ):
            self.assertIn(sentence, self.expect(code, "report", "--data", self.data, *arguments).error)
        ledger = self.data / "ledger" / "data.mdb"
        name = audit.TERRITORY["name"].encode()
        ledger.write_bytes(ledger.read_bytes().replace(name, name[::-1]))
        outcome = self.expect(7, "report", "--data", self.data, "--out", page)
        self.assertIn("entry 2 is damaged", outcome.error)
        self.assertIn("no report was written", outcome.error)
        self.assertFalse(page.exists())


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
