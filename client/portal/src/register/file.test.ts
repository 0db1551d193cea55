// SPDX-License-Identifier: Apache-2.0
/** Files are read as a spreadsheet program shows them, or refused. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { strToU8, zipSync } from "fflate";

import { readFile } from "./file";
import { FILE_SIZE_MAX, lookAt, ROW_COUNT_MAX, type Sheet } from "./grid";
import { sheetOf } from "./sheet";

type Parts = Record<string, string | Uint8Array>;

const relationships = (...targets: [type: string, target: string][]): string =>
  `<Relationships>${targets.map(([type, target], i) => `<Relationship Id="r${i}" Type="http://x/${type}" Target="${target}"/>`).join("")}</Relationships>`;

const pack = (parts: Parts, level: 0 | 1 = 1): Uint8Array =>
  zipSync(Object.fromEntries(Object.entries(parts).map(([path, part]) => [path, typeof part === "string" ? strToU8(part) : part])), { level });

/** The parts of a workbook with one sheet. AFTER follows the sheet's rows. */
const partsOf = (rows: string, more: Parts = {}, after = ""): Parts => ({
  "xl/workbook.xml": '<workbook><sheets><sheet name="A &amp; B" r:id="r0"/></sheets></workbook>',
  "xl/_rels/workbook.xml.rels": relationships(["worksheet", "worksheets/sheet1.xml"], ["theme", "theme/theme1.xml"]),
  "xl/worksheets/sheet1.xml": `<worksheet><sheetData>${rows}</sheetData>${after}</worksheet>`,
  ...more,
});
const workbookOf = (rows: string, more?: Parts, after?: string): Uint8Array => pack(partsOf(rows, more, after));

function sheetIn(file: Uint8Array | string): Sheet {
  const sheets = readFile(typeof file === "string" ? strToU8(file) : file);
  assert.ok(typeof sheets !== "string", `refused: ${sheets}`);
  return sheets[0];
}

const inline = (text: string, attributes = ""): string => `<c t="inlineStr" ${attributes}><is><t>${text}</t></is></c>`;
const linesOf = (text: string | Uint8Array): string[] => sheetIn(text).rows.map((row) => row.join("|"));

test("a stray quotation mark never takes later rows with it", () => {
  for (const separator of ["\t", ";", ","]) {
    for (const [first, last] of [['"Балапан" ясли-сад', "Ақбота"], ['"Балапан', "Ақбота"], ['"Балапан', 'Ақбота"'], ['"Балапан', 'сад "Ақбота"']]) {
      for (const between of [[], [["2", "Б", "x", "y"]]]) {
        const rows = [["№", "сад", "a", "b"], ["1", first, "x", "y"], ...between, ["3", last, "x", "y"]];
        assert.deepEqual(sheetIn(rows.map((row) => row.join(separator)).join("\r\n")).rows, rows);
      }
    }
  }
});

test("a line break in a cell of every row does not divide the rows", () => {
  assert.deepEqual(linesOf('1;a;b;"x\ny";c;d;e\n2;a;b;"x\nz";c;d;e\n'), ["1|a|b|x\ny|c|d|e", "2|a|b|x\nz|c|d|e"]);
});

test("a quoted cell keeps its separators, quotation marks and line breaks", () => {
  assert.deepEqual(linesOf('a;b;c\n1; "x; ""y""\r\nz" ;2\n"";="007";\n'), ["a|b|c", '1|x; "y"\nz|2', "|007|"]);
});

test("every kind of line end ends a row, also when they are mixed", () => {
  assert.deepEqual(linesOf("a\0;1\r\nb;2\nc;3\rd;4\r\r\n\ne;5\x1a"), ["a|1", "b|2", "c|3", "d|4", "", "e|5"]);
});

test("the separator is the one that Excel is told, or the one that the table has", () => {
  assert.deepEqual(linesOf("sep=,\r\na;b;c,d"), ["a;b;c|d"]);
  assert.deepEqual(linesOf("a;b;c\n1;Астана, Абая, 1, кв. 2;3\n2;Астана, Абая, 2, кв. 5;4")[1], "1|Астана, Абая, 1, кв. 2|3");
  assert.deepEqual(linesOf('a,b\n"1;2;3",4')[1], "1;2;3|4");
});

test("other formats are refused, whatever their extension", () => {
  const texts = ["<html><table><tr><td>1;2", '\ufeff \n<?xml version="1.0"?><Workbook/>', "MIME-Version: 1.0\r\n", "%PDF-1.4", "ID;PWXL;N;E\r\nC;Y1", "a\0\x01\x02bcdefghijk"];
  for (const text of texts) assert.equal(readFile(strToU8(text)), "other", text);
  for (const version of [2, 4]) assert.equal(readFile(Uint8Array.of(9, version, 6, 0, 0, 0, 16, 0)), "old");
  assert.equal(readFile(pack({ mimetype: "application/vnd.oasis.opendocument.spreadsheet", "content.xml": "<a/>" })), "other");
  assert.deepEqual(linesOf("ID;Parent\n1;2"), ["ID|Parent", "1|2"]);
});

