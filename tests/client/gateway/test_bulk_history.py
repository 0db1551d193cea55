#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that an import or a move is one event in a family's history, that it hides no decision, and that histories,
figures and notifications agree on it."""
import itertools
import json
import pathlib
import secrets
import sys
import unittest

import office
import portal
import test_history

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

from mailing_town import MailingTown  # noqa: E402

EVIDENCE = "5b" * 16
MOVED = b"kezek/moved/".hex() + "00000007"
APPLIED_AT = 1677956400000
CHILDREN = itertools.count(1)


def imported(purpose=b""):
    return {"request": (b"kzr/" + purpose).hex() + secrets.token_hex(12 - len(purpose))}


class Department(unittest.TestCase):
    town_type = portal.Town

    def setUp(self):
        self.town = self.enterContext(self.town_type("2026-11-23T10:00:00+05:00"))
        self.administrator = office.Member(self.town, 11, "administrator", 0)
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

    def change(self, number, kind, by=None, **fields):
        status, body = (by or self.administrator).write(f"/api/v1/applications/{number}/{kind}", kind,
                                                        application=number, **fields)
        self.assertEqual(status, 200, body)

    def read(self, number, path=""):
        return self.town.get(f"/api/v1/applications/{number}{path}", Authorization=f"Receipt {self.code.digits}")[1]

    def history(self, number, causes=3):
        days = self.read(number, f"/changes?causes={causes}")["days"]
        return [(move["cause"], move["before"], move["after"]) for day in reversed(days) for move in day["moves"]]

    def go_to(self, number, instant):
        self.town.set_clock(instant)
        self.town.wait_for(lambda: self.read(number)["as_of"][:13] == instant[:13])


class BulkHistory(Department):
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

    def test_a_new_date_or_category_has_a_direction_without_a_position(self):
        child = self.enter(5, "out_of_turn")
        self.change(child, "rest")
        for category in "first_priority", "general", "first_priority":
            self.change(child, "reclassify", category=category, evidence=EVIDENCE)
        for rank in 9, 7:
            self.change(child, "redate", applied_at=APPLIED_AT + rank, evidence=EVIDENCE)
        moves = [move for day in self.read(child, "/changes?causes=3")["days"] for move in day["moves"]]
        self.assertEqual([move.get("direction") for move in moves], [None, None, "down", "down", "up", "down", "up"])

    def test_a_move_from_another_territory_is_one_event(self):
        resident = self.enter(9)
        child = self.enter(5, evidence=MOVED)
        self.enter(6, "out_of_turn", evidence=MOVED)
        self.change(self.enter(1, evidence=MOVED), "attend", kindergarten=1, evidence=MOVED)
        self.assertEqual(self.history(child), [("own_moved_in", 0, 2)])
        self.assertEqual(self.history(resident), [("own_joined", 0, 1), ("moved_in", 1, 3)])


class Operations(Department):
    def bring(self, count, **fields):
        return [self.enter(rank, child=f"{rank + 1:02x}" * 16, **fields, **imported()) for rank in range(count)]

    def remove(self, numbers, by=None):
        for number in numbers:
            self.change(number, "withdraw", by, **imported())

    def months(self, territory=1, count=1):
        """Returns the figures of the last COUNT months that are not 0."""
        months = self.administrator.read(f"/api/v1/territories/{territory}/overview")[1]["months"]
        names = "waiting", "applied", "imported", "reinstated", "placed_outside", "withdrawn", "moved_out"
        return [{name: month[name] for name in names if month.get(name)} for month in months[-count:]]

    def endings(self, number):
        """Returns the reason of the application, and that of the last line of its history."""
        last = self.read(number, "/changes?causes=3")["days"][0]["moves"][-1]
        return self.read(number).get("ending", {}).get("reason"), last.get("ending")

    def undone(self):
        children = [f"{child:02x}" * 16 for child in range(1, 30)]
        known = self.administrator.read("/api/v1/territories/1/known", {"child": children})[1]["applications"]
        return [one["application"] for one in known if one.get("imported", {}).get("undone")]

    def test_an_undone_import_counts_in_no_month_and_leads_to_the_next_one(self):
        kept, *waiting = self.bring(3)
        placed = self.enter(9, besides={"rest_with_code": self.code.digits}, child="09" * 16, **imported())
        self.change(placed, "attend", kindergarten=1, evidence=EVIDENCE, **imported())
        self.assertEqual(self.months(), [{"waiting": 3, "imported": 4, "placed_outside": 1}])
        self.go_to(kept, "2026-12-02T10:00:00+05:00")
        self.change(placed, "leave", **imported())
        self.remove(waiting)
        self.assertEqual(self.months(count=2), [{"waiting": 1, "imported": 1}, {"waiting": 1}])
        self.assertEqual([self.endings(number) for number in (placed, *waiting)], [("import_undone",) * 2] * 3)

        self.enter(1, child="02" * 16, secret_hash=portal.Code().hash, **imported())
        same_code = self.enter(9, child="09" * 16, **imported())
        self.enter(-1, child="03" * 16)
        for _ in "running", "restarted":
            self.assertEqual(self.months(count=2), [{"waiting": 1, "imported": 1},
                                                    {"waiting": 4, "imported": 2, "applied": 1}])
            self.assertEqual(self.undone(), [*waiting, placed])
            self.assertEqual([self.read(number)["ending"] for number in (*waiting, placed)],
                             [{"reason": "import_undone", "territory": 1}, {"reason": "import_undone"},
                              {"reason": "import_undone", "territory": 1, "application": same_code}])
            self.town.stop("gateway")
            self.town.start_gateway()

    def test_corrections_are_withdrawals_however_many_accumulate(self):
        first, second, third, fourth, _ = self.bring(5)
        self.remove([first, second])
        self.go_to(first, "2026-11-27T10:00:00+05:00")
        self.remove([third])
        self.change(fourth, "reclassify", category="first_priority", evidence=EVIDENCE)
        self.remove([fourth])
        self.assertEqual(self.months(), [{"waiting": 1, "imported": 5, "withdrawn": 4}])
        self.assertEqual((self.endings(third), self.undone()), ((None, None), []))

    def test_a_stated_purpose_counts_however_many_children_stay(self):
        undone, *corrected, _ = self.bring(6)
        self.change(undone, "withdraw", **imported(b"undo"))
        self.assertEqual(self.endings(undone), ("import_undone",) * 2)
        for number in corrected:
            self.change(number, "withdraw", **imported(b"corr"))
        self.town.stop("gateway")
        self.town.start_gateway()
        self.assertEqual((self.endings(corrected[-1]), self.undone()), ((None, None), [undone]))
        self.assertEqual(self.months(), [{"waiting": 1, "imported": 5, "withdrawn": 4}])

    def test_a_correction_of_the_last_untouched_child_is_no_undo(self):
        last, *used = self.bring(11)
        for number in used:
            self.change(number, "wish", first=1)
        self.remove([last])
        self.assertEqual(self.months(), [{"waiting": 10, "imported": 11, "withdrawn": 1}])

    def test_a_restored_application_counts_again(self):
        restored, other = self.bring(2)
        self.remove([restored, other])
        self.change(restored, "reinstate")
        self.assertEqual(self.months(), [{"waiting": 1, "imported": 1, "withdrawn": 1, "reinstated": 1}])
        self.change(restored, "withdraw")
        self.assertEqual((self.endings(restored), self.undone()), ((None, None), [other]))

    def test_the_marks_of_a_clerk_count_for_nothing(self):
        self.town.kezek("territory", "set", 2, "--name", "Көктал", "--utc-offset-minutes", 300)
        clerk = office.Member(self.town, 12, "clerk", 0)
        first, second = self.bring(2)
        self.remove([first, second], clerk)
        old = self.enter(-1, by=clerk, child="03" * 16, **imported())
        self.enter(1, by=clerk, child="03" * 16, territory=2, evidence=MOVED)
        self.change(old, "withdraw", clerk)
        self.assertEqual(self.months(), [{"applied": 1, "imported": 2, "withdrawn": 3}])
        self.assertEqual([self.endings(number) for number in (first, old)], [(None, None)] * 2)
        known = self.administrator.read("/api/v1/territories/1/known", {"child": ["01" * 16, "03" * 16]})[1]
        self.assertEqual([(one["origin"], one["authors"]) for one in known["applications"]],
                         [("import", ["department"]), ("new", ["department"])])

    def test_a_village_that_moves_into_a_closed_register_is_neither_applications_nor_withdrawals(self):
        self.town.kezek("territory", "set", 2, "--name", "Көктал", "--utc-offset-minutes", 300)
        olds = [self.enter(rank, child=f"{rank:02x}" * 16, territory=2) for rank in (1, 2)]
        self.town.write("policy", "set", 1, "--register-closed", "true")
        self.administrator.write("/api/v1/details", "details", territory=2, kindergarten=0,
                                 content=json.dumps({"closed": {"merged_into": 1}}))
        for rank, (old, author) in enumerate(zip(olds, [None, office.Member(self.town, 12, "clerk", 2)]), 1):
            copy = self.enter(-1, child=f"{rank:02x}" * 16, evidence=MOVED)
            self.change(copy, "redate", applied_at=APPLIED_AT + rank, evidence=MOVED)
            self.change(old, "withdraw", author)
        self.assertEqual(self.months(1) + self.months(2), [{"waiting": 2, "imported": 2},
                                                           {"imported": 2, "moved_out": 2}])
        self.change(copy, "withdraw")
        self.assertEqual([self.endings(old) for old in olds], [("moved", "moved")] * 2)

    def test_only_its_family_learns_that_a_child_left_at_school_age(self):
        number = self.enter(1, birth_year=2020)
        self.change(number, "attend", kindergarten=1, evidence=EVIDENCE)
        self.administrator.write("/api/v1/details", "details", territory=1, kindergarten=0,
                                 content=json.dumps({"birth_years": {"from": 2021, "to": 2199}}))
        self.change(number, "leave")
        self.assertEqual(self.endings(number), ("school_age", "school_age"))
        self.assertNotIn("ending", self.town.get(f"/api/v1/applications/{number}")[1])


class Notifications(Department):
    town_type = MailingTown

    def test_a_family_reads_of_the_undo_although_its_entry_came_first(self):
        numbers = [self.enter(rank, **imported()) for rank in range(4)]
        family = numbers[0], self.code
        self.town.subscribe("mail", f"{numbers[0]}@example.kz", family, language="en")
        self.town.confirm(self.town.read(family, "confirm"))
        other = self.town.join()
        self.change(numbers[0], "withdraw", **imported())
        self.town.act(other, "withdraw")
        self.town.read(other, "withdrawn")
        self.change(numbers[1], "withdraw", **imported())
        self.town.wait_for(lambda: self.town.names(family))
        self.assertEqual(self.town.names(family), ["import_undone"])


class Holidays(test_history.Case):
    def test_holidays_that_are_entered_together_are_one_event(self):
        story = test_history.WishesStory()
        number, called = story.family(1), story.family()
        story.offer(17, [1, 2], number, called)
        for day in 18, 19:
            story.expect("ok", "calendar", date=f"2026-11-{day}", working=False)
        self.serve(story)
        for causes, count in (2, 2), (3, 1):
            moves = self.as_family(f"applications/{number}/changes?causes={causes}")["days"][0]["moves"]
            self.assertEqual([move["cause"] for move in moves], ["own_placed"] + count * ["own_last_day_moved"])
            moves = self.as_family(f"applications/{called}/changes?causes={causes}")["days"][0]["moves"]
            self.assertEqual([move["cause"] for move in moves[-1 - count:]],
                             ["own_called"] + count * ["own_last_day_moved"])


if __name__ == "__main__":
    unittest.main()
