#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests attendance, transfers and start dates through the HTTP API, and that nothing links a transfer's members."""
from __future__ import annotations

import datetime
import itertools
import json
import re
import secrets
import subprocess
import typing
import unittest

import contract
import device
import office
import portal
from office import refusal
from test_events import Stream

QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}
EVIDENCE = "5b" * 16
CHILDREN = itertools.count(1)
KINDERGARTENS = 9


def day(text: str) -> int:
    return (datetime.date.fromisoformat(text) - datetime.date(1970, 1, 1)).days


class Family:
    def __init__(self, town: portal.Town, birth_year: int) -> None:
        self.town = town
        self.code = portal.Code()
        self.iin = portal.iin(next(CHILDREN))
        self.body = QUEUE | {"birth_year": birth_year, "iin": self.iin, "secret_hash": self.code.hash}
        self.number: int = town.post("/api/v1/applications", self.body)[1]["application"]
        self.path = f"/api/v1/applications/{self.number}"

    def private(self) -> dict[str, typing.Any]:
        return dict(self.town.get(self.path, Authorization=f"Receipt {self.code.digits}")[1]["family"])

    def send(self, command: str, key: str | None = None, **body: object) -> office.Response:
        return self.town.post(f"{self.path}/{command}", body, self.code, key)

    def await_transfer(self) -> dict[str, typing.Any]:
        return dict(self.town.wait_for(lambda: self.private()["transfer"]))


