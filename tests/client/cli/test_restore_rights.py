#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What `kezek snapshot restore --to` appends to an imported ledger (R64).

The audit replays each result, so it shows that the rules accept what the restore stored as accepted.
"""
import json
import pathlib
import random
import subprocess
import tempfile
import unittest

from test_actors import AUDIT, KEZEK, made_up

TIME = 1788238800000
ONE = "1=127.0.0.1:9001"
NO_CODE = "0" * 64
CHIEF, DEPUTY, CLERK, FORMER, HEAD = 1, 2, 3, 4, 5


class Case(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="kezek-test-")))
        self.begin()

    def begin(self, rules=9):
        """Two administrators, two clerks, a head and three applications."""
        self.lines = []
        self.write("membership")
        self.write("version", rules=rules)
        self.write("territory", territory=1, name="Қала", utc_offset_minutes=300)
        self.write("kindergarten", kindergarten=1, territory=1, name="№1", open=True)
        self.without_actors = len(self.lines)
        self.actor(0, CHIEF, "administrator")
        self.actor(CHIEF, DEPUTY, "administrator")
        self.actor(CHIEF, CLERK, "clerk", territory=1)
        self.actor(CHIEF, FORMER, "clerk", territory=1)
        self.actor(CHIEF, HEAD, "kindergarten", territory=1)
        self.families = [self.apply() for _ in range(3)]
        self.point = len(self.lines)

    def write(self, type_, by=0, **fields):
        index = len(self.lines) + 1
        request = {"request": made_up(index)[:32]} if by else {}
        self.lines.append({"index": index, "time": TIME + index, "type": type_, "actor": by} | request | fields)
        return index

    def actor(self, by, number, role, key=None, territory=0):
        return self.write("actor", by, number=number, role=role, territory=territory,
                          kindergarten=int(role == "kindergarten"), key_hash=made_up(key or number))

    def apply(self):
        child = made_up(len(self.lines))
        return self.write("application", CHIEF, territory=1, birth_year=2023, kind="ordinary", category="general",
                          evidence="0" * 32, child=child[:32], secret_hash=child)

    def secret(self, by, application):
        return self.write("secret", by, application=application, secret_hash=made_up(f"code {len(self.lines)}"))

    def run_program(self, *words, code=0):
        done = subprocess.run(list(map(str, words)), capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, code, f"{words}\n{done.stdout}{done.stderr}")
        return done

    def export(self, data, first=1):
        lines = self.run_program(AUDIT, "export", "--data", data).stdout.splitlines()
        return list(map(json.loads, lines[first - 1:]))

    def save(self):
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.place))
        (folder / "lines").write_text("".join(json.dumps(line) + "\n" for line in self.lines))
        self.run_program(AUDIT, "import", "--from", folder / "lines", "--data", folder / "copy")
        return folder / "copy"

    def restore(self, *words, source=None, code=0):
        self.data = pathlib.Path(tempfile.mkdtemp(dir=self.place))
        return self.run_program(KEZEK, "snapshot", "restore", source or self.save(), "--data", self.data,
                                "--cluster", ONE, "--to", self.point, "-o", "json", *words, code=code)

    def is_applied(self):
        return json.loads(self.run_program(KEZEK, "snapshot", "status", self.data, "-o", "json").stdout)["whole"]

    def withdrawn(self, *words, source=None):
        """Returns the revoked actors and the applications whose code is void."""
        told = json.loads(self.restore(*words, source=source).stdout)
        membership, *opening = self.export(self.data, self.point + 1)
        self.run_program(AUDIT, "verify", "--data", self.data)
        self.assertEqual(membership["cluster"], told["cluster_id"])
        self.assertEqual([line["number"] for line in opening if line.get("role") == "none"], told["revoked"])
        self.assertEqual([line["application"] for line in opening if line.get("secret_hash") == NO_CODE],
                         told["voided"])
        if told["revoked"] or told["voided"]:
            self.assertTrue(self.is_applied())
            self.assertEqual({(line.get("actor", 0), line["time"], line.get("result", "ok")) for line in opening},
                             {(0, TIME + self.point, "ok")})
        return told["revoked"], told["voided"]


class Default(Case):
    def test_revoked_and_changed_rights_stay_invalid_and_nothing_is_copied(self):
        self.actor(CHIEF, HEAD, "none", territory=1)
        self.actor(CHIEF, CLERK, "clerk", "another key", territory=1)
        self.actor(CHIEF, FORMER, "administrator", territory=1)
        self.actor(CHIEF, 6, "auditor")
        for family in self.families[2], self.families[0], self.families[2], self.apply():
            self.secret(CHIEF, family)
        self.assertEqual(self.withdrawn(), ([CLERK, FORMER, HEAD], self.families[::2]))
        opening = self.export(self.data, self.point + 2)
        self.assertEqual([line["type"] for line in opening], ["actor"] * 3 + ["secret"] * 2)
        self.assertEqual([line["key_hash"] for line in opening[:3]], [made_up(n) for n in (CLERK, FORMER, HEAD)])
        requests = {line["request"] for line in opening[3:]}
        self.assertEqual(len(requests - {line.get("request") for line in self.lines}), 2)
        self.assertRegex(self.restore().stderr, rf"(?s)actor 3 \(clerk\) is revoked.*application {self.families[0]} "
                                                "has no valid code.*--stolen ACTOR")

    def test_a_right_that_returned_or_moved_to_another_number_stays(self):
        self.actor(CHIEF, CLERK, "none", territory=1)
        self.actor(CHIEF, CLERK, "clerk", territory=1)
        self.actor(CHIEF, FORMER, "none", territory=1)
        self.actor(CHIEF, 6, "clerk", FORMER, territory=1)
        self.assertEqual(self.withdrawn(), ([], []))
        self.assertEqual(len(self.export(self.data)), self.point + 1)

    def test_refused_entries_take_nothing_away(self):
        self.actor(CLERK, HEAD, "none", territory=1)
        self.secret(HEAD, self.families[0])
        self.assertEqual(self.withdrawn(), ([], []))

    def test_older_rules_are_raised_first_and_a_withdrawn_application_loses_its_code(self):
        for rules in 3, 8:
            self.begin(rules)
            self.point = self.write("withdraw", CHIEF, application=self.families[0])
            self.write("version", rules=8)
            self.write("reinstate", CHIEF, application=self.families[0])
            self.secret(CHIEF, self.families[0])
            self.actor(CHIEF, CLERK, "none", territory=1)
            self.assertEqual(self.withdrawn("--administrator", made_up("heir")), ([CLERK], self.families[:1]))
            self.assertEqual([line.get("role", line.get("rules")) for line in self.export(self.data, self.point + 2)],
                             [9, "administrator", "none", None])

    def test_an_earlier_restore_is_not_undone(self):
        self.actor(CHIEF, CLERK, "none", territory=1)
        self.secret(CHIEF, self.families[1])
        self.restore()
        self.point -= 1
        self.assertEqual(self.withdrawn(source=self.data), ([CLERK], self.families[1:2]))

    def test_an_unapplied_entry_counts_as_accepted(self):
        """A restore to an entry without a result stores no results either, so its revocation is such an entry."""
        self.restore()
        self.point += 1
        self.restore("--stolen", DEPUTY, source=self.data)
        self.assertFalse(self.is_applied())
        self.point -= 1
        self.assertEqual(self.withdrawn(source=self.data), ([DEPUTY], []))


class Administrators(Case):
    def test_the_only_administrators_replaced_key_needs_a_successor(self):
        self.actor(CHIEF, 6, "administrator")
        for number in CHIEF, DEPUTY:
            self.actor(6, number, "none")
        self.assertRegex(self.restore(code=2).stderr, "no administrator.*--stolen ACTOR.*--administrator HASH")
        self.assertEqual(list(self.data.iterdir()), [])
        self.assertEqual(self.withdrawn("--administrator", made_up(6)), ([CHIEF, DEPUTY], []))

    def test_a_restore_to_before_the_first_actor_does_not_open_the_ledger(self):
        self.point = self.without_actors
        self.assertIn("no administrator", self.restore(code=2).stderr)
        self.assertEqual(self.withdrawn("--administrator", made_up("heir")), ([], []))

    def test_the_new_administrator_takes_no_number_that_is_in_use(self):
        self.point = self.actor(CHIEF, 2 ** 32 - 1, "auditor")
        self.assertEqual(self.withdrawn("--administrator", made_up("heir"), "--stolen", "1,2"), ([CHIEF, DEPUTY], []))
        self.assertEqual(self.export(self.data, self.point + 2)[0]["number"], 6)
        self.assertIn("the new administrator is actor 6", self.restore("--administrator", made_up("heir")).stderr)


class Thieves(Case):
    def test_what_a_thief_and_its_appointees_did_is_ignored(self):
        self.point = self.actor(CHIEF, 6, "operator", DEPUTY)
        self.actor(CHIEF, FORMER, "none", territory=1)
        self.secret(CLERK, self.families[0])
        self.actor(DEPUTY, 20, "administrator")
        self.actor(20, 21, "administrator")
        self.actor(21, CLERK, "clerk", "the thief's", territory=1)
        self.secret(CLERK, self.families[1])
        self.secret(DEPUTY, self.families[2])
        self.actor(21, CHIEF, "none")
        self.assertEqual(self.withdrawn(), ([CHIEF, CLERK, FORMER], self.families))
        self.assertEqual(self.withdrawn("--stolen", DEPUTY), ([DEPUTY, FORMER, 6], self.families[:1]))

    def test_an_actor_that_the_real_administrator_took_back_counts_again(self):
        self.actor(DEPUTY, CLERK, "clerk", "the thief's", territory=1)
        self.actor(CHIEF, CLERK, "clerk", territory=1)
        self.secret(CLERK, self.families[0])
        self.actor(CHIEF, 6, "clerk", DEPUTY, territory=1)
        self.secret(6, self.families[1])
        self.assertEqual(self.withdrawn("--stolen", DEPUTY), ([DEPUTY], self.families[:1]))

    def test_an_actor_that_wrote_nothing_is_an_unlikely_thief(self):
        self.write("withdraw", DEPUTY, application=self.families[0])
        for actor in DEPUTY, CLERK:
            self.assertEqual("no key of --stolen wrote" in self.restore("--stolen", actor).stderr, actor == CLERK)

    def test_wrong_options_change_nothing(self):
        self.actor(DEPUTY, 20, "administrator")
        copy = self.save()
        for words, said in ((("--stolen", 20), f"no actor 20 at entry {self.point}"),
                            (("--stolen", "1,2"), "nothing was changed. Add a new one"),
                            (("--stolen", 2, "--administrator", made_up(DEPUTY)), "is the stolen key of actor 2"),
                            *((("--stolen", text), "such as 3,12") for text in ("", "0", "2,", "2 3", "x", 2 ** 32)),
                            (("--label", ""), "--label is empty"),
                            (("--label", "a", "--cluster-id", "ab" * 16), "not both")):
            self.assertIn(said, self.restore(*words, source=copy, code=2).stderr)
            self.assertEqual(list(self.data.iterdir()), [])
        done = self.run_program(KEZEK, "snapshot", "restore", copy, "--data", self.data, "--stolen", 2, code=2)
        self.assertIn("--stolen needs --to", done.stderr)


class RandomHistories(Case):
    def rights(self, data, last=None):
        actors = {line["number"]: line for line in self.export(data)[:last]
                  if line["type"] == "actor" and line.get("result", "ok") == "ok"}
        return {tuple(actor[field] for field in ("key_hash", "role", "territory", "kindergarten"))
                for actor in actors.values() if actor["role"] != "none"}

    def test_a_restore_keeps_exactly_the_rights_that_both_ends_have(self):
        heir = (made_up("heir"), "administrator", 0, 0)
        for seed in range(12):
            draw = random.Random(seed)
            self.begin(draw.choice((4, 8, 9)))
            for _ in range(40):
                role = draw.choice(("administrator", "administrator", "clerk", "kindergarten", "none"))
                self.actor(draw.randint(1, 8), draw.randint(1, 8), role, draw.randint(1, 8),
                           territory=1 if role == "kindergarten" else draw.choice((0, 0, 1)))
                self.secret(draw.randint(1, 8), draw.choice(self.families) + draw.randint(0, 1))
            self.point = draw.randint(self.point, len(self.lines))
            copy = self.save()
            with self.subTest(seed=seed):
                _, voided = self.withdrawn("--administrator", heir[0], source=copy)
                self.assertEqual(self.rights(self.data), self.rights(copy, self.point) & self.rights(copy) | {heir})
                self.assertEqual(voided, sorted({line["application"] for line in self.export(copy, self.point + 1)
                                                 if line["type"] == "secret" and line["result"] == "ok"}))


if __name__ == "__main__":
    unittest.main()
