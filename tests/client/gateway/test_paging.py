#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Every list pages alike, with a real node, gateway and notifier."""
import unittest

import contract
from test_contacts import CONTACT, TownCase

# The list of each paged route, and the query that the route needs.
LISTS = {
    "territories": ("territories", ""),
    "territories/search": ("territories", ""),
    "territories/{t}/queues": ("queues", ""),
    "territories/{t}/kindergartens": ("kindergartens", ""),
    "territories/{t}/kindergartens/details": ("kindergartens", ""),
    "territories/{t}/invitations": ("kindergartens", ""),
    "territories/{t}/demand": ("kindergartens", "birth_year=2022"),
    "territories/{t}/district/overview": ("parts", ""),
    "territories/{t}/region/overview": ("parts", ""),
    "overview": ("parts", ""),
    "queues/{t}/{year}/{kind}": ("rows", ""),
    "bulletins": ("lists", "territory=1"),
    "applications/{n}/changes": ("days", "from=all"),
    "territories/{t}/work": ("applications", ""),
    "territories/{t}/work/irregular": ("applications", ""),
    "territories/{t}/work/lapses": ("applications", ""),
    "territories/{t}/contacts/stored": ("applications", ""),
    "territories/{t}/contacts/unreached": ("applications", ""),
    "territories/{t}/applications": ("applications", ""),
    "territories/{t}/known": ("applications", ""),
    "actors": ("actors", "text="),
    "actors/{actor}/looks": ("looks", ""),
}
QUEUE = "/api/v1/queues/1/2021/ordinary"


def parameters_of(route: str) -> dict[str, dict]:
    calls = contract.DESCRIBED["paths"][route].values()
    described = [contract.resolve(parameter) for call in calls for parameter in call.get("parameters", [])]
    return {parameter["name"]: parameter["schema"] for parameter in described}


def without_clock(items: list[dict]) -> list[dict]:
    return [item | {"now": ""} for item in items]


