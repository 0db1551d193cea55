#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests what a real notifier sends about transfers and start dates, and how long it keeps those families' data."""
import json
import os
import pathlib
import sqlite3
import sys
import unittest
from contextlib import closing
from typing import Any

from device import Device

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

from mailing_town import CATALOGUE, MailingTown  # noqa: E402
from notifying_town import Family  # noqa: E402

LANGUAGES = ("kk", "ru", "en")
WORDS = {language: json.loads(CATALOGUE.with_stem(language).read_text()) for language in LANGUAGES}
CONTACT = {"name": "Айгүл", "phone": "+77011234567"}
EVIDENCE = "1" * 32


class TransferNotifications(unittest.TestCase):
    def setUp(self) -> None:
        self.town = MailingTown()
        self.town.kindergartens = 3
        self.enterContext(self.town)
        self.town.write("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")
        self.languages: dict[int, str] = {}

    def attend(self, family: Family, kindergarten: int) -> None:
        self.town.write("attend", family[0], kindergarten, "--evidence", EVIDENCE)

    def mover(self, kindergarten: int, wishes: list[int], language: str) -> Family:
        """Returns an attending family that has sent its wishes, and then an address and a contact."""
        town = self.town
        number, code = family = town.apply()
        self.languages[number] = language
        self.attend(family, kindergarten)
        town.wait_for(lambda: town.post(f"/api/v1/applications/{number}/addresses/contact", CONTACT, code)[0] == 409)
        town.act(family, "wish", kindergartens=wishes)
        town.subscribe("mail", f"{number}@example.kz", family, language=language)
        town.confirm(self.read(family, "confirm"))
        town.act(family, "addresses/contact", **CONTACT)
        return family

    def inbox(self, family: Family) -> list[tuple[str, str]]:
        titles = WORDS[self.languages[family[0]]]["message"]
        names = {title: key.removesuffix("_title") for key, title in titles.items()}
        return [(names[message["subject"].rpartition(" (")[0]], message.get_content())
                for message in self.town.mail.messages_to(f"{family[0]}@example.kz")]

    def read(self, family: Family, name: str, count: int = 1) -> str:
        """Waits until the family has COUNT notifications NAME, and returns the text of the last of them."""
        texts = self.town.wait_for(lambda: [text for found, text in self.inbox(family) if found == name][count - 1:])
        return str(texts[0])

    def as_head(self, head: Device, family: Family, action: str) -> tuple[int, dict[str, Any]]:
        path = f"/api/v1/applications/{family[0]}/addresses/{action}"
        status, _, text = self.town.ask("POST", path, {}, head.authorize("POST", path, body={}))
        return status, json.loads(text)

    def stored(self) -> set[int]:
        """Returns the applications of which the notifier has an address or a contact."""
        with closing(sqlite3.connect(f"file:{self.town.directory}/addresses/addresses?mode=ro", uri=True)) as store:
            rows = store.execute("SELECT application FROM subscriptions UNION SELECT application FROM contacts")
            return {row[0] for row in rows}

    def halt(self, is_halted: bool) -> None:
        self.town.write("policy", "set", 1, "--halted", str(is_halted).lower())

    def test_a_ring_is_notified_from_its_beginning_to_each_of_its_ends(self) -> None:
        town = self.town
        contacts = town.directory / "contacts.json"
        contacts.write_text(json.dumps({"kindergartens": {
            "1": {"address": "x" * 9000}, "2": {"address": "File Street"},
            "3": {"address": {"ru": "улица Мира,\r\n.\r\n3"}, "phone": 3}}}))
        town.start_mailing("--contacts", contacts)
        self.halt(True)
        first, second, third = ring = [self.mover(i + 1, [(i + 1) % 3 + 1], LANGUAGES[i]) for i in range(3)]
        details = town.directory / "details.json"
        details.write_text(json.dumps({"address": {"kk": "Абай көшесі, 12", "en": "12 Abai Street"}, "phone": "12-34"}))
        town.write("details", "set", 1, details, "--kindergarten", 2)
        self.halt(False)
        for i, family in enumerate(ring):
            text = self.read(family, "transfer")
            self.assertIn(f"№ {(i + 1) % 3 + 1} ", text.splitlines()[0])
            self.assertIn(WORDS[LANGUAGES[i]]["referral"]["papers_list"], text)
            self.assertEqual(text.count("«"), 1, "it names no other kindergarten")
        self.assertIn("The last day is 1\u00a0December", self.read(third, "transfer"))
        self.assertIn("Абай көшесі, 12\nТелефоны: 12-34", self.read(first, "transfer").replace("\r\n", "\n"))
        self.assertIn("улица Мира,\n.\n3\n\n", self.read(second, "transfer").replace("\r", ""))
        self.assertNotIn("address:", self.read(third, "transfer"))
        self.assertIn("#stop=", self.read(third, "transfer"))
        self.assertIn("certain only when all", self.read(third, "transfer"))

        head = Device(10)
        town.write("actor", "set", 10, "--role", "kindergarten", "--territory", 1, "--kindergarten", 1,
                   "--key-hash", head.key_hash)
        self.assertEqual(town.wait_for(lambda: self.as_head(head, third, "look")[1].get("phone")), CONTACT["phone"])
        self.assertEqual([self.as_head(head, family, "look")[0] for family in (first, second)], [403, 403])
        town.wait_for(lambda: town.outcome(third) == "told")
        self.assertEqual(self.as_head(head, third, "remind")[0], 200)
        self.read(third, "transfer", 2)

        town.act(second, "decline")
        self.read(second, "transfer_stopped")
        self.read(first, "transfer_cancelled")
        self.assertIn("keeps its present place. Your list remains", self.read(third, "transfer_cancelled"))
        self.assertEqual(self.as_head(head, third, "look")[0], 403)
        self.assertNotIn("secret code", self.read(third, "transfer_cancelled"), "another family declined")
        town.wait_for(lambda: self.stored() == {first[0], third[0]})

        town.act(second, "wish", kindergartens=[3])
        self.read(first, "transfer", 2)
        self.read(third, "transfer", 3)
        town.write("enrol", third[0])
        town.write("extend", second[0], "--last-day", "2026-12-03")
        self.assertIn("you need not do anything else", self.read(third, "deadline"))
        self.read(first, "deadline")
        town.ignore_outages()
        town.go_to("2026-12-02", 18)
        self.read(first, "last_day")
        for family in first, second:
            town.write("enrol", family[0])
        self.assertIn("№ 1 ", self.read(third, "transfer_completed"))
        self.read(first, "transfer_completed")
        self.assertNotIn("last_day", dict(self.inbox(third)))
        town.wait_for(lambda: not self.stored())

    @unittest.skipIf("KZ_SHORT" in os.environ, "the long suite runs it")
    def test_after_an_outage_and_a_renewal_families_learn_their_last_day(self) -> None:
        town = self.town
        referred = town.join(3)
        town.offer(1, 3)
        town.go_to("2026-11-24", 18)
        town.go_to("2026-11-25", 7)
        self.halt(True)
        pair = self.mover(1, [2], "en"), self.mover(2, [1], "en")
        self.halt(False)
        first = [(referred, "place"), (pair[0], "transfer"), (pair[1], "transfer")]
        for family, name in first:
            town.read(family, name)
        town.go_to("2026-12-03", 9)
        for family, name in first:
            self.assertRegex(town.read(family, "deadline"), "(?s)out of service.*last day is 10\u00a0December")
            self.assertEqual(town.names(family), [name, "deadline"])

        town.stop("messages")
        town.ignore_outages()
        town.go_to("2026-12-11", 7)
        town.write("renew", referred[0], "--evidence", EVIDENCE)
        town.start_mailing()
        town.wait_for(lambda: "department renewed" in town.read(referred, "place"))
        self.assertNotIn("lapsed", town.names(referred))

    @unittest.skipIf("KZ_SHORT" in os.environ, "the long suite runs it")
    def test_after_downtime_each_family_learns_why_it_no_longer_waits(self) -> None:
        town = self.town
        self.halt(True)
        late, confirmed, leaving = self.mover(1, [2], "en"), self.mover(2, [1], "en"), self.mover(3, [1], "en")
        postponed, attending = town.join(1), town.join(1)
        town.write("postpone", postponed[0], "2026-12-02")
        self.assertIn("will not come before", town.read(postponed, "resting"))
        town.wait_for(lambda: town.outcome(postponed) == "told")
        town.stop("messages")
        self.halt(False)
        town.wait_for(lambda: town.application(late)["family"]["transfer"])
        town.write("enrol", confirmed[0])
        town.write("leave", leaving[0])
        self.attend(attending, 3)
        town.ignore_outages()
        town.go_to("2026-12-02", 7)
        town.start_mailing()
        for family, name in ((late, "transfer_lapsed"), (confirmed, "transfer_cancelled"), (leaving, "left"),
                             (attending, "attending")):
            town.read(family, name)
            self.assertEqual(town.names(family), [name])
        town.read(postponed, "back")
        town.wait_for(lambda: self.stored() == {confirmed[0], postponed[0]})


if __name__ == "__main__":
    unittest.main(verbosity=2)
