// SPDX-License-Identifier: Apache-2.0
/* Makes registers as departments have them in Excel, with title rows, empty rows and children who are there twice. Nobody in
 * them is real: no identity number has a month 99. */
import { execFileSync } from "node:child_process";

const SURNAMES = ["Мысалова", "Сыдыққызы", "Тестов", "Үлгібаев", "Байқауов"];
const NAMES = ["Жәнібек", "Ұлпан", "Іңкәр", "Нұрлан", "Қасым", "Айша"];
const PRIVILEGES = ["", "", "", "многодетная", "инвалид", "военнослужащий", "", "Многодетная семья"];
const GROUPS = ["обычная", "обычная", "обычная", "коррекционная"];
const WEIGHTS = [[1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11], [3, 4, 5, 6, 7, 8, 9, 10, 11, 1, 2]];

/** The identity number of a child born in YEAR; nothing when SERIAL has no check digit. */
export function makeIin(year, serial) {
  const digits = `${year % 100}99995${String(serial).padStart(4, "0")}`;
  const sums = WEIGHTS.map((weights) => weights.reduce((sum, weight, i) => sum + weight * Number(digits[i]), 0) % 11);
  const check = sums.find((sum) => sum < 10);
  return check === undefined ? undefined : digits + check;
}

const two = (number) => String(number).padStart(2, "0");
const dayOf = (n, year) => `${two(1 + (n % 28))}.${two(1 + (Math.floor(n / 28) % 12))}.${year}`;

/** COUNT children, and each 50th once more with a later date: a row has №, name, identity number, birth, application, privilege,
 * group, telephone. Many apply on the same day, so that № decides. */
export function makeRegister(count) {
  const rows = [];
  for (let serial = 0; rows.length < count; serial++) {
    const year = 2020 + (serial % 6);
    const iin = makeIin(year, Math.floor(serial / 6));
    if (!iin) continue;
    const n = rows.length + 1;
    const applied = dayOf(n % 90, year + 1);
    rows.push([String(n), `${SURNAMES[n % 5]} ${NAMES[n % 6]}`, iin, dayOf(n, year), applied, PRIVILEGES[n % 8], GROUPS[n % 4], "8 (7000) 0-00-01"]);
  }
  for (let n = 49; n < count; n += 50) rows.push([String(rows.length + 1), ...rows[n].slice(1, 4), "24.11.2026", ...rows[n].slice(5)]);
  return rows;
}

/** The file: titles, headings, the count of columns, and an empty row after each thousand. */
export function withTitles(rows) {
  const headings = ["№", "Ф.И.О. ребёнка", "ИИН", "Дата рождения", "Дата подачи заявления", "Льгота", "Группа", "Телефон"];
  const file = [["Отдел образования. Очередь в детские сады"], [], headings, headings.map((_, i) => String(i + 1))];
  rows.forEach((row, i) => file.push(...(i % 1000 === 999 ? [[], row] : [row])));
  return file;
}

/** Answers the page's questions about a register whose last two columns are a status and a kindergarten. */
export async function answerAboutPlaces(page) {
  await page.locator('#questions select[id^="column."]').selectOption("kindergarten");
  await page.locator("#questions + .button").click();
}

/** Returns what `known` says about the application of an import's RECORD, without its number, child and secret. */
export const importedFrom = (record) => ({
  birth_year: record.readUInt16LE(36),
  kind: ["ordinary", "correctional"][record[38]],
  category: ["out_of_turn", "first_priority", "general"][record[39]],
  applied_ms: Number(record.readBigInt64LE(104)),
  state: "waiting",
  origin: "import",
  changed: [],
  authors: [],
});

export const toCsv = (rows) => rows.map((row) => Array.from({ length: 8 }, (_, i) => row[i] ?? "").join(";")).join("\r\n") + "\r\n";

/** As Excel writes its "CSV": letters that only Kazakh has become question marks. */
export function to1251(text) {
  const decoder = new TextDecoder("windows-1251");
  const bytes = new Map(Array.from({ length: 256 }, (_, byte) => [decoder.decode(Uint8Array.of(byte)), byte]));
  return Uint8Array.from(text, (letter) => bytes.get(letter) ?? 63);
}

/** The name that iconv has for each of the portal's encodings. */
const ICONV_NAMES = {
  "utf-8": "UTF-8",
  "windows-1251": "CP1251",
  "kz-1048": "RK1048",
  ibm866: "CP866",
  "x-mac-cyrillic": "MAC-CYRILLIC",
  "utf-16le": "UTF-16LE",
  "utf-16be": "UTF-16BE",
};

/** Encodes TEXT with iconv, which is independent of the portal's decoder. */
export const encode = (text, encoding) =>
  execFileSync("iconv", ["-f", "UTF-8", "-t", ICONV_NAMES[encoding]], { input: text, maxBuffer: Infinity });

const escape = (text) => text.replace(/&/g, "&amp;").replace(/</g, "&lt;");
const serialOf = ([, day, month, year]) => Date.UTC(year, month - 1, day) / 86_400_000 + 25569;

/** As Excel writes a workbook: numbers and days are numbers, texts are in a list of their own. ZIP packs {path: bytes}.
 * MERGED are ranges as "F3:F4". */
export function toXlsx(rows, zip, merged = /** @type {string[]} */ ([])) {
  const texts = new Map();
  const place = (text) => texts.get(text) ?? texts.set(text, texts.size).get(text);
  const cell = (text, column, row) => {
    const at = `r="${String.fromCharCode(65 + column)}${row + 1}"`;
    const day = /^(\d\d)\.(\d\d)\.(\d{4})$/.exec(text);
    if (!text) return "";
    if (day) return `<c ${at} s="1"><v>${serialOf(day)}</v></c>`;
    return /^\d+$/.test(text) ? `<c ${at}><v>${text}</v></c>` : `<c ${at} t="s"><v>${place(text)}</v></c>`;
  };
  const lines = rows.map((row, i) => (row.length ? `<row r="${i + 1}">${row.map((text, column) => cell(text, column, i)).join("")}</row>` : ""));
  const merges = merged.length ? `<mergeCells>${merged.map((range) => `<mergeCell ref="${range}"/>`).join("")}</mergeCells>` : "";
  const main = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"';
  const files = {
    "xl/workbook.xml": `<workbook ${main} xmlns:r="r"><sheets><sheet name="Лист1" sheetId="1" r:id="rId1"/></sheets></workbook>`,
    "xl/_rels/workbook.xml.rels": '<Relationships><Relationship Id="rId1" Target="worksheets/sheet1.xml"/></Relationships>',
    "xl/styles.xml": `<styleSheet ${main}><cellStyleXfs><xf numFmtId="14"/></cellStyleXfs><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/></cellXfs></styleSheet>`,
    "xl/worksheets/sheet1.xml": `<worksheet ${main}><sheetData>${lines.join("")}</sheetData>${merges}</worksheet>`,
    "xl/sharedStrings.xml": `<sst ${main}>${[...texts.keys()].map((text) => `<si><t>${escape(text)}</t></si>`).join("")}</sst>`,
  };
  return zip(Object.fromEntries(Object.entries(files).map(([path, text]) => [path, new TextEncoder().encode(text)])), { level: 1 });
}
