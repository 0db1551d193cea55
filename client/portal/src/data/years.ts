// SPDX-License-Identifier: Apache-2.0
/** The oldest are seven: they go to school next. */
const OLDEST = 7;
const SCHOOL_AGE = 6;

/** The `to` of a range of birth years that has no end. The format requires a year, and allows no later one. */
export const NO_LAST_YEAR = 2199;

/** Returns the latest birth year whose children have started school. They start in September of the year in which they
 * turn six. NOW is the territory's time. The gateway's counterpart is
 * client/services/gateway/views/territories/admission.c. */
export const lastSchoolYear = (now: string): number => Number(now.slice(0, 4)) - SCHOOL_AGE - (now.slice(5, 7) < "09" ? 1 : 0);

export const isSchoolAge = (birthYear: number, now: string): boolean => birthYear <= lastSchoolYear(now);

/** Whether a range that ends with LAST_YEAR refuses newborns already, or will at the end of this autumn. */
export const isLastYearNear = (lastYear: number, now: string): boolean => lastYear <= lastSchoolYear(now) + SCHOOL_AGE;

/** Years of birth that kindergartens take, the oldest first. NOW is the territory's time. */
export const birthYears = (now: string): number[] => Array.from({ length: OLDEST + 1 }, (_, i) => Number(now.slice(0, 4)) - OLDEST + i);

/** The years for which a family can apply in a town: those that the town has named, up to this one, or else the usual ones. */
export function yearsOffered(now: string, named?: { from: number; to: number }): number[] {
  if (!named) return birthYears(now);
  const last = Math.min(named.to, Number(now.slice(0, 4)));
  return Array.from({ length: Math.max(last - named.from + 1, 0) }, (_, i) => named.from + i);
}
