// SPDX-License-Identifier: Apache-2.0
/** CSV that Excel opens by itself, as kezek-audit writes it. */
import { table } from "words";

import { needsGuard } from "./guard";

/** Callers pass dates as text, and a spreadsheet reads these spellings as the same date in every language. */
const DATE = /^(\d{4}-\d\d-\d\d( \d\d:\d\d)?|\d\d\.\d\d\.\d{4})$/;
/** A telephone number or a code. It has too many groups of digits for a date, and they are not groups of thousands. */
const GROUPED_DIGITS = /^(?=.*(-|\D\d\d$))\d+([ ()-]+\d+){3,}$/;

function cellOf(cell: string | number): string {
  // The languages that separate cells with a semicolon have a decimal comma, and would read 1.5 as the first of May.
  if (typeof cell === "number") return table.separator === ";" ? String(cell).replace(".", ",") : String(cell);
  const isGuarded = needsGuard(cell) && !DATE.test(cell) && !GROUPED_DIGITS.test(cell);
  return `"${isGuarded ? "'" : ""}${cell.replace(/"/g, '""')}"`;
}

/** Returns: the file's text. Numbers stay numbers; text stays text. */
export const sheetOf = (rows: (string | number)[][]): string =>
  `\ufeff${rows.map((row) => `${row.map(cellOf).join(table.separator)}\r\n`).join("")}`;
