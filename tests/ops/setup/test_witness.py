# SPDX-License-Identifier: Apache-2.0
"""The log key and the origin, `kezek-setup witness`, and the alerts about witnesses, with a model of the gateway."""
import base64
import dataclasses
import io
import json
import sys
import unittest
from unittest import mock

import sandbox
from kezek_setup import main
from kezek_setup.backup import archive, town_files
from kezek_setup.base import files, paths, system, transaction
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.checks import delivery, survey
from kezek_setup.commands import check, questions, upkeep, witness
from kezek_setup.parts import cluster, further_gateway, log_identity, portal, web


def witness_key(name: str, seed: int = 1, key_type: int = 4) -> str:
    return log_identity.verifier_key(name, key_type, cluster.Key(bytes([seed]) * 32).public)


ONE, TWO = f"{witness_key('one')} https://one.kz", f"{witness_key('two', 2)} http://two.kz:7380/log"


class Town(sandbox.Sandbox):
    """A new town. Its gateway reads the configuration when it starts, and reports `states` for the witnesses."""

    def setUp(self) -> None:
        super().setUp()
        self.states: dict[str, dict] = {}
        self.history: list[dict] = [{"cluster": "new", "until": 90}]
        self.running: dict | None = None
        self.start_count = 0
        self.patch(portal, "status_page", self.status_page)
        self.patch(system, "start_service", self.start_service)
        self.patch(system, "is_enabled", lambda unit: False)
        self.patch(witness, "check_configuration", lambda text: None)
        self.patch(witness, "RETRY_TIMEOUT_S", 0)
        self.patch(sys, "stdin", io.StringIO())
        portal.configure(State.load(), "a.kz", None, is_new_town=True)
        portal.start(State.load())
        self.key = paths.LOG_KEY.read_bytes()

    def start_service(self, unit: str, restart: bool = False) -> None:
        if unit == portal.GATEWAY and restart:
            identity = log_identity.configured()
            self.start_count += 1
            self.running = {"origin": identity and identity.origin, "log_key": identity and identity.verifier_key(),
                            "witnesses": identity.witnesses if identity else []}

    def status_page(self, path: str) -> tuple[int, str]:
        if self.running is None:
            return 0, "no response"
        rows = [{"name": one.name, "key": one.key, "state": "cosigned", "size": 7, "time": "2027-01-04T10:00:00Z",
                 "is_silent": False, "problem": None, **self.states.get(one.name, {})}
                for one in self.running["witnesses"]]
        pages = {"/api/v1/witnesses": self.running | {"witnesses": rows},
                 "/api/v1/cluster": {"cluster": "new", "cluster nodes": self.history}}
        return 200, json.dumps(pages.get(path))

    def type(self, *words: str) -> tuple[int, str]:
        start = len(self.output.getvalue())
        return witness.run(main.parse("witness", list(words))), self.output.getvalue()[start:]

    def refuse(self, message: str, *words: str) -> None:
        """Types a command that must fail without any change to the gateway."""
        def snapshot() -> tuple:
            return {path: path.read_bytes() for path in paths.CONFIG.iterdir()}, self.start_count

        before = snapshot()
        with self.subTest(words=words):
            self.assertRaisesRegex(Failure, message, self.type, *words)
            self.assertEqual(snapshot(), before)

    def make_earlier_town(self) -> None:
        """Turns the town into one that was set up before there were witnesses."""
        State.load().write_configuration(paths.GATEWAY_CONFIG,
                                         log_identity.without_identity(paths.GATEWAY_CONFIG.read_text()).encode())
        paths.LOG_KEY.unlink()
        paths.LOG_OPTIONS.unlink()
        portal.start(State.load())


