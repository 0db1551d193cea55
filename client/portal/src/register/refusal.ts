// SPDX-License-Identifier: Apache-2.0
/** The reasons to refuse a file, and the count that enforces the limits while a file is read. */
import { ROW_COUNT_MAX } from "./grid";

/** `old`: Excel before 2007, or a workbook with a password. `other`: damaged, or another format. `formulas`: a formula has no saved
 * result. `large`: more than FILE_SIZE_MAX bytes. `long`: too many rows or cells, or too many bytes once it is unpacked. */
export type Unreadable = "old" | "other" | "empty" | "formulas" | "large" | "long";

export class Refusal extends Error {
  constructor(readonly reason: Unreadable) {
    super(`the file is refused: ${reason}`);
  }
}

/** The empty cells before a row's last text count too, because they take memory. */
const CELL_COUNT_MAX = 12_000_000;
/** Allows for two sheets that have a stray cell in Excel's last row. */
const EMPTY_ROW_COUNT_MAX = 2_200_000;

/** Counts the rows and cells of one file. Each method throws a Refusal at the limit. */
export class Quota {
  private rowCount = 0;
  private emptyRowCount = 0;
  private cellCount = 0;

  addRow(): void {
    if (++this.rowCount > ROW_COUNT_MAX) throw new Refusal("long");
  }

  addEmptyRows(count: number): void {
    this.emptyRowCount += count;
    if (this.emptyRowCount > EMPTY_ROW_COUNT_MAX) throw new Refusal("long");
  }

  addCells(count: number): void {
    this.cellCount += count;
    if (this.cellCount > CELL_COUNT_MAX) throw new Refusal("long");
  }
}
