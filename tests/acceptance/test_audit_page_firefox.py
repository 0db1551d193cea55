# SPDX-License-Identifier: Apache-2.0
"""Plays an auditor's main path through kezek-audit.html in Firefox, without a network."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import firefox
import webdriver
from test_firefox import ENTERED, ROOT, enter_namespace, say


class AuditPage(unittest.TestCase):
    browser_class: type[webdriver.Browser] = firefox.Firefox

    def setUp(self) -> None:
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="kz-audit-page-")))
        subprocess.run([sys.executable, ROOT / "tests/client/audit/page_files.py", os.environ["KEZEK_AUDIT"],
                        self.directory], check=True)
        self.browser = self.enterContext(self.browser_class(self.directory / "profile"))
        self.browser.open(pathlib.Path(os.environ["KEZEK_AUDIT_PAGE"]).as_uri())
        self.browser.press("РУС")

    def verify(self, *names: str) -> str:
        """Adds the files, and returns the verdict's heading."""
        for name in names:
            self.browser.type("[type=file]", str(self.directory / name))
            self.browser.read(name, ".files")
        self.browser.press(say("audit_page.verify"), "button.filled")
        return self.browser.read(selector=":is(.good, .turn, .bad) h1")

    def read_saved(self, name: str) -> list[bytes]:
        return [file.read_bytes() for file in self.browser.profile.rglob(name)]

    def test_an_auditor_rejects_bad_files_and_finds_the_abuse(self) -> None:
        browser = self.browser
        favourite = json.loads((self.directory / "story.json").read_text())[-1]
        (self.directory / "cut.ledger").write_bytes((self.directory / "town.ledger").read_bytes()[:-40])
        self.assertEqual(self.verify("cut.ledger", "town.cluster"), say("audit_problem.title"))
        self.assertEqual(self.verify("forged.ledger"), say("audit_verdict.failed"))
        browser.press(say("audit_section.files"), "summary")
        self.assertEqual(self.verify("town.ledger", "other.cluster"), say("audit_verdict.failed"))
        browser.press(say("audit_section.files"), "summary")
        self.assertEqual(self.verify("witnessed.cluster", "town.note", "linked.proof"),
                         say("audit_verdict.verified", date="29.10.2026"))

        browser.press(say("audit_findings.compare"), "summary")
        browser.read(say("category.out_of_turn"), "mark")
        browser.press(f"№ {favourite}", ".highlighted button")
        browser.read("30 → 1", "dialog")
        browser.press(say("audit_page.close"))
        browser.press(say("audit_section.statement"))
        browser.read("newspaper.example", ".statement")
        browser.press(say("audit_section.tables"))
        browser.press(say("audit_tables.journal"))
        expected = subprocess.run([os.environ["KEZEK_AUDIT"], "journal", "--data", "town.ledger", "--lang", "ru"],
                                  cwd=self.directory, capture_output=True, check=True).stdout
        webdriver.cluster.wait_for(lambda: expected in self.read_saved("kezek-journal.csv"), what="the saved table")


if __name__ == "__main__":
    if shutil.which(firefox.PROGRAM) is None:
        print(f"{firefox.PROGRAM} is not installed; run: ops/setup long")
        sys.exit(77)
    if ENTERED not in os.environ:
        enter_namespace()
    unittest.main()
