#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the notifier's Web Push channel against push services that hang or ask for a pause."""
import base64
import email.utils
import os
import pathlib
import subprocess
import sys
import time
import unittest
from unittest import mock

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

from notifying_town import Family, NotifyingTown  # noqa: E402
from servers import Proxy, PushService  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parents[3]
POINT = ec.generate_private_key(ec.SECP256R1()).public_key().public_bytes(
    serialization.Encoding.X962, serialization.PublicFormat.UncompressedPoint)
KEYS = {"p256dh": base64.b64encode(POINT).decode(), "auth": base64.b64encode(b"s" * 16).decode()}


class PushChannel(unittest.TestCase):
    def setUp(self):
        self.town = self.enterContext(NotifyingTown())

    def start(self, count: int) -> list[PushService]:
        """Starts the notifier with COUNT push services."""
        services = [PushService(self.town.directory) for _ in range(count)]
        hosts = "+".join(service.host for service in services)
        self.town.start_notifier("--push-test", f"{hosts},{services[0].certificate}")
        return services

    def subscribe(self, service: PushService, family: Family | None = None, browser: int = 0) -> Family:
        endpoint = f"https://{service.host}/secret/{self.town.family_count}/{browser}"
        return self.town.subscribe("push", endpoint, family, keys=KEYS)

    def test_a_hanging_service_delays_neither_another_service_nor_a_shutdown(self):
        slow, quick = self.start(2)
        slow.may_answer.clear()
        self.addCleanup(slow.may_answer.set)
        for _ in range(22):
            family = self.town.apply()
            for browser in range(5):
                self.subscribe(slow, family, browser)
        families = [self.subscribe(quick) for _ in range(3)]
        self.town.call_everybody()
        self.town.wait_for(lambda: slow.requests and all(self.town.outcome(each) == "told" for each in families))
        self.assertEqual(self.town.terminate_notifier(), 0)
        for service in slow, quick:
            self.assertEqual(len({headers["Authorization"] for _, headers, _ in service.requests}), 1)
        self.assertNotEqual(slow.requests[0][1]["Authorization"], quick.requests[0][1]["Authorization"])

    def test_a_pause_holds_for_the_whole_service_and_for_no_other(self):
        limited, down, failing, brief = services = self.start(4)
        limited.status, limited.retry_after = 429, "3600"
        down.status, down.retry_after = 503, email.utils.formatdate(time.time() + 3600, usegmt=True)
        failing.status = 403
        brief.status, brief.retry_after = 429, "1"
        families = [self.subscribe(service) for service in services]
        late = [self.town.apply() for _ in range(2)]
        self.town.call_everybody()
        self.town.wait_for(lambda: all(self.town.outcome(family) == "trying" for family in families))
        limited.status = down.status = brief.status = 201

        # These families subscribe during the pause, and then get a place.
        for service, (number, code) in zip((limited, down), late):
            self.subscribe(service, (number, code))
            claim = self.town.post(f"/api/v1/applications/{number}/claim", {"kindergartens": [1]}, code)
            self.assertEqual(claim[0], 200)
            self.assertEqual(self.town.wait_for(lambda: self.town.outcome((number, code))), "trying")
        self.town.wait_for(lambda: len(failing.requests) >= 3 and self.town.outcome(families[3]) == "told")
        self.assertEqual((len(limited.requests), len(down.requests)), (1, 1))
        self.assertNotIn("secret", self.town.log())

    def test_messages_go_through_a_proxy_with_a_private_address(self) -> None:
        town, service = self.town, PushService(self.town.directory)
        proxy = Proxy(service)
        proxy.status = 407
        with mock.patch.dict(os.environ, no_proxy="*"):
            town.start_notifier("--push-test", f"{service.host},{service.certificate}", "--push-services",
                                "push.invalid", "--outbound-proxy", f"http://me:hush%40@127.0.0.1:{proxy.server_port}")
        family = self.subscribe(service)
        other = town.subscribe("push", "https://push.invalid/1", keys=KEYS)
        town.call_everybody()
        self.assertEqual([town.wait_for(lambda: town.outcome(each)) for each in (family, other)], ["trying"] * 2)
        proxy.status = 200
        town.wait_for(lambda: town.outcome(family) == "told")
        login = f"Basic {base64.b64encode(b'me:hush@').decode()}"
        self.assertEqual(proxy.requests, {(service.host, login), ("push.invalid:443", login)})
        self.assertIn("the outbound proxy answered with HTTP status 40", town.log())
        self.assertNotIn("hush", town.log())


class Options(unittest.TestCase):
    def test_an_invalid_proxy_is_refused_without_showing_its_password(self) -> None:
        for url in ("me:hush@proxy:1", "socks5://me:hush@proxy:1", "http://me:hush@proxy", "http://me:hush@proxy:0",
                    "http://me:hush@proxy:1/a.pac", "http://me:hush@@proxy:1", f"http://me:{'hush' * 300}@proxy:1"):
            done = subprocess.run([os.environ["KEZEK_GATEWAY"], "--outbound-proxy", url], capture_output=True)
            self.assertIn(b"must be http://HOST:PORT", done.stderr)
            self.assertNotIn(b"hush", done.stderr)

    def test_kezek_setup_writes_the_list_of_the_example(self):
        sys.path.append(str(ROOT / "ops"))
        from kezek_setup.parts.portal import PUSH_SERVICES
        example = (ROOT / "ops/systemd/messages.conf.example").read_text()
        self.assertIn(f"# push-services = {PUSH_SERVICES}\n", example)


if __name__ == "__main__":
    unittest.main()
