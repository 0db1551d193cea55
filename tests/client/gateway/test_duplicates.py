#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that no response to a visitor depends on the kind of a child's application."""
import itertools
import pathlib
import re
import secrets
import tempfile
import unittest
from collections.abc import Callable
from typing import Any

import crowded_town
import portal
import second_gateway
from rights import scene, wire

APPLICATIONS = "/api/v1/applications"
KINDS = "ordinary", "correctional"
ENDED = "withdrawn", "left"
REGISTER = '#!/bin/sh\ncat >> "$0.asked"\n'
# The values that follow from the public order of entries, or from the random key of a request.
VARYING = r'"(application|position|index)":\d+|"(request|applied_at)":"[^"]*"|(Date|Kezek-Index|Content-Length): .*'

Probe = Callable[[scene.Scene, wire.Request], wire.Request]


def form(iin: str, kind: str, code: portal.Code | None = None, year: int = 2022) -> dict[str, Any]:
    return {"territory": 1, "birth_year": year, "kind": kind, "iin": iin, "secret_hash": (code or portal.Code()).hash}


def signed_by(caller: str) -> Probe:
    def sign(town: scene.Scene, request: wire.Request) -> wire.Request:
        fields = dict(request.body or {})
        child = town.require(wire.Request("/api/v1/pseudonyms", {"iin": [fields.pop("iin")]}, staff=town.chief))
        fields |= {"child": child["child"][0], "category": "general", "evidence": "0" * 32}
        return request.but(body={}, record=("application", fields), signer=town.keys[caller])

    return sign


def with_members(**members: object) -> Probe:
    return lambda _, request: request.but(body=(request.body or {}) | members)


# Each of these requests is valid, so only the child's applications decide its response.
VISITORS: dict[str, Probe] = {
    "no credentials": lambda _, request: request,
    "another birth year": with_members(birth_year=2026),
    "wishes": with_members(wishes=[1]),
    "a wrong code": lambda _, request: request.but(code=portal.Code()),
    "another child's code": lambda town, request: request.but(code=town.other_code),
    "a partner of another territory": lambda town, request: request.but(partner=town.keys["foreign_portal"]),
    "a clerk of another territory": lambda town, request: request.but(staff=town.keys["foreign_clerk"]),
    "a head": lambda town, request: request.but(staff=town.keys["head"]),
}
# None of these can create an application, whatever the child has.
REFUSED: dict[str, Probe] = {
    "a future year": with_members(birth_year=2030),
    "a closed year": with_members(birth_year=2001),
    "a rest": with_members(rest_with_code=portal.Code().digits),
    "a used key": lambda town, request: request.but(id=town.used_id),
    "the record of another territory's clerk": signed_by("foreign_clerk"),
    "the record of a head": signed_by("head"),
    "a batch": lambda town, request: wire.Request(
        "/api/v1/batch", {"requests": [{"path": APPLICATIONS, "body": request.body}]},
        staff=town.keys["foreign_administrator"]),
}


