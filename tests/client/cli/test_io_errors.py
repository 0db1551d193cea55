#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The programs other than the node write their files durably, and never take an I/O error for an absent file, the end
of a file, or success.

The programs are KEZEK, KEZEK_AUDIT and KEZEK_GATEWAY of the environment.
"""
import fcntl
import json
import os
import pathlib
import re
import shutil
import struct
import subprocess
import tempfile
import unittest
from collections.abc import Iterator

import fake_node as fake
import tracing
from cli_case import KEZEK, Case, nobody
from test_restore import CONFIGURATION
from test_snapshot import AUDIT, FIRST, TERRITORY, withdraw

GATEWAY = os.environ.get("KEZEK_GATEWAY", "kezek-gateway")


class Traced(Case):
    def setUp(self):
        super().setUp()
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="kezek-test-"))).resolve()
        self.place = self.root / "place"
        self.place.mkdir()
        self.environment = {"XDG_CONFIG_HOME": str(self.place / "home"), "KEZEK_ENDPOINTS": self.node.address}
        self.keys = [GATEWAY, "keys", "--generate", "--pseudonym-keys", self.place / "pseudonyms"]
        self.messages = [GATEWAY, "messages", "--messages", self.place / "missing/socket", "--endpoints", nobody(),
                         "--addresses", self.place / "book", "--data", self.place / "copy", "--key", self.place / "key",
                         "--portal", "http://127.0.0.1"]

    def execute(self, *command) -> str:
        done = subprocess.run(command, env=os.environ | self.environment, capture_output=True, text=True, timeout=60)
        return done.stdout + done.stderr

    def save(self, name: str, count: int, last: bytes | None = None) -> pathlib.Path:
        """Makes a ledger of `count` entries. `last` is the record of the last one."""
        self.node.as_of = count
        self.node.entries = {1: fake.entry(FIRST), 2: fake.entry(TERRITORY)} | {
            index: fake.entry(withdraw(index), word="unknown_application") for index in range(3, count + 1)}
        if last is not None:
            self.node.entries[count] = fake.entry(last)
        self.kezek("snapshot", "save", str(self.place / name))
        return self.place / name

    def configure(self) -> pathlib.Path:
        file = self.place / "kezekd.conf"
        file.write_text(CONFIGURATION.format(data=self.place / "data", number="ab" * 16))
        return file


class Durability(Traced):
    def trace(self, *command) -> str:
        return "\n".join(call.line for call in tracing.run(command, self.environment)[1])

    def assert_durable_file(self, trace: str, path: pathlib.Path):
        name, directory = re.escape(str(path)), re.escape(str(path.parent))
        self.assertRegex(trace, rf'fsync\(\d+<({name}\.\w+)>\) += 0\n(close.*\n)?(rename|link).*"\1".*"{name}".* = 0\n'
                                rf"((unlink|open).*\n)*fsync\(\d+<{directory}>\) += 0")
        self.assertEqual(list(path.parent.glob(f"{path.name}.*")), [])

    def assert_durable_directory(self, trace: str, path: pathlib.Path):
        name, parent = re.escape(str(path)), re.escape(str(path.parent))
        self.assertRegex(trace, rf'mkdir.*"{name}".* = 0\nopen.*\nfsync\(\d+<{parent}>\) += 0')

    def test_a_clients_key_and_its_new_directories_are_durable(self):
        trace = self.trace(KEZEK, "key", "show")
        self.assert_durable_file(trace, self.place / "home/kezek/key")
        self.assert_durable_directory(trace, self.place / "home")
        self.assert_durable_directory(trace, self.place / "home/kezek")

    def test_new_names_in_a_directory_that_cannot_be_read_are_durable(self):
        command = [KEZEK, "key", "show"]
        calls = tracing.run(command, self.environment)[1]
        for parent, name in ("home/..", "home"), ("home/kezek", "home/kezek/key"):
            shutil.rmtree(self.place / "home")
            call = next(call for call in calls if f'"{self.place}/{parent}", O_RDONLY' in call.line)
            done, made = tracing.run(command, self.environment, call, "EACCES")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertRegex("\n".join(call.line for call in made), rf"syncfs\(\d+<.*/place/{name}>\) += 0")

    def test_the_pseudonym_keys_are_durable(self):
        self.assert_durable_file(self.trace(*self.keys), self.place / "pseudonyms")

    def test_a_remembered_cluster_is_durable(self):
        trace = self.trace(KEZEK, "endpoint", "status")
        [file] = self.place.glob("home/kezek/known/*.kezek")
        self.assert_durable_file(trace, file)
        self.assert_durable_directory(trace, file.parent)

    def test_a_rewritten_configuration_is_durable(self):
        trace = self.trace(KEZEK, "snapshot", "restore", self.save("long", 6), "--config", self.configure())
        self.assert_durable_file(trace, self.place / "kezekd.conf")


class Errors(Traced):
    def failures(self, command: list, *patterns: str,
                 errno: str = "EIO") -> Iterator[tuple[subprocess.CompletedProcess, str]]:
        """Runs the command once for each call that matches a pattern, and makes that call fail. Every run starts from
        the present files. Yields the process and a description of the run."""
        before = self.root / "before"
        shutil.copytree(self.place, before, symlinks=True)
        calls = [call for call in tracing.run(command, self.environment)[1] if str(self.place) in call.line]
        for pattern in patterns:
            chosen = [call for call in calls if re.match(pattern, call.line)]
            self.assertTrue(chosen, f"no call matches {pattern}")
            for call in chosen:
                shutil.rmtree(self.place)
                shutil.copytree(before, self.place, symlinks=True)
                done, _ = tracing.run(command, self.environment, call, errno)
                yield done, f"{call.line}\nexit code {done.returncode}\n{done.stdout}{done.stderr}"
        shutil.rmtree(before)

    def assert_reported(self, done: subprocess.CompletedProcess, description: str):
        self.assertGreater(done.returncode, 0, description)
        self.assertIn(tracing.EIO, done.stderr, description)

    def assert_all_reported(self, command: list, *patterns: str):
        for done, description in self.failures(command, *patterns):
            self.assert_reported(done, description)

    def test_a_new_file_is_complete_or_absent_after_any_failure(self):
        file = self.place / "pseudonyms"
        steps = [rf"{name}.*pseudonyms\." for name in ("open", "p?write", "fchmod", "fsync", "close", "link")]
        steps.append(r"fsync.*/place>")
        for done, description in self.failures(self.keys, *steps):
            self.assert_reported(done, description)
            self.assertIn([path.stat().st_size for path in self.place.iterdir()], ([], [100 * 68]), description)
        self.assertTrue(file.exists())  # the last failure was the sync of the directory

    def test_unreadable_pseudonym_keys_are_neither_replaced_nor_cut_short(self):
        self.execute(*self.keys)
        keys = (self.place / "pseudonyms").read_bytes()
        reading = [GATEWAY, "keys", "--fingerprint", "--pseudonym-keys", self.place / "pseudonyms"]
        for done, description in self.failures(reading, r"(f?access|open|read).*/pseudonyms"):
            self.assertEqual((self.place / "pseudonyms").read_bytes(), keys, description)
            self.assert_reported(done, description)

    def test_an_unreadable_client_key_is_not_replaced(self):
        self.execute(KEZEK, "key", "show")
        key = (self.place / "home/kezek/key").read_bytes()
        for done, description in self.failures([KEZEK, "key", "show"], r"(open|read).*/key\b"):
            self.assertEqual((self.place / "home/kezek/key").read_bytes(), key, description)
            self.assert_reported(done, description)

    def test_unreadable_news_of_a_cluster_file_is_not_taken_for_none(self):
        self.execute(KEZEK, "endpoint", "status")
        [known] = self.place.glob("home/kezek/known/*.kezek")
        shutil.copy(known, known.with_suffix(".news"))
        shutil.copy(known, self.place / "given")
        self.assert_all_reported([KEZEK, "--cluster-file", self.place / "given", "endpoint", "status"],
                                 r"(open|read).*\.news")

    def test_a_load_reports_a_failed_read_and_sends_no_part_of_a_line(self):
        file = self.place / "commands"
        file.write_text(json.dumps({"type": "withdraw", "application": 1}))
        self.assert_all_reported([KEZEK, "load", file], r"(read|lseek|\w*stat).*/commands")
        self.assertEqual(len(self.node.records), 1)  # from the run without a failure

    def test_an_import_reports_a_failed_read_or_listing(self):
        (self.place / "lines").write_text(self.execute(AUDIT, "export", "--data", self.save("long", 6)))
        (self.place / "data").mkdir()
        command = [AUDIT, "import", "--from", self.place / "lines", "--data", self.place / "data"]
        for done, description in self.failures(command, r"read.*/lines", r"getdents.*/data>"):
            self.assert_reported(done, description)
            self.assertFalse((self.place / "data/ledger").exists(), description)

    def test_an_unreadable_file_is_not_taken_for_a_proof(self):
        data = self.save("long", 6)
        (self.place / "lines").write_text(self.execute(AUDIT, "export", "--data", data))
        self.assert_all_reported([AUDIT, "verify", "--data", data, "--checkpoint", self.place / "lines"],
                                 r"read.*/lines")

    def test_an_export_and_a_report_fail_when_their_file_is_not_stored(self):
        data = self.save("long", 6)
        for name in "export", "report":
            self.assert_all_reported([AUDIT, name, "--data", data, "--out", self.place / name],
                                     *(f"{call}.*/{name}>" for call in ("write", "fdatasync", "close")))

    def test_a_restore_does_not_replace_a_newer_ledger_that_it_cannot_read(self):
        command = [KEZEK, "snapshot", "restore", self.save("short", 3), "--data", self.save("data", 6)]
        reads = r"(open|pread).*/data/ledger/data\.mdb", r"pread.*/data/identity"
        for done, description in self.failures(command, *reads):
            self.assertEqual(list(self.place.glob("data/before-restore-*")), [], description)
            self.assert_reported(done, description)

    def test_a_repeated_restore_reports_each_identity_that_it_cannot_read(self):
        data = self.save("data", 3)
        command = [KEZEK, "snapshot", "restore", self.save("long", 6), "--data", data]
        self.execute(*command)
        self.assert_all_reported(command, r"pread.*/data/identity")
        shutil.copy(data / "identity", data / "before-restore-1")
        self.assert_all_reported([*command, "--label", "again"], r"pread.*/before-restore-1/identity")

    def test_a_restore_reports_files_that_it_cannot_examine_or_read(self):
        self.save("data", 3)
        command = [KEZEK, "snapshot", "restore", self.save("long", 6), "--config", self.configure()]
        self.assert_all_reported(command, r'\w*stat.*/data/(identity|journal)"', r"read.*/kezekd\.conf>")

    def test_unreadable_addresses_are_not_replaced(self):
        self.execute(*self.messages)
        file = self.place / "book/addresses"
        content = file.read_bytes()
        for done, description in self.failures(self.messages, r'open.*/addresses", O_RDWR', r"pread.*/addresses>"):
            self.assert_reported(done, description)
            self.assertEqual(file.read_bytes(), content, description)

    def test_an_unreadable_mail_login_is_reported(self):
        (self.place / "login").write_text("name:password")
        self.assert_all_reported([*self.messages, "--mail-server", f"smtp://{nobody()}", "--mail-from", "a@example.kz",
                                  "--mail-login", self.place / "login"], r"read.*/login>")

    def gateway(self) -> list:
        for name, text in ("pages/index.html", "a"), ("pages/more/index.html", "b"), ("contacts", "{}"), ("conf", "#"):
            (self.place / name).parent.mkdir(exist_ok=True)
            (self.place / name).write_text(text)
        # The cluster file is missing, so the gateway exits after it has read the other files.
        return [GATEWAY, "--config", self.place / "conf", "--pages", self.place / "pages",
                "--contacts", self.place / "contacts", "--data", self.place / "copy",
                "--key", self.place / "key", "--cluster-file", self.place / "missing"]

    def test_the_gateway_does_not_start_with_a_part_of_its_files(self):
        command = self.gateway()
        self.assert_all_reported(command, r"getdents.*/pages", r'\w*stat.*/pages/more/index.html"', r"read.*/pages/",
                                 r'open.*/pages/more"', r"read.*/contacts>")

    def test_the_gateway_skips_link_cycles_and_directories_without_access(self):
        command = self.gateway()
        for name, target in ("self", "."), ("more/up", ".."), ("loop", "loop"):
            (self.place / "pages" / name).symlink_to(target)
        for done, description in self.failures(command, r'open.*/pages/more"', errno="EACCES"):
            self.assertIn(f"cluster file {self.place}/missing", done.stderr, description)

    def test_an_unreadable_argument_is_not_a_usage_error(self):
        self.execute(KEZEK, "endpoint", "status")
        [known] = self.place.glob("home/kezek/known/*.kezek")
        (self.place / "proof").write_text("#")
        check = [AUDIT, "check", self.place / "proof", "--cluster-file", known]
        for command, file in (self.gateway(), "/conf"), (check, "/proof"), (check, known.name):
            for errno, code in ("EIO", 1), ("EACCES", 2):
                for done, description in self.failures(command, rf"(open|read).*{file}\b", errno=errno):
                    self.assertEqual(done.returncode, code, description)

    def test_a_cluster_file_is_read_to_its_end(self):
        self.execute(KEZEK, "endpoint", "status")
        [known] = self.place.glob("home/kezek/known/*.kezek")
        content = known.read_bytes()
        reader, writer = os.pipe2(os.O_DIRECT)  # each read returns the bytes of one write
        self.addCleanup(os.close, reader)
        os.write(writer, content[:10])
        os.write(writer, content[10:])
        os.close(writer)
        (self.place / "proof").touch()
        done = subprocess.run([AUDIT, "check", self.place / "proof", "--cluster-file", "/dev/stdin"], stdin=reader,
                              capture_output=True, text=True, timeout=60)
        self.assertIn("proof is empty", done.stderr)

    def test_an_unreadable_trail_is_reported_and_kept(self):
        application = fake.record(6, struct.pack("<IHBB", 1, 2022, 0, 2) + bytes(16) + b"a" * 48 + bytes(8))
        command = [AUDIT, "explain", "--application", "3", "--data", self.save("long", 3, application)]
        self.assertIn("joined the queue", self.execute(*command))
        expected = self.execute(*command)
        file = self.place / "long/trail"
        for done, description in self.failures(command, r"(open|flock|\w*stat|pread64).*/trail\b"):
            self.assert_reported(done, description)
            self.assertEqual(file.read_bytes(), (self.root / "before/long/trail").read_bytes(), description)
        for errno in "EROFS", "ENOSPC":
            for done, description in self.failures(command, r'open.*/trail", O_RDWR', errno=errno):
                self.assertEqual(done.stdout + done.stderr, expected, description)
        with file.open() as held:
            fcntl.flock(held, fcntl.LOCK_EX)
            [call] = [call for call in tracing.run(command, self.environment)[1]
                      if call.name == "pread64" and "/trail" in call.line]
            self.assert_reported(tracing.run(command, self.environment, call)[0], call.line)

    def test_every_program_fails_when_its_standard_output_is_full(self):
        for command in [KEZEK, "--help"], [AUDIT, "export", "--data", self.save("long", 6)], [GATEWAY, "--help"]:
            with self.subTest(command), open("/dev/full", "w") as full:
                done = subprocess.run(command, stdout=full, stderr=subprocess.PIPE, text=True, timeout=60)
                self.assertEqual(done.returncode, 1)
                self.assertIn("cannot write", done.stderr)


if __name__ == "__main__":
    unittest.main()
