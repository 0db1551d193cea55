#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests a territory's overview for staff, and the public demand in a queue."""
import datetime
import json
import pathlib
import shutil
import subprocess
import sys
import unittest
from typing import Any

import office
import portal
import test_history

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "audit"))

import overview_model  # noqa: E402
from model.amends import wish_fields  # noqa: E402
from model.stories import Smooth  # noqa: E402

SEED = 2
"""The seed of a ledger that has all the events that the first test requires."""


class Overview(unittest.TestCase):
    def test_staff_get_what_an_auditor_computes_also_after_a_start_from_an_image(self) -> None:
        ledger = overview_model.Ledger(SEED, 600, has_attendance=True)
        accepted = [entry for entry in ledger.entries if entry["result"] == "ok"]
        self.assertLessEqual({"correct", "transfer", "decline", "retract"}, {entry["type"] for entry in accepted})
        self.assertTrue(any(entry["type"] == "kindergarten" and not entry["open"] for entry in accepted))
        territory = min(ledger.state.territories)
        path = f"/api/v1/territories/{territory}/overview"
        now = datetime.datetime.fromtimestamp(ledger.model.time / 1000 + 60, datetime.timezone.utc)
        town = portal.Town(now.isoformat(timespec="milliseconds"), entries=ledger.entries)
        contacts = town.directory / "contacts.json"
        contacts.write_text(json.dumps({"kindergartens": {90: {"district": {"ru": "Нура"}}, 91: {"district": 5}}}))
        town.options = ["--contacts", str(contacts)]
        self.enterContext(town)
        town.kezek("territory", "set", 77, "--name", "Көктал", "--utc-offset-minutes", 300)
        for number in 90, 91:
            town.kezek("kindergarten", "set", number, "--territory", territory, "--name", number, "--open", "true")
        clerk = office.Member(town, 10, "clerk", territory)

        def read() -> Any:
            headers = clerk.device.authorize("GET", path) | {"Accept-Language": "ru"}
            status, _, text = town.ask("GET", path, None, headers)
            self.assertEqual(status, 200)
            return json.loads(text)

        served = [read()]
        self.assertGreater(served[0]["referrals"]["lapsed"], 0)
        self.assertEqual(served[0]["from_contacts_file"], 1)
        self.assertEqual(town.get(path)[0], 401)
        self.assertEqual(office.Member(town, 11, "clerk", 77).read(path)[0], 403)
        self.assertEqual(office.Member(town, 12, "kindergarten", territory, 90).read(path)[0], 403)
        chief = office.Member(town, 13, "administrator", 0)
        self.assertEqual([chief.read(f"/api/v1/territories/{number}/overview")[0]
                          for number in (77, 78, 2**32 + territory)], [200, 404, 404])
        signature = clerk.device.authorize("GET", path)["Authorization"]
        connections = [town.connect() for _ in range(20)]
        for connection in connections:
            connection.sendall(f"GET {path} HTTP/1.1\r\nHost: a\r\nAuthorization: {signature}\r\n\r\n".encode())
        for connection in connections[:-1]:  # Readers that give up must not affect the others.
            connection.close()
        with connections[-1] as last:
            self.assertEqual(last.recv(12), b"HTTP/1.1 200")
        town.stop("gateway")
        mirror = town.directory / "copy"
        shutil.rmtree(mirror)
        follower = subprocess.Popen([portal.AUDIT, "follow", "--data", mirror, "--endpoints", town.nodes.endpoints,
                                     "--key", town.directory / "gateway/kezek/key", "--image-every", "500"],
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            town.wait_for(lambda: list(mirror.glob("state/image-*")))
        finally:
            follower.terminate()
            follower.wait()
        town.start_gateway()
        served.append(read())
        queues = town.get(f"/api/v1/territories/{territory}/queues")[1]["queues"]
        self.assertEqual(sum(queue["count"] for queue in queues), served[1]["waiting"]["count"])

        copy = town.directory / "audited"
        town.kezek("snapshot", "save", copy, who="gateway")
        for one in served:
            words = ["--territory", str(territory), "--at", str(one["index"]), "--lang", "ru", "--contacts", contacts]
            printed = subprocess.run([portal.AUDIT, "overview", "--data", copy, "-o", "json", *words], check=True,
                                     capture_output=True).stdout
            self.assertEqual(json.loads(printed), one)


class Demand(test_history.Case):
    def demand(self, query: str = "birth_year=2022") -> Any:
        """A request with a key is never answered from the cache of the last second."""
        return self.as_staff(self.reader, f"territories/1/demand?{query}")[1]

    def test_families_see_groups_and_ranges_that_one_family_cannot_move(self) -> None:
        story = Smooth()
        story.write("version", rules=5)
        groups = {3: [{"birth_year": 2022}], 4: [{"birth_year": 2021}], 5: [{}], 6: [{"kind": "correctional"}]}
        for number, listed in groups.items():
            story.write("kindergarten", kindergarten=number, territory=1, name=f"№{number}", open=True)
            story.write("details", territory=1, kindergarten=number,
                        content=json.dumps({"groups": [{"name": "a"} | group for group in listed]}))
        story.write("kindergarten", kindergarten=7, territory=1, name="№7", open=False)
        story.vacancy(1, 1)
        story.vacancy(1, 2)
        story.retract("ok", 1, 2)
        numbers = [story.apply_for(birth_year=2022 if i < 120 else 2023) for i in range(139)]
        for number in numbers:
            story.write("wish", application=number, **wish_fields([3]))
        story.at("2026-11-16", "12:00")
        story.write("barrier")
        self.serve(story)
        self.reader = self.allow(10, "clerk")

        first = self.as_public("territories/1/demand?birth_year=2022&kind=ordinary")
        self.assertEqual(first["as_of"], "2026-11-15")
        self.assertEqual([(one["kindergarten"], one["group"]) for one in first["kindergartens"]],
                         [(1, "yes"), (2, "unknown"), (3, "yes"), (4, "no"), (5, "unknown"), (6, "no")])
        self.assertEqual(first["kindergartens"][2]["families"], {"from": 50, "to": None})
        self.assertEqual(first["kindergartens"][3]["families"], {"from": 0, "to": 9})
        for query in "birth_year=2023", "birth_year=2022&kind=correctional":
            hidden = self.demand(query)
            self.assertEqual([hidden["as_of"], *(one["families"] for one in hidden["kindergartens"])], [None] * 7)

        self.town.kezek("wish", numbers[0], 4)
        self.town.set_clock("2026-12-01T12:00:00+05:00")
        self.town.kezek("wish", numbers[0], 5)
        self.assertEqual(self.demand(), first)
        self.town.stop("gateway")
        self.town.start_gateway()
        self.assertEqual(self.demand(), first)
        for number in numbers[1:10]:
            self.town.kezek("wish", number, 4)
        self.assertEqual(self.demand(), first)
        self.town.set_clock("2026-12-02T12:00:00+05:00")
        self.town.kezek("wish", numbers[0], 6)
        self.assertEqual(self.demand()["as_of"], "2026-12-01")

        for path, status in (("1/demand", 400), ("1/demand?birth_year=1999", 400), ("2/demand?birth_year=2022", 404),
                             (f"1/demand?birth_year=2022&kind={'x' * 99}", 400),
                             (f"{2**32 + 1}/demand?birth_year=2022", 404)):
            self.assertEqual(self.town.get(f"/api/v1/territories/{path}")[0], status, path)

    def test_no_other_public_response_depends_on_which_kindergartens_are_wished(self) -> None:
        seen = []
        for wishes in [1], [2, 1]:
            story = test_history.WishesStory()
            number = story.family(*wishes)
            self.serve(story)
            paths = ["territories/1/kindergartens", "territories/1/queues", "queues/1/2022/ordinary",
                     "territories/1/demand?birth_year=2022", "bulletins?territory=1", f"applications/{number}",
                     f"applications/{number}/changes?from=all&causes=2", f"applications/{number}/forecast",
                     "territories/1/joining?birth_year=2022&kind=ordinary&category=general&date=2026-11-01"]
            seen.append([without_clock(self.as_public(path)) for path in paths])
            self.doCleanups()
        self.assertEqual(*seen)


def without_clock(value: Any) -> Any:
    """Removes the members that differ between two runs of one ledger."""
    if isinstance(value, list):
        return [without_clock(item) for item in value]
    if not isinstance(value, dict):
        return value
    return {key: without_clock(item) for key, item in value.items() if key not in ("index", "now", "as_of", "proven")}


if __name__ == "__main__":
    unittest.main()
