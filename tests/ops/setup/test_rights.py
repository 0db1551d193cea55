# SPDX-License-Identifier: Apache-2.0
"""The rights that a lost first machine granted, as its successor finds them in the ledger of a real node."""
import contextlib
import json
import time
import unittest
from unittest import mock

from test_succession import Town
from kezek_setup import main
from kezek_setup.backup import archive, rewind, source
from kezek_setup.base import network, paths, system
from kezek_setup.base.state import Guest, State
from kezek_setup.base.system import Failure
from kezek_setup.checks import settings, survey
from kezek_setup.commands import first_machine, inheritance, invite, keys, new_cluster, restore
from kezek_setup.parts import cluster, guests, history, portal, rights, roster, web
from kezek_setup.transfer import mailbox, ticket


class FirstMachine(Town):
    def setUp(self):
        super().setUp()
        self.administrator.grant(self.first.hash, "operator")
        self.administrator.run("territory", "set", "1", "--name=A", "--utc-offset-minutes=300")
        self.spare = cluster.Key.read(self.administrator.command[2])
        self.state.recovery, self.state.answers = {"key_hash": self.spare.hash}, {"domain": "a.test"}
        self.machine = self.enterContext(cluster.connect(self.first))
        self.patch(mailbox, "keep_only", mock.Mock())
        self.patch(network, "addresses_of", lambda name: set())
        self.patch(web.Site, "installed", lambda: web.Site("a.test"))
        self.backup = self.grant("auditor")
        self.state.guests.append(Guest("backup", self.backup.hash, machine_id="b", address="backup"))

    def grant(self, role, by=None, territory=0):
        key = cluster.Key.generate()
        with cluster.connect(by) if by else contextlib.nullcontext(self.machine) as client:
            client.run("actor", "add", "--role", role, "--territory", str(territory), "--key-hash", key.hash)
        return key

    def number_of(self, key):
        return next(str(row["number"]) for row in self.machine.rows("actor", "list") if row["key_hash"] == key.hash)

    def use_link(self, link):
        browser = cluster.Key.generate()
        with cluster.connect(link) as client:
            client.run("actor", "set", self.number_of(link), "--role", "administrator", "--territory", "0",
                       "--key-hash", browser.hash)
        return browser

    def archive(self, is_released=False):
        guests.settle(self.state)
        described = json.loads(json.dumps(archive.describe_town(self.state)))
        if is_released:
            del described["rights"]
        return first_machine.Secrets({}, described, self.spare, self.state.recovery, time.time())

    def take_over(self, former, abandoned=None, is_released=False):
        """A machine with an empty disk takes the first one's place."""
        for path in (paths.MACHINE_KEY, paths.RIGHTS, paths.HISTORY):
            path.unlink(missing_ok=True)
        self.state = State(recovery=self.state.recovery, answers=self.state.answers)
        first_machine.succeed(self.state, former, self.administrator, abandoned)
        self.first = cluster.Key.read(paths.MACHINE_KEY)
        self.machine = self.enterContext(cluster.connect(self.first))
        first_machine.take_over_guests(self.state, former, self.machine)
        if not is_released:
            first_machine.review_rights(self.state, former, self.machine)

    def expect(self, fine=(), unconfirmed=(), revoked=()):
        working = {row["key_hash"] for row in self.machine.rows("actor", "list") if row["role"] != "none"}
        self.assertEqual([key.hash in working for key in (*fine, *unconfirmed, *revoked)],
                         [True] * (len(fine) + len(unconfirmed)) + [False] * len(revoked))
        self.assertEqual({grant.key_hash for grant in rights.load(self.state, self.machine).unconfirmed()},
                         {key.hash for key in unconfirmed})

    def check(self):
        return settings.check_keys(survey.Machine(self.state, self.machine, ["node"], True))

    def keys(self, *words):
        self.state.save()
        start = self.output.tell()
        keys.run(main.parse("keys", list(words)))
        return self.output.getvalue()[start:]


