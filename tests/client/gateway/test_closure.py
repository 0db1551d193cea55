#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the gateway's preview of a closure and the command line's report name the same applications.

The gateway reads its own copy of the state. The command has none, and must query the nodes.
"""
import os
import re
import subprocess
import unittest

import portal
import test_history

GROUPS = {"wishing": "families without a place", "stranded": "need a new list", "referred": "referred to it",
          "attending": "attend it", "movers": "children of other kindergartens"}


class Closure(test_history.Case):
    def test_the_preview_and_the_report_agree(self):
        story = test_history.WishesStory()
        story.expect("ok", "version", rules=5)
        story.policy(by_wishes=True, transfers=True)
        referred = story.family(1)
        story.offer(17, [1], referred)
        stranded, resting, withdrawn, attending, mover = (story.family(*wishes) for wishes in (
            (3, 1), (1, 2), (1,), (), ()))
        story.family(2)
        story.expect("ok", "rest", application=resting)
        story.expect("ok", "withdraw", application=withdrawn)
        for number, kindergarten in (attending, 1), (mover, 2):
            story.expect("ok", "attend", application=number, kindergarten=kindergarten, evidence="1" * 32)
        story.wish(mover, 1)
        story.expect("ok", "kindergarten", kindergarten=3, territory=1, name="№3", open=False)
        self.serve(story)
        expected = {"wishing": [stranded, resting], "stranded": [stranded], "referred": [referred],
                    "attending": [attending], "movers": [mover]}

        preview = self.as_staff(self.allow(10, "clerk"), "kindergartens/1/closure")[1]
        self.assertEqual({name: sorted(preview[name]) for name in GROUPS}, expected)

        command = [portal.KEZEK, "kindergarten", "set", "1", "--open", "false",
                   "--endpoints", self.town.nodes.endpoints]
        report = subprocess.run(command, env=os.environ | {"XDG_CONFIG_HOME": str(self.town.directory / "chief")},
                                capture_output=True, text=True, timeout=60, check=True).stderr
        listed = {name: re.search(rf"{title}.*\(applications? ([\d, ]+)\)", report) for name, title in GROUPS.items()}
        self.assertEqual({name: found and sorted(map(int, found[1].split(", "))) for name, found in listed.items()},
                         expected)

    def test_the_preview_names_the_called_families_that_lose_their_turn(self) -> None:
        story = test_history.WishesStory()
        story.policy(by_wishes=False)
        called = [story.family() for _ in range(4)]
        story.offer(17, [1, 2, 2, 3], *called)
        story.expect("ok", "rest", application=called.pop(0))
        self.serve(story)
        clerk = self.allow(10, "clerk")

        # One place is spare at first, so the first closure costs nobody a turn.
        for kindergarten, losing in (1, []), (2, called[1:]), (3, called[:1]):
            preview = self.as_staff(clerk, f"kindergartens/{kindergarten}/closure")[1]
            self.town.kezek("kindergarten", "set", kindergarten, "--open", "false")
            owed = [number for number in called if self.town.write("show", number)["state"] != "called"]
            self.assertEqual((preview["called"], owed), (losing, losing))
            called = [number for number in called if number not in owed]


if __name__ == "__main__":
    unittest.main()
