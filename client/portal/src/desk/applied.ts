// SPDX-License-Identifier: Apache-2.0
/** When a family applied, where a paper says it. */
import { desk } from "words/desk";

import { fullDate, hour } from "../words/dates";
import { t } from "../words/say";

/** The time of an application that a paper proves, in the offset of NOW. Who proves a day and no hour stands behind all who
 * applied on that day: nobody is passed who may have been earlier. */
export const provenAt = (day: string, at: string, now: string): number =>
  Date.parse(`${day}T${at || "23:59:59.999"}${now.slice(19)}`);

/** As people read it: such a paper, like an old register, has a day alone. */
export const appliedOn = (time: string): string =>
  /T(00:00:00|23:59:59)/.test(time) ? fullDate(time) : `${fullDate(time)}, ${hour(time)}`;

/** Returns: why that can not be the day of an application, which the child's birth and today bound. */
export function whyNot(day: string | undefined, born: string, now: string): string | undefined {
  if (!day) return desk.wrong_date;
  if (day > now.slice(0, 10)) return desk.future_date;
  if (day < born) return t(desk.before_birth, { date: born.length > 4 ? fullDate(born) : born });
  return undefined;
}

/** Returns why DAY is not a day from FIRST to LAST, if it is not. */
export function whyNotBetween(day: string | undefined, { first, last }: { first: string; last: string }): string | undefined {
  if (!day) return desk.wrong_date;
  return day < first || day > last ? t(desk.day_between, { first: fullDate(first), last: fullDate(last) }) : undefined;
}
