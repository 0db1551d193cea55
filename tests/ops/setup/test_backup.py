# SPDX-License-Identifier: Apache-2.0
"""The encrypted archive, the recovery file, the retention of archives, rehearsals, and the mail settings."""
import datetime
import os
import re
import shlex
import time
import types
import unittest
from unittest import mock

import sandbox
from kezek_setup import main
from kezek_setup.backup import archive, isolation, links, rehearsal, rehearsal_record, source, store
from kezek_setup.base import files, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.checks import backup, finding, settings, survey
from kezek_setup.commands import rehearse
from kezek_setup.parts import alerts, cluster, facts, portal, recovery


class Archives(sandbox.Sandbox):
    def setUp(self):
        super().setUp()
        self.readiness = 200
        self.patch(portal, "status_page", lambda path: (self.readiness, "the keys differ"))
        user = types.SimpleNamespace(pw_dir=str(self.root), pw_name="admin")
        self.patch(system, "invoking_user", lambda: user)
        self.state = State()
        self.administrator = mock.Mock()
        self.recovery_path = self.new_recovery_file(self.state)
        self.secrets = {paths.PSEUDONYM_KEYS: b"22 pseudonym key",
                        paths.ADDRESSES / "addresses": b"messages\1\0\0\0\0\0\0\0ana@example.kz",
                        paths.ADDRESSES / "push-key": b"push key", paths.MAIL_LOGIN: b"name:password",
                        self.root / "srv/contacts.json": b"{phone numbers}"}
        for path, content in self.secrets.items():
            self.create(path, content)
        cluster.ensure_key(paths.MACHINE_KEY)
        self.create(paths.GATEWAY_CONFIG, f"contacts = {self.root}/srv/contacts.json\n")
        self.create(paths.NOTIFIER_CONFIG, f"addresses = {paths.ADDRESSES}\n")

    def new_recovery_file(self, state):
        recovery.ensure(state, self.administrator, "a.kz")
        return recovery.path_on_this_machine(state)

    def store(self):
        packed = archive.pack(archive.collect(self.state))
        return self.create(self.root / "a.age", archive.encrypt(packed, self.state.recovery["recipient"]))

    def test_only_the_recovery_file_opens_the_secrets(self):
        path = self.store()
        opened = archive.decrypt(path, recovery.Recovery.read(self.recovery_path))
        self.assertEqual({name: opened[name].content for name in self.secrets}, self.secrets)
        other = recovery.Recovery.read(self.new_recovery_file(State()))
        self.assertRaisesRegex(Failure, "does not open", archive.decrypt, path, other)

    def test_the_machine_keeps_no_secret_of_the_recovery_file(self):
        key = recovery.Recovery.read(self.recovery_path)
        self.administrator.grant.assert_called_once_with(key.administrator.hash, "administrator")
        self.assertEqual(self.recovery_path.stat().st_mode & 0o777, 0o600)
        self.assertNotRegex(paths.STATE.read_text(), f"AGE-SECRET|{key.administrator.seed.hex()}")

    def keys_advice(self):
        return " ".join(settings.check_keys(survey.Machine(State(), None, [])).advice)

    def type(self, *words):
        """Runs a command as root on a machine with systemd, and returns why it was refused."""
        with mock.patch.object(os, "geteuid", lambda: 0), mock.patch.object(main, "Path", wraps=main.Path) as path:
            path.side_effect = lambda name: self.root if name == "/run/systemd/system" else mock.DEFAULT
            with self.assertRaises(Failure) as refusal:
                main.dispatch(list(map(str, words)))
        return str(refusal.exception)

    def test_check_reports_each_recovery_file_that_a_refused_command_was_given_while_it_is_there(self):
        self.patch(system, "is_enabled", lambda unit: False)
        self.assertIn(str(self.recovery_path), self.keys_advice())
        content = self.recovery_path.read_bytes()
        self.recovery_path.unlink()
        copies = []
        for words in (["rehearse", "--recovery-file"], ["take-over", "--recovery-file"], ["restore", "--recovery-file"],
                      ["invite", "node", "--key"]):
            copies.append(self.create(self.root / f"for {words[0]}", content))
            self.type(*words, copies[-1])
        self.assertEqual(shlex.split(self.keys_advice().partition("rm ")[2]), list(map(str, copies)))
        self.type("check")
        self.assertIn(f"still on this machine: {copies[0]}", self.output.getvalue())
        for copy in copies[1:]:
            copy.unlink()
        copies[0].write_text("another file")
        self.assertEqual(self.keys_advice(), "")

    def test_another_file_than_a_recovery_file_is_no_failed_rehearsal(self):
        self.patch(rehearse, "require_backup", mock.Mock())
        self.patch(rehearse, "require_space", mock.Mock())
        package = self.create(self.root / "kezek.deb", "!<arch>")
        self.assertIn("not a complete recovery file", self.type("rehearse", "--recovery-file", package))
        self.assertIsNone(rehearsal_record.read(facts.recorded()))
        self.assertNotIn("kezek.deb", self.output.getvalue() + self.keys_advice())

    def test_a_corrupted_archive_is_reported(self):
        path = self.store()
        path.write_bytes(path.read_bytes()[:-1])
        self.assertRaisesRegex(Failure, "--date", archive.decrypt, path, recovery.Recovery.read(self.recovery_path))

    def test_missing_or_rejected_files_give_no_archive(self):
        self.readiness = 503
        self.assertRaisesRegex(Failure, "the keys differ", self.store)
        self.readiness = 200
        (self.root / "srv/contacts.json").unlink()
        self.assertRaises(FileNotFoundError, self.store)

    def test_a_recovery_file_survives_an_editor_but_not_a_truncation(self):
        text, expected = self.recovery_path.read_text(), recovery.Recovery.read(self.recovery_path)
        for content in (text.replace("\n", "\r\n").encode("utf-8-sig"), text.encode("utf-16"), text.lower().strip()):
            self.assertEqual(recovery.Recovery.read(self.create(self.root / "saved", content)), expected)
        mistyped = text[:-2] + ("Q" if text[-2] != "Q" else "P")
        for content in ("", text[:-2], mistyped, text.replace("administrator-key: ", "")):
            with self.assertRaisesRegex(Failure, "not a complete recovery file"):
                recovery.Recovery.read(self.create(self.root / "saved", content))


