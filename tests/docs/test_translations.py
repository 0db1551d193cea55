#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the Kazakh and Russian guides follow their originals in docs/using and the message catalogues.

A translation writes a label of the portal as «**Label**». These tests cannot detect a change of prose alone.
"""

import json
import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
MANUAL = ROOT / "docs"
# The words that follow a link to an English page, in each language.
IN_ENGLISH = {"kk": "(ағылшынша бетке сілтеме)", "ru": "(ссылка на англ. текст)"}
NAMES = {page.name for language in IN_ENGLISH for page in (MANUAL / language).glob("*.md")} - {"README.md"}
PAGES = [MANUAL / language / name for language in IN_ENGLISH for name in sorted(NAMES)]

NOTICE = re.compile(r"(?:^> .*\n)+\n", re.MULTILINE)
# The start of a heading, a list item, a table row or a paragraph.
BLOCK = re.compile(r"^(?:#+ |- |\d+\. |\|)|(?<=\n\n)(?=\S)", re.MULTILINE)
LINK = re.compile(r"\]\(([^)#]*)[^)]*\)")
NUMBER = re.compile(r"\d+(?:[, ]\d{3}\b)*")


def unwrap(text: str) -> str:
    return " ".join(text.replace("\n> ", " ").split())


def sections_of(text: str) -> list[str]:
    return re.split(r"\n(?=#+ )", text)


def structure_of(section: str) -> dict[str, list[str]]:
    """Returns the parts of a section that are the same in every language."""
    text = unwrap(section)
    return {
        "blocks": BLOCK.findall(section),
        "code": sorted(re.findall(r"`+([^`]+)`+", text)),
        "links": sorted(target.removeprefix("../using/") for target in LINK.findall(text)),
        "numbers": sorted(re.sub(r"\D", "", number) for number in NUMBER.findall(LINK.sub("", text))),
    }


def labels_of(language: str) -> set[str]:
    """Returns the texts of a language's catalogues, without the count that ends some of them."""
    return {
        unwrap(text).removesuffix(": {n}")
        for file in (ROOT / "client/common/i18n").rglob(f"{language}.json")
        for group in json.loads(file.read_text(encoding="utf-8")).values()
        for text in group.values()
    }


class Translations(unittest.TestCase):
    def test_each_section_has_the_structure_of_its_original(self) -> None:
        self.assertTrue(PAGES)
        for page in PAGES:
            originals = sections_of((MANUAL / "using" / page.name).read_text(encoding="utf-8"))
            sections = sections_of(NOTICE.sub("", page.read_text(encoding="utf-8"), count=1))
            self.assertEqual(len(sections), len(originals), f"Give {page} the headings of its original.")
            for section, original in zip(sections, originals, strict=True):
                with self.subTest(page=str(page), section=original.splitlines()[0]):
                    self.assertEqual(structure_of(section), structure_of(original), "Update the translation.")

    def test_each_quoted_label_is_in_the_catalogue(self) -> None:
        labels = {language: labels_of(language) for language in IN_ENGLISH}
        for page in PAGES:
            with self.subTest(page=str(page)):
                quoted = set(re.findall(r"«\*\*(.+?)\*\*»", unwrap(page.read_text(encoding="utf-8"))))
                self.assertTrue(quoted)
                self.assertFalse(quoted - labels[page.parent.name], "Copy these labels from client/common/i18n.")

    def test_each_page_links_to_its_original_and_marks_english_links(self) -> None:
        for page in PAGES:
            with self.subTest(page=str(page)):
                text = unwrap(page.read_text(encoding="utf-8"))
                mark = IN_ENGLISH[page.parent.name]
                self.assertIn(f"../using/{page.name}", LINK.findall(text), "Link to the original.")
                unmarked = re.findall(rf"\]\((\.\./[^)]*)\)(?! {re.escape(mark)})", text)
                self.assertFalse(unmarked, f'Write "{mark}" after these links.')


if __name__ == "__main__":
    unittest.main()
