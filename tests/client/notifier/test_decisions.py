#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests reasons, quiet endings and the authors in e-mails, with a real node, gateway and notifier."""
from __future__ import annotations

import contextlib
import json
import pathlib
import secrets
import sqlite3
import sys
import typing
import unittest

GATEWAY = pathlib.Path(__file__).resolve().parents[1] / "gateway"
sys.path[:0] = [str(GATEWAY), str(GATEWAY / "notify"), str(GATEWAY.parents[2] / "ops")]

import portal  # noqa: E402
from kezek_setup.backup import notifier_store  # noqa: E402
from mailing_town import MailingTown  # noqa: E402
from notifying_town import Family  # noqa: E402
from office import Member, Response, refusal  # noqa: E402

REASON = 'Отбасы көшіп кетті.\n<b>"{number}"</b> %s'
ON_THE_PAGE = "The reason is on your application's page"


def path_of(family: Family, resource: str = "decisions") -> str:
    return f"/api/v1/applications/{family[0]}/{resource}"


class DeskCase(unittest.TestCase):
    town: MailingTown
    clerk: Member

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(MailingTown())
        cls.clerk = Member(cls.town, 10, "clerk")

    def post(self, family: Family, request: object, who: Member | None = None, **more: object) -> Response:
        return (who or self.clerk).read(path_of(family), {"request": request, "reason": REASON} | more)

    def explain(self, family: Family, **more: typing.Any) -> str:
        """Stores a reason, and returns the request id for its command."""
        request = secrets.token_hex(16)
        status, body = self.post(family, request, **more)
        self.assertEqual(status, 200, body)
        return request

    def act(self, family: Family, kind: str, request: str = "") -> int:
        return self.clerk.write(path_of(family, kind), kind, application=family[0],
                                request=request or secrets.token_hex(16))[0]

    def listed(self, family: Family) -> list[dict[str, typing.Any]]:
        status, body = self.town.get(path_of(family), Authorization=f"Receipt {family[1].digits}")
        self.assertEqual(status, 200, body)
        return list(body["decisions"])

    def rows(self, table: str, family: Family) -> int:
        uri = f"file:{self.town.directory}/addresses/addresses?mode=ro"
        with contextlib.closing(sqlite3.connect(uri, uri=True)) as store:
            return int(store.execute(f"SELECT count(*) FROM {table} WHERE application = ?", family[:1]).fetchone()[0])


