#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the manual's index lists every page. A translation has an index of its own."""

import pathlib
import re
import unittest

MANUAL = pathlib.Path(__file__).resolve().parents[2] / "docs"
INDEX = MANUAL / "README.md"
LINK = re.compile(r"\]\(([^)#]+)\)")


class Index(unittest.TestCase):
    def test_no_page_is_missing(self):
        pages = {path.relative_to(MANUAL).as_posix() for path in MANUAL.rglob("*.md") if path != INDEX}
        listed = set(LINK.findall(INDEX.read_text(encoding="utf-8")))
        for index in MANUAL.glob("*/README.md"):
            listed |= {f"{index.parent.name}/{name}" for name in LINK.findall(index.read_text(encoding="utf-8"))}
        self.assertEqual(sorted(pages - listed), [], "Add these pages to docs/README.md, or to their language's index.")


if __name__ == "__main__":
    unittest.main()
