// SPDX-License-Identifier: Apache-2.0
/** Reads the day of a paper application as people write it. */
import { birthOf } from "../data/iin";

/** How the names of months begin in Kazakh, Russian and English, without the letters that many keyboards lack. */
const MONTHS = ["янв|кан|jan", "фев|акп|feb", "мар|нау|mar", "апр|сау|apr", "мая|май|мам|may", "июн|мау|jun"].concat(
  ["июл|шил|jul", "авг|там|aug", "сен|кыр|sep", "окт|каз|oct", "ноя|кар|nov", "дек|жел|dec"],
);
const PLAIN: Record<string, string> = { қ: "к", ғ: "г", ң: "н", ә: "а", і: "и" };
/** "2020 ж.", "2020 жылғы", "2020 г.", "2020 года" */
const YEAR = /^(ж|жыл.*|г|год.*)$/;

const monthOf = (word: string): number => MONTHS.findIndex((names) => names.split("|").some((name) => word.startsWith(name))) + 1;

/** Parts eight digits into day, month and year, and drops the ending of "5th of" and "5-го". No month is 20, so the year is
 * found at either end. */
const separate = (text: string) =>
  text
    .replace(/\b(\d\d)(\d\d)(20\d\d)\b/, "$1.$2.$3")
    .replace(/\b(20\d\d)(\d\d)(\d\d)\b/, "$1.$2.$3")
    .replace(/(\d)(?:(?:st|nd|rd|th)(?: of)?|-?(?:го|о?е))(?=[\s,]|$)/, "$1");

const two = (number: number) => String(number).padStart(2, "0");

/** Takes "5.5.2020", "05/05/20", "05052020", "2020-05-05", "5 мая 2020", "5th May 2020", "2020 ж. 5 мамыр". Returns:
 * "2020-05-05"; nothing when that is no day of the calendar. */
export function readDay(text: string): string | undefined {
  const plain = text.toLowerCase().replace(/[қғңәі]/g, (letter) => PLAIN[letter]);
  const parts = (separate(plain).match(/\d+|[^\d\s.,/-]+/g) ?? []).filter((part) => !YEAR.test(part));
  const word = parts.findIndex((part) => !/^\d/.test(part));
  const month = word < 0 ? undefined : parts.splice(word, 1)[0];
  if (parts[0]?.length === 4) parts.reverse(); // The year comes last.
  if (month !== undefined) parts.splice(1, 0, String(monthOf(month)));
  if (parts.length !== 3 || !/^\d{1,2} \d{1,2} (\d\d|\d{4})$/.test(parts.join(" "))) return undefined;

  const [day, number, year] = parts.map(Number);
  const date = `${year < 100 ? 2000 + year : year}-${two(number)}-${two(day)}`;
  const time = Date.parse(date);
  return time && new Date(time).toISOString().startsWith(date) ? date : undefined;
}

/** Takes "9:30", "09.30", "0930", "9". Returns: "09:30"; nothing when that is no hour of the day. */
export function readHour(text: string): string | undefined {
  const [, hours, minutes = "00"] = /^\s*([01]?\d|2[0-3])(?:[\s:.-]*([0-5]\d))?\s*$/.exec(text) ?? [];
  return hours && `${hours.padStart(2, "0")}:${minutes}`;
}

/** When a child was born: the day that its number tells, if it fits the year of its queue; else that year. */
export function bornOn(iin: string | undefined, year?: number): string {
  const birth = iin ? birthOf(iin) : undefined;
  return birth?.date && birth.year === year ? birth.date : String(year ?? "");
}
