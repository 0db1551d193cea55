# SPDX-License-Identifier: Apache-2.0
"""What an auditor sees of outages (R55, R62, R63), undone lapses (R56), corrections (R57) and restores (R64).

Usage: test_mistakes.py KEZEK-AUDIT
"""

import json
import sys
import unittest

import audit
from ledger_builder import ADMINISTRATOR, CHIEF, CLERK, OTHER_CLERK, PORTAL
from scenario import Scenario


class Town(Scenario):
    def lapse(self, child: int) -> None:
        while self.town.state.applications[child].referral:
            self.town.pass_nights()

    def reviewed(self, kind: str, *options: object) -> dict[int, str]:
        """Returns the texts of the entries to review of one kind, by index."""
        entries = self.findings(self.town.entries, *options)["entries"]
        return {entry["index"]: entry["text"] for entry in entries if entry["kind"] == kind}

    def output(self, command: str, *options: object) -> str:
        if not self.data.exists():
            self.import_text(0, audit.lines_of(*self.town.entries))
        return str(self.expect(0, command, "--data", self.data, *options).out)

    def assert_referrals(self, **counts: int) -> None:
        """Checks the overview's counts, and that the report's places add up."""
        found = json.loads(self.output("overview", "--territory", 1, "-o", "json"))["referrals"]
        self.assertEqual({name: count for name, count in found.items() if count}, counts)
        self.output("report", "--out", self.place / "report.html", "--lang", "en")
        self.assertIn("Not one place has disappeared from the ledger", (self.place / "report.html").read_text())


class Renewals(Town):
    def test_a_place_that_is_given_back_passes_the_next_child(self) -> None:
        self.offer()
        self.lapse(self.first)
        self.town.attempt(CLERK, "renew", self.first, evidence="00" * 16)
        entry = self.town.write(CLERK, "renew", self.first)
        self.town.enrol(self.first)
        self.assert_favour(CLERK, [entry], [self.second], gained=[self.first])
        self.assertIn("referred again, paper shown", self.reviewed("renewed")[entry])
        self.assertIn("a supporting document is required", self.reviewed("refused")[entry - 1])
        self.assert_referrals(made=2, lapsed=1, enrolled=1)
        self.assertRegex(self.output("explain", self.first), r"\[by the rules\]\n.*renewed.*\[clerk 3\]\n")
        line = json.loads(self.output("explain", self.first, "-o", "json", "--from", entry, "--to", entry))
        self.assertEqual((line["cause"], line["acted"], line["territory"]), ("own_renewed", "department", 1))
        self.assertIn("clerk 3: Lapse of a referral undone",
                      self.output("explain", self.second, "--passed-by", self.first))

    def test_a_renewal_that_passes_nobody_is_only_listed(self) -> None:
        self.town.wish(PORTAL, self.favourite, 12)
        self.offer(12)
        self.lapse(self.favourite)
        entry = self.town.write(CLERK, "renew", self.favourite)
        self.assertEqual((self.favours(), list(self.reviewed("renewed"))), ([], [entry]))

    def test_an_unwanted_place_lapses_so_that_the_favourite_is_owed_a_call(self) -> None:
        self.town.wish(PORTAL, self.favourite, 12)
        self.offer(12)
        self.lapse(self.favourite)
        self.town.wish(PORTAL, self.favourite, 11)
        self.town.pass_nights()
        entry = self.town.write(CLERK, "renew", self.favourite)
        self.admit(self.favourite)
        self.assert_favour(CLERK, [entry], [self.first])
        self.assertIn("because the lapse of its referral had been undone",
                      self.output("explain", self.first, "--passed-by", self.favourite))

    def test_a_lapse_and_its_renewal_do_not_hide_a_favour(self) -> None:
        entry = self.town.write(CLERK, "reclassify", self.favourite, category="out_of_turn")
        self.offer()
        self.lapse(self.favourite)
        self.town.write(OTHER_CLERK, "renew", self.favourite)
        self.assertIn((CLERK, [entry], [self.favourite], [self.first]), self.favours())

    def test_a_lapse_and_its_renewal_do_not_hide_a_removed_place(self) -> None:
        self.offer(places=2)
        entry = self.town.write(CLERK, "revoke", self.first)
        self.lapse(self.second)
        self.town.write(OTHER_CLERK, "renew", self.second)
        self.assertIn((CLERK, [entry], [self.second], [self.first]), self.favours())


