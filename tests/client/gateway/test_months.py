#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Plays a town's months against a real node, gateway and notifier, and checks invariants after each day.

The case Short plays one fixed seed and one fixed story. The case Seeds reads these variables:

    KZ_SEED      the first seed (default: 1)
    KZ_SEEDS     the number of seeds (default: 1 if KZ_SEED is set, and otherwise 5)
    KZ_SECONDS   instead of a number of seeds, the time after which no further seed begins
    KZ_DAYS      the number of played days in each seed (default: 40, which span about five months)
"""
import itertools
import os
import time
import traceback
import unittest
import unittest.mock

from months.confirmations import play_confirmations
from months.play import play

SHORT_SEED, SHORT_DAYS = 20218, 10
REQUIRED = {
    "child imported", "import undone", "child imported again", "sections added", "child reassigned",
    "kindergarten closed", "ended at school age", "moved into a closed register", "moved to its own application",
    "role changed", "silence in a first role", "silence in a later role", "request repeated",
    "late decline met another referral", "family decline", "family withdraw", "notification turn",
    "notification place", "notification lapsed", "notification declined",

    "called family took priority place", "waiting family took open place without wishes",
    "resting family took open place", "waiting family took open place by wishes",
    "waiting family was refused published place", "waiting family was refused priority place",
    "called family was refused published place", "referred family was refused open place",
    "paused family was refused open place", "closed kindergarten was refused",
    "open place is the next step", "open place is an option by wishes", "open place is an option on a break",
    "open place is an option with other wishes", "open place is an option before a call",
    "open place is an option for a twin", "wishes changed the advice",

    "promise called", "promise waits_for_list", "unwarned child not called",

    "net move back despite calls", "net move of zero",

    "late morning", "late evening", "late evening without places", "late morning and evening",
    "morning postponed after it had come", "evening postponed after it had come", "morning came at its new hour",
    "evening came at its new hour",
}
"""What the short seed must exercise. Any change of the simulation's random draws may need another seed."""
REQUIRED_PROMISES = {
    "family ready/twins", "family decline/wish", "promise referred", "promise referred_anew", "promise waits",
    "promise waits_for_list", "promise called_again", "promise twins_together", "promise twins_apart",
    "promise twins_one_placed", "warned child called", "unwarned child not called",
}


def setUpModule() -> None:
    # Other tests compare the responses with openapi.json.
    unittest.enterModuleContext(unittest.mock.patch("contract.check", lambda *response: None))


class Short(unittest.TestCase):
    def test_the_invariants_hold_through_every_operation(self) -> None:
        exercised = play(SHORT_SEED, SHORT_DAYS).exercised
        self.assertEqual(REQUIRED - set(+exercised), set(), "choose a seed that exercises these too")

    def test_the_rules_do_what_each_kind_of_confirmation_promised(self) -> None:
        self.assertEqual(REQUIRED_PROMISES - set(play_confirmations().exercised), set())


class Seeds(unittest.TestCase):
    def test_the_invariants_hold_for_each_seed(self) -> None:
        first, seconds = int(os.environ.get("KZ_SEED", 1)), float(os.environ.get("KZ_SECONDS", 0))
        count = int(os.environ.get("KZ_SEEDS", 1 if "KZ_SEED" in os.environ else 5))
        begun, failed = time.monotonic(), []
        for seed in itertools.count(first) if seconds else range(first, first + count):
            try:
                observer = play(seed, int(os.environ.get("KZ_DAYS", 40)))
                print(f"seed {seed}: ok, {len(observer.applications)} applications, "
                      f"{sum(len(one.story) for one in observer.applications)} events", flush=True)
            except AssertionError:
                traceback.print_exc()
                failed.append(seed)
            if seconds and time.monotonic() - begun > seconds:
                break
        self.assertEqual(failed, [], "these seeds failed")


if __name__ == "__main__":
    unittest.main()
