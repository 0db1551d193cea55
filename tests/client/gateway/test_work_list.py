#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The clerks' work list, with a real node, gateway and notifier."""
import json
import os
import shutil
import subprocess
import unittest

import portal
from test_contacts import CONTACT, SHOWN, Family, TownCase

BULLETINS = "/api/v1/bulletins?territory=1"
WORK = "/api/v1/territories/1/work"
IRREGULAR = "/api/v1/territories/1/work/irregular"
UNREACHED = "/api/v1/territories/1/contacts/unreached"


class WorkList(TownCase):
    def pages(self, path: str) -> list[dict]:
        pages = [{"next": 0}]
        while pages[-1]["next"] is not None:
            status, page = self.staff(self.clerk, f"{path}?after={pages[-1]['next']}")
            self.assertEqual(status, 200, page)
            pages.append(page)
        return pages[1:]

    def reasons(self, path: str, *families) -> list[str | None]:
        listed = {row["application"]: row["reason"] for page in self.pages(path) for row in page["applications"]}
        return [listed.get(family.number) for family in families]

    def test_deadlines_and_closed_kindergartens(self):
        town = self.town
        referred, stranded, choosy, stranger = self.join(), self.join(), self.join(), self.join(2)
        self.refer(referred)
        town.write("wish", stranded.number, 2)
        town.write("wish", choosy.number, 2, 1)
        self.assertEqual(self.reasons(WORK, referred, stranded, choosy), [None, None, None])

        # The last day is Tuesday, 1 December. A day off on Monday moves both it and the next working day.
        town.pass_days("2026-11-27T10:00:00+05:00")
        town.wait_for(lambda: self.pages(WORK)[0]["due_by"] == "2026-11-30")
        self.assertEqual(self.reasons(WORK, referred), [None])
        town.write("calendar", "set", "2026-11-30", "--working", "false")
        self.assertEqual((self.pages(WORK)[0]["due_by"], self.reasons(WORK, referred)), ("2026-12-01", [None]))
        town.pass_days("2026-12-01T10:00:00+05:00")
        town.wait_for(lambda: self.reasons(WORK, referred) == ["deadline"])

        town.write("kindergarten", "set", 2, "--open", "false")
        self.assertEqual(self.reasons(WORK, stranded, choosy, stranger), ["closed_list", None, None])
        town.write("kindergarten", "set", 1, "--open", "false")
        self.assertEqual(self.reasons(WORK, referred, choosy), ["closed_referral", "closed_list"])

    def test_a_long_list_comes_in_pages_without_gaps(self):
        town = self.town
        town.write("territory", "set", 3, "--name", "Бозтал", "--utc-offset-minutes", 300)
        town.write("kindergarten", "set", 9, "--territory", 3, "--name", "Шағын", "--open", "true")
        lines = town.directory / "children.jsonl"

        def load(commands):
            lines.write_text("".join(json.dumps(command) + "\n" for command in commands))
            town.kezek("load", lines)

        first = town.write("territory", "set", 3, "--name", "Бозтал")["index"]
        load({"type": "application", "territory": 3, "birth_year": 2019 + i % 2, "kind": "ordinary",
              "category": "general", "child": os.urandom(16).hex()} for i in range(1100))
        last = town.write("territory", "set", 3, "--name", "Бозтал")["index"]
        entries = town.kezek("watch", "--from", first, "--to", last, "-o", "json", who="gateway").splitlines()
        numbers = [entry["index"] for entry in map(json.loads, entries) if entry["type"] == "application"]
        load({"type": "wish", "application": number, "first": 9} for number in numbers)
        town.write("kindergarten", "set", 9, "--open", "false")

        self.clerk = self.appoint("clerk", 3)
        pages = self.pages("/api/v1/territories/3/work")
        self.assertEqual([len(page["applications"]) for page in pages], [1000, 100])
        self.assertEqual([row["application"] for page in pages for row in page["applications"]], numbers)
        oldest = [year["count"] for page in pages for year in page["live"] if year["birth_year"] == 2019]
        self.assertEqual(sum(oldest), 550)

    def test_a_family_is_unreached_if_its_addresses_fail_or_it_has_a_deadline_and_none(self):
        reached, failing, silent, waiting = self.join(), self.join(), self.join(), self.join()
        self.subscribe(reached)
        self.subscribe(failing)
        self.refer(reached)
        self.town.write("extend", reached.number, "2026-12-04")
        # The request for confirmation has left the same outcome, so the kind of the notification must match too.
        delivered = {"notification": "deadline", "outcome": "told"}
        self.town.wait_for(lambda: delivered.items() <= self.page(reached)["addresses"][0].items())
        self.refer(silent)
        self.addCleanup(self.restart_notifier)
        self.addCleanup(self.messenger.use_program, "restored")
        self.messenger.use_program("rejecting", os.EX_DATAERR)
        self.restart_notifier()
        self.town.write("reclassify", failing.number, "first_priority", "--evidence", "ab" * 16)
        self.town.wait_for(lambda: self.page(failing)["addresses"][0]["outcome"] == "failed")
        self.assertEqual(self.reasons(UNREACHED, reached, failing, silent, waiting),
                         [None, "failed", "no_address", None])

    def test_stored_contacts_say_what_a_family_did_itself(self):
        families = subscribed, unconfirmed, own, erased, imported, renewed, _ = [self.join() for _ in range(7)]
        self.subscribe(subscribed)
        self.add(unconfirmed, "+77030000001")
        self.post(own, "/contact", CONTACT)
        rows = [CONTACT | {"application": family.number} for family in (erased, imported)]
        self.assertEqual(self.staff(self.administrator, "/api/v1/territories/1/contacts", {"contacts": rows})[0], 200)
        self.post(erased, "/contact/erase", {})
        self.subscribe(renewed)
        self.town.write("secret", renewed.number, "--secret-hash", "5b" * 32)
        old_code = f"Receipt {renewed.code.digits}"
        self.town.wait_for(lambda: self.town.get(renewed.path, Authorization=old_code)[0] != 200)

        page = self.staff(self.administrator, "/api/v1/territories/1/contacts/stored")[1]
        listed = {row["application"]: [name for name in row if row[name] is True] for row in page["applications"]}
        self.assertEqual([listed.get(family.number) for family in families],
                         [["by_family", "reachable"], ["by_family"], ["by_family", "has_contact"], ["by_family"],
                          ["has_contact"], None, None])

    def test_only_the_territorys_clerks_and_administrators_read_it(self):
        stranger = self.appoint("clerk", 2)
        for path in WORK, IRREGULAR, UNREACHED:
            statuses = [self.staff(device, path)[0] for device in (self.administrator, self.head, stranger)]
            self.assertEqual([*statuses, self.town.get(path)[0]], [200, 403, 403, 401])
            self.assertEqual(self.staff(self.clerk, f"{path}?after=-1")[0], 400)


