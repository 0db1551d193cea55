#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests what a department does with sections: reassigning children, and previewing and reporting a closure."""
import json
import os
import secrets
import subprocess
import unittest

import office
import portal
import second_gateway
from office import refusal

EVIDENCE = "5b" * 16
SEEN = {"state": "enrolled", "category": "general", "birth_year": 2022, "kind": "ordinary", "attends": 1}


class Reassignment(unittest.TestCase):
    """Kindergarten 1 has the sections 1 and 2. Kindergarten 3 has none."""

    def setUp(self):
        self.town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        self.town.kezek("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")
        self.notes = [self.set_section(1, "kk"), self.set_section(2, "ru")]
        self.clerk = office.Member(self.town, 10, "clerk")

    def notes_of(self, *words, who="chief"):
        """Runs a command, and returns its standard error."""
        done = subprocess.run([portal.KEZEK, *map(str, words), "--endpoints", self.town.nodes.endpoints],
                              env=os.environ | {"XDG_CONFIG_HOME": str(self.town.directory / who)},
                              capture_output=True, text=True, timeout=60, check=True)
        self.town.catch_up()
        self.assertNotIn("section \"", done.stdout)
        return done.stderr

    def set_section(self, kindergarten, language, who="chief"):
        path = self.town.directory / "details.json"
        path.write_text(json.dumps({"section": {"parent": 1, "language": language}} if language else {}))
        return self.notes_of("details", "set", 1, path, "--kindergarten", kindergarten, who=who)

    def child(self, attends=0, wishes=(), kind="ordinary"):
        number = self.town.write("apply", "--territory", 1, "--birth-year", 2022, "--kind", kind, "--category",
                                 "general", "--child", secrets.token_hex(16))["index"]
        if attends:
            self.town.kezek("attend", number, attends, "--evidence", EVIDENCE)
        if wishes:
            self.town.kezek("wish", number, *wishes)
        return number

    def request(self, number, target=2, wish=0, **attend):
        """Returns the path, the body and the request id of a reassignment."""
        sign = self.clerk.device.command
        body, key = sign("leave", application=number)
        body["attend"] = sign("attend", application=number, kindergarten=target, **{"evidence": EVIDENCE} | attend)[0]
        if wish:
            body["wish"] = sign("wish", application=number, first=wish)[0]
        return f"/api/v1/applications/{number}/reassign", body, key

    def post(self, path, body, key):
        return self.town.post(path, body, key=key)

    def attendance(self):
        rows = self.clerk.read("/api/v1/kindergartens/2/attendance")[1]["attending"]
        return {row["application"]: (row["attends"], row["wishes"]) for row in rows}

    def test_all_entries_are_written_after_the_client_has_gone(self):
        mover = self.child(1, (2, 3))
        path, body, key = self.request(mover, wish=3)
        text = json.dumps(body).encode()
        with self.town.connect() as connection:
            connection.sendall(f"POST {path} HTTP/1.1\r\nHost: localhost\r\nIdempotency-Key: {key}\r\n"
                               f"Content-Length: {len(text)}\r\n\r\n".encode() + text)
        self.town.wait_for(lambda: self.attendance() == {mover: (2, [3])})
        self.assertEqual(self.post(path, body, key)[0], 200)

    def test_a_gateway_that_fails_after_the_leave_does_not_separate_it_from_the_attend(self):
        number = self.child(1)
        path, body, key = self.request(number)
        text = json.dumps(body | {"seen": SEEN}).encode()
        with second_gateway.start(self.town) as (second, relay), second.connect() as connection, relay.holding_mirror():
            connection.sendall(f"POST {path} HTTP/1.1\r\nHost: localhost\r\nIdempotency-Key: {key}\r\n"
                               f"Content-Length: {len(text)}\r\n\r\n".encode() + text)
            self.town.wait_for(lambda: self.attendance() != {number: (1, [])})
            self.town.catch_up()
            self.assertEqual(self.attendance(), {number: (2, [])})

    def test_a_child_who_has_left_unseen_by_the_gateway_is_not_recorded_in_the_other_section(self):
        number = self.child(1)
        path, body, key = self.request(number)
        with second_gateway.start(self.town) as (second, relay), relay.holding_mirror():
            self.town.kezek("leave", number)
            self.assertEqual(second.post(path, body, key=key)[0], 409)
        self.town.catch_up()
        self.assertEqual(self.attendance(), {})

    def test_a_request_with_seen_restores_the_wishes_and_can_be_repeated(self):
        mover = self.child(1, (2, 3))
        path, body, key = self.request(mover, wish=3)
        self.assertEqual(self.post(path, body | {"seen": SEEN | {"attends": 3}}, key)[0], 412)
        for _ in range(2):
            self.assertEqual(self.post(path, body | {"seen": SEEN}, key)[0], 200)
            self.assertEqual(self.attendance(), {mover: (2, [3])})

    def test_a_retry_finishes_a_child_who_has_only_left(self):
        number = self.child(1)
        path, body, key = self.request(number)
        leave = {name: body[name] for name in ("record", "key", "signature")}
        self.assertEqual(self.post(path.replace("reassign", "leave"), leave, key)[0], 200)
        self.assertEqual(self.attendance(), {})
        self.assertEqual(self.post(path, body, key)[0], 200)
        self.assertEqual(self.attendance(), {number: (2, [])})

    def test_a_child_does_not_leave_if_it_could_not_attend(self):
        number, special = self.child(1), self.child(1, kind="correctional")
        before = self.attendance()
        used = secrets.token_hex(16)
        self.clerk.write(f"/api/v1/applications/{number}/wish", "wish", application=number, request=used)
        for wrong in {"target": 1}, {"target": 3}, {"target": 99}, {"evidence": "00" * 16}, {"request": used}:
            self.assertEqual(refusal(self.post(*self.request(number, **wrong))), (400, "invalid"), wrong)
        self.assertEqual(refusal(self.post(*self.request(special))), (409, "wrong_state"))
        self.town.kezek("kindergarten", "set", 2, "--open", "false")
        self.assertEqual(refusal(self.post(*self.request(number))), (409, "closed"))
        self.assertEqual(self.attendance(), before)

    def test_the_closure_of_a_whole_kindergarten_counts_everybody_once(self):
        both, spared, special = self.child(0, (1, 2)), self.child(0, (2, 3)), self.child(0, (1,), "correctional")
        inside, outside = self.child(1, (2,)), self.child(3, (2,))
        for number, kind in (1, "ordinary"), (1, "correctional"), (2, "ordinary"):
            self.town.kezek("vacancy", number, 2020, kind, number)

        def preview(query):
            body = self.clerk.read(f"/api/v1/kindergartens/{query}")[1]
            return [body[name] for name in ("free_places", "wishing", "stranded", "attending", "movers")]

        self.assertEqual(preview("2/closure?scope=whole"),
                         [4, [both, spared, special], [both, special], [inside], [outside]])
        self.assertEqual(preview("2/closure"), [2, [both, spared], [], [], [inside, outside]])
        self.assertEqual(preview("1/closure?scope=ordinary"), [1, [both], [], [inside], []])
        self.assertEqual(self.clerk.read("/api/v1/kindergartens/1/closure?scope=all")[0], 400)

    def test_the_command_line_says_what_happens_to_sections(self):
        self.assertIn('record kindergarten 2 as the section "ru" of kindergarten 1', self.notes[1])
        self.assertRegex(self.set_section(2, "uz"), r'record .* "uz" .*\n.*previous details named the section "ru"')
        self.assertIn("confirm kindergarten 2", self.set_section(2, "uz"))
        self.assertRegex(self.notes_of("kindergarten", "set", 1, "--open", "false"),
                         r'special groups .*\n.*"uz" stays open.* kindergarten set 2 --open false')
        self.assertNotIn("section", self.notes_of("kindergarten", "set", 3, "--open", "false"))
        self.assertIn("drop kindergarten 2", self.set_section(2, None))
        self.assertEqual(self.set_section(2, None), "")

    def test_the_command_line_warns_of_dropping_a_section_that_a_head_had_omitted(self):
        for number, name in (1, "Балапан"), (2, "Балапан (орысша)"), (3, "Балапан (филиал)"):
            self.town.kezek("kindergarten", "set", number, "--name", name)
        self.town.kezek("actor", "set", 21, "--role", "kindergarten", "--territory", 1, "--kindergarten", 1,
                        "--key-hash", self.town.kezek("key", "show", who="head").strip())
        self.set_section(1, None, "head")
        self.assertRegex(self.set_section(1, None),
                         r'^[^\n]*kindergarten 2 is stored as the section "ru" of kindergarten 1[^\n]*\n$')


if __name__ == "__main__":
    unittest.main()
