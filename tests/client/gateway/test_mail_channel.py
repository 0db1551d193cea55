#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the notifier's e-mail channel against a mail server that refuses, hangs and closes connections."""
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

from mail_server import FAULTS, HANG, Fault, MailServer  # noqa: E402
from notifying_town import NotifyingTown  # noqa: E402


class MailChannel(unittest.TestCase):
    def setUp(self):
        self.town = self.enterContext(NotifyingTown())
        self.server = MailServer()
        self.addCleanup(self.server.repair)
        self.start()

    def start(self, *options: str, **more: str) -> None:
        self.town.start_notifier("--mail-server", self.server.url, "--mail-from", "kezek@example.kz", *options, **more)

    def test_only_an_unknown_recipient_is_given_up(self):
        town, server = self.town, self.server
        server.fault = Fault("QUIT", HANG)
        server.unknown.add("Nobody@example.kz")
        unknown = town.subscribe("mail", "Nobody@example.kz")
        town.wait_for(lambda: town.outcome(unknown) == "failed")
        refusals = [fault for fault in FAULTS.values() if fault.reply != HANG]
        for number, fault in enumerate(refusals):
            # Before RCPT, the server does not know the recipient.
            server.fault = fault if fault.stage in ("GREETING", "EHLO", "MAIL") else None
            server.faults[f"Family{number}@example.kz"] = fault
            family = town.subscribe("mail", f"Family{number}@example.kz")
            self.assertEqual(town.wait_for(lambda: town.outcome(family)), "trying", fault)
        server.repair()
        self.start()
        town.wait_for(lambda: len({to for _, to in server.envelopes}) == len(refusals))
        self.assertIn("550 5.1.1 User unknown", town.log())
        self.assertNotRegex(town.log(), r"(?i)family\d|nobody")

    def test_hanging_recipients_delay_neither_other_families_nor_a_shutdown(self):
        town, server = self.town, self.server
        for number in range(10):
            server.faults[f"slow{number}@example.kz"] = FAULTS["hangs" if number % 2 else "hangs_at_recipient"]
            town.subscribe("mail", f"slow{number}@example.kz")
        family = town.subscribe("mail", "ana@example.kz")
        town.wait_for(lambda: town.outcome(family) == "told" and len(server.failures) == 10)
        self.assertEqual(town.terminate_notifier(), 0)
        server.faults.clear()
        self.start()
        town.wait_for(lambda: len(server.messages) == 11)

    def test_a_connection_carries_at_most_ten_emails(self):
        town, server = self.town, self.server
        server.fault = FAULTS["too_many_connections"]
        for number in range(100):
            town.subscribe("mail", f"family{number}@example.kz")
        town.stop("messages")
        server.repair()
        self.start()
        town.wait_for(lambda: len(server.messages) + len(server.kept_back) == 100)
        self.assertEqual(server.kept_back, [])

    def test_the_greeting_has_a_full_name(self):
        for url, options, name in (("https://kezek.example.kz:8443/a", [], "kezek.example.kz"),
                                   ("http://127.0.0.1:8080", [], "[127.0.0.1]"),
                                   ("http://[::1]", [], "[IPv6:::1]"),
                                   ("http://localhost", [], "example.kz"),
                                   ("https://kezek.example.kz", ["--mail-helo", "out.example.kz"], "out.example.kz")):
            self.start(*options, url=url)
            family = self.town.subscribe("mail", f"family{self.town.family_count}@example.kz")
            self.assertEqual(self.town.wait_for(lambda: self.town.outcome(family)), "told")
            self.assertEqual(self.server.names[-1], name)


if __name__ == "__main__":
    unittest.main()