class Corrections(Town):
    def test_a_correction_is_a_favour_only_once_it_is_taken_back(self) -> None:
        self.offer()
        entry = self.town.write(CLERK, "correct", self.first, birth_year=2022, cancel=True)
        self.town.pass_nights()
        self.town.enrol(self.second)
        self.assertEqual(self.favours(), [])
        self.assert_referrals(made=2, revoked=1, enrolled=1)
        self.town.pass_nights(10)
        self.town.write(OTHER_CLERK, "correct", self.first, cancel=True)
        self.assert_favour(CLERK, [entry], [self.first], gained=[self.second])
        self.assertIn("undone", self.findings(self.town.entries)["favours"][0]["signs"])
        self.assertEqual(list(self.reviewed("cancelled")), [entry])
        self.assertIn("referral cancelled", self.reviewed("cancelled")[entry])

    def test_a_category_raised_and_lowered_to_cancel_a_referral(self) -> None:
        self.town.write(PORTAL, "rest", self.first)
        self.town.wish(PORTAL, self.second)
        self.offer()
        self.town.write(CLERK, "reclassify", self.second, category="out_of_turn")
        self.town.write(PORTAL, "claim", self.second, kindergarten=11)
        self.town.write(PORTAL, "ready", self.first)
        entry = self.town.write(CLERK, "reclassify", self.second, cancel=True)
        self.town.pass_nights()
        self.assert_favour(CLERK, [entry], [self.second], gained=[self.first])

    def test_removing_a_wrong_privilege_favours_nobody(self) -> None:
        late = self.town.join(actor=CLERK, category="out_of_turn")
        self.offer()
        entry = self.town.write(OTHER_CLERK, "reclassify", late, cancel=True)
        self.town.pass_nights()
        self.town.enrol(self.first)
        self.assertEqual(self.favours(), [])
        self.assertIn("call cancelled", self.reviewed("cancelled")[entry])

    def test_several_referrals_cancelled_at_once(self) -> None:
        self.offer(places=2)
        entries = [self.town.write(CLERK, "correct", child, birth_year=2022, cancel=True) for child in self.ahead[:2]]
        self.town.pass_nights()
        self.assert_favour(CLERK, entries, self.ahead[:2], gained=[self.third, self.favourite])


