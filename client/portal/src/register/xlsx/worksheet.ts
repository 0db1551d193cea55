// SPDX-License-Identifier: Apache-2.0
/** Reads the cells of one worksheet, with their looks and what is hidden (ECMA-376, part 1, 18.3). */
import { type Look, plainSheet, type Range, type Sheet } from "../grid";
import { cleanCell } from "../guard";
import { type Quota, Refusal } from "../refusal";
import { textOfIso, textOfNumber } from "./numbers";
import { type Attributes, isTrue, placeOf, rangeOf, SHEET_COLUMN_COUNT, SHEET_ROW_COUNT, unescape, type Visitor } from "./parts";
import { combineFonts, type RichText, RichTextReader } from "./strings";
import type { Style, Styles } from "./styles";

/** What the sheets of a workbook share. */
export interface Workbook {
  styles: Styles;
  strings: RichText[];
  countsFrom1904: boolean;
  quota: Quota;
  /** The results that the formulas of the sheets read so far have saved. */
  results: "none" | "zeros" | "values";
}

interface Cell {
  type: string;
  style: Style;
  hasFormula: boolean;
  /** The text of the element `v`. */
  value?: string;
}

/** Nothing can be read in a row or a column that was dragged below these sizes, in points and in characters. */
const ROW_HEIGHT_MIN = 3;
const COLUMN_WIDTH_MIN = 0.5;
/** A fill is often applied to thousands of empty cells to the right of a table. Those beyond this column are ignored. */
const EMPTY_LOOK_COLUMN_MAX = 100;
const MARGIN = /^(odd|even|first)(Header|Footer)$/;
/** The codes in a header or footer: a font, a colour, a size, or a field such as the page number with the word before it. */
const MARGIN_CODE = /(Page|Страница|Стр\.|Бет) &P( (of|из) &N)?|&("[^"]*"|K[\da-fA-F+-]{6}|\d{1,2}|[A-Z])/g;

export class WorksheetReader implements Visitor {
  private readonly sheet: Sheet;
  private readonly inline: RichTextReader;
  private readonly looks = new Map<number, (Look | undefined)[]>();
  private readonly hiddenColumns: { left: number; right: number }[] = [];
  private row = -1;
  private column = -1;
  private rowStyle?: string;
  private isRowHidden = false;
  private cell?: Cell;
  /** The cells of a conditional format. The older kinds name them in an attribute, and the newer ones in a child element. */
  private lastReferences = "";

  constructor(name: string, private readonly workbook: Workbook) {
    this.sheet = plainSheet(name, []);
    this.inline = new RichTextReader(workbook.styles);
  }

  open(name: string, attributes: Attributes): void {
    if (name === "c") this.openCell(attributes());
    else if (this.cell) this.inline.open(name, attributes);
    else if (name === "row") this.openRow(attributes());
    else if (name === "col") this.openColumns(attributes());
    else if (name === "mergeCell") this.sheet.merged.push(rangeOf(attributes().ref ?? "A1"));
    else if (name === "conditionalFormatting") this.lastReferences = attributes().sqref ?? "";
  }

  close(name: string, text: string): void {
    const { cell } = this;
    if (cell) {
      if (name === "v") cell.value = text;
      else if (name === "c") this.closeCell(cell);
      else if (name === "f") cell.hasFormula = true;
      else this.inline.close(name, text);
    } else if (name === "row") {
      if (!this.sheet.rows[this.row]?.length) this.looks.delete(this.row);
    } else if (name === "sqref") {
      this.lastReferences = text;
    } else if (name === "conditionalFormatting") {
      for (const reference of this.lastReferences.match(/\S+/g) ?? []) this.sheet.conditional.push(rangeOf(reference));
    } else if (MARGIN.test(name)) {
      const margin = cleanCell(unescape(text).replace(MARGIN_CODE, " "));
      if (/[\p{L}\d]/u.test(margin)) this.sheet.notes.push({ kind: "margin", row: 0, column: 0, text: margin });
    }
  }

  /** Returns the sheet, once its whole part has been visited. */
  finish(): Sheet {
    const { sheet } = this;
    const hasText = sheet.rows.map((cells) => cells.length > 0);
    for (const range of sheet.merged) this.merge(range, hasText);
    const width = sheet.rows.reduce((most, cells) => Math.max(most, cells.length), 0);
    for (const { left, right } of this.hiddenColumns) {
      this.workbook.quota.addCells(Math.max(0, Math.min(right, width) - left));
      for (let column = left; column <= right && column < width; column++) sheet.hiddenColumns.add(column);
    }
    this.shareLooks(hasText);
    return sheet;
  }

  private openRow({ r, s, customFormat, hidden, ht }: ReturnType<Attributes>): void {
    this.row = r ? Number(r) - 1 : this.row + 1;
    this.column = -1;
    this.rowStyle = isTrue(customFormat) ? s : undefined;
    this.isRowHidden = isTrue(hidden) || (Boolean(ht) && Number(ht) < ROW_HEIGHT_MIN);
  }

