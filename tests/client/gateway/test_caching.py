#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The gateway's cache, and the headers for other caches, respect a response's format and audience."""
import unittest

import office
import raw_http
from crowded_town import CrowdedTown, staff_request
from raw_http import APPLICATIONS, encode

QUEUE, KINDERGARTENS = "/api/v1/queues/1/2022/ordinary", "/api/v1/territories/1/kindergartens"


class Caching(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.town = cls.enterClassContext(CrowdedTown(1))

    def assert_not_stored(self, request):
        with self.subTest(request.split()[1]):
            status, headers, _ = self.town.send(request)
            self.assertEqual((status, headers["Cache-Control"]), (200, "no-store"))

    def test_each_client_gets_the_format_that_it_accepts(self):
        types = ["text/csv", "application/json"] * 2
        responses = [self.town.send(encode(QUEUE, None, {"Accept": accepted})) for accepted in types]
        self.assertEqual([response.headers.get_content_type() for response in responses], types)

    def test_other_caches_are_told_that_the_format_depends_on_accept(self):
        for _ in range(2):
            self.assertIn("Accept", self.town.send(encode(QUEUE)).headers["Vary"].split(", "))

    def test_entry_bundles_are_not_stored_but_hash_tiles_are(self):
        self.assert_not_stored(staff_request(office.Member(self.town, 10, "auditor", 0), "/tile/entries/000.p/1"))
        self.assertIn("immutable", self.town.send(encode("/tile/0/000.p/1")).headers["Cache-Control"])

    def test_responses_to_families_and_staff_are_not_stored(self):
        number, code = self.town.families[0]
        own, clerk = f"{APPLICATIONS}/{number}", office.Member(self.town, 11, "clerk")
        for path in own, f"{own}/changes", f"{own}/forecast":
            self.assert_not_stored(encode(path, None, raw_http.receipt(code)))
        for path in own, f"{own}/changes", KINDERGARTENS, "/api/v1/territories/1/queues", "/api/v1/territories/1/work":
            self.assert_not_stored(staff_request(clerk, path))


if __name__ == "__main__":
    unittest.main()
