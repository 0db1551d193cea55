#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that claims keep their order of arrival, and that a used key counts as a retry only for the same claim."""
from __future__ import annotations

import itertools
import secrets
import typing
import unittest

import portal
import raw_http
import second_gateway
from crowded_town import CROWD, NEIGHBOUR, Connection, CrowdedTown, paused
from office import Member, Response, refusal
from raw_http import APPLICATIONS, Family

CHILDREN = itertools.count(1)
CHANGED, CONFLICT = (412, "changed"), (422, "conflict")


def look(town: portal.Town, family: Family) -> dict[str, typing.Any]:
    view: typing.Any = town.get(f"{APPLICATIONS}/{family[0]}", **raw_http.receipt(family[1]))[1]
    return dict(view)


def send(town: portal.Town, family: Family, command: str, key: str | None = None, **body: object) -> Response:
    return town.post(f"{APPLICATIONS}/{family[0]}/{command}", body, family[1], key)


def join(town: portal.Town) -> Family:
    code = portal.Code()
    created: Response = town.post(APPLICATIONS, raw_http.application_form(next(CHILDREN), code))
    return created[1]["application"], code


class Claim:
    """A claim of kindergarten 1 that the gateway has read."""

    def __init__(self, town: portal.Town, family: Family, headers: raw_http.Headers, **members: object) -> None:
        self.town, self.key = town, secrets.token_hex(16)
        self.request = raw_http.encode(f"{APPLICATIONS}/{family[0]}/claim", {"kindergartens": [1]} | members,
                                       raw_http.receipt(family[1]) | {"Idempotency-Key": self.key} | headers)
        self.connection = Connection(town.port).send(self.request)
        town.get("/livez")

    def result(self) -> Response:
        """On a slow machine, the gateway may stop waiting for its mirror. The claim is then repeated."""
        while (response := self.connection.read()).status == 504:
            self.connection.send(self.request)
        self.connection.close()
        return response.status, response.body


def claim_as_portal(town: portal.Town, family: Family, view: dict[str, typing.Any]) -> Claim:
    return Claim(town, family, {"Kezek-Index": str(view["index"])}, seen=raw_http.seen_of(view))


class Case(unittest.TestCase):
    def assert_in_order(self, claims: list[Claim]) -> None:
        results = [claim.result() for claim in claims]
        self.assertEqual([status for status, _ in results], [200] * len(claims), results)
        referrals = [body["referral"] for _, body in results]
        self.assertEqual(referrals, sorted(referrals))

    def await_entry(self, town: portal.Town, claim: Claim) -> None:
        town.wait_for(lambda: town.get(f"/api/v1/requests/{claim.key}")[0] == 200)


