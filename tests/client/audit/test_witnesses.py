# SPDX-License-Identifier: Apache-2.0
"""Pinned witnesses in `verify`, `check`, `proof` and `report`: test_witnesses.py KEZEK-AUDIT."""
from __future__ import annotations

import csv
import html
import json
import pathlib
import sys
import time
import unittest

import audit
from test_checkpoints import CLUSTER, Ledger, golden, second
from witness_notes import Tree, Witness

ORIGIN = "kezek.example.kz"
PAPER, COURT, TOWN = Witness("paper.example/w", 101), Witness("court.example", 102), Witness("town.example", 103)
SEEN = audit.MEMBERSHIP["time"] // 1000 + 14 * 3600
"""2026-10-24 14:00 UTC."""


class Witnessed(Ledger):
    """The ledger with two checkpoints, and a cluster file that requires two of three witnesses."""

    def setUp(self) -> None:
        super().setUp()
        self.data = self.build(self.lines)
        self.records = [golden.record(line) for line in self.lines]
        self.pin()

    def pin(self, **changes: object) -> None:
        policy = {"origin": ORIGIN, "keys": [PAPER.key, COURT.key, TOWN.key], "required": 2} | changes
        self.cluster_file.write_text(json.dumps(json.loads(self.cluster_file.read_text()) | {"witnesses": policy}))

    def write_until_now(self) -> None:
        """Appends a recent application and its checkpoint, as a running town would have."""
        self.add(self.child(10, time=int(time.time()) * 1000))
        self.second = self.checkpoint()
        self.data = self.build(self.lines)
        self.records = [golden.record(line) for line in self.lines]

    def unpin(self) -> None:
        self.cluster_file.write_text(second.cluster_file(CLUSTER, self.signers[:3]))

    def tree(self, *witnesses: Witness, size: int = 0, origin: str = ORIGIN, time_s: int = SEEN) -> Tree:
        return Tree(origin, self.records[:size or self.second], [(witness, time_s) for witness in witnesses])

    def rewritten(self, *witnesses: Witness) -> Tree:
        tree = self.tree(*witnesses)
        tree.records[4] = tree.records[5]
        return tree

    def longer(self, *witnesses: Witness) -> Tree:
        tree = self.tree(*witnesses)
        tree.records = self.records + self.records[:3]
        return tree

    def save(self, note: Tree | str) -> pathlib.Path:
        (self.place / "note").write_text(note.note() if isinstance(note, Tree) else note)
        return self.place / "note"

    def audit(self, code: int, command: str, note: Tree | str | None, *arguments: object) -> audit.Outcome:
        given = () if note is None else ("--witnessed", self.save(note))
        return self.expect(code, command, "--data", self.data, "--cluster-file", self.cluster_file, *given, *arguments)


