#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A resumed event stream reports a restored ledger, and does not mistake a lagging mirror for one."""
import contextlib
import http.client
import json
import secrets
import shutil
import subprocess
import unittest

import contract
import portal


class Resumed(unittest.TestCase):
    def setUp(self) -> None:
        self.town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))

    def apply(self, child: int) -> int:
        status, body = self.town.post("/api/v1/applications", {
            "territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(child), "secret_hash": "ab" * 32})
        assert status == 201 and isinstance(body, dict), body
        return int(body["application"])

    def open(self, query: str, last: str | None = None) -> dict[str, str]:
        """Returns the status, and the fields of the first event."""
        headers = {"Kezek-Index": "1"} | ({"Last-Event-ID": last} if last else {})  # The larger index counts.
        connection = http.client.HTTPConnection("127.0.0.1", self.town.port, timeout=60)
        with contextlib.closing(connection):
            connection.request("GET", f"/api/v1/events?{query}", headers=headers)
            with connection.getresponse() as response:
                fields = {"status": str(response.status)}
                while response.status == 200 and "data" not in fields and (line := response.readline()):
                    name, _, value = line.decode().strip().partition(": ")
                    fields[name] = value
                if "data" in fields:
                    contract.check_event(fields["event"], json.loads(fields["data"]))
                else:
                    contract.check("GET", "/api/v1/events", response.status, response.headers["Content-Type"],
                                   response.read())
                return fields

    def test_each_kind_of_stream_reports_a_restore(self) -> None:
        town, node = self.town, next(iter(self.town.nodes))
        first = self.apply(1)
        kept = self.open(f"from={first}&ids=timed")["id"]
        town.nodes.stop()
        shutil.copytree(node.directory, town.directory / "backup")
        town.nodes.start().wait_ready()
        last = max(self.apply(child) for child in range(2, 22))
        queries = [f"application={first}", "territory=1", f"from={last}"]
        lost = {query: self.open(f"{query}&ids=timed")["id"] for query in queries}
        self.apply(22)
        for query in queries:
            self.assertTrue(self.open(query)["id"].isdigit())
            self.assertEqual(self.open(query, lost[query])["status"], "200")

        town.stop("gateway")
        town.nodes.stop()
        shutil.rmtree(town.directory / "copy")
        shutil.rmtree(node.directory)
        shutil.copytree(town.directory / "backup", node.directory)
        town.set_clock("2026-11-24T12:00:00+05:00")
        town.start_gateway()
        for query in queries:
            self.assertEqual([self.open(query, each)["status"] for each in (str(last), lost[query])], ["404", "404"])
        self.assertEqual(self.open(f"from={last + 1}")["event"], "again")

        child, end = 100, max(int(each.partition("@")[0]) for each in lost.values())
        while self.apply(child) <= end:
            child += 1
        for query in queries:
            statuses = [self.open(query, each)["status"] for each in (lost[query], kept, str(first))]
            self.assertEqual(statuses, ["404", "200", "200"], query)
        self.assertEqual(self.open("from=1", kept)["id"], str(first + 1))
        self.assertEqual(self.open("ids=other")["status"], "400")
        self.assertEqual(self.open("territory=1&ids=timed", f'"{kept}"')["status"], "400")

    def test_each_kind_of_id_ends_the_stream_of_a_lost_application(self) -> None:
        town, node = self.town, self.town.nodes[1]
        kept = self.apply(1)
        town.nodes.stop()
        shutil.copytree(node.directory, town.directory / "backup")
        town.nodes.start().wait_ready()
        lost = max(self.apply(child) for child in range(2, 22))
        plain = self.open(f"application={lost}")["id"]
        self.assertTrue(plain.isdigit())

        town.stop("gateway")
        town.nodes.stop()
        for directory in node.directory, town.directory / "copy", *town.directory.glob("*/kezek/known"):
            shutil.rmtree(directory)
        node.cluster_id = secrets.token_hex(16)
        subprocess.run([portal.KEZEK, "snapshot", "restore", town.directory / "backup", "--data", node.directory,
                        "--cluster-id", node.cluster_id, "--cluster", node.roster], check=True, capture_output=True)
        town.set_clock("2026-11-24T12:00:00+05:00")
        town.start_gateway()
        child = 100
        while self.apply(child) <= int(plain):
            child += 1
        timed = self.open(f"application={kept}")["id"]
        for query, last, status in ((f"application={lost}", plain, "404"), (f"from={lost}", plain, "404"),
                                    (f"application={kept},{lost}", str(kept), "404"),
                                    (f"application={kept}", str(kept), "200"), (f"application={lost}", timed, "200")):
            self.assertEqual(self.open(query, last)["status"], status, (query, last))

    def test_a_gateway_that_may_only_lag_reports_no_restore(self) -> None:
        number = self.apply(1)
        self.town.nodes.stop()
        self.assertEqual(self.open(f"application={number}", str(number + 1000))["status"], "503")


if __name__ == "__main__":
    unittest.main()
