#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that each write outside the ledger takes effect once when it is repeated with its Idempotency-Key."""
from __future__ import annotations

import base64
import concurrent.futures
import contextlib
import hashlib
import itertools
import json
import pathlib
import re
import secrets
import sqlite3
import typing
import unittest

import portal
import second_gateway
from device import Device
from office import Member, Response
from test_contacts import BROWSER_KEY, SHOWN, Family, TownCase

OPENAPI = json.loads((pathlib.Path(__file__).resolve().parents[3] / "client/services/gateway/openapi.json").read_text())
# These use POST only to keep their arguments out of the URL, or have an id for each of their rows.
UNKEYED = {"findByCode", "searchChild", "compareChild", "getPseudonyms", "findKnownChildren", "trySettings",
           "searchKindergarten", "submitBatch", "getOutlook"}
INVITATIONS = "/api/v1/territories/1/invitations"
OTHER = SHOWN | {"phone": "+77017654321"}
NUMBERS = itertools.count(1)
Json = dict[str, typing.Any]


class Write:
    """A request that keeps its key, and is signed again for each attempt."""

    def __init__(self, town: portal.Town, path: str, body: Json, sender: Family | Device | None = None,
                 key: str = "") -> None:
        self.town, self.path, self.body, self.sender = town, path, body, sender
        self.key = key or secrets.token_hex(16)

    def send(self, town: portal.Town | None = None) -> Response:
        headers = {"Idempotency-Key": self.key}
        if isinstance(self.sender, Device):
            headers |= self.sender.authorize("POST", self.path, body=self.body)
        elif self.sender:
            headers["Authorization"] = f"Receipt {self.sender.code.digits}"
        status, _, text = (town or self.town).ask("POST", self.path, self.body, headers)
        return status, json.loads(text)

    def succeed(self, town: portal.Town | None = None) -> Json:
        status, body = self.send(town)
        assert status < 300, (status, body)
        return dict(body)

    def twice(self) -> Json:
        first, second = self.succeed(), self.succeed()
        assert first == second, (first, second)
        return first