class Irregular(TownCase):
    pages = WorkList.pages

    def test_applications_that_a_portal_entered_regardless_stay_until_staff_decide(self):
        town = self.town
        town.write("territory", "set", 4, "--name", "Қоянды", "--utc-offset-minutes", 300)
        self.clerk = self.appoint("clerk", 4)

        def describe(details: dict) -> None:
            (town.directory / "details.json").write_text(json.dumps(details))
            town.write("details", "set", 4, town.directory / "details.json")

        def expect(reasons: dict[int, str]) -> None:
            def listed() -> dict[int, str]:
                pages = self.pages("/api/v1/territories/4/work/irregular")
                return {row["application"]: row["reason"] for page in pages for row in page["applications"]}
            town.wait_for(lambda: listed() == reasons)

        def enter(birth_year: int, who: str = "gateway") -> int:
            return self.enter(4, birth_year, who).number

        def slip_in(birth_year: int, actor: int = 2, territory: int = 4) -> int:
            return town.slip_in(territory, birth_year, actor)

        def appoint_partner(role: str) -> None:
            key = town.kezek("key", "show", who="partner").strip()
            town.write("actor", "set", 9, "--role", role, "--territory", 4, "--key-hash", key)

        # Neither an application from before a restriction nor one of staff is listed.
        enter(2020), enter(2001, "chief"), slip_in(2001, territory=2)
        ancient = slip_in(2001)
        describe({"birth_years": {"from": 2021, "to": 2023}})
        enter(2021), enter(2023)
        old, young = slip_in(2020), slip_in(2024)
        describe({"closed": {}, "birth_years": {"from": 2021, "to": 2023}})
        appoint_partner("clerk")
        enter(2022, "partner"), enter(2022, "chief")
        appoint_partner("portal")
        withdrawn, redated, early = slip_in(2022), slip_in(2022), slip_in(2022, actor=9)
        reasons = dict.fromkeys((ancient, old, young), "birth_year_closed")
        reasons |= dict.fromkeys((withdrawn, redated, early), "territory_closed")
        expect(reasons)

        # Other details, another role and a restart change nothing about the past.
        describe({"closed": {}, "birth_years": {"from": 2021, "to": 2023}, "phone": "+7 7172 00-05-01"})
        appoint_partner("none")
        town.stop("gateway")
        town.start_gateway()
        expect(reasons)

        town.write("correct", ancient, "--birth-year", 2021, "--kind", "ordinary")
        town.write("correct", old, "--birth-year", 2020, "--kind", "ordinary")
        town.write("withdraw", withdrawn)
        town.write("redate", redated, "--applied-at", "2026-11-20T10:00:00+05:00", "--evidence", "ab" * 16)
        expect({young: "birth_year_closed", early: "territory_closed"})

        town.write("reinstate", withdrawn)
        describe({"birth_years": {"from": 2021, "to": 2024}})
        enter(2024)
        last = slip_in(2025)
        expect({young: "before_opening", early: "before_opening", last: "birth_year_closed"})


