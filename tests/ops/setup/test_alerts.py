# SPDX-License-Identifier: Apache-2.0
"""The upkeep's alerts: when they are sent, by which machine and route, and that no failure silences them."""
import json
import os
import random
import signal
import time
import unittest

import sandbox
from kezek_setup.backup import rounds
from kezek_setup.base import paths, state, tasks
from kezek_setup.base.system import Failure
from kezek_setup.checks import delivery, finding, incidents, peers, survey
from kezek_setup.checks.finding import Problem, verdict
from kezek_setup.commands import check, upkeep
from kezek_setup.parts import alerts, mail, statements

DAY_S = 86400
A, B = Problem("a", "cause"), Problem("b", "other cause")
SHARED = Problem("shared", "seen here", is_shared=True)


class Operator(sandbox.Sandbox):
    def setUp(self):
        super().setUp()
        self.now, self.mails, self.refused, self.attempt_count = time.time(), [], None, 0
        self.patch(time, "time", lambda: self.now)
        self.patch(os, "fsync", lambda descriptor: None)
        self.patch(alerts.Route, "send", self.send)
        self.route = alerts.Route("operator@a.test", mail.MailServer("smtp://127.0.0.1", "kezek@a.test"))
        self.told = self.create(self.root / "told", "")
        self.create(paths.ALERT_SCRIPT, f'#!/bin/sh\necho "$1 $3" >> {self.told}\n').chmod(0o755)

    def send(self, subject, text):
        self.attempt_count += 1
        if self.refused is not None and self.refused in subject:
            raise Failure("535 wrong password")
        self.mails.append(subject.removeprefix("Kezek: "))
        self.text = text


class Delivery(Operator):
    def last(self, *problems, seconds=600, is_complete=True, stated=None, is_reporter=True):
        """Runs the upkeep at both ends of a period with these problems, and returns the subjects that it mailed."""
        self.mails = []
        for step_s in seconds, 60:
            seen = incidents.Observation({"backup": verdict(problems, is_complete=is_complete)}, stated or {})
            delivery.update(self.route, seen, is_reporter)
            self.now += step_s
        return sorted(self.mails)

    def test_a_short_failure_raises_no_alert(self):
        self.assertEqual(self.last(A, seconds=240) + self.last() + self.last(A, seconds=240), [])

    def test_each_problem_has_its_alert_reminders_and_all_clear(self):
        self.assertEqual(self.last(A), ["a"])
        self.assertEqual(self.last(Problem("a", "new cause"), B), ["b"])
        self.assertEqual(self.last(A, seconds=DAY_S), ["reminder: a", "resolved: b"])
        self.assertEqual(self.last() + self.last(A), ["resolved: a", "a"])

    def test_a_chore_waits_for_a_day_and_is_repeated_weekly(self):
        chore = Problem("chore", "text", grace_s=finding.CHORE_GRACE_S)
        self.assertEqual([self.last(chore, seconds=days * DAY_S) for days in (0.5, 1, 6, 1)],
                         [[], ["chore"], [], ["reminder: chore"]])

    def test_a_flapping_problem_raises_one_alert(self):
        self.assertEqual(sum((self.last(A, seconds=60) + self.last(seconds=60) for _ in range(4)), []), ["a"])

    def test_a_check_that_could_not_look_gives_no_all_clear(self):
        self.assertEqual(self.last(A) + self.last(is_complete=False) + self.last(A), ["a"])

    def test_a_consequence_is_mailed_only_if_it_outlasts_its_cause(self):
        effect = Problem("effect", "text", causes=["a"])
        self.assertEqual(self.last(A, effect) + self.last(effect, seconds=180), ["a", "resolved: a"])
        self.assertEqual(self.last(effect), ["effect"])

    def test_problems_that_explain_each_other_are_mailed(self):
        self.assertEqual(self.last(*(Problem(one, "text", causes=[other]) for one, other in ("ab", "bc", "ca", "da"))),
                         ["a", "b", "c"])

    def test_failed_mail_goes_to_the_script_and_the_reporter_and_is_retried(self):
        self.refused = ""
        self.assertEqual(self.last(A) + self.last(A), [])
        self.assertEqual((self.told.read_text(), incidents.last_refusal(), paths.OWN_STATEMENT.read_text()),
                         ("kezek-backup Kezek: a\n", "535 wrong password", '{"a": "cause"}'))
        self.last(A, seconds=60)
        self.assertEqual(self.attempt_count, delivery.QUICK_ATTEMPTS)
        self.refused = "resolved"
        self.assertEqual(self.last(A) + self.last(), ["a"])
        self.refused = None
        self.assertEqual(self.last(), ["resolved: a"])

    def test_a_refused_message_does_not_block_another(self):
        self.refused = ": a"
        self.assertEqual(self.last(A) + self.last(A, B), ["b"])

    def test_a_failed_script_is_run_again(self):
        self.route = alerts.Route()
        for mode in 0o644, 0o755:
            paths.ALERT_SCRIPT.chmod(mode)
            self.last(A)
        self.assertEqual(self.told.read_text(), "kezek-backup Kezek: a\n")

    def test_the_all_clear_follows_a_reboot(self):
        self.last(A)
        paths.ALERTS.unlink()
        self.assertEqual(self.last(), ["resolved: a"])

    def test_alerts_need_neither_a_disk_nor_a_valid_record(self):
        self.create(paths.SETUP, "a file, so nothing can be written in it")
        for record in "", "[]", '{"this machine": {"since": 1, "is_sent": true}}':
            paths.ALERTS.write_text(record)
            self.assertEqual(self.last(A) + self.last(A), ["a"])

    def test_only_the_reporter_mails_a_shared_problem(self):
        self.assertEqual(self.last(A, SHARED, is_reporter=False), ["a"])
        self.assertEqual(json.loads(paths.OWN_STATEMENT.read_text()), {"shared": "seen here"})
        stated = {"one": {"shared": "seen here"}, "two": {"shared": "seen there"}}
        self.assertEqual(self.last(A, SHARED, stated=stated), ["shared"])
        self.assertIn("seen here\ntwo reports: seen there", self.text)

    def test_a_relayed_problem_does_not_end_when_its_machine_falls_silent(self):
        self.assertEqual([self.last(stated={"two": statement}) for statement in ({"x": "text"}, None, {})],
                         [["x"], [], ["resolved: x"]])

    def test_a_consequence_of_another_machines_problem_is_not_mailed(self):
        self.assertEqual(self.last(SHARED, stated={"two": {"shared": ""}}), [])


