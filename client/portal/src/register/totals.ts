// SPDX-License-Identifier: Apache-2.0
/** Sums up the children of a register by queue, and predicts who is called first. */
import type { Category, Kind } from "../data/answers";
import { callingOrder, type Ratio } from "../data/callingOrder";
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

export const FIRST_COUNT = 5;

const byApplication = (a: Child, b: Child): number => (a.day === b.day ? a.order - b.order : a.day < b.day ? -1 : 1);

/** Returns the ordinary queues and then the correctional ones, each from the oldest children to the youngest. */
export function totalsOf(children: Child[], ratio: Ratio): QueueTotals[] {
  const queues = [...groupBy(children, ({ birth_year, kind }) => `${birth_year} ${kind}`).values()].map((queue) => {
    const waiting = queue.filter(({ attends }) => attends === undefined).sort(byApplication);
    const of = (wanted: Category): number => waiting.filter(({ category }) => category === wanted).length;
    const counts = { out_of_turn: of("out_of_turn"), first_priority: of("first_priority"), general: of("general") };
    const first = callingOrder(waiting, ratio).slice(0, FIRST_COUNT);
    const [{ birth_year, kind }] = queue;
    return { birth_year, kind, waiting: counts, attending: queue.length - waiting.length, first };
  });
  return queues.sort((a, b) => b.kind.localeCompare(a.kind) || a.birth_year - b.birth_year);
}