class Decisions(DeskCase):
    def test_a_reason_counts_with_its_command_and_then_never_changes(self) -> None:
        family = self.town.apply()
        request = self.explain(family, reason="A draft")
        self.assertEqual(self.post(family, request), (200, {"decisions": []}))
        self.assertEqual(self.act(family, "rest", request), 200)
        self.assertEqual(self.post(family, request)[0], 200)
        self.assertEqual(refusal(self.post(family, request, reason="Another")), (422, "conflict"))

        old, family = family, (family[0], portal.Code())
        self.town.write("secret", family[0], "--secret-hash", family[1].hash)
        late = secrets.token_hex(16)
        self.act(family, "withdraw", late)
        self.assertEqual(refusal(self.post(family, late, quiet=True)), (409, "wrong_state"))
        self.assertEqual(self.post(family, late, reason=" Late\n")[0], 200)
        self.assertEqual([(row["type"], row["reason"], row["quiet"], row["kept_until"]) for row in self.listed(family)],
                         [("withdraw", "Late", False, "2027-12-29"), ("rest", REASON, False, "2027-12-29")])
        self.assertEqual(self.clerk.read(path_of(family))[1]["decisions"], self.listed(family))
        self.assertEqual(self.town.get(path_of(old), Authorization=f"Receipt {old[1].digits}")[0], 401)

    def test_a_reason_belongs_to_no_other_actor_application_or_refused_command(self) -> None:
        family, other = self.town.join(), self.town.apply()
        colleague = Member(self.town, 11, "clerk")
        self.assertEqual(self.act(family, "leave", self.explain(family, quiet=True)), 409)
        self.assertEqual(self.act(other, "withdraw", self.explain(family, quiet=True)), 200)
        request = self.explain(family, who=colleague, quiet=True)
        self.act(family, "withdraw", request)
        self.assertEqual(refusal(self.post(other, request)), (409, "wrong_state"))
        self.assertEqual(refusal(self.post(family, request, who=colleague, quiet=True)), (409, "wrong_state"))
        self.assertEqual([self.listed(family), self.listed(other)], [[], []])
        self.assertNotIn(ON_THE_PAGE, self.town.read(family, "withdrawn"))

    def define(self, number: int, role: str, member: Member, territory: int = 1) -> None:
        self.town.kezek("actor", "set", number, "--role", role, "--territory", territory,
                        "--key-hash", member.device.key_hash)

    def withdraw(self, family: Family, request: str, member: Member, actor: int) -> None:
        response = member.write(path_of(family, "withdraw"), "withdraw", application=family[0], request=request,
                                actor=actor)
        self.assertEqual(response[0], 200, response)

    def test_a_reason_and_its_silence_count_in_every_role_of_the_key(self) -> None:
        town, member = self.town, Member(self.town, 21, "clerk")
        families = [town.join() for _ in range(4)]
        before_grant = self.explain(families[0], who=member, quiet=True)
        self.define(20, "administrator", member, territory=0)
        self.define(22, "administrator", member)
        self.withdraw(families[0], before_grant, member, 22)
        self.withdraw(families[1], self.explain(families[1], who=member, quiet=True), member, 21)
        before_revocation = self.explain(families[2], who=member, reason="A draft")
        self.define(20, "none", member)
        self.assertEqual(self.post(families[2], before_revocation, who=member, quiet=True)[0], 200)
        self.withdraw(families[2], before_revocation, member, 22)
        self.withdraw(families[3], "4" * 32, member, 22)
        self.define(22, "none", member)
        self.assertEqual(self.post(families[3], "4" * 32, who=member)[0], 200)

        town.read(families[3], "withdrawn")
        self.assertEqual([[(row["reason"], row["quiet"]) for row in self.listed(one)] for one in families],
                         [[(REASON, True)]] * 3 + [[(REASON, False)]])
        town.wait_for(lambda: not any(self.rows("subscriptions", one) for one in families[:3]))
        self.assertEqual([town.names(one) for one in families[:3]], [[]] * 3)

    def test_a_reason_stays_with_its_key_when_an_actor_passes_to_another(self) -> None:
        town, first = self.town, Member(self.town, 30, "clerk")
        done, unexplained, pending, taken = (town.apply() for _ in range(4))
        self.withdraw(done, self.explain(done, who=first), first, 30)
        self.withdraw(unexplained, "5" * 32, first, 30)
        requests = [self.explain(one, who=first, quiet=True) for one in (pending, taken)]
        second = Member(town, 30, "clerk")
        self.define(31, "clerk", first)
        self.withdraw(pending, requests[0], first, 31)
        self.withdraw(taken, requests[1], second, 30)
        self.assertEqual(refusal(self.post(unexplained, "5" * 32, who=second)), (409, "wrong_state"))
        self.assertEqual([len(self.listed(one)) for one in (done, unexplained, pending, taken)], [1, 0, 1, 0])

    def test_a_delayed_reason_does_not_replace_its_correction(self) -> None:
        family = self.town.apply()
        request = self.explain(family)
        for body, expected in ({"request": request}, 422), ({"request": secrets.token_hex(16)}, 200):
            body["reason"] = "A draft."
            delayed = self.clerk.device.authorize("POST", path_of(family), 30, body=body)
            self.assertEqual(self.town.ask("POST", path_of(family), body, delayed)[0], expected)

    def test_invalid_input_is_refused_by_name(self) -> None:
        family = self.town.apply()
        cases: dict[str, list[typing.Any]] = {"request": ["0" * 32, "1" * 31, 7], "quiet": ["yes"],
                                              "reason": [" \n", "ә" * 501, "a\x1b", "a\u202eb", None]}
        for member, values in cases.items():
            for value in values:
                status, body = self.clerk.read(path_of(family), {"request": "1" * 32, "reason": "a", member: value})
                self.assertEqual((status, body["detail"].partition(":")[0]), (400, member), value)

    def test_authors_reasons_and_quiet_endings_survive_a_restart(self) -> None:
        town = self.town
        quiet, removed, own, rested = (town.join() for _ in range(4))
        requests = self.explain(quiet, quiet=True), self.explain(removed), self.explain(rested, quiet=True)
        town.kill_notifier()
        self.assertEqual(self.post(own, "2" * 32)[0], 503)
        Member(town, 12, "administrator").write(
            "/api/v1/details", "details", territory=1, kindergarten=0,
            content=json.dumps({"phone": "55-01", "objections": {"where": "Room {days}", "days": 15}}))
        self.act(quiet, "rest")
        town.write("secret", quiet[0], "--secret-hash", portal.Code().hash)
        for family, kind, request in zip((quiet, removed, rested), ("withdraw", "withdraw", "rest"), requests):
            self.assertEqual(self.act(family, kind, request), 200)
        town.act(own, "withdraw")
        town.start_mailing()

        text = town.read(removed, "withdrawn")
        for part in "department removed your application", ON_THE_PAGE, "Room {days}", "to object is 15":
            self.assertIn(part, text)
        self.assertIn("with your family's secret code", town.read(own, "withdrawn"))
        self.assertNotIn("object", town.read(own, "withdrawn"))
        self.assertIn("The education department made this change", town.read(rested, "resting"))
        town.wait_for(lambda: self.rows("subscriptions", quiet) == 0)
        self.assertEqual(town.names(quiet), [])
        self.assertEqual([self.clerk.read(path_of(one))[1]["decisions"][0]["quiet"] for one in (quiet, rested)],
                         [True, False])
        self.assertNotIn("көшіп", text + "".join(log.read_text() for log in town.directory.glob("*.log")))


