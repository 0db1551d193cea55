# SPDX-License-Identifier: Apache-2.0
"""Changes of a running town: the undo log, the question, domains, addresses and the erasure of a machine."""
import argparse
import json
import os
import subprocess
import sys
import unittest
from unittest import mock

import sandbox
from kezek_setup.backup import rounds
from kezek_setup.base import files, network, paths, system, transaction
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure
from kezek_setup.commands import change, consent, invite_administrator, move, questions
from kezek_setup.parts import addresses, cluster, erasure, mail, package, portal, web

SERVER = mail.MailServer("smtp://mail.kz", "kezek@a.kz", "name:old")


class Town(sandbox.Sandbox):
    def setUp(self):
        super().setUp()
        self.commands = self.patch(system, "attempt", mock.Mock(return_value=subprocess.CompletedProcess([], 0, b"")))
        self.state = State(answers={"domain": "a.kz", "mail_server": SERVER.url})
        portal.configure(self.state, "a.kz", SERVER, is_new_town=True)

    def contents(self):
        return {path: (path.read_bytes(), path.stat().st_mode) for path in self.root.rglob("*")
                if path.is_file() and path != paths.LOCK}


class Transactions(Town):
    def change(self):
        portal.configure(self.state, "b.kz", None, changes_domain=True)
        self.state.write_configuration(paths.NGINX_SITE, b"new")

    def restarted(self):
        return {call.args[2] for call in self.commands.call_args_list if "restart" in call.args[1]}

    def test_a_failed_change_is_undone_and_only_its_services_are_restarted(self):
        before = self.contents()
        with self.assertRaisesRegex(Failure, "cause\n.*as it was"), transaction.changing():
            self.change()
            raise Failure("cause")
        self.assertEqual((self.contents(), self.restarted()), (before, {"kezek-messages", "nginx"}))

    def test_a_killed_change_is_undone_even_if_the_first_rollback_is_interrupted(self):
        before = self.contents()
        if os.fork() == 0:
            with transaction.changing():
                self.change()
                os._exit(0)
        os.wait()
        self.assertNotEqual(self.contents(), before)
        with mock.patch.object(system, "is_enabled", side_effect=KeyboardInterrupt):
            self.assertRaises(KeyboardInterrupt, transaction.recover)
        with locked():
            self.assertEqual((self.contents(), self.restarted()), (before, {"kezek-messages", "nginx"}))

    def test_a_completed_change_stays(self):
        with transaction.changing():
            self.change()
        with locked():
            self.assertEqual(files.read_options(paths.NOTIFIER_CONFIG)["portal"], "https://b.kz")

    def test_a_rollback_returns_to_a_site_even_if_the_operator_has_moved_it_aside(self):
        self.state.answers["proxy"] = "10.0.0.9/32"
        self.create(paths.NGINX_CONFIG, "")
        with self.assertRaisesRegex(Failure, "cause"), change.transacting(self.state, "b.kz"):
            self.change()
            raise Failure("cause")
        self.assertEqual(web.Site.installed(), web.Site("a.kz", proxy="10.0.0.9/32"))

    def test_without_a_terminal_only_a_released_line_goes_on_unconfirmed(self):
        self.patch(sys, "stdin", mock.Mock(isatty=lambda: False))
        consent.require(["It hurts."], False, is_released=True)
        self.assertIn("It hurts.", self.output.getvalue())
        self.assertRaisesRegex(questions.Invalid, "--yes", consent.require, [], False)


