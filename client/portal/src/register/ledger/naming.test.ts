// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Kindergarten, Settings } from "../../data/answers";
import { findCorrections } from "./differences";
import type { Compared, Known } from "./known";
import { type Answers, countSpread, countUnanswered, EACH_SECTION, findNames, settle, type Settled } from "./naming";
import { listToWrite, SKIPPED, wishedBy } from "./wishes";

const section = (kindergarten: number, parent: number, name: string, language: string, open = true): Kindergarten => ({
  ...{ kindergarten, open, name: kindergarten === parent ? name : `${name} (${language})`, taught_in: [{ language, name: language === "tk" ? "туркменский" : language }] },
  section: { parent, language, name, title: "", since: 1 },
});

const TOWN: Kindergarten[] = [
  ...[section(4, 1, "№ 1 «Балапан»", "ru"), section(1, 1, "№ 1 «Балапан»", "kk")],
  { kindergarten: 2, name: "Күншуақ", open: true, taught_in: [{ language: "ru", name: "" }] },
  ...[section(3, 3, "Достық", "kk"), section(5, 3, "Достық", "uz"), section(6, 3, "Достық", "tk"), section(7, 3, "Достық", "ru", false)],
  ...[section(8, 8, "Казахский сад", "kk"), section(9, 8, "Казахский сад", "ru")],
];

const child = (more: Partial<Compared>, known?: Partial<Known>): Compared =>
  ({ child: "c", kind: "ordinary", isUndated: true, isImported: true, ...more, known: known && { kind: more.kind ?? "ordinary", state: "waiting", changed: [], ...known } }) as Compared;

const settled = (children: Compared[], answers: Answers = {}): Settled =>
  settle(findNames({ children, kindergartens: TOWN, settings: { by_wishes: true } as Settings }), answers);

function placeOf(attends: string, language?: string, more: Partial<Compared> = {}): number | undefined {
  const one = child({ attends, language, ...more });
  return settled([one]).kindergartenOf(one);
}

function listOf(wishes: string[], language?: string, more: Partial<Compared> = {}, known?: Partial<Known>): string | undefined {
  const one = child({ wishes, language, ...more }, known);
  return listToWrite(one, settled([one]))?.join(" ");
}

test("a place is in the section whose language the column or the cell gives", () => {
  assert.deepEqual([placeOf("Балапан", "русский"), placeOf("д/с № 1", "қазақ тілі"), placeOf("Достык", "узб."), placeOf("Достык", "Туркменский")], [4, 1, 5, 6]);
  const cells = ["Балапан (каз.)", "№1 рус. группа", "№ 1 «Балапан» (орысша)", "№ 1 «Балапан» (русский язык)", "№ 1 «Балапан» (Russian groups)"];
  assert.deepEqual(cells.map((text) => placeOf(text)), [1, 4, 4, 4, 4]);
  assert.deepEqual([placeOf("Балапан (рус)", "смешанный"), placeOf("Казахский сад", "рус")], [4, 9]);
});

test("a kindergarten with one language needs none, and is not certain beside another one", () => {
  assert.deepEqual([placeOf("Куншуак"), placeOf("Куншуак", "каз"), placeOf("Куншуак (рус)"), placeOf("Куншуак (каз)")], [2, 2, 2, undefined]);
});

test("a place is never guessed: a missing, mixed, contradictory, foreign or closed language is a question for that child", () => {
  const cases = [["Балапан"], ["Балапан", "каз/рус"], ["Балапан (каз)", "рус"], ["Балапан", "узбекский"], ["Балапан", "не русский"], ["Достык", "рус"], ["Казахский сад"], ["Государственное предприятие Балапан"]];
  for (const [text, language] of cases) assert.equal(placeOf(text, language), undefined, `${text} ${language}`);

  const children = ["a", "b"].map((name) => child({ child: name, attends: "Балапан" }));
  const { sections, open } = settled(children);
  assert.deepEqual([sections.map(({ options }) => options), open.map(({ kindergarten }) => kindergarten)], [[[1, 4], [1, 4]], [1, 3, 8, 2]]);
  const answered = settled(children, { [sections[0].key]: 4 });
  assert.deepEqual([children.map(answered.kindergartenOf), countUnanswered(answered, "place")], [[4, undefined], 1]);
});

