// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { KINDERGARTEN_TEXTS, kindergartenFaults, languageName, languagesOf, phoneFaults, rebase, territoryFaults, tidy, tidyTerritory } from "./content";
import { excessOf, keyOf, shortNameOf } from "./names";

test("tidying keeps unknown keys and other languages, and drops only what is empty", () => {
  const content = { later: [1], phone: 250312, address: { kk: " Абай\n1\u202e ", ru: "", de: "x" }, district: { ru: " " }, groups: [{ name: "A ", later: 1 }] };
  assert.deepEqual(tidy(content, KINDERGARTEN_TEXTS), { later: [1], phone: "250312", address: { kk: "Абай 1", de: "x" }, groups: [{ name: "A", later: 1 }] });
});

test("a city's districts give way to the department's own texts", () => {
  const city_districts = "Алатау, Медеу";
  assert.deepEqual(tidyTerritory({ city_districts }), { city_districts });
  const later = "x".repeat(3050);
  assert.deepEqual(tidyTerritory({ city_districts, later }), { later });
});

test("what the gateway would refuse is found with its field", () => {
  const content = { address: "ә".repeat(301), phone: "<b>", languages: ["kk", "kk"], groups: [{ name: "A" }, {}, { name: "B", capacity: "x" }] };
  assert.deepEqual(kindergartenFaults(content).map(String), ["address,long", "phone,signs", "languages,languages", "groups.1,group_name", "groups.2,group"]);
  assert.deepEqual(kindergartenFaults({ address: "ә".repeat(300), later: "x".repeat(2500) }), [["", "size"]]);
  assert.deepEqual(territoryFaults({ url: "www.bilim.kz", birth_years: { from: 2025, to: 2021 } }).map(String), ["url,url", "birth_years,years"]);
  assert.deepEqual(territoryFaults({ url: "https://bilim.kz", birth_years: { from: 2021, to: 2021 } }), []);
});

test("any language and a known profile are valid, and a language's name needs a code", () => {
  const content = { languages: ["sah", "uz", "kk"], language_names: [{ language: "sah", name: "Yakut" }], groups: [{ name: "A", language: "sah", kind: "correctional", profile: "sight" }] };
  assert.deepEqual([kindergartenFaults(content), languagesOf(content), languageName("sah", content)], [[], ["kk", "uz", "sah"], "Yakut"]);
  const wrong = { languages: ["kz"], language_names: [{ name: "Yakut" }], groups: [{ name: "A", profile: "other" }] };
  assert.deepEqual(kindergartenFaults(wrong).map(String), ["languages,languages", "language_names,language_names", "groups.0,group"]);
});

test("a new telephone number needs five digits, and a stored one may stay", () => {
  const phones = ["abc12", "12-34", { kk: "2-12-34", ru: "нет" }, "2-12-34", undefined, "109"];
  assert.deepEqual(phones.map((phone) => phoneFaults({ phone }, { phone: 109 }).length), [1, 1, 1, 0, 0, 0]);
});

test("a territory's grounds and objections are tidied and validated", () => {
  const category = "first_priority";
  assert.deepEqual(tidyTerritory({ objections: { where: " " }, grounds: [{ id: "teacher", category, name: "", later: 1 }] }), { grounds: [{ id: "teacher", category, later: 1 }] });
  const grounds = [{ category }, { id: "A", category }, { name: "A", category: "general" }, { name: "A", category, document: "<b>" }];
  assert.deepEqual(territoryFaults({ objections: { days: 366 }, grounds }).map(String), ["objections_days,days", "grounds.0,ground", "grounds.1,ground", "grounds.2,ground", "grounds.3,signs"]);
  assert.deepEqual(territoryFaults({ grounds: Array(31).fill({ name: "A", category }) }), [["grounds", "many_grounds"]]);
  assert.deepEqual(rebase({}, { objections: { days: 3 } }, { objections: { where: "A" } }), { objections: { where: "A", days: 3 } });
});

test("an edit is laid over a concurrent one, field by field and language by language", () => {
  const base = { phone: "1", address: { kk: "a", ru: "b" } };
  const merged = rebase(base, { ...base, address: { kk: "mine", ru: "b" } }, { phone: "2", address: { kk: "a", ru: "theirs" }, later: 1 });
  assert.deepEqual(merged, { phone: "2", address: { kk: "mine", ru: "theirs" }, later: 1 });
});

test("a short name is limited in bytes, and is derived from a legal name", () => {
  assert.deepEqual(["ә".repeat(60), "ә".repeat(62), `${"a".repeat(119)}№`].map(excessOf), [0, 2, 1]);
  for (const [legal, short] of [
    ["ГККП «Ясли-сад №5 «Балапан» акимата города Астаны", "№ 5 «Балапан»"],
    ['КГКП "Ясли-сад "Нұр бала" отдела образования"', "«Нұр бала»"],
    ["«Білім бөлімі» ММ «№ 12 «Ақбота» бөбекжайы» МКҚК", "№ 12 «Ақбота»"],
    ["Государственное коммунальное казённое предприятие «Ясли-сад № 7» акимата района", "Ясли-сад № 7"],
    ["КГКП «Детский сад №15 отдела образования»", "Детский сад №15"],
    ["ТОО Детский сад Умка при университете", "Детский сад Умка"],
    ['Мини-центр при КГУ "Средняя школа №9"', "Мини-центр (Средняя школа № 9)"],
    ["«№ 9 орта мектеп» КММ жанындағы шағын орталық", "Шағын орталық (орта мектеп № 9)"],
  ])
    assert.equal(shortNameOf(legal), short);
  assert.equal(excessOf(shortNameOf("ә".repeat(500))), 0);
  assert.equal(keyOf("№5 «Бaлапан»"), keyOf("N 5 балапан"));
  assert.notEqual(keyOf("№ 1 2"), keyOf("№ 12"));
});

test("a title beside a company's legal form is the owner's if the name has another title", () => {
  for (const legal of [
    "ЖШС «Мысал» Ақбота бөбекжай-балабақшасы",
    "«Үлгі-2020» ЖШС «Ақбота» балабақшасы",
    "«Үлгі» ТОО «Ақбота» балабақшасы",
    "«Үлгі» ЖШС-нің «Ақбота» жеке балабақшасы",
    "«Үлгі» жауапкершілігі шектеулі серіктестігінің «Ақбота» бөбекжайы",
    "«Ақбота» балабақшасы «Үлгі» ЖШС",
    "«Үлгі» ЖК «Ақбота»",
    "«Үлгі ЖШС» «Ақбота» балабақшасы",
    "ТОО «Сынақ-Сервис» ясли-сад «Ақбота»",
    'ИП "Мысалова А." детский сад "Ақбота"',
    "Товарищество с ограниченной ответственностью «Нұсқа» детский сад Ақбота",
    "Ясли-сад «Ақбота» ТОО «Нұсқа»",
    "Ясли-сад «Ақбота» ЖШС «Нұсқа»",
    "«Ақбота» ТОО «Нұсқа»",
    "ТОО «Ақбота»",
    "ТОО «Ақбота» частный детский сад Медеуского района",
    "ТОО «Ясли-сад «Ақбота»»",
    "«Ақбота» ЖШС Жеке балабақшасы",
  ])
    assert.equal(shortNameOf(legal), "«Ақбота»", legal);
});
