// SPDX-License-Identifier: Apache-2.0
/** Accounts for every row of a register. `survey` does the work that is independent of the user's answers, and `check` applies
 * the answers.
 *
 * 1. Every identity number in the file is imported, or listed as a fault with its position, or counted as an adult's.
 * 2. Every row that looks like a child's is imported or listed.
 * 3. Everything else that distinguishes some children from the others is a question. */
import type { Category } from "../data/answers";
import type { Sheet } from "./grid";
import { Asker } from "./layout/asking";
import { ChildReader, type Standing, STATES } from "./layout/children";
import { type Reading, TableColumns } from "./layout/columns";
import { findMarks, type Marked } from "./layout/marks";
import { giveOrder } from "./layout/order";
import { divide, type Division, type Line, type Table } from "./layout/tables";
import { isNothing, kindergartenIn } from "./layout/vocabulary";
import type { Answers, Checked, Fault, Position } from "./model";

export type { Answers, Checked, Child, Fault, Gone, Position } from "./model";

export interface Survey extends Division {
  sheets: string[];
  columns: TableColumns[];
  marks: Marked[];
}

/** From the lowest to the highest. */
const CATEGORIES: Category[] = ["general", "first_priority", "out_of_turn"];

/** A table without any child's number imports nobody, so nothing is asked about it. */
const hasChildren = ({ numbered }: Table): boolean => numbered.size > 0;

/** TODAY is the territory's time. */
export function survey(sheets: Sheet[], today: string): Survey {
  const division = divide(sheets, Number(today.slice(0, 4)));
  const columns = [...division.tables.values()].filter(({ lines }) => lines.length > 0).map((table) => new TableColumns(table));
  const profiles = new Map(columns.filter(({ table }) => hasChildren(table)).map(({ table, profiles: own }) => [table, own]));
  const lines = division.lines.filter(({ table }) => hasChildren(table));
  return { ...division, sheets: sheets.map(({ name }) => name), columns, marks: findMarks(lines, profiles, division.mentions, sheets.length) };
}

function apply(standing: Standing, meaning: string): void {
  if (STATES.indexOf(meaning as Standing["state"]) > STATES.indexOf(standing.state)) standing.state = meaning as Standing["state"];
  if (CATEGORIES.indexOf(meaning as Category) > CATEGORIES.indexOf(standing.category)) standing.category = meaning as Category;
  if (meaning === "correctional") standing.kind = meaning;
}

/** Asks about all marks, and returns what they say about each line. */
function findStandings({ lines, marks }: Survey, readings: Map<Table, Reading>, asker: Asker): Standing[] {
  const standings = lines.map((): Standing => ({ state: "waits", category: "general", kind: "ordinary", kindergarten: "" }));
  const asked = [...readings].filter(([table]) => hasChildren(table));
  // A struck-out value has a question of its own.
  const isCovered = ({ about, columns = [], rows }: Marked): boolean =>
    about === "struck" && columns.length > 0 && columns.every(({ index }) => readings.get(rows[0].table)!.valued.has(index));

  for (const [table, { kindergartens }] of asked) {
    for (const { index, use } of kindergartens) {
      for (const { id, cells } of table.lines.filter((line) => !isNothing(line.cells[index] ?? ""))) {
        standings[id].kindergarten ||= cells[index];
        apply(standings[id], use);
      }
    }
  }
  for (const { textOf, ...mark } of [...asked.flatMap(([, reading]) => reading.marks), ...marks.filter((one) => !isCovered(one))]) {
    const answer = asker.ask(mark) ?? "general";
    if (answer === "general") continue;
    const meanings = answer.split(" ");
    for (const line of mark.rows) {
      for (const meaning of meanings) apply(standings[line.id], meaning);
      if (answer === "attends" && textOf) standings[line.id].kindergarten ||= kindergartenIn(textOf(line));
    }
  }
  return standings;
}

function assertAccounted({ children, faults, adults, found }: Checked, lines: Line[]): void {
  const numbers = children.length + faults.filter(({ iin }) => iin !== undefined).length + adults;
  const rows = children.length + faults.filter(({ wrong }) => wrong !== "stray_iin").length;
  if (numbers !== found) throw new Error(`${numbers} of ${found} identity numbers are accounted for`);
  if (rows !== lines.length) throw new Error(`${rows} of ${lines.length} rows are accounted for`);
}

/** An open question counts as if its mark meant nothing, so the result must not be imported until all are answered. EARLIER are the
 * answers about other files. */
export function check(surveyed: Survey, answers: Answers, today: string, earlier: Answers = {}): Checked {
  const { lines, columns, mentions, sheets } = surveyed;
  const asker = new Asker(answers, earlier);
  const readings = new Map(columns.map((one) => [one.table, one.read(hasChildren(one.table) ? asker : new Asker({}))]));
  const reader = new ChildReader(readings, asker, today);
  const applicants = reader.readAll(lines, findStandings(surveyed, readings, asker));
  const doubts = giveOrder(applicants, asker);

  const strays = mentions
    .filter(({ number }) => !number.isAdult)
    .map(({ sheet, row, number, text }): Fault => ({ sheet, row, wrong: "stray_iin", iin: number.text, name: text }));
  const sheetIndexes = new Map(sheets.map((name, index) => [name, index]));
  const byPosition = (a: Position, b: Position): number => sheetIndexes.get(a.sheet)! - sheetIndexes.get(b.sheet)! || a.row - b.row;
  const questions = [...asker.questions.values()];
  for (const { rows } of questions) rows.sort(byPosition);
  const checked: Checked = {
    children: applicants.map(({ child }) => child),
    gone: reader.gone.sort(byPosition),
    faults: [...reader.faults, ...strays].sort(byPosition),
    questions,
    unused: [...[...readings].flatMap(([table, { unused }]) => (hasChildren(table) ? unused : [])), ...surveyed.unused],
    found: surveyed.found + reader.unscanned,
    adults: reader.adults + mentions.length - strays.length,
    ...doubts,
  };
  assertAccounted(checked, lines);
  return checked;
}
