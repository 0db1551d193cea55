# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup holidays`, with the ledger of a real node."""
import datetime
import json
import sys
import unittest
from unittest import mock

from test_succession import Town
from kezek_setup import main
from kezek_setup.base import paths
from kezek_setup.base.system import Failure
from kezek_setup.checks import settings
from kezek_setup.commands import enter_holidays, questions
from kezek_setup.parts import cluster, history

SUMMER = datetime.date(2032, 6, 30)
CAPITAL, REPUBLIC, INDEPENDENCE = "2032-07-06", "2032-10-25", "2032-12-16"


class Holidays(Town):
    def command(self, *words, today=SUMMER):
        dates = mock.Mock(date=mock.Mock(wraps=datetime.date, today=lambda: today))
        self.patch(enter_holidays, "datetime", dates)
        self.patch(settings, "datetime", dates)
        return main.COMMANDS["holidays"].run(main.parse("holidays", list(words)))

    def calendar(self):
        return history.scan(self.administrator).calendar

    def check(self):
        return settings.check_holidays(mock.Mock(cluster=self.administrator))

    def test_the_step_that_check_names_needs_consent_satisfies_it_and_can_be_repeated(self):
        self.patch(sys, "stdin", mock.Mock(isatty=lambda: False))
        self.assertRaisesRegex(questions.Invalid, "--yes", self.command)
        self.assertEqual((self.calendar(), self.check().advice), ({}, ["sudo kezek-setup holidays"]))
        self.assertEqual(self.command("--yes"), 0)
        self.assertEqual(self.calendar(), {CAPITAL: False, REPUBLIC: False, INDEPENDENCE: False})
        self.assertEqual((self.check().status, self.command()), ("ok", 0))
        self.assertEqual(self.output.getvalue().count("cannot know Kurban Ait"), 2)
        self.command("--yes", today=datetime.date(2032, 7, 1))
        self.assertEqual(max(self.calendar()), "2033-12-16")

    def test_working_days_are_kept_despite_an_older_cache_or_an_open_question(self):
        def answer(*_):
            self.administrator.run("calendar", "set", CAPITAL, "--working=true")
            return "y"

        self.administrator.run("territory", "set", "1", "--name=A", "--utc-offset-minutes=300")
        for date, working in (REPUBLIC, "true"), (INDEPENDENCE, "true"), (INDEPENDENCE, "false"):
            self.administrator.run("local-calendar", "set", "1", date, f"--working={working}")
        older = vars(history.scan(self.administrator))
        del older["local_calendar"]
        self.create(paths.HISTORY, json.dumps(older))
        self.patch(sys, "stdin", mock.Mock(isatty=lambda: True))
        self.patch(questions, "ask", answer)
        self.assertEqual(self.command(), 1)
        self.assertEqual(self.calendar(), {CAPITAL: True, INDEPENDENCE: False})
        self.assertIn(f"{REPUBLIC} is skipped", self.output.getvalue())

    def test_a_missing_key_and_an_operators_key_are_refused(self):
        self.administrator.grant(cluster.ensure_key(self.root / "operator").hash, "operator")
        for name in "missing", "operator":
            self.assertRaisesRegex(Failure, "no key of an administrator", self.command, f"--key={self.root / name}")


if __name__ == "__main__":
    unittest.main()
