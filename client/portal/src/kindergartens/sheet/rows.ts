// SPDX-License-Identifier: Apache-2.0
/** Decides which rows of the tables describe kindergartens. Every other row is left out with a reason. */
import { lookAt, type Sheet } from "../../register/grid";
import { oneLine } from "../../words/line";
import { fold } from "../../words/names";
import { isLanguageCode } from "../content";
import { isAboutChildren, type Role } from "./headings";
import { looksLikeName, type Table } from "./tables";

export interface Place {
  sheet: string;
  /** Counted from 1, as in Excel. */
  row: number;
}

export type Reason =
  | "heading" | "title" | "total" | "section" | "no_names" | "children" | "no_name" | "declined" | "unanswered" | "duplicate" | "too_large" | "bad_stored";

export interface LeftOut extends Place {
  reason: Reason;
  text: string;
  /** The row that this one repeats. */
  first?: Place;
}

/** Something in a row that is not written, although the rest of the row is. */
export interface Remark extends Place {
  kind: "long" | "signs" | "spoiled" | "phone" | "languages" | "groups" | "stays_open" | "stays_closed" | "section_stays" | "stray_groups";
  text: string;
}

export type Remarking = (kind: Remark["kind"], text: string) => void;

/** `section` is about a subheading of the table. `divide` and `extend` are about a kindergarten's first and further sections. */
export type QuestionKind =
  | "section" | "sheet" | "hidden_sheet" | "hidden" | "struck" | "letters" | "closed" | "namesake" | "same" | "district" | "language" | "code" | "divide" | "extend"
  | "mark";

export interface Question {
  id: string;
  kind: QuestionKind;
  /** The text that the question is about. */
  subject: string;
  /** For `same`, the name of the stored kindergarten. For `divide` and `extend`, the languages without a section. */
  other?: string;
  places: Place[];
  /** A `code` is typed, and has none. */
  options: string[];
  /** The user's answer, or else a guess. Nothing is written while a question has neither. */
  answer?: string;
}

/** What the user has decided. Roles are by the key of a table, and answers by the id of a question. */
export interface Decisions {
  roles: Record<string, Role[]>;
  answers: Record<string, string>;
  /** The corrected short names of the last writing, by the id of a listing. They identify its kindergartens when it resumes. */
  written: Record<string, string>;
}

/** Collects the questions and the rows that are left out, while a plan is made. */
export class Account {
  readonly questions = new Map<string, Question>();
  readonly leftOut: LeftOut[] = [];

  constructor(readonly decisions: Decisions) {}

  /** Asks a question about one more row, and returns its answer. */
  ask(about: Pick<Question, "kind" | "subject" | "other" | "options">, place?: Place, guess?: string): string | undefined {
    const id = [about.kind, about.subject, about.other ?? ""].join("\n");
    const given = this.decisions.answers[id];
    const isValid = about.kind === "code" ? isLanguageCode(given) : about.options.includes(given);
    const question = this.questions.get(id) ?? { ...about, id, places: [], answer: isValid ? given : guess };
    this.questions.set(id, question);
    if (place) question.places.push({ sheet: place.sheet, row: place.row });
    return question.answer;
  }

  leave({ sheet, row, text }: Place & { text: string }, reason: Reason, first?: Place): void {
    this.leftOut.push({ sheet, row, text, reason, first });
  }

  /** Asks whether to take a doubtful row. Leaves it out and returns false unless the answer is yes. */
  confirm(row: Place & { text: string }, kind: QuestionKind, subject: string): boolean {
    const answer = this.ask({ kind, subject, options: ["take", "skip"] }, row);
    if (answer !== "take") this.leave(row, answer ? "declined" : "unanswered");
    return answer === "take";
  }
}

export interface Cell {
  role: Role;
  heading: string;
  /** It may have line breaks. */
  text: string;
}

export interface Row extends Place {
  /** The whole row, for a person to recognize it. */
  text: string;
  /** The non-empty cells of the columns that are used. */
  cells: Cell[];
  /** The text by which the row seems to say that the kindergarten is closed, or "". */
  closed: string;
}

