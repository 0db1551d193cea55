#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Live events: entries have no gap and no repeat, also when the gateway is killed in between."""
import http.client
import json
import os
import re
import unittest

import portal

QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}


class Stream:
    """One listener."""

    def __init__(self, town: portal.Town, query: str, last: int | None = None) -> None:
        self.connection = http.client.HTTPConnection("127.0.0.1", town.port, timeout=60)
        self.connection.request("GET", f"/api/v1/events{query}", headers={} if last is None else {"Last-Event-ID": str(last)})
        self.answer = self.connection.getresponse()
        assert self.answer.status == 200, self.answer.status

    def next(self) -> tuple[str, int, dict]:
        """The next event: its name, id and data. Raises: EOFError at the stream's end."""
        fields: dict[str, str] = {}
        while True:
            line = self.answer.readline().decode()
            if not line:
                raise EOFError
            if line == "\n":
                if "id" in fields:
                    return fields["event"], int(fields["id"]), json.loads(fields["data"])
                fields = {}  # only a sign of life
            name, _, value = line.strip().partition(": ")
            fields[name] = value

    def until(self, index: int) -> list[int]:
        """Reads entries up to that one. Returns: their indexes."""
        indexes: list[int] = []
        while not indexes or indexes[-1] < index:
            name, number, data = self.next()
            if name == "entry":
                assert number == data["index"]
                indexes.append(number)
        return indexes


class Events(unittest.TestCase):
    def join(self, town: portal.Town, number: int) -> int:
        body = QUEUE | {"iin": portal.iin(number), "secret_hash": portal.Code().hash}
        return town.post("/api/v1/applications", body)[1]["application"]

    def test_an_entry_that_cannot_be_read_for_a_listener_is_logged_and_counted(self):
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            town.catch_up()
            town.stop("gateway")
            town.start_gateway()  # now it has the first entries only on its disk
            with (town.directory / "copy/ledger/data.mdb").open("r+b", buffering=0) as file:
                for match in re.finditer("Екібастұз".encode(), file.read()):
                    os.pwrite(file.fileno(), b"?", match.start())
            self.addCleanup(Stream(town, "?from=1").connection.close)
            town.wait_for(lambda: town.figure("disk_errors_total") > 0)
            self.assertRegex((town.directory / "gateway.log").read_text(), r"entry \d+ is damaged.*check this disk")

    def test_entries_have_no_gap_when_the_gateway_is_killed(self):
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            first = self.join(town, 1)
            stream = Stream(town, "?from=1")
            self.assertEqual(stream.until(first), list(range(1, first + 1)))
            town.kill_gateway()
            with self.assertRaises((EOFError, OSError)):
                stream.next()
            town.start_gateway()
            last = self.join(town, 2)
            self.assertEqual(Stream(town, "?from=1", first).until(last), list(range(first + 1, last + 1)))

    def test_lists_and_positions_are_told_when_they_change(self):
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            ahead, number = self.join(town, 1), self.join(town, 2)
            town.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", 2)
            stream = Stream(town, f"?territory=1&application={number}")
            told = {name: data for name, _, data in (stream.next(), stream.next())}
            self.assertEqual((told["position"]["position"], told["list"]["lists"]), (2, []))
            town.kezek("withdraw", ahead)
            while told["position"]["position"] != 1:
                name, _, told[name] = stream.next()
            town.set_clock("2026-11-24T18:00:00+05:00")
            while not told["list"]["lists"]:
                name, _, told[name] = stream.next()
            self.assertEqual(told["list"]["lists"][0]["free"], 2)


if __name__ == "__main__":
    unittest.main()
