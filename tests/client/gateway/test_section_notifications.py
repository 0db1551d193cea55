#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests what families are told when a kindergarten gets sections, and when a child is reassigned between them."""
import json
import pathlib
import sqlite3
import sys
import unittest
from contextlib import closing

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

from device import Device  # noqa: E402
from mailing_town import MailingTown  # noqa: E402
from notifying_town import Family  # noqa: E402

FACTS = {"address": "Abai 1", "phone": "+77187750001", "languages": ["kk", "ru"],
         "groups": [{"name": "Tilashar", "kind": "correctional", "profile": "speech"}]}
CONTACT = {"name": "Айгүл", "phone": "+77011234567"}


class SectionNotifications(unittest.TestCase):
    """Kindergarten 1 gets a Kazakh section, with 2 as the Russian one. Kindergarten 3 teaches in Uzbek."""

    def setUp(self) -> None:
        self.town = MailingTown()
        self.town.kindergartens = 3
        self.enterContext(self.town)
        self.town.write("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")
        self.describe(3, {"languages": ["uz"]})

    def describe(self, kindergarten: int, content: dict, who: str = "chief") -> None:
        path = self.town.directory / "details.json"
        path.write_text(json.dumps(content))
        actor = ["--actor", 20 + kindergarten] if who == "head" else []
        self.town.write("details", "set", 1, "--kindergarten", kindergarten, "--file", path, *actor, who=who)

    def add_sections(self, language: str = "kk") -> None:
        self.describe(1, FACTS | {"section": {"parent": 1, "language": language}})
        self.describe(2, {"section": {"parent": 1, "language": "ru"}})

    def flush(self, *families: Family) -> None:
        """Waits for a later notification to each family, before which everything that was due has been sent."""
        for family in families:
            self.town.act(family, "rest")
            self.town.read(family, "resting")

    def test_a_family_is_told_once_what_its_wish_means_now(self) -> None:
        town = self.town
        referred, to_uzbek, wishing, other, special = (town.join(wish) for wish in (1, 3, 1, 3, 1))
        town.write("correct", special[0], "--birth-year", 2022, "--kind", "correctional")
        town.offer(1, 1)
        town.offer(1, 3)
        town.go_to("2026-11-24", 18)
        town.go_to("2026-11-25", 7)
        self.assertIn("«Айгөлек». ", town.read(referred, "place"))
        self.assertIn("(Uzbek groups). ", town.read(to_uzbek, "place"))

        self.add_sections()
        self.assertRegex(town.read(wishing, "wish_language"), r"«Айгөлек» \(Kazakh groups\)\. .* change your list")
        self.assertRegex(town.read(referred, "place_language"), r"(?s)\(Kazakh groups\).*The last day.*Abai 1")
        late = town.join(2)
        self.add_sections()
        town.stop("messages")
        town.start_mailing()
        town.offer(1, 2)
        town.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "correctional", "--places", 1)
        town.go_to("2026-11-25", 18)
        town.go_to("2026-11-26", 7)
        self.assertRegex(town.read(late, "place"), r"(?s)«Айгөлек» \(Russian groups\)\..*Abai 1.*\+77187750001")
        self.assertIn("«Айгөлек». ", town.read(special, "place"))
        self.assertNotRegex(town.read(special, "place"), "Kazakh|speech|Tilashar")
        self.flush(wishing, other)
        for family, count in (wishing, 1), (referred, 1), (other, 0), (special, 0), (late, 0), (to_uzbek, 0):
            self.assertEqual(sum(name.endswith("_language") for name in town.names(family)), count, town.names(family))

        town.stop("messages")
        self.add_sections("en")
        town.start_mailing()
        town.wait_for(lambda: "(English groups)" in town.read(wishing, "wish_language"))

    def appoint(self, key_hash: str) -> None:
        """Makes a key the head of both sections."""
        for section in 1, 2:
            self.town.write("actor", "set", 20 + section, "--role", "kindergarten", "--territory", 1,
                            "--kindergarten", section, "--key-hash", key_hash)

    def test_a_head_sends_nothing_by_an_edit_and_has_one_limit_of_looks(self) -> None:
        town = self.town
        self.add_sections()
        kazakh, russian, wishing = town.join(1), town.join(2), town.join(1, 2, 3)
        for section, family in (1, kazakh), (2, russian):
            town.act(family, "addresses/contact", **CONTACT)
            town.offer(1, section)
        town.go_to("2026-11-24", 18)
        town.go_to("2026-11-25", 7)
        for family in kazakh, russian:
            town.read(family, "place")

        self.appoint(town.kezek("key", "show", who="head").strip())
        self.describe(1, FACTS | {"phone": "+77187750002"}, "head")
        self.describe(1, FACTS | {"section": {"parent": 1, "language": "en"}}, "head")
        self.describe(2, {"section": {"parent": 2, "language": "uz"}}, "head")
        town.start_mailing()  # A start checks every subscription.
        self.flush(wishing)
        town.write("extend", kazakh[0], "--last-day", "2026-12-10")
        self.assertNotIn("English", town.read(kazakh, "deadline"))
        for family in kazakh, russian, wishing:
            self.assertEqual([name for name in town.names(family) if name.endswith("_language")], [])

        head = Device(21)
        self.appoint(head.key_hash)

        def look(family: Family, count: int = 1) -> int:
            """Returns the status of the last look."""
            path = f"/api/v1/applications/{family[0]}/addresses/look"
            headers = head.authorize("POST", path, body={})
            return [town.ask("POST", path, {}, headers)[0] for _ in range(count)][-1]

        town.wait_for(lambda: look(russian) == 200)
        look(kazakh, 299)
        # On a slow disk, a look can time out without being recorded.
        town.wait_for(lambda: look(kazakh) == 429)
        self.assertEqual(look(russian), 429)

    def attend(self, family: Family, kindergarten: int) -> None:
        self.town.write("attend", family[0], kindergarten, "--evidence", "1" * 32)

    def mover(self) -> Family:
        """Returns a family that attends the Kazakh section, wishes for kindergarten 3, and has left its contact."""
        family = self.town.join()
        self.town.stop("messages")  # The family keeps its address only if the notifier sees both entries together.
        self.attend(family, 1)
        self.town.catch_up()
        self.town.act(family, "wish", kindergartens=[3])
        self.town.start_mailing()
        self.town.act(family, "addresses/contact", **CONTACT)
        return family

    def test_a_mover_is_not_told_about_a_list_that_it_sent_after_the_sections(self) -> None:
        town = self.town
        old, new = self.mover(), self.mover()
        town.act(old, "wish", kindergartens=[2])
        town.stop("messages")
        self.add_sections()
        town.catch_up()
        town.act(new, "wish", kindergartens=[2])
        town.start_mailing()
        self.assertIn("(Russian groups)", town.read(old, "wish_language"))
        town.write("wish", new[0], 2, 3)
        town.read(new, "list_changed")
        self.assertNotIn("wish_language", town.names(new))

    def stored(self, table: str) -> set[int]:
        with closing(sqlite3.connect(f"file:{self.town.directory}/addresses/addresses?mode=ro", uri=True)) as store:
            return {row[0] for row in store.execute(f"SELECT application FROM {table}")}

    def history(self, family: Family, causes: int) -> list[tuple[str, str]]:
        path = f"/api/v1/applications/{family[0]}/changes?causes={causes}"
        days = self.town.get(path, Authorization=f"Receipt {family[1].digits}")[1]["days"]
        return [(move["cause"], move["author"]) for move in days[0]["moves"]
                if move["cause"] in ("own_left", "own_place_recorded", "own_reassigned")]

    def test_a_reassigned_child_has_not_left(self) -> None:
        town = self.town
        self.add_sections()
        resumed, emptied, gone, elsewhere, slow = movers = [self.mover() for _ in range(5)]
        for family in movers:
            town.write("leave", family[0])
        self.attend(elsewhere, 3)
        self.assertIn("no longer attends", town.read(elsewhere, "left"))
        town.stop("messages")
        town.start_mailing()
        for family in resumed, emptied:
            self.attend(family, 2)
        town.write("wish", resumed[0], 3)
        self.assertRegex(town.read(resumed, "reassigned"), r"(?s)department moved .*\(Russian groups\).*can object")
        waiting = {family[0] for family in (resumed, emptied, gone, slow)}
        self.assertEqual((self.stored("subscriptions"), self.stored("contacts")), (waiting, waiting))

        town.go_to("2026-11-24", 12)
        self.assertRegex(town.read(emptied, "reassigned"), r"(?s)list for a transfer is now empty.*last notification")
        for family in gone, slow:
            town.read(family, "left")
        self.attend(slow, 2)
        town.wait_for(lambda: self.stored("subscriptions") | self.stored("contacts") == {resumed[0]})
        self.assertEqual([town.names(family)[-1] for family in (resumed, emptied)], ["reassigned"] * 2)
        self.assertNotIn("left", town.names(resumed) + town.names(emptied))

        special = town.apply()
        town.write("correct", special[0], "--birth-year", 2022, "--kind", "correctional")
        self.attend(special, 2)
        town.write("leave", special[0])
        self.attend(special, 1)
        both = [("own_left", "department"), ("own_place_recorded", "department")]
        self.assertEqual(self.history(resumed, 3), [("own_reassigned", "department")])
        self.assertEqual([self.history(resumed, 2), self.history(elsewhere, 3), self.history(slow, 3)], [both] * 3)
        self.assertEqual(self.history(special, 3), both)


if __name__ == "__main__":
    unittest.main()
