// SPDX-License-Identifier: Apache-2.0
/** Divides sheets into tables and sections. It starts from the identity numbers and looks for headings between them, so no
 * heading can hide a child.
 *
 * 1. Every row with text is a line, a heading, a label of a section, or unused content.
 * 2. Every identity number belongs to a line or is a mention. */
import { birthOf } from "../../data/iin";
import type { Sheet } from "../grid";
import type { Position, Unused } from "../model";
import { isDateLike, readDate } from "./days";
import { filledOf, hasLetters, type Heading, headingAt, isColumnCount, isKnownHeading, mayBeHeading, standsAbove } from "./headings";
import { childColumnsOf, findNumbers, type Found } from "./numbers";
import { type Pane, splitPanes } from "./panes";
import { hasSign, isSignature, isTotal, topicOf } from "./vocabulary";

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
  /** The first column whose heading announces a name, or -1. */
  named: number;
  /** The shapes of its first lines. */
  shapes: Set<string>;
}

/** Consecutive lines below the same titles and section rows. */
export interface Section {
  label: string;
  /** The title of its table, or an outer section row. Unless it is certain, it may end with its first section. */
  title?: { label: string; isCertain: boolean };
  lines: Line[];
}

/** An identity number outside the lines, with the text around it. */
export interface Mention extends Position {
  number: Found;
  text: string;
}

/** Text below LINES that may describe them: the second row of one child, or a footer of a table. */
export interface Postscript {
  text: string;
  lines: Line[];
}

export interface Division {
  lines: Line[];
  postscripts: Postscript[];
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

/** In a table with no more lines than this, what all lines have in common may be chance. */
export const SMALL_TABLE = 12;
const NONE: Found[] = [];
/** A row with this many cells is too wide for a title. */
const WIDE = 4;
/** Of the rows above a section, this many make its label. Those further up are unused content. */
const LABELS_MAX = 12;
const SHAPES_MAX = 50;
/** Rows that are at most this far apart are neighbours. */
const NEAR = 3;

export const distinctOf = (numbers: Found[]): Found[] =>
  numbers.length < 2 ? numbers : [...new Map(numbers.map((number) => [number.text, number])).values()];

/** Returns the column of a row's own number: the first that stands alone in its cell, or else the first that is not in a remark. */
function ownColumnOf({ sheet, numbers }: Pane, row: number): number | undefined {
  const columns = childColumnsOf(numbers[row]);
  const cells = sheet.rows[row];
  return columns.find((column) => !hasLetters(cells[column])) ?? columns.find((column) => !/^\p{Ll}/u.test(cells[column])) ?? columns[0];
}

/** Returns the rows that have a child's number in a cell, except for sentences that only mention one. A remark mentions one too, in
 * a row whose cell is empty where the neighbouring row has its number. Without neighbours, a small first letter reveals a remark. */
function findAnchors(pane: Pane): number[] {
  const { rows } = pane.sheet;
  const numbered = rows.flatMap((cells, row) => {
    const column = ownColumnOf(pane, row);
    const isInText = column !== undefined && /\p{L}{2}/u.test(cells[column]);
    return column === undefined || (isInText && filledOf(cells).length < 2) ? [] : { row, column, isInText };
  });
  const isRemark = ({ row, column, isInText }: (typeof numbered)[0], i: number): boolean => {
    if (!isInText) return false;
    const near = [numbered[i - 1], numbered[i + 1]].filter((other) => other && Math.abs(other.row - row) <= NEAR);
    return near.length === 0 ? /^\p{Ll}/u.test(rows[row][column]) : near.some((other) => !other.isInText && !rows[row][other.column]);
  };
  return numbered.filter((one, i) => !isRemark(one, i)).map(({ row }) => row);
}

/** Describes where a row has its identity number and its dates, the earliest date first, and whether one of them is the birthday. */
function shapeOf(pane: Pane, row: number): string {
  const dates = pane.sheet.rows[row].flatMap((cell, i) => (isDateLike(cell) ? [[readDate(cell, "day") ?? readDate(cell, "month") ?? "invalid", i] as const] : []));
  const birthdays = pane.numbers[row].flatMap(({ text }) => birthOf(text).date ?? []);
  const hasBirthday = dates.some(([, i]) => (["day", "month"] as const).some((order) => birthdays.includes(readDate(pane.sheet.rows[row][i], order) ?? "")));
  return `${ownColumnOf(pane, row)} ${dates.sort((a, b) => a[0].localeCompare(b[0])).map(([, i]) => i)} ${hasBirthday}`;
}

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
    const found: Found[] = [];
    findNumbers(text, -1, year, found);
    for (const number of found) numbers[row].push({ ...number, note: text });
  }
  return numbers;
}