class Notifier(TownCase):
    def write(self, family: Family, resource: str, body: Json, staff: Device | None = None, key: str = "") -> Write:
        return Write(self.town, family.path + resource, body, staff or family, key)

    def text_address(self) -> Json:
        return {"way": "program", "address": f"+7705{next(NUMBERS):07}", "language": "en"}

    def push_address(self) -> Json:
        return {"way": "push", "address": f"https://{self.messenger.push.host}/{next(NUMBERS)}", "language": "en",
                "keys": {"p256dh": BROWSER_KEY, "auth": "c3Nzc3Nzc3Nzc3Nzc3Nzcw"}}

    def await_text(self, family: Family) -> None:
        self.town.wait_for(lambda: self.page(family)["addresses"][0]["outcome"] == "told")

    def test_add_address(self) -> None:
        family, address = self.join(), self.text_address()
        add = self.write(family, "", address)
        add.succeed()
        self.await_text(family)
        for _ in range(61):  # This is more than the gateway's hourly limit of changes.
            self.assertEqual(add.succeed()["addresses"][0]["outcome"], "told")
        self.assertEqual(add.succeed(), self.page(family))
        self.assertEqual(len(self.texts(address["address"])), 1)
        for _ in range(2):
            last = self.write(family, "", address)
            last.succeed()
            self.await_text(family)
        self.assertEqual(len(self.texts(address["address"])), 3)
        self.assertEqual([last.send()[0], self.write(family, "", address).send()[0]], [200, 429])
        self.post(family, "/erase", {})
        self.assertEqual(add.succeed()["addresses"], [])

    def test_a_browser_gets_its_token_again(self) -> None:
        family = self.join()
        add = self.write(family, "", self.push_address())
        self.post(family, "/erase", {"token": add.twice()["token"]})
        self.assertEqual(add.succeed(), self.page(family))

    def test_erase_address(self) -> None:
        family = self.join()
        erase = self.write(family, "/erase", {})
        erase.twice()
        self.post(family, "", self.push_address())
        self.assertEqual(len(erase.succeed()["addresses"]), 1)

    def test_confirm_address(self) -> None:
        family = self.join()
        confirm = Write(self.town, f"{family.path}/confirm", {"token": self.subscribe(family)[1]})
        confirm.twice()
        self.post(family, "/erase", {})
        self.assertEqual([confirm.succeed(), self.page(family)["addresses"]], [{"confirmed": True}, []])

    def test_renew_address(self) -> None:
        family = self.join()
        token = {"token": self.post(family, "", self.push_address())["token"]}
        earlier, later = (Write(self.town, f"{family.path}/renew", self.push_address() | token) for _ in range(2))
        for write in earlier, earlier, later, earlier:
            self.assertTrue(write.succeed()["renewed"])
        self.assertEqual(self.page(family)["addresses"][0]["digest"],
                         hashlib.sha256(later.body["address"].encode()).hexdigest()[:16])

    def test_unsubscribe(self) -> None:
        family, address = self.join(), self.push_address()
        stop = Write(self.town, f"{family.path}/unsubscribe?token={self.post(family, '', address)['token']}", {})
        stop.twice()
        self.post(family, "", address)
        self.assertEqual([stop.succeed(), len(self.page(family)["addresses"])], [{"unsubscribed": True}, 1])

    def test_set_contact(self) -> None:
        for staff, seen in itertools.product((None, self.clerk), ({}, {"seen": {"contact_revision": 0}})):
            family = self.join()
            save = self.write(family, "/contact", SHOWN | seen, staff)
            save.twice()
            self.post(family, "/contact/erase", {})
            save.succeed()
            self.assertIsNone(self.page(family)["contact"])

    def test_erase_contact(self) -> None:
        for staff in None, self.clerk:
            family = self.join()
            self.post(family, "/contact", SHOWN)
            erase = self.write(family, "/contact/erase", {}, staff)
            erase.twice()
            self.post(family, "/contact", OTHER)
            erase.succeed()
            self.assertEqual(self.look(self.clerk, family), (200, OTHER))

    def test_look_at_contact(self) -> None:
        family = self.join()
        self.post(family, "/contact", SHOWN)
        look = self.write(family, "/look", {}, self.clerk)
        self.assertEqual([look.twice(), len(self.page(family)["looks"])], [SHOWN, 1])
        self.write(family, "/look", {}, self.administrator, look.key).twice()
        self.assertEqual(len(self.page(family)["looks"]), 2)
        self.post(family, "/contact", OTHER)
        self.assertEqual([look.succeed(), len(self.page(family)["looks"])], [OTHER, 3])

    def test_import_contacts(self) -> None:
        family = self.join()

        def importing(contact: Json) -> Write:
            body = {"contacts": [contact | {"application": family.number}]}
            return Write(self.town, "/api/v1/territories/1/contacts", body, self.administrator)

        first = importing(SHOWN)
        self.assertEqual(first.twice()["stored"], [family.number])
        self.assertEqual(importing(OTHER).succeed()["corrected"], [family.number])
        self.assertEqual(first.succeed()["differing"], [family.number])
        self.assertEqual(self.write(family, "/look", {}, self.clerk).succeed(), OTHER)

    def test_remind_family(self) -> None:
        family = self.join()
        self.subscribe(family)
        self.refer(family)
        remind = self.write(family, "/remind", {}, self.head)
        self.assertEqual(remind.succeed()["reminded_at"], remind.succeed()["reminded_at"])
        self.assertEqual(self.write(family, "/remind", {}, self.head).send()[0], 429)

    def test_explain_decision(self) -> None:
        family = self.join()
        path = f"/api/v1/applications/{family.number}"
        body, request = self.clerk.command("withdraw", application=family.number)
        draft, final = (Write(self.town, f"{path}/decisions", {"request": request, "reason": reason}, self.clerk)
                        for reason in ("A draft", "They moved"))
        for write in draft, final, draft:
            write.succeed()
        self.assertEqual(self.town.post(f"{path}/withdraw", body, key=request)[0], 200)
        self.assertEqual([row["reason"] for row in draft.succeed()["decisions"]], ["They moved"])

    def test_a_key_belongs_to_one_body_and_application(self) -> None:
        family, other, key = self.join(), self.join(), secrets.token_hex(16)
        for who, contact in (family, SHOWN), (other, SHOWN), (family, OTHER):
            self.write(who, "/contact", contact, key=key).succeed()
            self.assertEqual(self.look(self.clerk, who), (200, contact))
        self.assertEqual(self.write(family, "/contact", SHOWN, key="1").send()[0], 400)

    def test_a_repeat_is_recognized_by_another_gateway_after_an_upgrade_and_a_crash(self) -> None:
        self.town.stop("messages")
        with contextlib.closing(sqlite3.connect(self.town.directory / "addresses/addresses")) as store:
            store.execute("DROP TABLE IF EXISTS done_requests")
        self.messenger.start()
        family = self.join()
        add = self.write(family, "", self.text_address())
        add.succeed()
        self.post(family, "/erase", {})
        process = self.town.processes.pop("messages")
        process.kill()
        process.wait()
        self.messenger.start()
        with second_gateway.start(self.town) as (second, _):
            self.assertEqual(add.succeed(second)["addresses"], [])


