#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests POST /api/v1/batch: each request is checked as if it came alone, and is written once and in order."""
from __future__ import annotations

import concurrent.futures
import json
import secrets
import typing
import unittest

import contract
import device
import office
import portal

BATCH = "/api/v1/batch"
QUEUE = {"birth_year": 2022, "kind": "ordinary", "category": "general"}
Item = dict[str, typing.Any]


def statuses(responses: list[Item]) -> list[int]:
    return [response["status"] for response in responses]


def with_members(item: Item, **members: object) -> Item:
    return item | {"body": item["body"] | members}


class Batch(unittest.TestCase):
    town: portal.Town
    administrator: office.Member

    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(portal.Town("2026-11-23T10:00:00+05:00", 3, 1))
        cls.administrator = office.Member(cls.town, 11, "administrator")

    def sign(self, path: str, kind: str, signer: device.Device | None = None, /, **fields: object) -> Item:
        body, key = (signer or self.administrator.device).command(kind, **fields)
        return {"path": f"/api/v1/{path}", "request": key, "body": body}

    def application(self, signer: device.Device | None = None, **fields: object) -> Item:
        defaults = QUEUE | {"territory": 1, "child": secrets.token_hex(16), "secret_hash": portal.Code().hash,
                            "applied_at": 1677956400017}
        return self.sign("applications", "application", signer, **defaults | fields)

    def send(self, items: list[Item], **more: object) -> list[Item]:
        status, body = self.administrator.read(BATCH, {"requests": items, **more})
        self.assertEqual(status, 200, body)
        for item, response in zip(items, body["responses"], strict=True):
            kind = "application/json" if response["status"] < 400 else "application/problem+json"
            contract.check("POST", item["path"], response["status"], kind, json.dumps(response["body"]).encode())
        return list(body["responses"])

    def is_written(self, item: Item) -> bool:
        return bool(self.town.get(f"/api/v1/requests/{item['request']}")[0] == 200)

    def test_equal_dates_keep_their_order_across_a_refusal_and_a_retry(self) -> None:
        items = [self.application(birth_year=2021, child=f"{child:032x}") for child in (1, 2, 1, 3, 4)]
        first = self.send(items[:4])
        responses = self.send(items)
        self.assertEqual(responses[:4], first)
        self.assertEqual([response["body"].get("position") for response in responses], [1, 2, None, 3, 4])

    def test_the_batch_and_each_request_name_their_own_unknown_members(self) -> None:
        items = [with_members(self.application(), territory=1) | {"note": 1}, self.application() | {"note": 2}]
        _, body = self.administrator.read(BATCH, {"requests": items, "ordered": True})
        self.assertEqual(body["unknown_members"], ["requests.note", "ordered"])
        self.assertEqual([(each["status"], each["body"].get("unknown_members")) for each in body["responses"]],
                         [(201, ["territory"]), (201, None)])

    def test_each_request_passes_the_checks_of_its_own_route(self) -> None:
        self.town.kezek("territory", "set", 2, "--name", "Текелі", "--utc-offset-minutes", 300)
        good = self.application()
        cases = [(401, with_members(self.application(), signature=good["body"]["signature"])),
                 (403, self.application(device.Device(11))),
                 (403, self.application(territory=2)),
                 (413, with_members(good, padding="x" * 8192)),
                 (400, good | {"request": secrets.token_hex(16)}),
                 (400, good | {"request": "a" * 9000, "path": "/" * 9000}),
                 *((400, good | {"path": f"/api/v1/{path}"}) for path in ("batch", "pseudonyms", "events", "actors")),
                 (201, good)]
        self.assertEqual(statuses(self.send([item for _, item in cases])), [status for status, _ in cases])

    def test_a_malformed_batch_writes_nothing(self) -> None:
        good = self.application()
        form = QUEUE | {"territory": 1, "iin": portal.iin(1), "secret_hash": portal.Code().hash}
        lists = [None, [], [good] * 101, [good, 7], [good, good | {"path": 7}], [good, good | {"body": form}]]
        for body in [{"requests": items} for items in lists] + [{"requests": [good], "sequential": 1}]:
            self.assertEqual(office.refusal(self.administrator.read(BATCH, body)), (400, "invalid"))
        self.assertFalse(self.is_written(good))
        self.assertEqual(statuses(self.send([good] * 100)), [201] * 100)

    def test_a_child_with_a_place_rests(self) -> None:
        code = portal.Code()
        [response] = self.send([with_members(self.application(secret_hash=code.hash), rest_with_code=code.digits)])
        path = f"/api/v1/applications/{response['body']['application']}"
        self.assertEqual(self.administrator.read(path)[1]["state"], "resting")

    def test_a_sequential_batch_continues_after_a_refusal_and_stops_at_a_revoked_key(self) -> None:
        other = office.Member(self.town, 12, "clerk")
        number = self.send([self.application(other.device)])[0]["body"]["application"]
        rests = [with_members(self.sign(f"applications/{number}/rest", "rest", application=number),
                              seen=QUEUE | {"state": "waiting"}) for _ in range(2)]
        revocation = self.sign("actors", "actor", number=12, role="none", territory=1)
        items = [*rests, revocation, self.application(other.device), self.application()]
        responses = self.send(items, sequential=True)
        self.assertEqual(statuses(responses), [200, 412, 200, 403, 503])
        self.assertEqual([response["retry_after"] for response in responses], [0, 0, 0, 0, 1])
        self.assertFalse(self.is_written(items[-1]))

    def test_two_copies_of_a_batch_keep_its_order_when_the_leader_dies(self) -> None:
        items = [self.application(birth_year=2020) for _ in range(40)]

        def write() -> list[int]:
            self.town.wait_for(lambda: set(statuses(self.send(items, sequential=True))) == {201})
            return [response["body"]["position"] for response in self.send(items)]

        leader = self.town.nodes.leader()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            copies = [pool.submit(write) for _ in range(2)]
            self.town.wait_for(lambda: self.is_written(items[0]))
            leader.kill()
            self.assertEqual([copy.result() for copy in copies], [list(range(1, 41))] * 2)


if __name__ == "__main__":
    unittest.main()