class SheetDivider {
  private table?: Table;
  private headed?: Table;
  private section?: Section;
  private title?: Section["title"];
  /** The labels since the last line: above a heading, and after it or without one. */
  private titles?: Label[];
  private labels: Label[] = [];
  private isAfterBlank = false;
  private readonly lineRows = new Set<number>();
  private readonly anchors: number[];
  private readonly sheet: Sheet;
  private readonly numbers: Found[][];

  constructor(
    private readonly pane: Pane,
    private readonly division: Division,
  ) {
    const { sheet, numbers } = pane;
    this.sheet = sheet;
    this.numbers = numbers;
    this.anchors = findAnchors(pane);
  }

  private tableOf(key: string, headings: string[]): Table {
    const { tables } = this.division;
    if (!tables.has(key)) tables.set(key, { key, headings, lines: [], numbered: new Set(), shapes: new Set(), named: headings.map(topicOf).indexOf("name") });
    return tables.get(key)!;
  }

  private enter(table: Table): void {
    // A heading that is repeated without a break only begins a new page.
    if (table !== this.table || this.isAfterBlank || this.labels.length > 0) this.section = this.title = undefined;
    this.table = table;
  }

  private addUnused(what: Unused["what"], row: number, text: string, count = 1): void {
    this.division.unused.push({ sheet: this.sheet.name, row, what, text, count });
  }

  /** Joins the labels that are not sums, or all of them if a sum is all that separates two groups of rows. */
  private textOf(labels: Label[], keepsSums = false): string {
    const kept = labels.filter(({ text }) => !isTotal(text) || (keepsSums && labels.length === 1)).slice(-LABELS_MAX);
    for (const label of labels) if (!kept.includes(label)) this.addUnused("row", label.row, label.text);
    return kept.map(({ text }) => text).join(" · ");
  }

  /** A title is certain to hold for the whole table only if a section row follows the heading at once. */
  private beginSection(): Section {
    const { labels } = this;
    const count = labels.filter(({ text }) => !isTotal(text)).length;
    const isNested = !this.titles?.length && !this.title?.isCertain && count > 1;
    // Without a heading below it, a table's title looks like a section row.
    if (count === 1 && !this.title && this.table!.headings.length === 0) this.titles = labels.splice(0);
    const title = this.textOf(isNested ? labels.splice(0, labels.length - 1) : (this.titles ?? []));
    const label = this.textOf(labels, true);
    if (title) this.title = { label: title, isCertain: label !== "" && !isNested };
    this.titles = undefined;
    this.labels = [];
    return { label, title: this.title, lines: [] };
  }

  private addLine(row: number): void {
    const { sheet, division } = this;
    const table = (this.table ??= this.tableOf(`${sheet.name}\n`, []));
    const section = this.section && this.labels.length === 0 ? this.section : this.beginSection();
    const line = { sheet: sheet.name, row, id: division.lines.length, cells: sheet.rows[row], numbers: this.numbers[row], source: sheet, table, section };
    for (const lines of [division.lines, table.lines, section.lines]) lines.push(line);
    this.lineRows.add(row);
    this.section = section;
    this.isAfterBlank = false;
  }

  /** Whether the anchor at INDEX could be a row of TABLE. After a break, its dates must be in the table's columns too. */
  private fits(table: Table | undefined, index: number, isApart: boolean): boolean {
    const row = this.anchors[index];
    if (!table || !childColumnsOf(this.numbers[row]).some((column) => table.numbered.has(column))) return false;
    if (!isApart) return true;
    const shape = shapeOf(this.pane, row);
    if (table.headings.length === 0) return table.shapes.has(shape);
    const [, dates] = shape.split(" ");
    const isKnown = (column: string): boolean => Boolean(table.headings[Number(column)]) && Number(column) !== table.named;
    // An impossible date does not show which of the dates is the earlier one.
    const isValid = (cells: string[]): boolean => cells.every((cell) => !isDateLike(cell) || (readDate(cell, "day") ?? readDate(cell, "month")));
    const isSwapped = isValid(this.sheet.rows[row]) && table.lines.some(({ cells }) => isValid(cells)) && [...table.shapes].every((known) => known !== shape && [...known].sort().join() === [...shape].sort().join());
    return !isSwapped && dates.split(",").filter(Boolean).every(isKnown);
  }

