// SPDX-License-Identifier: Apache-2.0
/** Splits a cell of wished kindergartens into their names. A text that it cannot split stays whole, so the user is asked about it. */
import { hasSign, isAnyKindergarten, isNothing, reportsState } from "./vocabulary";

/** A name in quotation marks, or a remark in brackets. Straight marks are told apart by the spaces around them. */
const ENCLOSED = /«[^«»]*»|["“„][^\s,;"“”][^"“”]*[^\s"“”]["“”]|\([^()]*\)/g;
/** Stands for each character of an enclosed text while the separators are searched for. */
const MASK = "\ufffc";

/** The first group of a pattern, if it has one, precedes the separator and is not part of it. */
const SEPARATORS = [
  /[,;\n]|\s(?:или|либо|немесе|or)(?=\s)/giu,
  // "Маша и медведь" and "д/с" are not lists.
  /([\d\ufffc])\s*(?:[/+]|\s(?:и|ж.не|мен|пен|бен|and)\s)\s*(?=[№#\d\ufffc]|д\/с|сад)/giu,
  /(\d|\d\s*\ufffc+\s)\s*(?=[№#])/gu,
  // The numbers of a list: "1) Балапан 2) №5".
  /(^\s*|[^№#\s]\s+|[,;])(?:\d\)\s+)*\d(?:\)|\.(?=\s*[№\p{L}\ufffc]))(?=\s*[^\s,;])/gu,
];
/** "2 3", "2. 3", and "2.3", which is how a spreadsheet with a decimal comma stores "2,3". A date is not such a list. */
const NUMBER_LIST = /^(?!\d+\.\d+\.(\d\d)?\d\d$)(№\s*)?\d{1,3}([.\s]+\d{1,3})+\.?$/;
/** What follows this word is not wished for. */
const EXCEPTION = /(^|[\s,;(])(кроме|except)\s.*/isu;

function maskEnclosed(text: string): string {
  const masked = text.replace(ENCLOSED, ({ length }) => MASK.repeat(length));
  return masked === text ? text : maskEnclosed(masked);
}

function partsOf(cell: string): string[] {
  const masked = maskEnclosed(cell);
  const separators = SEPARATORS.flatMap((pattern) => [...masked.matchAll(pattern)])
    .map(({ index, 0: match, 1: before = "" }) => ({ from: index + before.length, to: index + match.length }))
    .sort((a, b) => a.from - b.from);
  const parts: string[] = [];
  let start = 0;
  for (const { from, to } of separators) {
    if (from >= start) parts.push(cell.slice(start, from));
    start = Math.max(start, to);
  }
  return [...parts, cell.slice(start)].map((part) => part.trim()).flatMap((part) => (NUMBER_LIST.test(part) ? part.match(/(№\s*)?\d+/g)! : part));
}

const isName = (part: string): boolean => /[\p{L}1-9]/u.test(part) && !isNothing(part) && !isAnyKindergarten(part) && !reportsState(part);

/** Returns the names in CELL as they are written, in their order. */
export const wishesIn = (cell: string): string[] => partsOf(cell.replace(EXCEPTION, "")).filter(isName);

/** Returns the parts of CELL that could affect the queue, such as "направлен в д/с №5". */
export const remarkInWishes = (cell: string): string => (hasSign(cell) ? partsOf(cell).filter(hasSign).join(", ") : "");

const ORDINALS = [/перв|бірінші|first/i, /втор|екінші|second/i, /трет|.шінші|third/i, /четв|т.ртінші|fourth/i, /пят|бесінші|fifth/i];

/** Orders the COLUMNS of wishes by HEADINGS such as "2-й выбор". A heading without a number means the first choice. If two headings
 * claim the same choice, the columns keep their order. */
export function byChoice(columns: number[], headings: string[]): number[] {
  const rankOf = (heading = ""): number => Number(/\d+/.exec(heading)?.[0] ?? Math.max(ORDINALS.findIndex((ordinal) => ordinal.test(heading)), 0) + 1);
  const byRank = new Map(columns.map((column) => [rankOf(headings[column]), column]));
  return byRank.size < columns.length ? columns : [...byRank].sort(([a], [b]) => a - b).map(([, column]) => column);
}
