#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A released cluster is upgraded from version 7 of the rules while children wait whose twins are enrolled (R60)."""
import json
import unittest

from released import BUILDS, TODAYS_RULES, cluster

from new_rules import EVIDENCE, run
from released_cluster import ReleasedCluster

QUEUE = ("--birth-year", 2021, "--kind", "ordinary")
FIRST_WISH, TWINS_KINDERGARTEN = 1, 2


class EnrolledTwin(ReleasedCluster):
    def open_places(self) -> None:
        """Founds a town by wishes in which both kindergartens have two open places."""
        self.skip_to("2026-11-15T12:00")
        self.kezek("territory", "set", 1, "--name", "Town", "--utc-offset-minutes", 300)
        self.kezek("policy", "set", 1, "--by-wishes", "true")
        for number in FIRST_WISH, TWINS_KINDERGARTEN:
            self.kezek("kindergarten", "set", number, "--territory", 1, "--name", f"Garden {number}", "--open", "true")
            self.kezek("vacancy", "--kindergarten", number, *QUEUE, "--places", 2)
        self.skip_to("2026-11-15T18:00")
        cluster.wait_for(lambda: self.kezek("bulletins", 1), what="the publication")
        self.skip_to("2026-11-16T07:00")
        cluster.wait_for(lambda: not self.kezek("bulletins", 1), what="the open places")

    def child_with_enrolled_twin(self, family: int) -> int:
        child, twin = (self.kezek("apply", "--territory", 1, *QUEUE, "--category", "general",
                                  "--child", f"{family}{number:031}")["index"] for number in range(2))
        self.kezek("twin", child, twin, *EVIDENCE)
        self.kezek("attend", twin, TWINS_KINDERGARTEN, *EVIDENCE)
        return int(child)

    def place(self, child: int) -> int:
        """Returns the kindergarten that the child gets by wishing both."""
        self.kezek("wish", child, FIRST_WISH, TWINS_KINDERGARTEN)
        cluster.wait_for(lambda: self.kezek("show", child)["state"] == "referred", what="the referral")
        return int(self.kezek("show", child)["kindergarten"])

    def test_a_child_follows_its_enrolled_twin_only_after_the_last_upgrade(self) -> None:
        self.open_places()
        before, after = self.child_with_enrolled_twin(1), self.child_with_enrolled_twin(2)
        mirror = self.nodes.directory / "mirror"
        follow = ("follow", "--data", mirror, "--endpoints", self.nodes.endpoints, "--to")
        self.upgrade(1)
        self.upgrade(2)
        self.kezek("leader", "move", 1)
        self.assertEqual(self.place(before), FIRST_WISH)
        earlier = self.kezek("enrol", before)["index"]
        run("then", "kezek-audit", *follow, earlier)

        self.upgrade(3)
        self.wait_for_todays_rules()
        self.assertEqual(self.place(after), TWINS_KINDERGARTEN)
        last = self.kezek("enrol", after)["index"]

        # The released mirror stops at the new rules without an alarm, and today's program continues it.
        said = run("then", "kezek-audit", *follow, last, code=1).stderr
        self.assertRegex(said, f"version {TODAYS_RULES}")
        self.assertNotRegex(said, "damage|corrupt")
        run("now", "kezek-audit", *follow, last)
        run("now", "kezek-audit", "verify", "--data", mirror)
        self.assertRegex(run("then", "kezek-audit", "verify", "--data", mirror, code=1).stderr,
                         f"version {TODAYS_RULES}")
        shown = run("now", "kezek-audit", "show", after, "--data", mirror, "-o", "json").stdout
        self.assertEqual(json.loads(shown)["attends"], TWINS_KINDERGARTEN)
        for words in ("export", "--to"), ("digest", "--at"), ("positions", "--at"):
            outputs = {run(build, "kezek-audit", *words, earlier, "--data", mirror).stdout for build in BUILDS}
            self.assertEqual(len(outputs), 1, words)


if __name__ == "__main__":
    unittest.main()
