#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the notifier against Debian's Postfix and Exim."""
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

import debian_mail_servers as debian  # noqa: E402
from notifying_town import NotifyingTown  # noqa: E402


class ServerTests:
    server_type: type[debian.DebianMailServer]
    sender_refusal: str
    relay_refusal: str

    def setUp(self):
        self.server = self.enterContext(self.server_type())
        self.town = self.enterContext(NotifyingTown())

    def start(self, sender: str = debian.SENDER) -> None:
        self.town.start_notifier("--mail-server", self.server.url, "--mail-from", sender)

    def first_outcome(self, address: str) -> str:
        family = self.town.subscribe("mail", address)
        return self.town.wait_for(lambda: self.town.outcome(family))

    def test_emails_of_a_refused_sender_are_all_delivered_at_once_after_the_repair(self):
        self.start("stranger@example.kz")
        self.assertEqual(self.first_outcome("family1@example.kz"), "trying")
        self.town.wait_for(lambda: self.sender_refusal in self.town.log())
        for number in range(2, 151):
            self.town.subscribe("mail", f"family{number}@example.kz")
        self.start()
        self.town.wait_for(lambda: self.server.delivered_count() == 150)
        self.assertNotIn("no immediate delivery", self.server.log())

    def test_an_unknown_recipient_is_given_up_but_a_denied_relay_is_not(self):
        self.start()
        self.assertEqual(self.first_outcome("family1@example.kz"), "told")
        self.assertEqual(self.first_outcome("nobody@example.kz"), "failed")
        self.assertEqual(self.first_outcome("family2@elsewhere.example"), "trying")
        self.town.wait_for(lambda: self.relay_refusal in self.town.log())
        self.assertNotRegex(self.town.log(), r"family\d|nobody")


class Postfix(ServerTests, unittest.TestCase):
    server_type = debian.Postfix
    sender_refusal = "Sender address rejected"
    relay_refusal = "Relay access denied"


class Exim(ServerTests, unittest.TestCase):
    server_type = debian.Exim
    sender_refusal = "Sender verify failed"
    relay_refusal = "relay not permitted"


if __name__ == "__main__":
    debian.enter(debian.Postfix, debian.Exim)
    unittest.main()
