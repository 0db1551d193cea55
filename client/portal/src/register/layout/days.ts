// SPDX-License-Identifier: Apache-2.0
/** Dates and times of day as registers write them. */
import { readDay } from "../../desk/day";

export const DAY_MS = 86_400_000;
/** 1970-01-01 in Excel's count of days. */
const EPOCH = 25569;
/** In a column of dates, a number of five digits is a date from 2000 to 2099 that Excel did not format. */
const SERIAL = /^((?:3[6-9]|[4-6]\d|7[0-2])\d{3})([.,]\d+)?$/;
/** "05/03/2021" is the only spelling in which the first number can be the month. */
const SLASHES = /^(\d{1,2})\/(\d{1,2})\/\d{2,4}\b/;
/** "Z", "UTC", "+05:00", "+0500", "+05" or "GMT+5", but not the start of a telephone number. */
const ZONE = /(?:(?:z|utc|gmt)(?![a-z+-])|(?:utc|gmt)?(?!\+7[ (-]*\d{3})([+-])(\d\d?)(?::?([0-5]\d))?(?!\d))/.source;
const TIME = new RegExp(
  String.raw`^(\d{1,2})[:.](\d\d)(?::(\d\d))?(?:[.,](\d+))?\s*(?:([ap])m)?\s*(${ZONE})?$`,
  "i",
);
const OFFSET_HOURS_MAX = 14;
/** A time after a date, and any text after that time. */
const AFTER_DATE = new RegExp(
  String.raw`[ T,]+(\d{1,2}:\d\d(?:[\d:.]|,\d)*(?:\s*[ap]m)?(?:\s*${ZONE})?)(?<rest>.*)$`,
  "i",
);

/** Whether the first number of "05/03/2021" is the day or the month. */
export type Order = "day" | "month";

/** Ignores a time after the date. Returns "2021-03-05", or undefined if TEXT is not a day of the calendar. */
export function readDate(text: string, order: Order): string | undefined {
  const day = text.replace(AFTER_DATE, "");
  const serial = SERIAL.exec(day);
  if (serial) return new Date((Number(serial[1]) - EPOCH) * DAY_MS).toISOString().slice(0, 10);
  return readDay(order === "month" ? day.replace(SLASHES, (whole, month, date) => whole.replace(`${month}/${date}`, `${date}/${month}`)) : day);
}

/** Whether TEXT is meant as a date, even if it is an impossible one. */
export const isDateLike = (text: string): boolean =>
  /^\d{1,2}([./-])\d{1,2}\1\d{2,4}\b|^\d{4}([./-])\d\d?\2\d/.test(text) || (text.length < 40 && /\d{4}/.test(text) && readDate(text, "day") !== undefined);

export interface Time {
  /** Since midnight, as it is written. */
  time_ms: number;
  /** Its offset from UTC, if it has one. */
  offset_ms?: number;
}

/** Reads a time or the start of a range, alone or after a date. Returns undefined if TEXT has no valid time. */
export function readTime(text: string): Time | undefined {
  const part = SERIAL.exec(text)?.[2] ?? /^0([.,]\d{3,})$/.exec(text)?.[1];
  if (part) return { time_ms: 1000 * Math.min(Math.round(Number(part.replace(",", ".")) * 86_400), 86_399) };
  const [, hours, minutes, seconds, fraction = "", half, zone, sign, zoneHours = 0, zoneMinutes = 0] =
    TIME.exec(AFTER_DATE.exec(text)?.[1] ?? text) ?? [];
  if (!hours || Number(hours) > 23 || Number(minutes) > 59 || Number(seconds) > 59) return undefined;
  const hour = half ? (Number(hours) % 12) + (half.toLowerCase() === "p" ? 12 : 0) : Number(hours);
  const inMinute_ms = seconds ? Number(seconds + fraction.padEnd(3, "0").slice(0, 3)) : 0;
  const time_ms = 60_000 * (60 * hour + Number(minutes)) + inMinute_ms;
  const zone_ms = 60_000 * (60 * Number(zoneHours) + Number(zoneMinutes));
  // "10:00-11:00" is a range, but "10:00-05:00" would end before it starts.
  const isRange = zone?.[0] === "-" && !seconds && !/\dT\d/.test(text) && zone_ms >= time_ms;
  if (!zone || isRange) return { time_ms };
  return Number(zoneHours) > OFFSET_HOURS_MAX ? undefined : { time_ms, offset_ms: sign === "-" ? -zone_ms : zone_ms };
}

/** Returns DAY and TIME as a clock with the offset LOCAL_MS shows them. A time without an offset is local already.
 * Midnight with an offset other than zero is how databases export a plain date, so it stays on its day. */
export function toLocal(day: string, time: Time, local_ms: number): { day: string; time_ms: number } {
  const isPlainDate = time.time_ms === 0 && time.offset_ms !== 0;
  if (time.offset_ms === undefined || isPlainDate) return { day, time_ms: time.time_ms };
  const instant_ms = Date.parse(day) + time.time_ms + local_ms - time.offset_ms;
  const local = new Date(instant_ms).toISOString().slice(0, 10);
  return { day: local, time_ms: instant_ms - Date.parse(local) };
}

/** Returns the text after a date and its time, which `readDate` ignores. */
export const textAfterTime = (text: string): string => AFTER_DATE.exec(text)?.groups!.rest.trim() ?? "";

/** Returns the order that the dates themselves show, or undefined if they are all ambiguous or contradict each other. */
export function orderOf(texts: string[]): Order | undefined {
  const orders = new Set<Order>();
  let isOpen = false;
  for (const text of texts) {
    const [, first, second] = SLASHES.exec(text) ?? [];
    if (!first) continue;
    isOpen = true;
    if (Number(first) > 12) orders.add("day");
    if (Number(second) > 12) orders.add("month");
  }
  if (!isOpen) return "day";
  return orders.size === 1 ? [...orders][0] : undefined;
}
