#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The path of a page without a language redirects to that page in the visitor's language."""
import pathlib
import sys
import unittest

import portal


class PagePaths(unittest.TestCase):
    def test_every_page_is_found_without_its_language(self):
        kazakh = pathlib.Path(portal.PAGES[1]) / "kk"
        pages = [f"/{page.parent.relative_to(kazakh)}" for page in kazakh.glob("*/**/index.html")]
        self.assertIn("/staff/allow", pages)
        others = ["/", "/staff/", "/places/1", "/queue/1/2022/ordinary", "/?from=sms", "/staff?a=%20b&c=//d",
                  "/help?" + "x" * 7000]
        with portal.Town("2026-11-24T10:00:00+05:00", 1, 1, *portal.PAGES) as town:
            for path in pages + others:
                with self.subTest(path[:40]):
                    status, headers, _ = town.ask("GET", path)
                    self.assertEqual((status, headers["Location"]), (302, "/kk" + path))
                    self.assertEqual(town.ask("GET", "/kk" + path)[0], 200)

            headers = town.ask("GET", "/n/7", headers={"Accept-Language": "ru-RU,ru;q=0.9"})[1]
            self.assertEqual((headers["Location"], headers["Vary"]), ("/ru/n/7", "Accept-Language"))
            for path in "/nothing", "/12", "/kk/nothing", "/de/staff", "/staff/nothing", "/api/staff":
                with self.subTest(path):
                    self.assertEqual(town.ask("GET", path)[0], 404)


if __name__ == "__main__":
    if not portal.PAGES:
        print("the portal was not built")
        sys.exit(77)
    unittest.main()
