// SPDX-License-Identifier: Apache-2.0
/** A territory's calendar for the coming year, and the entries that change it (R3, R12, R53). */
import type { Schemas } from "../data/schemas";
import { addDays, dayOf, daysBetween, fullDate, shortWeekday } from "../words/dates";

export type Calendar = Schemas["Calendar"];

export interface Change {
  date: string;
  working: boolean;
}

/** Entries that an administrator is about to confirm. */
export interface Plan {
  changes: Change[];
  /** True if they apply to all territories. */
  isGeneral: boolean;
}

const SATURDAY = 5;

export const isWeekend = (date: string): boolean => dayOf(date).weekday >= SATURDAY;

export const nameOf = (date: string): string => `${fullDate(date)}, ${shortWeekday(date)}`;

export const datesFrom = (first: string, last: string): string[] => Array.from({ length: daysBetween(first, last) + 1 }, (_, i) => addDays(first, i));

/** Returns the plan for WANTED, without the changes that the calendar has already. */
export function planOf(calendar: Calendar, wanted: Change[], isGeneral: boolean): Plan {
  const daysOff = isGeneral ? calendar.general_days_off : calendar.days_off;
  return { changes: wanted.filter(({ date, working }) => working === daysOff.includes(date)), isGeneral };
}

/** Returns whether CHANGE makes a working day of a general day off that borders on the territory's own days off. The
 * ledger has no entry for a quarantine's weekends, so only the nearest general working days show that there is one. */
export function interruptsDaysOff({ days_off, general_days_off }: Calendar, { date, working }: Change): boolean {
  function nearest(step: number): string {
    let day = date;
    while (general_days_off.includes(day)) day = addDays(day, step);
    return day;
  }
  return working && general_days_off.includes(date) && [-1, 1].some((step) => days_off.includes(nearest(step)));
}

/** Returns the plan that makes a period days off in one territory, or else returns it to the general calendar. */
export function planOfPeriod(calendar: Calendar, first: string, last: string, isOff: boolean): Plan {
  const wanted = datesFrom(first, last).map((date) => ({ date, working: !isOff && !calendar.general_days_off.includes(date) }));
  return planOf(calendar, wanted, false);
}
