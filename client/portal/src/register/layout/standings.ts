// SPDX-License-Identifier: Apache-2.0
/** Asks what each mark means, and combines the marks of each line. The highest privilege counts. */
import type { Category, Kind } from "../../data/answers";
import { isLower } from "../../data/callingOrder";
import { type Asker, keyOf } from "./asking";
import type { Reading } from "./columns";
import { type OwnGround, withGrounds } from "./grounds";
import type { Marked } from "./marks";
import type { Line, Table } from "./tables";
import { isNothing, kindergartenIn } from "./vocabulary";

/** What the marks of one line say together. */
export interface Standing {
  state: "waits" | "attends" | "left" | "skip";
  category: Category;
  kind: Kind;
  kindergarten: string;
  /** The keys of the first marks that say so. */
  attends?: string;
  left?: string;
}

function apply(standing: Standing, meaning: string, key: string): void {
  if (meaning === "skip") standing.state = meaning;
  else if (meaning === "attends" || meaning === "left") standing[meaning] ??= key;
  else if (meaning === "correctional") standing.kind = meaning;
  else if (isLower(standing.category, meaning as Category)) standing.category = meaning as Category;
}

/** A child may have left the queue for a kindergarten, or may have left its kindergarten. Only the user can tell which. */
function stateOf(line: Line, { state, attends, left }: Standing, asker: Asker): Standing["state"] {
  if (state === "skip") return state;
  if (!attends || !left) return attends ? "attends" : left ? "left" : "waits";
  const answer = asker.ask({ about: "state", key: keyOf("state", attends, left), text: "attends left", rows: [line], options: ["attends", "left"], group: "state" });
  return answer === "attends" ? answer : "left";
}

/** Returns the standings by the lines' ids. MARKS are those outside the cells. */
export function findStandings(lines: Line[], marks: Marked[], readings: Map<Table, Reading>, asker: Asker, grounds?: OwnGround[]): Standing[] {
  const standings = lines.map((): Standing => ({ state: "waits", category: "general", kind: "ordinary", kindergarten: "" }));
  // A struck-out value has a question of its own.
  const isCovered = ({ about, columns = [], rows }: Marked): boolean =>
    about === "struck" && columns.length > 0 && columns.every(({ index }) => readings.get(rows[0].table)!.valued.has(index));

  for (const [table, { kindergartens }] of readings) {
    for (const { index, use } of kindergartens) {
      for (const { id, cells } of table.lines.filter((line) => !isNothing(line.cells[index] ?? ""))) {
        standings[id].kindergarten ||= cells[index];
        if (use === "attends") apply(standings[id], use, use);
      }
    }
  }
  for (const { textOf, ...mark } of [...[...readings.values()].flatMap((reading) => reading.marks), ...marks.filter((one) => !isCovered(one))]) {
    if (mark.follows && (asker.questions.get(mark.follows)?.answer ?? "general") === "general") continue;
    const answer = asker.ask(grounds ? withGrounds(mark, grounds) : mark) ?? "general";
    if (answer === "general") continue;
    const meanings = answer.split(" ");
    for (const line of mark.rows) {
      for (const meaning of meanings) apply(standings[line.id], meaning, mark.key);
      if (answer === "attends" && textOf) standings[line.id].kindergarten ||= kindergartenIn(textOf(line));
    }
  }
  for (const line of lines) standings[line.id].state = stateOf(line, standings[line.id], asker);
  return standings;
}