class Lifetime(DeskCase):
    def test_a_quiet_ending_does_not_silence_a_later_one(self) -> None:
        town, family = self.town, self.town.join()
        self.act(family, "withdraw", self.explain(family, quiet=True))
        town.wait_for(lambda: self.rows("subscriptions", family) == 0)
        self.act(family, "reinstate")
        town.subscribe("mail", f"{family[0]}@example.kz", family, language="en")
        town.wait_for(lambda: len(town.inbox(family)) == 2)
        self.assertEqual(town.names(family), [])
        town.confirm(town.read(family, "confirm"))
        self.act(family, "withdraw")
        self.assertNotIn(ON_THE_PAGE, town.read(family, "withdrawn"))

    def test_a_restored_store_does_not_notify_a_family_that_staff_informed_personally(self) -> None:
        town, directory = self.town, self.town.directory / "addresses"
        quiet, own, explained, live = (town.join() for _ in range(4))
        request = self.explain(explained)
        backup = notifier_store.copy_in_place(directory / "addresses")
        self.act(quiet, "withdraw", self.explain(quiet, quiet=True))
        town.stop("messages")
        town.act(own, "withdraw")
        self.act(explained, "withdraw", request)
        (directory / "addresses").write_bytes(backup.content)
        (directory / notifier_store.RESTORED).touch()
        town.start_mailing()
        town.wait_for(lambda: self.rows("subscriptions", quiet) == 0)
        self.act(live, "withdraw")
        for family in own, explained, live:
            town.read(family, "withdrawn")
        self.assertEqual(town.names(quiet), [])
        self.assertFalse((directory / notifier_store.RESTORED).exists())

    def test_a_departure_can_be_quiet(self) -> None:
        town, family = self.town, self.town.apply()
        town.write("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")
        self.clerk.write(path_of(family, "attend"), "attend", application=family[0], kindergarten=1, evidence="1" * 32)
        town.act(family, "wish", kindergartens=[2])
        town.subscribe("mail", f"{family[0]}@example.kz", family, language="en")
        town.confirm(town.read(family, "confirm"))
        self.assertEqual(self.act(family, "leave", self.explain(family, quiet=True)), 200)
        town.wait_for(lambda: self.rows("subscriptions", family) == 0)
        self.assertEqual(town.names(family), [])

    def test_a_transfer_can_be_declined_quietly_and_only_its_partner_is_notified(self) -> None:
        town, quiet, partner = self.town, self.town.apply(), self.town.apply()
        town.write("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")
        for family, here, wanted in (quiet, 1, 2), (partner, 2, 1):
            self.clerk.write(path_of(family, "attend"), "attend", application=family[0], kindergarten=here,
                             evidence="1" * 32)
            town.act(family, "wish", kindergartens=[wanted])
            town.subscribe("mail", f"{family[0]}@example.kz", family, language="en")
            town.confirm(town.read(family, "confirm"))
        town.read(quiet, "transfer")
        directory = town.directory / "addresses"
        backup = notifier_store.copy_in_place(directory / "addresses")
        self.assertEqual(self.act(quiet, "decline", self.explain(quiet, quiet=True)), 200)
        town.read(partner, "transfer_cancelled")
        town.wait_for(lambda: self.rows("subscriptions", quiet) == 0)
        self.assertEqual(town.names(quiet), ["transfer"])
        self.assertTrue(self.listed(quiet)[0]["quiet"])

        town.stop("messages")
        (directory / "addresses").write_bytes(backup.content)
        (directory / notifier_store.RESTORED).touch()
        town.start_mailing()
        town.wait_for(lambda: self.rows("subscriptions", quiet) == 0)
        self.assertEqual(set(town.names(quiet)), {"transfer"})

        sent = len(town.inbox(quiet))
        town.act(quiet, "wish", kindergartens=[2])
        town.subscribe("mail", f"{quiet[0]}@example.kz", quiet, language="en")
        town.wait_for(lambda: len(town.inbox(quiet)) > sent)

    def test_all_thirty_of_the_longest_reasons_are_listed(self) -> None:
        family, longest = self.town.apply(), "\U0001f600" * 500
        for kind in ("rest", "ready") * 15:
            self.act(family, kind, self.explain(family, reason=longest))
        self.assertEqual([row["reason"] for row in self.listed(family)], [longest] * 30)
        self.assertEqual(self.post(family, "3" * 32)[0], 429)

    def test_a_ledger_without_the_command_shows_no_reason_and_silences_nobody(self) -> None:
        """Two ledgers with the same beginning use the same numbers, as one does before and after a restore."""
        lost, restored = DeskCase(), DeskCase()
        for desk in lost, restored:
            desk.town = self.enterContext(MailingTown())
            desk.clerk = Member(desk.town, 10, "clerk")
        old, new = lost.town.apply(), restored.town.apply()
        while old[0] != new[0]:
            old, new = (lost.town.apply(), new) if old[0] < new[0] else (old, restored.town.apply())
        lost.act(old, "withdraw", lost.explain(old, quiet=True))
        backup = notifier_store.copy_in_place(lost.town.directory / "addresses/addresses")
        self.assertEqual((backup.has_data, backup.damaged_rows), (True, 0))
        restored.town.stop("messages")
        (restored.town.directory / "addresses/addresses").write_bytes(backup.content)
        restored.town.start_mailing()
        restored.town.subscribe("mail", f"{new[0]}@example.kz", new, language="en")
        restored.town.confirm(restored.town.read(new, "confirm"))
        restored.act(new, "withdraw")
        self.assertNotIn(ON_THE_PAGE, restored.town.read(new, "withdrawn"))
        self.assertEqual((restored.rows("decisions", new), restored.listed(new)), (1, []))