class Declines(TownCase):
    def test_the_third_decline_is_listed_for_thirty_days_also_after_a_start_from_an_image(self) -> None:
        town = self.town

        def read(today: str) -> dict:
            town.set_clock(f"{today}T10:00:00+05:00")
            town.wait_for(lambda: town.get("/api/v1/territories/1")[1]["now"].startswith(today))
            return self.staff(self.clerk, WORK)[1]

        family, enrolled, withdrawn = self.join(), self.join(), self.join()
        for one in [family] * 2 + [enrolled, withdrawn] * 3:
            self.refer(one)
            town.write("decline", one.number)
        self.refer(enrolled)
        town.write("enrol", enrolled.number)
        town.write("withdraw", withdrawn.number)
        town.write("rest", family.number)
        town.write("ready", family.number)
        self.assertEqual(read("2026-11-25")["declining"], [])

        # The count follows the application into another queue, and does not hide its other reason.
        town.write("correct", family.number, "--birth-year", 2023, "--kind", "ordinary")
        town.write("wish", family.number, 2)
        town.write("kindergarten", "set", 2, "--open", "false")
        town.write("vacancy", 1, 2023, "ordinary", 1)
        town.set_clock("2026-11-25T18:00:30+05:00")
        town.wait_for(lambda: any(one["birth_year"] == 2023 for one in town.get(BULLETINS)[1]["lists"]))
        town.set_clock("2026-11-26T07:00:30+05:00")
        town.wait_for(lambda: town.get(f"/api/v1/applications/{family.number}")[1]["state"] == "called")
        last = town.write("rest", family.number)["index"]
        rows = [{"application": family.number, "birth_year": 2023, "count": 3, "date": "2026-11-26"}]
        page = read("2026-11-26")
        self.assertEqual((page["declining"], [row["reason"] for row in page["applications"]]), (rows, ["closed_list"]))
        self.assertEqual(self.staff(self.appoint("clerk", 2), "/api/v1/territories/2/work")[1]["declining"], [])

        town.stop("gateway")
        mirror = town.directory / "copy"
        with portal.crashes.start(
                "the mirror", [portal.AUDIT, "follow", "--data", mirror, "--endpoints", town.nodes.endpoints,
                               "--key", town.directory / "gateway/kezek/key", "--image-every", str(last)],
                town.directory / "mirror.log", stdout=subprocess.DEVNULL) as follower:
            try:
                self.appoint("clerk")
                town.wait_for(lambda: list(mirror.glob("state/image-*")))
            finally:
                follower.terminate()
        town.start_gateway()
        self.assertEqual(read("2026-12-26")["declining"], rows)
        self.assertEqual(read("2026-12-27")["declining"], [])


