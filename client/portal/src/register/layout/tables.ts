// SPDX-License-Identifier: Apache-2.0
/** Divides sheets into tables and sections. It starts from the identity numbers and looks for headings between them, so no
 * heading can hide a child.
 *
 * 1. Every row with text is a line, a heading, a label of a section, or unused content.
 * 2. Every identity number belongs to a line or is a mention. */
import type { Sheet } from "../grid";
import type { Position, Unused } from "../model";
import { isDateLike } from "./days";
import { filledOf, hasLetters, type Heading, headingAt, isColumnCount, isKnownHeading, standsAbove } from "./headings";
import { findNumbers, type Found } from "./numbers";
import { topicOf } from "./vocabulary";

/** A row that has a child's identity number, or that looks like such a row. */
export interface Line extends Position {
  /** Its index among all lines of the file. */
  id: number;
  cells: string[];
  /** The numbers in its cells and notes. */
  numbers: Found[];
  source: Sheet;
  table: Table;
  section: Section;
}

/** All lines below equal headings, in any sheet. */
export interface Table {
  key: string;
  /** Empty if the table has no heading. */
  headings: string[];
  lines: Line[];
  /** The columns in which its lines have children's numbers. */
  numbered: Set<number>;
}

/** Consecutive lines below the same titles and section rows. */
export interface Section {
  label: string;
  lines: Line[];
}

/** An identity number outside the lines, with the text around it. */
export interface Mention extends Position {
  number: Found;
  text: string;
}

export interface Division {
  lines: Line[];
  tables: Map<string, Table>;
  mentions: Mention[];
  unused: Unused[];
  /** The identity numbers in the file, counted before any row is classified. */
  found: number;
}

interface Label {
  row: number;
  text: string;
}

const NONE: Found[] = [];
/** A row with this many cells is too wide for a title. */
const WIDE = 4;

export const distinctOf = (numbers: Found[]): Found[] =>
  numbers.length < 2 ? numbers : [...new Map(numbers.map((number) => [number.text, number])).values()];

const childColumnsOf = (numbers: Found[]): number[] => numbers.filter(({ isAdult, column }) => !isAdult && column >= 0).map(({ column }) => column);

/** Returns the numbers of each row. */
function scan({ rows, notes }: Sheet, year: number): Found[][] {
  const numbers = rows.map((cells) => {
    const found: Found[] = [];
    for (let column = 0; column < cells.length; column++) findNumbers(cells[column], column, year, found);
    return found.length > 0 ? found : NONE;
  });
  for (const { row, text } of notes) {
    while (numbers.length <= row) numbers.push(NONE);
    if (numbers[row] === NONE) numbers[row] = [];
    findNumbers(text, -1, year, numbers[row]);
  }
  return numbers;
}

class SheetDivider {
  private table?: Table;
  private headed?: Table;
  private section?: Section;
  /** The labels since the last line. */
  private labels: Label[] = [];
  private isAfterBlank = false;
  private readonly lineRows = new Set<number>();
  /** The rows that have a child's number in a cell, except for sentences that only mention one. */
  private readonly anchors: number[] = [];

  constructor(
    private readonly sheet: Sheet,
    private readonly numbers: Found[][],
    private readonly division: Division,
  ) {
    sheet.rows.forEach((cells, row) => {
      const [column] = childColumnsOf(numbers[row]);
      if (column !== undefined && (!/\p{L}{2}/u.test(cells[column]) || filledOf(cells).length > 1)) this.anchors.push(row);
    });
  }

  private tableOf(key: string, headings: string[]): Table {
    const { tables } = this.division;
    if (!tables.has(key)) tables.set(key, { key, headings, lines: [], numbered: new Set() });
    return tables.get(key)!;
  }

  private enter(table: Table): void {
    if (table !== this.table || this.isAfterBlank) this.section = undefined;
    this.table = table;
  }

  private addLine(row: number): void {
    const { sheet, division } = this;
    const table = (this.table ??= this.tableOf(`${sheet.name}\n`, []));
    if (!this.section || this.labels.length > 0) this.section = { label: this.labels.map(({ text }) => text).join(" · "), lines: [] };
    const { section } = this;
    const line = { sheet: sheet.name, row, id: division.lines.length, cells: sheet.rows[row], numbers: this.numbers[row], source: sheet, table, section };
    for (const lines of [division.lines, table.lines, section.lines]) lines.push(line);
    this.lineRows.add(row);
    this.labels = [];
    this.isAfterBlank = false;
  }

  /** A number in another column begins a table without a heading, unless a single row is merely shifted. */
  private addAnchor(index: number, isBelowHeading: boolean): void {
    const columns = childColumnsOf(this.numbers[this.anchors[index]]);
    const fits = (table?: Table): boolean => columns.some((column) => table?.numbered.has(column));
    const isFirst = isBelowHeading && this.table!.numbered.size === 0;
    if (!fits(this.table) && !isFirst) {
      const next = childColumnsOf(this.numbers[this.anchors[index + 1]] ?? NONE);
      const isApart = this.isAfterBlank || this.labels.length > 0 || (next.length > 0 && !next.some((column) => this.table?.numbered.has(column)));
      if (fits(this.headed)) this.enter(this.headed!);
      else if (isApart || !this.table?.numbered.size) this.enter(this.tableOf(`${this.sheet.name}\n${columns[0]}`, []));
    }
    if (fits(this.table) || this.table!.numbered.size === 0) for (const column of columns) this.table!.numbered.add(column);
    this.addLine(this.anchors[index]);
  }

