// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { months, weekdays } from "calendar";

import { addDays, dayMonth, daysBetween, dayWeekday, fullDate, nearTime } from "./dates";
import { byName, foldSpelling, hasWords } from "./names";
import { begin, count, t } from "./say";

const plain = (text: string) => text.replace(/\u00a0/g, " ");

test("dates are written as Kazakh writes them", () => {
  const day = "2026-11-24T10:12:03+05:00";
  assert.equal(plain(dayWeekday(day)), "24 қараша, сейсенбі");
  assert.equal(plain(fullDate(day)), "2026 ж. 24 қараша");
  assert.equal(plain(dayMonth("2026-01-01")), "1 қаңтар");
  assert.equal(plain(nearTime("2026-11-24T18:00:00+05:00", day)), "бүгін, 18:00");
  assert.equal(plain(nearTime("2026-11-25T07:00:00+05:00", day)), "ертең, 07:00");
  assert.equal(plain(nearTime("2026-12-01T07:00:00+05:00", day)), "1 желтоқсан, 07:00");
  assert.equal(months.length + weekdays.length, 19);
});

test("days are counted across months and years", () => {
  assert.equal(addDays("2026-12-31", 1), "2027-01-01");
  assert.equal(daysBetween("2026-02-27", "2026-03-01T23:00:00+05:00"), 2);
});

test("numbers have a space between thousands, and braces are filled", () => {
  assert.equal(count(1234567), "1\u00a0234\u00a0567");
  assert.equal(count(999), "999");
  assert.equal(t("Алда: {n}.", { n: 12 }), "Алда:\u00a012.");
  assert.equal(t("Алда: {n}.", { n: 1234 }), "Алда: 1\u00a0234.");
  assert.throws(() => t("{n}"), /not filled/);
  assert.equal(begin("ілгері"), "Ілгері");
});

test("names are sorted by the Kazakh alphabet, and by their numbers", () => {
  const names = ["№ 12 «Әлем»", "Үміт", "Ұшқын", "Балапан", "Әлем", "Ақбота", "№ 7 «Балапан»", "Қарлығаш", "Күншуақ"];
  assert.deepEqual(names.sort(byName), [
    "№ 7 «Балапан»",
    "№ 12 «Әлем»",
    "Ақбота",
    "Әлем",
    "Балапан",
    "Күншуақ",
    "Қарлығаш",
    "Ұшқын",
    "Үміт",
  ]);
});

test("names are folded as the gateway folds them", () => {
  const lines = readFileSync("../../tests/client/gateway/search_spellings.txt", "utf8").trim().split("\n");
  for (const [folded, ...spellings] of lines.filter((line) => !line.startsWith("#")).map((line) => line.split("|"))) {
    for (const spelling of spellings) assert.equal(foldSpelling(spelling), folded, spelling);
  }
});

test("a search finds parts of words in any order and in Latin letters", () => {
  const finds = (search: string) => hasWords("№ 12 «Күншуақ», улица Абая", search);
  assert.deepEqual(["", "abaya Kunsh", "№12 шуак", "kunshuaq 13", "Balapan"].map(finds), [true, true, true, false, false]);
});
