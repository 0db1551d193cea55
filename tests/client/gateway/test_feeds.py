#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the feeds over HTTP. test_entry_changes.py checks which rows each reader gets, on generated histories."""
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import shutil
import subprocess
import sys
import time
import unittest
import unittest.mock

import device
import office
import portal
import second_gateway
from test_own_failures import portal_matrix
from test_transfers import EVIDENCE, Family

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))

from model import stories  # noqa: E402
from model.amends import wish_fields  # noqa: E402

START = "2026-11-24T10:00:00+05:00"
TERRITORY = "/api/v1/territories/1/changes"
CAUSE = {"cause", "entry", "time", "author", "state_before"}


class Reader:
    """A client that follows the rules of docs/reference/feeds.md."""

    def __init__(self, town, sign, path=TERRITORY, after=None):
        self.town, self.sign, self.path, self.after = town, sign, path, after

    def ask(self, town=None, **query):
        query = ({"after": self.after} if self.after else {}) | query
        path = f"{self.path}?{'&'.join(f'{name}={value}' for name, value in query.items())}".rstrip("?")
        status, _, text = (town or self.town).ask("GET", path, headers=self.sign("GET", path))
        body = json.loads(text)
        if status == 200:
            self.after = body["next"]
        return status, body

    def read(self, towns=(None,), **query):
        """Returns the rows of all pages, which it requests from TOWNS in turn."""
        rows = []
        for town in itertools.cycle(towns):
            status, page = self.ask(town, **query)
            assert status == 200, page
            rows += page["changes"]
            if not page["more"]:
                return rows

    def kept(self):
        status, problem = self.ask()
        assert (status, problem["type"]) == (409, "start_again"), problem
        return problem["now"]["kept"]


def staff(member, path=TERRITORY, after=None):
    return Reader(member.town, member.device.authorize, path, after)


def partner(town, number, territory=1):
    town.kezek("actor", "set", number, "--role", "portal", "--territory", territory, "--key-hash",
               town.kezek("key", "show", who=f"partner{number}").strip())
    return Reader(town, device.Partner(town.directory / f"partner{number}/kezek/key").introduce)


def pick(rows, *names):
    return [tuple(row[name] for name in names) for row in rows]


def latest(rows):
    return {row["application"]: {name: row[name] for name in row.keys() - CAUSE} for row in rows}


class Case(unittest.TestCase):
    def poll(self, reader):
        """Returns the future of a long poll, once the gateway has its connection. One that times out is repeated."""
        def ask():
            status, body = reader.ask(wait=10)
            return None if status == 503 or body.get("changes") == [] else (status, body)

        before = reader.town.figure("connections")
        future = self.enterContext(concurrent.futures.ThreadPoolExecutor()).submit(reader.town.wait_for, ask)
        reader.town.wait_for(lambda: future.done() or reader.town.figure("connections") > before)
        return future


