#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests outages, renewals and cancellations (R55 to R57) through the HTTP API."""
from __future__ import annotations

import concurrent.futures
import pathlib
import secrets
import subprocess
import sys
import typing
import unittest

import office
import portal
from office import refusal

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model import stories  # noqa: E402

EVIDENCE = "5b" * 16
DOCUMENT = {"document": "UZ AB1234567"}
LAPSE = {"kindergarten": 1, "date": "2026-11-19", "last_day": "2026-12-03", "outcome": "referred"}
LAPSES = "/api/v1/territories/1/work/lapses"


class Case(unittest.TestCase):
    """On Thursday morning, five referrals have just lapsed, and five last until Tuesday. Each has its own queue."""

    town: portal.Town
    code = portal.Code()
    lapsed: list[int]
    referred: list[int]
    administrator: office.Member
    clerk: office.Member
    head: office.Member

    @classmethod
    def setUpClass(cls) -> None:
        history, years = stories.Smooth(), range(2016, 2026)
        history.write("version", rules=6)
        numbers = [history.apply_for("first_priority", birth_year=year, evidence=EVIDENCE, secret_hash=cls.code.hash)
                   for year in years]
        cls.lapsed, cls.referred = numbers[:5], numbers[5:]
        for year in years:
            history.write("vacancy", kindergarten=1, birth_year=year, kind="ordinary", places=1)
        bulletin = history.evening("2026-11-16")
        history.morning("2026-11-17")
        history.grant(bulletin, *numbers)
        for number in numbers:
            history.policy(referral_days=1 if number in cls.lapsed else 5, stop_list_days=30)
            history.claim("ok", number)
        history.morning("2026-11-19")
        history.policy(protect_deadlines=True)
        cls.town = cls.enterClassContext(portal.Town("2026-11-19T10:00:00+05:00", entries=history.entries))
        cls.administrator = office.Member(cls.town, 10, "administrator")
        cls.clerk = office.Member(cls.town, 11, "clerk")
        cls.head = office.Member(cls.town, 12, "kindergarten", kindergarten=1)

    def read(self, number: int, path: str = "") -> typing.Any:
        return self.clerk.read(f"/api/v1/applications/{number}{path}")[1]

    def write(self, action: str, number: int, who: office.Member | None = None,
              more: dict[str, typing.Any] | None = None, /, **fields: object) -> office.Response:
        return (who or self.clerk).write(f"/api/v1/applications/{number}/{action}", action, more, application=number,
                                         **{"evidence": EVIDENCE} | fields)

    def moves(self, number: int, causes: int = 3) -> list[tuple[str, str]]:
        """Returns the causes and authors of the latest day."""
        return [(move["cause"], move["author"])
                for move in self.read(number, f"/changes?causes={causes}")["days"][0]["moves"]]

    def listed_for_head(self, number: int) -> list[str]:
        """Returns the last day of the referral, or how it ended."""
        lists = self.head.read("/api/v1/kindergartens/1")[1]
        return ["cancelled" if row.get("cancelled") else row.get("how") or row["last_day"]
                for row in lists["referred"] + lists["ended"] if row["application"] == number]


