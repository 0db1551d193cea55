#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the search by address, and territories that are not open yet. The addresses are invented."""
import json
import os
import secrets
import unittest
import urllib.parse

import office
import portal

EAST = {"kk": "Шығыс Қазақстан облысы", "ru": "Восточно-Казахстанская область"}
TALDY = {"kk": "Талды ауданы", "ru": "Талдинский район"}
TERRITORIES = {
    2: ("Бозтөбе", {"district": TALDY, "okrug": "Озёрский с.о."}),
    3: ("Бозтөбе", {"district": TALDY, "okrug": "Берёзовский с.о."}),
    4: ("Бозтөбе", {"district": "район Жусан", "region": EAST}),
    5: ("Бозтөбе", {"district": "Яблоневский район", "region": "Талдинская область"}),
    6: ("Бозтөбе", {"type": "city", "former_names": ["…", "Красный Холм", "Ақтай"]}),
    7: ("Бозтөбе", {"type": "station", "district": TALDY, "okrug": "Озёрский с.о."}),
    8: ("Жусан", {"district": "Бозтөбе ауданы"}), 9: ("Жусан", {"district": "Жусан ауданы"}),
    10: ("Ақсай", {}), 11: ("Қарасай", {}), 12: ("Ақтай", {}),
    13: ("Жаңа", {}), 14: ("Жаңа ауыл", {}), 15: ("Ауыл", {"district": TALDY}),
    16: ("Сүлгі", {}), 17: ("Үлгі", {}), 18: ("Краснояр", {"okrug": "Горный с.о.", "region": "Бозтөбе облысы"}),
    19: ("Жуантөбе", {}), 20: ("Қосай", {}),
    **{number: (f"Көл {number}", {}) for number in range(100, 105)},
}


