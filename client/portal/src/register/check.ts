// SPDX-License-Identifier: Apache-2.0
/** Accounts for every row of a register. `survey` does the work that is independent of the user's answers, and `check` applies
 * the answers.
 *
 * 1. Every identity number in the file is imported, or listed as a fault with its position, or counted as an adult's.
 * 2. Every row that looks like a child's is imported or listed.
 * 3. Everything else that distinguishes some children from the others is a question. */
import type { Sheet } from "./grid";
import { Asker } from "./layout/asking";
import { ChildReader } from "./layout/children";
import { TableColumns } from "./layout/columns";
import type { OwnGround } from "./layout/grounds";
import { findMarks, type Marked } from "./layout/marks";
import { giveOrder } from "./layout/order";
import { findStandings } from "./layout/standings";
import { divide, type Division, type Line, type Table } from "./layout/tables";
import type { Answers, Checked, Fault, Position } from "./model";

export type { Answers, Checked, Child, Fault, Gone, Position } from "./model";

export interface Survey extends Division {
  sheets: string[];
  columns: TableColumns[];
  marks: Marked[];
}

/** A table without any child's number imports nobody, so nothing is asked about it. */
const hasChildren = ({ numbered }: Table): boolean => numbered.size > 0;

/** TODAY is the territory's time. */
export function survey(sheets: Sheet[], today: string): Survey {
  const division = divide(sheets, Number(today.slice(0, 4)));
  const columns = [...division.tables.values()].filter(({ lines }) => lines.length > 0).map((table) => new TableColumns(table));
  const profiles = new Map(columns.filter(({ table }) => hasChildren(table)).map(({ table, profiles: own }) => [table, own]));
  const lines = division.lines.filter(({ table }) => hasChildren(table));
  return { ...division, sheets: sheets.map(({ name }) => name), columns, marks: findMarks(lines, profiles, division, sheets.length) };
}

function assertAccounted({ children, faults, adults, found }: Checked, lines: Line[]): void {
  const numbers = children.length + faults.filter(({ iin }) => iin !== undefined).length + adults;
  const rows = children.length + faults.filter(({ wrong }) => wrong !== "stray_iin").length;
  if (numbers !== found) throw new Error(`${numbers} of ${found} identity numbers are accounted for`);
  if (rows !== lines.length) throw new Error(`${rows} of ${lines.length} rows are accounted for`);
}

/** An open question counts as if its mark meant nothing, so the result must not be imported until all are answered. EARLIER are the
 * answers about other files. GROUNDS is the territory's own list, if it has one. */
export function check(surveyed: Survey, answers: Answers, today: string, earlier: Answers = {}, grounds?: OwnGround[]): Checked {
  const { lines, columns, marks, mentions, sheets } = surveyed;
  const asker = new Asker(answers, earlier);
  const readings = new Map(columns.map((one) => [one.table, one.read(hasChildren(one.table) ? asker : new Asker({}))]));
  const asked = new Map([...readings].filter(([table]) => hasChildren(table)));
  const reader = new ChildReader(readings, asker, today);
  const applicants = reader.readAll(lines, findStandings(lines, marks, asked, asker, grounds));
  const doubts = giveOrder(applicants, asker);

  const strays = mentions
    .filter(({ number }) => !number.isAdult)
    .map(({ sheet, row, number, text }): Fault => ({ sheet, row, wrong: "stray_iin", iin: number.text, name: text }));
  const sheetIndexes = new Map(sheets.map((name, index) => [name, index]));
  const byPosition = (a: Position, b: Position): number => sheetIndexes.get(a.sheet)! - sheetIndexes.get(b.sheet)! || a.row - b.row;
  const questions = [...asker.questions.values()];
  for (const { about, rows } of questions) if (about !== "role" && about !== "column") rows.sort(byPosition);
  const checked: Checked = {
    children: applicants.map(({ child }) => child),
    gone: reader.gone.sort(byPosition),
    faults: [...reader.faults, ...strays].sort(byPosition),
    unidentified: reader.unidentified,
    questions,
    unused: [...[...asked.values()].flatMap(({ unused }) => unused), ...surveyed.unused],
    found: surveyed.found + reader.unscanned,
    adults: reader.adults + mentions.length - strays.length,
    ...doubts,
  };
  assertAccounted(checked, lines);
  return checked;
}