class Identity(Town):
    def test_the_verifier_key_is_that_of_go_s_signed_notes(self) -> None:
        example = "PeterNeumann+c74f20a3+ARpc2QcUPDhMQegwxbzhKqiBfsVkmqq/LDE4izWy10TW"
        self.assertEqual(log_identity.verifier_key("PeterNeumann", 1, base64.b64decode(example[-44:])[1:]), example)

    def test_the_identity_survives_a_new_domain_and_a_lost_configuration(self) -> None:
        self.type("add", ONE)
        before = paths.GATEWAY_CONFIG.read_text()
        for domain in "b.kz", "c.kz":
            portal.configure(State.load(), domain, None)
            self.assertEqual((paths.GATEWAY_CONFIG.read_text(), paths.LOG_KEY.read_bytes()), (before, self.key))
            paths.GATEWAY_CONFIG.unlink()
        self.assertIn("log-origin = a.kz\n", before)
        self.assertEqual(paths.LOG_KEY.stat().st_mode & 0o777, 0o600)

    def test_a_long_domain_leaves_room_for_restarts(self) -> None:
        origins = {log_identity.choose("a." * 120 + ending).origin for ending in ("kz", "uz")}
        self.assertEqual([len(origin) for origin in origins], [60, 60])

    def test_a_lost_key_is_replaced_only_without_witnesses_and_never_silently(self) -> None:
        paths.LOG_KEY.unlink()
        portal.configure(State.load(), "a.kz", None)
        self.assertIn("gets a new key", self.output.getvalue())
        self.type("add", ONE)
        for damage in paths.LOG_KEY.unlink, lambda: paths.LOG_KEY.write_text("damaged"):
            damage()
            self.refuse("Put it back", "add", TWO)
            self.assertRaisesRegex(Failure, "Put it back", portal.configure, State.load(), "a.kz", None)

    def test_an_earlier_town_gets_its_identity_with_the_first_witness(self) -> None:
        self.make_earlier_town()
        portal.configure(State.load(), "b.kz", None)
        self.assertIn("no log key yet", self.type()[1])
        self.assertFalse(paths.LOG_KEY.exists())
        self.assertIn("Generating a new log key", self.type("add", ONE)[1])
        self.assertEqual(self.running["origin"], "b.kz")

    def test_a_copy_of_the_key_is_accepted_until_there_is_a_witness(self) -> None:
        self.make_earlier_town()
        copy = str(self.create(self.root / "copy", self.key))
        for _ in range(2):
            self.type("add", ONE, "--log-key", copy, "--log-origin", "old.kz")
        self.assertEqual((paths.LOG_KEY.read_bytes(), self.running["origin"]), (self.key, "old.kz"))
        other = str(self.create(self.root / "other", cluster.Key.generate().pem))
        self.refuse("removed all witnesses", "add", TWO, "--log-key", other)
        self.refuse("removed all witnesses", "add", TWO, "--log-origin", "new.kz")


