# SPDX-License-Identifier: Apache-2.0
"""`kezek-audit tables`, its script for SQLite, and the manual's queries: test_tables.py KEZEK-AUDIT"""

import collections
import contextlib
import csv
import datetime
import json
import os
import pathlib
import re
import resource
import signal
import sqlite3
import subprocess
import sys
import unittest
from typing import Any

import audit
import signing
from desk_town import CHIEF, CLERK, DAY, HOUR, MONDAY, PAPER, POLICY, PORTAL, DeskTown
from test_checkpoints import CLUSTER, OTHER, membership, second
from test_signed_part import SIGNERS, STRANGERS, SignedTown

ROOT = pathlib.Path(__file__).resolve().parents[3]
EXAMPLES = ROOT / "tests/statemachine/rules/examples"
QUERIES = re.findall(r"```sql\n(.*?)```", (ROOT / "docs/using/sql.md").read_text(), re.DOTALL)
STANDING = ("state, territory, birth_year, kind, category, applied_at, owed, unused, kindergarten, destination, "
            "confirmed, last_day, until, wishes, twin, transfer")
NO_PAPER = "00" * 16


def load(folder: pathlib.Path, database: str = "ledger.db") -> subprocess.CompletedProcess[str]:
    return subprocess.run(["sqlite3", database], cwd=folder, input=(folder / "load.sql").read_text(), text=True,
                          capture_output=True, check=False)


def contents(folder: pathlib.Path) -> dict[str, bytes]:
    return {file.name: file.read_bytes() for file in folder.iterdir() if file.suffix != ".db"}


class Loading(audit.Case):
    def tables(self, data: pathlib.Path, *options: object, code: int = 0) -> pathlib.Path:
        """Writes the tables of DATA to a new folder, and loads them for select()."""
        folder = self.place / f"tables-{len(list(self.place.iterdir()))}"
        self.outcome = self.expect(code, "tables", "--data", data, "--out", folder, *options)
        done = load(folder)
        self.assertEqual((done.returncode, done.stdout, done.stderr), (0, "", ""))
        self.database = self.enterContext(contextlib.closing(sqlite3.connect(folder / "ledger.db")))
        return folder

    def select(self, query: str) -> list[tuple[Any, ...]]:
        return self.database.execute(query).fetchall()

    def compare_report(self) -> None:
        self.expect(0, "report", "--data", self.data, "--out", os.devnull, "--csv", self.place / "report.csv")
        counts: collections.Counter[str] = collections.Counter()
        for _, _, what, number, *_ in csv.reader((self.place / "report.csv").read_text().splitlines()):
            counts[what] += int(number) if number.isdigit() else 0
        places = self.select(QUERIES[1].replace("'2026-10-01'", "'0'").replace("'2026-11-01'", "'9'"))
        self.assertEqual(sum(row[2] for row in places), counts["Places that kindergartens reported"])
        self.assertEqual(sum(row[3] for row in places), counts["Taken back by kindergartens"])
        lost = collections.Counter(row[2] for row in self.select(QUERIES[8]))
        self.assertEqual(lost["called"], counts["Nothing was chosen in time"])
        self.assertEqual([(lost["transfer"],)], self.select("SELECT count(*) FROM history "
                                                            "WHERE type = 'morning' AND changed LIKE '%transfer%'"))