class OpenPlaces(Case):
    """The tests share one town, which has an open place for each family."""

    town: CrowdedTown

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(CrowdedTown(40))

    def family(self) -> Family:
        family: Family = self.town.families.pop()
        return family

    def test_optional_members_and_headers_do_not_change_the_order(self) -> None:
        town, families = self.town, [self.family() for _ in range(4)]
        view = look(town, families[0])
        with paused(town.nodes[1].process):
            claims = [claim_as_portal(town, families[0], view),
                      Claim(town, families[1], {}, seen={"state": "waiting"}),
                      Claim(town, families[2], {"Kezek-Index": "1000000"}),
                      Claim(town, families[3], {})]
        self.assert_in_order(claims)

    def test_claims_do_not_wait_for_a_lagging_mirror_and_are_not_compared_with_it(self) -> None:
        town, families = self.town, [self.family() for _ in range(5)]
        for family in families:
            send(town, family, "rest")
        with second_gateway.start(town) as (second, relay):
            with relay.holding_mirror():
                for family in families:
                    send(town, family, "ready")
                view = look(town, families[0])
                claims = [claim_as_portal(second, families[0], view),
                          Claim(second, families[1], {}, seen=raw_http.seen_of(view)),
                          Claim(second, families[2], {"Kezek-Index": str(view["index"])}, seen={"state": "waiting"}),
                          Claim(second, families[3], {}),
                          Claim(second, families[4], {}, seen={"state": "waiting"})]
                for claim in claims:
                    self.await_entry(town, claim)
                self.assertLess(second.figure("applied_index"), view["index"])
            self.assert_in_order(claims)

    def test_claims_with_codes_that_the_mirror_lacks_wait_in_order(self) -> None:
        town = self.town
        with second_gateway.start(town) as (second, relay):
            with relay.holding_mirror():
                families = [join(town) for _ in range(6)]
                view = look(town, families[-1])
                claims = [Claim(second, family, {"Kezek-Index": str(view["index"])} | address)
                          for family, address in zip(families, itertools.cycle([CROWD, NEIGHBOUR]))]
            self.assert_in_order(claims)

    def test_an_outdated_claim_is_refused_by_a_mirror_that_shows_the_change(self) -> None:
        town, family = self.town, self.family()
        seen = raw_http.seen_of(look(town, family))
        send(town, family, "rest")
        send(town, family, "ready")
        self.assertEqual(refusal(send(town, family, "claim", kindergartens=[1], seen=seen)), CHANGED)

        def claim_without_index() -> bool:
            """The claim passes if the mirror lacks an entry at that moment, such as a checkpoint."""
            send(town, family, "decline")
            send(town, family, "rest")
            return refusal(send(town, family, "claim", kindergartens=[1], seen={"state": "waiting"})) == CHANGED

        town.wait_for(claim_without_index)

    def test_an_outdated_claim_that_the_rules_refuse_is_reported_as_changed(self) -> None:
        town, family = self.town, self.family()
        view = look(town, family)
        with second_gateway.start(town) as (second, relay):
            with relay.holding_mirror():
                send(town, family, "claim", kindergartens=[1])
                outdated = claim_as_portal(second, family, view)
            self.assertEqual(refusal(outdated.result()), CHANGED)

    def test_an_index_of_another_type_is_refused(self) -> None:
        family = self.family()
        for command, index in itertools.product(["claim", "rest"], ["999999", 1000000.0, None]):
            response = send(self.town, family, command, kindergartens=[1], seen={"index": index})
            self.assertEqual(refusal(response), (400, "invalid"))

    def test_a_key_of_another_command_takes_no_place(self) -> None:
        town, child, sibling = self.town, self.family(), self.family()
        for wishes in [1], [2, 1]:
            key = secrets.token_hex(16)
            self.assertEqual(send(town, child, "claim", key, kindergartens=wishes)[0], 200)
            for others in wishes, [1]:
                self.assertEqual(refusal(send(town, sibling, "claim", key, kindergartens=others)), CONFLICT)
            declined = secrets.token_hex(16)
            self.assertEqual(send(town, child, "decline", declined)[0], 200)
            self.assertEqual(refusal(send(town, child, "claim", declined, kindergartens=[1])), CONFLICT)
            self.assertEqual(refusal(send(town, child, "claim", key, kindergartens=[*wishes[:-1], 999])), CONFLICT)
        self.assertEqual([look(town, family)["state"] for family in (child, sibling)], ["waiting"] * 2)

    def test_a_key_of_another_command_removes_no_wishes(self) -> None:
        family, key = self.family(), secrets.token_hex(16)
        self.assertEqual(send(self.town, family, "wish", key, kindergartens=[2])[0], 200)
        self.assertEqual(refusal(send(self.town, family, "decline", key, stop=True)), CONFLICT)
        self.assertEqual(look(self.town, family)["family"]["wishes"], [2])

    def test_a_late_retry_describes_its_own_referral_and_needs_no_leader(self) -> None:
        town, family, key = self.town, self.family(), secrets.token_hex(16)
        body = {"kindergartens": [2, 1], "seen": raw_http.seen_of(look(town, family))}
        first = send(town, family, "claim", key, **body)[1]
        send(town, family, "decline")
        with paused(town.nodes[1].process):
            again = send(town, family, "claim", key, **body)
        self.assertEqual(again, (200, first | {"state": "waiting", "last_day": None}))

    def test_a_clerks_late_retry_describes_its_own_referral(self) -> None:
        town, family, sibling = self.town, self.family(), self.family()
        clerk, path = Member(town, 3, "clerk"), f"{APPLICATIONS}/{family[0]}/claim"
        body, key = clerk.device.command("claim", application=family[0], kindergarten=1)
        first: Response = town.post(path, body, key=key)
        send(town, family, "decline")
        self.assertEqual(town.post(path, body, key=key), (200, first[1] | {"state": "waiting", "last_day": None}))
        send(town, family, "claim", kindergartens=[1])
        self.assertEqual(town.post(path, body, key=key), (200, first[1] | {"last_day": None}))
        other = clerk.write(f"{APPLICATIONS}/{sibling[0]}/claim", "claim", application=sibling[0], kindergarten=1,
                            request=key)
        self.assertEqual(refusal(other), CONFLICT)


class OpeningHour(Case):
    def test_a_mirror_that_misses_the_morning_keeps_the_order(self) -> None:
        town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        families = [join(town) for _ in range(3)]
        town.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", 3)
        town.set_clock("2026-11-24T18:00:10+05:00")
        town.wait_for(lambda: b"published" in town.ask("GET", "/api/v1/bulletins?territory=1")[2])
        town.set_clock("2026-11-25T06:59:55+05:00")
        second, relay = self.enterContext(second_gateway.start(town))
        with relay.holding_mirror():
            town.wait_for(lambda: look(town, families[-1])["state"] == "called")
            view = look(town, families[0])
            claims = [claim_as_portal(second, families[0], view), Claim(second, families[1], {}),
                      claim_as_portal(second, families[2], view)]
            for claim in claims:
                self.await_entry(town, claim)
        self.assert_in_order(claims)


if __name__ == "__main__":
    unittest.main()