class Retention(sandbox.Sandbox):
    def setUp(self):
        super().setUp()
        self.uptime_s, self.origin = 86400, 1.8e9
        self.patch(time, "monotonic", lambda: self.uptime_s)
        self.patch(time, "time", lambda: self.origin + self.uptime_s)
        self.patch(store, "today", lambda: datetime.date.fromtimestamp(time.time()))

    def fetch(self, step_days=0, seconds=60):
        """Does a round SECONDS after a step of all clocks, and returns the number of archives."""
        self.origin, self.uptime_s = self.origin + step_days * 86400, self.uptime_s + seconds
        store.prune(keep_newest=True)
        with mock.patch.object(store, "fetch_archive", lambda machine, parcel, path: path.touch()):
            store.fetch(mock.Mock(), {})
        return len(store.archives(paths.BACKUP_ARCHIVES))

    def test_a_step_of_the_clocks_that_returns_deletes_no_archive(self):
        week = self.kept(range(7))
        for days in 55, -4000:
            self.assertEqual([self.fetch(days), self.fetch(seconds=240), self.fetch(-days)], [8, 8, 8])
            self.fetch(seconds=3600)
            self.assertEqual(self.kept([]), week)

    def test_after_a_boot_or_a_step_archives_are_deleted_once_the_clock_has_been_steady(self):
        self.uptime_s = 60
        self.assertEqual(self.kept([8, 1, 0]), [8, 1, 0])
        self.assertEqual([self.fetch(seconds=3600), self.fetch(55), self.fetch(seconds=3600)], [2, 3, 1])

    def kept(self, ages, keep_newest=True):
        for age in ages:
            self.create(paths.BACKUP_ARCHIVES / f"{store.today() - datetime.timedelta(days=age)}.age", "")
        store.prune(keep_newest)
        return [(store.today() - datetime.date.fromisoformat(path.stem)).days
                for path in store.archives(paths.BACKUP_ARCHIVES)]

    def test_seven_days_are_kept(self):
        self.assertEqual(self.kept(range(12)), [6, 5, 4, 3, 2, 1, 0])

    def test_the_newest_archive_is_kept_while_the_machine_is_a_backup(self):
        self.assertEqual(self.kept([30, 31]), [30])
        self.assertEqual(self.kept([], keep_newest=False), [])

    def test_the_newer_secrets_outlast_those_of_a_first_machine_that_was_rolled_back(self):
        def exchange(content, reported, problem=""):
            parcel = {"written": time.time(), "statements": {}, "roster": {}, "problem": problem, "attachment": {},
                      "facts": {state.machine_id: {"reported": str(reported)} if reported else {}}}
            self.patch(links, "first_machine", lambda _: mock.Mock(
                fetch_parcel=lambda: parcel, fetch_attachment=lambda _, path: files.write(path, content.encode())))
            links.exchange(state)
            return [path.read_text() for path in store.archives(paths.BACKUP_ARCHIVES)]

        state = State(link={"kind": "backup"})
        self.patch(links, "send_report", mock.Mock())
        self.patch(store, "mirror_problem", lambda: "")
        self.assertEqual([exchange("old", 100), exchange("old", 100), exchange("invited again", 0),
                          exchange("new", 200)], [["old"], ["old"], ["invited again"], ["new"]])
        exchange("", 100, "the gateway is starting")
        self.assertEqual([exchange("old", 300), exchange("older", 50)], [["new", "old"], ["new", "older"]])
        found = source.Source(self.root, store.archives(paths.BACKUP_ARCHIVES))
        [advice] = store.advise_on_rollback(found.archives)
        self.assertEqual(found.archive_of(re.search(r"--date (\S+)`", advice)[1]).read_text(), "new")
        self.assertEqual([self.fetch(seconds=6 * 86400), self.fetch(seconds=86400)], [3, 2])

    def test_a_backup_with_a_wrong_clock_stores_and_deletes_nothing(self):
        for offset in (-86400, 86400):
            parcel = {"written": time.time() + offset, "problem": ""}
            self.patch(links, "first_machine", lambda state: mock.Mock(fetch_parcel=lambda: parcel))
            self.assertRaisesRegex(Failure, "clocks", links.exchange, State(link={"address": "first:7005"}))

    def test_a_first_machine_that_is_too_old_is_named(self):
        parcel = {"written": time.time(), "problem": ""}
        self.patch(links, "first_machine", lambda state: mock.Mock(fetch_parcel=lambda: parcel))
        self.assertRaisesRegex(Failure, "older than 0.7.0", links.exchange, State(link={"address": "first:7005"}))