class Commands(Town):
    def test_adding_and_removing_are_idempotent(self) -> None:
        for words in [ONE], ONE.split(), [f"{ONE}/add-checkpoint"], [TWO]:
            self.assertRegex(self.type("add", *words)[1], "(one|two) cosigned 7 entries")
        self.assertEqual(self.start_count, 3)
        self.type("add", f"{ONE}/moved")
        self.assertEqual([one.url for one in self.running["witnesses"]], ["https://one.kz/moved", TWO.split()[1]])
        for message in "no longer a witness", "not a witness of this town, which has: two":
            self.assertIn(message, self.type("remove", "one")[1])
        self.assertEqual((self.start_count, len(self.running["witnesses"])), (5, 1))

    def test_an_interval_is_kept_until_another_is_given(self) -> None:
        for options, ending in (["--interval", "3600"], " 3600"), ([], " 3600"), (["--interval", "0"], ""):
            self.type("add", ONE, *options)
            portal.configure(State.load(), "a.kz", None)
            self.assertIn(f"witness = {ONE}{ending}\n", paths.GATEWAY_CONFIG.read_text())
        for text in "1h", "-1", "21601", "", "²":
            self.refuse("between 0 and 21600", "add", ONE, f"--interval={text}")
        self.refuse("applies only", "remove", "one", "--interval", "5")

    def test_a_change_whose_gateway_does_not_start_is_undone_and_can_be_repeated(self) -> None:
        self.make_earlier_town()
        self.history.append({"cluster": "old", "until": 50})
        self.states["one"] = {"state": "fork"}
        for words in ["add", ONE], ["restart", "--yes"], ["remove", "one"]:
            before = log_identity.known(), State.load()
            with mock.patch.object(portal, "start", side_effect=Failure("it does not start")):
                self.refuse("as it was before", *words)
            self.assertEqual((log_identity.known(), State.load()), before)
            self.type(*words)
            self.assertNotEqual(log_identity.known(), before[0])

    def test_a_change_that_was_killed_is_completed_by_repeating_it(self) -> None:
        with mock.patch.object(portal, "start", side_effect=SystemExit), mock.patch.object(transaction, "roll_back"):
            self.assertRaises(SystemExit, self.type, "add", ONE)
        self.assertEqual(self.type("add", ONE)[0], 0)

    def test_a_change_needs_a_ready_gateway(self) -> None:
        self.patch(portal, "STALL_TIMEOUT_S", 0)
        self.patch(portal, "status_page", lambda path: (503, "no leader"))
        self.refuse("nothing was changed, because the gateway is not ready: no leader", "add", ONE)

    def test_a_terminal_is_asked_only_about_a_real_change(self) -> None:
        self.patch(sys.stdin, "isatty", lambda: True)
        self.patch(questions, "ask", lambda question, parse: "n")
        for words in ["add", ONE], ["remove", "one"]:
            self.refuse("nothing was changed", *words)
            self.assertEqual([self.type(*words, "--yes")[0], self.type(*words)[0]], [0, 0])

    def test_a_change_during_the_question_is_not_overwritten(self) -> None:
        self.patch(sys.stdin, "isatty", lambda: True)
        self.patch(questions, "ask", lambda question, parse: self.type("add", TWO, "--yes") and "y")
        self.assertRaisesRegex(Failure, "changed meanwhile", self.type, "add", ONE)
        self.assertEqual([one.name for one in log_identity.known().witnesses], ["two"])

    def test_a_witness_that_does_not_cosign_is_told_what_to_add(self) -> None:
        for state in "unknown_log", "unknown_key", "unreachable":
            self.states["one"] = {"state": state, "size": 0, "time": None}
            for code, output in self.type("add", ONE), self.type():
                self.assertEqual(code, 1)
                self.assertIn(f"log key: {self.running['log_key']}", output)

    def test_bad_input_changes_nothing(self) -> None:
        self.type("add", ONE)
        key = witness_key("two", 2)
        for message, text in (
                ("and its URL", key), ("and its URL", f"{TWO}\nopen-entries = yes"),
                ("mistyped", f"{key[:-1]} https://a.kz"), ("mistyped", f"x{TWO}"),
                ("mistyped", f"{witness_key('қ', 2)} https://a.kz"), ("type 1", f"{witness_key('a', 2, 1)} http://a"),
                ("Ed25519 key .*not an ML-DSA key", f"{log_identity.verifier_key('a', 6, bytes(1312))} https://a.kz"),
                ("URL must", f"{key} a.kz"), ("URL must", f"{key} https://a.kz:0"), ("URL must", f"{TWO}?a"),
                ("too long", TWO + "g" * 120), ("same name", f"{witness_key('one', 2)} https://a.kz"),
                ("same public key", f"{witness_key('two')} https://a.kz")):
            self.refuse(message, "add", text)
        self.refuse("--log-origin must", "add", TWO, "--log-origin", "a b")
        self.refuse("name of one witness", "remove")
        for seed in range(2, 9):
            self.type("add", f"{witness_key(f'w{seed}', seed)} https://a.kz")
        self.refuse("at most 8", "add", f"{witness_key('w9', 9)} https://a.kz")

    def test_an_edited_file_gets_the_new_lines_and_still_counts_as_edited(self) -> None:
        paths.GATEWAY_CONFIG.write_text(paths.GATEWAY_CONFIG.read_text() + "open-entries = yes")
        self.assertEqual(self.type("add", ONE)[0], 0)
        portal.configure(State.load(), "a.kz", None)
        self.assertIn("open-entries = yes\n", paths.GATEWAY_CONFIG.read_text())
        comment = "# Шлюз\n".encode("cp1251")
        paths.GATEWAY_CONFIG.write_bytes(comment + paths.GATEWAY_CONFIG.read_bytes())
        self.type("add", TWO)
        self.assertEqual((paths.GATEWAY_CONFIG.read_bytes()[:len(comment)], len(self.running["witnesses"])),
                         (comment, 2))

    def test_a_further_gateway_only_shows_the_witnesses(self) -> None:
        State(link={"kind": "gateway"}).save()
        self.refuse("first machine", "add", ONE)
        self.assertIn("origin:  a.kz\n", self.type()[1])

    def test_a_restart_needs_a_restore_a_fork_and_a_confirmation_and_happens_once(self) -> None:
        self.type("add", ONE)
        self.states["one"] = {"state": "fork"}
        self.refuse("never restored", "restart", "--yes")
        self.history += [{"cluster": "oldest", "until": 20}, {"cluster": "old", "until": 50}]
        self.refuse("missing: --yes", "restart")
        self.patch(sys.stdin, "isatty", lambda: True)
        self.patch(questions, "ask", lambda question, parse: "n")
        self.refuse("nothing was changed", "restart")
        self.states["one"] = {"state": "unreachable"}
        self.refuse("no witness reports a fork", "restart", "--yes")
        self.states["one"] = {"state": "fork"}
        for _ in range(2):
            self.assertIn('"origin": "a.kz/restart-50"', self.type("restart", "--yes")[1])
            self.states["one"] = {"state": "unknown_log"}
        self.assertEqual((self.running["origin"], self.start_count), ("a.kz/restart-50", 3))
        self.states["one"] = {"state": "fork"}  # A second restore has kept the same entries.
        self.type("restart", "--yes")
        self.assertEqual(self.running["origin"], "a.kz/restart-50/restart-50")
        self.assertEqual(paths.LOG_KEY.read_bytes(), self.key)

    def test_check_reports_what_needs_the_operator(self) -> None:
        def finding(**row: object) -> str:
            self.states["one"] = row
            return check.check_witnesses(check.Machine(State.load(), None, [])).status

        self.assertEqual(finding(), "-")
        self.type("add", ONE)
        self.assertEqual([finding(), finding(state="unreachable"), finding(state="ahead")], ["ok"] * 3)
        self.assertEqual([finding(state="fork"), finding(state="unknown_log"), finding(is_silent=True),
                          finding(state="unreachable", time=None)], ["FIX"] * 4)
        paths.LOG_KEY.write_bytes(cluster.Key.generate().pem)
        self.assertRaisesRegex(Failure, "another log key", finding)


