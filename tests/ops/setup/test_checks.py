# SPDX-License-Identifier: Apache-2.0
"""Each check is ok in a model of a healthy town, and says FIX when the work that it stands for fails."""
import contextlib
import datetime
import http.server
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import threading
import time
import unittest
from unittest import mock

import sandbox
from kezek_setup.backup import links, store
from kezek_setup.base import network, paths, system
from kezek_setup.base.state import Guest, State
from kezek_setup.checks import certificate, incidents, machines, peers, survey
from kezek_setup.checks.peers import Peer
from kezek_setup.commands import check
from kezek_setup.parts import alerts, cluster, history, holidays, mail, roster, statements, web
from kezek_setup.transfer import mailbox

DAY_S = 86400
ACCEPTED = 'kezek_notifier_attempts_total{channel="%s",result="accepted"}'


class Town(sandbox.Sandbox):
    """The first machine of three voters and a backup."""

    def setUp(self):
        super().setUp()
        self.now, self.stopped, self.pages = time.time(), set(), {}
        self.metrics = {"kezek_gateway_current": 1, "kezek_gateway_pseudonyms_ready": 1, "kezek_notifier_sending": 1,
                        'kezek_notifier_failing{channel="push"}': 0, ACCEPTED % "mail": 3, ACCEPTED % "push": 3}
        self.nodes = [{"id": n, "role": "voter", "connected": True, "peer": f"m{n}:7002", "client": f"m{n}:7001",
                       "endpoint": f"m{n}:7001", "healthy": True, "trouble": "stalled", "clock": self.now * 1000,
                       "synchronized": True} for n in (1, 2, 3)]
        self.rows = {"member": self.nodes, "endpoint": self.nodes, "clock": [{"trouble": None, "members": self.nodes}],
                     "actor": [{"key_hash": key, "role": "administrator", "territory": 0} for key in "ab"]}
        self.create(paths.NODE_CONFIG, "id = 1\nadmin = node\n")
        self.create(paths.GATEWAY_CONFIG, "listen = gateway\n")
        self.create(paths.NOTIFIER_CONFIG, "mail-server = smtp://127.0.0.1\nmail-from = kezek@a.test\n")
        self.create(paths.NGINX_SITE, "server_name localhost;\nssl_certificate own.pem;\nssl_certificate_key own.key;")
        paths.SETUP.mkdir(parents=True)
        self.patch(time, "time", lambda: self.now)
        self.patch(socket, "gethostname", lambda: "here")
        self.patch(system, "is_active", lambda unit: unit not in self.stopped)
        self.patch(system, "is_enabled", lambda unit: unit != store.UNIT)
        self.patch(system, "service_log", lambda unit: " its last line")
        self.patch(network, "get_status_page", lambda address, path: self.pages.get(
            address + path, (200, "".join(f"{name} {value}\n" for name, value in self.metrics.items()))))
        self.patch(network, "addresses_of", lambda name: {"m1", "m2"})
        self.patch(web, "serves_portal", lambda site, host, may_relay=True: host not in self.stopped)
        self.patch(roster, "node_hosts", lambda: {n: f"m{n}" for n in (1, 2, 3)})
        self.smtp = mock.Mock(returncode=0)
        self.mail_client = self.patch(mail.MailServer, "run_client", mock.Mock(return_value=self.smtp))
        rows = mock.Mock(side_effect=lambda subject, *_: self.rows[subject])
        self.machine = survey.Machine(
            State(answers={"certificate": "own.pem"}, guests=[Guest("backup", machine_id="4", address="m4")]),
            mock.Mock(rows=rows, rows_despite_failure=rows), ["m1:7001"], True,
            [Peer("2", "m2", ["node", "gateway"], 2, True, self.now), Peer("3", "m3", ["node"], 3, True, self.now),
             Peer("4", "m4", ["backup"], heard=self.now)], alerts.Route("me@a.test", mail.MailServer.of_notifier()))

    def found(self, name):
        return check.CHECKS[name](self.machine)

    def turns(self, name, values, changes, words, status="FIX"):
        """The check is ok, and has STATUS and WORDS while CHANGES apply to a dictionary or an object."""
        with self.subTest(name=name, words=words):
            self.assertEqual(self.found(name).status, "ok", self.found(name))
            with (mock.patch.dict(values, changes) if isinstance(values, dict) else
                  mock.patch.multiple(values, **changes)):
                found = self.found(name)
            self.assertEqual(found.status, status, found)
            self.assertIn(words, " ".join([found.text, *found.advice]))

    def test_services(self):
        for unit in "kezekd", "kezek-gateway", "kezek-pseudonyms", "kezek-messages", "nginx":
            self.turns("services", self, {"stopped": {unit}}, f"{unit} is not running: its last line")
        self.turns("services", self, {"stopped": {"127.0.0.1"}}, "nginx does not pass")
        self.turns("services", system, {"is_enabled": lambda unit: False}, "at boot")
        for page in "node/readyz", "gateway/readyz", "gateway/readyz?of=notifier":
            self.turns("services", self.pages, {page: (503, "its cause")}, "its cause")
        for page in "node/readyz", "gateway/readyz":
            self.turns("services", self.pages, {page: (0, "timed out")}, "does not respond")

    def test_cluster(self):
        self.turns("quorum", self.machine, {"has_quorum": False}, "no quorum")
        self.turns("quorum", self.machine, {"client": None}, "accepts no key")
        self.turns("quorum", self.nodes[2], {"connected": False}, "node 3 at m3:7002 is not connected")
        self.turns("quorum", self.nodes[2], {"healthy": False}, "stalled")
        self.turns("clocks", self.nodes[1], {"clock": (self.now + 9) * 1000}, "differ by 9 s")
        self.turns("keys", self.rows, {"actor": self.rows["actor"][:1]}, "only one key")
        self.turns("keys", self.metrics, {"kezek_gateway_pseudonyms_ready": 0}, "not in use")
        self.patch(holidays, "missing", lambda *_: [])
        self.turns("holidays", holidays, {"missing": lambda *_: [holidays.DayOff(datetime.date.today())]},
                   "kezek-setup holidays")

    def test_a_place_that_is_unpublished_for_over_a_week_is_a_problem(self):
        age = "kezek_gateway_unpublished_place_age_seconds"
        self.assertEqual(self.found("lists").status, "-")
        self.metrics |= {age: 7 * DAY_S, "kezek_gateway_unpublished_place_territory": 4}
        self.turns("lists", self.metrics, {age: 7 * DAY_S + 1}, "policy set 4 --halted false")

    def test_an_unconfirmed_step_is_not_a_disagreement(self):
        self.rows["clock"][0]["trouble"] = "a forward step is not confirmed yet"
        self.nodes[0]["unconfirmed_ms"] = 55 * DAY_S * 1000
        self.assertEqual(self.found("clocks").problems[0].subject, "the nodes' time is not confirmed")
        self.assertIn("correct them and their time server", self.found("clocks").advice[0])
        self.nodes[0]["clock"] += self.nodes[0]["unconfirmed_ms"]
        self.assertEqual(self.found("clocks").problems[0].subject, "the clocks disagree")

    def test_a_time_service_is_installed_only_where_there_is_none(self):
        self.nodes[0]["synchronized"] = False
        for service, expected in (("ntpsec installed time-daemon", "enable --now ntpsec"),
                                  ("openntpd installed ntp-server, time-daemon", "enable --now openntpd"),
                                  ("chrony config-files time-daemon", "apt install systemd-timesyncd")):
            self.patch(system, "run", mock.Mock(return_value=f"bash installed \n{service}\nzsh installed \n"))
            self.assertTrue(self.found("clocks").advice[0].endswith(expected), self.found("clocks"))

    def test_a_time_from_a_clock_that_was_ahead_hides_no_failure(self):
        machines.record_round({})
        self.turns("upkeep", self, {"now": self.now - 55 * DAY_S}, "which is in the future")
        self.assertTrue(Peer("4", "m4", ["backup"], heard=self.now + 5 * 3600).is_lost)
        self.patch(links, "latest_report", lambda guest: mailbox.Report(self.now + 55 * DAY_S, "4", "m4", ""))
        self.assertIn("last reported at", links.problem_of(self.machine.state.guests[0]))

    def test_unprotected_deadlines_are_shown_without_an_alert(self):
        self.rows["territory"] = [{"territory": n, "protect_deadlines": True} for n in range(1, 100)]
        self.turns("deadlines", self.machine, {"has_quorum": False}, "cannot be checked", "-")
        self.turns("deadlines", self.rows["territory"][6], {"protect_deadlines": False}, "in 1 of 99 territories", "-")

    def test_machines_and_portals(self):
        _, third, backup = self.machine.others
        self.turns("machines", third, {"responds": False}, "invite node --replaces 3")
        self.turns("machines", third, {"heard": self.now - 300}, "its upkeep last reported 5 minutes ago")
        self.turns("machines", backup, {"heard": None}, "has never reported")
        self.turns("machines", backup, {"heard": self.now - 300}, "invite backup")
        self.turns("portals", self.machine, {"others": [third, backup]}, "a single portal")
        self.machine.state.guests.append(Guest("gateway"))
        self.patch(links, "latest_report", lambda guest: mailbox.Report(self.now, "2", "m2", ""))
        self.turns("portals", self.machine, {"others": [third, backup]}, "is joining", "-")
        self.turns("portals", self, {"stopped": {"m2"}}, "no further portal answers", "-")
        self.turns("portals", network, {"addresses_of": lambda name: {"m1"}}, "DNS record", "-")

    def test_a_lost_first_machine_is_one_alert_whose_advice_names_a_survivor(self):
        paths.GATEWAY_CONFIG.unlink()
        self.machine.state = State(link={"kind": "node"})
        self.machine.others[1] = Peer("1", "m1", ["first", "gateway", "node"], 1)
        self.nodes[0]["connected"] = False
        findings = {name: self.found(name) for name in ("machines", "quorum")}
        self.assertEqual(incidents.Observation(findings, {}).roots, {"the machine at m1 does not respond"})
        self.assertIn("on m2, with the recovery file: sudo kezek-setup take-over", str(findings))
        self.machine.has_quorum = False
        self.assertNotRegex(str([findings, self.found("quorum")]), "(?i)on the first machine|(on|if) m1")
        self.machine.responding = []
        self.assertIn("invite restore", str(self.found("machines")))

    def test_a_silent_first_machine_is_not_its_own_successor(self):
        paths.GATEWAY_CONFIG.unlink()
        self.machine.state = State(link={"kind": "backup"})
        self.machine.others = [Peer("1", "m1", ["first", "gateway", "node"], 1, True, self.now - 300)]
        self.assertIn("invite restore", str(self.found("machines")))

    def test_the_statements_of_an_old_parcel_are_not_trusted(self):
        listed = [roster.Machine(name, name, ["node"]) for name in ("m2", "m3")]
        self.patch(roster, "load", lambda state: roster.Roster(listed))
        self.patch(peers, "responds", lambda host, port: True)
        for age_s, is_reporter in (600, False), (7200, True):
            statements.receive({"m2": {}}, self.now - age_s)
            self.assertEqual(peers.is_reporter(peers.find(State(machine_id="m3", link={"kind": "node"}))), is_reporter)

    def test_a_further_gateway_whose_key_was_revoked_is_invited_again(self):
        self.create(paths.GATEWAY_KEY, cluster.Key.generate().pem)
        self.patch(cluster, "connect", mock.MagicMock())
        self.turns("services", self.pages, {"gateway/readyz": (503, "refused")}, "actor add --role portal")
        self.machine.state = State(link={"kind": "gateway"})
        self.turns("services", self.pages, {"gateway/readyz": (503, "refused")}, "invite gateway")

    def test_a_retired_machine_still_checks_its_node(self):
        self.create(paths.RETIRED, "Another has taken its place.")
        self.patch(cluster, "local_target", list)
        self.stopped = {"kezekd"}
        self.assertEqual(check.run(mock.Mock(key=None)), 1)
        self.assertRegex(self.output.getvalue(), "FIX +machines +Another has.*\n.*\nFIX +services +kezekd is not run")

    def test_a_replaced_machine_is_only_told_to_retire(self):
        self.stopped = {"kezekd"}
        self.machine.state.cluster_ids, self.machine.has_left = ["a"], True
        self.assertNotIn("enable", str(self.found("services").advice))
        self.machine.client = None
        for self.machine.retirement in "", "Another has taken its place.":
            advice = [line for name in check.CHECKS for line in check.run_check(name, self.machine).advice]
            self.assertEqual([line.rpartition(": ")[2] for line in advice], ["sudo kezek-setup retire"])

    def test_only_a_quorum_can_say_that_the_node_has_left(self):
        self.create(paths.NODE_CONFIG, "id = 1\nclient = m1:7001\n")
        self.patch(cluster, "connect", mock.MagicMock())
        other = {"endpoint": "m2:7001", "node": 2, "confirmed": True}
        for rows, has_left in (([other], True), ([other | {"confirmed": False}], False), ([], False),
                               ([other, other | {"endpoint": "m1:7001", "node": None}], False),
                               ([other, other | {"endpoint": "moved:7001", "node": 1}], False)):
            self.patch(system, "attempt", mock.Mock(return_value=mock.Mock(stdout=json.dumps(rows))))
            self.assertEqual(survey.has_node_left(State(cluster_ids=["a"])), has_left, rows)

    def test_a_node_of_another_cluster_is_recognized_by_its_reason(self):
        self.patch(cluster, "connect", lambda _: contextlib.nullcontext(cluster.Cluster([])))
        for row, is_restored in (({"reason": "other_cluster", "trouble": "reworded"}, True),
                                 ({"reason": None, "trouble": "halted: node 1 belongs to cluster 01"}, False)):
            printed = json.dumps([row | {"endpoint": "m1:7001"}])
            self.patch(system, "attempt", mock.Mock(return_value=mock.Mock(stdout=printed)))
            self.assertEqual(survey.find_restored_nodes(), ["m1:7001"] * is_restored, row)

    def test_a_machine_is_not_referred_to_itself(self):
        self.nodes[0]["healthy"] = False
        for self.machine.has_quorum in True, False:
            self.assertNotIn("If m1", str(self.found("quorum").advice))
        self.assertRegex(str(self.found("quorum").advice), "If m2 is running.*When two of three nodes are lost")

    def test_an_outdated_cluster_file_is_the_only_alert(self):
        self.machine.restored, self.machine.responding, self.machine.has_quorum = ["m1:7001"], [], False
        self.pages["gateway/readyz"] = 503, "its cause"
        findings = {name: self.found(name) for name in ("services", "quorum")}
        self.assertEqual(incidents.Observation(findings, {}).roots, {"the cluster file is outdated on here"})

    def test_a_cluster_that_was_restored_by_hand_stays_the_towns_own(self):
        for former, is_own in ("other", False), ("old", True):
            state = State(cluster_ids=["old"])
            paths.NODE_CONFIG.unlink()
            state.write_configuration(paths.NODE_CONFIG, b"cluster-id = old\n")
            self.create(paths.NODE_CONFIG, "cluster-id = new\n")
            self.create(paths.CLUSTER_FILE, json.dumps({"cluster": "new", "nodes": [{"id": 1, "client": "m1:7001"}],
                                                        "cluster nodes": [{"cluster": former}]}))
            cluster.adopt_restored_cluster(state)
            self.assertEqual(("new" in state.cluster_ids, state.may_replace(paths.NODE_CONFIG)), (is_own, is_own))

    def test_the_nodes_of_a_restored_cluster_are_found_without_a_client_address(self):
        found = history.History("")
        found.add(b'{"type": "membership", "members": [{"id": 1, "peer": "m1:7002", "client": "", "key": "k"}]}')
        self.assertEqual(found.nodes, [{"id": 1, "client": "m1:7001", "key": "k"}])

    def test_disks(self):
        usage = self.patch(shutil, "disk_usage", mock.Mock(return_value=mock.Mock(free=1 << 40)))()
        self.turns("disks", usage, {"free": 60 << 20}, "only 0.1 GiB")
        self.turns("disks", usage, {"free": 0}, "No space left")
        self.turns("disks", os, {"fdatasync": mock.Mock(side_effect=OSError(5, "I/O error"))}, "I/O error")
        self.patch(os, "fdatasync", lambda descriptor: signal.pause())
        self.patch(survey, "DISK_TIMEOUT_S", 0.1)
        self.assertIn(f"the disk of {paths.SETUP} does not answer", self.found("disks").text)

    def test_channels(self):
        self.turns("mail", self.smtp, {"returncode": 1, "stderr": f"to {mail.OUTSIDE_RECIPIENT}: 554 no relaying"},
                   "outside recipients, such as families: 554 no relaying")
        for name, channel in ("mail", "mail"), ("channels", "push"):
            self.turns(name, self.pages, {f"gateway/readyz?of={channel}": (503, "its reply")}, "its reply")
            self.turns(name, self.metrics, {ACCEPTED.replace("accepted", "no_recipient") % channel: 11}, "not exist")
            self.turns(name, self.metrics, {f'kezek_notifier_backlog{{channel="{channel}"}}': 21}, "21 notifications")
            self.turns(name, self.metrics, {ACCEPTED % channel: 0}, "has sent no", "-")
            self.turns(name, self.metrics, {"kezek_notifier_sending": 0}, "sending", "-")
        self.turns("channels", self.metrics, {"kezek_notifier_store_damage": 1}, "damaged")

    def test_the_upkeep_does_not_log_in_each_minute(self):
        self.machine.is_upkeep = True
        for _ in range(15):
            self.found("alerts")
            self.now += 60
        self.assertEqual(self.mail_client.call_count, 2)

    def test_the_upkeep_repeats_a_refused_login_only_each_hour(self):
        self.machine.is_upkeep = True
        self.smtp.returncode, self.smtp.stderr = os.EX_NOPERM, "535 wrong password"
        for self.now in range(0, 7200, 600):
            self.assertIn("535", self.found("alerts").text)
        self.assertEqual(self.mail_client.call_count, 2)

    def test_a_server_that_has_blocked_the_notifier_gets_no_probe_and_no_alert(self):
        self.pages["gateway/readyz?of=mail"] = 503, "paused for 60 more minutes"
        with mock.patch.dict(self.metrics, {'kezek_notifier_blocked_seconds{channel="mail"}': 3600}):
            self.assertIn("paused for 60", self.found("mail").text)
            self.assertIn("daily limit", self.found("alerts").text)
            self.assertRaisesRegex(system.Failure, "daily limit", self.machine.route.send, "subject", "text")
        self.mail_client.assert_not_called()
        self.now += 600
        self.assertEqual(self.found("alerts").status, "ok")

    def test_alerts_and_upkeep(self):
        self.turns("alerts", self.machine, {"route": alerts.Route()}, "--email")
        self.turns("alerts", self.machine, {"route": alerts.Route("me@a.test")}, "--mail-server")
        self.turns("alerts", self.smtp, {"returncode": 65, "stderr": "to me@a.test: 550"}, "to me@a.test: 550")
        machines.record_round({})
        self.turns("upkeep", self, {"stopped": {machines.TIMER}}, "is not running")
        self.turns("upkeep", self, {"now": self.now + 300}, "sends no alerts")
        for status in "-", "FIX":
            machines.record_round({"mailboxes": "its cause"})
            self.assertEqual(self.found("upkeep").status, status)
            self.now += 300

    def test_backup(self):
        report = mailbox.Report(self.now, "4", "m4", '{"another subject": "text"}')
        self.patch(links, "latest_report", lambda guest: report)
        for problem in "disk full", "{}disk full":
            self.turns("backup", vars(report), {"problem": problem}, "reports: disk full")
        self.turns("backup", self.machine.state, {"guests": []}, "invite backup")
        self.turns("backup", links, {"latest_report": lambda guest: None}, "m4 does not follow this machine yet")
        self.patch(store, "CATCH_UP_TIMEOUT_S", 0)
        self.create(paths.BACKUP_STATUS, "its cause\n")
        self.assertIn("its cause", store.mirror_problem())
        self.create(paths.BACKUP_STATUS, "ready\n")
        self.now += DAY_S
        self.assertIn("hangs", store.mirror_problem())

    def serve_certificate(self, days):
        pem, key = self.root / f"{days}.pem", self.root / "key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-days", str(days), "-subj",
                        "/CN=localhost", "-keyout", key, "-out", pem], check=True, capture_output=True)
        self.enterContext(mock.patch.dict(os.environ, SSL_CERT_FILE=str(pem)))
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pem, key)
        listener = self.enterContext(tls.wrap_socket(socket.create_server(("127.0.0.1", 0)), server_side=True))
        self.patch(certificate, "PORT", listener.getsockname()[1])

        def serve():
            while listener.fileno() >= 0:
                with contextlib.suppress(OSError):
                    listener.accept()[0].close()

        threading.Thread(target=serve, daemon=True).start()

    def test_the_served_certificate_is_judged_by_its_lifetime(self):
        for days, at_renewal, overdue in (6, 3, 1.9), (45, 14, 11), (90, 29, 22), (398, 29, 24):
            self.serve_certificate(days)
            self.turns("certificate", self, {"now": self.now + (days - at_renewal) * DAY_S}, "valid until", "ok")
            self.turns("certificate", self, {"now": self.now + (days - overdue) * DAY_S}, "Replace own.pem")
        late = {"now": self.now + 397 * DAY_S}
        self.machine.state = State(link={"kind": "gateway"})
        self.turns("certificate", self, late, "serves a copy")
        self.create(paths.NGINX_SITE, "server_name localhost;\nset_real_ip_from 127.0.0.1;")
        self.turns("certificate", self, late, "on your proxy")
        os.environ["SSL_CERT_FILE"] = str(self.root / "6.pem")
        self.assertIn("browsers will refuse", self.found("certificate").text)


class Relay(sandbox.Sandbox):
    def test_a_portal_that_only_relays_does_not_count(self):
        class Nginx(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response_only(statuses[self.headers["Host"]])
                self.end_headers()

        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Nginx))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        self.patch(web, "PROXY_PORT", server.server_port)
        for own_gateway in 200, 502:
            statuses = {"a.test": 200, web.failover.RELAYED_NAME: own_gateway}
            self.assertEqual(web.serves_portal(web.Site("a.test", proxy="proxy"), "127.0.0.1", may_relay=False),
                             own_gateway == 200)


if __name__ == "__main__":
    unittest.main()
