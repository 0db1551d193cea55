#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the sections of a kindergarten: what the gateway serves for them, and who can change them."""
import json
import secrets
import unittest

import office
import portal

NAME = "№ 1 «Балапан»"
RUSSIAN = {"parent": 1, "language": "ru"}
UZBEK = {"parent": 1, "language": "uz"}
GROUPS = [
    {"name": "A", "birth_year": 2022, "language": "ru"},
    {"name": "B", "birth_year": 2023, "language": "uz"},
    {"name": "C", "kind": "correctional", "language": "uz", "profile": "speech"},
]
WHOLE = {"address": "1 Abai Street", "languages": ["ru", "uz"], "groups": GROUPS, "section": RUSSIAN}


class Sections(unittest.TestCase):
    """Kindergarten 1 has the sections 1 and 2. Kindergarten 3 has none."""

    def setUp(self):
        self.town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        self.town.kezek("kindergarten", "set", 1, "--territory", 1, "--name", NAME, "--open", "true")
        self.administrator = office.Member(self.town, 10, "administrator")
        self.first_entry = self.write(1, WHOLE)[1]["index"]
        self.assertEqual(self.write(2, {"section": UZBEK})[0], 200)

    def write(self, kindergarten, content, who=None):
        return (who or self.administrator).write("/api/v1/details", "details", territory=1, kindergarten=kindergarten,
                                                 content=json.dumps(content))

    def write_directly(self, kindergarten, content, who):
        """Appends an entry that the gateway has not checked. An empty content removes the details."""
        command = {"type": "details", "request": secrets.token_hex(16), "territory": 1, "kindergarten": kindergarten,
                   "content": json.dumps(content) if content else ""}
        path = self.town.directory / "command.jsonl"
        path.write_text(json.dumps(command) + "\n")
        self.town.kezek("load", path, who=who)

    def register(self, who, number, role, kindergarten=0):
        key = self.town.kezek("key", "show", who=who).strip()
        self.town.kezek("actor", "set", number, "--role", role, "--territory", 1, "--kindergarten", kindergarten,
                        "--key-hash", key)

    def served(self, language="en"):
        return self.administrator.read(f"/api/v1/territories/1/kindergartens?lang={language}")[1]["kindergartens"]

    def sections(self):
        return [row.get("section") and (row["section"]["parent"], row["section"]["language"]) for row in self.served()]

    def stored(self, kindergarten):
        return self.administrator.read(f"/api/v1/kindergartens/{kindergarten}/details")[1]["content"]

    def test_a_section_has_its_share_of_the_details_of_its_parent(self):
        russian, uzbek, other = self.served()
        self.assertEqual(russian["section"], RUSSIAN | {"name": NAME, "title": f"{NAME} (Russian groups)",
                                                        "since": self.first_entry})
        self.assertEqual((uzbek["address"], uzbek["section"]["name"]), (WHOLE["address"], NAME))
        self.assertEqual([[group["name"] for group in row["groups"]] for row in (russian, uzbek)], [["A", "C"], ["B"]])
        self.assertEqual(russian["groups"][1]["profile"], "speech")
        self.assertEqual(self.served("ru")[1]["section"]["title"], f"{NAME} (узбекский язык)")
        self.assertNotIn("section", other)

        self.write(1, WHOLE | {"address": "2 Abai Street"})
        self.town.kezek("kindergarten", "set", 1, "--territory", 1, "--name", "Renamed", "--open", "true")
        russian, uzbek, _ = self.served()
        self.assertEqual((uzbek["address"], uzbek["section"]["name"]), ("2 Abai Street", "Renamed"))
        self.assertEqual(russian["section"]["since"], self.first_entry)

    def test_released_members_keep_their_three_languages(self):
        names = [{"language": "sah", "name": {"en": "Yakut"}}, {"language": "kk", "name": "Russian"}]
        self.write(3, {"languages": ["kk", "sah", "xal"], "language_names": names, "groups": GROUPS[:2]})
        row = self.served()[2]
        self.assertEqual(row["languages"], ["kk"])
        self.assertEqual([one["name"] for one in row["taught_in"]], ["Kazakh", "Yakut", "xal"])
        self.assertEqual([(group.get("language"), group["taught_in"]["language"]) for group in row["groups"]],
                         [("ru", "ru"), (None, "uz")])

    def test_only_an_administrator_can_add_change_or_remove_a_section(self):
        expected = [(1, "ru"), (1, "uz"), None]
        for number in 1, 2, 3:
            self.register(f"head{number}", 20 + number, "kindergarten", number)
        self.register("clerk", 30, "clerk")
        self.write_directly(1, {"section": {"parent": 1, "language": "kk"}}, "head1")
        self.write_directly(2, None, "head2")
        self.write_directly(3, {"section": {"parent": 1, "language": "kk"}, "phone": "3"}, "head3")
        with self.assertRaisesRegex(RuntimeError, "not_allowed"):
            self.write_directly(2, None, "clerk")
        self.assertEqual(self.sections(), expected)

        # An administrator who edits the stored content does not confirm what the heads wrote.
        self.assertEqual([self.stored(number) for number in (1, 2, 3)],
                         [{"section": RUSSIAN}, {"section": UZBEK}, {"phone": "3"}])

        # What counts is the role at the time of the entry, also after a restart and a rebuilt index.
        self.register("head3", 23, "administrator")
        for keeps_index in True, False:
            self.town.stop("gateway")
            if not keeps_index:
                (self.town.directory / "copy/trail").unlink()
            self.town.start_gateway()
            self.assertEqual(self.sections(), expected)

        self.write_directly(2, None, "chief")
        self.assertEqual(self.sections(), [(1, "ru"), None, None])

    def test_the_gateway_lets_a_head_edit_everything_but_the_section(self):
        head = office.Member(self.town, 11, "kindergarten", kindergarten=1)
        self.assertEqual(self.write(1, WHOLE | {"phone": "1"}, head)[0], 200)
        self.assertEqual(self.write(1, {"phone": "2"}, head)[0], 200)
        self.assertEqual(office.refusal(self.write(1, {"section": UZBEK}, head)), (403, "not_allowed"))
        self.assertEqual((self.sections()[:2], self.served()[1]["phone"]), ([(1, "ru"), (1, "uz")], "2"))
        self.assertEqual(head.read("/api/v1/kindergartens/2")[0], 403)

    def test_a_section_that_does_not_fit_is_refused_or_ignored(self):
        cases = [
            (3, {"section": UZBEK}, "section.language: kindergarten 2 "),
            (3, {"section": {"parent": 2, "language": "kk"}}, "section.parent: "),
            (3, {"section": {"parent": 77, "language": "kk"}}, "section.parent: "),
            (3, {"section": {"parent": 1, "language": "kz"}}, "section: "),
            (3, {"section": {"parent": 1}}, "section: "),
            (3, {"groups": [{"name": "A", "profile": "ЗПР"}]}, "groups[0].profile: "),
            (3, {"language_names": [{"language": "sah"}]}, "language_names: "),
            (1, {"address": "1 Abai Street"}, "section: must keep "),
        ]
        for kindergarten, content, beginning in cases:
            with self.subTest(content):
                status, problem = self.write(kindergarten, content)
                self.assertEqual((status, problem["detail"][:len(beginning)]), (400, beginning))
        self.write_directly(3, {"section": {"parent": 2, "language": "kk"}}, "chief")
        self.assertEqual(self.sections(), [(1, "ru"), (1, "uz"), None])

    def test_special_groups_are_all_under_the_parent(self):
        def report(kindergarten, kind):
            return self.administrator.write("/api/v1/vacancies", "vacancy", kindergarten=kindergarten,
                                            birth_year=2022, kind=kind, places=1)[0]

        self.assertEqual([report(2, "correctional"), report(1, "correctional"), report(2, "ordinary")], [400, 200, 200])
        code = portal.Code()
        body = {"territory": 1, "birth_year": 2022, "kind": "correctional", "iin": portal.iin(1),
                "secret_hash": code.hash}
        path = f"/api/v1/applications/{self.town.post('/api/v1/applications', body)[1]['application']}/wish"
        self.assertEqual([self.town.post(path, {"kindergartens": wishes}, code)[0] for wishes in ([3, 2], [3, 1])],
                         [400, 200])
        demand = self.town.get("/api/v1/territories/1/demand?birth_year=2022&kind=correctional")[1]
        self.assertEqual([row["kindergarten"] for row in demand["kindergartens"]], [1, 3])


if __name__ == "__main__":
    unittest.main()
