# SPDX-License-Identifier: Apache-2.0
"""The values that an operator types, and the holidays that `check` asks for."""
import subprocess
import unittest

import sandbox
from kezek_setup.commands import keys, questions
from kezek_setup.parts import history, holidays


class Values(unittest.TestCase):
    def test_usual_spellings_are_accepted(self):
        for name, typed, expected in (
                ("domain", "HTTPS://Kezek.Example.kz/", "kezek.example.kz"),
                ("domain", "кезек.қаз", "xn--e1aafkd.xn--80ao21a"),
                ("mail_server", "mail.kz", "smtp://mail.kz"), ("mail_server", "mail.kz:465", "smtps://mail.kz:465"),
                ("mail_server", "smtps://Mail.kz/", "smtps://mail.kz"), ("mail_server", "None", "none"),
                ("name", "Қ" * 60, "Қ" * 60), ("proxy", "10.0.0.9", "10.0.0.9/32")):
            self.assertEqual(questions.PARSERS[name](typed), expected)

    def test_text_cannot_become_configuration(self):
        valid = {"domain": "a.kz", "mail_server": "a.kz", "mail_from": "a@a.kz", "email": "a@a.kz", "name": "A",
                 "proxy": "10.0.0.9", "acme_server": "https://a.kz", "certificate": "/etc/os-release"}
        for name, value in valid.items():
            questions.PARSERS[name](value)
            for typed in ("", f"{value}\nprogram = /bin/sh", *([] if name == "name" else [f"{value}; root /"])):
                with self.subTest(name=name, typed=typed), self.assertRaises(questions.Invalid):
                    questions.PARSERS[name](typed)

    def test_impossible_values_are_refused(self):
        for name, typed in (("domain", "10.0.0.1"), ("domain", "localhost"), ("domain", "*.a.kz"), ("domain", "a..kz"),
                            ("domain", "a.kz/queue"), ("domain", "-a.kz"), ("domain", "a." * 200 + "kz"),
                            ("mail_server", "a.kz:0"), ("mail_server", "user:secret@a.kz"), ("name", "Қ" * 61)):
            with self.subTest(name=name, typed=typed), self.assertRaises(questions.Invalid):
                questions.PARSERS[name](typed)

    def test_wrong_usage_exits_with_2_and_says_what_is_wrong(self):
        for words, message in (([], "a command is missing"), (["tonw"], '"tonw" is not a command'),
                               (["invite", "nod"], "choose from"), (["join"], "INVITATION"),
                               (["town", "--dom", "a.kz"], "--dom")):
            result = subprocess.run([sandbox.OPS / "kezek-setup", *words], capture_output=True, text=True)
            self.assertEqual(result.returncode, 2)
            self.assertIn(message, result.stderr)

    def test_a_key_has_the_digits_that_the_portal_shows(self):
        self.assertEqual(keys.portal_digits("00" * 14 + "0102" + "ff" * 16), "0000 0000 0000 0258")


class Holidays(unittest.TestCase):
    def test_coming_holidays_and_their_moved_days_off_need_an_accepted_entry(self):
        scanned = history.History("cluster")
        for date, working, result in (("01-01", "false", "ok"), ("01-07", "true", "ok"), ("03-08", "false", "invalid")):
            scanned.add(f'{{"type":"calendar","date":"2027-{date}","working":{working},"result":"{result}"}}'.encode())
        scanned.add(b'{"type":"kindergarten","name":"calendar","result":"ok"}')
        self.assertEqual([str(date) for date in holidays.days_off(2027)
                          if date.month <= 3 and holidays.lacking(scanned, date, [])],
                         ["2027-01-04", "2027-03-08", "2027-03-15", "2027-03-22", "2027-03-23", "2027-03-24"])


if __name__ == "__main__":
    unittest.main()
