// SPDX-License-Identifier: Apache-2.0
/** Tests which languages and profiles a place can have, and how sections are shown as one kindergarten. */
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Group, Kindergarten } from "./answers";
import { byParent, wholeOf } from "./sections";
import { type ChildOf, fitOf, optionsOf } from "./teaching";

const SPECIAL: ChildOf = { birth_year: 2022, kind: "correctional" };

const named = (language: string) => ({ language, name: language });
const kindergarten = (languages: string[], groups: Group[] = []): Kindergarten => ({ kindergarten: 1, name: "A", open: true, taught_in: languages.map(named), groups });
const special = (profile?: Group["profile"], language?: string, birth_year?: number): Group => ({
  kind: "correctional",
  profile,
  taught_in: language === undefined ? undefined : named(language),
  birth_year,
});
const section = (number: number, language: string, groups: Group[] = []): Kindergarten => ({
  ...kindergarten([language], groups),
  kindergarten: number,
  name: `A (${language})`,
  section: { parent: 1, language, name: "A", title: `A, ${language}`, since: 1 },
});
const fit = (one: Kindergarten, languages: string[], profile = "", queue?: ChildOf) => fitOf(optionsOf(one, queue), { languages, profile });

test("any of a family's languages fits, and an unknown language neither fits nor is ruled out", () => {
  assert.equal(fit(kindergarten(["ru"]), ["kk", "ru"]), "yes");
  assert.equal(fit(kindergarten(["ru", "uz"]), ["kk"]), "no");
  assert.equal(fit(kindergarten([]), ["kk"]), "unknown");
  assert.equal(fit(kindergarten([]), []), "yes");
});

test("one special group must have both the profile and the language", () => {
  const one = kindergarten(["kk", "ru"], [special("speech", "kk"), special("sight", "ru")]);
  assert.equal(fit(one, ["ru"], "sight", SPECIAL), "yes");
  assert.equal(fit(one, ["ru"], "speech", SPECIAL), "no");
  assert.equal(fit(kindergarten(["kk"], [special("speech"), special()]), [], "sight", SPECIAL), "unknown");
});

test("a special group has its kindergarten's only language, but not that of a section", () => {
  assert.equal(fit(kindergarten(["kk"], [special("speech")]), ["ru"], "", SPECIAL), "no");
  assert.equal(fit(section(1, "kk", [special("speech")]), ["ru"], "", SPECIAL), "unknown");
});

test("a kindergarten that lists no special group for the child has no known language in a special queue", () => {
  for (const groups of [[], [{ birth_year: 2022 }], [special("speech", "uz", 2021)]]) {
    assert.equal(fit(kindergarten(["uz"], groups), ["uz"], "", SPECIAL), "unknown");
  }
});

test("only the special groups for the child's year count, and equal ones count once", () => {
  const groups = [special("sight", "kk", 2021), special("speech", "kk", 2022), special("speech", "kk"), { birth_year: 2022 }];
  assert.deepEqual(optionsOf(kindergarten(["kk"], groups), SPECIAL), [{ taught_in: named("kk"), profile: "speech" }]);
});

test("a kindergarten is open if a section is, and then has only the languages of its open sections", () => {
  const other = { ...kindergarten([]), kindergarten: 2, name: "B" };
  const parts = byParent([{ ...section(1, "kk"), open: false }, other, section(3, "ru"), section(4, "uz")]);
  const wholes = parts.map(wholeOf).map((whole) => [whole.kindergarten, whole.name, whole.open, whole.taught_in!.map(({ name }) => name)]);
  assert.deepEqual(wholes, [[1, "A", true, ["ru", "uz"]], [2, "B", true, []]]);
});