class Successor(FirstMachine):
    def test_later_rights_for_all_territories_are_revoked_and_others_are_listed_until_they_are_confirmed(self):
        partner, trusted = self.grant("portal"), self.use_link(self.grant("administrator"))
        open_link = self.grant("administrator")
        self.state.guests.append(Guest("administrator", open_link.hash, expires=time.time() + 3600))
        former = self.archive()
        invitations = [self.grant(role) for role in ("administrator", "operator", "auditor", "portal")]
        browser, local = self.use_link(open_link), self.grant("administrator", territory=1)
        in_turn = [self.grant("operator", invitations[0], 1), self.grant("administrator", browser)]
        colleague, clerk = self.grant("auditor", trusted), self.grant("clerk", browser, 1)
        self.machine.grant(partner.hash, "administrator")
        self.take_over(former)
        self.expect([trusted, colleague, self.backup, partner, self.spare], [local, clerk],
                    [*invitations, browser, *in_turn])
        self.assertFalse(self.machine.is_administered_by(partner))
        self.assertTrue(self.machine.is_administered_by(self.spare))
        self.assertRegex(self.output.getvalue(), f"(?s){keys.portal_digits(browser.hash)}.*invite administrator")
        self.assertIn(invitations[1].hash, self.output.getvalue())
        self.assertIn(f"actor {self.number_of(local)} (administrator)", self.check().text)
        self.assertEqual(self.keys().count("UNCONFIRMED"), 2)

        late, returned = self.grant("clerk", local, 1), self.use_link(self.grant("administrator"))
        self.take_over(self.archive())
        self.expect([returned], [local, clerk, late])
        self.assertRaisesRegex(Failure, "has no role", self.keys, "--confirm", "999")
        self.machine.revoke(clerk.hash)
        self.assertNotIn("UNCONFIRMED", self.keys("--confirm", self.number_of(local)))
        self.assertEqual(self.check().status, "ok")

    def test_an_administrator_that_a_browser_admits_during_the_takeover_is_revoked_too(self):
        former = self.archive()
        browser, admitted = self.use_link(self.grant("administrator")), []
        revoke_actor = cluster.Cluster.revoke_actor

        def admit_and_revoke(*arguments):
            if not admitted:
                admitted.append(self.grant("administrator", browser))
            revoke_actor(*arguments)

        self.patch(cluster.Cluster, "revoke_actor", admit_and_revoke)
        self.take_over(former)
        self.expect([self.backup], revoked=[browser, admitted[0]])

    def test_the_keys_that_an_abandoned_successor_granted_are_revoked(self):
        former = self.archive()
        self.take_over(former)
        notifier, abandoned = self.grant("auditor"), self.first
        self.patch(network, "accepts_connections", lambda host, port: False)
        self.take_over(former, abandoned.hash)
        self.expect([self.backup], revoked=[notifier, abandoned])

    def test_an_archive_of_an_earlier_release_is_dated_by_its_time(self):
        clerk, doubtful = self.grant("clerk", territory=1), self.grant("portal")
        former = self.archive(is_released=True)
        link, late_clerk = self.grant("administrator"), self.grant("clerk", territory=1)
        self.take_over(former)
        self.expect([clerk, self.backup], [late_clerk], [doubtful, link])

    def test_invitations_that_an_earlier_release_left_are_listed(self):
        trusted, clerk = self.use_link(self.grant("administrator")), self.grant("clerk", territory=1)
        former = self.archive(is_released=True)
        link, standby = self.grant("administrator"), self.grant("operator")
        self.take_over(former, is_released=True)
        self.create(paths.HISTORY, json.dumps({"cluster_id": history.scan(self.machine).cluster_id, "index": 9}))
        browser = self.use_link(link)
        self.expect([trusted, clerk, self.backup], [browser, standby])
        guests.settle(self.state)
        self.assertEqual(self.check().status, "FIX")

    def test_without_an_archive_the_lost_machines_key_and_invitations_are_listed(self):
        link, lost = self.grant("administrator"), self.first
        self.take_over(first_machine.Secrets({}, {}, self.spare, {}))
        self.expect(unconfirmed=[link, lost, self.backup])

    def test_an_older_ledger_does_not_revive_this_machines_own_invitation_or_browser(self):
        partner = self.grant("portal")
        self.archive()
        forgotten, issued = self.grant("administrator"), self.grant("administrator")
        self.state.guests.append(Guest("administrator", issued.hash, expires=time.time() + 3600))
        browser = self.use_link(self.grant("administrator"))
        inheritance.review_own(self.state, self.machine, [])
        self.expect([partner, issued, self.backup], revoked=[forgotten, browser])

    def test_no_successor_is_abandoned_while_any_machine_answers_as_the_first_one(self):
        self.state.guests.append(Guest("gateway", self.grant("portal").hash, machine_id="g", address="gateway"))
        former = self.archive()
        self.take_over(former)
        winner, state = self.first, State()
        paths.MACHINE_KEY.unlink()
        self.patch(network, "addresses_of", lambda name: {"new"})
        self.patch(network, "is_own", lambda host: False)
        self.patch(roster, "other_hosts", lambda state: ["moved"])
        self.patch(network, "accepts_connections", lambda host, port: (host, port) in listening)
        for host in ("gateway", "new", "moved", "backup"):
            listening = {(host, mailbox.PORT), (host, 443)}
            with self.assertRaisesRegex(Failure, f"{host} answers .* still running"):
                first_machine.succeed(state, former, self.administrator, winner.hash)
        listening = {("backup", mailbox.PORT)}
        first_machine.succeed(state, former, self.administrator, winner.hash)


