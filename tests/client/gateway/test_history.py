#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests what the gateway derives from the queues' history: passing over, ended referrals and private moves."""
import datetime
import json
import pathlib
import sys
import unittest

import device
import portal

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model.amends import wish_fields  # noqa: E402
from model.story import Told  # noqa: E402

CODE = portal.Code()
QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}
MISSES_MAX = 50


class WishesStory(Told):
    """A territory with four kindergartens in which places go by wishes. All families have the same code."""

    def __init__(self) -> None:
        super().__init__()
        self.expect("ok", "version", rules=4)
        self.policy(by_wishes=True)
        for number in 3, 4:
            self.expect("ok", "kindergarten", kindergarten=number, territory=1, name=f"№{number}", open=True)

    def family(self, *wishes: int, category: str = "general", **fields: object) -> int:
        number = self.apply_for(category, secret_hash=CODE.hash, **fields)
        if wishes:
            self.wish(number, *wishes)
        return number

    def wish(self, number: int, *wishes: int) -> None:
        self.expect("ok", "wish", application=number, **wish_fields(list(wishes)))

    def offer(self, day: int, kindergartens: list[int], *called: int) -> None:
        """Reports one place in each kindergarten, and grants them on the morning of this day in November."""
        for kindergarten in kindergartens:
            self.vacancy(1, kindergarten)
        bulletin = self.evening(f"2026-11-{day - 1}")
        self.morning(f"2026-11-{day}")
        self.grant(bulletin, *called)


class Case(unittest.TestCase):
    """Serves a story from a gateway, and asks it as different readers."""

    def serve(self, story: Told) -> None:
        now = datetime.datetime.fromtimestamp(story.time / 1000 + 60, datetime.timezone.utc)
        self.town = self.enterContext(portal.Town(now.isoformat(timespec="milliseconds"), entries=story.entries))

    def allow(self, number: int, role: str, *scope: object) -> device.Device:
        made = device.Device(number)
        self.town.kezek("actor", "set", number, "--role", role, "--territory", 1, "--key-hash", made.key_hash, *scope)
        return made

    def as_staff(self, who: device.Device, path: str, body: object = None) -> tuple[int, dict]:
        method, path = "GET" if body is None else "POST", f"/api/v1/{path}"
        status, _, text = self.town.ask(method, path, body, who.authorize(method, path, body=body))
        return status, json.loads(text)

    def as_family(self, path: str) -> dict:
        return self.town.get(f"/api/v1/{path}", Authorization=f"Receipt {CODE.digits}")[1]

    def as_public(self, path: str) -> dict:
        return self.town.get(f"/api/v1/{path}")[1]

    def passed_over(self, number: int) -> tuple[str, list[int]] | None:
        found = self.as_family(f"applications/{number}")["family"]["passed_over"]
        return found and (found["date"], found["kindergartens"])


