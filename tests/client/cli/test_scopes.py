#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What a key may read at a real node with default options, and where a partner may apply."""
import itertools
import json
import unittest

from test_actors import Case, cluster, made_up

EVIDENCE = "--evidence", "ee" * 16
CHILDREN = itertools.count(1)
PLAIN = "kezek: wrong_state: the application's state does not allow it\n"


class Scopes(Case):
    def grant(self, user, role, territory, *options, by="chief"):
        self.add(self.key(user), role, "--territory", territory, *options, by=by)

    def apply(self, *options, territory=1, year=2024, by="chief", code=0):
        return self.kezek("apply", "--territory", territory, "--birth-year", year, "--kind", "ordinary", "--category",
                          "general", "--child", f"{next(CHILDREN):032x}", *options, "-o", "json", by=by, code=code)

    def enter(self, **options):
        return json.loads(self.apply(**options).stdout)["index"]

    def query(self, *words, by="chief"):
        return json.loads(self.kezek(*words, "-o", "json", by=by).stdout)


class Territories(Scopes):
    def test_a_key_reads_only_its_territory_until_it_is_granted_more(self):
        own, other = self.enter(), self.enter(territory=2)
        copy = self.nodes.directory / "copy"
        for role in "portal", "auditor", "clerk", "administrator":
            self.grant(role, role, 1)
            self.assertEqual(self.query("show", own, by=role)["child"], self.query("show", own)["child"])
            self.assertIn("may read only its own territory", self.kezek("show", other, by=role, code=6).stderr)
            for words in ("snapshot", "save", copy), ("watch", "--from", 1):
                self.assertIn(f"kezek actor add --role auditor --key-hash {self.key(role)}",
                              self.kezek(*words, by=role, code=6).stderr)
        self.assertEqual(list(copy.glob("*")), [])
        self.grant("portal", "auditor", 0)
        self.kezek("snapshot", "save", copy, by="portal")

    def test_a_refusal_describes_only_the_keys_own_territory(self):
        own, other = self.enter(), self.enter(territory=2)
        self.grant("clerk", "clerk", 1)
        self.assertIn("territory 1 has no kindergarten 9", self.kezek("wish", own, 9, by="clerk", code=4).stderr)
        self.assertIn("there is no such kindergarten", self.kezek("wish", other, 9, by="clerk", code=4).stderr)
        self.assertEqual(self.kezek("ready", other, by="clerk", code=6).stderr, "kezek: not_allowed: actor 2 does not "
                         "have permission for this: its role is clerk, in territory 1\n")

    def test_a_configuration_that_names_the_former_option_loads_and_opens_nothing(self):
        other = self.enter(territory=2)
        self.grant("partner", "portal", 1)
        file = self.nodes.directory / "kezekd.conf"
        for value in "yes", "no":
            file.write_text(f"confine-reads = {value}\n")
            self.nodes.stop()
            self.nodes[1].extra = ["--config", str(file)]
            self.nodes.start().wait_ready()
            self.kezek("show", other, by="partner", code=6)

    def test_the_administrator_of_one_territory_still_finds_an_unused_number(self):
        self.grant("local", "administrator", 1)
        self.kezek("actor", "set", 3, "--role", "clerk", "--territory", 2, "--key-hash", made_up(3))
        self.grant("clerk", "clerk", 1, by="local")


