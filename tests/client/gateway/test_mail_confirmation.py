#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the notifier waits for a mail server that takes minutes to confirm an e-mail."""
import pathlib
import sys
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

from mail_server import FAULTS, MailServer  # noqa: E402
from notifying_town import NotifyingTown  # noqa: E402

SERVER_DELAY_S = 125  # This is more than libcurl's default timeout for a reply.


class SlowConfirmation(unittest.TestCase):
    def test_an_email_that_is_confirmed_late_is_sent_once(self):
        town, server = self.enterContext(NotifyingTown()), MailServer()
        town.start_notifier("--mail-server", server.url, "--mail-from", "kezek@example.kz")
        server.fault = FAULTS["hangs"]
        family = town.subscribe("mail", "ana@example.kz")
        town.wait_for(lambda: server.failures)
        time.sleep(SERVER_DELAY_S)
        server.repair()
        town.wait_for(lambda: town.outcome(family) == "told")
        self.assertEqual((len(server.names), len(server.messages)), (1, 1))


if __name__ == "__main__":
    unittest.main()