class Order(DeskCase):
    def test_the_loss_of_a_place_is_sent_before_earlier_news_of_other_families(self) -> None:
        town = self.town
        others, loser = [town.join() for _ in range(3)], town.join()
        for family in others:
            self.act(family, "rest")
            town.read(family, "resting")
        town.offer(1)
        town.go_to("2026-11-24", 18)
        town.go_to("2026-11-25", 9)
        town.act(loser, "claim", kindergartens=[1])
        town.read(loser, "place")
        town.kill_notifier()
        for family in others:
            self.act(family, "withdraw")
        self.act(loser, "decline")
        sent = len(town.mail.messages)
        town.start_mailing("--mail-per-minute", 1)
        town.wait_for(lambda: len(town.mail.messages) > sent)
        self.assertEqual(town.mail.messages[sent]["To"], f"{loser[0]}@example.kz")


class Retention(DeskCase):
    def test_a_reason_is_kept_for_400_days_and_an_unused_one_for_a_day(self) -> None:
        town, family = self.town, self.town.apply()
        self.act(family, "withdraw", self.explain(family))
        for day in "2026-11-26", "2027-12-29":
            self.explain(family)
            town.go_to(day, 9)
            town.wait_for(lambda: self.rows("decisions", family) == 1)
            self.assertEqual(len(self.listed(family)), 1)
        town.go_to("2027-12-31", 9)
        self.assertEqual(self.listed(family), [])
        town.wait_for(lambda: not any(REASON.encode() in file.read_bytes()
                                      for file in (town.directory / "addresses").glob("addresses*")))


if __name__ == "__main__":
    unittest.main()
