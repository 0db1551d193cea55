// SPDX-License-Identifier: Apache-2.0
/** Writes dates and hours. Times come in the territory's offset ("2026-11-24T10:12:03+05:00") and are read as they are
 * written: the device's clock and time zone play no part. */
import { months, weekdays, weekdaysShort } from "calendar";
import { date, when } from "words";

import { t } from "./say";

const DAY_MS = 86_400_000;

interface Day {
  year: number;
  month: number; // from 0
  day: number;
  weekday: number; // from 0, Monday
}

/** Takes "2026-11-24" or a time that begins so. */
export function dayOf(text: string): Day {
  const [year, month, day] = text.slice(0, 10).split("-").map(Number);
  return { year, month: month - 1, day, weekday: (new Date(Date.UTC(year, month - 1, day)).getUTCDay() + 6) % 7 };
}

/** Days from one date to another. */
export function daysBetween(from: string, to: string): number {
  return Math.round((Date.parse(to.slice(0, 10)) - Date.parse(from.slice(0, 10))) / DAY_MS);
}

export function addDays(text: string, days: number): string {
  return new Date(Date.parse(text.slice(0, 10)) + days * DAY_MS).toISOString().slice(0, 10);
}

/** "18:00" */
export const hour = (time: string): string => time.slice(11, 16);

/** "24 қараша"; in another year than NOW also the year. */
export function dayMonth(text: string, now = text): string {
  const { year, month, day } = dayOf(text);
  return year === dayOf(now).year ? t(date.short, { day, month: months[month] }) : fullDate(text);
}

/** "24 қараша, 18:00" */
export const dayAndHour = (time: string): string => `${dayMonth(time)}, ${hour(time)}`;

/** Returns the present time. An outdated gateway's `as_of` is earlier. */
export const nowOf = (answer: { as_of: string; now?: string }): string => answer.now ?? answer.as_of;

/** "24 қараша, сейсенбі"; in another year than NOW the year instead of the weekday. */
export function dayWeekday(text: string, now = text): string {
  const { year, month, day, weekday } = dayOf(text);
  return year === dayOf(now).year ? t(date.weekday, { day, month: months[month], weekday: weekdays[weekday] }) : fullDate(text);
}

/** "2026 ж. 24 қараша" */
export function fullDate(text: string): string {
  const { year, month, day } = dayOf(text);
  return t(date.full, { year: String(year), day, month: months[month] });
}

/** "сс" */
export const shortWeekday = (text: string): string => weekdaysShort[dayOf(text).weekday];

/** "бүгін", "ертең" or "26 қараша" */
export function nearDay(text: string, now: string): string {
  const days = daysBetween(now, text);
  return days === 0 ? when.today : days === 1 ? when.tomorrow : dayMonth(text, now);
}

/** "бүгін, 18:00", "сегодня в 18:00" or "today at 18:00" */
export const nearTime = (time: string, now: string): string =>
  t(when.at, { day: nearDay(time, now), hour: hour(time) });
