// SPDX-License-Identifier: Apache-2.0
/** Reads an Excel workbook (ECMA-376, part 1, 18.2). A formula has the result that was saved with it. */
import type { Sheet } from "../grid";
import { Quota, Refusal } from "../refusal";
import { Palette } from "./colours";
import { readNotes } from "./notes";
import { decode, isTrue, readXml, relationshipsOf, unescape } from "./parts";
import { readSharedStrings } from "./strings";
import { Styles } from "./styles";
import { type Workbook, WorksheetReader } from "./worksheet";
import { Zip } from "./zip";

const SHEET_COUNT_MAX = 2000;

interface Contents {
  sheets: { name: string; id: string; isHidden: boolean }[];
  countsFrom1904: boolean;
  /** The program that wrote the workbook asks Excel to compute all formulas when it opens the file. */
  asksToCompute: boolean;
}

function readContents(zip: Zip, path: string): Contents {
  const contents: Contents = { sheets: [], countsFrom1904: false, asksToCompute: false };
  readXml(zip, path, {
    open(tag, attributes) {
      if (tag === "workbookPr") contents.countsFrom1904 ||= isTrue(attributes().date1904);
      if (tag === "calcPr") contents.asksToCompute = isTrue(attributes().fullCalcOnLoad);
      if (tag !== "sheet") return;
      const { name = "", state = "visible" } = attributes();
      const id = Object.entries(attributes()).find(([key]) => key.endsWith(":id"))?.[1];
      // A module of macros from Excel 5 is listed as a sheet with an empty id.
      if (id !== "") contents.sheets.push({ name: unescape(decode(name)), id: id ?? "", isHidden: state !== "visible" });
    },
  });
  return contents;
}

/** Returns all sheets, including the hidden ones. Throws if BYTES are not a complete workbook or exceed the limits. */
export function readWorkbook(bytes: Uint8Array): Sheet[] {
  const zip = new Zip(bytes);
  const path = relationshipsOf(zip, "").find(({ type }) => type === "officeDocument")?.path ?? "xl/workbook.xml";
  const { sheets, countsFrom1904, asksToCompute } = readContents(zip, path);
  if (sheets.length === 0) throw new Refusal("other");
  if (sheets.length > SHEET_COUNT_MAX) throw new Refusal("long");

  const related = relationshipsOf(zip, path);
  const partOf = (type: string) => [related.find((part) => part.type === type)?.path, `xl/${type}.xml`].find((name) => name && zip.has(name));
  const styles = new Styles(zip, partOf("styles"), new Palette(zip, partOf("theme")));
  const strings = readSharedStrings(zip, partOf("sharedStrings"), styles);
  const workbook: Workbook = { styles, strings, countsFrom1904, quota: new Quota(), results: "none" };

  const read = sheets.map(({ name, id, isHidden }) => {
    const part = related.find((one) => one.id === id);
    if (!part) throw new Refusal("other");
    const reader = new WorksheetReader(name, workbook);
    readXml(zip, part.path, reader);
    const sheet = reader.finish();
    return { ...sheet, isHidden, notes: [...sheet.notes, ...readNotes(zip, part.path, styles)] };
  });
  // Some libraries cannot compute formulas, and save 0 as the result of each.
  if (asksToCompute && workbook.results === "zeros") throw new Refusal("formulas");
  return read;
}