class Verify(Witnessed):
    def assert_fails(self, note: Tree | str | None, says: str) -> str:
        outcome = self.audit(7, "verify", note)
        self.assertIn(says, outcome.error)
        self.assertTrue(outcome.out.startswith("NOT VERIFIED\n"))
        self.assertIn("found       " + outcome.error.removeprefix("kezek-audit: "), outcome.out)
        return outcome.out

    def test_the_statement_adds_who_saw_what_and_when(self) -> None:
        said = self.audit(0, "verify", self.tree(TOWN, PAPER, size=self.first)).out
        self.unpin()
        self.assertEqual(said, self.audit(0, "verify", None).out + (
            f"witnessed   entries 1 to {self.first} of {ORIGIN}, by 2 of 3 pinned witnesses (2 required)\n"
            "witness     paper.example/w: cosigned at 2026-10-24 14:00 UTC\n"
            "witness     court.example: no cosignature\n"
            "witness     town.example: cosigned at 2026-10-24 14:00 UTC\n"
            f"later       entries {self.first + 1} to {len(self.lines)}: not yet witnessed\n"))

    def test_a_tree_of_any_size_may_be_witnessed(self) -> None:
        last = len(self.lines)
        self.assertIn(f"entries 2 to {last}: not yet", self.audit(0, "verify", self.tree(PAPER, TOWN, size=1)).out)
        self.assertIn(f"entry {last}: not yet", self.audit(0, "verify", self.tree(PAPER, TOWN)).out)
        self.assertNotIn("not yet witnessed", self.audit(0, "verify", self.tree(PAPER, TOWN, size=last)).out)

    def test_a_note_may_have_been_kept_on_windows(self) -> None:
        self.audit(0, "verify", "\ufeff" + self.tree(PAPER, COURT).note().replace("\n", "\r\n").rstrip())

    def test_only_distinct_pinned_witnesses_count(self) -> None:
        few = "by 1 of 3 pinned witnesses, but the cluster file requires 2"
        self.assert_fails(self.tree(PAPER), few)
        self.assert_fails(self.tree(PAPER, PAPER), few)
        self.assert_fails(self.tree(PAPER, Witness("stranger.example", 104)), few)
        self.assert_fails(self.tree(PAPER, Witness(COURT.name, 101)), few)  # the first one's key under another name
        moved = self.tree(PAPER).note() + self.tree(COURT, size=self.first).cosignatures("")
        self.assertIn("court.example: the cosignature is not valid for the pinned key", self.assert_fails(moved, few))

    def test_an_unknown_key_under_a_pinned_name_is_ignored(self) -> None:
        said = self.audit(0, "verify", self.tree(PAPER, Witness(COURT.name, 104), TOWN)).out
        self.assertIn("court.example: no cosignature", said)

    def test_too_few_cosignatures_may_be_an_outage_but_a_rewrite_is_none(self) -> None:
        outcome = self.audit(7, "verify", self.tree(PAPER), "--lang", "en")
        self.assertIn("outage, so first verify a new copy", outcome.out.splitlines()[0])
        self.assertRegex(outcome.error, "outage, so first get a new copy.*whether they refused")
        self.assertNotIn("outage", self.audit(7, "verify", self.rewritten(PAPER), "--lang", "en").out)

    def test_the_headline_says_how_far_the_witnesses_confirm_the_verdict(self) -> None:
        def verdict(note: Tree | None) -> dict:
            return json.loads(self.audit(0, "verify", note, "-o", "json").out)

        whole, part = verdict(self.tree(PAPER, COURT)), verdict(self.tree(PAPER, COURT, size=5))
        self.assertNotIn("itness", whole["text"])
        self.assertIn("Witnesses confirm it only up to 2026-10-24 05:00 (entry 5).", part["text"])
        self.assertEqual(part, whole | {"text": part["text"], "witnessed_up_to": 5,
                                        "witnessed_time": self.lines[4]["time"]})
        self.assertIn(part["text"], self.audit(0, "findings", self.tree(PAPER, COURT, size=5)).error)
        self.pin(required=0)
        for note in None, self.tree(), self.tree(PAPER, origin="other.kz"):
            self.assertRegex(verdict(note)["text"], "No witness confirms this copy.*rewrote")

    def test_a_policy_without_a_majority_gets_a_warning(self) -> None:
        self.pin(required=1)
        self.assertIn("requires no majority", self.audit(0, "verify", self.tree(PAPER)).out)

    def test_all_are_required_by_default(self) -> None:
        file = json.loads(self.cluster_file.read_text())
        del file["witnesses"]["required"]
        self.cluster_file.write_text(json.dumps(file))
        self.assert_fails(self.tree(PAPER, COURT), "requires 3")
        self.audit(0, "verify", self.tree(PAPER, COURT, TOWN))

    def test_the_age_matters_only_if_it_is_pinned(self) -> None:
        self.write_until_now()
        now = int(time.time())
        times = {now - 49 * 3600: "too old", now + 2 * 3600: "in the future", 2 ** 63 - 1: "in the future"}
        for time_s in times:
            self.audit(0, "verify", self.tree(PAPER, COURT, time_s=time_s))
        self.pin(max_age_hours=48)
        for time_s, why in times.items():
            self.assertIn(f"which is {why}", self.assert_fails(self.tree(PAPER, COURT, time_s=time_s), "max_age_hours"))
        for time_s in (now - 47 * 3600, now + 3000):
            self.audit(0, "verify", self.tree(PAPER, COURT, time_s=time_s))

    def test_a_recent_cosignature_of_an_old_tree_does_not_satisfy_the_age(self) -> None:
        now = int(time.time())
        old_tree = self.tree(PAPER, COURT, size=self.first, time_s=now)
        hours = (now - self.lines[-1]["time"] // 1000) // 3600
        self.pin(max_age_hours=hours + 2)
        self.audit(0, "verify", old_tree)
        self.pin(max_age_hours=hours - 1)
        self.assertIn("not yet witnessed", self.assert_fails(old_tree, "the witnessed entries are not recent"))
        self.data = self.build(self.lines[:self.first + 1])  # The department has dropped the later entries.
        self.assert_fails(old_tree, "the witnessed entries are not recent")
        self.assertIn("withheld", self.audit(7, "report", old_tree, "--out", self.place / "page.html").error)
        self.assertFalse((self.place / "page.html").exists())

    def test_each_disagreement_has_its_own_message(self) -> None:
        self.assert_fails(None, "no witnessed note was given")
        self.assert_fails(self.rewritten(PAPER), f"the history was rewritten: the first {self.second} entries")
        self.assert_fails(self.longer(PAPER), "it was truncated, or the copy is older than the note")
        for origin in ("other.kz", ORIGIN + "x/restart-5", ORIGIN + "/restart-0", ORIGIN + "/restart-5x", "kezek"):
            self.assert_fails(self.tree(PAPER, COURT, origin=origin), f"under the origin {origin}, but")
        for suffix in ("/restart-5", "/restart-9/restart-5", "/restart-5/restart-9"):
            said = self.assert_fails(self.tree(PAPER, COURT, origin=ORIGIN + suffix), "the history after entry 5,")
            self.assertIn(f'change "origin" in the cluster file to "{ORIGIN}{suffix}"', said)

    def test_a_note_that_nobody_cosigned_accuses_nobody(self) -> None:
        for tree in (self.rewritten(), self.longer()):
            self.assert_fails(tree, "too few witnesses")

    def test_an_accepted_restart_stays_in_the_statement(self) -> None:
        origin = ORIGIN + "/restart-5/restart-9"
        self.pin(origin=origin)
        said = self.audit(0, "verify", self.tree(PAPER, COURT, origin=origin)).out
        self.assertRegex(said, "was restarted after entry 5,.*\n.*was restarted after entry 9,")
        self.assert_fails(self.tree(PAPER, COURT), "but the cluster file pins")

    def test_a_policy_that_requires_nobody_fails_only_on_evidence(self) -> None:
        self.pin(required=0)
        self.assertIn("witnessed   nothing", self.audit(0, "verify", None).out)
        self.assertIn("by 0 of 3", self.audit(0, "verify", self.tree()).out)
        self.assertIn("restarted after entry 5", self.audit(0, "verify", self.tree(origin=ORIGIN + "/restart-5")).out)
        self.assert_fails(self.rewritten(PAPER), "the history was rewritten")

    def test_witnesses_are_evaluated_for_a_bad_ledger_too(self) -> None:
        self.lines[5] = self.lines[5] | {"evidence": "77" * 16}
        self.data = self.build(self.lines)
        outcome = self.audit(7, "verify", self.tree(PAPER, COURT))
        self.assertRegex(outcome.error, "(?s)is bad: .*the history was rewritten")

    def test_bad_input_says_what_to_do(self) -> None:
        for text in ("<html>404</html>", second.note(CLUSTER, self.lines[self.first]), self.tree(PAPER).note() * 99):
            self.assertIn("GET /witnessed/checkpoint", self.audit(7, "verify", text).error)
        self.assertIn("cannot open", self.audit(2, "verify", None, "--witnessed", self.place / "nothing").error)
        self.unpin()
        for command, *rest in (("verify",), ("report", "--out", self.place / "page")):
            self.assertIn(f'{self.cluster_file}, with the key that each witness publishes: "witnesses": {{',
                          self.audit(2, command, self.tree(PAPER), *rest).error)
            self.assertIn("--witnessed needs --cluster-file",
                          self.expect(2, command, "--data", self.data, "--witnessed", self.place / "note", *rest).error)


class Proofs(Witnessed):
    def prove(self, code: int, note: Tree | None, *arguments: object) -> audit.Outcome:
        given = () if note is None else ("--witnessed", self.save(note))
        return self.expect(code, "proof", "--data", self.data, *given, *arguments)

    def check(self, code: int, text: str) -> audit.Outcome:
        (self.place / "proof").write_text(text)
        outcome = self.expect(code, "check", self.place / "proof", "--cluster-file", self.cluster_file)
        self.assertEqual(outcome.out.startswith("right: "), code == 0)
        return outcome

    def old_proof(self) -> str:
        return self.prove(0, None, "--application", 4, "--at", self.first).out

    def test_a_proof_gets_the_link_of_the_second_implementation(self) -> None:
        tree = self.tree(PAPER, COURT)
        for at, arguments in ((self.second, ("--index", 5)), (self.second, ("--application", 4)),
                              (self.first, ("--application", 4, "--at", self.first))):
            outcome = self.prove(0, tree, *arguments)
            self.assertEqual((outcome.out, outcome.error), (self.prove(0, None, *arguments).out + tree.link(at), ""))
            said = self.check(0, outcome.out).out
            self.assertIn("court.example: cosigned at 2026-10-24 14:00 UTC\n", said)
            self.assertEqual("the history behind this position, not the position" in said, "--application" in arguments)

    def test_a_proof_uses_the_newest_checkpoint_that_the_note_covers(self) -> None:
        tree = self.tree(PAPER, COURT, size=self.first)
        outcome = self.prove(0, tree, "--application", 4)
        self.assertEqual(outcome.out, self.old_proof() + tree.link(self.first))
        self.assertIn(f"so the proof uses that of entry {self.first}", outcome.error)
        self.check(0, self.prove(0, tree, "--index", self.first).out)
        self.assertIn("too few for this proof", self.prove(1, tree, "--index", self.first + 1).error)
        self.assertIn("too few for this proof", self.prove(1, self.tree(PAPER, size=3), "--application", 4).error)

    def test_no_proof_is_made_with_a_note_that_does_not_fit(self) -> None:
        for tree, says in ((self.rewritten(PAPER), "does not match"), (self.longer(PAPER), "take a newer copy"),
                           (self.tree(), "no witness has cosigned")):
            outcome = self.prove(7, tree, "--application", 4)
            self.assertIn(says, outcome.error)
            self.assertEqual(outcome.out, "")

    def test_a_proof_without_a_link_says_how_to_add_one(self) -> None:
        proof = self.old_proof()
        self.assertRegex(self.check(7, proof).error,
                         f"correctly signed .* no witness link.* /witnessed/link/{self.first} ")
        self.pin(required=0)
        self.assertIn("witnessed   nothing", self.check(0, proof).out)

    def test_age_never_fails_a_proof(self) -> None:
        self.pin(max_age_hours=48)
        for hours in -49, 2:
            link = self.tree(PAPER, COURT, time_s=int(time.time()) + hours * 3600).link(self.first)
            self.assertNotIn("which is", self.check(0, self.old_proof() + link).out)

    def test_the_last_link_counts(self) -> None:
        old, new = self.tree(PAPER).link(self.first), self.tree(PAPER, COURT).link(self.first)
        proof = self.old_proof()
        self.assertIn(f"/witnessed/link/{self.first} ", self.check(7, proof + old).error)
        self.check(0, proof + old + new)
        self.check(7, proof + new + old)
        self.assertIn("delete the earlier ones", self.check(7, proof + new * 60).error)

    def test_a_link_must_satisfy_the_policy(self) -> None:
        proof = self.old_proof()
        for tree, says in ((self.tree(PAPER, PAPER), "too few witnesses"),
                           (self.tree(PAPER, COURT, origin="other.kz"), "under the origin other.kz"),
                           (self.tree(PAPER, COURT, origin=ORIGIN + "/restart-5"), "the history after entry 5,")):
            self.assertIn(says, self.check(7, proof + tree.link(self.first)).error)

    def test_a_link_from_another_tree_fails_unless_nothing_is_pinned(self) -> None:
        proof = self.old_proof()
        links = (self.rewritten(PAPER, COURT).link(self.first), self.tree(PAPER, COURT).link(self.second),
                 self.tree(PAPER, COURT, size=5).link(5))
        for required in (2, 0):
            self.pin(required=required)
            for link in links:
                self.assertIn("the witness link does not lead from", self.check(7, proof + link).error)
        self.unpin()
        for link in (links[0], self.tree(PAPER).link(self.first)):
            self.assertEqual(self.check(0, proof + link).out, self.check(0, proof).out)

    def test_only_a_replay_exposes_a_false_position_in_a_witnessed_history(self) -> None:
        queues = second.in_order(self.queues(self.data))
        queues[1][3].reverse()
        forged = self.lines[self.second] | {"positions": second.root([second.queue_leaf(one) for one in queues]).hex()}
        tree = self.tree(PAPER, COURT)
        signed = second.signed_by(CLUSTER, forged, self.signers[:2])
        proof = second.position_proof(CLUSTER, signed, queues, queues[1][3][0])
        self.assertIn("not the position", self.check(0, proof + tree.link(self.second)).out)
        outcome = self.audit(7, "verify", tree, "--checkpoint", self.place / "proof")
        self.assertIn("the replay disagrees on the positions", outcome.error)


class Report(Witnessed):
    def report(self, code: int, note: Tree | None, language: str = "en") -> tuple[str, list[list[str]]]:
        """Returns the page and the rows about witnesses, or nothing if no report was written."""
        page, table = self.place / "report.html", self.place / "report.csv"
        page.unlink(missing_ok=True)
        self.audit(code, "report", note, "--out", page, "--csv", table, "--lang", language)
        if not page.exists():
            return "", []
        rows = csv.reader(table.read_text().splitlines())
        return page.read_text().replace("\u00a0", " "), [row[1:4] for row in rows if row[0] == "Outside observers"]

    def test_a_witnessed_report_is_green_and_names_the_witnesses(self) -> None:
        tree = self.tree(PAPER, TOWN, size=self.first)
        page, rows = self.report(0, tree)
        for text in ('<header class="good">', f"The first such entry: {self.first + 1}.",
                     "<code>town.example</code>\n<br><small>Signed: 24 October 2026, 19:00"):
            self.assertIn(text, page)
        self.assertEqual(rows, [
            [ORIGIN, "Outside observers saw these entries", "2"], [ORIGIN, "Observers needed", "2"],
            [PAPER.name, "2026-10-24 19:00", str(self.first)], [COURT.name, "No signature", "0"],
            [TOWN.name, "2026-10-24 19:00", str(self.first)],
            [ORIGIN, "The observers have not seen the last entries yet", str(self.second - self.first)]])
        for language, says in (("kk", "сыртқы бақылаушылар көрді"), ("ru", "видели внешние наблюдатели")):
            self.assertIn(says, self.report(0, tree, language)[0])

    def test_the_title_says_how_far_the_witnesses_confirm_the_report(self) -> None:
        def title(note: Tree | None) -> str:
            return self.report(0, note)[0].split("<h1>")[1].split("</h1>")[0]

        self.assertRegex(title(self.tree(PAPER, COURT, size=5)), "(?s)only up to entry 5<.*24 October 2026, 05:00")
        self.assertNotIn("bserver", title(self.tree(PAPER, COURT)))
        self.pin(required=0)
        self.assertIn("Too few observers saw", title(None))

    def test_a_report_is_red_if_the_witnesses_fail(self) -> None:
        for note, says in ((None, "signatures are not checked"), (self.tree(PAPER), "Too few observers"),
                           (self.rewritten(PAPER), "saw a different history"), (self.longer(PAPER), "saw more entries"),
                           (self.tree(origin="other.kz"), "belong to another ledger"),
                           (self.tree(origin=ORIGIN + "/restart-5"), "was restarted")):
            page, rows = self.report(7, note)
            self.assertIn('<header class="bad">', page)
            self.assertIn(says, page)
            self.assertIn(says, rows[0][1])
            self.assertNotIn("The ledger is intact", page)

    def test_an_accepted_restart_stays_in_the_report(self) -> None:
        origin = ORIGIN + "/restart-5"
        self.pin(origin=origin)
        page, rows = self.report(0, self.tree(PAPER, COURT, origin=origin))
        self.assertIn("The last entry that was kept: 5.", page)
        self.assertEqual(rows[-1], [origin, "The history was restarted after entry", "5"])

    def test_the_page_does_not_depend_on_the_clock(self) -> None:
        self.write_until_now()
        now = int(time.time())
        tree = self.tree(PAPER, COURT, time_s=now - 5 * 3600)
        tree.cosigners.append((TOWN, now - 100 * 3600))
        expected = self.report(0, tree)
        self.pin(max_age_hours=48)
        self.assertEqual(self.report(0, tree), expected)
        self.pin(max_age_hours=4)
        self.assertEqual(self.report(7, tree), ("", []))

    def test_names_stay_text(self) -> None:
        odd = Witness("=1<script>&{n}", 105)
        self.pin(origin="@A1", keys=[odd.key], required=1)
        page, rows = self.report(0, self.tree(odd, origin="@A1"))
        self.assertIn(html.escape(odd.name), page)
        self.assertNotIn("<script>", page)
        self.assertEqual([row[0] for row in rows], ["'@A1", "'@A1", "'" + odd.name])


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
