// SPDX-License-Identifier: Apache-2.0
/** Finds telephone numbers in what a clerk typed, or in a cell that Excel wrote. */

/** A number in scientific notation, such as 7.7011234567E+10. */
const SCIENTIFIC = /^(\d)(?:[.,](\d+))?e\+?(\d+)$/i;

/** Excel's scientific notation may drop digits, and nothing can restore them. */
export function isShortened(text: string): boolean {
  const [, first, fraction = "", exponent] = SCIENTIFIC.exec(text.trim()) ?? [];
  return first !== undefined && fraction.length < Number(exponent);
}

/** Splits PIECE into numbers of one form, with or without a leading 7 or 8. A foreign number needs its plus. */
function numbersIn(piece: string): string[] {
  const digits = piece.replace(/\D/g, "");
  // "+7 701 123 45 6", "7 747 123 45 6" and "7701123456" have ten digits, but only because one is missing.
  const mayLackPrefix = !/^\s*(\+|7\D)/.test(piece);
  if (piece.startsWith("+") && /^(?![07]|87)\d{10,15}$/.test(digits)) return [`+${digits}`];
  if (/^([78][346-9]\d{9})+$/.test(digits)) return digits.match(/\d{11}/g)!.map((number) => `+7${number.slice(1)}`);
  if (mayLackPrefix && /^(7(?!70)\d{9})+$/.test(digits)) return digits.match(/\d{10}/g)!.map((number) => `+7${number}`);
  return [];
}

/** Returns the complete numbers in TEXT with their country codes, Kazakhstan's mobile ones first. Words and incomplete numbers are skipped. */
export function phonesIn(text: string): string[] {
  if (isShortened(text)) return [];
  const pieces = text
    .trim()
    .replace(SCIENTIFIC, "$1$2")
    .replace(/^\d\d?(,\d{3}){3}$/, (number) => number.replace(/,/g, ""))
    .replace(/(\d{10})(?:[.,]0+(?!\d)|\s)/g, "$1;")
    .split(/[^\d ()+.\u00a0\u2010-\u2015-]|(?=\+)/);
  const numbers = pieces.flatMap(numbersIn);
  const isMobile = (number: string) => /^\+77[04-7]/.test(number);
  return [...numbers.filter(isMobile), ...numbers.filter((number) => !isMobile(number))];
}
