// SPDX-License-Identifier: Apache-2.0
/** Writes generated sheets as the bytes of an xlsx or a CSV file. */
import { strToU8, zipSync } from "../../../../client/portal/node_modules/fflate";

import type { Meaning } from "../../../../client/portal/src/register/model";

export interface Cell {
  text: string;
  /** A workbook stores this number instead of the text, in one of Excel's built-in formats. */
  number?: { value: number; format: number };
  fill?: string;
  colour?: string;
  isBold?: boolean;
  isStruck?: boolean;
  comment?: string;
  /** The cell is merged with so many further columns and rows. */
  across?: number;
  down?: number;
  /** What the text says about the child, as a clerk would explain it. */
  meaning?: Meaning;
  /** The wished kindergartens that the text names. */
  wishes?: string[];
}

export interface Page {
  name: string;
  isHidden: boolean;
  rows: (Cell | undefined)[][];
  hiddenRows: Set<number>;
  hiddenColumns: Set<number>;
  box?: { row: number; text: string };
}

const MAIN = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"';
const OFFICE = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

const escape = (text: string): string => text.replace(/&/g, "&amp;").replace(/</g, "&lt;").replace(/"/g, "&quot;");
const lettersOf = (column: number): string => (column < 26 ? "" : lettersOf(Math.floor(column / 26) - 1)) + String.fromCharCode(65 + (column % 26));
const referenceOf = (row: number, column: number): string => `${lettersOf(column)}${row + 1}`;

const relationships = (targets: [type: string, target: string][]): string =>
  '<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">' +
  `${targets.map(([type, target], i) => `<Relationship Id="r${i}" Type="${OFFICE}/${type}" Target="${target}"/>`).join("")}</Relationships>`;

/** Numbers the distinct elements of one of the workbook's lists. */
class List {
  private readonly indexes: Map<string, number>;

  constructor(...first: string[]) {
    this.indexes = new Map(first.map((xml, i) => [xml, i]));
  }

  indexOf(xml: string): number {
    return this.indexes.get(xml) ?? this.indexes.set(xml, this.indexes.size).size - 1;
  }

  toString(): string {
    return [...this.indexes.keys()].join("");
  }
}

class Writer {
  readonly strings = new List();
  readonly fonts = new List("<font></font>");
  readonly fills = new List(...["none", "gray125"].map((pattern) => `<fill><patternFill patternType="${pattern}"/></fill>`));
  readonly styles = new List('<xf numFmtId="0" fontId="0" fillId="0"/>');

  cell({ text, number, fill, colour, isBold, isStruck }: Cell, reference: string): string {
    const font = this.fonts.indexOf(`<font>${isBold ? "<b/>" : ""}${isStruck ? "<strike/>" : ""}${colour ? `<color rgb="ff${colour.slice(1)}"/>` : ""}</font>`);
    const pattern = fill ? this.fills.indexOf(`<fill><patternFill patternType="solid"><fgColor rgb="ff${fill.slice(1)}"/></patternFill></fill>`) : 0;
    const start = `<c r="${reference}" s="${this.styles.indexOf(`<xf numFmtId="${number?.format ?? 0}" fontId="${font}" fillId="${pattern}"/>`)}"`;
    if (number) return `${start}><v>${number.value}</v></c>`;
    return text ? `${start} t="s"><v>${this.strings.indexOf(`<si><t>${escape(text)}</t></si>`)}</v></c>` : `${start}/>`;
  }

  /** Returns the parts of the sheet with the number N. */
  sheet({ rows, hiddenRows, hiddenColumns, box }: Page, n: number): Record<string, string> {
    let merges = "";
    let comments = "";
    const lines = rows.map((cells, row) => {
      const written = cells.map((cell, column) => {
        if (!cell) return "";
        const { across = 0, down = 0, comment } = cell;
        const reference = referenceOf(row, column);
        if (across + down > 0) merges += `<mergeCell ref="${reference}:${referenceOf(row + down, column + across)}"/>`;
        if (comment) comments += `<comment ref="${reference}" authorId="0"><text><t>${escape(comment)}</t></text></comment>`;
        return this.cell(cell, reference);
      });
      return `<row r="${row + 1}"${hiddenRows.has(row) ? ' hidden="1"' : ""}>${written.join("")}</row>`;
    });
    const columns = [...hiddenColumns].map((column) => `<col min="${column + 1}" max="${column + 1}" hidden="1"/>`).join("");
    const shape = box && `<oneCellAnchor><from><col>1</col><row>${box.row}</row></from><sp><txBody><p><r><t>${escape(box.text)}</t></r></p></txBody></sp></oneCellAnchor>`;
    return {
      [`xl/worksheets/sheet${n}.xml`]:
        `<worksheet ${MAIN}>${columns && `<cols>${columns}</cols>`}<sheetData>${lines.join("")}</sheetData>` +
        `${merges && `<mergeCells>${merges}</mergeCells>`}</worksheet>`,
      [`xl/worksheets/_rels/sheet${n}.xml.rels`]: relationships([["comments", `../comments${n}.xml`], ["drawing", `../drawing${n}.xml`]]),
      [`xl/comments${n}.xml`]: `<comments ${MAIN}><authors><author/></authors><commentList>${comments}</commentList></comments>`,
      [`xl/drawing${n}.xml`]: `<wsDr>${shape ?? ""}</wsDr>`,
    };
  }
}

export function toXlsx(pages: Page[]): Uint8Array {
  const writer = new Writer();
  const sheets = pages.map(({ name, isHidden }, i) => `<sheet name="${escape(name)}" sheetId="${i + 1}" state="${isHidden ? "hidden" : "visible"}" r:id="r${i}"/>`);
  const targets = pages.map((_, i): [string, string] => ["worksheet", `worksheets/sheet${i}.xml`]);
  const parts: Record<string, string> = Object.assign({}, ...pages.map((page, i) => writer.sheet(page, i)), {
    "[Content_Types].xml":
      '<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">' +
      '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>' +
      '<Override PartName="/xl/workbook.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/></Types>',
    "_rels/.rels": relationships([["officeDocument", "xl/workbook.xml"]]),
    "xl/workbook.xml": `<workbook ${MAIN} xmlns:r="${OFFICE}"><sheets>${sheets.join("")}</sheets></workbook>`,
    "xl/_rels/workbook.xml.rels": relationships([...targets, ["styles", "styles.xml"], ["sharedStrings", "sharedStrings.xml"]]),
    "xl/styles.xml": `<styleSheet ${MAIN}><fonts>${writer.fonts}</fonts><fills>${writer.fills}</fills><cellXfs>${writer.styles}</cellXfs></styleSheet>`,
    "xl/sharedStrings.xml": `<sst ${MAIN}>${writer.strings}</sst>`,
  });
  return zipSync(Object.fromEntries(Object.entries(parts).map(([path, xml]) => [path, strToU8(xml)])), { level: 0 });
}

/** Like Excel, it gives every row the same number of cells, and quotes only the cells that need it. */
export function toCsv({ rows }: Page, separator: string): Uint8Array {
  const width = Math.max(...Array.from(rows, (cells = []) => cells.length));
  const quote = (text = "") => (text.includes(separator) || /["\n]/.test(text) ? `"${text.replace(/"/g, '""')}"` : text);
  const lines = Array.from(rows, (cells = []) => Array.from({ length: width }, (_, i) => quote(cells[i]?.text)).join(separator));
  return strToU8(`\ufeff${lines.join("\r\n")}\r\n`);
}