class Copies(Town):
    def setUp(self) -> None:
        super().setUp()
        self.patch(portal, "trusted_pseudonym_keys", lambda: b"keys")
        self.patch(portal, "key_hashes", set)
        self.patch(web.Site, "installed", lambda: web.Site("a.kz", proxy="10.0.0.9/32"))
        self.patch(web, "refresh", lambda state, site: None)
        self.patch(town_files, "STATE_DIRECTORIES", {})
        self.create(paths.PSEUDONYM_KEYS, "keys")
        paths.NOTIFIER_CONFIG.unlink()
        self.type("add", ONE)

    def put_back(self, stored: archive.Archive, is_own: bool) -> None:
        written = json.loads(stored.pop(archive.DESCRIPTION).content)["written"]
        if is_own:
            town_files.keep_identity(stored, written)
        town_files.put_back(State.load(), stored, written)

    def move_to_new_machine(self) -> None:
        for path in paths.GATEWAY_CONFIG, paths.LOG_KEY, paths.LOG_OPTIONS, paths.STATE, paths.PSEUDONYM_KEYS:
            path.unlink()

    def test_a_restore_brings_back_the_same_identity(self) -> None:
        stored, before = archive.collect(State.load()), log_identity.configured()
        self.assertEqual(stored[paths.LOG_KEY].owner, "kezek-gateway:kezek-gateway")
        self.move_to_new_machine()
        self.put_back(stored, is_own=False)
        self.assertEqual((log_identity.configured(), paths.LOG_KEY.read_bytes()), (before, self.key))
        self.assertEqual(self.type("add", TWO)[0], 0)

    def test_an_older_archive_puts_back_the_key_but_not_older_witnesses(self) -> None:
        stored = archive.collect(State.load())
        self.type("add", TWO)
        paths.LOG_KEY.unlink()
        self.put_back(stored, is_own=True)
        self.assertEqual((len(log_identity.configured().witnesses), paths.LOG_KEY.read_bytes()), (2, self.key))
        self.assertEqual(self.type("remove", "two")[0], 0)

    def test_an_archive_without_an_identity_restores_none(self) -> None:
        self.make_earlier_town()
        stored = archive.collect(State.load())
        paths.GATEWAY_CONFIG.unlink()
        self.put_back(stored, is_own=True)
        self.assertEqual((paths.GATEWAY_CONFIG.exists(), log_identity.known()), (True, None))

    def test_a_key_outside_the_configuration_s_directory_is_backed_up(self) -> None:
        elsewhere = self.create(self.root / "srv/key", self.key)
        paths.GATEWAY_CONFIG.write_text(dataclasses.replace(log_identity.configured(), key_path=elsewhere).options)
        self.assertEqual(archive.collect(State.load())[elsewhere].content, self.key)

    def test_a_lost_or_linked_key_replaces_no_good_copy(self) -> None:
        paths.LOG_KEY.unlink()
        for message in "missing", "symbolic link":
            self.assertRaisesRegex(Failure, message, archive.collect, State.load())
            self.assertRaisesRegex(Failure, message, further_gateway.describe)
            if message == "missing":
                paths.LOG_KEY.symlink_to(self.create(self.root / "root's key", self.key))

    def test_a_further_gateway_follows_the_identity(self) -> None:
        parcels = [further_gateway.describe()]
        self.type("add", TWO)
        parcels += [further_gateway.describe()] * 2
        paths.LOG_KEY.write_bytes(cluster.Key.generate().pem)
        parcels.append(further_gateway.describe())
        self.assertNotRegex(parcels[0]["configuration"], "log-|witness")
        self.move_to_new_machine()
        self.start_count, seen = 0, []
        for parcel in parcels:
            further_gateway.apply(State.load(), parcel)
            seen.append((len(self.running["witnesses"]), paths.LOG_KEY.read_bytes() == self.key, self.start_count))
        self.assertEqual(seen, [(1, True, 1), (2, True, 2), (2, True, 2), (2, False, 3)])

    def test_only_a_newer_gateway_gets_intervals_former_names_and_the_proxy_whose_login_stays_private(self) -> None:
        proxy = "outbound-proxy = http://name:secret@proxy.test:3128\n"
        State.load().write_configuration(paths.GATEWAY_CONFIG, (proxy + paths.GATEWAY_CONFIG.read_text()).encode(),
                                         0o640)
        self.type("add", TWO, "--interval", "600")
        self.assertEqual(paths.GATEWAY_CONFIG.stat().st_mode & 0o777, 0o640)
        self.patch(web.Site, "installed", lambda: web.Site("b.kz", proxy="10.0.0.9/32", former_domains=("a.kz",)))
        parcel = json.loads(json.dumps(further_gateway.describe()))
        self.move_to_new_machine()
        refresh = self.patch(web, "refresh", mock.Mock())
        owner_ids = self.patch(files, "owner_ids", mock.Mock(return_value=(-1, -1)))
        further_gateway.apply(State.load(), parcel)
        self.assertEqual([one.interval_s for one in self.running["witnesses"]], [0, 600])
        self.assertIn(proxy, paths.GATEWAY_CONFIG.read_text())
        self.assertEqual(paths.GATEWAY_CONFIG.stat().st_mode & 0o777, 0o640)
        owner_ids.assert_any_call("root:kezek-gateway")
        self.assertEqual(refresh.call_args.args[1], web.Site.installed())


