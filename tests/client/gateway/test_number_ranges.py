#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A number that is too large for its field is refused, and never truncated to the number of another object."""
import re
import unittest

import office
import route_table
from crowded_town import CrowdedTown, application, command, staff_request

JOINING_QUERY = "kind=ordinary&category=general&date=2026-11-01&birth_year="
JOINING = f"territories/1/joining?{JOINING_QUERY}"
# Each target, a valid value of its parameter, and the parameter's width in bits.
PARAMETERS = [
    ("queues/{}/2022/ordinary", 1, 32),
    ("queues/{}/2022/ordinary?as=csv", 1, 32),
    ("queues/1/{}/ordinary", 2022, 16),
    ("queues/1/2022/ordinary?first={}", 1, 32),
    ("bulletins?territory={}", 1, 32),
    ("witnesses?territory={}", 1, 32),
    ("events?territory={}", 1, 32),
    ("events?application={}", 5, 64),
    ("events?from={}", 1, 64),
    ("applications/{}", 5, 32),
    ("applications/{}/changes", 5, 32),
    ("applications/{}/forecast", 5, 32),
    ("territories/search?among={}", 1, 32),
    ("territories/search?first={}", 1, 32),
    ("territories/search?limit={}", 1, 32),
    (JOINING + "{}", 2022, 16),
    (JOINING + "2022&application={}", 5, 64),
    (JOINING + "2022&applied_ms={}", 1_700_000_000_000, 64),
    ("territories/1/demand?birth_year={}", 2022, 16),
    ("territories/1/applications?born_from={}", 2022, 16),
    ("territories/1/applications?born_to={}", 2022, 16),
    ("territories/1/applications?after={}", 1, 64),
    ("territories/1/work?after={}", 1, 64),
    ("overview?first={}", 1, 32),
    ("actors?first={}", 1, 32),
    ("actors?limit={}", 1, 32),
]


class NumberRanges(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.town = cls.enterClassContext(CrowdedTown(1))
        cls.administrator = office.Member(cls.town, 10, "administrator", 0)

    def status_of(self, target, body=None):
        return self.town.send(staff_request(self.administrator, target, body)).status

    def test_no_route_finds_a_territory_or_kindergarten_above_32_bits(self):
        routes = [route for route in route_table.routes() if re.search("/(territories|kindergartens)/#", route[1])]
        self.assertGreater(len(routes), 20)
        for method, pattern in routes:
            target = f"{pattern.replace('#', str(2**32 + 1))}?{JOINING_QUERY}2022"
            with self.subTest(f"{method} {pattern}"):
                # A signed record is the caller's credential, so its absence is reported first.
                expected = 400 if method == "POST" and pattern.endswith("/calendar") else 404
                self.assertEqual(self.status_of(target, None if method == "GET" else {}), expected)

    def test_a_parameter_that_overflows_is_refused(self):
        for pattern, valid, width in PARAMETERS:
            target = f"/api/v1/{pattern}".format
            self.assertEqual(self.status_of(target(valid)), 200, pattern)
            for value in {valid + 2**width, valid + 2**64, valid - 2**width}:
                with self.subTest(target(value)):
                    self.assertIn(self.status_of(target(value)), (400, 404))

    def test_a_preview_refuses_a_time_before_2000(self):
        target = "/api/v1/territories/1/joining?kind=ordinary&category=general&birth_year=2022&"
        for time in "applied_ms=2", "applied_ms=1700000000", "date=1970-01-01", "date=1999-12-31":
            self.assertEqual(self.status_of(target + time), 400, time)
        for time in "date=2000-01-01", "applied_ms=946666800000":  # Both are midnight at UTC+5.
            self.assertEqual(self.status_of(target + time), 200, time)

    def test_a_member_of_a_body_that_overflows_is_refused(self):
        requests = [application(1, territory=2**32 + 1), application(2, birth_year=2**16 + 2022)]
        requests += [command(self.town.families[0], name, {"kindergartens": [2**32 + 1]}) for name in ("wish", "claim")]
        self.assertEqual([self.town.send(request).status for request in requests], [400] * 4)


if __name__ == "__main__":
    unittest.main()