class Mistakes(Case):
    def test_a_late_head_can_enrol_after_a_clerk_has_undone_the_lapse(self) -> None:
        number = self.lapsed.pop()
        child = self.clerk.read("/api/v1/applications/search", DOCUMENT)[1]["child"]
        self.write("identify", number, self.administrator, child=child)
        other_head = office.Member(self.town, 13, "kindergarten", kindergarten=2)
        for who, reason in (self.head, "lapsed"), (self.administrator, "lapsed"), (other_head, "wrong_state"):
            self.assertEqual(refusal(self.write("enrol", number, who, DOCUMENT)), (409, reason))
        self.assertEqual((self.read(number)["family"]["lapse"], self.listed_for_head(number)), (LAPSE, ["lapsed"]))

        self.assertEqual(self.write("renew", number)[1]["state"], "referred")
        family = self.read(number)["family"]
        self.assertEqual((family["lapse"], family["renewed"]), (None, True))
        self.assertEqual(self.listed_for_head(number), ["2026-11-26"])
        self.assertEqual(self.moves(number)[-1], ("own_renewed", "department"))
        self.assertEqual(self.moves(number, 2)[-1], ("own_claimed", "department"))
        self.assertEqual(refusal(self.write("enrol", number, self.head, {"document": "UZ 765"})), (409, "other_child"))
        self.assertEqual(self.write("enrol", number, self.head, DOCUMENT)[1]["state"], "enrolled")

    def test_of_two_renewals_one_succeeds_and_a_retry_gets_the_same_response(self) -> None:
        number, requests = self.lapsed.pop(), [secrets.token_hex(16) for _ in range(2)]
        self.assertEqual(refusal(self.write("renew", number, evidence="00" * 16)), (400, "no_evidence"))
        self.assertEqual(refusal(self.write("renew", self.referred[0])), (409, "no_lapse"))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            first = list(pool.map(lambda request: self.write("renew", number, request=request), requests))
        self.assertCountEqual([status for status, _ in first], [200, 409])
        for request, response in zip(requests, first):
            again = self.write("renew", number, request=request)
            self.assertTrue(again == response if response[0] == 200 else refusal(again) == (409, "already_renewed"))

    def test_a_renewal_is_refused_if_its_outcome_is_not_the_one_that_was_seen(self) -> None:
        number = self.lapsed.pop()
        seen = {name: self.read(number)[name] for name in ("state", "category", "birth_year", "kind", "last_day")}
        self.head.write("/api/v1/retractions", "retract", kindergarten=1, birth_year=seen["birth_year"],
                        kind="ordinary", places=1)
        for outcome, status in ("referred", 412), ("owed", 200):
            more = {"seen": seen | {"lapse": LAPSE | {"outcome": outcome}}}
            self.assertEqual(self.write("renew", number, None, more)[0], status)
        self.assertTrue(self.read(number)["owed"])

    def test_the_list_has_the_lapses_that_were_not_undone(self) -> None:
        rows = self.clerk.read(LAPSES)[1]["applications"]
        self.assertEqual(rows[0],
                         {"application": self.lapsed[0], "birth_year": 2016, "kind": "ordinary", "state": "paused",
                          "category": "first_priority", "applied_at": self.read(self.lapsed[0])["applied_at"],
                          "lapse": LAPSE})
        self.assertEqual([row["application"] for row in rows], self.lapsed)

    def test_a_correction_ends_a_referral_only_with_cancel(self) -> None:
        for action, reason in ("correct", "cancel_same_queue"), ("reclassify", "cancel_not_lower"):
            number = self.referred.pop()
            harmless = {"birth_year": self.read(number)["birth_year"], "kind": "ordinary", "category": "out_of_turn"}
            adverse = harmless | {"birth_year": 2026, "category": "general"}
            self.assertEqual(refusal(self.write(action, number, **harmless)), (409, "wrong_state"))
            self.assertEqual(refusal(self.write(action, number, **harmless, cancel=True)), (400, reason))
            self.assertEqual(refusal(self.write(action, number, **adverse)), (409, "needs_cancel"))
            self.assertEqual(self.write(action, number, **adverse, cancel=True)[1]["state"], "waiting")
            self.assertEqual(self.listed_for_head(number), ["cancelled"])
            self.assertEqual(self.moves(number), [("own_referral_cancelled", "department"), *self.moves(number, 2)])
            for year in 2026, harmless["birth_year"]:
                self.assertEqual(self.town.get(f"/api/v1/territories/1/demand?birth_year={year}")[0], 200)

    def test_a_family_learns_who_ended_its_application_and_gets_a_proof(self) -> None:
        removed, gone = self.referred.pop(), self.referred.pop()
        self.assertNotIn("ended_by", self.read(removed))
        path = f"/api/v1/applications/{removed}/proof?entry="
        self.assertEqual((self.town.get(f"{path}{removed}")[0], self.head.read(f"{path}{removed}")[0]), (401, 403))
        index = self.write("withdraw", removed)[1]["index"]
        foreign: typing.Any = self.town.post(f"/api/v1/applications/{gone}/withdraw", {}, self.code)[1]
        self.assertEqual([self.read(number)["ended_by"] for number in (removed, gone)], ["department", "family"])

        def prove(entry: object) -> office.Response:
            return self.town.get(f"{path}{entry}", Authorization=f"Receipt {self.code.digits}")

        call = next(move["first_index"] for day in self.read(removed, "/changes")["days"] for move in day["moves"]
                    if move["cause"] == "own_called")
        self.assertEqual([prove(entry)[0] for entry in (foreign["index"], call, 2**40, 0, "x")], [404] * 3 + [400] * 2)
        file, nodes = self.town.directory / "proof", self.town.directory / "town.kezek"
        nodes.write_text(self.town.kezek("cluster", "describe"))
        file.write_text(self.town.wait_for(lambda: prove(index)[1].get("proof")))
        self.assertIn(b"withdraw", subprocess.check_output([portal.AUDIT, "check", file, "--cluster-file", nodes]))


