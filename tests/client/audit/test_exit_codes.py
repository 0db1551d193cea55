# SPDX-License-Identifier: Apache-2.0
"""Every command exits with 0 only for what it has confirmed: test_exit_codes.py KEZEK-AUDIT"""

import itertools
import json
import os
import pathlib
import re
import shutil
import sys
import unittest
from collections.abc import Iterator
from unittest import mock

import audit
from desk_town import HOUR
from test_checkpoints import CLUSTER, second
from test_signed_part import SIGNERS, STRANGERS, SignedTown

Words = tuple[object, ...]


class Commands(SignedTown):
    def setUp(self) -> None:
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, KEZEK_CLUSTER_FILE="", KEZEK_ENDPOINTS="127.0.0.1:1"))
        self.lines = self.lines[:self.ends[2] + 1]  # The last entry is a checkpoint.
        self.genuine = self.write(self.lines, "genuine")
        self.names = (self.place / f"out{number}" for number in itertools.count())

    def answers(self) -> list[Words]:
        child = self.children[2]
        return [("table",), ("journal",), ("positions",), ("attendance",), ("overview", "--territory", 1),
                ("explain", child), ("proof", "--index", 4), ("show", child), ("position", child),
                ("queue", 1, 2021, "ordinary"), ("bulletins", 1), ("places", 1), ("territory", "show", 1),
                ("territory", "list"), ("kindergarten", "list", 1), ("actor", "list")]

    def inspections(self) -> list[Words]:
        return [("export",), ("pack", "--out", next(self.names)), ("root",), ("digest",), ("compare",)]

    def verdicts(self) -> list[Words]:
        return [("verify",), ("findings",), ("report", "--out", next(self.names)),
                ("tables", "--out", next(self.names))]

    def run_each(self, code: int, commands: list[Words], copy: pathlib.Path, *options: object) -> list[audit.Outcome]:
        return [self.expect(code, *words, *((copy, copy) if words == ("compare",) else ("--data", copy)), *options)
                for words in commands]

    def keys(self, text: str) -> Iterator[Words]:
        """Yields the options for a cluster file that is named, and then for one that is configured."""
        self.trusted[1].write_text(text)
        yield self.trusted
        with mock.patch.dict(os.environ, KEZEK_CLUSTER_FILE=str(self.trusted[1])):
            yield ()

    def assert_fails(self, copy: pathlib.Path, reason: str, *options: object) -> None:
        for outcome in self.run_each(7, self.answers(), copy, *options):
            self.assertEqual(outcome.out, "")
            self.assertIn(reason, outcome.error)
        for outcome in self.run_each(7, self.verdicts(), copy, *options):
            self.assertIn(reason, outcome.error)

    def directory(self, name: str = "data") -> pathlib.Path:
        self.import_any([line | {"index": index} for index, line in enumerate(self.lines, 1)], self.place / name)
        return self.place / name