  /** A row without a child's number can be a child's row, a label, or possibly either. In that case it is both. */
  private addOther(row: number, samples: string[][]): void {
    const cells = this.sheet.rows[row];
    const filled = filledOf(cells);
    const hasDate = cells.some((cell, i) => isDateLike(cell) && (samples.length > 0 ? samples.some((sample) => isDateLike(sample[i] ?? "")) : filled.length > 2));
    const hasName = cells.some((cell, i) => hasLetters(cell) && topicOf(this.table?.headings[i] ?? "") === "name");
    const isWide = filled.length >= WIDE && (this.table !== undefined || this.numbers[row].length > 0) && filled.some(hasLetters);
    const hasNumber = cells.some((cell) => /^\d{9,}$/.test(cell));
    const isChild = hasDate || isWide || (filled.length > 1 && (hasName || hasNumber));
    const isLabel = !isChild || (filled.length < (hasDate ? 3 : WIDE) && filled.some(hasLetters));
    const earlier = this.labels;
    if (isChild) this.addLine(row);
    if (isLabel) this.labels = isChild ? [...earlier] : earlier;
    if (isLabel) this.labels.push({ row, text: [...new Set(cells.filter(Boolean))].join(" ") });
  }

  /** Returns the headings among the rows from START to END, by their first row. NEXT is the anchor at END, if there is one. */
  private findHeadings(start: number, end: number, next?: string[]): Map<number, Heading> {
    const known = new Map<number, Heading>();
    const placed = new Map<number, Heading>();
    for (let row = start; row < end; row++) {
      if (filledOf(this.sheet.rows[row]).length < 2) continue;
      const heading = headingAt(this.sheet.rows, row, end, next ?? []);
      if (isKnownHeading(heading)) known.set(row, heading);
      else if (next && standsAbove(heading, next, childColumnsOf(this.numbers[end])[0])) placed.set(row, heading);
      else continue;
      row += heading.height - 1;
    }
    return known.size > 0 ? known : new Map([...placed].slice(-1));
  }

  /** Classifies the rows between two anchors. Returns whether there is a heading among them. */
  private addGap(start: number, end: number): boolean {
    if (start === end) return false;
    const { rows } = this.sheet;
    const headings = this.findHeadings(start, end, rows[end]);
    const samples = [rows[start - 1], rows[end]].filter(Boolean);
    for (let row = start; row < end; row++) {
      const heading = headings.get(row);
      if (heading) {
        this.headed = this.tableOf(heading.cells.join("|").replace(/\|+$/, ""), heading.cells);
        this.enter(this.headed);
        row += heading.height - 1;
      } else if (!rows[row].some(Boolean)) {
        this.isAfterBlank = true;
      } else if (!isColumnCount(rows[row])) {
        this.addOther(row, samples);
      }
    }
    return headings.size > 0;
  }

  private addRest(): void {
    const { sheet, division, labels } = this;
    this.numbers.forEach((numbers, row) => {
      if (numbers.length === 0 || this.lineRows.has(row)) return;
      for (const number of distinctOf(numbers)) {
        const text = number.column < 0 ? sheet.notes.find((note) => note.row === row)!.text : filledOf(sheet.rows[row]).join(" ");
        division.mentions.push({ sheet: sheet.name, row, number, text });
      }
    });
    const add = (what: Unused["what"], row: number, text: string, count = 1): number => division.unused.push({ sheet: sheet.name, row, what, text, count });
    const texts = this.lineRows.size === 0 ? sheet.rows.filter((cells) => cells.some(Boolean)) : [];
    if (texts.length > 0) add("sheet", sheet.rows.indexOf(texts[0]), filledOf(texts[0]).join(" "), texts.length);
    else for (const { row, text } of labels) add("row", row, text);
    for (const { row, text, kind } of sheet.notes) if (kind === "margin" || !this.lineRows.has(row)) add("note", row, text);
    if (sheet.conditional.length > 0 && this.lineRows.size > 0) add("conditional", sheet.conditional[0].top, "");
  }

  divide(): void {
    let start = 0;
    this.anchors.forEach((row, index) => {
      this.addAnchor(index, this.addGap(start, row));
      start = row + 1;
    });
    this.addGap(start, this.sheet.rows.length);
    this.addRest();
  }
}

/** YEAR is the current year. */
export function divide(sheets: Sheet[], year: number): Division {
  const division: Division = { lines: [], tables: new Map(), mentions: [], unused: [], found: 0 };
  for (const sheet of sheets) {
    const numbers = scan(sheet, year);
    for (const row of numbers) division.found += distinctOf(row).length;
    new SheetDivider(sheet, numbers, division).divide();
  }
  return division;
}