test("an answer about a name selects the kindergarten, and each row's language still selects the section", () => {
  const children = ["каз", "рус"].map((language) => child({ child: language, attends: "наш сад", language }));
  assert.deepEqual(children.map(settled(children, { "text наш сад": 1 }).kindergartenOf), [1, 4]);
});

test("special queues use the parent, whatever the language", () => {
  const kind = "correctional";
  assert.deepEqual([placeOf("Балапан (рус)", "рус", { kind }), placeOf("Балапан", undefined, { kind }), listOf(["Балапан", "Достык (узб)"], "рус", { kind })], [1, 1, "1 3"]);
});

test("another section of the named kindergarten is a difference only if the file's language says so", () => {
  function differences(attends: string, language?: string, recorded = 4): unknown[] {
    const children = [child({ attends, language }, { state: "enrolled", attends: recorded })];
    const places = settled(children);
    const found = findCorrections({ children, gone: [], missing: [], now: "2026-11-24T10:00:00+05:00" }, places.kindergartenOf);
    return [...found.map(({ kindergarten }) => kindergarten), ...places.sections.map(() => "asked")];
  }
  assert.deepEqual([differences("Балапан"), differences("Балапан", "смешанный"), differences("Балапан", "рус"), differences("Достык", "рус", 7)].flat(), []);
  assert.deepEqual([differences("Балапан", "каз"), differences("Балапан (каз)"), differences("Достык")], [[1], [1], ["asked"]]);
});

test("a wish without a language is for each open section, within the limit of five", () => {
  assert.deepEqual([listOf(["Балапан", "Куншуак"]), listOf(["Достык", "Куншуак", "Балапан"])], ["1 4 2", "3 5 6 2 1"]);
  assert.deepEqual([listOf(["Балапан", "Куншуак"], "рус"), listOf(["Балапан"], "рус/каз"), listOf(["Балапан (каз)", "Балапан"], "рус")], ["4 2", "4 1", "1 4"]);

  const children = [child({ wishes: ["Балапан"] }), child({ wishes: ["№ 1"] }), child({ wishes: ["Балапан"], language: "рус" })];
  const [question, ...others] = settled(children).sections;
  assert.deepEqual([question.answer, others, countSpread(settled(children))], [EACH_SECTION, [], 2]);
  assert.deepEqual([4, SKIPPED].map((answer) => settled(children, { [question.key]: answer }).wishOf("№ 1", children[1])), [[4], []]);
});

test("sections never push a named kindergarten out of the list", () => {
  const wished = (wishes: string[], language?: string): string[] => {
    const one = child({ wishes, language });
    return Object.values(wishedBy(one, settled([one]))).map((numbers) => numbers.join(" "));
  };
  const four = ["Достык", "Балапан", "Казахский сад", "Куншуак"];
  assert.deepEqual(wished(four), ["3 5 1 8 2", "6 4 9"]);
  assert.deepEqual(wished(four, "каз/рус"), ["3 1 4 8 2", "9"]);
  assert.deepEqual(wished(["Достык (каз)", "Достык (узб)", "Балапан (рус)", "Балапан (каз)", ...four.slice(2)]), ["3 5 4 8 2", "1 9"]);
  assert.equal(listOf(four, undefined, {}, { wishes: [3, 5, 1, 8, 2] }), undefined, "the same file changes nothing");
  assert.equal(listOf(four, undefined, {}, { wishes: [3, 5, 6, 1, 4] }), "3 5 1 8 2", "it repairs a list of an earlier release");
});

test("a wish in a language that the kindergarten lacks holds the list back until it is answered", () => {
  const one = child({ wishes: ["Балапан", "Достык"], language: "узбекский" });
  const places = settled([one]);
  assert.deepEqual([listToWrite(one, places), countUnanswered(places, "wish")], [undefined, 1]);
  assert.deepEqual(listToWrite(one, settled([one], { [places.sections[0].key]: SKIPPED })), [5]);
});

test("a list that was imported before the sections is not widened by the same file", () => {
  assert.deepEqual([listOf(["Балапан", "Куншуак"], undefined, {}, { wishes: [1, 2] }), listOf(["Балапан"], "рус", {}, { wishes: [1] })], [undefined, "4"]);
});