class Paging(TownCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        town, self = cls.town, cls()
        cls.chief = cls.appoint("administrator", 0)
        for number in 3, 4, 5:
            town.write("kindergarten", "set", number, "--territory", 1, "--name", f"№ {number}", "--open", "true")
        for _ in range(3):
            town.slip_in(1, 2001)
        cls.messenger.start()
        details = town.directory / "details.json"
        for number, (region, district) in enumerate(["Aa", "Aa", "Aa", "Ab", "Ac", "Bd", "Ce"], 1):
            if number > 2:
                town.write("territory", "set", number, "--name", f"Ауыл {number}", "--utc-offset-minutes", 300)
            details.write_text(f'{{"region": "{region}", "district": "{district}"}}')
            town.write("details", "set", number, details)
        for year in 2020, 2023:
            town.write("vacancy", "--kindergarten", 1, "--birth-year", year, "--kind", "ordinary", "--places", 1)
        for _ in range(3):
            family = self.join()
            self.refer(family)
            self.post(family, "/contact", CONTACT)
            self.assertEqual(self.look(cls.clerk, family)[0], 200)
        town.write("policy", "set", 1, "--referral-days", 1)
        for _ in range(3):
            self.refer(self.join())
        waiting = [self.join(birth_year=2021).number for _ in range(5)]
        for number in waiting:
            town.write("wish", number, 5)
        town.write("kindergarten", "set", 5, "--open", "false")
        cls.application = waiting[-1]
        town.ignore_outages()
        for day, category in (25, "first_priority"), (26, "out_of_turn"):
            town.set_clock(f"2026-11-{day}T18:00:05+05:00")
            town.write("reclassify", cls.application, category, "--evidence", "ab" * 16)

    def read(self, route: str, query: str = "") -> tuple[int, dict]:
        path = route.format(t=1, year=2021, kind="ordinary", n=self.application, actor=self.clerk.number)
        body = {"after": 0} if route.endswith("/known") else None
        query = "&".join(part for part in (LISTS[route][1], query) if part)
        return self.staff(self.chief, f"/api/v1/{path}?{query}".rstrip("?"), body)

    def walk(self, route: str, limit: int, cursor_name: str) -> list[dict]:
        items, query = [], f"limit={limit}"
        for _ in range(50):
            status, page = self.read(route, query)
            self.assertEqual(status, 200, page)
            self.assertLessEqual(len(page[LISTS[route][0]]), limit)
            items += page[LISTS[route][0]]
            if page.get("next") is None:
                return items
            query = f"limit={limit}&{cursor_name}={page['next']}"
        raise AssertionError("the list does not end")

    def test_every_paged_route_is_tested(self):
        feeds = "territories/{t}/changes", "kindergartens/{k}/changes"  # test_feeds.py tests their own cursors.
        for name, routes in ("limit", [*LISTS, *feeds]), ("cursor", LISTS):
            paged = [route for route in contract.DESCRIBED["paths"] if name in parameters_of(route)]
            self.assertCountEqual(paged, [f"/api/v1/{route}" for route in routes])

    def test_small_pages_add_up_to_the_whole_list(self):
        for route, (member, _) in LISTS.items():
            with self.subTest(route):
                whole = self.read(route)[1]
                self.assertIsNone(whole.get("next"))
                self.assertGreaterEqual(len(whole[member]), 3)
                own_name, = {"first", "after", "before"} & parameters_of(f"/api/v1/{route}").keys()
                for limit, name in (1, "cursor"), (2, own_name), (len(whole[member]), "cursor"):
                    self.assertEqual(without_clock(self.walk(route, limit, name)), without_clock(whole[member]))

    def test_an_invalid_limit_or_cursor_is_refused(self):
        for route in LISTS:
            with self.subTest(route):
                most = parameters_of(f"/api/v1/{route}")["limit"]["maximum"]
                self.assertEqual(self.read(route, f"limit={most}")[0], 200)
                self.assertEqual(self.read(route, f"cursor={2**32 - 1}")[0], 200)
                for query in "limit=0", f"limit={most + 1}":
                    self.assertEqual(self.read(route, query)[1]["detail"],
                                     f"limit: must be a number between 1 and {most}")
                self.assertRegex(self.read(route, "cursor=-1")[1]["detail"], "^cursor: ")
                own_name, = {"first", "after", "before"} & parameters_of(f"/api/v1/{route}").keys()
                self.assertRegex(self.read(route, f"{own_name}=-1")[1]["detail"], f"^{own_name}: must be a number")

    def test_a_cursor_continues_a_list_that_began_in_the_middle(self):
        page = self.town.get(f"{QUEUE}?first=2&limit=2")[1]
        following = self.town.get(f"{QUEUE}?first=2&limit=2&cursor={page['next']}")[1]
        self.assertEqual([row["position"] for row in page["rows"] + following["rows"]], [2, 3, 4, 5])
        self.assertIsNone(following["next"])

    def test_the_applications_of_given_children_are_paged_too(self):
        path = "/api/v1/territories/1/known"
        whole = self.staff(self.chief, path, {"after": 0})[1]["applications"][:3]
        body = {"child": [row["child"] for row in whole]}
        page = self.staff(self.chief, f"{path}?limit=2", body)[1]
        following = self.staff(self.chief, f"{path}?limit=2&cursor={page['next']}", body)[1]
        self.assertEqual((page["applications"], following), (whole[:2], {"applications": whole[2:]}))

    def test_a_repeated_parameter_adds_to_a_list_and_otherwise_keeps_its_first_value(self):
        found = self.town.get("/api/v1/territories/search?among=2&among=4%2C5&among=2")[1]["territories"]
        self.assertEqual([item["territory"] for item in found], [2, 4, 5])
        self.assertEqual(self.town.get(f"{QUEUE}?first=2&first=3")[1]["first"], 2)

    def test_a_value_is_not_dropped_for_its_length_or_its_spelling(self):
        for path in (f"{QUEUE}?as=xlsx", f"{QUEUE}?as={'x' * 20}", f"/readyz?of={'x' * 300}",
                     f"/api/v1/witnesses?territory={'9' * 5000}"):
            self.assertEqual(self.town.get(path)[0], 400, path[:50])
        sentences = "/api/v1/sentences?lang="
        self.assertEqual(self.town.get(f"{sentences}ru-RU"), self.town.get(f"{sentences}ru"))


if __name__ == "__main__":
    unittest.main()
