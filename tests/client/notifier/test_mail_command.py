# SPDX-License-Identifier: Apache-2.0
"""Tests `kezek-gateway mail`, and so the notifier's SMTP dialogue, in the way that kezek-setup calls it."""
import os
import pathlib
import subprocess
import sys
import time
import unittest
from unittest import mock

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "client/gateway/notify"), str(TESTS / "ops/setup")]
os.environ["PATH"] = f"{os.path.dirname(os.environ['KEZEK_GATEWAY'])}:{os.environ['PATH']}"

import sandbox  # noqa: E402
from kezek_setup.base import paths  # noqa: E402
from kezek_setup.base.system import Failure  # noqa: E402
from kezek_setup.parts import alerts, mail  # noqa: E402
from mail_server import DAILY_LIMIT, FAULTS, HANG, WRONG_PASSWORD, Fault, MailServer  # noqa: E402

TO = "ana@example.kz"
PASSWORD = "құпия: 100%"


class MailCommand(sandbox.Sandbox):
    def setUp(self) -> None:
        super().setUp()
        self.server = MailServer()
        self.server.mechanisms = "PLAIN"
        self.addCleanup(self.server.repair)
        self.client = mail.MailServer(self.server.url, "kezek@example.kz", f"kezek:{PASSWORD}")

    def test_the_login_uses_a_mechanism_that_works_with_a_password(self) -> None:
        run = self.patch(subprocess, "run", mock.Mock(wraps=subprocess.run))
        for self.server.mechanisms, chosen in (("GSSAPI NTLM LOGIN", "LOGIN"), ("LOGIN XOAUTH2", "LOGIN"),
                                               ("EXTERNAL DIGEST-MD5 OAUTHBEARER PLAIN", "PLAIN")):
            for user in "kezek@example.kz", "OFFICE\\kezek":
                client = mail.MailServer(self.server.url, "kezek@example.kz", f"{user}:{PASSWORD}")
                client.send(TO, "Subject", "Text")
                self.assertEqual(self.server.logins.pop(), [chosen, user, PASSWORD])
        self.assertNotIn(PASSWORD, str(run.call_args_list))
        self.server.mechanisms = "GSSAPI CRAM-MD5"
        client.send(TO, "Subject", "Text")
        self.assertEqual((self.server.logins[0][0], len(self.server.messages)), ("CRAM-MD5", 7))
        self.server.mechanisms = "GSSAPI XOAUTH2"
        self.assertRaisesRegex(Failure, "no login with a password", client.probe)

    def test_a_long_text_arrives_although_the_server_ignores_quit(self) -> None:
        self.server.fault = Fault("QUIT", HANG)
        text = "".join(f".{'ә' * (length % 90)}\n" for length in range(1000))
        self.client.send(TO, "--Кезек", text)
        message, = self.server.messages_to(TO)
        self.assertEqual((message["Subject"], message.get_content()), ("--Кезек", text.replace("\n", "\r\n")))

    def test_a_probe_sends_nothing_and_names_what_was_refused(self) -> None:
        self.client.probe("root@localhost")
        self.assertEqual((len(self.server.logins), self.server.messages), (1, []))
        for self.server.fault, words in ((WRONG_PASSWORD, "refuses the login: 535"),
                                         (FAULTS["closes_at_once"], "^cannot use the mail server"),
                                         (FAULTS["sender_unknown"], "from kezek@example.kz: 550"),
                                         (FAULTS["relay_denied"], "outside recipients, such as families: 550")):
            self.assertRaisesRegex(Failure, words, self.client.probe)
        self.assertRaisesRegex(Failure, "--to must be", self.client.probe, f"{TO}>\r\nDATA")
        self.server.fault = FAULTS["never_greets"]
        self.patch(mail, "TIMEOUT_S", 0.1)
        self.assertRaisesRegex(Failure, "did not answer", self.client.probe)

    def test_only_an_unknown_mailbox_is_final(self) -> None:
        final = [Fault("END", "550 invalid mailbox {to}: user not found"), Fault("RCPT", "550 5.7.1 No such user!")]
        for self.server.fault in *final, *(fault for fault in FAULTS.values() if fault.reply != HANG):
            result = self.client.run_client([f"--to={TO}", "--subject=Subject"], "Text")
            self.assertEqual(result.returncode, os.EX_DATAERR if self.server.fault in final else 1, result.stderr)

    def test_a_used_up_daily_limit_is_left_alone_for_a_day(self) -> None:
        self.server.fault = DAILY_LIMIT
        self.assertRaisesRegex(Failure, "5.4.5", self.client.send, TO, "Subject", "Text")
        clock = self.patch(time, "time", mock.Mock(return_value=time.time() + 24 * 3600))
        self.assertRaisesRegex(Failure, "extend the block", self.client.probe)
        self.assertEqual(len(self.server.logins), 1)
        clock.return_value += 3601
        self.client.probe()

    def test_alerts_repeat_a_refused_login_only_each_hour(self) -> None:
        self.server.fault = WRONG_PASSWORD
        clock = self.patch(time, "time", mock.Mock())
        for clock.return_value in range(0, 7200, 600):
            self.assertRaisesRegex(Failure, "535", self.client.send, TO, "Subject", "Text")
        self.assertEqual(len(self.server.names), 2)
        self.server.repair()
        mail.MailServer(self.server.url, "kezek@example.kz", "kezek:new").send(TO, "Subject", "Text")
        self.client.probe()
        self.client.send(TO, "Subject", "Text")

    def test_an_alert_greets_with_the_notifiers_name(self) -> None:
        for lines, name in (("portal = https://a.example.kz:8443/", "a.example.kz"),
                            ("portal = http://[::1]", "[IPv6:::1]"), ("portal = http://localhost", "example.kz"),
                            ("portal = https://a.example.kz\nmail-helo = out.example.kz", "out.example.kz")):
            self.create(paths.NOTIFIER_CONFIG, f"mail-server = {self.server.url}\nmail-from = k@example.kz\n{lines}\n")
            alerts.Route(TO, mail.MailServer.of_notifier()).remember()
            alerts.Route.remembered().send("Subject", "Text")
            self.assertEqual(self.server.names[-1], name)


if __name__ == "__main__":
    unittest.main()