class Readers(Case):
    @classmethod
    def setUpClass(cls):
        cls.town = cls.enterClassContext(portal.Town(START, 1, 3, "--open-entries"))
        cls.town.kezek("policy", "set", 1, "--by-wishes", "true", "--transfers", "true")
        cls.clerk, cls.auditor = office.Member(cls.town, 10, "clerk"), office.Member(cls.town, 11, "auditor")
        cls.head = office.Member(cls.town, 12, "kindergarten", kindergarten=1)
        cls.partner = partner(cls.town, 13)

    def begin(self):
        readers = staff(self.auditor), self.partner, staff(self.head, "/api/v1/kindergartens/1/changes")
        for reader in readers:
            reader.read()
        return readers

    def attending(self, birth_year, kindergarten):
        family = Family(self.town, birth_year)
        self.town.kezek("attend", family.number, "--kindergarten", kindergarten, "--evidence", EVIDENCE)
        return family

    def test_a_reader_begins_with_the_present_rows_and_gets_every_later_change(self):
        first, second = Family(self.town, 2021), Family(self.town, 2021)
        first.send("rest")
        late = staff(self.clerk)
        rows = late.ask(limit=1)[1]["changes"]
        second.send("wish", kindergartens=[2, 1])
        rows += late.read(limit=1)
        own = [row for row in rows if row["application"] in (first.number, second.number)]
        self.assertEqual(pick(own, "application", "cause", "state", "wishes"),
                         [(first.number, "present", "resting", []), (second.number, "wish", "waiting", [2, 1])])
        self.assertEqual(pick(own[:1], "entry", "time", "author", "state_before"), [(None,) * 4])
        self.assertEqual(latest(rows), latest(staff(self.clerk, after="0").read()))
        status, written = first.send("ready")
        self.assertEqual(pick(late.read(), "cause", "entry", "author", "state_before", "state"),
                         [("ready", written["index"], "family", "resting", "waiting")])

    def test_a_hidden_change_has_no_row_and_leaves_the_cursor_the_same(self):
        family = Family(self.town, 2020)
        readers = self.begin()
        unchanged = [([], reader.after) for reader in readers]
        self.town.kezek("secret", family.number, "--secret-hash", family.code.hash[::-1])
        self.assertEqual([(reader.read(), reader.after) for reader in readers], unchanged)
        self.town.kezek("wish", family.number, "--first", 1)
        self.assertEqual([(reader.read(), reader.after) for reader in readers[1:]], unchanged[1:])

    def test_an_exchange_names_no_entry_and_a_partner_does_not_see_it(self):
        leaving, arriving = self.attending(2022, 1), self.attending(2022, 2)
        leaving.send("wish", kindergartens=[2])
        department, public, head = self.begin()
        arriving.send("wish", kindergartens=[1])
        last_day = arriving.await_transfer()["last_day"]
        columns = "application", "cause", "entry", "time", "author", "kindergarten", "destination", "last_day"
        hidden = "transfer", None, None, None
        self.assertEqual(pick(department.read()[1:], *columns),
                         [(leaving.number, *hidden, 1, 2, last_day), (arriving.number, *hidden, 2, 1, last_day)])
        rows = head.read()
        self.assertEqual(pick(rows, *columns),
                         [(leaving.number, *hidden, 1, None, last_day), (arriving.number, *hidden, None, 1, last_day)])
        self.assertEqual((pick(rows, "wishes"), public.read()), ([([],)] * 2, []))

    def test_a_long_poll_ends_with_the_next_row_and_is_not_timed(self):
        def timed_count():
            name = b'kezek_gateway_response_seconds_count{class="read"} '
            return int(self.town.get("/metrics")[1].partition(name)[2].split()[0])

        reader = self.begin()[0]
        before, begun = timed_count(), time.monotonic()
        self.assertEqual(reader.ask(wait=3)[1]["changes"], [])
        self.assertGreater(time.monotonic() - begun, 2)
        self.assertEqual(timed_count() - before, 1)  # That is the request for the metrics.
        poll = self.poll(reader)
        number = Family(self.town, 2019).number
        self.assertEqual(pick(poll.result()[1]["changes"], "application", "cause"), [(number, "application")])

    def test_a_long_poll_does_not_outlive_its_readers_right(self):
        member = office.Member(self.town, 20, "auditor")
        reader = staff(member)
        reader.read()
        poll = self.poll(reader)
        self.town.kezek("actor", "set", 20, "--role", "none", "--territory", 0, "--key-hash", member.device.key_hash)
        Family(self.town, 2019)
        self.assertEqual(poll.result()[0], 403)

    def test_a_new_role_begins_again_without_a_loss(self):
        member = office.Member(self.town, 21, "auditor")
        reader = Reader(self.town, lambda *request: member.device.authorize(*request) | self.partner.sign(*request))
        reader.read()
        poll = self.poll(reader)
        self.town.kezek("actor", "set", 21, "--role", "none", "--territory", 0, "--key-hash", member.device.key_hash)
        number = Family(self.town, 2019).number
        status, problem = poll.result()
        self.assertEqual((status, problem["type"]), (409, "start_again"))
        self.assertGreaterEqual(reader.kept(), number)

    def test_mistakes_are_named(self):
        department, _, head = self.begin()
        flipped = department.after[:12] + ("1" if department.after[12] == "0" else "0") + department.after[13:]
        for query, words in (({"after": flipped}, "unchanged"), ({"after": department.after[:-2]}, "unchanged"),
                             ({"after": ""}, "unchanged"), ({"after": 25}, "unchanged"),
                             ({"after": head.after}, "another territory or kindergarten"),
                             ({"wait": 11}, "wait: "), ({"limit": 0}, "limit: "), ({"limit": 1001}, "limit: ")):
            status, problem = department.ask(**query)
            self.assertEqual((status, words in problem["detail"]), (400, True), query)
        everywhere = partner(self.town, 14, 0)
        self.assertEqual(Reader(self.town, everywhere.sign, "/api/v1/territories/9/changes").ask()[0], 404)
        self.assertEqual(self.town.get(TERRITORY)[0], 401)  # The option open-entries does not open it.
        self.assertIn("Kezek-Partner", staff(self.head).ask()[1]["detail"])