class ScriptedTown(DeskTown, Loading):
    def load_town(self) -> pathlib.Path:
        self.output("digest")
        return self.tables(self.data)

    def test_the_queries_give_the_answers_of_the_story(self) -> None:
        for number, district in (7, {"ru": "Есіл"}), (8, {"ru": "Алматинский", "kk": "Алматы"}):
            self.add(CHIEF, "details", territory=1, kindergarten=number, content=json.dumps({"district": district}))
        picky, idle, _, favourite = (self.apply(wish, actor=CHIEF, applied_at=MONDAY - days * DAY)
                                     for wish, days in ((8, 100), (7, 50), (7, 20), (7, 10)))
        silent, called = self.apply(birth_year=2023), self.apply(birth_year=2023)
        self.add(CHIEF, "attend", self.apply(), kindergarten=8, evidence=PAPER)
        privilege = self.add(CLERK, "reclassify", favourite, category="out_of_turn", evidence=NO_PAPER)
        refused = self.add(CLERK, "rest", 999, result="unknown_application")
        self.vacancy(8, 5, 2022)
        self.add(CHIEF, "retract", kindergarten=8, birth_year=2022, kind="ordinary", places=3)
        self.add(CHIEF, "retract", kindergarten=8, birth_year=2022, kind="ordinary", places=9, result="no_place")
        grant = self.call(favourite, idle)  # 27 October
        self.add(CHIEF, "enrol", favourite)
        self.call(silent, called, birth_year=2023)  # 28 October
        late = self.apply(8, 7, actor=CHIEF, birth_year=2023, applied_at=MONDAY - DAY)
        choice = self.add(PORTAL, "claim", called, kindergarten=7)
        self.clock("morning", 12 * DAY)  # 9 November
        slow = self.apply(birth_year=2022)
        self.time += 90_500
        quick = self.apply(birth_year=2022)
        claim = self.add(PORTAL, "claim", quick, kindergarten=8)
        self.time += 2 * DAY - 90_500
        self.add(CHIEF, "enrol", quick)
        last = self.call(picky, kindergarten=8)
        self.add(CHIEF, "enrol", picky)
        self.load_town()

        monday = "2026-10-26T09:00:00.000+05:00"
        answers = [
            [(1, "enrolled", 2), (1, "referred", 1), (1, "waiting", 4)],
            [(7, "Sun", 4, 0, 3), (8, "Moon", 5, 3, 0)],
            [("2026-10", 3), ("2026-11", 4)],
            [(privilege, monday, "reclassify", "ok", favourite, "category", "general", "out_of_turn", 0),
             (refused, monday, "rest", "unknown_application", 999, None, None, None, None)],
            [(picky, 8, "2026-11-12", 117), (favourite, 7, "2026-10-27", 11), (quick, 8, "2026-11-11", 2)],
            [("general", 2, 59, 117), ("out_of_turn", 1, 11, 11)],
            [(1, "Алматы", "general", 2, 59), (1, "Есіл", "out_of_turn", 1, 11)],
            [(claim, quick, 8, 13 * 86400 + 90.5)],  # The places opened on 27 October.
            [(idle, "2026-11-09", "referred", "resting", 7), (silent, "2026-11-09", "called", "waiting", None),
             (called, "2026-11-09", "referred", "resting", 7)],
            [(grant, "grant", idle, 7, "general", 3), (choice, "claim", called, 7, "general", 2),
             (claim, "claim", quick, 8, "general", 2), (grant - 1, "grant", favourite, 7, "out_of_turn", 1),
             (last, "grant", picky, 8, "general", 1)],
            [(grant, "grant", idle, 7, picky, None), (choice, "claim", called, 7, late, late),
             (claim, "claim", quick, 8, slow, None)],
        ]
        for query, answer in zip(QUERIES, answers, strict=True):
            with self.subTest(query):
                self.assertEqual(self.select(query), answer)
        [headline] = re.findall(r"```sql\n(.*?)```", (ROOT / "README.md").read_text(), re.DOTALL)
        self.assertEqual(self.select(headline), [(favourite, CLERK, 24)])
        self.assertCountEqual(self.select(f"SELECT rank, kindergarten FROM wish_history WHERE application = {late}"),
                              [(1, 8), (2, 7)])

    def test_places_that_disappear_are_taken_back(self) -> None:
        revoked, declined = self.apply(7), self.apply(7)
        self.call(revoked, declined)
        self.add(CHIEF, "revoke", revoked)
        self.add(CHIEF, "withdraw", revoked)
        self.vacancy(7, 4)
        self.kindergarten(7, "Sun", is_open=False)
        self.add(PORTAL, "decline", declined)
        self.load_town()
        self.assertEqual(self.select(QUERIES[1]), [(7, "Sun", 6, 6, 2)])
        self.compare_report()

    def test_every_change_of_a_setting_has_a_row(self) -> None:
        self.policy(transfers=True)
        partial = self.policy(general=4)
        refused = self.add(PORTAL, "policy", territory=1, **POLICY, result="not_allowed")
        renamed = self.add(CHIEF, "territory", territory=1, name="City", utc_offset_minutes=300)
        upgrade = self.add(0, "version", rules=9)
        off = self.policy(protect_deadlines=False)
        self.add(0, "version", rules=9)
        self.load_town()
        rows = self.select("SELECT entry, fields FROM entries WHERE fields IS NOT NULL")
        fields = {entry: json.loads(text) for entry, text in rows}
        settings = POLICY | {"general": 4, "transfers": True, "halted": False, "protect_deadlines": False}
        self.assertEqual(fields[partial], settings)
        self.assertEqual(fields[renamed], settings | {"name": "City", "utc_offset_minutes": 300})
        self.assertEqual(fields[refused], POLICY)
        [query] = re.findall(r"```sql\n(.*?)```", (ROOT / "docs/reference/tables.md").read_text(), re.DOTALL)
        self.assertEqual([(row[0], row[3]) for row in self.select(query)], [(3, 0), (upgrade, 1), (off, 0)])

    def test_an_entry_names_its_author_and_its_subject(self) -> None:
        self.lines[0] |= membership(SIGNERS) | {"time": 0}
        self.lines[1]["rules"] = 9
        head = self.add(CHIEF, "actor", number=20, role="kindergarten", territory=1, kindergarten=7, key_hash="20" * 32)
        child = self.apply(7)
        reclassify = self.add(CLERK, "reclassify", child, category="first_priority", evidence=PAPER)
        refused = self.add(PORTAL, "reclassify", child, category="out_of_turn", evidence=NO_PAPER, result="not_allowed")
        stranger = self.add(99, "withdraw", child, result="not_allowed")
        grant = self.call(child)
        decline = self.add(PORTAL, "decline", child)
        vacancy = self.add(20, "vacancy", kindergarten=7, birth_year=2022, kind="correctional", places=4)
        self.role(CLERK, "auditor")
        fingerprint = self.add(CHIEF, "territory", territory=0, name="pseudonym-keys-1:" + "ab" * 400,
                               utc_offset_minutes=0, result="invalid")
        self.lines.append(membership(STRANGERS, OTHER) | {"index": fingerprint + 1, "time": self.time})
        voided = self.add(0, "secret", child, secret_hash="00" * 32)
        self.load_town()

        columns = "author, actor, role, territory, application, kindergarten, birth_year, category, places, document"
        for entry, row in {
            1: ("cluster", *[None] * 9),
            3: ("import", None, None, 1, *[None] * 6),
            child: ("family", PORTAL, "portal", 1, child, None, 2021, "general", None, 0),
            reclassify: ("department", CLERK, "clerk", 1, child, None, 2021, "first_priority", None, 1),
            refused: ("family", PORTAL, "portal", 1, child, None, 2021, "out_of_turn", None, 0),
            stranger: ("other", 99, None, 1, child, None, 2021, "first_priority", None, None),
            grant: ("rules", None, None, 1, child, 7, 2021, "first_priority", None, None),
            decline: ("family", PORTAL, "portal", 1, child, 7, 2021, "first_priority", None, None),
            vacancy: ("kindergarten", 20, "kindergarten", 1, None, 7, 2022, None, 4, None),
            voided: ("restore", None, None, 1, child, None, 2021, "first_priority", None, None),
        }.items():
            self.assertEqual(self.select(f"SELECT {columns} FROM entries WHERE entry = {entry}"), [row], entry)
        self.assertEqual(self.select(f"SELECT fields ->> 'number' FROM entries WHERE entry = {head}"), [(20,)])
        self.assertEqual(self.select("SELECT entry FROM entries WHERE fields LIKE '%secret%'"), [])
        self.assertEqual(self.select(f"SELECT changed FROM changes WHERE entry IN ({child}, {voided})"),
                         [("new",), ("code",)])
        self.assertEqual(self.select("SELECT entry, result FROM entries WHERE type = 'fingerprint'"),
                         [(fingerprint, "ok")])
        self.assertEqual(self.select("SELECT restores FROM ledger"), [(1,)])
        self.assertEqual(self.select("SELECT fields ->> 'by_wishes' FROM territories"), [(1,)])
        self.assertEqual(self.select("SELECT role, kindergarten FROM actors WHERE actor IN (12, 20)"),
                         [("auditor", None), ("kindergarten", 7)])
        self.tables(self.data, "--to", fingerprint)
        self.assertEqual(self.select("SELECT restores FROM ledger"), [(0,)])

    def test_an_unsigned_entry_of_staff_is_attributed_to_nobody(self) -> None:
        key = signing.Key("P-256")
        self.lines = [audit.MEMBERSHIP | {"cluster": signing.CLUSTER}, audit.TERRITORY]
        self.time = audit.TERRITORY["time"]
        self.add(0, "actor", number=1, role="administrator", territory=0, kindergarten=0, key_hash=key.hash)
        self.lines += [key.sign_entry(audit.application(4, 4, actor=1)),
                       audit.application(5, 4, actor=1, result="duplicate")]
        self.load_town()
        self.assertEqual(self.select("SELECT author, actor, role, signed FROM entries WHERE entry > 3"),
                         [("department", 1, "administrator", 1), ("other", None, None, 0)])

    def test_any_name_is_loaded_as_it_was_entered(self) -> None:
        names = ["=1+1", '"№7", Ақбота;', "a\nb\r\nc\r", "'Tis", "''", "007", "7", "1E5", " 8 Марта ", "\\N", "-"]
        details = ['{"address": "\\"Абай\\", 1",\r\n "district": "=A1"}', "=not JSON", '"' * 3072]
        for number, name in enumerate(names, 100):
            self.kindergarten(number, name)
            self.add(CHIEF, "territory", territory=number, name=name, utc_offset_minutes=-210)
        for number, content in enumerate(details, 100):
            self.add(CHIEF, "details", territory=1, kindergarten=number, content=content)
        longest = self.add(CHIEF, "details", territory=1, kindergarten=7, content='\x01"' * 1792, result="invalid")
        self.apply(actor=CHIEF, territory=100)
        self.lines[-1]["child"] = "0" * 29 + "1e5"
        folder = self.load_town()

        for table, key in ("kindergartens", "kindergarten"), ("territories", "territory"):
            self.assertEqual(self.select(f"SELECT name FROM {table} WHERE {key} >= 100"),
                             [(name,) for name in names])
        self.assertEqual(self.select("SELECT details FROM kindergartens WHERE details IS NOT NULL"), [(details[0],)])
        [(fields,)] = self.select(f"SELECT fields FROM entries WHERE entry = {longest}")
        self.assertEqual(json.loads(fields), {"content": '\x01"' * 1792})
        self.assertEqual(self.select("SELECT child, applied_at FROM applications"),
                         [("0" * 29 + "1e5", "2026-10-26T00:30:00.000-03:30")])
        with (folder / "kindergartens.csv").open(newline="") as file:
            rows = list(csv.DictReader(file))
        self.assertEqual([rows[2]["name"], rows[3]["details"], rows[7]["name"]], ["'=1+1", "'=not JSON", "'007"])

    def test_a_time_of_the_tables_selects_its_entry(self) -> None:
        self.time += 120
        first = self.apply()
        self.time += 1
        self.apply()
        self.load_town()
        self.assertEqual(self.select("SELECT entry FROM entries WHERE time IS NULL"), [(1,), (2,)])
        [(time,)] = self.select(f"SELECT time FROM entries WHERE entry = {first}")
        self.tables(self.data, "--to", time)
        self.assertEqual(self.select("SELECT last_entry FROM ledger"), [(first,)])

    def test_a_new_offset_changes_no_application(self) -> None:
        self.time += 7
        child = self.apply()
        self.add(CHIEF, "territory", territory=1, name="Town", utc_offset_minutes=240)
        self.time += HOUR
        self.wish(PORTAL, child, 8, 7)
        self.load_town()
        applied = "2026-10-26T09:00:00.007+05:00"
        self.assertEqual(self.select("SELECT applied_at, time, wishes FROM history"),
                         [(applied, applied, "[]"), (applied, "2026-10-26T09:00:00.007+04:00", "[8,7]")])
        self.assertEqual(self.select("SELECT applied_at FROM applications"), [(applied,)])

    def test_the_script_can_be_repeated_and_changes_nothing_if_it_fails(self) -> None:
        self.apply(7)
        folder = self.load_town()
        self.database.execute("CREATE TABLE notes (text)")
        before = sorted(self.database.iterdump())
        self.assertEqual(load(folder).stderr, "")
        self.assertEqual(sorted(self.database.iterdump()), before)
        whole = (folder / "entries.csv").read_bytes()
        last_row = whole.rindex(b"\n", 0, -1) + 1
        for size in last_row, last_row + 40, None:
            (folder / "entries.csv").unlink()
            if size is not None:
                (folder / "entries.csv").write_bytes(whole[:size])
            done = load(folder)
            self.assertEqual(done.returncode, 1)
            self.assertIn("entries.csv is missing or incomplete. Run load.sql in the folder", done.stderr)
            self.assertEqual(sorted(self.database.iterdump()), before)

    def test_the_reference_names_every_column_and_type(self) -> None:
        self.load_town()
        text = (ROOT / "docs/reference/tables.md").read_text()
        columns = self.select("SELECT c.name FROM sqlite_schema t, pragma_table_info(t.name) c")
        types = re.findall(r'"(\w+)"', (ROOT / "statemachine/record/enums.c").read_text().split("};")[0])
        self.assertEqual([name for name in [*(name for name, in columns), *types] if f"`{name}`" not in text], [])


