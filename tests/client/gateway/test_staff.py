#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What kindergartens, clerks and administrators ask and write, signed by their devices."""
import base64
import datetime
import json
import os
import re
import secrets
import unittest

import device
import portal

MISSES_MAX = 50
QUEUE = {"birth_year": 2022, "kind": "ordinary"}


class Staff(unittest.TestCase):
    """One story: a child is called, comes, and is enrolled; its desk corrects what was wrong."""

    def ask(self, town: portal.Town, who: device.Device, path: str, body: object = None, ago_s: int = 0):
        method = "GET" if body is None else "POST"
        status, _, text = town.ask(method, path, body, who.authorize(method, path, ago_s, body=body))
        return status, json.loads(text)

    def write(self, town: portal.Town, who: device.Device, path: str, kind: str, more: dict | None = None, /,
              **fields):
        body, key = who.command(kind, **fields)
        return town.post(path, body | (more or {}), key=key)

    def allow(self, town: portal.Town, number: int, role: str, **scope: int) -> device.Device:
        made = device.Device(number)
        options = [word for name, value in scope.items() for word in (f"--{name}", value)]
        town.kezek("actor", "set", number, "--role", role, "--territory", 1, "--key-hash", made.key_hash, *options)
        return made

    def is_written(self, town: portal.Town, key: str) -> bool:
        return town.get(f"/api/v1/requests/{key}")[0] == 200

    def test_a_day_of_a_kindergarten_and_a_desk(self):
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            head = self.allow(town, 10, "kindergarten", kindergarten=1)
            clerk = self.allow(town, 11, "clerk")
            code = portal.Code()
            body = {"territory": 1, **QUEUE, "iin": portal.iin(1), "secret_hash": code.hash}
            number = town.post("/api/v1/applications", body)[1]["application"]
            self.check_reads(town, head, clerk, number)
            self.check_places(town, head)
            self.check_desk(town, clerk, number, code)
            self.check_many_families(town, clerk)
            self.check_joining(town)
            self.check_redating(town, clerk)
            self.check_twins(town, clerk)
            self.check_other_town(town, clerk)
            town.set_clock("2026-11-24T18:00:00+05:00")
            town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])
            town.set_clock("2026-11-25T07:00:00+05:00")
            town.wait_for(lambda: town.get(f"/api/v1/applications/{number}")[1]["state"] == "called")
            self.check_enrolling(town, head, clerk, number)
            self.check_devices(town)
            self.check_removal(town, head)

    def check_reads(self, town, head, clerk, number) -> None:
        status, staff = self.ask(town, head, "/api/v1/staff")
        self.assertEqual((status, staff["key_hash"], staff["actors"][0]["number"]), (200, head.key_hash, 10))
        status, problem = self.ask(town, head, "/api/v1/staff", ago_s=360)
        self.assertEqual((status, problem["detail"][:48]), (401, "iat is not within 5 minutes of this response's Date"[:48]))
        self.assertEqual(self.ask(town, head, "/api/v1/actors")[0], 403)
        self.assertEqual(self.ask(town, head, "/api/v1/applications/search", {"iin": portal.iin(1)})[0], 403)
        status, found = self.ask(town, clerk, "/api/v1/applications/search", {"iin": portal.iin(1)})
        self.assertEqual([one["application"] for one in found["applications"]], [number])
        self.assertIn("family", found["applications"][0])

    def check_places(self, town, head) -> None:
        status, own = self.write(town, head, "/api/v1/vacancies", "vacancy", kindergarten=1, places=2, **QUEUE)
        self.assertEqual((status, own["places"][0]["state"], own["places"][0]["free"]), (200, "reported", 2))
        body, key = head.command("retract", kindergarten=1, places=1, **QUEUE)
        first = town.post("/api/v1/retractions", body, key=key)
        self.assertEqual(first[1]["places"][0]["free"], 1)

        # Sent again, nothing is new; changed on the way, the node refuses it.
        self.assertEqual(town.post("/api/v1/retractions", body, key=key)[1]["places"], first[1]["places"])
        forged, key = head.command("vacancy", kindergarten=1, places=1, **QUEUE)
        record = bytearray(base64.b64decode(forged["record"]))
        record[39] = 9
        status, problem = town.post("/api/v1/vacancies", forged | {"record": base64.b64encode(record).decode()}, key=key)
        self.assertEqual((status, problem["type"]), (401, "unauthorized"))
        self.assertFalse(self.is_written(town, key))
        status, problem = self.write(town, head, "/api/v1/vacancies", "vacancy", kindergarten=2, places=1, **QUEUE)
        self.assertEqual((status, problem["type"]), (403, "not_allowed"))

    def check_desk(self, town, clerk, number, code) -> None:
        path = f"/api/v1/applications/{number}"
        seen = {"state": "waiting", "category": "general", **QUEUE}
        fields = {"application": number, "category": "first_priority", "evidence": "ab" * 16}
        status, changed = self.write(town, clerk, f"{path}/reclassify", "reclassify", {"seen": seen}, **fields)
        self.assertEqual((status, changed["position"]), (200, 1))
        status, problem = self.write(town, clerk, f"{path}/reclassify", "reclassify", {"seen": seen}, **fields)
        self.assertEqual((status, problem["type"], problem["now"]["category"]), (412, "changed", "first_priority"))

        new = portal.Code()
        self.assertEqual(self.write(town, clerk, f"{path}/secret", "secret", application=number, secret_hash=new.hash)[0], 200)
        self.assertEqual(town.get(path, Authorization=f"Receipt {code.digits}")[0], 401)
        self.assertEqual(town.get(path, Authorization=f"Receipt {new.digits}")[0], 200)

    def check_many_families(self, town, clerk) -> None:
        """Who enters each child that no queue had is not taken for somebody who tries numbers."""
        fields = {"territory": 1, "birth_year": 2023, "kind": "ordinary", "category": "general", "evidence": "00" * 16}
        for i in range(MISSES_MAX + 1):
            iin = {"iin": portal.iin(100 + i)}
            status, found = self.ask(town, clerk, "/api/v1/applications/search", iin)
            self.assertEqual((status, found["applications"]), (200, []))
            status, _ = self.write(town, clerk, "/api/v1/applications", "application", iin, child=found["child"],
                                   secret_hash=portal.Code().hash, **fields)
            self.assertEqual(status, 201)

    def check_joining(self, town) -> None:
        """What a date does is told before it is written."""
        path = "/api/v1/territories/1/joining"
        dates = {"general": ["2025-03-11", "2024-03-11", "2025-03-11", "2026-11-24"], "first_priority": ["2025-01-01", "2024-01-01"],
                 "out_of_turn": ["2026-01-01"]}
        child = 0
        for category, date in [(category, date) for category in dates for date in dates[category]]:
            child += 1
            # With its number, as equal questions of one second share an answer.
            status, told = town.get(f"{path}?birth_year=2023&kind=ordinary&category={category}&date={date}&{child}")
            entered = town.write("apply", "--territory", 1, "--birth-year", 2023, "--kind", "ordinary", "--category", category,
                                 "--child", f"{child:032x}", "--applied-at", f"{date}T00:00:00+05:00")
            found = town.get(f"/api/v1/applications/{entered['index']}", Kezek_Index=str(entered["index"]))[1]
            self.assertEqual((status, told["position"]), (200, found["position"]), (category, date))
        self.assertEqual(town.get(f"{path}?birth_year=2030&kind=ordinary&category=general&date=2024-03-11")[1]["position"], 1)
        for wrong in ["", "?birth_year=67559&kind=ordinary&category=general&date=2024-03-11",
                      "?birth_year=2023&kind=ordinary&category=general&date=2023-02-31"]:
            self.assertEqual(town.get(path + wrong)[0], 400, wrong)

    def read_order(self, town) -> dict[int, int]:
        """The number in the queue of each child that waits."""
        order, first = {}, 1
        while first is not None:
            page = town.get(f"/api/v1/queues/1/2023/ordinary?first={first}&{secrets.token_hex(4)}")[1]  # of this moment
            order |= {row["application"]: row["position"] for row in page["rows"]}
            first = page["next"]
        return order

    def check_redating(self, town, clerk) -> None:
        """An administrator sees what a proven date does to everybody, and that is what it does; who looked at an older one is told."""
        chief = self.allow(town, 13, "administrator")
        before = self.read_order(town)
        child = max(before, key=before.get)
        path = f"/api/v1/applications/{child}"
        for applied_ms in 1710183599999, 1767207600000:  # to the front, then to the middle
            its = self.ask(town, chief, path)[1]
            joining = f"/api/v1/territories/1/joining?birth_year=2023&kind=ordinary&category={its['category']}"
            told = town.get(f"{joining}&application={child}&applied_ms={applied_ms}")[1]
            seen = {name: its[name] for name in ("state", "category", "birth_year", "kind", "applied_at")}
            fields = {"application": child, "applied_at": applied_ms, "evidence": "ab" * 16}
            self.assertEqual(self.write(town, clerk, f"{path}/redate", "redate", {"seen": seen}, **fields)[0], 403)
            status, changed = self.write(town, chief, f"{path}/redate", "redate", {"seen": seen}, **fields)
            self.assertEqual((status, changed["position"]), (200, told["position"]))
            after = self.read_order(town)
            moved = [after[other] - before[other] for other in before if other != child]
            self.assertEqual((told["back"], told["forward"]), (sum(by > 0 for by in moved), sum(by < 0 for by in moved)))
            self.assertGreater(told["back"] + told["forward"], 0)
            status, problem = self.write(town, chief, f"{path}/redate", "redate", {"seen": seen}, **fields)
            self.assertEqual((status, problem["type"], problem["now"]["position"]), (412, "changed", told["position"]))
            before = after
        self.assertEqual(town.get(f"{joining}&application={child}&x")[1]["position"], after[child])
        self.assertEqual(town.get(f"{joining}&application=1")[0], 404)

    def check_twins(self, town, clerk) -> None:
        """Two children name each other; a place that nobody took can not be taken back."""
        rows = town.get("/api/v1/queues/1/2023/ordinary")[1]["rows"]
        first, second = rows[0]["application"], rows[1]["application"]
        for application, twin in [(first, second), (second, first)]:
            status, changed = self.write(town, clerk, f"/api/v1/applications/{application}/twin", "twin",
                                         application=application, twin=twin, evidence="ab" * 16)
            self.assertEqual((status, changed["application"]), (200, application))
        twins = [self.ask(town, clerk, f"/api/v1/applications/{one}")[1]["family"]["twins"] for one in (first, second)]
        self.assertEqual(twins, [[second], [first]])
        status, problem = self.write(town, clerk, f"/api/v1/applications/{first}/revoke", "revoke", application=first)
        self.assertEqual((status, problem["type"]), (409, "wrong_state"))

    def check_other_town(self, town, clerk) -> None:
        """A clerk who knows the child does not find its application in another town."""
        town.kezek("territory", "set", 2, "--name", "Көктал", "--utc-offset-minutes", 300)
        body = {"territory": 2, **QUEUE, "iin": portal.iin(5), "secret_hash": portal.Code().hash}
        self.assertEqual(town.post("/api/v1/applications", body)[0], 201)
        found = self.ask(town, clerk, "/api/v1/applications/search", {"iin": portal.iin(5)})[1]["applications"]
        self.assertEqual(found, [])

    def check_enrolling(self, town, head, clerk, number) -> None:
        path = f"/api/v1/applications/{number}"
        status, claimed = self.write(town, clerk, f"{path}/claim", "claim", application=number, kindergarten=1)
        self.assertEqual((status, claimed["kindergarten"]), (200, 1))
        coming = self.ask(town, head, "/api/v1/kindergartens/1")[1]["referred"]
        self.assertEqual([one["application"] for one in coming], [number])

        today = datetime.date(2026, 11, 25) - datetime.date(1970, 1, 1)
        status, changed = self.write(town, clerk, f"{path}/extend", "extend", application=number, last_day=today.days + 30)
        self.assertEqual((status, changed["state"]), (200, "referred"))
        coming = self.ask(town, head, "/api/v1/kindergartens/1")[1]["referred"]
        self.assertEqual([one["last_day"] for one in coming], ["2026-12-25"])
        self.assertTrue(self.ask(town, clerk, path)[1]["family"]["extended"])

        body, key = head.command("enrol", application=number)
        status, problem = town.post(f"{path}/enrol", body | {"iin": portal.iin(2)}, key=key)
        self.assertEqual((status, problem["type"], self.is_written(town, key)), (409, "other_child", False))
        status, changed = self.write(town, head, f"{path}/enrol", "enrol", {"iin": portal.iin(1)}, application=number)
        self.assertEqual((status, changed["state"]), (200, "enrolled"))

    def check_devices(self, town) -> None:
        """Who removes a lost tablet sees which device is new, and which one wrote last."""
        chief = self.allow(town, 12, "administrator")

        def dates() -> dict:
            actors = self.ask(town, chief, "/api/v1/actors")[1]["actors"]
            return {actor["number"]: (actor["since"], actor["last_entry"]) for actor in actors}

        self.check_devices_of_a_damaged_copy(town, chief)
        self.assertEqual(dates()[12], ("2026-11-25", None))
        town.wait_for(lambda: dates()[10] == ("2026-11-24", "2026-11-25"))
        self.check_register(town, chief)

    def check_devices_of_a_damaged_copy(self, town, chief) -> None:
        """An entry that cannot be read is not taken for the end of the ledger, which would give wrong dates."""
        with (town.directory / "copy/ledger/data.mdb").open("r+b", buffering=0) as file:
            name = "Екібастұз".encode()
            offsets = [match.start() for match in re.finditer(name, file.read())]

            def put(byte: bytes) -> None:
                for offset in offsets:
                    os.pwrite(file.fileno(), byte, offset)

            put(b"?")
            status, problem = self.ask(town, chief, "/api/v1/actors")
            put(name[:1])
        self.assertEqual((status, problem.get("type")), (503, "busy"))
        self.assertNotIn(str(town.directory), str(problem))
        self.assertGreater(town.figure("disk_errors_total"), 0)

    def check_register(self, town, chief) -> None:
        """Who brings in a register learns who is in the queue, enters the others with their old dates, and closes it."""
        known = "/api/v1/territories/1/known"
        body = {"iin": [portal.iin(200), portal.iin(1)]}
        children = self.ask(town, chief, "/api/v1/pseudonyms", body)[1]["child"]
        fields = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "category": "general", "evidence": "00" * 16}
        code, applied_at = portal.Code(), 1677956400017
        status, entered = self.write(town, chief, "/api/v1/applications", "application", child=children[0],
                                     secret_hash=code.hash, applied_at=applied_at, **fields)
        self.assertEqual(status, 201, entered)
        found = self.ask(town, chief, known, {"child": children + ["ab" * 16]})[1]["applications"]
        self.assertEqual([(one["child"], one["state"]) for one in found], [(children[1], "enrolled"), (children[0], "waiting")])
        self.assertEqual((found[1]["application"], found[1]["applied_ms"], found[1]["secret"]),
                         (entered["application"], applied_at, code.hash[:32]))
        for wrong in {}, {"child": []}, {"child": ["ab"]}, {"child": children * 501}:
            self.assertEqual(self.ask(town, chief, known, wrong)[0], 400)
        self.assertEqual(self.ask(town, chief, known.replace("1/k", "2/k"), {"child": children})[0], 403)

        policy = {"territory": 1, "evening": "18:00", "morning": "07:00", "first_priority": 1, "general": 3, "access_days": 3,
                  "access_unit": "working", "referral_days": 5, "stop_list_days": 0, "unused_limit": 3}
        self.assertEqual(self.write(town, chief, "/api/v1/policies", "policy", register_closed=True, **policy)[0], 200)
        status, problem = self.write(town, chief, "/api/v1/policies", "policy", register_closed=False, **policy)
        self.assertEqual((status, problem["type"]), (400, "invalid"))

    def check_removal(self, town, head) -> None:
        self.assertEqual(self.ask(town, head, "/api/v1/kindergartens/1")[0], 200)
        status, problem = self.write(town, head, "/api/v1/actors", "actor", number=10, role="clerk", territory=1, kindergarten=0,
                                     key_hash="00" * 32)
        self.assertEqual((status, problem["detail"]), (400, "record: its key_hash is missing; every role except none needs a key"))
        town.kezek("actor", "set", 10, "--role", "none", "--territory", 1, "--key-hash", head.key_hash)
        town.wait_for(lambda: self.ask(town, head, "/api/v1/kindergartens/1")[0] == 403)


if __name__ == "__main__":
    unittest.main()
