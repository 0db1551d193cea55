# SPDX-License-Identifier: Apache-2.0
"""Two portals with real nginx, in front of stand-ins for their gateways."""
import http.client
import http.server
import json
import shutil
import subprocess
import sys
import threading
import unittest
from unittest import mock

import sandbox
from kezek_setup.base import paths
from kezek_setup.base.state import State
from kezek_setup.parts import failover, portal, roster, web

sys.path.append(str(sandbox.OPS.parent / "tests/cluster"))
import cluster  # noqa: E402

FIRST, SECOND, VISITOR = "127.0.0.2", "127.0.0.3", "127.0.0.9"
RELEASED_SITE = sandbox.OPS.parent / "tests/ops/setup/released_site.conf"  # FIRST's site, as 0.7.0 wrote it.
FAMILY_PATHS = ("/kk/", "/api/v1/applications", "/api/v1/applications/7/claim", "/api/v1/events")
FIRST_MACHINE_PATHS = [f"/api/v1/{path}" for path in (
    "applications/7/decisions",
    "applications/7/addresses/offered", "territories/1/contacts", "actors/7/looks", "territories/1/invitations",
    "territories/1/invitations/reserve", "invitations/use")]


class Gateway(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.server.request_count += 1
        if self.server.status == "hung":
            self.rfile.read()
        elif self.server.status != "dead":
            self.send_response(self.server.status)
            self.end_headers()
            self.wfile.write(json.dumps([self.server.server_address[0], self.path, body, self.headers["X-Real-IP"],
                                         self.headers["Host"]]).encode())

    def log_message(self, *_):
        pass


class Portals(sandbox.Sandbox):
    def start(self, *hosts, change=lambda text: text, portals=(FIRST, SECOND)):
        [self.port], self.gateways = cluster.free_ports(1), {}
        self.patch(web, "PROXY_PORT", self.port)
        for host in hosts:
            gateway = self.gateways[host] = self.enterContext(http.server.ThreadingHTTPServer((host, 0), Gateway))
            gateway.status, gateway.request_count = 200, 0
            threading.Thread(target=gateway.serve_forever, args=(0.01,)).start()
            self.addCleanup(gateway.shutdown)
            self.patch(failover, "RELAY", f"127.0.0.1:{cluster.free_ports(1)[0]}")
            site = web.Site("a.kz", proxy="127.0.0.8/32", first_machine="" if host == FIRST else FIRST,
                            other_portals=tuple(set(portals) - {host}))
            text = web.render(site, False).replace(portal.LISTEN, f"{host}:{gateway.server_port}")
            self.start_nginx(host, change(text).replace(f"listen {self.port}", f"listen {host}:{self.port}"))

    def start_nginx(self, host, site):
        pid = self.root / f"{host}.pid"
        temporary = "".join(f"{name}_temp_path {self.root}/tmp;"
                            for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        main = self.create(self.root / host, f"daemon off; master_process off; pid {pid}; error_log stderr crit; "
                                             f"events {{}} http {{ access_log off; proxy_bind {host}; {temporary}\n"
                                             f"{site} }}")
        nginx = self.enterContext(subprocess.Popen(["nginx", "-e", "stderr", "-c", main]))
        self.addCleanup(nginx.kill)
        cluster.wait_for(lambda: pid.exists() or nginx.poll() is not None)

    def post(self, host, path, **headers):
        connection = http.client.HTTPConnection(host, self.port, cluster.PATIENCE_S, (VISITOR, 0))
        self.addCleanup(connection.close)
        connection.request("POST", path, "body", {"Host": "a.kz", "X-Real-IP": "192.0.2.1", **headers})
        response = connection.getresponse()
        return response.status, json.loads(response.read())

    def assert_served(self, host, path, gateway, status=200, **headers):
        self.assertEqual(self.post(host, path, **headers), (status, [gateway, path, "body", VISITOR, "a.kz"]))

    def test_a_request_goes_to_the_other_portal_only_if_this_gateway_fails(self):
        self.start(FIRST, SECOND)
        for status, gateway in (200, FIRST), (503, SECOND), (200, FIRST), ("dead", SECOND):
            self.gateways[FIRST].status = status
            for path in FAMILY_PATHS:
                self.assert_served(FIRST, path, gateway)

    def test_a_joining_portal_without_the_list_of_machines_falls_back_on_the_first(self):
        self.start(FIRST, SECOND, portals=(SECOND,))
        self.assert_served(SECOND, "/kk/", SECOND)
        self.gateways[SECOND].status = "dead"
        self.assert_served(SECOND, "/kk/", FIRST)

    def test_only_one_request_waits_for_a_hung_gateway(self):
        self.start(FIRST, SECOND, change=lambda text: text.replace("read_timeout 15s", "read_timeout 3s"))
        self.gateways[SECOND].status = "hung"
        for path in FAMILY_PATHS:
            self.assert_served(SECOND, path, FIRST)
        self.assertEqual(self.gateways[SECOND].request_count, 1)

    def test_a_restarted_gateway_serves_at_once_whatever_the_other_does(self):
        self.start(FIRST, SECOND)
        own, other = self.gateways.values()
        for other.status in 503, "dead", "hung":
            own.status, count = "dead", other.request_count
            waiting = http.client.HTTPConnection(FIRST, self.port)
            self.addCleanup(waiting.close)
            waiting.request("POST", "/kk/", "body")
            cluster.wait_for(lambda: other.request_count > count)
            if other.status != "hung":
                waiting.getresponse()
            own.status, count = 200, other.request_count
            for path in FAMILY_PATHS:
                self.assert_served(FIRST, path, FIRST)
            self.assertEqual(other.request_count, count)

    def test_an_unknown_outcome_is_passed_on_and_never_becomes_a_refusal(self):
        self.start(FIRST, SECOND)
        self.gateways[FIRST].status = 504
        for path in FAMILY_PATHS:
            self.assert_served(FIRST, path, FIRST, 504)
        self.assertEqual(self.gateways[SECOND].request_count, 0)
        self.gateways[SECOND].status = 504
        for count, self.gateways[FIRST].status in enumerate((503, "dead"), 1):
            self.assert_served(FIRST, "/kk/", SECOND, 504)
            self.assertEqual(self.gateways[SECOND].request_count, count)

    def test_the_upkeep_replaces_an_outdated_site(self):
        state, site = State(), web.Site("a.kz", proxy="127.0.0.8/32", other_portals=(SECOND,))
        outdated = RELEASED_SITE.read_bytes().replace(b"Fallback first", b"Fallback 1")
        state.write_configuration(paths.NGINX_SITE, outdated)
        state.unapplied = []
        self.patch(roster, "is_first", lambda state: True)
        self.patch(roster, "other_portals", lambda state: [mock.Mock(address=SECOND)])
        self.patch(web, "raise_connection_limit", lambda state: None)
        system = self.patch(web, "system", mock.Mock())
        web.maintain(state)
        self.assertIn(paths.NGINX_SITE.read_text(), (web.render(site, True), web.render(site, False)))
        system.run.assert_called_with("systemctl", "reload", "nginx")

    def test_a_request_that_both_gateways_refuse_does_not_circle(self):
        self.start(FIRST, SECOND)
        self.gateways[FIRST].status = self.gateways[SECOND].status = 503
        self.assert_served(FIRST, "/kk/", SECOND, 503)
        self.assertEqual([gateway.request_count for gateway in self.gateways.values()], [1, 1])

    def test_the_last_portal_keeps_using_its_own_gateway(self):
        self.start(SECOND)
        self.gateways[SECOND].status = 503
        self.assert_served(SECOND, "/kk/", SECOND, 503)
        self.gateways[SECOND].status = "dead"
        self.assertRaises(json.JSONDecodeError, self.post, SECOND, "/kk/")
        self.gateways[SECOND].status = 200
        self.assert_served(SECOND, "/kk/", SECOND)

    def test_only_another_portal_may_name_the_visitor(self):
        self.start(FIRST)
        self.assert_served(FIRST, "/kk/", FIRST, Host=failover.RELAYED_NAME)

    def test_only_the_first_machine_serves_addresses_and_invitations(self):
        self.start(FIRST, SECOND)
        self.assert_served(SECOND, "/api/v1/actors", SECOND)
        for host in (FIRST, SECOND):
            for path in FIRST_MACHINE_PATHS:
                for status in (200, 503):
                    self.gateways[FIRST].status = status
                    self.assert_served(host, path, FIRST, status)
                self.gateways[FIRST].status = "dead"
                self.assertEqual(self.post(host, path)[0], 503)

    def test_without_the_first_machine_the_error_is_the_gateways_own(self):
        self.start(SECOND)
        for language in ("kk", "ru", "en"):
            words = json.loads((sandbox.OPS.parent / f"client/common/i18n/{language}.json").read_text())
            self.assertEqual(self.post(SECOND, FIRST_MACHINE_PATHS[0], **{"Accept-Language": language}),
                             (503, {"type": "busy", "status": 503, "title": words["problem"]["busy"],
                                    "detail": "the notifier does not respond"}))

    def test_a_slow_population_register_is_not_taken_for_a_hung_gateway(self):
        self.create(paths.GATEWAY_CONFIG, "population-timeout-ms = 20000\n")
        self.assertIn("proxy_read_timeout 32s;", web.render(web.Site("a.kz", proxy=FIRST, other_portals=(SECOND,))))


if __name__ == "__main__":
    if shutil.which("nginx") is None:
        print("nginx is not installed")
        sys.exit(77)
    unittest.main()