class Heads(Scopes):
    def setUp(self):
        super().setUp()
        for number in 1, 2, 3:
            self.kezek("kindergarten", "set", number, "--territory", 1, "--name", f"№{number}", "--open", "true")
            self.grant(f"head{number}", "kindergarten", 1, "--kindergarten", number)
        self.kezek("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")

    def attend(self, kindergarten):
        number = self.enter()
        self.kezek("attend", number, kindergarten, *EVIDENCE)
        return number

    def test_a_head_reads_no_child_that_waits_or_only_wishes_for_its_kindergarten(self):
        waiting, mover = self.enter(), self.attend(2)
        for number in waiting, mover:
            self.kezek("wish", number, 1)
            self.assertIn("only its own children", self.kezek("show", number, by="head1", code=6).stderr)
        self.assertEqual(self.query("children", 1, "wishing"), [{"application": mover}])
        for words in (1, "wishing"), (2, "attending"), (2, "arriving"):
            self.kezek("children", *words, by="head1", code=6)
        self.assertEqual(self.query("children", 2, by="head2"), [{"application": mover}])

    def test_a_refusal_tells_a_head_nothing_about_other_children(self):
        for number in self.enter(), self.enter(territory=2), self.attend(2):
            self.assertIn(f"application {number} is ", self.kezek("enrol", number, code=1).stderr)
            self.assertEqual(self.kezek("enrol", number, by="head1", code=1).stderr, PLAIN)
        refusal = self.kezek("rest", number, by="head1", code=6)
        self.assertIn("its role is kindergarten, of kindergarten 1\n", refusal.stderr)

    def test_a_head_still_reads_what_is_public_in_its_territory(self):
        waiting = self.enter()
        for words in ("position", waiting), ("queue", 1, 2024, "ordinary"), ("places", 1), ("kindergarten", "list", 1):
            self.assertEqual(self.kezek(*words, by="head1").stdout, self.kezek(*words).stdout)

    def test_a_head_does_not_learn_where_its_children_come_from_or_go(self):
        leaving, arriving = self.attend(1), self.attend(2)
        self.kezek("wish", leaving, 2, 3)
        self.kezek("wish", arriving, 1)
        cluster.wait_for(lambda: self.query("show", leaving)["transfer"], what="the transfer")

        def read(number, by):
            shown = self.query("show", number, by=by)
            return [shown[name] or None for name in ("attends", "destination", "wishes")] + [bool(shown["transfer"])]

        self.assertEqual(read(leaving, "head1"), [1, None, None, False])
        self.assertEqual(read(arriving, "head1"), [None, 1, None, False])
        self.assertEqual(read(leaving, "chief"), [1, 2, [2, 3], True])
        self.kezek("show", leaving, by="head3", code=6)
        self.grant("head3", "clerk", 1)
        self.assertEqual(read(leaving, "head3"), read(leaving, "chief"))

        self.kezek("enrol", arriving, by="head1")
        self.assertIn("it moves to kindergarten 1 ", self.kezek("enrol", arriving, by="head1", code=1).stderr)
        self.assertIn("transfer to kindergarten 2 ", self.kezek("leave", leaving, code=1).stderr)
        self.assertEqual(self.kezek("leave", leaving, by="head1", code=1).stderr, PLAIN)
        self.kezek("enrol", leaving, by="head2")
        self.kezek("show", leaving, by="head1", code=6)
        self.kezek("leave", arriving, by="head1")
        self.kezek("show", arriving, by="head1", code=6)


class Partners(Scopes):
    def describe(self, details):
        file = self.nodes.directory / "details.json"
        file.write_text(json.dumps(details))
        self.kezek("details", "set", 1, file)

    def test_a_closed_territory_or_year_takes_only_the_applications_of_staff(self):
        self.grant("partner", "portal", 0)
        self.apply(year=2001, by="partner", code=1)
        years = {"birth_years": {"from": 2022, "to": 2024}}
        for details, year in (({"closed": {"unopened": True}}, 2024), ({"closed": {"merged_into": 2}}, 2024),
                              (years, 2021), (years, 2025), ({"phone": "1"}, 2001)):
            self.describe(details)
            refusal = self.apply(year=year, by="partner", code=1)
            self.assertEqual(json.loads(refusal.stdout)["result"], "wrong_state")
            self.assertIn("takes no new applications", refusal.stdout + refusal.stderr)
            self.apply(year=year)
            self.apply(territory=2, by="partner")
        self.describe(years)
        for year in 2022, 2024:
            self.apply(year=year, by="partner")


if __name__ == "__main__":
    unittest.main(verbosity=2)