class Addresses(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        pages = ["--pages", os.environ["KEZEK_PAGES"]] if os.environ.get("KEZEK_PAGES") else []
        cls.town = cls.enterClassContext(portal.Town("2026-11-24T10:00:00+05:00", 1, 0, *pages))
        contents = {number: {"type": "village", "closed": {"unopened": True}} | content
                    for number, (_, content) in TERRITORIES.items()} | {1: {"phone": "phone of 1"}}
        commands = [{"type": "territory", "territory": number, "name": name, "utc_offset_minutes": 300}
                    for number, (name, _) in TERRITORIES.items()]
        commands += [{"type": "details", "territory": number, "kindergarten": 0, "content": json.dumps(content)}
                     for number, content in contents.items()]
        path = cls.town.directory / "commands.jsonl"
        path.write_text("".join(json.dumps(one | {"request": secrets.token_hex(16)}) + "\n" for one in commands))
        cls.town.kezek("load", path)
        cls.administrator = office.Member(cls.town, 10, "administrator", 0)

    def search(self, text):
        query = urllib.parse.urlencode({"text": text, "lang": "ru", "limit": 100, "fresh": secrets.token_hex(4)})
        status, body = self.town.get(f"/api/v1/territories/search?{query}")
        self.assertEqual(status, 200, body)
        return body

    def find(self, text):
        return [match["territory"] for match in self.search(text)["territories"]]

    def assert_first(self, expected, is_approximate):
        for text, number in expected.items():
            self.assertEqual((self.find(text)[:1], self.search(text)["approximate"]), ([number], is_approximate), text)

    def set_details(self, territory, content):
        return self.administrator.write("/api/v1/details", "details", territory=territory, kindergarten=0,
                                        content=json.dumps(content))

    def change(self, territory, content):
        self.assertEqual(self.set_details(territory, content)[0], 200)
        original = {"type": "village", "closed": {"unopened": True}} | TERRITORIES[territory][1]
        self.addCleanup(self.set_details, territory, original)

    def test_an_address_finds_its_territory_first(self):
        self.assert_first({
            "с. Бозтобе Яблоневского района": 5, "Бозтобе в Жусанском р-не": 4, "Бозтобе ВКО": 4, "ШҚО Бозтөбе": 4,
            "Бозтобе Талдинской обл.": 5, "с.Бозтобе Талдинского р-на": 3, "ст. Бозтобе": 7,
            "Республика Казахстан, Талдинский район, Озерский сельский округ, село Бозтобе": 2,
            "Жусан ауданы, Бозтөбе ауылы": 4, "Бозтөбе ауданының Жусан ауылы": 8, "Жусан, Жусан": 9,
        }, is_approximate=False)

    def test_a_generic_word_can_belong_to_a_name(self):
        self.assert_first({"Жана ауыл": 14, "Жаңа ауылы": 13, "с. Ауыл Талдинского района": 15, "с. Улги": 17,
                           "с": 16}, is_approximate=False)
        self.assertEqual(self.find("ауыл Несуществующий"), [])

    def test_a_city_precedes_even_an_open_village_unless_a_village_is_named(self):
        self.change(4, {"type": "village"})
        self.assert_first({"Бозтобе": 6, "Бозт": 6, "город Бозтобе": 6, "Бозтөбе қ.": 6, "село Бозтобе": 4}, False)
        self.assert_first({"Бозтбе": 6}, is_approximate=True)

    def test_a_district_of_a_city_is_part_of_its_address(self):
        self.change(10, {"type": "city"})
        self.change(11, {"type": "city"})
        self.assert_first({"г. Карасай, район Аксай": 11, "Карасай, р-н Аксай": 11, "район Аксай, Карасай": 11}, True)
        self.change(11, {"type": "city", "city_districts": {"kk": "Тау ауданы, Ақсай ауданы", "ru": "Горный район"}})
        self.change(10, {"type": "city", "region": "Қарасай облысы"})
        self.change(19, {"okrug": "Горный с.о.", "region": "Карасайская область"})
        self.assert_first({"Карасай, район Аксай": 11, "Қарасай қаласы, Ақсай ауданы": 11, "Карасай, Горный район": 11,
                           "Аксай, область Карасай": 10}, is_approximate=False)

    def test_a_present_name_precedes_the_former_name_of_a_city(self):
        self.assertEqual(self.find("Актай"), [12, 6])

    def test_a_typing_error_or_an_unknown_word_gives_approximate_matches(self):
        self.assert_first({"Карсай": 11, "Карассай": 11, "Карасау": 11, "Краасай": 11, "Краснор": 18,
                           "Бозтобе Яблневский": 5, "с. Бозтбе Яблоневского района": 5,
                           "г. Бозтобе, улица Мира": 6, "г. Бозтобе, Горный район": 6}, is_approximate=True)

    def test_near_matches_are_added_only_if_no_whole_name_matches(self):
        self.assertEqual([self.find(text) for text in ("Аксай", "Асай", "Жуан", "ксай", "Көл 101", "Қол109", "Жз")],
                         [[10], [10, 11], [19, 8, 9], [10, 20], [101], [], []])

    def test_a_match_has_what_tells_it_from_its_namesakes(self):
        common = {"name": "Бозтөбе", "closed": True, "unopened": True}
        self.assertEqual(self.search("красный холм")["territories"],
                         [common | {"territory": 6, "type": "city", "former_name": "Красный Холм"}])
        self.assertEqual(self.search("с. Бозтобе Озерского с.о.")["territories"][0],
                         common | {"territory": 2, "type": "village", "district": TALDY["ru"],
                                   "okrug": "Озёрский с.о."})

    def test_the_list_has_open_then_unopened_then_closed_territories(self):
        self.change(2, {"closed": {"unopened": True, "merged_into": 1}})
        self.change(3, {"closed": {"unopened": "yes"}})
        self.change(18, {})
        self.assertEqual((self.find("")[:3], self.find("")[-2:]), ([1, 18, 4], [2, 3]))
        self.assertEqual([self.search("")[key] for key in ("open", "unopened")], [2, len(TERRITORIES) - 3])

    def test_an_unopened_territory_takes_only_its_register_until_it_is_opened(self):
        def apply():
            return self.town.post("/api/v1/applications?lang=en", {
                "territory": 10, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(1),
                "secret_hash": "11" * 32})

        def enter(**fields):
            return self.administrator.write(
                "/api/v1/applications", "application", territory=10, birth_year=2022, kind="ordinary",
                category="general", child=secrets.token_hex(16), secret_hash="11" * 32, **fields)

        self.assertEqual(office.refusal(apply()), (409, "territory_closed"))
        self.assertIn("not accepted here yet", apply()[1]["title"])
        self.assertEqual(office.refusal(enter()), (409, "territory_closed"))
        self.assertEqual(enter(applied_at=1_700_000_000_123)[0], 201)
        self.change(10, {"closed": {}})
        self.assertEqual(office.refusal(enter(applied_at=1_700_000_000_123)), (409, "territory_closed"))
        self.change(10, {})
        self.assertEqual(apply()[1]["position"], 2)

    def test_invalid_keys_of_the_classifier_are_refused_by_name(self):
        for key, value in (("kato", 1234), ("kato", "123456789"), ("type", "hamlet"), ("okrug", "<b>"),
                           ("former_names", "Old"), ("former_names", ["Old"] * 9), ("former_names", [{"ru": "Old"}])):
            status, problem = self.set_details(10, {key: value})
            self.assertEqual((status, problem["detail"].split(":")[0]), (400, key))

    @unittest.skipUnless(os.environ.get("KEZEK_PAGES"), "the portal was not built")
    def test_the_only_open_town_is_not_assumed_among_many_unopened_ones(self):
        self.assertEqual([b"phone of 1" in self.town.ask("GET", path)[2] for path in ("/kk/", "/kk/town/1")],
                         [False, True])


if __name__ == "__main__":
    unittest.main(verbosity=2)
