// SPDX-License-Identifier: Apache-2.0
/** Parses the XML parts of a workbook, and follows the relationships between them (ECMA-376, part 2). */
import { Parser } from "saxen";

import type { Range } from "../grid";
import { Refusal } from "../refusal";
import type { Zip } from "./zip";

/** Parses the attributes of a tag on demand. Their values still contain entities; see `decode`. */
export type Attributes = () => Record<string, string | undefined>;

/** Receives tag names without their prefix. TEXT is what stands directly before the closing tag. */
export interface Visitor {
  open?(name: string, attributes: Attributes): void;
  close?(name: string, text: string): void;
}

const ENTITIES: Record<string, string> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** Resolves entities. saxen's own function truncates characters above U+FFFF. */
export function decode(text: string): string {
  if (!text.includes("&")) return text;
  return text.replace(/&(?:#(\d+|x[\da-fA-F]+)|(amp|lt|gt|quot|apos));/g, (_, code?: string, name?: string) =>
    name ? ENTITIES[name] : String.fromCodePoint(Number(`0${code}`)),
  );
}

/** Resolves the escapes of characters that XML cannot contain, such as _x000D_. */
export const unescape = (text: string): string =>
  text.includes("_x") ? text.replace(/_x([\da-fA-F]{4})_/g, (_, code: string) => String.fromCharCode(parseInt(code, 16))) : text;

export const isTrue = (value: string | undefined): boolean => value === "1" || value === "true";

function encodingOf(bytes: Uint8Array): string {
  if (bytes[0] === 0xff || bytes[1] === 0) return "utf-16le";
  if (bytes[0] === 0xfe || bytes[0] === 0) return "utf-16be";
  return /^<\?xml[^>]*encoding=["'](windows-\d+)/i.exec(new TextDecoder().decode(bytes.subarray(0, 100)))?.[1] ?? "utf-8";
}

/** Throws if the part is missing or is not well-formed XML. */
export function readXml(zip: Zip, path: string, visitor: Visitor): void {
  const bytes = zip.read(path);
  const local = (name: string) => name.slice(name.indexOf(":") + 1);
  let text = "";
  new Parser()
    .on("openTag", (name, attributes) => {
      text = "";
      visitor.open?.(local(name), attributes);
    })
    .on("text", (more) => (text += decode(more)))
    .on("cdata", (more) => (text += more))
    .on("closeTag", (name) => {
      visitor.close?.(local(name), text);
      text = "";
    })
    .on("error", (error) => {
      throw error;
    })
    .parse(new TextDecoder(encodingOf(bytes)).decode(bytes));
}

export interface Relationship {
  id: string;
  /** The last segment of the type, such as "worksheet". The transitional and the strict format differ only before it. */
  type: string;
  path: string;
}

function resolve(folder: string, target: string): string {
  const segments: string[] = [];
  for (const segment of (/^[/\\]/.test(target) ? target : folder + target).split(/[/\\]/)) {
    if (segment === "..") segments.pop();
    else if (segment !== "" && segment !== ".") segments.push(segment);
  }
  return segments.join("/");
}

/** Returns the parts that the part at PATH refers to. The path of the package itself is "". */
export function relationshipsOf(zip: Zip, path: string): Relationship[] {
  const folder = path.slice(0, path.lastIndexOf("/") + 1);
  const listPath = `${folder}_rels/${path.slice(folder.length)}.rels`;
  const relationships: Relationship[] = [];
  if (!zip.has(listPath)) return relationships;
  readXml(zip, listPath, {
    open(name, attributes) {
      const { Id = "", Type = "", Target = "", TargetMode } = attributes();
      if (name !== "Relationship" || TargetMode === "External") return;
      relationships.push({ id: Id, type: Type.slice(Type.lastIndexOf("/") + 1), path: resolve(folder, decode(Target)) });
    },
  });
  return relationships;
}

/** The size of a sheet in Excel. */
export const SHEET_ROW_COUNT = 1_048_576;
export const SHEET_COLUMN_COUNT = 16_384;

/** Parses a reference such as "C5", "c5" or "$C$5" into row 4 and column 2. A part that is absent, as in "C", is -1. */
export function placeOf(reference: string): { row: number; column: number } {
  let row = 0;
  let column = 0;
  for (let i = 0; i < reference.length; i++) {
    const code = reference.charCodeAt(i) | 0x20;
    if (code >= 0x61 && code <= 0x7a) column = column * 26 + code - 0x60;
    else if (code >= 0x30 && code <= 0x39) row = row * 10 + code - 0x30;
    else if (reference[i] !== "$") throw new Refusal("other");
  }
  if (row > SHEET_ROW_COUNT || column > SHEET_COLUMN_COUNT) throw new Refusal("other");
  return { row: row - 1, column: column - 1 };
}

/** Parses "F3:G4", "F3", the columns "F:G" or the rows "3:4". */
export function rangeOf(reference: string): Range {
  const [first, last = first] = reference.split(":").map(placeOf);
  return {
    top: Math.max(first.row, 0),
    left: Math.max(first.column, 0),
    bottom: last.row < 0 ? SHEET_ROW_COUNT - 1 : last.row,
    right: last.column < 0 ? SHEET_COLUMN_COUNT - 1 : last.column,
  };
}