class Gateway(unittest.TestCase):
    town: portal.Town
    administrator: Member

    @classmethod
    def setUpClass(cls) -> None:
        town = portal.Town("2026-11-24T10:00:00+05:00", 1, 5, "--demo", "--demo-clock-file", "clock")
        town.options[-1] = str(town.directory / "clock")
        cls.town = cls.enterClassContext(town)
        cls.administrator = Member(town, 10, "administrator", territory=0)

    def invitation(self, kindergarten: int) -> Json:
        rows = self.administrator.read(INVITATIONS)[1]["kindergartens"]
        return next(row["invitation"] or {} for row in rows if row["kindergarten"] == kindergarten)

    def change(self, action: str, kindergarten: int, **more: str) -> Write:
        item = {"kindergarten": kindergarten, "version": self.invitation(kindergarten).get("version")} | more
        return Write(self.town, INVITATIONS + action, {"kindergartens": [item]}, self.administrator.device)

    def invite(self, kindergarten: int) -> tuple[Write, Json]:
        secret = secrets.token_bytes(16)
        create = self.change("", kindergarten, secret_hash=hashlib.sha256(secret).hexdigest())
        self.assertEqual(len(create.twice()["kindergartens"]), 1)
        return create, {"secret": secret.hex()}

    def use(self, link: Json) -> Json:
        return Write(self.town, "/api/v1/invitations/use", link, Device(0)).twice()

    def test_create_invitations(self) -> None:
        create, _ = self.invite(1)
        self.change("/cancel", 1).succeed()
        self.assertEqual([create.succeed(), self.invitation(1)], [{"kindergartens": []}, {}])

    def test_cancel_invitations(self) -> None:
        self.invite(2)
        cancel = self.change("/cancel", 2)
        self.assertEqual(cancel.twice(), {"kindergartens": [{"kindergarten": 2}]})
        self.invite(2)
        cancel.succeed()
        self.assertEqual(self.invitation(2)["state"], "valid")

    def test_open_invitation(self) -> None:
        _, link = self.invite(3)
        opening = Write(self.town, "/api/v1/invitations/open", link)
        opening.twice()
        self.use(link)
        before = self.invitation(3)
        opening.succeed()
        self.assertEqual(self.invitation(3), before)

    def test_use_invitation(self) -> None:
        self.assertEqual(self.use(self.invite(4)[1])["state"], "waiting")

    def test_reserve_invited_actors(self) -> None:
        self.use(self.invite(5)[1])
        self.assertEqual(len(self.change("/reserve", 5).twice()["kindergartens"]), 1)

    def test_try_staff(self) -> None:
        key = secrets.token_bytes(32)
        enter = Write(self.town, "/api/v1/demo/staff",
                      {"key": base64.b64encode(key).decode(), "role": "clerk", "territory": 1})
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            numbers = {response[1]["number"] for response in pool.map(lambda _: enter.send(), range(4))
                       if response[0] != 503}
        self.assertEqual(numbers, {enter.twice()["number"]})
        self.town.kezek("actor", "set", numbers.pop(), "--role", "none", "--territory", 1, "--key-hash",
                        hashlib.sha256(key).hexdigest())
        self.town.catch_up()
        self.assertEqual(enter.send()[0], 422)

    def test_move_clock(self) -> None:
        first, second = (Write(self.town, "/api/v1/demo/clock", {"to": "morning", "territory": 1}) for _ in range(2))
        evening = first.succeed()
        self.town.set_clock("2026-11-24T18:00:00+05:00")
        self.assertEqual([second.succeed(), first.succeed()], [{"wanted": "2026-11-25T06:59:50+05:00"}, evening])
        self.assertEqual((self.town.directory / "clock").read_text(), "2026-11-25T06:59:50+05:00\n")

    def test_the_result_of_a_write_without_an_application_can_be_asked_for(self) -> None:
        places = {"kindergarten": 1, "birth_year": 2022, "kind": "ordinary"}
        policy = self.town.get("/api/v1/territories")[1]["territories"][0]["settings"] | {"territory": 1}
        writes: list[tuple[str, str, Json, str]] = [
            ("vacancies", "vacancy", places | {"places": 2}, "ok"),
            ("retractions", "retract", places | {"places": 1}, "ok"),
            ("policies", "policy", policy | {"register_closed": True}, "ok"),
            ("policies", "policy", policy | {"register_closed": False}, "invalid"),
            ("actors", "actor", {"number": 900, "role": "clerk", "territory": 1, "key_hash": "1" * 64}, "ok")]
        for path, kind, fields, result in writes:
            body, key = self.administrator.device.command(kind, **fields)
            self.assertEqual(self.town.get(f"/api/v1/requests/{key}")[0], 404)
            self.town.post(f"/api/v1/{path}", body, key=key)
            self.town.catch_up()
            answer = self.town.get(f"/api/v1/requests/{key}")[1]
            self.assertEqual([answer.get(name) for name in ("type", "result", "application")], [kind, result, None])

    def test_every_write_outside_the_ledger_has_a_test(self) -> None:
        operations = [path["post"] for path in OPENAPI["paths"].values() if "post" in path]
        names = {operation["operationId"] for operation in operations
                 if {"$ref": "#/components/parameters/key"} not in operation.get("parameters", [])} - UNKEYED
        tests = {"test_" + re.sub("([A-Z])", r"_\1", name).lower() for name in names}
        self.assertEqual(tests - set(dir(Notifier) + dir(Gateway)), set())


if __name__ == "__main__":
    unittest.main()
