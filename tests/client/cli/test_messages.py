#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the messages of all programs are valid UTF-8, and that they say how to continue."""
import json
import os
import pathlib
import subprocess
import tempfile
import unittest

from cli_case import KEZEK, LiveCase

WINDOWS_1251 = os.fsdecode("Алматы".encode("cp1251"))
# The prefixes move the letters, so that a cut at any length splits one of them.
TEXTS = [WINDOWS_1251] + [prefix + "қ" * count for prefix in ("", "a") for count in (70, 400, 5000)]


class Messages(LiveCase):
    def setUp(self):
        super().setUp()
        self.place = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, program, *words):
        """Runs one of Kezek's programs. Raises UnicodeDecodeError unless all its output is UTF-8."""
        return subprocess.run([pathlib.Path(KEZEK).with_name(program), *words], cwd=self.place, input="",
                              env=os.environ | {"KEZEK_ENDPOINTS": self.node.address},
                              capture_output=True, encoding="utf-8", timeout=60)

    def test_a_refusal_is_utf8_whatever_it_quotes(self):
        for command in ["kezek {}", "kezek help {}", "kezek member {}", "kezek show {}", "kezek show 1 --{} 1",
                        "kezek kindergarten set 1 --territory 3 --open true --name {}", "kezek load {}",
                        "kezek apply --kind {}", "kezek show 1 --key {}", "kezek show 1 --cluster-file {}",
                        "kezek show 1 --endpoints {}", "kezek snapshot status {}", "kezek member add {}",
                        "kezek territory import {}", "kezek pseudonyms accept {}",
                        "kezek-audit {}", "kezek-audit verify --data {}", "kezek-audit verify --{}",
                        "kezek-audit findings --data copy --lang {}", "kezek-audit import --from {} --data copy",
                        "kezekd {}", "kezekd --id {}", "kezekd --peer {}", "kezekd --config {}",
                        "kezek-gateway {}", "kezek-gateway --config {}", "kezek-gateway --listen {}",
                        "kezek-gateway keys --fingerprint --pseudonym-keys {}"]:
            for text in TEXTS:
                with self.subTest(command=command, text=ascii(text[:2]), size=len(text)):
                    done = self.call(*(word.format(text) for word in command.split()))
                    self.assertGreater(done.returncode, 0)
                    self.assertNotEqual(done.stderr, "")

    def test_a_cut_letter_is_not_shown(self):
        done = self.call("kezek", "territory", "set", "4", "--utc-offset-minutes", "300", "--name", "a" + "қ" * 70)
        self.assertIn(f'not "a{"қ" * 23}..."', done.stderr)

    def test_a_path_in_another_encoding_is_shown(self):
        name = WINDOWS_1251 + ".1"
        saved = self.call("kezek", "snapshot", "save", name, "-o", "json")
        self.assertEqual(json.loads(saved.stdout).get("directory"), "??????.1")
        (self.place / name / "lines").write_text("nonsense\n")
        self.assertIn("??????.1/lines:1: ", self.call("kezek", "load", f"{name}/lines").stderr)

    def test_a_log_line_is_utf8(self):
        done = self.call("kezek-gateway", "keys", "--pseudonym-keys", "keys", "--pseudonyms", f"{WINDOWS_1251}/socket")
        self.assertRegex(done.stderr, r"Z error .*\?{6}/socket")

    def test_messages_lead_from_a_running_node_to_an_explanation(self):
        application = self.kezek("apply", "--territory", "3", "--birth-year", "2024", "--kind", "ordinary",
                                 "--category", "general", "--child", "ab" * 16).stdout.split()[1]
        self.assertIn("`kezek-audit`", self.call("kezek", "explain", application).stderr)
        self.assertIn("snapshot save`", self.call("kezek-audit", "explain", "--help").stdout)
        for data in self.nodes[1].directory, self.place:
            advice = self.call("kezek-audit", "explain", application, "--data", data).stderr
            self.assertIn("`kezek snapshot save", advice)
            self.assertNotIn("stop it", advice)
        self.call("kezek", "snapshot", "save", "copy")
        self.assertIn("joined the queue", self.call("kezek-audit", "explain", application, "--data", "copy").stdout)

    def test_no_suggestion_repeats_what_was_typed(self):
        self.assertIn('unknown command "queue list"; did you mean "queue"?',
                      self.call("kezek-audit", "queue", "list", "3", "--data", "copy").stderr)
        self.assertNotIn("did you mean", self.call("kezek", "queue list").stderr)
        self.assertEqual(self.call("kezek", "show", "1", "--local=yes").stderr, "kezek: --local takes no value\n")

    def test_a_contacts_file_has_a_size_limit(self):
        self.call("kezek", "snapshot", "save", "copy")
        contacts = self.place / "contacts.json"
        for size, code in (64 << 20, 0), ((64 << 20) + 1, 2):
            contacts.write_text("{}".ljust(size))
            done = self.call("kezek-audit", "overview", "--data", "copy", "--territory", "3", "--contacts", contacts)
            self.assertEqual((done.returncode, "the limit of 64 MiB" in done.stderr), (code, code != 0), done.stderr)

    def test_all_missing_options_are_named(self):
        for command, names in [("kezekd", "--data, --client, --peer, --admin"),
                               ("kezekd --data data", "--client, --peer, --admin"),
                               ("kezek-gateway", "--key, --data"), ("kezek-audit import", "--from, --data")]:
            self.assertIn(f": {names} are missing; see", self.call(*command.split()).stderr)

    def test_every_program_accepts_the_short_help_option(self):
        for command in "kezekd", "kezek-gateway", "kezek-gateway keys", "kezek-audit", "kezek-audit verify":
            done = self.call(*command.split(), "-h")
            self.assertEqual((done.returncode, done.stdout), (0, self.call(*command.split(), "--help").stdout))


if __name__ == "__main__":
    unittest.main()