class Transfers(unittest.TestCase):
    """The tests share one town, and each has a birth year, and therefore a queue, of its own."""

    town: portal.Town
    clerk: office.Member
    administrator: office.Member
    heads: dict[int, office.Member]

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00", 1, KINDERGARTENS, *portal.PAGES))
        cls.clerk = office.Member(cls.town, 10, "clerk")
        cls.administrator = office.Member(cls.town, 11, "administrator")
        cls.heads = {k: office.Member(cls.town, 20 + k, "kindergarten", kindergarten=k) for k in range(1, 5)}
        cls.town.kezek("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")

    def attending(self, birth_year: int, kindergarten: int) -> Family:
        family = Family(self.town, birth_year)
        status, changed = self.by(self.clerk, "attend", family, kindergarten=kindergarten, evidence=EVIDENCE)
        self.assertEqual((status, changed["state"]), (200, "enrolled"))
        return family

    def by(self, member: office.Member, kind: str, family: Family, **fields: object) -> office.Response:
        more: dict[str, object] = {"iin": family.iin} if kind == "enrol" else {}
        return member.write(f"{family.path}/{kind}", kind, more, application=family.number, **fields)

    def last_index(self) -> int:
        self.town.catch_up()
        return self.town.figure("applied_index")

    def entries(self, first: int) -> list[dict[str, typing.Any]]:
        """Returns the public events of the entries from `first` on."""
        last, stream, events = self.last_index(), Stream(self.town, f"?from={first}"), list[dict[str, typing.Any]]()
        while not events or events[-1]["index"] < last:
            events.append(stream.next()[2])
        stream.connection.close()
        return events

    def readable(self, family: Family, headers: typing.Callable[[str], dict[str, str]]) -> dict[str, str]:
        """Returns the body of every GET operation, for this family's number and with these headers."""
        values = {"n": family.number, "year": family.body["birth_year"], "kind": "ordinary", "key": "00" * 16,
                  "lang": "en"}
        paths = [re.sub(r"\{(\w+)\}", lambda name: str(values.get(name[1], 1)), template)
                 for template, methods in contract.DESCRIBED["paths"].items()
                 if "get" in methods and template not in ("/api/v1/events", "/api/v1/openapi.json")]
        paths += [f"{family.path}/changes?from=all&causes=2", "/api/v1/bulletins?territory=1"]
        return {path: self.town.ask("GET", path, None, headers(path))[2].decode() for path in paths}

    def check_unlinked(self, ring: list[Family], shared: set[int], partner: device.Partner) -> None:
        """Checks that no response about one member has another member, or an entry of their transfer."""
        family = ring[0]
        receipt = {"Authorization": f"Receipt {family.code.digits}"}
        hidden = shared | {other.number for other in ring[1:]}
        self.town.kezek("kindergarten", "set", 9, "--territory", 1, "--name", "9", "--open",
                        "true")  # A new last index.
        readers: list[typing.Callable[[str], dict[str, str]]] = [
            lambda _: {}, lambda path: receipt if path.startswith(family.path) else {},
            lambda path: partner.introduce("GET", path) if path.startswith(family.path) else {}]
        for headers in readers:
            for path, body in self.readable(family, headers).items():
                # A checkpoint and a cached response may end at any entry.
                body = re.sub(r'"(index|at)":\d+', "", body)
                numbers = {int(number) for number in re.findall(r'(?<=[:,\[])\d+(?=[,\]}])', body)}
                self.assertEqual(numbers & hidden, set(), path)
                self.assertNotIn('"single"', body)

    def test_a_ring_completes_and_no_response_links_its_members(self) -> None:
        town = self.town
        key_hash = town.kezek("key", "show", who="partner").strip()
        town.kezek("actor", "set", 30, "--role", "portal", "--territory", 0, "--key-hash", key_hash)
        partner = device.Partner(town.directory / "partner/kezek/key")
        while self.last_index() < 70:  # Small numbers also occur as settings and counts.
            Family(town, 2018)
        ring = [self.attending(2022, k) for k in (1, 2, 3)]
        first = self.last_index() + 1
        watcher = Stream(town, f"?application={ring[1].number}")
        self.assertEqual(watcher.next()[0], "position")
        ring[0].send("wish", kindergartens=[2])
        self.assertEqual(self.heads[2].read("/api/v1/kindergartens/2")[1]["wishing"],
                         [{"birth_year": 2022, "kind": "ordinary", "count": 1}])
        self.assertEqual(self.affected(2, ring), {"attending": [1], "movers": [0]})
        ring[1].send("wish", kindergartens=[3])
        ring[2].send("wish", kindergartens=[1])
        self.assertEqual(ring[0].await_transfer(),
                         {"destination": 2, "last_day": "2026-12-01", "confirmed": False, "extended": False})
        self.assertEqual(self.affected(2, ring), {"attending": [1], "arriving": [0]})
        self.assertEqual(self.heads[2].read("/api/v1/kindergartens/2/closure")[0], 403)
        self.check_heads(ring)
        self.check_refusals(ring)

        extended = self.by(self.clerk, "extend", ring[2], last_day=day("2026-12-04"))[1]["index"]
        reminder = town.get(f"{ring[0].path}/reminder.ics", Authorization=f"Receipt {ring[0].code.digits}")[1]
        self.assertIn(b"DTSTART:20261204T09", reminder)
        self.assertNotIn(b"20261204", town.get(f"{ring[0].path}/reminder.ics")[1])
        self.assertEqual(self.by(self.heads[2], "enrol", ring[0])[0], 200)
        self.assertEqual(refusal(self.by(self.heads[2], "enrol", ring[0])), (409, "already_confirmed"))
        self.assertEqual((ring[0].private()["attends"], ring[0].private()["transfer"]["confirmed"]), (1, True))
        [transfer] = [event["index"] for event in self.entries(first) if event["type"] == "transfer"]
        self.check_unlinked(ring, {transfer, extended}, partner)
        confirmed = {self.by(self.heads[k], "enrol", family)[1]["index"] for k, family in ((3, ring[1]), (1, ring[2]))}
        self.assertEqual([(one.private()["attends"], one.private()["transfer"]) for one in ring],
                         [(2, None), (3, None), (1, None)])
        self.check_unlinked(ring, {transfer, extended, *confirmed}, partner)

        # The watcher's next event is the reinstatement, so the transfer caused none.
        events = self.entries(first)
        self.by(self.clerk, "reinstate", ring[1])
        self.assertEqual(watcher.next()[2]["state"], "waiting")
        watcher.connection.close()
        self.assertEqual([event for event in events if "application" in event or "birth_year" in event], [])
        town.stop("gateway")
        town.start_gateway()  # The events now come from the disk.
        self.assertEqual([event for event in self.entries(first)
                          if "application" in event and event["type"] != "reinstate"], [])
        self.check_salt(transfer)

    def affected(self, kindergarten: int, families: list[Family]) -> dict[str, list[int]]:
        """Returns the groups of the kindergarten's closure that have any of the families, with their ordinals."""
        closure = self.clerk.read(f"/api/v1/kindergartens/{kindergarten}/closure")[1]
        groups = {name: [i for i, family in enumerate(families) if family.number in value]
                  for name, value in closure.items() if isinstance(value, list)}
        return {name: ordinals for name, ordinals in groups.items() if ordinals}

    def check_heads(self, ring: list[Family]) -> None:
        head = self.heads[2]
        own = head.read("/api/v1/kindergartens/2")[1]
        rows = {name: [row for row in own[name] if row["birth_year"] == 2022]
                for name in ("attending", "arriving", "wishing")}
        queue = {"birth_year": 2022, "kind": "ordinary"}
        self.assertEqual(rows, {
            "attending": [{"application": ring[1].number, **queue, "leaving": {"last_day": "2026-12-01"}}],
            "arriving": [{"application": ring[0].number, **queue, "last_day": "2026-12-01", "confirmed": False}],
            "wishing": []})
        arriving, leaving = (head.read(family.path)[1]["family"] for family in ring[:2])
        self.assertEqual((arriving["attends"], arriving["transfer"]["destination"]), (None, 2))
        self.assertEqual((leaving["attends"], leaving["transfer"]), (2, None))
        self.assertFalse("wishes" in arriving or "wishes" in leaving or "single" in arriving["transfer"])
        self.assertNotIn("family", head.read(ring[2].path)[1])
        found = [head.read("/api/v1/kindergartens/2/search", {"iin": one.iin})[1]["applications"] for one in ring]
        self.assertEqual(found, [[ring[0].number], [ring[1].number], []])
        self.assertIs(self.clerk.read(ring[0].path)[1]["family"]["transfer"]["single"], False)

    def check_refusals(self, ring: list[Family]) -> None:
        self.assertEqual(refusal(ring[0].send("wish", kindergartens=[3])), (409, "in_transfer"))
        self.assertEqual(refusal(self.by(self.heads[1], "leave", ring[0])), (409, "in_transfer"))
        self.assertEqual(refusal(self.by(self.clerk, "revoke", ring[0])), (409, "not_single"))
        self.assertEqual(refusal(self.by(self.heads[4], "enrol", ring[0])), (409, "not_arriving"))

    def check_salt(self, transfer: int) -> None:
        """Without a request id, the members could be guessed from the entry's public leaf hash."""
        lines = subprocess.run([portal.AUDIT, "export", "--data", self.town.directory / "copy"], check=True,
                               capture_output=True, text=True).stdout.splitlines()
        self.assertRegex(json.loads(lines[transfer - 1]).get("request", ""), "[1-9a-f]")

    def pair_with_a_second_match(self, birth_year: int) -> tuple[Family, Family]:
        """Returns a pair whose first member would be matched again at once if it declined."""
        one, partner, other = (self.attending(birth_year, k) for k in (5, 6, 7))
        partner.send("wish", kindergartens=[5])
        other.send("wish", kindergartens=[5])
        one.send("wish", kindergartens=[6, 7])
        self.assertEqual(one.await_transfer()["destination"], 6)
        return one, partner

    def test_a_decline_without_stop_leads_to_the_next_wish(self) -> None:
        one, _ = self.pair_with_a_second_match(2020)
        seen = {"transfer": one.private()["transfer"]}
        self.assertEqual(one.send("decline", seen=seen)[0], 200)
        self.assertEqual(one.await_transfer()["destination"], 7)
        self.assertEqual(refusal(one.send("decline", seen=seen)), (412, "changed"))

    def test_decline_and_stop_leaves_no_gap_and_is_idempotent(self) -> None:
        one, partner = self.pair_with_a_second_match(2021)
        self.assertEqual(refusal(one.send("decline", stop="yes")), (400, "invalid"))
        self.assertEqual(self.town.post(f"{one.path}/decline", {"stop": True})[0], 401)
        key, first = secrets.token_hex(16), self.last_index() + 1
        response = one.send("decline", key, stop=True)
        self.assertEqual(response[0], 200)
        self.assertEqual((one.private()["transfer"], one.private()["wishes"], partner.private()["wishes"]),
                         (None, [], [5]))
        self.assertEqual([event["type"] for event in self.entries(first) if "territory" in event], ["decline", "wish"])

        one.send("wish", kindergartens=[8])
        self.assertEqual(one.send("decline", key, stop=True), response)
        self.assertEqual(one.private()["wishes"], [8])
        self.assertEqual(refusal(one.send("decline", stop=True)), (409, "transfer_ended"))
        self.assertEqual(one.private()["wishes"], [])

        waiting = Family(self.town, 2021)
        waiting.send("wish", kindergartens=[8])
        self.assertEqual(refusal(waiting.send("decline", stop=True)), (409, "wrong_state"))
        self.assertEqual(waiting.private()["wishes"], [8])
        self.assertIn(waiting.number,
                      [event.get("application") for event in self.entries(first) if event["type"] == "wish"])

    def test_a_clerk_declines_and_stops_for_a_family(self) -> None:
        one, _ = self.pair_with_a_second_match(2019)
        for wishes, status in ({"first": 8}, 400), ({}, 200):
            stop = self.clerk.device.command("wish", application=one.number, **wishes)[0]
            self.assertEqual(self.clerk.write(f"{one.path}/decline", "decline", {"stop": stop},
                                              application=one.number)[0], status)
        self.assertEqual((one.private()["transfer"], one.private()["wishes"]), (None, []))

    def test_an_attending_child_is_sent_to_a_transfer_until_it_leaves(self) -> None:
        family = self.attending(2023, 4)
        self.assertEqual(refusal(self.town.post("/api/v1/applications", family.body)), (409, "has_place"))
        self.assertEqual(refusal(family.send("wish", kindergartens=[1, 4])), (400, "same_kindergarten"))
        self.assertEqual(refusal(self.by(self.clerk, "attend", family, kindergarten=1, evidence=EVIDENCE)),
                         (409, "attends_already"))
        self.assertEqual(self.town.post("/api/v1/applications/find",
                                        {"secret_hash": family.code.hash})[1]["application"],
                         family.number)
        self.assertEqual(refusal(self.by(self.heads[1], "enrol", family)), (409, "not_arriving"))
        self.assertEqual(self.by(self.heads[1], "leave", family)[0], 403)
        self.assertEqual(self.by(self.heads[4], "leave", family)[0], 200)
        self.assertEqual(refusal(self.by(self.heads[1], "enrol", family)), (409, "not_arriving"))
        self.assertEqual(refusal(family.send("wish", kindergartens=[1])), (409, "not_attending"))
        self.assertEqual(self.town.post("/api/v1/applications", family.body)[0], 201)
        self.assertEqual(refusal(self.town.post("/api/v1/applications", family.body)), (409, "duplicate"))

    def test_refused_commands_name_no_application_in_events(self) -> None:
        attending, withdrawn = self.attending(2017, 9), Family(self.town, 2017)
        withdrawn.send("withdraw")
        first, kinds = self.last_index() + 1, ["wish", "enrol", "decline", "extend", "revoke"]
        fields: dict[str, dict[str, object]] = {"wish": {"first": 9}, "extend": {"last_day": day("2026-12-04")}}
        for family, kind in itertools.product((attending, withdrawn), kinds):
            self.by(self.administrator, kind, family, **fields.get(kind, {}))
        self.by(self.clerk, "reinstate", attending)  # A later state must not uncover earlier entries.
        refused = [event for event in self.entries(first) if event["result"] != "ok"]
        self.assertEqual([event["type"] for event in refused], 2 * kinds)
        self.assertEqual([event for event in refused if event.keys() & {"application", "birth_year", "kind"}], [])

    def test_another_kindergarten_gets_one_answer_to_enrol_whatever_the_child_does(self) -> None:
        family, partner = self.attending(2016, 5), self.attending(2016, 6)
        head = self.heads[4]
        used = head.device.command("vacancy", kindergarten=4, birth_year=2015, kind="ordinary", places=1)
        self.assertEqual(self.town.post("/api/v1/vacancies", used[0], key=used[1])[0], 200)
        first = self.last_index() + 1

        def enrol() -> list[office.Response]:
            """Sends a new request id, and one that is in the ledger, with the right and a wrong identity number."""
            responses = []
            for key, iin in itertools.product((secrets.token_hex(16), used[1]), (family.iin, partner.iin)):
                body = head.device.command("enrol", application=family.number, request=key)[0]
                responses.append(self.town.post(f"{family.path}/enrol", body | {"iin": iin}, key=key))
                self.assertEqual(responses[-1][1].pop("request"), key)
            return responses

        expected = enrol()
        self.assertEqual([refusal(response) for response in expected[:2]], 2 * [(409, "not_arriving")])
        family.send("wish", kindergartens=[6])
        partner.send("wish", kindergartens=[5])
        family.await_transfer()
        self.assertEqual(enrol(), expected, "in a transfer")
        for kind, actor in ("enrol", self.administrator), ("decline", self.clerk), ("leave", self.clerk):
            self.assertEqual(self.by(actor, kind, family)[0], 200)
            self.assertEqual(enrol(), expected, f"after {kind}")
        self.assertEqual([event["result"] for event in self.entries(first) if event["type"] == "enrol"
                          and event["result"] != "conflict"], ["ok"])

    def test_transfers_need_wishes(self) -> None:
        settings = self.administrator.read("/api/v1/territories")[1]["territories"][0]["settings"]
        others = {name: value for name, value in settings.items() if name not in ("by_wishes", "transfers")}
        for changes, reason in (({"by_wishes": False}, "needs_wishes"),
                                ({"by_wishes": False, "transfers": True}, "needs_wishes"),
                                ({"referral_days": 0}, "invalid")):
            response = self.administrator.write("/api/v1/policies", "policy", territory=1, **others | changes)
            self.assertEqual(refusal(response), (400, reason), changes)

    def test_searches_follow_a_corrected_identity(self) -> None:
        family, other, right = self.attending(2024, 8), Family(self.town, 2024), portal.iin(next(CHILDREN))

        def search(iin: str) -> tuple[str, list[int]]:
            found = self.administrator.read("/api/v1/applications/search", {"iin": iin})[1]
            return found["child"], [one["application"] for one in found["applications"]]

        child = search(right)[0]
        self.assertEqual(self.by(self.clerk, "identify", family, child=child, evidence=EVIDENCE)[0], 403)
        self.assertEqual(refusal(self.by(self.administrator, "identify", family, child=child)), (400, "no_evidence"))
        self.assertEqual(refusal(self.by(self.administrator, "identify", family, child=search(other.iin)[0],
                                         evidence=EVIDENCE)),
                         (409, "child_known"))
        self.assertEqual(self.by(self.administrator, "identify", family, child=child, evidence=EVIDENCE)[0], 200)
        self.assertEqual((search(right)[1], search(family.iin)[1]), ([family.number], []))
        [known] = self.administrator.read("/api/v1/territories/1/known", {"child": [child]})[1]["applications"]
        self.assertEqual((known["application"], known["attends"]), (family.number, 8))

    def test_a_start_date_is_private_and_must_be_in_the_next_three_years(self) -> None:
        family = Family(self.town, 2025)
        for until in "2026-11-24", "2030-01-01", "1970-01-01", "tomorrow", 5, None:
            self.assertEqual(refusal(family.send("postpone", until=until)), (400, "bad_until"), until)
        self.assertEqual(family.send("postpone", until="2027-09-01")[1]["state"], "resting")
        self.assertEqual(family.private()["until"], "2027-09-01")
        self.assertNotIn("2027-09-01", json.dumps(self.town.get(family.path)[1]))
        self.assertEqual(self.by(self.clerk, "postpone", family, until=day("2027-10-01"))[0], 200)
        self.assertEqual(family.private()["until"], "2027-10-01")


