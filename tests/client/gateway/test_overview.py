#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the overviews of a territory and of an area for staff, and the public demand in a queue."""
import concurrent.futures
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

import area_model  # noqa: E402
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
        follower = portal.crashes.start(
            "the mirror", [portal.AUDIT, "follow", "--data", mirror, "--endpoints", town.nodes.endpoints,
                           "--key", town.directory / "gateway/kezek/key", "--image-every", "500"],
            town.directory / "mirror.log", stdout=subprocess.DEVNULL)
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


class Areas(unittest.TestCase):
    def serve(self, entries: list[dict[str, Any]]) -> portal.Town:
        now = datetime.datetime.fromtimestamp(entries[-1]["time"] / 1000 + 60, datetime.timezone.utc)
        town: portal.Town = self.enterContext(portal.Town(now.isoformat(timespec="milliseconds"), entries=entries))
        return town

    def test_only_staff_of_every_territory_read_an_area_and_get_what_an_auditor_computes(self) -> None:
        town = self.serve(area_model.Country(SEED, 300).entries)
        chief = office.Member(town, 10, "administrator", 0)
        paths = {"district": "/api/v1/territories/102/district/overview", "country": "/api/v1/overview",
                 "region": "/api/v1/territories/102/region/overview"}
        served = {level: chief.read(f"{path}?lang=ru")[1] for level, path in paths.items()}
        copy = town.directory / "audited"
        town.kezek("snapshot", "save", copy, who="gateway")
        for level, one in served.items():
            words = ["--territory", "102", "--area", level, "--at", str(one["index"]), "--lang", "ru", "-o", "json"]
            printed = subprocess.run([portal.AUDIT, "overview", "--data", copy, *words], check=True,
                                     capture_output=True).stdout
            self.assertEqual(json.loads(printed), one)
            self.assertEqual(town.get(paths[level])[0], 401)
        kazakh = chief.read(paths["region"] + "?lang=kk")[1]
        self.assertEqual((kazakh["region"], served["region"]["region"]), ("Ақмола", "Акмолинская"))
        self.assertEqual(*([(part["territory"], part["territories"]) for part in one["parts"]]
                           for one in (kazakh, served["region"])))
        self.assertEqual(chief.read("/api/v1/territories/99/region/overview")[0], 404)

        self.assertEqual(office.Member(town, 20, "clerk", 0).read(paths["country"])[0], 200)

        own = office.Member(town, 11, "administrator", 105)
        district, region = (f"/api/v1/territories/105/{level}/overview" for level in ("district", "region"))

        def give_role(number: int, role: str, territory: int, kindergarten: int = 0) -> None:
            town.kezek("actor", "set", number, "--role", role, "--territory", territory,
                       "--kindergarten", kindergarten, "--key-hash", own.device.key_hash)

        self.assertEqual([own.read(path)[0] for path in (district, region, *paths.values())], [200] + [403] * 4)
        for path in paths.values():
            self.assertRegex(own.read(path)[1]["detail"], r"needs the role clerk or administrator .*in territory \d+")
        self.assertEqual(own.read("/api/v1/territories/99/region/overview")[0], 404)
        give_role(12, "kindergarten", 106, 9106)
        self.assertIn("territory 106", own.read(region)[1]["detail"])
        give_role(13, "clerk", 106)
        self.assertEqual(own.read(region)[1]["territories"], 2)
        moved = own.write("/api/v1/details", "details", territory=105, kindergarten=0,
                          content=json.dumps(area_model.VILLAGES[107]))
        self.assertLess(moved[0], 300, moved)
        self.assertEqual([own.read(path)[0] for path in (district, region)], [403, 403])

    def test_many_parts_come_in_pages_and_simultaneous_requests_are_all_served(self) -> None:
        story = Smooth()
        for number in range(2, 251):
            story.write("territory", territory=number, name="Ауыл", utc_offset_minutes=300)
        story.apply_for(territory=250)
        town = self.serve(story.entries)
        chief = office.Member(town, 10, "administrator", 0)
        pages = [chief.read(f"/api/v1/overview?first={first}")[1] for first in (1, 101, 201, 2**32 - 1)]
        self.assertEqual([(len(page["parts"]), page["next"], page["waiting"]["count"]) for page in pages],
                         [(100, 101, 1), (100, 201, 1), (50, None, 1), (0, None, 1)])
        self.assertEqual([part["territory"] for page in pages for part in page["parts"]], [250, *range(1, 250)])
        for first in "0", "x", "-1", str(2**32):
            self.assertEqual(chief.read(f"/api/v1/overview?first={first}")[0], 400)

        paths = ["/api/v1/overview"] * 20 + ["/api/v1/territories/250/overview"]
        signatures = {path: chief.device.authorize("GET", path)["Authorization"] for path in set(paths)}
        connections = [self.enterContext(town.connect()) for _ in paths]
        for connection, path in zip(connections, paths):
            connection.sendall(f"GET {path} HTTP/1.1\r\nHost: a\r\nAuthorization: {signatures[path]}\r\n\r\n".encode())
        self.assertEqual([connection.recv(12) for connection in connections], [b"HTTP/1.1 200"] * len(paths))

    def test_writes_are_applied_while_an_area_is_being_computed(self) -> None:
        story = Smooth()
        for number in range(2, 2001):
            story.write("territory", territory=number, name="Ауыл", utc_offset_minutes=300)
        town = self.serve(story.entries)
        chief = office.Member(town, 10, "administrator", 0)

        def is_overtaken() -> bool:
            """The body has the last entry at the start of the computation, and the header that at its end."""
            path = "/api/v1/overview"
            _, headers, body = town.ask("GET", path, None, chief.device.authorize("GET", path))
            return int(headers["Kezek-Index"]) > int(json.loads(body)["index"])

        with concurrent.futures.ThreadPoolExecutor() as pool:
            overtaken = pool.submit(town.wait_for, is_overtaken)
            while not overtaken.done():
                status, body = chief.write("/api/v1/details", "details", territory=1, kindergarten=0, content="{}")
                self.assertLess(status, 300, body)
            overtaken.result()


