#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that a gateway reports its own lack of rights, or its wrong clock, with 503 and does not blame the user."""
from __future__ import annotations

import contextlib
import copy
import http.client
import json
import pathlib
import secrets
import shutil
import subprocess
import sys
import time
import unittest

import device
import office
import portal
from test_events import Stream

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "ops/setup"))

import portal_matrix  # noqa: E402

QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}
APPLICATIONS = "/api/v1/applications"


def form(child: int, code: portal.Code | None = None) -> dict[str, object]:
    return QUEUE | {"iin": portal.iin(child), "secret_hash": (code or portal.Code()).hash}


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        self.key = self.town.kezek("key", "show", who="gateway").strip()

    def set_actor(self, role: str, territory: int = 0, key: str | None = None) -> None:
        """Changes the gateway's actor, and does not wait until the gateway has noticed that."""
        subprocess.run([portal.KEZEK, "--key", self.town.directory / "chief/kezek/key", "--endpoints",
                        self.town.nodes.endpoints, "actor", "set", "2", "--role", role, "--territory", str(territory),
                        "--key-hash", key or self.key], check=True, capture_output=True)

    def restore(self) -> None:
        self.set_actor("portal")
        self.town.wait_for(lambda: self.town.get(f"{APPLICATIONS}/999999")[0] == 404)
        self.town.kezek("actor", "list")

    def assert_own_fault(self, response: office.Response, cause: str = "gateway's own key") -> None:
        self.assertEqual(response[0], 503, response[1])
        self.assertIn(cause, response[1]["detail"])


class Families(Case):
    def test_a_family_is_never_blamed_and_its_request_can_be_repeated(self) -> None:
        town, code = self.town, portal.Code()
        town.kezek("territory", "set", 2, "--name", "Текелі", "--utc-offset-minutes", 300)
        own = f"{APPLICATIONS}/{town.post(APPLICATIONS, form(1, code))[1]['application']}"
        losses = ("auditor",), ("none",), ("portal", 0, secrets.token_hex(32)), ("portal", 2)
        for child, loss in enumerate(losses, 2):
            with self.subTest(loss):
                if loss == ("portal", 2):  # Its mirror needs a role for all territories.
                    town.kezek("actor", "add", "--role", "auditor", "--key-hash", self.key)
                self.set_actor(*loss)
                if loss == ("portal", 2):
                    town.catch_up()
                body, key = form(child), secrets.token_hex(16)
                self.assert_own_fault(town.post(f"{own}/claim", {"kindergartens": [1]}, code))
                self.assert_own_fault(town.post(APPLICATIONS, body, key=key))
                self.assert_own_fault(town.post(f"{own}/withdraw", {}, code))
                self.restore()
                self.assertEqual(town.post(APPLICATIONS, body, key=key)[0], 201)


class Revocation(Case):
    def test_a_revoked_gateway_serves_old_data_only_as_a_last_resort(self) -> None:
        town, stream = self.town, Stream(self.town, "?territory=1")
        self.addCleanup(stream.close)
        self.set_actor("none")
        self.assert_own_fault(town.post(APPLICATIONS, form(1)))
        stream.answer.read()  # The gateway closes the stream.
        self.assertEqual(town.get("/api/v1/territories")[0], 200)
        self.assert_own_fault(town.get("/api/v1/territories", Kezek_Has_Fallback="1"))
        self.assert_own_fault(town.get("/api/v1/events?territory=1"))
        self.assert_own_fault(town.get(f"{APPLICATIONS}/999999"))  # Another gateway may have accepted it.
        town.kill_gateway()
        town.start_gateway(b"revoked")
        self.assert_own_fault(town.get("/api/v1/territories"))


class Staff(Case):
    def send_batch(self, member: office.Member, territory: int = 1) -> office.Response:
        body, key = member.device.command("application", **QUEUE | {"territory": territory}, category="general",
                                          child=secrets.token_hex(16), secret_hash=portal.Code().hash)
        return member.read("/api/v1/batch", {"requests": [{"path": APPLICATIONS, "request": key, "body": body}]})

    def test_a_whole_batch_fails_for_the_gateways_key_and_a_part_for_its_authors(self) -> None:
        self.town.kezek("territory", "set", 2, "--name", "Текелі", "--utc-offset-minutes", 300)
        member = office.Member(self.town, 11, "administrator")
        for loss in ("none",), ("portal", 0, secrets.token_hex(32)):
            self.set_actor(*loss)
            self.assert_own_fault(self.send_batch(member))
            self.restore()
            self.assertEqual([self.send_batch(member, territory)[1]["responses"][0]["status"] for territory in (1, 2)],
                             [201, 403])

    def test_a_device_that_agrees_with_the_cluster_is_not_told_to_check_its_clock(self) -> None:
        signer, path = device.Device(11), "/api/v1/staff"
        error_s = int(time.time() - self.town.now().timestamp())  # The nodes run on a demonstration's clock.
        if abs(error_s) < 3600:
            self.skipTest("this machine's clock agrees with the town's")
        self.assert_own_fault(self.town.get(path, **signer.authorize("GET", path, error_s)), "gateway's clock")
        self.assertEqual(self.town.get(path, **signer.authorize("GET", path, error_s + 1800))[0], 401)


@unittest.skipIf(shutil.which("nginx") is None, "nginx is not installed")
class Portals(Case):
    def test_nginx_passes_the_requests_of_a_revoked_gateway_on_and_a_write_is_recorded_once(self) -> None:
        town, second = self.town, copy.copy(self.town)
        second.port, port = portal.cluster.free_ports(2)
        town.kezek("actor", "set", 3, "--role", "portal", "--territory", 0, "--key-hash",
                   town.kezek("key", "show", who="second").strip())
        town.start("second", "--listen", f"127.0.0.1:{second.port}", "--endpoints", town.nodes.endpoints, "--key",
                   town.directory / "second/kezek/key", "--data", town.directory / "second-copy", "--pseudonyms",
                   town.directory / "keys.socket")
        town.wait_for(lambda: second.state() == b"ready\n")
        clerk, hosts = office.Member(town, 11, "clerk"), portal_matrix.HOSTS[:2]
        stack = self.enterContext(contextlib.ExitStack())
        for host, each in zip(hosts, (town, second)):
            portal_matrix.start_nginx(stack, host, port, portal_matrix.site_of(host, hosts), f"127.0.0.1:{each.port}")

        def ask(method: str, path: str, body: object, headers: dict[str, str]) -> office.Response:
            with contextlib.closing(http.client.HTTPConnection(hosts[0], port, 120)) as connection:
                connection.request(method, path, body and json.dumps(body), headers)
                response = connection.getresponse()
                return response.status, json.loads(response.read())

        self.set_actor("none")
        # The cluster accepts a signed record from the revoked gateway too, so both gateways submit this one.
        signed, key = clerk.device.command("application", **QUEUE, category="general", child=secrets.token_hex(16),
                                           secret_hash=portal.Code().hash)
        responses = [ask("POST", APPLICATIONS, signed, {"Idempotency-Key": key}),
                     ask("POST", APPLICATIONS, form(1), {"Idempotency-Key": secrets.token_hex(16)})]
        self.assertEqual([(status, body.get("position")) for status, body in responses], [(201, 1), (201, 2)])
        self.assertEqual(ask("GET", f"{APPLICATIONS}/{responses[1][1]['application']}", None, {})[0], 200)


if __name__ == "__main__":
    unittest.main()
