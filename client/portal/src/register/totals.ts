// SPDX-License-Identifier: Apache-2.0
/** Sums up the children of a register by queue, and predicts who is called first. */
import type { Category, Kind, Settings } from "../data/answers";
import { groupBy } from "./layout/marks";
import type { Child } from "./model";

export interface QueueTotals {
  birth_year: number;
  kind: Kind;
  waiting: Record<Category, number>;
  attending: number;
  /** The first children in the calling order, if the queue has no other applications. */
  first: Child[];
}

type Ratio = Pick<Settings, "first_priority" | "general">;

export const FIRST_COUNT = 5;

const byApplication = (a: Child, b: Child): number => (a.day === b.day ? a.order - b.order : a.day < b.day ? -1 : 1);

/** R6 and R7, from cycle position 0. Takes the children out of LINES. */
function callFirst(lines: Record<Category, Child[]>, ratio: Ratio): Child[] {
  const called = lines.out_of_turn.splice(0, FIRST_COUNT);
  for (let round = 0; round < FIRST_COUNT; round++) {
    called.push(...lines.first_priority.splice(0, ratio.first_priority), ...lines.general.splice(0, ratio.general));
  }
  return called.slice(0, FIRST_COUNT);
}

/** Returns the ordinary queues and then the correctional ones, each from the oldest children to the youngest. */
export function totalsOf(children: Child[], ratio: Ratio): QueueTotals[] {
  const queues = [...groupBy(children, ({ birth_year, kind }) => `${birth_year} ${kind}`).values()].map((queue) => {
    const waiting = queue.filter(({ attends }) => attends === undefined).sort(byApplication);
    const of = (wanted: Category): Child[] => waiting.filter(({ category }) => category === wanted);
    const lines = { out_of_turn: of("out_of_turn"), first_priority: of("first_priority"), general: of("general") };
    const counts = { out_of_turn: lines.out_of_turn.length, first_priority: lines.first_priority.length, general: lines.general.length };
    const [{ birth_year, kind }] = queue;
    return { birth_year, kind, waiting: counts, attending: queue.length - waiting.length, first: callFirst(lines, ratio) };
  });
  return queues.sort((a, b) => b.kind.localeCompare(a.kind) || a.birth_year - b.birth_year);
}
