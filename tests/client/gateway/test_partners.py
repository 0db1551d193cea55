#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A company with a portal of its own, and an administrator who brings in a register."""
import json
import socket
import subprocess
import unittest
import uuid

import device
import portal

PSEUDONYMS = "/api/v1/pseudonyms"


class Partners(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00", 1, 3, "--pseudonyms-a-day", "150",
                                                   "--applications-an-hour", "70", "--origins", "https://a.example, https://b.example",
                                                   "--origins=https://app.example"))

    def partner(self, number: int, role: str = "portal") -> device.Partner:
        name = f"partner{number}"
        key_hash = self.town.kezek("key", "show", who=name).strip()
        self.town.kezek("actor", "set", number, "--role", role, "--territory", 0, "--key-hash", key_hash)
        return device.Partner(self.town.directory / name / "kezek/key")

    def ask(self, path: str, body: object, headers: dict[str, str]) -> tuple[int, dict, dict]:
        status, answered, text = self.town.ask("POST", path, body, headers)
        return status, json.loads(text), answered

    def test_one_child_has_one_pseudonym(self):
        town, chief = self.town, device.Device(10)
        town.kezek("actor", "set", 10, "--role", "administrator", "--territory", 1, "--key-hash", chief.key_hash)
        partner = self.partner(20)
        numbers = {"iin": [portal.iin(201), "229999500016", "", portal.iin(202)]}
        status, told, _ = self.ask(PSEUDONYMS, numbers, chief.authorize("POST", PSEUDONYMS, body=numbers))
        self.assertEqual((status, told["child"][1:3]), (200, [None, None]))
        headers = partner.introduce("POST", PSEUDONYMS, body=numbers)
        self.assertEqual(self.ask(PSEUDONYMS, numbers, headers)[:2], (200, told))

        # What has it in the ledger is found by the number.
        town.write("apply", "--territory", 1, "--birth-year", 2022, "--kind", "ordinary", "--category", "general", "--child",
                   told["child"][0])
        body = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(201), "secret_hash": portal.Code().hash}
        headers = partner.introduce("POST", "/api/v1/applications", body=body) | {"Idempotency-Key": str(uuid.uuid4())}
        self.assertEqual(self.ask("/api/v1/applications", body, headers)[1]["type"], "duplicate")
        self.check_refusals(partner)
        with self.assertRaisesRegex(RuntimeError, "not_allowed: the role portal can only submit general applications and act for a family"):
            town.kezek("vacancy", 1, 2022, "ordinary", 1, who="partner20")

    def check_refusals(self, partner: device.Partner) -> None:
        many = {"iin": [portal.iin(n) for n in range(100)]}
        wrong = {"Kezek-Partner": partner.introduce("POST", "/api/v1/other")["Kezek-Partner"]}
        auditor = self.partner(21, "auditor")
        for headers, said in (({}, "Authorization: Staff"), (wrong, "the JWS was signed for another request"),
                              (partner.introduce("POST", PSEUDONYMS), "the JWS lacks the claim body_sha256"),
                              (auditor.introduce("POST", PSEUDONYMS, body=many), "no actor with the role portal")):
            status, problem, _ = self.ask(PSEUDONYMS, many, headers)
            self.assertEqual(status, 401)
            self.assertIn(said, problem["detail"])
        for body in {}, {"iin": []}, {"iin": [1]}, {"iin": portal.iin(1)}, {"iin": [portal.iin(1)] * 101}:
            self.assertEqual(self.ask(PSEUDONYMS, body, partner.introduce("POST", PSEUDONYMS, body=body))[0], 400, body)

        # Of 150 a day two were told, and one came with an application; numbers that nobody has count for nothing.
        self.assertEqual(self.ask(PSEUDONYMS, many, partner.introduce("POST", PSEUDONYMS, body=many))[0], 200)
        status, problem, answered = self.ask(PSEUDONYMS, many, partner.introduce("POST", PSEUDONYMS, body=many))
        self.assertEqual((status, problem["detail"]), (429, "the limit is 150 identity numbers per day; the operator can raise it"))
        self.assertGreater(int(answered["Retry-After"]), 23 * 3600)
        few = {"iin": many["iin"][:47]}
        self.assertEqual(self.ask(PSEUDONYMS, few, partner.introduce("POST", PSEUDONYMS, body=few))[0], 200)

    def test_limits_count_by_partner(self):
        """A company has one address, and so has a mobile operator."""
        town, partner, path = self.town, self.partner(22), "/api/v1/applications"

        def apply(number: int, signer: device.Partner | None = None) -> tuple[int, str | None]:
            body = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(number),
                    "secret_hash": portal.Code().hash}
            headers = signer.introduce("POST", path, body=body) if signer else {}
            status, answer, _ = self.ask(path, body, headers | {"Idempotency-Key": str(uuid.uuid4())})
            return status, answer.get("detail")

        self.assertEqual([apply(number)[0] for number in range(1, 71)], 70 * [201])
        self.assertEqual(apply(71), (429, "the limit is 70 applications per hour from one address; the operator can raise it"))
        self.assertEqual([apply(number, partner)[0] for number in range(71, 81)], 10 * [201])

    def test_a_partner_cannot_apply_where_the_details_exclude_it(self) -> None:
        town, partner, path = self.town, self.partner(23), "/api/v1/applications"
        signer = device.Device(24)
        town.kezek("actor", "set", 24, "--role", "portal", "--territory", 0, "--key-hash", signer.key_hash)
        for territory, details, refusal in ((7, {"closed": {"unopened": True}}, "territory_closed"),
                                            (8, {"birth_years": {"from": 2023, "to": 2026}}, "birth_year_closed")):
            town.kezek("territory", "set", territory, "--name", "Ақсу", "--utc-offset-minutes", 300)
            (town.directory / "details.json").write_text(json.dumps(details))
            town.kezek("details", "set", territory, town.directory / "details.json")
            fields = {"territory": territory, "birth_year": 2022, "kind": "ordinary", "secret_hash": portal.Code().hash}
            form = fields | {"iin": portal.iin(300)}
            headers = partner.introduce("POST", path, body=form) | {"Idempotency-Key": str(uuid.uuid4())}
            self.assertEqual(self.ask(path, form, headers)[1]["type"], refusal)
            record, key = signer.command("application", category="general", child="ab" * 16, evidence="0" * 32,
                                         **fields)
            self.assertEqual(self.ask(path, record, {"Idempotency-Key": key})[0], 403)
            batch = {"requests": [{"path": path, "body": record}]}
            self.assertEqual(self.ask("/api/v1/batch", batch,
                                      signer.authorize("POST", "/api/v1/batch", body=batch))[0], 403)
            self.assertEqual(town.get(f"/api/v1/requests/{key}")[0], 404)

    def test_nobody_can_try_all_numbers(self):
        """A register's numbers are answered at once. Then it takes years."""
        town, path, burst = self.town, self.town.directory / "slow.socket", 100_000
        town.start("slow", "keys", "--pseudonyms", path, "--pseudonym-keys", town.directory / "pseudonym-keys", "--pseudonym-rate", 1)
        town.wait_for(lambda: "listening" in (town.directory / "slow.log").read_text())
        with socket.socket(socket.AF_UNIX) as keys:
            keys.connect(str(path))
            answers = keys.makefile("rb")
            keys.sendall(b"status\n")
            fingerprint = answers.readline().decode().split(":")[1][22 * 8:23 * 8]
            told = 0
            for _ in range(burst // 1000 + 1):
                keys.sendall(1000 * f"{portal.iin(1)} {fingerprint}\n".encode())
                told += sum(answers.readline() != b"busy\n" for _ in range(1000))
        self.assertGreaterEqual(told, burst)
        self.assertLess(told, burst + 900)
        self.assertIn("used_up", (town.directory / "slow.log").read_text())

    def test_pages_of_listed_sites_may_call(self):
        town, path = self.town, "/api/v1/applications"

        def ask(method: str, origin: str) -> tuple[int, str | None, str | None]:
            status, answered, _ = town.ask(method, path, headers={"Origin": origin})
            return status, answered["Access-Control-Allow-Origin"], answered["Access-Control-Allow-Headers"]

        listed = "https://app.example"
        status, site, headers = ask("OPTIONS", listed)
        self.assertEqual((status, site), (204, listed))
        self.assertIn("Kezek-Partner", headers)
        self.assertEqual(ask("POST", listed), (400, listed, None))
        stream = town.ask("HEAD", "/api/v1/events", headers={"Origin": listed})
        self.assertEqual((stream[0], stream[1]["Access-Control-Allow-Origin"]), (200, listed))
        for other in "https://other.example", "https://app.example.other", "http://app.example", "null":
            self.assertEqual(ask("OPTIONS", other), (204, None, None), other)
        for wrong in "app.example", "https://app.example/", "https://":
            done = subprocess.run([portal.GATEWAY, "--data", "x", "--key", "y", "--check-config", "--origins", wrong],
                                  capture_output=True, text=True)
            self.assertEqual(done.returncode, 2)
            self.assertIn("as https://portal.example, without a path", done.stderr)


if __name__ == "__main__":
    unittest.main()