class Restores(Case):
    def setUp(self):
        self.town = self.enterContext(portal.Town(START))
        self.auditor = office.Member(self.town, 10, "auditor")
        self.node = self.town.nodes[1]

    def replace_ledger(self, replace):
        self.town.stop("gateway")
        self.node.stop()
        replace(self.node.directory.rename(self.town.directory / f"lost-{self.node.cluster_id}"))
        for directory in *self.town.directory.glob("*/kezek/known"), self.town.directory / "copy":
            shutil.rmtree(directory)
        self.town.set_clock("2026-11-24T12:00:00+05:00")
        self.town.start_gateway()

    def restore(self, index):
        def run(lost):
            done = subprocess.run([portal.KEZEK, "snapshot", "restore", lost, "--data", self.node.directory, "--to",
                                   str(index), "--cluster", self.node.roster, "-o", "json"], check=True,
                                  capture_output=True)
            self.node.cluster_id = json.loads(done.stdout.splitlines()[-1])["cluster_id"]
        self.replace_ledger(run)

    def following(self):
        reader = staff(self.auditor)
        reader.read()
        return reader

    def test_every_restore_causes_one_409_that_names_the_last_kept_entry(self):
        first = Family(self.town, 2022).number
        kept = Family(self.town, 2022).number
        behind = self.following()
        Family(self.town, 2022)
        ahead = self.following()
        self.restore(kept)
        new = [Family(self.town, 2023).number for _ in range(3)]
        self.assertEqual([behind.kept(), ahead.kept()], [kept, kept])
        again = staff(self.auditor)
        self.assertEqual(list(latest(again.read())), [first, kept, *new])
        self.assertEqual(again.read(), [])

        self.restore(new[0])
        third = self.following()
        self.assertEqual([ahead.kept(), again.kept()], [kept, new[0]])
        self.restore(first)  # It discards both restored clusters, and a cursor knows only its cluster's parent.
        self.assertEqual([ahead.kept(), again.kept(), third.kept()], [first, first, None])

    def test_a_rollback_that_keeps_the_cluster_id_is_noticed(self):
        Family(self.town, 2022)
        self.node.stop()
        shutil.copytree(self.node.directory, self.town.directory / "backup")
        self.town.nodes.start().wait_ready()
        Family(self.town, 2022)
        reader = self.following()
        self.replace_ledger(lambda _: shutil.copytree(self.town.directory / "backup", self.node.directory))
        self.assertIsNone(reader.kept())
        for _ in range(2):
            Family(self.town, 2022)
            self.assertIsNone(reader.kept())


