// SPDX-License-Identifier: Apache-2.0
/** Kazakhstan's public holidays, which the calendar page offers for confirmation. The ledger knows none by itself.
 *
 * The dates follow the Law "On Holidays in the Republic of Kazakhstan" as amended in 2026. A holiday on a weekend gives
 * the next working day off. The two religious days off of the Labour Code do not. */
import { addDays, dayOf } from "../words/dates";
import { type Calendar, datesFrom, isWeekend } from "./days";

const FIXED = [
  ["01-01", "new_year"],
  ["01-02", "new_year"],
  ["01-07", "christmas"],
  ["03-08", "women"],
  ["03-15", "constitution"],
  ["03-21", "nauryz"],
  ["03-22", "nauryz"],
  ["03-23", "nauryz"],
  ["05-01", "unity"],
  ["05-07", "defender"],
  ["05-09", "victory"],
  ["07-06", "capital"],
  ["10-25", "republic"],
  ["12-16", "independence"],
] as const;

/** Constitution Day has its present date from this year on. */
const CONSTITUTION_SINCE = 2027;
const WARNING_DAYS = 92;

export interface Holiday {
  /** The weekday that is a day off. */
  date: string;
  name: (typeof FIXED)[number][1] | "kurban";
  /** The holiday's own date, if that is on a weekend. */
  movedFrom?: string;
}

function fixedHolidays(year: number): Holiday[] {
  const inForce = FIXED.filter(([, name]) => name !== "constitution" || year >= CONSTITUTION_SINCE);
  const all = inForce.map(([day, name]): Holiday => ({ date: `${year}-${day}`, name }));
  const found = all.filter(({ date }) => !isWeekend(date));
  for (const holiday of all.filter(({ date, name }) => isWeekend(date) && name !== "christmas")) {
    let { date } = holiday;
    while (isWeekend(date) || found.some((other) => other.date === date)) date = addDays(date, 1);
    found.push({ date, name: holiday.name, movedFrom: holiday.date });
  }
  return found;
}

/** Estimates the first day of Kurban Ait, the 10th of the 12th lunar month. The announced date can differ by a day. A
 * browser without the lunar calendar finds none. */
function kurbanAit(first: string, last: string): Holiday[] {
  const lunar = new Intl.DateTimeFormat("en-US-u-ca-islamic-umalqura", { month: "numeric", day: "numeric", timeZone: "UTC" });
  if (lunar.resolvedOptions().calendar !== "islamic-umalqura") return [];
  return datesFrom(first, last)
    .filter((date) => !isWeekend(date) && lunar.format(new Date(date)) === "12/10")
    .map((date) => ({ date, name: "kurban" }));
}

/** Returns the weekdays from FIRST to LAST that are days off because of a holiday, each once and in order. */
export function holidaysBetween(first: string, last: string): Holiday[] {
  const found = new Map<string, Holiday>(kurbanAit(first, last).map((holiday) => [holiday.date, holiday]));
  for (let year = dayOf(first).year; year <= dayOf(last).year; year++) {
    for (const holiday of fixedHolidays(year)) found.set(holiday.date, holiday);
  }
  return [...found.values()].filter(({ date }) => date >= first && date <= last).sort((a, b) => a.date.localeCompare(b.date));
}

/** Returns the fixed holidays of the next three months, in months in which no weekday is a day off. A month that has
 * one is left out, because a decree may have moved its holiday. */
export function forgottenHolidays({ from, days_off }: Calendar): Holiday[] {
  const entered = new Set(days_off.filter((date) => !isWeekend(date)).map((date) => date.slice(0, 7)));
  return holidaysBetween(from, addDays(from, WARNING_DAYS)).filter(({ date, name }) => name !== "kurban" && !entered.has(date.slice(0, 7)));
}