  /** Without headings, nothing says that a further list has the columns of the one above, so it gets questions of its own. Such a
   * list has a label, and either follows an empty row or is numbered from 1. UNNUMBERED are its rows before ROW. */
  private beginsList(row: number, unnumbered?: Section): boolean {
    if (this.table!.headings.length > 0 || this.table!.numbered.size === 0) return false;
    const isFirst = (cells: string[]): boolean => /^1\.?$/.test(cells.find(Boolean)!);
    if (this.labels.some(({ text }) => !isTotal(text))) return this.isAfterBlank || isFirst(this.sheet.rows[row]);
    return Boolean(unnumbered?.label) && isFirst(unnumbered!.lines[0].cells);
  }

  /** A row of another shape begins a table without a heading, unless it is a single row that is merely shifted. */
  private addAnchor(index: number, isBelowHeading: boolean): void {
    const row = this.anchors[index];
    const unnumbered = this.section?.lines.every(({ numbers }) => childColumnsOf(numbers).length === 0) ? this.section : undefined;
    const isApart = !isBelowHeading && (this.isAfterBlank || this.labels.length > 0 || Boolean(unnumbered?.label && this.table!.headings.length === 0));
    const isFirst = isBelowHeading && this.table!.numbered.size === 0;
    if (!isFirst && !this.fits(this.table, index, isApart)) {
      const isShifted = !isApart && this.table?.numbered.size && (index + 1 === this.anchors.length || this.fits(this.table, index + 1, false));
      const { title } = this;
      if (this.fits(this.headed, index, true)) this.enter(this.headed!);
      else if (!isShifted) this.enter(this.tableOf(`${this.sheet.name}\n${shapeOf(this.pane, row)}`, []));
      // If a table's first rows have no numbers, its labels were given to those rows.
      if (unnumbered) Object.assign(this, { section: unnumbered, title });
    }
    if (this.beginsList(row, unnumbered)) this.table = this.tableOf(`${this.sheet.name}\n${shapeOf(this.pane, row)}\n${row}`, []);
    const table = this.table!;
    if (table.numbered.size === 0 || this.fits(table, index, false)) {
      for (const column of childColumnsOf(this.numbers[row])) table.numbered.add(column);
      if (table.lines.length < SHAPES_MAX || table.shapes.size === 0) table.shapes.add(shapeOf(this.pane, row));
    }
    this.addLine(row);
  }

  /** Whether a row with the cells FILLED is a sum, a signature, or the date or name below a signature. It is not if
   * it has two dates, or if the children's rows in SAMPLES begin with such words too. */
  private isClosing(filled: string[], samples: string[][]): boolean {
    if (filled.filter(isDateLike).length > 1 || samples.some((cells) => isSignature(filledOf(cells)[0]))) return false;
    const isBelowSignature = filled.length === 1 && this.labels.some(({ text }) => isSignature(text));
    return isBelowSignature || isTotal(filled[0]) || isSignature(filled[0]);
  }