class Singles(unittest.TestCase):
    def test_a_single_is_revoked_and_the_next_one_lapses(self) -> None:
        town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        clerk, family = office.Member(town, 10, "clerk"), Family(town, 2022)
        clerk.write(f"{family.path}/attend", "attend", application=family.number, kindergarten=1, evidence=EVIDENCE)
        self.assertEqual(refusal(family.send("wish", kindergartens=[2])), (409, "transfers_off"))
        town.kezek("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")
        town.kezek("vacancy", "--kindergarten", 2, "--birth-year", 2022, "--kind", "ordinary", "--places", 2)
        family.send("wish", kindergartens=[2])
        town.set_clock("2026-11-24T18:00:10+05:00")
        town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])
        town.set_clock("2026-11-25T07:00:10+05:00")
        self.assertEqual(family.await_transfer()["last_day"], "2026-12-02")
        self.assertIs(clerk.read(family.path)[1]["family"]["transfer"]["single"], True)
        self.assertEqual(clerk.write(f"{family.path}/revoke", "revoke", application=family.number)[0], 200)

        family.await_transfer()  # The second place is open too.
        town.kezek("calendar", "set", "2026-11-26", "--working", "false")
        self.assertEqual(family.private()["transfer"]["last_day"], "2026-12-03")
        town.pass_days("2026-12-04T07:00:10+05:00")
        town.wait_for(lambda: family.private()["transfer"] is None)
        self.assertEqual((family.private()["attends"], family.private()["wishes"]), (1, []))
        self.assertEqual(refusal(family.send("decline")), (409, "transfer_ended"))


if __name__ == "__main__":
    unittest.main()
