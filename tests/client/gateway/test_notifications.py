#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests which notifications a real notifier sends: bad news, after downtime, at night, and before an erasure."""
import pathlib
import sys
import unittest

import portal

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

from mail_server import FAULTS  # noqa: E402
from mailing_town import MailingTown  # noqa: E402


class Notifications(unittest.TestCase):
    def setUp(self):
        self.town = self.enterContext(MailingTown())

    def pass_night(self):
        self.town.go_to("2026-11-24", 18)
        self.town.go_to("2026-11-25", 7)

    def test_each_way_to_lose_a_place_is_notified(self):
        town = self.town
        town.write("policy", "set", 1, "--by-wishes", "true")
        revoked, declined, withdrawn, lapsed = families = [town.join(1) for _ in range(4)]
        town.offer(5)
        self.pass_night()
        late = town.join()
        town.act(late, "wish", kindergartens=[1])
        for family in *families, late:
            self.assertIn("«Айгөлек»", town.read(family, "place").splitlines()[0])

        town.write("policy", "set", 1, "--halted", "true")
        for action, family in ("revoke", revoked), ("revoke", late), ("decline", declined), ("withdraw", withdrawn):
            town.write(action, family[0])
        town.write("extend", lapsed[0], "--last-day", "2026-12-04")
        self.assertIn("among the first to be offered", town.read(revoked, "owed"))
        self.assertIn("do not bring documents", town.read(late, "revoked"))
        self.assertIn("You are in the queue", town.read(declined, "declined"))
        self.assertIn("you have no list", town.read(declined, "list_needed"))
        self.assertIn("can restore the application", town.read(withdrawn, "withdrawn"))
        self.assertIn("4\u00a0December", town.read(lapsed, "deadline"))

        town.ignore_outages()
        town.go_to("2026-12-05", 7)
        self.assertIn("until you press “We are ready”", town.read(lapsed, "lapsed"))
        self.assertIn("It can undo this once", town.read(lapsed, "lapsed"))
        town.go_to("2027-12-25", 7)
        self.assertIn("until you press “We are ready”", town.read(lapsed, "year"))
        self.assertEqual(town.names(lapsed), ["place", "deadline", "lapsed", "year"])
        self.assertEqual(town.names(withdrawn), ["place", "withdrawn"])

    def test_a_changed_outlook_is_notified(self):
        town = self.town
        closed, changed, without_list, passed, placed = (town.join(*wishes) for wishes in ([1], [1], [], [], [2]))
        town.act(passed, "wish", kindergartens=[1])
        town.write("wish", changed[0], 2)
        town.read(changed, "list_changed")
        town.write("policy", "set", 1, "--by-wishes", "true")
        town.read(without_list, "list_needed")
        town.act(without_list, "rest")
        town.offer(2, 2)
        self.pass_night()
        town.go_to("2026-11-25", 18)
        self.assertIn("which kindergartens had places", town.read(passed, "passed_over"))
        town.read(closed, "passed_over")

        for number in 1, 2:
            town.write("kindergarten", "set", number, "--territory", 1, "--name", f"Garden\n{number}",
                       "--open", "false")
        self.assertIn("has closed: Garden 1.", town.read(closed, "wish_closed"))
        self.assertIn("has closed: Garden 2.", town.read(placed, "place_closed"))
        town.read(passed, "wish_closed")
        self.assertEqual(town.names(passed), ["passed_over", "wish_closed"])

    def test_after_downtime_everything_that_is_still_true_is_sent(self):
        town = self.town
        missed, called = town.join(), town.join()
        town.kill_notifier()
        town.wait_for(lambda: town.metric("gateway_notifier_up") == 0)
        town.offer(1)
        self.pass_night()
        town.ignore_outages()
        town.go_to("2026-11-28", 7)
        town.act(missed, "rest")
        town.offer(1)
        town.go_to("2026-11-28", 18)
        town.go_to("2026-11-29", 7)
        town.go_to("2026-12-01", 7)
        town.mail.fault = FAULTS["relay_denied"]
        town.start_mailing()
        town.wait_for(lambda: town.metric('notifier_backlog{channel="mail"}') == 2)
        town.wait_for(lambda: town.metric('notifier_failing{channel="mail"}') == 1)
        self.assertRegex(town.log(), "warning.* notification_refused channel=mail .*550 relay not permitted")
        town.mail.repair()
        self.assertIn("2\u00a0December", town.read(called, "turn"))
        town.read(missed, "resting")
        self.assertEqual(town.names(missed), ["turn_missed", "resting"])
        town.wait_for(lambda: town.metric('notifier_backlog{channel="mail"}') == 0)

    def test_a_restart_at_night_sends_nothing_until_the_morning(self):
        town = self.town
        family = town.join()
        town.stop("messages")
        town.go_to("2027-11-25", 3)
        town.start_mailing()
        town.join()  # Its confirmation is sent at once, after every check of the start.
        self.assertEqual(town.names(family), [])
        town.go_to("2027-11-25", 7)
        town.read(family, "year")

    def test_an_address_is_notified_before_a_new_code_erases_it(self):
        town = self.town
        family = town.join()
        town.wait_for(lambda: town.metric("notifier_subscriptions") == 1)
        town.write("secret", family[0], "--secret-hash", portal.Code().hash)
        self.assertIn("add them and your address again", town.read(family, "new_code"))
        town.wait_for(lambda: town.metric("notifier_subscriptions") == 0)


if __name__ == "__main__":
    unittest.main()