class Rehearsals(sandbox.Sandbox):
    def status(self, reported):
        found = backup.with_rehearsals(finding.Finding("ok", "it is current"), {"10.0.0.2": reported})
        self.assertEqual(bool(found.problems), found.status == "FIX")
        return found.status

    def test_only_a_failed_or_overdue_rehearsal_needs_fixing(self):
        for outcome, days, status in (("passed", 360, "ok"), ("passed", 370, "FIX"), ("failed", 0, "FIX"),
                                      ("never", 360, "ok"), ("never", 370, "FIX")):
            self.assertEqual(self.status({"rehearsal": f"{outcome} {int(time.time()) - days * 86400}"}), status)
        for reported in ({}, {"rehearsal": "passed"}, {"rehearsal": "passed " + "9" * 30}):
            self.assertEqual((rehearsal_record.read(reported), self.status(reported)), (None, "ok"))

    def test_the_upkeep_starts_the_first_year_and_keeps_an_outcome(self):
        for outcome in ("never", "failed"):
            rehearsal_record.begin(State(link={"kind": "backup"}))
            self.assertEqual(rehearsal_record.read(facts.recorded()).outcome, outcome)
            rehearsal_record.write("failed")

    def test_a_copy_that_shares_anything_with_the_machine_is_not_started(self):
        paths.CONFIG.mkdir(parents=True)
        own = isolation.surroundings()
        other = dict.fromkeys(own, -1)
        isolation.require_isolation(other)
        for name in own:
            self.assertRaisesRegex(Failure, name, isolation.require_isolation, other | {name: own[name]})

    def test_the_copy_gets_the_files_but_no_program_of_the_town(self):
        program, contacts = paths.CONFIG / "sms", self.root / "srv/contacts.json"
        stored = {path: archive.File(text.encode()) for path, text in {
            paths.GATEWAY_CONFIG: f"population-program = {program}\ncontacts = {contacts}\n", contacts: "{}",
            paths.NOTIFIER_CONFIG: f"program = {program}\n", program: "send", paths.PSEUDONYM_KEYS: "keys"}.items()}
        copy = {str(path): file.content.decode() for path, file in rehearsal.for_copy(stored).items()}
        self.assertNotIn(str(program), str(copy))
        self.assertEqual(copy[files.parse_options(copy[str(paths.GATEWAY_CONFIG)])["contacts"]], "{}")
        for path in (contacts, paths.PSEUDONYM_KEYS):
            del stored[path]
            self.assertRaisesRegex(Failure, f"lacks {path}", rehearsal.for_copy, stored)


class MailSettings(sandbox.Sandbox):
    def test_the_mail_login_may_follow_blank_lines_as_for_the_notifier(self):
        self.create(paths.NOTIFIER_CONFIG, f"mail-server = smtp://mail.kz\nmail-login = {paths.MAIL_LOGIN}\n")
        self.create(paths.MAIL_LOGIN, "\ufeff \r\n\r\nname:pass word \r\n")
        self.assertEqual(alerts.Route.of(State()).server.login, "name:pass word ")


if __name__ == "__main__":
    unittest.main()
