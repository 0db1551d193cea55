# SPDX-License-Identifier: Apache-2.0
"""Plays Firefox's tests in WebKit, and adds what depends on the engine's cryptography and its access to files.

A missing program fails the test, because no other test covers this engine."""
import hashlib
import json
import shutil
import sys
import unittest

import test_audit_page_firefox
import test_firefox
import webkit
from test_firefox import IIN, LANGUAGE, say


class Portal(test_firefox.MainPath):
    browser_class = webkit.WebKit

    def test_a_family_checks_the_proof_of_its_position(self) -> None:
        with webkit.WebKit(self.town.directory / "family") as family:
            number = self.apply(family)
            self.town.set_clock("2026-11-24T11:00:00+05:00")
            self.town.wait_for(lambda: self.town.get(f"/api/v1/applications/{number}/proof")[1].get("proof"))
            family.open(f"{self.site}/{LANGUAGE}/n/{number}#more")
            family.press(say("button.check"))
            family.read(say("check.right"))
            family.press(say("check.save"))
            self.town.wait_for(lambda: any(file.read_bytes().startswith(b"kezek position")
                                           for file in family.profile.rglob(f"kezek-{number}.txt")))

    def test_a_clerk_signs_an_application_whose_slip_can_be_retyped(self) -> None:
        with webkit.WebKit(self.town.directory / "clerk") as clerk:
            clerk.open(f"{self.site}/{LANGUAGE}/staff")
            clerk.press(say("staff.as_clerk"))
            clerk.press(say("staff.to_desk"))
            clerk.submit("#find", IIN)
            clerk.press(say("desk.new"))
            clerk.press("2022", "#year label")
            clerk.press("", "#category label:has([value=first_priority])")
            clerk.type("#paper", "Справ\u00adка \u200bраи\u0306она")
            clerk.press("", "#seen")
            clerk.press(say("desk.write"))
            number = clerk.read(selector=".slip:has(.hex) .application")
            salt = clerk.read(selector=".slip .hex:last-child")
        text = f"Справка района · {say('category.first_priority')} · 2026-11-24"
        entry = json.loads(self.town.kezek("watch", "--from", number, "--to", number, who="gateway"))
        self.assertEqual(entry["evidence"], hashlib.sha256(bytes.fromhex(salt) + text.encode()).hexdigest()[:32])


class AuditPage(test_audit_page_firefox.AuditPage):
    browser_class = webkit.WebKit

    def test_a_ledger_is_compared_with_an_earlier_copy(self) -> None:
        self.browser.type("[type=file]", "\n".join(str(self.directory / name) for name in
                                                   ("december.ledger", "october.ledger")))
        self.browser.read("october.ledger", ".files")
        self.assertIn(say("audit_verdict.verified", date=""), self.verify("town.cluster"))
        self.browser.read("october.ledger", ".band")


if __name__ == "__main__":
    for program in webkit.PROGRAMS:
        if shutil.which(program) is None:
            sys.exit(f"{program} is not installed; run: ops/setup long")
    unittest.main()
