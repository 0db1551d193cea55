#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that no write undoes a change that its author did not see, even one that its gateway did not see."""
from __future__ import annotations

import concurrent.futures
import contextlib
import itertools
import json
import secrets
import struct
import time
import typing
import unittest
from collections.abc import Callable

import office
import portal
import raw_http
import second_gateway
from crowded_town import Connection
from office import refusal
from test_seen import Family

import hanging_disk  # It is in the folder of `cluster`.

YEARS = range(2020, 2026)
REFUSALS_PER_MINUTE = 3
HOURS = itertools.count(10)


def shown(family: Family) -> dict[str, typing.Any]:
    view = family.town.get(family.path, Authorization=f"Receipt {family.code.digits}")[1]
    return dict(view | view["family"])


class LostUpdates(unittest.TestCase):
    """The tests share one town with two gateways. Kindergartens 1 and 2 have two open places for each birth year."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00", 1, 4))
        cls.clerk, cls.administrator = office.Member(town, 10, "clerk"), office.Member(town, 11, "administrator")
        town.kezek("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")
        for year, kindergarten in itertools.product(YEARS, (1, 2)):
            cls.administrator.write("/api/v1/vacancies", "vacancy", kindergarten=kindergarten, birth_year=year,
                                    kind="ordinary", places=2)
        cls.node, cls.slow = town.nodes[1], town.directory / "slow"
        with contextlib.suppress(FileNotFoundError):  # Builds with a sanitizer lack the library.
            hanging_disk.prepare(cls.node)
            cls.node.environment |= {"KZ_SLOW_MS": "300", "KZ_SLOW_WHILE": str(cls.slow)}
        town.set_clock("2026-11-24T18:00:10+05:00")
        town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])
        town.set_clock("2026-11-25T07:00:10+05:00")
        cls.second, _ = cls.enterClassContext(second_gateway.start(town))
        cls.years = iter(YEARS)

    def referred(self, *wishes: int) -> Family:
        family = Family(self.town, next(self.years))
        family.send("wish", kindergartens=wishes)
        self.await_referral(family, wishes[0])
        return family

    def await_referral(self, family: Family, kindergarten: int) -> None:
        self.town.wait_for(lambda: shown(family)["kindergarten"] == kindergarten)

    def attend(self, family: Family, kindergarten: int) -> None:
        self.clerk.write(f"{family.path}/attend", "attend", application=family.number, kindergarten=kindergarten,
                         evidence="5b" * 16)

    def clerks_view(self, family: Family, *names: str) -> dict[str, object]:
        view = self.clerk.read(family.path)[1]
        return {name: (view | view["family"])[name] for name in ("state", "category", "birth_year", "kind", *names)}

    def signed(self, path: str, kind: str, more: dict[str, object], /, **fields: object) -> Callable:
        """Returns a function that sends the administrator's command to a gateway."""
        body, key = self.administrator.device.command(kind, **fields)
        return lambda gateway: gateway.post(path, body | more, key=key)

    def overlap(self, first: Callable, second: Callable, gateway: portal.Town) -> list[office.Response]:
        """Sends SECOND through GATEWAY while the entry of FIRST waits for the leader's disk."""
        if not self.node.environment:
            self.skipTest("this build cannot make a disk hang")
        gateway.catch_up()
        with concurrent.futures.ThreadPoolExecutor() as pool, hanging_disk.hanging(self.node, "write"):
            sent = [pool.submit(first, self.town)]
            self.town.wait_for(lambda: self.node.metrics()["kezek_pending_commands"] >= 1)
            sent.append(pool.submit(second, gateway))
            self.town.wait_for(lambda: sent[1].done() or self.node.metrics()["kezek_pending_commands"] >= 2)
        self.town.catch_up()  # The tests read from this gateway, whose mirror may lack the other's write.
        return [one.result() for one in sent]

    def decided_count(self) -> float:
        metrics = self.node.metrics()
        return metrics["kezek_proposals_total"] + metrics["kezek_refused_without_entry_total"]

    def test_a_second_decline_does_not_give_up_the_next_place(self) -> None:
        family = self.referred(1, 2)
        distant, relay = self.enterContext(second_gateway.start(self.town, "distant"))
        seen, late = family.look(), Connection(distant.port)
        self.addCleanup(late.close)
        distant.catch_up()
        with relay.holding_mirror():
            with relay.holding_answers():
                reads = self.node.metrics()["kezek_reads_total"]
                late.send(raw_http.encode(f"{family.path}/decline", {"seen": seen}, raw_http.receipt(family.code)))
                self.town.wait_for(lambda: self.node.metrics()["kezek_reads_total"] > reads)
                self.assertEqual(family.send("decline", seen=seen)[0], 200)
                self.await_referral(family, 2)
                decided = self.decided_count()
            # If the query was not the request's own, or the mirror lags anyway, the request waits for the mirror.
            with contextlib.suppress(TimeoutError):
                portal.cluster.wait_for(lambda: self.decided_count() > decided, timeout=2)
        response = late.read()
        self.assertEqual((response.status, response.body["now"]["family"]["kindergarten"]), (412, 2))
        self.assertEqual(shown(family)["kindergarten"], 2)

    def test_a_withdrawal_does_not_give_up_a_grant_in_flight(self) -> None:
        family = Family(self.town, next(self.years))
        seen = family.look()
        self.slow.touch()
        self.addCleanup(self.slow.unlink)
        wished = family.send("wish", kindergartens=[1])[1]["index"]
        self.town.wait_for(lambda: self.node.metrics()["kezek_last_index"] > wished)
        status, problem = family.send("withdraw", seen=seen)
        self.assertEqual((status, problem.get("now", {}).get("state")), (412, "referred"))

    def test_a_change_that_the_sender_did_not_state_refuses_nothing(self) -> None:
        family = Family(self.town, 2026)
        seen = family.look()
        wish, withdrawal = self.overlap(
            lambda _: family.send("wish", kindergartens=[3]),
            lambda gateway: gateway.post(f"{family.path}/withdraw", {"seen": seen}, family.code), self.second)
        self.assertEqual((wish[0], withdrawal[0], shown(family)["state"]), (200, 200, "withdrawn"))

        family = Family(self.town, 2026)
        code = self.signed(f"{family.path}/secret", "secret", {}, application=family.number,
                           secret_hash=portal.Code().hash)
        self.assertEqual([status for status, _ in self.overlap(lambda _: family.send("rest"), code, self.town)],
                         [200, 200])

    def overlap_stop(self, stated: str) -> tuple[int, list[int]]:
        """Sends a decline with `stop` during a change of the list. Returns its status, and the list afterwards."""
        family = Family(self.town, 2026)
        self.attend(family, 3)
        body = {"stop": True, "seen": {stated: shown(family)[stated]}}
        _, declined = self.overlap(
            lambda _: family.send("wish", kindergartens=[4]),
            lambda gateway: gateway.post(f"{family.path}/decline", body, family.code), self.second)
        return declined[0], shown(family)["wishes"]

    def test_a_decline_with_stop_is_refused_or_repeated_as_a_whole(self) -> None:
        self.assertEqual(self.overlap_stop("wishes"), (412, [4]))
        self.assertEqual(self.overlap_stop("attends"), (409, []))  # There is no transfer, but the list is emptied.

    def edits(self, family: Family, number: int, has_seen: bool) -> dict[str, Callable]:
        """Returns an edit of each kind of object as it is now. Each NUMBER gives other values."""
        def edit(path: str, kind: str, seen: object, /, **fields: object) -> Callable:
            return self.signed(path, kind, {"seen": seen} if has_seen else {}, **fields)

        read = self.administrator.read
        settings = read("/api/v1/territories/1")[1]["settings"]
        return {
            "policy": edit("/api/v1/policies", "policy", settings, territory=1,
                           **settings | {"referral_days": 10 + number}),
            "kindergarten": edit("/api/v1/kindergartens", "kindergarten",
                                 {"name": read("/api/v1/kindergartens/4")[1]["name"], "open": True},
                                 kindergarten=4, territory=1, open=True, name=str(number)),
            "details": edit("/api/v1/details", "details",
                            {"entry": read("/api/v1/kindergartens/4/details")[1]["entry"]},
                            territory=1, kindergarten=4, content=json.dumps({"phone": str(number)})),
            "code": edit(f"{family.path}/secret", "secret", self.clerks_view(family), application=family.number,
                         secret_hash=portal.Code().hash),
        }

    def test_the_second_of_two_overlapping_edits_is_refused(self) -> None:
        family, numbers = Family(self.town, 2026), itertools.count()
        for has_seen, gateway in itertools.product((True, False), (self.town, self.second)):
            firsts, seconds = (self.edits(family, next(numbers), has_seen) for _ in range(2))
            for kind, first in firsts.items():
                with self.subTest(kind=kind, has_seen=has_seen, is_same_gateway=gateway is self.town):
                    responses = self.overlap(first, seconds[kind], gateway)
                    self.assertEqual([(status, body.get("type")) for status, body in responses],
                                     [(200, None), (412, "changed")])
                    self.assertEqual(first(gateway)[0], 200)

    def test_a_new_kindergarten_does_not_replace_one_that_is_being_created(self) -> None:
        creation = self.signed("/api/v1/kindergartens", "kindergarten", {}, kindergarten=5, territory=1, open=True,
                               name="Second", request=(b"kezek/kgrtn/" + struct.pack("<I", 5)).hex())
        first = ("kindergarten", "set", 5, "--territory", 1, "--name", "First", "--open", "true",
                 "--request", secrets.token_hex(16))
        _, second = self.overlap(lambda town: town.kezek(*first), creation, self.second)
        self.assertEqual(refusal(second), (422, "conflict"))

    def test_edits_in_a_sequential_batch_follow_each_other(self) -> None:
        commands = [self.administrator.device.command("details", territory=1, kindergarten=3,
                                                      content=json.dumps({"phone": phone})) for phone in "123"]
        requests = [{"path": "/api/v1/details", "request": key, "body": body} for body, key in commands]
        responses = self.administrator.read("/api/v1/batch", {"requests": requests, "sequential": True})[1]["responses"]
        self.assertEqual([response["status"] for response in responses], [200] * 3)

    def test_a_clerk_learns_that_another_has_replaced_the_code(self) -> None:
        def replace(seen: dict[str, object]) -> office.Response:
            return self.clerk.write(f"{family.path}/secret", "secret", {"seen": seen}, application=family.number,
                                    secret_hash=portal.Code().hash)

        family = Family(self.town, 2026)
        self.assertNotIn("code_tag", shown(family))
        seen = self.clerks_view(family, "code_tag")
        self.assertEqual(replace(seen)[0], 200)
        status, problem = replace(seen)
        self.assertEqual(status, 412)
        self.assertEqual(replace(seen | {"code_tag": problem["now"]["family"]["code_tag"]})[0], 200)

    def test_a_revocation_replaces_the_list_before_the_next_referral(self) -> None:
        def revoke(family: Family, wish: object) -> Callable:
            return self.signed(f"{family.path}/revoke", "revoke", {"wish": wish}, application=family.number)

        def list_of(family: Family) -> object:
            return self.administrator.device.command("wish", application=family.number, first=2)[0]

        family, waiting = self.referred(1, 2), Family(self.town, 2026)
        self.assertEqual(refusal(revoke(family, list_of(waiting))(self.town)), (400, "invalid"))
        self.assertEqual((revoke(waiting, list_of(waiting))(self.town)[0], shown(waiting)["wishes"]), (409, []))
        send = revoke(family, list_of(family))
        self.assertEqual(send(self.town)[0], 200)
        self.await_referral(family, 2)
        self.assertEqual(send(self.town)[0], 200)
        self.assertEqual((shown(family)["kindergarten"], shown(family)["wishes"]), (2, [2]))

    def families_pass_a_limited_clerk(self, year: int) -> bool:
        """Returns whether three families were served in the minute in which a clerk's command had to wait. libkezek
        retries that command only if the minute ends within its timeout."""
        leaving, claiming, mover, partner = (Family(self.town, one) for one in (2026, year, 2019, 2019))
        for family, attends, wanted in (mover, 3, 4), (partner, 4, 3):
            self.attend(family, attends)
            family.send("wish", kindergartens=[wanted])
        self.town.wait_for(lambda: shown(mover)["transfer"])
        end = time.monotonic() + 8
        self.town.set_clock(f"2026-11-25T{next(HOURS)}:00:52+05:00",
                            options=["--refusals-per-minute", str(REFUSALS_PER_MINUTE)])
        for _ in range(REFUSALS_PER_MINUTE):
            self.clerk.write(f"{leaving.path}/ready", "ready", application=leaving.number)
        body, key = self.clerk.device.command("rest", application=leaving.number)
        with contextlib.closing(Connection(self.town.port)) as limited:
            limited.send(raw_http.encode(f"{leaving.path}/rest", body | {"seen": self.clerks_view(leaving)},
                                         {"Idempotency-Key": key}))
            self.town.wait_for(lambda: self.node.metrics()["kezek_over_quota_total"] or time.monotonic() > end)
            statuses = [leaving.send("withdraw", seen=leaving.look())[0],
                        claiming.send("claim", kindergartens=[1, 2], seen=claiming.look())[0],
                        mover.send("decline", stop=True, seen=mover.look())[0]]
        return statuses == [200] * 3 and time.monotonic() < end

    def test_families_do_not_wait_for_a_clerk_who_is_over_the_limit_of_refusals(self) -> None:
        year = next(self.years)
        self.assertTrue(any(self.families_pass_a_limited_clerk(year) for _ in range(4)))


if __name__ == "__main__":
    unittest.main()