test("parts are found through their relationships, in any case and encoding", () => {
  const sheet = sheetIn(pack({
    "_rels/.rels": relationships(["officeDocument", "/Book/Main.xml"]),
    "book/main.xml": '<x:workbook><x:sheets><x:sheet name="Кезек" rel:id="r0"/></x:sheets></x:workbook>',
    "book/_rels/main.xml.rels": relationships(["worksheet", "../Sheets/./One.xml"], ["sharedStrings", "texts.xml"]),
    "sheets\\one.xml": '<worksheet><sheetData><row><c t="s"><v>0</v></c></row></sheetData></worksheet>',
    "Book/Texts.xml": Buffer.from("\ufeff<sst><si><t>Әлия</t><rPh><t>x</t></rPh></si></sst>", "utf16le"),
  }));
  assert.deepEqual([sheet.name, sheet.rows], ["Кезек", [["Әлия"]]]);
  assert.deepEqual(linesOf(workbookOf('<row><c t="s"><v>0</v></c></row>', { "xl/SharedStrings.xml": "<sst><si><t>a</t></si></sst>" })), ["a"]);
});

test("a workbook with a missing or damaged part is refused", () => {
  assert.equal(readFile(workbookOf('<row><c><v>1</v></c><c t="s"><v>0</v></c></row>')), "other");
  const two = '<workbook><sheets><sheet name="a" r:id="r0"/><sheet name="b" r:id="r1"/></sheets></workbook>';
  assert.equal(readFile(workbookOf(`<row>${inline("a")}</row>`, { "xl/workbook.xml": two })), "other");
  const file = Buffer.from(pack(partsOf("<row><c><v>229999500015</v></c></row>"), 0));
  for (let size = 4; size < file.length; size += 7) assert.equal(readFile(file.subarray(0, size)), "other");
  file[file.indexOf("229999")]++;
  assert.equal(readFile(file), "other");
});

test("cells have the value and the place that Excel shows", () => {
  const cells = [
    '<c t="s"><v/></c><c><v></v></c>',
    inline("&#x1F600;&#128512;&amp;lt;_x000D_\r\n\u200bb", 'r="d2"'),
    '<c r="$F$2" t="b"><v>1</v></c><c><f>A1</f><v>2.9999999999999996</v></c><c t="str"><f>""</f><v/></c><c t="e"><v>#N/A</v></c>',
    "<c><v>2.29999500015E+11</v></c>",
  ];
  const file = workbookOf(`<row r="2">${cells.join("")}</row>`, { "xl/sharedStrings.xml": "<sst><si><t>first</t></si></sst>" });
  assert.deepEqual(linesOf(file), ["", "|||😀😀&lt;\nb||TRUE|3||#N/A|229999500015"]);
});

test("a formula without a saved result refuses the file", () => {
  for (const value of ["", "<v/>"]) assert.equal(readFile(workbookOf(`<row>${inline("a")}<c><f>ROW()</f>${value}</c></row>`)), "formulas");
  const computing = { "xl/workbook.xml": '<workbook><sheets><sheet name="a" r:id="r0"/></sheets><calcPr fullCalcOnLoad="1"/></workbook>' };
  const zero = "<c><f>ROW()</f><v>0</v></c>";
  assert.equal(readFile(workbookOf(`<row>${zero}</row>`, computing)), "formulas");
  assert.deepEqual(linesOf(workbookOf(`<row><c><f>1</f><v>1</v></c>${zero}</row>`, computing)), ["1|0"]);
  assert.deepEqual(linesOf(workbookOf(`<row>${zero}</row>`)), ["0"]);
});

