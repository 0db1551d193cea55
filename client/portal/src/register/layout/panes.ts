// SPDX-License-Identifier: Apache-2.0
/** Separates tables that stand side by side. The right one becomes a sheet of its own in which all cells keep their positions.
 *
 * A second column of children's numbers alone does not make a table, because it may name brothers and sisters. If this module
 * does not split, the page asks which column has the children, and lists the other numbers. */
import type { Range, Sheet } from "../grid";
import { isDateLike } from "./days";
import { filledOf, hasLetters, isColumnCount } from "./headings";
import { childColumnsOf, type Found } from "./numbers";
import { withoutIin } from "./remarks";
import { topicOf } from "./vocabulary";

export interface Pane {
  sheet: Sheet;
  /** The identity numbers of each row. */
  numbers: Found[][];
}

/** The rectangle of the right table, which extends to the sheet's last column. */
type Band = Omit<Range, "right">;

/** The rows that are examined, and for each the columns in which it has a child's number. */
type Sample = { cells: string[]; children: number[] }[];

const SAMPLE_SIZE = 60;
const MOST = 0.5;

/** A number in a sentence does not count. */
const sampleOf = ({ sheet, numbers }: Pane, top: number, end: number): Sample =>
  sheet.rows.slice(top, end).map((cells, i) => ({ cells, children: childColumnsOf(numbers[top + i]).filter((column) => !/^\p{Ll}/u.test(withoutIin(cells[column]))) }));

/** Returns the columns whose numbers come in the same rows as the dates of some column. Numbers in occasional notes do not. */
function findKeyColumns(sample: Sample): number[] {
  const dated = sample.map(({ cells }) => cells.flatMap((cell, i) => (isDateLike(cell) ? i : [])));
  const isKey = (column: number): boolean =>
    [...new Set(dated.flat())].some((date) => {
      const pairs = sample.map(({ children }, row) => Number(children.includes(column)) + Number(dated[row].includes(date))).filter(Boolean);
      return pairs.filter((count) => count === 2).length >= MOST * pairs.length;
    });
  return [...new Set(sample.flatMap(({ children }) => children))].filter(isKey).sort((a, b) => a - b);
}

/** Returns what a column holds, or "" if it is empty. */
function describe(cells: string[]): string {
  const filled = cells.filter(Boolean);
  const topics = filled.slice(0, 4).filter((cell) => !/\d{4}/.test(cell)).map(topicOf);
  const holds = (fits: (cell: string) => boolean): boolean => 3 * filled.filter(fits).length >= filled.length;
  if (filled.length === 0) return "";
  if (filled.some(isDateLike)) return topics.find((topic) => topic === "born" || topic === "applied") ?? "date";
  if (holds((cell) => /^\d{1,6}\.?$/.test(cell))) return "number";
  return topics.includes("name") || holds((cell) => /^\p{Lu}\S+ \p{Lu}/u.test(cell)) ? "name" : "text";
}

const datesIn = (cells: string[]): string => cells.flatMap((cell, i) => (isDateLike(cell) ? i : [])).join();

/** The columns of one table from START to before END. KEY has its identity numbers. */
type Side = { start: number; end: number; key: number };

/** Returns the rows that have a child on SIDE. A child without a number counts if its dates are where another child has them, and if
 * some row has a child on only one side, which the rows of one wide table never have. */
function findChildren(sample: Sample, side: Side, other: Side): Sample {
  const cellsOn = ({ start, end }: Side, { cells }: Sample[0]): string[] => cells.slice(start, end);
  const numberedOn = ({ key }: Side): Sample => sample.filter(({ children }) => children.includes(key));
  const isAlone = (own: Side, beside: Side): boolean => numberedOn(own).some((row) => cellsOn(beside, row).filter(Boolean).length < 2);
  const shapeOf = (row: Sample[0]): string => `${datesIn(cellsOn(side, row))} ${withoutIin(row.cells[side.key] ?? "") !== ""}`;
  const usual = new Set(isAlone(side, other) || isAlone(other, side) ? numberedOn(side).map(shapeOf) : []);
  return sample.filter((row) => row.children.includes(side.key) || (cellsOn(side, row).some(isDateLike) && usual.has(shapeOf(row))));
}

/** Returns the rows that have a child to the left of EDGE, and those that have one to the right. */
function childrenBeside(sample: Sample, start: number, edge: number, first: number, second: number): [Sample, Sample] {
  const [left, right] = [{ start, end: edge, key: first }, { start: edge, end: Infinity, key: second }];
  return [findChildren(sample, left, right), findChildren(sample, right, left)];
}

/** Counts the rows that an edge would cut into pieces that are neither a child's row, nor a heading, nor a label at the left.
 * The right piece ends with the column SECOND, because a third table may follow. */
