// SPDX-License-Identifier: Apache-2.0
/** Reads text with separators, as Excel saves it under its several names: "CSV UTF-8", "CSV", "CSV (MS-DOS)", "Unicode text". */
import Papa from "papaparse";

const MARKS: [string, number[]][] = [
  ["utf-8", [0xef, 0xbb, 0xbf]],
  ["utf-16le", [0xff, 0xfe]],
  ["utf-16be", [0xfe, 0xff]],
];
const SEPARATORS = [";", "\t", ",", "|"];
/** Rows by which separators are compared. */
const LOOKED_AT = 100;

/** Which of the two old sets of letters it is. In that of MS-DOS most Russian letters stand where the other has signs. */
function oldEncoding(bytes: Uint8Array): string {
  let signs = 0;
  let letters = 0;
  for (const byte of bytes) {
    if (byte >= 0x80 && byte < 0xb0) signs++;
    if (byte >= 0xc0) letters++;
  }
  return signs > letters ? "ibm866" : "windows-1251";
}

function encodingOf(bytes: Uint8Array): string {
  const marked = MARKS.find(([, mark]) => mark.every((byte, i) => bytes[i] === byte));
  if (marked) return marked[0];
  if (bytes.length > 3 && bytes[1] === 0 && bytes[3] === 0) return "utf-16le";
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return "utf-8";
  } catch {
    return oldEncoding(bytes);
  }
}

/** Some programs write whole numbers with a point: "209999500011.0". Our own lists guard text with an apostrophe: "'007". */
const cellOf = (text: string) => text.trim().replace(/^(\d+)[.,]0$/, "$1").replace(/^'(?=[=+\-@\d])/, "");

const parse = (text: string, delimiter: string, preview = 0): string[][] =>
  Papa.parse<string[]>(text, { delimiter, preview }).data.map((row) => row.map(cellOf));

/** Returns: the rows, row 5 of Excel as [4]. */
export function readText(bytes: Uint8Array): string[][] {
  const text = new TextDecoder(encodingOf(bytes)).decode(bytes);
  const cells = (separator: string) => parse(text, separator, LOOKED_AT).reduce((sum, row) => sum + row.length, 0);
  const most = SEPARATORS.reduce((best, separator) => (cells(separator) > cells(best) ? separator : best));
  return parse(text, most);
}
