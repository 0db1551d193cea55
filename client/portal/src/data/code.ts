// SPDX-License-Identifier: Apache-2.0
/** A family's code: 16 random bytes, which people see as 40 digits. The first 39 are the bytes as one number, the last is
 * Damm's check digit: every single wrong digit and every swap of two neighbours is found. */

export const DIGITS = 40;
const LARGEST = 2n ** 128n;
const DAMM = [
  "0317598642",
  "7092154863",
  "4206871359",
  "1750983426",
  "6123045978",
  "3674209581",
  "5869720134",
  "8945362017",
  "9438617205",
  "2581436790",
];

/** Returns: the check digit of these digits; 0 when the last of them is their check digit. */
export const checkDigit = (digits: string): number => [...digits].reduce((interim, digit) => Number(DAMM[interim][Number(digit)]), 0);

/** Returns: the digits of a typed code, without what stands between them; nothing when it is none. */
export function readCode(text: string): string | undefined {
  const digits = text.replace(/\D/g, "");
  const isCode = /^\d{40}$/.test(digits) && checkDigit(digits) === 0 && BigInt(digits.slice(0, -1)) < LARGEST;
  return isCode ? digits : undefined;
}

/** Two rows of five groups of four. */
export function groupsOf(code: string): string[][] {
  const groups = code.match(/\d{4}/g) ?? [];
  return [groups.slice(0, 5), groups.slice(5)];
}
