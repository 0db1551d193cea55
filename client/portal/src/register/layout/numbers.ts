// SPDX-License-Identifier: Apache-2.0
/** Finds identity numbers in any text, including damaged ones. */
import { birthOf, isAdult, readIin } from "../../data/iin";

export interface Found {
  /** The digits, or the spelling of a shortened number. */
  text: string;
  /** `short`: Excel kept only the first digits. `wrong`: the check digit fails, or a leading zero is lost. */
  form: "valid" | "short" | "wrong";
  /** The number looks like an adult's or an organisation's. The law does not promise that, so the user can overrule it. */
  isAdult: boolean;
  /** The cell's column, or -1 for a note. */
  column: number;
  /** The text of that note. */
  note?: string;
}

const ADULT_AGE = 16;
const CANDIDATE = /\d(?:\D?\d){9}|\d[eе]\+?0?11/i;
const SHORTENED = /\d(?:[.,]\d+)?[eе]\+?0?11(?!\d)/gi;
/** A date with a time also has twelve digits. */
const DATE = /^\d\d([./-])\d\d\1(19|20)\d\d(\D|$)|^(19|20)\d\d([./-])\d\d\5\d\d(\D|$)/;

function classify(text: string, column: number, year: number): Found {
  const isShort = !/^\d+$/.test(text) || /^\d{6}0{6}$/.test(text);
  const digits = isShort ? text.replace(/[eе].*|\D/gi, "").padEnd(12, "0") : text.padStart(12, "0");
  const form = isShort ? "short" : readIin(text) ? "valid" : "wrong";
  const born = 2000 + Number(digits.slice(0, 2));
  return { text, form, isAdult: born <= year - ADULT_AGE || (born > year && (isShort || isAdult(digits))), column };
}

/** The date at its start distinguishes such a number from a telephone number. */
function hasLostZeros(digits: string): boolean {
  if (digits.length < 10 || digits.length > 11) return false;
  const whole = digits.padStart(12, "0");
  return /^\d\d[01]/.test(whole) && birthOf(whole).date !== undefined && readIin(whole) !== undefined;
}

/** Returns the numbers among groups of digits that only spaces or hyphens separate. */
function numbersOfRun(run: string): string[] {
  const groups = run.split(/\D+/);
  const numbers: string[] = [];
  for (let first = 0; first < groups.length; first++) {
    let digits = groups[first];
    let last = first;
    while (digits.length < 12 && last + 1 < groups.length) digits += groups[++last];
    const isWhole = first === last || (first === 0 && last === groups.length - 1);
    const isEven = groups[first].length === groups[last].length && groups[first].length > 2;
    if (digits.length === 12 && (isWhole || (isEven && readIin(digits)))) {
      numbers.push(digits);
      first = last;
    } else if (hasLostZeros(groups[first])) {
      numbers.push(groups[first]);
    }
  }
  return numbers;
}

/** Returns the columns of the cells that have children's numbers. */
export const childColumnsOf = (numbers: Found[]): number[] => numbers.filter((number) => !number.isAdult && number.column >= 0).map(({ column }) => column);

/** Appends the numbers in TEXT to FOUND. YEAR is the current year. */
export function findNumbers(text: string, column: number, year: number, found: Found[]): void {
  if (text.length < 5 || !CANDIDATE.test(text.replace(/\s+/g, " "))) return;
  let numbers = [text];
  if (!/^\d{12}$/.test(text)) {
    const runs = text.replace(SHORTENED, ";").match(/\d+(?:(?:\s+|-)\d+)*/g) ?? [];
    numbers = [...(text.match(SHORTENED) ?? []), ...runs.filter((run) => !DATE.test(run) || /\d{12}/.test(run)).flatMap(numbersOfRun)];
    const punctuated = numbers.length === 0 && /^[\d\s.,/_'-]+$/.test(text) && !DATE.test(text) ? readIin(text) : undefined;
    if (punctuated) numbers.push(punctuated);
  }
  for (const number of numbers) found.push(classify(number, column, year));
}
