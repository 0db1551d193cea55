#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests which recipients the notifier accepts, and that the spellings of one recipient share a limit."""
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "gateway"))

from test_contacts import TownCase  # noqa: E402


class Recipients(TownCase):
    def status_of(self, way, address, family=None):
        family = family or self.join()
        return self.town.post(family.path, {"way": way, "address": address, "language": "en"}, family.code)[0]

    def test_the_spellings_of_one_recipient_share_three_confirmations(self):
        for way, *spellings, other in (
                ("mail", "box@example.kz", "box@EXAMPLE.kz", "B.ox@example.kz", "box+1@example.kz", "box@example.org"),
                ("mail", "a.b@ya.ru", "a-b@yandex.kz", "a.b@Yandex.com", "a.b@yandex.ru", "a.c@yandex.ru"),
                ("program", "@family", "@FAMILY", "family", "@family.", "@family2"),
                ("program", "+77050000001", "8 705 000 00 01", "tel77050000001", "87050000001@a", "+77060000001"),
                ("program", "+447700900001", "+4407700900001", "+44 7700 900001", "+447700900001", "+447700900002")):
            with self.subTest(spellings[0]):
                self.assertEqual([self.status_of(way, address) for address in (*spellings, other)],
                                 [200, 200, 200, 429, 200])

    def test_an_exhausted_recipient_costs_the_application_nothing(self):
        for _ in range(3):
            self.add(self.join(), "@exhausted")
        family = self.join()
        addresses = "@exhausted", "@first", "@second", "@third", "@fourth"
        self.assertEqual([self.status_of("program", address, family) for address in addresses],
                         [429, 200, 200, 200, 429])

    def test_options_and_service_numbers_are_refused(self):
        for address in ("--help", "-oFile", "@--help", "@7777", "+88213000000", "+881 6 0000 0000", "+870770000000",
                        "+979000000000", "8 809 000 00 00", "+79540000000", "+19005550100", "+81088213000000",
                        "+88213000000@", "tel0088213000000"):
            with self.subTest(address):
                self.assertEqual(self.status_of("program", address), 400)

    def test_ordinary_recipients_reach_the_program(self):
        for address in ("+77010000011", "+79160000012", "+998900000013", "+8801700000014", "+886900000015",
                        "+819000000016", "@a-family_882", "id882000017"):
            with self.subTest(address):
                self.add(self.join(), address)
                self.town.wait_for(lambda: self.texts(address))


if __name__ == "__main__":
    unittest.main()