class Alerts(Town):
    def setUp(self) -> None:
        super().setUp()
        self.told = self.root / "told"
        self.create(paths.ALERT_SCRIPT, f'#!/bin/sh\necho "$1 $3" >> {self.told}\n').chmod(0o755)
        self.patch(upkeep, "do_round", dict)
        self.patch(survey, "reach_cluster", lambda key: (None, [], False))
        self.patch(delivery, "CLEAR_S", 0)
        self.patch(check, "CHECKS", {"witnesses": check.check_witnesses})
        self.type("add", ONE)

    def alerts_after(self, **row: object) -> str:
        self.states["one"] = row
        self.told.write_text("")
        upkeep.run(main.parse("upkeep", []))
        return self.told.read_text().removeprefix("kezek-witnesses Kezek: ").strip()

    def test_a_silent_day_raises_one_warning(self) -> None:
        self.assertEqual(self.alerts_after(state="unreachable"), "")
        self.assertEqual(self.alerts_after(state="unreachable", is_silent=True), "the witness one does not cosign")
        self.assertEqual(self.alerts_after(state="unknown_log", is_silent=True), "")
        self.assertEqual(self.alerts_after(), "resolved: the witness one does not cosign")

    def test_a_fork_raises_one_alert_at_once_also_across_a_restart_of_the_gateway(self) -> None:
        self.assertEqual(self.alerts_after(state="fork"), "CRITICAL: the witness one reports a fork of a.kz")
        self.running = None
        self.assertEqual(self.alerts_after(), "")
        self.start_service(portal.GATEWAY, restart=True)
        for state in "waiting", "ahead", "fork":
            self.assertEqual(self.alerts_after(state=state), "")
        self.assertEqual(self.alerts_after(state="fork", is_silent=True), "")


if __name__ == "__main__":
    unittest.main()