class Reporter(Operator):
    def test_a_machine_relies_only_on_an_earlier_one_that_can_mail(self):
        def is_reporter(**change):
            able = {"responds": True, "heard": self.now, "statement": {}, "precedes": True}
            return peers.is_reporter([peers.Peer("id", "one", ["first"], **able | change)])

        self.assertFalse(is_reporter())
        for change in ({"responds": False}, {"heard": self.now - 300}, {"statement": None}, {"precedes": False},
                       {"statement": {statements.CANNOT_MAIL: "text"}}):
            self.assertTrue(is_reporter(**change), change)

    def test_a_machine_whose_checks_have_stopped_is_not_relied_on(self):
        statements.publish({})
        self.now += DAY_S
        self.assertIn(statements.CANNOT_MAIL, statements.own())

    def test_statements_fit_a_report_and_damaged_ones_yield_only_printable_text(self):
        encoded = statements.encode({f"problem {number}": 'Қ"' * 900 for number in range(8)})
        statement, rest = statements.split(encoded + "the rest")
        self.assertEqual((len(statement), rest, len(encoded.encode()) <= statements.SIZE_MAX), (8, "the rest", True))
        generator = random.Random(1)
        for _ in range(2000):
            at = generator.randrange(len(encoded))
            insert = generator.choice(["\\n", "\\ud800", '":1,"', "[" * 2000, '"}', ""])
            statement, _ = statements.split(encoded[:at] + insert + encoded[at + generator.randrange(9):])
            self.assertTrue(all((subject + text).isprintable() for subject, text in (statement or {}).items()))


class Upkeep(Operator):
    def setUp(self):
        super().setUp()
        self.patch(alerts.Route, "of", lambda state: self.route)
        self.patch(rounds, "run", lambda state: {})
        self.patch(check, "CHECKS", {"disks": lambda machine: verdict([A])})

    def mailed(self):
        for _ in range(2):
            upkeep.run(None)
            self.now += 600
        return sorted(subject.partition(" on ")[0] for subject in self.mails)

    def shorten_timeout(self, hanging):
        task = tasks.Task
        self.patch(tasks, "Task", lambda name, function, timeout_s, **_:
                   task(name, function, 0.1 if name == hanging else timeout_s))

    def test_checks_that_hang_or_crash_are_reported_with_the_others(self):
        self.shorten_timeout("hung")
        self.patch(rounds, "run", lambda state: 1 / 0)
        check.CHECKS.update(hung=lambda machine: signal.pause(), bug=lambda machine: {}[0],
                            killed=lambda machine: os.kill(os.getpid(), signal.SIGKILL))
        self.assertEqual(self.mailed(), ["a", *(f'the check "{name}" fails' for name in ("bug", "hung", "killed"))])
        for name in check.CHECKS:
            self.assertIn(f'kezek_upkeep_check_failing{{check="{name}"}} 1\n', paths.UPKEEP_METRICS.read_text())

    def test_a_held_lock_does_not_prevent_alerts(self):
        self.shorten_timeout("round")
        with state.locked():
            self.assertEqual(self.mailed(), ["a"])
        self.assertIn("another kezek-setup", paths.LAST_ROUND.read_text())

    def test_a_state_that_cannot_be_read_does_not_prevent_mail(self):
        upkeep.run(None)
        self.patch(upkeep, "do_round", dict)
        self.patch(survey.State, "load", signal.pause)
        self.shorten_timeout("state")
        self.assertEqual(self.mailed(), ["a"])

    def test_a_task_that_is_still_running_is_not_started_again(self):
        first = tasks.Task("round", signal.pause, 0, may_continue=True)
        try:
            self.assertRaises(tasks.Timeout, first.result)
            self.assertRaisesRegex(tasks.Timeout, "earlier attempt", tasks.Task("round", int, 60).result)
        finally:
            os.kill(first.pid, signal.SIGKILL)
            os.waitpid(first.pid, 0)
        self.assertEqual(tasks.Task("round", int, 60).result(), 0)


if __name__ == "__main__":
    unittest.main()