class Outages(Town):
    def setUp(self) -> None:
        super().setUp()
        self.town.policy(CHIEF, protect_deadlines=True)
        self.offer(places=2)

    def test_an_outage_is_no_lapse_and_accuses_nobody(self) -> None:
        self.town.write(CLERK, "extend", self.second, last_day=self.town.date(20))
        self.town.stop_for(9)
        self.town.run_clock()
        self.town.enrol(self.first)
        self.town.enrol(self.second)
        self.assertEqual(self.favours(), [])
        self.assert_referrals(made=2, enrolled=2)
        self.assertRegex(self.output("journal"), "Beginning of a morning.*last day: 2026-09-09.*last day: 2026-09-18")
        lines = self.output("explain", self.first, "-o", "json")
        self.assertIn("own_outage", lines)
        self.assertEqual(self.output("explain", self.first, "-o", "json-all"), lines)

    def test_only_switching_the_protection_off_is_listed(self) -> None:
        self.town.policy(CHIEF, general=2)
        entry = self.town.policy(CHIEF, protect_deadlines=False)
        self.town.policy(CHIEF, protect_deadlines=False)
        self.assertEqual(list(self.reviewed("protection_off")), [entry])

    def test_only_days_off_that_take_protection_away_are_listed(self) -> None:
        self.town.stop_for(2)
        entries = [self.town.write(CHIEF, "local_calendar", date=self.town.date(day), working=False)
                   for day in (-3, -2, 0)]
        common = self.town.write(ADMINISTRATOR, "calendar", date=self.town.date(-1), working=False)
        self.town.run_clock()
        self.town.write(CHIEF, "local_calendar", date=self.town.date(-1), working=False)
        self.assertEqual(self.reviewed("outage_day_off", "--territory", 1),
                         {entries[1]: "Day off in one town: 2026-09-02", common: "Day off in all towns: 2026-09-03"})
        self.assertEqual(self.reviewed("outage_day_off", "--territory", 2), {})

    def refer_under_version_9(self) -> None:
        self.town.write(0, "version", rules=9)
        self.offer()

    def causes(self) -> list[str]:
        """Returns the causes that followed the first child's referral."""
        lines = self.output("explain", self.first, "-o", "json").splitlines()
        causes = [json.loads(line)["cause"] for line in lines]
        return causes[causes.index("own_placed") + 1:]

    def test_from_version_9_a_lost_day_off_moves_the_last_day_and_is_no_finding(self) -> None:
        self.refer_under_version_9()
        self.town.advance_to("12:00")
        self.town.time += 14 * 3_600_000
        self.town.write(CHIEF, "local_calendar", date=self.town.date(-1), working=False)
        self.town.advance_to("07:00")
        self.assertEqual(self.reviewed("outage_day_off"), {})
        self.assertEqual(self.causes(), ["own_last_day_moved"])

    def test_a_late_evening_is_explained_as_an_outage(self) -> None:
        self.refer_under_version_9()
        self.town.advance_to("18:31")
        self.town.advance_to("07:00")
        self.assertEqual(self.causes(), ["own_outage"])


class Restores(Town):
    def appoint(self) -> int:
        return self.town.write(0, "actor", number=9, role="administrator", territory=0, kindergarten=0,
                               key_hash="99" * 32)

    def test_the_restore_is_the_author_of_its_entries_and_nobody_is_accused(self) -> None:
        town = self.town
        town.write(PORTAL, "withdraw", self.third)
        town.write(0, "membership", cluster="77" * 16)
        town.write(0, "version", rules=9)
        written = [self.appoint(),
                   town.write(0, "actor", number=CLERK, role="none", territory=0, kindergarten=0, key_hash="00" * 32),
                   *(town.write(0, "secret", child, secret_hash="00" * 32) for child in (self.first, self.third))]
        forged = town.attempt(0, "secret", self.second, secret_hash="22" * 32)["index"]
        town.write(OTHER_CLERK, "secret", self.first, secret_hash="33" * 32)
        self.admit(self.first)

        found = self.findings(town.entries)
        self.assertEqual(found["favours"], [])
        later = [entry for entry in found["entries"] if entry["index"] >= written[0]]
        self.assertEqual([(entry["index"], entry["kind"], entry["author"].get("restore")) for entry in later],
                         [*((index, "by_restore", True) for index in written), (forged, "not_allowed", None)])
        self.assertEqual([entry["text"].split(",")[0] for entry in later[:3]],
                         ["Administrator appointed in a restore", "Access revoked in a restore",
                          "A family's code voided"])

        words = ("en", "the restore", "none"), ("ru", "восстановление", "нет"), ("kk", "қалпына келтіру", "жоқ")
        for language, author, none in words:
            rows = [row for row in self.output("journal", "--lang", language).splitlines() if author in row]
            self.assertEqual(len(rows), len(written))
            self.assertIn(f": {none}", rows[-1])
            self.assertIn(f"[{author}]", self.output("explain", self.third, "--lang", language))
        last = json.loads(self.output("explain", self.third, "-o", "json").splitlines()[-1])
        self.assertEqual((last["cause"], last["acted"]), ("own_code_voided", "restore"))
        self.assertRegex(self.output("verify"), r"a restore +4 +0 +0\n")

    def test_the_administrator_of_a_restore_under_earlier_rules_is_listed(self) -> None:
        self.town.write(0, "membership", cluster="77" * 16)
        entry = self.appoint()
        self.assertEqual(list(self.reviewed("by_restore")), [entry])


if __name__ == "__main__":
    audit.PROGRAM = sys.argv.pop(1)
    unittest.main()
