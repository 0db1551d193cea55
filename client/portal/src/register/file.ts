// SPDX-License-Identifier: Apache-2.0
/** Reads a spreadsheet file in the browser, so that nobody else gets it. A file is read as a spreadsheet program shows it, or it is
 * refused. Its contents decide the format, because exports often have a false extension. */
import { FILE_SIZE_MAX, plainSheet, type Sheet } from "./grid";
import { Refusal, type Unreadable } from "./refusal";
import { readText } from "./text";
import { readWorkbook } from "./xlsx/workbook";

export type { Sheet, Unreadable };

const ZIP = [0x50, 0x4b];
/** The container of Excel 5 to 2003 and of encrypted workbooks, then the first records of Excel 2, 3 and 4. */
const OLD_FORMATS = [
  [0xd0, 0xcf, 0x11, 0xe0],
  [0x09, 0x00, 0x04, 0x00],
  [0x09, 0x02, 0x06, 0x00],
  [0x09, 0x04, 0x06, 0x00],
];

const hasText = ({ rows, notes }: Sheet): boolean => notes.length > 0 || rows.some((row) => row.some(Boolean));

/** Returns the sheets that contain any text, including the hidden ones, or the reason to refuse the file. */
export function readFile(bytes: Uint8Array): Sheet[] | Unreadable {
  const beginsWith = (signature: number[]) => signature.every((byte, i) => bytes[i] === byte);
  if (bytes.length > FILE_SIZE_MAX) return "large";
  if (OLD_FORMATS.some(beginsWith)) return "old";
  try {
    const sheets = (beginsWith(ZIP) ? readWorkbook(bytes) : [plainSheet("", readText(bytes))]).filter(hasText);
    return sheets.length > 0 ? sheets : "empty";
  } catch (error) {
    return error instanceof Refusal ? error.reason : "other";
  }
}