class TwoTowns(unittest.TestCase):
    """The towns have the same history, except that all children of the second one have special needs."""

    towns: dict[str, scene.Scene]
    register: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.register = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "register"
        cls.register.write_text(REGISTER)
        cls.register.chmod(0o700)
        cls.towns = {kind: cls.enterClassContext(scene.start(45, "--population-program", cls.register, kind=kind))
                     for kind in KINDS}

    def observe(self, town: scene.Scene, request: wire.Request) -> dict[str, Any]:
        """Returns all that the sender can learn from REQUEST."""
        asked = self.register.with_suffix(".asked")
        asked.write_text("")
        responses = [town.send(request)]
        town.town.catch_up()  # The response to a refused entry does not wait for the mirror.
        responses += [town.send(wire.Request(f"/api/v1/requests/{request.id}")), town.send(request)]
        return {"statuses": [response.status for response in responses], "checks": asked.read_text().count("\n"),
                "texts": [re.sub(VARYING, "", response.head + response.text) for response in responses]}

    def compare(self, see: Callable[[scene.Scene], Any]) -> Any:
        """Requires that SEE returns the same in both towns, and returns that."""
        ordinary, special = (see(town) for town in self.towns.values())
        self.assertEqual(ordinary, special)
        return ordinary

    def check_visitor(self, seen: dict[str, Any], is_known: bool) -> None:
        """A refusal leaves no entry, so no public view or event stream can show it."""
        self.assertEqual((seen["statuses"], seen["checks"]), ([409, 404, 409], 0) if is_known else ([201, 200, 201], 1))

    def test_every_request_gets_the_same_responses_in_every_state(self) -> None:
        for state, kind, (name, probe) in itertools.product(scene.STATES, KINDS, (VISITORS | REFUSED).items()):
            def see(town: scene.Scene) -> dict[str, Any]:
                body = form(town.iin_of(town.take(state)), kind, year=scene.queue_of(state)["birth_year"])
                return self.observe(town, probe(town, wire.Request(APPLICATIONS, body)))

            with self.subTest(state=state, kind=kind, sender=name):
                seen = self.compare(see)
                if name in VISITORS:
                    self.check_visitor(seen, state not in ENDED)
                else:
                    self.assertGreaterEqual(seen["statuses"][0], 200 if name == "a batch" else 400)

    def test_the_code_of_an_ended_or_a_replaced_application_proves_nothing(self) -> None:
        for state, kind, earlier_kind in itertools.product(scene.STATES, KINDS, KINDS):
            def see(town: scene.Scene) -> list[dict[str, Any]]:
                application, iin, code = town.take(state), town.new_iin(), portal.Code()
                earlier = town.send(wire.Request(APPLICATIONS, form(iin, earlier_kind, code))).json()["application"]
                town.require(wire.Request(f"{APPLICATIONS}/{earlier}/withdraw", {}, code=code))
                town.iin_of(application, iin)
                return [self.observe(town, wire.Request(APPLICATIONS, form(iin, kind), code=held))
                        for held in (code, application.replaced_code)]

            with self.subTest(state=state, kind=kind, earlier_kind=earlier_kind):
                with_ended, with_replaced = self.compare(see)
                self.check_visitor(with_ended, state not in ENDED)
                self.check_visitor(with_replaced, True)

    def test_a_family_joins_the_other_queue_with_its_code_and_no_queue_twice(self) -> None:
        for state, (own, other) in itertools.product(scene.STATES, (KINDS, KINDS[::-1])):
            if state in ENDED:
                continue
            town = self.towns[own]
            application, second = town.take(state), portal.Code()
            iin = town.iin_of(application)
            with self.subTest(state=state, own=own):
                request = wire.Request(APPLICATIONS, form(iin, other, second), code=application.code)
                self.check_visitor(self.observe(town, request), False)
                for kind, code in (own, application.code), (own, second), (other, application.code), (other, None):
                    request = wire.Request(APPLICATIONS, form(iin, kind), code=code)
                    self.assertEqual(str(town.send(request)), "409 duplicate")
                    self.assertEqual(town.send(wire.Request(f"/api/v1/requests/{request.id}")).status, 404)

    def test_a_partner_of_the_territory_enters_a_child_in_the_other_queue(self) -> None:
        town = self.towns["ordinary"]
        iin = town.iin_of(town.take("waiting"))
        self.assertEqual([town.send(wire.Request(APPLICATIONS, form(iin, kind), partner=town.keys["portal"])).status
                          for kind in KINDS], [409, 201])

    def test_a_visitors_retry_of_a_refused_entry_has_no_reason(self) -> None:
        town = self.towns["correctional"]
        request = wire.Request(APPLICATIONS, form(town.iin_of(town.take("attending")), "correctional"))
        self.assertEqual(town.send(signed_by("clerk")(town, request)).json()["reason"], "has_place")
        town.town.catch_up()
        retry = town.send(request)
        self.assertEqual((str(retry), retry.json().get("reason")), ("409 duplicate", None))

    def test_the_limit_of_a_child_counts_both_kinds_alike(self) -> None:
        def see(town: scene.Scene) -> list[int]:
            iin = town.iin_of(town.take("waiting"))
            return [town.send(wire.Request(APPLICATIONS, form(iin, "ordinary"))).status for _ in range(6)]

        self.assertEqual(self.compare(see), [409] * 5 + [429])

    def test_a_search_from_another_territory_finds_nothing(self) -> None:
        town = self.towns["correctional"]
        for state, caller in itertools.product(scene.STATES, ("foreign_clerk", "foreign_administrator")):
            search = wire.Request(f"{APPLICATIONS}/search", {"iin": town.iin_of(town.take(state))})
            self.assertEqual(town.require(search.but(staff=town.keys[caller]))["applications"], [])
            self.assertEqual(len(town.require(search.but(staff=town.keys["clerk"]))["applications"]), 1)


