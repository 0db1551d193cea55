// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { sectionFaults } from "./groups";
import { excessOf } from "./names";
import type { Content, StoredKindergarten } from "./stored";
import { isUnfinished, languagesNeedingSection, languagesWithoutSection, sectionName, wholesOf } from "./whole";

const stored = (kindergarten: number, name: string, content: Content = {}, open = true): StoredKindergarten => ({
  ...{ territory: 1, kindergarten, name, open, content },
  ...{ source: "ledger", entry: 1, problem: null },
});
const section = (language: string, parent = 5): Content => ({ section: { parent, language } });

const summaryOf = (...all: StoredKindergarten[]): string[] =>
  wholesOf(all).map(({ parent, open, keeper, sections, unfinished }) =>
    [parent.kindergarten, open, keeper ?? "-", ...sections.map(({ language }) => language), ...unfinished.map(({ language }) => `+${language}`)].join(" "),
  );

test("a kindergarten is listed once, and is open if any section is", () => {
  const all = [stored(2, "A (орысша)", section("ru")), stored(5, "A", section("kk"), false), stored(6, "B", {}, false)];
  assert.deepEqual(summaryOf(...all), ["5 true kk kk ru", "6 false -"]);
});

test("an unfinished section is recognized at every stage, and a closed one is not", () => {
  const [plain, divided] = [stored(5, "Renamed"), stored(5, "Renamed", section("kk"))];
  const name = sectionName(stored(5, "A"), "ru", "kk");
  assert.deepEqual(summaryOf(plain, stored(6, name, {}, false)), ["5 true kk +ru"]);
  assert.deepEqual(summaryOf(divided, stored(6, name, {}, false)), ["5 true kk kk +ru"]);
  assert.deepEqual(summaryOf(divided, stored(6, name, section("ru"), false)), ["5 true kk kk +ru"]);
  assert.deepEqual(summaryOf(divided, stored(6, "A (орысша)", section("ru"), false)), ["5 true kk kk ru"]);
});

test("a marked kindergarten that cannot become a section stays visible by itself", () => {
  assert.deepEqual(summaryOf(stored(5, "A", section("ru")), stored(6, "A [5: kk+ru]", {}, false), stored(7, "B [9: kk+ru]")), ["5 true ru ru", "6 false -", "7 true -"]);
});

test("a section's name fits the ledger, and keeps its language and its mark", () => {
  const parent = stored(4294967295, "ә".repeat(60), { language_names: [{ language: "sah", name: "я".repeat(300) }] });
  const names = [sectionName(parent, "az"), sectionName(parent, "az", "dng"), sectionName(parent, "sah")];
  assert.deepEqual(names.map(excessOf), [0, 0, 0]);
  assert.deepEqual(names.map((name) => name.replace(/^ә+/, "")), [" (әзербайжанша)", " (әзербайжанша) [4294967295: dng+az]", " (sah)"]);
});

test("only a kindergarten with several languages lacks sections", () => {
  const all = [stored(1, "A", { languages: ["uz"] }), stored(2, "B", { languages: ["ru", "kk"] }), stored(5, "C", { languages: ["kk", "uz"], ...section("kk") })];
  assert.deepEqual(wholesOf(all).map(languagesWithoutSection), [[], ["kk", "ru"], ["uz"]]);
});

test("languages that only special groups account for need no sections, but can get them", () => {
  const special = (language?: string): Content => ({ kind: "correctional", language });
  const lists = [[special("kk"), special("ru")], [special("ru")], [special()], [special("ru"), { language: "kk" }]];
  const wholes = wholesOf(lists.map((groups, i) => stored(i + 1, "A", { languages: ["kk", "ru"], groups })));
  assert.deepEqual(wholes.map(languagesNeedingSection), [[], [], ["kk", "ru"], ["kk", "ru"]]);
  assert.deepEqual(languagesWithoutSection(wholes[0]), ["kk", "ru"]);
});

test("with sections, each ordinary group needs one of their languages", () => {
  const content = { groups: [{ language: "ru" }, {}, { language: "uz" }, { kind: "correctional", language: "uz" }] };
  assert.deepEqual([sectionFaults(content, []), sectionFaults(content, ["kk", "ru"]).map(([key]) => key)], [[], ["groups.1", "groups.2"]]);
});

test("a new kindergarten that is its only section is unfinished, unlike one that was left undivided", () => {
  const languages = ["kk", "ru"];
  const isFirstUnfinished = (...all: StoredKindergarten[]): boolean => isUnfinished(wholesOf(all)[0]);
  const parent = stored(5, "A", { languages, ...section("kk") });
  assert.equal(isFirstUnfinished(parent), true);
  assert.equal(isFirstUnfinished(parent, stored(6, "A (орысша)", section("ru"), false)), false);
  assert.equal(isFirstUnfinished(stored(5, "A", { languages })), false);
});
