#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that an import or a move is one event in a family's history, and that it hides no decision."""
import itertools
import secrets
import unittest

import office
import portal
import test_history

EVIDENCE = "5b" * 16
MOVED = b"kezek/moved/".hex() + "00000007"
APPLIED_AT = 1677956400000
CHILDREN = itertools.count(1)


def imported():
    return {"request": b"kzr/".hex() + secrets.token_hex(12)}


class BulkHistory(unittest.TestCase):
    def setUp(self):
        self.town = self.enterContext(portal.Town("2026-11-23T10:00:00+05:00"))
        self.administrator = office.Member(self.town, 11, "administrator")
        self.code = portal.Code()

    def enter(self, rank, category="general", besides=None, by=None, **fields):
        """Enters a child whose date is earlier if its rank is lower."""
        fields = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "category": category, "evidence": EVIDENCE,
                  "child": f"{next(CHILDREN):032x}", "secret_hash": self.code.hash, "applied_at": APPLIED_AT + rank,
                  **fields}
        if rank < 0:
            del fields["applied_at"]
        status, body = (by or self.administrator).write("/api/v1/applications", "application", besides, **fields)
        self.assertEqual(status, 201, body)
        return body["application"]

    def change(self, number, kind, **fields):
        status, body = self.administrator.write(f"/api/v1/applications/{number}/{kind}", kind, application=number,
                                                **fields)
        self.assertEqual(status, 200, body)

    def read(self, number, path=""):
        return self.town.get(f"/api/v1/applications/{number}{path}", Authorization=f"Receipt {self.code.digits}")[1]

    def history(self, number, causes=3):
        days = self.read(number, f"/changes?causes={causes}")["days"]
        return [(move["cause"], move["before"], move["after"]) for day in reversed(days) for move in day["moves"]]

    def go_to(self, number, instant):
        self.town.set_clock(instant)
        self.town.wait_for(lambda: self.read(number)["as_of"][:13] == instant[:13])

    def test_an_import_is_one_event_from_which_movement_counts(self):
        earlier = self.enter(9)
        child = self.enter(5, **imported())
        self.assertIsNone(self.read(child)["change"])
        ahead = self.enter(1, **imported())
        self.enter(7, "out_of_turn", **imported())
        placed = self.enter(2, besides={"rest_with_code": self.code.digits}, **imported())
        self.assertEqual(self.history(placed), [("own_imported", 0, 3), ("own_rested", 3, 0)])
        self.change(placed, "attend", kindergarten=1, evidence=EVIDENCE, **imported())
        self.change(child, "wish", first=1, **imported())

        self.assertEqual(self.history(child), [("own_imported", 0, 3)])
        self.assertEqual(self.history(placed), [("own_imported", 0, 0)])
        self.assertEqual(self.history(earlier), [("own_joined", 0, 1), ("imported", 1, 4)])
        self.assertEqual([cause for cause, _, _ in self.history(child, causes=2)],
                         ["own_joined", "joined_earlier", "joined_out_of_turn", "rested", "own_wished"])

        self.go_to(child, "2026-11-24T10:00:00+05:00")
        self.change(ahead, "withdraw")
        for _ in "computed", "cached":
            self.assertEqual(self.read(child)["change"], {"days": 1, "before": 3, "after": 2, "by": -1})

    def test_an_import_and_its_undoing_leave_no_movement(self):
        child = self.enter(9)
        for number in [self.enter(rank, category, **imported()) for rank, category in enumerate(
                ["general", "first_priority", "out_of_turn"])]:
            self.change(number, "withdraw", **imported())
        self.assertEqual(self.history(child), [("own_joined", 0, 1), ("imported", 1, 1)])

    def test_the_mark_hides_no_decision_no_later_arrival_and_no_entry_of_a_clerk(self):
        child = self.enter(5, "first_priority", **imported())
        self.enter(-1, "out_of_turn", by=office.Member(self.town, 12, "clerk"), **imported())
        self.change(child, "reclassify", category="general", evidence=EVIDENCE, **imported())
        self.go_to(child, "2026-11-23T11:30:00+05:00")
        self.enter(1, **imported())
        self.change(child, "redate", applied_at=APPLIED_AT + 6, evidence=EVIDENCE, **imported())
        self.change(child, "withdraw", **imported())
        self.assertEqual(self.history(child), [("own_imported", 0, 1), ("joined_out_of_turn", 1, 2),
                                               ("own_reclassified", 2, 2), ("imported", 2, 3), ("own_redated", 3, 3),
                                               ("own_withdrew", 3, 0)])

    def test_a_move_from_another_territory_is_one_event(self):
        resident = self.enter(9)
        child = self.enter(5, evidence=MOVED)
        self.enter(6, "out_of_turn", evidence=MOVED)
        self.change(self.enter(1, evidence=MOVED), "attend", kindergarten=1, evidence=MOVED)
        self.assertEqual(self.history(child), [("own_moved_in", 0, 2)])
        self.assertEqual(self.history(resident), [("own_joined", 0, 1), ("moved_in", 1, 3)])


class Holidays(test_history.Case):
    def test_holidays_that_are_entered_together_are_one_event(self):
        story = test_history.WishesStory()
        number = story.family(1)
        story.offer(17, [1], number)
        for day in 18, 19:
            story.expect("ok", "calendar", date=f"2026-11-{day}", working=False)
        self.serve(story)
        for causes, count in (2, 2), (3, 1):
            moves = self.as_family(f"applications/{number}/changes?causes={causes}")["days"][0]["moves"]
            self.assertEqual([move["cause"] for move in moves], ["own_placed"] + count * ["own_last_day_moved"])


if __name__ == "__main__":
    unittest.main()