class BothQueues(TownCase):
    def apply(self, kind: str, territory: int = 1) -> int:
        return self.town.write("apply", "--territory", territory, "--birth-year", 2022, "--kind", kind,
                               "--category", "general", "--child", "7e" * 16)["index"]

    def listed(self) -> list[tuple[int, int]]:
        return [(row["application"], row["ordinary"]) for row in self.staff(self.clerk, WORK)[1]["two_places"]]

    def duplicates(self, number: int) -> tuple[int, int]:
        family = self.staff(self.clerk, f"/api/v1/applications/{number}")[1]["family"]
        return family["duplicate_ordinary"], family["duplicate_correctional"]

    def test_a_child_is_listed_while_it_holds_two_places_and_clerks_see_its_duplicates(self) -> None:
        town = self.town
        town.write("vacancy", 1, 2022, "correctional", 2)
        town.set_clock("2026-11-24T18:00:30+05:00")
        town.wait_for(lambda: any(one["kind"] == "correctional" for one in town.get(BULLETINS)[1]["lists"]))
        town.pass_days("2026-12-02T10:00:00+05:00")
        town.wait_for(lambda: all(one["state"] == "open" for one in town.get(BULLETINS)[1]["lists"]))

        withdrawn = self.apply("ordinary")
        town.write("withdraw", withdrawn)
        self.apply("ordinary", territory=2)
        self.assertEqual(self.duplicates(withdrawn), (0, 0))
        ordinary, special = self.apply("ordinary"), self.apply("correctional")
        self.assertEqual(self.duplicates(withdrawn), (ordinary, special))

        both = [(special, ordinary)]
        steps = [(("claim", special, 1), []), (("claim", ordinary, 1), both), (("decline", special), []),
                 (("claim", special, 1), both), (("enrol", special), both), (("enrol", ordinary), both)]
        for command, expected in steps:
            town.write(*command)
            self.assertEqual(self.listed(), expected, command)

        # A child that attends is a duplicate only while transfers are on (R46).
        self.assertEqual(self.duplicates(withdrawn), (0, 0))
        town.write("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")
        self.assertEqual(self.duplicates(withdrawn), (ordinary, special))
        town.write("leave", ordinary)
        self.assertEqual(self.listed(), [])

    def test_a_family_is_not_told_of_other_applications(self) -> None:
        family = self.join()
        page = self.town.get(f"/api/v1/applications/{family.number}", Authorization=f"Receipt {family.code.digits}")
        self.assertFalse([member for member in page[1]["family"] if member.startswith("duplicate")])


