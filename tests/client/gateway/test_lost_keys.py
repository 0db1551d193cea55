#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Types the procedures of docs/operating/keys.md on a town of plain processes, and tests the gateway's actor numbers.

The blocks run without sudo, with the services' directories replaced. The test itself restarts the services.
"""
import http.client
import itertools
import json
import os
import pathlib
import re
import secrets
import struct
import subprocess
import threading
import unittest
from collections.abc import Callable
from unittest import mock

import device
import portal
import test_messages

PAGE = (pathlib.Path(__file__).resolve().parents[3] / "docs/operating/keys.md").read_text()
BLOCKS = {section.split("\n")[0]: re.findall(r"```sh \w+\n(.*?)\n```", section, re.DOTALL)
          for section in re.split(r"^#+ ", PAGE, flags=re.MULTILINE)}
ROLES = dict(re.findall(r"`(kezek-\w+)` \| `(\w+)`", PAGE))
QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}
DIRECTORIES = {"/var/lib/kezek-gateway": "gateway/kezek", "/var/lib/kezek-messages/addresses": "addresses",
               "/var/lib/kezek-messages": "messages/kezek", "/var/lib/kezek-backup": "backup", "~/.config": "chief"}
SERVICE = "A service's key"
GENERATE, GRANT, RESTART, REVOKE = range(4)  # The blocks of that section.
NOT_ALLOWED = 6


class Case(unittest.TestCase):
    def setUp(self):
        self.town = portal.Town("2026-11-24T10:00:00+05:00", 1, 1)
        self.town.options += ["--messages", str(self.town.directory / "messages.socket")]
        self.enterContext(self.town)

    def type(self, title: str, block: int = 0, code: int = 0, **values: object) -> str:
        """Runs a block of the section TITLE, and returns its output. VALUES replace the words in capitals."""
        script = re.sub(r"sudo (-u \S+ )?", "", re.sub(r"sudo systemctl .*", "true", BLOCKS[title][block]))
        script = script.replace("$unit", str(values.get("UNIT")))
        for path, own in DIRECTORIES.items():
            script = script.replace(path, str(self.town.directory / own))
        for name, value in values.items():
            script = script.replace(f"={name}", f"={value}")
        programs = pathlib.Path(portal.KEZEK).parent
        environment = os.environ | {"PATH": f"{programs}:{os.environ['PATH']}",
                                    "KEZEK_ENDPOINTS": self.town.nodes.endpoints,
                                    "XDG_CONFIG_HOME": str(self.town.directory / "chief")}
        done = subprocess.run(["sh", "-c", script], cwd=self.town.directory, env=environment, capture_output=True,
                              text=True, timeout=60)
        self.assertEqual(done.returncode, code, f"{script}\n{done.stdout}{done.stderr}")
        return done.stdout

    def add(self, key_hash: str, role: str, *options: object) -> int:
        return self.town.write("actor", "add", "--role", role, "--key-hash", key_hash, *options)["number"]

    def browser(self, role: str, *options: object) -> device.Device:
        made = device.Device(0)
        made.number = self.add(made.key_hash, role, *options)
        return made

    def roles(self, key_hash: str) -> list[str]:
        return [actor["role"] for actor in self.town.write("actor", "list") if actor["key_hash"] == key_hash]

    def get(self, who: device.Device, path: str) -> tuple[int, dict]:
        status, _, text = self.town.ask("GET", path, None, who.authorize("GET", path))
        return status, json.loads(text)

    def apply(self, child: int, code: portal.Code, key: str | None = None) -> tuple[int, dict]:
        body = QUEUE | {"iin": portal.iin(child), "secret_hash": code.hash}
        return self.town.post("/api/v1/applications", body, key=key)


class People(Case):
    def test_a_role_is_granted_and_revoked(self):
        key = secrets.token_hex(32)
        self.type("Grant and revoke roles", HASH=key)
        self.assertEqual(self.roles(key), ["auditor"])
        self.type("Grant and revoke roles", 1, HASH=key)
        self.assertEqual(self.roles(key), ["none"])

    def test_a_browser_loses_all_its_roles(self):
        lost = self.browser("clerk", "--territory", 1)
        self.add(lost.key_hash, "kindergarten", "--territory", 1, "--kindergarten", 1)
        self.assertEqual(self.get(lost, "/api/v1/kindergartens/1")[0], 200)
        self.type("A staff browser", NUMBER=lost.number)
        self.town.catch_up()
        self.assertEqual(self.get(lost, "/api/v1/kindergartens/1")[0], 403)

    def test_an_administrators_key_is_replaced_with_the_spare_one(self):
        old = self.town.kezek("key", "show").strip()
        self.add(old, "operator")
        self.add(self.town.kezek("key", "show", "--key", self.town.directory / "safe.key").strip(), "administrator")
        self.type("An administrator's or operator's key file", OLD=old)
        self.assertEqual(self.roles(old), ["none", "none"])
        self.assertEqual(self.roles(self.town.kezek("key", "show").strip()), ["administrator", "operator"])
        self.assertIn("last_entry", self.type("See which keys are in use"))

    def test_a_partner_gets_a_new_key(self):
        old, new = (self.town.kezek("key", "show", who=name).strip() for name in ("old", "new"))
        self.add(old, "portal")
        self.type("A partner's key", NEW=new)
        self.type("A partner's key", 1, OLD=old)
        self.town.catch_up()
        answers = {}
        for name in "old", "new":
            path, body = "/api/v1/pseudonyms", {"iin": [portal.iin(1)]}
            headers = device.Partner(self.town.directory / name / "kezek/key").introduce("POST", path, body=body)
            answers[name] = self.town.ask("POST", path, body, headers)
        self.assertEqual((answers["old"][0], answers["new"][0]), (401, 200))
        self.assertIn(f"kezek actor add --role portal --key-hash {old}", answers["old"][2].decode())

    def test_a_family_gets_a_new_code(self):
        code = portal.Code()
        number = self.apply(1, code)[1]["application"]
        self.type("A family's code", APPLICATION=number)
        self.town.catch_up()
        self.assertEqual(self.town.post(f"/api/v1/applications/{number}/withdraw", {}, code)[0], 401)


class Visitors(threading.Thread):
    """Families that apply and read their applications. They repeat only requests that meet a restart."""

    def __init__(self, case: Case) -> None:
        super().__init__(daemon=True)
        self.case, self.served, self.restarts, self.is_done = case, 0, 0, False
        self.failures: list[object] = []

    def request(self, send: Callable[[], tuple[int, object]]) -> object:
        def attempt() -> object:
            restarts = self.restarts  # It is odd during a restart.
            try:
                status, answer = send()
            except (OSError, http.client.HTTPException) as error:
                status, answer = 503, error
            if status >= 300 and (status != 503 or (restarts % 2 == 0 and restarts == self.restarts)):
                self.failures.append((status, answer))
            return status < 300 and answer

        return self.case.town.wait_for(attempt)

    def run(self) -> None:
        for child in itertools.takewhile(lambda _: not self.is_done, itertools.count(100)):
            code, key = portal.Code(), secrets.token_hex(16)
            number = self.request(lambda: self.case.apply(child, code, key))["application"]
            self.request(lambda: self.case.town.get(f"/api/v1/applications/{number}"))
            self.served += 1

    def serve_some(self) -> None:
        wanted = self.served + 3
        self.case.town.wait_for(lambda: self.failures or self.served >= wanted)
        self.case.assertEqual(self.failures, [])


class Services(Case):
    def replace(self, unit: str, restart: Callable[[], None], use: Callable[[], object]) -> str:
        """Follows the planned procedure, and calls USE after each step. Returns the hash of the new key."""
        old, new = self.type(SERVICE, GENERATE, UNIT=unit).split()
        self.type(SERVICE, RESTART, NOT_ALLOWED, UNIT=unit)
        use()
        self.type(SERVICE, GRANT, NEW=new, ROLE=ROLES[unit])
        use()
        self.type(SERVICE, RESTART, UNIT=unit)
        restart()
        use()
        self.type(SERVICE, REVOKE, OLD=old)
        use()
        self.assertEqual((self.roles(old), self.roles(new)), (["none"], [ROLES[unit]]))
        return new

    def test_the_gateway_gets_a_new_key_and_fails_no_request_outside_its_restart(self):
        town, visitors = self.town, Visitors(self)

        def restart() -> None:
            visitors.restarts += 1
            town.stop("gateway")
            town.start_gateway()
            visitors.restarts += 1

        visitors.start()
        new = self.replace("kezek-gateway", restart, visitors.serve_some)
        visitors.is_done = True
        visitors.join()
        self.assertEqual(visitors.failures, [])

        town.stop("gateway")
        town.kezek("actor", "revoke", new)
        town.start_gateway(says=b"")
        advice = f"kezek actor add --role portal --key-hash {new}"
        town.wait_for(lambda: advice in (town.directory / "gateway.log").read_text())
        town.stop("gateway")
        town.kezek(*advice.split()[1:])
        town.start_gateway()
        self.assertEqual(self.apply(2, portal.Code())[0], 201)

    def test_the_notifier_gets_a_new_key_and_a_new_push_key(self):
        messenger, town, code = test_messages.Messenger(self.town), self.town, portal.Code()
        messenger.start()
        path = f"/api/v1/applications/{self.apply(1, code)[1]['application']}/addresses"

        def addresses() -> dict:
            status, answer = town.get(path, Authorization=f"Receipt {code.digits}")
            return status == 200 and answer

        town.wait_for(addresses)
        self.assertEqual(town.post(path, {"way": "mail", "address": "ana@example.kz", "language": "kk"}, code)[0], 200)
        before = addresses()

        def restart() -> None:
            self.type("The push key")
            town.stop("messages")
            messenger.start()
            town.wait_for(addresses)

        self.replace("kezek-messages", restart, lambda: self.assertTrue(addresses()))
        after = addresses()
        self.assertEqual(len(after["addresses"]), 1)
        self.assertNotEqual(after["push_key"], before["push_key"])

    def test_the_backup_gets_a_new_key(self):
        directory = self.town.directory / "backup"
        directory.mkdir()
        follow = [portal.AUDIT, "follow", "--data", directory / "ledger", "--key", directory / "key", "--endpoints",
                  self.town.nodes.endpoints]

        def catch_up() -> None:
            index = self.town.write("calendar", "set", "2100-01-01", "--working", "false")["index"]
            subprocess.run([*follow, "--to", str(index)], check=True, capture_output=True, timeout=60)

        with subprocess.Popen(follow, stderr=subprocess.PIPE, text=True) as refused:
            advice = next(line for line in refused.stderr if "not authorized" in line)
            refused.terminate()
        self.town.kezek(*advice.split("with: kezek ")[1].split())
        self.replace("kezek-backup", lambda: None, catch_up)


class Numbers(Case):
    @staticmethod
    def request_of(number: int) -> str:
        return (b"kezek/actor/" + struct.pack("<I", number)).hex()

    def allow(self, by: device.Device, number: int, territory: int = 1) -> tuple[int, dict]:
        """Allows a new device as the portal does."""
        key_hash = secrets.token_hex(32)
        with mock.patch.object(device.secrets, "token_hex", return_value=self.request_of(number)):
            body, key = by.command("actor", number=number, role="clerk", territory=territory, kindergarten=0,
                                   key_hash=key_hash)
        return self.town.post("/api/v1/actors", body, key=key)

    def test_the_portal_and_the_command_line_never_take_the_same_number(self):
        head = self.browser("administrator", "--territory", 1)
        number = self.get(head, "/api/v1/actors")[1]["next_number"]
        self.assertEqual(self.add(head.key_hash, "auditor"), number)
        self.assertEqual(self.allow(head, number)[1]["type"], "conflict")
        self.assertEqual(self.allow(head, number + 1, territory=0)[1]["type"], "not_allowed")
        self.town.catch_up()
        listed = self.get(head, "/api/v1/actors")[1]
        self.assertEqual([actor["other_roles"] for actor in listed["actors"]], [1])
        self.assertEqual(listed["next_number"], number + 2)
        self.assertLess(self.allow(head, number + 2)[0], 300)

    def test_a_visitor_cannot_use_up_the_numbers(self):
        self.assertEqual(self.apply(1, portal.Code(), key=self.request_of(3))[0], 400)


if __name__ == "__main__":
    unittest.main()
