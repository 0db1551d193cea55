// SPDX-License-Identifier: Apache-2.0
/** Kazakhstan's public holidays, which the calendar page offers for confirmation. The ledger knows none by itself.
 *
 * The dates follow the Law "On Holidays in the Republic of Kazakhstan" as amended in 2026. A holiday on a weekend gives
 * the next working day off. The two religious days off of the Labour Code do not. kezek-setup reads the same list. */
import type { holiday as names } from "words/calendar";

import list from "../../../../ops/kezek_setup/parts/holidays.json";
import { addDays, dayOf } from "../words/dates";
import { type Calendar, datesFrom, isWeekend } from "./days";

export interface Holiday {
  /** The weekday that is a day off. */
  date: string;
  name: keyof typeof names;
  /** The holiday's own date, if that is on a weekend. */
  movedFrom?: string;
}

function fixedHolidays(year: number): Holiday[] {
  const inForce = list.fixed.filter(({ since = year }) => year >= since);
  const all = inForce.map(({ day, name, moves }) => ({ date: `${year}-${day}`, name: name as Holiday["name"], moves }));
  const found: Holiday[] = all.filter(({ date }) => !isWeekend(date));
  for (const holiday of all.filter(({ date, moves }) => isWeekend(date) && moves)) {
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

/** Returns the fixed holidays of the next three months that count as working days. */
export function forgottenHolidays({ from, days_off }: Calendar): Holiday[] {
  return holidaysBetween(from, addDays(from, list.warning_days)).filter(({ date, name }) => name !== "kurban" && !days_off.includes(date));
}
