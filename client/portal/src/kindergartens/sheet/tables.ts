// SPDX-License-Identifier: Apache-2.0
/** Divides the sheets of a workbook into tables. Every row that has text belongs to exactly one, as a heading or in its body. */
import type { Sheet } from "../../register/grid";
import { oneLine } from "../../words/line";
import { fold } from "../../words/names";
import { guessRoles, isAboutChildren, type Role, roleOf } from "./headings";

export interface Table {
  sheet: Sheet;
  /** Tables with the same headings have the same key, and share their roles. */
  key: string;
  headings: string[];
  guessed: Role[];
  headingRows: number[];
  bodyRows: number[];
  /** The body precedes the sheet's first headings, so it normally holds titles. */
  isPreamble: boolean;
}

/** Whether a text has the marks of one kindergarten's name, as opposed to a heading or a title. */
export const looksLikeName = (text: string): boolean =>
  /(№|\bNo?\.?) ?\d|[«"“]\p{L}|(ясли-сад|детский сад|kindergarten) \p{L}|\p{L} (балабакшасы|бобекжайы)/u.test(fold(text));

const isData = (cell: string): boolean => /№ ?\d|\d[\d ()-]{5,}\d/.test(cell.replace(/20\d\d ?- ?20\d\d/, ""));
const isName = (role: string): boolean => role === "name" || role === "legal_name";

function isHeadingRow(cells: string[], isFirst: boolean): boolean {
  const filled = cells.filter(Boolean);
  if (filled.some((cell) => isData(cell) || (/^\d+\.?$/.test(cell) && !/^20\d\d$/.test(cell) && (!isFirst || cell === filled[0])))) return false;
  const roles = new Set(filled.filter((cell) => cell.length < 120).map(roleOf));
  roles.delete("none");
  if (filled.length === 1) return isFirst && [...roles].some(isName) && /наимен|назван|атау|name/i.test(filled[0]) && filled[0].length < 50;
  if ([...roles].some(isName)) return roles.size > 1 || isFirst || /наимен|назван|атау|name/i.test(filled.join());
  return (isFirst && roles.size > 1) || isAboutChildren(filled);
}

/** Whether CELLS continue the HEADINGS above them, as "Kazakh" and "Russian" do below a merged "Address". */
function continues(headings: string[], cells: string[]): boolean {
  const name = headings.findIndex((heading) => isName(roleOf(heading)));
  const isBelowMerged = cells.some((cell, i) => cell && !headings[i]);
  return name >= 0 && isBelowMerged && (!cells[name] || cells[name] === headings[name] || isName(roleOf(cells[name])) || /^(на )?(каз|қаз|рус|орыс)\S*( яз\S*| тіл\S*)?$/i.test(cells[name])) && cells.filter(Boolean).length > 1 && !cells.some(isData);
}

function joinHeadings(above: string[], below: string[]): string[] {
  let over = "";
  return Array.from({ length: Math.max(above.length, below.length) }, (_, i) => {
    over = above[i] || (below[i] ? over : "");
    if (/^20\d\d$/.test(below[i] ?? "") || over === below[i]) return below[i];
    return oneLine(`${over} ${below[i] ?? ""}`);
  });
}

/** Many forms number their columns below the headings. */
const countsColumns = (cells: string[]): boolean => cells.filter(Boolean).length > 1 && cells.filter(Boolean).every((cell, i) => cell === String(i + 1));

/** Completes the roles of a table whose headings do not say where the names are. */
function findNames({ sheet, bodyRows, guessed, headings }: Table): void {
  if (guessed.some((role) => isName(role.split(":")[0])) || isAboutChildren(headings)) return;
  const counts = guessed.map((role, column) => (role === "none" ? bodyRows.filter((row) => looksLikeName(sheet.rows[row][column] ?? "")).length : 0));
  const most = Math.max(...counts);
  if (most > bodyRows.length / 2) guessed[counts.indexOf(most)] = "name";
}

function tablesOf(sheet: Sheet): Table[] {
  const begin = (headings: string[], headingRows: number[]): Table => ({ sheet, key: "", headings, guessed: [], headingRows, bodyRows: [], isPreamble: false });
  const tables = [begin([], [])];

  sheet.rows.forEach((raw, row) => {
    const cells = Array.from(raw, (cell) => oneLine(cell ?? ""));
    const table = tables[tables.length - 1];
    const isAtTop = table.headingRows.length > 0 && table.bodyRows.length === 0;
    if (!cells.some(Boolean)) return;
    if (isAtTop && (countsColumns(cells) || continues(table.headings, cells))) {
      if (!countsColumns(cells)) table.headings = joinHeadings(table.headings, cells);
      table.headingRows.push(row);
    } else if (isHeadingRow(cells, tables.length === 1)) {
      tables.push(begin(cells, [row]));
    } else {
      table.bodyRows.push(row);
    }
  });
  tables[0].isPreamble = tables.length > 1;
  for (const table of tables) {
    const width = table.bodyRows.reduce((most, row) => Math.max(most, sheet.rows[row].length), table.headings.length);
    table.key = table.headings.join("|").replace(/\|+$/, "") || `\n${sheet.name}`;
    table.headings = Array.from({ length: width }, (_, i) => table.headings[i] ?? "");
    table.guessed = guessRoles(table.headings);
    if (!table.isPreamble) findNames(table);
  }
  return tables.filter(({ headingRows, bodyRows }) => headingRows.length + bodyRows.length > 0);
}

export const findTables = (sheets: Sheet[]): Table[] => sheets.flatMap(tablesOf);