class Examples(Loading):
    """Compares the tables of generated ledgers with the other commands."""

    def rows(self, *words: object) -> list[dict[str, str]]:
        return list(csv.DictReader(self.expect(0, *words, "--data", self.data).out.lstrip("\ufeff").splitlines()))

    def test_the_last_example_of_each_version_agrees_with_the_other_commands(self) -> None:
        versions = sorted(EXAMPLES.glob("version-*"))
        self.assertGreaterEqual(len(versions), 8)
        for version in versions:
            with self.subTest(version.name):
                ledger, self.data = max(version.glob("ledger-*.jsonl")), self.place / version.name
                self.expect(0, "import", "--from", ledger, "--data", self.data)
                folder = self.tables(self.data)
                self.assertEqual(contents(self.tables(self.data)), contents(folder))
                lines = [json.loads(line) for line in self.export().splitlines()]
                self.assertEqual([(*row, time and round(1000 * datetime.datetime.fromisoformat(time).timestamp()))
                                  for *row, time in self.select("SELECT entry, type, result, time FROM entries")],
                                 [(line["index"], line["type"], line.get("result", "ok"), line["time"] or None)
                                  for line in lines])
                self.compare_applications(len(lines))
                self.compare_places()
                self.compare_report()
                self.compare_positions()

    def compare_applications(self, last: int) -> None:
        self.assertCountEqual(self.select(f"SELECT application, {STANDING} FROM history WHERE next_entry IS NULL"),
                              self.select(f"SELECT application, {STANDING} FROM applications"))
        self.assertCountEqual(self.select("SELECT application, ifnull(position, 0) FROM applications"),
                              [(int(row["application"]), int(row["position"])) for row in self.rows("positions")])
        columns = "application", "territory", "birth_year", "kind", "category", "state"
        for at in last // 2, last:
            found = self.select(f"SELECT {', '.join(columns)} FROM history "
                                f"WHERE entry <= {at} AND (next_entry IS NULL OR next_entry > {at})")
            self.assertCountEqual([tuple(map(str, row)) for row in found],
                                  [tuple(row[name] for name in columns) for row in self.rows("positions", "--at", at)])
        self.assertEqual(self.select(QUERIES[2])[-1][1],
                         sum(row["state"] == "waiting" for row in self.rows("positions")))

    def compare_places(self) -> None:
        totals = self.select("SELECT kindergarten, sum(free), sum(open) FROM (SELECT *, max(entry) FROM place_changes "
                             "GROUP BY kindergarten, birth_year, kind) GROUP BY 1 HAVING sum(free) > 0")
        overview = [(int(row["kindergarten"]), int(row["free"]), int(row["open"]))
                    for territory, in self.select("SELECT DISTINCT territory FROM kindergartens")
                    for row in self.rows("overview", "--territory", territory, "--by", "kindergarten")]
        self.assertCountEqual(totals, [row for row in overview if row[1] > 0])

    def compare_positions(self) -> None:
        found = self.select("SELECT application, position_before, max(entry) FROM history "
                            "WHERE state = 'referred' AND state_before <> state AND type <> 'renew' GROUP BY 1")
        positions = {application: str(position or "") for application, position, _ in found}
        for row in self.rows("table"):
            if row["How obtained"] not in ("", "recorded"):
                self.assertEqual(positions[int(row["Application"])], row["Position before that morning"])


