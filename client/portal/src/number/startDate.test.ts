// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { findDateErrors, writeDate } from "./startDate";

const NOW = "2026-11-24T23:50:00+05:00";
const errorsOf = (day: string, month?: number, year?: number): string =>
  findDateErrors({ day, month, year }, NOW).map(({ text }) => text.replace(/\u00a0/g, " ")).join("|");

test("a start date lies between tomorrow and 1,100 days from today", () => {
  assert.match(errorsOf("24", 10, 2026), /ең ерте күн — 2026 ж\. 25 қараша/i);
  assert.equal(errorsOf("25", 10, 2026), "");
  assert.equal(errorsOf("28", 10, 2029), "");
  assert.match(errorsOf("29", 10, 2029), /ең кеш күн — 2029 ж\. 28 қараша/i);
});

test("a day that its month does not have is refused instead of moving into the next month", () => {
  assert.match(errorsOf("29", 1, 2027), /28 күн/);
  assert.match(errorsOf("31", 3, 2027), /30 күн/);
  assert.equal(errorsOf(" 29 ", 1, 2028), "");
  assert.equal(writeDate({ day: "01", month: 0, year: 2027 }), "2027-01-01");
});

test("each missing or unreadable part of a date has its own error", () => {
  assert.deepEqual(findDateErrors({ day: "" }, NOW).map(({ id }) => id), ["start-day", "start-month", "start-year"]);
  for (const day of ["0", "32", "-1", "1.5", "1e1", "бір"]) assert.match(errorsOf(day, 8, 2027), /1-ден 31-ге/, day);
});