function countTorn(sample: Sample, start: number, edge: number, first: number, second: number): number {
  const isWhole = (cells: string[], hasChild: boolean): boolean => {
    const count = cells.filter(Boolean).length;
    const isSerial = /^\d{1,3}$/.test(cells.find(Boolean) ?? "");
    const isLabel = count <= 2 && !isSerial && cells.findIndex(Boolean) < 2 && !cells.some((cell, i) => (cell && i > 3) || isDateLike(cell) || /\d{10}/.test(cell));
    // Two texts that are far apart are the titles of two tables.
    const isDense = count > 2 || (count === 2 && cells.some((cell, i) => cell && (cells[i + 1] || cells[i + 2] || cells[i + 3])));
    return hasChild || isLabel || (isDense && (!cells.some((cell) => /^\d(?!\d*-\p{L})/u.test(cell)) || isColumnCount(cells)));
  };
  const [left, right] = childrenBeside(sample, start, edge, first, second);
  const isLeftWhole = (row: Sample[0]): boolean => isWhole(row.cells.slice(start, edge), row.children.some((column) => column < edge) || left.includes(row));
  const isRightWhole = (row: Sample[0]): boolean =>
    isColumnCount(row.cells.slice(edge, edge + 3)) ||
    isWhole(row.cells.slice(edge, second + 1), row.children.some((column) => column >= edge && column <= second) || right.includes(row));
  return sample.filter((row) => !isLeftWhole(row)).length + sample.filter((row) => !isRightWhole(row)).length;
}

/** Returns the first column of the right table, if both sides have their own dates of application. FIRST and SECOND hold the numbers.
 * Tables below each other can have their numbers in different columns too. So unless a row has both, they need a common
 * heading row or another row that both use, and the edge must tear no row. */
function findEdge(sample: Sample, first: number, second: number): number | undefined {
  const width = Math.max(...sample.map(({ cells }) => cells.length));
  const kinds = Array.from({ length: width }, (_, i) => (i === first || i === second ? "iin" : describe(sample.map(({ cells }) => cells[i] ?? ""))));
  const start = kinds.findIndex(Boolean);
  const isDated = (part: string[]): boolean => part.includes("applied") || part.includes("date");
  const hasDates = (edge: number): boolean => isDated(kinds.slice(0, edge)) && isDated(kinds.slice(edge));
  /** The signs of an edge, from the strongest: it tears few rows, begins a title beside another one, follows an empty column,
   * begins any title, repeats the left table's first columns, or at least its first one, and leaves the right table a name. */
  const signsOf = (edge: number): number[] => [
    -countTorn(sample, start, edge, first, second),
    Number(sample.some(({ cells }) => cells[start] && cells[edge] && cells.slice(start, second + 1).filter(Boolean).length === 2)),
    Number(kinds[edge - 1] === "" && kinds[edge] !== ""),
    Number(sample.some(({ cells }) => cells[edge] && !cells[edge - 1] && 3 * cells.filter(Boolean).length <= width - start)),
    Number(kinds.slice(edge, second).join() === kinds.slice(start, first).join()),
    Number(kinds[edge] === "number"),
    Number(kinds.slice(edge).includes("name")),
    edge,
  ];
  const edges = Array.from({ length: second - first }, (_, i) => first + 1 + i).filter(hasDates);
  const ranked = edges.map(signsOf).sort((a, b) => b.map((sign, i) => sign - a[i]).find(Boolean) ?? 0);
  const edge = ranked[0]?.[ranked[0].length - 1];
  const isPaired = sample.some(({ children }) => children.includes(first) && children.includes(second));
  const isHeaded = sample.some(({ cells, children }) => children.length === 0 && hasLetters(cells[first] ?? "") && hasLetters(cells[second] ?? ""));
  if (isPaired || edge === undefined) return edge;
  const [left, right] = childrenBeside(sample, start, edge, first, second);
  const isShared = right.some((row) => left.includes(row) || (filledOf(row.cells.slice(start, edge)).length === 1 && row.cells.slice(start, start + 2).some(hasLetters)));
  return ranked[0][0] === 0 && (isHeaded || isShared) ? edge : undefined;
}

/** Returns the rows around ROW, which has a child in column SECOND. FIRST is the left table's, and FURTHER are those of more tables
 * to the right. No row before START belongs to them. */
