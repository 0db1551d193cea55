#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the demonstration's figures, and that each of its checks can fail."""
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "ops" / "demo"))

import summary as program  # noqa: E402

TOWN, WISHING = 1, 3
CALLED, OTHER = 5, 6
BY_WISHES = {"type": "policy", "territory": TOWN, "by_wishes": True}
VACANCY = {"type": "vacancy", "places": 3}
APPLICATION = {"type": "application", "territory": TOWN, "category": "general", "child": "a1"}
WISH = {"type": "wish", "application": WISHING, "first": 7}
WISHED = {"type": "grant", "application": WISHING}
GRANT = {"type": "grant", "application": CALLED}
CALLED_CLAIM = {"type": "claim", "application": CALLED}
OPEN_CLAIM = {"type": "claim", "application": OTHER}
DAY = 86_400_000


def transfer(*members: int) -> dict:
    return {"type": "transfer", **dict(zip(("application", "partner", "second_partner"), (*members, 0, 0)))}


def confirm(*members: int) -> list[dict]:
    return [{"type": "enrol", "application": member} for member in members]


SINGLE = (transfer(11), *confirm(11))
PAIR = (transfer(12, 13), *confirm(13, 12))
RING = (transfer(14, 15, 16), *confirm(14, 15, 16))
DISTRIBUTION = (BY_WISHES, VACANCY, APPLICATION, WISH, WISHED, GRANT, CALLED_CLAIM, OPEN_CLAIM)


def ledger(*entries: dict) -> str:
    return "".join(json.dumps({"index": index, "term": 1, "time": 0, "result": "ok", **entry}) + "\n"
                   for index, entry in enumerate(entries, 1))


def summary(*entries: dict) -> tuple[list[str], str]:
    """Returns the missing events and the report for a ledger of these entries."""
    with tempfile.NamedTemporaryFile("w", suffix=".jsonl") as export:
        export.write(ledger(*entries))
        export.flush()
        history = program.History(export.name)
    faults = program.check_conservation(history) + program.check_story(history)
    return faults, program.describe(history, [], 0, faults)


class Agreement(unittest.TestCase):
    def compare(self, second_request="a1", second_digest="d1", **answer):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (directory / "one").write_text(ledger(VACANCY | {"request": "a1"}))
        (directory / "two").write_text(ledger(VACANCY | {"request": second_request}))
        (directory / "answers").write_text(json.dumps({"request": "a1", "index": 1, "result": "ok"} | answer))
        ran = subprocess.run([sys.executable, "-I", "-S", program.__file__, "--answers", "answers",
                              "--export", "node 1=one", "--export", "node 2=two",
                              "--digest", "node 1=d1", "--digest", f"node 2={second_digest}"],
                             cwd=directory, stdout=subprocess.PIPE, text=True)
        self.assertEqual("All checks passed" in ran.stdout, ran.returncode == 0)
        return ran.returncode, ran.stdout

    def test_identical_nodes_pass(self):
        self.assertEqual(self.compare()[0], 0)

    def test_each_difference_fails_and_is_named(self):
        for difference, error in [({"second_request": "b2"}, "The export of node 2 differs"),
                                  ({"second_digest": "d2"}, "The state digest of node 2 differs"),
                                  ({"index": 2}, "as entry 2 (ok), but the ledger has no request there"),
                                  ({"result": "no_place"}, "(no_place), but the ledger has request a1 (ok) there")]:
            with self.subTest(error):
                code, text = self.compare(**difference)
                self.assertEqual((code, error in text), (1, True), text)


class Story(unittest.TestCase):
    def test_wishes_calls_and_a_race_are_the_story(self):
        faults, text = summary(*DISTRIBUTION, *SINGLE, *PAIR, *RING)
        self.assertEqual(faults, [])
        self.assertRegex(text, r"in queue order +2  \(1 assigned by wishes, 1 claimed after a call\)\n.* and claimed +1\n")

    def test_transfers_are_counted_by_shape_and_outcome(self) -> None:
        town = {"territory": TOWN}
        friday = {"time": DAY}  # Two working days later it is Tuesday, 6 January 1970.
        _, text = summary(
            *DISTRIBUTION, VACANCY, BY_WISHES | {"referral_days": 2}, *SINGLE, *PAIR, *RING,
            transfer(21, 22), *confirm(21), {"type": "decline", "application": 22},
            transfer(WISHING, 21, 23), *confirm(21, 23),  # It begins on a Thursday, and its last day is Monday.
            transfer(24, 25) | {"result": "not_due"},
            {"type": "morning", "date": "1970-01-06", **town},
            transfer(WISHING) | friday, {"type": "morning", "date": "1970-01-06", **town})
        self.assertRegex(text, r"singles +2  \(1 completed, 0 declined, 0 lapsed, 1 open\)\n")
        self.assertRegex(text, r"pairs +2  \(1 completed, 1 declined, 0 lapsed, 0 open\)\n")
        self.assertRegex(text, r"rings +2  \(1 completed, 0 declined, 1 lapsed, 0 open\)\n")
        self.assertRegex(text, r"children who moved +6\n")
        self.assertRegex(text, r"places left +2\n +children enrolled +0\n")

    def test_without_the_policy_a_wish_gives_no_place(self):
        faults, _ = summary(VACANCY, VACANCY, APPLICATION, WISH, WISHED, GRANT, CALLED_CLAIM, OPEN_CLAIM)
        self.assertIn("No family received a place by its wishes.", faults)

    def test_a_missing_event_is_a_failure_with_a_sentence(self):
        wishes = (BY_WISHES, VACANCY, APPLICATION, WISH, WISHED)
        for entries, sentence in [((GRANT, CALLED_CLAIM, OPEN_CLAIM), "No family received a place by its wishes."),
                                  ((*wishes, OPEN_CLAIM), "No family was called."),
                                  ((*wishes, GRANT, OPEN_CLAIM), "No called family claimed a place."),
                                  ((*wishes, GRANT, CALLED_CLAIM), "No family claimed a place that was open to all."),
                                  ((*DISTRIBUTION, *PAIR, *RING), 'No transfers of the kind "singles" were completed.'),
                                  ((*DISTRIBUTION, *SINGLE, *PAIR, *RING[:-1]), 'No transfers of the kind "rings" were completed.')]:
            with self.subTest(sentence):
                self.assertIn(f"ERROR: {sentence}", summary(*entries)[1])


if __name__ == "__main__":
    unittest.main()
