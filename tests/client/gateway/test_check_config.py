#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""--check-config of the node and of the gateway's processes reads the files of a start, and changes none of them."""
import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import portal

COMMANDS = {"node": [portal.cluster.PROGRAM], "gateway": [portal.GATEWAY], "keys": [portal.GATEWAY, "keys"],
            "messages": [portal.GATEWAY, "messages"]}
NODE = {"id": 1, "client": "127.0.0.1:1", "peer": "127.0.0.1:2", "admin": "127.0.0.1:3",
        "cluster-id": portal.cluster.CLUSTER_ID}
MAIL = {"portal": "https://kezek.example", "mail-server": "smtp://localhost", "mail-from": "kezek@example.kz"}


def text_of(settings: dict) -> str:
    return "".join(f"{key} = {value}\n" for key, value in settings.items())


class Files(unittest.TestCase):
    """The check as the current user, with relative paths."""

    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        mirror = {"endpoints": "127.0.0.1:1", "key": "key", "data": "mirror"}
        self.settings = {
            "node": NODE | {"data": "node"},
            "gateway": mirror | {"pages": "pages", "contacts": "contacts.json"},
            "keys": {"pseudonyms": "keys.socket", "pseudonym-keys": "pseudonym-keys"},
            "messages": mirror | MAIL | {"mail-login": "login", "addresses": "store", "messages": "messages.socket",
                                         "push-services": "push.example, other.example", "contacts": "contacts.json"},
        }
        for name, text in ("pages/kk/index.html", "a"), ("contacts.json", "{}"), ("login", "name:password"):
            self.write(name, text.encode())

    def write(self, name: str, content: bytes) -> None:
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        path.chmod(0o600)

    def snapshot(self) -> dict:
        return {path: (path.stat().st_mtime_ns, path.stat().st_size) for path in self.directory.rglob("*")}

    def check(self, program: str, changes: dict | None = None, content: bytes | None = None) -> tuple[int, str]:
        self.write("conf", content or text_of(self.settings[program] | (changes or {})).encode())
        before = self.snapshot()
        done = subprocess.run([*COMMANDS[program], "--check-config", "--config", "conf"], cwd=self.directory,
                              capture_output=True, text=True, errors="replace", timeout=portal.cluster.PATIENCE_S)
        self.assertEqual(self.snapshot(), before)
        return done.returncode, done.stderr

    def test_files_that_the_first_start_generates_may_be_missing(self):
        for program in COMMANDS:
            with self.subTest(program):
                self.assertEqual(self.check(program), (0, ""))

    def test_a_wrong_value_is_reported_with_its_line(self):
        for program, key, value, advice in (
                ("gateway", "contacts", "missing.json", "create it, or correct the path"),
                ("gateway", "pages", "missing", "create it, or correct the path"),
                ("gateway", "cluster-file", "missing", "create it, or correct the path"),
                ("gateway", "cluster-file", "login", "login"),
                ("gateway", "endpoints", "node1", "is not HOST:PORT"),
                ("gateway", "key", "missing/key", "cannot write in the directory missing"),
                ("gateway", "data", "login", "login is not a directory"),
                ("gateway", "origins", "portal.example", "such as https://portal.example"),
                ("keys", "pseudonyms", "missing/socket", "cannot write in the directory missing"),
                ("keys", "pseudonyms", "login", "login exists and is not a socket"),
                ("messages", "messages", "login", "login exists and is not a socket"),
                ("messages", "mail-login", "missing", "create it, or correct the path"),
                ("messages", "mail-server", "mail.example", "allowed: smtp://"),
                ("messages", "mail-from", "nobody", "an address such as kezek@example.kz"),
                ("messages", "push-services", "https://push.example", "allowed: host names"),
                ("messages", "messages", "missing/socket", "cannot write in the directory missing"),
                ("node", "data", "missing/node", "cannot write in the directory missing")):
            with self.subTest(program=program, key=key, value=value):
                code, said = self.check(program, {key: value})
                line = list(self.settings[program] | {key: value}).index(key) + 1
                self.assertEqual(code, 2, said)
                self.assertRegex(said, f": conf:{line}: (--)?{key}.*{re.escape(advice)}")

    def test_an_ml_dsa_key_of_a_witness_gets_advice_about_its_ed25519_key(self):
        witness = f"a.kz+01020304+Bg{'A' * 1749}= https://a.kz"
        self.assertIn("a witness's Ed25519 key", self.check("gateway", {"witness": witness})[1])
        done = subprocess.run([portal.GATEWAY, "--check-config", "--witness", witness], capture_output=True, text=True)
        self.assertIn("Ed25519 key, not an ML-DSA key", done.stderr)

    def test_a_comment_or_quotation_marks_do_not_become_a_part_of_a_value(self):
        for program, key in (("node", "data"), ("node", "peer"), ("gateway", "data"), ("gateway", "key"),
                             ("gateway", "endpoints"), ("keys", "pseudonyms"), ("keys", "pseudonym-keys"),
                             ("messages", "addresses"), ("messages", "messages"), ("messages", "push-services")):
            line = list(self.settings[program]).index(key) + 1
            for form, advice in (("{}  # see /etc/kezek", "a line of its own"), ("{}\t#note", "a line of its own"),
                                 ("# {}", "a line of its own"), ('"{}"', "quotation"), ("'{}'", "quotation"),
                                 ("«{}»", "quotation"), ('{},"other"', "quotation"), ("{}\u00a0", "no-break space")):
                with self.subTest(program=program, key=key, form=form):
                    code, said = self.check(program, {key: form.format(self.settings[program][key])})
                    self.assertEqual(code, 2, said)
                    self.assertRegex(said, f"conf:{line}: {key}: .*{advice}")

    def test_an_existing_name_may_look_like_a_comment_or_a_quotation(self):
        for name in "disk #2", '"disk"':
            (self.directory / name).mkdir()
            self.assertEqual(self.check("node", {"data": name}), (0, ""))
            self.assertEqual(self.check("messages", {"addresses": name, "messages": f"{name}/socket"}), (0, ""))
            self.assertEqual(self.check("node", {"data": f"{name}/node # the ledger"})[0], 2)
        self.assertEqual(self.check("node", {"data": "o'neil#2", "cluster": f"1=127.0.0.1:2#{'ab' * 32}"})[0], 0)

    def test_the_permanent_name_of_a_ledger_is_taken_as_it_is(self):
        subprocess.run([portal.KEZEK, "--key", self.directory / "log.key", "key", "show"], check=True,
                       capture_output=True)
        self.assertEqual(self.check("gateway", {"log-key": "log.key", "log-origin": "'kezek.example'"}), (0, ""))

    def test_a_flag_that_is_set_to_no_is_off(self):
        for program, flag, others in (("node", "join", {"cluster": "1=127.0.0.1:2"}),
                                      ("gateway", "population-parent", {}),
                                      ("gateway", "demo", {"listen": "0.0.0.0:1"})):
            with self.subTest(flag):
                self.assertEqual(self.check(program, others | {flag: "yes"})[0], 2)
                self.assertEqual(self.check(program, others | {flag: "no"}), (0, ""))

    def test_a_socket_path_that_would_be_truncated_is_refused(self):
        for program, key in (("gateway", "pseudonyms"), ("gateway", "messages"), ("keys", "pseudonyms"),
                             ("messages", "messages")):
            with self.subTest(program=program, key=key):
                self.assertEqual(self.check(program, {key: "қ" * 53 + "a"}), (0, ""))
                code, said = self.check(program, {key: "қ" * 54})
                self.assertEqual(code, 2, said)
                self.assertRegex(said, rf"conf:\d+: (--)?{key}: .* at most 107 bytes, but this one has 108")

    def test_a_broken_file_is_named(self):
        for program, name, content, message in (
                ("gateway", "contacts.json", b'{\n"territories": {},\n}', "contacts.json:3: "),
                ("gateway", "contacts.json", b"[]", "contacts.json:1: the file must be a JSON object"),
                ("gateway", "contacts.json", "{}".encode("utf-16"), "save it again as UTF-8"),
                ("gateway", "key", b"text", "key has no Ed25519 key"),
                ("gateway", "mirror/identity", b"text", "mirror/identity"),
                ("keys", "pseudonym-keys", b"22 text\n", "pseudonym-keys:1: "),
                ("messages", "contacts.json", b"[]", "contacts.json:1: the file must be a JSON object"),
                ("messages", "key", b"text", "key has no Ed25519 key"),
                ("messages", "login", b"password\n", "login:1: the first line must be NAME:PASSWORD"),
                ("messages", "login", "a:b".encode("utf-16"), "save it again as UTF-8"),
                ("messages", "login", b"a:" + b"b" * 600, "login:1: the line is too long"),
                ("messages", "store/addresses", b"text", "store/addresses is not a subscription store"),
                ("messages", "store/push-key", b"text", "store/push-key has no P-256 key"),
                ("node", "node/key", b"text", "node/key has no Ed25519 key"),
                ("node", "node/identity", b"text", "node/identity"),
                ("node", "node/ledger/data.mdb", b"", "its identity file, which stores the node's vote, is missing")):
            with self.subTest(program=program, name=name, content=content[:20]):
                self.setUp()
                self.write(name, content)
                code, said = self.check(program)
                self.assertIn(code, (2, 3), said)
                self.assertIn(message, said)

    def test_a_configuration_from_any_editor_is_read_or_explained(self):
        for program in "node", "gateway", "messages":
            text = text_of(self.settings[program])
            if program == "node":
                text += "[cluster]\n1 = 127.0.0.1:2\n2 = 127.0.0.1:5\n"
            for name, variant in {"Windows": "\ufeff" + text.replace("\n", "\r\n"), "no newline": text.strip(),
                                  "trailing spaces": text.replace("\n", " \t\n"),
                                  "indented": text.replace("\n", "\n  "),
                                  "long first comment": "\ufeff# " + "x" * 300 + "\n" + text}.items():
                with self.subTest(program=program, variant=name):
                    self.assertEqual(self.check(program, content=variant.encode()), (0, ""))
            for encoding in "utf-16", "utf-16-le", "utf-16-be":
                with self.subTest(program=program, variant=encoding):
                    self.assertIn("conf:1: the file is saved as UTF-16; save it again as UTF-8",
                                  self.check(program, content=text.encode(encoding))[1])

    def test_the_files_of_running_processes_are_checked(self):
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            node = town.nodes[1].directory
            mirror = {"key": town.directory / "gateway/kezek/key", "data": town.directory / "copy"}
            self.assertEqual(self.check("node", {"data": node}), (0, ""))
            self.assertEqual(self.check("gateway", mirror), (0, ""))
            self.assertEqual(self.check("keys", {"pseudonym-keys": town.directory / "pseudonym-keys"}), (0, ""))
            self.assertIn("belongs to node 1", self.check("gateway", {"data": node})[1])
            code, said = self.check("node", {"data": node, "cluster-id": "ab" * 16})
            self.assertEqual(code, 3)
            self.assertIn("correct the directory or the cluster id", said)


