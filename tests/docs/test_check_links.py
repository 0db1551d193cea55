#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that check_links.py reports each kind of dead reference and accepts valid ones."""
import pathlib
import tempfile
import unittest

import check_links

TREE = {
    "docs/guide.md": "# Guide\n\n## The `x_y` option, again\n\n## Twice\n\n## Twice\n\n```sh\n# A comment\n```\n",
    "log/log.c": "",
    "tests/cluster/kill.py": "",
}


def problems(path, text):
    with tempfile.TemporaryDirectory() as folder:
        root = pathlib.Path(folder)
        for name, content in {**TREE, path: text}.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(content)
        return check_links.Checker(root).run()


class Links(unittest.TestCase):
    def test_valid_references_are_accepted(self):
        for text in ("[a](guide.md#the-x_y-option-again)", "[a](guide.md#twice-1)", "[a](../log)", "# Top\n[a](#top)",
                     "[a](https://example.org/a.md)", "`[a](gone)`", "```\n[a](gone)\n```", "`./log/log.c --help`",
                     "`log/*.c`", "`log/NAME.c`", "`cluster/kill.py`", "`DIR/log/x`"):
            with self.subTest(text):
                self.assertEqual(problems("docs/page.md", text), [])

    def test_dead_references_in_a_document_are_reported(self):
        for text, problem in (("[a](gone.md)", "dead link: gone.md"),
                              ("![a](gone.png)", "dead link: gone.png"),
                              ("[a]: gone.md", "dead link: gone.md"),
                              ("[a](../..)", "dead link: ../.."),
                              ("[a](#gone)", "no such heading: #gone"),
                              ("[a](guide.md#a-comment)", "no such heading: guide.md#a-comment"),
                              ("`log/gone.c`", "no such path: log/gone.c"),
                              ("`cluster/gone.py --seed 1`", "no such path: cluster/gone.py"),
                              ("See ALARMS.md.", "no such document: ALARMS.md")):
            with self.subTest(text):
                self.assertEqual(problems("docs/page.md", "\n" + text), [f"docs/page.md:2: {problem}"])

    def test_sources_may_name_documents(self):
        for text in ("docs/guide.md#twice", "guide.md", "${ROOT}/docs/guide.md", "docs/*.md", "-X.md",
                     "/usr/share/doc/kezek/docs/guide.md"):
            with self.subTest(text):
                self.assertEqual(problems("log/a.c", text), [])

    def test_a_missing_document_in_a_source_is_reported(self):
        for text in ("GONE.md", "log/guide.md", "ALARMS.md", "/usr/share/doc/kezek/GONE.md", "guide.md#gone"):
            with self.subTest(text):
                self.assertEqual(len(problems("log/a.c", f"/* See {text}. */")), 1)

    def test_generated_files_are_ignored(self):
        for path in ("build/a.md", "client/portal/node_modules/a/README.md"):
            self.assertEqual(problems(path, "[a](gone.md)"), [])


if __name__ == "__main__":
    unittest.main()
