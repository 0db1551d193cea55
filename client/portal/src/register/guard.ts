// SPDX-License-Identifier: Apache-2.0
/** The apostrophe that keeps a text of a CSV file from becoming a formula, a number or a date in a spreadsheet. The rule is that of
 * client/replay/report/csv.c. */

const FORMULA = /^[=+\-@\t\r]/;
const CONSTANT = /^(true|false|истина|ложь|ақиқат|жалған)$/;
/** A spreadsheet shows such a number exactly as it is written. */
const WHOLE_NUMBER = /^(0|[1-9]\d{0,10})$/;
/** What separates the words in a number, an amount, a date or a time. */
const DIGITS_AND_SIGNS = /[\d \u00a0.,:/()%+$€₸₽-]+/;
const UNITS = ["e", "t", "am", "pm", "г", "ж", "р", "руб", "тг"];
const MONTHS = (
  "january february march april may june july august september october november december " +
  "январь февраль март апрель май июнь июль август сентябрь октябрь ноябрь декабрь " +
  "января февраля марта апреля мая июня июля августа сентября октября ноября декабря " +
  "қаңтар ақпан наурыз сәуір мамыр маусым шілде тамыз қыркүйек қазан қараша желтоқсан"
).split(" ");

const isPartOfValue = (word: string): boolean =>
  word === "" || UNITS.includes(word) || (word.length >= 3 && MONTHS.some((month) => month.startsWith(word)));

/** Whether a spreadsheet may show something else for TEXT, as for "=A1", "007", "1E5", "1-2" and "8 Марта". */
export function needsGuard(text: string): boolean {
  const plain = text.toLowerCase().replace(/^ +| +$/g, "");
  if (FORMULA.test(text) || CONSTANT.test(plain)) return true;
  return /\d/.test(plain) && !WHOLE_NUMBER.test(plain) && plain.split(DIGITS_AND_SIGNS).every(isPartOfValue);
}

/** Characters that take no space: the soft hyphen, and the marks of width, direction and byte order. */
const INVISIBLE = /[\u00ad\u200b\u200e\u200f\u202a-\u202e\u2060\ufeff]/g;
/** Anything but ASCII and precomposed Cyrillic letters. Most cells have none, and need no further work. */
const UNUSUAL = /[^ -~Ѐ-ѿҐ-ӿ]/;

/** Returns the text of a cell that was read, without surrounding spaces, invisible characters and a guarding apostrophe. The
 * apostrophe stays in the cell when a spreadsheet saves one of our lists again, in any format. */
export function cleanCell(cell: string): string {
  const text = (UNUSUAL.test(cell) ? cell.replace(INVISIBLE, "").replace(/\r+\n?/g, "\n").normalize() : cell).trim();
  return text[0] === "'" && (/^'\d/.test(text) || needsGuard(text.slice(1))) ? text.slice(1) : text;
}
