# SPDX-License-Identifier: Apache-2.0
"""The three catalogues say the same things: test_words.py"""

import json
import pathlib
import re
import unittest

WORDS = pathlib.Path(__file__).resolve().parents[4] / "client/common/i18n"
LANGUAGES = ("kk", "ru", "en")


def read(language):
    """The sentences of a language by their group and name."""
    files = sorted(WORDS.rglob(f"{language}.json"), key=lambda file: file.parent)
    return {(group, name): text for file in files for group, texts in json.loads(file.read_text(encoding="utf-8")).items()
            for name, text in texts.items()}


class Words(unittest.TestCase):
    def setUp(self):
        self.texts = {language: read(language) for language in LANGUAGES}

    def test_all_languages_have_the_same_sentences(self):
        for language in LANGUAGES:
            self.assertEqual(list(self.texts[language]), list(self.texts["kk"]), language)

    def test_no_group_hides_another_in_the_catalogues_that_the_programs_join(self):
        embedded = re.findall(r'#embed "(.*)(..)\.json"', (WORDS / "catalogue.c").read_text())
        folders = [folder for folder, language in embedded if language == "en"]
        self.assertIn("staff/", folders)
        self.assertEqual(embedded, [(folder, language) for language in ("kk", "ru", "en") for folder in folders])
        groups = [group for folder in folders for group in json.loads((WORDS / folder / "en.json").read_bytes())]
        self.assertEqual([group for group in groups if groups.count(group) > 1], [])

    def test_all_languages_have_the_same_braces(self):
        for key, text in self.texts["kk"].items():
            for language in LANGUAGES:
                other = self.texts[language][key]
                self.assertNotEqual(other.strip(), "", (language, key))
                self.assertEqual(set(re.findall(r"{(\w+)}", other)), set(re.findall(r"{(\w+)}", text)), (language, key))
                self.assertNotRegex(re.sub(r"{\w+}", "", other), "[{}]", (language, key))

    def test_plural_forms_fit_their_language_and_have_a_number(self):
        for language, count in ("kk", 0), ("ru", 3), ("en", 2):
            for key, text in self.texts[language].items():
                for forms in re.findall(r"\[([^]]*\|[^]]*)]", text):
                    self.assertEqual(len(forms.split("|")), count, (language, key))
                    self.assertIn("{n}", text, (language, key))
                    self.assertNotIn(key[0], ("state", "cause", "note", "category", "message"), "C cannot inflect")

    def test_no_ending_hangs_on_a_brace(self):
        for language in LANGUAGES:
            for key, text in self.texts[language].items():
                self.assertNotRegex(text, r"\w{|}\w", (language, key))


if __name__ == "__main__":
    unittest.main()
