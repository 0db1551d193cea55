#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A family says which kindergartens it wants, and the morning gives it one, on a gateway beside a real node."""
import secrets
import unittest

import portal

QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}


class Wishes(unittest.TestCase):
    def setUp(self) -> None:
        self.town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        self.code = portal.Code()
        body = QUEUE | {"iin": portal.iin(1), "secret_hash": self.code.hash}
        self.path = f"/api/v1/applications/{self.town.post('/api/v1/applications', body)[1]['application']}"

    def wish(self, *kindergartens: int, code: portal.Code | None = None, key: str | None = None) -> tuple[int, dict]:
        return self.town.post(f"{self.path}/wish", {"kindergartens": kindergartens}, code or self.code, key)

    def refused(self, answer: tuple[int, dict]) -> tuple[int, str]:
        return answer[0], answer[1]["type"]

    def family(self) -> dict:
        return self.town.get(self.path, Authorization=f"Receipt {self.code.digits}")[1]["family"]

    def test_wishes_are_written_once_and_shown_to_the_family_alone(self):
        self.assertEqual(self.family()["wishes"], [])
        key = secrets.token_hex(16)
        first = self.wish(3, 1, key=key)
        self.assertEqual((first[0], first[1]["state"]), (200, "waiting"))
        self.assertEqual(self.family()["wishes"], [3, 1])
        self.assertEqual(self.wish(2)[0], 200)
        self.assertEqual(self.wish(3, 1, key=key), first)  # it came late, and changes nothing any more
        self.assertEqual(self.family()["wishes"], [2])
        self.assertEqual(self.refused(self.wish(1, key=key)), (422, "conflict"))
        self.assertNotIn("family", self.town.get(self.path)[1])

        self.assertEqual(self.refused(self.wish(1, code=portal.Code())), (401, "unauthorized"))
        self.assertEqual(self.refused(self.town.post(f"{self.path}/wish", {"kindergartens": [1]})), (401, "unauthorized"))
        self.assertEqual(self.refused(self.wish(77)), (404, "unknown_kindergarten"))
        for wrong in {}, {"kindergartens": 1}, {"kindergartens": [1, 1]}, {"kindergartens": [0]}, {"kindergartens": list(range(1, 7))}:
            self.assertEqual(self.refused(self.town.post(f"{self.path}/wish", wrong, self.code)), (400, "invalid"))

        # Who rests is called again by it; none takes them away.
        self.assertEqual(self.town.post(f"{self.path}/rest", {}, self.code)[1]["state"], "resting")
        self.assertEqual(self.wish()[1]["state"], "resting")
        self.assertEqual(self.family()["wishes"], [])
        self.assertEqual(self.wish(1)[1]["state"], "waiting")

    def test_a_list_that_another_phone_sent_is_not_overwritten_unseen(self):
        def wish(*kindergartens: int, seen: list[int], key: str | None = None) -> tuple[int, dict]:
            body = {"kindergartens": kindergartens, "seen": {"wishes": seen}}
            return self.town.post(f"{self.path}/wish", body, self.code, key)

        key = secrets.token_hex(16)
        first = wish(3, 1, seen=[], key=key)
        self.assertEqual(first[0], 200)
        status, problem = wish(2, seen=[])
        self.assertEqual((status, problem["type"], problem["now"]["family"]["wishes"]), (412, "changed", [3, 1]))
        self.assertEqual(self.family()["wishes"], [3, 1])
        self.assertEqual(wish(3, 1, seen=[], key=key), first)  # a repeat is no change
        self.assertEqual(wish(3, 1, 2, seen=[3, 1])[0], 200)
        self.assertEqual(self.wish(2)[0], 200)  # who does not say what it saw

    def test_by_wishes_the_morning_gives_a_place(self):
        town = self.town
        town.write("policy", "set", 1, "--by-wishes", "true")
        town.wait_for(lambda: town.get("/api/v1/territories")[1]["territories"][0]["settings"]["by_wishes"])
        self.wish(3, 1)
        town.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", 1)
        town.set_clock("2026-11-24T18:00:10+05:00")
        town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])
        self.assertEqual(town.get(self.path)[1]["sentence"], "waiting")  # and not "look at the places"
        town.set_clock("2026-11-25T07:00:10+05:00")
        town.wait_for(lambda: town.get(self.path)[1]["state"] == "referred")
        family = self.family()
        self.assertEqual((family["kindergarten"], family["last_day"], family["wishes"]), (1, "2026-12-02", [3, 1]))
        self.assertEqual(self.refused(self.wish(2)), (409, "wrong_state"))
        self.assertEqual(town.post(f"{self.path}/decline", {}, self.code)[1]["state"], "waiting")
        self.assertEqual(self.family()["wishes"], [3])  # what it did not want is off its list


if __name__ == "__main__":
    unittest.main()