class Demand(test_history.Case):
    def demand(self, query: str = "birth_year=2022") -> Any:
        """A request with a key is never answered from the cache of the last second."""
        return self.as_staff(self.reader, f"territories/1/demand?{query}")[1]

    def test_families_see_groups_and_ranges_that_one_family_cannot_move(self) -> None:
        story = Smooth()
        story.write("version", rules=5)
        groups = {3: [{"birth_year": 2022}], 4: [{"birth_year": 2021}, {"birth_year": 2023}], 5: [{}],
                  6: [{"kind": "correctional"}]}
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
                         [(1, "yes"), (2, "unknown"), (3, "yes"), (4, "no"), (5, "unknown"), (6, "unknown")])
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

    def test_a_list_of_groups_that_may_be_partial_denies_no_group(self) -> None:
        special = {"kind": "correctional"}
        gap: list[dict[str, Any]] = [{"birth_year": 2021}, {"birth_year": 2023}]
        cases: list[tuple[list[Any], str, str]] = [  # The groups, and the answers to both queues of 2022.
            ([special], "unknown", "unknown"),
            ([special | {"birth_year": 2022}], "unknown", "yes"),
            ([{"birth_year": 2022}], "yes", "unknown"),
            ([{"birth_year": 2020}, {"birth_year": 2021}], "unknown", "unknown"),
            ([{"birth_year": 2023}], "unknown", "unknown"),
            ([*gap, {}], "unknown", "unknown"),
            ([one | special for one in gap], "unknown", "unknown"),
            ([*gap, special], "no", "unknown")]
        story = Smooth()
        story.write("version", rules=5)
        for number, (listed, _, _) in enumerate(cases, 3):
            story.write("kindergarten", kindergarten=number, territory=1, name=f"№{number}", open=True)
            story.write("details", territory=1, kindergarten=number,
                        content=json.dumps({"groups": [{"name": "a"} | group for group in listed]}))
        self.serve(story)
        answers = [[one["group"] for one in
                    self.as_public(f"territories/1/demand?birth_year=2022&kind={kind}")["kindergartens"][2:]]
                   for kind in ("ordinary", "correctional")]
        self.assertEqual(list(zip(*answers, strict=True)), [case[1:] for case in cases])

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