class Races(unittest.TestCase):
    def setUp(self) -> None:
        self.town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        self.town.options += ["--pseudonyms", str(self.town.directory / "keys.socket")]

    def test_a_lagging_gateway_refuses_both_kinds_and_repeats_a_success(self) -> None:
        first = form(portal.iin(1), "correctional")
        bodies = [first, *(form(portal.iin(1), kind) for kind in KINDS)]
        used, *keys = (secrets.token_hex(16) for _ in range(len(bodies) + 1))
        self.town.post(APPLICATIONS, form(portal.iin(2), "ordinary"), key=used)
        with second_gateway.start(self.town) as (second, relay):
            with relay.holding_mirror():
                created = self.town.post(APPLICATIONS, first, key=keys[0])
                links = [crowded_town.Connection(second.port).send(wire.Request(APPLICATIONS, body, id=key).encode())
                         for body, key in zip(bodies, keys)]
                # The pseudonym server answers in order, so all three have their pseudonyms after this request.
                self.assertEqual(second.post(APPLICATIONS, first, key=used)[0], 422)
            retry, *probes = (link.read() for link in links)
            self.assertEqual([created, (retry.status, retry.body)], [(201, created[1])] * 2)
            self.assertEqual([probe.status for probe in probes], [409, 409])
        self.assertEqual([self.town.get(f"/api/v1/requests/{key}")[0] for key in keys], [200, 404, 404])

    def test_a_lagging_gateway_writes_nothing_into_a_territory_that_has_just_closed(self) -> None:
        body, used, key = form(portal.iin(1), "ordinary"), secrets.token_hex(16), secrets.token_hex(16)
        self.town.post(APPLICATIONS, form(portal.iin(2), "ordinary"), key=used)
        (self.town.directory / "closed.json").write_text('{"closed": {}}')
        with second_gateway.start(self.town) as (second, relay):
            with relay.holding_mirror():
                self.town.write("details", "set", 1, self.town.directory / "closed.json")
                link = crowded_town.Connection(second.port).send(wire.Request(APPLICATIONS, body, id=key).encode())
                self.assertEqual(second.post(APPLICATIONS, body, key=used)[0], 422)
                self.assertEqual(link.read().status, 503)
                self.assertEqual(second.post(APPLICATIONS, body, key=key)[1]["type"], "busy")
            second.catch_up()
            self.assertEqual(second.post(APPLICATIONS, body, key=key)[1]["type"], "territory_closed")

    def test_of_simultaneous_applications_only_one_reaches_the_ledger(self) -> None:
        second, _ = self.enterContext(second_gateway.start(self.town))
        for child, (other, *kinds) in enumerate(list(itertools.product((self.town, second), KINDS, KINDS)) * 3):
            requests = [wire.Request(APPLICATIONS, form(portal.iin(child), kind)) for kind in kinds]
            links = [self.enterContext(town.connect()) for town in (self.town, other)]
            for link, data in zip(links, [request.encode() for request in requests]):
                link.sendall(data)
            self.assertEqual(sorted(link.recv(12) for link in links), [b"HTTP/1.1 201", b"HTTP/1.1 409"])
            self.town.catch_up()
            self.assertEqual(sorted(self.town.get(f"/api/v1/requests/{each.id}")[0] for each in requests), [200, 404])

    def test_a_key_that_is_about_to_expire_does_not_skip_the_check(self) -> None:
        key = secrets.token_hex(16)
        self.assertEqual(self.town.post(APPLICATIONS, form(portal.iin(1), "ordinary"), key=key)[0], 201)
        self.town.set_clock("2027-12-29T09:30:00+05:00")  # Half an hour short of the 400 days of R29.
        self.assertEqual(self.town.post(APPLICATIONS, form(portal.iin(2), "correctional"))[0], 201)
        self.assertEqual(self.town.post(APPLICATIONS, form(portal.iin(2), "ordinary"), key=key)[0], 409)


if __name__ == "__main__":
    unittest.main()