function findRows({ sheet: { rows }, numbers }: Pane, row: number, start: number, [first, second, ...further]: number[]): [number, number] {
  const has = (at: number, column: number): boolean => childColumnsOf(numbers[at]).includes(column);
  const hasRight = (at: number): boolean => has(at, second) || further.some((column) => has(at, column));
  const isAnchor = (at: number): boolean => childColumnsOf(numbers[at]).length > 0;
  const isBlank = (at: number): boolean => !rows[at].some(Boolean);
  let top = row;
  for (let isAbove = false; top > start && !(isAbove && isAnchor(top - 1)); top--) {
    const cells = rows[top - 1];
    // A section row of the left table, or its child without a number, can stand beside a child of the right one.
    const isBeside = hasRight(top - 1) && (!cells[first + 1] || (has(row, first) && datesIn(cells.slice(0, second)) === datesIn(rows[row].slice(0, second))));
    isAbove ||= isBlank(top - 1) || (!isBeside && !has(top - 1, first) && hasLetters(cells[first] ?? "") && filledOf(cells.slice(0, second)).length > 2);
  }
  let bottom = row;
  for (let at = row + 1, isBelow = false; at < rows.length && !(isBelow && isAnchor(at) && !(hasRight(at) && (has(at, first) || !rows[at][first]))); at++) {
    isBelow = isBlank(at) || (isBelow && !isAnchor(at));
    if (hasRight(at) || (bottom === at - 1 && !isBelow)) bottom = at;
  }
  return [top, bottom];
}

/** Returns the band of the two leftmost tables among the rows from FROM to TO. No row before START belongs to it. */
function findBand(pane: Pane, start: number, from: number, to: number): Band | undefined {
  const sample = sampleOf(pane, from, to);
  const keys = findKeyColumns(sample);
  for (const [i, first] of keys.entries()) {
    for (const second of keys.slice(i + 1)) {
      const rowWith = (...columns: number[]): number => sample.findIndex(({ children }) => columns.every((column) => children.includes(column)));
      const row = from + (rowWith(first, second) < 0 ? rowWith(second) : rowWith(first, second));
      const [top, bottom] = findRows(pane, row, start, [first, ...keys.filter((key) => key >= second)]);
      const left = findEdge(sampleOf(pane, Math.max(top, row - SAMPLE_SIZE), Math.min(Math.max(bottom + 1, to), row + SAMPLE_SIZE)), first, second);
      if (left !== undefined) return { top, bottom, left };
    }
  }
  return undefined;
}

function findBands(pane: Pane): Band[] {
  const { rows } = pane.sheet;
  const bands: Band[] = [];
  for (let row = 0, start = 0, last: number | undefined; row < rows.length; row++) {
    const columns = childColumnsOf(pane.numbers[row]);
    const isUsual = columns.every((column) => column === (last ?? columns[0]));
    last = columns[0] ?? last;
    if (isUsual) continue;
    let [from, to] = [row, row + 1];
    while (from > Math.max(start, row - SAMPLE_SIZE) && rows[from - 1].some(Boolean)) from--;
    while (to < Math.min(rows.length, row + SAMPLE_SIZE) && rows[to].some(Boolean)) to++;
    const band = findBand(pane, start, from, to);
    row = band ? Math.max(row, band.bottom) : to - 1;
    if (!band) continue;
    bands.push(band);
    start = band.bottom + 1;
  }
  return bands;
}

/** Returns the part of PANE for whose cells KEEPS is true. */
function mask({ sheet, numbers }: Pane, keeps: (row: number, column: number) => boolean): Pane {
  const notes = sheet.notes.filter(({ row, column }) => keeps(row, column));
  const noted = new Set(notes.map(({ row, text }) => `${row} ${text}`));
  return {
    sheet: {
      ...sheet,
      rows: sheet.rows.map((cells, row) => cells.map((cell, column) => (keeps(row, column) ? cell : ""))),
      looks: new Map([...sheet.looks].map(([row, looks]) => [row, looks.map((look, column) => (keeps(row, column) ? look : undefined))])),
      notes,
      conditional: sheet.conditional.filter(({ top, left }) => keeps(top, left)),
    },
    numbers: numbers.map((found, row) => found.filter(({ column, note }) => (column < 0 ? noted.has(`${row} ${note}`) : keeps(row, column)))),
  };
}

/** Returns the panes from left to right. Each cell and each note is in exactly one. */
export function splitPanes(whole: Pane): Pane[] {
  const panes: Pane[] = [];
  for (let rest = whole; ; ) {
    const bands = findBands(rest);
    if (bands.length === 0) return [...panes, rest];
    const edges: number[] = [];
    for (const { top, bottom, left } of bands) for (let row = top; row <= bottom; row++) edges[row] = left;
    const isRight = (row: number, column: number): boolean => column >= edges[row];
    panes.push(mask(rest, (row, column) => !isRight(row, column)));
    rest = mask(rest, isRight);
  }
}
