// SPDX-License-Identifier: Apache-2.0
/** The contents of a spreadsheet file, whatever its format. This module imports no library, so a page can use it before the
 * readers are loaded. Rows and columns count from 0: the cell C5 is `rows[4][2]`. */

/** The limits of a file. The page states them, and compares a file's size with the first before it reads the file. */
export const FILE_MEGABYTES_MAX = 50;
export const FILE_SIZE_MAX = FILE_MEGABYTES_MAX * 1024 * 1024;
/** The rows that contain text, in all sheets together. */
export const ROW_COUNT_MAX = 400_000;

/** How a cell differs from plain black text on white. Cells that look the same share one object, so `===` compares them. */
export interface Look {
  /** All or a part of the text is struck out. */
  readonly isStruck: boolean;
  readonly isBold: boolean;
  readonly isItalic: boolean;
  /** The colour of the background, as "#ffff00", or "" for none or white. */
  readonly fill: string;
  /** The colour of all or a part of the text, as "#ff0000", or "" for black. */
  readonly colour: string;
}

/** A rectangle of cells. All four bounds belong to it. */
export interface Range {
  top: number;
  left: number;
  bottom: number;
  right: number;
}

/** Text outside the grid. */
export interface Note {
  /** `comment`: a note or comment on a cell. `box`: a text box or shape, at its top left corner. `covered`: the text of a cell
   * that a merged range covers. `margin`: the header or footer of the printed page, which has row 0 and column 0. */
  kind: "comment" | "box" | "covered" | "margin";
  row: number;
  column: number;
  text: string;
}

export interface Sheet {
  /** A text file has one sheet, whose name is "". */
  name: string;
  isHidden: boolean;
  /** The trimmed text of each cell, including the hidden ones. Rows differ in length, and an empty row may be [].
   * A date is "2021-03-05", or "2021-03-05 17:40:00" if it has a time of day; a time alone is "17:40:00". A number has all its
   * digits and a decimal point. A range that is merged over several rows repeats its text and look in its first column, in each
   * row that has other text. */
  rows: string[][];
  /** Rows with text that a filter, a collapsed outline, the user or a height of zero hides. */
  hiddenRows: Set<number>;
  hiddenColumns: Set<number>;
  /** By row, then by column; use `lookAt`. Only rows with text and with a cell that is not plain are present, and rows that look
   * the same share one array. An empty cell can have a look, but only its fill counts. */
  looks: Map<number, readonly (Look | undefined)[]>;
  merged: Range[];
  notes: Note[];
  /** Where conditional formatting may strike out or colour cells. The conditions are not evaluated. */
  conditional: Range[];
}

/** Returns undefined for a plain cell. */
export const lookAt = (sheet: Sheet, row: number, column: number): Look | undefined => sheet.looks.get(row)?.[column];

/** Returns a visible sheet without any formatting. */
export const plainSheet = (name: string, rows: string[][]): Sheet => ({
  name,
  isHidden: false,
  rows,
  hiddenRows: new Set(),
  hiddenColumns: new Set(),
  looks: new Map(),
  merged: [],
  notes: [],
  conditional: [],
});
