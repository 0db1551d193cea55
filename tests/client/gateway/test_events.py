#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Live events: entries have no gap and no repeat, also when the gateway is killed in between."""
import http.client
import json
import os
import pathlib
import re
import sys
import unittest

import contract
import portal

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model.stories import Smooth  # noqa: E402
from model.story import Told  # noqa: E402

QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}


class Stream:
    """One listener."""

    def __init__(self, town: portal.Town, query: str, last: int | None = None) -> None:
        self.connection = http.client.HTTPConnection("127.0.0.1", town.port, timeout=60)
        self.connection.request("GET", f"/api/v1/events{query}", headers={} if last is None else {"Last-Event-ID": str(last)})
        self.answer = self.connection.getresponse()
        assert self.answer.status == 200, self.answer.status

    def close(self) -> None:
        self.answer.close()
        self.connection.close()

    def next(self) -> tuple[str, int, dict]:
        """The next event: its name, index and data. Raises: EOFError at the stream's end."""
        fields: dict[str, str] = {}
        while True:
            line = self.answer.readline().decode()
            if not line:
                raise EOFError
            if line == "\n":
                if "id" in fields:
                    data = json.loads(fields["data"])
                    contract.check_event(fields["event"], data)
                    return fields["event"], int(fields["id"].partition("@")[0]), data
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

    def test_events_and_refusals_follow_the_opening_of_held_places(self):
        story, code = Told(), portal.Code()
        story.expect("ok", "version", rules=7)
        first, *others, waiting = (story.apply_for(secret_hash=code.hash) for _ in range(4))
        for day, kindergartens, called in (15, [1], [first]), (16, [1, 2], others):
            for kindergarten in kindergartens:
                story.vacancy(1, kindergarten)
            bulletin = story.evening(f"2026-11-{day}")
            story.morning(f"2026-11-{day + 1}")
            story.grant(bulletin, *called)
        story.expect("ok", "rest", application=first)

        with portal.Town("2026-11-17T10:00:00+05:00", entries=story.entries) as town:
            stream = Stream(town, "?territory=1")
            self.addCleanup(stream.close)
            for command, day in ((("policy", "set", 1, "--morning", "08:30"), 19),
                                 (("calendar", "set", "2026-11-18", "--working", "false"), 20)):
                index = town.write(*command)["index"]
                while (event := stream.next())[0] != "list" or event[2]["index"] < index:
                    pass
                held = event[2]["lists"][0]
                self.assertEqual((held["called"], held["open_to_all_at"]), (0, f"2026-11-{day}T08:30:00+05:00"))
                problem = town.post(f"/api/v1/applications/{waiting}/claim", {"kindergartens": [2, 1]}, code)[1]
                self.assertEqual((problem["type"], problem["date"]), ("no_access", f"2026-11-{day}"))
                self.assertRegex(problem["title"], rf"\b{day}\s.*08:30")

        with portal.Town("2026-11-25T03:00:00+05:00", entries=story.entries) as town:  # After an outage.
            problem = town.post(f"/api/v1/applications/{waiting}/claim", {"kindergartens": [1]}, code)[1]
            self.assertEqual((problem["type"], problem["date"]), ("no_access", "2026-11-25"))

    def test_an_entry_that_cannot_be_read_for_a_listener_is_logged_and_counted(self):
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            town.catch_up()
            town.stop("gateway")
            town.start_gateway()  # now it has the first entries only on its disk
            with (town.directory / "copy/ledger/data.mdb").open("r+b", buffering=0) as file:
                for match in re.finditer("Екібастұз".encode(), file.read()):
                    os.pwrite(file.fileno(), b"?", match.start())
            self.addCleanup(Stream(town, "?from=1").close)
            town.wait_for(lambda: town.figure("disk_errors_total") > 0)
            self.assertRegex((town.directory / "gateway.log").read_text(), r"entry \d+ is damaged.*check this disk.*move its mirror")

    def test_damage_in_a_tile_is_logged(self) -> None:
        with portal.Town("2026-11-24T10:00:00+05:00", 1, 3, "--open-entries") as town:
            path = f"/tile/entries/000.p/{self.join(town, 1)}"
            town.wait_for(lambda: town.get(path)[0] == 200)
            with (town.directory / "copy/ledger/data.mdb").open("r+b", buffering=0) as file:
                for match in re.finditer("Екібастұз".encode(), file.read()):
                    os.pwrite(file.fileno(), b"?", match.start())
            self.assertEqual(town.get(path)[0], 503)
            self.assertIn(f"cannot read {path}", (town.directory / "gateway.log").read_text())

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

    def test_a_stream_that_reconnects_catches_up_on_thousands_of_entries_in_one_tick(self) -> None:
        story = Smooth()
        for _ in range(5000):
            story.apply_for()
        story.write("territory", territory=2, name="Ауыл", utc_offset_minutes=300)
        own = story.entries[-1]["index"]
        with portal.Town("2026-11-16T10:00:00+05:00", entries=story.entries) as town:
            # The first tick ends with the list of free places.
            village = Stream(town, "?territory=2&from=1", 10)
            self.assertEqual(village.next()[:2], ("entry", own))
            village.close()
            whole = Stream(town, "?from=1", 10)
            self.assertEqual(whole.until(own), list(range(11, own + 1)))
            whole.close()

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

    def test_listeners_of_several_territories_cost_nothing_until_their_own_changes(self) -> None:
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            town.kezek("territory", "set", 2, "--name", "Ақсу", "--utc-offset-minutes", 300)
            begun = Stream(town, "?territory=2&from=1")
            types = []
            while "morning" not in types:
                types.append(begun.next()[2].get("type"))
            self.assertIn("version", types)
            begun.close()
            town.wait_for(lambda: town.figure("listeners") == 0)
            number = self.join(town, 1)
            before = town.figure("event_updates_total")
            start = town.figure("applied_index") + 1
            late = Stream(town, f"?territory=3&from={start}")  # This territory does not exist yet.
            streams = [Stream(town, f"?territory={1 + i % 2}&application={number}&from={start}") for i in range(6)]
            for i, stream in enumerate(streams):
                told = {name: data for name, _, data in (stream.next(), stream.next())}
                expected = town.get(f"/api/v1/bulletins?territory={1 + i % 2}")[1]
                self.assertEqual([*told["list"]], [*expected])
                self.assertEqual(told["list"] | {"now": "", "index": 0}, expected | {"now": "", "index": 0})
            self.assertEqual(town.figure("event_updates_total") - before, 2 + len(streams))

            # It is 05:00 there, so no daily entry follows. Its list shows that all listeners had their turn.
            made = town.write("territory", "set", 3, "--name", "Шідерті", "--utc-offset-minutes", 0)["index"]
            self.assertEqual((late.until(made), late.next()[0]), ([made], "list"))
            self.assertEqual(town.figure("event_updates_total") - before, 3 + len(streams))

            entries = self.join(town, 2), town.write("policy", "set", 2, "--access-days", 2)["index"]
            for i, stream in enumerate(streams):
                self.assertEqual(stream.until(entries[i % 2]), [entries[i % 2]])

            # National entries reach each territory, and a kindergarten's places only its own.
            places = "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", 1
            own = [town.write(command, *places)["index"] for command in ("vacancy", "retract")]
            day_off = town.write("calendar", "set", "2026-11-27", "--working", "false")["index"]
            streams += [Stream(town, f"?territory={territory}&from={max(entries) + 1}") for territory in (1, 2)]
            for i, stream in enumerate(streams):
                self.assertEqual(stream.until(day_off), [day_off] if i % 2 else [*own, day_off])
            for stream in late, *streams:
                stream.close()

    def test_streams_share_the_list_when_the_next_morning_is_more_than_a_day_away(self):
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            town.wait_for(lambda: not town.get("/api/v1/bulletins?territory=1")[1]["late"])
            town.write("policy", "set", 1, "--morning", "12:00")
            before = town.figure("event_updates_total")
            streams = [Stream(town, "?territory=1") for _ in range(3)]
            for stream in streams:
                self.assertEqual(stream.next()[2]["next_morning"], "2026-11-25T12:00:00+05:00")
            self.assertEqual(town.figure("event_updates_total") - before, 1)
            for stream in streams:
                stream.close()

    def test_one_stream_follows_many_families_and_territories_and_resumes(self):
        story = Smooth()
        for _ in range(199):
            story.apply_for()
        numbers = [entry["index"] for entry in story.entries if entry["type"] == "application"]
        for territory in 2, 3:
            story.write("territory", territory=territory, name="Ауыл", utc_offset_minutes=300)
        with portal.Town("2026-11-16T10:00:00+05:00", entries=story.entries) as town:
            def join(territory: int, child: int) -> int:
                body = QUEUE | {"territory": territory, "iin": portal.iin(child), "secret_hash": portal.Code().hash}
                return town.post("/api/v1/applications", body)[1]["application"]

            def read(stream: Stream, count: int) -> list[tuple[str, int, dict]]:
                """Returns the next events, except those of the daily entries."""
                events = []
                while len(events) < count:
                    event = stream.next()
                    if event[0] != "entry" or event[2]["type"] in ("application", "withdraw"):
                        events.append(event)
                return events

            def of(name: str, events: list[tuple[str, int, dict]], member: str) -> list:
                return [data[member] for event, _, data in events if event == name]

            numbers.append(join(2, 1))
            listed = "%2C".join(map(str, numbers[2:]))
            query = (f"?application={numbers[0]}&territory=1&application={numbers[1]},{listed}&territory=2"
                     f"&from={numbers[-1] + 1}")
            stream = Stream(town, query)
            events = read(stream, 202)
            self.assertEqual((of("list", events, "territory"), of("position", events, "application")), ([1, 2], numbers))
            for _, _, data in events[2], events[-1]:
                public = town.get(f"/api/v1/applications/{data['application']}")[1]
                self.assertEqual((data.keys(), "family" in data), (public.keys(), False))

            # Only the changed applications are sent again, and only the entries of the two territories.
            join(3, 2)
            town.write("withdraw", numbers[-1])
            town.write("withdraw", numbers[-2])
            events = read(stream, 4)
            self.assertEqual(of("entry", events, "application"), [numbers[-1], numbers[-2]])
            self.assertCountEqual(of("position", events, "application"), numbers[-2:])
            stream.close()

            missed = [join(territory, 3) for territory in (2, 3, 1)]
            town.write("withdraw", numbers[0])
            stream = Stream(town, query, events[-1][1])
            events = read(stream, 205)
            self.assertEqual(of("entry", events, "application"), [missed[0], missed[2], numbers[0]])
            self.assertEqual((of("position", events, "application"), of("position", events, "state")[0]),
                             (numbers, "withdrawn"))
            stream.close()

            for wrong, detail in ((f"{query}&application=7", "application: must be at most 200 numbers"),
                                  ("?application=5&application=x", "application: "),
                                  ("?territory=" + ",".join(map(str, range(1, 22))), "territory: must be at most 20 ")):
                status, problem = town.get(f"/api/v1/events{wrong}")
                self.assertEqual((status, problem["detail"][:len(detail)]), (400, detail))


if __name__ == "__main__":
    unittest.main()