class VoidedCodes(TownCase):
    def recode(self, family: Family) -> Family:
        code = portal.Code()
        self.town.write("secret", family.number, "--secret-hash", code.hash)
        return Family(family.number, code)

    def restore(self, index: int) -> None:
        town, node = self.town, self.town.nodes[1]
        town.stop("gateway")
        node.stop()
        lost = node.directory.rename(town.directory / f"lost-{node.cluster_id}")
        restored = subprocess.run([portal.KEZEK, "snapshot", "restore", lost, "--data", node.directory, "--to",
                                   str(index), "--cluster", node.roster, "-o", "json"], check=True, capture_output=True)
        node.cluster_id = json.loads(restored.stdout.splitlines()[-1])["cluster_id"]
        for directory in *town.directory.glob("*/kezek/known"), *town.directory.glob("*copy"):
            shutil.rmtree(directory)
        node.start().wait_ready()
        town.start_gateway()

    def voided(self, territory: int = 1, limit: int = 100) -> list[int]:
        numbers: list[int] = []
        cursor = 0
        while cursor is not None:
            page = self.staff(self.everywhere, f"/api/v1/territories/{territory}/work?cursor={cursor}&limit={limit}")[1]
            numbers += [row["application"] for row in page["voided"]]
            cursor = page["next"]
        return numbers

    def test_a_family_is_sent_to_the_department_and_listed_until_it_has_a_new_code(self) -> None:
        town = self.town
        self.everywhere = self.appoint("clerk", 0)
        stolen, backed_up, attending, withdrawn, untouched = (self.join() for _ in range(5))
        queue = "--birth-year", 2022, "--kind", "ordinary", "--category", "general"
        town.write("apply", "--territory", 1, *queue, "--child", "ee" * 16, "--secret-hash", "00" * 32)  # never a code
        moving = Family(town.write("apply", "--territory", 1, *queue, "--child", "dd" * 16)["index"], portal.Code())
        self.refer(stolen)
        town.write("attend", attending.number, 1, "--evidence", "ab" * 16)
        town.write("wish", moving.number, 2)
        for family in backed_up, untouched:
            self.post(family, "/contact", CONTACT)
        older_phone, _ = self.subscribe(backed_up)
        town.write("withdraw", withdrawn.number)
        point = town.write("kindergarten", "set", 2, "--open", "false")["index"]

        # The store has the family's newer address and contact, and, as from a backup, those of a replaced code.
        family = self.recode(stolen)
        self.post(family, "/contact", CONTACT)
        newer_phone, _ = self.subscribe(family)
        town.stop("messages")
        town.write("reinstate", withdrawn.number)
        for other in backed_up, attending, withdrawn, moving:
            self.recode(other)
        self.restore(point)
        self.messenger.start()

        for phone in older_phone, newer_phone:
            town.wait_for(lambda phone=phone: "get a new one from the department" in self.texts(phone)[-1])
        self.assertEqual(self.look(self.clerk, family), (200, SHOWN))
        self.assertEqual([self.look(self.head, family)[0], self.look(self.clerk, backed_up)[0]], [404, 404])
        self.assertFalse(self.staff(self.head, f"{family.path}/status")[1]["has_contact"])
        self.assertEqual(self.look(self.clerk, untouched)[0], 200)

        path = f"/api/v1/applications/{family.number}"
        for code in stolen.code, family.code, portal.Code(bytes(16)):
            receipt = f"Receipt {code.digits}"
            self.assertEqual(town.get(path, Authorization=receipt),
                             town.get(f"/api/v1/applications/{untouched.number}", Authorization=receipt))
            self.assertEqual(town.post(f"{path}/withdraw", {}, code)[0], 401)
        for code_hash in stolen.code.hash, family.code.hash, "00" * 32:
            self.assertEqual(town.post("/api/v1/applications/find", {"secret_hash": code_hash})[0], 404)
        history = f"{path}/changes?from=all&causes="
        self.assertNotIn("voided", json.dumps([town.get(f"{history}3"), self.staff(self.clerk, f"{history}2")]))
        move = self.staff(self.clerk, f"{history}3")[1]["days"][0]["moves"][-1]
        self.assertEqual((move["cause"], move["author"]), ("own_code_voided", "restore"))

        listed = [one.number for one in (stolen, backed_up, attending, moving)]
        self.assertEqual([self.voided(), self.voided(limit=1), self.voided(2)], [listed, listed, []])
        self.page(self.recode(family))
        self.assertEqual(self.look(self.clerk, family)[0], 404)
        town.write("reinstate", withdrawn.number)
        copy = town.write("apply", "--territory", 2, *queue, "--child", "dd" * 16, "--secret-hash", "00" * 32,
                          "--applied-at", "2026-01-01T10:00:00+05:00")["index"]
        town.write("withdraw", moving.number)
        self.assertEqual([self.voided(), self.voided(2)],
                         [[backed_up.number, attending.number, withdrawn.number], [copy]])


if __name__ == "__main__":
    unittest.main()
