// SPDX-License-Identifier: Apache-2.0
/** Reads the cells of an Excel workbook (ECMA-376, part 1, 18) as text; days as "2021-03-05". Formulas have their last value,
 * and hidden sheets are passed over. */
import { unzipSync } from "fflate";
import { decode, Parser } from "saxen";

import { dayOfSerial } from "./days";
import { plainSheet, type Sheet } from "./grid";

type Files = Record<string, Uint8Array>;
type Attributes = () => Record<string, string>;
type Opened = (name: string, attributes: Attributes) => void;

/** Tags without their prefix, and the text before each end. Throws: when it is no XML. */
function readXml(files: Files, path: string, open: Opened, close: (name: string, text: string) => void = () => {}) {
  const bytes = files[path];
  const local = (name: string) => name.slice(name.indexOf(":") + 1);
  let text = "";
  if (!bytes) return;
  new Parser()
    .on("openTag", (name, attributes) => {
      text = "";
      open(local(name), attributes);
    })
    .on("text", (more) => (text += decode(more)))
    .on("cdata", (more) => (text += more))
    .on("closeTag", (name) => {
      close(local(name), text);
      text = "";
    })
    .on("error", (error) => {
      throw error;
    })
    .parse(new TextDecoder().decode(bytes));
}

/** The attribute with that name and any prefix. */
const attributeOf = (attributes: Attributes, name: string) =>
  Object.entries(attributes()).find(([key]) => key === name || key.endsWith(`:${name}`))?.[1] ?? "";

/** Letters that XML can not have are written as _x000D_. */
const unescape = (text: string) =>
  text.includes("_x") ? text.replace(/_x([0-9A-Fa-f]{4})_/g, (_, code) => String.fromCharCode(parseInt(code, 16))) : text;

function readShared(files: Files): string[] {
  const shared: string[] = [];
  let whole = "";
  let isPhonetic = false;
  readXml(
    files,
    "xl/sharedStrings.xml",
    (name) => {
      if (name === "si") whole = "";
      if (name === "rPh") isPhonetic = true;
    },
    (name, text) => {
      if (name === "t" && !isPhonetic) whole += text;
      if (name === "rPh") isPhonetic = false;
      if (name === "si") shared.push(unescape(whole));
    },
  );
  return shared;
}

/** Formats of Excel itself that show a day, and those of the workbook: they have a year, a month or a day outside quotes. */
const isDayFormat = (number: number, code = "") =>
  (number >= 14 && number <= 17) || number === 22 || (number >= 27 && number <= 36) || (number >= 50 && number <= 58) ||
  /[ymd]/i.test(code.replace(/"[^"]*"|\\.|\[[^\]]*\]|_./g, ""));

/** Returns: for each style, whether its numbers are days. */
function readStyles(files: Files): boolean[] {
  const codes: Record<string, string> = {};
  const areDays: boolean[] = [];
  let isCell = false;
  readXml(files, "xl/styles.xml", (name, attributes) => {
    if (name === "numFmt") codes[attributes().numFmtId] = decode(attributes().formatCode);
    if (name === "cellXfs") isCell = true;
    else if (name === "cellStyles" || name === "dxfs") isCell = false;
    if (name !== "xf" || !isCell) return;
    const { numFmtId = "0" } = attributes();
    areDays.push(isDayFormat(Number(numFmtId), codes[numFmtId]));
  });
  return areDays;
}

/** "C5": 2 */
function columnOf(reference: string): number {
  let column = 0;
  for (const letter of reference.replace(/\d+/, "")) column = column * 26 + letter.charCodeAt(0) - 64;
  return column - 1;
}

interface Common {
  shared: string[];
  areDays: boolean[];
  /** Days between the beginning of this workbook's calendar and the usual one. */
  shift: number;
}

/** A cell that is merged over several rows, as "F3:F4", says the same in each of them. */
function fillDown(rows: string[][], range: string) {
  const [first, last = first] = range.split(":");
  const [top, bottom] = [first, last].map((reference) => Number(reference.replace(/\D/g, "")));
  const column = columnOf(first);
  const value = rows[top - 1]?.[column];
  if (value) for (const row of rows.slice(top, bottom)) setCell(row, column, value);
}

function setCell(row: string[], column: number, value: string) {
  while (row.length < column) row.push("");
  row[column] = value.trim();
}

function readRows(files: Files, path: string, { shared, areDays, shift }: Common): string[][] {
  const rows: string[][] = [];
  let row: string[] = [];
  let column = -1;
  let kind = "";
  let isDay = false;
  let inline = "";
  const valueOf = (text: string): string => {
    if (kind === "s") return shared[Number(text)] ?? "";
    if (kind === "d") return text.slice(0, 10);
    if (kind !== "" && kind !== "n") return unescape(text);
    return isDay ? dayOfSerial(Number(text) + shift) : String(Number(text));
  };
  const open: Opened = (name, attributes) => {
    if (name === "row") {
      const at = Number(attributes().r) || rows.length + 1;
      while (rows.length < at) rows.push([]);
      row = rows[at - 1];
      column = -1;
    } else if (name === "c") {
      const { r, t = "", s = "0" } = attributes();
      column = r ? columnOf(r) : column + 1;
      kind = t;
      isDay = areDays[Number(s)] ?? false;
      inline = "";
    } else if (name === "mergeCell") {
      fillDown(rows, attributes().ref ?? "");
    }
  };
  readXml(files, path, open, (name, text) => {
    if (name === "v") setCell(row, column, valueOf(text));
    else if (name === "t") setCell(row, column, (inline += unescape(text)));
  });
  return rows;
}

/** Where a sheet's cells are: "xl/worksheets/sheet1.xml", by the id that the workbook gives it. */
function readPaths(files: Files): Record<string, string> {
  const paths: Record<string, string> = {};
  readXml(files, "xl/_rels/workbook.xml.rels", (name, attributes) => {
    const { Id, Target = "" } = name === "Relationship" ? attributes() : {};
    if (Id) paths[Id] = Target.startsWith("/") ? Target.slice(1) : `xl/${Target}`;
  });
  return paths;
}

/** Throws: when BYTES are no workbook. */
export function readWorkbook(bytes: Uint8Array): Sheet[] {
  const files = unzipSync(bytes, { filter: ({ name }) => /^xl\/(workbook|sharedStrings|styles|_rels|worksheets\/[^/]+$)/.test(name) });
  const found: { name: string; path: string }[] = [];
  const paths = readPaths(files);
  let shift = 0;
  readXml(files, "xl/workbook.xml", (name, attributes) => {
    if (name === "workbookPr" && /^(1|true)$/.test(attributes().date1904)) shift = 1462;
    if (name !== "sheet" || (attributes().state ?? "visible") !== "visible") return;
    found.push({ name: decode(attributes().name), path: paths[attributeOf(attributes, "id")] });
  });
  if (found.length === 0) throw new Error("no sheets");
  const common = { shared: readShared(files), areDays: readStyles(files), shift };
  return found.map(({ name, path }) => plainSheet(name, readRows(files, path, common)));
}
