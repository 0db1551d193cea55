#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Runs client/examples/http/backend.py against a sandbox of three nodes, through crashes and restores.

A proxy sees each request of the back end, so that a fault happens at a chosen request, and not at a chosen time.
"""
import contextlib
import json
import signal
import sqlite3
import subprocess
import sys
import tempfile
import unittest

from local_server import LocalServer, forward
from sandbox import PATIENCE_S, ROOT, Sandbox, cluster, iin, output_of, run

import kezek

BACKEND = sys.executable, ROOT / "client/examples/http/backend.py"
YEAR = 2021  # The sample children have another year.


def is_write(request):
    return request.method == "POST"


def is_first_page(request):
    return "/changes" in request.path and "after=" not in request.path


class Backend(unittest.TestCase):
    def setUp(self):
        self.town = self.enterContext(Sandbox("--failover"))
        self.proxy = self.enterContext(LocalServer(self.forward))
        home = self.enterContext(tempfile.TemporaryDirectory())
        variables = {"KEZEK_PORTAL": self.proxy.url, "KEZEK_KEY": str(self.town.directory / "department.key")}
        self.options = {"cwd": home, "env": self.town.environment | variables}
        self.db = self.enterContext(contextlib.closing(sqlite3.connect(f"{home}/portal.db", timeout=PATIENCE_S)))
        self.codes = {}

    def forward(self, request):
        return forward(request, self.town.port)

    def backend(self, *words):
        return output_of(*BACKEND, *words, **self.options).strip()

    def apply(self, *serials):
        self.codes |= {iin(serial): self.backend("apply", iin(serial), YEAR) for serial in serials}

    def sync(self):
        """Returns the requests that it took."""
        self.proxy.requests.clear()
        self.backend("sync")
        return list(self.proxy.requests)

    @contextlib.contextmanager
    def fault_at(self, is_chosen, fault):
        """FAULT responds to the first chosen request."""
        def respond(request):
            if not is_chosen(request):
                return self.forward(request)
            self.proxy.respond = self.forward
            return fault(request)

        self.proxy.respond = respond
        yield
        self.assertEqual(self.proxy.respond, self.forward, "the chosen request was not sent")

    def crash_at(self, is_chosen, *, is_delivered):
        def kill(request):
            if is_delivered:
                self.assertLess(self.forward(request).status, 300)
            cluster.wait_for(lambda: processes)[0].kill()

        processes = []
        with self.fault_at(is_chosen, kill):
            processes.append(subprocess.Popen([*BACKEND, "sync"], **self.options))
            self.assertEqual(processes[0].wait(), -signal.SIGKILL)

    def number(self, serial):
        return self.db.execute("SELECT number FROM child WHERE iin = ?", (iin(serial),)).fetchone()[0]

    def assert_equal_to_kezek(self):
        """Compares with what an administrator and the families read, and not with the feed."""
        url, directory = self.town.environment["KEZEK_PORTAL"], self.town.directory
        staff = kezek.Staff(url, kezek.Key(directory / "administrator.key"))
        rows, cursor = [], 0
        while cursor is not None:
            page = staff.get("territories", 1, "applications", query={"cursor": cursor}).json
            for listed in page["applications"]:
                child = staff.get("applications", listed["application"]).json
                rows.append((child["application"], child["state"], child["category"],
                             child["family"].get("kindergarten"), child["family"].get("last_day") or child["last_day"]))
            cursor = page.get("next")
        self.assertEqual(self.db.execute("SELECT * FROM application ORDER BY number").fetchall(), sorted(rows))

        children = self.db.execute("SELECT iin, code, number FROM child").fetchall()
        self.assertEqual(sorted(child[:2] for child in children), sorted(self.codes.items()))
        partner = kezek.Partner(url, kezek.Key(directory / "company.key"))
        for _, code, number in children:
            self.assertIn("family", partner.get("applications", number, code=code).json)

    def test_its_rows_equal_those_of_kezek_after_each_fault(self):
        for step in self.crash, self.lose_the_leader, self.restore, self.restore_before_the_feed_has_the_write, \
                self.restore_before_a_write:
            step()
            self.assert_equal_to_kezek()
        self.assertEqual(self.db.execute("SELECT * FROM outbox WHERE entry IS NULL").fetchall(), [])
        self.check_refusals()

    def crash(self):
        self.apply(1, 2, 3)
        self.crash_at(is_first_page, is_delivered=True)
        self.crash_at(is_write, is_delivered=False)
        self.crash_at(is_write, is_delivered=True)
        self.sync()
        self.assertEqual(len(self.sync()), 1)

    def lose_the_leader(self):
        def kill_leader_and_lose_the_response(request):
            self.forward(request)
            self.town.command("kill-leader")

        self.apply(4)
        self.town.kezek("vacancy", 1, YEAR, "ordinary", 2)
        with self.fault_at(is_write, kill_leader_and_lose_the_response):
            self.sync()

    def restore(self):
        self.town.command("next-day")
        process = subprocess.Popen([*BACKEND, "run"], **self.options)
        with process, contextlib.ExitStack() as stack:
            stack.callback(process.kill)
            cluster.wait_for(lambda: self.db.execute("SELECT count(*) FROM child WHERE state = 'called'").fetchone()[0]
                             == 2, what="two calls")
        self.apply(5)
        self.sync()
        kept = self.number(5)
        self.backend("claim", iin(1), 1)
        self.apply(6, 7)
        self.sync()
        lost = self.number(7)

        self.town.command("restore", kept)
        while self.town.kezek("apply", "--territory", 1, "--birth-year", YEAR, "--kind", "ordinary", "--category",
                              "first_priority", "--child", kezek.new_request_id())[0]["index"] < lost:
            pass  # Other children take the lost numbers.
        self.crash_at(is_first_page, is_delivered=False)
        writes = [request.path.rpartition("/")[2] for request in self.sync() if is_write(request)]
        self.assertEqual(writes, ["claim", "applications", "applications"])
        self.assertEqual(self.number(5), kept)
        self.assertEqual(self.town.kezek("show", self.number(1))[0]["state"], "referred")

    def restore_before_the_feed_has_the_write(self):
        def lose_the_entry(request):
            reply = self.forward(request)
            self.town.command("restore", json.loads(reply.body)["application"] - 1)
            return reply

        self.apply(8)
        with self.fault_at(is_write, lose_the_entry):
            self.sync()

    def restore_before_a_write(self):
        """The claim gets 401, because its application was lost. Repeated, it gets the rules' answer."""
        def lose_the_application(request):
            self.town.command("restore", lost - 1)
            return self.forward(request)

        self.apply(11)
        self.sync()
        lost = self.number(11)
        self.backend("claim", iin(11), 1)
        with self.fault_at(is_write, lose_the_application):
            writes = [request.path.rpartition("/")[2] for request in self.sync() if is_write(request)]
        self.assertEqual(writes, ["claim", "applications", "claim"])
        with self.db:
            self.db.execute("DELETE FROM outbox WHERE iin = ? AND refusal IS NOT NULL", (iin(11),))

    def check_refusals(self):
        """The sixth application of one child exceeds a daily limit, and must not delay the next child."""
        for _ in range(6):
            self.backend("apply", iin(9), YEAR + 20)
        self.apply(10)
        self.sync()
        self.assert_equal_to_kezek()
        outcomes = self.db.execute("SELECT refusal IS NOT NULL, not_before > 0 FROM outbox WHERE iin = ?", (iin(9),))
        self.assertEqual(outcomes.fetchall(), [(1, 0)] * 5 + [(0, 1)])
        self.assertIn("has no accepted application", run(*BACKEND, "claim", iin(9), 1, **self.options).stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
