// SPDX-License-Identifier: Apache-2.0
/** Reads a spreadsheet file in the browser, so that nobody else gets it. A file is read as a spreadsheet program shows it, or it is
 * refused. Its contents decide the format, because exports often have a false extension. */
import { decodeText, type Encoding, ENCODINGS, findTellingByte, sampleOf } from "./encoding";
import { FILE_SIZE_MAX, plainSheet, type Sheet } from "./grid";
import { Refusal, type Unreadable } from "./refusal";
import { isOtherFormat, readText } from "./text";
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

const beginsWith = (bytes: Uint8Array, signature: number[]): boolean => signature.every((byte, i) => bytes[i] === byte);

/** Whether BYTES are read as text, and so have an encoding. */
export const isText = (bytes: Uint8Array): boolean => ![ZIP, ...OLD_FORMATS].some((one) => beginsWith(bytes, one));

/** Returns the sheets that contain any text, including the hidden ones, or the reason to refuse the file. The reason is
 * `encoding` for a text file that `decodeText` rejects. */
export function readFile(bytes: Uint8Array, encoding?: Encoding): Sheet[] | Unreadable | "encoding" {
  if (bytes.length > FILE_SIZE_MAX) return "large";
  if (OLD_FORMATS.some((signature) => beginsWith(bytes, signature))) return "old";
  const text = isText(bytes) ? decodeText(bytes, encoding) : "";
  if (text === undefined) return "encoding";
  try {
    const sheets = (isText(bytes) ? [plainSheet("", readText(text))] : readWorkbook(bytes)).filter(hasText);
    return sheets.length > 0 ? sheets : "empty";
  } catch (error) {
    return error instanceof Refusal ? error.reason : "other";
  }
}

/** Returns the numbers of the rows in which a character could not be decoded, counted from 1. */
export const findDamagedRows = ({ rows }: Sheet): number[] =>
  rows.flatMap((row, i) => (row.some((cell) => cell.includes("\ufffd")) ? i + 1 : []));

export interface Sample {
  encoding: Encoding;
  line: string;
}

/** Returns one line of a text file in each encoding in which the file can be read. */
export function samplesOf(bytes: Uint8Array): Sample[] {
  const offset = findTellingByte(bytes);
  return ENCODINGS.flatMap((encoding) => {
    const text = decodeText(bytes, encoding);
    if (!text || isOtherFormat(text)) return [];
    return { encoding, line: sampleOf(text, Math.floor((offset * text.length) / bytes.length)) };
  });
}