  /** A row without a child's number can be a child's row, a label, or possibly either. In that case it is both. */
  private addOther(row: number, samples: string[][]): void {
    const cells = this.sheet.rows[row];
    const filled = filledOf(cells);
    const isUsualDate = (cell: string, i: number): boolean =>
      isDateLike(cell) && (samples.length > 0 ? samples.some((sample) => isDateLike(sample[i] ?? "")) : filled.length > 2);
    const hasDate = cells.some(isUsualDate) || (filled.length >= WIDE && filled.filter(isDateLike).length > 1);
    const hasName = hasLetters(cells[this.table?.named ?? -1] ?? "");
    const isWide = filled.length >= WIDE && (this.table !== undefined || this.numbers[row].length > 0) && filled.some(hasLetters);
    const hasNumber = cells.some((cell) => /^\d{9,}$/.test(cell));
    const isLikeChild = hasDate || isWide || (filled.length > 1 && (hasName || hasNumber));
    const isChild = isLikeChild && !this.isClosing(filled, samples);
    const isMisplaced = (cell: string, i: number): boolean =>
      /\p{L}{3}/u.test(cell) && !this.table?.numbered.has(i) && samples.length > 0 && samples.every((sample) => /^\d+\.?$/.test(sample[i] ?? ""));
    const isLabel = !isChild || (filled.some(hasLetters) && !hasNumber && (!hasDate || filled.length < 3 || cells.some(isMisplaced)));
    const { titles, labels } = this;
    if (isChild) this.addLine(row);
    if (!isLabel) return;
    Object.assign(this, { titles, labels });
    const text = [...new Set(cells.filter(Boolean))].join(" ");
    labels.push({ row, text });
    // A section row begins in the first two columns. Text that is further right than a child's number may belong to that child.
    const above = this.section?.lines[this.section.lines.length - 1];
    const isSecondRow = above?.row === row - 1 && cells.findIndex(Boolean) > Math.max(ownColumnOf(this.pane, above.row) ?? Infinity, 1);
    if (isSecondRow && !isTotal(text)) this.division.postscripts.push({ text, lines: [above] });
  }

  /** Of the text after a sheet's last child, only a sentence with a word that could affect the queue is worth a question. */
  private addFooters(): void {
    const { postscripts } = this.division;
    const lines = this.table?.lines.filter(({ source }) => source === this.sheet) ?? [];
    const footers = this.labels.filter(({ text }) => hasSign(text) && postscripts[postscripts.length - 1]?.text !== text);
    if (lines.length > 0) for (const { text } of footers) postscripts.push({ text, lines });
  }

  /** Returns the headings among the rows from START to END, by their first row. NEXT is the anchor at END, if there is one. */
  private findHeadings(start: number, end: number, next?: string[]): Map<number, Heading> {
    const known = new Map<number, Heading>();
    const placed = new Map<number, Heading>();
    for (let row = start; row < end; row++) {
      if (!mayBeHeading(this.sheet.rows[row])) continue;
      const heading = headingAt(this.sheet.rows, row, end, next ?? []);
      if (isKnownHeading(heading)) known.set(row, heading);
      else if (next && standsAbove(heading, next, ownColumnOf(this.pane, end)!)) placed.set(row, heading);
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
        if (!this.section) this.titles = [...(this.titles ?? []), ...this.labels];
        this.labels = [];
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
    const { sheet, division, titles = [], labels } = this;
    this.numbers.forEach((numbers, row) => {
      if (numbers.length === 0 || this.lineRows.has(row)) return;
      for (const number of distinctOf(numbers)) {
        const text = number.note ?? filledOf(sheet.rows[row]).join(" ");
        division.mentions.push({ sheet: sheet.name, row, number, text });
      }
    });
    const texts = this.lineRows.size === 0 ? sheet.rows.filter((cells) => cells.some(Boolean)) : [];
    if (texts.length > 0) this.addUnused("sheet", sheet.rows.indexOf(texts[0]), filledOf(texts[0]).join(" "), texts.length);
    else for (const { row, text } of [...titles, ...labels]) this.addUnused("row", row, text);
    for (const { row, text, kind } of sheet.notes) if (kind === "margin" || !this.lineRows.has(row)) this.addUnused("note", row, text);
    if (sheet.conditional.length > 0 && this.lineRows.size > 0) this.addUnused("conditional", sheet.conditional[0].top, "");
  }

  divide(): void {
    let start = 0;
    this.anchors.forEach((row, index) => {
      this.addAnchor(index, this.addGap(start, row));
      start = row + 1;
    });
    this.addGap(start, this.sheet.rows.length);
    this.addFooters();
    this.addRest();
  }
}

/** YEAR is the current year. */
export function divide(sheets: Sheet[], year: number): Division {
  const division: Division = { lines: [], postscripts: [], tables: new Map(), mentions: [], unused: [], found: 0 };
  for (const sheet of sheets) {
    for (const pane of splitPanes({ sheet, numbers: scan(sheet, year) })) {
      for (const row of pane.numbers) division.found += distinctOf(row).length;
      new SheetDivider(pane, division).divide();
    }
  }
  return division;
}
