#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that a gateway which has lost the cluster never presents its mirror as current, and still serves readers."""
from __future__ import annotations

import contextlib
import datetime
import http.client
import json
import secrets
import shutil
import signal
import unittest

import office
import portal
import second_gateway
from test_events import Stream
from test_own_failures import APPLICATIONS, form, portal_matrix

AS_OF = "Kezek-As-Of"
instant = datetime.datetime.fromisoformat


def as_of(town, path="/api/v1/territories"):
    return town.ask("GET", path)[1][AS_OF]


def apply(town, child):
    code = portal.Code()
    path = f"{APPLICATIONS}/{town.post(APPLICATIONS, form(child, code))[1]['application']}"
    return path, {"Authorization": f"Receipt {code.digits}"}


class CutOff(unittest.TestCase):
    def test_a_gateway_that_is_cut_off_dates_its_responses_until_it_recovers(self):
        town = self.enterContext(portal.Town("2026-11-24T17:59:59+05:00", 1, 3, *portal.PAGES, "--origins", "*"))
        old, old_code = apply(town, 1)
        clerk = office.Member(town, 11, "clerk")
        second, relay = self.enterContext(second_gateway.start(town))
        self.addCleanup(relay.is_open.set)
        stream = self.enterContext(contextlib.closing(Stream(second, "?territory=1")))
        tag = second.ask("GET", "/api/v1/sentences")[1]["ETag"]
        self.assertEqual(second.get(old, Kezek_Has_Fallback="first")[0], 200)

        relay.is_open.clear()
        lost = second.now()
        new, new_code = apply(town, 2)
        stream.answer.read()  # The gateway ends the stream.
        self.assertIsNone(as_of(town))  # A quiet ledger is still confirmed.
        self.check_dates(second, old, clerk, lost)
        self.check_numbers(second, old, new, new_code)
        headers = second.ask("GET", old, headers={"Origin": "https://a.kz"})[1]
        self.assertIn(AS_OF, headers["Access-Control-Expose-Headers"])
        if portal.PAGES:
            self.assertIn(b"This information is from 2026-11-24, ", second.get(old.replace(APPLICATIONS, "/en/n"))[1])
            self.assertEqual(second.get(new.replace(APPLICATIONS, "/en/n"))[0], 503)
        for attempt, status in ("first", 503), ("1", 200):  # nginx sends 1 at its later attempts.
            self.assertEqual(second.get(old, Kezek_Has_Fallback=attempt, **old_code)[0], status)
        status, headers, _ = second.ask("GET", "/api/v1/sentences", headers={"If-None-Match": tag})
        self.assertEqual(status, 200)

        stream = self.enterContext(contextlib.closing(Stream(second, f"?application={old.rpartition('/')[2]}")))
        self.assertLessEqual(instant(stream.answer.headers[AS_OF]), lost + datetime.timedelta(seconds=1))
        self.assertIn("now", stream.next()[2])
        relay.is_open.set()
        stream.answer.read()
        town.wait_for(lambda: as_of(second) is None)
        self.assertEqual(second.ask("GET", "/api/v1/sentences", headers={"If-None-Match": headers["ETag"]})[0], 200)
        self.assertNotIn("now", second.get(new, **new_code)[1])

    def check_dates(self, second, old, clerk, lost):
        latest = lost + datetime.timedelta(seconds=1)
        queue, work = "/api/v1/queues/1/2022/ordinary", "/api/v1/territories/1/work"
        for path in (old, f"{old}/changes", f"{old}/reminder.ics", queue, queue, f"{queue}?as=csv",
                     "/api/v1/territories", "/api/v1/territories/1/kindergartens", "/api/v1/bulletins?territory=1"):
            self.assertLessEqual(instant(as_of(second, path)), latest, path)
        status, headers, _ = second.ask("GET", work, headers=clerk.device.authorize("GET", work))
        self.assertEqual((status, AS_OF in headers), (200, True))
        for path in "/api/v1/openapi.json", "/tile/0/000.p/1":  # A cache would keep the header after the outage.
            status, headers, _ = second.ask("GET", path)
            self.assertEqual((status, headers[AS_OF]), (200, None), path)
        second.wait_for(lambda: instant(second.get(queue)[1]["as_of"]) <= latest)
        application = second.get(old)[1]
        self.assertLessEqual(instant(application["as_of"]), latest)
        self.assertGreaterEqual((instant(application["now"]) - instant(application["as_of"])).total_seconds(), 9)
        self.assertGreater(application["next_evening"], application["now"])

    def check_numbers(self, second, old, new, new_code):
        for path in (new, f"{new}/changes", f"{new}/forecast", f"{new}/proof", f"{new}/reminder.ics",
                     f"{new}/addresses", "/api/v1/territories/2", "/api/v1/queues/2/2022/ordinary", "/tile/0/999",
                     "/api/v1/bulletins?territory=2", "/consistency/1/999999",
                     f"/api/v1/requests/{secrets.token_hex(16)}"):
            self.assertEqual([second.get(path)[0], second.get(path, **new_code)[0]], [503, 503], path)
        self.assertEqual(second.ask("POST", f"{new}/claim", {"kindergartens": [1]},
                                    new_code | {"Idempotency-Key": secrets.token_hex(16)})[0], 503)
        self.assertEqual(second.post(f"{APPLICATIONS}/find", {"secret_hash": portal.Code().hash})[0], 503)
        self.assertEqual(second.get(old, **new_code)[0], 401)
        for path in f"{APPLICATIONS}/1", "/witnessed/checkpoint", "/api/v1/nothing":  # No later entry can create these.
            self.assertEqual(second.get(path)[0], 404, path)