class Outage(Case):
    def test_a_last_day_moves_at_the_first_morning_and_an_old_lapse_is_no_longer_offered(self) -> None:
        number, lapsed = self.referred[0], self.lapsed[0]
        self.assertTrue(self.clerk.read("/api/v1/territories/1")[1]["settings"]["protect_deadlines"])
        self.town.set_clock("2026-12-04T02:00:00+05:00")
        self.assertEqual((self.read(number)["state"], self.listed_for_head(number)), ("referred", ["2026-11-24"]))
        self.assertEqual((self.read(lapsed)["family"]["lapse"], self.clerk.read(LAPSES)[1]["applications"]), (None, []))
        self.assertEqual(refusal(self.write("renew", lapsed)), (409, "no_lapse"))

        self.town.set_clock("2026-12-04T09:00:00+05:00")
        self.town.wait_for(lambda: self.read(number)["family"]["last_day"] == "2026-12-09")  # Moved by 11 working days.
        self.assertEqual(self.listed_for_head(number), ["2026-12-09"])
        self.assertEqual(self.moves(number), [("own_outage", "rules")])
        self.assertEqual(self.clerk.read("/api/v1/territories/1/work")[1]["applications"], [])
        reminder = self.town.ask("GET", f"/api/v1/applications/{number}/reminder.ics", None,
                                 {"Authorization": f"Receipt {self.code.digits}"})[2]
        self.assertIn(b"DTSTART:20261209", reminder)


class Forecast(unittest.TestCase):
    def test_a_renewed_place_is_counted_once(self) -> None:
        history = stories.Told()
        history.write("version", rules=6)
        number, waiting = history.apply_for(), history.apply_for()
        for evening, morning in ("2026-12-01", "2026-12-02"), ("2026-12-09", "2026-12-10"):
            history.vacancy(1)
            bulletin = history.evening(evening)
            history.morning(morning)
            history.grant(bulletin, number)
            if morning == "2026-12-02":
                history.claim("ok", number)
        history.expect("ok", "renew", application=number, evidence=EVIDENCE)
        history.expect("ok", "enrol", application=number)
        with portal.Town("2027-01-05T10:00:00+05:00", entries=history.entries) as town:
            forecast: typing.Any = town.get(f"/api/v1/applications/{waiting}/forecast")[1]
        self.assertEqual(forecast["history"], [{"month": "2026-12", "places": 1}])


if __name__ == "__main__":
    unittest.main(verbosity=2)