class Invitations(FirstMachine):
    def test_open_invitations_of_voters_are_counted_and_share_one_portal(self):
        self.create(paths.GATEWAY_CONFIG, "")
        self.patch(network, "is_loopback", lambda host: False)
        self.patch(invite.links, "serve", mock.Mock())
        issued = [invite.invite_machine(self.state, self.machine, kind, "127.0.0.1")
                  for kind in ("node", "standby", "node")]
        self.assertRegex(self.output.getvalue(), "(?s)two voters.*will also serve.*3 voters.*only the first to join")
        turns = {ticket.unseal(one.secret, (mailbox.directory_of(one.secret) / "parcel").read_bytes())["portal"]["turn"]
                 for one in issued[::2]}
        [turn] = turns
        self.assertIn(mailbox.name_of(bytes.fromhex(turn)), mailbox.keep_only.call_args.args[0])

    def test_a_refusal_names_the_takeover_only_if_the_first_machine_is_silent(self):
        paths.MACHINE_KEY.unlink()
        self.patch(cluster, "personal_key_path", lambda: self.root / "missing")
        for answers, advice in ((True, "The first machine is first$"), (False, "kezek-setup take-over")):
            self.patch(network, "accepts_connections", mock.Mock(return_value=answers))
            self.assertRaisesRegex(Failure, advice, invite.authorize_machine,
                                   State(link={"address": "first:7005"}), None)


