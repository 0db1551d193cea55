#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The summary of the demonstration says so when its story did not happen, though the nodes agree."""
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

SUMMARY = pathlib.Path(__file__).resolve().parents[3] / "ops" / "demo" / "summary.py"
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


def summary(*entries: dict) -> tuple[int, str]:
    """Returns: the exit code and what was printed about a ledger of these entries."""
    with tempfile.NamedTemporaryFile("w", suffix=".jsonl") as export:
        for index, entry in enumerate(entries, 1):
            export.write(json.dumps({"index": index, "term": 1, "time": 0, "result": "ok", **entry}) + "\n")
        export.flush()
        ran = subprocess.run([sys.executable, "-I", "-S", str(SUMMARY), "--story", "--export", f"node 1={export.name}"],
                             stdout=subprocess.PIPE, text=True)
    return ran.returncode, ran.stdout


class Story(unittest.TestCase):
    def test_wishes_calls_and_a_race_are_the_story(self):
        code, text = summary(*DISTRIBUTION, *SINGLE, *PAIR, *RING)
        self.assertEqual((code, "everything agrees" in text), (0, True), text)
        self.assertRegex(text, r"places by turn +2  \(1 by wishes, 1 by a call\)\n +places by speed +1\n")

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
        self.assertRegex(text, r"places left +2\n +enrolled +0\n")

    def test_without_the_policy_a_wish_gives_no_place(self):
        code, text = summary(VACANCY, VACANCY, APPLICATION, WISH, WISHED, GRANT, CALLED_CLAIM, OPEN_CLAIM)
        self.assertEqual((code, "WRONG: nobody got a place by wishes\n" in text), (1, True), text)

    def test_a_missing_event_is_a_failure_with_a_sentence(self):
        wishes = (BY_WISHES, VACANCY, APPLICATION, WISH, WISHED)
        for entries, sentence in [((GRANT, CALLED_CLAIM, OPEN_CLAIM), "nobody got a place by wishes"),
                                  ((*wishes, OPEN_CLAIM), "no family was called"),
                                  ((*wishes, GRANT, OPEN_CLAIM), "nobody who was called took a place"),
                                  ((*wishes, GRANT, CALLED_CLAIM), "nobody took a place that was open to all"),
                                  ((*DISTRIBUTION, *PAIR, *RING), "no singles were completed"),
                                  ((*DISTRIBUTION, *SINGLE, *PAIR, *RING[:-1]), "no rings were completed")]:
            with self.subTest(sentence):
                code, text = summary(*entries)
                self.assertEqual((code, f"WRONG: {sentence}\n" in text), (1, True), text)


if __name__ == "__main__":
    unittest.main()
