#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests who sees which causes of version 5 of the rules in an application's history."""
import pathlib
import sys
import unittest
from typing import Any

import test_history

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model.explanation import explain  # noqa: E402
from model.transfer_stories import every_cause_of_version_5  # noqa: E402


def moves_of(changes: dict[str, Any]) -> list[dict[str, Any]]:
    return [move for day in reversed(changes["days"]) for move in day["moves"]]


def own_causes(changes: dict[str, Any]) -> list[str]:
    return [move["cause"] for move in moves_of(changes) if move["cause"].startswith("own_")]


class TransferHistory(test_history.Case):
    def test_each_reader_gets_only_its_causes_and_no_entry_of_a_transfer(self) -> None:
        story = every_cause_of_version_5()
        for entry in story.entries:
            if entry["type"] == "application":
                entry["secret_hash"] = test_history.CODE.hash
        expected = explain(story.entries)
        *members, postponed, waiting = list(expected)[:5]
        self.serve(story)

        for number in members:
            path = f"applications/{number}/changes?from=all"
            private = self.as_family(f"{path}&causes=2")
            self.assertEqual(own_causes(private),
                             [move.cause for move in expected[number] if move.cause.startswith("own_")])
            for move in moves_of(private):
                is_shared = move["cause"].startswith(("own_transfer_", "own_enrolled_elsewhere"))
                for key in "first_index", "last_index", "time":
                    self.assertEqual(move[key] is None, is_shared, move)
            self.assertEqual(own_causes(self.as_public(f"{path}&causes=2")), ["own_joined", "own_attended"])
            self.assertEqual(own_causes(self.as_family(path)), ["own_joined", "own_enrolled"])

        path = f"applications/{postponed}/changes?from=all"
        self.assertEqual(own_causes(self.as_public(f"{path}&causes=2")),
                         ["own_joined", "own_postponed", "own_identified", "own_rest_over", "own_withdrew"])
        self.assertEqual(own_causes(self.as_family(path)),
                         ["own_joined", "own_resting", "own_pause_over", "own_withdrew"])
        path = f"applications/{waiting}/changes?from=all"
        for query, left, returned in ("&causes=2", "attended", "rest_over"), ("", "withdrew", "pause_over"):
            self.assertEqual([(move["cause"], move["by"]) for move in moves_of(self.as_public(path + query))[1:4]],
                             [("rested", -1), (left, -3), (returned, 1)])


if __name__ == "__main__":
    unittest.main()
