# SPDX-License-Identifier: Apache-2.0
"""The entering of holidays by the upkeep and by `kezek-setup holidays`, with the ledger of a real node."""
import datetime
import json
import sys
import time
import unittest
from unittest import mock

from test_succession import Town
from kezek_setup import main
from kezek_setup.backup import rounds
from kezek_setup.base import paths
from kezek_setup.base.system import Failure
from kezek_setup.checks import settings
from kezek_setup.commands import questions
from kezek_setup.parts import cluster, history, holidays

CAPITAL, REPUBLIC, INDEPENDENCE = "2032-07-06", "2032-10-25", "2032-12-16"


def seconds(moment):
    return datetime.datetime.fromisoformat(f"{moment}Z").timestamp()


class Holidays(Town):
    def setUp(self):
        super().setUp()
        self.create(paths.GATEWAY_CONFIG, "")
        self.set_time("2032-06-30T12:00")
        run = cluster.Cluster.run

        def with_ledgers_time(client, *words, **options):
            text = run(client, *words, **options)
            return json.dumps(json.loads(text) | {"last_entry": self.last_s * 1000}) if words[0] == "clock" else text

        self.patch(cluster.Cluster, "run", with_ledgers_time)

    def set_time(self, clock, last_entry=None):
        self.last_s = seconds(last_entry or clock)
        self.patch(time, "time", lambda: seconds(clock))

    def command(self, *words):
        return main.COMMANDS["holidays"].run(main.parse("holidays", list(words)))

    def upkeep(self):
        rounds.STEPS["holidays"](self.state)
        return history.scan(self.administrator)

    def check(self):
        return settings.check_holidays(mock.Mock(cluster=self.administrator))

    def add_territory(self, number):
        self.administrator.run("territory", "set", str(number), f"--name=A{number}", "--utc-offset-minutes=300")

    def test_the_command_that_check_names_needs_consent_satisfies_it_and_can_be_repeated(self):
        self.patch(sys, "stdin", mock.Mock(isatty=lambda: False))
        self.assertRaisesRegex(questions.Invalid, "--yes", self.command)
        self.assertEqual(self.check().advice, ["sudo kezek-setup holidays"])
        self.assertEqual((self.command("--yes"), self.check().status, self.command()), (0, "ok", 0))
        self.assertEqual(history.scan(self.administrator).calendar,
                         {CAPITAL: False, REPUBLIC: False, INDEPENDENCE: False})

    def test_next_year_is_due_from_july_of_the_ledger_and_no_date_that_is_over_in_the_town(self):
        self.add_territory(1)
        for clock, last_entry, first, last in (("2032-06-30T18:59", None, CAPITAL, INDEPENDENCE),
                                               ("2032-07-06T18:00", None, CAPITAL, "2033-12-16"),
                                               ("2032-07-06T18:59", None, REPUBLIC, "2033-12-16"),
                                               ("2032-07-07T01:00", "2032-06-30T12:00", REPUBLIC, INDEPENDENCE),
                                               ("2022-01-01T00:00", "2032-07-07T01:00", REPUBLIC, "2033-12-16")):
            self.set_time(clock, last_entry)
            dates = [str(day.date) for day in holidays.missing(self.administrator)]
            self.assertEqual((dates[0], dates[-1]), (first, last), clock)
        self.set_time("2042-01-01T00:00", "2032-06-30T12:00")
        self.assertEqual(self.upkeep().calendar, {})

    def test_the_upkeep_keeps_working_days_despite_an_older_cache_or_a_concurrent_entry(self):
        def missing_before_an_entry(client):
            days = missing(client)
            self.administrator.run("calendar", "set", CAPITAL, "--working=true")
            return days

        for number in 1, 2:
            self.add_territory(number)
        for date, working in (REPUBLIC, "true"), (INDEPENDENCE, "true"), (INDEPENDENCE, "false"):
            self.administrator.run("local-calendar", "set", "1", date, f"--working={working}")
        older = vars(history.scan(self.administrator))
        del older["local_calendar"]
        self.create(paths.HISTORY, json.dumps(older))
        missing = holidays.missing
        with mock.patch.object(holidays, "missing", missing_before_an_entry):
            scanned = self.upkeep()
        self.assertEqual(scanned.calendar, {CAPITAL: True, INDEPENDENCE: False})
        self.assertEqual(scanned.local_calendar[REPUBLIC], {"1": True, "2": False})
        self.assertEqual(holidays.missing(self.administrator), [])

    def test_only_a_first_machine_with_an_administrators_key_writes(self):
        for changes in {"link": {"kind": "gateway"}}, {"unfinished": {"cluster_id": ""}}:
            with mock.patch.multiple(self.state, **changes):
                self.assertEqual(self.upkeep().calendar, {})
        self.administrator.revoke(self.first.hash)
        self.assertEqual(self.upkeep().calendar, {})

    def test_a_missing_key_and_an_operators_key_are_refused(self):
        self.administrator.grant(cluster.ensure_key(self.root / "operator").hash, "operator")
        for name in "missing", "operator":
            self.assertRaisesRegex(Failure, "no key of an administrator", self.command, f"--key={self.root / name}")


if __name__ == "__main__":
    unittest.main()
