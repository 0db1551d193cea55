// SPDX-License-Identifier: Apache-2.0
/** Turns the numbers of cells into text. Excel stores dates and times as numbers, and only the cell's format tells them apart. */

/** A number is the least count of digits, as in the format "000", which shows 7 as 007. */
export type NumberFormat = "date" | "time" | number;

const DAY_SECONDS = 86_400;
/** 1970-01-01 and 9999-12-31 in Excel's count of days, and the offset of workbooks that count from 1904. */
const SERIAL_1970 = 25_569;
const SERIAL_MAX = 2_958_465;
const SERIAL_1904 = 1462;
/** Excel counts a 29th of February 1900, so earlier dates are off by one. */
const SERIAL_MARCH_1900 = 61;

const isWithin = (id: number, ...ranges: [number, number][]): boolean => ranges.some(([first, last]) => id >= first && id <= last);

/** CODE is the workbook's definition of the format ID. Excel's built-in formats have none (ECMA-376, part 1, 18.8.30). */
export function formatOf(id: number, code: string | undefined): NumberFormat {
  if (code === undefined) {
    if (isWithin(id, [18, 21], [32, 33], [45, 47])) return "time";
    return isWithin(id, [14, 22], [27, 36], [50, 58]) ? "date" : 1;
  }
  const symbols = code.replace(/"[^"]*"|[\\_*].|\[(?![hms]+\])[^\]]*\]|AM\/PM/gi, "").split(";")[0];
  if (/[yd]|дд|гг/i.test(symbols)) return "date";
  if (/[hs]/i.test(symbols)) return "time";
  if (/m/i.test(symbols)) return "date";
  return /^[0 -]+$/.test(symbols) ? symbols.replace(/[ -]/g, "").length : 1;
}

/** Shortens "2021-03-05T17:40:00.000Z" to the spelling of `Sheet.rows`. */
export const textOfIso = (iso: string): string => iso.replace(/(\.\d+)?Z?$/, "").replace(/T00:00(:00)?$/, "").replace("T", " ").trim();

// These take a fraction of the time of `toISOString`.
const pad = (number: number): string => (number < 10 ? `0${number}` : String(number));
const dayOf = (moment: Date): string => [moment.getUTCFullYear(), pad(moment.getUTCMonth() + 1), pad(moment.getUTCDate())].join("-");
const timeOf = (moment: Date): string => [pad(moment.getUTCHours()), pad(moment.getUTCMinutes()), pad(moment.getUTCSeconds())].join(":");

/** A date keeps its time of day even if the format hides it, because it decides the order within the day. A number that cannot be
 * a date stays a number: Excel shows only "####" for an identity number in a column of dates. */
export function textOfNumber(value: number, format: NumberFormat, countsFrom1904: boolean): string {
  if (typeof format === "string" && value >= 0 && value < SERIAL_MAX - SERIAL_1904) {
    const serial = value + (countsFrom1904 ? SERIAL_1904 : value < SERIAL_MARCH_1900 ? 1 : 0);
    const moment = new Date(Math.round((serial - SERIAL_1970) * DAY_SECONDS) * 1000);
    if (format === "time" || value < 1) return timeOf(moment);
    return moment.getTime() % (DAY_SECONDS * 1000) === 0 ? dayOf(moment) : `${dayOf(moment)} ${timeOf(moment)}`;
  }
  // Excel keeps 15 significant digits, so the result of a formula such as 2.9999999999999996 is 3.
  const text = String(Number.isInteger(value) ? value : Number(value.toPrecision(15)));
  return typeof format === "number" && format > 1 && /^\d+$/.test(text) ? text.padStart(Math.min(format, 30), "0") : text;
}
