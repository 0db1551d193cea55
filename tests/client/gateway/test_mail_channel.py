#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the notifier's e-mail channel against a mail server that refuses, hangs and closes connections."""
import pathlib
import signal
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

from mail_server import DAILY_LIMIT, FAULTS, HANG, WRONG_PASSWORD, Fault, MailServer  # noqa: E402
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
        refusals = [FAULTS[name] for name in ("greylisted", "mailbox_full", "policy", "taken_for_spam")]
        for number, fault in enumerate(refusals):
            server.faults[f"Family{number}@example.kz"] = fault
            family = town.subscribe("mail", f"Family{number}@example.kz")
            self.assertEqual(town.wait_for(lambda: town.outcome(family)), "trying", fault)
        server.repair()
        self.start()
        town.wait_for(lambda: len({to for _, to in server.envelopes}) == len(refusals))
        self.assertIn("550 5.1.1 <*>: Recipient address rejected: User unknown", town.log())
        self.assertNotRegex(town.log(), r"(?i)family\d|nobody")

    def wait_for_readiness(self, words: str) -> None:
        self.town.wait_for(lambda: words.encode() in self.town.get("/readyz?of=mail")[1])

    def test_a_refused_login_is_not_repeated_for_each_family(self) -> None:
        town, server = self.town, self.server
        server.fault = FAULTS["no_service"]
        for number in range(40):
            town.subscribe("mail", f"family{number}@example.kz")
        town.stop("messages")
        server.mechanisms, server.fault = "GSSAPI NTLM LOGIN", WRONG_PASSWORD
        (town.directory / "login").write_text("kezek@example.kz:secret")
        self.start("--mail-login", str(town.directory / "login"))
        self.wait_for_readiness("paused until a notification is accepted; the last one was refused: 535")
        server.repair()
        town.processes["messages"].send_signal(signal.SIGUSR1)
        town.wait_for(lambda: len(server.messages) == 40)
        self.assertLess(server.failures.count((WRONG_PASSWORD, "")), 5)
        self.wait_for_readiness("40 notifications")

    def test_the_providers_daily_limit_stops_all_attempts_across_a_restart(self) -> None:
        town, server = self.town, self.server
        server.fault = DAILY_LIMIT
        town.subscribe("mail", "first@example.kz")
        self.wait_for_readiness("provider's limit: 550 5.4.5")
        server.repair()
        self.start()
        late = town.subscribe("mail", "late@example.kz")
        self.assertEqual(town.wait_for(lambda: town.outcome(late)), "trying")
        town.wait_for(lambda: b'kezek_notifier_paused{channel="mail"} 1' in town.get("/metrics")[1])
        self.assertEqual(len(server.names), 1)
        town.processes["messages"].send_signal(signal.SIGUSR1)
        town.wait_for(lambda: len(server.messages) == 2)

    def test_a_turn_passes_the_messages_that_the_daily_limit_holds_back(self) -> None:
        town, server = self.town, self.server
        self.start("--mail-per-day", "2")
        town.subscribe("mail", "ana@example.kz")
        town.confirm(town.wait_for(lambda: server.messages)[0].get_content())
        self.start("--mail-per-day", "2")
        held = town.subscribe("mail", "held@example.kz")
        self.assertEqual(town.wait_for(lambda: town.outcome(held)), "trying")
        self.wait_for_readiness("(mail-per-day = 2) is used up, except")
        town.call_everybody()
        town.wait_for(lambda: len(server.messages) == 2)
        self.assertEqual(server.messages_to("held@example.kz"), [])
        town.post(f"/api/v1/applications/{held[0]}/withdraw", {}, held[1])
        town.wait_for(lambda: b"kezek_notifier_subscriptions 1" in town.get("/metrics")[1])

    def test_a_browser_that_opens_the_unsubscribe_address_is_asked_first(self) -> None:
        town, server = self.town, self.server
        family = town.subscribe("mail", "ana@example.kz")
        town.confirm(town.wait_for(lambda: server.messages)[0].get_content())
        town.call_everybody()
        url = town.wait_for(lambda: server.messages[1:])[0]["List-Unsubscribe"].strip("<>")
        path = url.removeprefix("https://kezek.example.kz")
        for opened, fragment in (path, f"#stop={path[-32:]}"), (f"{path[:-6]}%0d%0a", ""):
            status, headers, _ = town.ask("GET", opened, headers={"Accept-Language": "ru"})
            self.assertEqual((status, headers["Location"]), (302, f"/ru/n/{family[0]}{fragment}"))
        self.assertEqual(town.outcome(family), "told")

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
