#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests on a real node that `kezek` reports or prevents the side effects of closures, revocations and twins' lists."""
import datetime
import json
import os
import pathlib
import subprocess
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "cluster"))

import cluster  # noqa: E402

KEZEK = os.environ.get("KEZEK", "kezek")


class Consequences(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(1))
        self.children = 0
        self.set_clock("2026-11-23T12:00:00+05:00")
        self.kezek("territory", "set", 1, "--name", "Қала", "--utc-offset-minutes", 300)
        for number in 1, 2, 3:
            self.kezek("kindergarten", "set", number, "--territory", 1, "--name", f"№{number}", "--open", "true")
        self.kezek("policy", "set", 1, "--by-wishes", "true")

    def set_clock(self, instant: str) -> None:
        anchor = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds")
        self.nodes[1].extra = ["--demo-clock", f"{instant},1,{anchor}"]
        self.nodes[1].restart().wait_ready()

    def kezek(self, *words: object, who: str = "chief", code: int = 0) -> subprocess.CompletedProcess:
        environment = os.environ | {"XDG_CONFIG_HOME": str(self.nodes.directory / who),
                                    "KEZEK_ENDPOINTS": self.nodes.endpoints}
        done = subprocess.run([KEZEK, *map(str, words)], env=environment, capture_output=True, text=True,
                              timeout=cluster.PATIENCE_S)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def query(self, *words: object) -> object:
        return json.loads(self.kezek(*words, "-o", "json").stdout)

    def family(self, *wishes: int, year: int = 2021) -> int:
        self.children += 1
        number = self.query("apply", "--territory", 1, "--birth-year", year, "--kind", "ordinary",
                            "--category", "general", "--child", f"{self.children:032x}")["index"]
        if wishes:
            self.kezek("wish", number, *wishes)
        return number

    def refer(self, number: int, places: int) -> None:
        """Reports places in kindergarten 1, and waits until the application has one and the others are open."""
        self.kezek("vacancy", 1, 2021, "ordinary", places)
        self.set_clock("2026-11-23T18:00:01+05:00")
        cluster.wait_for(lambda: self.query("bulletins", 1), what="the places to be published")
        self.set_clock("2026-11-24T07:00:01+05:00")
        cluster.wait_for(lambda: self.query("show", number)["state"] == "referred", what="the referral")

    def allow(self, *roles: tuple) -> None:
        for number, (who, role, *scope) in enumerate([("chief", "administrator", "--territory", 0), *roles], 1):
            key = self.kezek("key", "show", who=who).stdout.strip()
            self.kezek("actor", "set", number, "--role", role, *scope, "--key-hash", key)

    def show(self, number: int, *names: str) -> list:
        application = self.query("show", number)
        return [application[name] for name in names]

    def refused(self, because: str, *words: object) -> None:
        self.assertIn(because, self.kezek(*words, code=1).stderr)

    def test_a_referred_child_is_corrected_in_one_step_and_keeps_its_list(self) -> None:
        child = self.family(1, 2, 3)
        self.kezek("reclassify", child, "first_priority")
        self.refer(child, 3)
        referral = self.show(child, "referral")
        self.refused("add --cancel", "reclassify", child, "general")
        self.refused("only with a lower category", "reclassify", child, "out_of_turn", "--cancel")
        for option in (), ("--cancel", "false"), ("--cancel=false",):
            self.refused("add --cancel", "correct", child, 2022, "ordinary", *option)
        self.refused("must change", "correct", child, 2021, "ordinary", "--cancel", "true")
        self.assertEqual(self.show(child, "referral"), referral)

        self.kezek("correct", "--cancel", child, 2022, "ordinary")
        self.assertEqual(self.show(child, "state", "birth_year", "wishes", "unused"), ["waiting", 2022, [1, 2, 3], 0])
        self.assertEqual(sum(row["free_places"] for row in self.query("places", 1)), 3)

        self.refused(f"application {child} is waiting\n", "enrol", child)
        self.refused("no lapse that can be undone", "renew", child, "--evidence", "ee" * 16)
        self.refused("must not be all zeros", "renew", child, "--evidence", "00" * 16)

    def test_attend_warns_that_a_listed_place_stays_free(self) -> None:
        self.kezek("vacancy", 1, 2021, "ordinary", 1)
        warnings = [self.kezek("attend", self.family(year=year), 1, "--evidence", "ee" * 16).stderr
                    for year in (2021, 2022)]
        self.assertIn("kezek retract 1 2021 ordinary 1", warnings[0])
        self.assertEqual(warnings[1], "")

    def test_a_closure_reports_what_it_affects_on_standard_error(self) -> None:
        referred = self.family(1)
        self.refer(referred, 3)
        self.kezek("kindergarten", "set", 3, "--open", "false")
        stranded, other, resting = (self.family(*wishes, year=2022) for wishes in ((3, 1), (1, 2), (1,)))
        self.family(2, year=2022)
        self.kezek("rest", resting)
        done = self.kezek("kindergarten", "set", 1, "--open", "false")
        self.assertRegex(done.stdout, r"\Aok \d+\n\Z")
        self.assertEqual([line.split(": ")[1] for line in done.stderr.splitlines()], [
            "kindergarten 1 is now closed", "2", f"3 (applications {stranded}, {other}, {resting})",
            f"2 (applications {stranded}, {resting})", f"1 (application {referred})"])
        self.assertEqual(self.kezek("kindergarten", "set", 1, "--name", "Балапан").stderr, "")

    def test_a_closure_names_the_called_families_that_lose_their_turn(self) -> None:
        referred, _, second, third = self.family(1), self.family(), self.family(), self.family()
        for kindergarten in 2, 3:
            self.kezek("vacancy", kindergarten, 2021, "ordinary", 1)
        self.refer(referred, 2)
        cluster.wait_for(lambda: self.show(third, "state") == ["called"], what="the calls")
        for kindergarten, number in (3, third), (2, second):
            report = self.kezek("kindergarten", "set", kindergarten, "--open", "false").stderr
            self.assertIn(f"called first next time: 1 (application {number})\n", report)

    def test_a_revoked_place_is_not_given_again(self) -> None:
        number, request = self.family(1), ("--request", "ab" * 16)
        self.refer(number, 3)
        self.kezek("vacancy", 1, 2022, "ordinary", 5)
        done = self.kezek("revoke", number, *request)
        self.assertRegex(done.stdout, r"\Aok \d+\n\Z")
        self.assertIn("retracted the other free places of kindergarten 1 in this queue (2)", done.stderr)
        self.assertEqual([(row["birth_year"], row["free_places"]) for row in self.query("places", 1)], [(2022, 5)])
        self.assertEqual(self.query("show", number)["state"], "waiting")
        self.assertEqual(self.kezek("revoke", number, *request).stderr, "")

    def test_a_clerk_revokes_as_before_and_is_told_what_to_have_retracted(self) -> None:
        number = self.family(1)
        self.refer(number, 3)
        self.allow(("clerk", "clerk", "--territory", 1),
                   ("head", "kindergarten", "--territory", 1, "--kindergarten", 1))
        self.assertIn("not_allowed", self.kezek("revoke", number, who="head", code=6).stderr)
        advice = self.kezek("revoke", number, who="clerk").stderr.split("run: kezek ")[1]
        self.assertEqual(advice, "retract 1 2021 ordinary 2\n")
        cluster.wait_for(lambda: self.query("show", number)["state"] == "referred")
        self.kezek("retract", 1, 2021, "ordinary", 1, who="head")
        self.kezek("vacancy", 1, 2021, "ordinary", 4)
        self.assertIn("run: kezek retract 1 2021 ordinary 4\n", self.kezek("revoke", number, who="clerk").stderr)
        self.assertEqual(self.query("show", number)["state"], "waiting")

    def test_a_refused_claim_says_when_the_first_place_opens(self) -> None:
        self.kezek("policy", "set", 1, "--by-wishes", "false")
        called, last = [self.family(), self.family()], self.family()
        self.refused("no free place for this child's birth year and kind; see: kezek places 1\n", "claim", last, 1)
        for day, number in zip((23, 24), called):
            self.kezek("vacancy", 1, 2021, "ordinary", 1)
            self.set_clock(f"2026-11-{day}T18:00:01+05:00")
            cluster.wait_for(lambda: len(self.query("bulletins", 1)) == day - 22, what="the place to be published")
            if day == 23:
                self.refused("have been published, and can be claimed from 07:00\n", "claim", last, 1)
            self.set_clock(f"2026-11-{day + 1}T07:00:01+05:00")
            cluster.wait_for(lambda: self.show(number, "state") == ["called"], what="the call")
        self.assertEqual(sorted(each["last_day"] for each in self.query("bulletins", 1)), ["2026-11-26", "2026-11-27"])
        self.refused("it can be claimed from 07:00 on 2026-11-27\n", "claim", last, 1)

    def test_a_refused_actor_or_date_is_explained(self) -> None:
        key = "--key-hash", "ab" * 32
        self.refused("the first actor must be", "actor", "set", 1, "--role", "clerk", "--territory", 1, *key)
        self.allow()
        self.refused("actor 1 is the last administrator", "actor", "set", 1, "--role", "none", "--territory", 0)
        self.refused("(applied_at) is in the future", "apply", "--territory", 1, "--birth-year", 2021, "--kind",
                     "ordinary", "--category", "general", "--child", "ab" * 16, "--applied-at", "2027-01-01")
        self.refused("birth year is later than the application date", "correct", self.family(), 2027, "ordinary")

    def test_a_refused_claim_promises_no_publication_in_a_halted_territory(self) -> None:
        number = self.family()
        self.kezek("vacancy", 1, 2021, "ordinary", 1)
        self.assertIn("will be published at 18:00", self.kezek("claim", number, 1, code=1).stderr)
        self.assertIn("kezek local-calendar set 1 DATE", self.kezek("policy", "set", 1, "--halted", "true").stderr)
        self.assertEqual(self.kezek("policy", "set", 1, "--access-days", 5).stderr, "")
        self.assertIn("nothing is published while", self.kezek("claim", number, 1, code=1).stderr)

    def test_twins_with_different_lists_are_pointed_out(self) -> None:
        one, other = self.family(1, 2), self.family()
        advice = f"has none, so they may be parted; to give both the same list, run: kezek wish {other} 1 2\n"
        for command in ("twin", one, other), ("twin", other, one), ("wish", one, 1, 2), ("wish", other):
            self.assertIn(advice, self.kezek(*command).stderr)
        self.assertIn(f"its twin {one} has a different one", self.kezek("wish", other, 2, 1).stderr)
        self.assertEqual(self.kezek("wish", one, 2, 1).stderr, "")


if __name__ == "__main__":
    unittest.main()