const DISTRICT = /(^|[ .])(район|р-н|аудан(ы)?|округ|округи|district)([ .:]|$)/;
const TOTAL = /^(итого|всего|барлыгы|жиыны|total)([ :]|$)/;
const CLOSED = /закры(т|л)|ликвид|не (работает|действует|функц)|приостанов|ремонт|реорганиз|жабык|жабыл|таратыл|истемейди|жондеу|closed/;
/** Excel's plain CSV has a question mark for each Kazakh letter. */
const LOST_LETTER = /\?\p{L}|\p{L}\?|\ufffd/u;
const OPEN = /^(открыт|действ|работает|функционир|актив|ашык|жумыс истейди|open|active)/;
/** A column "Status" often names the owner instead. */
const OWNERSHIP = /^(государств|частн|мемлекеттик|жеке|state|private)/;

export const rolesOf = (table: Table, { roles }: Decisions): Role[] => table.guessed.map((guess, i) => roles[table.key]?.[i] ?? guess);
const isNameRole = (role: Role): boolean => /^(name|legal_name|own_number)/.test(role);
const isDistrict = (text: string): boolean => DISTRICT.test(fold(text)) && !looksLikeName(text) && text.split(" ").length <= 4;
/** An empty cell is often written as a dash. An exported text may begin with an apostrophe that protects it in Excel. */
const textOf = (cell = ""): string => (/^[\s\-–—]*$/.test(cell) ? "" : cell.trim().replace(/^'(?=[=+\-@\d])/, ""));
const wordsOf = (cells: string[]): string[] => [...new Set(cells.map((cell) => oneLine(textOf(cell))).filter((cell) => cell && !/^\d+\.?$/.test(cell)))];

function closedBy(sheet: Sheet, row: number, roles: Role[]): string {
  const texts = sheet.rows[row].map((cell) => oneLine(textOf(cell)));
  const comments = sheet.notes.filter((note) => note.kind === "comment" && note.row === row).map(({ text }) => oneLine(text));
  const state = texts[roles.indexOf("state")];
  if (state && !OWNERSHIP.test(fold(state))) return OPEN.test(fold(state)) ? "" : state;
  return [...texts, ...comments].find((text) => CLOSED.test(fold(text))) ?? "";
}

/** What the sections above a row say about it. */
interface Context {
  district: string;
  /** Why the rows are left out, if they are. */
  reason?: Reason;
}

function enter(context: Context, text: string, answer: string | undefined): Context {
  const district = answer === "district" ? text.replace(/^(\d+|[IVX]+)[.)] ?|:$/g, "") : answer === "no_district" ? "" : context.district;
  return { district, reason: answer === undefined ? "unanswered" : answer === "skip" ? "declined" : undefined };
}

/** A sheet's name is like a section row above all its rows, if it says anything. */
function contextOf(sheet: Sheet, hasOthers: boolean, account: Account): Context {
  const name = fold(sheet.name);
  const isTelling = isDistrict(name) || CLOSED.test(name) || (hasOthers && !/^(лист|sheet|парак|бет)? ?\d*$/.test(name));
  if (!isTelling) return { district: "" };
  const answer = account.ask({ kind: "sheet", subject: sheet.name, options: ["district", "heading", "skip"] }, undefined, isDistrict(name) ? "district" : undefined);
  return enter({ district: "" }, sheet.name, answer);
}

/** Whether a row with only one text could be the heading of a section. In a table of bare names, few rows are. */
function maySection(cells: string[], roles: Role[], isBare: boolean): boolean {
  const [text, ...others] = wordsOf(cells);
  if (text === undefined || others.length > 0) return false;
  const isNamed = cells.some((cell, i) => isNameRole(roles[i]) && oneLine(textOf(cell)) === text);
  const hasNumber = cells.some((cell) => /^\d+\.?$/.test(cell));
  if (!isNamed) return !cells.some((cell, i) => cell && isNameRole(roles[i])) && !/^(address|phone|lang|groups|birth|special|profile)/.test(roles[cells.findIndex(Boolean)]);
  return isDistrict(text) || !(hasNumber || looksLikeName(text) || (isBare && !/сады|организации|балабакшалар|kindergartens|:$/.test(fold(text))));
}

function doubtOf(sheet: Sheet, row: number, roles: Role[]): QuestionKind | undefined {
  if (sheet.isHidden) return "hidden_sheet";
  if (sheet.hiddenRows.has(row)) return "hidden";
  const used = sheet.rows[row].flatMap((text, column) => (text && roles[column] !== "none" ? [{ text, column }] : []));
  if (used.some(({ column }) => lookAt(sheet, row, column)?.isStruck)) return "struck";
  return used.some(({ text }) => LOST_LETTER.test(text)) ? "letters" : undefined;
}

function readSheet(tables: Table[], hasOthers: boolean, account: Account): Row[] {
  const { sheet } = tables[0];
  const placeOf = (row: number): Place & { text: string } => ({ sheet: sheet.name, row: row + 1, text: oneLine(sheet.rows[row].filter(Boolean).join(" · ")) });
  const hasNames = (table: Table): boolean => !table.isPreamble && rolesOf(table, account.decisions).some(isNameRole);
  const isUsed = tables.some(hasNames);
  const whole = isUsed ? contextOf(sheet, hasOthers, account) : { district: "" };
  let context = whole;
  const rows: Row[] = [];

  function readRow(table: Table, roles: Role[], isBare: boolean, row: number): Reason | undefined {
    const [raw, place] = [sheet.rows[row], placeOf(row)];
    const words = wordsOf(raw);
    if (table.isPreamble && !(isUsed && words.length === 1 && isDistrict(words[0]))) return "title";
    if (!table.isPreamble && !roles.some(isNameRole)) return isAboutChildren(table.headings) ? "children" : "no_names";
    if (whole.reason) return whole.reason;
    if (TOTAL.test(fold(words[0])) && !raw[roles.indexOf("number")]) return "total";
    if (table.isPreamble || maySection(raw, roles, isBare)) {
      const options = ["district", "heading", "no_district", "skip", ...(raw.some((cell, i) => cell && isNameRole(roles[i])) ? ["kindergarten"] : [])];
      const answer = account.ask({ kind: "section", subject: words[0], options }, place, isDistrict(words[0]) ? "district" : undefined);
      if (answer !== "kindergarten") {
        context = enter(context, words[0], answer);
        return answer ? "section" : "unanswered";
      }
    }
    if (context.reason === "declined") return context.reason;
    const cells = roles.map((role, i) => ({ role, heading: table.headings[i], text: textOf(raw[i]) })).filter(({ role, text }) => role !== "none" && text);
    if (context.district && !cells.some(({ role }) => role.startsWith("district"))) cells.push({ role: "district", heading: "", text: context.district });
    const doubt = doubtOf(sheet, row, roles);
    if (!doubt || account.confirm(place, doubt, sheet.name)) rows.push({ ...place, cells, closed: closedBy(sheet, row, roles) });
    return undefined;
  }

  for (const table of tables) {
    const roles = rolesOf(table, account.decisions);
    const isBare = table.bodyRows.filter((row) => wordsOf(sheet.rows[row]).length === 1).length > table.bodyRows.length / 2;
    for (const row of table.headingRows) account.leave(placeOf(row), "heading");
    for (const row of table.bodyRows) {
      const reason = readRow(table, roles, isBare, row);
      if (reason) account.leave(placeOf(row), reason);
    }
  }
  return rows;
}

/** Returns the rows that describe kindergartens, and records all others in ACCOUNT. */
export function readRows(tables: Table[], account: Account): Row[] {
  const sheets = [...new Set(tables.map(({ sheet }) => sheet))];
  const used = new Set(tables.filter((table) => rolesOf(table, account.decisions).some(isNameRole)).map(({ sheet }) => sheet));
  return sheets.flatMap((sheet) => readSheet(tables.filter((table) => table.sheet === sheet), used.size > 1, account));
}