class History(Case):
    def test_only_a_family_that_was_skipped_with_its_present_list_was_passed_over(self) -> None:
        story = WishesStory()
        skipped, changed, rested, twin, placed, promoted = (story.family(1) for _ in range(6))
        story.wish(placed, 4)
        first, second, third, behind = story.family(2), story.family(3), story.family(2), story.family(1)
        story.offer(17, [3], second)
        story.offer(18, [2, 4, 2], placed, first, third)
        story.wish(changed, 1, 3)
        for command in "rest", "ready":
            story.expect("ok", command, application=rested)
        story.expect("ok", "twin", application=twin, twin=skipped, evidence="1" * 32)
        for number in promoted, behind:
            story.expect("ok", "reclassify", application=number, category="out_of_turn", evidence="1" * 32)
        late, without_list = story.family(1, applied_at=story.time - 10**9), story.family()
        self.serve(story)
        for number in skipped, twin:
            self.assertEqual(self.passed_over(number), ("2026-11-18", [2, 4]))
        self.assertEqual(self.passed_over(promoted), ("2026-11-18", [2]))
        for number in changed, rested, placed, behind, late, without_list:
            self.assertIsNone(self.passed_over(number), number)

        clerk, head = self.allow(10, "clerk"), self.allow(11, "kindergarten", "--kindergarten", 4)
        seen = self.as_staff(clerk, f"applications/{skipped}")[1]["family"]
        self.assertEqual((seen["wishes"], seen["passed_over"]["kindergartens"]), ([1], [2, 4]))
        seen = self.as_staff(head, f"applications/{placed}")[1]["family"]
        self.assertEqual({"kindergarten", "wishes", "passed_over"} & set(seen), {"kindergarten"})
        self.town.write("policy", "set", 1, "--by-wishes", "false")
        self.assertIsNone(self.passed_over(skipped))

    def test_a_wish_is_changed_from_its_new_language_until_the_list_is_sent_again(self) -> None:
        def section(kindergarten: int, parent: int, language: str) -> None:
            content = json.dumps({"section": {"parent": parent, "language": language}})
            story.expect("ok", "details", territory=1, kindergarten=kindergarten, content=content)

        story = WishesStory()
        story.expect("ok", "version", rules=5)
        declined = story.family(2, 1)
        old, resent, between, corrected = (story.family(3, 2, 1) for _ in range(4))
        other, special = story.family(2), story.family(1, kind="correctional")
        story.policy(by_wishes=True, transfers=True)
        old_mover, new_mover = story.family(1), story.family(1)
        for mover in old_mover, new_mover:
            story.expect("ok", "attend", application=mover, kindergarten=4, evidence="1" * 32)
        story.wish(old_mover, 1)
        section(1, 1, "kk")
        story.wish(between, 3, 2, 1)
        section(3, 1, "ru")
        story.wish(resent, 3, 2, 1)
        story.wish(new_mover, 1)
        late = story.family(1, 3)
        section(1, 1, "kk")
        story.offer(17, [2], declined)
        story.expect("ok", "decline", application=declined)
        story.expect("ok", "correct", application=corrected, birth_year=2021, kind="ordinary")
        self.serve(story)
        expected = {old: [3, 1], corrected: [3, 1], between: [3], declined: [1], old_mover: [1]}
        for number in old, resent, between, corrected, declined, other, special, late, old_mover, new_mover:
            self.assertEqual(self.as_family(f"applications/{number}")["family"].get("changed_wishes"),
                             expected.get(number), number)

    def test_a_family_learns_that_its_twins_are_parted_by_places_or_queues(self) -> None:
        story = WishesStory()
        pairs = [(story.family(*wishes), story.family(*wishes)) for wishes in ([1, 2], [3], [4], [], [], [])]
        for pair in pairs:
            for number, twin in pair, pair[::-1]:
                story.expect("ok", "twin", application=number, twin=twin, evidence="1" * 32)
        apart, together, one_place, corrected, withdrawn, _ = pairs
        story.vacancy(1, 3)
        story.offer(17, [1, 2, 3, 4], *apart, *together, one_place[0])
        for pair in corrected, withdrawn:
            story.expect("ok", "correct", application=pair[1], birth_year=2022, kind="correctional")
        story.expect("ok", "withdraw", application=withdrawn[1])
        self.serve(story)
        for pair in pairs:
            for number, twin in pair, pair[::-1]:
                self.assertEqual(self.as_family(f"applications/{number}")["family"].get("parted_twins"),
                                 [twin] if pair in (apart, one_place, corrected) else None, number)
        head = self.allow(11, "kindergarten", "--kindergarten", 1)
        self.assertNotIn("parted_twins", self.as_staff(head, f"applications/{apart[0]}")[1]["family"])

    def test_passing_over_follows_the_ratio_and_includes_called_families_that_claim(self) -> None:
        story = WishesStory()
        general = story.family(1)
        in_turn, out_of_cycle = (story.family(wish, category="first_priority") for wish in (2, 3))
        privileged = story.family(1, category="first_priority")
        story.offer(17, [2], in_turn)  # It is the turn of first priority, and then of general.
        story.offer(18, [3], out_of_cycle)
        claiming, silent, last = story.family(), story.family(), story.family(1)
        story.offer(19, [4], claiming)
        story.claim("ok", claiming, 4)
        story.offer(20, [2], silent)
        self.serve(story)
        self.assertEqual(self.passed_over(general), ("2026-11-19", [4]))
        self.assertEqual([self.passed_over(privileged), self.passed_over(last)], [None, None])
        self.town.write("wish", general, 1)
        self.assertIsNone(self.passed_over(general))

    def test_a_family_is_passed_over_by_another_category_only_in_its_own_turn(self) -> None:
        story = WishesStory()
        privileged, taker, general = story.family(1, category="first_priority"), story.family(2), story.family(1)
        story.offer(17, [2], taker)
        late = story.family(3, category="first_priority")
        story.offer(18, [3], late)
        top = story.family(4, category="out_of_turn")
        story.offer(19, [4], top)
        self.serve(story)
        self.assertEqual([self.passed_over(privileged), self.passed_over(general)], [("2026-11-18", [3])] * 2)

    def test_the_head_sees_and_searches_current_and_ended_referrals(self) -> None:
        story = WishesStory()
        story.policy(by_wishes=True, referral_days=1)
        old, lapsed = story.family(1), story.family(1)
        story.offer(17, [1, 1], old, lapsed)
        story.expect("ok", "revoke", application=old)
        story.expect("ok", "withdraw", application=old)
        story.morning("2026-11-19")
        story.policy(by_wishes=True, referral_days=40)
        extended, urgent, declined, revoked, withdrawn, enrolled = (story.family(1) for _ in range(6))
        elsewhere = story.family(2)
        story.offer(20, [1] * 5 + [2], extended, urgent, declined, revoked, withdrawn, enrolled, elsewhere)
        story.morning("2026-12-18")
        for command, number in ("decline", declined), ("revoke", revoked), ("withdraw", withdrawn), \
                ("enrol", enrolled), ("revoke", elsewhere):
            story.expect("ok", command, application=number)
        story.expect("ok", "extend", application=extended, last_day="2027-01-17")
        self.serve(story)
        head, other = (self.allow(10 + k, "kindergarten", "--kindergarten", k) for k in (1, 2))
        own = self.as_staff(head, "kindergartens/1")[1]
        self.assertEqual([row["application"] for row in own["referred"]], [urgent, extended])
        self.assertEqual([(row["application"], row["how"], row["date"]) for row in own["ended"]],
                         [(withdrawn, "withdrawn", "2026-12-18"), (revoked, "revoked", "2026-12-18"),
                          (declined, "declined", "2026-12-18"), (lapsed, "lapsed", "2026-11-19")])

        body = QUEUE | {"iin": portal.iin(1), "secret_hash": CODE.hash, "birth_year": 2023}
        child = self.town.post("/api/v1/applications", body)[1]["application"]
        self.town.write("wish", child, 1)
        self.town.write("vacancy", "--kindergarten", 1, "--birth-year", 2023, "--kind", "ordinary", "--places", 1)
        self.town.set_clock("2026-12-18T18:00:10+05:00")
        self.town.wait_for(lambda: self.as_public("bulletins?territory=1")["lists"])
        self.town.set_clock("2026-12-19T07:00:10+05:00")
        self.town.wait_for(lambda: self.as_public(f"applications/{child}")["state"] == "referred")
        search = {"iin": portal.iin(1)}
        self.assertEqual(self.as_staff(head, "kindergartens/1/search", search), (200, {"applications": [child]}))
        self.town.write("decline", child)
        self.assertEqual(self.as_staff(head, "kindergartens/1/search", search), (200, {"applications": [child]}))
        self.assertEqual(self.as_staff(head, "kindergartens/1/search", {"iin": "1"})[0], 400)
        self.assertEqual(self.as_staff(head, "kindergartens/9/search", search)[0], 404)
        self.assertEqual(self.as_staff(other, "kindergartens/1/search", search)[0], 403)
        self.assertEqual(self.town.post("/api/v1/kindergartens/1/search", search)[0], 401)
        for _ in range(MISSES_MAX):
            self.assertEqual(self.as_staff(other, "kindergartens/2/search", search), (200, {"applications": []}))
        self.assertEqual(self.as_staff(other, "kindergartens/2/search", search)[0], 429)

    def test_only_the_family_and_clerks_that_ask_for_them_get_the_private_moves(self) -> None:
        story = WishesStory()
        number, twin = story.family(1), story.family()
        story.expect("ok", "rest", application=number)
        story.wish(number, 1, 2)
        for named in twin, twin, 0:
            story.expect("ok", "twin", application=number, twin=named, evidence="1" * 32)
        story.offer(17, [1], number)
        story.expect("ok", "extend", application=number, last_day="2026-11-30")
        story.expect("ok", "calendar", date="2026-11-27", working=False)
        story.expect("ok", "secret", application=number, secret_hash=CODE.hash)
        self.serve(story)

        def causes(changes: dict) -> str:
            return " ".join(move["cause"][4:] for day in changes["days"][::-1] for move in day["moves"])

        path = f"applications/{number}/changes"
        clerk, head = self.allow(10, "clerk"), self.allow(11, "kindergarten", "--kindergarten", 1)
        private = "joined wished rested wished ready joined_twin parted_twin placed extended last_day_moved new_code"
        self.assertEqual(causes(self.as_staff(clerk, f"{path}?causes=2")[1]), private)
        self.assertEqual(causes(self.as_family(f"{path}?causes=2")), private)
        self.assertEqual(causes(self.as_public(f"{path}?causes=2")), "joined rested ready placed")
        self.assertEqual(causes(self.as_staff(head, f"{path}?from=all&causes=2")[1]), "joined rested ready placed")
        self.assertEqual(causes(self.as_family(path)), "joined resting ready placed")
        self.assertEqual(self.town.get(f"/api/v1/{path}?causes=many")[0], 400)

    def test_the_count_without_wishes_follows_every_change_and_a_halt_is_reported(self) -> None:
        story = WishesStory()
        wishing, resting, moved, leaving = story.family(1), story.family(), story.family(), story.family()
        story.expect("ok", "rest", application=resting)
        self.serve(story)

        def counts() -> list[int]:
            return [queue["without_wishes"] for queue in self.as_staff(clerk, "territories/1/queues")[1]["queues"]]

        clerk = self.allow(10, "clerk")
        self.assertEqual(counts(), [3])
        for command, expected in ((("wish", wishing), [4]), (("wish", resting, 2), [3]), (("withdraw", leaving), [2]),
                                  (("correct", moved, "--birth-year", 2021, "--kind", "ordinary"), [1, 1])):
            self.town.write(*command)
            self.assertEqual(counts(), expected, command)
        self.town.write("policy", "set", 1, "--halted", "true")
        for path in f"applications/{wishing}", "bulletins?territory=1", "kindergartens/1":
            self.assertTrue(self.as_staff(clerk, path)[1]["halted"], path)


if __name__ == "__main__":
    unittest.main()
