#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests `kezek territory import` and `kezek territory open` on a real node, with an invented classifier."""
import json
import os
import pathlib
import signal
import subprocess
import sys
import termios
import unicodedata
import unittest
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "cluster"))

import cluster  # noqa: E402
import fake_node as fake  # noqa: E402
from cli_case import Case  # noqa: E402

KEZEK = os.environ.get("KEZEK", "kezek")
FILE = pathlib.Path(__file__).with_name("classifier.csv")
CLASSIFIER = FILE.read_text(encoding="utf-8")
CITY, TOWN, VILLAGE, CAPITAL = 901010000, 903220100, 903230100, 950000000
UNOPENED = {"unopened": True}
REGION = {"kk": "Шалғын облысы", "ru": "Луговая область"}


class TerritoryImport(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(1)).start().wait_ready()

    def environment(self, who: str = "chief") -> dict[str, str]:
        return os.environ | {"XDG_CONFIG_HOME": str(self.nodes.directory / who),
                             "KEZEK_ENDPOINTS": self.nodes.endpoints}

    def kezek(self, *words: object, text: str = "", who: str = "chief", code: int = 0) -> subprocess.CompletedProcess:
        done = subprocess.run([KEZEK, *map(str, words)], env=self.environment(who), input=text, capture_output=True,
                              encoding="utf-8", errors="surrogateescape", timeout=cluster.PATIENCE_S)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def load(self, *options: str, text: str = CLASSIFIER) -> dict[str, int]:
        """Imports TEXT, and returns the counts of the summary that are not zero."""
        summary = json.loads(self.kezek("territory", "import", "-", "-o", "json", *options, text=text).stdout)
        return {key: count for key, count in summary.items() if count}

    def refused(self, code: int, *options: str, text: str = CLASSIFIER, who: str = "chief") -> str:
        before = self.territories()
        message = self.kezek("territory", "import", "-", *options, text=text, who=who, code=code).stderr
        self.assertIn("nothing was written", message)
        self.assertEqual(self.territories(), before)
        return message

    def territories(self) -> dict[int, dict[str, Any]]:
        return {row.pop("territory"): row for row in json.loads(self.kezek("territory", "list", "-o", "json").stdout)}

    def details(self, number: int) -> dict[str, Any]:
        return json.loads(self.kezek("details", "show", number).stdout)

    def set_details(self, number: int, **details: object) -> None:
        self.kezek("details", "set", number, "-", text=json.dumps(details, ensure_ascii=False))

    def create(self, number: int, name: str) -> None:
        self.kezek("territory", "set", number, "--name", name, "--utc-offset-minutes", 300)

    def apply(self, number: int) -> str:
        return self.kezek("apply", "--territory", number, "--birth-year", 2022, "--kind", "correctional",
                          "--category", "general", "--child", f"{number:032x}").stderr

    def test_localities_become_unopened_territories_with_clean_names(self) -> None:
        self.assertEqual(self.load(), {"rows": 19, "omitted_administrative_areas": 7, "omitted_outlying_places": 2,
                                       "territories": 10, "created": 10})
        found = {number: self.details(number) for number in self.territories()}
        self.assertEqual([(row["type"], *row["name"].values()) for row in found.values()], [
            ("settlement", "Мысты", "Медный"), ("city", "Тараз", "Тараз"), ("city", "Желді", "Ветровск"),
            ("village", "Айлы", "Лунное"), ("village", "Құмтас", "Құмтас"), ("station", "Разъезд 907", "Разъезд 907"),
            ("village", "А. Ясный", "имени А. Ясного"), ("village", "Шыршалы орманшар", "Еловый лесхоз"),
            ("village", "Жұлдызды", "Звёздное"), ("city", "Шалғын", "Луговград")])
        self.assertEqual(found[VILLAGE], {
            "name": {"kk": "Айлы", "ru": "Лунное"}, "type": "village", "kato": VILLAGE, "closed": UNOPENED,
            "okrug": {"kk": "Айлы ауылдық округі", "ru": "Лунный сельский округ"}, "region": REGION,
            "district": {"kk": "Ясный атындағы ауданы", "ru": "район имени Ясного"}})
        self.assertEqual(found[901000200]["district"], {"kk": "Тараз қаласы", "ru": "город Тараз"})
        self.assertEqual([found[city].keys() & {"okrug", "district", "region"} for city in (TOWN, CITY, CAPITAL)],
                         [{"district", "region"}, {"district", "region"}, {"region"}])
        self.assertEqual((found[CITY]["district"], found[CAPITAL]["region"]["ru"]),
                         (found[901000200]["district"], "город Луговград"))
        self.assertIn("Джамбул", found[CITY]["former_names"])
        self.assertEqual({number: row["city_districts"] for number, row in found.items() if "city_districts" in row}, {
            CITY: {"kk": "Жаңа ауданы", "ru": "Новый район"}, CAPITAL: {"kk": "Оңтүстік ауданы", "ru": "Южный район"}})
        self.create(1, "Айлы")
        self.assertEqual(self.territories()[VILLAGE], self.territories()[1])

    def test_a_second_import_writes_nothing_however_the_file_is_saved(self) -> None:
        self.load()
        rows = ["\ufeffКАТО", "", "TE,rus_name,kaz_name", *reversed(CLASSIFIER.splitlines()[1:]), ",,"]
        for separator in ",;\t":
            self.assertEqual(self.load(text="\r\n".join(rows).replace(",", separator))["unchanged"], 10)
        self.assertEqual(self.load(text=unicodedata.normalize("NFD", CLASSIFIER))["unchanged"], 10)
        last = json.loads(self.kezek("territory", "show", CITY, "-o", "json").stdout)["as_of"]
        lines = self.kezek("watch", "--from", 1, "--to", last).stdout.splitlines()
        types = [json.loads(line)["type"] for line in lines]
        self.assertEqual([name for name in types if name in ("territory", "policy", "details")],
                         ["territory", "details"] * 10)

    def fill(self, number: int, omitted: str) -> dict[str, Any]:
        """Gives a territory details of the largest size, without the key OMITTED."""
        details = self.details(number) | {"padding": ""}
        del details[omitted]
        details["padding"] = "x" * (3072 - len(json.dumps(details, ensure_ascii=False, separators=(",", ":")).encode()))
        return details

    def test_keys_for_the_search_never_make_details_too_large(self) -> None:
        self.load()
        full = self.fill(CAPITAL, "city_districts")
        self.set_details(CAPITAL, **full)
        self.assertEqual(self.load(text=CLASSIFIER + "960000000,г.Горный,Таулы қ.\n")["unchanged"], 10)
        self.assertEqual(self.details(CAPITAL), full)
        self.assertIn(960000000, self.territories())

        self.set_details(CITY, former_names=["Старый"])
        full = self.fill(CITY, "city_districts")
        self.set_details(CITY, **full)
        self.assertEqual(self.load()["unchanged"], 10)
        self.assertEqual(self.details(CITY), full)

        self.set_details(CAPITAL, phone="1")
        self.load()
        self.assertIn("city_districts", self.details(CAPITAL))

    def test_a_region_is_selected_by_code_or_name(self) -> None:
        for region in "90", "900000000", "ЛУГОВАЯ обл.", "шалгын облысы":
            self.assertEqual(self.load("--region", region, "--dry-run")["created"], 9)
        for region in "Шалғын", "Горная", "":
            self.assertRegex(self.refused(2, "--region", region), r"90 .*Луговая область\n +95 .*город Луговград")
        self.load("--region", "г. Луговград")
        self.assertEqual(list(self.territories()), [CAPITAL])

    def test_an_error_in_the_last_line_prevents_all_writes(self) -> None:
        for line, message in [("9.03E+08,с.Ай,Ай а.", "nine digits"), (f"{VILLAGE},с.Ай,Ай а.", "line 11 has the code"),
                              ("903230500,с.,Ай а.", "Russian name"), ("903230500,с.Ай,<b>", "Kazakh name"),
                              ("903230500,с.Ай,?ара а.", "lost letters"), ("903230500,с.Ай,Кун,Ай а.", "4 cells"),
                              ('903230500,"с.Ай,Ай а.', "quotation mark"), ("903250100,с.Ай,Ай а.", "okrug 903250000"),
                              ('903230500,"с.Ай,Ай а.\n903230600,"с.Кун",Күн а.', "quotation mark"),
                              (f"903230500,с.Ай,{'я' * 61}", "120 bytes")]:
            self.assertRegex(self.refused(2, text=CLASSIFIER + line), f"line 21: .*{message}")
        for encoding, line in ("utf-16", 1), ("cp1251", 2):
            text = CLASSIFIER.encode(encoding, "replace").decode(errors="surrogateescape")
            self.assertIn(f"line {line}: this is not UTF-8 text", self.refused(2, text=text))

    def test_a_new_edition_keeps_what_the_department_did(self) -> None:
        self.load()
        self.set_details(VILLAGE, phone="1", latitude=51.1, name={"kk": "Айлы", "ru": "Лунное", "en": "Aily"})
        self.kezek("territory", "open", VILLAGE)
        self.kezek("policy", "set", VILLAGE, "--protect-deadlines", "false")
        self.kezek("territory", "set", VILLAGE, "--utc-offset-minutes", 0)
        details, settings = self.details(VILLAGE), self.territories()[VILLAGE]
        edition = CLASSIFIER.replace("Айлы   а", "Күнді а.").replace("903230200,рзд.907,рзд.907\n", "")
        summary = self.load(text=edition)
        self.assertEqual((summary["updated"], summary["unchanged"], summary["vanished"]), (1, 8, 1))
        self.assertEqual(self.details(VILLAGE),
                         details | {"name": {"kk": "Күнді", "ru": "Лунное", "en": "Aily"}, "former_names": ["Айлы"]})
        self.assertEqual(self.territories()[VILLAGE], settings | {"name": "Күнді"})
        self.assertEqual(self.load(text=edition)["unchanged"], 9)

    def test_a_village_with_a_new_code_keeps_its_number(self) -> None:
        self.load()
        edition = CLASSIFIER.replace(str(VILLAGE), "903220200")
        self.assertIn(f"--link {VILLAGE}=903220200", self.refused(5, text=edition))
        self.load("--link", f"{VILLAGE}=903220200", text=edition)
        self.assertEqual(self.details(VILLAGE)["okrug"]["ru"], "Ветровская городская администрация")
        self.assertEqual(self.load(text=edition)["unchanged"], 10)

    def test_an_existing_town_gets_no_duplicate_and_stays_open(self) -> None:
        self.create(1, "город Джамбул")
        self.create(2, "Elsewhere")
        self.assertRegex(self.refused(5), f"(?s)--link 1={CITY}.*--link 2=none")
        self.set_details(1, phone="1")
        for code, link in (2, "1"), (2, "1=901000000"), (2, "1=none,1=none"), (4, "3=none"):
            self.refused(code, "--link", link)
        self.load("--link", f"1={CITY},2=none")
        self.assertEqual([self.details(1).get(key) for key in ("kato", "phone", "closed")], [CITY, "1", None])
        self.assertEqual(self.load()["unchanged"], 10)
        self.assertNotIn(CITY, self.territories())

    def test_a_link_that_contradicts_the_names_is_reported(self) -> None:
        self.create(1, "Тараз")
        self.create(2, "Джамбул")
        self.assertIn("belongs to Желді", self.refused(5, "--link", f"1={TOWN},2=none"))
        self.assertIn("cannot both", self.refused(5, "--link", f"1={CITY},2={CITY}"))
        self.assertIn("namesakes", self.kezek("territory", "import", FILE, "--link", "1=none,2=none").stderr)

    def test_a_dry_run_shows_the_address_of_a_linked_place(self) -> None:
        self.create(1, "Тараз")
        message = self.kezek("territory", "import", FILE, "--link", f"1={CITY}", "--dry-run").stderr
        self.assertRegex(message, f"territory 1 is the city Тараз, .*{REGION['ru']}\n")

    def test_a_new_town_without_details_is_linked_by_the_same_command(self) -> None:
        self.create(1, "Тараз")
        before = self.territories()[1]
        self.assertIn("contacts file", self.kezek("territory", "import", FILE, "--link", f"1={CITY}").stderr)
        self.assertEqual([self.details(1).get(key) for key in ("kato", "closed")], [CITY, None])
        self.assertEqual(self.territories()[1], before)

    def test_an_incomplete_territory_is_completed_unless_it_is_in_use(self) -> None:
        for number, name in (CITY, "Тараз"), (TOWN, "г. Ветровск"), (CAPITAL, "Шалғын"), (VILLAGE, "Басқа"):
            self.create(number, name)
        self.assertIn(f"taken by territory {VILLAGE}", self.refused(5))
        self.create(VILLAGE, "Айлы")
        self.kezek("policy", "set", VILLAGE, "--referral-days", 9, "--protect-deadlines", "false")
        self.apply(CITY)
        self.kezek("kindergarten", "set", 1, "--territory", TOWN, "--name", "№1", "--open", "true")
        self.set_details(CAPITAL, padding="x" * 3050)
        self.assertIn("3,072 bytes", self.refused(1))
        self.set_details(CAPITAL, phone="1")
        self.assertEqual(self.load()["skipped"], 2)
        for number in CITY, TOWN:
            self.kezek("details", "show", number, code=4)
        self.assertNotIn("closed", self.details(CAPITAL))
        self.assertEqual(self.details(VILLAGE)["closed"], UNOPENED)
        self.assertEqual([self.territories()[VILLAGE][key] for key in ("referral_days", "protect_deadlines")],
                         [9, False])

    def test_only_the_command_open_opens_a_territory(self) -> None:
        self.load()
        imported = self.details(CITY)
        self.set_details(CITY, hours="9")
        self.assertEqual(self.details(CITY), imported | {"hours": "9"})
        self.kezek("details", "remove", CITY)
        self.assertEqual(self.details(CITY), imported)
        self.assertIn("is unopened", self.apply(VILLAGE))
        self.assertRegex(self.kezek("territory", "open", CITY).stderr, "no open kindergarten.*\n.*no phone")
        self.assertIn("already open", self.kezek("territory", "open", CITY).stderr)
        self.assertNotIn("unopened", self.apply(CITY))
        self.set_details(TOWN, closed={"merged_into": CITY})
        self.assertIn(f"merged into territory {CITY}", self.kezek("territory", "open", TOWN, code=1).stderr)
        self.kezek("territory", "open", 7, code=4)

    def test_a_department_opens_its_territory_but_cannot_import(self) -> None:
        self.load("--region", "90")
        for number, (who, role, territory) in enumerate(
                [("chief", "administrator", 0), ("local", "administrator", CITY), ("clerk", "clerk", 0)], 1):
            key = self.kezek("key", "show", who=who).stdout.strip()
            self.kezek("actor", "set", number, "--role", role, "--territory", territory, "--key-hash", key)
        for who in "local", "clerk", "stranger":
            self.refused(6, who=who)
            self.kezek("territory", "open", TOWN, who=who, code=6)
            self.assertIn("not_allowed", self.kezek("details", "remove", TOWN, who=who, code=6).stdout)
        self.kezek("territory", "open", CITY, who="local")
        self.assertEqual(self.load()["created"], 1)

    def start_paused(self) -> tuple[subprocess.Popen, int, int]:
        """Starts an import that blocks after its first territory, because it shows progress on a stopped terminal."""
        controller, terminal = os.openpty()
        self.addCleanup(os.close, controller)
        self.addCleanup(os.close, terminal)
        termios.tcflow(terminal, termios.TCOOFF)
        process = subprocess.Popen([KEZEK, "territory", "import", FILE], env=self.environment(),
                                   stdout=subprocess.DEVNULL, stderr=terminal)
        self.addCleanup(process.kill)
        cluster.wait_for(self.territories, what="the first territory")
        return process, controller, terminal

    def test_a_slower_import_does_not_close_a_territory_that_was_opened_meanwhile(self) -> None:
        process, _, terminal = self.start_paused()
        self.load()
        self.kezek("territory", "open", VILLAGE)
        termios.tcflow(terminal, termios.TCOON)
        self.assertEqual(process.wait(cluster.PATIENCE_S), 0)
        self.assertNotIn("closed", self.details(VILLAGE))

    def test_a_signal_leaves_no_territory_open(self) -> None:
        process, controller, terminal = self.start_paused()
        process.terminate()
        termios.tcflow(terminal, termios.TCOON)
        self.assertEqual(process.wait(cluster.PATIENCE_S), -signal.SIGTERM)
        os.write(terminal, b"\0")
        self.assertIn(b"run the same command again", b"".join(iter(lambda: os.read(controller, 1), b"\0")))
        self.assertEqual([self.details(number)["closed"] for number in self.territories()], [UNOPENED])
        self.assertEqual(self.load()["created"], 9)


class FailingNode(Case):
    def test_details_are_not_resent_after_an_earlier_entry_has_failed(self) -> None:
        """They would mark the territory as complete, so the next import would not add that entry."""
        self.node.contents[fake.TERRITORIES] = fake.page(0)
        self.node.answers = [fake.result(fake.BUSY, retry_ms=600_000), fake.result(fake.BUSY)]
        self.kezek("territory", "import", str(FILE), code=3)
        self.assertEqual(len(self.node.records), 2)

    def test_a_territory_without_its_details_is_reported(self) -> None:
        self.node.contents[fake.TERRITORIES] = fake.page(0)
        self.node.answers = [fake.applied(1), fake.result(fake.BUSY, retry_ms=600_000)]
        done = self.kezek("territory", "import", str(FILE), code=3)
        self.assertIn("may be open to applications", done.stderr)


if __name__ == "__main__":
    unittest.main()
