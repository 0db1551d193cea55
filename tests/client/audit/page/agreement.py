# SPDX-License-Identifier: Apache-2.0
"""The page agrees with kezek-audit on every copy and proof that another test verifies.

    agreement.py BUILD BROWSER SCRIPT [ARGUMENTS...]

This runs SCRIPT. Whenever that runs `verify`, `findings` or `check` of BUILD, the page gets the same files, and must
print the same bytes and return the same exit code. A new forgery in SCRIPT is therefore tried in the page too.
"""

import hashlib
import itertools
import json
import os
import pathlib
import re
import runpy
import shutil
import subprocess
import sys
import tempfile
import unittest

import driver

RUN = subprocess.run
FILE_NAMES = {"--cluster-file": "cluster", "--witnessed": "note", "--checkpoint": "proof", "check": "proof"}
ONLY_IN_A_DIRECTORY = re.compile(r"/(identity|vote)\b|table of memberships")


class Comparison(unittest.TestCase):
    maxDiff = 2000

    def __init__(self, program, page):
        super().__init__()
        self.program, self.page = program, page
        self.seen = set()
        self.codes = []
        self.languages = itertools.cycle(("ru", "kk", "en"))

    def observe(self, words, *arguments, **options):
        """Replaces subprocess.run()."""
        done = RUN(words, *arguments, **options)
        if (isinstance(words, (list, tuple)) and len(words) > 2 and words[1] in ("verify", "findings", "check")
                and pathlib.Path(words[0]).resolve() == self.program
                and done.returncode != 2 and "--help" not in words and "--all-signatures" not in words):
            with tempfile.TemporaryDirectory(prefix="kz-agreement-") as place:
                self.place = pathlib.Path(place)
                given = list(map(str, words[1:]))
                configured = (options.get("env") or os.environ).get("KEZEK_CLUSTER_FILE")
                if configured and "--cluster-file" not in given:
                    given += ["--cluster-file", str(configured)]
                self.compare(given, pathlib.Path(options.get("cwd") or ".").resolve(), done)
        return done

    def native(self, *words):
        done = RUN([self.program, *map(str, words)], cwd=self.place, capture_output=True)
        return done.returncode, done.stdout.decode(errors="replace")

    def assert_same(self, page_words, native_words=None):
        """Returns the exit code and the output."""
        outcome = self.page.run(*page_words)
        code, out = self.native(*(native_words or page_words))
        self.assertEqual(outcome.code, code, f"{page_words}: {outcome.error}")
        if outcome.out != out:
            self.assertEqual(*next(pair for pair in itertools.zip_longest(outcome.out.split("\n"), out.split("\n"))
                                   if pair[0] != pair[1]), page_words)
        return code, out

    def compare(self, words, directory, done):
        paths = {option: directory / value for option, value in zip(words, words[1:])}
        names = {option: name for option, name in FILE_NAMES.items() if option in paths}
        if not all(paths[option].is_file() for option in names):
            return
        if "--checkpoint" in names and paths["--checkpoint"].read_bytes().startswith(b"KEZEKLGR"):
            names["--checkpoint"] = "earlier"
        for option, name in names.items():
            shutil.copy(paths[option], self.place / name)
        if "--data" in paths and paths["--data"].is_file():
            shutil.copy(paths["--data"], self.place / "ledger")
        elif "--data" in paths and self.native("pack", "--data", paths["--data"], "--out", "ledger")[0] != 0:
            self.assertNotEqual(done.returncode, 0, "a good copy could not be packed")
            return

        files = {path.name: path for path in self.place.iterdir()}
        key = frozenset((name, hashlib.sha256(path.read_bytes()).digest()) for name, path in files.items())
        if key in self.seen:
            return
        self.seen.add(key)
        self.page.open(**files)
        language = "--lang", next(self.languages)
        if words[0] == "check":
            code, _ = self.assert_same(["check", "proof", "--cluster-file", "cluster", *language])
        else:
            code = self.compare_ledger(["--data", "ledger", *itertools.chain(*names.items())], language)
        # The page has no option that could select an unknown territory or an empty period.
        if done.returncode != 4 and not ONLY_IN_A_DIRECTORY.search(str(done.stderr)):
            self.assertEqual(code, done.returncode, words)
        self.codes.append(code)

    def compare_ledger(self, options, language):
        renamed = {"--checkpoint": "--earlier"} if "earlier" in options else {}
        review = self.page.run("review", *(renamed.get(word, word) for word in options))
        self.assertIsNone(review.reason, review.error)
        summary = json.loads(review.out)
        good = "verified" if "cluster" in options else "consistent"
        self.assertIn(summary.get("level"), {0: [good], 3: ["unconfirmed"]}.get(review.code, ["failed", None]))
        if "problem" in summary:
            return review.code
        self.assert_same(["statement", *language], ["verify", *options, *language])
        if "--checkpoint" in options:
            return review.code
        for format_ in "csv", "json":
            words = ["findings", "-o", format_, *language]
            _, findings = self.assert_same(words, words + options)
        if review.code in (0, 3):
            for territory in summary["territories"][-2:]:
                words = ["findings", "-o", "json", "--territory", territory["territory"]]
                self.assert_same(words, words + options)
            self.assertIn(summary["root"], self.native("root", "--data", "ledger", "--at", summary["last"])[1])
            for command in "journal", "table":
                self.assert_same([command, "--data", "ledger", *language])
            self.compare_tables(options)
            if summary["root"] not in self.seen:
                self.seen.add(summary["root"])
                self.compare_views(json.loads(findings)["favours"], language)
        return review.code

    def compare_tables(self, options):
        outcome = self.page.run("tables")
        self.assertEqual(outcome.code, self.native("tables", *options, "--out", "tables")[0], outcome.error)
        self.assertEqual(outcome.files, {file.name: hashlib.sha256(file.read_bytes()).hexdigest()
                                         for file in (self.place / "tables").iterdir()})

    def compare_views(self, favours, language):
        for favour in favours[:2]:
            child = favour["gained"][0]
            for view in ("--by", "day"), ("-o", "json-all"):
                words = ["explain", child["application"], "--data", "ledger", *view, *language]
                self.assert_same(words)
            queue = ["--data", "ledger", "--territory", favour["territory"], "--birth-year", child["birth_year"],
                     "--kind", child["kind"]]
            moments = min(favour["entries"][0]["index"], child["index"]) - 1, child["index"]
            views = json.loads(self.page.run("queue", *queue, "--at", moments[0], "--then", moments[1]).out)
            for index, view in zip(moments, views, strict=True):
                lines = self.native("positions", *queue, "--at", index)[1].splitlines()[1:]
                live = [line.split(",", 3)[3] for line in lines if not line.endswith(("enrolled", "withdrawn"))]
                self.assertCountEqual(map("{position},{application},{category},{state}".format_map, view["rows"]), live)


def main():
    build, browser, *sys.argv = sys.argv[1:]
    build = pathlib.Path(build).resolve()
    sys.path[0] = str(pathlib.Path(sys.argv[0]).resolve().parent)
    with driver.BROWSERS[browser](build) as page:
        comparison = Comparison(build / "bin/kezek-audit", page)
        subprocess.run = comparison.observe
        try:
            runpy.run_path(sys.argv[0], run_name="__main__")
        except SystemExit as end:
            if end.code:
                raise
    if not comparison.codes:
        sys.exit(f"{sys.argv[0]} verified nothing, so the page was not compared")
    accepted = comparison.codes.count(0)
    print(f"The page agreed on {accepted} accepted and {len(comparison.codes) - accepted} rejected inputs.")


if __name__ == "__main__":
    main()