class Settings(Town):
    def answers(self, **options):
        arguments = argparse.Namespace(**{"domain": None, "mail_login": None, **options})
        return questions.given(arguments, questions.in_effect(self.state, arguments))

    def test_an_edited_file_gets_the_change_and_keeps_its_edits(self):
        paths.NOTIFIER_CONFIG.write_text(paths.NOTIFIER_CONFIG.read_text() + "program = /bin/sms\nmail-per-day = 7\n")
        self.state.answers = self.answers(domain="b.kz", outbound_proxy="name:secret@proxy.kz:3128")
        portal.configure(self.state, "b.kz", SERVER, changes_domain=True)
        options = files.read_options(paths.NOTIFIER_CONFIG)
        self.assertEqual([options[name] for name in ("program", "mail-per-day", "portal")],
                         ["/bin/sms", "7", "https://b.kz"])
        self.assertFalse(self.state.may_replace(paths.NOTIFIER_CONFIG))
        for path in paths.NOTIFIER_CONFIG, paths.GATEWAY_CONFIG:
            self.assertEqual((files.read_options(path)["outbound-proxy"], path.stat().st_mode & 0o777),
                             ("http://name:secret@proxy.kz:3128", 0o640))

    def test_edited_options_that_nobody_asked_to_change_are_kept(self):
        for path, changes in ((paths.GATEWAY_CONFIG, {"outbound-proxy": "http://p.kz:1"}),
                              (paths.NOTIFIER_CONFIG, {"mail-login": self.create(self.root / "own", SERVER.login)})):
            path.write_text(text := files.change_options(path.read_text(), changes))
            portal.configure(self.state, "a.kz", SERVER)
            self.assertEqual(path.read_text(), text)

    def test_a_new_domain_keeps_the_sender(self):
        self.assertEqual(questions.default_sender(self.answers(domain="b.kz"), SERVER.login), "kezek@a.kz")

    def plan(self, resolving, dropped=(), **options):
        self.patch(network, "has_no_record", lambda name: name not in resolving)
        self.patch(network, "addresses_of", lambda name: {"10.0.0.1"} if name in resolving else set())
        answers = self.answers(**options)
        text = " ".join(change.plan(self.state, answers, list(dropped)))
        self.state.answers = answers
        self.state.write_configuration(paths.NGINX_SITE, web.render(web.Site.chosen(answers)).encode())
        return web.Site.installed().names, text

    def test_former_names_are_served_until_they_are_dropped_or_leave_the_dns(self):
        everywhere = ["a.kz", "b.kz", "c.kz"]
        for resolving, dropped, domain, names, sentence in (
                (everywhere, [], "b.kz", ("b.kz", "a.kz"), "a.kz keeps serving"),
                (everywhere, [], "c.kz", ("c.kz", "b.kz", "a.kz"), "b.kz keeps serving"),
                (everywhere, ["b.kz"], None, ("c.kz", "a.kz"), "b.kz will no longer"),
                (["a.kz"], [], "a.kz", ("a.kz",), "c.kz will no longer")):
            served, text = self.plan(resolving, dropped, domain=domain)
            self.assertEqual(served, names)
            self.assertIn(sentence, text)
        self.assertEqual(self.plan([], domain="a.kz"), (("a.kz",), ""))

    def test_an_impossible_domain_is_refused(self):
        self.assertRaisesRegex(Failure, "no DNS record", self.plan, ["a.kz"], domain="b.kz")
        self.assertRaisesRegex(Failure, "is the portal's name", self.plan, [], ["a.kz"])
        self.assertRaisesRegex(Failure, "mistyped", self.plan, [], ["c.kz"])
        self.create(paths.NGINX_SITE, "edited")
        self.assertRaisesRegex(Failure, "you have edited", self.plan, ["b.kz"], domain="b.kz")

    def test_an_own_certificate_is_compared_with_each_name(self):
        pem = str(self.root / "own.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=x", "-out", pem,
                        "-keyout", f"{pem}.key", "-addext", "subjectAltName=DNS:*.b.kz"], check=True,
                       capture_output=True)
        own = {"certificate": pem, "certificate_key": f"{pem}.key"}
        self.assertRaisesRegex(Failure, "not valid for b.kz", self.plan, [], domain="b.kz", **own)
        self.assertIn("not valid for a.kz", self.plan([], domain="q.b.kz", **own)[1])

    def test_a_node_is_not_restarted_onto_an_address_that_the_machine_lacks(self):
        self.create(paths.NODE_CONFIG, "peer = router.kz:7002\nclient = 10.0.0.33:7001\n")
        self.patch(network, "is_own", network.is_loopback)
        self.assertRaisesRegex(Failure, "client = 10.0.0.33", package.check_configuration, self.root, "1")

    def test_a_login_file_in_another_encoding_is_named(self):
        for encoding in "utf-16", "cp1251":
            path = self.create(self.root / "login.txt", "name:пароль".encode(encoding))
            self.assertRaisesRegex(Failure, "login.txt is not in UTF-8", mail.read_login, path)

    def test_wrong_values_are_refused(self):
        for parse, typed in (*((questions.parse_outbound_proxy, text) for text in (
                                "p.kz", "socks5://p.kz:1", "p.kz:0", "p.kz:1\nprogram = x", "a:b c@p.kz:1")),
                             (questions.parse_limit, "0"), (invite_administrator.parse_device, "a" * 65),
                             *((move.parse, text.split()) for text in (
                                "10.0.0.1", "a=10.0.0.256", "a=b:7001", "a=0.0.0.0", "a=localhost", "a=b b=a"))):
            with self.subTest(typed):
                self.assertRaises(questions.Invalid, parse, typed)


