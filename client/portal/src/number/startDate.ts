// SPDX-License-Identifier: Apache-2.0
/** Validates the date from which a family wants a place (R51). */
import { not_before as words } from "words/families";

import { addDays, daysBetween, fullDate } from "../words/dates";
import { t } from "../words/say";

/** How many days after today the date may be. */
export const DAYS_MAX = 1100;

export interface TypedDate {
  day: string;
  /** Counted from 0. */
  month?: number;
  year?: number;
}

/** Returns a date that has no errors as "2027-09-01". */
export const writeDate = ({ day, month, year }: TypedDate): string =>
  new Date(Date.UTC(year!, month!, Number(day))).toISOString().slice(0, 10);

/** Returns what is wrong, each with the id of its field. TODAY is the town's date, or a time that begins with it. */
export function findDateErrors(typed: TypedDate, today: string): { id: string; text: string }[] {
  const { month, year } = typed;
  const day = /^\s*\d+\s*$/.test(typed.day) ? Number(typed.day) : 0;
  const missing = [
    ...(day < 1 || day > 31 ? [{ id: "start-day", text: words.no_day }] : []),
    ...(month === undefined ? [{ id: "start-month", text: words.no_month }] : []),
    ...(year === undefined ? [{ id: "start-year", text: words.no_year }] : []),
  ];
  if (missing.length > 0) return missing;

  const length = new Date(Date.UTC(year!, month! + 1, 0)).getUTCDate();
  const distance = daysBetween(today, writeDate(typed));
  const wrong = (text: string) => [{ id: "start-day", text }];
  if (day > length) return wrong(t(words.short_month, { n: length }));
  if (distance < 1) return wrong(t(words.too_early, { date: fullDate(addDays(today, 1)) }));
  if (distance > DAYS_MAX) return wrong(t(words.too_late, { date: fullDate(addDays(today, DAYS_MAX)) }));
  return [];
}