class Quorum(unittest.TestCase):
    def test_a_gateway_that_starts_without_a_quorum_gives_the_time_of_its_last_entry(self):
        with portal.Town("2026-11-24T10:00:00+05:00", 3) as town:
            path, _ = apply(town, 1)
            for node in list(town.nodes)[1:]:
                node.kill()
            confirmed = town.wait_for(lambda: as_of(town))
            town.kill_gateway()
            town.start_gateway(b"\n")
            town.wait_for(lambda: town.get(path)[0] == 200)
            self.assertTrue("2026-11-24T10:00:00" <= town.get(path)[1]["as_of"] <= confirmed)
            self.assertEqual(town.get(f"{APPLICATIONS}/999999")[0], 503)


@unittest.skipIf(shutil.which("nginx") is None, "nginx is not installed")
class Portals(unittest.TestCase):
    def test_nginx_prefers_a_current_gateway_and_otherwise_serves_dated_data(self):
        town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        old, old_code = apply(town, 1)
        second, relay = self.enterContext(second_gateway.start(town))
        self.addCleanup(relay.is_open.set)
        [port], hosts = portal.cluster.free_ports(1), portal_matrix.HOSTS[:2]
        stack = self.enterContext(contextlib.ExitStack())
        for host, each in zip(hosts, (second, town)):
            portal_matrix.start_nginx(stack, host, port, portal_matrix.site_of(host, hosts), f"127.0.0.1:{each.port}")

        def ask(path, headers, body=None, host=hosts[0]):
            with contextlib.closing(http.client.HTTPConnection(host, port, 120)) as connection:
                connection.request("POST" if body else "GET", path, body, headers)
                response = connection.getresponse()
                return response.status, AS_OF in response.headers, json.loads(response.read())

        relay.is_open.clear()
        new, new_code = apply(town, 2)
        town.wait_for(lambda: as_of(second))
        self.assertEqual(ask(new, new_code)[:2], (200, False))

        [node] = town.nodes
        node.process.send_signal(signal.SIGSTOP)
        self.addCleanup(node.process.send_signal, signal.SIGCONT)
        status, _, problem = ask(f"{old}/withdraw", old_code | {"Idempotency-Key": secrets.token_hex(16)}, "{}")
        self.assertEqual((status, "request" in problem), (504, True))
        self.assertNotIn(town.nodes.endpoints, problem["detail"])
        town.wait_for(lambda: as_of(town))
        self.assertEqual(ask(old, old_code)[:2], (200, True))
        # Each portal returns to its own mirror, because the other one may be older.
        self.assertEqual(ask("/api/v1/queues/1/2022/ordinary", {}, host=hosts[1])[2]["count"], 2)

        town.kill_gateway()
        self.assertEqual([ask(old, old_code)[:2], ask(new, new_code)[0]], [(200, True), 503])
        town.start_gateway(b"\n")
        self.assertEqual(ask(old, old_code)[:2], (200, True))


if __name__ == "__main__":
    unittest.main()