class Addresses(unittest.TestCase):
    text = "id = 2\nclient = 10.0.0.2:7001\npeer = 10.0.0.2:7002\nlead = never\njoin = yes\n"
    nodes = {1: "10.0.0.22:7001", 2: "10.0.0.2:7001"}

    def test_only_whole_hosts_are_replaced(self):
        self.assertEqual(addresses.substitute("10.0.0.2:1 10.0.0.22:1 110.0.0.2:1 [fd::1]:2",
                                              {"10.0.0.2": "fd::2", "fd::1": "a.kz"}),
                         "[fd::2]:1 10.0.0.22:1 110.0.0.2:1 a.kz:2")

    def test_the_admin_port_stays_on_the_loopback(self):
        text = "id = 1\npeer = 127.0.0.1:7002\nadmin = 127.0.0.1:7003\n"
        self.assertEqual(addresses.node_configuration(text, {"127.0.0.1": "10.0.0.1"}, {}, True),
                         text.replace("127.0.0.1", "10.0.0.1", 1))

    def test_an_unmoved_node_is_changed_only_without_a_quorum_and_only_once(self):
        moves = {"10.0.0.22": "10.0.1.1"}
        self.assertEqual(addresses.node_configuration(self.text, moves, self.nodes, True), self.text)
        listed = self.text.replace("join = yes\n", "[cluster]\n1 = 10.0.1.1:7002\n2 = 10.0.0.2:7002\n")
        for text in self.text, listed:
            self.assertEqual(addresses.node_configuration(text, moves, self.nodes, False), listed)


class Moves(Town):
    def move(self, *exit_codes, members=()):
        """Moves another machine. The nodes answer this machine's keys with EXIT_CODES, and accept any further ones."""
        self.state.cluster_ids = ["1"]
        self.state.save()
        described = json.dumps({"nodes": [{"id": 2, "client": "10.0.0.2:7001"}]})
        self.create(paths.CLUSTER_FILE, described)
        for path in paths.MACHINE_KEY, paths.GATEWAY_KEY:
            cluster.ensure_key(path)
        codes = iter(exit_codes)
        self.commands.side_effect = lambda *words, **_: subprocess.CompletedProcess(
            words, next(codes, 0) if "--timeout" in words else 0,
            (described if "describe" in words else json.dumps(members)).encode())
        self.patch(cluster, "personal_key_path", lambda: self.root / "none")
        self.patch(network, "accepts_connections", lambda *_: False)
        self.patch(move, "validate", lambda state, moves: moves)
        self.patch(portal, "start", mock.Mock())
        self.assertEqual(move.run(argparse.Namespace(moves=["10.0.0.2=10.0.1.2"], yes=True)), 0)
        return self.output.getvalue()

    def test_a_move_waits_for_other_machines_but_fails_with_a_revoked_key(self):
        members, refused = [{"id": 2, "client": "10.0.0.2:7001", "peer": "10.0.0.2:7002"}], cluster.EXIT_NOT_ALLOWED
        self.assertIn("by itself. So far, the nodes have no quorum", self.move(1))
        self.assertIn("by itself. So far, node 2 does not answer", self.move(members=members))
        for codes in [refused], [refused, refused]:
            self.assertRaisesRegex(Failure, "cannot finish", self.move, *codes, members=members)

    def test_a_duty_that_fails_after_a_move_is_reported(self):
        self.patch(rounds, "STEPS", {"portal": mock.Mock(side_effect=Failure("nginx is broken"))})
        self.assertIn("nginx is broken", self.move())
        self.assertEqual(addresses.pending(), {})


class Erasure(Town):
    def test_secrets_are_deleted_and_the_operator_s_files_are_kept(self):
        for path in (paths.PSEUDONYM_KEYS, paths.ADDRESSES / "addresses", paths.ARCHIVE_COPY, paths.ROSTER_IN_MEMORY,
                     paths.NODE_DATA.with_suffix(".old") / "key", paths.CERTBOT / "archive/a.kz/privkey1.pem"):
            self.create(path, "secret")
        kept = {self.create(path, "mine") for path in (paths.ALERT_SCRIPT, paths.CERTBOT / "archive/other.kz/key",
                                                       paths.CONFIG / "gateway.conf.example", self.root / "home/key")}
        (paths.NOTIFIER_KEY.parent / "link").symlink_to(self.root / "home")
        self.create(paths.NODE_CONFIG, f"data = {self.root}/home\n")
        self.assertEqual(erasure.kept(self.state), [self.root / "home"])
        erasure.erase(self.state)
        self.assertEqual(self.contents().keys(), kept)


if __name__ == "__main__":
    unittest.main()
