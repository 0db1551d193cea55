#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the commands of `kezek` for enrolled children, start dates, local days off and details on a real node."""
import datetime
import json
import os
import pathlib
import struct
import subprocess
import sys
import unittest
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "cluster"))

import client  # noqa: E402
import cluster  # noqa: E402

KEZEK = os.environ.get("KEZEK", "kezek")
EVIDENCE = ("--evidence", "ee" * 16)


class Transfers(unittest.TestCase):
    def setUp(self) -> None:
        anchor = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds")
        self.nodes = self.enterContext(cluster.Cluster(1, "--demo-clock", f"2026-11-23T12:00:00+05:00,1,{anchor}"))
        self.nodes.start().wait_ready()
        self.children = 0
        self.kezek("territory", "set", 1, "--name", "Қала", "--utc-offset-minutes", 300)
        for number in 1, 2, 3:
            self.kezek("kindergarten", "set", number, "--territory", 1, "--name", f"№{number}", "--open", "true")

    def kezek(self, *words: object, code: int = 0, text: str | None = None) -> subprocess.CompletedProcess[str]:
        done = subprocess.run([KEZEK, *map(str, words), "--endpoints", self.nodes.endpoints], input=text,
                              capture_output=True, text=True, timeout=cluster.PATIENCE_S)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def query(self, *words: object) -> Any:
        return json.loads(self.kezek(*words, "-o", "json").stdout)

    def refused(self, because: str, *words: object, code: int = 1, text: str | None = None) -> None:
        self.assertIn(because, self.kezek(*words, code=code, text=text).stderr)

    def apply(self) -> int:
        self.children += 1
        return int(self.query("apply", "--territory", 1, "--birth-year", 2021, "--kind", "ordinary",
                              "--category", "general", "--child", f"{self.children:032x}")["index"])

    def attend(self, kindergarten: int) -> int:
        number = self.apply()
        self.kezek("attend", number, kindergarten, *EVIDENCE)
        return number

    def begin_pair(self) -> tuple[int, int]:
        """Returns the children of kindergartens 1 and 2, once they are in an exchange."""
        self.kezek("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")
        first, second = self.attend(1), self.attend(2)
        self.kezek("wish", first, 2)
        self.kezek("wish", second, 1)
        cluster.wait_for(lambda: self.query("show", first)["transfer"], what="the transfer")
        return first, second

    def group(self, *words: object) -> list[int]:
        return [row["application"] for row in self.query("children", *words)]

    def test_a_pair_moves_when_both_are_confirmed(self) -> None:
        first, second = self.begin_pair()
        self.assertEqual([self.group(1), self.group(1, "arriving"), self.group(3)], [[first], [second], []])
        self.kezek("enrol", first)
        shown = self.query("show", first)
        self.assertEqual([shown[name] for name in ("state", "attends", "destination", "confirmed", "last_day")],
                         ["enrolled", 1, 2, True, "2026-11-30"])
        index = shown["transfer"]
        entry = json.loads(self.kezek("watch", "--from", index, "--to", index).stdout)
        self.assertEqual([entry[name] for name in ("type", "application", "partner", "second_partner")],
                         ["transfer", first, second, 0])
        self.refused("members of its transfer have been confirmed too\n", "enrol", first)
        self.refused(f"for all its members, run: kezek decline {first}\n", "revoke", first)
        for command in "leave", "withdraw":
            self.refused(f"2026-11-30; first cancel it for all its members: kezek decline {first}\n",
                         command, first)
        self.refused("already has time until 2026-11-30", "extend", first, "2026-11-27")
        self.kezek("extend", second, "2026-12-02")
        self.refused("already been extended once", "extend", first, "2026-12-03")
        self.kezek("enrol", second)
        self.assertEqual([self.query("show", first)[name] for name in ("attends", "destination", "wishes")],
                         [2, None, []])
        self.refused("is in no transfer", "decline", first)

    def test_a_closure_reports_the_transfers_that_it_cancels(self) -> None:
        first, second = self.begin_pair()
        report = self.kezek("kindergarten", "set", 1, "--open", "false").stderr.splitlines()
        self.assertEqual([(line.split()[2], line.split(": ")[1]) for line in report[-3:]], [
            ("attend", f"1 (application {first})"), ("transfer", f"1 (application {second})"),
            ("other", f"1 (application {second})")])
        self.assertIsNone(self.query("show", first)["destination"])

    def test_a_policy_has_transfers_only_if_they_are_given(self) -> None:
        self.refused("switch by_wishes on", "policy", "set", 1, "--transfers", "true")
        self.assertIs(self.query("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")["transfers"], True)
        self.assertNotIn("transfers", self.query("policy", "set", 1, "--access-days", 2))
        self.assertIs(self.query("territory", "show", 1)["transfers"], True)
        self.refused("or transfers off", "policy", "set", 1, "--by-wishes", "false")

    def test_refusals_about_attendance_say_what_to_do(self) -> None:
        child, other = self.attend(1), self.apply()
        self.refused("transfers are off in territory 1", "wish", child, 2)
        self.refused(f"kezek leave {child}\n", "withdraw", child)
        self.refused("territory 1 has no kindergarten 9; see: kezek kindergarten list 1", "wish", other, 2, 9, code=4)
        self.refused(f'not "{"e" * 48}..."', "attend", other, 2, "--evidence", "e" * 64, code=2)
        self.refused("attends kindergarten 1, so take it off the list", "wish", child, 2, 1)
        self.refused(f"kezek leave {child}\n", "attend", child, 2, *EVIDENCE)
        self.refused("must not be all zeros", "attend", other, 2, "--evidence", "00" * 16)
        self.refused("with that pseudonym", "identify", other, "--child", f"{1:032x}", *EVIDENCE, code=5)
        self.kezek("leave", child)
        self.refused("already have left, or its place was never recorded (see: kezek help attend)\n", "leave", child)
        self.kezek("identify", other, "--child", f"{1:032x}", *EVIDENCE)
        self.kezek("attend", other, 2, *EVIDENCE)
        self.refused("under another application", "attend", child, 3, *EVIDENCE, code=5)
        self.refused("there is no kindergarten 9", "children", 9, code=4)
        self.refused("must be one of attending, arriving, wishing", "children", 1, "leaving", code=2)

    def test_a_cause_is_that_of_the_state_which_refused(self) -> None:
        child = self.apply()
        lines = "".join(json.dumps({"type": each, "application": child}) + "\n" for each in ("ready", "withdraw"))
        self.refused(f"application {child} is waiting", "load", "-", text=lines)
        self.refused(f"application {child} is withdrawn", "ready", child)

    def test_a_retry_gets_a_cause_only_for_a_fault_of_the_command(self) -> None:
        child = self.apply()
        self.refused("is waiting", "ready", child, "--request", "01" * 16)
        self.kezek("withdraw", child)
        self.refused("state does not allow it", "ready", child, "--request", "01" * 16)
        for _ in range(2):
            self.refused("list each kindergarten only once", "wish", child, 1, 1, "--request", "02" * 16)

    def test_the_results_frame_has_the_cause_of_a_refusal(self) -> None:
        record = client.encode({"type": "ready", "request": "08" * 16, "application": self.apply()})
        with self.nodes[1].connect() as connection:
            connection.send(cluster.HELLO, 0, struct.pack("<16xI", cluster.PROTOCOL_VERSION))
            connection.send(client.SUBMIT, 1, struct.pack("<HHHH", 1, 0, len(record), 0) + record)
            body = next(body for kind, _, body in iter(connection.receive, None) if kind == client.RESULTS)
        self.assertEqual((body[4:8], body[28:]), (bytes([0, 8, 0, 26]), bytes(8)))

    def test_the_birth_year_of_an_attending_child_is_corrected_as_the_refusal_says(self) -> None:
        child = self.attend(1)
        correct = ("correct", child, "--birth-year", 2022, "--kind", "ordinary")
        self.refused(f"kezek reinstate {child}, correct it, and record its place again with kezek attend\n", *correct)
        self.kezek("reinstate", child)
        self.kezek(*correct)
        self.kezek("attend", child, 1, *EVIDENCE)
        self.assertEqual([self.query("show", child)[name] for name in ("birth_year", "attends")], [2022, 1])

    def test_a_rest_can_have_an_end_date(self) -> None:
        child = self.apply()
        for date in "2026-11-23", "2029-11-28":
            self.refused("the end date must be between 2026-11-24 and 2029-11-27", "postpone", child, date)
        self.kezek("postpone", child, "2029-11-27")
        self.kezek("postpone", child, "01.09.2027")
        self.assertIn("\nuntil\t2027-09-01\n", self.kezek("show", child).stdout)

    def test_a_local_day_off_moves_a_last_day(self) -> None:
        first, _ = self.begin_pair()
        self.kezek("local-calendar", "set", 1, "2026-11-25", "--working", "false")
        self.assertEqual(self.query("show", first)["last_day"], "2026-12-01")

    def test_children_are_listed_beyond_one_page(self) -> None:
        common = {"type": "application", "territory": 1, "birth_year": 2021, "kind": "ordinary", "category": "general"}
        self.kezek("load", "-", text="\n".join(json.dumps(common | {"child": f"{n + 1:032x}"}) for n in range(1025)))
        numbers = [row["application"] for row in self.query("queue", 1, 2021, "ordinary")["applications"]]
        attend = {"type": "attend", "kindergarten": 2, "evidence": EVIDENCE[1]}
        self.kezek("load", "-", text="\n".join(json.dumps(attend | {"application": number}) for number in numbers))
        self.assertEqual((len(numbers), self.group(2)), (1025, numbers))
        line = '{"type": "transfer", "application": 1}'
        self.assertIn('only the cluster can write a "transfer"', self.kezek("load", "-", text=line, code=1).stderr)

    def test_details_are_stored_as_written_without_their_indentation(self) -> None:
        own = ("--kindergarten", 2)
        text = '\ufeff{\n  "a b": "ә \\" \\\\",\r\n  "at": [51.1, "\x9b"]\n}\n'
        known = self.kezek("details", "set", 1, "-", *own, text='{"groups": [{"name": "A"}], "phone": "1"}')
        self.assertEqual(known.stderr, "")
        mistyped = self.kezek("details", "set", 1, "-", *own, text='{"groups": [{"name": "A", "capasity": 3}]}')
        self.assertIn('unknown key "capasity"', mistyped.stderr)
        self.refused("grounds[0].id: must be", "details", "set", 1, "-", code=2,
                     text='{"grounds": [{"id": "teachers", "category": "first_priority"}]}')
        self.assertIn('ignores the unknown key "a b"', self.kezek("details", "set", 1, "-", *own, text=text).stderr)
        self.assertEqual(self.kezek("details", "show", 1, *own).stdout, '{"a b":"ә \\" \\\\","at":[51.1,"\\u009b"]}\n')
        self.refused("no details of territory 1", "details", "show", 1, code=4)
        self.refused("no details of kindergarten 3 in territory 1", "details", "show", 1, "--kindergarten", 3, code=4)
        self.refused("there is no territory 7", "details", "show", 7, code=4)
        self.kezek("details", "remove", 1, *own)
        self.kezek("details", "show", 1, *own, code=4)

    def test_details_must_be_an_object_within_the_size(self) -> None:
        largest = '{"note":"' + "x" * (3072 - 11) + '"}'
        self.kezek("details", "set", 1, "-", text=largest)
        for text, because in ((largest.replace("x", "ә", 1), "has 3073 bytes"), ("", "not JSON"),
                              ("\n  []", "line 2, column 3: the content must be one JSON object"),
                              ('{\n"a": 1,\n}', "line 3, column 1: "), (" " * 70000, "more than 65536 bytes"),
                              ('{"phone": 5}', "phone: must be a text"), ('{"a":' * 17 + "1" + "}" * 17, "16 levels")):
            self.refused(because, "details", "set", 1, "-", code=2, text=text)
        self.refused("cannot open", "details", "set", 1, self.nodes.directory / "missing", code=2)
        self.refused("cannot read", "details", "set", 1, self.nodes.directory, code=2)
        self.assertEqual(self.kezek("details", "show", 1).stdout, largest + "\n")


if __name__ == "__main__":
    unittest.main()