class Packaged(unittest.TestCase):
    """The check with the package's users and paths, which exist only in a mount namespace of this test."""

    USERS = {"kezek": 64001, "kezek-gateway": 64002, "kezek-messages": 64003, "kezek-pseudonyms": 64004}

    def setUp(self):
        if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "true"], capture_output=True).returncode != 0:
            self.skipTest("needs root and a mount namespace")
        self.root = root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in "etc/kezek", "var/lib", "run", "opt":
            (root / name).mkdir(parents=True)
        for program in portal.cluster.PROGRAM, portal.GATEWAY:
            shutil.copy(shutil.which(program), root / "opt")
        with contextlib.suppress(FileNotFoundError):
            shutil.copy("/etc/ld.so.cache", root / "etc")
        self.write("etc/passwd", "".join(f"{name}:x:{n}:{n}::/:/bin/false\n" for name, n in self.USERS.items()))
        self.write("etc/group", "".join(f"{name}:x:{n}:\n" for name, n in self.USERS.items()))
        self.write("etc/kezek/contacts.json", "{}")
        self.write("etc/kezek/mail-login", "name:password", 0o600)
        self.write("etc/kezek/kezekd.conf", text_of(NODE | {"data": "/var/lib/kezek"}))
        for name, settings in (("gateway", {"contacts": "/etc/kezek/contacts.json"}),
                               ("messages", MAIL | {"mail-login": "/etc/kezek/mail-login",
                                                    "addresses": "/var/lib/kezek-messages/addresses",
                                                    "messages": "/run/kezek-messages/socket"})):
            mirror = {"endpoints": "127.0.0.1:1", "key": f"/var/lib/kezek-{name}/key",
                      "data": f"/var/lib/kezek-{name}/ledger"}
            self.write(f"etc/kezek/{name}.conf", text_of(mirror | settings))

    def write(self, name: str, text: str, mode: int = 0o644) -> None:
        (self.root / name).write_text(text)
        (self.root / name).chmod(mode)

    def make_state(self, user: str) -> None:
        (self.root / "var/lib" / user).mkdir(0o700)
        os.chown(self.root / "var/lib" / user, self.USERS[user], self.USERS[user])

    def check(self, command: str, user: int = 0) -> tuple[int, str]:
        return self.run_as(user, f"/opt/{command} --check-config")

    def run_as(self, user: int, command: str) -> tuple[int, str]:
        script = (f"for name in opt run var/lib etc; do mount -n --bind {self.root}/$name /$name; done; "
                  f"exec setpriv --reuid {user} --regid {user} --clear-groups {command}")
        done = subprocess.run(["unshare", "--mount", "sh", "-ec", script], capture_output=True, text=True,
                              timeout=portal.cluster.PATIENCE_S)
        return done.returncode, done.stderr

    def assert_refused(self, command: str, message: str) -> None:
        code, said = self.check(command)
        self.assertEqual(code, 2, said)
        self.assertIn(message, said)

    def test_root_checks_as_the_user_of_the_gateway(self):
        command = "kezek-gateway --config /etc/kezek/gateway.conf"
        self.assertEqual(self.check(command), (0, ""))
        self.assert_refused(f"{command} --contacts /home/contacts.json", "the systemd unit hides /home")
        for name in "contacts.json", "gateway.conf":
            (self.root / "etc/kezek" / name).chmod(0o600)
            self.assert_refused(command, f"the service's user kezek-gateway cannot read /etc/kezek/{name}; ")

    def test_only_the_default_mail_login_may_belong_to_root(self):
        command = "kezek-gateway messages --config /etc/kezek/messages.conf"
        self.assertEqual(self.check(command), (0, ""))
        self.write("etc/kezek/other", "name:password", 0o600)
        self.assert_refused(f"{command} --mail-login /etc/kezek/other", "kezek-messages cannot read /etc/kezek/other")
        self.write("etc/kezek/mail-login", "password", 0o600)
        self.assert_refused(command, "/etc/kezek/mail-login:1: ")

    def test_the_notifier_reads_the_credential_in_place_of_a_login_of_root(self):
        self.make_state("kezek-messages")
        self.write("run/mail-login", "an invalid login, which ends the start")
        _, said = self.run_as(self.USERS["kezek-messages"], "env CREDENTIALS_DIRECTORY=/run "
                              "/opt/kezek-gateway messages --config /etc/kezek/messages.conf")
        self.assertIn("mail-login:1: the first line must be NAME:PASSWORD", said)

    def test_pseudonym_keys_that_root_restored_are_refused(self):
        self.make_state("kezek-pseudonyms")
        self.write("var/lib/kezek-pseudonyms/keys", f"22 {'ab' * 32}\n", 0o600)
        self.assert_refused("kezek-gateway keys --pseudonyms /run/kezek-pseudonyms/socket "
                            "--pseudonym-keys /var/lib/kezek-pseudonyms/keys", "make kezek-pseudonyms its owner")

    def test_the_data_of_a_node_must_belong_to_its_user(self):
        command = "kezekd --config /etc/kezek/kezekd.conf"
        self.assertEqual(self.check(command, user=64100), (0, ""))
        self.make_state("kezek")
        self.write("var/lib/kezek/a-copy-of-the-operator", "", 0o600)
        self.assertEqual(self.check(command), (0, ""))
        self.write("var/lib/kezek/journal", "")
        self.assert_refused(command, "kezek cannot read and write /var/lib/kezek/journal; make kezek its owner")

        code, said = self.check(command, user=64100)
        self.assertEqual(code, 0, said)
        self.assertIn("not_checked path=/var/lib/kezek help=run this command with sudo", said)
        os.chown(self.root / "var/lib/kezek", 0, 0)
        code, said = self.check(command)
        self.assertEqual(code, 0, said)
        self.assertIn("systemd gives it to kezek at the next start", said)


if __name__ == "__main__":
    unittest.main(verbosity=2)
