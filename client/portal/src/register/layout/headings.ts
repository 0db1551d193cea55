// SPDX-License-Identifier: Apache-2.0
/** Recognises the heading rows of a table, by their words or by their position above the data. */
import { isDateLike } from "./days";
import { topicOf } from "./vocabulary";

export interface Heading {
  /** The heading of each column. */
  cells: string[];
  /** The number of rows that it occupies. */
  height: number;
}

const HEIGHT_MAX = 3;
const TELLING = new Set<unknown>(["number", "name", "iin", "born", "applied"]);

export const hasLetters = (cell: string): boolean => /\p{L}/u.test(cell);
export const filledOf = (row: string[]): string[] => [...new Set(row.filter((cell) => /[\p{L}\d№#]/u.test(cell)))];

const isDatum = (cell: string): boolean => /^\d[\d\s.,]*$/.test(cell) || isDateLike(cell);
const isWordy = (row: string[]): boolean => filledOf(row).length > 1 && !row.some(isDatum);

/** Below their headings, many forms number the columns: 1, 2, 3, … */
export function isColumnCount(row: string[]): boolean {
  const cells = row.filter(Boolean);
  return cells.length > 2 && cells.every((cell, i) => cell === String(i + 1));
}

/** "Дата" above "рождения" and "подачи" makes two headings. */
function joinRows(above: string[], below: string[]): string[] {
  let last = "";
  return Array.from({ length: Math.max(above.length, below.length) }, (_, i) => {
    last = above[i] || (below[i] ? last : "");
    return below[i] && last.endsWith(below[i]) ? last : `${last} ${below[i] ?? ""}`.trim();
  });
}

/** Whether BELOW continues the heading ABOVE. A title above a complete heading is not part of it. SAMPLE is a row of data. */
function continues(above: string[], below: string[], sample: string[]): boolean {
  const isSpanned = (i: number): boolean => !above[i] || !above[i + 1] || above[i] === above[i + 1] || above[i] === above[i - 1];
  if (!isWordy(below) || !below.every((cell, i) => !cell || above[i]?.endsWith(cell) || isSpanned(i))) return false;
  const hasRepeats = filledOf(below).length < below.filter(Boolean).length;
  return hasRepeats || above.some((cell, i) => cell && (below[i] ? cell.endsWith(below[i]) : sample[i]));
}

/** Returns the heading that would begin at row AT. It ends before row END. */
export function headingAt(rows: string[][], at: number, end: number, sample: string[]): Heading {
  let cells = rows[at];
  let height = 1;
  while (height < HEIGHT_MAX && at + height < end && isWordy(cells) && continues(cells, rows[at + height], sample)) {
    cells = joinRows(cells, rows[at + height++]);
  }
  return { cells, height };
}

/** A cheap test that excludes most rows of data. */
export const mayBeHeading = (row: string[]): boolean => 2 * row.filter((cell) => /^\d[\d\s.,:/-]*$/.test(cell)).length < Math.max(row.filter(hasLetters).length, 3) && filledOf(row).length > 1;

export function isKnownHeading({ cells }: Heading): boolean {
  if (cells.filter(hasLetters).length < 2 && !cells.includes("№")) return false;
  const known = new Set(cells.map(topicOf).filter((topic) => TELLING.has(topic))).size;
  return known > 2 || (known === 2 && !cells.some(isDatum));
}

/** Whether HEADING has words above the identity number in COLUMN of SAMPLE and above most of its other cells. */
export function standsAbove({ cells }: Heading, sample: string[], column: number): boolean {
  const covered = sample.filter((cell, i) => cell && cells[i]).length;
  return isWordy(cells) && hasLetters(cells[column] ?? "") && 2 * covered > sample.filter(Boolean).length;
}
