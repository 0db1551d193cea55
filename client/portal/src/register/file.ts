// SPDX-License-Identifier: Apache-2.0
/** Reads a register in the browser; nobody else gets the file. Loaded once a file is chosen, with its libraries. */
import { plainSheet, type Sheet } from "./grid";
import { readText } from "./text";
import { readWorkbook } from "./xlsx";

export type { Sheet };

/** `old`: Excel before 2007, or with a password. */
export type Unreadable = "old" | "other" | "empty";

const begins = (bytes: Uint8Array, ...first: number[]) => first.every((byte, i) => bytes[i] === byte);

/** Returns: the sheets that have something, or why there are none. */
export function readFile(bytes: Uint8Array): Sheet[] | Unreadable {
  if (begins(bytes, 0xd0, 0xcf, 0x11, 0xe0)) return "old";
  try {
    const sheets = begins(bytes, 0x50, 0x4b) ? readWorkbook(bytes) : [plainSheet("", readText(bytes))];
    const filled = sheets.filter(({ rows }) => rows.some((row) => row.some(Boolean)));
    return filled.length > 0 ? filled : "empty";
  } catch {
    return "other";
  }
}