class RevokedKeys(FirstMachine):
    def setUp(self):
        super().setUp()
        run = system.run
        self.patch(system, "run", lambda *words, **options: "" if words[0] == "systemctl" else run(*words, **options))
        self.patch(system, "is_enabled", lambda unit: False)

    def plan(self, end, *stolen):
        self.administrator.run("snapshot", "save", str(self.root / "copy"))
        return new_cluster.Plan(source.in_directory(self.root / "copy"),
                                first_machine.Secrets({}, {}, self.spare, {}), end, list(map(int, stolen)))

    def test_a_revoked_key_of_the_machine_or_a_service_is_replaced_before_its_restart(self):
        gateway = cluster.ensure_key(paths.GATEWAY_KEY)
        self.machine.grant(gateway.hash, "portal")
        for key in (gateway, self.first):
            self.administrator.revoke(key.hash)
        new = invite.authorize_machine(self.state, self.administrator.command[2])
        portal.replace_unauthorized_keys(self.state, self.administrator)
        self.machine = self.enterContext(cluster.connect(new))
        self.expect([new, cluster.Key.read(paths.GATEWAY_KEY)], revoked=[gateway, self.first])
        self.assertEqual(State.load().unapplied, [str(paths.GATEWAY_CONFIG)])

    def test_a_restore_grants_no_stolen_or_revoked_key_and_one_that_fails_changes_nothing(self):
        deputy, spare, own = self.grant("administrator"), self.number_of(self.spare), self.number_of(self.first)
        end = self.machine.latest_index()
        self.administrator.revoke(deputy.hash)
        self.machine.revoke(self.first.hash)
        self.state.save()
        plan, before = self.plan(end, own), paths.STATE.read_text()
        self.assertRaisesRegex(Failure, "restore on a new one", new_cluster.examine, self.state, plan)
        plan.stolen = [99]
        self.assertRaisesRegex(Failure, "no actor 99", new_cluster.examine, self.state, plan)
        self.assertRaisesRegex(Failure, "no actor 99", new_cluster.restore, self.state, plan, "127.0.0.1")
        self.assertEqual((paths.STATE.read_text(), cluster.Key.read(paths.MACHINE_KEY)), (before, self.first))

        plan.stolen = [int(spare)]
        [announced] = new_cluster.examine(self.state, plan)
        new_cluster.restore(self.state, plan, "127.0.0.1")
        self.assertEqual([self.state.unfinished[name] for name in ("withdrawals", "spare", "spared")],
                         [announced, "", deputy.hash])
        self.assertEqual({row["key_hash"] for row in rewind.actors(paths.NODE_DATA) if row["role"] != "none"},
                         {deputy.hash, self.backup.hash, cluster.Key.read(paths.MACHINE_KEY).hash} - {self.first.hash})
        self.assertTrue(cluster.is_administrator(rewind.actors(paths.NODE_DATA), self.state.unfinished["granter"]))

    def test_a_restore_that_the_last_release_left_unfinished_writes_its_ledger_again(self):
        plan = self.plan(self.machine.latest_index())
        self.state.unfinished = {"cluster_id": "ab" * 16, "to": str(plan.end), "ledger": "9 entries"}
        self.patch(restore, "surviving_cluster", lambda *_: None)
        self.patch(web, "require_room", lambda *_: None)
        restore.check(self.state, plan, history.of_copy(plan.found.ledger), {"address": "127.0.0.1"})
        self.assertEqual(self.state.unfinished, {"cluster_id": "ab" * 16})


class WrongClock(FirstMachine):
    def setUp(self):
        super().setUp()
        self.ahead_s = self.passed_s = 0
        true_time, monotonic = time.time, time.monotonic
        self.patch(time, "time", lambda: true_time() + self.passed_s + self.ahead_s)
        self.patch(time, "monotonic", lambda: monotonic() + self.passed_s + 3600)

    def is_link_open(self, ahead_s, passed_s=0):
        self.ahead_s, self.passed_s = ahead_s, self.passed_s + passed_s
        guests.settle(self.state)
        return any(guest.kind == "administrator" for guest in self.state.guests)

    def test_only_a_step_that_lasts_ends_an_invitation(self):
        guests.invite_browser(self.state, self.machine, "a.test")
        for ahead_s, passed_s in (0, 0), (55 * 86400, 0), (55 * 86400, 240), (0, 0), (0, 600), (55 * 86400, 0):
            self.assertTrue(self.is_link_open(ahead_s, passed_s))
        self.assertFalse(self.is_link_open(55 * 86400, 300))

    def test_an_invitation_that_was_issued_during_a_step_has_the_usual_lifetime(self):
        self.ahead_s = 55 * 86400
        guests.invite_browser(self.state, self.machine, "a.test")
        self.assertEqual([self.is_link_open(0, passed_s) for passed_s in (0, 300, 86000, 500)], [True] * 3 + [False])


if __name__ == "__main__":
    unittest.main()
