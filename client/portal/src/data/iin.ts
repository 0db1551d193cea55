// SPDX-License-Identifier: Apache-2.0
/** The identity number (ЖСН, ИИН): 12 digits, of which the last checks the others. */
const WEIGHTS = [
  [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11],
  [3, 4, 5, 6, 7, 8, 9, 10, 11, 1, 2],
];

/** The first remainder that is a digit; no number has 10 both times. */
function checkDigit(digits: number[]): number | undefined {
  const remainders = WEIGHTS.map((weights) => weights.reduce((sum, weight, i) => sum + weight * digits[i], 0) % 11);
  return remainders.find((remainder) => remainder < 10);
}

/** Returns: the digits of a typed number, without what stands between them; nothing when it is none. */
export function readIin(text: string): string | undefined {
  const iin = text.replace(/\D/g, "");
  const digits = [...iin].map(Number);
  return /^\d{12}$/.test(iin) && checkDigit(digits) === digits[11] ? iin : undefined;
}

/** Whether a valid number was obviously made up: the digits before the check digit are equal, or count up or down. Such a
 * number is refused for a new application or identity, but one that is already stored can still be searched for. */
export const isPlaceholder = (iin: string): boolean =>
  [0, 1, 9].some((step) => [...iin.slice(0, 11)].every((digit, i) => Number(digit) === (Number(iin[0]) + i * step) % 10));

/** Whether the seventh digit suggests a birth before 2000. Since 2013 the law does not promise that, so a caller asks for
 * confirmation and never refuses the number. */
export const isAdult = (iin: string): boolean => /^[1-4]$/.test(iin.charAt(6));

/** What the first six digits usually are; since 2013 the law does not promise it. */
export function birthOf(iin: string): { year: number; date?: string } {
  const year = 2000 + Number(iin.slice(0, 2));
  const date = `${year}-${iin.slice(2, 4)}-${iin.slice(4, 6)}`;
  const time = Date.parse(date);
  return time && new Date(time).toISOString().startsWith(date) ? { year, date } : { year };
}
