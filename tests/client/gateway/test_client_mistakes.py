#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A client learns of unknown members and misplaced family codes. test_rights.py tries both on every route."""
import itertools
import secrets
import typing
import unittest

import portal

CHILDREN = itertools.count(1)


class Mistakes(unittest.TestCase):
    town: portal.Town

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00"))

    def setUp(self) -> None:
        self.code = portal.Code()
        self.form = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(next(CHILDREN)),
                     "secret_hash": self.code.hash}

    def post(self, path: str, body: object, status: int, key: str | None = None) -> typing.Any:
        response = self.town.post(f"/api/v1/{path}", body, self.code, key)
        self.assertEqual(response[0], status, response)
        return response[1]

    def test_a_write_and_its_retry_name_the_same_members(self) -> None:
        key, more = secrets.token_hex(16), {"wishes": [1], "category": "out_of_turn", "signature": "", "seen": {"a": 1}}
        for _ in range(2):
            self.assertEqual(self.post("applications", self.form | more, 201, key)["unknown_members"], list(more))
        self.assertNotIn("unknown_members", self.post("applications", self.form, 201, key))

    def test_an_error_names_the_misspelt_member(self) -> None:
        self.form["birthyear"] = self.form.pop("birth_year")
        self.assertEqual(self.post("applications", self.form, 400)["unknown_members"], ["birthyear"])

    def test_a_mistyped_identity_number_has_its_own_title(self) -> None:
        problem = self.post("applications?lang=en", self.form | {"iin": "229999500016"}, 400)
        self.assertRegex(problem["title"], "mistake in the child’s identity number")
        self.assertEqual(problem["reason"], "bad_number")

    def test_a_duplicate_asks_for_the_code_only_if_that_was_not_sent(self) -> None:
        self.post("applications", self.form, 201)
        self.assertIn("of this kind", self.post("applications", self.form, 409)["detail"])
        self.code = portal.Code()
        self.assertIn("send that application's code", self.post("applications", self.form, 409)["detail"])

    def test_a_member_of_seen_is_either_compared_or_named(self) -> None:
        path = f"applications/{self.post('applications', self.form, 201)['application']}/rest"
        for name in ("state", "category", "birth_year", "kind", "applied_at", "referral", "extended", "twins", "wishes",
                     "attends", "transfer", "until", "last_day", "lapse"):
            self.assertNotIn("unknown_members", self.post(path, {"seen": {name: {"other": 1}}}, 412))
        self.assertEqual(self.post(path, {"seen": {"stat": "called"}}, 200)["unknown_members"], ["seen.stat"])

    def test_the_names_are_bounded_and_stay_text(self) -> None:
        names = ["a" + "ә" * 500, '"],"application":0,\r\n<b>%s\\', "", *map(str, range(50))]
        body = self.post("applications", self.form | dict.fromkeys(names), 201)
        self.assertEqual(body["unknown_members"], ["a" + "ә" * 49, *names[1:20]])

    def test_only_a_wrong_code_is_called_wrong(self) -> None:
        number = self.post("applications", self.form, 201)["application"]
        cases = ("staff", self.code), ("territories/1/work", self.code), (f"applications/{number}", portal.Code())
        for path, code in cases:
            status, problem = self.town.get(f"/api/v1/{path}?lang=en", Authorization=f"Receipt {code.digits}")
            self.assertEqual((status, "code does not match" in str(problem)), (401, code is not self.code), problem)

    def test_another_spelling_of_a_code_gives_no_more_guesses(self) -> None:
        path = f"/api/v1/applications/{self.post('applications', self.form, 201)['application']}/compare"
        statuses = []
        for count in range(60):
            headers = {"Authorization": f"Receipt {self.code.digits[:4]}{' ' * count}{self.code.digits[4:]}"}
            statuses.append(self.town.ask("POST", path, {"iin": portal.iin(1000 + count)}, headers)[0])
        self.assertEqual([status for status, _ in itertools.groupby(statuses)], [200, 429])


if __name__ == "__main__":
    unittest.main()