test("dates keep their time of day, and numbers their leading zeros", () => {
  const cases: [format: number | string, value: number, text: string][] = [
    [14, 44990, "2023-03-05"],
    [14, 44990.7361111111, "2023-03-05 17:40:00"],
    [22, 44990.99999999, "2023-03-06"],
    [20, 0.29236111, "07:01:00"],
    ["[$-F400]h:mm:ss\\ AM/PM", 44990.5, "12:00:00"],
    ["[$-FC19]dd\\ mmmm\\ yyyy\\ &quot;г.&quot;;@", 44990, "2023-03-05"],
    [14, 229999500015, "229999500015"],
    [14, 5, "1900-01-05"],
    ["000000000000", 19999500015, "019999500015"],
    ["0&quot; days&quot;;[Red]0", 7, "7"],
    ["General", 1.5, "1.5"],
  ];
  const codes = cases.map(([code], i) => (typeof code === "string" ? `<numFmt numFmtId="${164 + i}" formatCode="${code}"/>` : ""));
  const styles = cases.map(([code], i) => `<xf numFmtId="${typeof code === "string" ? 164 + i : code}"/>`);
  const more = { "xl/styles.xml": `<styleSheet><numFmts>${codes.join("")}</numFmts><cellXfs>${styles.join("")}</cellXfs></styleSheet>` };
  const cells = cases.map(([, value], i) => `<c s="${i}"><v>${value}</v></c>`).join("");
  assert.deepEqual(sheetIn(workbookOf(`<row>${cells}</row>`, more)).rows[0], cases.map(([, , text]) => text));
  const from1904 = { ...more, "xl/workbook.xml": '<workbook><workbookPr date1904="1"/><sheets><sheet name="a" r:id="r0"/></sheets></workbook>' };
  const row = '<row><c><v>43528</v></c><c t="d"><v>2023-03-05T17:40:00.000Z</v></c></row>';
  assert.deepEqual(linesOf(workbookOf(row, from1904)), ["2023-03-05|2023-03-05 17:40:00"]);
});

test("hidden sheets, rows and columns are read and marked", () => {
  const rows = ["", 'hidden="1"', 'ht="0"', 'ht="15" hidden="0"', 'hidden="true" outlineLevel="1"'].map((how) => `<row ${how}>${inline("a").repeat(4)}</row>`);
  const columns = '<cols><col min="2" max="2" width="0"/><col min="3" max="3" width="9"/><col min="4" max="16384" hidden="1"/></cols>';
  const more = { "xl/workbook.xml": '<workbook><sheets><sheet name="a" state="veryHidden" r:id="r0"/></sheets></workbook>' };
  const sheet = sheetIn(workbookOf(rows.join(""), more, columns));
  assert.deepEqual([sheet.isHidden, [...sheet.hiddenRows], [...sheet.hiddenColumns], sheet.rows.length], [true, [1, 2, 4], [1, 3], 5]);
});

test("a cell's look comes from its style, its row and its runs of text", () => {
  const fonts = ['<color theme="1"/>', "<strike/>", '<strike val="0"/><b/><color indexed="10"/>'].map((font) => `<font>${font}</font>`);
  const fills = ['<patternFill patternType="none"/>', ...['rgb="FFFFFF00"', 'theme="4" tint="0.5"', 'theme="0"'].map((colour) => `<patternFill patternType="solid"><fgColor ${colour}/></patternFill>`)];
  const more = {
    "xl/theme/theme1.xml": '<a:theme><a:dk1><a:sysClr lastClr="000000"/></a:dk1><a:accent1><a:srgbClr val="0000FF"/></a:accent1></a:theme>',
    "xl/styles.xml": `<styleSheet><fonts>${fonts.join("")}</fonts><fills>${fills.map((fill) => `<fill>${fill}</fill>`).join("")}</fills>
      <cellStyleXfs><xf fontId="1"/></cellStyleXfs><cellXfs><xf/><xf fontId="1"/><xf fontId="2" fillId="1"/><xf fillId="2"/><xf fillId="3"/></cellXfs>
      <dxfs><dxf><font><strike/></font></dxf></dxfs></styleSheet>`,
    "xl/sharedStrings.xml": "<sst><si><r><t>a</t></r><r><rPr><strike/></rPr><t>b</t></r></si><si><r><rPr><strike/></rPr><t> </t></r><r><t>c</t></r></si></sst>",
  };
  const styled = `<row>${[0, 1, 2, 3, 4].map((style) => inline("a", `s="${style}"`)).join("")}<c s="1"/><c s="2"/></row>`;
  const rows = `${styled}${styled}<row s="1" customFormat="1">${inline("a")}${inline("a", 's="0"')}</row><row><c t="s"><v>0</v></c><c t="s"><v>1</v></c></row>`;
  const conditional = '<conditionalFormatting sqref="A2:B3 D:D"/><extLst><x14:conditionalFormatting><xm:sqref>C1</xm:sqref></x14:conditionalFormatting></extLst>';
  const sheet = sheetIn(workbookOf(rows, more, conditional));
  const plain = { isStruck: false, isBold: false, isItalic: false, colour: "", fill: "" };
  const struck = { ...plain, isStruck: true };
  const yellow = { ...plain, fill: "#ffff00" };
  assert.deepEqual(sheet.looks.get(0), [undefined, struck, { ...yellow, isBold: true, colour: "#ff0000" }, { ...plain, fill: "#8080ff" }, undefined, undefined, yellow]);
  assert.equal(sheet.looks.get(1), sheet.looks.get(0));
  for (const row of [2, 3]) assert.deepEqual([lookAt(sheet, row, 0) === lookAt(sheet, 0, 1), lookAt(sheet, row, 1)], [true, undefined]);
  assert.deepEqual(sheet.conditional.map(Object.values), [[1, 0, 2, 1], [0, 3, 1_048_575, 3], [0, 2, 0, 2]]);
});

