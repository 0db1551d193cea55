#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A new setting cannot be forgotten in a list, and cannot reach a node that does not know it.

Usage: test_new_setting.py COMPILER

The tests add settings to a copy of the source, as CONTRIBUTING.md describes, and omit one step at a
time.
"""
from __future__ import annotations

import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
COMPILER = sys.argv.pop(1)
RECORD = "statemachine/record/record.h"
SCHEMA = "statemachine/record/schema.c"
COUNT = "statemachine/record/schema.h"
RULES = "statemachine/rules/supported_version.c"
POLICY_TABLE = r"kz_field policy\[\] = \{.*?\n(?=\};)"


class NewSetting(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.copy = pathlib.Path(directory.name)
        shutil.copytree(ROOT / "statemachine", self.copy / "statemachine")

    def append(self, name: str, pattern: str, addition: str) -> None:
        """Inserts ADDITION after the first match of PATTERN in the copy of a file."""
        text, count = re.subn(pattern, lambda match: match[0] + addition, (self.copy / name).read_text(), 1, re.DOTALL)
        self.assertEqual(count, 1, f"{name} has no {pattern}")
        (self.copy / name).write_text(text)

    def raise_number(self, name: str, prefix: str, step: int = 1) -> int:
        text = (self.copy / name).read_text()
        match = re.search(rf"{prefix} +(\d+)", text)
        assert match is not None, f"{name} has no {prefix}"
        number = int(match[1]) + step
        (self.copy / name).write_text(f"{text[:match.start(1)]}{number}{text[match.end(1):]}")
        return number

    def add_settings(self, without: str = "") -> None:
        version = self.raise_number(RECORD, "define KZ_RECORD_VERSION")
        rules = self.raise_number(RULES, "return")
        self.append(RECORD, r"struct kz_policy_fields \{.*?\n(?=\};)", "uint8_t trial;\nint32_t trial_days;\n")
        self.append(SCHEMA, POLICY_TABLE, f'SINCE({version}, "trial", SETTING, policy.trial, NULL),\n'
                    f'SINCE({version}, "trial_days", I32, policy.trial_days, NULL, .min = 1, .max = 365),\n')
        if without != "count":
            self.raise_number(COUNT, "define KZ_POLICY_VALUE_COUNT", 2)
        if without == "record version":
            self.raise_number(RECORD, "define KZ_RECORD_VERSION", -1)
        elif without != "rules":
            self.append(SCHEMA, r"uint8_t rules\[[^]]*\] = \{", f"[{version}] = {rules}, ")

    def compile(self, *arguments: str | pathlib.Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run([COMPILER, "-w", "-D_GNU_SOURCE", "-I.", f"-I{ROOT}", f"-I{ROOT}/client/include",
                               *arguments], cwd=self.copy, capture_output=True, text=True, check=False)

    def assert_stops(self, source: str | pathlib.Path, advice: str) -> None:
        result = self.compile("-fsyntax-only", source)
        self.assertNotEqual(result.returncode, 0, f"{source} compiles")
        self.assertIn(advice, result.stderr)

    def test_a_record_version_without_its_rules_does_not_compile(self) -> None:
        self.add_settings(without="rules")
        self.assert_stops(SCHEMA, "map the record version to unreleased rules")

    def test_a_field_of_an_unknown_record_version_does_not_compile(self) -> None:
        self.add_settings(without="record version")
        self.assert_stops(SCHEMA, "KZ_RECORD_VERSION")

    def test_a_setting_that_is_not_counted_does_not_compile(self) -> None:
        self.add_settings(without="count")
        self.assert_stops(SCHEMA, "raise KZ_POLICY_VALUE_COUNT")

    def test_each_list_that_is_not_derived_does_not_compile(self) -> None:
        self.add_settings()
        self.assert_stops(ROOT / "client/common/protocol/result_fields.c", "struct kezek_territory")
        self.assert_stops(ROOT / "client/lib/command_convert.c", "add the setting here and to struct kezek_command")
        self.assert_stops(ROOT / "client/replay/favour/facts.c", "make the setting a fact")

    def test_the_state_machine_needs_only_the_schema(self) -> None:
        self.add_settings()
        sources = [path for part in ("base", "record", "containers", "image", "rules")
                   for path in (self.copy / "statemachine" / part).glob("*.c")]
        result = self.compile(pathlib.Path(__file__).with_name("trial_settings.c").resolve(), *sources,
                              "-DSWITCH=trial", "-DNUMBER=trial_days", "-o", "trial")
        self.assertEqual(result.returncode, 0, result.stderr)
        subprocess.run([self.copy / "trial"], check=True)


class DataFiles(unittest.TestCase):
    def setUp(self) -> None:
        table = re.search(POLICY_TABLE, (ROOT / SCHEMA).read_text(), re.DOTALL)
        assert table is not None
        self.settings = re.findall(r'"(\w+)", [^"]*policy\.', table[0])[1:]
        self.assertIn("evening", self.settings)

    def test_the_http_api_describes_every_setting(self) -> None:
        schemas = json.loads((ROOT / "client/services/gateway/openapi.json").read_text())["components"]["schemas"]
        self.assertEqual(list(schemas["Settings"]["properties"]), self.settings, "see Settings in openapi.json")

    def test_the_journal_has_a_label_for_every_setting(self) -> None:
        for path in (ROOT / "client/common/i18n/auditors").glob("*.json"):
            labels = json.loads(path.read_text())["field"]
            self.assertEqual([name for name in self.settings if name not in labels], [], f"see `field` in {path}")

    def test_every_setting_is_described_as_an_option_and_in_the_rules(self) -> None:
        for path, form in (("client/cli/arguments/parameter_texts.c", '{{"{}",'), ("docs/reference/rules.md", "`{}`")):
            text = (ROOT / path).read_text()
            self.assertEqual([name for name in self.settings if form.format(name) not in text], [], f"see {path}")


if __name__ == "__main__":
    unittest.main()