  private openColumns({ min, max = min, hidden, width }: ReturnType<Attributes>): void {
    if (!isTrue(hidden) && !(width && Number(width) < COLUMN_WIDTH_MIN)) return;
    this.hiddenColumns.push({ left: Math.max(Number(min) - 1, 0) || 0, right: Number(max) - 1 || 0 });
  }

  private openCell({ r, t = "n", s = this.rowStyle }: ReturnType<Attributes>): void {
    const { row, column } = placeOf(r ?? "");
    if (row >= 0) this.row = row;
    this.column = column >= 0 ? column : this.column + 1;
    const isInSheet = Number.isInteger(this.row) && this.row >= 0 && this.row < SHEET_ROW_COUNT && this.column < SHEET_COLUMN_COUNT;
    if (!isInSheet) throw new Refusal("other");
    this.cell = { type: t, style: this.workbook.styles.at(s), hasFormula: false };
  }

  private closeCell(cell: Cell): void {
    const { row, column, workbook } = this;
    const { text, font } = this.contentOf(cell);
    const { look, emptyLook } = cell.style;
    this.cell = undefined;
    if (cell.hasFormula) {
      if (!text && (cell.value === undefined || cell.type === "n") && cell.type !== "inlineStr") throw new Refusal("formulas");
      if (workbook.results !== "values") workbook.results = cell.value === "0" ? "zeros" : "values";
    }
    if (text) {
      this.setText(row, column, text);
      this.setLook(row, column, font ? workbook.styles.lookOf(combineFonts(font, look), look?.fill ?? "") : look);
      if (this.isRowHidden) this.sheet.hiddenRows.add(row);
    } else if (column < EMPTY_LOOK_COLUMN_MAX) {
      this.setLook(row, column, emptyLook);
    }
  }

  private contentOf({ type, style, value = "" }: Cell): RichText {
    if (type === "inlineStr" || value.trim() === "") {
      const inline = this.inline.take();
      return inline.text ? inline : { text: cleanCell(unescape(value)) };
    }
    if (type === "s") {
      const shared = this.workbook.strings[Number(value)];
      if (!shared) throw new Refusal("other");
      return shared;
    }
    if (type === "b") return { text: isTrue(value) ? "TRUE" : "FALSE" };
    if (type === "d") return { text: textOfIso(value) };
    const number = type === "n" ? Number(value) : NaN;
    return { text: Number.isFinite(number) ? textOfNumber(number, style.format, this.workbook.countsFrom1904) : cleanCell(unescape(value)) };
  }

  /** Text that the cell already had becomes a note, so that it is not lost. */
  private setText(row: number, column: number, text: string): void {
    const { rows, notes } = this.sheet;
    const { quota } = this.workbook;
    quota.addEmptyRows(Math.max(0, row - rows.length));
    while (rows.length <= row) rows.push([]);
    const cells = rows[row];
    if (cells.length === 0) quota.addRow();
    quota.addCells(Math.max(1, column + 1 - cells.length));
    while (cells.length < column) cells.push("");
    if (cells[column] && cells[column] !== text) notes.push({ kind: "covered", row, column, text: cells[column] });
    cells[column] = text;
  }

  private setLook(row: number, column: number, look: Look | undefined): void {
    const looks = this.looks.get(row);
    if (looks) looks[column] = look;
    else if (look) this.looks.set(row, []).get(row)![column] = look;
  }

  /** Repeats the text of a merged range down its first column, and moves the text that the range covers into notes. */
  private merge({ top, left, bottom, right }: Range, hasText: boolean[]): void {
    const { rows, notes } = this.sheet;
    const text = rows[top]?.[left] ?? "";
    for (let row = top; row <= bottom && row < rows.length; row++) {
      const cells = rows[row];
      this.workbook.quota.addCells(1 + Math.max(0, Math.min(right, cells.length) - left));
      for (let column = row === top ? left + 1 : left; column <= right && column < cells.length; column++) {
        if (cells[column] && cells[column] !== text) notes.push({ kind: "covered", row, column, text: cells[column] });
        cells[column] = "";
      }
      if (row > top && text && hasText[row]) {
        this.setText(row, left, text);
        this.setLook(row, left, this.looks.get(top)?.[left]);
      }
    }
  }

  private shareLooks(hasText: boolean[]): void {
    const numbers = new Map<Look | undefined, number>();
    const patterns = new Map<string, (Look | undefined)[]>();
    const numberOf = (look: Look | undefined) => numbers.get(look) ?? numbers.set(look, numbers.size).size - 1;
    for (const [row, looks] of this.looks) {
      while (looks.length > 0 && !looks[looks.length - 1]) looks.pop();
      if (!hasText[row] || looks.length === 0) continue;
      const key = Array.from(looks, numberOf).join();
      if (!patterns.has(key)) patterns.set(key, Array.from(looks));
      this.sheet.looks.set(row, patterns.get(key)!);
    }
  }
}
