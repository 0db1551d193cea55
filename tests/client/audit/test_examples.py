# SPDX-License-Identifier: Apache-2.0
"""The examples that every implementation of the rules agrees on: test_examples.py KEZEK-AUDIT."""

import json
import pathlib
import re
import sys
import tempfile
import unittest

import audit

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules" / "examples"


class Examples(audit.Case):
    @classmethod
    def setUpClass(cls):
        cls.imported = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))

    def each(self):
        for ledger in sorted(EXAMPLES.rglob("ledger-*.jsonl")):
            with self.subTest(ledger=ledger.name):
                data = self.imported / f"{ledger.parent.name}-{ledger.stem}"
                if not data.exists():
                    self.expect(0, "import", "--from", ledger, "--data", data)
                yield ledger, data

    def test_positions_and_attendance_are_equal_at_every_index_given(self):
        compared = 0
        for ledger, data in self.each():
            patterns = [ledger.stem.replace("ledger", table) + "*.csv" for table in ("positions", "attendance")]
            for expected in sorted(file for pattern in patterns for file in ledger.parent.glob(pattern)):
                command = expected.name.split("-")[0]
                at = re.fullmatch(r"\w+-\d+-at-(\d+)\.csv", expected.name)
                arguments = ["--at", at[1]] if at else []
                found = self.expect(0, command, "--data", data, *arguments).out
                self.assertEqual(found.encode(), expected.read_bytes(), expected.name)
                compared += 1
        self.assertEqual(compared, 66)

    def test_an_export_imported_exports_the_same_bytes(self):
        for _, data in self.each():
            text = self.export(data)
            again = self.place / f"{data.name}-again"
            self.import_text(0, text, again)
            self.assertEqual(self.export(again), text)
            for at in (50, len(text.splitlines())):
                digests = [self.expect(0, "digest", "--data", d, "--at", at).out for d in (data, again)]
                self.assertRegex(digests[0], r"^[0-9a-f]{32}\n$")
                self.assertEqual(digests[0], digests[1])

    def test_an_export_has_the_fields_and_results_of_the_example(self) -> None:
        for ledger, data in self.each():
            given = ledger.read_text().splitlines()
            for line, exported in zip(map(json.loads, given), map(json.loads, self.export(data).splitlines()), strict=True):
                self.assertEqual({key: exported.get(key, 0) for key in line}, line)

    def test_every_view_accepts_the_examples_from_version_6_on(self) -> None:
        for ledger in sorted(EXAMPLES.glob("version-[6-9]/ledger-*.jsonl")):
            data = self.place / f"{ledger.parent.name}-{ledger.stem}"
            self.expect(0, "import", "--from", ledger, "--data", data)
            for words in ["journal"], ["table"], ["overview", "--area", "country"]:
                self.expect(0, *words, "--data", data)
            self.expect(0, "report", "--data", data, "--out", data.with_suffix(".html"), "--lang", "en")
            self.assertIn("Not one place has disappeared from the ledger", data.with_suffix(".html").read_text())
            found = json.loads(self.expect(0, "findings", "--data", data, "-o", "json").out)["entries"]
            self.assertEqual([one["index"] for one in found if one["kind"] == "renewed"],
                             [one["index"] for one in map(json.loads, ledger.read_text().splitlines())
                              if (one["type"], one.get("result")) == ("renew", "ok")])

    def test_verification_succeeds(self):
        for _, data in self.each():
            self.expect(0, "verify", "--data", data)


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv[1])
    unittest.main(argv=sys.argv[:1])
