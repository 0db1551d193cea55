// SPDX-License-Identifier: Apache-2.0
/** Decodes a text file in any of the encodings that Excel writes: "CSV UTF-8", "CSV", "CSV (MS-DOS)" and "Unicode text". */

const MARKS: [string, number[]][] = [
  ["utf-8", [0xef, 0xbb, 0xbf]],
  ["utf-16le", [0xff, 0xfe]],
  ["utf-16be", [0xfe, 0xff]],
];
const SAMPLE_SIZE = 4096;

/** Recognises UTF-16 without a byte order mark: the high byte of a Latin character is 0, and that of a Cyrillic one is 4. */
function wideEncoding(bytes: Uint8Array): string | undefined {
  const sample = bytes.subarray(0, SAMPLE_SIZE);
  const areHigh = (parity: number) => sample.filter((byte, i) => i % 2 === parity && (byte === 0 || byte === 4)).length > sample.length / 4;
  return areHigh(1) ? "utf-16le" : areHigh(0) ? "utf-16be" : undefined;
}

/** Chooses between the two old Cyrillic encodings. In that of MS-DOS, most Russian letters are where the other has signs. */
function oldEncoding(bytes: Uint8Array): string {
  let signs = 0;
  let letters = 0;
  for (const byte of bytes) {
    if (byte >= 0x80 && byte < 0xb0 && byte !== 0xa0) signs++;
    if (byte >= 0xc0) letters++;
  }
  return signs * 2 > letters ? "ibm866" : "windows-1251";
}

/** Whether TEXT, decoded as UTF-8, has more valid than invalid characters outside ASCII. One damaged letter must not turn all
 * the others into those of another encoding. */
function isMostlyValid(text: string): boolean {
  if (!text.includes("\ufffd")) return true;
  let balance = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 0x80) balance += code === 0xfffd ? -4 : 1;
  }
  return balance > 0;
}

export function decodeText(bytes: Uint8Array): string {
  const known = MARKS.find(([, mark]) => mark.every((byte, i) => bytes[i] === byte))?.[0] ?? wideEncoding(bytes);
  const text = new TextDecoder(known).decode(bytes);
  return known || isMostlyValid(text) ? text : new TextDecoder(oldEncoding(bytes)).decode(bytes);
}
