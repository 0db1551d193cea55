# SPDX-License-Identifier: Apache-2.0
"""Checks that the families' texts make no claim that the rules or the notifier contradict, in any language."""

import json
import pathlib
import re
import unittest

CATALOGUES = pathlib.Path(__file__).resolve().parents[4] / "client/common/i18n"
FOLDERS = (".", "families", "addresses", "notifications", "losses", "sending")


def find(**patterns: str) -> dict[str, set[str]]:
    """Returns, for each language, the keys of the families' texts that match its pattern."""
    return {
        language: {
            f"{group}.{name}"
            for folder in FOLDERS
            for group, texts in json.loads((CATALOGUES / folder / f"{language}.json").read_bytes()).items()
            for name, text in texts.items()
            if re.search(pattern, text, re.IGNORECASE)
        }
        for language, pattern in patterns.items()
    }


class Promises(unittest.TestCase):
    def assert_only(self, found: dict[str, set[str]], allowed: set[str]) -> None:
        self.assertEqual({language: keys - allowed for language, keys in found.items() if keys - allowed}, {})

    def test_only_a_family_that_gets_its_place_without_a_claim_may_do_nothing(self) -> None:
        """No notification announces an open place. The allowed texts appear only where places go by wishes."""
        found = find(
            en=r"need not (look|check|do anything)|nothing more to do",
            ru=r"ничего делать не нужно|заходить[^.]* не нужно",
            kk=r"(ештеңе істеудің|қараудың|қарап отырудың) қажеті жоқ",
        )
        self.assert_only(found, {"task.done", "telling.how_transfer", "mail.next_confirmed"})

    def test_only_a_paused_family_is_told_that_it_is_offered_no_place(self) -> None:
        """A family on a break may claim an open place (R17)."""
        found = find(
            en=r"not (be )?offer|offer you no",
            ru=r"не (буд\w+ )?предл[ао]",
            kk=r"орын ұсын(ылмайды|баймыз)",
        )
        self.assert_only(found, {"state.paused", "next.paused_how", "refusal.transfers_off"})

    def test_no_text_says_that_a_place_did_not_exist(self) -> None:
        """A clerk also revokes a place that does not suit the child, and a call is owed for four reasons (R6)."""
        found = find(
            en=r"did not (exist|have the place)|is gone|no suitable place|lost an offered",
            ru=r"не оказалось|подходящего места нет",
            kk=r"болмай шық|лайық орын жоқ",
        )
        self.assert_only(found, set())


if __name__ == "__main__":
    unittest.main()
