// SPDX-License-Identifier: Apache-2.0
/** Decodes a text file in a named encoding, and picks the line by which a user can tell the encodings apart. */

/** The encodings in which Excel and other programs save text in Kazakhstan. */
export const ENCODINGS = [
  "utf-8", "windows-1251", "kz-1048", "ibm866", "x-mac-cyrillic", "utf-16le", "utf-16be",
] as const;
export type Encoding = (typeof ENCODINGS)[number];

/** Browsers lack KZ-1048. It is Windows-1251 with the second of these rows of letters in place of the first. */
const REPLACED = "ЌЋќћЎўЈҐЄЇґєјЅѕї";
const KAZAKH = "ҚҺқһҰұӘӨҒҮөғәҢңү";
const ANY_REPLACED = new RegExp(`[${REPLACED}]`, "g");

/** A sample has at most this many characters on each side of its telling letter. */
const SAMPLE_REACH = 50;

/** Returns undefined if BYTES are not valid in ENCODING, which is UTF-8 by default. If UTF-8 is named, each invalid
 * sequence becomes U+FFFD instead, so that one damaged byte does not make a file unreadable. */
export function decodeText(bytes: Uint8Array, encoding?: Encoding): string | undefined {
  if (encoding === "kz-1048")
    return decodeText(bytes, "windows-1251")?.replace(ANY_REPLACED, (letter) => KAZAKH[REPLACED.indexOf(letter)]);
  try {
    return new TextDecoder(encoding, { fatal: encoding !== "utf-8" }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** Returns the offset of the first of the BYTES that has the most readings. */
export function findTellingByte(bytes: Uint8Array): number {
  const readings = Array.from({ length: 256 }, (_, byte) => {
    return new Set(ENCODINGS.map((encoding) => decodeText(Uint8Array.of(byte), encoding))).size;
  });
  return bytes.reduce((best, byte, i) => (readings[byte] > readings[bytes[best]] ? i : best), 0);
}

/** Returns a part of the line of TEXT that has the first character outside ASCII at or after START. */
export function sampleOf(text: string, start: number): string {
  const at = start + Math.max(text.slice(start).search(/\P{ASCII}/u), 0);
  const before = text.slice(Math.max(at - SAMPLE_REACH - 1, 0), at).split(/[\r\n]/).pop()!;
  const [after] = text.slice(at, at + SAMPLE_REACH + 1).split(/[\r\n]/);
  const head = before.length > SAMPLE_REACH ? `…${before.slice(1)}` : before;
  const tail = after.length > SAMPLE_REACH ? `${after.slice(0, -1)}…` : after;
  return (head + tail).replace(/\p{Cc}/gu, " ").trim();
}
