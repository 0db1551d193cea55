// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { holiday as names } from "words/calendar";

import { type Calendar, datesFrom, isWeekend, planOf, planOfPeriod } from "./days";
import { forgottenHolidays, holidaysBetween } from "./holidays";

function calendarOf(general: string[], local: string[] = [], from = "2026-11-24"): Calendar {
  const weekends = datesFrom(from, "2027-11-24").filter(isWeekend);
  return { index: 1, territory: 1, from, to: "2027-11-24", general_days_off: [...weekends, ...general], days_off: [...weekends, ...general, ...local] };
}

const daysOf = (year: number) => holidaysBetween(`${year}-01-01`, `${year}-12-31`).map(({ date }) => date.slice(5)).join(" ");

test("a holiday on a weekend gives the next free weekday, but a religious day off does not", () => {
  assert.equal(daysOf(2027), "01-01 01-04 01-07 03-08 03-15 03-22 03-23 03-24 05-03 05-07 05-10 07-06 10-25 12-16");
  assert.equal(daysOf(2026), "01-01 01-02 01-07 03-09 03-23 03-24 03-25 05-01 05-07 05-11 05-27 07-06 10-26 12-16");
  assert.match(daysOf(2029), /^01-01 01-02 03-08 /);
});

test("the warning names each holiday of the next three months until it is a day off", () => {
  const forgotten = (calendar: Calendar) => forgottenHolidays(calendar).map(({ date }) => date);
  assert.deepEqual(forgotten(calendarOf([])), ["2026-12-16", "2027-01-01", "2027-01-04", "2027-01-07"]);
  assert.deepEqual(forgotten(calendarOf(["2026-12-16"])), ["2027-01-01", "2027-01-04", "2027-01-07"]);
  assert.deepEqual(forgotten(calendarOf(["2027-01-01"], ["2026-12-16"])), ["2027-01-04", "2027-01-07"]);
  assert.deepEqual(forgotten(calendarOf([], [], "2027-07-07")), []);
});

test("kezek-setup asks for the same dates in every kind of year, and each has a name", () => {
  const program = "from kezek_setup.parts.holidays import days_off\nfor year in range(2026, 2056): print(*days_off(year))";
  const asked = execFileSync("python3", ["-B", "-c", program], { cwd: "../../ops", encoding: "utf8" }).trim().split(/\s/);
  const offered = holidaysBetween("2026-01-01", "2055-12-31").filter(({ name }) => name !== "kurban");
  assert.deepEqual(asked, offered.map(({ date }) => date));
  assert.ok(offered.every(({ name }) => names[name]));
});

test("a quarantine takes only working days, and ending it keeps the holidays", () => {
  const changes = (calendar: Calendar, isOff: boolean) =>
    planOfPeriod(calendar, "2026-12-15", "2026-12-21", isOff).changes.map(({ date, working }) => `${date.slice(8)} ${working}`);
  assert.deepEqual(changes(calendarOf(["2026-12-16"], ["2026-12-15"]), true), ["17 false", "18 false", "21 false"]);
  assert.deepEqual(changes(calendarOf(["2026-12-16"], ["2026-12-15", "2026-12-17"]), false), ["15 true", "17 true"]);
});

test("a day off that only this territory has is still written for all territories", () => {
  const wanted = [{ date: "2026-12-16", working: false }];
  assert.deepEqual(planOf(calendarOf([], ["2026-12-16"]), wanted, true).changes, wanted);
  assert.deepEqual(planOf(calendarOf([], ["2026-12-16"]), wanted, false).changes, []);
});