class Signers(Commands):
    def test_every_command_has_a_case_here_or_needs_no_copy(self) -> None:
        listed = re.findall(r"(?m)^  ([a-z]+)(?: [a-z]+)?  ", self.expect(0, "--help").out)
        tested = {words[0] for words in self.answers() + self.inspections() + self.verdicts()}
        self.assertEqual(set(listed) - tested, {"check", "import", "fetch", "follow", "bootstrap", "request"})

    def test_the_present_voters_give_0(self) -> None:
        for options in self.keys(second.cluster_file(CLUSTER, SIGNERS)):
            for outcome in self.run_each(0, self.answers() + self.inspections(), self.genuine, *options):
                self.assertNotIn("kezek-audit:", outcome.warning + outcome.error)
            self.assertIn("entries verified", self.run_each(0, self.verdicts(), self.genuine, *options)[0].out)

    def test_former_keys_give_3_with_the_answer_and_a_reason(self) -> None:
        retired = [(signer, 100) for signer in SIGNERS]
        present = [second.Signer(node, bytes([node]) * 32) for node in (4, 5, 6)]
        expected = [outcome.out for outcome in self.run_each(0, self.answers(), self.genuine)]
        for options in self.keys(second.cluster_file(CLUSTER, present, retired)):
            self.assertEqual([outcome.out for outcome in self.run_each(3, self.answers(), self.genuine, *options)],
                             expected)
            for outcome in self.run_each(3, self.answers() + self.inspections() + self.verdicts(), self.genuine,
                                         *options):
                self.assertIn("former keys", outcome.out + outcome.error)

    def test_strangers_give_7_and_only_a_rescue_has_output(self) -> None:
        for options in self.keys(second.cluster_file(CLUSTER, STRANGERS)):
            self.assert_fails(self.genuine, "signed by a majority", *options)
            for outcome in self.run_each(7, self.inspections(), self.genuine, *options):
                self.assertNotEqual(outcome.out, "")
                self.assertIn("NOT VERIFIED", outcome.error)

    def test_a_directory_is_verified_for_an_answer_only_with_a_named_file(self) -> None:
        data = self.directory()
        for options in self.keys(second.cluster_file(CLUSTER, STRANGERS)):
            self.run_each(7 if options else 0, self.answers() + self.inspections(), data, *options)
            self.run_each(7, self.verdicts(), data, *options)

    def test_a_verified_answer_ignores_the_caches_of_a_directory(self) -> None:
        data = self.directory()
        (data / "trail").mkdir()
        for words in ("explain", self.children[2]), ("overview", "--territory", 1):
            self.assertEqual(self.expect(0, *words, "--data", data, *self.trusted).out,
                             self.expect(0, *words, "--data", self.genuine).out)
        shutil.rmtree(data / "trail")
        self.expect(0, "explain", self.children[2], "--data", data, *self.trusted)
        self.assertFalse((data / "trail").exists())

    def test_a_proof_is_checked_with_the_configured_file(self) -> None:
        proof = self.place / "proof"
        proof.write_text(self.expect(0, "proof", "--data", self.genuine, "--index", 4).out)
        self.assertIn("--cluster-file", self.expect(2, "check", proof).error)
        for code, signers in (0, SIGNERS), (7, STRANGERS):
            for options in self.keys(second.cluster_file(CLUSTER, signers)):
                self.expect(code, "check", proof, *options)

    def test_an_import_uses_only_a_named_file(self) -> None:
        lines = self.place / "export.jsonl"
        self.expect(0, "export", "--data", self.genuine, "--out", lines)
        for code, signers in (0, SIGNERS), (7, STRANGERS):
            for options in self.keys(second.cluster_file(CLUSTER, signers)):
                self.expect(code if options else 0, "import", "--from", lines, "--data", next(self.names), *options)

    def test_without_keys_nothing_is_called_verified(self) -> None:
        for words in ("verify",), ("verify", "--all-signatures"), ("verify", "-o", "json"), ("findings", "-o", "json"):
            said = self.expect(0, *words, "--data", self.genuine).out
            self.assertIn("consistent", said)
            self.assertNotRegex(said, r"\bverified")

    def test_an_export_or_a_hash_leaves_out_the_tail_or_gives_3(self) -> None:
        forged = self.write([*self.lines, self.forged_entries()[0] | {"time": self.lines[-1]["time"] + HOUR}])
        for command, option in ("export", "--to"), ("root", "--at"), ("digest", "--at"):
            outcome = self.expect(0, command, "--data", forged, *self.trusted)
            self.assertIn("were left out", outcome.error)
            self.assertEqual(outcome.out, self.expect(0, command, "--data", self.genuine).out)
            outcome = self.expect(3, command, "--data", forged, *self.trusted, option, len(self.lines) + 1)
            self.assertEqual(outcome.out, self.expect(0, command, "--data", forged).out)

    def test_an_answer_may_end_with_the_checkpoint_that_follows_the_signed_entries(self) -> None:
        self.assertEqual(self.expect(0, "positions", "--data", self.genuine, "--at", len(self.lines)).out,
                         self.expect(0, "positions", "--data", self.genuine).out)

    def test_an_export_does_not_replace_the_cluster_file(self) -> None:
        for options in self.keys(second.cluster_file(CLUSTER, SIGNERS)):
            self.expect(2, "export", "--data", self.genuine, "--out", self.trusted[1], *options)


class EmptyScopes(Commands):
    def assert_not_found(self, *words: object) -> None:
        outcome = self.expect(4, *words, "--data", self.genuine)
        self.assertEqual(outcome.out, "", words)
        self.assertNotEqual(outcome.error, "")

    def test_an_unknown_territory_has_no_result(self) -> None:
        for words in (("table",), ("journal",), ("positions",), ("attendance",), ("overview",), ("findings",),
                      ("findings", "-o", "csv"), ("report", "--out", self.place / "page"), ("bulletins",), ("places",),
                      ("kindergarten", "list"), ("territory", "show")):
            self.assert_not_found(*words, "--territory", 33)
        self.assertFalse((self.place / "page").exists())

    def test_an_empty_period_has_no_result(self) -> None:
        for words, period in itertools.product(
                (("journal",), ("export",), ("findings",), ("findings", "-o", "csv"), ("explain", self.children[0]),
                 ("explain", self.children[0], "--passed-by", self.children[5]),
                 ("report", "--out", self.place / "page")),
                (("--from", 21, "--to", 20), ("--from", 25, "--to", 20), ("--from", "2199-01-01"))):
            self.assert_not_found(*words, *period)
        self.assertFalse((self.place / "page").exists())

    def test_the_json_of_findings_then_has_only_the_verdict(self) -> None:
        for options in ("--territory", 33), ("--from", self.ends[2] + 1):
            found = json.loads(self.expect(4, "findings", "--data", self.genuine, "-o", "json", *options).out)
            self.assertLessEqual(set(found), {"verification"})

    def test_an_unknown_queue_has_no_result(self) -> None:
        for words in (("positions", "--birth-year", 2012), ("positions", "--kind", "correctional"),
                      ("queue", 1, 2012, "ordinary"), ("queue", 1, 2021, "correctional", "-o", "json")):
            self.assert_not_found(*words)
        self.assertIn("no ordinary queue for the birth year 2012",
                      self.expect(4, "queue", 1, 2012, "ordinary", "--data", self.genuine).error)

    def test_an_application_after_the_period_has_no_history(self) -> None:
        first, last = self.children[0], self.children[5]
        for words in (last,), (last, "-o", "json"), (first, "--passed-by", last):
            self.assert_not_found("explain", *words, "--to", last - 1)


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
