#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that a gateway and a notifier report what keeps them from working, also without traffic.

tests/cluster/failure_matrix.py covers each single failure while families write.
"""
from __future__ import annotations

import contextlib
import os
import pathlib
import secrets
import shutil
import re
import signal
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent / "notify"))

import office  # noqa: E402
import portal  # noqa: E402
from mail_server import FAULTS  # noqa: E402
from mailing_town import MailingTown  # noqa: E402
from notifying_town import QUEUE  # noqa: E402

# isort: split
import network  # noqa: E402
from small_disk import SmallDisk  # noqa: E402

INSTANT = "2026-11-24T10:00:00+05:00"
NOTIFIER = "/readyz?of=notifier"


def wait_for_verdict(town, status, words="", path="/readyz"):
    try:
        town.wait_for(lambda: (page := town.get(path))[0] == status and words in page[1].decode())
    except TimeoutError:
        raise AssertionError(f"expected {status} with {words!r} from {path}, but got {town.get(path)}") from None


def gateway_log(town):
    return (town.directory / "gateway.log").read_text()


def set_role(town, actor, who, role):
    """Unlike Town.kezek(), this does not wait for the gateway, which may lose the right to see the entry."""
    key = town.kezek("key", "show", who=who).strip()
    subprocess.run([portal.KEZEK, "--key", town.directory / "chief/kezek/key", "--endpoints", town.nodes.endpoints,
                    "actor", "set", str(actor), "--role", role, "--territory", "0", "--key-hash", key],
                   check=True, capture_output=True)


def apply(town, child, **fields):
    body = QUEUE | {"iin": portal.iin(child), "secret_hash": portal.Code().hash} | fields
    return town.post("/api/v1/applications", body)[0]


@contextlib.contextmanager
def stopped(process):
    process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        process.send_signal(signal.SIGCONT)


class Case(unittest.TestCase):
    def expect_unwritable(self, town, cause):
        wait_for_verdict(town, 503, cause)
        self.assertEqual(town.figure("writable"), 0)
        self.assertRegex(gateway_log(town), f"writes_unavailable .*{cause}")
        self.assertEqual(town.get("/api/v1/territories")[0], 200)

    def expect_recovery(self, town):
        wait_for_verdict(town, 200)
        self.assertEqual((town.figure("writable"), apply(town, 99)), (1, 201))
        self.assertIn("writes_available", gateway_log(town))


class Verdicts(Case):
    def test_a_key_that_may_only_read_and_a_refusing_mail_server_are_reported(self):
        with MailingTown() as town:
            wait_for_verdict(town, 200, "0 notifications", "/readyz?of=mail")
            self.assertEqual(town.get("/readyz?of=fax")[0], 400)
            town.mail.fault = FAULTS["relay_denied"]
            town.subscribe("mail", "family@example.kz")
            set_role(town, 2, "gateway", "auditor")
            wait_for_verdict(town, 503, "relay not permitted", "/readyz?of=mail")
            self.assertEqual((town.get(NOTIFIER)[0], town.get("/readyz?of=push")[0]), (200, 200))
            town.mail.repair()
            self.expect_unwritable(town, "--role portal")
            set_role(town, 2, "gateway", "portal")
            self.expect_recovery(town)
            wait_for_verdict(town, 200, "1 notification was", "/readyz?of=mail")


class Outages(Case):
    def test_a_lost_quorum_and_a_revoked_key_are_reported(self):
        with portal.Town(INSTANT, 3) as town:
            self.assertEqual(town.get(NOTIFIER)[0], 404)
            with stopped(town.nodes[1].process), stopped(town.nodes[2].process):
                self.expect_unwritable(town, "quorum")
            wait_for_verdict(town, 200)
            set_role(town, 2, "gateway", "none")
            self.expect_unwritable(town, "revoked")
            set_role(town, 2, "gateway", "portal")
            self.expect_recovery(town)

    def test_an_outage_repeats_no_message_and_ends_with_the_connection(self):
        def messages():
            return re.findall(r"ledger text=(127\..*)", gateway_log(town)[start:])

        with portal.Town(INSTANT, 3) as town:
            for number in 1, 2:
                town.nodes[number].kill()
            start = len(gateway_log(town))
            self.expect_unwritable(town, "quorum")
            self.assertCountEqual(messages(), set(messages()))
            town.nodes[1].start()
            self.expect_recovery(town)
            town.wait_for(lambda: "connected to node" in messages()[-1])

    def test_applications_that_a_ready_leader_turns_away_are_reported(self):
        with portal.Town(INSTANT) as town:
            town.nodes[1].restart("--refusals-per-minute", "1").wait_ready()
            town.wait_for(lambda: apply(town, 1, birth_year=2030) == 503)  # The rules' refusal uses up the quota.
            self.expect_unwritable(town, "the last application failed")
            town.set_clock("2026-11-24T11:00:00+05:00")
            self.assertEqual(apply(town, 2), 201)
            self.expect_recovery(town)

    def test_a_hung_notifier_stops_contacts_but_not_applications(self):
        with MailingTown() as town:
            with stopped(town.processes["messages"]):
                wait_for_verdict(town, 503, "is hung", NOTIFIER)
                number, code = town.apply()
                status, problem = town.post(f"/api/v1/applications/{number}/addresses/contact?lang=en", {}, code)
                self.assertEqual((status, town.get("/readyz")[0]), (503, 200))
                self.assertIn("cannot be confirmed", problem["title"])
            wait_for_verdict(town, 200, path=NOTIFIER)

    def test_a_replaced_notifier_sends_nothing_from_a_node_that_missed_the_revocation(self):
        with MailingTown(nodes=3) as town:
            town.mail.fault = FAULTS["greylisted"]
            family = town.subscribe("mail", "family@example.kz")
            town.wait_for(lambda: town.outcome(family) == "trying")
            old, *others = town.nodes
            with stopped(town.processes["messages"]):
                old.kill()
                set_role(town, 3, "messages", "none")
                for node in others:
                    node.kill()
                self.expect_unwritable(town, "quorum")  # This outlasts the notifier's last confirmation.
                old.start().wait_live()
                town.mail.repair()
            town.wait_for(lambda: town.mail.messages or "sending_unavailable" in town.log())
            town.wait_for(lambda: town.mail.messages or b"has confirmed for" in town.get(NOTIFIER)[1])
            status, _ = town.get(f"/api/v1/applications/{family[0]}/addresses",
                                 Authorization=f"Receipt {family[1].digits}")
            self.assertEqual((town.mail.messages, status), ([], 503))
            for node in others:
                node.start()
            wait_for_verdict(town, 503, "--role auditor", NOTIFIER)
            self.assertEqual((town.mail.messages, town.metric("notifier_sending")), ([], 0))
            set_role(town, 3, "messages", "auditor")
            town.wait_for(lambda: town.mail.messages and "sending_available" in town.log())


class Firewall(Case):
    def test_a_blocked_voter_is_reported_before_and_while_it_leads(self):
        if network.ENTERED not in os.environ:
            self.skipTest("needs a network namespace")
        network.shell("ip link set lo up; ip rule add pref 100 lookup local; ip rule del pref 0")
        with portal.Town(INSTANT, 3) as town:
            set_role(town, 9, "chief", "operator")
            town.kezek("leader", "move", 1)
            blocked = town.nodes[3]
            gauge = f'voter_reachable{{node="3",address="{blocked.endpoint}"}}'
            proposals = town.nodes[1].metrics()["kezek_proposals_total"]
            network.shell(f"ip rule add pref 10 ipproto tcp dport {blocked.client} unreachable")
            town.wait_for(lambda: "voter_unreachable node=3" in gateway_log(town))
            wait_for_verdict(town, 200)
            self.assertEqual((town.figure(gauge), town.nodes[1].metrics()["kezek_proposals_total"]), (0, proposals))
            with contextlib.suppress(RuntimeError):  # The command cannot reach the new leader either.
                town.kezek("leader", "move", 3, "--timeout", 5)
            self.expect_unwritable(town, blocked.endpoint)
            network.shell("ip rule del pref 10")
            self.expect_recovery(town)
            town.wait_for(lambda: town.figure(gauge) == 1)


class Disks(Case):
    def setUp(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        try:
            self.disk = SmallDisk(directory, "disk", 512 << 20, "ext4")
        except OSError as error:
            self.skipTest(str(error))
        self.addCleanup(self.disk.unmount)

    def on_disk(self, town, name):
        (self.disk.path / name).mkdir(0o700)
        (town.directory / name).symlink_to(self.disk.path / name)
        return town

    def test_a_leader_whose_disk_hangs_is_reported(self):
        with portal.Town(INSTANT) as town:
            town.nodes.stop()
            town.nodes[1].directory = shutil.move(town.nodes[1].directory, self.disk.path)
            town.set_clock("2026-11-24T11:00:00+05:00")
            with self.disk.frozen():
                self.assertIn(apply(town, 1), (503, 504))
                self.expect_unwritable(town, "disk")
            self.expect_recovery(town)

    def test_a_gateway_serves_families_after_an_invitation_met_its_hung_disk(self):
        with self.on_disk(portal.Town(INSTANT), "copy") as town:
            administrator = office.Member(town, 10, "administrator")
            path = "/api/v1/territories/1/invitations"
            wanted = {"kindergartens": [{"kindergarten": 1, "version": None, "secret_hash": secrets.token_hex(32)}]}
            with self.disk.frozen():
                self.assertEqual((administrator.read(path, wanted)[0], administrator.read(path)[0]), (503, 503))
                wait_for_verdict(town, 503, "disk")
                self.assertEqual((town.figure("writable"), apply(town, 1)), (0, 201))
            wait_for_verdict(town, 200)
            town.wait_for(lambda: administrator.read(path)[0] == 200)

    def test_an_idle_notifier_reports_a_full_hung_or_emptied_store(self):
        with self.on_disk(MailingTown(), "addresses") as town:
            wait_for_verdict(town, 200, path=NOTIFIER)
            town.wait_for(lambda: self.disk.fill() or b"space" in town.get(NOTIFIER)[1])
            self.disk.make_room()
            town.join()
            wait_for_verdict(town, 200, path=NOTIFIER)
            with self.disk.frozen():
                wait_for_verdict(town, 503, "disk", NOTIFIER)
            wait_for_verdict(town, 200, path=NOTIFIER)
            shutil.rmtree(self.disk.path / "addresses")
            wait_for_verdict(town, 503, "removed", NOTIFIER)
            self.assertEqual(town.metric("notifier_sending"), 0)


if __name__ == "__main__":
    if sys.argv[1:] == ["Firewall"]:
        network.enter()
    result = unittest.main(exit=False, verbosity=2).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