test("text outside the grid is kept with its place", () => {
  const more = {
    "xl/worksheets/_rels/sheet1.xml.rels": relationships(["comments", "../c.xml"], ["threadedComment", "../t.xml"], ["drawing", "../d.xml"]),
    "xl/c.xml": `<comments><authors><author>x</author></authors><commentList><comment ref="B3"><text><r><t>вы</t></r><r><t>был</t></r></text></comment>
      <comment ref="A1"><text><t>[Threaded comment] сирота</t></text></comment></commentList></comments>`,
    "xl/t.xml": '<ThreadedComments><threadedComment ref="A1"><text>сирота</text></threadedComment></ThreadedComments>',
    "xl/d.xml": `<wsDr><twoCellAnchor><from><col>2</col><row>7</row></from><to><col>5</col><row>9</row></to>
      <sp><txBody><a:p><a:r><a:t>a</a:t></a:r></a:p><a:p><a:r><a:t>b</a:t></a:r></a:p></txBody></sp></twoCellAnchor></wsDr>`,
  };
  const rows = `<row>${inline("top")}${inline("under")}</row><row>${inline("x", 'r="C2"')}</row>`;
  const after = '<mergeCells><mergeCell ref="A1:B3"/></mergeCells><headerFooter><oddHeader>&amp;C&amp;"Arial,Bold"&amp;12Льготники</oddHeader><oddFooter>&amp;CСтраница &amp;P из &amp;N</oddFooter></headerFooter>';
  const sheet = sheetIn(workbookOf(`${rows}<row/><row>${inline("y")}</row>`, more, after));
  assert.deepEqual(sheet.notes.map((note) => Object.values(note).join(" ")), ["margin 0 0 Льготники", "covered 0 1 under", "comment 0 0 сирота", "comment 2 1 выбыл", "box 7 2 a\nb"]);
  assert.deepEqual([sheet.rows, sheet.merged], [[["top", ""], ["top", "", "x"], [], ["y"]], [{ top: 0, left: 0, bottom: 2, right: 1 }]]);
});

test("a file above the size limit is refused", () => assert.equal(readFile(new Uint8Array(FILE_SIZE_MAX + 1)), "large"));

test("a small file that unpacks to too much is refused", () => {
  const sheetPath = "xl/worksheets/sheet1.xml";
  const file = Buffer.from(pack({ ...partsOf(""), [sheetPath]: new Uint8Array(5 << 20) }, 1));
  assert.equal(readFile(file), "long");
  const sizeOffset = file.lastIndexOf(sheetPath) - 46 + 24;
  file.writeUInt32LE(1000, sizeOffset);
  assert.equal(readFile(file), "other");
});

test("too many rows or cells are refused", { skip: Boolean(process.env.KZ_SHORT) }, () => {
  assert.equal(readFile(workbookOf('<row><c r="XFD"><v>1</v></c></row>'.repeat(800))), "long");
  assert.equal(sheetIn("a\n\n".repeat(ROW_COUNT_MAX)).rows.length, 2 * ROW_COUNT_MAX);
  assert.equal(readFile(strToU8("a\n".repeat(ROW_COUNT_MAX + 1))), "long");
  assert.equal(readFile(pack(partsOf("<row><c><v>1</v></c></row>".repeat(ROW_COUNT_MAX + 1)), 0)), "long");
});

test("text stays text in a saved list, and comes back from CSV and from xlsx", () => {
  const guarded = ["007", "1E5", "1-2", "1/2", "1,5", "12:30", "5%", "(5)", "1 000", "8 Марта", "May 1", "TRUE", "229999500015", "=A1", "-1", "@a"];
  const plain = ["7", "№ 7", "Марат 2", "Май", "12а", "2026-11-24", "05.03.2023", "8 (7000) 0-00-01", "8 700 000 00 01", "1234-5678-9012-3456", "'Ақбота'"];
  const written = [...guarded.map((text) => `'${text}`), ...plain];
  const list = sheetOf([[...guarded, ...plain]]);
  assert.equal(list, `\ufeff${written.map((text) => `"${text}"`).join(";")}\r\n`);
  for (const file of [list, workbookOf(`<row>${written.map((text) => inline(text)).join("")}</row>`)]) assert.deepEqual(sheetIn(file).rows, [[...guarded, ...plain]]);
  assert.equal(sheetOf([[1.5, -2]]), "\ufeff1,5;-2\r\n");
});