class Verdicts(SignedTown, Loading):
    def assert_ledger(self, last: int, verdict: str, *others: object) -> None:
        self.assertEqual(self.select("SELECT * FROM ledger"), [(last, verdict, *(others or (0, 0, None, None)))])
        self.assertEqual(self.select("SELECT count(*), max(entry) FROM entries"), [(last, last)])

    def signed_end(self, lines: list[dict[str, Any]]) -> int:
        return max(line.get("at", 0) for line in lines)

    def test_the_tables_end_with_the_last_signed_entry(self) -> None:
        end = self.signed_end(self.lines)
        self.apply(7)
        copy = self.write(self.lines)
        for options in (), ("--to", end), ("--to", "2199-01-01"):
            self.tables(copy, *self.trusted, *options)
            self.assert_ledger(end, "verified")
        outcome = self.expect(2, "tables", "--data", copy, *self.trusted, "--to", end + 1, "--out", self.place / "out")
        self.assertIn(f"the signed entries end at {end}", outcome.error)
        self.assertEqual(list(self.place.glob("out*")), [])
        self.tables(copy)
        self.assert_ledger(end, "consistent")
        self.tables(copy, *self.trusted, "--to", self.children[1])
        self.assert_ledger(self.children[1], "verified")
        self.assertIn(f"up to entry {self.children[1]} (2026-10-26 09:00)", self.outcome.out)
        self.assertEqual(self.select("SELECT application FROM applications"), [(n,) for n in self.children[:2]])

    def test_former_keys_are_recorded(self) -> None:
        self.trusted[1].write_text(second.cluster_file(CLUSTER, SIGNERS[:1] + [second.Signer(4, b"4" * 32),
                                                                               second.Signer(5, b"5" * 32)],
                                                       [(signer, 1000) for signer in SIGNERS[1:]]))
        self.tables(self.genuine, *self.trusted, code=3)
        self.assert_ledger(self.signed_end(self.lines), "unconfirmed", 1, 0, None, None)

    def test_a_failed_ledger_gives_its_intact_part_and_fails(self) -> None:
        forged = self.write([line | {"evidence": "ee" * 16} if line["type"] == "reclassify" else line
                             for line in self.lines])
        verdict = json.loads(self.expect(7, "verify", "--data", forged, *self.trusted, "-o", "json").out)
        intact = self.signed_end(self.lines[:self.ends[0] + 1])
        failed = contents(self.tables(forged, *self.trusted, code=7))
        self.assertIn(f"but only up to entry {intact} (", self.outcome.out)
        self.assert_ledger(intact, "failed", 0, 0, "bad_checkpoint", verdict["flaw_index"])
        genuine = contents(self.tables(self.genuine, *self.trusted, "--to", intact))
        self.assertEqual([name for name in genuine if genuine[name] != failed[name]], ["ledger.csv"])

    def test_a_damaged_file_gives_no_tables(self) -> None:
        whole = self.genuine.read_bytes()
        for content in whole[:-1], whole[:-1] + bytes([whole[-1] ^ 1]):
            self.genuine.write_bytes(content)
            outcome = self.expect(7, "tables", "--data", self.genuine, *self.trusted, "--out", self.place / "out")
            self.assertIn("Download or copy it again", outcome.error)
            self.assertEqual(list(self.place.glob("out*")), [])

    def test_a_ledger_of_strangers_gives_no_tables(self) -> None:
        self.trusted[1].write_text(second.cluster_file(CLUSTER, STRANGERS))
        outcome = self.expect(7, "tables", "--data", self.genuine, *self.trusted, "--out", self.place / "out")
        self.assertIn("no tables were written", outcome.error)
        self.assertEqual(list(self.place.glob("out*")), [])

    def test_the_folder_is_new_and_private(self) -> None:
        out = self.place / "out"
        self.expect(0, "tables", "--data", self.genuine, "--out", f"{out}/")
        self.assertEqual(out.stat().st_mode & 0o777, 0o700)
        for name in out, self.genuine:
            self.assertIn("new folder", self.expect(2, "tables", "--data", self.genuine, "--out", name).error)
        for name, reason in (out / "a/b", f"{out}/a does not exist"), (self.genuine / "a", "Not a directory"):
            [line] = self.expect(2, "tables", "--data", self.genuine, "--out", name).error.splitlines()
            self.assertIn(reason, line)

    def test_a_full_disk_or_a_kill_leaves_no_folder(self) -> None:
        for _ in range(500):  # The largest file must overflow its buffer during the replay.
            self.apply()
        self.sign()
        copy, out = self.write(self.lines), self.place / "out"
        largest = max(map(len, contents(self.tables(copy)).values()))
        for size, handler, code in ((0, signal.SIG_IGN, 1), (largest - 1, signal.SIG_IGN, 1),
                                    (largest - 1, signal.SIG_DFL, -signal.SIGXFSZ)):
            def limit() -> None:
                signal.signal(signal.SIGXFSZ, handler)
                resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
                resource.setrlimit(resource.RLIMIT_FSIZE, (size, size))

            done = subprocess.run([audit.PROGRAM, "tables", "--data", copy, "--out", out], preexec_fn=limit,
                                  capture_output=True, text=True, check=False)
            self.assertEqual((done.returncode, done.stdout), (code, ""), done.stderr)
            self.assertFalse(out.exists())
            if code == 1:
                self.assertRegex(done.stderr, r"cannot write \w+\.csv: File too large")
                self.assertEqual(list(self.place.glob("out*")), [])
        self.expect(0, "tables", "--data", copy, "--out", out)


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
