// SPDX-License-Identifier: Apache-2.0
/** Reads text with separators. Many programs write it without regard to RFC 4180, so the parser has no errors: a quotation mark
 * that does not properly enclose a cell is a character of that cell, and never takes the following rows with it. */
import { cleanCell } from "./guard";
import { Quota, Refusal } from "./refusal";

/** How much one occurrence counts. Commas also occur in ordinary text, and tabs never do. */
const SEPARATOR_WEIGHTS: [string, number][] = [[";", 3], ["\t", 6], [",", 1], ["|", 2]];
/** The characters at the start of the file from which the separator and the width of the table are determined. */
const SAMPLE_LENGTH = 50_000;
/** Excel's limit for the text of a cell. It also bounds the search for a closing quotation mark. */
const CELL_LENGTH_MAX = 32_767;
/** HTML and XML, a web archive, PDF, RTF, SYLK, DIF and JSON. Programs save several of them with the extension .xls. */
const OTHER_FORMAT = /^\s*(<[!?a-z][^>]*>|MIME-Version:|%PDF-|\{\\rtf|ID;P.*\n[BCFOP];|TABLE\n0,1\n|(\[\s*)?\{\s*")/i;
/** A short cell in quotation marks. Its line breaks must not make the table seem narrower. */
const QUOTED_CELL = /(^|[;\t,|\n])"(?:[^"]|""){0,300}"(?=[;\t,|\n])/g;
/* eslint-disable no-control-regex */
/** A single control character can be an accident of an export. Several in a row mean a binary or a damaged file. */
const BINARY = /[\0-\x08]{2}/;
/** The last of these is Ctrl-Z, with which MS-DOS programs end a file. */
const CONTROL = /[\0-\x08\x1a]/g;
/* eslint-enable no-control-regex */

interface Dialect {
  separator: string;
  /** The usual number of separators in a line. */
  width: number;
}

const countIn = (text: string, character: string): number => text.split(character).length - 1;

function indexOrEnd(text: string, character: string, from: number): number {
  const index = text.indexOf(character, from);
  return index < 0 ? text.length : index;
}

function dialectOf(text: string, declared: string | undefined): Dialect {
  const lines = text.slice(0, SAMPLE_LENGTH).replace(QUOTED_CELL, "$1").split("\n").map((line) => line.replace(/"[^"]*"/g, ""));
  const scores = SEPARATOR_WEIGHTS.map(([separator, weight]) => countIn(lines.join(""), separator) * weight);
  const separator = declared ?? SEPARATOR_WEIGHTS[scores.indexOf(Math.max(...scores))][0];
  const widths = lines.map((line) => countIn(line, separator)).filter(Boolean).sort((a, b) => a - b);
  return { separator, width: widths[widths.length >> 1] ?? 0 };
}

/** Whether the text from OPEN to CLOSE is several rows between two stray quotation marks, rather than a cell with line breaks.
 * That is so if it contains a whole row, or if its first and its last line are whole rows already. */
function spansRows(text: string, open: number, close: number, { separator, width }: Dialect): boolean {
  if (width < 2 || !text.slice(open, close).includes("\n")) return false;
  const lines = text.slice(text.lastIndexOf("\n", open) + 1, indexOrEnd(text, "\n", close)).split("\n");
  const areRows = lines.map((line) => countIn(line, separator) >= width);
  return areRows.every(Boolean) || areRows.slice(1, -1).some(Boolean);
}

/** Reads the cell whose opening quotation mark is at OPEN. Returns its text and the index of the separator or line end after it, or
 * undefined if the mark does not enclose the cell. */
function readQuoted(text: string, open: number, dialect: Dialect): [string, number] | undefined {
  const rest = text.slice(open + 1, open + 2 * CELL_LENGTH_MAX);
  let length = rest.indexOf('"');
  while (length >= 0 && rest[length + 1] === '"') length = rest.indexOf('"', length + 2);
  if (length < 0) return undefined;
  const close = open + 1 + length;
  let end = close + 1;
  while (text[end] === " ") end++;
  const endsCell = end === text.length || text[end] === "\n" || text[end] === dialect.separator;
  return endsCell && !spansRows(text, open, close, dialect) ? [rest.slice(0, length).replace(/""/g, '"'), end] : undefined;
}

/** Reads the cell that begins at START. Returns its text and the index of the separator or line end after it. */
function readCell(text: string, start: number, dialect: Dialect): [string, number] {
  let end = start;
  while (text[end] === " ") end++;
  const quoted = text[end] === '"' && readQuoted(text, end, dialect);
  if (quoted) return quoted;
  while (end < text.length && text[end] !== dialect.separator && text[end] !== "\n") end++;
  return [text.slice(start, end), end];
}

/** Some programs protect digits with a formula, `="007"`, and some write whole numbers with a point, "209999500011.0". */
function valueOf(cell: string): string {
  const text = cleanCell(cell);
  if (text[0] === "=") return text.replace(/^="([^"]*)"$/, "$1");
  return text.endsWith(".0") || text.endsWith(",0") ? text.replace(/^(\d+)[.,]0$/, "$1") : text;
}

const withLineFeeds = (text: string): string => text.replace(/\r\r\n|\r\n?/g, "\n");

export const isOtherFormat = (text: string): boolean =>
  BINARY.test(text) || OTHER_FORMAT.test(withLineFeeds(text.slice(0, SAMPLE_LENGTH)));

/** Returns the rows. Throws a Refusal if DECODED is another format or exceeds the limits. */
export function readText(decoded: string): string[][] {
  const whole = withLineFeeds(decoded);
  if (isOtherFormat(whole)) throw new Refusal("other");
  // Excel obeys a first line such as "sep=;" and does not show it.
  const [declaration = "", declared] = /^"?sep=(.)"?\n/i.exec(whole) ?? [];
  const text = whole.slice(declaration.length).replace(CONTROL, "");
  const dialect = dialectOf(text, declared);
  const quota = new Quota();
  const rows: string[][] = [];
  for (let end = -1; end < text.length - 1; ) {
    const row: string[] = [];
    do {
      const [cell, cellEnd] = readCell(text, end + 1, dialect);
      row.push(valueOf(cell));
      quota.addCells(1);
      end = cellEnd;
    } while (text[end] === dialect.separator);
    if (row.some(Boolean)) quota.addRow();
    else quota.addEmptyRows(1);
    rows.push(row);
  }
  return rows;
}
