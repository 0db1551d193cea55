#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What the gateway says about a family's open places, and about the next morning and evening."""
import unittest

import portal

QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}
EVIDENCE = "ab" * 16


class Advice(unittest.TestCase):
    def setUp(self) -> None:
        self.town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        self.codes = {}

    def go_to(self, instant: str) -> None:
        self.town.set_clock(f"2026-11-{instant}:01+05:00")
        self.town.wait_for(lambda: not self.town.nodes[1].metrics()["kezek_due"])
        self.town.catch_up()

    def report(self, kindergarten: int, places: int) -> None:
        self.town.write("vacancy", "--kindergarten", kindergarten, "--birth-year", 2022, "--kind", "ordinary",
                        "--places", places)

    def apply(self) -> int:
        code = portal.Code()
        body = QUEUE | {"iin": portal.iin(len(self.codes) + 1), "secret_hash": code.hash}
        number = self.town.post("/api/v1/applications", body)[1]["application"]
        self.codes[number] = code
        return number

    def send(self, number: int, action: str, *kindergartens: int) -> None:
        body = {"kindergartens": kindergartens} if kindergartens else {}
        status, answer = self.town.post(f"/api/v1/applications/{number}/{action}", body, self.codes[number])
        self.assertEqual(status, 200, answer)

    def open_places(self, number: int) -> dict | None:
        _, body = self.town.get(f"/api/v1/applications/{number}", Authorization=f"Receipt {self.codes[number].digits}")
        return body["family"].get("open_places")

    def advice(self, number: int) -> str | None:
        places = self.open_places(number)
        return places and ("none" if places["free"] == 0 else "take" if places["next_step"] else "option")

    def test_an_open_place_is_the_next_step_unless_the_family_would_give_something_up(self) -> None:
        self.report(1, 5)
        self.go_to("24T18:00")
        self.go_to("25T07:00")
        first, listed, elsewhere, resting, twin, sibling, third, referred = [self.apply() for _ in range(8)]
        self.send(listed, "wish", 2, 1)
        self.send(elsewhere, "wish", 2)
        self.send(resting, "rest")
        for one, other in (twin, sibling), (sibling, third), (third, twin):
            self.town.write("twin", one, "--twin", other, "--evidence", EVIDENCE)
        self.send(referred, "claim", 1)
        self.assertEqual(self.open_places(first), {"free": 4, "next_step": True, "next_opening": None})
        self.assertEqual([self.advice(number) for number in (listed, elsewhere, resting, twin, referred)],
                         ["take", "option", "option", "option", None])
        self.assertNotIn("open_places", str(self.town.get(f"/api/v1/applications/{listed}")[1]))
        for number, advice in (sibling, "option"), (third, "take"):
            self.send(number, "withdraw")
            self.assertEqual(self.advice(twin), advice)

        self.report(2, 1)
        self.go_to("25T18:00")
        self.assertEqual([self.advice(first), self.advice(listed)], ["option", "take"])
        self.go_to("26T07:00")
        self.assertEqual([self.advice(first), self.advice(listed)], ["option", "take"])
        self.assertEqual(self.open_places(listed)["next_opening"], "2026-12-01T07:00:00+05:00")

        self.send(first, "claim", 2)
        self.town.write("revoke", first)
        self.assertEqual(self.advice(first), "option", "a family that is owed a call keeps it")
        self.send(listed, "withdraw")
        self.town.write("policy", "set", 1, "--by-wishes", "true")
        self.assertEqual(self.advice(twin), "option")
        self.town.write("retract", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", 4)
        self.assertEqual(self.advice(twin), "none")

    def test_an_hour_that_is_moved_after_its_entry_is_not_announced_for_today(self) -> None:
        self.town.kezek("territory", "set", 2, "--name", "Көктал", "--utc-offset-minutes", 300)
        self.town.write("policy", "set", 2, "--evening", "20:00")
        self.go_to("24T18:30")
        self.town.write("policy", "set", 1, "--evening", "20:00")
        territories = self.town.get("/api/v1/territories?limit=2")[1]["territories"]
        self.assertEqual([one["next_evening"] for one in territories],
                         ["2026-11-25T20:00:00+05:00", "2026-11-24T20:00:00+05:00"])

    def test_the_daily_reminder_begins_with_the_next_morning(self) -> None:
        self.town.write("policy", "set", 1, "--morning", "09:50")
        self.go_to("25T06:00")
        reminder = self.town.get(f"/api/v1/applications/{self.apply()}/reminder.ics")[1]
        self.assertIn(b"DTSTART:20261125T095000\r\nDTEND:20261125T100500\r\n", reminder)


if __name__ == "__main__":
    unittest.main()