class Stored(Case):
    def test_old_rows_are_read_from_the_file_and_a_restart_costs_one_request(self):
        self.enterContext(unittest.mock.patch("contract.check"))  # It would take most of the time.
        story = stories.Smooth()
        story.write("version", rules=5)
        children = [story.apply_for() for _ in range(2000)]
        for child in children[:1500]:
            story.write("wish", application=child, **wish_fields([1]))
        town = self.enterContext(portal.Town(START, entries=story.entries))
        auditor = office.Member(town, 10, "auditor")
        reader = staff(auditor, after="0")
        history = reader.read()
        self.assertEqual(len(history), 3500)
        town.stop("gateway")
        (town.directory / "copy/trail").unlink()  # The audit builds the index that the gateway then uses.
        subprocess.run([portal.AUDIT, "explain", "--data", town.directory / "copy", "--application", str(children[0])],
                       check=True, capture_output=True)
        town.start_gateway()
        self.assertEqual(reader.ask()[1], {"changes": [], "next": reader.after, "more": False})
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for rows in pool.map(lambda size: staff(auditor, after="0").read(limit=size), (1000, 777)):
                self.assertTrue(rows == history)
        present = staff(auditor)
        self.assertEqual([present.ask(limit=100)[1][name] for name in ("changes", "more")], [[], True])
        self.assertEqual(latest(present.read()), latest(history))

        os.truncate(town.directory / "copy/trail", 0)  # A read through the mapping would now crash the gateway.
        self.assertEqual(staff(auditor, after="0").ask()[0], 503)


@unittest.skipIf(shutil.which("nginx") is None, "nginx is not installed")
class Portals(Case):
    def test_any_gateway_behind_nginx_continues_a_cursor_and_one_that_lags_waits(self):
        town = self.enterContext(portal.Town(START))
        auditor = office.Member(town, 10, "auditor")
        numbers = [Family(town, 2022).number for _ in range(4)]
        second, relay = self.enterContext(second_gateway.start(town))
        self.assertEqual(staff(auditor).read((town, second), limit=1), staff(auditor).read())

        reader = staff(auditor)
        with relay.holding_mirror():
            numbers.append(Family(town, 2022).number)
            self.assertEqual(list(latest(reader.read())), numbers)
            reader.town = second
            poll = self.poll(reader)
            numbers.append(Family(town, 2022).number)
            self.assertFalse(poll.done())
        self.assertEqual(pick(poll.result()[1]["changes"], "application"), [(numbers[-1],)])

        [port], hosts = portal.cluster.free_ports(1), portal_matrix.HOSTS[:2]
        stack = self.enterContext(contextlib.ExitStack())
        for host, each in zip(hosts, (town, second)):
            portal_matrix.start_nginx(stack, host, port, portal_matrix.site_of(host, hosts), f"127.0.0.1:{each.port}")
        path = f"{TERRITORY}?after={reader.after}&wait=10"
        connection = self.enterContext(contextlib.closing(http.client.HTTPConnection(hosts[0], port, 120)))
        before = town.figure("connections")
        connection.request("GET", path, headers=reader.sign("GET", path))
        town.wait_for(lambda: town.figure("connections") > before)
        town.kill_gateway()
        town.kezek("withdraw", numbers[0])
        while not (rows := json.load(connection.getresponse())["changes"]):  # A poll may end before the write.
            connection.request("GET", path, headers=reader.sign("GET", path))
        self.assertEqual(pick(rows, "application", "state"), [(numbers[0], "withdrawn")])


class Outage(Case):
    def test_a_gateway_that_stays_behind_responds_with_503_and_not_409(self):
        town = self.enterContext(portal.Town(START))
        reader = staff(office.Member(town, 10, "auditor"))
        second, relay = self.enterContext(second_gateway.start(town))
        for hold in relay.holding_mirror, relay.holding_answers:
            with hold():
                Family(town, 2022)
                reader.read()
                self.assertEqual(reader.ask(second)[0], 503)
            town.wait_for(lambda: reader.ask(second)[0] == 200)


if __name__ == "__main__":
    unittest.main()
