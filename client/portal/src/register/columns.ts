// SPDX-License-Identifier: Apache-2.0
/** Finds out which column of a register is what. */
import { readIin } from "../data/iin";

export const ROLES = ["number", "name", "iin", "born", "applied", "privilege", "group", "phone", "parent"] as const;
export type Role = (typeof ROLES)[number];
/** Only a list of rows that were left out has `origin`: the row that each had in its register. */
export type Columns = Partial<Record<Role | "origin", number>>;
export type Cells = Record<keyof Columns, string>;

export interface Table {
  rows: string[][];
  /** The row of the headings; −1: there is none. */
  header: number;
  columns: Columns;
}

/** Headings in Kazakh, Russian and English. A dot stands for a letter that only Kazakh has, as old files have lost it. The first
 * that fits is taken, so what is special comes first. */
const HEADINGS: [keyof Columns | null, RegExp][] = [
  ["origin", /^(тізілімдегі жол|строка реестра|row of the register)$/],
  ["phone", /^(?=.*(родител|матер|мам[аы]|отц|пап[аы]|заявител|представител|ата-?\s?ана|анасы|.кесі|parent|mother|father|guardian))(?=.*(телефон|(^|[^а-я])тел([^а-я]|$)|phone))/],
  ["parent", /^(?=.*(родител|матери|мам[аы]|заявител|представител|ата-?\s?ана|анасы|parent|mother|guardian))(?=.*(ф\.? *и\.? *о|фамили|имя|аты|name))|^(родител[ьи]|заявитель|ата-?\s?анасы|parents?)$/],
  [null, /родител|законн|матер|мать|мам[аы]|отц|отец|пап[аы]|заявител|ата-?\s?ана|анасы|.кесі|parent|mother|father|guardian/],
  [null, /^пол( |$)|жынысы|gender|адрес|мекен|address|возраст/],
  ["phone", /тел|phone|моб|байланыс|.ялы/],
  ["iin", /иин|жсн|\biin\b|identity|индивидуальн.* номер|жеке с.йкест/],
  ["born", /рожд|ту.ан|birth|born/],
  ["number", /^(№|#|n|no)\.?$|^(№|номер|n|no\.?) *(п\/?п|по порядку|в очереди|очереди|in the queue)|^п\/п|^р\/[сн]|реттік|кезек.* (н.мірі|№)|^(queue )?number$|^очередь$/],
  ["applied", /(дат|день|к.н|date).*(подач|заявлен|постанов|регистр|учет|.тініш|тірке|кезек|appl|regist|filed)|(подач|постанов|.тініш|applied|applic).*(дат|к.н|date|on)|^(подач|постанов|applied)/],
  ["privilege", /льгот|же.ілді[кг]|привилег|privilege|benefit|priority|категор|санат|categor|первоочеред|внеочеред/],
  ["group", /групп|^топ|тобы|group|вид очереди|kind/],
  ["name", /ф\.? *и\.? *о|фамили|^имя|аты|тегі|name|реб.н|^бала/],
];

/** Rows below the top that may still be titles. */
const TITLES_MAX = 60;

function roleOf(heading: string): keyof Columns | null {
  const plain = heading.toLowerCase().replace(/ё/g, "е").replace(/\s+/g, " ").trim();
  return HEADINGS.find(([, fits]) => fits.test(plain))?.[0] ?? null;
}

function columnsOf(headings: string[]): Columns {
  const columns: Columns = {};
  headings.forEach((heading, i) => {
    const role = heading ? roleOf(heading) : null;
    if (role && columns[role] === undefined) columns[role] = i;
  });
  return columns;
}

const countOf = (columns: Columns) => Object.keys(columns).length;

/** A heading may go on in the row below, when the cells above it are merged: "Дата" over "рождения" and "подачи". */
function joinRows(above: string[] = [], below: string[] = []): string[] {
  let last = "";
  return Array.from({ length: Math.max(above.length, below.length) }, (_, i) => {
    last = above[i] || (below[i] ? last : "");
    return last === below[i] ? last : `${last} ${below[i] ?? ""}`.trim();
  });
}

/** Surname, name and father's name in columns of their own become one. */
function joinNames(rows: string[][], header: number): string[][] {
  const headings = (rows[header] ?? []).map((heading) => heading.toLowerCase());
  const parts = [/^(фамилия|тегі|surname|last name|family name)/, /^(имя|аты|name|first name|given name)/, /^(отчество|.кесіні. аты|patronymic|middle name)/]
    .map((part) => headings.findIndex((heading) => part.test(heading)))
    .filter((column) => column >= 0);
  if (parts.length < 2) return rows;
  return rows.map((row, i) => {
    if (i < header) return row;
    const joined = [...row];
    joined[parts[0]] = parts.map((column) => row[column] ?? "").join(" ").trim();
    return joined;
  });
}

/** The column where the first rows have identity numbers. */
function findNumbers(rows: string[][]): number | undefined {
  for (const row of rows.slice(0, TITLES_MAX)) {
    const column = row.findIndex((cell) => /^\d{12}$/.test(cell) && readIin(cell));
    if (column >= 0) return column;
  }
  return undefined;
}

/** Finds the headings below the titles, and guesses what each column is. */
export function readTable(rows: string[][]): Table {
  let found: Table = { rows, header: -1, columns: {} };
  rows.slice(0, TITLES_MAX).forEach((row, i) => {
    const columns = columnsOf(row);
    if (countOf(columns) > countOf(found.columns)) found = { rows, header: i, columns };
    const isAbove = row.some(Boolean) && !(rows[i + 1] ?? []).some((cell) => /\d{5}/.test(cell));
    const joined = isAbove ? columnsOf(joinRows(row, rows[i + 1])) : {};
    if (countOf(joined) > countOf(found.columns) && countOf(joined) > countOf(columnsOf(rows[i + 1] ?? []))) {
      found = { rows, header: i + 1, columns: joined };
    }
  });
  if (countOf(found.columns) < 2) found = { rows, header: -1, columns: {} };
  const numbers = found.columns.iin ?? findNumbers(rows);
  if (numbers !== undefined) found.columns.iin = numbers;
  return { ...found, rows: joinNames(rows, found.header) };
}

/** "C", as Excel calls a column. */
export function letterOf(column: number): string {
  const last = String.fromCharCode(65 + (column % 26));
  return column < 26 ? last : letterOf(Math.floor(column / 26) - 1) + last;
}

/** Below the headings, many forms count their columns: 1, 2, 3, … */
const isCount = (row: string[]) => row.length > 2 && row.every((cell, i) => cell === String(i + 1));

const hasText = (cell: string) => /[\p{L}\d]/u.test(cell);

/** Returns: the places of the rows that may be a child's. Titles and sums in between have a single cell, which is no day. */
export function childrenRows({ rows, header, columns: { applied = 0, iin = -1 } }: Table): number[] {
  const isChild = (row: string[]) => row.filter(hasText).length > 1 || (applied > 0 && /\d/.test(row[applied] ?? ""));
  const isHeading = (row: string[]) => Boolean(row[iin]) && row[iin] === rows[header]?.[iin];
  return rows.flatMap((row, i) => (i > header && isChild(row) && !isCount(row) && !isHeading(row) ? [i] : []));
}

/** Excel merges the cells of a child that is there twice. Saved as CSV, its second row has only what differs. */
const isMerged = ({ origin, number, name, iin, born, applied }: Cells, above: Cells) =>
  Boolean(applied) && !(origin || number || name || iin) && (!born || born === above.born);

/** Returns: what each child's row says, by the row's place. A merged row is whole, so it means the same anywhere. */
export function readCells(table: Table): Map<number, Cells> {
  const roles = [...ROLES, "origin"] as const;
  const all = new Map<number, Cells>();
  let above: Cells | undefined;
  for (const row of childrenRows(table)) {
    const cells = {} as Cells;
    for (const role of roles) cells[role] = table.rows[row][table.columns[role] ?? -1] ?? "";
    if (above && isMerged(cells, above)) for (const role of roles) cells[role] = cells[role] || above[role];
    cells.origin = /^\d{1,7}$/.test(cells.origin) ? cells.origin : String(row + 1);
    all.set(row, cells);
    above = cells;
  }
  return all;
}

/** The sheet whose headings say most; the others may be notes. */
export function chooseSheet(sheets: { rows: string[][] }[]): number {
  const counts = sheets.map(({ rows }) => countOf(readTable(rows).columns));
  return counts.indexOf(Math.max(...counts));
}
